"""Counts the changes that a process makes to its files, and stops it after the one that a fault selects
(core/hosting/file_changes.hpp).

From then on the process has no effects. Its thread still runs until it waits or attempts another change, so that the explanation
can name the change that the stop has prevented.

Each of these operations is one change:
commit: SQLite commits changed rows, or a statement such as CREATE.
write: bytes reach a file, as when Python flushes its buffer. That buffer is larger from Python 3.14 on.
create, truncate: a file, folder or link is created, or a file is shortened, as by open(path, "w").
rename, remove: an entry is renamed or removed.

Only the trace of an agent with such a fault has their events. A stop prevents the writes of `mmap` or other compiled code only in
files that are already open. No stop falls between a send() and the change that follows it in the same step.
"""

import os
import sys
import traceback
from typing import Any, Callable, NamedTuple

from .._interpreter import _cleanup, _descriptors, _open_files, _warnings
from .._loop import _threads
from .._loop._deadlines import is_standard
from .._native import PACKAGE_FOLDER, native
from ._logged_errors import is_of_user
from ._output import Lines


class Stopped(SystemExit):
    """Unwinds the thread at once, because it may hold a lock of a library that all agents share."""


class _Change(NamedTuple):
    operation: str
    file: str
    line: str


class FileChanges:
    """The changes of one process. Call prepare() before each change, and count() when nothing can keep it from happening."""

    def __init__(self, loop: Any, folder: str, lines: Lines) -> None:
        self.database_files: set[str] = set()
        self.cut_files: dict[int, str] = {}  # by descriptor, after the stop
        self._loop, self._folder, self._lines = loop, folder, lines
        self._name: str = native.name(loop.agent)
        self._refusals = 0
        self._around_stop: list[_Change] = []  # the last change, and the one that was prevented
        self._forget_reports: Callable[[], None] | None = None

    def prepare(self, operation: str, path: str) -> None:
        """Raises Stopped after the stop."""
        if not self._loop.is_stopped or not _is_in_step():
            return

        self._refusals += 1
        if self._refusals == 1:
            self._around_stop.append(_describe(operation, path))
            native.file_change_prevented(*self._around_stop[-1])
        elif self._refusals > _threads.EXITS_MAX and _threads.can_wait():  # a retry loop catches everything
            _threads.Wait("a write").block(None)
        raise Stopped

    def count(self, operation: str, path: str, is_done: bool = True) -> None:
        if self._loop.is_closed() or not _is_in_step():
            return

        change = _describe(operation, path)
        if native.file_changed(*change):
            self._around_stop.append(change)
            self._stop(self.database_files if is_done else {path, *self.database_files})

    def end_step(self) -> None:
        if not self._forget_reports:
            return
        self._forget_reports()
        self._forget_reports = None

        if native.gives_advice() and native.is_first_process():  # a search stops at every change
            places = " and before ".join(f"{each.line} ({each.operation} {each.file})" for each in self._around_stop)
            _warnings.remark("stopped_after_write", f"{self._name} was stopped after {places}")

    def _stop(self, spared_files: set[str]) -> None:
        for connection in list(self._loop.network.connections.values()):
            connection.send_written()

        self._loop.is_stopped = self._lines.is_muted = True
        self._loop._close()
        self._forget_reports = _warnings.checkpoint()

        with _open_files.copying():
            self.cut_files = _descriptors.cut_off(self._loop.agent, self._folder, spared_files)


def _is_in_step() -> bool:
    """Garbage collections and the imports of shared modules do not repeat in each execution."""
    return bool(native.in_run() and not (_cleanup.current or _warnings.is_collecting()))


def _describe(operation: str, path: str) -> _Change:
    return _Change(operation, _name_of(path), _source_line())


def _name_of(path: str) -> str:
    return os.path.basename(path).encode(errors="backslashreplace").decode()


def _source_line() -> str:
    """The innermost line of the user's code, or else of an installed package, or else of the standard library."""
    frames = [(frame, line) for frame, line in traceback.walk_stack(sys._getframe())
              if not frame.f_code.co_filename.startswith((PACKAGE_FOLDER + os.sep, "<"))]
    frames.sort(key=lambda each: (not is_of_user(each[0]), is_standard(each[0].f_code.co_filename)))
    return "".join(f"{_name_of(frame.f_code.co_filename)}:{line}" for frame, line in frames[:1]) or "exit"
