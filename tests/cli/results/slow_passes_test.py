"""A run that passes, but is slow or loses work, says why. Each test follows the advice that it finds."""

import unittest

from support import CHECK_FAILED, CliTest

PERIODIC_STALL = """\
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 8s } }
faults:
  - { behaviour: crash, agents: "replica[1]", at: 2s }
"""
CAUSAL_UNDER_LOSS = """\
agents:
  - { group: peer, count: 4, stack: [causal, traffic], workload: { rate: 20/s, duration: 5s } }
faults:
  - { link: loss, probability: 10% }
"""
SLOW_DISKS = """\
agents:
  - { group: replica, count: 3, stack: [raft], raft: { first_leader: 0 }, disk: { sync: 20ms } }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 2s } }
"""
FULL_LINK = """\
platform: { star: { bandwidth: 1Mbps } }
agents:
  - { group: source, stack: [traffic], traffic: { to: sink }, workload: { rate: 50/s, duration: 2s, payload: 5kB } }
  - { group: sink, stack: [traffic] }
"""
LARGE_INPUTS = """\
seed: 957
platform: { star: { latency: 5ms, bandwidth: 5Mbps } }
agents:
  - { group: bidder, count: 8, stack: [bidder] }
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { mechanism: confirmed_contract_net, tasks: [{ operations: 100Mf, input: 3MB }] }
    workload: { rate: 2/s, duration: 10s }
"""
SMALL_WINDOW = """\
platform: { star: { latency: 50ms } }
agents:
  - { group: source, stack: [exactly_once, fifo, traffic], exactly_once: { window: 4 },
      traffic: { to: sink }, workload: { rate: 100/s, duration: 5s } }
  - { group: sink, stack: [exactly_once, fifo, traffic], exactly_once: { window: 4 } }
"""
JITTERY_HIERARCHY = """\
agents:
  - { group: member, count: 6, stack: [hierarchy_member], hierarchy_member: { timeout: 30ms } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 10, work: 100Mf } }, workload: { rate: 1/s, duration: 2s } }
faults:
  - { link: jitter, mean: 20ms }
"""
LOSSY_AUCTION = """\
agents:
  - { group: seller, stack: [auctioneer], workload: { rate: 5/s, duration: 6s } }
  - { group: bidder, count: 5, stack: [bidder] }
faults:
  - { link: loss, probability: 30% }
"""


def notes(report, kind):
    return [each for each in report["advisories"] if each["kind"] == kind]


class PassingRun(CliTest):
    def simulate(self, scenario, *edits):
        return self.run_json(self.write("s.yaml", scenario), "--no-trace", *(f"--set={edit}" for edit in edits))


class RepeatedStalls(PassingRun):
    def test_a_backlog_that_is_cleared_again_is_no_overload(self):
        """The offers end in a stall, with a third of the requests open, so the run does not show that it keeps up either."""
        report = self.simulate(PERIODIC_STALL)
        self.assertIsNone(report["performance"]["saturated"])
        self.assertEqual(["costly_timer"], [each["kind"] for each in report["advisories"] if each["kind"] != "assumed_values"])

    def test_idle_resources_need_no_limit_on_open_requests(self):
        """The limit on batches makes an overload, and the slow links an unsteady throughput."""
        report = self.simulate(PERIODIC_STALL, "agents.replica.stack=[pbft]", "agents.replica.pbft={batch: 1, pipeline: 1}",
                               "platform={star: {latency: 25ms}}", "faults=[{link: slow, by: 100ms, from: 6s}]")
        note, = notes(report, "saturated")
        self.assertIn("first_half_per_s", note["values"])
        self.assertNotIn("limit the clients", note["text"])


