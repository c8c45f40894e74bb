"""Decides whether SQLite would have waited for a lock, as described for sqlite3_busy_handler().

The compiled library would wait in real time, so its timeout is 0, and it reports every conflict at once.
"""

import re
import sqlite3
from typing import Any

from ._differences import note_difference

BUSY = "database is locked"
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
