"""An agent's own copy of the files around its modules, and of other real paths that it changes. The copy is lazy.

The real path /a/b is TOP/a/b in the mirror. An entry begins as a stub: a symbolic link to the real entry, through which compiled
code can read. Before Python code uses a path, resolve() replaces the stubs along it: a folder by a folder of stubs, and a file by a
copy. The folders above the modules are sparse, which means that they get a stub only when its name is looked up. An overlay mount
would be simpler, but needs namespaces, which many machines forbid.

The first SMALL_FILES_MAX entries, up to SMALL_BYTES_MAX in total, are copied at the start. Any other file is copied when Python
code opens it, and one above SMALL_BYTES_MAX only if it is opened for writing.

resolve() also records what the program asks about the real entry behind a path, so that a sweep knows when a run is outdated.

Every method that touches files requires _open_files.copying().
"""

import contextlib
import os
import posix
import shutil
import stat
from typing import Callable

from .._interpreter import _open_files
from .._interpreter._reads import Question
from .._stdlib._determinism import START_OF_RUN
from ._database_snapshots import LOG_SUFFIXES
from ._initial_files import SMALL_BYTES_MAX, SMALL_FILES_MAX
from ._listings import Role, entries_of
from ._packed_files import may_pack_shell_value
from ._stubs import make_stub, real_entry_in, real_entry_of, target_of
from ._whole_files import keeping_times

LINKS_MAX = 40  # in one path, as on Linux


