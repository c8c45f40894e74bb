"""Records the real files that compiled libraries open, test or list by themselves (hosting/library_files.hpp), for sweeps."""

import _imp
import os
from typing import Any

from .._native import native
from . import _open_files, _reads
from ._imports import is_installed
from ._reads import Question


def install() -> None:
    """A compiled module is observed from its loading on, with the libraries that it needs."""
    native.exempt_loaded_libraries()
    load = _imp.create_dynamic

    def load_and_observe(*arguments: Any) -> Any:
        module = load(*arguments)
        native.observe_new_libraries()
        return module
    setattr(_imp, "create_dynamic", load_and_observe)


def note_uses() -> None:
    native.note_files_of_libraries(_is_real_data)


def _is_real_data(kind: int, raw_path: bytes) -> bool:
    """The files of a package count with its modules, and the contents of those in a mirror by their access times."""
    path, question = os.fsdecode(raw_path), Question(kind)
    if _open_files.is_private(path) and question != Question.CONTENT and (real := _open_files.with_real_paths(path)) != path:
        question = Question.SIZE if question == Question.STATUS else question  # The times of a copy are simulated.
        if _reads.can_be_input(real) and not _open_files.is_private(real):
            native.note_question(int(question), os.fsencode(real))
    return _reads.can_be_input(path) and not (is_installed(path) or _open_files.is_private(path + os.sep))
