"""A probability, delay or length of zero switches a fault off, so that a sweep can begin there."""

import json
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

PBFT = """\
agents:
  - { group: replica, count: 4, stack: [pbft], disk: { sync: 1ms } }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 1s } }
"""
# All replicas are faulty, so that no check has a case if they count as Byzantine.
BEHAVIOURS = [
    "slow, by: 0ms", "delay, by: 0ms", "omit, sends: 0%", "omit, receives: 0%", "disk_slow, by: 0ms", "disk_slow, factor: 1",
    "equivocate, share: 0%", "early_ack, by: 0ms", "epoch_rollback, by: 0ms", "stalled_replies, by: 0ms", "misreport, share: 0%",
    "hoard, share: 0%", "two_roots, share: 0%", "churn, up: 100ms, down: 0s", "churn, up: 100ms, down: { mean: 0s, cap: 1s }",
    "pause, at: 200ms, lasts: 0s", "crash, at: 200ms, lasts: 0s", "power_failure, at: 200ms, lasts: 0s", "silent, lasts: 0s",
    "clock_freeze, at: 200ms, lasts: 0s"]
LINKS = [
    "loss, probability: 0%", "duplicate, probability: 0%", "partition, agents: replica, probability: 0%", "slow, by: 0ms",
    "jitter, mean: 0ms", "jitter, mean: 0ms, distribution: normal, deviation: 5ms, cap: 1s", "reorder, spread: 0ms",
    "burst_loss, loss_when_bad: 0%", "burst_loss, bad: 0ms", "partition, agents: replica, at: 200ms, lasts: 0s",
    "bandwidth, limit: 1kbps, lasts: 0s"]


class ZeroFaults(CliTest):
    def result(self, *faults, more=""):
        entries = ", ".join(f"{{ {fault} }}" for fault in faults)
        return self.run_json(self.write("s.yaml", f"{PBFT}faults: [{entries}]\n{more}"), "--strict", "--no-trace")

    def test_each_zero_gives_the_run_without_the_fault(self):
        plain = self.result()["fingerprint"]
        for fault in [f"agents: replica, behaviour: {each}" for each in BEHAVIOURS] + [f"link: {each}" for each in LINKS]:
            with self.subTest(fault):
                self.assertEqual(plain, self.result(fault)["fingerprint"])
        self.assertEqual(plain, self.result(more="outages: [{ host: host-0, at: 200ms, lasts: 0s }]")["fingerprint"])

    def test_every_behaviour_with_a_probability(self):
        faults = [f"behaviour: {each['name']}, agents: replica, probability: 0%"
                  for each in json.loads(self.conclave("explain", "--all", "--json").stdout)
                  if each["kind"] == "behaviour" and each["family"] in ("any", "delivery", "models")
                  and any(option["name"] == "probability" for option in each["options"])
                  and not any(option["required"] for option in each["options"])]
        self.assertGreater(len(faults), 10)
        self.assertEqual(self.result()["fingerprint"], self.result(*faults)["fingerprint"])

    def test_one_amount_above_zero_keeps_a_fault_on(self):
        plain = self.result()["fingerprint"]
        for fault in ("link: burst_loss, bad: 0ms, loss_when_good: 2%", "link: slow, by: 1ns",
                      'behaviour: delay, agents: "replica[3]", by: 0ms, spread: 1ms',
                      'behaviour: omit, agents: "replica[3]", sends: 0%, receives: 50%',
                      'behaviour: disk_slow, agents: "replica[3]", by: 0ms, factor: 2',
                      'behaviour: crash_recover, agents: "replica[3]", when: { slot: 2 }, lasts: 0s'):
            with self.subTest(fault):
                self.assertNotEqual(plain, self.result(fault)["fingerprint"])

    def test_other_link_faults_keep_their_random_numbers(self):
        jitter = "link: jitter, mean: 1ms"
        self.assertEqual(self.result("link: loss, probability: 0%", jitter)["performance"],
                         self.result("link: slow, by: 0ns", jitter)["performance"])

    def test_a_link_fault_that_is_off_hides_no_stall(self):
        for fault in "slow, by: 10s, probability: 0%", "loss, probability: 0%, until: 50s":
            with self.subTest(fault):
                faults = f"faults: [{{ link: partition, agents: client, from: 200ms }}, {{ link: {fault} }}]\n"
                other = "  - { group: other, stack: [consensus_client], workload: { rate: 1/s, duration: 50s } }\n"
                self.run_json(self.write("s.yaml", f"{PBFT}{other}{faults}stop_at: 60s"), "--no-trace", code=CHECK_FAILED)

    def test_a_restart_without_downtime_is_explained(self):
        notes = self.result("behaviour: crash, agents: replica, at: 200ms, lasts: 0s")["advisories"]
        self.assertTrue(any("for an immediate restart" in each["text"] for each in notes), notes)

    def test_a_fault_that_is_off_is_still_validated(self):
        for fault, error in (("behaviour: slow, agents: replca, by: 0ms", "unknown group"),
                             ("link: los, lasts: 0s", "unknown link rule"),
                             ("behaviour: churn, agents: replica, up: 0s, down: 1s", "out of range"),
                             ("behaviour: churn, agents: replica, up: 1s, down: { mean: 0s, distribution: weibull }", "`shape`")):
            self.write("s.yaml", f"{PBFT}faults: [{{ {fault} }}]")
            self.assertIn(error, self.expect(USAGE, self.conclave("validate", "s.yaml")).stderr)

    def test_a_sweep_begins_at_zero(self):
        self.write("s.yaml", PBFT + "faults: [{ link: loss, probability: 1% }, { link: jitter, mean: 1ms }]")
        self.write("w.yaml", """scenario: s.yaml
parameters: [grid: { "faults[0].probability": [0%, 5%], "faults[1].mean": [0ms, 2ms] }]""")
        self.assertNotIn("warning", self.expect(OK, self.conclave("sweep", "run", "w.yaml")).stdout)


if __name__ == "__main__":
    unittest.main()
