"""Every run counts its work, warns about work that is not completed, and fails on warnings with --strict."""

import json
import unittest

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest, work_counts

SAFETY_ONLY = SMALL.replace("validity, integrity, { progress: { within: 1s } }", "integrity")
# The first of three requests completes; then there is no quorum. Without the promised checks, that is only a warning.
STALLS = SAFETY_ONLY + """\
faults: [{ link: partition, between: ["replica[0..1]", "replica[2..3]"], from: 50ms }]
promised_checks: false
"""
# Each request needs 3 x 80 ms of the primary's uplink, and one is offered every 100 ms.
OVERLOADED = """\
seed: 1
platform: { star: { hosts: 5, latency: 500us, bandwidth: 10Mbps } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { outstanding: 4, retry: 30s }
    workload: { requests: 100, every: 100ms, payload: 100kB }
stop_at: 10s
checks: [agreement]
expect: { warnings: [incomplete_work] }
"""


class Work(CliTest):
    def test_completed_work_has_no_warning(self):
        report = self.run_json(self.write("s.yaml", SAFETY_ONLY), "--strict")
        self.assertEqual({"requests": work_counts(offered=3, completed=3)}, report["work"])
        self.assertEqual(([], []), (report["warnings"], report["causes"]))

    def test_open_work_is_a_warning_beside_pass(self):
        report = self.run_json(self.write("s.yaml", STALLS))
        self.assertEqual(work_counts(offered=3, completed=1, open=2), report["work"]["requests"])
        self.assertEqual(["only 1 of 3 requests completed: 2 still open at the end"], report["warnings"])
        self.assertTrue(any("were dropped by a partition" in cause for cause in report["causes"]), report["causes"])
        text = self.expect(OK, self.conclave("run", "s.yaml")).stdout
        self.assertRegex(text, r"requests +1 of 3 .*\n +2 open")
        self.assertIn("PASS with 1 warning", text)

    def test_a_saturated_link_is_named(self):
        report = self.run_json(self.write("s.yaml", OVERLOADED))
        self.assertGreater(report["work"]["requests"]["open"], 50)
        self.assertTrue(any("replica[0]'s uplink was saturated" in cause for cause in report["causes"]), report["causes"])

    def test_strict_fails_on_a_warning_in_every_command(self):
        self.write("s.yaml", STALLS + "swarm: { of: replica, draw: [{ link: jitter, mean: 1ms..2ms }] }\n")
        report = self.run_json("s.yaml", "--strict", code=CHECK_FAILED)
        self.assertEqual(("strict", "fail"), (report["checks"][-1]["name"], report["checks"][-1]["verdict"]))
        self.assertIn("only 1 of 3 requests", report["checks"][-1]["detail"])
        self.expect(OK, self.conclave("test", "--update", "s.yaml"))
        for command in (["run", "s.yaml", "--seeds", "2"], ["swarm", "s.yaml", "--seeds", "2"], ["test", "s.yaml"]):
            with self.subTest(command=command):
                self.expect(OK, self.conclave(*command))
                self.assertIn("only 1 of 3 requests", self.expect(CHECK_FAILED, self.conclave(*command, "--strict")).stdout)

    def test_a_sweep_can_be_strict_and_measure_work(self):
        self.write("s.yaml", STALLS)
        self.write("sweep.yaml", "scenario: s.yaml\nparameters: [{ grid: { strict: [false, true] } }]\n"
                                 "metrics: { open: work.requests.open }\n")
        self.conclave("sweep", "run", "sweep.yaml")
        rows = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--format", "jsonl")).stdout.splitlines()
        found = [(row["verdict"], row["metrics"]["open"]["value"]) for row in map(json.loads, rows)]
        self.assertEqual([("pass", 2), ("fail", 2)], found)

    def test_the_unreached_rest_of_a_burst_is_one_row(self):
        self.write("s.yaml", "seed: 1\nplatform: { star: { hosts: 2 } }\nstop_at: 1s\nagents: [{ group: peer, count: 2, "
                             "handling: 100ms, stack: [traffic], workload: { requests: 10000, every: 1ns } }]\n")
        self.assertEqual(20000, self.run_json("s.yaml", "--out", "out", code=CHECK_FAILED)["work"]["messages"]["offered"])
        self.assertLess(len((self.folder / "out/work_units.csv").read_text().splitlines()), 30)

    def test_a_table_names_the_lists(self):
        self.run_json(self.write("s.yaml", SAFETY_ONLY), "--no-trace", "--out", "out")
        self.assertIn("outcome.consensus.rounds\n", self.expect(OK, self.conclave("table", "out")).stdout)
        self.expect(OK, self.conclave("table", "out", "outcome.consensus.rounds", "-o", "slots.csv"))
        self.assertEqual(["round_id", "1", "2", "3"], [line.split(",")[0]
                                                       for line in (self.folder / "slots.csv").read_text().splitlines()])
        self.assertIn("did you mean `outcome.consensus.rounds`",
                      self.expect(USAGE, self.conclave("table", "out", "outcome.consensus.round")).stderr)
        self.expect(USAGE, self.conclave("table", "out", "outcome.consensus.rounds", "-o", "out/outcome.json"))
        self.expect(USAGE, self.conclave("table", "."))

    def test_a_series_without_completed_work_has_no_latency(self):
        self.write("s.yaml", STALLS.replace("integrity", "") + "over_time: { every: 1s, after: 1s }\n")
        self.assertIsNone(self.run_json("s.yaml")["over_time"]["requests"]["latency_ns"]["mean"])
        self.expect(OK, self.conclave("run", "s.yaml"))


if __name__ == "__main__":
    unittest.main()
