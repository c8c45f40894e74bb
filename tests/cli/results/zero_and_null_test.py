"""A count of nothing is 0, and a figure that was not measured is null."""

import csv
import json
import statistics
import unittest

import model_option_scenarios as models
import option_scenarios as small
from figure_audit import laws
from support import CHECK_FAILED, OK, CliTest

PBFT = {"agents": [
    {"group": "replica", "count": 4, "stack": ["pbft"]},
    {"group": "client", "stack": ["consensus_client"], "workload": {"rate": "10/s", "duration": "1s"}}]}
ONE_MESSAGE = {"platform": {"star": {"latency": "5ms"}}, "agents": [
    {"group": "sender", "stack": ["at_most_once", "traffic"], "traffic": {"to": "receiver"}, "workload": {"requests": 1}},
    {"group": "receiver", "stack": ["at_most_once", "traffic"]}]}
FAMILIES = {"consensus": small.consensus(), "delivery": small.delivery("exactly_once fifo"), "auction": small.auction(),
            "bundles": small.bundles(), "hierarchy": small.hierarchy(), "gossip": small.gossip("flood"), "coded": small.coded(),
            "broadcast": small.scenario([small.group("peer", 4, "bracha", 2)]), "membership": small.membership(),
            "voting": small.voting(), "models": models.served(), "maelstrom": small.store()}


class ZeroAndNull(CliTest):
    def file(self, content, name="s.yaml"):
        return self.write(name, json.dumps(content))

    def means(self, scenario, probabilities, metrics):
        """The means of the metrics at each probability of the first fault."""
        self.file({"scenario": scenario, "parameters": [{"grid": {"faults[0].probability": probabilities}}], "repetitions": 6,
                   "metrics": metrics}, "a.sweep.yaml")
        self.conclave("sweep", "run", "a.sweep.yaml", "--db", "a.sqlite")
        rows = list(csv.DictReader(self.expect(OK, self.conclave("sweep", "export", "a.sqlite")).printed.splitlines()))
        return [{name: statistics.mean(float(row["value"]) for row in rows if (row["point"], row["metric"]) == (str(point), name))
                 for name in metrics} for point in range(len(probabilities))]

    def test_each_family_obeys_the_laws_if_nothing_completes(self):
        for family, content in FAMILIES.items():
            with self.subTest(family):
                lossy = {**content, "faults": [{"link": "loss", "probability": "100%"}], "stop_at": "2s"}
                ended = self.conclave("run", self.file(lossy), "--json", "--no-trace", "--cause-runs=0")
                self.assertIn(ended.returncode, (OK, CHECK_FAILED), ended.stderr)
                results = json.loads(ended.stdout)
                self.assertIn(family, results["outcome"])
                self.assertEqual([], list(laws.violations(results)))

    def test_expect_can_state_that_something_never_happened(self):
        zeros = ["metrics.messages_by_kind.view_change", "metrics.messages_to_crashed", "work.requests.not_counted"]
        self.expect(OK, self.conclave("test", self.file({**PBFT, "expect": {"values": dict.fromkeys(zeros, 0)}})))

    def test_a_misspelt_or_enclosed_kind_is_not_zero(self):
        for content, kind in (PBFT, "veiw_change"), (ONE_MESSAGE, "traffic_item"):
            file = self.file({**content, "expect": {"values": {f"metrics.messages_by_kind.{kind}": 0}}})
            self.assertNotEqual(OK, self.conclave("test", file).returncode, kind)

    def test_a_sweep_averages_zeros_and_keeps_each_fault_in_its_place(self):
        faults = [{"link": "loss", "probability": "1%"}, {"behaviour": "omit", "agents": "replica[3]", "sends": "20%"}]
        metrics = {"lost": "metrics.faults[0].messages", "dropped": "metrics.messages_dropped_by_reason.loss",
                   "changes": "metrics.messages_by_kind.view_change"}
        none, some = self.means({**PBFT, "faults": faults}, ["0%", "2%"], metrics)
        self.assertEqual({"lost": 0, "dropped": 0, "changes": 0}, none)
        self.assertEqual(some["dropped"], some["lost"])

    def test_a_sweep_leaves_out_the_latency_of_nothing(self):
        lossy = {**ONE_MESSAGE, "faults": [{"link": "loss", "probability": "1%"}]}
        metrics = {"latency": "outcome.delivery.latency_ns.median", "arrived": "outcome.delivery.delivered"}
        row, = self.means(lossy, ["50%"], metrics)
        self.assertLess(row["arrived"], 1)
        self.assertAlmostEqual(10e6, row["latency"], delta=1e4)


if __name__ == "__main__":
    unittest.main()
