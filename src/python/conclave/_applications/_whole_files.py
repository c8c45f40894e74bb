"""Reads and replaces the files of an agent, whatever permissions its program has given them.

Every function requires _open_files.copying().
"""

import contextlib
import os
import posix
import stat
from typing import Iterator


def files_below(folder: str, without: str = "") -> Iterator["os.DirEntry[str]"]:
    """The regular files, in the order of their paths. Python's caches are left out, because only some executions write them."""
    with contextlib.suppress(PermissionError):
        for entry in sorted(posix.scandir(folder), key=lambda each: each.name):
            if entry.is_file(follow_symlinks=False):
                yield entry
            elif entry.is_dir(follow_symlinks=False) and entry.name != "__pycache__" and entry.path != without:
                yield from files_below(entry.path)


def read_file(path: str, offset: int = 0, length: int | None = None) -> bytes:
    """The access time stays as it is, because it would show a read by compiled code (_compiled_reads.py)."""
    try:
        descriptor = posix.open(path, os.O_RDONLY | os.O_NOATIME)
    except PermissionError:
        with _accessible(path, stat.S_IRUSR):
            descriptor = posix.open(path, os.O_RDONLY)

    try:
        end = posix.fstat(descriptor).st_size if length is None else offset + length
        blocks = []
        while offset < end and (block := posix.pread(descriptor, end - offset, offset)):
            blocks.append(block)
            offset += len(block)
        return b"".join(blocks)
    finally:
        posix.close(descriptor)


def replace_file(path: str, content: bytes) -> None:
    """The file gets a new inode unless it has hard links. A process that still maps the old one must not find it shortened."""
    folder = os.path.dirname(path)
    before = posix.lstat(path) if os.path.lexists(path) else None

    with keeping_times(folder), _accessible(folder, stat.S_IRWXU):
        if before and before.st_nlink == 1:
            posix.unlink(path)
        with _accessible(path, stat.S_IWUSR), open(path, "wb") as file:
            file.write(content)

    if before:
        posix.chmod(path, stat.S_IMODE(before.st_mode))
        posix.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


@contextlib.contextmanager
def keeping_times(folder: str) -> Iterator[None]:
    before = posix.lstat(folder)
    yield
    os.utime(folder, ns=(before.st_atime_ns, before.st_mtime_ns))


@contextlib.contextmanager
def _accessible(path: str, needed: int) -> Iterator[None]:
    if not os.path.lexists(path) or posix.access(path, needed >> 6):
        yield
        return

    mode = stat.S_IMODE(posix.lstat(path).st_mode)
    posix.chmod(path, mode | needed)
    try:
        yield
    finally:
        posix.chmod(path, mode)
