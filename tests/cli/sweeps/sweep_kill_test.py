"""conclave sweep run, killed at any moment: nothing is lost, nothing is done twice, no process stays."""

import os
import pathlib
import shutil
import signal
import sqlite3
import subprocess
import time
import unittest

from sizes import count, in_both_sizes
from support import ENDLESS, INTERRUPTED, PROGRAM, TIME_LIMIT_S, USAGE, clean_environment, end, wait_until
from sweep_support import SWEEP, Sweeps


def is_alive(pid):
    try:
        return " Z " not in pathlib.Path(f"/proc/{pid}/stat").read_text()  # not a dead one that nobody has asked for
    except OSError:
        return False


def children(pid):
    listed = subprocess.run(["ps", "-o", "pid=", "--ppid", str(pid)], capture_output=True, text=True)
    return [int(child) for child in listed.stdout.split()]


def runs_of(sweep):
    return [run for server in children(sweep.pid) for run in children(server)]


class Kill(Sweeps):
    def start(self, *arguments, environment=None, **options):
        run = subprocess.Popen([PROGRAM, "sweep", "run", "sweep.yaml", *arguments], cwd=self.folder,
                               env=clean_environment(environment), stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                               start_new_session=True, **options)
        self.addCleanup(end, run)
        return run

    def stored(self, database):
        try:
            with sqlite3.connect(f"file:{database}?mode=ro", uri=True) as connection:
                return connection.execute("SELECT count(*) FROM runs").fetchone()[0]
        except sqlite3.Error:
            return 0

    @in_both_sizes
    def test_at_any_moment_loses_nothing_and_does_nothing_twice(self):
        runs = count(260, 600)
        self.write("sweep.yaml", SWEEP.replace("repetitions: 3", f"repetitions: {runs // 4}"))
        database = self.folder / "killed.sqlite"
        kills, done = 0, 0
        for wanted in count((0, 1, 50), (0, 1, 50, 110, 200, 330, 400)):
            run = self.start("--db", "killed.sqlite", "--jobs", "3")
            wait_until(lambda: run.poll() is not None or self.stored(database) >= wanted, f"{wanted} runs")
            run.send_signal(signal.SIGKILL)
            run.wait()
            kills += run.returncode == -signal.SIGKILL
            now = self.stored(database)
            self.assertGreaterEqual(now, done, "runs are lost")
            done = now
        self.assertGreaterEqual(kills, count(2, 5))
        self.assertLess(done, runs, "it was killed too late to show anything")
        result = self.run_sweep("--db", "killed.sqlite")
        self.assertIn(f": {runs - done} run", result.stdout)
        self.assertIn(f"{done} reused", result.stdout)
        with sqlite3.connect(database) as connection:
            self.assertEqual([("ok",)], connection.execute("PRAGMA integrity_check").fetchall())
            self.assertEqual(runs, connection.execute("SELECT count(DISTINCT key) FROM runs").fetchone()[0])
        self.run_sweep("--db", "whole.sqlite")
        self.assertEqual(self.export("whole.sqlite"), self.export("killed.sqlite"))

    def test_leaves_no_run_behind(self):
        self.write("tiny.yaml", ENDLESS)
        run = self.start("--jobs", "2")
        wait_until(lambda: len(runs_of(run)) == 2, "two runs")
        pids = children(run.pid) + runs_of(run)
        run.kill()
        run.wait()
        wait_until(lambda: not any(is_alive(pid) for pid in pids), "its runs to end with it")

    def test_of_what_starts_its_runs_ends_it_with_a_reason(self):
        self.write("tiny.yaml", ENDLESS)
        run = self.start("--jobs", "2")
        wait_until(lambda: len(runs_of(run)) == 2, "two runs")
        pids = runs_of(run)
        os.kill(children(run.pid)[0], signal.SIGKILL)
        _, errors = run.communicate(timeout=TIME_LIMIT_S)
        self.assertEqual(3, run.returncode)
        self.assertIn(b"a process that starts the runs has been killed", errors)
        wait_until(lambda: not any(is_alive(pid) for pid in pids), "its runs to end with it")

    def test_of_what_starts_its_runs_by_sigint_is_an_interruption(self):
        self.write("tiny.yaml", ENDLESS)
        run = self.start("--jobs", "1")
        wait_until(lambda: runs_of(run), "a run")
        os.kill(children(run.pid)[0], signal.SIGINT)
        output, errors = run.communicate(timeout=TIME_LIMIT_S)
        self.assertEqual((INTERRUPTED, b""), (run.returncode, errors))
        self.assertIn(b"run it again to go on", output)
        self.assertEqual(0, self.status()["runs"])

    def start_with_endless_run(self, *arguments, **options):
        """Returns the sweep once the run before the endless one is stored. Two more follow it."""
        self.write("tiny.yaml", ENDLESS + "crypto: { signatures: modelled }\n")
        self.write("sweep.yaml", "scenario: tiny.yaml\nparameters: [grid: { stop_at: [10ms, 2000h, 20ms, 30ms] }]\n")
        run = self.start("--jobs", "1", *arguments, **options)
        wait_until(lambda: self.stored(self.folder / "results/sweep.sqlite") == 1 and runs_of(run), "the endless run")
        return run

    def test_leaves_a_database_that_is_complete_by_itself(self):
        run = self.start_with_endless_run()
        time.sleep(0.5)  # the run that was just committed reaches the file
        run.kill()
        run.wait()
        shutil.copy(self.folder / "results/sweep.sqlite", self.folder / "copy.sqlite")
        self.assertEqual({"ok": 1}, self.status("copy.sqlite")["by_status"])
        self.assertIn("copy.sqlite-wal", self.conclave("sweep", "status", "copy.sqlite").stderr)
        self.assertEqual("", self.conclave("sweep", "status", "results/sweep.sqlite").stderr)

        self.run_sweep("--where", "stop_at < 1s")
        self.assertEqual(["sweep.sqlite"], self.files(self.folder / "results"))

    def test_before_the_first_commit_reaches_the_file_is_reported_with_the_missing_log(self):
        connection = sqlite3.connect(self.folder / "early.sqlite")
        self.addCleanup(connection.close)
        connection.executescript("PRAGMA journal_mode=WAL; CREATE TABLE meta (name)")
        shutil.copy(self.folder / "early.sqlite", self.folder / "copy.sqlite")
        self.assertIn("copy.sqlite-wal", self.expect(USAGE, self.conclave("sweep", "status", "copy.sqlite")).stderr)

    def test_of_a_worker_loses_only_its_run_which_a_used_worker_repeats(self):
        for variable, kills in (("", 2), ("1", 1)):
            shutil.rmtree(self.folder / "results", ignore_errors=True)
            run = self.start_with_endless_run(environment={"CONCLAVE_PROCESS_PER_RUN": variable})
            killed = set()
            for _ in range(kills):
                wait_until(lambda: run.poll() is not None or set(runs_of(run)) - killed, "another worker")
                self.assertIsNone(run.poll(), "the runs did not share a worker")
                (worker,) = runs_of(run)
                killed.add(worker)
                os.kill(worker, signal.SIGKILL)
            run.communicate(timeout=TIME_LIMIT_S)
            self.assertEqual(["ok", "crashed", "ok", "ok"], [row["status"] for row in self.rows("--wide")])

    def test_of_a_worker_by_a_request_to_end_stores_nothing_for_its_run(self):
        for request in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            shutil.rmtree(self.folder / "results", ignore_errors=True)
            run = self.start_with_endless_run(environment={"CONCLAVE_PROCESS_PER_RUN": "1"})
            time.sleep(0.2)  # it has given up the handlers of its parent
            os.kill(runs_of(run)[0], request)
            output, _ = run.communicate(timeout=TIME_LIMIT_S)
            self.assertEqual(INTERRUPTED, run.returncode)
            self.assertIn(b"a signal ended 1 run", output)
            self.assertEqual({"ok": 3}, self.status()["by_status"])

    def test_of_a_shard_just_after_a_run_has_failed_stores_nothing_for_that_run(self):
        self.write("tiny.yaml", ENDLESS)
        run = self.start("--shard", "1/1", "--jobs", "1")
        wait_until(lambda: runs_of(run), "a run")
        (first,) = runs_of(run)
        os.kill(first, signal.SIGKILL)
        wait_until(lambda: set(runs_of(run)) - {first}, "the next run")
        run.terminate()
        run.communicate(timeout=TIME_LIMIT_S)
        (journal,) = self.folder.glob("results/.*.partial")
        self.assertEqual(1, len(journal.read_text().splitlines()))

    def test_by_a_reader_on_a_network_file_system_does_not_happen(self):
        self.write("nfs.c", "#include <sys/statfs.h>\n"
                            "int statfs(const char* path, struct statfs* status) { status->f_type = 0x6969; return 0; }\n")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", "nfs.so", "nfs.c"], cwd=self.folder, check=True)
        on_nfs = {"LD_PRELOAD": str(self.folder / "nfs.so")}
        self.run_sweep("--where", "count = 4", environment=on_nfs)
        reader = sqlite3.connect(self.folder / "results/sweep.sqlite")
        self.addCleanup(reader.close)
        reader.executescript("BEGIN; SELECT count(*) FROM runs")

        interrupted = self.start(environment=on_nfs)
        self.assertIn(b"waiting for another process to finish reading", interrupted.stderr.readline())
        interrupted.terminate()
        self.assertEqual(INTERRUPTED, interrupted.wait(TIME_LIMIT_S))

        run = self.start(environment=on_nfs)
        self.assertIn(b"waiting", run.stderr.readline())
        self.assertEqual(6, self.status()["runs"], "the writer keeps other readers out")
        reader.rollback()
        self.assertEqual((0, b""), (run.wait(TIME_LIMIT_S), run.stderr.read()))
        self.assertEqual(12, self.status()["runs"])

    def test_of_the_database_is_an_error_and_its_runs_are_saved(self):
        database = self.folder / "results/sweep.sqlite"
        for remove in (lambda: shutil.rmtree(database.parent), database.unlink,
                       lambda: self.write("other", "not ours").replace(database)):
            shutil.rmtree(database.parent, ignore_errors=True)
            run = self.start_with_endless_run()
            remove()
            _, errors = run.communicate(timeout=TIME_LIMIT_S)
            self.assertEqual(USAGE, run.returncode)
            self.assertIn(b"saved in results/sweep.recovered.sqlite", errors)
            self.assertEqual({"ok": 1}, self.status("results/sweep.recovered.sqlite")["by_status"])
        self.assertEqual("not ours", database.read_text())
        resumed = self.run_sweep("--db", "results/sweep.recovered.sqlite", "--where", "stop_at < 1s")
        self.assertRegex(resumed.stdout, "2 runs done.* 1 reused")

    def test_on_one_core_has_one_run_at_a_time(self):
        self.write("tiny.yaml", ENDLESS)
        run = self.start(preexec_fn=lambda: os.sched_setaffinity(0, {min(os.sched_getaffinity(0))}))
        wait_until(lambda: runs_of(run), "a run")
        time.sleep(0.3)  # others would begin
        self.assertEqual(1, len(runs_of(run)))

    def test_by_ctrl_c_says_how_to_go_on(self):
        self.write("tiny.yaml", ENDLESS)
        run = self.start("--jobs", "2")
        wait_until(lambda: len(runs_of(run)) == 2, "two runs")
        time.sleep(0.2)  # they begin to simulate
        os.killpg(run.pid, signal.SIGINT)  # as a terminal does: its runs hear it, too
        output, _ = run.communicate(timeout=TIME_LIMIT_S)
        self.assertEqual(INTERRUPTED, run.returncode)
        self.assertIn(b"run it again to go on", output)
        self.assertEqual(0, self.status()["runs"], "a run that was interrupted has no result")


if __name__ == "__main__":
    unittest.main()
