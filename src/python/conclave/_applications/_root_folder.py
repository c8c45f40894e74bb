"""A temporary folder that holds the folders of one execution's applications, or the spare copies of one command.

A process that is killed, as the workers of a search can be, cannot remove it. So each one is locked while it is in use, and the
next execution removes those whose lock is free.
"""

import contextlib
import fcntl
import os
import shutil
import tempfile

from .._interpreter import _machine, _open_files

_PREFIX = "conclave-application-"
_LOCK = "lock"


class RootFolder:
    @_open_files.copying()
    @_machine.own_work("make a temporary folder")
    def __init__(self) -> None:
        parent = os.path.realpath(os.environ.get("TMPDIR") or "/tmp")
        _remove_abandoned(parent)
        self.path = tempfile.mkdtemp(prefix=_PREFIX, dir=parent)

        unpublished = os.path.join(self.path, "new_lock")  # no other process may find the lock before it is held
        self._lock = os.open(unpublished, os.O_RDONLY | os.O_CREAT, 0o600)
        with contextlib.suppress(OSError):  # the file system has no locks
            fcntl.flock(self._lock, fcntl.LOCK_EX)
            os.rename(unpublished, os.path.join(self.path, _LOCK))

    def remove(self) -> None:
        shutil.rmtree(self.path, ignore_errors=True)
        os.close(self._lock)


def _remove_abandoned(parent: str) -> None:
    with contextlib.suppress(PermissionError):  # a folder can be writable without being readable
        for name in os.listdir(parent):
            if name.startswith(_PREFIX):
                _remove_unless_locked(os.path.join(parent, name))


def _remove_unless_locked(folder: str) -> None:
    with contextlib.suppress(OSError):
        if os.lstat(folder).st_uid == os.geteuid():
            with open(os.path.join(folder, _LOCK), "rb") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(folder, ignore_errors=True)
