"""A stop falls between two changes of an application's files, and a write to a stream arrives in parts."""

import json
import shutil
import unittest

from application_support import ApplicationTest, group
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, unwrapped

FILES = """
    import os, pathlib, shutil, time
    if time.monotonic():
        print({each.name: each.read_text() for each in sorted(pathlib.Path().iterdir())})
        raise SystemExit
    try:
        with open("a", "w") as file:
            file.write("1")
            file.write("2")
        shutil.copyfile("a", "b")
        descriptor = os.open("a", os.O_WRONLY | os.O_TRUNC)
        os.write(descriptor, b"345")
        os.ftruncate(descriptor, 2)
        with open("a", "r+b") as file:
            file.truncate(1)
        pathlib.Path("missing").unlink(missing_ok=True)
        pathlib.Path("a").replace("b")
        os.remove("b")
    finally:
        print("not stopped")
        assert False
    """
DATABASE = """
    import sqlite3, time
    db = sqlite3.connect("db")
    db.execute("CREATE TABLE IF NOT EXISTS t (n)")
    if time.monotonic():
        print([n for n, in db.execute("SELECT n FROM t")])
        raise SystemExit
    sqlite3.connect(":memory:").execute("CREATE TABLE t (n)")
    with db:
        db.executemany("INSERT INTO t VALUES (?)", [[1], [2]])
    db.execute("INSERT INTO t VALUES (99)")
    db.rollback()
    db.commit()
    db.executescript("INSERT INTO t VALUES (3); BEGIN; INSERT INTO t VALUES (4); INSERT INTO t VALUES (5); COMMIT")
    db.isolation_level = None
    db.executemany("INSERT INTO t VALUES (?)", [[6], [7]])
    db.execute("DELETE FROM t")
    """
READER = """
import socket
link = socket.create_server(("", 80)).accept()[0]
print(list(iter(lambda: link.recv(99).decode(), "")))
"""


def kill(write, agents="node", behaviour="process_kill"):
    return {"behaviour": behaviour, "agents": agents, "after_write": write, "lasts": "1s"}


def faults(*each):
    return f"faults: {json.dumps(each)}\n"


class WriteStops(ApplicationTest):
    def assert_states(self, code, states):
        """One agent is killed after each write, and then prints what it finds."""
        ranks = range(len(states))
        self.application(code, count=len(states), more=faults(*(kill(rank + 1, f"node[{rank}]") for rank in ranks)))
        self.assertEqual({f"node[{rank}]": [str(states[rank])] for rank in ranks}, self.output())

    def test_a_kill_falls_after_each_change_of_a_file(self):
        self.assert_states(FILES, [{"a": ""}, {"a": "12"}, {"a": "12", "b": ""},
                                   *({"a": text, "b": "12"} for text in ("12", "", "345", "34", "3")), {"b": "3"}, {}])

    def test_a_kill_falls_after_each_commit(self):
        self.assert_states(DATABASE, [list(range(1, last + 1)) for last in (0, 0, 2, 3, 5, 6, 7, 0)])

    def test_nothing_happens_after_the_stop(self):
        self.write("reader.py", READER)
        self.write("main.py", """
import asyncio, mmap, socket, threading, time
async def main():
    with socket.create_connection(("reader-0", 80)) as link, open("a", "w+b", 0) as file:
        file.write(b"1")
        mapped = mmap.mmap(file.fileno(), 1)
        link.sendall(b"before")
        file.write(b"2")
        mapped[0] = ord("9")
        link.sendall(b"after")
        threading.Thread(target=print, args=["thread"]).start()
    while True:
        try:
            return open("a", "w")
        except BaseException:
            pass
print(open("a").read()) if time.monotonic() else asyncio.run(main())
""")
        self.scenario(group("reader", "reader.py"), group("node", "main.py"), more=faults(kill(3)))
        self.assertEqual({"reader[0]": ["['before']"], "node[0]": ["12"]}, self.output())

    def test_writes_count_across_lives(self):
        self.application("""
            with open("a", "ab", 0) as file:
                for digit in b"123":
                    file.write(bytes([digit]))
            print(open("a").read())
            """, more=faults(kill(2), kill(4, behaviour="power_failure") | {"keeps": "all"}))
        self.assertEqual({"node[0]": ["112123"]}, self.output())

    def test_segments_have_the_given_size_within_the_period(self):
        self.write("reader.py", READER)
        self.write("main.py", "import socket, time\nlink = socket.create_connection(('reader-0', 80))\n"
                   "for _ in range(3):\n    link.sendall(b'abcde')\n    time.sleep(1)")
        self.scenario(group("reader", "reader.py"), group("node", "main.py"),
                      more=faults({"behaviour": "small_segments", "agents": "node", "bytes": 2, "from": "1s", "until": "2s"}))
        self.assertEqual([str(["abcde", "ab", "cd", "e", "abcde"])], self.output()["reader[0]"])

    @in_both_sizes
    def test_each_bug_fails_and_its_twin_passes(self):
        shutil.copytree(PROJECT / "tests/campaigns/bugs/applications", self.folder, dirs_exist_ok=True)
        for name, fault, explanation in sample((
                ("two_commits", kill(4, "server"), "shop_server.py:18 (commit shop.db) and before shop_server.py:20 (commit"),
                ("rewritten_file", kill(3, "server"), "shop_server.py:29 (truncate names.txt) and before shop_server.py:30 (write"),
                ("short_read", {"behaviour": "small_segments", "agents": "server"}, "a reply is incomplete")), 3):
            for suffix, code in (("_fixed", OK), ("", CHECK_FAILED)):
                self.write("run.yaml", (self.folder / f"{name}{suffix}.yaml").read_text() + faults(fault))
                done = self.expect(code, self.conclave("run", "run.yaml", "--strict", "--trace", "--out", name + suffix))
            self.assertIn(explanation, unwrapped(done.stdout))
        self.expect(OK, self.conclave("report", "two_commits", "-o", "why.svg"))
        self.assertRegex((self.folder / "why.svg").read_text(), "(?s)shop_server.py:18.*shop_server.py:20")


if __name__ == "__main__":
    unittest.main()
