"""The syncs of one process. They make writes durable, and take the time of the agent's disk.

A commit of SQLite takes that time without its bytes, unless `PRAGMA synchronous` spares the sync. Without a `disk`, only a disk
fault makes a sync take time.
"""

import functools
import os
import posix
from typing import Any, Callable

from .._interpreter import _cleanup, _open_files
from .._interpreter._path_changes import absolute
from .._loop import _threads
from .._native import native
from ._unsynced import Sync, UnsyncedWrites


class Syncs:
    def __init__(self, loop: Any, disk: Any, unsynced: UnsyncedWrites | None) -> None:
        """`unsynced` is None if writes can neither be lost nor take time. `loop` is None for the imports before a run."""
        self._loop, self._disk, self.unsynced = loop, disk, unsynced

    def sync(self, path: str | None) -> None:
        """None stands for all files. A process that a fault has stopped syncs nothing."""
        if not self._loop or self._loop.is_stopped or _cleanup.is_crashing():
            return

        with _open_files.copying():
            sync = self.unsynced.begin_sync(path) if self.unsynced else Sync(0, lambda: None)
        if self.take_time():
            self.wait(sync.size_bytes, "os.fsync()")
        sync.finish()

    def take_time(self) -> bool:
        """Imports of shared packages and garbage collections cannot wait."""
        return _threads.can_wait() and not self._loop.is_closed() and bool(native.syncs_take_time())

    def wait(self, size_bytes: int, operation: str) -> None:
        """Requires take_time(). The other threads of the process run meanwhile."""
        wait = _threads.Wait(operation)
        native.write_file_data(size_bytes)
        self._disk._start(wait.wake)
        wait.block(None)


def install() -> None:
    """The functions are replaced for good, because a shared package can keep them from its import."""
    replacements: dict[str, Callable[..., None]] = {"fsync": _sync_file, "fdatasync": _sync_file, "sync": _sync_all}
    for name, replacement in replacements.items():
        setattr(os, name, staticmethod(_in_applications(getattr(os, name), replacement)))


def _in_applications(original: Callable[..., None], replacement: Callable[..., None]) -> Callable[..., None]:
    @functools.wraps(original)
    def call(*arguments: Any, **options: Any) -> None:
        chosen = replacement if _open_files.application else original
        chosen(*arguments, **options)
    return call


def _sync_file(fd: Any) -> None:
    descriptor = fd if isinstance(fd, int) else fd.fileno()
    posix.fstat(descriptor)  # a closed descriptor is an error
    _open_files.application.syncs.sync(absolute(descriptor))


def _sync_all() -> None:
    _open_files.application.syncs.sync(None)
