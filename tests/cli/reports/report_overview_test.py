"""A report begins with the console's figures, draws a constant load as constant, and shows all levels of a hierarchy."""

import json
import unittest

from report_test import Pages
from support import PROJECT, SMALL

PEERS = """\
edition: 2
seed: 1
platform: { star: { hosts: 8, latency: 10ms } }
stop_at: 60s
agents:
"""
MEMBERS = """\
edition: 2
seed: 1
platform: { star: { hosts: 101 } }
agents:
  - { group: member, count: 100, stack: [hierarchy_member], hierarchy_member: { %s } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 4 } }, workload: { requests: 1, every: 1s } }
faults: [{ behaviour: crash, agents: "member[95..99]", at: 499ms }]
stop_at: 500ms
"""


class Overview(Pages):
    def texts(self, selector):
        return self.browser.run(f"[...document.querySelectorAll({selector!r})].map(one => one.textContent)")

    def test_the_first_screen_has_the_work_and_both_plots(self):
        for scenario in (self.write("a.yaml"), *(PROJECT / f"scenarios/{name}.yaml" for name in (
                "auction/overclaiming", "hierarchy/flat", "delivery/at_most_once"))):
            with self.subTest(scenario):
                self.open(self.report(scenario))
                self.assertEqual("Work", self.text("h2"))
                self.browser.run("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
                self.assertEqual(2, len(self.texts("[aria-labelledby=work] canvas")))
                self.assertLess(self.browser.run("document.querySelector('section').getBoundingClientRect().bottom"), 800)

    def test_the_figures_are_those_after_the_warm_up(self):
        self.open(self.report(self.write("a.yaml", SMALL + "over_time: { every: 100ms, after: 100ms }\n")))
        self.assertEqual("100 ms", self.rows("work")[0]["measured from"])

    def offered_rates(self, *workloads):
        groups = "".join(f"  - {{ group: peer{i}, count: 2, stack: [at_most_once, traffic], workload: {{ {load} }} }}\n"
                         for i, load in enumerate(workloads))
        self.open(self.report(self.write("a.yaml", PEERS + groups)))
        return [round(row[1], 3) for row in self.plotted("Message rates") if row[1] is not None]

    def test_a_constant_load_is_constant(self):
        for rate, *workloads in ((20, "requests: 100, every: 100ms"), (2 / 0.037, "requests: 101, every: 37ms, start: 1234ms"),
                                 (7, "rate: 7/s, duration: 20s"),
                                 (20 / 0.21, "requests: 140, every: 30ms", "requests: 60, every: 70ms")):
            with self.subTest(workloads):
                rates = self.offered_rates(*workloads)
                self.assertGreaterEqual(len(rates), 8)
                self.assertEqual({round(rate, 3)}, set(rates))

    def test_a_changing_load_changes(self):
        rates = self.offered_rates("requests: 100, every: 100ms", "requests: 30, every: 100ms, start: 3s")
        self.assertEqual((20, 40, 20), (rates[0], max(rates), rates[-1]))

    def test_a_wide_hierarchy_accounts_for_every_member(self):
        for structure, levels in (("structure: flat", 2), ("structure: tree, span: 5", 4)):
            with self.subTest(structure):
                self.open(self.report(self.write("a.yaml", MEMBERS % structure)))
                sizes, folded = ([int(text.split()[0]) for text in self.texts(f".tree .{part}")] for part in ("level", "folded"))
                self.assertEqual((levels, 100), (len(sizes), sum(sizes)))
                self.assertEqual(100, sum(folded) + len(self.texts(".tree circle")))

    def test_untested_checks_and_work_are_not_shown_as_passed(self):
        self.run_json(self.write("a.yaml"), "--out", "out")
        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        for check in verdict["checks"]:
            check["cases"] = {"held": 2, "violated": 0, "excused": 5, "undecided": 7}
        verdict["checks"][0]["kind"] = "vacuous"
        verdict["checks"][0]["cases"]["held"] = 0
        verdict["advisories"] = [{"values": {"group": "client", "never_offered": 9}}]
        self.write("out/verdict.json", json.dumps(verdict))
        self.open(self.report("out"))
        self.assertIn("3 of 4 checks pass; 1 was untested.", self.text("h1"))
        self.assertEqual([["? untested", "0", "5", "7"], ["✔ pass", "2", "5", "7"]],
                         [[row[key] for key in ("verdict", "cases checked", "skipped", "undecided")]
                          for row in self.rows("checks")[:2]])
        self.assertIn("Never offered: 9 requests of client.", self.text("section"))


if __name__ == "__main__":
    unittest.main()
