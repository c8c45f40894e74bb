"""In an auction with rounds, a bidder that cannot be awarded a task displaces nobody."""

import unittest
from typing import Any

from allocation_support import AllocationTest, short_market
from support import CHECK_FAILED

CHEAP_AND_SLOW = {"members": [{"speed": "100Mf", "cost": 10}, {"cost": 40}, {"cost": 50}]}


class UnfitBidders(AllocationTest):
    def run_rounds(self, bidders: int, options: dict[str, Any], **sections: Any) -> dict[str, Any]:
        document = short_market(bidders, {"mechanism": "bertsekas", "lot": 2, "epsilon": 2, **options},
                                {"requests": 6, "every": "20s"},
                                checks=["auction_bids", "auction_epsilon", "auction_optimum"], **sections)
        return self.run_document(document)["outcome"]["auction"]

    def test_a_low_quality(self) -> None:
        self.assertEqual(12, self.run_rounds(8, {"tasks": [{"quality_least": 0.8}]})["done"])

    def test_a_time_limit_or_a_bound_on_the_speed(self) -> None:
        for limit, criteria in ({"within": "5s"}, {}), ({"due": "9s"}, {}), ({}, {"performance": {"weight": 1, "least": 500}}):
            with self.subTest(**limit, **criteria):
                options = {"tasks": [{"operations": "1Gf", **limit}], "criteria": {"cost": 1, **criteria}, "bid_window": "2s"}
                outcome = self.run_rounds(3, options, bidder=CHEAP_AND_SLOW)
                self.assertEqual((12, 0), (outcome["done"], outcome["waste"]["repeated_calls"]))

    def test_a_single_task_needs_no_second_call(self) -> None:
        options = {"lot": 1, "tasks": [{"operations": "1Gf", "due": "9s"}], "bid_window": "2s"}
        outcome = self.run_rounds(3, options, bidder=CHEAP_AND_SLOW)
        self.assertEqual((6, 0), (outcome["done"], outcome["waste"]["repeated_calls"]))

    def test_a_limit_that_only_the_auctioneer_can_apply(self) -> None:
        options = {"lot": 1, "criteria": {"cost": 1, "experience": {"weight": 1, "most": 1}}}
        self.assertEqual(6, self.run_rounds(3, options, bidder=CHEAP_AND_SLOW)["done"])

    def test_a_task_that_suits_nobody_names_its_limit(self) -> None:
        document = short_market(3, {"mechanism": "bertsekas", "tasks": [{"operations": "1Gf", "within": "100ms"}]},
                                {"requests": 1}, checks=["auction_bids", "auction_epsilon"])
        self.assertIn("more than the 100", str(self.run_document(document, code=CHECK_FAILED)["outcome"]["auction"]))


if __name__ == "__main__":
    unittest.main()
