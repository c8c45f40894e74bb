"""Sees the questions and the changes for which Python has no suitable audit event, and passes them to _reads.py."""

import functools
import gc
import os
import sys
from types import FrameType
from typing import Any, Callable, Iterable, Iterator, Sequence

from .._native import PACKAGE
from . import _open_files, _reads
from ._imports import after_import
from ._path_changes import absolute
from ._reads import Question

# These functions use only the type in a file's status.
_TYPE_TESTS = {"exists", "lexists", "isfile", "isdir", "islink", "ismount", "is_file", "is_dir", "is_symlink", "realpath",
               "resolve", "samefile", "glob", "rglob", "_iglob"}
_TIMES = {"st_mtime", "st_mtime_ns", "st_ctime", "st_ctime_ns"}
_MAPPING_MODULES = ("os", "collections", "_collections_abc")
_CHANGED_PATHS = {"mkdir": 1, "rmdir": 1, "remove": 1, "unlink": 1, "rename": 2, "replace": 2}  # the leading arguments


def install() -> None:
    _observe("stat", functools.partial(_note_status, Question.STATUS, True))
    _observe("lstat", functools.partial(_note_status, Question.STATUS, False))
    _observe("fstat", functools.partial(_note_status, Question.STATUS, True))
    _observe("access", functools.partial(_note_status, Question.PERMISSIONS, True))
    _observe("readlink", functools.partial(_note_status, Question.TYPE, False))
    _observe("open", _note_open_in_folder)
    for name, count in _CHANGED_PATHS.items():
        _observe(name, functools.partial(_note_change, count))

    _observe_entries()
    _observe_environment()
    after_import("glob", _observe_glob)
    after_import("pathlib", _observe_pathlib)
    sys.meta_path.append(_MissingModules())


class _Observed:
    """A function of `os` that reports each call. Like a built-in function, it does not become a method in a class."""

    def __init__(self, original: Callable[..., Any], note: Callable[..., None]) -> None:
        functools.update_wrapper(self, original)
        self._original, self._note = original, note

    def __call__(self, *arguments: Any, **options: Any) -> Any:
        if not (_open_files.is_copying or _reads.is_paused):
            self._note(arguments, options)
        return self._original(*arguments, **options)


def _observe(name: str, note: Callable[..., None]) -> None:
    original = getattr(os, name)
    setattr(os, name, observed := _Observed(original, note))
    for supporting in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks, os.supports_effective_ids):
        if original in supporting:
            supporting.add(observed)
    if accessor := getattr(sys.modules.get("pathlib"), "_NormalAccessor", None):  # Python 3.10
        setattr(accessor, name, observed)


def question_of_caller(question: Question) -> Question | None:
    """The part of a file's status that the calling code uses. The result is None if the call is not the user's."""
    # The first frames are those of this package's stand-ins.
    frame: FrameType | None = sys._getframe()
    while frame and _reads.package_of(frame) == PACKAGE:
        frame = frame.f_back
    names: tuple[str, ...] = ()
    while frame and (_reads.package_of(frame) in _reads.PATH_MODULES or frame.f_globals is globals()):
        if frame.f_code.co_name in _TYPE_TESTS:
            question = Question.TYPE
        names += frame.f_code.co_names
        frame = frame.f_back

    # The time of a folder changes with any entry, so it counts only if the code names it. Imports use it for their caches.
    if question == Question.STATUS and frame and not _reads.package_of(frame).startswith("importlib"):
        if not _TIMES.isdisjoint(names + frame.f_code.co_names):
            question = Question.TIME

    # A traceback checks the status of each source file, whose content is an input anyway.
    return question if frame and _reads.package_of(frame) not in (PACKAGE, "linecache") else None


def _note_status(most: Question, follows: bool, arguments: tuple[Any, ...], options: dict[str, Any]) -> None:
    given = arguments[0] if arguments else options.get("path", options.get("fd"))
    path = absolute(given, options.get("dir_fd"))

    # An inherited descriptor, such as the standard output, belongs to the command.
    if isinstance(given, int) and not _open_files.belongs_to_code(path):
        return
    if (question := question_of_caller(most)) is not None:
        _open_files.ask(question, path, options.get("follow_symlinks", follows))


