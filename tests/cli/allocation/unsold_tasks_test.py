"""Auctions that end without an award."""

import unittest

from allocation_support import AllocationTest, group, latency_s, short_hierarchy, short_market

NEED_NOT_BUY = {"mechanism": "second_score", "must_buy": False, "criteria": {"cost": {"worth": 1}, "quality": {"worth": 100}}}


class NeedNotBuy(AllocationTest):
    def test_a_busy_link_is_no_refusal_to_buy(self) -> None:
        tasks = [{"operations": "100Mf", "input": "100MB", "due": "3s"}]
        report = self.run_document(short_market(10, {**NEED_NOT_BUY, "tasks": tasks}, {"requests": 4, "every": "100ms"}))
        self.assertIn("the link is busy", str(report["outcome"]["auction"]))

    def test_a_late_auctioneer_does_not_refuse_to_buy(self) -> None:
        options = {**NEED_NOT_BUY, "bid_window": "500ms", "tasks": [{"operations": "100Mf", "due": "2s"}]}
        pause = {"behaviour": "pause", "agents": "auctioneer", "from": "300ms", "until": "3s"}
        report = self.run_document(short_market(3, options, {"requests": 2, "every": "5s"}, faults=[pause]))
        self.assertIn("too late for the award", str(report["outcome"]["auction"]))

    def test_a_seller_is_not_judged_after_it_has_become_byzantine(self) -> None:
        faults = [{"behaviour": "crash", "agents": "member[0]", "at": "200ms"},
                  {"behaviour": "delay", "agents": "member[leader]", "by": "1ms", "from": "1s"}]
        document = short_hierarchy(3, {}, {"tasks": 6}, {"requests": 1}, faults=faults)
        document["agents"][0].update(stack=["auctioned", "hierarchy_member"],
                                     auctioned={"auctioneer": {**NEED_NOT_BUY, "bid_window": "2s"}})
        document["agents"].append(group("bidder", 3, "bidder", {"capacity": 3}))
        self.run_document(document)


class DeclinedByAll(AllocationTest):
    def test_a_lost_message_does_not_keep_a_seller_calling(self) -> None:
        document = short_hierarchy(5, {}, {"tasks": 40, "work": "100Mf"}, {"requests": 1},
                                   faults=[{"link": "loss", "probability": "5%", "until": "20s"}])
        document["agents"][0].update(stack=["auctioned", "hierarchy_member"],
                                     auctioned={"auctioneer": {"tasks": [{"reserve": 25}]}})
        document["agents"].append(group("bidder", 4, "bidder", {"capacity": 4}))
        self.assertLess(latency_s(self.run_document(document)), 20)


if __name__ == "__main__":
    unittest.main()
