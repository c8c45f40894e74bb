"""What happens to the sweeps of release 0.14.0 in `released_sweeps_dea95180/` when this version goes on with them."""

import csv
import io
import os
import pathlib
import shlex
import shutil
import sqlite3
import subprocess
import sys
import unittest

from support import OK, PROJECT, USAGE, clean_environment, limit_files
from sweep_support import Sweeps

sys.path.insert(0, str(PROJECT / "analysis"))
import conclave_results as conclave  # noqa: E402

HERE = pathlib.Path(__file__).parent
DATABASE = "results/loss.sqlite"
JOURNAL = "loss.shard-1-of-1.journal"


class Upgrade(Sweeps):
    def setUp(self):
        super().setUp()
        shutil.copytree(HERE / "released_sweeps_dea95180", self.folder, dirs_exist_ok=True)
        self.exported = (self.folder / "exported.csv").read_text()
        self.version = self.conclave("--version").stdout.split()[1]
        self.copy = f"results/loss.before-{self.version}.sqlite"
        self.kept = f"2 runs of 0.14.0 are kept in {self.copy}"

    def command(self, *arguments, code=OK, **options):
        return self.expect(code, self.conclave("sweep", *arguments, **options))

    def column(self, source, name, *arguments):
        return [row[name] for row in csv.DictReader(io.StringIO(self.export(source, *arguments)))]

    def copies(self):
        return [f"results/{name}" for name in self.files(self.folder / "results") if ".before-" in name and "lock" not in name]


class Copies(Upgrade):
    def test_run_keeps_the_earlier_runs_once(self):
        self.assertIn(f"{self.kept}; all runs are done again", self.command("run", "loss.yaml").stderr)
        self.assertEqual([self.version] * 4, self.column("loss.yaml", "version"))
        self.assertEqual("", self.command("run", "loss.yaml", "--force").stderr)
        self.assertEqual([self.copy], self.copies())

    def test_the_copy_opens_with_every_command(self):
        self.command("run", "loss.yaml")
        for source in ([self.copy], ["loss.yaml", "--db", self.copy]):
            self.assertEqual(self.exported, self.export(*source))
            self.assertIn("2 of 4 runs are done", self.command("status", *source).stdout)
            self.expect(OK, self.conclave("report", *source, "-o", "loss.svg"))
            self.assertIn("sent: 129 ± 152", (self.folder / "loss.svg").read_text())
        self.assertEqual(["0", "1"], list(conclave.load_sweep(self.folder / self.copy)["seed"]))
        self.assertEqual([self.copy], self.copies())  # readers leave no write-ahead log

        self.command("merge", self.copy, JOURNAL)
        self.assertTrue(self.status(self.copy)["complete"])

    def test_the_copy_has_the_runs_that_a_killed_writer_left_in_its_log(self):
        killed = ("import os, sqlite3, sys; database = sqlite3.connect(sys.argv[1], isolation_level=None); "
                  "database.execute('PRAGMA journal_mode=WAL'); database.execute('UPDATE metrics SET value = 7'); os._exit(0)")
        subprocess.run([sys.executable, "-c", killed, self.folder / DATABASE], check=True)
        self.command("run", "loss.yaml")
        self.assertEqual(["7", "7"], self.column(self.copy, "value"))

    def test_a_copy_is_never_replaced(self):
        self.command("run", "loss.yaml")
        first = (self.folder / self.copy).read_bytes()
        shutil.copy(HERE / "released_sweeps_dea95180" / DATABASE, self.folder / DATABASE)
        self.command("merge", DATABASE, JOURNAL)

        second = self.copy.replace(".sqlite", "-2.sqlite")
        self.assertIn(f"4 runs of 0.14.0 are kept in {second}", self.command("run", "loss.yaml").stderr)
        self.assertEqual(["0.14.0"] * 4, self.column(second, "version"))
        self.assertEqual(first, (self.folder / self.copy).read_bytes())

    def test_a_copy_takes_no_runs_of_this_release(self):
        self.command("run", "loss.yaml")
        kept = (self.folder / self.copy).read_bytes()
        for command in (("run", "loss.yaml"), ("sensitivity", "tiny.yaml", "--path", "latency", "--seeds", 1)):
            self.assertIn("is the copy that keeps the runs of 0.14.0", self.command(*command, "--db", self.copy, code=USAGE).stderr)
        self.assertEqual(([self.copy], kept), (self.copies(), (self.folder / self.copy).read_bytes()))

    def test_another_file_with_the_name_of_the_copy_stays(self):
        self.write(self.copy, "my notes")
        self.command("run", "loss.yaml")
        self.assertEqual("my notes", (self.folder / self.copy).read_text())
        self.assertEqual(self.exported, self.export(self.copy.replace(".sqlite", "-2.sqlite")))

    def test_nothing_runs_if_the_copy_cannot_be_written(self):
        result = self.command("run", "loss.yaml", code=USAGE, preexec_fn=limit_files(100_000))
        self.assertIn(f"cannot copy the database to {self.copy}", result.stderr)
        self.assertEqual(([], self.exported), (self.copies(), self.export(DATABASE)))

    def test_a_database_without_runs_needs_no_copy(self):
        with sqlite3.connect(self.folder / DATABASE) as connection:
            connection.executescript("PRAGMA foreign_keys=ON; DELETE FROM runs")
        self.assertEqual(("", []), (self.command("run", "loss.yaml").stderr, self.copies()))

    def test_submit_and_its_merge_job_share_one_copy(self):
        slurm = {"PATH": f"{HERE / 'slurm_stand_ins'}:{os.environ['PATH']}"}
        self.command("submit", "loss.yaml", "--jobs", 2, "--dry-run", environment=slurm)
        self.assertEqual([], self.copies())

        self.assertIn(self.kept, self.command("submit", "loss.yaml", "--jobs", 2, environment=slurm).stderr)
        subprocess.run(["sh", "jobs"], cwd=self.folder, env=clean_environment(), capture_output=True, check=True)
        self.assertEqual([self.version] * 4, self.column(DATABASE, "version"))
        self.assertEqual(([self.copy], self.exported), (self.copies(), self.export(self.copy)))

    def test_merge_changes_the_release_only_with_campaign(self):
        self.command("run", "loss.yaml", "--shard", "1/1", "--journals", "new", "--db", DATABASE)
        refusal = self.command("merge", DATABASE, "new", code=USAGE).stderr
        self.assertEqual(([], self.exported), (self.copies(), self.export(DATABASE)))

        campaign = refusal.split("`--campaign ")[1].split("`")[0]
        self.assertIn(f"{self.kept}\n", self.command("merge", DATABASE, "new", "--campaign", campaign).stderr)
        self.assertEqual([self.version] * 4, self.column(DATABASE, "version"))
        self.assertEqual(self.exported, self.export(self.copy))

    def test_sensitivity_keeps_them_too(self):
        result = self.command("sensitivity", "tiny.yaml", "--path", "latency", "--seeds", 1, "--db", DATABASE)
        self.assertEqual(1, result.stderr.count(self.kept))
        self.assertEqual(self.exported, self.export(self.copy))


