"""Adapts `sqlite3`, whose compiled library would read the real clock and wait for locks in real time."""

import contextlib
import functools
import itertools
import os
import sqlite3
import threading
import time
import weakref
from typing import TYPE_CHECKING, Any, Callable, Iterator

from .._interpreter import _cleanup
from .._loop import _threads
from .._native import native
from ._audit_listeners import listen
from ._differences import note_difference
from ._sqlite_commits import Commits, commits_of
from ._sqlite_files import audit_backup, audit_opened_file, own_database
from ._sqlite_locks import BUSY, after_other_processes, pragma_in, query, would_wait

RETRY_SECONDS = (0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1)  # between attempts to get a lock; the last one repeats
_TIME_FUNCTIONS = ("date", "time", "datetime", "julianday", "strftime") + ("unixepoch",) * (sqlite3.sqlite_version_info >= (3, 38))
# The values that the library keeps, whatever the program sets and reads back. It must not wait in real time, and a schema must be
# able to call the replaced functions. An application's folder ends with the run, so it needs no syncs.
_FIXED_PRAGMAS = {"busy_timeout": 0, "trusted_schema": 1, "synchronous": 0}
_real_connect = sqlite3.connect
_connections: "weakref.WeakKeyDictionary[Any, int | None]" = weakref.WeakKeyDictionary()  # with the agent that has opened each

if TYPE_CHECKING:
    _Base = Any  # the classes below are mixed with those of `sqlite3`, or with the user's subclasses
else:
    _Base = object


def _check_thread(connection: Any) -> None:
    """The library cannot tell simulated threads apart."""
    creator = connection._conclave_thread
    if creator is not None and _threads.can_wait() and creator != threading.get_ident():
        raise sqlite3.ProgrammingError("SQLite objects created in a thread can only be used in that same thread. The object was "
                                       f"created in thread id {creator} and this is thread id {threading.get_ident()}.")


def _when_unlocked(connection: Any, sql: str, call: Callable[..., Any], *arguments: Any) -> Any:
    """Makes a call that executes one statement. It waits in simulated time, so that the thread with the lock can continue."""
    if _cleanup.is_crashing():
        raise sqlite3.OperationalError("the agent has crashed")
    _check_thread(connection)

    if (commits := connection._conclave_commits) and isinstance(sql, str) and commits.concern(sql):
        is_script = call.__name__ == "executescript"
        call, arguments = commits.execute, (connection, sql, functools.partial(call, *arguments), is_script)
    call, arguments = after_other_processes, (connection, _connections, call, *arguments)

    waited, timeout, pragma = 0.0, connection._conclave_pragmas.get("busy_timeout", 0) / 1000, pragma_in(sql)
    for attempt in itertools.count():
        try:
            return _call_pragma(connection, pragma, sql, functools.partial(call, *arguments)) if pragma else call(*arguments)
        except sqlite3.OperationalError as error:
            if str(error) != BUSY or waited >= timeout or not _threads.can_wait() or not would_wait(connection, sql):
                raise

        delay = min(RETRY_SECONDS[min(attempt, len(RETRY_SECONDS) - 1)], timeout - waited)
        _threads.sleep(delay)
        waited += delay + 1e-9


def _call_pragma(connection: Any, name: str, sql: str, call: Callable[[], Any]) -> Any:
    """A fixed pragma has the program's value for the time of this call."""
    if name == "wal_checkpoint" and any(mode in sql.lower() for mode in ("full", "restart", "truncate")):
        note_difference("PRAGMA wal_checkpoint does not wait for other connections")

    if name not in connection._conclave_pragmas:
        return call()
    if name == "synchronous" and connection.in_transaction:  # it cannot change there
        return sqlite3.Cursor.execute(call(), f"SELECT {connection._conclave_pragmas[name]} AS synchronous")

    query(connection, f"PRAGMA {name} = {connection._conclave_pragmas[name]}")
    try:
        return call()
    finally:
        _fix_pragma(connection, name)
        _note_trusted_functions(connection)


def _fix_pragma(connection: Any, name: str) -> None:
    for value, in query(connection, f"PRAGMA {name}"):
        query(connection, f"PRAGMA {name} = {_FIXED_PRAGMAS[name]}")
        connection._conclave_pragmas = {**connection._conclave_pragmas, name: value}


def _note_trusted_functions(connection: Any) -> None:
    if connection._conclave_has_functions and connection._conclave_pragmas.get("trusted_schema") == 0:
        note_difference("a schema may call the program's functions despite PRAGMA trusted_schema = OFF")


def _statements(script: str) -> Iterator[str]:
    start = end = 0
    while end := script.find(";", end) + 1:
        if sqlite3.complete_statement(script[start:end]):
            yield script[start:end]
            start = end
    yield script[start:]


class _Rows:
    """The parameters of executemany(). Each attempt begins with the row that the last one has failed to write."""

    def __init__(self, rows: Any) -> None:
        self._rows = iter(rows)
        self._last: list[Any] = []

    def __iter__(self) -> Iterator[Any]:
        for row in itertools.chain(self._last, self._rows):
            self._last = [row]
            yield row


def _committing(connection: Any, sql: str, rows: Any) -> Iterator[Any]:
    """Outside a transaction, each row of executemany() is a commit."""
    for row in rows:
        connection._conclave_commits.before(connection, sql)
        yield row
        connection._conclave_commits.after(connection, sql)


