"""conclave sweep submit with stand-ins for Slurm's commands. They show what slurm_test.py cannot: several clusters need an
accounting database, and stand-ins keep jobs pending for as long as a test needs."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest

from support import OK, USAGE, clean_environment
from sweep_support import RAFT, RaftSweeps

STAND_INS = pathlib.Path(__file__).parent / "slurm_stand_ins"
TWO = "parameters: [grid: { agents.replica.count: [3, 5] }]"


class Submit(RaftSweeps):
    def setUp(self):
        super().setUp()
        self.environment = {"PATH": f"{STAND_INS}:{os.environ['PATH']}"}
        self.design(TWO)

    def command(self, name, *arguments, code=OK, **variables):
        return self.expect(code, self.conclave("sweep", name, "sweep.yaml", *arguments, environment=self.environment | variables))

    def parts(self, **variables):
        return json.loads(self.command("status", "--json", **variables).stdout)["parts"]

    def submitted(self):
        """The options of each call of sbatch."""
        return [line.split(" --wrap=")[0].split() for line in (self.folder / "submitted").read_text().splitlines()]

    def run_queue(self):
        subprocess.run(["sh", "jobs"], cwd=self.folder, env=clean_environment(), capture_output=True)
        self.drop_queue()

    def drop_queue(self):
        self.write("jobs", "")
        self.write("queue", "")

    def test_an_edited_sweep_can_be_submitted_again(self):
        self.command("submit", "--jobs", 2)
        self.run_queue()
        self.assertEqual([10, 10], self.latencies_ms("sweep.yaml"))
        self.write("raft.yaml", RAFT.replace("5ms", "20ms"))
        self.assertIn("2 not submitted", self.command("status").stdout)
        self.assertIn("submitted 2 of 2 parts", self.command("submit").stdout)
        self.run_queue()
        self.assertEqual(([40, 40], 2), (self.latencies_ms("sweep.yaml"), self.status()["other_runs"]))
        self.assertEqual("nothing is missing\n", self.command("submit").stdout)
        self.assertIn("merged the finished runs", self.command("submit", "--jobs", 2, "--db", "new.sqlite").stdout)
        self.assertEqual([40, 40], self.latencies_ms("new.sqlite"))
        by_hand = self.expect(USAGE, self.conclave("sweep", "merge", "hand.sqlite", "results/sweep.parts"))
        self.assertIn("its scenario differs", by_hand.stderr)
        self.assertEqual([40, 40], self.latencies_ms("hand.sqlite"))
        self.write("raft.yaml", RAFT)
        self.assertIn("the database is not up to date", self.command("status").stdout)
        self.assertIn("merged the finished runs", self.command("submit").stdout)
        self.assertEqual([10, 10], self.latencies_ms("sweep.yaml"))

    def test_points_can_be_removed_and_added(self):
        self.command("submit", "--jobs", 2)
        self.run_queue()
        self.design(TWO.replace("[3, 5]", "[5, 7]"))
        self.assertIn("submitted 1 of 2 parts", self.command("submit").stdout)
        self.run_queue()
        self.run_sweep("--db", "here.sqlite")
        self.assertEqual(self.export("here.sqlite"), self.export("sweep.yaml"))

    def test_jobs_that_start_after_an_edit_do_nothing(self):
        self.command("submit", "--jobs", 2)
        self.write("raft.yaml", RAFT.replace("5ms", "20ms"))
        self.assertIn("an earlier version of this sweep", self.command("submit").stderr)
        self.assertIn("--dependency=afterany:101:102:103", self.submitted()[-1])
        self.run_queue()
        self.assertEqual(2, len(list(self.folder.glob("results/sweep.parts/*.journal"))))
        self.assertEqual([40, 40], self.latencies_ms("sweep.yaml"))

    def test_force_repeats_everything(self):
        self.command("submit", "--jobs", 2)
        self.assertIn("have not ended", self.command("submit", "--force", code=USAGE).stderr)
        self.run_queue()
        self.assertIn("submitted 2 of 2 parts", self.command("submit", "--force").stdout)
        self.assertEqual(2, self.parts()["waiting"])
        self.run_queue()
        self.assertEqual((2, 2), (self.status()["runs"], self.status()["other_runs"]))

    def edit_metrics(self, text=TWO):
        self.write("sweep.yaml", "scenario: raft.yaml\n" + text + """
