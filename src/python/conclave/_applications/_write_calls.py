"""Shows FileChanges the writes to open files, which raise no audit event."""

import functools
import gc
import io
import os
import posix
import stat
import sys
from typing import Any, Callable

from .._interpreter import _open_files
from .._interpreter._path_changes import absolute, holds_no_data

# The functions of `os`, with the position of the descriptor to which each writes.
_WRITES = {"write": 0, "pwrite": 0, "writev": 0, "pwritev": 0, "sendfile": 0, "copy_file_range": 1, "splice": 1}
_STANDARD_ERROR = 2


@functools.cache
def install() -> None:
    """Only a run that counts changes pays for it. Buffered files call these methods of FileIO by their names."""
    for name, position in _WRITES.items():
        if hasattr(os, name):
            setattr(os, name, staticmethod(_counted(getattr(os, name), "write", position)))

    methods = gc.get_referents(vars(io.FileIO))[0]
    for name in ("write", "truncate"):
        methods[name] = _counted(methods[name], name, 0)
    getattr(sys, "_clear_internal_caches" if sys.version_info >= (3, 13) else "_clear_type_cache")()


def _counted(original: Callable[..., Any], operation: str, position: int) -> Callable[..., Any]:
    @functools.wraps(original)
    def call(*arguments: Any, **options: Any) -> Any:
        changes = _open_files.file_changes()
        if not (changes and len(arguments) > position and (path := _file_at(arguments[position], changes.cut_files))):
            return original(*arguments, **options)

        changes.prepare(operation, path)
        result = original(*arguments, **options)
        if result or operation == "truncate":
            changes.count(operation, path)
        return result

    return call


def _file_at(file: Any, cut_files: dict[int, str]) -> str:
    """Empty unless it is a regular file with a name."""
    try:
        descriptor: int = io.FileIO.fileno(file) if isinstance(file, io.FileIO) else file
        status = posix.fstat(descriptor)
    except (OSError, OverflowError, TypeError, ValueError):
        return ""

    if not stat.S_ISREG(status.st_mode):
        return cut_files.get(descriptor, "")
    path = absolute(descriptor)
    return path if status.st_nlink and descriptor > _STANDARD_ERROR and not holds_no_data(path) else ""