class _Cursor(_Base):  # type: ignore[misc]
    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        audit_opened_file(self.connection, sql, parameters)
        return _when_unlocked(self.connection, sql, super().execute, sql, parameters)

    def executemany(self, sql: str, rows: Any, /) -> Any:
        if (commits := self.connection._conclave_commits) and isinstance(sql, str) and commits.concern(sql):
            rows = _committing(self.connection, sql, rows)
        return _when_unlocked(self.connection, sql, super().executemany, sql, _Rows(rows))

    def executescript(self, script: str, /) -> Any:
        """Only a single statement can be repeated. The original method begins with a commit, so a transaction must avoid it."""
        _when_unlocked(self.connection, "COMMIT", super().executescript, "" if isinstance(script, str) else script)
        plain: Any = sqlite3.Cursor(self.connection)
        for sql in _statements(script):
            audit_opened_file(self.connection, sql)
            _when_unlocked(self.connection, sql, plain.execute if self.connection.in_transaction else plain.executescript, sql)
            plain.fetchall()
        return self


class _Connection(_Base):  # type: ignore[misc]
    _conclave_pragmas: dict[str, int] = {}  # the program's values of _FIXED_PRAGMAS
    _conclave_thread: int | None = None  # the only one that may use it
    _conclave_has_functions = False  # whether the program has created functions
    _conclave_commits: Commits | None = None

    def cursor(self, factory: Any = sqlite3.Cursor) -> Any:
        _check_thread(self)
        return super().cursor(_mixed(_Cursor, factory))

    def create_function(self, *arguments: Any, **options: Any) -> None:
        super().create_function(*arguments, **options)
        self._conclave_has_functions = True
        _note_trusted_functions(self)

    def execute(self, sql: str, parameters: Any = (), /) -> Any:
        return self.cursor().execute(sql, parameters)

    def executemany(self, sql: str, rows: Any, /) -> Any:
        return self.cursor().executemany(sql, rows)

    def executescript(self, script: str, /) -> Any:
        return self.cursor().executescript(script)

    def commit(self) -> None:
        _when_unlocked(self, "COMMIT", super().commit)

    def rollback(self) -> None:
        _check_thread(self)
        super().rollback()
        if self._conclave_commits:
            self._conclave_commits.is_dirty = False

    def backup(self, target: Any, **options: Any) -> None:
        audit_backup(self, target)
        copy = functools.partial(super().backup, target, **options)
        commits = getattr(target, "_conclave_commits", None)
        if commits:
            commits.replace_all(target, copy)
        else:
            copy()

    def close(self) -> None:
        _check_thread(self)
        super().close()

    def __exit__(self, error_type: Any, *details: Any) -> Any:
        if error_type is None and self.in_transaction:
            try:
                _when_unlocked(self, "COMMIT", super().commit)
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

    database = own_database(database)
    connection = _real_connect(database, timeout=0 if isinstance(factory, type) else timeout, factory=factory, **options)
    _replace_functions(connection)
    if isinstance(connection, _Connection):
        _connections[connection] = native.running_agent()
        connection._conclave_commits = commits_of(database)

        is_application = getattr(_threads.agent_loop(), "is_application", False)
        for name in _FIXED_PRAGMAS:
            if is_application or name != "synchronous":
                with contextlib.suppress(sqlite3.Error):
                    _fix_pragma(connection, name)
        query(connection, "PRAGMA writable_schema = RESET")  # a new connection has not read the schema yet

        if not connection._conclave_pragmas.get("busy_timeout"):  # a subclass may have set it
            connection._conclave_pragmas = {**connection._conclave_pragmas, "busy_timeout": max(0, int(min(timeout * 1000, 2e9)))}
        if is_application and native.in_run() and options.get("check_same_thread", True):  # a protocol's handlers share it
            connection._conclave_thread = threading.get_ident()
    return connection


def _note_connection(connection: Any) -> None:
    if not isinstance(connection, _Connection) and native.in_run():
        note_difference("a connection can use the real clock unless sqlite3.connect() creates it, with a class as its `factory`")


def _replace_functions(connection: Any) -> None:
    create = functools.partial(sqlite3.Connection.create_function, connection)
    for name in _TIME_FUNCTIONS:
        create(name, -1, functools.partial(_with_simulated_now, name), deterministic=True)
    for name, function in (("current_date", "date"), ("current_time", "time"), ("current_timestamp", "datetime")):
        create(name, 0, functools.partial(_with_simulated_now, function))
    create("random", 0, lambda: int.from_bytes(os.urandom(8), "little", signed=True))
    create("randomblob", 1, lambda size: os.urandom(_calculate("max(1, length(zeroblob(?)))", [size])))


@functools.cache
def _calculator() -> Any:
    return _real_connect(":memory:", factory=_mixed(_Connection, sqlite3.Connection))


def _calculate(expression: str, values: list[Any]) -> Any:
    return sqlite3.Cursor(_calculator()).execute(f"SELECT {expression}", values).fetchone()[0]


def _with_simulated_now(function: str, *arguments: Any) -> Any:
    """SQLite's own function. Its time is the argument after any format, and is `now` if that is missing."""
    values, position = list(arguments), int(function == "strftime")
    if len(values) == position or (len(values) > position and str(values[position]).lower() == "now"):
        seconds, nanoseconds = divmod(time.time_ns(), 10**9)
        values[position:position + 1] = [time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(seconds)) + f".{nanoseconds // 10**6:03}"]
    return _calculate(f"{function}({', '.join('?' * len(values))})", values)


def _release(agent: int, are_its_own: bool) -> None:
    """A crash ends the agent's transactions."""
    for connection in [each for each, owner in _connections.items() if owner == agent]:
        with contextlib.suppress(sqlite3.Error):
            if are_its_own:
                sqlite3.Connection.close(connection)
            else:
                sqlite3.Connection.rollback(connection)


def install() -> None:
    for module in (sqlite3, sqlite3.dbapi2):
        setattr(module, "connect", functools.update_wrapper(functools.partial(_connect), _real_connect))
    listen("sqlite3.connect/handle", _note_connection)
    _cleanup.before_crash.append(_release)
