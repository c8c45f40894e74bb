"""Keeps the databases of an application its own.

ATTACH and VACUUM INTO open a database without an audit event, on which the protection of the user's files depends.
"""

import contextlib
import os
import re
import sqlite3
import sys
from typing import Any
from urllib.parse import quote

from .._interpreter import _open_files
from .._interpreter._path_changes import COPY, absolute
from ._sqlite_locks import COMMENTS, query

# The rest of the statement is an expression for the file, which ATTACH follows with `AS name`. Both can follow SELECT.
_OPENING = re.compile(rf"{COMMENTS}(?:attach\b(?:{COMMENTS}database\b)?|(?P<vacuum>vacuum)\b.*?\binto\b)",
                      re.IGNORECASE | re.DOTALL)
_BEFORE_PARAMETER = re.compile(r"\bas(?=\s*[?:@$]\w*[\s;]*\Z)", re.IGNORECASE)


def own_database(given: Any) -> Any:
    """The argument of connect() that an application must use. All connections of the interpreter would share a named memory."""
    access = _open_files.file_guard
    if not (access and isinstance(given, (str, bytes, os.PathLike))):
        return given

    text, (file, writes) = os.fsdecode(given), _open_files.database_file(given)
    is_uri, (name, mark, query) = text.startswith("file:"), text.removeprefix("file:").partition("?")
    if is_uri and "vfs=memdb" in query:
        return f"file:{name}-{os.getpid()}?{query}" if _open_files.application else given
    if is_uri and not file and _open_files.application:
        return f"file:{name}-{os.getpid()}?{query}&mode=memory" if name and "cache=shared" in query else given

    # A private file is not examined, because closing it would release the locks of its other connections.
    is_real = not _open_files.is_private(absolute(file))
    copy = access.copy_of(file, None, writes or (is_real and access.protects and _open_files.has_write_ahead_log(file)))
    return given if not copy else f"file:{quote(os.fsencode(copy))}{mark}{query}" if is_uri else copy


def audit_opened_file(connection: Any, sql: object, parameters: Any = ()) -> None:
    """Call it before the statement. Raises PermissionError if the file is refused."""
    if isinstance(sql, str) and (found := _OPENING.match(sql)):
        with contextlib.suppress(sqlite3.Error):  # the statement itself reports it
            selection = "SELECT " + _BEFORE_PARAMETER.sub(",", sql[found.end():])
            for row in sqlite3.Cursor(connection).execute(selection, parameters).fetchall():
                sys.audit("sqlite3.connect", row[0])
                if found["vacuum"]:
                    _audit_copy(_main_file_of(connection), _open_files.database_file(row[0])[0])


def audit_backup(source: Any, target: Any) -> None:
    """Call it with the two connections, before the backup."""
    with contextlib.suppress(sqlite3.Error, TypeError):  # the backup itself reports it
        _audit_copy(_main_file_of(source), _main_file_of(target))


def _main_file_of(connection: Any) -> str:
    return str(query(connection, "PRAGMA database_list")[0][2])


def _audit_copy(source: str, target: str) -> None:
    """A database in memory has an empty path."""
    if source and target and _open_files.file_guard:
        _open_files.file_guard.audit(COPY, (source, target))
