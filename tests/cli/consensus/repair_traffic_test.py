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

    def test_pbft_repairs_a_slot_with_3_n_messages_beside_those_that_were_lost(self):
        calm = self.messages(group("pbft", 40, 20))
        for kind, lost in ("pre_prepare", 1), ("prepare", 38), ("commit", 39):
            with self.subTest(kind):
                loss = {"link": "loss", "kinds": [kind], "receivers": "replica[7]", "when": {"slot": 3}, "until": "200ms"}
                self.assertLessEqual(self.messages(group("pbft", 40, 20, loss)) - calm, 3 * 40 + lost)

    def test_the_end_of_a_loss_does_not_make_every_replica_ask_every_other(self):
        loss = {"link": "loss", "probability": "1%", "until": "3s"}
        for protocol in "pbft", "hotstuff", "simplex":
            with self.subTest(protocol):
                calm = self.messages(group(protocol, 100, 1))
                self.assertLess(self.messages(group(protocol, 100, 1, loss)) - calm, 100 * 100 / 3)

    def test_a_third_of_a_large_group_catches_up_with_an_idle_rest(self):
        cut = {"link": "partition", "between": ["replica[0..20]", "replica[21..30]"], "until": "20s"}
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                self.messages(group(protocol, 31, 3, cut))


if __name__ == "__main__":
    unittest.main()
