"""conclave sweep run --shard and merge: a sweep in parts, on one machine or many."""

import os
import re
import shutil
import unittest

from support import OK, USAGE
from sweep_support import SWEEP, TINY, Sweeps


class Shards(Sweeps):
    def shard(self, text, code=OK, environment=None):
        return self.run_sweep("--shard", text, "--journals", "shards", code=code, environment=environment)

    def merge(self, *journals, code=OK):
        return self.expect(code, self.conclave("sweep", "merge", "merged.sqlite", *(journals or ["shards"])))

    def journals(self):
        return sorted((self.folder / "shards").glob("*.journal"))

    def test_make_the_whole(self):
        self.run_sweep()
        for part in ("1/3", "2/3", "3/3"):
            self.shard(part)
        self.assertEqual(3, len(self.journals()))
        self.assertEqual([], list((self.folder / "shards").glob(".*")))
        self.assertIn("12 runs of 3 journals", self.merge().stdout)
        self.assertEqual(self.export(), self.export("merged.sqlite"))
        self.merge()  # again: nothing twice
        self.assertEqual(self.export(), self.export("merged.sqlite"))

    def test_of_a_folder_whose_name_is_no_utf8(self):
        old = self.folder / os.fsdecode("Münster".encode("latin-1"))
        old.mkdir()
        for name in ("sweep.yaml", "tiny.yaml"):
            shutil.copy(self.folder / name, old)
        self.assertIn("M\ufffdnster", self.expect(OK, self.conclave("sweep", "plan", old / "sweep.yaml", "--json")).stdout)
        self.expect(OK, self.conclave("sweep", "run", old / "sweep.yaml", "--shard", "1/1", "--journals", "shards"))
        self.assertIn("12 runs of 1 journal", self.merge().stdout)

    def test_of_job_arrays(self):
        slurm = {"SLURM_ARRAY_TASK_MIN": "5", "SLURM_ARRAY_TASK_MAX": "7", "SLURM_ARRAY_TASK_STEP": "2",
                 "SLURM_ARRAY_TASK_COUNT": "2"}
        sge = {"SGE_TASK_FIRST": "1", "SGE_TASK_LAST": "2", "SGE_TASK_STEPSIZE": "1"}
        self.shard("auto/4", environment={"PBS_ARRAY_INDEX": "4"})
        self.shard("auto", environment={**slurm, "SLURM_ARRAY_TASK_ID": "7"})
        self.shard("auto", environment={**sge, "SGE_TASK_ID": "1"})
        names = [path.name.split(".")[1] for path in self.journals()]
        self.assertEqual(["shard-1-of-2", "shard-2-of-2", "shard-4-of-4"], names)

    def shards_of(self, numbers, variables, text="auto"):
        """What `auto` makes of each job of an array: `I-of-N`, or None where it refuses."""
        self.write("many.yaml", "scenario: tiny.yaml\nset: { stop_at: 1s }\n"
                                "parameters: [ { grid: { platform.star.hosts: 5..20 } } ]\n")
        found = []
        for number in numbers:
            environment = {key: value.format(number) for key, value in variables.items()}
            result = self.conclave("sweep", "run", "many.yaml", "--shard", text, "--journals", f"of-{number}",
                                   environment=environment)
            self.assertIn(result.returncode, (OK, USAGE), result.stderr)
            journals = list((self.folder / f"of-{number}").glob("*.journal"))
            found.append(journals[0].name.split(".")[1].removeprefix("shard-") if journals else None)
            shutil.rmtree(self.folder / f"of-{number}", ignore_errors=True)
        return found

    def slurm(self, first, last, step, count, scontrol=None):
        """The variables of a job of array 77, and a `scontrol` that says this of it, or cannot reach its controller."""
        tool = self.write("bin/scontrol", "#!/bin/sh\n" + (
            f'[ "$*" = "--oneliner show job 77" ] && cat <<END\n{scontrol}\nEND\n' if scontrol else "exit 1\n"))
        tool.chmod(0o755)
        return {"SLURM_ARRAY_TASK_ID": "{}", "SLURM_ARRAY_JOB_ID": "77", "SLURM_ARRAY_TASK_MIN": f"{first}",
                "SLURM_ARRAY_TASK_MAX": f"{last}", "SLURM_ARRAY_TASK_STEP": f"{step}",
                "SLURM_ARRAY_TASK_COUNT": f"{count}", "PATH": f"{tool.parent}:{os.environ['PATH']}"}

    def test_of_ranges_need_no_asking(self):
        self.assertEqual(["1-of-16", "16-of-16"], self.shards_of([1, 16], self.slurm(1, 16, 1, 16)))
        self.assertEqual(["1-of-8", "2-of-8", "8-of-8"], self.shards_of([0, 2, 14], self.slurm(0, 14, 2, 8)))
        sge = {"SGE_TASK_ID": "{}", "SGE_TASK_FIRST": "2", "SGE_TASK_LAST": "9", "SGE_TASK_STEPSIZE": "3"}
        self.assertEqual(["1-of-3", "3-of-3"], self.shards_of([2, 8], sge))

    def test_of_slurm_arrays_with_gaps(self):
        # Two have started, the others wait; the limit of two at a time is no number of a job.
        told = ("JobId=79 ArrayJobId=77 ArrayTaskId=2 JobName=x\nJobId=78 ArrayJobId=77 ArrayTaskId=1 JobName=x\n"
                "JobId=77 ArrayJobId=77 ArrayTaskId=5,8-10:2%2 ArrayTaskThrottle=2 JobName=x")
        self.assertEqual([f"{part}-of-5" for part in range(1, 6)],
                         self.shards_of([1, 2, 5, 8, 10], self.slurm(1, 10, 1, 5, told)))
        # Jobs that ended long ago are told no longer: the rest of the list would be taken for the whole.
        self.assertEqual([None, None], self.shards_of([5, 10], self.slurm(1, 10, 1, 5, told.split("\n")[-1])))
        self.assertEqual([None, None], self.shards_of([1, 10], self.slurm(1, 10, 1, 5)))

    def test_of_one_job_that_is_done_again(self):
        self.assertEqual([None], self.shards_of([3], self.slurm(3, 3, 1, 1)))
        self.assertEqual([None], self.shards_of([3], self.slurm(3, 3, 1, 1), "auto/4"))
        self.assertEqual(["3-of-4"], self.shards_of([3], self.slurm(3, 3, 1, 1), "3/4"))

    def test_of_schedulers_that_do_not_tell_the_number_of_jobs(self):
        lsf = {"LSB_JOBINDEX": "{}", "LSB_JOBINDEX_END": "4", "LSB_JOBINDEX_STEP": "1"}
        self.assertEqual([None, None], self.shards_of([1, 4], lsf))
        self.assertEqual(["1-of-4", "4-of-4"], self.shards_of([1, 4], lsf, "auto/4"))

    def test_that_are_none(self):
        for text, environment in (("0/3", None), ("4/3", None), ("x", None), ("1/0", None), ("auto", None),
                                  ("auto", {"PBS_ARRAY_INDEX": "1"}), ("auto/2", {"PBS_ARRAY_INDEX": "3"})):
            with self.subTest(text):
                self.assertIn("--shard", self.shard(text, USAGE, environment).stderr)

    def test_go_on_after_a_kill(self):
        self.shard("1/2")
        journal, = self.journals()
        lines = journal.read_bytes().splitlines(keepends=True)
        self.assertEqual(7, len(lines))  # its head and 6 runs
        # What a process leaves that is killed while it writes: a hidden name, and a line that is not complete.
        partial = journal.with_name(f".{journal.name}.partial")
        partial.write_bytes(b"".join(lines[:4]) + lines[4][:50])
        journal.unlink()
        result = self.shard("1/2")
        self.assertIn("3 runs done", result.stdout)
        self.assertIn("3 reused", result.stdout)
        self.shard("2/2")
        self.run_sweep()
        self.assertEqual("", self.merge().stderr)
        self.assertEqual(self.export(), self.export("merged.sqlite"))

    def test_merged_without_the_others_say_what_is_missing(self):
        self.shard("1/4")
        self.assertIn("1 of 4 points have no run yet", self.merge().stdout)
        for part in ("2/4", "3/4", "4/4"):
            self.shard(part)
        self.assertNotIn("no run yet", self.merge().stdout)

    def test_that_are_done_do_nothing(self):
        self.shard("1/2")
        self.assertIn("0 runs done", self.shard("1/2").stdout)
        self.assertEqual(1, len(self.journals()))

    def test_of_another_number_repeat_nothing(self):
        for part in ("1/2", "2/2"):
            self.shard(part)
        for part in ("1/3", "2/3", "3/3"):
            self.assertIn("0 runs done", self.shard(part).stdout)
        # A point in front moves all others to other parts.
        self.write("sweep.yaml", SWEEP.replace("[500us, 1ms]", "[300us, 500us, 1ms]"))
        self.assertEqual([3, 3], [int(re.search(r"(\d+) runs? done", self.shard(part).stdout)[1]) for part in ("1/2", "2/2")])
        self.run_sweep()
        self.merge()
        self.assertEqual(self.export(), self.export("merged.sqlite"))

    def test_with_other_metrics_repeat_nothing(self):
        self.write("sweep.yaml", SWEEP + "metrics: [sim_time_s]")
        self.shard("1/1")
        self.write("sweep.yaml", SWEEP + "metrics: [metrics.bytes_sent]")
        self.assertRegex(self.shard("1/2").stdout, " 0 runs done.* 6 reused")
        self.assertIn("earlier metrics, and the database lacks 6 of its runs", self.merge(code=USAGE).stderr)
        self.assertRegex(self.shard("2/2").stdout, " 0 runs done.* 6 reused")
        self.assertIn("left out 1 journal with earlier `metrics`", self.merge().stdout)
        self.run_sweep()
        self.assertEqual(self.export(), self.export("merged.sqlite"))

    def test_with_later_metrics_than_the_database_are_not_left_out_quietly(self):
        self.write("sweep.yaml", SWEEP + "metrics: [sim_time_s]")
        self.shard("1/1")
        self.merge()
        self.write("sweep.yaml", SWEEP + "metrics: [metrics.bytes_sent]")
        self.shard("1/1")
        self.assertRegex(self.merge(code=USAGE).stderr, "(?s)it keeps other metrics.*--campaign")

    def test_skip_what_a_database_has(self):
        self.run_sweep("--where", "count = 4")
        result = self.run_sweep("--shard", "1/1", "--journals", "shards", "--db", "results/sweep.sqlite")
        self.assertIn("6 runs done", result.stdout)

    def test_damaged_keep_their_good_lines(self):
        self.shard("1/1")
        journal, = self.journals()
        lines = journal.read_bytes().splitlines(keepends=True)
        lines[3] = lines[3].replace(b'"status":"ok"', b'"status":"no"')
        journal.write_bytes(b"".join(lines)[:-20])
        result = self.merge(code=USAGE)
        self.assertIn(f"{journal.name}:4: this line is damaged", result.stderr)
        self.assertIn(f"{journal.name}:13: the journal is cut off", result.stderr)
        self.assertIn("10 runs of 1 journal", result.stdout)
        self.assertEqual(10, self.status("merged.sqlite")["runs"])

    def test_of_another_sweep_are_refused(self):
        self.shard("1/1")
        self.merge()
        self.write("tiny.yaml", TINY.replace("every: 100ms", "every: 90ms"))
        self.run_sweep("--shard", "1/1", "--journals", "others")
        result = self.merge("others", code=USAGE)
        self.assertIn("its scenario differs", result.stderr)
        self.assertEqual(12, self.status("merged.sqlite")["runs"])

    def test_that_are_no_journals(self):
        self.write("shards/x.journal", "hello\n")
        self.write("shards/y.journal", "")
        result = self.merge(code=USAGE)
        self.assertIn("x.journal:1: this is not a journal", result.stderr)
        self.assertIn("y.journal: the journal is empty", result.stderr)


if __name__ == "__main__":
    unittest.main()
