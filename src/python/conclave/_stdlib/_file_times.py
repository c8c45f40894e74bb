"""Gives the files of an application simulated times.

The kernel stamps a changed file with the real time. That is replaced at the end of the step, or earlier if the program asks for it.
No call can set `st_ctime`, so the program sees `st_mtime` in its place.

The copies of the user's files have the time of the run's start.
"""

import contextlib
import functools
import gc
import os
import pathlib
import posix
import sys
import time
import urllib.parse
from stat import S_ISLNK
from typing import Any, Callable

from .._interpreter import _cleanup, _descriptors, _open_files, _reads
from .._interpreter._path_changes import without_links
from ._audit_listeners import listen

# A time this close to `st_ctime` is the kernel's. Simulated times are decades earlier.
_REAL_WITHIN_NS = 24 * 3600 * 10**9
_current: "FileTimes | None" = None
_is_stamping = False


def is_stamping() -> bool:
    """Whether this module is setting the time of a file."""
    return _is_stamping


def _is_real(time_ns: int, status: os.stat_result) -> bool:
    return abs(status.st_ctime_ns - time_ns) < _REAL_WITHIN_NS


def _path_of(file: Any, folder_descriptor: int | None = None) -> str:
    """The absolute path for a path or a descriptor. It is empty if there is none."""
    try:
        if isinstance(file, int):
            return posix.readlink(f"/proc/self/fd/{file}")
        folder = "" if folder_descriptor in (None, -1) else _path_of(folder_descriptor)
        return os.path.abspath(os.path.join(folder, os.fsdecode(file)))
    except (OSError, TypeError):
        return ""


class FileTimes:
    """The times of the files below one process's folder. Call enter() and leave() around each of its steps."""

    def __init__(self, agent: int, folder: str) -> None:
        _install()
        self._agent, self._prefix = agent, folder + os.sep
        self._now_ns = 0
        # the paths that may have changed in this step
        self._changed = {os.path.join(folder, name) for name in posix.listdir(folder)}
        # Writes to these raise no audit event.
        self._open: dict[int, str] = {}
        self._databases: set[str] = set()

    def enter(self) -> None:
        global _current
        if not _cleanup.is_crashing():
            _current, self._now_ns = self, time.time_ns()

    def leave(self) -> None:
        global _current
        if _current is not self:
            return
        _current = None

        for path in self._changed.union(self._open.values(), self._databases):
            with contextlib.suppress(OSError, ValueError):
                if _is_real((status := posix.stat(path)).st_mtime_ns, status):
                    self._stamp(path)

        if self._changed:
            self._changed.clear()
            self._open = {each: path for each in _descriptors.descriptors_of(self._agent).union(self._open)
                          if (path := _path_of(each)).startswith(self._prefix)}

    def note_change(self, path: str) -> None:
        if path.startswith(self._prefix):
            self._changed.update((path, os.path.dirname(path)))

    def note_rename(self, old: str, new: str) -> None:
        if os.path.isdir(old):
            self._changed.update([new + each[len(old):] for each in self._changed if each.startswith(old + os.sep)])
        self.note_change(old)
        self.note_change(new)

    def note_database(self, path: str) -> None:
        if path.startswith(self._prefix):
            self._databases.update((path, f"{path}-wal", os.path.dirname(path)))

    def simulated(self, status: os.stat_result, file: Any, folder_descriptor: int | None) -> os.stat_result:
        """The status that the program sees instead of the real one of this path or descriptor."""
        path, modified_ns = _path_of(file, folder_descriptor), status.st_mtime_ns
        if not path.startswith(self._prefix):
            return status

        if _is_real(modified_ns, status):
            if not self._stamp(file if isinstance(file, int) else path, is_link=S_ISLNK(status.st_mode)):
                return status
            modified_ns = self._now_ns
        accessed_ns = modified_ns if _is_real(status.st_atime_ns, status) else status.st_atime_ns
        times = {"st_atime": accessed_ns, "st_mtime": modified_ns, "st_ctime": modified_ns}

        reduced: Any = status.__reduce__()
        make, (fields, named) = reduced
        for name, time_ns in times.items():
            named[name], named[f"{name}_ns"] = time_ns / 10**9, time_ns
        changed: os.stat_result = make((*fields[:7], *(each // 10**9 for each in times.values())), named)
        return changed

    def _stamp(self, file: str | int, is_link: bool = False) -> bool:
        """Returns False for a file that a symbolic link places outside the folder."""
        global _current, _is_stamping
        outer, _current, _is_stamping = _current, None, True
        try:
            if isinstance(file, str):
                with _reads.paused():
                    resolved = without_links(os.path.dirname(file) if is_link else file)
                if not (resolved + os.sep).startswith(self._prefix):
                    return False
            with contextlib.suppress(FileNotFoundError):  # a DirEntry outlives its file
                posix.utime(file, ns=(self._now_ns, self._now_ns), follow_symlinks=not is_link)
            return True
        finally:
            _current, _is_stamping = outer, False


class _Stat:
    """Like a built-in function, it does not become a method in a class."""

    def __init__(self, real: Callable[..., os.stat_result]) -> None:
        self._real, self.__name__ = real, getattr(real, "__name__", "stat")

    def __call__(self, *arguments: Any, **options: Any) -> os.stat_result:
        status = self._real(*arguments, **options)
        file = arguments[0] if arguments else options.get("path", options.get("fd"))
        return _current.simulated(status, file, options.get("dir_fd")) if _current else status


def _note_change(file: Any, folder_descriptor: int | None = None) -> None:
    if _current and not _open_files.is_copying:  # a mirror sets its own times, and its stubs must not be followed
        _current.note_change(_path_of(file, folder_descriptor))


def _note_open(file: Any, mode: object, flags: int) -> None:
    if flags & (os.O_WRONLY | os.O_RDWR | os.O_CREAT):
        _note_change(file)


def _note_rename(old: Any, new: Any, old_folder: int, new_folder: int) -> None:
    if _current:
        _current.note_rename(_path_of(old, old_folder), _path_of(new, new_folder))


def _note_database(name: Any) -> None:
    if isinstance(name, str) and name.startswith("file:"):
        name = urllib.parse.unquote(urllib.parse.urlsplit(name).path)
    if _current and name not in ("", ":memory:"):
        _current.note_database(_path_of(name))


@functools.cache
def _install() -> None:
    listen("open", _note_open)
    listen("os.rename", _note_rename)
    listen("sqlite3.connect", _note_database)
    listen("os.truncate", lambda file, length: _note_change(file))
    for event in ("os.remove", "os.mkdir", "os.rmdir", "os.utime"):
        listen(event, lambda path, *more: _note_change(path, more[-1]))
    for event in ("os.link", "os.symlink"):
        listen(event, lambda target, path, *more: _note_change(path, more[-1]))

    for name in ("stat", "lstat", "fstat"):
        real = getattr(os, name)
        setattr(os, name, _Stat(real))
        for functions in (os.supports_fd, os.supports_dir_fd, os.supports_follow_symlinks):
            if real in functions:
                functions.add(getattr(os, name))
    if accessor := getattr(pathlib, "_NormalAccessor", None):  # Python 3.10
        accessor.stat = os.stat

    gc.get_referents(vars(os.DirEntry))[0]["stat"] = functools.partialmethod(_Stat(os.DirEntry.stat))
    getattr(sys, "_clear_internal_caches" if sys.version_info >= (3, 13) else "_clear_type_cache")()
