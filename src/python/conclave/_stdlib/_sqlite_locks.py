"""Decides whether SQLite would have waited for a lock, as described for sqlite3_busy_handler().

The compiled library would wait in real time, so its timeout is 0, and it reports every conflict at once. Only the lock
of another process, such as another run of a sweep, is waited for in real time.
"""

import os
import posix
import re
import sqlite3
from typing import Any, Callable, Iterable

from .._interpreter import _machine, _open_files
from ._differences import note_difference

BUSY = "database is locked"
OTHER_PROCESS_WAIT_MS = 60_000  # of real time
COMMENTS = r"(?:[\s;]|--[^\n]*(?:\n|\Z)|/\*(?:(?!\*/).)*\*/)*"
_COMMIT = re.compile(COMMENTS + r"(?:commit|end|release)\b", re.IGNORECASE | re.DOTALL)
_PRAGMA = re.compile(COMMENTS + r"pragma\b" + COMMENTS + r"(?:\W?\w+\W?\s*\.\s*)?\W?(\w+)", re.IGNORECASE | re.DOTALL)


def pragma_in(sql: object) -> str:
    """The name of the statement's pragma in lower case, or an empty text."""
    found = _PRAGMA.match(sql) if isinstance(sql, str) else None
    return found[1].lower() if found else ""


def query(connection: Any, sql: str) -> list[Any]:
    """Bypasses the connection's subclass and its row factory."""
    return sqlite3.Cursor(connection).execute(sql).fetchall()


def _error_of(connection: Any, sql: str) -> str:
    try:
        query(connection, sql)
    except sqlite3.Error as error:
        return str(error)
    return ""


def would_wait(connection: Any, sql: str) -> bool:
    """Requires that the statement has just failed with BUSY. A reader never waits for a writer, which may be waiting for it."""
    if _COMMIT.match(sql):
        return True

    if not connection.in_transaction and not _error_of(connection, "BEGIN IMMEDIATE"):  # only readers are in the way
        query(connection, "ROLLBACK")
        note_difference("a statement outside a transaction has waited for SQLite's readers, without keeping new readers out")
        return True

    if pragma_in(sql) == "journal_mode":  # it reads first
        return _error_of(connection, "PRAGMA schema_version") == BUSY

    # A checkpoint has this error exactly if the connection holds a lock on the database, in any journal mode.
    holds_lock = _error_of(connection, "PRAGMA main.wal_checkpoint") == "database table is locked"
    if not _error_of(connection, "PRAGMA database_list") and query(connection, "PRAGMA database_list")[-1][0] > 1:
        note_difference("a connection with attached databases waits for every lock, although SQLite may fail at once")
        return True
    return not holds_lock


def after_other_processes(connection: Any, connections: Iterable[Any], call: Callable[..., Any], *arguments: Any) -> Any:
    """Makes a call that executes one statement. `connections` are all those of this process."""
    try:
        return call(*arguments)
    except sqlite3.OperationalError as error:
        if str(error) != BUSY or not (file := _file_locked_by_other_process(connection, connections)):
            raise

    query(connection, f"PRAGMA busy_timeout = {OTHER_PROCESS_WAIT_MS}")
    try:
        return call(*arguments)
    except sqlite3.OperationalError as error:
        if str(error) == BUSY:
            _machine.note(f"another process has locked the database {file}")
        raise
    finally:
        query(connection, "PRAGMA busy_timeout = 0")


def _file_of(connection: Any) -> str:
    """The result is empty for a connection that is closed, or whose database is in memory."""
    try:
        return os.fsdecode(query(connection, "PRAGMA database_list")[0][2])
    except sqlite3.Error:
        return ""


def _file_locked_by_other_process(connection: Any, connections: Iterable[Any]) -> str:
    """The result is empty if another connection of this process can be the holder of the lock."""
    file = _file_of(connection)
    if not file or file.startswith(_open_files.private_folder):
        return ""

    # An idle connection holds no lock, except the shared one of the journal mode WAL, which blocks no writer.
    others = [each for each in list(connections) if each is not connection and _file_of(each) == file]
    if any(each.in_transaction for each in others):
        return ""
    is_reading = others and not os.path.exists(f"{file}-wal") and _holds_lock_on(file)
    return "" if is_reading else file


def _holds_lock_on(file: str) -> bool:
    """The file must not be opened here, because closing it would release all locks of this process."""
    inode = f":{posix.stat(file).st_ino} "
    for name in posix.listdir("/proc/self/fdinfo"):
        try:
            with open(f"/proc/self/fdinfo/{name}") as details:
                if any(line.startswith("lock:") and inode in line for line in details):
                    return True
        except FileNotFoundError:  # it was the descriptor of the listing
            continue
    return False
