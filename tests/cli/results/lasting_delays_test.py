"""A fault that delays messages is named as a cause also if the late work never completes."""

import unittest

from support import CHECK_FAILED, CliTest

RAFT = """\
seed: 23
agents:
  - { group: node, count: 5, stack: [raft] }
  - { group: user, stack: [consensus_client], workload: { rate: 8/s, duration: 12s } }
checks: [{ progress: { within: 600ms } }]
"""


class LastingDelays(CliTest):
    def summary(self, *faults):
        scenario = self.write("s.yaml", RAFT + f"faults: [{', '.join(faults)}]\n")
        return self.expect(CHECK_FAILED, self.conclave("run", scenario, "--no-trace")).stdout

    def test_jitter_that_stops_the_service_is_named(self):
        self.assertIn("cause: `jitter` (`faults[0]`) delayed messages from 5 s until the end",
                      self.summary("{ link: jitter, mean: 400ms, from: 5s }"))

    def test_jitter_beside_a_lost_quorum_is_no_cause(self):
        self.assertNotIn("delayed messages", self.summary("{ link: jitter, mean: 1ms }",
                                                          '{ behaviour: crash, agents: "node[0..2]", at: 5s }'))


if __name__ == "__main__":
    unittest.main()
