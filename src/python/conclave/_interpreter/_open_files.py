"""The files that Python code opens. The interpreter is never finalised, so nothing else saves those that are left open."""

import contextlib
import functools
import os
import posix
import sys
from typing import Any, Callable, Iterator

from . import _carried_files, _cleanup, _descriptors, _reads
from ._imports import is_installed
from ._path_changes import CHANGES, WRITE, WRITING_FLAGS, Change, absolute
from ._reads import Question

_COMPRESSING_MODULES = ("gzip", "bz2", "lzma", "compression.zstd")
_SQLITE_WAL_HEADER = (18, b"\x02")  # the offset and the value of the byte that marks the journal mode WAL
MIRROR_NAME = "files"  # within the folder of an application
TEMPORARY_PREFIX = "conclave-application-"
COMMAND_PREFIX = f"{TEMPORARY_PREFIX}{posix.urandom(6).hex()}-"  # begins the temporary folders of this process and its forks
private_folder = "//"  # holds the folders of applications; no path begins with the default
application: Any = None  # the FileAccess of the process that is running
file_guard: Any = None  # the FileAccess that protects the real files from that process, from other components or from an import
guarded_events: frozenset[str] = frozenset()  # the audit events that it takes
is_copying = False
_any_opened = False
_is_input: dict[str, bool] = {}  # by absolute path: the file was read and never written, or the folder must exist


@contextlib.contextmanager
def copying() -> Iterator[None]:
    """Meanwhile this package prepares or removes the files of applications, and no use of a file counts as the user's."""
    global is_copying
    outer, is_copying = is_copying, True
    try:
        yield
    finally:
        is_copying = outer


def is_private(path: str) -> bool:
    return path.startswith(private_folder)


def with_real_paths(text: str) -> str:
    """Replaces the paths in the mirrors of applications by those of the user's own files."""
    if private_folder not in text or not os.path.basename(private_folder[:-1]):
        return text
    return _remover_of_mirrors(private_folder)(text)


@functools.lru_cache(maxsize=1)
def _remover_of_mirrors(folder: str) -> Callable[[str], str]:
    import re  # only here, because it is slow to import
    return functools.partial(re.compile(rf"{re.escape(folder)}\d+/{MIRROR_NAME}(?=/)").sub, "")


def ask(question: Question, path: str, follows: bool = True) -> None:
    """Takes an absolute path as the code uses it, or an empty text. Only its mirror knows what an application's path stands for."""
    if file_guard and path.startswith(private_folder):
        with copying():
            file_guard.mirror.resolve(path, follows, question)
    elif path:
        ask_about_original(question, os.path.normpath(path))


def ask_about_original(question: Question, path: str) -> None:
    """A copy has the answer of its original, and any other file in the folder of an application has no original."""
    real = with_real_paths(path)
    if not (real + os.sep).startswith(private_folder):
        _reads.ask(question, real)


def note_open(path: object, mode: object, flags: int) -> None:
    """Takes the arguments of the audit event `open`. An import counts as a read of its source, not of its cache.

    A loader also reads the data files of its package, for pkgutil.get_data().
    """
    global _any_opened
    caller = sys._getframe(1).f_back
    writes = bool(flags & (os.O_WRONLY | os.O_RDWR))
    if caller and caller.f_code.co_filename.startswith("<frozen importlib"):
        source = None if writes else getattr(caller.f_locals.get("self"), "path", None)
        note_use(source)
        note_module(_absolute(source))
        if source and path != source:
            ask(Question.CONTENT, _absolute(path))
        return

    if name := _absolute(path):
        if writes and _cleanup.is_crashing():
            raise _cleanup.refusal()
        if writes:
            _descriptors.note_open(name)
        note_data(name, flags)

    if writes and name != os.devnull and not (application and name.startswith(private_folder)):
        _any_opened = True
    note_use(path, writes)


