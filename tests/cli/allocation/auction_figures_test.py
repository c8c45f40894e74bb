"""An auctioneer that underpays fails, and the figures of a market do not mislead."""

import unittest

from support import CHECK_FAILED, CliTest

MARKET = """\
edition: 4
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer: { %s }
    workload: { %s }
  - { group: bidder, stack: [bidder], %s }
faults: [%s]
"""
CRASH = '{ behaviour: crash, agents: "bidder[2]", at: 0s }'


class AuctionFigures(CliTest):
    def market(self, *parts, **options):
        return self.run_json(self.write("s.yaml", MARKET % parts), "--no-trace", "--cause-runs=0", **options)

    def trust(self, mechanism, fault, **options):
        result = self.market(f"mechanism: {mechanism}", "requests: 10, every: 1s",
                             "count: 2, bidder: { members: [{ cost: 10 }, { cost: 20 }] }",
                             f"{{ behaviour: fake_second_price, agents: buyer, {fault} }}", **options)
        return next(check for check in result["checks"] if check["name"] == "auction_trust")["detail"]

    def test_a_payment_below_its_award_fails(self):
        detail = self.trust("second_price", "kinds: [contract_payment]", code=CHECK_FAILED)
        self.assertIn("paid 10 to bidder[0] for task 1, but the award said 20", detail)
        self.assertIn("made 10 payments not as awarded and withheld 100", detail)

    def test_a_low_award_that_is_paid_in_full_withholds_nothing(self):
        detail = self.trust("second_price", "kinds: [award]", code=CHECK_FAILED)
        self.assertIn("made 10 awards against the rule", detail)
        self.assertNotIn("withheld", detail)

    def test_a_byzantine_auctioneer_that_pays_as_awarded_passes(self):
        self.assertIn("10 awards paid by the rule", self.trust("first_price", "kinds: [contract_payment]"))

    def test_calls_that_only_a_silent_bidder_causes_are_noted(self):
        for options, fault, is_noted in (("", CRASH, True), ("", "", False), ("busy_wait: 1h", CRASH, False),
                                         ("reawards: 0", CRASH, False)):
            with self.subTest(options=options, fault=fault):
                result = self.market(f"tasks: [{{ operations: 5Gf }}], {options}", "requests: 8, every: 1500ms", "count: 3", fault)
                outcome = result["outcome"]["auction"]
                self.assertGreater(outcome["failed"] + outcome["waste"]["repeated_calls"], 0)
                self.assertEqual(is_noted, any("a bidder was silent" in note for note in result["notes"]))

    def test_only_simultaneous_tasks_count_as_cores(self):
        for cores, bound_s in ((1, 360), (2, 180)):
            with self.subTest(cores=cores):
                scenario = MARKET % ("tasks: [{ operations: 60Gf, within: 20min }]", "requests: 6, every: 1s",
                                     "bidder: { capacity: 8 }", "") + f"platform: {{ star: {{ cores: {cores} }} }}\n"
                waste = self.run_json(self.write("s.yaml", scenario), "--no-trace")["outcome"]["auction"]["waste"]
                self.assertAlmostEqual(bound_s, waste["makespan_lower_bound_ns"] / 1e9, places=3)


if __name__ == "__main__":
    unittest.main()
