"""The files of an SQLite database before its first unsynced commit.

A commit syncs nothing with `PRAGMA synchronous = OFF`, and with NORMAL in the journal mode WAL. In the second case each checkpoint
syncs all commits. The header of the `-shm` file shows the checkpoints (https://sqlite.org/walformat.html).

Every method requires _open_files.copying().
"""

import contextlib
import os
import posix
import struct
from typing import NamedTuple

from ._whole_files import read_file, replace_file

LOG_SUFFIXES = ("-wal", "-shm", "-journal")
_KEPT_SUFFIXES = ("", "-wal", "-journal")  # SQLite rebuilds the `-shm` file
_COUNTING_HEADERS = {"": 100, "-wal": 32, "-shm": 48}  # These are their sizes in bytes.
_INDEX_HEADER = struct.Struct("=16xI76xI")  # mxFrame and nBackfill


class _Log(NamedTuple):
    frames: int
    checkpointed: int


def _log_of(database: str) -> _Log | None:
    with contextlib.suppress(FileNotFoundError, struct.error):
        return _Log(*_INDEX_HEADER.unpack(read_file(f"{database}-shm", 0, _INDEX_HEADER.size)))
    return None


def stamp_of(database: str) -> list[object]:
    """Each commit changes it. The times of files are too coarse for that, so it also has the counters in their headers."""
    stamp: list[object] = []
    for suffix, header_bytes in _COUNTING_HEADERS.items():
        with contextlib.suppress(FileNotFoundError):
            status = posix.stat(database + suffix)
            stamp += [read_file(database + suffix, 0, header_bytes), status.st_size, suffix != "-shm" and status.st_mtime_ns]
    return stamp


class DatabaseSnapshot:
    def __init__(self, contents: dict[str, bytes], last_commit: int = -1) -> None:
        """Takes the content of each file by its suffix."""
        self.last_commit = last_commit  # the number of the latest unsynced write, which is negative if there is none
        self.main_content = contents[""]
        self.follows_checkpoints = False
        self._contents = contents
        self._log: _Log | None = None  # as it was last seen

    @classmethod
    def of_files(cls, database: str) -> "DatabaseSnapshot":
        return cls({suffix: read_file(database + suffix) for suffix in _KEPT_SUFFIXES if os.path.isfile(database + suffix)})

    def follow_checkpoints(self, database: str) -> None:
        if not self.follows_checkpoints:
            self.follows_checkpoints, self._log = True, _log_of(database)

    def has_seen_checkpoint(self, database: str) -> bool:
        """Call it before each transaction, and after the first. Closing the last connection also makes a checkpoint."""
        if not self.follows_checkpoints:
            return False

        old, self._log = self._log or _Log(0, 0), _log_of(database)
        new = self._log or _Log(0, 0)
        if not new.frames:
            return old.frames > 0
        return new.checkpointed not in (0, old.checkpointed) or (new.checkpointed == new.frames and self.last_commit >= 0)

    def hides_checkpoints(self) -> bool:
        """Call it after a commit. With `PRAGMA locking_mode = EXCLUSIVE` there is no `-shm` file."""
        return self.follows_checkpoints and self._log is None

    def restore(self, database: str) -> None:
        """The connections of the dying process keep the old inodes, so closing them changes nothing."""
        for suffix in LOG_SUFFIXES:
            if suffix not in self._contents:
                with contextlib.suppress(FileNotFoundError):
                    os.remove(database + suffix)
        for suffix, content in self._contents.items():
            replace_file(database + suffix, content)