class Status(Upgrade):
    def test_names_the_release_and_a_command_that_leaves_its_runs(self):
        self.assertEqual("0.14.0", self.status(DATABASE)["version"])
        said = self.command("status", "loss.yaml").stdout
        self.assertIn(f"Conclave 0.14.0 did these runs, and this is version {self.version}", said)

        again = shlex.split(said.split("for new runs beside them: ")[1].splitlines()[0])
        self.command(*again[2:])
        self.assertEqual(self.exported, self.export("loss.yaml"))
        self.assertNotIn("did these runs", self.command("status", again[-1]).stdout)

    def test_a_command_that_reproduces_a_run_names_the_release_that_it_needs(self):
        self.assertIn("reproduce with Conclave 0.14.0: conclave run", self.command("status", DATABASE).stdout)
        self.command("run", "loss.yaml")
        self.assertIn("reproduce: conclave run", self.command("status", DATABASE).stdout)

    def test_an_edited_scenario_points_to_the_database(self):
        self.write("raft.yaml", (self.folder / "raft.yaml").read_text().replace("5ms", "6ms"))
        refusal = self.command("status", "loss.yaml", code=USAGE).stderr
        self.assertRegex(refusal, f"Conclave 0.14.0 did its runs.*\n.*sweep status {DATABASE}\n")


class FirstSeed(Upgrade):
    def test_is_that_of_a_single_run(self):
        self.command("run", "loss.yaml")
        self.assertEqual(["1", "2", "1", "2"], self.column("loss.yaml", "seed"))
        single = self.run_json("raft.yaml", "--set", "faults[0].probability=1%")
        self.assertEqual(single["fingerprint"], self.column("loss.yaml", "fingerprint")[0])

    def test_runs_from_a_stated_seed_0_do_not_answer_for_the_default(self):
        unseeded = (self.folder / "loss.yaml").read_text()
        self.write("loss.yaml", unseeded + "seed: 0\n")
        self.assertEqual(self.exported, self.export("loss.yaml"))

        self.command("run", "loss.yaml")
        self.write("loss.yaml", unseeded)
        self.assertIn("another seed", self.command("export", "loss.yaml", code=USAGE).stderr)

    def test_a_stated_seed_1_does_not_find_runs_from_0(self):
        self.write("loss.yaml", (self.folder / "loss.yaml").read_text() + "seed: 1\n")
        self.assertIn("another seed", self.command("export", "loss.yaml", code=USAGE).stderr)


class IgnoredKeys(Upgrade):
    def test_the_points_of_a_parameter_without_effect_are_equal(self):
        self.command("run", "held.yaml")
        fingerprints = self.column("held.yaml", "fingerprint")
        self.assertEqual((fingerprints[:2], 2), (fingerprints[2:], len(set(fingerprints))))

    def test_which_points_share_a_run_does_not_depend_on_the_jobs(self):
        self.test_runs_with_an_early_edition_have_its_note(jobs=1)

    def test_runs_with_an_early_edition_have_its_note(self, jobs=3):
        self.command("run", "held.yaml", "--jobs", jobs)
        self.assertEqual([2], [kind["runs"] for kind in self.status("held.yaml")["note_kinds"]
                               if kind["kind"] == "ignored_edition"])

    def test_they_are_no_settings(self):
        self.command("run", "loss.yaml")
        names = {path.split(".")[-1] for path in self.column("loss.yaml", "setting", "--settings")}
        self.assertEqual({"stop_at"}, names & {"stop_at", "edition", "merge_checks", "random_streams", "derive_limits"})

    def test_the_other_value_of_a_removed_key_is_an_error_at_its_parameter(self):
        refusal = self.command("status", "limits.yaml", code=USAGE).stderr
        self.assertRegex(refusal, r"limits.yaml:2:\d+: error: `agents.replica.raft.derive_limits=false`")
        self.assertIn("to see stored results, name results/limits.sqlite", refusal)


if __name__ == "__main__":
    unittest.main()
