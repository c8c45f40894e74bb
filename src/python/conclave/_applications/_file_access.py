"""Sees each path before a process uses it. It prepares the paths in the mirror, and reports or refuses changes elsewhere.

Few changes are left to refuse, because _absolute_paths.py sends real paths to the mirror.

Compiled code raises no audit events, so it has a guard of its own (_compiled_code.py).

`__file__`, like a path from `inspect`, lies in the mirror, whereas a code object's `co_filename` names the real file.
"""

import errno
import functools
import os
from typing import TYPE_CHECKING, Any, Callable

from .._interpreter import _confinement, _open_files
from .._interpreter._imports import finder
from .._interpreter._open_files import is_private
from .._interpreter._path_changes import CHANGES, COPY, LISTINGS, WRITE, WRITING_FLAGS, Change, absolute, holds_no_data
from .._interpreter._reads import Question
from .._interpreter._warnings import remark
from .._stdlib._file_times import is_stamping
from ._database_snapshots import LOG_SUFFIXES
from ._mirror import Mirror
from ._stubs import real_entry_of

if TYPE_CHECKING:  # They import asyncio, which other components may not need.
    from ._file_changes import FileChanges
    from ._syncs import Syncs

REPORTS_MAX = 10  # in one execution
_OPERATIONS = {"os.remove": "remove", "os.rmdir": "remove", "os.rename": "rename", "os.truncate": "truncate", "os.mkdir": "create",
               "os.symlink": "create", "os.link": "create"}  # the events after which a stop can fall

reported: set[str] = set()  # the actions that the current execution has reported
changed_outside: set[str] = set()  # the real paths that applications have changed in this execution


def is_known_change(path: str) -> bool:
    """The journals of a database are part of its change."""
    return any(path.removesuffix(suffix) in changed_outside for suffix in ("", *LOG_SUFFIXES))


def _can_succeed(change: Change, path: str) -> bool:
    return change.existing in (None, os.path.lexists(path)) and os.path.isdir(os.path.dirname(path))


def _operation_of_open(path: str, flags: int) -> str | None:
    if not os.path.lexists(path):
        return "create" if flags & os.O_CREAT and os.path.isdir(os.path.dirname(path)) else None
    empties = flags & os.O_TRUNC and not flags & os.O_EXCL and os.path.isfile(path) and os.path.getsize(path)
    return "truncate" if empties else None


def _question_of_open(flags: int) -> Question:
    """A file that is only extended still shows its size, as the position of the descriptor."""
    if flags & (os.O_TRUNC | os.O_EXCL):
        return Question.PERMISSIONS
    return Question.SIZE if flags & os.O_WRONLY else Question.CONTENT


