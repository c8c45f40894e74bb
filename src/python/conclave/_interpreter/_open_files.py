"""The files that Python code opens. The interpreter is never finalised, so nothing else saves those that are left open."""

import gc
import importlib
import os
import sys
from typing import Any

_COMPRESSING_MODULES = ("gzip", "bz2", "lzma", "compression.zstd")
_any_opened = False
_is_input: dict[str, bool] = {}  # by absolute path: the file was read and never written, or the folder must exist


def note_open(path: object, mode: object, flags: int) -> None:
    """Takes the arguments of the audit event `open`. An import counts as a read of its source, not of its cache."""
    global _any_opened
    caller = sys._getframe(1).f_back
    writes = bool(flags & (os.O_WRONLY | os.O_RDWR))
    if caller and caller.f_code.co_filename.startswith("<frozen importlib"):
        return note_use(None if writes else getattr(caller.f_locals.get("self"), "path", None))
    _any_opened = _any_opened or writes
    note_use(path, writes)


def note_use(path: object, writes: bool = False) -> None:
    if isinstance(path, (str, bytes, os.PathLike)):
        name = os.path.abspath(os.fsdecode(path))
        _is_input[name] = not writes and _is_input.get(name, True)
        if writes and os.path.isabs(path):
            _is_input.setdefault(os.path.dirname(name), True)


def inputs() -> list[str]:
    return [path for path, is_input in _is_input.items() if is_input and (os.path.isfile(path) or os.path.isdir(path))]


def save() -> None:
    """Flushes them. A compressed file is closed, because it is incomplete until then."""
    if not _any_opened:
        return
    file_class = importlib.import_module("_io")._IOBase
    gc.unfreeze()
    files = [each for each in gc.get_objects() if issubclass(type(each), file_class)]
    for file in files:
        _call(file, "flush")
    for file in files:
        if type(file).__module__.startswith(_COMPRESSING_MODULES):
            _call(file, "close")
    for file in files:  # some of them are below those
        _call(file, "flush")


def _call(file: Any, method: str) -> None:
    try:
        if not file.closed and file.writable():
            getattr(file, method)()
    except ValueError:  # it is detached from its buffer
        pass
    except Exception as error:
        print(f"conclave: warning: cannot save {getattr(file, 'name', file)}: {error}", file=sys.stderr)
