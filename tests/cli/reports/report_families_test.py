"""Reports of every family explain a failure by its conflicting events and its fault, and follow one unit of work."""

import json
import os
import re
import subprocess
import unittest

from report_test import Pages
from support import OK, PROGRAM, PROJECT, SMALL, CliTest, clean_environment

SCENARIOS = PROJECT / "scenarios"


class Families(Pages):
    def steps(self, name, *options):
        """Opens the report of a shipped scenario. Returns its steps as (text, fault)."""
        self.open(self.report(SCENARIOS / f"{name}.yaml", *options))
        self.assertEqual([], self.browser.run("""[...document.querySelectorAll("table")].flatMap(table =>
            [...table.rows[0].cells].filter((title, i) => table.rows[1] &&
                getComputedStyle(title).textAlign !== getComputedStyle(table.rows[1].cells[i]).textAlign)
            .map(title => title.innerText))"""))
        return [tuple(step) for step in self.browser.run("""[...document.querySelectorAll(".causes button")]
            .map(step => [step.firstChild.textContent, step.querySelector(".mark")?.textContent ?? ""])""")]

    def test_a_failure_shows_both_events_and_the_fault(self):
        for name, conflicting, fault, *options in (
                ("auction/fake_second_price", r"bidder\[\d\] bids ", "fake second price"),
                ("auction/cbba_phantom_winner", r"robot\[\d\] claims tasks", "phantom winner", "--seed", 3),
                ("hierarchy/split_bully", r"member\[2\] leads term|member\[0\] settles task", "lost"),
                ("delivery/amnesia", r"peer\[2\] delivers message", "crash recover"),
                ("pipeline/bare", r"owner\[0\] (submits|receives the result)", "lost", "--set", "stop_at=20s"),
                ("programs/liar", r"c\[\d\] completes ", "equivocate")):
            with self.subTest(name):
                steps = self.steps(name, *options)
                self.assertEqual(2, sum(bool(re.match(conflicting, text)) for text, _ in steps), steps)
                self.assertIn(fault, [mark for _, mark in steps])
                self.assertNotRegex(self.text("main"), r"job \d{10}")

    def test_a_passing_run_follows_one_unit_of_work(self):
        for name, work, section in (("auction/own_tables", "first auction", "Auctions"),
                                    ("auction/cbba", "first bundle", "Task bundles"),
                                    ("hierarchy/flat", "first job", "Hierarchy"),
                                    ("delivery/at_most_once", "slowest message", "Message delivery"),
                                    ("programs/broadcast", "first operation", "Operations")):
            with self.subTest(name):
                steps = " ".join(text for text, _ in self.steps(name))
                self.assertLessEqual(len(set(re.findall(r"task (\d+)", steps))), 1, steps)
                self.assertNotIn("emits", steps)
                headings = self.browser.run("[...document.querySelectorAll('h2')].map(heading => heading.innerText)")
                self.assertLessEqual({f"The {work}, step by step", section}, set(headings))

    def test_the_time_axis_leaves_out_idle_heartbeats(self):
        self.open(self.report(self.write("a.yaml", SMALL.replace("pbft", "raft"))))
        self.browser.run("new Promise(done => setTimeout(done, 100))")
        self.assertRegex(self.text("[aria-labelledby=space-time-diagram] [role=status]"), r"to (\d+\.\d+ ms|1\.\d+ s)$")

    def test_work_causes_and_fault_classes(self):
        self.write("a.yaml", SMALL + 'faults: [{ behaviour: silent, agents: "replica[2]" }, '
                                     '{ behaviour: crash, agents: "replica[3]", at: 50ms }]\n')
        self.conclave("run", "a.yaml", "--out", "out")
        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        self.open(self.report("out"))
        self.assertEqual("requests 1 of 3 2 open".split(), self.text("[aria-label=work] tbody").split()[:6])
        self.assertEqual([cause.replace("`", "") for cause in verdict["causes"]],
                         self.text("[aria-label='possible causes']").split("\n"))
        classes = "[...document.querySelectorAll('.legend .class')].map(key => key.innerText.slice(2))"
        self.assertEqual(["Byzantine", "benign fault"], self.browser.run(classes))

        # An older run has no work, and its trace does not tell the classes apart.
        trace = self.folder / "out/trace.jsonl"
        header, events = trace.read_text().split("\n", 1)
        self.assertTrue(header.endswith('"faulty":[2,3],"byzantine":[2]}'), header)
        trace.write_text(header.replace(',"byzantine":[2]', "") + "\n" + events)
        del verdict["work"], verdict["causes"]
        self.write("out/verdict.json", json.dumps(verdict))
        self.open(self.report("out"))
        self.assertEqual(["faulty"], self.browser.run(classes))
        self.assertIsNone(self.text("[aria-label=work]"))


class LargeBodies(CliTest):
    def peak_bytes(self, *arguments):
        child = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder, env=clean_environment(), stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        self.assertEqual(OK, child.returncode)
        return usage.ru_maxrss * 1024

    def test_memory_does_not_follow_the_size_of_bodies(self):
        self.expect(OK, self.conclave("run", self.write("a.yaml"), "--out", "out"))
        small = self.peak_bytes("report", "out")
        trace = self.folder / "out/trace.jsonl"
        lines = trace.read_text().splitlines(keepends=True)
        padding = '"padding":"' + "x" * 1_000_000 + '",'
        with trace.open("w") as out:
            for line in lines:
                out.write(re.sub(r'("body":\{"name":"\w+",)', lambda found: found[1] + padding, line, count=1))
        added = trace.stat().st_size
        self.assertGreater(added, 30_000_000)
        self.assertLess(self.peak_bytes("report", "out") - small, added / 2)


class Perfetto(CliTest):
    def test_the_layout_of_a_line_does_not_change_the_export(self):
        """Lines with white space and in another order are parsed by the JSON library, and the others directly."""
        self.expect(OK, self.conclave("run", self.write("a.yaml"), "--out", "out"))
        trace = self.folder / "out/trace.jsonl"
        odd = r'"z":[-1,0.5,1e3,18446744073709551616,null,[],{}],"":"","\u00e4\n":{"b":true,"a":"\"ü"},"view":7,'
        trace.write_text(trace.read_text().replace('"body":{"name":"prepare",', '"body":{"name":"prepare",' + odd))
        self.expect(OK, self.conclave("trace", "export", "out", "--format", "perfetto", "-o", "direct"))
        trace.write_text("".join(json.dumps(json.loads(line), sort_keys=True) + "\n" for line in trace.read_text().splitlines()))
        self.expect(OK, self.conclave("trace", "export", "out", "--format", "perfetto", "-o", "parsed"))
        self.assertEqual((self.folder / "parsed").read_bytes(), (self.folder / "direct").read_bytes())

    def test_a_damaged_body_is_reported_with_its_line(self):
        self.expect(OK, self.conclave("run", self.write("a.yaml"), "--out", "out"))
        trace = self.folder / "out/trace.jsonl"
        text = trace.read_text()
        line = text.count("\n", 0, text.index('"body":{')) + 1
        trace.write_text(text.replace('"body":{', '"body":{"a":tru,', 1))
        self.assertIn(f"line {line}: damaged", self.conclave("trace", "export", "out", "--format", "perfetto").stderr)


if __name__ == "__main__":
    unittest.main()
