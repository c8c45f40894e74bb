"""Stubs, the symbolic links from a mirror to the real files, and the changes that compiled code makes through them.

Compiled code raises no audit event, and an editor can change the same files during a run. A change is therefore attributed to an
application only if a stub that leads to it was followed. The kernel records that in the access time of the link.

Every function but target_of() and real_entry_of() requires _open_files.copying().
"""

import contextlib
import os
import posix
import stat
from typing import Iterator

from .._interpreter import _open_files
from .._native import native
from .._stdlib._determinism import START_OF_RUN
from ._listings import Role

STUB_MARK = "/././."  # begins the target of a stub, which is therefore still known after a rename
COMPARED_ENTRIES_MAX = 10_000  # below one stub


def _mark_as_unused(stub: str) -> None:
    posix.utime(stub, (START_OF_RUN, START_OF_RUN), follow_symlinks=False)


def make_stub(path: str, real: str) -> None:
    os.symlink(STUB_MARK + real, path)
    _mark_as_unused(path)


def target_of(path: str) -> str:
    """Empty unless the path is a link. Reading a stub does not count as following it."""
    target = ""
    with contextlib.suppress(OSError, ValueError):
        if stat.S_ISLNK((status := posix.lstat(path)).st_mode):
            target = os.readlink(path)
            if target.startswith(STUB_MARK) and status.st_atime == START_OF_RUN:
                with _open_files.copying():
                    _mark_as_unused(path)
    return target


def real_entry_of(path: str) -> str:
    """Empty unless the path is a stub."""
    target = target_of(path)
    return target.removeprefix(STUB_MARK) if target.startswith(STUB_MARK) else ""


class RealChanges:
    """Finds the real files that have changed behind the stubs of one mirror."""

    def __init__(self, top: str) -> None:
        """Takes the folder of the mirror, which has just been created."""
        self.stubs: dict[str, str] = {}  # the real entry of each stub that has not been checked
        self.files: set[str] = set()
        self.partly_compared: set[str] = set()  # folders with more than COMPARED_ENTRIES_MAX entries
        self.knows_followed = not os.statvfs(top).f_flag & os.ST_NOATIME
        self._start_ns = posix.lstat(top).st_ctime_ns

    def check(self, stub: str) -> None:
        """Call it before a stub is replaced."""
        with contextlib.suppress(OSError, KeyError):
            real, status = self.stubs.pop(stub), posix.lstat(stub)
            if self.knows_followed and stat.S_ISLNK(status.st_mode) and status.st_atime != START_OF_RUN:
                self.files.update(self._changed_below(real))

    def check_remaining(self, source: str) -> None:
        """Without access times, it compares the folder of the application's sources instead."""
        for stub in list(self.stubs):
            self.check(stub)
        if not self.knows_followed:
            self.files.update(self._changed_below(source))

    def _changed_below(self, real: str) -> Iterator[str]:
        paths = [real]
        for position, path in enumerate(paths):
            if position == COMPARED_ENTRIES_MAX:
                self.partly_compared.add(real)
                return
            with contextlib.suppress(OSError):
                status = posix.lstat(path)
                is_changed = stat.S_ISREG(status.st_mode) and status.st_ctime_ns >= self._start_ns
                if not (is_changed or stat.S_ISDIR(status.st_mode)) or _is_of_conclave(path):
                    continue
                if is_changed:
                    yield path
                else:
                    paths += (os.path.join(path, name) for name in sorted(posix.listdir(path)))


def _is_of_conclave(path: str) -> bool:
    """Conclave writes its results and the files of applications during a run."""
    return (path + os.sep).startswith(_open_files.private_folder) or native.role_in_folder(os.fsencode(path)) == Role.OUTPUT
