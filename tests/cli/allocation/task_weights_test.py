"""A kind of task can have its own weights, so one auctioneer buys some tasks by price and others by quality."""

import json
import math
import unittest

from support import OK, USAGE, CliTest

COSTS, QUALITIES, SPEEDS = (10, 30, 60), (0.4, 0.8, 0.9), (500, 2000, 1000)
TRUST = 0.9  # the default of `newcomer_trust`

LOTS = """\
from conclave import auction

@auction.mechanism("greedy", by_score=True, many_tasks=True)
class Greedy(auction.Mechanism):
    def settle(self, tasks, bids):
        return []
"""


class TaskWeights(CliTest):
    def scenario(self, audit, options="criteria: { cost: 1 }", requests=2, qualities=QUALITIES, top=""):
        members = json.dumps([{"cost": cost, "quality": quality} for cost, quality in zip(COSTS, qualities)])
        own = f", criteria: {audit}" if audit else ""
        return self.write("s.yaml", f"""\
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer: {{ tasks: [{{ name: bulk }}, {{ name: audit{own} }}], {options} }}
    workload: {{ requests: {requests}, every: 1s }}
  - {{ group: bidder, count: 3, stack: [bidder], host_speed: [500Mf, 2Gf, 1Gf], bidder: {{ members: {members} }} }}
{top}""")

    def market(self, *arguments, **keys):
        return self.run_json(self.scenario(*arguments, **keys), "--no-trace", "--out", "out")

    def awards(self, result):
        return [(each["tasks"][0]["winner"], each["tasks"][0]["payment"]) for each in result["outcome"]["auction"]["auctions"]]

    def test_one_auctioneer_buys_by_price_and_by_quality_with_one_record(self):
        checks = "checks: [auction_awards, auction_payments, auction_trust, auction_permutation]"
        for mechanism in ("contract_net", "confirmed_contract_net"):
            with self.subTest(mechanism):
                result = self.market("{ quality: 1 }", f"criteria: {{ cost: 1 }}, mechanism: {mechanism}", 4, top=checks)
                self.assertEqual([("bidder[0]", 10), ("bidder[2]", 60)] * 2, self.awards(result))
                self.assertEqual(result["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

                auctions = result["outcome"]["auction"]["auctions"]
                self.assertEqual([{"cost": 1}, {"cost": 0, "quality": 1}] * 2, [each["weights"] for each in auctions])
                self.assertEqual([2, 0, 1], [bid["assessment"]["contracts"] for bid in auctions[3]["bids"]])

    def test_the_weights_replace_the_default_ones_and_are_divided_by_their_sum(self):
        result = self.market("{ quality: 3, cost: 1 }", "risk_aversion: 0")
        bids = result["outcome"]["auction"]["auctions"][1]["bids"]
        for bid, cost, quality in zip(bids, COSTS, QUALITIES, strict=True):
            believed = quality * bid["assessment"]["quality_calibration"]
            self.assertAlmostEqual(0.75 * math.log(believed, 4) - 0.25 * math.log(cost, 4), bid["score"], delta=1e-5)
        self.assertEqual(("bidder[1]", 30), self.awards(result)[1])

    def test_a_row_has_the_promises_of_its_bid_whatever_is_scored(self):
        bids = self.market("")["outcome"]["auction"]["auctions"][0]["bids"]
        self.assertEqual(list(zip(QUALITIES, SPEEDS)), [(bid["promised_quality"], bid["promised_performance"]) for bid in bids])

    def test_score_auctions_take_the_worths_of_the_task_for_payments_and_welfare(self):
        scores = sorted(200 * TRUST * quality - cost for cost, quality in zip(COSTS, QUALITIES))
        for mechanism, payments in (("first_score", [10, 30]), ("second_score", [30, 30 + scores[-1] - scores[-2]])):
            with self.subTest(mechanism):
                options = f"mechanism: {mechanism}, criteria: {{ cost: 1 }}, risk_aversion: 0, prior_strength: 1000000"
                result = self.market("{ quality: { worth: 200 } }", options)
                for (winner, paid), rank, payment in zip(self.awards(result), (0, 1), payments, strict=True):
                    self.assertEqual(f"bidder[{rank}]", winner)
                    self.assertAlmostEqual(payment, paid, delta=1e-3)

                audit = result["outcome"]["auction"]["auctions"][1]
                self.assertEqual([200 * 0.8 - 30] * 2, [audit["welfare"], audit["optimum"]])
                self.assertEqual(200, audit["worths"]["quality"])

    def test_weights_without_an_effect_are_noted_and_change_nothing(self):
        for audit, options in (("{ quality: 1 }", "mechanism: second_price"), ("{ quality: 1 }", "mechanism: vcg, lot: 2"),
                               ("{ quality: 1 }", "mechanism: second_score"), ("{ quality: { worth: 9 } }", "lot: 1")):
            with self.subTest(options):
                result = self.market(audit, options)
                self.assertRegex("\n".join(result["notes"]), r"tasks\.criteria` .*has no effect")
                self.assertEqual(self.market("", options)["fingerprint"], result["fingerprint"])

    def test_the_scale_of_a_measure_that_only_a_task_names_follows_the_bidders(self):
        result = self.market("{ quality: 1 }", qualities=(0.4, 0.8, 9))
        self.assertEqual(([], ("bidder[2]", 60)), (result["warnings"], self.awards(result)[1]))

        result = self.market("{ quality: 1 }", "criteria: { cost: 1, quality: { weight: 0, most: 1 } }", qualities=(0.4, 0.8, 9))
        self.assertIn("raise its `most` in `criteria`", "\n".join(result["warnings"]))

    def test_mistakes_have_a_position_and_a_remedy(self):
        for audit, error in (("{ qualty: 1 }", r"4:70(.|\n)*did you mean `quality`"), ("{ cost: 0 }", "no criterion has"),
                             ("{ quality: { weight: 1, most: 5 } }", "belong in the auctioneer's `criteria`"),
                             ("{ experience: 1 }", "add it to the auctioneer's `criteria`"), ("quality", "such as `{ cost")):
            with self.subTest(audit):
                self.assertRegex(self.expect(USAGE, self.conclave("validate", self.scenario(audit))).stderr, error)

    def test_the_tasks_of_a_scored_lot_need_equal_weights(self):
        self.write("lots.py", LOTS)
        scenario = self.scenario("{ quality: 1 }", "mechanism: greedy, lot: 2", top="python: [lots.py]")
        self.assertIn("`bulk` and `audit` share a lot", self.expect(USAGE, self.conclave("validate", scenario)).stderr)

    def test_an_equilibrium_of_first_score_needs_a_worth_of_quality_for_every_task(self):
        for usual, own, code in ((9, "cost: { worth: 0 }", USAGE), (0, "quality: { worth: 9 }", OK)):
            with self.subTest(own):
                scenario = self.scenario("", f"mechanism: first_score, criteria: {{ cost: 1, quality: {{ worth: {usual}, "
                                             "curve: root } }")
                self.expect(code, self.conclave("validate", scenario, "--set", "agents.bidder.bidder={ strategy: equilibrium }",
                                                "--set", f"agents.buyer.auctioneer.tasks=[{{ criteria: {{ {own} }} }}]"))

    def test_cbba_rejects_weights(self):
        scenario = self.write("s.yaml", "agents: [{ group: robot, count: 2, stack: [cbba], "
                                        "cbba: { tasks: [{ criteria: { quality: 1 } }] } }]")
        self.assertIn("`criteria`", self.expect(USAGE, self.conclave("validate", scenario)).stderr)


if __name__ == "__main__":
    unittest.main()
