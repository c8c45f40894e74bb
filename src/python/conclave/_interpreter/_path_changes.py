"""The audit events that change a file or a folder, and the paths that they name."""

import os
import posix
from typing import Any, NamedTuple

from ._reads import Question


class Change(NamedTuple):
    """What an audit event does to the path in one of its arguments."""
    words: str
    path: int = 0  # the position of the argument
    folder: int | None = None  # the position of the descriptor to which the path is relative
    existing: bool | None = True  # whether the entry must exist or must be absent for the call to succeed; None for either
    follows: bool = False  # it changes the file, not only its entry in a folder
    question: Question = Question.TYPE  # what the outcome of the call tells about the entry


_ATTRIBUTES = "changed the attributes of `{}`"
CHANGES = {
    "os.remove": [Change("removed `{}`", folder=1)],
    "os.rmdir": [Change("removed `{}`", folder=1, question=Question.LISTING)],
    "os.rename": [Change("renamed `{}`", folder=2),
                  Change("renamed a file to `{}`", 1, 3, existing=None, question=Question.LISTING)],
    "os.mkdir": [Change("created `{}`", folder=2, existing=False)],
    "os.symlink": [Change("created `{}`", 1, 2, existing=False)],
    "os.link": [Change("made a hard link to `{}`", folder=2, follows=True), Change("created `{}`", 1, 3, existing=False)],
    "os.truncate": [Change("truncated `{}`", follows=True)],
    "os.chmod": [Change(_ATTRIBUTES, folder=2, follows=True)],
    "os.chown": [Change(_ATTRIBUTES, folder=3, follows=True)],
    "os.utime": [Change(_ATTRIBUTES, folder=3, follows=True)],
    "os.setxattr": [Change(_ATTRIBUTES, follows=True)],
    "os.removexattr": [Change(_ATTRIBUTES, follows=True)],
}
WRITE = Change("opened `{}` for writing", existing=None, follows=True, question=Question.PERMISSIONS)
WRITING_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
LISTINGS = ("os.listdir", "os.scandir", "os.chdir")
COPY = "shutil.copyfile"  # Its arguments are the source and the target, which are then opened.
PATH_EVENTS = frozenset({"open", "sqlite3.connect", "ctypes.dlopen", COPY, *LISTINGS, *CHANGES})


def absolute(path: Any, folder: int | None = None) -> str:
    """Takes a path or a descriptor as the functions of `os` do, and keeps each `..`. Empty if the call is going to fail."""
    try:
        if isinstance(path, int):
            return target if os.path.isabs(target := posix.readlink(f"/proc/self/fd/{path}")) else ""
        name = os.fsdecode(path)
        if not name or os.path.isabs(name):
            return name
        return os.path.join(os.getcwd() if folder is None or folder < 0 else posix.readlink(f"/proc/self/fd/{folder}"), name)
    except (OSError, TypeError):
        return ""


def without_links(path: str) -> str:
    """Resolves a normalised absolute path. The replaced functions of `os` make realpath() slow, and most paths have no link."""
    above = path
    while above:
        try:
            posix.readlink(above)
        except (OSError, ValueError):
            above = above.rpartition(os.sep)[0]
        else:
            return os.path.realpath(path)
    return path


def holds_no_data(path: str) -> bool:
    return (path.startswith(("/dev/", "/proc/")) and not path.startswith("/dev/shm/")) or "/__pycache__/" in path + os.sep
