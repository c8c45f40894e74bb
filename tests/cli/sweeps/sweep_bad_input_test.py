"""conclave sweep: files, databases and disks that are not as they should be."""

import sqlite3
import subprocess
import unittest

from support import ENDLESS, PROGRAM, USAGE, clean_environment, end, limit_files, obey_permissions, wait_until
from sweep_support import SWEEP, TINY, Sweeps


class BadInput(Sweeps):
    def refuse(self, *messages, arguments=(), **options):
        result = self.run_sweep(*arguments, code=USAGE, **options)
        for message in messages:
            self.assertIn(message, result.stderr)
        self.assertEqual("", result.stdout)

    def test_unknown_path(self):
        self.write("sweep.yaml", SWEEP.replace("star.latency", "star.latencyy"))
        self.refuse("sweep.yaml:4:13: error: `platform.star.latencyy=500us`: unknown key `latencyy`",
                    "did you mean `latency`?")
        self.write("sweep.yaml", SWEEP.replace("agents.replica.count", "agents.replicas.count"))
        self.refuse("sweep.yaml:3:12: error: `agents.replicas.count=4`: unknown group `replicas`",
                    "did you mean `replica`?")
        self.assertFalse((self.folder / "results").exists())

    def test_missing_scenario(self):
        (self.folder / "tiny.yaml").unlink()
        self.refuse("the scenario tiny.yaml is no file")

    def test_broken_scenario(self):
        self.write("tiny.yaml", TINY.replace("stop_at: 10s", "stop_at: 10"))
        self.refuse("tiny.yaml:7:10: error: `10` lacks its unit")

    def test_empty_grid(self):
        self.write("sweep.yaml", SWEEP.replace("[500us, 1ms]", "[]"))
        self.refuse("sweep.yaml:4:36: error: an empty list")

    def test_very_many_runs(self):
        self.write("sweep.yaml", SWEEP.replace("repetitions: 3", "repetitions: 5000"))
        self.refuse("this sweep has 20000 runs (4 points, of 5000 repetitions each)", "--confirm 20000")
        self.refuse("--confirm 20000", arguments=["--confirm", 19999])
        self.assertFalse((self.folder / "results").exists())
        result = self.conclave("sweep", "run", "sweep.yaml", "--confirm", 20000, "--db", "/proc/none/x.sqlite")
        self.assertNotIn("--confirm", result.stderr)  # it got beyond that

    def test_database_of_another_schema(self):
        self.run_sweep()
        before = self.export()
        with sqlite3.connect(self.folder / "results/sweep.sqlite") as connection:
            connection.execute("PRAGMA user_version=7")
        for command in (["run", "sweep.yaml"], ["status", "sweep.yaml"], ["export", "sweep.yaml"]):
            result = self.expect(USAGE, self.conclave("sweep", *command))
            self.assertIn("has schema 7, and this program knows schema 1 only", result.stderr)
        with sqlite3.connect(self.folder / "results/sweep.sqlite") as connection:
            connection.execute("PRAGMA user_version=1")
        self.assertEqual(before, self.export())

    def test_database_of_something_else(self):
        with sqlite3.connect(self.folder / "music.sqlite") as connection:
            connection.execute("CREATE TABLE songs (title TEXT)")
        self.refuse("music.sqlite: this is not a database of sweeps", arguments=["--db", "music.sqlite"])
        self.write("text.sqlite", "precious " * 1000)
        self.refuse("text.sqlite", "not a database", arguments=["--db", "text.sqlite"])
        self.assertEqual("precious " * 1000, (self.folder / "text.sqlite").read_text())

    def test_damaged_database(self):
        self.run_sweep()
        database = self.folder / "results/sweep.sqlite"
        damaged = database.read_bytes()[:20_000]
        database.write_bytes(damaged)
        self.refuse("the database is damaged")
        self.assertEqual(damaged, database.read_bytes())

    def test_no_database(self):
        result = self.expect(USAGE, self.conclave("sweep", "export", "nowhere.sqlite"))
        self.assertIn("nowhere.sqlite: there is no such database", result.stderr)

    def test_folder_that_cannot_be_written(self):
        home = self.folder / "home"
        home.mkdir(mode=0o555)
        self.refuse("home/x.sqlite: cannot write there: Permission denied", arguments=["--db", "home/x.sqlite"],
                    preexec_fn=obey_permissions)

    def test_database_that_cannot_be_written(self):
        self.run_sweep()
        before = self.export()
        (self.folder / "results/sweep.sqlite").chmod(0o444)
        self.refuse("cannot write to the database: Permission denied", preexec_fn=obey_permissions)
        self.assertEqual(before, self.export())

    def test_full_disk(self):
        self.write("sweep.yaml", SWEEP.replace("repetitions: 3", "repetitions: 20"))
        result = self.run_sweep(code=USAGE, preexec_fn=limit_files(250_000))
        self.assertIn("is the disk full?", result.stderr)
        there = self.status()["runs"]
        self.assertGreater(there, 0)
        self.assertLess(there, 80)
        result = self.run_sweep()
        self.assertIn(f": {80 - there} run", result.stdout)
        self.run_sweep("--db", "fresh.sqlite")
        self.assertEqual(self.export("fresh.sqlite"), self.export())

    def test_file_system_without_locks(self):
        """As Lustre is mounted by default."""
        self.write("no_locks.c", "#include <errno.h>\nint fcntl(int file, int command) { errno = ENOSYS; return -1; }\n")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", "no_locks.so", "no_locks.c"], cwd=self.folder, check=True)
        self.refuse("files cannot be locked there (Function not implemented)", "with --db",
                    environment={"LD_PRELOAD": str(self.folder / "no_locks.so")})

    def test_two_processes_on_one_database(self):
        self.write("tiny.yaml", ENDLESS)
        first = subprocess.Popen([PROGRAM, "sweep", "run", "sweep.yaml"], cwd=self.folder, env=clean_environment(),
                                 stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, first)
        wait_until(lambda: (self.folder / "results/sweep.sqlite-wal").exists(), "the first process")
        self.refuse(f"another process, number {first.pid} is writing to this database")
        self.assertEqual(0, self.status()["runs"])  # reading is allowed


if __name__ == "__main__":
    unittest.main()