metrics: { slowest: { path: metrics.latency_ns.max, unit: ms }, sent: metrics.messages_sent }""")

    def expect_local_export(self, database="sweep.yaml"):
        self.run_sweep("--db", "here.sqlite")
        self.assertEqual(self.export("here.sqlite"), self.export(database))

    def test_other_metrics_repeat_no_run(self):
        self.command("submit", "--jobs", 2)
        self.run_queue()
        self.edit_metrics()
        self.assertIn("2 done, 0 running, 0 waiting, 0 not submitted", self.command("status").stdout)
        self.assertRegex(self.command("submit", "--jobs", 2, "--db", "new.sqlite").stdout, "nothing is missing\nmerged")
        shutil.rmtree(self.folder / "results/sweep.parts")
        self.assertRegex(self.command("submit").stdout, "nothing is missing\nmerged")
        self.expect_local_export()
        self.assertEqual(self.export(), self.export("new.sqlite"))

    def test_other_metrics_and_a_new_point_submit_only_that(self):
        self.run_sweep()
        self.edit_metrics(TWO.replace("[3, 5]", "[3, 5, 7]"))
        self.assertIn("--array=1-3", self.command("submit", "--jobs", 3, "--dry-run").stdout)
        self.assertIn("submitted 1 of 3 parts", self.command("submit", "--jobs", 3).stdout)
        self.run_queue()
        self.expect_local_export()

    def test_a_merge_keeps_the_whole_results_of_local_runs(self):
        self.run_sweep("--where", "count = 3")
        self.run_sweep("--shard", "2/2", "--journals", "results/sweep.parts")
        self.assertIn("merged the finished runs", self.command("submit", "--jobs", 2).stdout)
        self.edit_metrics()
        self.assertIn(" 0 runs done", self.run_sweep().stdout)

    def test_slurm_finds_no_pattern_in_the_working_folder(self):
        for file in list(self.folder.glob("*.yaml")):
            self.write(f"100%j/{file.name}", file.read_text())
        escaped = f"--output={self.folder}/100%%j/results/sweep.parts/slurm-"
        self.folder /= "100%j"
        self.command("submit", "--jobs", 2)
        self.assertEqual([1, 1], [sum(word.startswith(escaped) for word in call) for call in self.submitted()])

    def test_status_says_why_parts_wait(self):
        self.command("submit", "--jobs", 2)
        self.write("queue", "local 101 1 PENDING PartitionTimeLimit\nlocal 101 2 PENDING PartitionTimeLimit\n")
        self.assertIn("parts 1-2 wait, for Slurm's reason PartitionTimeLimit", self.command("status").stdout)
        self.assertEqual({"PartitionTimeLimit": [1, 2]}, self.parts()["waiting_for"])

    def test_status_shows_the_logs_of_lost_parts(self):
        self.command("submit", "--jobs", 2)
        self.drop_queue()
        self.write("results/sweep.parts/slurm-101_1.log", b"x" * 100_000 + b"\nlibsimgrid.so: cannot open \xff\n\n")
        first, second = self.parts()["logs"]
        self.assertEqual("libsimgrid.so: cannot open \ufffd", first["last_line"])
        self.assertEqual(("results/sweep.parts/slurm-101_2.log", False), (second["path"], second["found"]))

        self.command("submit", "--", "-o", "%x.%a.out", "--chdir=elsewhere")
        self.drop_queue()
        self.write("elsewhere/sweep.2.out", "conclave: error: sweep.yaml: no such file\n      = a hint\n")
        self.assertRegex(self.command("status").stdout, r"part 1 is lost, and has no log elsewhere/sweep.1.out.*\n"
                         r".* its log is elsewhere/sweep.2.out\n +conclave: error: sweep.yaml: no such file\n.*`--chdir`")

    def test_a_finished_sweep_needs_no_slurm(self):
        self.command("submit", "--jobs", 2)
        for name in ("status", "submit"):
            self.assertIn("Unable to contact", self.command(name, code=USAGE, CONTROLLER_IS_DOWN="1").stderr)
        self.run_queue()
        for without in ({"CONTROLLER_IS_DOWN": "1"}, {"PATH": str(self.folder)}):
            self.assertIn("2 parts: 2 done", self.command("status", **without).stdout)
            self.assertEqual("nothing is missing\n", self.command("submit", **without).stdout)
        self.edit_metrics()
        self.assertIn("not up to date", self.command("status", CONTROLLER_IS_DOWN="1").stdout)
        self.assertIn("merged the finished runs", self.command("submit", CONTROLLER_IS_DOWN="1").stdout)

    def test_a_changed_option_that_no_task_gets_is_refused(self):
        self.command("submit", "--jobs", 2, "--", "--time=120", "--mem=1G")
        self.command("submit", "--", "-t", "120")
        for change in (("--", "--time=30"), ("--max-running", 1), ("--reset-options",)):
            self.assertRegex(self.command("submit", *change, code=USAGE).stderr, r"no task would get `--.*\n.* sweep cancel ")

        self.write("queue", "local 101 1 PENDING\n")
        self.assertIn("`--time=30` does not apply to the 1 part in the queue", self.command("submit", "--", "--time=30").stderr)
        self.run_queue()
        self.assertIn("no run is missing", self.command("submit", "--", "--time=5", code=USAGE).stderr)

    def test_options_are_kept(self):
        self.command("submit", "--jobs", 2, "--", "--time=2:00:00", "--mem", "4G", "-A", "lab", "--dependency=afterok:7")
        self.drop_queue()
        self.assertIn("--time=2:00:00 --mem 4G -A lab", self.command("submit", "--retry").stderr)
        self.assertEqual(["--time=2:00:00", "--mem", "4G", "-A", "lab", "--array=1-2"], self.submitted()[2][5:])
        self.drop_queue()
        self.command("submit", "--", "-t", "5", "--mem-per-cpu=1G")
        self.assertEqual(["-A", "lab", "-t", "5", "--mem-per-cpu=1G", "--array=1-2"], self.submitted()[4][5:])
        self.drop_queue()
        self.command("submit", "--reset-options")
        self.assertEqual(["--array=1-2"], self.submitted()[6][5:])

    def test_on_another_cluster(self):
        self.command("submit", "--jobs", 2, "--", "--clusters=other,third")
        self.assertEqual("--clusters=other", self.submitted()[1][-1])  # the merge follows the array
        self.assertEqual((2, []), (self.parts()["waiting"], self.parts()["lost"]))
        self.assertIn("nothing is missing", self.command("submit").stdout)
        self.assertIn("took back 2 parts", self.command("cancel").stdout)
        self.assertEqual("--clusters=other 102 101\n", (self.folder / "cancelled").read_text())

    def test_variables_of_squeue_hide_nothing(self):
        self.command("submit", "--jobs", 2)
        self.assertEqual(2, self.parts(SQUEUE_STATES="RUNNING")["waiting"])

    def test_a_throttle_limits_the_array_and_leaves_one_merge_job(self):
        for arguments in (("--", "--array=1-2%1"), ("--", "-a", "%1"), ("--max-running", 1)):
            with self.subTest(arguments):
                _, array, merge = self.command("submit", "--jobs", 2, "--dry-run", *arguments).stdout.splitlines()
                self.assertEqual(["--array=1-2%1"], [word for word in array.split() if word.startswith(("--array", "-a"))])
                self.assertNotIn("--array", merge)

    def test_conflicting_throttles_are_reported(self):
        result = self.command("submit", "--jobs", 2, "--dry-run", "--max-running", 1, "--", "--array=%3")
        self.assertIn("`--max-running 1` overrides the limit `%3`", result.stderr)
        self.assertIn("--array=1-2%1", result.stdout)

    def test_a_rejected_merge_job_leaves_the_array_queued(self):
        result = self.command("submit", "--jobs", 2, code=USAGE, MAX_SUBMIT_JOBS="1")
        self.assertIn("the array 101 is queued and will run, but the merge job was not submitted", result.stderr)
        self.assertIn("job 102 merges", self.command("submit").stdout)

    def test_more_parts_than_an_array_may_have(self):
        self.design("repetitions: 7")
        said = self.command("submit", "--jobs", 7, "--max-running", 2, MAX_ARRAY_SIZE="4").stdout
        self.assertIn("submitted 7 of 7 parts as jobs 101, 102, 103; job 104 merges", said)
        self.assertEqual([["--array=1-3%2"], ["--array=1-3%2", "--dependency=afterany:101"],
                          ["--array=1%2", "--dependency=afterany:101:102"], ["--dependency=afterany:101:102:103"]],
                         [sorted(options[5:]) for options in self.submitted()])
        self.assertEqual(7, self.parts()["waiting"])
        self.run_queue()
        self.run_sweep("--db", "here.sqlite")
        self.assertEqual(self.export("here.sqlite"), self.export())

    def test_repetitions_of_one_point_are_spread(self):
        self.design("repetitions: 5000")
        self.assertIn("submitted 16 of 16 parts", self.command("submit", "--jobs", 16).stdout)
        self.design("until: { metric: worst, rel_ci: 0.1, max: 5000 }")
        self.assertIn("at most 1 of the 16 jobs", self.command("submit", "--dry-run").stderr)
        self.design(TWO + "\nrepetitions: 5")
        done = [self.run_sweep("--shard", f"{part}/4").stdout.split(" run")[0][-1] for part in range(1, 5)]
        self.assertEqual(["3", "3", "2", "2"], done)

    def test_reads_the_record_of_c9df2c54(self):
        shutil.copytree(STAND_INS.parent / "released_sweeps_c9df2c54", self.folder, dirs_exist_ok=True)
        self.write("queue", "local 101 1 RUNNING\nlocal 101 2 PENDING\nlocal 102 N/A PENDING\n")
        status = self.conclave("sweep", "status", "queued.yaml", environment=self.environment)
        self.assertIn("has changed since the submission", self.expect(OK, status).stdout)
        self.expect(OK, self.conclave("sweep", "cancel", "queued.yaml", environment=self.environment))
        self.assertEqual("102 101\n", (self.folder / "cancelled").read_text())
        again = self.conclave("sweep", "submit", "queued.yaml", "--dry-run", environment=self.environment)
        self.assertIn("--time=5", self.expect(OK, again).stdout)

    def test_reads_the_record_of_version_0_1(self):
        shutil.copytree(STAND_INS.parent / "released_sweeps", self.folder, dirs_exist_ok=True)
        self.write("queue", "local 101 1 RUNNING\nlocal 101 2 PENDING\nlocal 102 N/A PENDING\n")
        status = self.conclave("sweep", "status", "queued.yaml", environment=self.environment)
        self.assertIn("2 parts: 0 done, 1 running, 1 waiting, 0 lost", self.expect(OK, status).stdout)
        self.expect(OK, self.conclave("sweep", "cancel", "queued.yaml", environment=self.environment))
        self.assertEqual("102 101\n", (self.folder / "cancelled").read_text())


if __name__ == "__main__":
    unittest.main()
