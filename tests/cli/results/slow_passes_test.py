"""A run that passes, but is slow or loses work, says why. Each test follows the advice that it finds."""

import unittest

from support import CliTest

PERIODIC_STALL = """edition: 4
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 8s } }
faults:
  - { behaviour: crash, agents: "replica[1]", at: 2s }
"""


def notes(report, kind):
    return [each for each in report["advisories"] if each["kind"] == kind]


class PassingRun(CliTest):
    def simulate(self, scenario, *edits):
        return self.run_json(self.write("s.yaml", scenario), "--no-trace", *(f"--set={edit}" for edit in edits))


class RepeatedStalls(PassingRun):
    def test_a_backlog_that_is_cleared_again_is_no_overload(self):
        report = self.simulate(PERIODIC_STALL)
        self.assertIs(False, report["performance"]["saturated"])
        self.assertEqual(["costly_timer"], [each["kind"] for each in report["advisories"] if each["kind"] != "assumed_values"])

    def test_idle_resources_need_no_limit_on_open_requests(self):
        """The limit on batches makes an overload, and the stall an unsteady throughput."""
        report = self.simulate(PERIODIC_STALL, "agents.replica.stack=[pbft]", "agents.replica.pbft={batch: 1, pipeline: 1}",
                               "platform={star: {latency: 25ms}}", "faults=[{link: slow, factor: 3, from: 6s}]")
        note, = notes(report, "saturated")
        self.assertIn("first_half_per_s", note["values"])
        self.assertNotIn("limit the clients", note["text"])


if __name__ == "__main__":
    unittest.main()
