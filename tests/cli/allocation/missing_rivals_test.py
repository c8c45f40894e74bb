"""A run says when auctions had fewer bids than the strategy `equilibrium` assumes."""

import unittest

from allocation_support import AllocationTest, notes, short_market


class MissingRivals(AllocationTest):
    def remarks(self, task, mechanism="first_price", strategy="equilibrium", **sections):
        document = short_market(8, {"mechanism": mechanism, "tasks": [task]}, {"requests": 40, "every": "1s"},
                                bidder={"strategy": strategy}, **sections)
        return [each["values"] for each in notes(self.run_document(document), "fewer_rivals")]

    def test_busy_and_crashed_bidders_are_missing(self):
        self.assertEqual([39], [each["auctions"] for each in self.remarks({"operations": "6500Mf"})])
        self.assertEqual([{"group": "bidder", "auctions": 40, "bids_mean": 5, "assumed_mean": 8}],
                         self.remarks({}, faults=[{"behaviour": "crash", "agents": "bidder[0..2]", "at": "0s"}]))

    def test_bidders_whose_cost_exceeds_the_reserve_are_part_of_the_equilibrium(self):
        self.assertEqual([], self.remarks({}) + self.remarks({"reserve": 30}))

    def test_prices_that_ignore_the_rivals_get_no_note(self):
        busy = {"operations": "6500Mf"}
        self.assertEqual([], self.remarks(busy, mechanism="second_price") + self.remarks(busy, strategy="truthful"))


if __name__ == "__main__":
    unittest.main()
