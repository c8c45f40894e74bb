"""Recognises the faults of the real machine, such as a full disk. They end a run without a verdict."""

import contextlib
import errno
import os
import signal
import sys
from typing import Iterator

from . import _open_files

_EXHAUSTED = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG, errno.ENOMEM, errno.EMFILE, errno.ENFILE)
_SQLITE_TEXTS = ("database or disk is full", "disk I/O error")

_faults: list[str] = []  # those of this execution, even if the code has caught their exceptions


class MachineFault(Exception):
    """This package cannot do its own work."""


def install() -> None:
    """A write beyond the limit of a file's size also sends a signal, whoever catches its error."""
    signal.signal(signal.SIGXFSZ, lambda number, frame: note("a file has reached the limit of its size (`ulimit -f`)"))


def note(text: str) -> None:
    if not _faults:
        _faults.append(text)


def note_error(error: BaseException) -> None:
    """Takes an exception that a library has caught."""
    if text := _fault_behind(error):
        note(text)


@contextlib.contextmanager
def own_work(action: str) -> Iterator[None]:
    """Meanwhile no OSError is the fault of the user's code."""
    try:
        yield
    except OSError as error:
        raise MachineFault(f"cannot {action}: {error}") from None


def problem(error: BaseException | None) -> str:
    """The text of the fault that has caused the exception, or of any other in this execution. It is empty if there is none."""
    found = [_fault_behind(error), *_faults, _full_disk()]
    _faults.clear()
    return next(filter(None, found), "").encode(errors="backslashreplace").decode()


def _fault_behind(error: BaseException | None) -> str:
    errors, seen = [error], {id(None), id(error)}
    for each in errors:
        if each is None:
            break
        if isinstance(each, MachineFault):
            return str(each)
        if _is_exhaustion(each) and not _was_raised_by_statement(each):
            return _open_files.with_real_paths(f"{type(each).__name__}: {each}".removesuffix(": "))

        members = each.exceptions if type(each).__name__.endswith("ExceptionGroup") else ()  # type: ignore[attr-defined]
        related = [other for other in (each.__cause__, each.__context__, *members) if id(other) not in seen]
        seen.update(map(id, related))
        errors += related
    return ""


def _is_exhaustion(error: BaseException) -> bool:
    if isinstance(error, getattr(sys.modules.get("sqlite3"), "OperationalError", ())):
        return str(error) in _SQLITE_TEXTS
    return isinstance(error, MemoryError) or (isinstance(error, OSError) and error.errno in _EXHAUSTED)


def _was_raised_by_statement(error: BaseException) -> bool:
    """Such an exception is part of the program, as in a test that simulates a full disk."""
    import opcode

    place = error.__traceback__
    while place and place.tb_next:
        place = place.tb_next
    return place is None or place.tb_frame.f_code.co_code[place.tb_lasti] == opcode.opmap["RAISE_VARARGS"]


def _full_disk() -> str:
    """An application can catch the error of a write, and fail later or in another way."""
    if not os.path.basename(folder := _open_files.private_folder[:-1]):
        return ""
    with contextlib.suppress(OSError):
        status = os.statvfs(folder)
        if (status.f_blocks and not status.f_bavail) or (status.f_files and not status.f_favail):
            return f"the disk of the temporary folder {os.path.dirname(folder)} is full"
    return ""
