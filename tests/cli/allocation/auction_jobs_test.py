"""Auctions and the pipeline on real jobs: waste, busy bidders, long tasks and lots with deadlines."""

import unittest

from auction_faults_test import AuctionTest, auction


class Waste(AuctionTest):
    def waste(self, text):
        return self.simulate(text)["outcome"]["auction"]["waste"]

    def test_a_run_without_faults_wastes_nothing(self):
        waste = self.waste(auction(workload="requests: 2, every: 5s", task="operations: 2Gf"))
        for key in ("accusations", "repeated_calls", "fallback_awards", "repeated_executions", "unpaid_executions", "unpaid_ns"):
            self.assertEqual(0, waste[key], key)
        self.assertAlmostEqual(7e9, waste["makespan_lower_bound_ns"], delta=10)
        self.assertAlmostEqual(7.104e9, waste["makespan_ns"], delta=1e6)

    def test_the_bound_of_a_burst_is_the_work_of_all_bidders(self):
        waste = self.waste(auction(workload="requests: 8, every: 1ms", bidders=2, task="operations: 1Gf, due: 1min"))
        self.assertAlmostEqual(4e9, waste["makespan_lower_bound_ns"], delta=10)
        self.assertEqual(0, waste["idle_bidders"])
        self.assertGreater(waste["repeated_calls"], 0)

    def test_rejected_work_is_repeated_and_unpaid(self):
        cheat = ('{ behaviour: below_specification, agents: "bidder[0]" }, '
                 '{ behaviour: shade_bids, factor: 0.01, agents: "bidder[0]" }, { behaviour: two_bids, agents: "bidder[1]" }')
        text = auction("mechanism: first_price", cheat, "requests: 1", task="operations: 2Gf", checks="auction_progress")
        waste = self.waste(text)
        self.assertEqual([1, 1, 1, 1, 4], [waste[key] for key in ("accusations", "fallback_awards", "repeated_executions",
                                                                  "unpaid_executions", "idle_bidders")])
        self.assertAlmostEqual(2e9, waste["unpaid_ns"], delta=10)
        self.assertIn("1 unpaid execution (2 s)", self.conclave("run", self.write("waste.yaml", text), "--no-trace").stdout)

    def test_work_for_a_crashed_auctioneer_is_unpaid(self):
        text = auction(faults="{ behaviour: crash, agents: auctioneer, at: 1s }", workload="requests: 1", task="operations: 2Gf",
                       checks="auction_holders")
        self.assertEqual(1, self.waste(text)["unpaid_executions"])


if __name__ == "__main__":
    unittest.main()
