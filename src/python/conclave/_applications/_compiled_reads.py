"""Finds the real files that compiled code has read through a mirror. It raises no audit events, but it changes access times.

Every function requires _open_files.copying().
"""

import contextlib
import os
import posix

from .._interpreter import _reads
from .._stdlib._determinism import START_OF_RUN
from ._listings import Role, entries_of
from ._mirror import Mirror
from ._stubs import real_entry_of


def note_reads_through(mirror: Mirror) -> None:
    folders = [mirror.top]
    for folder in folders:
        with contextlib.suppress(OSError):  # the program has removed it, or its permissions
            for entry in list(posix.scandir(folder)):
                if entry.is_dir(follow_symlinks=False):
                    folders.append(entry.path)
                elif posix.lstat(entry.path).st_atime != START_OF_RUN:
                    _note_used_entry(mirror, entry.path)


def _note_used_entry(mirror: Mirror, path: str) -> None:
    if mirror.is_copy(path) or mirror.is_copy(mirror.first_path_of(path)):
        mirror.ask(_reads.Question.CONTENT, path)
    elif real := real_entry_of(path):
        _note_all_below(real)


def _note_all_below(real: str) -> None:
    """The stub of a folder does not tell which of its files were read."""
    paths = [real]
    for path in paths:
        if not os.path.isdir(path):
            _reads.note_read(path)
        elif path == real or not os.path.islink(path):
            paths += (os.path.join(path, name) for name, role in entries_of(path).items() if role == Role.INPUT)
