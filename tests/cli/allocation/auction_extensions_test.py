"""Bidding strategies, criteria, and the options of mechanisms and scoring rules."""

import collections
import statistics
import unittest

from support import OK, USAGE, CliTest

COST = "{ of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }"
COMPLETION = "{ of: completion, unit: s, better: lower, most: 100, weight: 0.5 }"


def scenario(auctioneer, bidder="", workload="requests: 20, every: 200ms", bidders=4, checks=""):
    return f"""
seed: 3
platform: {{ star: {{ hosts: {bidders + 1} }} }}
crypto: {{ signatures: modelled }}
agents:
  - {{ group: auctioneer, count: 1, stack: [auctioneer], auctioneer: {{ {auctioneer} }}, workload: {{ {workload} }} }}
  - {{ group: bidder, count: {bidders}, stack: [bidder], bidder: {{ {bidder} }} }}
stop_at: 10min
checks: [auction_holders, {{ auction_progress: {{ done: 100% }} }}, auction_awards, auction_payments, {checks}]
"""


class Extensions(CliTest):
    def report(self, text, *flags):
        return self.run_json(self.write("auction.yaml", text), "--no-trace", *flags)

    def auctions(self, text):
        return self.report(text)["outcome"]["auction"]["auctions"]

    def rejection(self, text):
        return self.expect(USAGE, self.conclave("validate", self.write("bad.yaml", text))).stderr

    def markup(self, mechanism):
        """The mean ratio of price to cost among the last winners."""
        text = scenario(f"mechanism: {{ {mechanism}: {{ publish: bids }} }}", "strategy: best_response",
                        "requests: 200, every: 200ms", checks="auction_trust")
        return statistics.mean(min(bid["price"] for bid in each["bids"]) / each["cost"] for each in self.auctions(text)[-50:])

    def test_learners_become_truthful_under_second_price_and_shade_under_first_price(self):
        self.assertLess(self.markup("second_price"), 1.03)
        self.assertGreater(self.markup("first_price"), 1.2)

    def test_a_strategy_takes_options(self):
        text = scenario("mechanism: { first_price: { publish: bids } }", "strategy: { best_response: { most: 1.5 } }")
        first = self.auctions(text)[0]
        self.assertAlmostEqual(1.5 * first["cost"], first["tasks"][0]["paid"], 4)

    def test_default_options_do_not_change_a_run(self):
        plain = self.report(scenario("mechanism: second_price"))
        explicit = self.report(scenario("mechanism: { second_price: { publish: none } }", "strategy: { truthful: {} }"))
        self.assertEqual(plain["fingerprint"], explicit["fingerprint"])

    def test_the_resolved_scenario_keeps_all_options(self):
        criteria = f"criteria: [{COST}, {{ of: {{ experience: {{ limit: 3 }} }}, unit: contracts, most: 3, weight: 0.5 }}]"
        text = scenario(f"mechanism: {{ contract_net: {{ publish: winner }} }}, {criteria}")
        first = self.report(text, "--out", "run")
        self.assertEqual(first["fingerprint"], self.run_json("run/scenario.yaml", "--no-trace")["fingerprint"])
        last = first["outcome"]["auction"]["auctions"][-1]
        self.assertEqual(("contract_net", 3), (last["mechanism"], max(bid["measured"]["experience"] for bid in last["bids"])))

    def test_checkers_evaluate_a_scoring_rule_with_its_options(self):
        scores = [self.auctions(scenario(f"scoring: {{ topsis: {{ distance: {distance} }} }}", checks="auction_permutation"))[0]
                  for distance in ("euclidean", "manhattan")]
        self.assertNotEqual(*([bid["score"] for bid in each["bids"]] for each in scores))

    def test_an_added_criterion_chooses_the_winner(self):
        criteria = f"criteria: [{COST}, {{ of: experience, unit: contracts, better: lower, most: 100, weight: 0.5 }}]"
        auctions = self.auctions(scenario(f"risk_aversion: 0, {criteria}", "cost_least: 20, cost_most: 20"))
        self.assertEqual([5] * 4, list(collections.Counter(each["tasks"][0]["winner"] for each in auctions).values()))

    def test_scoring_completion_gives_tasks_to_idle_bidders(self):
        def last_end(options):
            text = scenario(options + "tasks: [{ operations: 10Gf, within: 10min }]",
                            "capacity: 10, cost_least: 20, cost_most: 20, quality_least: 0.9, quality_most: 0.9",
                            "requests: 30, every: 3s", 5)
            return max(each["tasks"][0]["closed_at_ns"] for each in self.auctions(text)) / 1e9

        self.assertGreater(last_end(""), 120)
        self.assertEqual(97, int(last_end(f"criteria: [{COST}, {COMPLETION}], ")))
        in_money = COMPLETION.replace("weight", "worth: 1, weight")
        self.assertEqual(97, int(last_end(f"mechanism: second_score, scoring: quasi_linear, criteria: [{COST}, {in_money}], ")))

    def test_errors_name_the_nearest_valid_choice(self):
        for auctioneer, bidder, message in (
            ("", "strategy: truthfull", "did you mean `truthful`"),
            ("", "strategy: { best_response: { mots: 2 } }", "did you mean `most`"),
            ("mechanism: { vcg: { publish: bid } }", "", "did you mean `bids`"),
            ("mechanism: [vcg]", "", "the name of a mechanism"),
            ("criteria: [{ of: experiense, unit: n, weight: 1 }]", "", "did you mean `experience`"),
        ):
            with self.subTest(message):
                self.assertIn(message, self.rejection(scenario(auctioneer, bidder)))

    def test_options_that_cannot_work_together_are_rejected(self):
        for auctioneer, bidder, message in (
            ("mechanism: second_price", "strategy: best_response", "do not publish their bids"),
            ("mechanism: { contract_net: { publish: bids } }", "strategy: best_response", "do not sell one task by sealed price"),
            (f"mechanism: first_price, criteria: [{COST}, {COMPLETION}]", "", "`completion` would have no effect"),
            ("mechanism: second_score, scoring: quasi_linear, criteria: [{ of: quality, unit: share, weight: 1 }]", "",
             "no criterion scores the price"),
        ):
            with self.subTest(message):
                self.assertIn(message, self.rejection(scenario(auctioneer, bidder)))

    def test_strategies_are_listed(self):
        self.assertIn("best_response", self.expect(OK, self.conclave("list", "strategy")).stdout)


if __name__ == "__main__":
    unittest.main()
