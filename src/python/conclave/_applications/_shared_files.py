"""Finds the files through which agents, or the lives of one agent, share state, because all components have one mirror.

Only the opening of a file is seen. Whoever opens it for writing is taken to be an author, and whoever can read it to be a reader.
"""

import contextlib
import os
import posix
from typing import Any

from .._interpreter import _open_files, _shared_variables
from .._interpreter._path_changes import CHANGES, absolute
from .._stdlib._determinism import START_OF_RUN
from ._file_access import FileAccess
from ._mirror import Mirror


class ComponentAccess(FileAccess):
    """The FileAccess of all components that are no applications. Its paths are resolved, and lie in the temporary folder."""

    def __init__(self, mirror: Mirror) -> None:
        super().__init__(mirror, True, None, None)
        self._authors: dict[str, set[tuple[int, int]]] = {}  # the lives that may have written the present content
        self._shared: set[str] = set()
        self._suspected: set[str] = set()  # Another life has opened them before they had any new content.

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        super().audit(event, arguments)
        with _open_files.copying():
            if event == "open" and not isinstance(arguments[0], int):
                self._note_open(absolute(arguments[0]), arguments[2])
            elif event == "sqlite3.connect":
                name, writes = _open_files.database_file(arguments[0])
                self._note_open(absolute(name), os.O_RDWR if writes else os.O_RDONLY)
            elif event in ("os.rename", "os.link", "os.remove"):
                paths = [absolute(arguments[each.path], each.folder and arguments[each.folder]) for each in CHANGES[event]]
                if all(map(_open_files.is_private, paths)):
                    self._move_authors([self.mirror.resolve(path, False) for path in paths], keeps_old=event == "os.link")

    def shared_paths(self) -> set[str]:
        """Requires _open_files.copying()."""
        return self._shared | set(filter(self._has_new_content, self._suspected))

    def _note_open(self, path: str, flags: int) -> None:
        if not _open_files.is_private(path):
            return

        path, life = self.mirror.resolve(path), _shared_variables.running_life()
        if flags & os.O_EXCL and os.path.lexists(path):  # The call fails.
            return
        if flags & (os.O_TRUNC | os.O_EXCL):
            self._forget(path)
        if not life:
            return

        if not flags & os.O_WRONLY and self._authors.get(path, set()) - {life}:
            (self._shared if self._has_new_content(path) else self._suspected).add(path)
        if flags & (os.O_WRONLY | os.O_RDWR):
            self._authors.setdefault(path, set()).add(life)

    def _forget(self, path: str) -> None:
        if path in self._suspected and self._has_new_content(path):
            self._shared.add(path)
        self._suspected.discard(path)
        self._authors.pop(path, None)

    def _move_authors(self, paths: list[str], keeps_old: bool) -> None:
        """Takes the old path of an entry, and its new one unless it is removed."""
        old, *new = paths
        within = [path for path in self._authors if path.startswith(old + os.sep)] if os.path.isdir(old) else [old]
        for path in within if os.path.lexists(old) else ():
            authors = self._authors.get(path, set())
            if not keeps_old:
                self._forget(path)
            for each in new:
                self._forget(target := each + path.removeprefix(old))
                self._authors[target] = authors

    def _has_new_content(self, path: str) -> bool:
        """The log of a database belongs to it."""
        for each in (path, f"{path}-wal"):
            with contextlib.suppress(OSError):
                status = posix.lstat(each)
                if status.st_size and not (self.mirror.is_copy(each) and status.st_mtime == START_OF_RUN):
                    return True
        return False
