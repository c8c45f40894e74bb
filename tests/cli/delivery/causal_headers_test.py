"""A run says when silent receivers have made its causal headers grow."""

import unittest

from support import CliTest

SCENARIO = """\
agents:
  - { group: peer, count: 40, stack: [exactly_once, causal, traffic], workload: { rate: 100/s, duration: 12s } }
"""
ACKNOWLEDGED = "agents.peer.causal.algorithm=acknowledged"


class CausalHeaders(CliTest):
    def notes(self, *settings):
        report = self.run_json(self.write("s.yaml", SCENARIO), "--no-trace", *(f"--set={each}" for each in settings))
        return [each["values"] for each in report["advisories"] if each["kind"] == "causal_headers"]

    def test_crashed_receivers_are_named(self):
        (note,) = self.notes(ACKNOWLEDGED, "faults=[{behaviour: crash, agents: 'peer[0..9]', at: 0s}]")
        self.assertEqual(10, note["receivers"])
        self.assertRegex(note["agent"], r"peer\[\d\]")
        self.assertLessEqual(note["count"], 30 * 10)

    def test_hybrid_gets_the_note_only_for_entries_that_outlast_its_patience(self):
        larger = ("agents.peer.count=64", "platform.star.latency=10ms", "agents.peer.traffic.pattern=random")
        self.assertEqual([], self.notes(*larger, "agents.peer.workload={requests: 40, every: 50ms, arrivals: poisson}"))
        self.assertEqual(1, len(self.notes("agents.peer.causal.dependencies=20",
                                           "faults=[{behaviour: crash, agents: 'peer[0..9]', at: 0s}]")))

    def test_loss_and_the_planned_headers_of_hybrid_get_no_note(self):
        self.assertEqual([], self.notes(ACKNOWLEDGED, "faults=[{link: loss, probability: 2%}]"))
        self.assertEqual([], self.notes())


if __name__ == "__main__":
    unittest.main()
