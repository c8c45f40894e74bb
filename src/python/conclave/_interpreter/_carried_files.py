"""Finds the files that carry state from one run to the next, so that one seed can give two results."""

import contextlib
import os
import posix
from typing import NamedTuple

from ._warnings import note

NAMES_MAX = 5  # in the note
_MARK = "user.conclave.written"  # an extended attribute, with the state in which a run has left the file


class _Use(NamedTuple):
    state: bytes | None  # before the first use; None if there was no file
    read_first: bool


_uses: dict[str, _Use] = {}  # the uses since the previous execution ended


def _state(path: str) -> bytes | None:
    try:
        found = posix.stat(path)  # os.stat() would count as a question of the run
    except (OSError, ValueError):
        return None
    return f"{found.st_mtime_ns} {found.st_size}".encode() if os.path.isfile(path) else None


def note_use(path: str, reads: bool) -> None:
    """Call it before the file is opened."""
    if path not in _uses:
        _uses[path] = _Use(_state(path), reads)


def _mark(path: str) -> bytes:
    try:
        return os.getxattr(path, _MARK)
    except OSError:
        return b""


def report() -> None:
    """A run that changes a file that it has read also shows the problem, on a file system without extended attributes."""
    carried = sorted(os.path.relpath(path) for path, use in _uses.items()
                     if use.state and use.read_first and (use.state == _mark(path) or use.state != _state(path)))
    if carried:
        names = ", ".join(f"`{name}`" for name in carried[:NAMES_MAX])
        more = f" and {len(carried) - NAMES_MAX} more files" if len(carried) > NAMES_MAX else ""
        note("carried_file", f"this run has read {names}{more}, which runs write, so it depends on the run before it: remove "
             "such files first, or keep them in the working directory of a `python_application`, which is new in each run")


def end_execution() -> None:
    for path, use in _uses.items():
        if (state := _state(path)) and state != use.state:
            with contextlib.suppress(OSError):
                os.setxattr(path, _MARK, state)
    _uses.clear()
