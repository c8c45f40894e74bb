"""Exceptions that a library catches and logs, as a web server does with those of the user's handlers.

The first frame of a traceback is the one that has caught the exception. It is examined when the thread next waits, because a
library may log an exception and then pass it on to the user's code.

A fault explains an exception that comes as a peer ends a connection, if the fault has acted during that connection. It also
explains one that a timeout has caused after any fault, or that a refusal has caused after a fault of that peer or of a link.

A failed assertion also counts in an XML-RPC handler, and in a result of a ThreadPoolExecutor that nobody reads.
"""

import asyncio
import builtins
import errno
import logging
import sys
import traceback
from types import FrameType
from typing import Any, Iterator, NamedTuple

from .._interpreter import _cleanup, _machine
from .._interpreter._imports import after_import, is_installed
from .._interpreter._open_files import with_real_paths
from .._interpreter._warnings import Unobserved, concealed, is_collecting, lost_exceptions, note, remark
from .._native import PACKAGE, native

_PEER_HAS_LEFT = (BrokenPipeError, ConnectionResetError)  # any client may hang up
_CONNECTION_ERRORS = (ConnectionError, TimeoutError, asyncio.TimeoutError, asyncio.IncompleteReadError)
_UNREACHABLE = (errno.EHOSTUNREACH, errno.ENETUNREACH, errno.ENOTCONN)


class EndedStream(NamedTuple):
    """A connection that its peer has closed, reset or refused."""
    peer: int
    opened_ns: int
    ended_ns: int


class LoggedConnectionError(NamedTuple):
    """A fault of one of the agents or of a link explains this error, if the fault acts between the two times."""
    text: str
    agents: list[str]  # empty for all
    since_ns: int
    time_ns: int


current: "LoggedErrors | None" = None
connection_errors: dict[object, LoggedConnectionError] = {}  # the first and the last one of each type and place
_reported: set[tuple[str, str]] = set()  # the types and places of all other reported exceptions


def end_execution() -> None:
    connection_errors.clear()
    _reported.clear()


def is_of_user(frame: FrameType) -> bool:
    return not (is_installed(frame.f_code.co_filename) or frame.f_code.co_filename.startswith("<"))