class Causes(PassingRun):
    def test_lost_work_names_the_broken_assumption(self):
        self.assertRegex(self.simulate(CAUSAL_UNDER_LOSS)["causes"][0], "^`causal` assumes reliable links.*`exactly_once`")
        after = self.simulate(CAUSAL_UNDER_LOSS, "agents.peer.stack=[exactly_once, causal, traffic]")
        self.assertEqual((1, []), (after["performance"]["completed_share"], after["causes"]))

    def test_a_saturated_backlog_names_its_resource(self):
        report = self.simulate(FULL_LINK)
        self.assertEqual(([], True), (report["warnings"], report["performance"]["saturated"]))
        self.assertRegex(report["causes"][0], r"link was saturated.*\(`platform.star.bandwidth`\)$")
        self.assertEqual([], self.simulate(FULL_LINK, "platform.star.bandwidth=4Mbps")["causes"])

    def test_a_link_is_named_although_it_was_idle_after_the_overload(self):
        self.assertRegex(self.simulate(LARGE_INPUTS)["causes"][0], r"uplink was .*\(`platform.star.bandwidth`\)$")
        self.assertEqual([], self.simulate(LARGE_INPUTS, "platform.star.bandwidth=1Gbps")["causes"])

    def test_a_missed_value_of_expect_is_explained(self):
        for path in "performance.latency_ns.mean", "median(outcome.consensus.rounds[].latency_ns)":
            with self.subTest(path):
                scenario = SLOW_DISKS + f'expect: {{ values: {{ "{path}": "< 10ms" }} }}\n'
                missed = self.run_json(self.write("s.yaml", scenario), "--no-trace", code=CHECK_FAILED)
                self.assertIn("(`disk`)", " ".join(missed["causes"]))
                after = self.simulate(scenario, "agents.replica.disk.sync=1ms")
                self.assertEqual(([], []), (notes(after, "unmet_expectation"), after["causes"]))

    def test_a_sound_run_has_no_causes(self):
        self.assertEqual([], self.simulate(SLOW_DISKS)["causes"])


class Notes(PassingRun):
    def test_the_printed_window_carries_the_load(self):
        credit = "agents.source.exactly_once={}", "agents.sink.exactly_once={credit: 4}"
        for option, edits in ("window", ()), ("credit", credit):
            with self.subTest(option):
                values = notes(self.simulate(SMALL_WINDOW, *edits), "saturated")[0]["values"]
                self.assertEqual(f"the `{option}` of `exactly_once`", values["bottleneck"])
                after = self.simulate(SMALL_WINDOW, *edits, *(f"{path}={values['needed_window']}" for path in values["options"]))
                self.assertLess(after["performance"]["latency_ns"]["max"], 110e6)

    def test_a_window_is_not_blamed_for_another_limit(self):
        report = self.simulate(SMALL_WINDOW, "agents.source.exactly_once={window: 16, window_bytes: 500B}",
                               "agents.sink.exactly_once={}")
        self.assertEqual("unknown", report["work_timing"]["messages"]["bottleneck"])

    def test_the_printed_timeout_ends_the_false_suspicions(self):
        values = notes(self.simulate(JITTERY_HIERARCHY), "false_suspicions")[0]["values"]
        after = self.simulate(JITTERY_HIERARCHY, f"{values['option']}={values['needed_ns']}ns")
        self.assertEqual(0, after["outcome"]["hierarchy"]["suspicions"])

    def test_real_failures_are_no_false_suspicions(self):
        report = self.simulate(JITTERY_HIERARCHY, "agents.member.count=12",
                               'faults=[{behaviour: crash, agents: "member[6..11]", at: 1s}]')
        self.assertGreaterEqual(report["outcome"]["hierarchy"]["suspicions"], 5)
        self.assertEqual([], notes(report, "false_suspicions"))

    def test_loss_is_the_first_note_of_a_slow_auction(self):
        before = self.simulate(LOSSY_AUCTION)
        self.assertRegex([note for note in before["notes"] if not note.startswith("assumed")][0], "network lost.*`exactly_once`")
        after = self.simulate(LOSSY_AUCTION, "agents.seller.stack=[exactly_once, auctioneer]",
                              "agents.bidder.stack=[exactly_once, bidder]")
        self.assertEqual([], notes(after, "lossy_auction"))
        self.assertLess(after["performance"]["latency_ns"]["mean"], before["performance"]["latency_ns"]["mean"] / 2)


if __name__ == "__main__":
    unittest.main()
