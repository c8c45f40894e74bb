"""The content of the option `folder`, and the copies of it that agents get.

A large copy is kept as a spare when its execution ends. The next execution, in any process of the command, takes it over and
rewrites only the files whose inode or change time differs, so it also undoes the writes of compiled code.
"""

import contextlib
import functools
import marshal
import os
import posix
import shutil
import stat

from .._interpreter import _open_files
from .._native import native
from .._stdlib._determinism import START_OF_RUN
from ._listings import Role, entries_of
from ._root_folder import RootFolder

FILES_MAX = 10_000
SMALL_FILES_MAX, SMALL_BYTES_MAX = 64, 1 << 20  # the limits of a folder that is copied afresh for each execution

Stamps = dict[str, tuple[int, int]]  # the inode and the change time of each file that has its initial content
_spares: RootFolder | None = None


def read_input(path: str) -> bytes:
    _open_files.note_use(path)
    return bytes(native.read_input(path))


class InitialFiles:
    def __init__(self, folder: str) -> None:
        """Reads the folder, which is absolute. Raises ValueError."""
        global _spares
        self.folder = folder
        self.contents: dict[str, bytes | None] = {}  # by relative path; None is a folder, and precedes its entries
        self.ignored: list[str] = []  # relative paths that are no inputs, but that a program may read
        self._read("", is_hidden=False)

        size = sum(len(content or b"") for content in self.contents.values())
        self._is_large = len(self.contents) > SMALL_FILES_MAX or size > SMALL_BYTES_MAX
        if self._is_large and not _spares and native.is_first_process():
            _spares = RootFolder()
            native.remove_at_exit(_spares.path)

    @functools.cached_property
    def identity(self) -> str:
        digests = [(name, content and native.digest(content)) for name, content in self.contents.items()]
        return repr(native.digest(ascii(digests).encode())).encode().hex()

    def copy_to(self, target: str) -> Stamps:
        """Requires that only the parent of `target` exists."""
        stamps = self._take_spare(target)
        os.makedirs(target, exist_ok=True)
        for name, content in self.contents.items():
            path = f"{target}/{name}"
            if content is None:
                os.makedirs(path, exist_ok=True)
            elif name not in stamps:
                with open(path, "xb") as file:
                    file.write(content)
                os.utime(path, (START_OF_RUN, START_OF_RUN))  # a server tells its clients these times
                status = posix.lstat(path)
                stamps[name] = status.st_ino, status.st_ctime_ns

        for name in (*(each for each, content in self.contents.items() if content is None), os.curdir):
            os.utime(f"{target}/{name}", (START_OF_RUN, START_OF_RUN))

        now = posix.lstat(target).st_ctime_ns  # a further write within this tick of the clock would leave no trace
        return {name: stamp for name, stamp in stamps.items() if stamp[1] < now}

    def keep_as_spare(self, target: str, stamps: Stamps) -> None:
        """Takes the argument and the result of copy_to(). Requires that no program uses the copy any more."""
        if not (_spares and self._is_large) or os.path.realpath(target) != target:
            return
        with contextlib.suppress(OSError):  # the program has removed it
            spare = os.path.join(_spares.path, self.identity, str(posix.lstat(target).st_ino))
            os.makedirs(os.path.dirname(spare), exist_ok=True)
            with open(f"{spare}.stamps", "wb") as file:
                marshal.dump(stamps, file)
            os.rename(target + os.sep, spare)

    def _read(self, parent: str, is_hidden: bool) -> None:
        for entry, role in entries_of(os.path.normpath(os.path.join(self.folder, parent))).items():
            name = os.path.join(parent, entry)
            path = os.path.join(self.folder, name)
            if len(self.contents) >= FILES_MAX:
                raise ValueError(f"{self.folder} has more than {FILES_MAX} files: give a `folder` with only those that are needed")
            if role == Role.IGNORED or not (os.path.isdir(path) or os.path.isfile(path)):
                self.ignored.append(name)
            elif os.path.isdir(path):
                self.contents[name] = None
                self._read(name, is_hidden or role == Role.HIDDEN)
            elif is_hidden or role == Role.HIDDEN:  # the loader does not record it, so a result folder gets no copy
                with open(path, "rb") as file:
                    self.contents[name] = file.read()
            else:
                self.contents[name] = read_input(path)

    def _take_spare(self, target: str) -> Stamps:
        if not (_spares and os.path.isdir(shelf := os.path.join(_spares.path, self.identity))):
            return {}

        for spare in filter(str.isdigit, os.listdir(shelf)):
            try:
                os.rename(os.path.join(shelf, spare), target)
            except OSError:  # another process was faster
                continue
            with open(os.path.join(shelf, f"{spare}.stamps"), "rb") as file:
                return self._remove_changes(target, "", marshal.loads(file.read()), stat.S_IMODE(posix.lstat(shelf).st_mode))
        return {}

    def _remove_changes(self, folder: str, prefix: str, stamps: Stamps, folder_mode: int) -> Stamps:
        """Returns the stamps of the files that remain."""
        os.chmod(folder, folder_mode)
        unchanged: Stamps = {}
        for entry in list(posix.scandir(folder)):
            name, status = prefix + entry.name, entry.stat(follow_symlinks=False)
            if stat.S_ISDIR(status.st_mode):
                unchanged |= self._remove_changes(entry.path, name + os.sep, stamps, folder_mode)
                if self.contents.get(name, b"") is not None:
                    shutil.rmtree(entry.path)
            elif stamps.get(name) == (status.st_ino, status.st_ctime_ns):
                unchanged[name] = stamps[name]
            else:
                os.remove(entry.path)
        return unchanged
