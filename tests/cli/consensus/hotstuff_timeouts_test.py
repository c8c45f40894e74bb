"""HotStuff answers the timeout of a replica that lags, but none that has only crossed the certificate."""

import unittest

from consensus_support import ConsensusTest


def without_first_leader(replicas, *faults, requests=1, **sections):
    return {"platform": {"star": {"latency": "10ms"}},
            "agents": [{"group": "replica", "count": replicas, "stack": ["hotstuff"], "hotstuff": {"timeout": "1s"}},
                       {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": {"requests": requests}}],
            "faults": [{"behaviour": "crash", "agents": "replica[0]", "at": "0s"}, *faults], **sections}


class FailedView(ConsensusTest):
    def test_it_takes_one_timeout_for_each_pair(self):
        result = self.complete(without_first_leader(31))
        self.assertEqual(30 * 30, result["sent"]["hotstuff_new_view"])

    def test_a_replica_that_has_missed_the_certificate_is_answered_before_the_next_view_fails(self):
        # The others enter view 5 at about 1 s, and need the vote of replica[3]. They would give that view up at 3 s.
        deaf = {"link": "loss", "probability": "100%", "receivers": "replica[3]", "from": "900ms", "until": "1500ms"}
        result = self.complete(without_first_leader(4, deaf))
        self.assertGreater(result["consensus"]["request_latency_ns"]["max"], 2e9)
        self.assertLess(result["consensus"]["request_latency_ns"]["max"], 3e9)

    def test_replicas_catch_up_under_lasting_loss(self):
        for seed in range(1, 6):
            with self.subTest(seed=seed):
                self.complete(without_first_leader(4, {"link": "loss", "probability": "20%"}, requests=3, seed=seed))


if __name__ == "__main__":
    unittest.main()
