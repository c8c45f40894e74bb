"""Sees each path before a process uses it. It prepares the paths in the mirror, and reports or refuses changes elsewhere.

This guards against accidents. It is no sandbox, because compiled code raises no audit events.
"""

import errno
import os
from typing import Any, NamedTuple

from .._interpreter import _open_files
from .._interpreter._warnings import remark
from .._stdlib._file_times import is_stamping
from ._file_changes import FileChanges
from ._mirror import Mirror
from ._stubs import real_entry_of

REPORTS_MAX = 10  # in one execution
_SQLITE_SUFFIXES = ("-wal", "-shm", "-journal")


class _Change(NamedTuple):
    """What an audit event does to the path in one of its arguments."""
    words: str
    path: int = 0  # the position of the argument
    folder: int | None = None  # the position of the descriptor to which the path is relative
    existing: bool | None = True  # whether the entry must exist or must be absent for the call to succeed; None for either
    follows: bool = False  # it changes the file, not only its entry in a folder


_ATTRIBUTES = "changed the attributes of `{}`"
_CHANGES = {
    "os.remove": [_Change("removed `{}`", folder=1)],
    "os.rmdir": [_Change("removed `{}`", folder=1)],
    "os.rename": [_Change("renamed `{}`", folder=2), _Change("renamed a file to `{}`", 1, 3, existing=None)],
    "os.mkdir": [_Change("created `{}`", folder=2, existing=False)],
    "os.symlink": [_Change("created `{}`", 1, 2, existing=False)],
    "os.link": [_Change("made a hard link to `{}`", folder=2, follows=True), _Change("created `{}`", 1, 3, existing=False)],
    "os.truncate": [_Change("truncated `{}`", follows=True)],
    "os.chmod": [_Change(_ATTRIBUTES, folder=2, follows=True)],
    "os.chown": [_Change(_ATTRIBUTES, folder=3, follows=True)],
    "os.utime": [_Change(_ATTRIBUTES, folder=3, follows=True)],
    "os.setxattr": [_Change(_ATTRIBUTES, follows=True)],
    "os.removexattr": [_Change(_ATTRIBUTES, follows=True)],
}
_WRITE = _Change("opened `{}` for writing", existing=None, follows=True)
_OPERATIONS = {"os.remove": "remove", "os.rmdir": "remove", "os.rename": "rename", "os.truncate": "truncate", "os.mkdir": "create",
               "os.symlink": "create", "os.link": "create"}  # the events after which a stop can fall
_LISTINGS = ("os.listdir", "os.scandir", "os.chdir")
EVENTS = frozenset({"open", "sqlite3.connect", "ctypes.dlopen", *_LISTINGS, *_CHANGES})

reported: set[str] = set()  # the actions that the current execution has reported
changed_outside: set[str] = set()  # the real paths that Python code has changed in this execution


def absolute(path: Any, folder: int | None = None) -> str:
    """Takes a path or a descriptor as the functions of `os` do, and keeps each `..`. Empty if the call is going to fail."""
    try:
        if isinstance(path, int):
            return target if os.path.isabs(target := os.readlink(f"/proc/self/fd/{path}")) else ""
        name = os.fsdecode(path)
        if not name or os.path.isabs(name):
            return name
        return os.path.join(os.getcwd() if folder is None or folder < 0 else os.readlink(f"/proc/self/fd/{folder}"), name)
    except (OSError, TypeError):
        return ""


def is_private(path: str) -> bool:
    return path.startswith(_open_files.private_folder)


def holds_no_data(path: str) -> bool:
    return (path.startswith(("/dev/", "/proc/")) and not path.startswith("/dev/shm/")) or "/__pycache__/" in path + os.sep


def _can_succeed(change: _Change, path: str) -> bool:
    return change.existing in (None, os.path.lexists(path)) and os.path.isdir(os.path.dirname(path))


def _operation_of_open(path: str, flags: int) -> str | None:
    if not os.path.lexists(path):
        return "create" if flags & os.O_CREAT and os.path.isdir(os.path.dirname(path)) else None
    empties = flags & os.O_TRUNC and not flags & os.O_EXCL and os.path.isfile(path) and os.path.getsize(path)
    return "truncate" if empties else None


