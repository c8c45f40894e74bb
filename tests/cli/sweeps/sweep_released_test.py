"""Databases and journals of version 0.1 (commit 860f04e), in `released_sweeps/`. They are never made anew:

    conclave sweep run NAME.yaml                                results/NAME.sqlite
    conclave sweep run NAME.yaml --shard I/N --journals .       NAME.shard-I-of-N.journal
    conclave sweep submit queued.yaml --jobs 2                  results/queued.submitted.json (sweep_submit_test.py)
"""

import csv
import io
import pathlib
import shutil
import sqlite3
import sys
import unittest

from support import OK, PROJECT, USAGE
from sweep_support import Sweeps

sys.path.insert(0, str(PROJECT / "analysis"))
import conclave_results as conclave  # noqa: E402


class Released(Sweeps):
    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / "released_sweeps", self.folder, dirs_exist_ok=True)

    def columns(self, source, *names):
        return [tuple(row[name] for name in names) for row in csv.DictReader(io.StringIO(self.export(source)))]

    def test_are_read_without_being_changed(self):
        before = (self.folder / "results/loss.sqlite").read_bytes()
        self.assertEqual([("pass", "1617", ""), ("pass", "1629", ""), ("fail", "853", ""), ("fail", "879", "")],
                         self.columns("loss.yaml", "verdict", "value", "warnings"))
        self.assertIn("2  with failed checks (an earlier version did not store their names)",
                      self.expect(OK, self.conclave("sweep", "status", "loss.yaml")).stdout)
        self.assertEqual([1617, 1629, 853, 879], list(conclave.load_sweep(self.folder / "results/loss.sqlite")["sent"]))
        self.assertEqual(before, (self.folder / "results/loss.sqlite").read_bytes())

    def test_answer_for_their_sweep_file_until_a_table_changes(self):
        self.assertEqual(self.export("results/table.sqlite"), self.export("table.yaml"))
        self.write("common/rtt.csv", ",a,b\na,1,80\nb,80,1\n")
        self.assertIn("another scenario", self.expect(USAGE, self.conclave("sweep", "export", "table.yaml")).stderr)

    def test_warn_of_input_files_that_they_do_not_cover(self):
        self.assertEqual("", self.conclave("sweep", "export", "table.yaml").stderr)
        self.write("table.yaml", (self.folder / "table.yaml").read_text() + "inputs: [loss.yaml]\n")
        self.assertIn("did not record all input files", self.expect(OK, self.conclave("sweep", "export", "table.yaml")).stderr)

    def test_migrate_when_written_to(self):
        before = self.export("results/loss.sqlite")
        self.expect(OK, self.conclave("sweep", "merge", "results/loss.sqlite", "loss.shard-2-of-2.journal"))
        self.assertEqual(before, self.export("results/loss.sqlite"))
        self.assertIn("4 runs done", self.expect(OK, self.conclave("sweep", "run", "loss.yaml")).stdout)  # another program
        self.assertEqual(4, self.status("loss.yaml")["other_runs"])
        with sqlite3.connect(self.folder / "results/loss.sqlite") as connection:
            self.assertEqual([(2,)], connection.execute("SELECT count(*) FROM failed_checks WHERE name = 'progress'").fetchall())
            self.assertEqual((1,), connection.execute("PRAGMA user_version").fetchone())  # version 0.1 can still open it

    def test_rows_with_the_wrong_seed_say_so_and_are_not_reused(self):
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "seeds.shard-1-of-1.journal"))
        wrong = [(seed, "1", "1775", f"an earlier version ignored `seed={seed}` and ran seed 1") for seed in ("3", "9")]
        for database in ("results/seeds.sqlite", "merged.sqlite"):
            self.assertEqual(wrong, self.columns(database, "first_seed", "seed", "value", "warnings"))
            frame = conclave.load_sweep(self.folder / database)
            self.assertEqual([(row[1], row[3]) for row in wrong], list(zip(frame["seed"], frame["warnings"])))
        self.assertIn("2 runs done", self.expect(OK, self.conclave("sweep", "run", "seeds.yaml")).stdout)
        self.assertEqual([("3", ""), ("9", "")], self.columns("seeds.yaml", "seed", "warnings"))
        frame = conclave.load_sweep(self.folder / "results/seeds.sqlite")
        self.assertEqual([(3, "3", ""), (9, "9", "")], list(zip(frame["first_seed"], frame["seed"], frame["warnings"])))

    def test_rows_with_an_overwritten_parameter_say_so(self):
        warning = "an earlier version let a general parameter overwrite a more specific one"
        self.assertEqual([(warning,)] * 2, self.columns("order.yaml", "warnings"))
        self.assertEqual([warning] * 2, list(conclave.load_sweep(self.folder / "results/order.sqlite")["warnings"]))


