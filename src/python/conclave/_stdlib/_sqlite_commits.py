"""Finds the commits of an application's connection to SQLite. Each is a change of its files, and usually a sync."""

import os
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


class _Database:
    """The main database of a connection, or an attached one. Each has its own settings."""

    def __init__(self, schema: str, file: str, path: str) -> None:
        """`path` is the resolved `file`."""
        self.schema, self.file, self.path = schema, file, path
        self.has_log = False  # whether the journal mode is known to be WAL
        self.stamp: object = None  # It describes the files before the current transaction.

    def level(self, connection: Any) -> Any:
        """The library does not know the program's level of the main database."""
        return connection._conclave_pragmas.get("synchronous") if self.schema == "main" else self._pragma(connection, "synchronous")

    def syncs_at_commit(self, connection: Any) -> bool:
        if (level := self.level(connection)) != _SYNCHRONOUS_NORMAL:
            return bool(level != _SYNCHRONOUS_OFF)

        # Only the last connection can leave the journal mode WAL.
        self.has_log = self.has_log or self._pragma(connection, "journal_mode") in ("wal", b"wal")
        return not self.has_log

    def _pragma(self, connection: Any, name: str) -> Any:
        quoted = self.schema.replace('"', '""')
        return query(connection, f'PRAGMA "{quoted}".{name}')[0][0]


class Commits:
    def __init__(self, access: Any, database: object) -> None:
        self._changes, self._syncs, self._mirror = access.changes, access.syncs, access.mirror
        self.is_dirty = False  # the open transaction has changes
        self._rows_changed = 0

        self._unsynced = access.syncs.unsynced if access.syncs.unsynced and access.syncs.unsynced.can_be_lost else None
        file = _open_files.database_file(database)[0]
        self._databases = [self._database("main", file)] if file else []  # Those in memory are left out.
        self._has_attached = False

    def concern(self, sql: str) -> bool:
        """Whether this object must see the statement."""
        return bool(self._databases) or _keyword(sql) == "attach"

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
        if commits:
            self._prepare_commit()
        if not self.is_dirty and (commits or keyword not in _WITHOUT_WRITES):
            self._keep_synced_state(connection)

    def after(self, connection: Any, sql: str) -> None:
        keyword = _keyword(sql)
        self.is_dirty |= connection.total_changes != self._rows_changed or bool(_OTHER_CHANGE.match(sql))
        self._rows_changed = connection.total_changes
        if keyword in ("attach", "detach", "pragma"):
            self._read_databases(connection, has_other_files=keyword != "pragma")

        if self.is_dirty and (not connection.in_transaction or keyword == "commit"):  # `autocommit=False` begins the next at once
            self.is_dirty = False
            if keyword != "rollback":
                self._committed(connection)

    def replace_all(self, connection: Any, call: Callable[[], object]) -> None:
        self._prepare_commit()
        self._keep_synced_state(connection)
        call()
        self._committed(connection)

    def _database(self, schema: str, file: str) -> _Database:
        with _open_files.copying():
            return _Database(schema, file, self._mirror.resolve(absolute(file)))

    def _read_databases(self, connection: Any, has_other_files: bool) -> None:
        if has_other_files:
            known = {each.schema: each for each in self._databases}
            listed = [(os.fsdecode(schema), os.fsdecode(file)) for _, schema, file in query(connection, "PRAGMA database_list")]
            self._databases = [known.get(schema) or self._database(schema, file) for schema, file in listed if file]
            self._has_attached = any(schema not in ("main", "temp") for schema, _ in listed)

        for database in self._databases:
            database.has_log = False

    def _prepare_commit(self) -> None:
        if self._changes and self._databases:
            self._changes.prepare("commit", self._databases[0].file)

    def _stamp_of(self, database: _Database) -> object:
        """Only the files tell which of several databases a transaction has changed."""
        if not self._has_attached:
            return None
        from .._applications._database_snapshots import stamp_of  # A protocol that uses SQLite does not need it.
        with _open_files.copying():
            return stamp_of(database.path)

    def _keep_synced_state(self, connection: Any) -> None:
        for database in self._databases:
            database.stamp = self._stamp_of(database)
            if self._unsynced and not database.syncs_at_commit(connection):
                with _open_files.copying():
                    self._unsynced.before_unsynced_commit(database.path, database.level(connection) == _SYNCHRONOUS_NORMAL)

    def _committed(self, connection: Any) -> None:
        changed = [each for each in self._databases if each.stamp is None or each.stamp != self._stamp_of(each)]
        for database in changed if self._unsynced else ():
            with _open_files.copying():
                self._syncs.unsynced.after_commit(database.path, database.syncs_at_commit(connection))

        if self._changes and changed:
            self._changes.count("commit", changed[0].file)
        if self._syncs.take_time() and any(each.syncs_at_commit(connection) for each in changed):
            self._syncs.wait(0, "a commit of SQLite")


def commits_of(database: object) -> Commits | None:
    """Call it for a new connection. The result is None outside an application."""
    return Commits(_open_files.application, database) if _open_files.application else None


def _keyword(sql: str) -> str:
    found = _KEYWORD.match(sql)
    return found[1].lower() if found else ""