class Mirror:
    def __init__(self, top: str, is_guarded: bool) -> None:
        """Only if compiled code is guarded can it reach the real files."""
        self.top, self.is_guarded = top, is_guarded
        self.changed: set[str] = set()  # the resolved paths that the program has changed
        self.modules: dict[str, str] = {}  # the `__file__` of each module, by the real file that its code names
        self.after_copy: Callable[[str, str], None] = lambda path, real: None
        self.has_diverted = False
        self._diverted: set[str] = set()  # the real paths whose changes have been sent here
        self._diverted_folders: set[str] = set()  # their parents
        self._sparse: dict[str, set[str]] = {top: set()}  # by folder, the names that have been looked up
        self._originals: dict[str, str] = {}  # the real path of each file that has been copied
        self._first_paths: dict[str, str] = {}  # by the new path of each entry that has been renamed or linked
        self._copies_of_data: set[str] = set()  # the first paths of the files to which the program has copied the user's
        os.mkdir(top)

    def add_folder(self, real: str) -> None:
        """Makes it and its parents sparse folders, as far as they have not been looked up."""
        folder = self.top
        for name in filter(None, real.split(os.sep)):
            is_new = self.claim(folder, name)
            folder = os.path.join(folder, name)
            if is_new:
                with keeping_times(os.path.dirname(folder)):
                    os.mkdir(folder)
                os.utime(folder, (START_OF_RUN, START_OF_RUN))
                self._sparse[folder] = set()

    def divert(self, real: str) -> None:
        """From now on the program sees its own copy of this real path, which need not exist."""
        folder = os.path.realpath(os.path.dirname(real))
        for path in (os.path.normpath(real), os.path.normpath(os.path.join(folder, os.path.basename(real)))):
            self._diverted.add(path)
            self._diverted_folders.add(os.path.dirname(path))
        self._diverted.add(os.path.realpath(real))
        self.has_diverted = True

        while not os.path.isdir(folder):
            folder = os.path.dirname(folder)
        self.add_folder(folder)

    def is_diverted(self, path: str) -> bool:
        """Whether the program has changed this path in the mirror, or a folder above it, through its real path."""
        above = path.removeprefix(self.top)
        while above and above not in self._diverted:
            above = above.rpartition(os.sep)[0]
        return bool(above)

    def hides(self, real: str) -> bool:
        """Whether the program must read its own copy in place of this real path."""
        paths = (os.path.normpath(real), os.path.realpath(real)) if self.has_diverted else ()
        return any(path in self._diverted_folders or self.is_diverted(path) for path in paths)

    def claim(self, folder: str, name: str) -> bool:
        """True if the folder is sparse and the name is new to it. The caller then makes the entry."""
        if folder not in self._sparse or name in self._sparse[folder]:
            return False
        self._sparse[folder].add(name)
        return True

    def add_stub(self, path: str, real: str) -> None:
        """A link of the user stays a link, and leads into the mirror. Devices, pipes and sockets are left out."""
        with contextlib.suppress(FileNotFoundError, FileExistsError, PermissionError, ValueError):
            mode = posix.lstat(real).st_mode
            if stat.S_ISLNK(mode):
                target = os.path.realpath(real)
                os.symlink(target if target.startswith("/dev/") else self.top + target, path)
            elif stat.S_ISDIR(mode) or stat.S_ISREG(mode):
                make_stub(path, real, self.is_guarded)
                # Any other access time counts as a read by compiled code.
                os.utime(path, (START_OF_RUN, posix.lstat(path).st_mtime), follow_symlinks=False)

    def fill(self, folder: str) -> None:
        """Gives a sparse folder all its entries."""
        if (known := self._sparse.pop(folder, None)) is not None and os.path.isdir(folder):
            real = folder.removeprefix(self.top) or os.sep
            with keeping_times(folder):
                for name in entries_of(real):
                    if name not in known:
                        self.add_stub(os.path.join(folder, name), os.path.join(real, name))

    def copy_ahead(self, real: str) -> None:
        """Copies as much of a folder as is cheap, so that in a small project even compiled code changes only copies."""
        self.fill(self.resolve(self.top + real))

        folders, files_left, bytes_left = [real], SMALL_FILES_MAX, SMALL_BYTES_MAX
        for folder in folders:
            if len(entries := entries_of(folder)) > files_left:
                continue
            files_left -= len(entries)

            copy = self.resolve(self.top + folder)
            for name in (each for each, role in entries.items() if role == Role.INPUT and not each.endswith(".py")):
                if os.path.isdir(original := real_entry_of(os.path.join(copy, name))):
                    folders.append(original)
                elif os.access(original, os.R_OK) and (size := os.path.getsize(original)) <= bytes_left:
                    bytes_left -= size
                    self.copy_file(os.path.join(copy, name))

    def resolve(self, path: str, follows: bool = True, question: Question | None = None) -> str:
        """Like os.path.realpath() for an absolute path, but the result can be the stub of a file.

        Without `follows`, a link at the end of the path is not followed. The `question` is what the program learns about the
        entry, and it also depends on each link along the path.
        """
        done = self.top if path.startswith(self.top + os.sep) else ""
        names, links = path.removeprefix(done).split(os.sep)[::-1], 0
        while names:
            if (name := names.pop()) in ("", os.curdir, os.pardir):
                if name == os.pardir:
                    done = done.rpartition(os.sep)[0]
                continue

            entry = f"{done}/{name}"
            if self.claim(done, name):
                with contextlib.suppress(FileNotFoundError), keeping_times(done):
                    self.add_stub(entry, entry.removeprefix(self.top))

            target = target_of(entry)
            if real := real_entry_in(target):
                if os.path.isdir(real):
                    self._replace_by_folder(entry, real)
            elif target and (names or follows) and links < LINKS_MAX:
                if question is not None:
                    self.ask(Question.TYPE, entry)
                names += target.split(os.sep)[::-1]
                entry, links = "" if os.path.isabs(target) else done, links + 1
            done = entry

        if question is not None:
            self.ask(question, done or os.sep)
        return done or os.sep

    def ask(self, question: Question, path: str) -> None:
        """Records a question about the real entry from which a resolved path stems, even if the program has changed it since."""
        first = self.first_path_of(path)
        if question in (Question.STATUS, Question.TIME) and first.startswith(self.top):  # the times of a copy are simulated
            question = Question.SIZE
        _open_files.ask_about_original(question, first + os.sep if first == self.top else first)

    def copy_file(self, path: str) -> None:
        """Has no effect unless the resolved path is a stub. If it raises OSError, the stub remains."""
        if real := real_entry_of(path):
            copy = shutil.copy(real, f"{self.top}.partial")
            os.utime(copy, (START_OF_RUN, START_OF_RUN))
            with keeping_times(os.path.dirname(path)):
                os.replace(copy, path)
            self._originals[path] = real
            self.after_copy(path, real)

    def is_copy(self, path: str) -> bool:
        return path in self._originals

    def note_new_path(self, old: str, new: str) -> None:
        """Call it with resolved paths before an entry is renamed or linked."""
        if os.path.isdir(old):
            within = {path: first for path, first in self._first_paths.items() if path.startswith(old + os.sep)}
            self._first_paths |= {new + path.removeprefix(old): first for path, first in within.items()}
        self._first_paths[new] = self.first_path_of(old)

    def first_path_of(self, path: str) -> str:
        """The path of an entry before it, or a folder above it, was renamed or linked."""
        above = path if self._first_paths else ""
        while above and above not in self._first_paths:
            above = above.rpartition(os.sep)[0]
        return self._first_paths[above] + path.removeprefix(above) if above else path

    def note_copy_of_data(self, path: str) -> None:
        """The program copies one of the user's files to this resolved path."""
        self._copies_of_data.add(self.first_path_of(path))

    def stems_from_data(self, path: str) -> bool:
        """Whether a file is one of the user's or a copy of one, by its present path or by its first one.

        The logs of a database belong to it.
        """
        paths = {each.removesuffix(end) for each in (path, self.first_path_of(path)) for end in ("", *LOG_SUFFIXES)}
        originals = [each.removeprefix(self.top) for each in paths if each.startswith(self.top + os.sep)]
        return any(map(os.path.isfile, originals)) or not paths.isdisjoint(self._copies_of_data)

    def holds_data(self, path: str) -> bool:
        """Whether a result folder keeps this written file only on request."""
        return self.stems_from_data(path) or may_pack_shell_value(path)

    def prepare_read(self, path: str) -> None:
        """Lists the real file for the result folder. A small one is copied, so that its locks are the agent's own."""
        if (real := real_entry_of(path)) and (os.path.getsize(real) <= SMALL_BYTES_MAX or not self.is_guarded):
            self.copy_file(path)
        if path not in self.changed:
            _open_files.note_use(real or self._originals.get(path))

    def _replace_by_folder(self, stub: str, real: str) -> None:
        with keeping_times(os.path.dirname(stub)):
            os.remove(stub)
            os.mkdir(stub)

        for name in entries_of(real):
            self.add_stub(os.path.join(stub, name), os.path.join(real, name))
        os.utime(stub, (START_OF_RUN, START_OF_RUN))