class ReleasedWithStopRule(Sweeps):
    """`released_sweeps_c9df2c54/`, which that release wrote with the same commands."""

    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / "released_sweeps_c9df2c54", self.folder, dirs_exist_ok=True)

    def columns(self, source, *names, where=()):
        return [tuple(row[name] for name in names) for row in csv.DictReader(io.StringIO(self.export(source, *where)))]

    def test_open_whole_and_unchanged_despite_quoted_values(self):
        database = self.folder / "results/loss.sqlite"
        before = database.read_bytes()
        self.assertEqual([("1627", ""), ("1639", ""), ("962", "progress"), ("941", "agreement, validity, progress")],
                         self.columns("loss.yaml", "value", "failed_checks"))
        self.assertEqual([("962", "none of 5 requests completed: 5 still open at the end")],
                         self.columns("loss.yaml", "value", "warnings", where=("--where", "probability > 9% and seed = 1")))
        self.assertEqual([True, True], [point["reached"] for point in self.status("loss.yaml")["precision"]])
        self.assertEqual([0, 0, 70, 70], [round(100 * share) for share in conclave.load_sweep(database)["probability"]])
        self.expect(OK, self.conclave("report", "loss.yaml"))
        self.assertEqual(before, database.read_bytes())

    def test_migrate_when_written_to(self):
        before = self.export("results/loss.sqlite")
        self.expect(OK, self.conclave("sweep", "merge", "results/loss.sqlite", "loss.shard-2-of-2.journal"))
        self.assertEqual(before, self.export("results/loss.sqlite"))
        self.assertNotIn("reused", self.expect(OK, self.conclave("sweep", "run", "loss.yaml")).stdout)
        self.assertEqual(4, self.status("loss.yaml")["other_runs"])

    def test_rows_with_an_ignored_include_say_so(self):
        warning = "an earlier version ignored the override of `include`"
        self.assertIn(warning, self.columns("results/included.sqlite", "warnings")[0][0])
        self.assertIn(warning, conclave.load_sweep(self.folder / "results/included.sqlite")["warnings"][0])


class ReleasedHalfDone(Sweeps):
    """`released_sweeps_COMMIT/`: the database has the second point, and the journal the first. `exported.csv` is its export."""
    commit = "0fb810b1"
    journal = "loss.shard-1-of-2.journal"
    mean = "110 ± 57"

    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / f"released_sweeps_{self.commit}", self.folder, dirs_exist_ok=True)

    def test_opens_whole_and_unchanged(self):
        before = (self.folder / "results/loss.sqlite").read_bytes()
        for source in ("loss.yaml", "results/loss.sqlite"):
            self.assertEqual((self.folder / "exported.csv").read_text(), self.export(source))
            self.expect(OK, self.conclave("report", source, "-o", "loss.svg"))
            self.assertIn(f"sent: {self.mean} F2, from 2 values", (self.folder / "loss.svg").read_text())
        self.assertRegex(self.conclave("sweep", "status", "loss.yaml").stdout, rf"– M +{self.mean} F2\n")
        self.assertEqual(before, (self.folder / "results/loss.sqlite").read_bytes())

    def test_resumes_from_its_journal_and_with_this_program(self):
        self.assertFalse(self.status("loss.yaml")["complete"])
        self.expect(OK, self.conclave("sweep", "merge", "results/loss.sqlite", self.journal))
        self.assertTrue(self.status("loss.yaml")["complete"])
        for done in (4, 0):  # the runs of another program are kept, but not reused
            self.assertIn(f": {done} run", self.expect(OK, self.conclave("sweep", "run", "loss.yaml")).stdout)
        self.assertEqual(4, self.status("loss.yaml")["other_runs"])


class HalfDoneByC6498d4c(ReleasedHalfDone):
    commit = "c6498d4c"


class HalfDoneBy3be71d5d(ReleasedHalfDone):
    commit = "3be71d5d"


class HalfDoneBy27aaab5e(ReleasedHalfDone):
    commit = "27aaab5e"


