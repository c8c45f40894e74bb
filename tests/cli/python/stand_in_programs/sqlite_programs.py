"""SQLite's locks, settings and clock."""

import sqlite3
import threading
import time

from harness import BRIEF, PATIENCE, differs, in_thread, program, tried

WRITE, READ = "INSERT INTO t VALUES (9)", "SELECT * FROM t"


def two(timeout=PATIENCE, journal="DELETE"):
    first, second = (sqlite3.connect("db", timeout=timeout, isolation_level=None, check_same_thread=False) for _ in range(2))
    first.executescript(f"PRAGMA journal_mode = {journal}; CREATE TABLE t (x); INSERT INTO t VALUES (1), (2), (3)")
    return first, second


def rows(connection, sql):
    return tried(lambda: connection.execute(sql).fetchall())


def timed(connection, sql, seconds=PATIENCE):
    """The result, and whether it has taken this long."""
    began = time.monotonic()
    return rows(connection, sql), time.monotonic() - began > 0.9 * seconds


def begin_reading(connection):
    connection.execute("BEGIN")
    rows(connection, READ)


def release_soon(connection):
    threading.Timer(BRIEF, connection.rollback).start()


@program
def writer_waits_for_a_writer():
    first, second = two()
    first.execute("BEGIN IMMEDIATE")
    release_soon(first)
    yield rows(second, "BEGIN"), rows(second, WRITE), second.in_transaction


@program
def reader_times_out():
    first, second = two(BRIEF)
    first.execute("BEGIN EXCLUSIVE")
    yield timed(second, READ, BRIEF)


@program
def transaction_that_has_read_does_not_wait():
    first, second = two()
    begin_reading(second)
    first.execute("BEGIN IMMEDIATE")
    yield timed(second, WRITE), second.in_transaction


@program
def open_cursor_does_not_wait():
    first, second = two()
    cursor = second.execute(READ)
    first.execute("BEGIN IMMEDIATE")
    yield timed(second, WRITE), cursor.fetchall()


@program
def stale_snapshot_does_not_wait():
    first, second = two(journal="WAL")
    begin_reading(second)
    first.execute(WRITE)
    yield timed(second, WRITE), rows(second, READ)


@program
def writer_waits_with_a_write_ahead_log():
    first, second = two(BRIEF, "WAL")
    first.execute("BEGIN IMMEDIATE")
    yield timed(second, WRITE, BRIEF), rows(second, READ)


@program
def change_of_the_journal_does_not_wait_for_a_writer():
    first, second = two()
    first.execute("BEGIN IMMEDIATE")
    yield timed(second, "PRAGMA journal_mode = WAL")


@program
def commit_waits_for_a_reader():
    first, second = two(BRIEF)
    begin_reading(first)
    yield rows(second, "BEGIN"), rows(second, WRITE), timed(second, "/* now */ commit", BRIEF), second.in_transaction
    yield tried(second.__exit__, None, None, None), second.in_transaction


@program
def settings_are_read_back():
    first, _ = two(1.5)
    for sql in ("PRAGMA busy_timeout", "-- set\npragma BUSY_TIMEOUT(70)", "PRAGMA busy_timeout", "PRAGMA synchronous",
                "PRAGMA synchronous = NORMAL", "BEGIN", "PRAGMA synchronous", "PRAGMA synchronous = FULL"):
        yield rows(first, sql)


@program
def script_sets_the_timeout():
    first, second = two()
    second.executescript("PRAGMA foreign_keys = ON; PRAGMA busy_timeout = 10;")
    first.execute("BEGIN IMMEDIATE")
    yield timed(second, WRITE)


@program
def script_that_reads_does_not_wait():
    first, second = two()
    first.execute("BEGIN IMMEDIATE")
    began = time.monotonic()
    second.executescript("CREATE TABLE IF NOT EXISTS t (x); SELECT 1")
    yield time.monotonic() - began < 0.9 * PATIENCE


@program
def script_waits_in_its_middle():
    first, second = two()
    begin_reading(first)
    release_soon(first)
    second.executescript(f"BEGIN; {WRITE}; COMMIT; {WRITE}")
    yield rows(second, READ)


@program
def script_with_triggers_and_an_error():
    database = sqlite3.connect(":memory:")
    database.executescript("""CREATE TABLE t (x); CREATE TABLE u (x); -- one; two
        CREATE TRIGGER copy AFTER INSERT ON t BEGIN INSERT INTO u VALUES (';'); END;; INSERT INTO t VALUES (1) /* ; */""")
    yield database.in_transaction, rows(database, WRITE), database.in_transaction
    yield tried(database.executescript, f"BEGIN; {WRITE}; wrong; COMMIT"), database.in_transaction
    database.rollback()
    yield rows(database, "SELECT * FROM u"), tried(database.executescript, b""), tried(database.execute, None)


@program
def many_rows_are_taken_one_by_one():
    first, second = two()
    first.execute("BEGIN IMMEDIATE")
    release_soon(first)
    yield tried(second.executemany, "INSERT INTO t VALUES (?)", ((6 // each,) for each in (1, 2, 0))), rows(second, READ)


@program
def connection_belongs_to_its_thread():
    database = sqlite3.connect(":memory:")
    cursor = database.cursor()
    yield in_thread(rows, database, "SELECT 1"), in_thread(rows, cursor, "SELECT 1")
    yield [in_thread(method) for method in (database.commit, database.rollback, database.close)]


@program
def clock_of_sql():
    database, before = sqlite3.connect(":memory:"), time.time()
    yield before - 2 < int(rows(database, "SELECT strftime('%s', CURRENT_TIMESTAMP)")[0][0]) < time.time() + 1
    yield rows(database, "SELECT date('2020-02-28', '+2 days'), date(NULL), strftime('%Y', 0, 'unixepoch')")


@program
def random_blobs():
    yield rows(sqlite3.connect(":memory:"), "SELECT length(randomblob(3)), length(randomblob(NULL)), length(randomblob('x'))")


@program
def untrusted_schema_has_a_clock():
    database = sqlite3.connect("db")
    database.executescript("PRAGMA trusted_schema = OFF; CREATE TABLE t (x, at DEFAULT CURRENT_TIMESTAMP)")
    yield rows(database, "INSERT INTO t (x) VALUES (1)"), rows(database, "PRAGMA trusted_schema")


@differs("trusted_schema")
def untrusted_schema_calls_a_function():
    database = sqlite3.connect("db")
    database.create_function("own", 0, int)
    database.executescript("PRAGMA trusted_schema = OFF; CREATE VIEW t AS SELECT own()")
    yield rows(database, READ)


@differs("sqlite3.connect()")
def connection_from_its_class():
    yield abs(int(rows(sqlite3.Connection(":memory:"), "SELECT strftime('%s')")[0][0]) - time.time()) < PATIENCE


@differs("new readers")
def waiting_writer_keeps_readers_out():
    first, second = two()
    begin_reading(first)
    writer = threading.Thread(target=rows, args=(second, WRITE))
    writer.start()
    time.sleep(BRIEF)
    yield rows(sqlite3.connect("db", timeout=0), READ)
    first.rollback()
    writer.join()


@differs("wal_checkpoint")
def checkpoint_waits_for_a_reader():
    first, second = two(journal="WAL")
    begin_reading(first)
    release_soon(first)
    yield rows(second, "PRAGMA wal_checkpoint(TRUNCATE)")


@differs("attached")
def attached_database_is_locked():
    first, second = two()
    second.execute("ATTACH 'other' AS other")
    begin_reading(second)
    first.execute("BEGIN IMMEDIATE")
    yield timed(second, WRITE)
