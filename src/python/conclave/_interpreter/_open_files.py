"""The files that Python code opens. The interpreter is never finalised, so nothing else saves those that are left open."""

import os
import sys
from typing import Any

from . import _carried_files, _cleanup, _descriptors
from ._imports import finder, is_installed
from ._warnings import remark

_COMPRESSING_MODULES = ("gzip", "bz2", "lzma", "compression.zstd")
private_folder = "//"  # holds the folders of applications; no path begins with the default
_any_opened = False
_is_input: dict[str, bool] = {}  # by absolute path: the file was read and never written, or the folder must exist


def note_open(path: object, mode: object, flags: int) -> None:
    """Takes the arguments of the audit event `open`. An import counts as a read of its source, not of its cache."""
    global _any_opened
    caller = sys._getframe(1).f_back
    writes = bool(flags & (os.O_WRONLY | os.O_RDWR))
    if caller and caller.f_code.co_filename.startswith("<frozen importlib"):
        return note_use(None if writes else getattr(caller.f_locals.get("self"), "path", None))
    if name := _absolute(path):
        if writes and _cleanup.is_crashing():
            raise _cleanup.refusal()
        if writes:
            _descriptors.note_open(name)
        _note_data(name, reads=not flags & (os.O_WRONLY | os.O_TRUNC | os.O_EXCL), writes=writes)
    _any_opened = _any_opened or (writes and name != os.devnull and not name.startswith(private_folder))
    note_use(path, writes)


def note_database(path: object) -> None:
    note_use(path)
    name = os.fsdecode(path) if isinstance(path, (str, bytes, os.PathLike)) else ""
    if name.startswith("file:"):
        name = "" if "mode=memory" in name else name.removeprefix("file:").partition("?")[0]
    if name not in ("", ":memory:"):
        _note_data(os.path.abspath(name), reads=True, writes="mode=ro" not in str(path))


def _note_data(name: str, reads: bool, writes: bool) -> None:
    if name.startswith((private_folder, "/dev/", "/proc/")) or is_installed(name):
        return
    _carried_files.note_use(name, reads)
    if writes and finder.in_application:
        remark("shared_file", f"an application has opened `{name}` for writing, which is outside its folder, so all agents "
               "share it, and no fault or new run resets it: use a path that is relative to the working directory")


def _absolute(path: object) -> str:
    return os.path.abspath(os.fsdecode(path)) if isinstance(path, (str, bytes, os.PathLike)) else ""


def note_use(path: Any, writes: bool = False) -> None:
    if (name := _absolute(path)) and not (name + os.sep).startswith(private_folder):
        _is_input[name] = not writes and _is_input.get(name, True)
        if writes and os.path.isabs(path):
            _is_input.setdefault(os.path.dirname(name), True)


def inputs() -> list[str]:
    return [path for path, is_input in _is_input.items() if is_input and (os.path.isfile(path) or os.path.isdir(path))]


def save() -> None:
    """Flushes them. A compressed file is closed, because it is incomplete until then."""
    if not _any_opened:
        return
    files = _descriptors.file_objects(also_old=True)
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
