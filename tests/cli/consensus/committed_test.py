"""The layer `committed` has several messages agreed at once, and keeps their order."""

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

    def requests_of(self, event):
        records = [json.loads(line).get("record", {}) for line in (self.folder / "run/trace.jsonl").read_text().splitlines()]
        return [record["request"] for record in records if record.get("name") == event]


if __name__ == "__main__":
    unittest.main()
