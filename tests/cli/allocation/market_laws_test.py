"""Under the default scoring rule, a winner depends on nothing but the bids that can win."""

import json
import random
import unittest

from allocation_support import AllocationTest, short_market
from support import OK

TASKS = 12


def market(members, options=None, speeds=None, requests=TASKS, **sections):
    document = short_market(len(members), options or {}, {"requests": requests, "every": "1s"}, bidder={"members": members},
                            **sections)
    if speeds:
        document["agents"][1]["host_speed"] = [f"{speed}Mf" for speed in speeds]
    return document


class MarketLaws(AllocationTest):
    def outcome(self, *arguments, **keys):
        return self.run_document(market(*arguments, **keys))["outcome"]["auction"]

    def winners(self, *arguments, **keys):
        return [task.get("winner") for auction in self.outcome(*arguments, **keys)["auctions"] for task in auction["tasks"]]

    def test_random_markets_keep_their_winners_under_every_mechanism(self):
        described = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        cases = [{"mechanism": each["name"]} for each in described if each["kind"] == "mechanism"]
        self.assertGreaterEqual(len(cases), 8)
        for seed, options in enumerate([*cases, *3 * [{}], {"criteria": {"cost": 1, "completion": 1}}]):
            choices = random.Random(seed)
            members = [{"cost": cost / 10, "quality": choices.randint(60, 95) / 100} for cost in choices.sample(range(200, 300), 4)]
            speeds = [choices.randint(500, 1500) for _ in members]
            task = {"operations": "100Mf"}
            plain = {"members": members, "speeds": speeds, "options": {**options, "tasks": [task]}}
            expected = self.winners(**plain)
            self.assertEqual(TASKS, len(list(filter(None, expected))))

            def with_tasks(*tasks):
                return {"options": {**options, "tasks": list(tasks)}}

            changes = {
                "a dear and slow bidder": {"members": [*members, {"cost": 95, "quality": 0.3}], "speeds": [*speeds, 1]},
                "a fast bidder above the reserve": {"members": [*members, {"cost": 500, "quality": 3}], "speeds": [*speeds, 90000]},
                "the unit of money": {"members": [{**each, "cost": round(each["cost"] / 100, 6)} for each in members]},
                "the unit of speed": {"speeds": [1000 * speed for speed in speeds], **with_tasks({"operations": "100Gf"})},
                "the default reserve": with_tasks({**task, "reserve": 100}),
                "another task's reserve": with_tasks(task, {**task, "reserve": 1000})}
            for name, change in changes.items():
                with self.subTest(options, seed=seed, change=name):
                    self.assertEqual(expected, self.winners(**{**plain, **change}))

    def test_a_factor_of_four_counts_as_the_whole_weight(self):
        members = [{"cost": 10, "quality": 0.2}, {"cost": 40, "quality": 0.8}]
        cheap, good = self.outcome(members, {"criteria": {"cost": 3, "quality": 1}})["auctions"][0]["bids"]
        self.assertAlmostEqual(0.75, cheap["scores"]["cost"] - good["scores"]["cost"], delta=2e-6)
        self.assertAlmostEqual(0.25, good["scores"]["quality"] - cheap["scores"]["quality"], delta=2e-6)

    def test_a_price_of_zero_wins_in_any_unit(self):
        for price in 0.000002, 20:
            members = [{"cost": price, "quality": 0.95}, {"cost": 0, "quality": 0.3}]
            self.assertEqual(TASKS * ["bidder[1]"], self.winners(members))

    def test_a_bidder_that_keeps_breaking_contracts_stops_winning_at_any_price(self):
        for price in 0, 0.001, 5:
            members = [{"cost": price, "quality": 0.9}, {"cost": 50, "quality": 0.7}]
            for options in {}, {"criteria": {"cost": 1}}:
                with self.subTest(options, price=price):
                    outcome = self.outcome(members, options, requests=40, faults=[{"behaviour": "no_show", "agents": "bidder[0]"}],
                                           checks=["auction_deletion", "auction_permutation", "auction_trust"])
                    self.assertEqual((40, 42), (outcome["done"], outcome["awards"]))

    def test_a_bidder_that_breaks_half_of_its_contracts_does_not_excuse_itself(self):
        members = [{"cost": 0, "quality": 0.9}, {"cost": 50, "quality": 0.7}]
        cheat = {"behaviour": "no_show", "agents": "bidder[0]", "probability": "50%"}
        outcome = self.outcome(members, requests=300, faults=[cheat])
        self.assertEqual(300, outcome["done"])
        self.assertLess(outcome["awards"], 330)


if __name__ == "__main__":
    unittest.main()
