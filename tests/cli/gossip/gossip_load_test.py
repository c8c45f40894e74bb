"""Dissemination layers under sustained load: queues must not cause further copies."""

import json
import unittest

from gossip_support import REGULAR_6, peers, scenario
from support import CliTest

PEERS = 16
COPY_MS = 40  # 50 kB at 10 Mbps


class GossipUnderLoad(CliTest):
    def outcome(self, layer, copies, load, seconds):
        """The links are busy for the share `load` of the time if each peer receives each message `copies` times."""
        workload = {"arrivals": "poisson", "every": f"{round(PEERS * copies * COPY_MS / load)}ms", "duration": f"{seconds}s",
                    "payload": "50kB"}
        content = scenario(peers(PEERS, layer, overlay=REGULAR_6, workload=workload), latency="10ms", stop_at=f"{seconds + 60}s")
        content["platform"]["star"]["bandwidth"] = "10Mbps"
        result = self.run_json(self.write("a.yaml", json.dumps(content)), "--no-trace")["outcome"]["gossip"]
        self.assertEqual(result["messages"], result["complete"])
        return result

    def test_polling_peers_receive_each_payload_about_once(self):
        for layer in ("pull", "push_pull"):
            with self.subTest(layer):
                self.assertLess(self.outcome(layer, 1, 0.8, 60)["duplicates_per_receipt"], 0.1)

    def test_late_feedback_does_not_prolong_a_rumour(self):
        idle = 1 + self.outcome("rumour", 16, 0.05, 400)["duplicates_per_receipt"]
        self.assertLess(1 + self.outcome("rumour", idle, 0.8, 200)["duplicates_per_receipt"], 1.15 * idle)


if __name__ == "__main__":
    unittest.main()
