"""The console accepts the words that a user tries first, and its hints lead to what was meant."""

import re
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

RAFT = """\
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, start: 1s, duration: 2s } }
"""
PBFT = RAFT.replace("5, stack: [raft]", "4, stack: [pbft]")


class FaultHints(CliTest):
    def errors(self, text):
        return self.expect(USAGE, self.conclave("validate", self.write("s.yaml", RAFT + text))).stderr

    def test_a_repeating_fault_is_told_what_to_write(self):
        fault = '{ link: partition, agents: "replica[4]", from: 7s, lasts: 500ms, every: 1s }'
        hint = self.errors(f"faults: [{fault}]")
        self.assertRegex(hint, "one entry for each time, the next one with `from: 8s`\n.*`behaviour: churn`")
        self.assertNotIn("over_time", hint + self.errors(f"swarm: {{ of: replica, draw: [{fault}] }}"))

    def test_no_key_of_a_fault_moves_to_another_section(self):
        for key in ("seed: 3", "latency: 5ms", "progress: { within: 5s }", "transport: tcp"):
            with self.subTest(key):
                self.assertNotRegex(self.errors(f"faults: [{{ link: loss, {key} }}]"), "replace .* (at the top level|in `)")


class RestBesideLeader(CliTest):
    def fingerprint(self, scenario, *faults):
        return self.run_json(self.write("s.yaml", f"{scenario}faults: [{', '.join(faults)}]"), "--strict")["fingerprint"]

    def test_at_a_time(self):
        cut = '{ link: partition, between: ["replica[leader]", "%s"], from: 1500ms, until: 2500ms }'
        self.assertEqual(self.fingerprint(RAFT, cut % "replica"), self.fingerprint(RAFT, cut % "replica[rest]"))

    def test_in_given_views(self):
        cut = '{ link: partition, between: ["replica[%s]", %s], when: { view: %s }, until: 10s }'
        self.assertEqual(self.fingerprint(PBFT, cut % (0, '"replica[1..3]"', 0), cut % (1, '["replica[0]", "replica[2..3]"]', 1)),
                         self.fingerprint(PBFT, cut % ("leader", '"replica[rest]"', "0..1")))

    def test_of_an_elected_leader(self):
        slow = '{ link: slow, by: 5ms, senders: "replica[leader]", receivers: "%s", when: { view: 1..3 } }'
        self.assertEqual(self.fingerprint(RAFT, slow % "replica"), self.fingerprint(RAFT, slow % "replica[rest]"))


class ConsoleLines(CliTest):
    def test_a_failed_test_does_not_say_pass(self):
        self.write("s.yaml", PBFT)
        self.assertRegex(self.expect(OK, self.conclave("test", "--update", "s.yaml")).stdout, "✔ s.yaml  pass ")
        self.write("s.yaml", PBFT + "platform: { star: { latency: 2ms } }")
        self.assertIn("✘ s.yaml  changed (its checks pass)", self.expect(CHECK_FAILED, self.conclave("test", "s.yaml")).stdout)
        self.write("s.yaml", PBFT + "expect: { values: { work.requests.completed: 1 } }")
        self.assertIn("failed (an expectation is not met)", self.expect(CHECK_FAILED, self.conclave("test", "s.yaml")).stdout)

    def test_a_run_without_checks_says_so(self):
        self.write("s.yaml", PBFT + "promised_checks: false")
        self.assertIn("lists none\n", self.expect(OK, self.conclave("run", "s.yaml")).stdout)

    def test_explain_knows_common_terms(self):
        for term, part in (("batch size", "option of the protocol `pbft`"), ("queue length", "over_time.KIND.open"),
                           ("utilization", "metrics.hosts[].sending"), ("flapping", "`burst_loss`"), ("Preemption", "`churn`"),
                           ("makespan", "outcome.hierarchy.jobs[].measured.makespan_ns")):
            with self.subTest(term):
                text = self.expect(OK, self.conclave("explain", term)).stdout
                self.assertIn(part, text)
                for name in re.findall(r"`conclave\s+explain\s+(\w+)`", text):
                    self.expect(OK, self.conclave("explain", name))


if __name__ == "__main__":
    unittest.main()
