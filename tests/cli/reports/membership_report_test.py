"""The report of a SWIM run shows its detections, and explains a failed check."""

import unittest

from report_test import Pages
from support import PROJECT

SCENARIOS = PROJECT / "scenarios/membership"


class Membership(Pages):
    def test_a_passing_run_follows_the_first_detection(self):
        self.open(self.report(SCENARIOS / "crash.yaml"))
        self.assertRegex(self.text(".causes"), r"(?s)probe of member\[7\].*suspects member\[7\].*lists member\[7\] as dead")
        for wanted in ("The first failure detection, step by step", "Members down and listed as dead", "2 detected by all"):
            self.assertIn(wanted, self.text("main"))
        self.assertNotIn("False accusations", self.text("main"))

    def test_a_real_failure_precedes_an_earlier_false_death(self):
        swim = "{ profile: paper, probe_interval: 1s, suspicion_timeout: 1s }"
        lossy = (f"seed: 0\nstop_at: 40s\nagents: [{{ group: member, count: 32, stack: [swim], swim: {swim} }}]\n"
                 "faults:\n  - { link: loss, probability: 20% }\n")
        self.open(self.report(self.write("a.yaml", lossy + '  - { behaviour: crash, agents: "member[7]", at: 20s }\n')))
        self.assertRegex(self.text("[aria-labelledby^=the-first-failure-detection] .causes"), r"probe of member\[7\]")
        self.open(self.report(self.write("a.yaml", lossy)))
        self.assertIn("The first false death, step by step", self.text("main"))

    def test_a_false_death_is_traced_to_the_byzantine_member(self):
        self.open(self.report(SCENARIOS / "false_suspicion.yaml", "--set", "faults[0].claim=dead"))
        self.assertIn("the claim came from member[3]", self.text("h1"))
        self.assertRegex(self.text(".causes"), r"(?s)member\[3\]: accused a member falsely.*as dead")
        self.assertIn("False accusations", self.text("main"))

    def test_a_late_detection_shows_the_crash_and_the_first_suspicion(self):
        self.open(self.report(SCENARIOS / "crash.yaml", "--set", "agents.member.swim.suspicion_timeout=30s"))
        self.assertRegex(self.text(".causes"), r"(?s)member\[7\].*crashed.*suspects member\[7\]")


if __name__ == "__main__":
    unittest.main()
