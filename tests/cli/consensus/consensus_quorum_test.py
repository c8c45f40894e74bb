"""The `certificates` checker expects the quorum of each group's own protocol and `f`."""

import unittest

from consensus_support import ConsensusTest, scenario
from support import CHECK_FAILED


class Quorum(ConsensusTest):
    def test_a_small_f_makes_a_smaller_quorum(self):
        content = scenario("pbft", 10, {"requests": 2}, options={"f": 1})
        self.complete(content)
        self.simulate({**content, "checks": [{"certificates": {"f": 3}}]}, code=CHECK_FAILED)

    def test_raft_needs_a_majority(self):
        content = scenario("raft", 5, {"requests": 2}, stop_at="3s")
        self.complete(content)
        self.simulate({**content, "checks": [{"certificates": {"quorum": "byzantine"}}]}, code=CHECK_FAILED)


if __name__ == "__main__":
    unittest.main()
