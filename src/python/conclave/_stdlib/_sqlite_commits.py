"""Finds the commits of an application's connection to SQLite. Each is a change of its files, and a sync."""

import re
from typing import Any, Callable

from .._interpreter import _open_files
from ._sqlite_locks import COMMENTS, query

_KEYWORD = re.compile(COMMENTS + r"(\w*)", re.DOTALL)
_ROW_CHANGES = ("insert", "update", "delete", "replace")  # Python can begin a transaction before these
_HAS_ROW_CHANGE = re.compile(r"\b(?:insert|update|delete|replace\s+into)\b", re.IGNORECASE)
# These changes are missing in `total_changes` when their statement returns.
_OTHER_CHANGE = re.compile(
    COMMENTS + r"(?:(?:create|drop|alter|vacuum|reindex|analyze)\b|pragma\b.*\b(?:user_version|application_id)"
    r"\s*[=(]|(?:insert|update|delete|replace|with)\b.*\breturning\b)", re.IGNORECASE | re.DOTALL)
_SYNCHRONOUS_OFF, _SYNCHRONOUS_NORMAL = 0, 1


class Commits:
    def __init__(self, access: Any, database: object) -> None:
        self._changes, self._syncs, self._file = access.changes, access.syncs, _open_files.database_file(database)[0]
        self.is_dirty = False  # the open transaction has changes
        self._rows_changed = 0

    def execute(self, connection: Any, sql: str, call: Callable[[], Any], is_script: bool = False) -> Any:
        self.before(connection, sql, is_script)
        result = call()
        self.after(connection, sql)
        return result

    def before(self, connection: Any, sql: str, is_script: bool = False) -> None:
        keyword = _keyword(sql)
        self._rows_changed = connection.total_changes

        if connection.in_transaction:
            commits = self.is_dirty and keyword in ("commit", "end", "release")
        elif keyword in _ROW_CHANGES:
            commits = is_script or connection.isolation_level is None or getattr(connection, "autocommit", None) is True
        else:
            commits = bool(_OTHER_CHANGE.match(sql) or (keyword == "with" and _HAS_ROW_CHANGE.search(sql)))

        self.is_dirty &= connection.in_transaction
        if commits and self._changes:
            self._changes.prepare("commit", self._file)

    def after(self, connection: Any, sql: str) -> None:
        keyword = _keyword(sql)
        self.is_dirty |= connection.total_changes != self._rows_changed or bool(_OTHER_CHANGE.match(sql))
        self._rows_changed = connection.total_changes

        if self.is_dirty and (not connection.in_transaction or keyword == "commit"):  # `autocommit=False` begins the next at once
            self.is_dirty = False
            if keyword != "rollback":
                self._committed(connection)

    def replace_all(self, connection: Any, call: Callable[[], object]) -> None:
        if self._changes:
            self._changes.prepare("commit", self._file)
        call()
        self._committed(connection)

    def _committed(self, connection: Any) -> None:
        if self._changes:
            self._changes.count("commit", self._file)
        if self._syncs.take_time() and _syncs_at_commit(connection):
            self._syncs.wait(0, "a commit of SQLite")


def commits_of(database: object) -> Commits | None:
    """For a new connection. None for a database in memory, and outside an application."""
    access = _open_files.application
    return Commits(access, database) if access and _open_files.database_file(database)[0] else None


def _syncs_at_commit(connection: Any) -> bool:
    level = connection._conclave_pragmas.get("synchronous")
    if level == _SYNCHRONOUS_NORMAL:
        return query(connection, "PRAGMA journal_mode")[0][0] not in ("wal", b"wal")
    return bool(level != _SYNCHRONOUS_OFF)


def _keyword(sql: str) -> str:
    found = _KEYWORD.match(sql)
    return found[1].lower() if found else ""
