"""A power failure undoes the writes of an application that no sync has covered, and a sync takes the time of its disk."""

import json
import mmap
import textwrap
import unittest

from application_support import ApplicationTest, group
from support import CHECK_FAILED, OK, USAGE

# The first life runs the body. A later one prints the files.
PROGRAM = """\
import ctypes, mmap, os, pathlib, shutil, sqlite3, time
def write(name, text, mode="a", syncs=False):
    with open(name, mode) as file:
        file.write(text)
        file.flush()
        if syncs:
            os.fsync(file)
if time.monotonic():
    print({{each.name: each.read_text() for each in sorted(pathlib.Path().iterdir())}})
else:
{body}
time.sleep(5)
"""


def program(body):
    return PROGRAM.format(body=textwrap.indent(textwrap.dedent(body), "    "))


def stop(behaviour="power_failure", agents="node", **options):
    beginning = {} if "after_write" in options else {"at": "1s"}
    return {"behaviour": behaviour, "agents": agents, "lasts": "1s"} | beginning | options


class PowerFailures(ApplicationTest):
    def files_after(self, body, *faults, count=1, more=""):
        """What each agent finds in its last life."""
        self.application(program(body), count=count, more=f"faults: {json.dumps(faults)}\n{more}")
        return [lines[-1] for _, lines in sorted(self.output().items())]

    def assert_found(self, states, *arguments, **options):
        self.assertEqual(list(map(str, states)), self.files_after(*arguments, count=len(states), **options))

    def test_each_file_returns_to_its_own_last_sync_plus_the_kept_writes(self):
        body = """
            write("a", "1", syncs=True)
            write("a", "2")
            write("b", "x", syncs=True)
            write("b", "y", "w")
            write("a", "3", "r+")
            """
        states = [{"a": a, "b": b} for a, b in (("1", "x"), ("12", "x"), ("12", ""), ("12", "y"), ("32", "y"))]
        self.assert_found(states, body, *(stop(agents=f"node[{keeps}]", keeps=keeps) for keeps in range(5)))

    def test_the_default_keeps_a_random_prefix(self):
        found = self.files_after("write('a', '1'); write('a', '2')", stop(), count=12)
        self.assertEqual({str({"a": text}) for text in ("", "1", "12")}, set(found))

    def test_a_renamed_file_needs_a_sync(self):
        self.assert_found([{"safe": "new", "unsafe": ""}], """
            for name in ("safe", "unsafe"):
                write(name, "old", syncs=True)
                write("next", "new", syncs=name == "safe")
                os.replace("next", name)
            """, stop(keeps=0))

    def test_the_other_ways_to_write_and_to_sync(self):
        self.assert_found([{"all": "1234", "copy": "", "direct": "5"}], """
            write("all", "1234")
            os.sync()
            os.write(os.open("direct", os.O_WRONLY | os.O_CREAT | os.O_DSYNC), b"5")
            shutil.copyfile("all", "copy")
            os.pwrite(os.open("all", os.O_WRONLY), b"xyz", 2)
            os.truncate("all", 1)
            open("all", "r+").truncate(9)
            """, stop(keeps=0))

    def test_a_kill_loses_nothing_but_syncs_nothing(self):
        self.assert_found([{"a": "1"}, {"a": ""}], "write('a', '1')", stop("process_kill"),
                          stop(agents="node[1]", at="3s", keeps=0))

    def test_a_sync_after_the_stop_does_not_count(self):
        self.assert_found([{"a": ""}], "write('a', '1', syncs=True)", stop(after_write=2, keeps=0))

    def test_an_outage_of_the_host_is_a_power_failure(self):
        outages = [{"host": f"host-{number}", "at": "1s", "until": "2s"} for number in range(4)]
        self.assertIn(str({"a": ""}), self.files_after("write('a', '1')", count=8, more=f"outages: {json.dumps(outages)}"))

    def test_compiled_code_keeps_only_what_it_has_synced(self):
        body = """
            libc = ctypes.CDLL(None)
            file = libc.creat(b"compiled", 0o600)
            libc.write(file, b"1", 1), libc.fsync(file), libc.write(file, b"2", 1)
            write("mapped", "ab", syncs=True)
            view = mmap.mmap(os.open("mapped", os.O_RDWR), 2)
            view[0] = ord("A")
            view.flush()
            view[1] = ord("B")
            """
        states = [{"compiled": "1", "mapped": "Ab"}, {"compiled": "12", "mapped": "Ab"}, {"compiled": "12", "mapped": "AB"}]
        self.assert_found(states, body, *(stop(agents=f"node[{keeps}]", keeps=keeps) for keeps in range(3)))

    def test_a_partial_flush_syncs_only_its_pages(self):
        page = mmap.PAGESIZE
        self.assert_found([{"a": "a" * page + "B".ljust(page, "a") + "a" * page}], """
            write("a", "a" * 3 * mmap.PAGESIZE, syncs=True)
            write("a", "lost", "r+")
            view = mmap.mmap(os.open("a", os.O_RDWR), 2 * mmap.PAGESIZE, offset=mmap.PAGESIZE)
            view[::mmap.PAGESIZE] = b"BC"
            view.flush(0, 1)
            view[0] = ord("X")
            """, stop(keeps=0))

    def test_a_new_file_does_not_get_the_synced_content_of_a_removed_one(self):
        self.assert_found([{"new": ""}], """
            write("old", "1", syncs=True)
            libc = ctypes.CDLL(None)
            libc.unlink(b"old"), libc.write(libc.creat(b"new", 0o600), b"2", 1)
            """, stop(keeps=0))

    def test_a_mapped_file_keeps_its_synced_content_across_a_kill(self):
        self.assert_found([{"a": "1"}], """
            write("a", "1", syncs=True)
            view = mmap.mmap(os.open("a", os.O_RDWR), 1)
            view[0] = ord("2")
            """, stop("process_kill"), stop(at="3s", keeps=0))

    def test_initial_content_counts_as_synced(self):
        self.write("data/a", "given")
        self.write("data/b", "given")
        self.application(program("ctypes.CDLL(None).truncate(b'a', 0); os.rename('b', 'c'); write('c', '+')"),
                         options="folder: data", more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertEqual({"node[0]": [str({"a": "given", "c": "given"})]}, self.output())

    def test_a_run_is_refused_if_syncs_cannot_be_seen(self):
        body = "libc = ctypes.CDLL(None); libc.write(libc.open(b'a', os.O_WRONLY | os.O_CREAT | os.O_DSYNC, 0o600), b'1', 1)"
        self.application(program(body), more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertIn("O_DSYNC", self.expect(USAGE, self.conclave("run", "run.yaml")).stderr)

    def test_a_run_is_refused_if_compiled_code_syncs_through_the_flags_of_a_write(self):
        self.application(program("""
            data = ctypes.create_string_buffer(b"1")
            vector = (ctypes.c_size_t * 2)(ctypes.addressof(data), 1)
            ctypes.CDLL(None).pwritev2(os.open("a", os.O_WRONLY | os.O_CREAT), vector, 1, ctypes.c_long(0), os.RWF_DSYNC)
            """), more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertIn("O_DSYNC", self.expect(USAGE, self.conclave("run", "run.yaml")).stderr)

    def test_sqlite_loses_the_commits_that_it_has_not_synced(self):
        cases = {"synchronous = OFF;": [0], "journal_mode = WAL;": [0, 1, 2], "synchronous = NORMAL;": [0, 1, 2],
                 "journal_mode = WAL; PRAGMA synchronous = NORMAL;": [0, 1]}
        self.application(f"""
            import socket, sqlite3, time
            db = sqlite3.connect("db", isolation_level=None)
            if not time.monotonic():
                pragma = {list(cases)}[int(socket.gethostname()[-1])]
                db.executescript(f"CREATE TABLE t (n); INSERT INTO t VALUES (0); PRAGMA {{pragma}} INSERT INTO t VALUES (1)")
                db.execute("PRAGMA wal_checkpoint").fetchall()
                db.execute("INSERT INTO t VALUES (2)")
                time.sleep(5)
            print([n for n, in db.execute("SELECT n FROM t")], *db.execute("PRAGMA integrity_check").fetchone())
            """, count=len(cases), more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertEqual([[f"{rows} ok"] for rows in cases.values()], [lines for _, lines in sorted(self.output().items())])

    def test_the_flags_of_one_write_can_sync_it(self):
        self.assertEqual([str({"a": "12"})], self.files_after("""
            file = os.open("a", os.O_WRONLY | os.O_CREAT)
            os.pwritev(file, [b"1"], 0, os.RWF_DSYNC)
            os.pwritev(file, [b"2"], 0, os.RWF_SYNC | os.RWF_APPEND)
            os.pwritev(file, [b"3"], 2)
            """, stop(keeps=0)))

    def test_an_attached_database_has_its_own_syncs(self):
        cases = {("main", "synchronous = OFF"): 0, (":memory:", "synchronous = OFF"): 0, ("main", "synchronous = FULL"): 1,
                 ("main", "journal_mode = WAL; PRAGMA shop.synchronous = NORMAL"): 0}
        self.application(f"""
            import socket, sqlite3, time
            main, pragma = {list(cases)}[int(socket.gethostname()[-1])]
            db = sqlite3.connect(main, isolation_level=None)
            db.execute("ATTACH 'shop' AS shop")
            if not time.monotonic():
                db.executescript(f"CREATE TABLE shop.t (n); PRAGMA shop.{{pragma}}; INSERT INTO t VALUES (1); CREATE TABLE u (n)")
                time.sleep(5)
            print(*db.execute("SELECT count(*) FROM t").fetchone())
            """, count=len(cases), more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertEqual([[str(rows)] for rows in cases.values()], [lines for _, lines in sorted(self.output().items())])

    def test_the_commits_of_sqlite_are_kept(self):
        self.application("""
            import sqlite3, time
            with sqlite3.connect("db") as db:
                db.execute("CREATE TABLE IF NOT EXISTS t (n)")
                db.execute("INSERT INTO t VALUES (1)")
            print(*db.execute("SELECT count(*) FROM t").fetchone())
            time.sleep(5)
            """, more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertEqual({"node[0]": ["1", "2"]}, self.output())


class Searches(ApplicationTest):
    def search(self, sync, code, *options):
        self.write("server.py", textwrap.dedent(f"""
            import contextlib, os, socket
            listener = socket.create_server(("", 80))
            while True:
                with contextlib.suppress(OSError), listener.accept()[0] as link, open("visits", "ab", 0) as file:
                    file.write(b"x")
                    {sync}
                    link.send(bytes([file.tell()]))
            """))
        self.write("client.py", textwrap.dedent("""
            import contextlib, socket, time
            counts = []
            for _ in range(2):
                time.sleep(1)
                with contextlib.suppress(OSError), socket.create_connection(("server-0", 80), timeout=1) as link:
                    counts += link.recv(1)
            assert len(set(counts)) == len(counts), "an acknowledged visit is lost"
            """))
        self.scenario(group("server", "server.py"), group("client", "client.py"))
        done = self.conclave("explore", "run.yaml", "--schedules=20", "--jobs=1", "--json", *options)
        return json.loads(self.expect(code, done).stdout)

    def test_a_search_finds_a_missing_sync(self):
        (fault,) = self.search("", CHECK_FAILED)["found"]["faults"]
        self.assertIn("power_failure", str(fault))
        self.assertGreater(self.search("os.fsync(file)", OK)["tried"]["disk_faults"], 0)

    def test_an_option_leaves_the_power_failures_out(self):
        self.assertEqual("--without", self.search("", OK, "--without=disk_faults")["not_tried"]["disk_faults"])


class SyncTimes(ApplicationTest):
    def times(self, disk="", *faults):
        """The time after a sync of 1 MB, after a commit, and after a commit without a sync."""
        self.write("main.py", textwrap.dedent("""
            import os, sqlite3, time
            with open("a", "wb", 0) as file:
                file.write(bytes(1_000_000))
                os.fsync(file.fileno())
            print(f"{time.monotonic():.2f}")
            for level in ("FULL", "OFF"):
                sqlite3.connect("db").executescript(f"PRAGMA synchronous = {level}; CREATE TABLE in_{level} (n)")
                print(f"{time.monotonic():.2f}")
            """))
        self.scenario(group("node", "main.py").replace("count:", f"{disk} count:"), more=f"faults: {json.dumps(faults)}")
        return self.output()["node[0]"]

    def test_without_a_disk_a_sync_takes_no_time(self):
        self.assertEqual(["0.00"] * 3, self.times())

    def test_a_sync_takes_the_time_of_the_disk(self):
        self.assertEqual(["1.10", "1.20", "1.20"], self.times("disk: { sync: 100ms, bandwidth: 8Mbps },"))
        self.assertEqual(["application_files"], list(self.advice))

    def test_the_figures_of_the_disk_have_the_syncs(self):
        self.times("disk: { sync: 100ms, bandwidth: 8Mbps },")
        disk = self.run_json("run.yaml", "--no-trace")["metrics"]["disk"]
        self.assertEqual((2, 600_000_000, "node[0]"), (disk["syncs"], disk["sync_ns"]["mean"], disk["busiest"]))

    def test_a_stalled_disk_blocks_a_sync(self):
        self.assertEqual(["2.00"] * 3, self.times("", {"behaviour": "disk_stall", "agents": "node", "at": "0s", "lasts": "2s"}))

    def test_a_sync_that_the_power_failure_interrupts_is_lost(self):
        self.write("main.py", program("write('a', '1', syncs=True); write('a', '2', syncs=True)"))
        self.scenario(group("node", "main.py").replace("count:", "disk: { sync: 600ms }, count:"),
                      more=f"faults: {json.dumps([stop(keeps=0)])}")
        self.assertEqual({"node[0]": [str({"a": "1"})]}, self.output())


if __name__ == "__main__":
    unittest.main()
