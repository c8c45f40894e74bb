"""The content of each file of an agent at its last sync, which a power failure restores.

It does not matter who has written a file since. The initial content of a copy counts as synced, and a new file is empty. The writes
of Python code are also recorded one by one, so that a fault can keep some of them. All other changes of a file count as one last
write. The supervisor reports the syncs of compiled code (simulator/process/guard/synced_copies.hpp).

Only contents are lost. The creation, renaming and removal of an entry are durable at once, so a file is known by its inode.

Every method requires _open_files.copying(), except the two that the simulator calls.
"""

import contextlib
import dataclasses
import io
import itertools
import os
import posix
import stat
import sys
from typing import Callable, Iterator, NamedTuple

from .._interpreter import _open_files
from .._interpreter._imports import finder
from .._stdlib._determinism import START_OF_RUN
from ._database_snapshots import LOG_SUFFIXES, DatabaseSnapshot
from ._mirror import Mirror
from ._whole_files import files_below, read_file, replace_file

_SYNCED_COPIES, _UNSEEN_SYNCS = "synced", "unseen"
_WRITING_MODULES = ("_ctypes", "mmap", "_dbm", "_gdbm", "readline")  # the standard library's, apart from SQLite


class _Write(NamedTuple):
    number: int  # it orders the writes to all files
    offset: int
    data: bytes | None  # None sets the size to `offset`
    is_synced: bool = False  # The sync of a part of the file has made it durable, unlike the writes before it.


@dataclasses.dataclass
class _File:
    synced: bytes | bytearray | str = b""  # the content, or the path of the user's file that has it
    sync_number: int = -1
    writes: list[_Write] = dataclasses.field(default_factory=list)
    bytes_to_sync: int = 0
    size: int = 0  # as of the latest lookup
    is_database: bool = False  # then it is synced as it stands, unless it has a snapshot
    snapshot: DatabaseSnapshot | None = None

    def content_after(self, writes: list[_Write]) -> bytes:
        content = bytearray(read_file(self.synced) if isinstance(self.synced, str) else self.synced)
        _apply(writes, content)
        return bytes(content)

    def expected_size(self) -> int | None:
        """The size after the recorded writes, or None if the synced content has not been read."""
        if isinstance(self.synced, str):
            return None
        size = len(self.synced)
        for _, offset, data, _ in self.writes:
            size = offset if data is None else max(size, offset + len(data))
        return size

    def finish_sync(self, number: int, content: bytes | None) -> None:
        """Takes the content at the beginning of the sync, or None if the recorded writes give it."""
        if number < self.sync_number:
            return
        if content is None:
            self.synced = self.synced if isinstance(self.synced, bytearray) else bytearray(self.content_after([]))
            _apply([write for write in self.writes if write.number < number], self.synced)
        else:
            self.synced = content
        self.sync_number, self.snapshot = number, None
        self.writes = [write for write in self.writes if write.number > number]


def _apply(writes: list[_Write], content: bytearray) -> None:
    for _, offset, data, _ in writes:
        content += bytes(max(0, offset - len(content)))
        content[offset:None if data is None else offset + len(data)] = data or b""


def _sees_all_writes() -> bool:
    return finder.compiled_packages <= {"greenlet"} and sys.modules.keys().isdisjoint(_WRITING_MODULES)


class _Changed(NamedTuple):
    path: str
    file: _File
    numbers: list[int]  # of its unsynced writes
    has_unseen_write: bool


class Sync(NamedTuple):
    size_bytes: int
    finish: Callable[[], None]


class UnseenSyncs(Exception):
    """Compiled code may have synced a file that a power failure would reset."""


