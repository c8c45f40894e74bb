"""Looks into compressed files, in whose bytes the simulator cannot recognise a value from the shell."""

import importlib
import io
from typing import Any, Iterator

from .._native import native

UNPACKED_BYTES_MAX = 256 << 20  # A file that holds more counts as if it held a value.
_BLOCK_BYTES = 1 << 16
_MODULES = {b"\x1f\x8b": "gzip", b"BZh": "bz2", b"\xfd7zXZ\0": "lzma", b"PK\x03\x04": "zipfile"}  # by the start of a file


def may_pack_shell_value(path: str) -> bool:
    """Requires _open_files.copying()."""
    try:
        with open(path, "rb") as file:
            start = file.read(max(map(len, _MODULES)))
    except OSError:
        return False  # The simulator cannot keep it either.

    module = next((name for mark, name in _MODULES.items() if start.startswith(mark)), None)
    if not module:
        return False

    content = io.BytesIO()
    try:
        for block in _blocks(path, importlib.import_module(module)):
            content.write(block)
            if content.tell() > UNPACKED_BYTES_MAX:
                return True
    except Exception:  # A crash can cut a file off, and each format has its own errors. What precedes the damage counts.
        pass
    return bool(native.concealed(content.getvalue()) != content.getvalue())


def _blocks_of(file: Any) -> Iterator[bytes]:
    while block := file.read1(_BLOCK_BYTES):
        yield block


def _blocks(path: str, module: Any) -> Iterator[bytes]:
    if module.__name__ != "zipfile":
        with module.open(path) as file:
            yield from _blocks_of(file)
        return

    with module.ZipFile(path) as archive:
        for member in archive.infolist():
            with archive.open(member) as file:
                yield from _blocks_of(file)
