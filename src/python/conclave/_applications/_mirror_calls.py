"""Hides the mirror from programs and tools. These functions have no sufficient audit event, or would show a stub as a link."""

import functools
import os
import posix
import sys
from typing import Any, Callable

from .._interpreter import _open_files, _reads
from .._interpreter._imports import after_import
from .._interpreter._open_files import is_private
from .._interpreter._path_changes import absolute
from .._interpreter._read_hooks import question_of_caller
from .._interpreter._reads import Question
from .._stdlib._determinism import START_OF_RUN
from ._stubs import real_entry_of

_TIMES = ("st_atime", "st_mtime")  # _stdlib/_file_times.py needs the real st_ctime, and then replaces it


def install() -> None:
    _wrap(os, "stat", _stat, Question.STATUS, True)
    _wrap(posix, "stat", _stat, None, True)  # for importlib, whose modules are recorded when they are loaded or missed
    _wrap(os, "lstat", _stat, Question.STATUS, False)
    _wrap(os, "access", _look_up)
    _wrap(os, "open", _open)
    _wrap(os, "scandir", _scandir)
    _wrap(os, "mkfifo", _create)
    _wrap(os, "mknod", _create)
    after_import("inspect", lambda module: _wrap(module, "getfile", _own_file))
    after_import("coverage.inorout", _measure_real_files)
    after_import("werkzeug.utils", _hash_real_paths)


def _wrap(module: Any, name: str, wrapper: Callable[..., Any], *arguments: object) -> None:
    original = getattr(module, name)

    @functools.wraps(original)
    def chosen(*given: Any, **options: Any) -> Any:
        if _open_files.file_guard is None or _open_files.is_copying:
            return original(*given, **options)
        return wrapper(original, *arguments, *given, **options)

    unbound = staticmethod(chosen)  # like a built-in function, it must not become a method of a class that keeps it
    setattr(module, name, unbound)

    for supporting in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks, os.supports_effective_ids):
        if original in supporting:
            supporting.add(unbound)
    accessor = getattr(sys.modules.get("pathlib"), "_NormalAccessor", None)  # Python 3.10
    if getattr(accessor, name, None) is original:
        setattr(accessor, name, unbound)


def _private_path(path: Any, folder: int | None) -> str:
    """The absolute path, or an empty text unless it lies in the folder of an application."""
    name = "" if isinstance(path, int) else absolute(path, folder)
    return name if is_private(name) else ""


def _real_file(path: str, follows: bool, most: Question | None) -> str:
    """Prepares a private path, and records the caller's question. The result is empty unless the path leads to a stub."""
    question = None if most is None or _reads.is_paused else question_of_caller(most)
    with _open_files.copying():
        return real_entry_of(_open_files.file_guard.mirror.resolve(path, follows, question))


def _stat(original: Callable[..., Any], most: Question | None, follows: bool, path: Any, **options: Any) -> Any:
    """A stub has the times that its copy would have."""
    if not (name := _private_path(path, options.get("dir_fd"))):
        return original(path, **options)

    real = _real_file(name, options.get("follow_symlinks", follows), most)
    with _reads.paused():
        if not real:
            return original(path, **options)
        values, named = original(real).__reduce__()[1]
    named |= {name: float(START_OF_RUN) for name in _TIMES} | {f"{name}_ns": int(START_OF_RUN) * 10**9 for name in _TIMES}
    return os.stat_result((*values[:-3], int(START_OF_RUN), int(START_OF_RUN), values[-1]), named)


def _look_up(original: Callable[..., Any], path: Any, *arguments: Any, **options: Any) -> Any:
    name = _private_path(path, options.get("dir_fd"))
    return original((name and _real_file(name, True, Question.PERMISSIONS)) or path, *arguments, **options)


def _open(original: Callable[..., Any], path: Any, *arguments: Any, **options: Any) -> Any:
    """The audit event lacks `dir_fd`."""
    if options.get("dir_fd") is not None:
        path = absolute(path, options["dir_fd"]) or path
    return original(path, *arguments, **options)


def _create(original: Callable[..., Any], path: Any, *arguments: Any, **options: Any) -> Any:
    _open_files.file_guard.audit("os.mkdir", (path, 0, options.get("dir_fd")))
    return original(path, *arguments, **options)


def _own_file(original: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
    """Programs also find their folder through a frame or a function."""
    file = original(*arguments, **options)
    return _open_files.file_guard.mirror.modules.get(file, file)


def _scandir(original: Callable[..., Any], path: Any = os.curdir) -> Any:
    folder = absolute(os.curdir if path is None else path)
    return _Entries(original(path), folder) if is_private(folder) else original(path)


class _Entries:
    """The result of os.scandir(). It reads the folder at once, because an entry that is replaced could appear twice."""

    def __init__(self, entries: Any, folder: str) -> None:
        with entries:
            paths = [(each, os.path.join(folder, os.fsdecode(each.name))) for each in entries]
        self._left = iter([_StubEntry(each, path) if each.is_symlink() and real_entry_of(path) else each for each, path in paths])

    def shown_below(self, folder: Any) -> "_Entries":
        """The program has named a real folder, whose copy has been read."""
        convert = os.fsencode if isinstance(os.fspath(folder), bytes) else os.fsdecode
        self._left = iter([_ShownEntry(each, convert(each.name), folder) for each in self._left])
        return self

    def __iter__(self) -> "_Entries":
        return self

    def __next__(self) -> Any:
        return next(self._left)

    def close(self, *exception: object) -> None:
        self._left = iter([])

    __enter__, __exit__ = __iter__, close


class _StubEntry:
    """An os.DirEntry that describes the real entry."""

    def __init__(self, entry: Any, stub: str) -> None:
        self._entry, self._stub = entry, stub

    def __getattr__(self, name: str) -> Any:
        return getattr(self._entry, name)

    def __fspath__(self) -> Any:
        return self._entry.path

    def is_symlink(self) -> bool:
        return False

    def is_dir(self, *, follow_symlinks: bool = True) -> Any:
        return os.path.isdir(real_entry_of(self._stub) or self._stub)

    def is_file(self, *, follow_symlinks: bool = True) -> Any:
        return os.path.isfile(real_entry_of(self._stub) or self._stub)

    def stat(self, *, follow_symlinks: bool = True) -> os.stat_result:
        return os.stat(self._stub)


class _ShownEntry:
    """An os.DirEntry of a copy, with the path of the real entry."""

    def __init__(self, entry: Any, name: Any, folder: Any) -> None:
        self._entry, self.name, self.path = entry, name, os.path.join(folder, name)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._entry, name)

    def __fspath__(self) -> Any:
        return self.path


def _measure_real_files(module: Any) -> None:
    """coverage.py prefers a module's `__file__` to the file name of its code."""
    should_trace = module.InOrOut.should_trace

    def should_trace_real(self: Any, filename: str, frame: Any = None) -> Any:
        in_mirror = frame and is_private(str(frame.f_globals.get("__file__")))
        return should_trace(self, _open_files.with_real_paths(filename), None if in_mirror else frame)
    module.InOrOut.should_trace = should_trace_real


def _hash_real_paths(module: Any) -> None:
    """Flask sends a checksum of a static file's path in its ETag, and the path of a mirror differs from run to run."""
    if checksum := getattr(module, "adler32", None):
        module.adler32 = lambda path: checksum(os.fsencode(_open_files.with_real_paths(os.fsdecode(path))))
