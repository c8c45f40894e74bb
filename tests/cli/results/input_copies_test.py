"""A result folder stands alone: it can be moved, and compared after its inputs have changed."""

import json
import shutil
import unittest

from python_support import PythonTest
from support import CHECK_FAILED, OK, USAGE

PROTOCOL = """\
import pathlib

import conclave
from parts import timing

HERE = pathlib.Path(__file__).parent


@conclave.protocol("ticker")
class Ticker(conclave.Agent):
    def on_start(self):
        self.period = float((HERE / "data/period.txt").read_text()) * timing.FACTOR
        self.on_timer(0)

    def on_timer(self, key):
        self.set_timer(0, self.period)
"""
SCENARIO = """\
seed: 1
python: [ticker.py]
platform: { star: { hosts: 2 } }
agents:
  - { group: a, count: 1, stack: [ticker], workload: { replay: { file: a/times.csv } } }
  - { group: b, count: 1, stack: [ticker], workload: { replay: { file: b/times.csv } } }
stop_at: 11s
"""


class InputCopies(PythonTest):
    def setUp(self):
        super().setUp()
        for name, text in {"s.yaml": SCENARIO, "ticker.py": PROTOCOL, "parts/timing.py": "FACTOR = 1", "data/period.txt": "0.001",
                           "a/times.csv": "time_s\n0\n1\n", "b/times.csv": "time_s\n0\n2\n"}.items():
            self.write("project/" + name, text)

    def record(self, out="run", *more):
        report = self.run_json("project/s.yaml", "--out", out, "--copy-data", *more)
        self.assertTrue(report["trace_omitted"])
        return report

    def test_it_is_repeated_after_a_move_and_without_the_project(self):
        first = self.record()
        shutil.rmtree(self.folder / "project")
        (self.folder / "run").rename(self.folder / "moved")
        self.assertNotIn(str(self.folder), (self.folder / "moved/scenario.yaml").read_text())
        self.assertNotIn("warning", self.expect(OK, self.conclave("report", "moved")).stderr)
        files = self.files(self.folder / "moved")
        self.assertEqual(first["fingerprint"], self.run_json("moved/scenario.yaml", "--out", "moved")["fingerprint"])
        self.assertEqual(files, self.files(self.folder / "moved"))

    def test_runs_before_and_after_an_edit_are_compared(self):
        self.record("before")
        self.write("project/parts/timing.py", "FACTOR = 0.9")
        self.record("after")
        self.assertIn("diverge", self.expect(CHECK_FAILED, self.conclave("diff", "before", "after")).stdout)

    def test_a_run_that_cannot_be_repeated_gets_a_page(self):
        self.record()
        for folder in ("project", "run/inputs"):
            shutil.rmtree(self.folder / folder)
        self.assertIn("the page has no trace", self.expect(OK, self.conclave("report", "run")).stderr)
        self.assertIn("<html", (self.folder / "report.html").read_text())
        self.expect(USAGE, self.conclave("report", "run", "-o", "run.svg"))

    def test_the_originals_serve_if_the_copies_lack_a_file(self):
        self.write("project/.env", "KEY=1")
        self.write("project/ticker.py", PROTOCOL + '(HERE / ".env").read_text()')
        self.assertIn("input_not_copied", [each["kind"] for each in self.record()["advisories"]])
        self.assertNotIn(".env", self.files(self.folder / "run/inputs"))
        self.assertNotIn("warning", self.expect(OK, self.conclave("report", "run")).stderr)

    def test_databases_and_loaded_modules_are_copied_and_a_missing_folder_is_noted(self):
        for name in ("data/keys.sqlite", "plugin.py", "logs/old.txt"):
            self.write("project/" + name, "")
        self.write("project/ticker.py", PROTOCOL + """
import importlib.util, sqlite3
sqlite3.connect(HERE / "data/keys.sqlite")
spec = importlib.util.spec_from_file_location("plugin", HERE / "plugin.py")
spec.loader.exec_module(importlib.util.module_from_spec(spec))
(HERE / "logs/new.txt").write_text("")""")
        report = self.record("run", "--set=python_outside_access=true")
        not_copied = [each["values"]["file"] for each in report["advisories"] if each["kind"] == "input_not_copied"]
        self.assertEqual([str(self.folder / "project/logs")], not_copied)
        self.assertLessEqual({"data/keys.sqlite", "plugin.py"}, set(self.files(self.folder / "run/inputs")))

    def test_a_large_input_stays_where_it_is(self):
        self.write("project/data/period.txt", "0.001" + " " * (8 << 20))
        self.assertIn("the limit is 8 MiB", self.record()["notes"][-1])
        self.assertEqual(["2", "2/times.csv", "times.csv"], self.files(self.folder / "run/inputs"))
        self.run_json("run/scenario.yaml")

    def test_a_later_run_replaces_only_unedited_copies(self):
        self.record()
        edited = self.write("run/inputs/ticker.py", "# edited")
        self.assertIn("ticker.py: was edited", self.expect(USAGE, self.conclave("run", "project/s.yaml", "--out", "run")).stderr)
        edited.rename(edited.with_name("mine.py"))
        verdict = json.loads((self.folder / "run/verdict.json").read_text())
        verdict["inputs"] += [{**each, "copy": each["copy"].replace("inputs", "inputs/../../project")}
                              for each in verdict["inputs"]]
        self.write("run/verdict.json", json.dumps(verdict))
        self.run_json(self.write("plain.yaml"), "--out", "run")
        self.assertEqual(["mine.py"], self.files(self.folder / "run/inputs"))
        self.write("run/inputs/ticker.py", "# not of a run")
        self.assertIn("ticker.py: was edited", self.expect(USAGE, self.conclave("run", "project/s.yaml", "--out", "run")).stderr)


if __name__ == "__main__":
    unittest.main()
