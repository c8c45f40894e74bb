"""The commands that view a run folder show what an earlier release stored, also if this one runs it differently.

Version 0.14.0 wrote these folders of `released_dea95180/`, which are never regenerated:

    conclave run tiny.yaml --compress --out run
    conclave run large.yaml --out large    too large to keep its trace
    conclave run idle.yaml --no-trace --no-waits --out idle
    conclave run hierarchy.yaml --no-trace --out hierarchy
    conclave run families.yaml --no-trace --out families
"""

import json
import pathlib
import shlex
import shutil
import subprocess
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

RELEASES = pathlib.Path(__file__).parent
EXPORT = ("trace", "export", "--format", "shiviz")
MESSAGE = """\
large was written by Conclave 0.14.0 without a trace, and this version runs it differently
      = for a new run with its settings: conclave run large/scenario.yaml --trace --out large-again
"""


class ReleasedFolders(CliTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(RELEASES / "released_dea95180", self.folder, dirs_exist_ok=True)

    def change_verdict(self, folder, **keys):
        verdict = self.folder / folder / "verdict.json"
        verdict.write_text(json.dumps(json.loads(verdict.read_text()) | keys))

    def contents(self, folder):
        return {path.name: path.read_bytes() for path in (self.folder / folder).iterdir()}


class Scenarios(CliTest):
    def test_the_scenario_of_every_stored_folder_runs(self):
        files = sorted(RELEASES.glob("released*/*/scenario.yaml"))
        self.assertGreaterEqual(len(files), 22)
        for file in files:
            with self.subTest(file=str(file.relative_to(RELEASES))):
                # The stalled run expects `progress: pass` without evidence, which now needs `untested`.
                code = CHECK_FAILED if file.parent.name == "stalled" else OK
                work = self.run_json(file, "--no-trace", "--out", "out", code=code)["work"]
                self.assertTrue(work and all(kind["completed"] > 0 for kind in work.values()), work)


class Events(ReleasedFolders):
    def test_outputs_that_need_them_are_refused(self):
        before = self.files()
        for command in ((*EXPORT, "large"), ("report", "large", "-o", "why.svg"), ("report", "run", "large")):
            self.assertIn(MESSAGE, self.expect(USAGE, self.conclave(*command)).stderr)
        self.assertEqual(before, self.files())

    def test_a_page_does_without_them(self):
        self.assertIn("the page has no trace, because " + MESSAGE, self.expect(OK, self.conclave("report", "large")).stderr)

    def test_the_advised_command_replaces_no_folder(self):
        stored = self.contents("large")
        for new in ("large-again", "large-again-2"):
            advice = self.expect(USAGE, self.conclave(*EXPORT, "large/")).stderr.partition("its settings: ")[2]
            self.assertFalse((self.folder / new).exists())
            self.expect(OK, self.conclave(*shlex.split(advice)[1:]))
            self.assertTrue((self.folder / new / "trace.jsonl").exists())
        self.assertEqual(stored, self.contents("large"))

    def test_a_repetition_with_the_same_fingerprint_supplies_them(self):
        self.run_json("tiny.yaml", "--no-trace", "--out", "same")
        self.change_verdict("same", version="0.14.0")
        self.assertIn("replica[3]", self.expect(OK, self.conclave(*EXPORT, "same", "-o", "-")).stdout)


class Waits(ReleasedFolders):
    def test_the_stored_parts_are_printed(self):
        result = self.expect(OK, self.conclave("waits", "large"))
        self.assertIn(MESSAGE, result.stderr)
        self.assertTrue(result.stdout.startswith("as stored by 0.14.0\nrequests: 1000 with a path\n"), result.stdout)
        self.assertRegex(result.stdout, r"agents.replica.raft.election_timeout +1.87 ms")

    def test_they_equal_those_of_a_repetition_even_with_a_trace(self):
        self.run_json("large.yaml", "--compress", "--out", "new")
        repeated = self.expect(OK, self.conclave("waits", "new")).stdout.partition("\n\n")[0]
        self.change_verdict("new", version="0.14.0", fingerprint="0" * 32)
        stored = self.expect(OK, self.conclave("waits", "new"))
        self.assertEqual(["as", "stored", "by", "0.14.0", *repeated.split()], stored.stdout.split())
        self.assertIn("new was written by Conclave 0.14.0, and this version runs it differently", stored.stderr)

    def test_one_kind_is_selected(self):
        self.change_verdict("families", fingerprint="0" * 32)
        self.assertEqual(4, self.expect(OK, self.conclave("waits", "families")).stdout.count("with a path"))
        jobs = self.expect(OK, self.conclave("waits", "families", "--kind", "jobs")).stdout
        self.assertEqual(["jobs: 1 with a path"], [line for line in jobs.splitlines() if "with a path" in line])
        self.assertIn("did you mean `jobs`?", self.expect(USAGE, self.conclave("waits", "families", "--kind", "jobz")).stderr)

    def test_what_was_not_stored_is_refused(self):
        self.assertIn(MESSAGE, self.expect(USAGE, self.conclave("waits", "large", "--unit", "slowest")).stderr)
        for timing in ({"requests": {"waits": None}}, {"requests": {}}):
            self.change_verdict("large", work_timing=timing)
            self.assertIn("no waits are stored: " + MESSAGE, self.expect(USAGE, self.conclave("waits", "large")).stderr)
        self.change_verdict("large", work_timing={"requests": {"waits": {"units": "many"}}})
        self.assertIn("large/verdict.json: damaged", self.expect(USAGE, self.conclave("waits", "large")).stderr)


class Diff(ReleasedFolders):
    def test_a_folder_equals_its_copy(self):
        shutil.copytree(self.folder / "large", self.folder / "copy")
        self.assertIn("equal, by their stored fingerprints", self.expect(OK, self.conclave("diff", "large", "copy")).stdout)
        self.assertEqual({"equal": True, "versions": {"a": "0.14.0", "b": "0.14.0"}, "verdicts_agree": True, "verdicts": []},
                         json.loads(self.expect(OK, self.conclave("diff", "large", "copy", "--json")).stdout))

    def test_verdicts_and_figures_that_differ_are_listed(self):
        without_quorum = ("--set-b", "faults=[{ behaviour: crash, agents: replica, at: 2s }]")
        result = self.expect(CHECK_FAILED, self.conclave("diff", "large", "large.yaml", *without_quorum))
        self.assertRegex(result.stdout, "^A is a run of Conclave 0.14.0 and B of .*\n.*the first event that differs is unknown")
        for line in ("verdict: pass → fail", "check progress: pass → fail", "completed requests: 1000 → "):
            self.assertIn(line, result.stdout)
        self.assertNotIn("agreement", result.stdout)
        self.assertIn(MESSAGE, result.stderr)

        found = json.loads(self.expect(CHECK_FAILED, self.conclave("diff", "large", "run", "--json")).stdout)
        self.assertEqual((False, False), (found["equal"], "number" in found))
        self.assertIn({"check": "durability", "a": "pass", "b": None}, found["verdicts"])
        self.assertIn({"path": "work.requests.completed", "a": 1000, "b": 2}, found["figures"])

    def test_equal_events_do_not_hide_another_verdict(self):
        self.run_json("tiny.yaml", "--out", "old")
        self.change_verdict("old", version="0.14.0")
        stricter = ("diff", "old", "tiny.yaml", "--set-b", "checks[3].progress.within=1ms")
        said = self.expect(CHECK_FAILED, self.conclave(*stricter)).stdout
        self.assertRegex(said, "^A is a run of Conclave 0.14.0 and B of .*\n.*event by event, but their verdicts differ")
        self.assertIn("check progress: pass → fail", said)

        found = json.loads(self.expect(CHECK_FAILED, self.conclave(*stricter, "--json")).stdout)
        self.assertEqual((True, False), (found["equal"], found["verdicts_agree"]))
        self.assertIn({"check": None, "a": "pass", "b": "fail"}, found["verdicts"])

    def test_further_checks_that_pass_are_only_listed(self):
        said = self.expect(OK, self.conclave("diff", "tiny.yaml", "tiny.yaml", "--set-b", "promised_checks=false")).stdout
        self.assertRegex(said, "(?s)but their checks differ.*check durability: pass → not checked")

    def test_equal_fingerprints_do_not_hide_another_verdict(self):
        shutil.copytree(self.folder / "large", self.folder / "copy")
        self.change_verdict("copy", version="0.13.0", verdict="fail")
        self.assertRegex(self.expect(CHECK_FAILED, self.conclave("diff", "large", "copy")).stdout,
                         "(?s)0.14.0 and B of 0.13.0.*stored fingerprints, but their verdicts differ.*verdict: pass → fail")

    def test_two_releases_are_named_only_if_their_runs_differ(self):
        differ = self.conclave("diff", "run", "tiny.yaml", "--set-b", "platform.star.latency=510us")
        self.assertRegex(self.expect(CHECK_FAILED, differ).stdout, "^A is a run of Conclave 0.14.0 and B of .*\nthe runs diverge")
        shutil.copytree(RELEASES / "released_85ef53e0/run", self.folder / "older")
        self.assertEqual("the two runs are equal, event by event\n", self.expect(OK, self.conclave("diff", "run", "older")).stdout)


class UnloadableScenario(ReleasedFolders):
    def setUp(self):
        super().setUp()
        for folder in ("run", "large"):
            file = self.folder / folder / "scenario.yaml"
            file.write_text(file.read_text() + "forgotten_key: 1\n")

    def test_a_trace_needs_no_scenario(self):
        for command in (("report", "run"), ("report", "run", "run"), (*EXPORT, "run"), ("diff", "run", "run")):
            self.assertEqual("", self.expect(OK, self.conclave(*command)).stderr)

    def test_the_run_is_not_repeatable(self):
        self.expect(OK, self.conclave("diff", "large", "large"))
        for code, command in ((OK, ("waits", "large")), (OK, ("report", "large")), (USAGE, (*EXPORT, "large"))):
            self.assertRegex(self.expect(code, self.conclave(*command)).stderr,
                             "(?s)without a trace, and its scenario.yaml no longer loads.*forgotten_key.*--out large-again\n")

    def test_the_advice_gives_a_new_run(self):
        stored = self.contents("large")
        advice = self.expect(OK, self.conclave("waits", "large")).stderr
        subprocess.run(shlex.split(advice.split("correct the copy: ")[1].splitlines()[0]), cwd=self.folder, check=True)
        copy = self.folder / "large-corrected/scenario.yaml"
        copy.write_text(copy.read_text().replace("forgotten_key: 1\n", ""))

        self.expect(OK, self.conclave(*shlex.split(advice.partition("its settings: ")[2])[1:]))
        self.assertEqual(stored, self.contents("large"))


if __name__ == "__main__":
    unittest.main()
