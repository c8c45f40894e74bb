"""ATTACH and VACUUM INTO open a database without an audit event, on which the protection of the user's files depends."""

import contextlib
import re
import sqlite3
import sys
from typing import Any

from ._sqlite_locks import COMMENTS

# The rest of the statement is an expression for the file, which ATTACH follows with `AS name`. Both can follow SELECT.
_OPENING = re.compile(rf"{COMMENTS}(?:attach\b(?:{COMMENTS}database\b)?|vacuum\b.*?\binto\b)", re.IGNORECASE | re.DOTALL)
_BEFORE_PARAMETER = re.compile(r"\bas(?=\s*[?:@$]\w*[\s;]*\Z)", re.IGNORECASE)


def audit_opened_file(connection: Any, sql: object, parameters: Any = ()) -> None:
    """Call it before the statement. Raises PermissionError if the file is refused."""
    if isinstance(sql, str) and (found := _OPENING.match(sql)):
        with contextlib.suppress(sqlite3.Error):  # the statement itself reports it
            selection = "SELECT " + _BEFORE_PARAMETER.sub(",", sql[found.end():])
            for row in sqlite3.Cursor(connection).execute(selection, parameters).fetchall():
                sys.audit("sqlite3.connect", row[0])
