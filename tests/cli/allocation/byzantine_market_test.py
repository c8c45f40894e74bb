"""An auctioneer learns to avoid bidders that cheat, and one that cheats itself is exposed."""

import unittest

import sizes
from allocation_support import AllocationTest, short_market
from support import CHECK_FAILED

CHEATS = {"behaviour": "no_show", "agents": "bidder[0..2]"}


class Assessment(AllocationTest):
    def outcome(self, tasks, faults, seed=1, **options):
        document = short_market(10, {"tasks": [{"operations": "100Mf"}], **options}, {"requests": tasks, "every": "1s"},
                                faults=faults, seed=seed)
        return self.run_document(document)["outcome"]["auction"]

    def broken(self, *arguments, **options):
        return self.outcome(*arguments, **options)["waste"]["fallback_awards"]

    def winners(self, *arguments):
        return [auction["tasks"][0]["winner"] for auction in self.outcome(*arguments)["auctions"]]

    @sizes.in_both_sizes
    def test_known_cheats_win_no_more(self):
        for seed in range(1, 1 + sizes.count(2, 20)):
            with self.subTest(seed=seed):
                self.assertLessEqual(self.broken(60, [CHEATS], seed), self.broken(60, [CHEATS], seed, mechanism="first_price"))
                self.assertLessEqual(self.broken(400, [CHEATS], seed), 3 * 3)

    def test_a_good_record_does_not_protect_a_cheat(self):
        self.assertLessEqual(self.broken(400, [{**CHEATS, "from": "100s"}]), 3 * 4)

    def test_a_bidder_wins_again_after_an_accident(self):
        winners = self.winners(150, [])
        for task in 0, 14, 20, 45:
            with self.subTest(task=task):
                accident = {"behaviour": "no_show", "agents": winners[task], "from": f"{task}s", "until": f"{task}.9s"}
                later = self.winners(400, [accident])
                self.assertNotEqual(winners[task], later[task])
                self.assertIn(winners[task], later[task:])

    def test_a_newcomer_wins_among_known_cheats(self):
        absent = {"behaviour": "pause", "agents": "bidder[9]", "from": "0s", "until": "80s"}
        self.assertIn("bidder[9]", self.winners(150, [CHEATS, absent]))


class LyingAuctioneer(AllocationTest):
    def failures(self, fault, mechanism="second_price", sellers=1):
        document = short_market(5, {"mechanism": mechanism}, {"requests": 10, "every": "1s"}, sellers,
                                faults=[{**fault, "agents": "auctioneer[0]"}])
        checks = self.run_document(document, code=CHECK_FAILED)["checks"]
        for check in checks:
            if sellers == 1 and "from" not in fault and check["name"] != "auction_trust":
                self.assertIn("auctioneer[0] is Byzantine", check["detail"])
        self.assertEqual(["auction_trust"], [check["name"] for check in checks if check["verdict"] == "fail"])
        return next(check["detail"] for check in checks if check["verdict"] == "fail")

    def test_underpayment_is_reported(self):
        self.assertRegex(self.failures({"behaviour": "fake_second_price"}), "10 awards against the rule and withheld .* of bidder")
        self.assertIn("made 3 awards", self.failures({"behaviour": "fake_second_price", "from": "7s"}))
        self.assertIn("auctioneer[0] made", self.failures({"behaviour": "fake_second_price"}, sellers=3))

    def test_when_selects_the_real_award(self):
        for fields, count in (({"task": 3}, "1 award"), ({"acknowledged": True}, "10 awards")):
            self.assertIn(f"made {count} ", self.failures({"behaviour": "fake_second_price", "when": {"fields": fields}}))

    def test_ignored_bids_are_reported(self):
        for mechanism in "contract_net", "vcg", "bertsekas":
            with self.subTest(mechanism):
                detail = self.failures({"behaviour": "selective_deadline", "victims": ["bidder[2]"]}, mechanism)
                self.assertIn("ignored or altered 10 bids, at the expense of bidder[2]", detail)

    def test_an_auctioneer_that_harms_nobody_passes(self):
        self.run_document(short_market(5, {}, {"requests": 5, "every": "1s"},
                                       faults=[{"behaviour": "replay", "agents": "auctioneer"}]))


if __name__ == "__main__":
    unittest.main()
