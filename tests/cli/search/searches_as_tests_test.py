"""The section `explore`: it holds the options of that command, and makes `conclave test` search the scenario."""

import json
import re
import shlex
import subprocess
import unittest
from xml.etree import ElementTree

from support import CHECK_FAILED, OK, PROGRAM, TIME_LIMIT_S, USAGE, CliTest, clean_environment, end

# Without a reliable layer, `fifo` misses the loss of its last message.
FIFO = """\
agents: [{ group: peer, count: 2, stack: [fifo, traffic], workload: { requests: 2 } }]
checks: [conservation]
"""
BROKEN = FIFO + "explore: { schedules: 30, lossy: true }\n"
SOUND = BROKEN.replace("[fifo,", "[exactly_once, fifo,")

FRAGILE = """\
import os
import conclave

@conclave.layer("fragile", traits=conclave.Traits(idle_when_silent=True))
class Fragile(conclave.Layer):
    "passes everything on"
    def on_restart(self):
        %s
"""


class SearchTest(CliTest):
    def cases(self, *arguments, code=OK):
        result = self.expect(code, self.conclave("test", "--json", "--jobs=1", *arguments))
        return json.loads(result.stdout)["scenarios"]

    def explored(self, *arguments, code=OK):
        report = json.loads(self.expect(code, self.conclave("explore", "--json", "--jobs=1", *arguments)).stdout)
        return {key: value for key, value in report.items() if key not in ("file", "search_s", "advisories")}

    def follow(self, label, failure):
        return self.conclave(*shlex.split(re.search(f"^{label}: (.*)", failure, re.M)[1])[1:])


class Findings(SearchTest):
    def test_a_violation_is_saved_replayed_and_kept(self):
        self.write("tests/a.yaml", BROKEN)
        case, = self.cases(".", code=CHECK_FAILED)
        self.assertEqual(("pass", "conservation", "results/found/tests/a.yaml"),
                         (case["verdict"], case["search"]["check"], case["search"]["counterexample"]))
        saved = (self.folder / "results/found/tests/a.yaml").read_text()
        again, = json.loads(self.conclave("test", ".", "--json", "--jobs=3").stdout)["scenarios"]
        self.assertEqual(case["failure"], again["failure"])
        self.assertEqual(saved, (self.folder / "results/found/tests/a.yaml").read_text())
        self.assertIn("conservation", self.expect(CHECK_FAILED, self.follow("reproduce", case["failure"])).stdout)
        self.follow("keep it as a test", case["failure"])
        for each in self.cases("results/found", "tests/bug_1_a.yaml", code=CHECK_FAILED):
            self.assertFalse(each["passed"])
            self.assertNotIn("explore:", (self.folder / each["file"]).read_text())

    def test_a_violation_is_reported_at_once_and_survives_an_interrupt(self):
        self.write("a.yaml", BROKEN)
        process = subprocess.Popen([PROGRAM, "test", ".", "--jobs=1"], cwd=self.folder, env=clean_environment(), text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, process)
        self.assertRegex(process.stderr.readline(), "a.yaml: `conservation` is violated after")

        process.terminate()
        printed, _ = process.communicate(timeout=TIME_LIMIT_S)
        self.assertIn("the search violates `conservation`", printed)
        self.assertTrue((self.folder / "results/found/a.yaml").exists())

    def test_every_format_has_it(self):
        self.write("a.yaml", BROKEN)
        result = self.expect(CHECK_FAILED, self.conclave("test", ".", "--tap", "--github", "--junit=j.xml", "--found=out",
                                                         environment={"GITHUB_STEP_SUMMARY": "summary.md"}))
        plain = self.expect(CHECK_FAILED, self.conclave("test", ".", "--found=out")).stdout
        self.assertIn("0 passed, 1 failed", plain)
        self.assertIn("not ok 1", result.stdout)
        for text in (plain, result.stdout, result.stderr, (self.folder / "summary.md").read_text(),
                     ElementTree.parse(self.folder / "j.xml").find(".//failure").text):
            self.assertRegex(text, r"(?s)the search violates `conservation`.* run out/a.yaml")

    def test_update_accepts_no_finding(self):
        self.write("a.yaml", SOUND)
        case, = self.cases(".", "--update", "--seeds=2")
        self.assertEqual(30, case["search"]["schedules"])
        recorded = (self.folder / "expected.txt").read_text()
        self.write("a.yaml", BROKEN)
        for flags in ([], ["--update"]):
            case, = self.cases(".", *flags, code=CHECK_FAILED)
            self.assertTrue(case["failure"].startswith("the search violates"), case["failure"])
            self.assertNotIn("--update", case["failure"])
        self.assertEqual(recorded, (self.folder / "expected.txt").read_text())

    def test_a_crash_and_an_endless_step_fail_only_their_tests(self):
        for name, code in (("crash", "os.abort()"), ("loop", "while True: pass")):
            self.write(f"{name}.py", FRAGILE % code)
            self.write(f"{name}.yaml", SOUND.replace("fifo,", "fragile,").replace("lossy: true", "step_seconds: 1")
                       + f"python: [{name}.py]\n")
        self.write("sound.yaml", SOUND)
        crash, loop, sound = self.cases(".", code=CHECK_FAILED)
        self.assertIn("an execution crashed", crash["failure"])
        self.assertIn("an execution does not end", loop["failure"])
        self.assertIn("`explore.step_seconds`", loop["failure"])
        self.assertIn("crash_recover", (self.folder / loop["search"]["counterexample"]).read_text())
        self.assertTrue(sound["passed"])

    def test_a_search_that_checks_nothing_fails(self):
        self.write("a.yaml", SOUND.replace("30", "1"))
        self.write("b.yaml", SOUND.replace("checks: [conservation]", "promised_checks: false\nstop_at: 1s"))
        faultless, unchecked = self.cases(".", code=CHECK_FAILED)
        self.assertIn("tried no fault", faultless["failure"])
        self.assertIn("has no `checks`", unchecked["failure"])

    def test_warnings_fail_a_strict_search(self):
        self.write("a.yaml", SOUND + "heal_at: 1ms\n")
        self.assertIn("no fault outlasts", self.cases(".", "--strict")[0]["test_warnings"][0])
        self.write("a.yaml", SOUND.replace("lossy", "strict") + "heal_at: 1ms\n")
        self.assertIn("no fault outlasts", self.cases(".", code=CHECK_FAILED)[0]["failure"])

    def test_no_scenario_is_overwritten(self):
        self.write("a.yaml", BROKEN)
        other = self.write("other/a.yaml", FIFO)
        self.assertIn("run other/a_2.yaml", self.cases("a.yaml", "--found=other", code=CHECK_FAILED)[0]["failure"])
        self.assertEqual(FIFO, other.read_text())


