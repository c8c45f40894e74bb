"""All files of one agent. They last from its start, or from a restart without state, until the end of the execution."""

import contextlib
import os
import posix
from typing import Iterator

from .._interpreter import _machine, _open_files
from .._stdlib._determinism import START_OF_RUN
from ._initial_files import SMALL_FILES_MAX
from ._mirror import Mirror
from ._sources import Sources
from ._unsynced import UnsyncedWrites


class AgentFolder:
    def __init__(self, path: str, sources: Sources, is_guarded: bool) -> None:
        """Creates the folder."""
        self.path, self._initial = path, sources.initial_files
        self.variables = {"HOME": os.path.join(path, "home"), "TMPDIR": os.path.join(path, "tmp")}
        self.unsynced: UnsyncedWrites | None = None  # they outlast a process that is killed

        with _open_files.copying(), _machine.own_work("prepare the folder of an application"):
            for folder in self.variables.values():
                os.makedirs(folder)
                os.utime(folder, (START_OF_RUN, START_OF_RUN))
            self.mirror = Mirror(os.path.join(path, _open_files.MIRROR_NAME), is_guarded)
            self._copy_initial_files()
            self._add_source(sources.source)

        self.source = self.mirror.top + sources.source
        self.variables["PWD"] = self.source if sources.runs_tests and not self._initial else self.variables["HOME"]

    def release(self) -> None:
        """Call it when its processes have ended, and before it is removed."""
        if self._initial:
            self._initial.keep_as_spare(self.variables["HOME"], self._stamps)

    def written_files(self) -> dict[str, str]:
        """The path of each file that the programs have created or changed, by its name among the outputs of a run.

        Temporary files and caches are left out. Requires _open_files.copying().
        """
        home = self.variables["HOME"]
        names = {path: "home" + path.removeprefix(home) for path in self._written_below(home)}

        mirrored = [path for path in self._written_below(self.mirror.top) if path not in names]
        elsewhere = {path for path in mirrored if self.mirror.is_diverted(path) and not path.startswith(self.source + os.sep)}
        names |= {path: "root" + path.removeprefix(self.mirror.top) for path in sorted(elsewhere)}

        mirrored = [path for path in mirrored if path not in elsewhere]
        project = os.path.commonpath([self.source, *mirrored])
        names |= {path: "project" + path.removeprefix(project) for path in mirrored}
        return {name: path for path, name in names.items()}

    def _written_below(self, folder: str) -> Iterator[str]:
        with contextlib.suppress(OSError):  # the program has removed it
            entries = [] if os.path.islink(folder) else list(posix.scandir(folder))
            if os.path.basename(folder) == "__pycache__" or any(entry.name == "CACHEDIR.TAG" for entry in entries):
                return
            for entry in entries:
                if entry.is_dir(follow_symlinks=False):
                    yield from self._written_below(entry.path)
                elif entry.is_file(follow_symlinks=False) and not self._is_unchanged_copy(entry.path):
                    yield entry.path

    def _is_unchanged_copy(self, path: str) -> bool:
        """A write of Python code at time 0 leaves the time of a copy as it is, and one of compiled code is not in `changed`."""
        is_initial = self._initial is not None and path.removeprefix(self.variables["HOME"] + os.sep) in self._initial.contents
        is_copy = is_initial or self.mirror.is_copy(path)
        return is_copy and path not in self.mirror.changed and posix.lstat(path).st_mtime == START_OF_RUN

    def _copy_initial_files(self) -> None:
        """The copy has the place of the real folder, so a relative path and a path from `__file__` reach the same file."""
        if self._initial:
            real = self._initial.folder
            copy = self.variables["HOME"] = self.mirror.top + real
            self.mirror.add_folder(os.path.dirname(real))
            self.mirror.claim(*os.path.split(copy))
            self._stamps = self._initial.copy_to(copy)
            for name in self._initial.ignored:
                self.mirror.add_stub(stub := os.path.join(copy, name), os.path.join(real, name))
                os.utime(os.path.dirname(stub), (START_OF_RUN, START_OF_RUN))

    def _add_source(self, source: str) -> None:
        """Compiled code finds nothing in a sparse folder, and data often lies beside a folder such as `src`."""
        self.mirror.add_folder(source)
        self.mirror.copy_ahead(source)
        with contextlib.suppress(OSError):
            if len(os.listdir(os.path.dirname(source))) <= SMALL_FILES_MAX:
                self.mirror.fill(os.path.dirname(self.mirror.top + source))
                if not self.mirror.is_guarded:
                    self.mirror.copy_ahead(os.path.dirname(source))
