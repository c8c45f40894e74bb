"""The run of a folder is repeated only to view it, so its code may change no file outside one temporary folder.

These refusals name the file. The kernel also refuses the changes of compiled code (simulator/process/guard/confinement.hpp).
"""

import errno
import os
import sys
from typing import Any

from . import _open_files
from ._path_changes import Change, holds_no_data
from ._warnings import import_remarks

_folder = ""  # ends with a separator; empty unless this process is confined


def confine_to(folder: str) -> None:
    """It lasts for the life of the process."""
    global _folder
    if _folder:
        return
    _folder = os.path.realpath(folder) + os.sep

    os.environ["TMPDIR"] = _folder
    if tempfile := sys.modules.get("tempfile"):
        setattr(tempfile, "tempdir", None)
    sys.dont_write_bytecode = True
    sys.addaudithook(_audit)


def is_confined() -> bool:
    return bool(_folder)


def refusal(action: str) -> str:
    """The text of the error. The run also gets a note, because the code may catch the error."""
    text = f"Python code would have {action} while its folder is only viewed"
    import_remarks[f"refused: {text}"] = "refused_operation"
    return text


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if _open_files.file_guard or _open_files.is_copying:  # The FileAccess refuses the changes itself.
        return

    for path, change in _open_files.changes_of(event, arguments):
        _check(path, change)


def _check(path: str, change: Change) -> None:
    if not path or holds_no_data(os.path.normpath(path)):
        return

    parent, name = os.path.split(path)
    real = os.path.realpath(path) if change.follows else os.path.normpath(os.path.join(os.path.realpath(parent), name))
    if not real.startswith(_folder) and change.existing in (None, os.path.lexists(real)):
        raise PermissionError(errno.EACCES, refusal(change.words.format(real)))
