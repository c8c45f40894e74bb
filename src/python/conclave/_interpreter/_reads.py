"""Tells the simulator what a run asks about the machine, so that a sweep reuses it only while the answers stay the same."""

import contextlib
import enum
import functools
import os
import sys
import types
from typing import Iterator

from .._native import PACKAGE, PACKAGE_FOLDER, native
from ._imports import is_installed

# These modules ask on behalf of their caller.
PATH_MODULES = ("os", "posixpath", "genericpath", "glob", "pathlib")
_VERSIONED = (os.path.dirname(os.__file__) + os.sep, PACKAGE_FOLDER + os.sep)  # a campaign's identity covers them
_NO_FILES = ("/proc/", "/sys/", "/dev/")

is_paused = False
hides_shell = False  # `os.environ` has the variables of an application, although none is running
patterns: tuple[str, ...] = ("*",)  # the names that the running glob() can select
_has_listed_environment = False


class Question(enum.IntEnum):
    """QuestionKind in scenario/python/questions.hpp."""
    CONTENT = 0
    TYPE = 1
    SIZE = 2
    STATUS = 3
    LISTING = 4
    PACKAGE = 5
    VARIABLE = 6
    ENVIRONMENT = 7
    PERMISSIONS = 8
    TIME = 9


@contextlib.contextmanager
def paused() -> Iterator[None]:
    """Meanwhile no question counts, because this package asks for its own purposes."""
    global is_paused
    outer, is_paused = is_paused, True
    try:
        yield
    finally:
        is_paused = outer


def package_of(frame: types.FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def can_be_input(path: str) -> bool:
    is_versioned = path.startswith(_VERSIONED) and "-packages/" not in path.removeprefix(PACKAGE_FOLDER)
    return not (is_versioned or (path + os.sep).startswith(_NO_FILES) or "/__pycache__/" in path + os.sep or "\0" in path)


def ask(question: Question, path: str) -> None:
    """Takes the absolute path of a real file or folder, which need not exist. Call it before the code gets its answer."""
    if is_paused:
        return
    if question == Question.LISTING:
        _ask_for_entries(path)
    else:
        _ask_once(question, path)


@functools.lru_cache(maxsize=1 << 14)
def _ask_once(question: Question, path: str) -> None:
    if not can_be_input(path):
        return

    # A package has hundreds of modules, so one question covers each of its folders.
    if question != Question.LISTING and is_installed(path):
        folder = os.path.dirname(path)
        question, path = (Question.STATUS, path) if folder.endswith("-packages") else (Question.PACKAGE, folder)
    native.note_question(int(question), os.fsencode(path))


def note_write(path: str) -> None:
    """Whether the change succeeds depends on the entry and on its folder."""
    if can_be_input(path):
        ask(Question.TYPE, os.path.dirname(path))
        ask(Question.TYPE, path)
        native.note_file_write(os.fsencode(path))


def note_open(path: str, reads: bool, writes: bool) -> None:
    if reads:
        note_read(path)
    if writes:
        note_write(path)


def note_read(path: str) -> None:
    ask(Question.CONTENT, path)


def note_import(path: str) -> None:
    note_read(path)
    native.note_import(os.fsencode(path))


def _ask_for_entries(folder: str) -> None:
    """An import lists each folder of its path, but uses only the module that it finds, or the metadata of packages."""
    frame: types.FrameType | None = sys._getframe()
    while frame and package_of(frame) in (PACKAGE, *PATH_MODULES):
        frame = frame.f_back
    if not frame or frame.f_code.co_filename.startswith("<frozen importlib"):
        return

    _ask_once(Question.TYPE, folder)
    for pattern in ("*-info",) if package_of(frame) in ("importlib", "importlib_metadata") else patterns:
        _ask_once(Question.LISTING, os.path.join(folder, pattern))


@functools.cache
def note_variable(name: str) -> None:
    """The code receives this variable of the shell. Its value can be a credential, so stored texts conceal it."""
    if not _has_listed_environment:  # that question covers each variable
        native.note_question(int(Question.VARIABLE), os.fsencode(name))
    native.conceal_variable(os.fsencode(name))


def note_environment() -> None:
    global _has_listed_environment
    _has_listed_environment = True
    native.note_question(int(Question.ENVIRONMENT), b"*")
