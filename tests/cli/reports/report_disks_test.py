"""Reports show the time spent waiting for disks, name a disk as the bottleneck, and explain lost writes."""

import csv
import unittest

from report_test import Pages
from support import PROJECT

SLOW_DISKS = """\
seed: 3
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], disk: { sync: 20ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 40, every: 30ms, start: 1s } }
stop_at: 3s
checks: [agreement]
"""


class Disks(Pages):
    def breakdown(self):
        """The parts of the mean latency of a request in nanoseconds."""
        _, mean, _ = csv.DictReader(self.exported("Parts of the latency", "CSV").splitlines())
        return {title.removesuffix(" [ms]"): 1e6 * float(time) for title, time in mean.items() if title != "bar"}

    def test_a_slow_disk_is_the_bottleneck_and_most_of_the_latency(self):
        self.open(self.report(self.write("s.yaml", SLOW_DISKS)))
        page = self.text("main")
        self.assertRegex(page, r"bottleneck\s+the disk of replica\[\d\], \d+% utilised")
        self.assertRegex(page, r"wait for a sync\s+median about 20(\.\d+)? ms")
        # A request takes one sync and 4 ms in the network.
        latencies = [row[1] for row in self.plotted("Request latency")]
        self.assertAlmostEqual(24, sum(latencies) / 40, delta=0.5)
        self.assertAlmostEqual(20e6, self.breakdown()["disk"], delta=0.5e6)

    def test_the_parts_add_up_to_the_mean_latency_of_queued_requests(self):
        queued = SLOW_DISKS.replace("every: 30ms, start: 1s", "every: 20ms")  # they wait for the first election
        for name, text in {"disks": queued, "no disks": queued.replace(", disk: { sync: 20ms }", "")}.items():
            with self.subTest(name):
                result = self.run_json(self.write("s.yaml", text))
                self.open(self.report("s.yaml"))
                parts = self.breakdown()
                self.assertAlmostEqual(result["outcome"]["consensus"]["request_latency_ns"]["mean"], sum(parts.values()), delta=1)
                self.assertEqual(name == "disks", parts["disk"] > 0)
                self.assertIn("raft.election_timeout takes", self.text("[aria-labelledby=where-the-time-went]"))

    def test_a_closed_loop_has_no_wait_before_its_requests(self):
        result = self.run_json(self.write("s.yaml", SLOW_DISKS.replace("every: 30ms, start: 1s", "every: 1us")))
        service = result["work_timing"]["requests"]["service_ns"]["mean"]
        self.assertEqual(result["outcome"]["consensus"]["request_latency_ns"]["mean"], service)
        self.open(self.report("s.yaml"))
        self.assertAlmostEqual(service, sum(self.breakdown().values()), delta=1)

    def test_a_failure_names_the_replica_that_lost_its_write(self):
        self.open(self.report(PROJECT / "scenarios/raft/periodic_fsync.yaml"))
        self.assertIn("replica[1]: restarted from a disk without the record of its vote", self.text(".causes"))


if __name__ == "__main__":
    unittest.main()
