"""Adapts `sqlite3`, whose compiled library would read the real clock and wait for locks in real time."""

import contextlib
import functools
import itertools
import os
import sqlite3
import time
import weakref
from typing import TYPE_CHECKING, Any, Callable

from .._interpreter import _cleanup
from .._loop import _threads
from .._native import native

RETRY_SECONDS = (0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1)  # between attempts to get a lock; the last one repeats
_TIME_FUNCTIONS = ("date", "time", "datetime", "julianday", "strftime") + ("unixepoch",) * (sqlite3.sqlite_version_info >= (3, 38))
_real_connect = sqlite3.connect
_connections: "weakref.WeakKeyDictionary[Any, int | None]" = weakref.WeakKeyDictionary()  # with the agent that has opened each

if TYPE_CHECKING:
    _Base = Any  # the classes below are mixed with those of `sqlite3`, or with the user's subclasses
else:
    _Base = object


def _when_unlocked(connection: Any, call: Callable[..., Any], *arguments: Any) -> Any:
    """Waits in simulated time, so that the thread with the lock can continue."""
    if _cleanup.is_crashing():
        raise sqlite3.OperationalError("the agent has crashed")
    waited = 0.0
    for attempt in itertools.count():
        try:
            return call(*arguments)
        except sqlite3.OperationalError as error:
            if str(error) != "database is locked" or waited >= connection._conclave_timeout or not _threads.can_wait():
                raise
        delay = min(RETRY_SECONDS[min(attempt, len(RETRY_SECONDS) - 1)], connection._conclave_timeout - waited)
        _threads.sleep(delay)
        waited += delay + 1e-9


class _Cursor(_Base):  # type: ignore[misc]
    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        cursor = _when_unlocked(self.connection, super().execute, sql, parameters)
        if "busy_timeout" in sql.lower() and "=" in sql and sql.lstrip().lower().startswith("pragma"):
            plain = sqlite3.Cursor(self.connection)
            self.connection._conclave_timeout = plain.execute("PRAGMA busy_timeout").fetchone()[0] / 1000
            plain.execute("PRAGMA busy_timeout = 0").close()
        return cursor

    def executemany(self, sql: str, rows: Any, /) -> Any:
        return _when_unlocked(self.connection, super().executemany, sql, list(rows))

    def executescript(self, script: str, /) -> Any:
        """A script cannot be repeated, so this first waits until no other connection writes."""
        if _cleanup.is_crashing() or not self.connection.in_transaction:
            with contextlib.suppress(sqlite3.Error):
                _when_unlocked(self.connection, super().executescript, "BEGIN IMMEDIATE; ROLLBACK")
        return super().executescript("" if _cleanup.is_crashing() else script)


class _Connection(_Base):  # type: ignore[misc]
    _conclave_timeout = 0.0

    def cursor(self, factory: Any = sqlite3.Cursor) -> Any:
        return super().cursor(_mixed(_Cursor, factory))

    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        return self.cursor().execute(sql, parameters)

    def executemany(self, sql: str, rows: Any, /) -> Any:
        return self.cursor().executemany(sql, rows)

    def executescript(self, script: str, /) -> Any:
        return self.cursor().executescript(script)

    def commit(self) -> None:
        _when_unlocked(self, super().commit)

    def __exit__(self, error_type: Any, *details: Any) -> Any:
        if error_type is None and self.in_transaction:
            try:
                _when_unlocked(self, super().commit)
            except sqlite3.Error:
                self.rollback()
                raise
        return super().__exit__(error_type, *details)


@functools.lru_cache(maxsize=64)
def _mixed(own: type, given: Any) -> Any:
    """A user's subclass comes first, so that its methods call ours. A factory that is a function stays as it is."""
    if not isinstance(given, type) or issubclass(given, own):
        return given
    base = sqlite3.Cursor if own is _Cursor else sqlite3.Connection
    return type(given.__name__, (own, base) if given is base else (given, _mixed(own, base)), {"__module__": given.__module__})


def _connect(database: Any, *arguments: Any, **options: Any) -> Any:
    names = ("timeout", "detect_types", "isolation_level", "check_same_thread", "factory", "cached_statements", "uri")
    options |= dict(zip(names, arguments))
    timeout, factory = options.pop("timeout", 5.0), _mixed(_Connection, options.pop("factory", sqlite3.Connection))
    connection = _real_connect(database, timeout=0 if isinstance(factory, type) else timeout, factory=factory, **options)
    if isinstance(connection, _Connection):
        connection._conclave_timeout = timeout
        _connections[connection] = native.running_agent()
    _replace_functions(connection)
    if getattr(_threads.agent_loop(), "is_application", False):
        with contextlib.suppress(sqlite3.Error):
            sqlite3.Cursor(connection).execute("PRAGMA synchronous = OFF")  # the folder ends with the run
    return connection


def _replace_functions(connection: Any) -> None:
    for name in _TIME_FUNCTIONS:
        connection.create_function(name, -1, functools.partial(_with_simulated_now, name), deterministic=True)
    for name, function in (("current_date", "date"), ("current_time", "time"), ("current_timestamp", "datetime")):
        connection.create_function(name, 0, functools.partial(_with_simulated_now, function))
    connection.create_function("random", 0, lambda: int.from_bytes(os.urandom(8), "little", signed=True))
    connection.create_function("randomblob", 1, lambda size: os.urandom(max(int(size), 1)))


@functools.cache
def _calculator() -> sqlite3.Connection:
    return _real_connect(":memory:")


def _with_simulated_now(function: str, *arguments: Any) -> Any:
    """SQLite's own function. Its time is the argument after any format, and is `now` if that is missing."""
    values, position = list(arguments), int(function == "strftime")
    if len(values) == position or (len(values) > position and str(values[position]).lower() == "now"):
        seconds, nanoseconds = divmod(time.time_ns(), 10**9)
        values[position:position + 1] = [time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(seconds)) + f".{nanoseconds // 10**6:03}"]
    return _calculator().execute(f"SELECT {function}({', '.join('?' * len(values))})", values).fetchone()[0]


def _release(agent: int, are_its_own: bool) -> None:
    """A crash ends the agent's transactions."""
    for connection in [each for each, owner in _connections.items() if owner == agent]:
        with contextlib.suppress(sqlite3.Error):
            (sqlite3.Connection.close if are_its_own else sqlite3.Connection.rollback)(connection)


def install() -> None:
    for module in (sqlite3, sqlite3.dbapi2):
        setattr(module, "connect", functools.update_wrapper(functools.partial(_connect), _real_connect))
    _cleanup.before_crash.append(_release)
