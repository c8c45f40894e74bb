"""The layer `committed` has the digests of several messages agreed at once, and keeps their order."""

import json
import unittest

from support import CliTest

TWENTY_AWARDS = """
platform: { star: { latency: 10ms } }
agents:
  - group: seller
    stack: [committed, auctioneer]
    committed: &board { messages: [award], consensus_client: { replicas: board } }
    workload: { requests: 20, every: 1ms }
  - { group: bidder, count: 20, stack: [committed, bidder], committed: *board, bidder: { capacity: 20 } }
  - { group: board, count: 4, stack: [pbft] }
"""
ONE_MEGABYTE = """
agents:
  - group: sender
    stack: [committed, traffic]
    committed: &board { messages: [traffic_item], consensus_client: { replicas: board } }
    traffic: { to: receiver }
    workload: { requests: 1, payload: 1MB }
  - { group: receiver, stack: [committed, traffic], committed: *board }
  - { group: board, count: 4, stack: [pbft] }
"""


class ConcurrentMessages(CliTest):
    def test_awards_do_not_wait_for_each_other(self):
        # A request takes five message delays of 20 ms, so twenty in turn would take 2 s.
        requests = self.run_json(self.write("a.yaml", TWENTY_AWARDS))["work_timing"]["requests"]
        self.assertLess(requests["latency_ns"]["max"], 300e6)

    def test_awards_leave_in_their_order_although_the_replicas_agree_in_another(self):
        reordering = "faults: [{ link: reorder, probability: 50%, spread: 50ms }]"
        self.run_json(self.write("a.yaml", TWENTY_AWARDS + reordering), "--trace", "--out", "run")
        agreed = self.requests_of("request_completed")

        self.assertNotEqual(sorted(agreed), agreed)
        self.assertEqual(sorted(agreed), self.requests_of("message_committed"))

    def test_awards_beyond_the_sessions_wait_for_one_and_the_run_says_so(self):
        burst = TWENTY_AWARDS.replace("20, every: 1ms", "200, every: 100us").replace("capacity: 20", "capacity: 200")
        report = self.run_json(self.write("a.yaml", burst), "--trace", "--out", "run")

        self.assertEqual(list(range(1, 201)), self.requests_of("message_committed"))
        self.assertIn("queued in their client", json.dumps(report["causes"]))

    def test_the_replicas_get_only_the_digest_of_a_large_message(self):
        report = self.run_json(self.write("a.yaml", ONE_MEGABYTE))
        self.assertAlmostEqual(1e6, report["metrics"]["bytes_sent"], delta=2e4)

    def test_the_gap_before_a_late_award_counts_once_in_the_rate(self):
        late = "  - { group: late, stack: [committed, auctioneer], committed: *board, workload: { requests: 1, start: 30s } }"
        report = self.run_json(self.write("a.yaml", TWENTY_AWARDS + late), "--set=stop_at=100s", "--set=stop_early=false")
        self.assertAlmostEqual(20 / 30, report["work_timing"]["requests"]["completed_per_s"], delta=0.01)

    def requests_of(self, event):
        records = [json.loads(line).get("record", {}) for line in (self.folder / "run/trace.jsonl").read_text().splitlines()]
        return [record["request"] for record in records if record.get("name") == event]


if __name__ == "__main__":
    unittest.main()
