"""Finds the commits of an application's connection to SQLite. Each is a change of its files, and usually a sync."""

import re
from typing import Any, Callable

from .._interpreter import _open_files
from .._interpreter._path_changes import absolute
from ._sqlite_locks import COMMENTS, query

_KEYWORD = re.compile(COMMENTS + r"(\w*)", re.DOTALL)
_ROW_CHANGES = ("insert", "update", "delete", "replace")  # Python can begin a transaction before these
_WITHOUT_WRITES = ("", "select", "begin", "commit", "end", "rollback", "pragma")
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
        self._has_log = False  # the journal mode is known to be WAL

        self._unsynced = access.syncs.unsynced if access.syncs.unsynced and access.syncs.unsynced.can_be_lost else None
        with _open_files.copying():
            self._path = access.mirror.resolve(absolute(self._file)) if self._unsynced else ""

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
        if not self.is_dirty and (commits or keyword not in _WITHOUT_WRITES):
            self._keep_synced_state(connection)

    def after(self, connection: Any, sql: str) -> None:
        keyword = _keyword(sql)
        self.is_dirty |= connection.total_changes != self._rows_changed or bool(_OTHER_CHANGE.match(sql))
        self._rows_changed = connection.total_changes
        self._has_log &= keyword != "pragma"

        if self.is_dirty and (not connection.in_transaction or keyword == "commit"):  # `autocommit=False` begins the next at once
            self.is_dirty = False
            if keyword != "rollback":
                self._committed(connection)

    def replace_all(self, connection: Any, call: Callable[[], object]) -> None:
        if self._changes:
            self._changes.prepare("commit", self._file)
        self._keep_synced_state(connection)
        call()
        self._committed(connection)

    def _keep_synced_state(self, connection: Any) -> None:
        if self._unsynced and not self._syncs_at_commit(connection):
            with _open_files.copying():
                self._unsynced.before_unsynced_commit(self._path, _level_of(connection) == _SYNCHRONOUS_NORMAL)

    def _committed(self, connection: Any) -> None:
        if self._unsynced:
            with _open_files.copying():
                self._unsynced.after_commit(self._path, self._syncs_at_commit(connection))
        if self._changes:
            self._changes.count("commit", self._file)
        if self._syncs.take_time() and self._syncs_at_commit(connection):
            self._syncs.wait(0, "a commit of SQLite")

    def _syncs_at_commit(self, connection: Any) -> bool:
        if _level_of(connection) != _SYNCHRONOUS_NORMAL:
            return bool(_level_of(connection) != _SYNCHRONOUS_OFF)

        # Only the last connection can leave the journal mode WAL.
        self._has_log = self._has_log or query(connection, "PRAGMA journal_mode")[0][0] in ("wal", b"wal")
        return not self._has_log


def commits_of(database: object) -> Commits | None:
    """For a new connection. None for a database in memory, and outside an application."""
    access = _open_files.application
    return Commits(access, database) if access and _open_files.database_file(database)[0] else None


def _level_of(connection: Any) -> Any:
    return connection._conclave_pragmas.get("synchronous")


def _keyword(sql: str) -> str:
    found = _KEYWORD.match(sql)
    return found[1].lower() if found else ""
