"""The formats that version 0.16.0 has extended still open. `written_by_0_16_0/` is never regenerated:

    conclave run limited.yaml --compress --out run
    conclave sweep run rates.yaml --shard 1/2 --journals .     rates.shard-1-of-2.journal

The database has the second shard, and `exported.csv` is the export of the whole sweep.
"""

import contextlib
import json
import pathlib
import shutil
import sqlite3
import unittest

from support import OK
from sweep_support import Sweeps

DATABASE = "results/rates.sqlite"


class Stored(Sweeps):
    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / "written_by_0_16_0", self.folder, dirs_exist_ok=True)


class RunFolder(Stored):
    def test_a_trace_with_limited_agents_opens(self) -> None:
        self.assertEqual("", self.expect(OK, self.conclave("report", "run")).stderr)
        exported = self.expect(OK, self.conclave("trace", "export", "run", "--format", "shiviz", "-o", "-"))
        self.assertIn("peer[1]", exported.stdout)

    def test_the_stored_stages_of_its_waits_are_printed(self) -> None:
        # Another release and fingerprint keep the command from using a repetition of the run.
        verdict = json.loads((self.folder / "run/verdict.json").read_text())
        self.write("run/verdict.json", json.dumps(verdict | {"version": "0.15.0", "fingerprint": "0" * 32}))

        printed = self.expect(OK, self.conclave("waits", "run")).stdout
        self.assertRegex(printed, r"(?s)^as stored by.*\n  waiting +10 ms .*\n    for its arrival +10 ms")


class PythonSweep(Stored):
    """The Python package is part of the scenario, so a later program opens this sweep by its database."""

    def test_the_journal_is_merged_whole(self) -> None:
        self.assertFalse(self.status(DATABASE)["complete"])
        self.expect(OK, self.conclave("sweep", "merge", DATABASE, "rates.shard-1-of-2.journal"))

        self.assertEqual((self.folder / "exported.csv").read_text(), self.export(DATABASE))
        self.assertIn("all designs keep up", self.expect(OK, self.conclave("sweep", "status", DATABASE)).stdout)

        with contextlib.closing(sqlite3.connect(self.folder / DATABASE)) as database:
            inputs = [row[1] for row in database.execute("SELECT * FROM run_inputs")]
        self.assertEqual((4, 4), (inputs.count("seconds.txt"), inputs.count("skip.txt")))


if __name__ == "__main__":
    unittest.main()
