"""Shows FileChanges and UnsyncedWrites the writes to open files, which raise no audit event."""

import fcntl
import functools
import gc
import io
import os
import posix
import stat
import sys
from typing import Any, Callable, NamedTuple

from .._interpreter import _open_files
from .._interpreter._path_changes import absolute, holds_no_data

_STANDARD_ERROR = 2
_SYNCING_CALL, _APPENDING_CALL = 0x2 | 0x4, 0x10  # Not every Python has RWF_DSYNC, RWF_SYNC and RWF_APPEND.


class _Target(NamedTuple):
    file: Any  # a descriptor or a FileIO
    data: bytes | None  # None for a copy from another file
    offset: int | None = None  # None is the position of the file
    flags: int = 0  # They apply to this call as if the file had been opened with them.


def _joined(*buffers: Any) -> bytes:
    return b"".join(buffers)


def _target_of_vector(file: Any, buffers: Any, offset: int, flags: int = 0) -> _Target:
    opening_flags = (os.O_DSYNC if flags & _SYNCING_CALL else 0) | (os.O_APPEND if flags & _APPENDING_CALL else 0)
    return _Target(file, _joined(*buffers), None if offset == -1 else offset, opening_flags)


def _target_of_copy(src: int, dst: int, count: int, offset_src: Any = None, offset_dst: Any = None, flags: int = 0) -> _Target:
    return _Target(dst, None, offset_dst)


# The functions of `os`, each with a function that takes the same arguments.
_WRITES: dict[str, Callable[..., _Target]] = {
    "write": lambda file, data: _Target(file, _joined(data)),
    "pwrite": lambda file, data, offset: _Target(file, _joined(data), offset),
    "writev": lambda file, buffers: _Target(file, _joined(*buffers)),
    "pwritev": _target_of_vector,
    "sendfile": lambda out_fd, in_fd, offset, count: _Target(out_fd, None),
    "copy_file_range": _target_of_copy,
    "splice": _target_of_copy,
}


@functools.cache
def install() -> None:
    """Only a run that counts or can lose changes pays for it. Buffered files call these methods of FileIO by their names."""
    for name, target_of in _WRITES.items():
        if hasattr(os, name):
            setattr(os, name, staticmethod(_watched(getattr(os, name), "write", target_of)))

    methods = gc.get_referents(vars(io.FileIO))[0]
    methods["write"] = _watched(methods["write"], "write", _WRITES["write"])
    methods["truncate"] = _watched(methods["truncate"], "truncate", lambda file, size=None: _Target(file, None, size))
    getattr(sys, "_clear_internal_caches" if sys.version_info >= (3, 13) else "_clear_type_cache")()


def _watched(original: Callable[..., Any], operation: str, target_of: Callable[..., _Target]) -> Callable[..., Any]:
    @functools.wraps(original)
    def call(*arguments: Any, **options: Any) -> Any:
        access = None if _open_files.is_copying else _open_files.application
        perform = functools.partial(original, *arguments, **options)
        if not (access and (access.changes or access.syncs.unsynced)):
            return perform()

        try:
            target = target_of(*arguments, **options)
            descriptor = io.FileIO.fileno(target.file) if isinstance(target.file, io.FileIO) else target.file
            path = _file_at(descriptor, access.changes.cut_files if access.changes else {})
        except (OSError, OverflowError, TypeError, ValueError):  # the call itself reports it
            path = ""
        return _change(access, operation, path, target._replace(file=descriptor), perform) if path else perform()

    return call


def _change(access: Any, operation: str, path: str, target: _Target, perform: Callable[[], Any]) -> Any:
    if access.changes:
        access.changes.prepare(operation, path)

    flags = fcntl.fcntl(target.file, fcntl.F_GETFL) | target.flags
    unsynced = access.syncs.unsynced if flags & (os.O_WRONLY | os.O_RDWR) else None
    finish = _note_coming_change(unsynced, operation, path, target, appends=bool(flags & os.O_APPEND)) if unsynced else None

    result = perform()
    if finish:
        with _open_files.copying():
            finish(result or 0)
        if flags & os.O_DSYNC:
            access.syncs.sync(path)

    if access.changes and (result or operation == "truncate"):
        access.changes.count(operation, path)
    return result


def _note_coming_change(unsynced: Any, operation: str, path: str, target: _Target, appends: bool) -> Any:
    """For a write, it returns the function that takes the number of bytes written."""
    offset = posix.lseek(target.file, 0, os.SEEK_CUR) if target.offset is None else target.offset
    with _open_files.copying():
        if target.flags & os.O_DSYNC:
            unsynced.note_synced_writes(path)
        if operation == "truncate":
            return unsynced.before_truncation(path, offset)
        return unsynced.begin_write(path, None if appends else offset, target.data)


def _file_at(descriptor: int, cut_files: dict[int, str]) -> str:
    """Empty unless it is a regular file with a name."""
    status = posix.fstat(descriptor)
    if not stat.S_ISREG(status.st_mode):
        return cut_files.get(descriptor, "")
    path = absolute(descriptor)
    return path if status.st_nlink and descriptor > _STANDARD_ERROR and not holds_no_data(path) else ""
