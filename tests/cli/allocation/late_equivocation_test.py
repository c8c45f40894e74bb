"""A bidder that signs two bids for one auction is accused, even if the bidding has ended before they arrive."""

import unittest

from support import CliTest

MARKET = """
agents:
  - { group: auctioneer, stack: [auctioneer], workload: { requests: 20, every: 1s } }
  - { group: bidder, count: 7, stack: [bidder] }
"""
PIPELINE = """
agents:
  - { group: member, count: 2, stack: [auctioned, hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1, work: 200Mf } }, workload: { requests: 1 } }
  - { group: bidder, count: 7, stack: [bidder] }
"""
CHECKS = """
checks: [accountability]
expect: { checks: { accountability: pass } }
"""
LIAR = '{ behaviour: two_bids, agents: "bidder[6]" }'
SLOW_LINK = '{ link: slow, senders: "bidder[6]", by: 500ms }'


class LateEquivocationTest(CliTest):
    def accusations(self, scenario, faults, *arguments):
        """The run also shows that `accountability` accepts the evidence."""
        text = f"{scenario}{CHECKS}faults: [{', '.join(faults)}]"
        return self.run_json(self.write("a.yaml", text), *arguments)["outcome"]["auction"]["waste"]["accusations"]

    def test_a_liar_whose_first_bid_ends_the_bidding_is_accused_once(self):
        for mechanism in ("first_price", "second_price", "contract_net", "vcg", "bertsekas"):
            with self.subTest(mechanism):
                self.assertEqual(1, self.accusations(MARKET, [LIAR], f"--set=agents[0].auctioneer.mechanism={mechanism}"))

    def test_a_member_that_sells_its_work_accuses_too(self):
        self.assertEqual(1, self.accusations(PIPELINE, [LIAR]))

    def test_a_liar_is_accused_if_both_bids_arrive_after_the_auction_is_over(self):
        self.assertEqual(1, self.accusations(MARKET, [LIAR, SLOW_LINK]))

    def test_a_late_copy_or_a_corrupted_bid_is_no_evidence(self):
        copies = '{ link: duplicate, senders: "bidder[6]", probability: 100% }'
        corruption = '{ behaviour: corrupt_bytes, agents: "bidder[6]", probability: 50% }'
        self.assertEqual(0, self.accusations(MARKET, [SLOW_LINK, copies, corruption]))


if __name__ == "__main__":
    unittest.main()