class UnsyncedWrites:
    def __init__(self, folder: str, mirror: Mirror, can_be_lost: bool, sees_syncs: bool) -> None:
        """Unless the writes can be lost, it only counts their bytes. Otherwise no program may have used the folder yet."""
        self.can_be_lost = can_be_lost
        self._folder, self._mirror, self._sees_syncs = folder, mirror, sees_syncs
        self._copies = os.path.join(folder, _SYNCED_COPIES)
        self._files: dict[int, _File] = {}  # by inode
        self._databases: set[str] = set()  # the paths that SQLite has opened
        self._snapshots: dict[str, DatabaseSnapshot] = {}  # by database, the one for its current transaction
        self._opened_for_synced_writes: set[str] = set()  # by Python code
        self._numbers = itertools.count()

        if can_be_lost:
            self._files = {each.inode(): _File(each.path.removeprefix(mirror.top)) for each in files_below(mirror.top)}
            mirror.after_copy = lambda path, real: self._put(path, _File(real))
            os.mkdir(self._copies)

    def begin_write(self, path: str, offset: int | None, data: bytes | None) -> Callable[[int], None]:
        """None stands for the end of the file, and for unknown bytes. Call the result with the number of bytes written."""
        file = self._plain_file_at(path)
        start = file.size if file and offset is None else offset or 0

        def finish(size: int) -> None:
            if file and size:
                file.bytes_to_sync += size
                if self.can_be_lost:
                    file.writes.append(_Write(next(self._numbers), start, data[:size] if data else read_file(path, start, size)))
        return finish

    def before_truncation(self, path: str, length: int) -> None:
        if self.can_be_lost and (file := self._plain_file_at(path)) and 0 <= length != file.size:
            file.writes.append(_Write(next(self._numbers), length, None))

    def before_renaming(self, path: str) -> None:
        """A database remains one under its new name."""
        self._file_at(path)
        self._databases.discard(path)

    def before_removal(self, path: str) -> None:
        """The inode can then be used for another file."""
        self._databases.discard(path)
        if (status := self._status(path)) and status.st_nlink == 1:
            self._files.pop(status.st_ino, None)

    @contextlib.contextmanager
    def replacing(self, path: str) -> Iterator[None]:
        """Meanwhile this package gives the file another inode."""
        file, status = self._file_at(path), self._status(path)
        yield
        if file and status:
            del self._files[status.st_ino]
            self._put(path, file)

    def note_synced_writes(self, path: str) -> None:
        """Python code uses a flag such as O_DSYNC or RWF_DSYNC for the file, so this object gets a sync for each such write."""
        self._opened_for_synced_writes.add(os.path.normpath(path))

    def begin_sync(self, path: str | None) -> Sync:
        """None stands for all files. The sync does not cover the writes that other threads make before it finishes."""
        files = dict(self._all_files()) if path is None else {path: file for file in [self._file_at(path)] if file}
        contents = {each: self._content_for_sync(each, file) for each, file in files.items()}

        number, size_bytes = next(self._numbers), sum(file.bytes_to_sync for file in files.values())
        for file in files.values():
            file.bytes_to_sync = 0

        def finish() -> None:
            for each, file in files.items():
                file.finish_sync(number, contents[each])
        return Sync(size_bytes, finish)

    # For SQLite, which never really syncs in an application.

    def open_database(self, path: str) -> None:
        """The file need not exist yet."""
        self._database_at(path)
        self._databases.add(path)

    def before_unsynced_commit(self, path: str, checkpoints_sync: bool) -> None:
        """Call it before a transaction that will not sync has written anything."""
        if file := self._database_at(path):
            file.snapshot = self._snapshots[path] = file.snapshot or DatabaseSnapshot.of_files(path)
            if checkpoints_sync:
                file.snapshot.follow_checkpoints(path)

    def after_commit(self, path: str, syncs: bool) -> None:
        if (snapshot := self._snapshots.pop(path, None)) and snapshot.last_commit >= 0 and not syncs:
            snapshot.last_commit = next(self._numbers)  # the next use of the file looks for a checkpoint
        elif (file := self._database_at(path)) and file.snapshot:
            file.snapshot.last_commit = next(self._numbers)
            if syncs or file.snapshot.hides_checkpoints():
                file.snapshot = None

    def close_databases(self) -> None:
        """An interpreter that exits closes its connections, and SQLite then makes a checkpoint."""
        for file in self._files.values():
            if file.snapshot and file.snapshot.follows_checkpoints:
                file.snapshot = None

    # For the simulator (core/hosting/file_host.hpp).

    @_open_files.copying()
    def count(self) -> int:
        return sum(len(each.numbers) for each in self._changed_files())

    @_open_files.copying()
    def lose_power(self, keeps: int) -> None:
        """Raises UnseenSyncs."""
        changed = self._changed_files()
        lost = set(sorted(number for each in changed for number in each.numbers)[keeps:])

        for path, file, numbers, has_unseen_write in changed:
            if numbers[-1] in lost:
                if has_unseen_write:
                    self._require_seen_syncs(path)
                with self.replacing(path):
                    if file.snapshot:
                        file.snapshot.restore(path)
                    else:
                        replace_file(path, file.content_after([each for each in file.writes if each.number not in lost]))

            file.synced, file.writes, file.snapshot = b"" if file.is_database else read_file(path), [], None
            file.sync_number = next(self._numbers)

        for file in self._files.values():
            file.bytes_to_sync = 0

    def _status(self, path: str) -> os.stat_result | None:
        """None unless it is a regular file of the agent."""
        with contextlib.suppress(OSError):
            status = posix.lstat(path)
            if path.startswith(self._folder + os.sep) and stat.S_ISREG(status.st_mode):
                return status
        return None

    def _put(self, path: str, file: _File) -> None:
        inode = posix.lstat(path).st_ino
        self._take_synced_copy(inode)  # it describes an earlier file
        self._take_synced_parts(inode)
        self._files[inode] = file

    def _take_synced_copy(self, name: int | str) -> bytes | None:
        if not (self.can_be_lost and posix.access(copy := f"{self._copies}/{name}", os.F_OK)):
            return None
        content = read_file(copy)
        posix.unlink(copy)
        return content

    def _take_synced_parts(self, inode: int) -> list[_Write]:
        """The sync of a part also makes the size of the file durable."""
        parts, writes = io.BytesIO(self._take_synced_copy(f"{inode}.parts") or b""), []
        while header := parts.readline():
            size, offset, length = map(int, header.split())
            writes += [_Write(next(self._numbers), size, None, True), _Write(next(self._numbers), offset, parts.read(length), True)]
        return [each for each in writes if each.data != b""]

    def _file_at(self, path: str) -> _File | None:
        if not (status := self._status(path)):
            return None

        file, copy = self._files.get(status.st_ino), self._take_synced_copy(status.st_ino)
        if file is None or copy is not None:
            if file:  # a sync that has begun earlier must not replace this one
                file.sync_number = next(self._numbers)
            is_database = path in self._databases or bool(file and file.is_database and copy)
            file = self._files[status.st_ino] = _File(copy or b"", is_database=is_database)

        file.size = status.st_size
        file.writes += self._take_synced_parts(status.st_ino)
        if file.snapshot and file.snapshot.has_seen_checkpoint(path):
            file.snapshot = None
        return file

    def _plain_file_at(self, path: str) -> _File | None:
        """Python code is about to write the file, even if it has been a database."""
        if (file := self._file_at(path)) and file.is_database:
            self._databases.discard(path)
            file.synced = file.snapshot.main_content if file.snapshot else read_file(path)
            file.is_database, file.snapshot = False, None
        return file

    def _database_at(self, path: str) -> _File | None:
        """SQLite is about to use the file, even if other code has written it."""
        if not (self.can_be_lost and (file := self._file_at(path))):
            return None

        if not file.is_database and (file.writes or self._has_unseen_write(path, file)):
            file.snapshot = DatabaseSnapshot({"": file.content_after([])}, next(self._numbers))
        file.is_database, file.synced, file.writes = True, b"", []
        return file

    def _all_files(self) -> list[tuple[str, _File]]:
        """Each has one of its paths. The logs of a database are part of it."""
        paths = {each.inode(): each.path for each in files_below(self._folder, without=self._copies)}
        files = [(path, file) for path in paths.values() if (file := self._file_at(path))]
        logs = {path + suffix for path, file in files if file.is_database for suffix in LOG_SUFFIXES}
        return [(path, file) for path, file in files if path not in logs]

    def _content_for_sync(self, path: str, file: _File) -> bytes | None:
        """Reading a whole log at each of its syncs would take quadratic time, so that is avoided where possible."""
        if file.is_database or not self.can_be_lost:
            return b""
        return None if _sees_all_writes() and file.expected_size() == file.size else read_file(path)

    def _has_unseen_write(self, path: str, file: _File) -> bool:
        is_untouched = path not in self._mirror.changed and posix.lstat(path).st_mtime == START_OF_RUN
        if isinstance(file.synced, str) and not file.writes and is_untouched:
            return False
        return read_file(path) != file.content_after(file.writes)

    def _changed_files(self) -> list[_Changed]:
        changed = []
        for path, file in self._all_files() if self.can_be_lost else ():
            if file.is_database:
                numbers, is_unseen = [file.snapshot.last_commit] if file.snapshot and file.snapshot.last_commit >= 0 else [], False
            else:
                is_unseen = self._has_unseen_write(path, file)
                numbers = [each.number for each in file.writes if not each.is_synced] + [next(self._numbers)] * is_unseen
            if numbers:
                changed.append(_Changed(path, file, numbers, is_unseen))
        return changed

    def _require_seen_syncs(self, path: str) -> None:
        listed = os.path.join(self._copies, _UNSEEN_SYNCS)
        opened = os.fsdecode(read_file(listed)).split("\0")[:-1] if os.path.exists(listed) else []
        if self._sees_syncs and self._opened_for_synced_writes.issuperset(map(os.path.normpath, opened)):
            return

        reason = "it uses a flag such as O_DSYNC" if self._sees_syncs else "this system offers no notifications of seccomp"
        raise UnseenSyncs(f"compiled code has written `{os.path.basename(path)}`, and its syncs cannot be seen, because {reason}: "
                          "use `process_kill` instead of a power failure, or search `--without disk_faults`")