def database_file(path: object) -> tuple[str, bool]:
    """The file that sqlite3.connect() opens, which is empty for a database in memory, and whether it is writable."""
    name, query = os.fsdecode(path) if isinstance(path, (str, bytes, os.PathLike)) else "", ""
    if name.startswith("file:"):
        from urllib.parse import unquote, urlsplit
        name, query = unquote(urlsplit(name).path), urlsplit(name).query
    return "" if name == ":memory:" or "mode=memory" in query else name, "mode=ro" not in query


@copying()
def has_write_ahead_log(database: str) -> bool:
    """Even a reader of such a database changes the files beside it, and those can hold the latest commits."""
    offset, mark = _SQLITE_WAL_HEADER
    with contextlib.suppress(OSError, ValueError), open(database, "rb") as file:
        return file.read(offset + 1)[offset:] == mark
    return False


def changes_of(event: str, arguments: tuple[Any, ...]) -> list[tuple[str, Change]]:
    """Lists what an audit event would change. Each path is absolute or empty."""
    if event in CHANGES:
        return [(absolute(arguments[each.path], each.folder and arguments[each.folder]), each) for each in CHANGES[event]]
    if event == "open" and not isinstance(arguments[0], int) and arguments[2] & WRITING_FLAGS:
        return [(absolute(arguments[0]), WRITE)]
    if event == "sqlite3.connect":
        name, writes = database_file(arguments[0])
        return [(absolute(name), WRITE)] if writes else []
    return []


def note_database(path: object) -> None:
    note_use(path)
    name, writes = database_file(path)
    if name:
        note_data(os.path.abspath(name), os.O_RDWR if writes else os.O_RDONLY)


def note_module(path: str) -> None:
    """Takes the absolute path of an imported file, which can be in a mirror, or an empty text."""
    if (real := with_real_paths(path)) and not real.startswith(private_folder):
        _reads.note_import(real)


def note_listing(path: object) -> None:
    ask(Question.LISTING, absolute(os.curdir if path is None else path))


def note_scan(path: object) -> None:
    note_use(path)
    note_listing(path)


def note_data(name: str, flags: int) -> None:
    """The code opens this absolute path with the flags of os.open()."""
    reads, writes = not flags & (os.O_WRONLY | os.O_TRUNC | os.O_EXCL), bool(flags & (os.O_WRONLY | os.O_RDWR))
    if name.startswith((private_folder, "/dev/", "/proc/")):
        return

    # A package's own caches carry no state of the user, but its data files are inputs.
    if not is_installed(name):
        _carried_files.note_use(name, reads)
        _reads.note_open(name, reads, writes)
    elif reads:
        _reads.note_read(name)


def _absolute(path: object) -> str:
    return os.path.abspath(os.fsdecode(path)) if isinstance(path, (str, bytes, os.PathLike)) else ""


def note_use(path: Any, writes: bool = False) -> None:
    if (name := _absolute(path)) and not (name + os.sep).startswith(private_folder):
        _is_input[name] = not writes and _is_input.get(name, True)
        if writes and os.path.isabs(path):
            _is_input.setdefault(os.path.dirname(name), True)


def belongs_to_code(path: str) -> bool:
    """Whether the code has opened this file only for reading, or an application has it in its folder."""
    return _is_input.get(path, False) or path.startswith(private_folder)


def inputs() -> list[str]:
    return [path for path, is_input in _is_input.items() if is_input and (os.path.isfile(path) or os.path.isdir(path))]


def save() -> None:
    """Flushes all open files. A compressed file is closed, because it is incomplete until then."""
    if not _any_opened:
        return

    files = _descriptors.file_objects(also_old=True)
    for file in files:
        _call(file, "flush")
    for file in files:
        if type(file).__module__.startswith(_COMPRESSING_MODULES):
            _call(file, "close")
    for file in files:  # a compressed file writes its end into another file object
        _call(file, "flush")


def _call(file: Any, method: str) -> None:
    try:
        if not file.closed and file.writable():
            getattr(file, method)()
    except ValueError:  # it is detached from its buffer
        pass
    except Exception as error:
        print(f"conclave: warning: cannot save {getattr(file, 'name', file)}: {error}", file=sys.stderr)
