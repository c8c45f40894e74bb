"""The messages that repair a loss follow what was lost, and not the square of the group."""

import unittest

from consensus_protocols import BYZANTINE
from consensus_support import ConsensusTest


def group(protocol, replicas, requests, *faults):
    return {"platform": {"star": {"latency": "5ms"}}, "faults": list(faults),
            "agents": [{"group": "replica", "count": replicas, "stack": [protocol]},
                       {"group": "client", "count": 1, "stack": ["consensus_client"],
                        "workload": {"requests": requests, "every": "50ms"}}]}


class RepairTraffic(ConsensusTest):
    def messages(self, content):
        result = self.complete(content)
        self.assertEqual([], [note for note in result["notes"] if "behind at the end" in note])
        return result["metrics"]["messages_sent"]

    def test_pbft_repairs_a_lost_message_with_at_most_3_n(self):
        calm = self.messages(group("pbft", 40, 20))
        for kind in "pre_prepare", "prepare", "commit":
            with self.subTest(kind):
                loss = {"link": "loss", "kinds": [kind], "receivers": "replica[7]", "when": {"slot": 3}, "until": "200ms"}
                self.assertLessEqual(self.messages(group("pbft", 40, 20, loss)) - calm, 3 * 40)
