"""Files that an earlier release has written are read: `released/` holds a scenario and a sweep, and what came of them.

They were made with the program of version 0.1.0 and are never made anew:
    conclave sweep run small_sweep.yaml                                    small_sweep.sqlite
    conclave sweep run small_sweep.yaml --shard 1/2 --journals .           small_sweep.shard-1-of-2.journal
    conclave run tiny.yaml --compress --out run                            run/
    conclave test --update tiny.yaml                                       expected.txt
"""

import csv
import io
import json
import pathlib
import shutil
import unittest

from support import CHECK_FAILED, OK, CliTest

RELEASED = pathlib.Path(__file__).parent / "released"


class Released(CliTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(RELEASED, self.folder, dirs_exist_ok=True)

    def rows(self, database):
        table = self.expect(OK, self.conclave("sweep", "export", database, "--wide")).stdout
        return [(row["platform.star.latency"], row["seed"], row["latency [ns]"], row["sent [1]"])
                for row in csv.DictReader(io.StringIO(table))]

    def test_database(self):
        self.assertEqual([("500us", "7", "4010520", "58"), ("500us", "8", "4010520", "58"),
                          ("1ms", "7", "8010520", "58"), ("1ms", "8", "8010520", "58")],
                         self.rows("small_sweep.sqlite"))

    def test_database_answers_for_its_sweep_file_and_grows(self):
        (self.folder / "results").mkdir()
        shutil.copy(self.folder / "small_sweep.sqlite", self.folder / "results")
        self.assertEqual(self.rows("small_sweep.sqlite"), self.rows("small_sweep.yaml"))
        self.expect(OK, self.conclave("sweep", "run", "small_sweep.yaml"))  # by another program: all is done again
        status = json.loads(self.expect(OK, self.conclave("sweep", "status", "small_sweep.yaml", "--json")).stdout)
        self.assertEqual((4, 4), (status["runs"], status["other_runs"]))

    def test_journal(self):
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "small_sweep.shard-1-of-2.journal"))
        self.assertEqual([("500us", "7", "4010520", "58"), ("500us", "8", "4010520", "58")], self.rows("merged.sqlite"))
        merge = self.conclave("sweep", "merge", "small_sweep.sqlite", "small_sweep.shard-1-of-2.journal")
        merged = self.expect(OK, merge)
        self.assertIn("2 runs of 1 journal", merged.stdout)
        self.assertEqual(4, len(self.rows("small_sweep.sqlite")))

    def test_trace_and_ladder(self):
        self.assertIn("equal", self.expect(OK, self.conclave("diff", "run", "run")).stdout)
        shiviz = self.expect(OK, self.conclave("trace", "export", "run", "--format", "shiviz", "-o", "-")).stdout
        self.assertIn("replica[3]", shiviz)
        # Where a run of today parts from it, the ladder leads there.
        differ = self.conclave("diff", "run", "tiny.yaml", "--set-b", "platform.star.latency=510us")
        self.expect(CHECK_FAILED, differ)
        self.assertEqual("", differ.stderr)

    def test_expectations(self):
        result = self.expect(CHECK_FAILED, self.conclave("test", "--json", "."))
        scenario, = json.loads(result.stdout)["scenarios"]
        self.assertEqual("tiny.yaml", scenario["file"].removeprefix("./"))
        self.assertIn("expected  pass 8f460b88b5e5c6b2c71de540053d57fb 99dc95a940071f81d91aa9398abb0f8b", scenario["failure"])
        self.assertIn("an earlier release recorded it", scenario["failure"])


if __name__ == "__main__":
    unittest.main()
