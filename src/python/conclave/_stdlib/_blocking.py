"""Connects the blocking parts of the standard library to the simulation. A run imports only the parts that it uses."""

import errno
import functools
import importlib
import os
import sys
import time
from typing import Any

from .._interpreter._descriptors import FIRST_PIPE_DESCRIPTOR
from .._interpreter._imports import after_import
from .._loop import _busy_waits, _threads
from .._native import native


def install() -> None:
    real_sleep = time.sleep
    setattr(time, "sleep", lambda seconds: (_busy_waits.sleep if native.in_run() or _threads.can_wait() else real_sleep)(seconds))

    after_import("threading", lambda module: _own("_threading").install())
    after_import("queue", _patch_queue)
    after_import("concurrent.futures.thread", lambda module: _own("_executors").patch_thread_pool(module.ThreadPoolExecutor))
    after_import("multiprocessing.pool", lambda module: _own("_executors").patch_multiprocessing_pool(module))
    after_import("select", lambda module: _own("_select").install())
    after_import("selectors", _patch_selectors)
    after_import("socket", _patch_socket)
    after_import("platform", _patch_platform)
    after_import("asyncio", _patch_asyncio)
    after_import("uvloop", _patch_uvloop)
    after_import("sqlite3", lambda module: _own("_sqlite").install())
    after_import("fcntl", lambda module: setattr(module, "fcntl", _OnDescriptor(module.fcntl, "control")))

    for name in ("dup", "close", "read", "write", "sendfile", "set_inheritable"):
        setattr(os, name, _OnDescriptor(getattr(os, name), name))
    real_pipe = os.pipe2
    setattr(os, "pipe2", lambda flags: _own("_os_calls").pipe2(flags) if _has_agent_loop() else real_pipe(flags))
    setattr(os, "pipe", lambda: os.pipe2(os.O_CLOEXEC))


def _own(name: str) -> Any:
    return importlib.import_module(f".{name}", __package__)


def _has_agent_loop() -> bool:
    return bool(native.in_run() and _threads.agent_loop())


class _OnDescriptor:
    """A function whose first argument may be an agent's socket or pipe. Like a built-in one, it does not become a method."""

    def __init__(self, real: Any, name: str) -> None:
        self.real, self._name, self.__name__ = real, name, real.__name__

    def __call__(self, *arguments: Any, **options: Any) -> Any:
        file = arguments[0] if arguments else -1
        number = file.fileno() if self._name == "control" and hasattr(file, "fileno") else file
        if type(number) is int and number >= FIRST_PIPE_DESCRIPTOR and _has_agent_loop() and _own("_os_calls").is_simulated(number):
            return getattr(_own("_os_calls"), self._name)(number, *arguments[1:], **options)
        return self.real(*arguments, **options)


def _patch_queue(module: Any) -> None:
    get = module.Queue.get

    @functools.wraps(get)
    def get_or_poll(self: Any, block: bool = True, timeout: float | None = None) -> Any:
        """With a timeout of 0, the original fails without trying to wait."""
        if timeout == 0 and not self._qsize():
            _threads.note_poll()
        return get(self, block, timeout)
    module.SimpleQueue, module.Queue.get = module._PySimpleQueue, get_or_poll


def _patch_platform(module: Any) -> None:
    """The name of the processor would come from another program."""
    module.node = lambda: importlib.import_module("socket").gethostname()
    module._Processor.get = staticmethod(lambda: "")


def _patch_selectors(module: Any) -> None:
    """The interpreter may have imported it before `select` was patched."""
    module.PollSelector._selector_cls, module.SelectSelector._select = module.select.poll, module.select.select
    module.DefaultSelector = module.PollSelector


def _patch_socket(module: Any) -> None:
    def create(cls: Any, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None, *more: Any,
               **options: Any) -> Any:
        """The guards refuse any socket that stays a real one."""
        if cls is not real or not _has_agent_loop():
            return module.SocketType.__new__(cls)
        if fileno is not None:
            return module.SocketType.__new__(_own("_sockets").SimulatedSocket if is_simulated(fileno) else cls)

        if family == module.AF_INET6:
            raise OSError(errno.EAFNOSUPPORT, os.strerror(errno.EAFNOSUPPORT))
        kind = module.SOCK_STREAM if type == -1 else type & ~(module.SOCK_NONBLOCK | module.SOCK_CLOEXEC)
        simulated = family in (-1, module.AF_INET) and kind in (module.SOCK_STREAM, module.SOCK_DGRAM)
        return module.SocketType.__new__(_own("_sockets").SimulatedSocket if simulated else cls)

    def is_simulated(descriptor: int) -> bool:
        return _has_agent_loop() and descriptor >= _own("_select").FIRST_DESCRIPTOR

    def create_pair(family: int | None = None, type: int = module.SOCK_STREAM, proto: int = 0) -> Any:
        simulated = _has_agent_loop() and type == module.SOCK_STREAM
        return _own("_sockets").create_pair() if simulated else real_pair(family, type, proto)

    real, real_pair, real_dup = module.socket, module.socketpair, module.dup
    real.__new__, module.socketpair = create, create_pair
    module.dup = lambda descriptor: (_own("_sockets").duplicate if is_simulated(descriptor) else real_dup)(descriptor)
    _own("_host_names").install()


def _patch_asyncio(module: Any) -> None:
    policy = type(getattr(module.events, "_get_event_loop_policy" if sys.version_info >= (3, 14) else "get_event_loop_policy")())
    policy._loop_factory = staticmethod(lambda: _own("_private_loop").PrivateLoop())
    selector_loop = module.SelectorEventLoop
    selector_loop.__new__ = lambda cls, *given, **options: policy._loop_factory() if cls is selector_loop else object.__new__(cls)

    get_event_loop, run = policy.get_event_loop, module.run

    def loop_of_thread(self: Any) -> Any:
        """Code that was written for the main thread expects a loop to be created for it."""
        if _threads.current and self._local._loop is None:
            self.set_event_loop(self.new_event_loop())
        return get_event_loop(self)

    @functools.wraps(run)
    def run_beside_agent(*arguments: Any, **options: Any) -> Any:
        """A plain handler can see its agent's loop, although it is no task of it."""
        thread = _threads.current
        if not thread or thread.is_main or _threads.running_loop() is not thread.loop:
            return run(*arguments, **options)
        hidden = _threads.hide_loop()
        try:
            return run(*arguments, **options)
        finally:
            _threads.show_loop(*hidden)

    policy.get_event_loop, module.run = loop_of_thread, run_beside_agent


def _patch_uvloop(module: Any) -> None:
    """Its loop has real sockets and timers, and the interface of asyncio's."""
    module.Loop = _own("_private_loop").PrivateLoop
