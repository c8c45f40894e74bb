"""The plots of a run have readable units, one time axis, and no line where there is no data."""

import unittest
from xml.etree import ElementTree

from report_test import Pages

HOURS = """\
agents:
  - { group: member, count: 3, stack: [hierarchy_member], hierarchy_member: { structure: flat, heartbeat: 5min } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1, work: 12600Gf } }, workload: { requests: 5, every: 4h } }
"""
RAFT = """\
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 50, every: 100ms } }
"""
# Above 20,000 completed units, the latencies are drawn as lines.
OUTAGE = """\
agents:
  - { group: peer, count: 2, stack: [traffic], workload: { requests: 14000, every: 1ms } }
faults:
  - { link: loss, probability: 100%, from: 5s, until: 8s }
"""


class Plots(Pages):
    def drawing(self, title):
        return ElementTree.fromstring(self.exported(title, "SVG"))

    def time_ticks(self, title):
        return [text.text for text in self.drawing(title).findall(".//{*}text[@text-anchor='middle']") if text.text[0].isdigit()]

    def test_hours_are_shown_as_hours_and_exported_in_fixed_units(self):
        self.open(self.report(self.write("hours.yaml", HOURS)))
        self.assertLessEqual({"time [h]", "latency [h]"}, set(self.drawing("Latency of jobs").itertext()))
        self.assertEqual("time [s],latency [ms]", self.exported("Latency of jobs", "CSV").splitlines()[0])
        self.assertAlmostEqual(12_600_000, self.plotted("Latency of jobs")[-1][1], delta=1000)
        self.assertTrue(self.browser.run("[...document.querySelectorAll('time')].every(one => one.scrollHeight < 2 * 24)"))

    def test_plots_share_their_time_axis_after_a_fatal_crash(self):
        self.open(self.report(self.write("dead.yaml", RAFT + "faults: [{ behaviour: crash, agents: replica, at: 2s }]\n")))
        self.assertGreater(float(self.time_ticks("Request latency")[-1]), 2)
        self.assertEqual(self.time_ticks("Throughput"), self.time_ticks("Request latency"))
        self.assertNotIn("--", self.text(".u-legend"))

    def test_a_period_without_data_has_no_line(self):
        self.conclave("run", self.write("outage.yaml", OUTAGE), "--no-trace", "--tables", "--cause-runs=0", "--out", "out")
        self.open(self.report("out"))
        self.assertEqual(4, len(self.drawing("End-to-end latency").findall(".//{*}polyline")))

    def test_raft_has_terms_and_pbft_views(self):
        for protocol, word, other in ("raft", "term", "view"), ("pbft", "view", "term"):
            # The first request is the one that is explained only if it does not wait for an election.
            scenario = RAFT.replace("3, stack: [raft", f"4, stack: [{protocol}").replace("100ms", "100ms, start: 1s")
            self.open(self.report(self.write("run.yaml", scenario)))
            self.assertRegex(self.text(".causes"), rf"proposes value A for slot \d+ in {word} \d")
            self.assertNotIn(other, self.text(".causes"))


if __name__ == "__main__":
    unittest.main()
