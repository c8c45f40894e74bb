"""The file descriptors through which Python code can write, and the means to cut them off while an agent crashes."""

import contextlib
import functools
import gc
import importlib
import os
import posix
import stat
from typing import Any, Callable, Container, ContextManager, Iterable, NamedTuple

from .._native import native
from ._path_changes import without_links

# the pipes of agents lie above the simulator's descriptors, so that their numbers are the same in each run
FIRST_PIPE_DESCRIPTOR = 512


class _Opened(NamedTuple):
    agent: int | None  # None outside a step
    target: str  # as /proc shows it


has_searched_old_objects = False
_opened: dict[int, _Opened] = {}  # some have been closed since
_mapped: set[str] = set()  # files with a memory mapping
# By the folder of an application: a context for the replacement of a file by its copy.
replacing: dict[str, Callable[[str], ContextManager[None]]] = {}


@functools.cache
def _null() -> int:
    return os.open(os.devnull, os.O_RDWR)


def _target(descriptor: int | str) -> str:
    try:
        return os.readlink(f"/proc/self/fd/{descriptor}").removesuffix(" (deleted)")
    except OSError:
        return ""


def note_open(path: str) -> None:
    """Call it just before the file is opened for writing. It then gets the lowest free number."""
    if path != os.devnull:
        descriptor = os.dup(_null())
        os.close(descriptor)
        _opened[descriptor] = _Opened(native.running_agent(), without_links(path))


def note_descriptor(descriptor: int) -> None:
    _opened[descriptor] = _Opened(native.running_agent(), _target(descriptor))


def note_mapping(descriptor: int) -> None:
    _mapped.add(_target(descriptor))


def _still_open(numbers: list[int]) -> set[int]:
    for descriptor in [number for number in numbers if _target(number) != _opened[number].target]:
        del _opened[descriptor]
    return _opened.keys() & numbers


def owners() -> set[int | None]:
    return {_opened[number].agent for number in _still_open(list(_opened))}


def descriptors_of(agent: int | None) -> set[int]:
    return _still_open([number for number, opened in _opened.items() if opened.agent == agent])


def file_objects(also_old: bool) -> list[Any]:
    """Old objects are those that imports have left, which take long to search."""
    global has_searched_old_objects
    if also_old:
        has_searched_old_objects = True
        gc.unfreeze()
    file_class = importlib.import_module("_io")._IOBase
    return [each for each in gc.get_objects() if issubclass(type(each), file_class)]


def files_on(descriptors: set[int], also_old: bool = False) -> list[Any]:
    found = []
    if descriptors:
        for file in file_objects(also_old):
            with contextlib.suppress(Exception):
                if file.fileno() in descriptors:
                    found.append(file)
    return found


@functools.lru_cache(maxsize=1)
def shared_files(opened: frozenset[tuple[int, str]]) -> list[Any]:
    """The file objects that modules have opened during their import. The argument has each descriptor with its target."""
    return files_on({number for number, _ in opened}, also_old=True)


def flush(files: Iterable[Any]) -> None:
    for file in files:
        with contextlib.suppress(Exception):
            file.flush()


class Diversion:
    """Until end(), all that the agent writes to a file or to standard error is lost, and so are its buffers.

    The descriptors of an application, which has a `folder`, are its own, so they end with it. Any other agent may share its files.
    """

    def __init__(self, agent: int, folder: str | None) -> None:
        own = descriptors_of(agent)
        self._ended: set[int] = set()
        self._files: list[Any] = []
        if folder:
            self._ended, temporary = own, set()
            own = own | _descriptors_within(folder)
            for descriptor in own:
                os.dup2(_null(), descriptor, inheritable=False)
            _detach_mappings(folder)
        else:
            temporary = own | descriptors_of(None)
            self._files = shared_files(frozenset((number, _opened[number].target) for number in temporary - own))
            flush(self._files)

        self._own = own & temporary
        self._saved = {descriptor: os.dup(descriptor) for descriptor in (2, *temporary)}
        for descriptor in self._saved:
            os.dup2(_null(), descriptor, inheritable=descriptor == 2)

    def end(self) -> None:
        flush([*self._files, *files_on(diverted(self._own))])
        remaining = diverted(self._saved)
        for descriptor, saved in self._saved.items():
            if descriptor in remaining:
                os.dup2(saved, descriptor, inheritable=descriptor == 2)
            os.close(saved)

    def ended_descriptors(self) -> set[int]:
        """Lists those of the application that are still open. The caller must pass them to close_unless_in_files()."""
        return diverted(self._ended)


def close_unless_in_files(descriptors: set[int]) -> None:
    """Closes the descriptors of os.open() and os.pipe(). A file object closes its own."""
    for descriptor in descriptors - {file.fileno() for file in files_on(descriptors)}:
        os.close(descriptor)


def cut_off(agent: int, folder: str, spared: Container[str]) -> dict[int, str]:
    """Makes an application's writable descriptors and mappings lose what is written. Returns the former file of each descriptor."""
    own, files = descriptors_of(agent), {}
    for descriptor in map(int, os.listdir("/proc/self/fd")):
        target = _target(descriptor)
        is_own = os.path.isabs(target) and (descriptor in own or target.startswith(folder + os.sep))
        if is_own and target not in spared and os.lstat(f"/proc/self/fd/{descriptor}").st_mode & stat.S_IWUSR:
            files[descriptor] = target
            os.dup2(_null(), descriptor, inheritable=False)
            if descriptor in own:
                _opened[descriptor] = _Opened(agent, os.devnull)

    _detach_mappings(folder)
    return files


def _descriptors_within(folder: str) -> set[int]:
    """A large run has thousands of descriptors, so this avoids all work for each one but the system call."""
    listing, prefix, found = posix.open("/proc/self/fd", os.O_RDONLY), folder + os.sep, set()
    try:
        for name in posix.listdir(listing):
            try:
                if posix.readlink(name, dir_fd=listing).startswith(prefix):
                    found.add(int(name))
            except FileNotFoundError:  # It was the copy with which listdir() has read the folder.
                pass
    finally:
        posix.close(listing)
    return found


def diverted(descriptors: Iterable[int]) -> set[int]:
    return {each for each in descriptors if _target(each) == os.devnull}


def _detach_mappings(folder: str) -> None:
    """A mapping needs no descriptor. Each mapped file is replaced by a copy, so the dead process changes only the original."""
    for path in [each for each in _mapped if each.startswith(folder + os.sep)]:
        _mapped.remove(path)
        replacement = replacing[folder](path) if folder in replacing else contextlib.nullcontext()
        with contextlib.suppress(FileNotFoundError), replacement, open(path, "rb") as original:
            os.remove(path)
            with open(path, "wb") as copy:
                copy.write(original.read())