def package_of(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


class LoggedErrors:
    """The logged exceptions of one process. `package` is the installed package that `run` names."""

    def __init__(self, loop: Any, package: str | None) -> None:
        self.ended_stream: EndedStream | None = None  # the latest
        self._loop, self._package = loop, package
        self._pending: dict[int, Exception] = {}

    def add(self, error: Exception) -> None:
        if not self._pending:
            self._loop.call_soon(self._report_pending)
        self._pending[id(error)] = error

    def _report_pending(self) -> None:
        pending, self._pending = self._pending, {}
        for error in pending.values():
            catcher = error.__traceback__.tb_frame if error.__traceback__ else None
            if catcher and not is_of_user(catcher) and package_of(catcher) != PACKAGE:
                for each in _leaves(error):
                    self._report(each, package_of(catcher))

    def _report(self, error: BaseException, catcher: str) -> None:
        frames = [(frame, line) for frame, line in traceback.walk_tb(error.__traceback__) if not _is_assertion_helper(frame)]
        own = [(frame, line) for frame, line in frames if is_of_user(frame) or package_of(frame) == self._package != catcher]
        place = "".join(f" at {frame.f_code.co_filename}:{line} in {frame.f_code.co_name}" for frame, line in (own or frames)[-1:])
        text = with_real_paths(f"{native.name(self._loop.agent)}: `{catcher}` has caught and logged an exception{place}: "
                               f"{_headline(error)}").encode(errors="backslashreplace").decode()

        key = type(error).__name__, place
        is_failure = isinstance(error, AssertionError) and own and own[-1] == frames[-1]
        is_harmless = not own or isinstance(error, _PEER_HAS_LEFT)
        if not (is_failure or is_harmless) and (scope := self._explaining_faults(error)):
            is_repeated = (key, False) in connection_errors
            shown = concealed(text) + " (again)" * is_repeated
            connection_errors[key, is_repeated] = LoggedConnectionError(shown, *scope, native.true_ns())
        elif key not in _reported:
            _reported.add(key)
            if is_failure:
                lost_exceptions.append(Unobserved(self._loop.agent, native.true_ns(), error))
            else:
                report = remark if is_harmless else note
                report("logged_exception", text)

    def _explaining_faults(self, error: BaseException) -> tuple[list[str], int] | None:
        """`agents` and `since_ns` of a LoggedConnectionError, or None if no fault can explain the exception."""
        causes, stream = list(filter(_is_connection_error, _with_causes(error))), self.ended_stream
        if not stream or stream.ended_ns != native.true_ns():
            return ([], 0) if causes else None  # a timeout does not show for whom it has waited
        if any(isinstance(each, ConnectionRefusedError) for each in causes):
            return [native.name(stream.peer)], 0  # a peer that has restarted may not listen yet
        # A proxy passes a broken connection on. Any other exception needs a message that a fault has truncated.
        return [] if causes else [native.name(stream.peer), native.name(self._loop.agent)], stream.opened_ns


def _headline(error: BaseException) -> str:
    return traceback.format_exception_only(type(error), error)[0].splitlines()[0]


def _is_assertion_helper(frame: FrameType) -> bool:
    """Recognises the frames that unittest and pytest hide from their tracebacks."""
    return "__unittest" in frame.f_globals or "__tracebackhide__" in frame.f_code.co_varnames


def _is_connection_error(error: BaseException) -> bool:
    return isinstance(error, _CONNECTION_ERRORS) or (isinstance(error, OSError) and error.errno in _UNREACHABLE)


def _leaves(error: Any) -> list[BaseException]:
    is_group = isinstance(error, getattr(builtins, "BaseExceptionGroup", ()))
    return [leaf for each in error.exceptions for leaf in _leaves(each)] if is_group else [error]


def _with_causes(error: BaseException | None) -> Iterator[BaseException]:
    seen = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def _notice(error: object, through: str) -> None:
    """`through` is the module that was called. If the user's code has called it, that code handles the exception."""
    if current and isinstance(error, Exception) and native.in_run() and not (_cleanup.current or is_collecting()):
        _machine.note_error(error)
        callers = (frame for frame, _ in traceback.walk_stack(sys._getframe()) if package_of(frame) not in (PACKAGE, through))
        if (caller := next(callers, None)) and not is_of_user(caller) and package_of(caller) != "logging":
            current.add(error)


def _watch_xmlrpc(module: Any) -> None:
    """Its server logs nothing, and sends each exception as the answer. A failed assertion is no answer."""
    dispatch = module.SimpleXMLRPCDispatcher._dispatch

    def dispatch_noticed(*arguments: Any) -> Any:
        try:
            return dispatch(*arguments)
        except AssertionError as error:
            _notice(error, PACKAGE)
            raise
    module.SimpleXMLRPCDispatcher._dispatch = dispatch_noticed


def install() -> None:
    """The verdict must not depend on the level of logging, so asking whether errors are logged counts too."""
    is_enabled, handle, print_exception = logging.Logger.isEnabledFor, logging.Logger.handle, traceback.print_exception

    def is_enabled_for(logger: logging.Logger, level: int) -> bool:
        if level >= logging.ERROR:
            _notice(sys.exc_info()[1], "logging")
        return is_enabled(logger, level)

    def handle_record(logger: logging.Logger, record: logging.LogRecord) -> None:
        error = record.exc_info[1] if isinstance(record.exc_info, tuple) else None
        if error is not None and (record.levelno >= logging.ERROR or isinstance(error, AssertionError)):
            _notice(error, "logging")
        handle(logger, record)

    def print_noticed(*arguments: Any, **options: Any) -> None:
        for each in arguments[:2]:
            _notice(each, "traceback")
        print_exception(*arguments, **options)

    setattr(logging.Logger, "isEnabledFor", is_enabled_for)
    setattr(logging.Logger, "handle", handle_record)
    setattr(traceback, "print_exception", print_noticed)
    after_import("xmlrpc.server", _watch_xmlrpc)
