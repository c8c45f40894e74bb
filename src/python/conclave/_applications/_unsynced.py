"""The writes to an agent's files that no sync has covered, with what is needed to undo them when the power fails.

Only contents are lost. The creation, renaming and removal of an entry are durable at once, so a file is known by its inode.
The writes of compiled code are not seen. A file that it has changed counts as synced, as far as its size shows that.

Every method requires _open_files.copying(), except the two that the simulator calls.
"""

import contextlib
import dataclasses
import itertools
import os
import posix
import stat
from typing import Callable, Iterator, NamedTuple

from .._interpreter import _open_files


class _Write(NamedTuple):
    number: int  # it orders the writes to all files
    size: int  # of the file before the write
    offset: int
    overwritten: bytes


@dataclasses.dataclass
class _File:
    size: int  # after the latest write
    writes: list[_Write] = dataclasses.field(default_factory=list)
    bytes_to_sync: int = 0


class Sync(NamedTuple):
    size_bytes: int
    finish: Callable[[], None]


class UnsyncedWrites:
    def __init__(self, folder: str, can_be_lost: bool) -> None:
        """Unless the writes can be lost, it only counts their bytes."""
        self._folder, self._can_be_lost = folder, can_be_lost
        self._files: dict[int, _File] = {}  # by inode
        self._mapped: set[int] = set()  # the inodes that can change through a memory mapping
        self._numbers = itertools.count()

    def before_write(self, path: str, offset: int, length: int) -> None:
        """Call after_write() when it has succeeded."""
        if status := self._status(path):
            self._record(path, status, offset, length)

    def after_write(self, path: str, size_bytes: int) -> None:
        if (status := self._status(path)) and (file := self._files.get(status.st_ino)):
            if not size_bytes:  # a copy ends with such a write
                del file.writes[-1:]
            file.size = status.st_size
            file.bytes_to_sync += size_bytes

    def before_truncation(self, path: str, length: int) -> None:
        if (status := self._status(path)) and 0 <= length != status.st_size:
            self._record(path, status, length, status.st_size).size = length

    def before_removal(self, path: str) -> None:
        """The inode can then be used for another file."""
        if (status := self._status(path)) and status.st_nlink == 1:
            self._files.pop(status.st_ino, None)
            self._mapped.discard(status.st_ino)

    def count_as_synced(self, path: str, is_mapped: bool = False) -> None:
        """Compiled code takes the file over."""
        if status := self._status(path):
            self._files.pop(status.st_ino, None)
            if is_mapped:
                self._mapped.add(status.st_ino)

    def begin_sync(self, path: str | None) -> Sync:
        """None stands for all files. The sync does not cover the writes that other threads make before it finishes."""
        if path is None:
            files = list(self._files.values())
        else:
            status = self._status(path)
            files = [self._files[status.st_ino]] if status and status.st_ino in self._files else []

        first_uncovered, size_bytes = next(self._numbers), sum(file.bytes_to_sync for file in files)
        for file in files:
            file.bytes_to_sync = 0

        def finish() -> None:
            for each in files:
                each.writes = [write for write in each.writes if write.number > first_uncovered]
        return Sync(size_bytes, finish)

    # For the simulator (core/hosting/file_host.hpp).

    @_open_files.copying()
    def count(self) -> int:
        return sum(len(file.writes) for file in self._unsynced_files().values())

    @_open_files.copying()
    def lose_power(self, keeps: int) -> None:
        files = self._unsynced_files()
        lost = set(sorted(write.number for file in files.values() for write in file.writes)[keeps:])
        for path, file in files.items():
            if writes := [write for write in file.writes if write.number in lost]:
                _undo(path, writes)
        self._files.clear()

    def _status(self, path: str) -> os.stat_result | None:
        """None unless it is a regular file of the agent, whose writes are all seen."""
        with contextlib.suppress(OSError):
            status = posix.lstat(path)
            if path.startswith(self._folder + os.sep) and stat.S_ISREG(status.st_mode) and status.st_ino not in self._mapped:
                return status
        return None

    def _record(self, path: str, status: os.stat_result, offset: int, length: int) -> _File:
        file = self._files.get(status.st_ino)
        if file is None or file.size != status.st_size:
            file = self._files[status.st_ino] = _File(status.st_size)

        if self._can_be_lost:
            overwritten = _read(path, offset, min(length, status.st_size - offset))
            file.writes.append(_Write(next(self._numbers), status.st_size, offset, overwritten))
        return file

    def _unsynced_files(self) -> dict[str, _File]:
        """By one of the paths of each."""
        remaining = {inode: file for inode, file in self._files.items() if file.writes}
        found = {}
        for path in _files_below(self._folder) if remaining else ():
            status = posix.lstat(path)
            if (file := remaining.pop(status.st_ino, None)) and file.size == status.st_size:
                found[path] = file
        return found


def _files_below(folder: str) -> Iterator[str]:
    with contextlib.suppress(PermissionError):
        for entry in list(posix.scandir(folder)):
            if entry.is_dir(follow_symlinks=False):
                yield from _files_below(entry.path)
            elif entry.is_file(follow_symlinks=False):
                yield entry.path


@contextlib.contextmanager
def _accessible(path: str) -> Iterator[None]:
    """The program can have taken its own permissions away."""
    mode, needed = stat.S_IMODE(posix.lstat(path).st_mode), stat.S_IRUSR | stat.S_IWUSR
    if mode & needed == needed:
        yield
        return

    posix.chmod(path, mode | needed)
    try:
        yield
    finally:
        posix.chmod(path, mode)


def _read(path: str, offset: int, length: int) -> bytes:
    if length <= 0 or offset < 0:
        return b""
    with _accessible(path), open(path, "rb") as file:
        file.seek(offset)
        return file.read(length)


def _undo(path: str, writes: list[_Write]) -> None:
    before = posix.lstat(path)
    with _accessible(path), open(path, "r+b") as file:
        for write in reversed(writes):
            file.truncate(write.size)
            if write.overwritten:
                file.seek(write.offset)
                file.write(write.overwritten)
    posix.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