class FileAccess:
    """Prepares, counts and reports the file operations of one process."""

    def __init__(self, mirror: Mirror, refuses: bool, changes: FileChanges | None) -> None:
        self.mirror, self._refuses, self.changes = mirror, refuses, changes

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        """Takes one of EVENTS. Raises OSError."""
        with _open_files.copying():
            if event in _CHANGES:
                paths = [self._prepare_change(absolute(arguments[each.path], each.folder and arguments[each.folder]), each)
                         for each in _CHANGES[event]]
                if event == "os.rename" and not is_private(paths[1]):
                    self.mirror.copy_file(paths[0])  # a stub could replace its own real file
                if self.changes and all(map(_can_succeed, _CHANGES[event], paths)):
                    self._count(_OPERATIONS.get(event), paths[-1])
            elif event in _LISTINGS:
                if is_private(path := absolute(os.curdir if arguments[0] is None else arguments[0])):
                    self.mirror.fill(self.mirror.resolve(path))
            elif event == "sqlite3.connect":
                self._prepare_database(arguments[0])
            elif not isinstance(arguments[0], int):
                self._prepare_open(absolute(arguments[0]), arguments[2] if event == "open" else os.O_RDONLY)

    def _prepare_open(self, path: str, flags: int) -> None:
        if is_private(path):
            resolved = self.mirror.resolve(path)
            if not flags & (os.O_WRONLY | os.O_TRUNC):
                self.mirror.prepare_read(resolved)
            if flags & os.O_NOFOLLOW:
                self.mirror.copy_file(resolved)

        if flags & (os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC):
            resolved = self._prepare_change(path, _WRITE)
            if self.changes and (operation := _operation_of_open(resolved, flags)):
                self._count(operation, resolved)

    def _count(self, operation: str | None, path: str) -> None:
        """A change of attributes has no operation. It is not counted, but a stop prevents it."""
        if self.changes and not (holds_no_data(path) or is_stamping()):
            self.changes.prepare(operation or "change", path)
            if operation:
                self.changes.count(operation, path, is_done=False)

    def _prepare_database(self, given: object) -> None:
        name, writes = _open_files.database_file(given)
        self._prepare_open(path := absolute(name), os.O_RDWR | os.O_CREAT if writes else os.O_RDONLY)
        if self.changes and path:
            self.changes.database_files.update(self.mirror.resolve(path) + suffix for suffix in ("", *_SQLITE_SUFFIXES))
        if is_private(path) and not real_entry_of(resolved := self.mirror.resolve(path)):
            for suffix in _SQLITE_SUFFIXES:
                self.mirror.copy_file(self.mirror.resolve(resolved + suffix))

    def _prepare_change(self, path: str, change: _Change) -> str:
        """Returns the resolved path."""
        if not path or (not is_private(path) and holds_no_data(os.path.normpath(path))):
            return ""

        path = self.mirror.resolve(path, change.follows)
        if is_private(path):
            if not is_stamping():
                self.mirror.changed.add(path)
            if change.existing is not False:
                self.mirror.fill(path)
            if change.follows:
                self.mirror.copy_file(path)
        elif not holds_no_data(path) and change.existing in (None, os.path.lexists(path)):
            self._report(path, change.words.format(path))
        return path

    def _report(self, path: str, action: str) -> None:
        kind = "refused_operation" if self._refuses else "shared_file"
        if len(reported) < REPORTS_MAX:
            reported.add(action)

        if action not in reported:
            remark(kind, f"only the first {REPORTS_MAX} changes outside the folders of applications are listed")
        elif self._refuses:
            remark(kind, f"refused: an application would have {action}, which is outside its folder")
        else:
            remark(kind, f"an application has {action}, which is outside its folder, so all agents share it, and no fault or new "
                   "run resets it: use a path that is relative to the working directory, or set `outside_changes: refuse`")

        if self._refuses:
            raise PermissionError(errno.EACCES, "outside the application's folder, and `outside_changes` is `refuse`", path)
        changed_outside.add(path)
