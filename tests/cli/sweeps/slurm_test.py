"""conclave sweep submit: a sweep on a real Slurm, and what becomes of it when a node dies."""

import json
import pathlib
import re
import subprocess
import sys
import unittest

from sizes import only_in_full
from slurm_cluster import Cluster, missing_programs
from support import ENDLESS, OK, PROGRAM, USAGE, clean_environment, wait_until
from sweep_support import TINY, Sweeps

# Twelve points of a run that takes a moment, so that a node can die under them.
SWEEP = """\
scenario: busy.yaml
parameters: [ { grid: { platform.star.latency: { range: 1ms..12ms, step: 1ms } } } ]
repetitions: 2
metrics: [ metrics.messages_sent ]
"""
BUSY = TINY.replace("requests: 1, every: 100ms", "requests: 8000, every: 1ms")


SKIPPED = 77  # tests/cli/CMakeLists.txt


class OnSlurm(Sweeps):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = Cluster()
        cls.addClassCleanup(cls.cluster.stop)

    def setUp(self):
        super().setUp()
        self.write("busy.yaml", BUSY)
        self.write("sweep.yaml", SWEEP)

    def sweep_command(self, *arguments, code=OK):
        return self.expect(code, self.conclave("sweep", *arguments, environment=self.cluster.environment)).stdout

    def parts(self):
        return json.loads(self.sweep_command("status", "sweep.yaml", "--json"))["parts"]

    def wait_for_the_end(self):
        wait_until(lambda: not self.cluster.jobs(), "the jobs to end")

    def kill_busy_node(self):
        wait_until(lambda: any(".partial" in name for name in self.files()) and
                   self.cluster.ask("squeue", "--noheader", "--states=R", "--nodelist=n1"), "a part on the first node")
        self.cluster.kill_node("n1")
        self.addCleanup(self.cluster.revive_node, "n1")

    def expect_every_point_once(self):
        self.run_sweep("--db", "here.sqlite")
        self.assertEqual(24, len(self.rows()))
        self.assertEqual(self.export("here.sqlite"), self.export())

    def test_finds_every_point_once_though_a_node_dies(self):
        said = self.sweep_command("submit", "sweep.yaml", "--jobs", 6, "--", "--time=10", "--mem=100")
        self.assertIn("submitted 6 of 6 parts", said)
        self.kill_busy_node()
        # Slurm starts again what has lost its node, but only after two minutes.
        wait_until(lambda: "(BeginTime)" in self.cluster.ask("squeue", "--array", "--format=%r (%r)") or
                   not self.cluster.jobs(), "the parts of the dead node")
        for job, state in self.cluster.jobs():
            if state == "PENDING" and "_" in job:
                self.cluster.ask("scontrol", "update", f"jobid={job}", "starttime=now")
        self.wait_for_the_end()
        self.assertEqual({"count": 6, "done": 6, "running": 0, "waiting": 0, "lost": []}, self.parts())
        self.expect_every_point_once()
        self.assertIn("nothing is missing", self.sweep_command("submit", "sweep.yaml"))

    @only_in_full
    def test_does_only_what_is_lost_again(self):
        self.sweep_command("submit", "sweep.yaml", "--jobs", 6, "--", "--no-requeue")
        self.kill_busy_node()
        self.wait_for_the_end()
        lost = self.parts()["lost"]
        self.assertTrue(lost and len(lost) < 6, lost)
        self.assertIn(f"{len(lost)} lost", self.sweep_command("status", "sweep.yaml"))
        self.assertIn(f"submitted {len(lost)} of 6 parts", self.sweep_command("submit", "sweep.yaml", "--retry"))
        self.wait_for_the_end()
        self.expect_every_point_once()

    def start_long_parts(self, *options):
        """Returns the ID of an array of three running tasks, each of which has stored a run and has several left."""
        job = re.search(r"as job (\d+)", self.sweep_command("submit", "sweep.yaml", "--jobs", 3, "--", *options))[1]
        wait_until(lambda: sum(each.read_bytes().count(b"\n") > 1 for each in self.folder.glob("results/*/.*.partial")) == 3,
                   "a run of each part")
        return job

    def test_cancelled_requeued_and_timed_out_tasks_give_the_local_export(self):
        # On a busy machine, Slurm needs more than a second to deliver a signal. No task may end before that.
        self.write("busy.yaml", BUSY.replace("8000", "16000").replace("stop_at: 10s", "stop_at: 80s"))
        job = self.start_long_parts("--time=10")

        # Slurm looks at time limits only every 30 s, so the third task is frozen until then.
        self.cluster.ask("scancel", "--signal=STOP", "--batch", f"{job}_3")
        self.cluster.ask("scancel", f"{job}_1")
        self.cluster.ask("scontrol", "requeue", f"{job}_2")
        self.cluster.ask("scontrol", "update", f"jobid={job}_3", "endtime=now+1")

        self.assertIn("part 2 waits, for Slurm's reason", self.wait_for_status("part 2 waits"))
        wait_until(lambda: (f"{job}_2", "PENDING") in self.cluster.jobs(), "the requeued task")
        self.cluster.ask("scontrol", "update", f"jobid={job}_2", "starttime=now")
        self.wait_for_the_end()
        self.assertEqual([1, 3], self.parts()["lost"])
        self.assertRegex(self.sweep_command("status", "sweep.yaml"),
                         rf"(?s)slurm-{job}_1.log\n[^\n]*CANCELLED AT.*slurm-{job}_3.log\n[^\n]*DUE TO TIME LIMIT")

        self.assertIn("submitted 2 of 3 parts", self.sweep_command("submit", "sweep.yaml"))
        self.wait_for_the_end()
        self.expect_every_point_once()

    def test_says_why_tasks_wait_and_refuses_an_option_that_they_cannot_get(self):
        self.write("busy.yaml", TINY)
        self.sweep_command("submit", "sweep.yaml", "--jobs", 2, "--", "--partition=short", "--time=2:00:00")
        self.wait_for_status("parts 1-2 wait, for Slurm's reason PartitionTimeLimit")
        self.sweep_command("submit", "sweep.yaml", "--", "--time=30", code=USAGE)
        self.sweep_command("cancel", "sweep.yaml")
        self.sweep_command("submit", "sweep.yaml", "--", "--time=30")
        self.wait_for_the_end()
        self.expect_every_point_once()

    def test_a_task_with_a_whole_node_uses_its_cpus(self):
        self.write("busy.yaml", ENDLESS)
        self.sweep_command("submit", "sweep.yaml", "--jobs", 1, "--", "--exclusive")
        self.addCleanup(self.wait_for_the_end)
        self.addCleanup(self.sweep_command, "cancel", "sweep.yaml")
        wait_until(lambda: any(".partial" in name for name in self.files()), "the task")
        (journal,) = self.folder.glob("results/sweep.parts/.*.partial")
        process = journal.name.split("-")[-2]
        self.assertIn("\0--jobs\x002\0", pathlib.Path(f"/proc/{process}/cmdline").read_text())

    def test_is_taken_back(self):
        self.write("busy.yaml", ENDLESS)
        self.sweep_command("submit", "sweep.yaml", "--jobs", 12)
        self.assertIn("6 running, 6 waiting", self.wait_for_status("6 running"))
        self.assertIn("jobs of this sweep in 12 parts have not ended",
                      self.conclave("sweep", "submit", "sweep.yaml", "--jobs", 3,
                                    environment=self.cluster.environment).stderr)
        self.assertIn("that is not being done", self.sweep_command("submit", "sweep.yaml"))
        self.assertIn("took back 12 parts", self.sweep_command("cancel", "sweep.yaml"))
        self.wait_for_the_end()
        self.assertIn("12 taken back", self.sweep_command("status", "sweep.yaml"))
        self.assertIn("no job", self.sweep_command("cancel", "sweep.yaml"))

    def wait_for_status(self, text):
        wait_until(lambda: text in self.sweep_command("status", "sweep.yaml"), text)
        return self.sweep_command("status", "sweep.yaml")

    @only_in_full
    def test_can_be_submitted_by_hand(self):
        commands = self.sweep_command("submit", "sweep.yaml", "--jobs", 3, "--dry-run")
        self.assertEqual([], self.cluster.jobs())
        subprocess.run(["sh", "-e", "-c", commands], cwd=self.folder, check=True, capture_output=True,
                       env=clean_environment(self.cluster.environment))
        self.wait_for_the_end()
        self.expect_every_point_once()

    @only_in_full
    def test_arrays_with_gaps_find_their_parts(self):
        job = f"exec {PROGRAM} sweep run sweep.yaml --shard auto --journals parts"
        said = subprocess.run(["sbatch", "--parsable", "--array=1,3,5,8%2", "--output=log.%a", f"--wrap={job}"],
                              cwd=self.folder, check=True, capture_output=True, text=True,
                              env=clean_environment(self.cluster.environment)).stdout
        self.assertRegex(said, r"^\d+$")
        self.wait_for_the_end()
        logs = {path.name: path.read_text() for path in self.folder.glob("log.*")}
        self.assertEqual(4, len(list((self.folder / "parts").glob("*.journal"))), logs)
        self.sweep_command("merge", "results/sweep.sqlite", "parts")
        self.expect_every_point_once()

    @only_in_full
    def test_an_edited_sweep_is_submitted_again_with_its_options(self):
        self.write("sweep.yaml", "scenario: busy.yaml\nrepetitions: 2\nmetrics: [ metrics.latency_ns.max ]\n")
        for latency, options in ((500, ("--jobs", 2, "--", "--time=7", "--mem=100")), (2000, ())):
            self.write("busy.yaml", TINY.replace("500us", f"{latency}us"))
            job = re.search(r"2 of 2 parts as job (\d+)", self.sweep_command("submit", "sweep.yaml", *options))[1]
            shown = self.cluster.ask("scontrol", "--oneliner", "show", "job", job)
            self.assertRegex(shown, "TimeLimit=00:07:00.*MinMemoryNode=100M")
            self.wait_for_the_end()
            self.assertEqual([2 * latency // 1000] * 2, [int(row["value"]) // 1_000_000 for row in self.rows()])
        self.assertEqual(2, self.status()["other_runs"])

    @only_in_full
    def test_more_parts_than_max_array_size_with_a_throttle(self):
        self.write("busy.yaml", TINY)
        said = self.sweep_command("submit", "sweep.yaml", "--jobs", 14, "--", "--array=%6")
        first = re.search(r"14 of 14 parts as jobs (\d+), \d+; job \d+ merges", said)[1]
        self.assertIn("ArrayTaskThrottle=6", self.cluster.ask("scontrol", "show", "job", first))
        self.wait_for_the_end()
        self.expect_every_point_once()

    def test_no_variable_hides_its_jobs(self):
        self.sweep_command("submit", "sweep.yaml", "--jobs", 3, "--", "--partition=hidden")
        hiding = self.cluster.environment | {"SQUEUE_STATES": "RUNNING", "SQUEUE_PARTITION": "all", "SCANCEL_STATE": "RUNNING"}
        self.assertIn("3 waiting, 0 lost", self.conclave("sweep", "status", "sweep.yaml", environment=hiding).stdout)
        self.assertIn("took back 3 parts", self.conclave("sweep", "cancel", "sweep.yaml", environment=hiding).stdout)
        wait_until(lambda: not self.cluster.ask("squeue", "--noheader", "--all"), "the jobs to be cancelled")

    def test_tells_what_slurm_says(self):
        result = self.conclave("sweep", "submit", "sweep.yaml", "--jobs", 3, "--", "--partition=none",
                               environment=self.cluster.environment)
        self.assertIn("invalid partition specified: none", self.expect(USAGE, result).stderr)


if __name__ == "__main__":
    if missing := missing_programs():
        print(f"skipped: there is no {missing[0]} here; `make test` installs Slurm from Debian's packages")
        sys.exit(SKIPPED)
    unittest.main()
