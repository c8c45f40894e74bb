"""A temporary folder that holds the folders of one execution's Python code, or the spare copies of one command.

A process that is killed, as the workers of a search can be, cannot remove it. The command does that when it ends. If the command is
killed too, the folder stays. So each one is locked while it is in use, and the next execution removes the others.
"""

import contextlib
import fcntl
import os
import shutil
import tempfile
from typing import Iterator

from .._interpreter import _machine, _open_files
from .._native import native

_LOCK = "lock"


@contextlib.contextmanager
def _unguarded() -> Iterator[None]:
    was_in_component = native.set_in_component(False)
    try:
        with _open_files.copying():
            yield
    finally:
        native.set_in_component(was_in_component)


class RootFolder:
    @_unguarded()
    @_machine.own_work("make a temporary folder")
    def __init__(self) -> None:
        parent = os.path.realpath(os.environ.get("TMPDIR") or "/tmp")
        _remove_abandoned(parent)
        self.path = tempfile.mkdtemp(prefix=_open_files.COMMAND_PREFIX, dir=parent)

        unpublished = os.path.join(self.path, "new_lock")  # no other process may find the lock before it is held
        self._lock = os.open(unpublished, os.O_RDONLY | os.O_CREAT, 0o600)
        with contextlib.suppress(OSError):  # the file system has no locks
            fcntl.flock(self._lock, fcntl.LOCK_EX)
            os.rename(unpublished, os.path.join(self.path, _LOCK))

    @_unguarded()
    def remove(self) -> None:
        _remove_with_lock_last(self.path)
        os.close(self._lock)


class _ExecutionRoot:
    """The root folder that applications and other components share. It exists while one of them uses it."""

    def __init__(self) -> None:
        self._root: RootFolder | None = None
        self._users: set[str] = set()

    def acquire(self, user: str) -> str:
        if not self._root:
            self._root = RootFolder()
            _open_files.private_folder = self._root.path + os.sep
            native.set_guarded_folder(os.fsencode(self._root.path))
        self._users.add(user)
        return self._root.path

    def release(self, user: str) -> None:
        self._users.discard(user)
        if self._root and not self._users:
            self._root.remove()
            self._root = None


execution_root = _ExecutionRoot()


def _remove_abandoned(parent: str) -> None:
    with contextlib.suppress(PermissionError):  # a folder can be writable without being readable
        for name in os.listdir(parent):
            if name.startswith(_open_files.TEMPORARY_PREFIX):
                _remove_unless_locked(os.path.join(parent, name))


def _remove_unless_locked(folder: str) -> None:
    with contextlib.suppress(OSError):
        if os.lstat(folder).st_uid == os.geteuid():
            with open(os.path.join(folder, _LOCK), "rb") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                _remove_with_lock_last(folder)


def _remove_with_lock_last(folder: str) -> None:
    """If this process is killed meanwhile, a later one finds the rest only by its lock."""
    with contextlib.suppress(OSError):
        for name in os.listdir(folder):
            if name != _LOCK:
                shutil.rmtree(os.path.join(folder, name), ignore_errors=True)
    shutil.rmtree(folder, ignore_errors=True)
