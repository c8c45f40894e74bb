"""Protects the files for which explore() and sweep() choose the name. The program takes those names for the user's choice.

A *seal* is a last line with a hash of the file's content and of its origin, which is the scenario that it comes from.
"""

import hashlib
import itertools
import os
import pathlib
from typing import Callable


def _seal_line(content: bytes, origin: str) -> bytes:
    digest = hashlib.sha256(os.fsencode(origin) + b"\0" + content).hexdigest()[:16]
    return f"# Conclave may replace this file unless you edit it ({digest}).\n".encode()


def seal(file: pathlib.Path, origin: str) -> None:
    """Has no effect if the file is sealed already, or does not exist."""
    if not is_free_or_sealed(file, origin):
        line = _seal_line(file.read_bytes(), origin)
        with file.open("ab") as stream:
            stream.write(line)


def is_free_or_sealed(file: pathlib.Path, origin: str) -> bool:
    if file.is_symlink() or not file.is_file():
        return not os.path.lexists(file)
    text, size = file.read_bytes(), len(_seal_line(b"", origin))
    return text[-size:] == _seal_line(text[:-size], origin)


def first_available_name(usual: pathlib.Path, is_available: Callable[[pathlib.Path], bool]) -> pathlib.Path:
    """Tries NAME.EXT, NAME_2.EXT, NAME_3.EXT and so on."""
    numbered = (usual.with_stem(f"{usual.stem}_{number}") for number in itertools.count(2))
    return next(filter(is_available, itertools.chain([usual], numbered)))
