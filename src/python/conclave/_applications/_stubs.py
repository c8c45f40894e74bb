"""Stubs, the symbolic links that stand in a mirror for the real files.

Compiled code reads a real file through its stub, and the guard of the process refuses a write. On a system without that guard, a
stub only names its file, and leads nowhere.
"""

import os
import posix

# These begin the target of a stub, which is therefore still known after a rename.
_LEADING_MARK = "/././."
_DEAD_MARK = "/dev/null/././."


def make_stub(path: str, real: str, leads_to_file: bool) -> None:
    os.symlink((_LEADING_MARK if leads_to_file else _DEAD_MARK) + real, path)


def target_of(path: str) -> str:
    """Empty unless the path is a link."""
    try:
        return posix.readlink(path)
    except (OSError, ValueError):
        return ""


def real_entry_in(target: str) -> str:
    """Empty unless it is the target of a stub."""
    if not target:
        return ""
    return next((target.removeprefix(mark) for mark in (_LEADING_MARK, _DEAD_MARK) if target.startswith(mark)), "")


def real_entry_of(path: str) -> str:
    """Empty unless the path is a stub."""
    return real_entry_in(target_of(path))
