"""Every command that runs a scenario uses the timers derived from its platform."""

import csv
import json
import re
import unittest

from support import CHECK_FAILED, OK, CliTest

# A round trip takes 800 ms, so with the plain default of 150 ms Raft would never elect a leader.
FAR_APART = """\
seed: 1
platform: { star: { hosts: 4, latency: 200ms } }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2 } }
swarm: { of: replica, draw: [{ link: slow, by: 1ms..5ms }] }
stop_at: 120s
checks: [agreement, { progress: { within: 100s } }]
"""
PLAIN_DEFAULTS = "agents.replica.raft={election_timeout: 150ms, election_spread: 150ms, heartbeat: 50ms}"


class DerivedTimers(CliTest):
    def setUp(self):
        super().setUp()
        self.write("far.yaml", FAR_APART)

    def test_the_recorded_scenario_reproduces_the_run(self):
        first = self.run_json("far.yaml", "--out", "first")
        recorded = (self.folder / "first/scenario.yaml").read_text()
        self.assertIn("election_timeout", recorded)
        self.assertNotIn("election_timeout: 150ms", recorded)
        again = self.run_json("first/scenario.yaml", "--out", "again")
        self.assertEqual(first["fingerprint"], again["fingerprint"])
        self.assertEqual(recorded, (self.folder / "again/scenario.yaml").read_text())
        self.assertEqual([], json.loads((self.folder / "again/verdict.json").read_text())["warnings"])

    def test_a_value_that_cannot_work_is_kept_with_a_warning(self):
        result = self.expect(CHECK_FAILED, self.conclave("run", "far.yaml", "--set", PLAIN_DEFAULTS, "--out", "run"))
        warning = json.loads((self.folder / "run/verdict.json").read_text())["warnings"][0]
        self.assertRegex(warning, r"^`agents.replica.raft.election_timeout` is 150ms, but it needs at least \S+, because ")
        self.assertIn(warning, result.stdout)

    def test_the_warning_counts_the_handling_of_a_slow_receiver_once(self):
        for timeout, own, retransmissions in ("3900ms", "0s", 3), ("4100ms", "0s", 0), ("4100ms", "4s", 0):
            with self.subTest(timeout=timeout, own=own):
                self.write("slow.yaml", json.dumps({"agents": [
                    {"group": "server", "stack": ["at_least_once", "traffic"], "at_least_once": {"timeout": timeout, "factor": 1},
                     "traffic": {"to": "consumer"}, "handling": own, "workload": {"requests": 3, "every": "60s", "start": "10s"}},
                    {"group": "consumer", "stack": ["at_least_once", "traffic"], "handling": "4s"}]}))
                result = self.run_json("slow.yaml", "--no-trace")
                self.assertEqual(retransmissions, result["outcome"]["delivery"]["retransmissions"])
                needed = [re.search(r"needs at least (\w+)", each)[1] for each in result["warnings"] if ".timeout`" in each]
                self.assertEqual(["4100ms"] if retransmissions else [], needed)

    def test_test_and_swarm(self):
        self.expect(OK, self.conclave("test", "far.yaml", "--update"))
        self.assertIn(self.run_json("far.yaml")["fingerprint"], (self.folder / "expected.txt").read_text())
        self.expect(OK, self.conclave("swarm", "far.yaml", "--seeds", 2))
        self.expect(CHECK_FAILED, self.conclave("swarm", "far.yaml", "--seeds", 2, "--set", PLAIN_DEFAULTS))

    def test_explore_and_shrink(self):
        self.expect(OK, self.conclave("explore", "far.yaml", "--schedules", 5, "--jobs", 1))
        self.assertIn("does not fail", self.expect(OK, self.conclave("shrink", "far.yaml")).stdout)

    def test_a_sweep_derives_for_each_point(self):
        self.write("sweep.yaml", "scenario: far.yaml\nparameters: [{ grid: { platform.star.latency: [1ms, 200ms] } }]\n"
                                 "metrics: { sent: metrics.messages_sent }\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--wide", "-o", "table.csv"))
        rows = csv.DictReader((self.folder / "table.csv").read_text().splitlines())
        self.assertEqual(["pass", "pass"], [row["verdict"] for row in rows])


if __name__ == "__main__":
    unittest.main()
