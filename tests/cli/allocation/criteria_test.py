"""Criteria need only their weights, and a scale that makes one useless is noted."""

import unittest

from support import USAGE, CliTest

MARKET = """\
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer: { tasks: [{ %s }], %s }
    workload: { requests: 2, every: 100s }
  - { group: bidder, count: 3, stack: [bidder], bidder: { %s } }
"""
MEMBERS = ("members: [{ cost: 10, quality: 0.8, speed: 100Mf }, { cost: 40, quality: 0.9, speed: 200Mf }, "
           "{ cost: 70, quality: 0.8, speed: 1Gf }]")


class Criteria(CliTest):
    def market(self, options, *arguments, task="operations: 200Mf, reserve: 80", bidder=MEMBERS):
        return self.run_json(self.write("s.yaml", MARKET % (task, options, bidder)), "--no-trace", "--out", "out", *arguments)

    def price(self, *arguments, **keys):
        return self.market(*arguments, **keys)["outcome"]["auction"]["auctions"][0]["tasks"][0]["payment"]

    def test_each_measure_has_its_direction_and_scale_and_a_stated_one_wins(self):
        for criteria, price in (("{ cost: 0.6, quality: 0.4 }", 10), ("{ cost: 1, quality: 19 }", 40),
                                ("[{ of: cost, unit: EUR, weight: 0.6 }, { of: quality, unit: share, weight: 0.4 }]", 10),
                                ("{ cost: 1, performance: 3 }", 70), ("{ cost: 1, performance: { weight: 3, most: 200 } }", 40),
                                ("{ cost: { weight: 1, better: higher } }", 70)):
            with self.subTest(criteria):
                self.assertEqual(price, self.price(f"criteria: {criteria}"))

    def test_the_scale_of_completion_admits_long_tasks_also_in_the_recorded_scenario(self):
        result = self.market("criteria: { completion: 1 }", task="operations: 30Gf")
        self.assertEqual(70, result["outcome"]["auction"]["auctions"][0]["tasks"][0]["payment"])
        self.assertEqual(result["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

    def test_the_defaults_a_map_and_a_list_agree(self):
        weights = {"cost": 4, "quality": 2, "performance": 1, "reliability": 2, "innovation": 1}
        listed = [{"of": measure, "weight": weight * 3} for measure, weight in weights.items()]
        forms = ("", f"criteria: {weights}", f"criteria: {listed}")
        self.assertEqual(1, len({self.market(each, task="")["fingerprint"] for each in forms}))

    def test_a_path_changes_only_the_value_that_it_names(self):
        usual = "quality: 0.2, performance: 0.1, reliability: 0.2, innovation: 0.1"
        listed = "[{ of: cost, weight: 1, most: 300 }, { of: quality, weight: 2 }]"
        for stated, setting, meant in (
                (None, ".cost=0.9", f"{{ cost: 0.9, {usual} }}"),
                (None, ".completion=1", f"{{ cost: 0.4, {usual}, completion: 1 }}"),
                (None, "={ cost: 1 }", "{ cost: 1 }"),
                ("{ cost: { weight: 3, most: 300 }, quality: 2 }", ".cost=1", listed),
                ("{ cost: 1, quality: 2 }", ".cost.most=300", listed),
                (listed, ".cost=3", "{ cost: { weight: 3, most: 300 }, quality: 2 }"),
                (listed, ".cost={ weight: 3 }", "{ cost: 3, quality: 2 }"),
                (listed, ".reliability=1", "{ cost: { weight: 1, most: 300 }, quality: 2, reliability: 1 }")):
            with self.subTest(stated=stated, setting=setting):
                changed = self.market(f"criteria: {stated}" if stated else "",
                                      "--set", f"agents.buyer.auctioneer.criteria{setting}")
                written = self.market(f"criteria: {meant}")
                self.assertEqual((written["fingerprint"], written["notes"]), (changed["fingerprint"], changed["notes"]))

    def test_a_path_reaches_the_options_of_a_bare_name(self):
        changed = self.market("scoring: topsis", "--set", "agents.buyer.auctioneer.scoring.topsis.distance=manhattan")
        self.assertEqual(self.market("scoring: { topsis: { distance: manhattan } }")["fingerprint"], changed["fingerprint"])
        other = self.conclave("validate", self.write("s.yaml", MARKET % ("", "scoring: min_max", "")),
                              "--set", "agents.buyer.auctioneer.scoring.topsis.distance=manhattan")
        self.assertIn("there is `min_max`", self.expect(USAGE, other).stderr)

    def test_the_unit_of_a_completion_does_not_change_its_scale(self):
        listed = "criteria: [{ of: cost, unit: EUR, most: 100, weight: 1 }, { of: completion, %s weight: 1 }]"
        keys = {"task": "operations: 50Mf",
                "bidder": "members: [{ cost: 20, speed: 100Mf }, { cost: 30, speed: 1Gf }, { cost: 90, speed: 1Gf }]"}
        self.assertEqual(20, self.price(listed % "most: 10,", **keys))
        expected = self.market(listed % "", **keys)["fingerprint"]
        self.assertEqual(30, self.price(listed % "unit: s,", **keys))
        self.assertEqual(expected, self.run_json("out/scenario.yaml")["fingerprint"])

    def test_a_queue_that_outgrows_one_second_loses_no_task(self):
        result = self.market("criteria: [{ of: completion, unit: s, weight: 1 }]", "--set", "agents.bidder.count=1", "--set",
                             "agents.buyer.workload={ requests: 6, every: 200ms }", task="operations: 500Mf", bidder="capacity: 8")
        self.assertEqual((6, 0), (result["outcome"]["auction"]["done"], result["outcome"]["auction"]["waste"]["repeated_calls"]))

    def test_the_default_scale_of_experience_shuts_nobody_out(self):
        for criteria in ("{ cost: 0.6, experience: 0.4 }", "[{ of: { experience: { limit: 500 } }, weight: 1 }]"):
            with self.subTest(criteria):
                result = self.market(f"criteria: {criteria}", "--set", "agents.buyer.workload.requests=10")
                self.assertEqual(10, result["outcome"]["auction"]["done"])

    def test_one_weight_can_be_overridden_and_is_ranked(self):
        self.assertEqual(40, self.price("criteria: { cost: 1, quality: 10 }", "--set",
                                        "agents.buyer.auctioneer.criteria.quality=19"))
        ranking = self.conclave("sweep", "sensitivity", "s.yaml", "--path", "criteria", "--figure", "welfare", "--seeds", 1)
        self.assertIn("criteria.quality = 10 (stated)", ranking.stdout, ranking.stderr)

    def test_small_prices_are_noted_unless_they_count(self):
        for options, reserve, note in (("scales: { cost: 100 }", 100, "hardly counts"), ("", 100, ""), ("", 1, ""),
                                       ("scoring: min_max", 100, ""), ("mechanism: first_price", 100, ""),
                                       ("criteria: { cost: 1 }", 1, ""), ("criteria: { cost: 1 }, risk_aversion: 0", 100, ""),
                                       ("criteria: { cost: { weight: 1, most: 1 } }", 2, "`most` has no effect")):
            with self.subTest(options, reserve=reserve):
                cheap = "cost_least: 0.1, cost_most: 0.5"
                notes = self.market(options, "--strict", task=f"reserve: {reserve}", bidder=cheap)["notes"]
                self.assertEqual([True] if note else [], [note in each for each in notes if "criteria" in each], notes)

    def test_mistakes_have_a_position_and_a_remedy(self):
        for criteria, error in (("{ cots: 1 }", r"4:46(.|\n)*did you mean `cost`"), ("{ cost: 0 }", "4:44.*no criterion has"),
                                ("{ cost: high }", "4:52"), ("{ cost: { most: 5 } }", "missing key `weight`"),
                                ("{ cost: { of: quality, weight: 1 } }", "remove `of`"), ("cost", "such as `{ cost: 0.6")):
            with self.subTest(criteria):
                scenario = self.write("s.yaml", MARKET % ("", f"criteria: {criteria}", ""))
                self.assertRegex(self.expect(USAGE, self.conclave("validate", scenario)).stderr, error)


if __name__ == "__main__":
    unittest.main()
