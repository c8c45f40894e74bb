"""After etcd 3.5: the index of the last applied entry is saved apart from that entry's effect, so a recovery skips the entry."""

import sqlite3

from line_calls import call, serve


def server(atomic=False):
    store = sqlite3.connect("store.db")
    store.executescript("CREATE TABLE IF NOT EXISTS log (position INTEGER PRIMARY KEY, name UNIQUE);"
                        "CREATE TABLE IF NOT EXISTS applied (position); CREATE TABLE IF NOT EXISTS names (name)")

    def apply_log():
        for position, name in store.execute("SELECT * FROM log WHERE position NOT IN applied").fetchall():
            store.execute("INSERT INTO applied VALUES (?)", (position,))
            if not atomic:
                store.commit()
            store.execute("INSERT INTO names VALUES (?)", (name,))
            store.commit()

    def put(name):
        with store:
            store.execute("INSERT OR IGNORE INTO log (name) VALUES (?)", (name,))
        apply_log()
        return [row[0] for row in store.execute("SELECT name FROM names")]

    apply_log()
    serve(put)


def server_fixed():
    server(atomic=True)


def client():
    for name in "ab":
        assert name in call(name), "a committed entry was never applied"
