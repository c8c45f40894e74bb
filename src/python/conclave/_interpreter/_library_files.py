"""Records the real files that compiled libraries open by themselves (hosting/library_files.hpp). Only sweeps need that."""

import _imp
import os
from typing import Any

from .._native import native
from . import _open_files, _reads
from ._imports import is_installed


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


def _is_real_data(*question: Any) -> bool:
    """The files of a package count with its modules, and those of a mirror by their access times."""
    path = os.fsdecode(question[-1])
    return _reads.can_be_input(path) and not (is_installed(path) or path.startswith(_open_files.private_folder))
