"""Saves the files that the user's code has left open. The interpreter is never finalised, so nothing else does."""

import gc
import importlib
import os
import sys
from typing import Any

_COMPRESSING_MODULES = ("gzip", "bz2", "lzma", "compression.zstd")
_any_opened = False


def note_open(path: object, mode: object, flags: int) -> None:
    """Takes the arguments of the audit event `open`. Writing a cache of bytecode does not count."""
    global _any_opened
    if flags & (os.O_WRONLY | os.O_RDWR) and not sys._getframe(2).f_code.co_filename.startswith("<frozen importlib"):
        _any_opened = True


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
