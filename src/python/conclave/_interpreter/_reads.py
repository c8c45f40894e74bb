"""Tells the simulator which of the user's files a run depends on, so that a sweep does not reuse it after they have changed."""

import os
import sys
import types

from .._native import PACKAGE, native
from ._imports import is_installed

_LISTING_PACKAGES = (PACKAGE, "os", "glob", "pathlib")  # they list a folder for their caller


def _can_be_input(path: str) -> bool:
    return not (is_installed(path) or "/__pycache__/" in path or "\0" in path)


def note_open(path: str, reads: bool, writes: bool) -> None:
    """Takes the absolute path of a real file, which need not exist. Call it before the file is opened."""
    if not _can_be_input(path):
        return
    if reads:
        native.note_file_read(os.fsencode(path))
    if writes:
        native.note_file_write(os.fsencode(path))


def note_read(path: str) -> None:
    note_open(path, reads=True, writes=False)


def note_listing(folder: str) -> None:
    """Only a listing by the user's code counts, because each import lists the project too."""
    frame: types.FrameType | None = sys._getframe()
    while frame and str(frame.f_globals.get("__name__")).partition(".")[0] in _LISTING_PACKAGES:
        frame = frame.f_back

    caller = frame.f_code.co_filename if frame else "<none>"
    if not (caller.startswith("<") or is_installed(caller)) and _can_be_input(folder + os.sep):
        native.note_listing(os.fsencode(folder))