class HalfDoneByEb8a0b53(ReleasedHalfDone):
    commit = "eb8a0b53"


class HalfDoneBy8fe675c0(ReleasedHalfDone):
    commit = "8fe675c0"


class HalfDoneBy4d5b46ee(ReleasedHalfDone):
    commit = "4d5b46ee"

    def test_the_consoles_wording_replaces_the_stored_detail(self):
        exported = self.export("results/loss.sqlite", "--format", "jsonl")
        self.assertIn('"detail":"3 of 3 requests missed their deadline. The first: request 1', exported)


class HalfDoneByD728c291(ReleasedHalfDone):
    """This release also stores settings. `settings.csv` is its `export --settings` after it has merged the journal."""
    commit = "d728c291"

    def assert_has_settings_of(self, points):
        with open(self.folder / "settings.csv", newline="") as file:
            released = [row for row in csv.DictReader(file) if row["point"] in points]
        self.assertEqual({"stated", "derived", "default"}, {row["origin"] for row in released})

        for source in ("loss.yaml", "results/loss.sqlite"):
            self.assertEqual(released, list(csv.DictReader(io.StringIO(self.export(source, "--settings")))))

        frame = conclave.load_sweep(self.folder / "results/loss.sqlite", settings=True)
        self.assertEqual([(row["setting"], row["value"], row["origin"]) for row in released],
                         list(zip(frame["setting"], frame["text"], frame["origin"])))

    def test_settings_open_whole_and_unchanged(self):
        before = (self.folder / "results/loss.sqlite").read_bytes()
        self.assert_has_settings_of(points={"1"})
        self.assertEqual(before, (self.folder / "results/loss.sqlite").read_bytes())

    def test_settings_of_its_journal_are_merged_whole(self):
        self.expect(OK, self.conclave("sweep", "merge", "results/loss.sqlite", self.journal))
        self.assert_has_settings_of(points={"0", "1"})


class HalfDoneBy85ef53e0(HalfDoneByD728c291):
    commit = "85ef53e0"


class HalfDoneByDea95180(HalfDoneByD728c291):
    """These files state no seed, so their runs began at 0. They also state keys that no longer have an effect."""
    commit = "dea95180"
    journal = "loss.shard-1-of-1.journal"
    mean = "129 ± 152"

    def test_a_sweep_over_editions_with_hold_finds_its_runs(self):
        result = self.expect(OK, self.conclave("sweep", "export", "held.yaml"))
        self.assertEqual([("3", "0", "205"), ("3", "0", "194"), ("4", "0", "205"), ("4", "0", "194")],
                         [(row["edition"], row["seed"], row["value"]) for row in csv.DictReader(io.StringIO(result.stdout))])
        self.assertEqual("", result.stderr)

    def test_a_sweep_over_a_removed_key_opens_by_its_database(self):
        rows = csv.DictReader(io.StringIO(self.export("results/limits.sqlite")))
        self.assertEqual([("false", "239"), ("true", "239")],
                         [(row["agents.replica.raft.derive_limits"], row["value"]) for row in rows])


class HalfDoneBy99daace3(Sweeps):
    """The database of `loss` has the second repetition, and its journal the first. The CSV files are the exports of both.

    The database of `latency` has the histograms from which a percentile is pooled.
    """

    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / "released_sweeps_99daace3", self.folder, dirs_exist_ok=True)

    def test_runs_and_settings_are_merged_whole(self):
        self.assertFalse(self.status("loss.yaml")["complete"])
        self.expect(OK, self.conclave("sweep", "merge", "results/loss.sqlite", "loss.shard-1-of-2.journal"))
        for source in ("loss.yaml", "results/loss.sqlite"):
            self.assertEqual((self.folder / "exported.csv").read_text(), self.export(source))
            self.assertEqual((self.folder / "settings.csv").read_text(), self.export(source, "--settings"))

    def test_percentiles_are_pooled_from_its_histograms(self):
        before = (self.folder / "results/latency.sqlite").read_bytes()
        status = self.expect(OK, self.conclave("sweep", "status", "latency.yaml")).stdout
        self.assertRegex(status, r"40.00 ± 0 +80.00 ± 0")
        self.assertIn("a latency percentile is that of the units of all seeds together", status)
        self.assertEqual(before, (self.folder / "results/latency.sqlite").read_bytes())


if __name__ == "__main__":
    unittest.main()