class Options(SearchTest):
    def test_keys_and_flags_agree_and_share_a_state(self):
        self.write("keys.yaml", FIFO + "title: t\nexplore: { schedules: 9, seed: 4, requests: 1, group: peer, reliable: true,\n"
                   "  crashes: { peer: 1 }, without: [pauses], method: random, without_generator: [race] }\n")
        self.write("flags.yaml", FIFO + "title: t\n")
        flags = ("--schedules=9 --seed=4 --requests=1 --group=peer --reliable --crashes=peer=1 --without=pauses "
                 "--method=random --without-generator=race").split()
        self.assertEqual(self.explored("flags.yaml", *flags, "--state=s.json"), self.explored("keys.yaml"))
        self.assertEqual(9 + 12, self.explored("keys.yaml", "--state=s.json", "--set=explore.schedules=12")["schedules"])

    def test_flags_override_keys(self):
        self.write("a.yaml", BROKEN.replace("lossy", "lost_state: [peer], lossy"))
        report = self.explored("a.yaml", "--schedules=5", "--reliable", "--without=lost_state")
        self.assertEqual((5, "reliable"), (report["schedules"], report["fault_model"]["links"]))
        self.write("b.yaml", SOUND)
        self.assertEqual(30, self.explored("b.yaml", "--default-schedules=4")["schedules"])
        self.assertEqual(4, self.explored("b.yaml", "--default-schedules=4", "--set=explore=false")["schedules"])

    def test_an_included_section_is_merged_or_switched_off(self):
        self.write("base.yaml", BROKEN)
        self.write("a.yaml", "include: base.yaml\nexplore: { lossy: false }\n")
        self.write("b.yaml", "include: base.yaml\nexplore: false\nexpect: { verdict: pass }\n")
        merged, off = self.cases("a.yaml", "b.yaml")
        self.assertEqual(30, merged["search"]["schedules"])
        self.assertNotIn("search", off)

    def test_mistakes_have_a_position_and_a_remedy(self):
        for section, remedy in (("{ shedules: 5 }", "`schedules`"), ("{ without: [pause] }", "`pauses`"),
                                ("{ method: randm }", "`random`"), ("{ lost_state: [peers] }", "`peer`"),
                                ("{ without_generator: [races] }", "`race`"), ("{ jobs: 2 }", "--jobs"),
                                ("{ crashes: { peer: 3 } }", "at most 2"), ("{ crashes: 1 }", "worker: 1"),
                                ("{ lossy: true, reliable: true }", "exclude each other"), ("500", "schedules: 500"),
                                ("true\nexpect: { verdict: fail, because: no }", "`explore: false`")):
            with self.subTest(section):
                self.write("a.yaml", f"{FIFO}explore: {section}\n")
                self.assertRegex(self.expect(USAGE, self.conclave("explore", "a.yaml")).stderr,
                                 rf"(?s)a.yaml:[34]:\d+.*{remedy}")


if __name__ == "__main__":
    unittest.main()