def _note_open_in_folder(arguments: tuple[Any, ...], options: dict[str, Any]) -> None:
    """The audit event lacks `dir_fd`."""
    if options.get("dir_fd") is not None:
        given = dict(zip(("path", "flags"), arguments)) | options
        if (path := absolute(given.get("path"), given["dir_fd"])) and isinstance(given.get("flags"), int):
            _open_files.note_data(os.path.normpath(path), given["flags"])


def _note_change(count: int, arguments: tuple[Any, ...], options: dict[str, Any]) -> None:
    for given in arguments[:count]:
        path = absolute(given, options.get("dir_fd"))
        if path and not (path + os.sep).startswith(_open_files.private_folder):
            _reads.note_write(os.path.normpath(path))


def _observe_entries() -> None:
    """`os.DirEntry` is a built-in class, so only the dictionary behind its attributes can be changed."""
    observed = _Observed(os.DirEntry.stat, functools.partial(_note_status, Question.STATUS, True))
    gc.get_referents(vars(os.DirEntry))[0]["stat"] = functools.partialmethod(observed)
    getattr(sys, "_clear_internal_caches" if sys.version_info >= (3, 13) else "_clear_type_cache")()


def _reads_shell() -> bool:
    """Whether the caller of a method of `os.environ` gets variables of the shell. An application has its own."""
    if _open_files.application or _reads.hides_shell:
        return False
    frame: FrameType | None = sys._getframe(2)
    while frame and _reads.package_of(frame) in _MAPPING_MODULES:
        frame = frame.f_back
    return frame is not None and _reads.package_of(frame) != PACKAGE


def _observe_environment() -> None:
    environment: Any = type(os.environ)
    get, iterate = environment.__getitem__, environment.__iter__

    def observed_get(self: Any, name: Any) -> Any:
        if isinstance(name, (str, bytes)) and _reads_shell():
            _reads.note_variable(os.fsdecode(name))
        return get(self, name)

    def observed_iterate(self: Any) -> Any:
        if _reads_shell():
            _reads.note_environment()
        return iterate(self)

    environment.__getitem__, environment.__iter__ = observed_get, observed_iterate


def _selecting(pattern: Any, found: Iterable[Any]) -> Iterator[Any]:
    """Yields the results of a glob(). Its listings ask only for the names that match some part of the pattern."""
    import re  # only here, because it is slow to import

    # The C library has other rules for brackets, and takes `?` for one byte.
    parts = [re.sub(r"\[.*\]|[?*]+", "*", part) if part != "**" else part for part in os.fsdecode(pattern).split(os.sep)]
    if parts[-1] == "**":
        parts.append("*")
    patterns = tuple(part for part in parts if part not in ("", os.curdir, os.pardir))

    results = iter(found)
    while True:
        outer, _reads.patterns = _reads.patterns, patterns
        try:
            result = next(results, None)
        finally:
            _reads.patterns = outer
        if result is None:
            return
        yield result


def _observe_glob(module: Any) -> None:
    iglob = module.iglob

    @functools.wraps(iglob)
    def observed(pathname: Any, **options: Any) -> Iterator[Any]:
        return _selecting(pathname, iglob(pathname, **options))
    module.iglob = observed


def _observe_pathlib(module: Any) -> None:
    def observed(original: Callable[..., Any], prefix: str) -> Callable[..., Any]:
        @functools.wraps(original)
        def method(self: Any, pattern: Any, **options: Any) -> Iterator[Any]:
            return _selecting(prefix + os.fsdecode(pattern), original(self, pattern, **options))
        return method

    module.Path.glob, module.Path.rglob = observed(module.Path.glob, ""), observed(module.Path.rglob, "**/")


class _MissingModules:
    """Stands after the other finders. A module that they have not found may appear later."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: object = None) -> None:
        if name.partition(".")[0] in sys.stdlib_module_names:
            return
        for folder in sys.path if path is None else path:
            if base := absolute(folder or os.curdir):
                for ending in ("", ".py"):
                    _open_files.ask(Question.TYPE, os.path.join(base, name.rpartition(".")[2] + ending))