class FileAccess:
    """Prepares, counts and reports the file operations of one process."""

    def __init__(self, mirror: Mirror, protects: bool, changes: "FileChanges | None", syncs: "Syncs | None") -> None:
        """`protects` is False for `outside_changes: report`. Its changes are refused all the same while a folder is viewed."""
        self.mirror, self.protects, self.changes, self.syncs = mirror, protects, changes, syncs
        self._unsynced = syncs.unsynced if syncs else None
        self.refuses = protects or _confinement.is_confined()
        self.before_foreign_code: Callable[[], object] = lambda: None  # called when `ctypes` opens a library
        # It takes the path and the action of a change outside the mirror, and raises PermissionError to refuse it.
        self.report: Callable[[str, str], None] = functools.partial(report_change, refuses=self.refuses)

    def copy_of(self, path: Any, folder: int | None, changes: bool) -> str:
        """The path in the mirror that stands for an argument of a function of `os`. It is empty unless that names a real entry."""
        if not (self.protects and (changes or self.mirror.has_diverted)) or isinstance(path, int):
            return ""
        real = absolute(path, folder)
        if not real or is_private(real + os.sep) or "\0" in real or holds_no_data(os.path.normpath(real)):
            return ""

        with _open_files.copying():
            if changes:
                self.mirror.divert(real.rstrip(os.sep) or os.sep)
            return self.mirror.top + real if changes or self.mirror.hides(real) else ""

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        """Takes one of PATH_EVENTS. Raises OSError."""
        if event == "ctypes.dlopen":
            self.before_foreign_code()

        with _open_files.copying():
            if event in CHANGES:
                paths = [self._prepare_change(absolute(arguments[each.path], each.folder and arguments[each.folder]), each)
                         for each in CHANGES[event]]
                if event == "os.rename" and not is_private(paths[1]):
                    self.mirror.copy_file(paths[0])  # a stub could replace its own real file
                if event in ("os.rename", "os.link") and os.path.lexists(paths[0]):
                    self.mirror.note_new_path(paths[0], paths[-1])
                if (self.changes or self._unsynced) and all(map(_can_succeed, CHANGES[event], paths)):
                    self._count(_OPERATIONS.get(event), paths[-1])
                    self._note_unsynced(event, paths, arguments)
            elif event in LISTINGS:
                if is_private(path := absolute(os.curdir if arguments[0] is None else arguments[0])):
                    self.mirror.fill(self.mirror.resolve(path, question=Question.TYPE))
            elif event == "sqlite3.connect":
                self._prepare_database(arguments[0])
            elif event == COPY:
                self._note_copy(*arguments)
            elif not isinstance(arguments[0], int):
                self._prepare_open(absolute(arguments[0]), arguments[2] if event == "open" else os.O_RDONLY)

    def _prepare_open(self, path: str, flags: int) -> None:
        if is_private(path):
            resolved = self.mirror.resolve(path, question=_question_of_open(flags))
            if not flags & (os.O_WRONLY | os.O_TRUNC):
                self.mirror.prepare_read(resolved)
            if flags & os.O_NOFOLLOW:
                self.mirror.copy_file(resolved)

        if flags & WRITING_FLAGS and not self._is_folder(path):  # such a call fails, or makes a file without a name
            resolved = self._prepare_change(path, WRITE)
            if self.changes and (operation := _operation_of_open(resolved, flags)):
                self._count(operation, resolved)
            if self._unsynced and flags & os.O_TRUNC and not flags & os.O_EXCL:
                self._unsynced.before_truncation(resolved, 0)
            if self._unsynced and flags & os.O_DSYNC:
                self._unsynced.note_synced_writes(path)

    def _note_copy(self, given_source: Any, given_target: Any) -> None:
        source = self.copy_of(given_source, None, False) or absolute(given_source)
        target = self.copy_of(given_target, None, True) or absolute(given_target)
        if source and is_private(target):
            if not is_private(source) or self.mirror.stems_from_data(self.mirror.resolve(source)):
                self.mirror.note_copy_of_data(self.mirror.resolve(target))

    def _is_folder(self, path: str) -> bool:
        return os.path.isdir(self.mirror.resolve(path) if is_private(path) else path)

    def _note_unsynced(self, event: str, paths: list[str], arguments: tuple[Any, ...]) -> None:
        if not self._unsynced:
            return
        if event == "os.truncate":
            self._unsynced.before_truncation(paths[0], arguments[1])
        elif event == "os.remove" or (event == "os.rename" and paths[0] != paths[1]):
            self._unsynced.before_removal(paths[-1])
            if event == "os.rename":
                self._unsynced.before_renaming(paths[0])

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
            self.changes.database_files.update(self.mirror.resolve(path) + suffix for suffix in ("", *LOG_SUFFIXES))
        if not is_private(path):
            return

        resolved = self.mirror.resolve(path)
        if self.mirror.is_diverted(resolved):
            for suffix in LOG_SUFFIXES:
                self.mirror.divert(resolved.removeprefix(self.mirror.top) + suffix)
        if self._unsynced and writes:
            self._unsynced.open_database(resolved)
        if (real := real_entry_of(resolved)) and _open_files.has_write_ahead_log(real):
            self.mirror.copy_file(resolved)
        if not real_entry_of(resolved):
            for suffix in LOG_SUFFIXES:
                question = None if suffix == "-shm" else Question.CONTENT  # the shared memory holds no data
                self.mirror.copy_file(self.mirror.resolve(resolved + suffix, question=question))

    def _prepare_change(self, path: str, change: Change) -> str:
        """Returns the resolved path."""
        if not path or (not is_private(path) and holds_no_data(os.path.normpath(path))):
            return ""

        if is_stamping():
            path = self.mirror.resolve(path, change.follows)
        else:
            path = self.mirror.resolve(path, change.follows, change.question)
            self.mirror.ask(Question.TYPE, os.path.dirname(path))
        if not holds_no_data(path):
            finder.note_effect()

        if is_private(path):
            if not is_stamping():
                self.mirror.changed.add(path)
                if change.existing is not False:
                    self.mirror.fill(path)
            if change.follows:
                self.mirror.copy_file(path)
        elif not holds_no_data(path) and change.existing in (None, os.path.lexists(path)):
            self.report(path, change.words.format(path))
        return path


def report_change(path: str, action: str, refuses: bool) -> None:
    """Raises PermissionError if it refuses the change."""
    kind = "refused_operation" if refuses else "shared_file"
    if len(reported) < REPORTS_MAX:
        reported.add(action)

    if action not in reported:
        remark(kind, f"only the first {REPORTS_MAX} changes outside the folders of applications are listed")
    elif refuses:
        remark(kind, f"refused: an application would have {action}, which is outside its folder")
    else:
        remark(kind, f"an application has {action}, which is outside its folder, so all agents share it, and no fault or new "
               "run resets it: use a path that is relative to the working directory, or remove `outside_changes: report`")

    if refuses:
        raise PermissionError(errno.EACCES, "outside the application's folder, and `outside_changes` is `refuse`", path)
    changed_outside.add(path)
