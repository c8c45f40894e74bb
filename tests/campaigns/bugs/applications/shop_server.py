"""A service with two mistakes that only a kill between two writes shows. The argument `fixed` corrects them."""

import os
import pathlib
import socketserver
import sqlite3
import sys

FIXED = "fixed" in sys.argv


def order(name):
    """Returns the number of its invoices."""
    db = sqlite3.connect("shop.db")
    db.executescript("CREATE TABLE IF NOT EXISTS orders (name PRIMARY KEY); CREATE TABLE IF NOT EXISTS invoices (name)")
    if db.execute("INSERT OR IGNORE INTO orders VALUES (?)", (name,)).rowcount:
        if not FIXED:
            db.commit()
        db.execute("INSERT INTO invoices VALUES (?)", (name,))
    db.commit()
    return db.execute("SELECT count(*) FROM invoices WHERE name = ?", (name,)).fetchone()[0]


def remember(name):
    """Returns all names."""
    file = pathlib.Path("names.txt")
    names = f"{file.read_text() if file.exists() else ''} {name}"
    written = file.with_suffix(".new") if FIXED else file
    with written.open("w") as output:
        print(names, end="", file=output, flush=True)
        os.fsync(output)
    if FIXED:
        written.replace(file)
    return names


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        if (line := self.rfile.readline().decode()).endswith("\n"):
            command, argument = line.split()
            result = {"order": order, "remember": remember, "echo": str}[command](argument)
            self.wfile.write(f"{result}\n".encode())


socketserver.ThreadingTCPServer(("", 8000), Handler).serve_forever()
