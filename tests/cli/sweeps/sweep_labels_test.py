"""Tables and figures name the group or the fault of a parameter, and the points that a remark concerns."""

import sqlite3
import unittest
from contextlib import closing

from support import OK, CliTest

SCENARIO = """\
scenario:
  platform: { star: { latency: 5ms, bandwidth: 1Mbps } }
  agents:
    - { group: peer, count: 2, stack: [at_least_once, traffic], workload: { rate: 10/s, duration: 1s } }
  faults: [{ link: jitter, mean: 1ms }, { link: loss, probability: 1% }]
"""
MESSAGES = "metrics: { sent: metrics.messages_sent }\n"
# The client's link carries about 30 requests per second.
LOADED = """\
scenario:
  platform: { star: { latency: 5ms, bandwidth: 1Mbps } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - { group: client, stack: [consensus_client], workload: { rate: 1/s, duration: 3s, payload: 1kB } }
  over_time: { every: 1s }
parameters: [grid: { agents.client.workload.rate: [5/s, 10/s, 60/s] }]
"""


class Labels(CliTest):
    def said(self, *arguments):
        return self.expect(OK, self.conclave(*arguments)).stdout

    def table(self, text):
        return self.said("sweep", "run", self.write("s.yaml", text), "--force")

    def test_a_label_names_the_group_or_the_fault(self):
        for grid, label in (("agents.peer.count: [2, 3]", "peer count"), ('"agents[0].workload.rate": [5/s, 9/s]', "peer rate"),
                            ('"faults[0].mean": [1ms, 2ms]', "jitter mean"), ("platform.star.latency: [1ms, 2ms]", "latency")):
            with self.subTest(label):
                self.assertIn(f"\n  {label}   ", self.table(SCENARIO + MESSAGES + f"parameters: [grid: {{ {grid} }}]\n"))

    def test_an_axis_has_the_unit_of_its_magnitude_and_its_last_tick(self):
        for values, last in (("5ms, 12500us, 37500us, 75ms", 75), ("100100us, 110100us, 150100us, 200100us", 200.1)):
            self.table(SCENARIO + MESSAGES + f"parameters: [grid: {{ platform.star.latency: [{values}] }}]\n")
            self.said("report", "s.yaml", "-o", "s.svg")
            self.assertRegex((self.folder / "s.svg").read_text(), rf"(?s)x-axis.*>{last}<.*y-axis.*>latency \[ms\]<")

    def test_a_name_that_is_ambiguous_gives_the_whole_path(self):
        grid = 'parameters: [grid: { "faults[1].probability": [1%, 2%] }]\n'
        designs = "designs: { lossy: {}, noisy: { faults: [{ link: jitter, mean: 1ms }, { link: duplicate }] } }\n"
        self.assertIn("\n  faults[1].probability   ", self.table(SCENARIO + MESSAGES + grid + designs))
        twice = SCENARIO.replace("jitter, mean: 1ms", "loss, probability: 2%")
        both = grid.replace("{ ", '{ "faults[0].probability": [1%, 2%], ')
        self.assertIn("\n  faults[0].probability   ", self.table(twice + MESSAGES + both))

    def test_labels_are_neither_stored_nor_exported(self):
        grid = 'parameters: [grid: { "faults[0].mean": [1ms, 2ms] }]\n'
        self.assertIn("jitter mean", self.table(SCENARIO + MESSAGES + grid))
        self.assertIn("jitter mean", self.said("sweep", "status", "s.yaml"))
        self.assertNotIn("jitter mean", self.said("sweep", "export", "s.yaml", "--wide"))
        with closing(sqlite3.connect(self.folder / "results/s.sqlite")) as database:
            self.assertNotIn("jitter mean", "".join(database.iterdump()))
        self.assertIn("\n  jitter mean   ", self.said("sweep", "status", "results/s.sqlite"))

    def test_the_remark_on_throughputs_names_the_loads_that_all_designs_keep_up_with(self):
        table = self.table(LOADED + "designs: { near: {}, far: { platform.star.latency: 12ms } }\n")
        self.assertIn("\nclient rate 10/s: under an open loop", table)  # equal at 5/s, and saturated at 60/s

    def test_a_curve_with_a_growing_backlog_is_named(self):
        self.table(LOADED + "metrics:\n  time: over_time.requests.steps[].at_s\n  open: over_time.requests.steps[].open\n")
        self.assertIn("1 curve (client rate 60/s) has the mark S (saturated).",
                      self.conclave("report", "s.yaml", "-o", "s.svg").stderr)


if __name__ == "__main__":
    unittest.main()
