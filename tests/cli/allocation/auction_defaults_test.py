"""At default options, neither a unit, an old record nor a failed contract gives a wrong winner or a wrong welfare."""

import json
import unittest

from allocation_support import AllocationTest, group, latency_s, short_market
from support import OK, USAGE


def market(members, options=None, requests=10, every="1s", **sections):
    return short_market(len(members), options or {}, {"requests": requests, "every": every}, bidder={"members": members},
                        **sections)


def with_costs(*costs):
    return [{"cost": cost, "quality": 0.8} for cost in costs]


def awards(report):
    return [task for auction in report["outcome"]["auction"]["auctions"] for task in auction["tasks"] if "winner" in task]


def winners(report):
    return [task["winner"] for task in awards(report)]


class Scales(AllocationTest):
    def names_of(self, kind):
        described = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        return [each["name"] for each in described if each["kind"] == kind]

    def assert_unit_has_no_effect(self, options, worth=False, reserve=True, factors=(0.01, 1000)):
        def run(factor):
            offers = (3, 0.7), (2, 0.6), (8, 0.95), (4, 0.9), (2.01, 0.62)
            members = [{"cost": round(cost * factor, 6), "quality": quality} for cost, quality in offers]
            stated = {"tasks": [{"reserve": 10 * factor, "due": "1min"}]} if reserve else {}
            if worth:
                stated["criteria"] = {"cost": {}, "quality": {"worth": 8 * factor}}
            # The late bidder has a shorter record than the others, so that the risk counts.
            late = {"behaviour": "isolate", "agents": "bidder[1]", "until": "2500ms"}
            return self.run_document(market(members, {**options, **stated}, requests=14, faults=[late]))

        plain = run(1)
        self.assertGreaterEqual(len(winners(plain)), 14)
        for factor in factors:
            scaled = run(factor)
            self.assertEqual(winners(plain), winners(scaled), factor)
            for key in ("paid", "welfare") if reserve else ():
                self.assertAlmostEqual(plain["outcome"]["auction"][key], scaled["outcome"]["auction"][key] / factor, delta=0.01)

    def test_the_unit_of_money_has_no_effect_under_any_mechanism(self):
        mechanisms = self.names_of("mechanism")
        self.assertGreaterEqual(len(mechanisms), 8)
        for mechanism in mechanisms:
            with self.subTest(mechanism):
                self.assert_unit_has_no_effect({"mechanism": mechanism})
            with self.subTest(mechanism, reserve=False):
                self.assert_unit_has_no_effect({"mechanism": mechanism}, reserve=False, factors=(0.01, 10))

    def test_the_unit_of_money_has_no_effect_on_lots_worths_and_scoring_rules(self):
        for mechanism in "vcg", "bertsekas":
            with self.subTest(mechanism):
                self.assert_unit_has_no_effect({"mechanism": mechanism, "lot": 2})
        for mechanism in "first_score", "second_score":
            with self.subTest(mechanism):
                self.assert_unit_has_no_effect({"mechanism": mechanism}, worth=True)
        for scoring in self.names_of("scoring"):
            with self.subTest(scoring):
                self.assert_unit_has_no_effect({"scoring": scoring}, factors=(0.01,))

    def test_small_prices_count_unless_a_stated_scale_is_wide(self):
        members = [{"cost": 0.2, "quality": 0.8}, {"cost": 4, "quality": 0.9}]
        for options in {}, {"tasks": [{"reserve": 5}]}:
            self.assertEqual(10 * ["bidder[0]"], winners(self.run_document(market(members, options))))
        wide = {"criteria": {"cost": {"weight": 2, "most": 100}, "quality": 1}}
        self.assertEqual(10 * ["bidder[1]"], winners(self.run_document(market(members, wide))))

    def test_prices_beyond_the_scale_still_compete(self):
        dear = {"behaviour": "shade_bids", "agents": "bidder", "factor": 10}
        report = self.run_document(market(with_costs(4, 2, 3), faults=[dear]))
        self.assertEqual(10 * [("bidder[1]", 20)], [(task["winner"], task["payment"]) for task in awards(report)])

    def test_the_faster_host_wins_at_any_speed_also_by_the_criteria_of_a_task(self):
        by_speed = {"criteria": {"performance": 1}}
        for speeds in ["3Gf", "30Gf"], ["3Mf", "30Mf"], ["3Tf", "30Tf"]:
            for options in by_speed, {"criteria": {"cost": 1}, "tasks": [by_speed]}:
                document = market(with_costs(10, 10), options)
                document["agents"][1]["host_speed"] = speeds
                self.assertEqual(10 * ["bidder[1]"], winners(self.run_document(document, "--strict")), speeds)

    def test_the_better_quality_wins_on_any_scale(self):
        members = [{"cost": 10, "quality": 1}, {"cost": 10, "quality": 5}]
        self.assertEqual(10 * ["bidder[1]"], winners(self.run_document(market(members), "--strict")))
        listed = short_market(2, {}, {"requests": 1}, bidder={"costs": [[10], [10]], "qualities": [[1], [5]]})
        self.assertEqual(["bidder[1]"], winners(self.run_document(listed, "--strict")))

    def test_the_prices_of_language_models_count(self):
        models = [{"name": name, "prices": {"input": price, "output": price}, "accuracy": accuracy, "first_token": "10ms"}
                  for name, price, accuracy in (("small", 1, "80%"), ("large", 20, "90%"))]
        options = {"bidders": ["small", "large"], "tasks": [{"calls": {"input_tokens": 1000, "output_tokens": 100}}]}
        agents = [group("buyer", 1, "auctioneer", options, workload={"requests": 1}),
                  *(group(name, 1, "bidder", {"caller": {"model": name}}) for name in options["bidders"]),
                  group("provider", 1, "model_provider", {"models": models})]
        self.assertEqual(["small[0]"], winners(self.run_document({"agents": agents})))

    def test_the_folder_of_a_run_reproduces_its_scales(self):
        for mechanism in "contract_net", "second_score", "bertsekas":
            report = self.run_document(market(with_costs(0.2, 4), {"mechanism": mechanism}), "--out", mechanism)
            self.assertEqual(report["fingerprint"], self.run_json(f"{mechanism}/scenario.yaml")["fingerprint"])

    def test_a_scale_on_which_scores_would_overflow_is_refused(self):
        scenario = self.write("s.yaml", json.dumps(market(with_costs(1), {"scales": {"cost": 0.000001}})))
        self.assertIn("expected at least 0.001", self.expect(USAGE, self.conclave("validate", scenario)).stderr)

    def test_robots_take_the_same_time_in_any_unit_of_distance(self):
        def latency(places):
            robots = group("robot", 2, "cbba", {"tasks": 4, "travel": "tour"}, places=places)
            return latency_s(self.run_document({"agents": [robots]}))

        for small, large in ({"area": [1, 1]}, {"area": [1000, 1000]}), ({"at": [[0, 0], [1, 1]]}, {"at": [[0, 0], [50, 50]]}):
            self.assertAlmostEqual(latency(small), latency(large), delta=0.001)


class Records(AllocationTest):
    LATE = {"behaviour": "isolate", "agents": "bidder[1]", "until": "30s"}

    def test_a_cheaper_bidder_that_joins_late_takes_over(self):
        for cost, least in (10, 270), (37, 240):
            report = self.run_document(market(with_costs(40, cost), requests=300, faults=[self.LATE]))
            self.assertGreaterEqual(winners(report).count("bidder[1]"), least, cost)
        self.assertTrue(report["outcome"]["auction"]["auctions"][30]["bids"][1]["assessment"]["on_trial"])

    def test_each_cheat_ruins_two_tasks_of_a_new_market(self):
        cheats = {"behaviour": "no_show", "agents": "bidder[0..1]"}
        tight = {"tasks": [{"operations": "1Gf", "due": "1200ms"}]}
        report = self.run_document(market(with_costs(10, 11, 21), tight, requests=20, every="2s", faults=[cheats]))
        self.assertEqual(16, report["outcome"]["auction"]["done"])

    def test_a_cheaper_bidder_that_broke_its_first_contracts_returns(self):
        fault = {"behaviour": "no_show", "agents": "bidder[0]", "until": "12s"}
        report = self.run_document(market(with_costs(10, 40), {"tasks": [{"operations": "100Mf"}]}, requests=100, faults=[fault]))
        self.assertEqual(["bidder[0]"] * 30, winners(report)[-30:])

    def test_a_dearer_bidder_gets_no_trial(self):
        self.assertNotIn("bidder[1]", winners(self.run_document(market(with_costs(40, 41), requests=60, faults=[self.LATE]))))

    def test_a_trial_does_not_lift_a_bidder_over_a_bound(self):
        options = {"caution": 0, "criteria": {"cost": 9, "reliability": {"weight": 1, "least": 0.5}}}
        cheats = [{"behaviour": "isolate", "agents": "bidder[1..3]", "until": "4500ms"},
                  {"behaviour": "no_show", "agents": "bidder[1..3]", "from": "4500ms"}]
        report = self.run_document(market(with_costs(40, 10, 10, 10), options, requests=20, faults=cheats))
        bids = [bid for auction in report["outcome"]["auction"]["auctions"] for bid in auction["bids"]]
        on_trial = [bid for bid in bids if bid["assessment"].get("on_trial")]
        self.assertEqual({True}, {bool(bid.get("infeasible")) for bid in on_trial})

    def test_a_rejected_result_raises_the_risk(self):
        cheat = {"behaviour": "below_specification", "agents": "bidder[0]", "factor": 0.9}
        report = self.run_document(market(with_costs(20, 21, 22), requests=5, faults=[cheat]))
        risks = [bid["assessment"]["risk"] for bid in report["outcome"]["auction"]["auctions"][4]["bids"]]
        self.assertGreaterEqual(risks[0], risks[2])


class FailedContracts(AllocationTest):
    NO_SHOW = {"behaviour": "no_show", "agents": "bidder[0]"}

    def with_due(self, members, mechanism="second_price", due="8s", faults=(NO_SHOW,)):
        options = {"mechanism": mechanism, "tasks": [{"operations": "1Gf", "due": due}]}
        return market(members, options, every="10s", faults=list(faults))

    def test_a_task_with_due_goes_to_the_runner_up(self):
        report = self.run_document(self.with_due(with_costs(10, 20, 30, 40)))
        waste = report["outcome"]["auction"]["waste"]
        self.assertEqual((10 * ["bidder[1]"], 10, 0), (winners(report), waste["fallback_awards"], waste["repeated_calls"]))
        self.assertAlmostEqual(2.66, latency_s(report), delta=0.01)

    def test_a_new_auction_leaves_out_the_bidder_that_failed(self):
        slow_second = self.with_due(with_costs(10, 20, 30), due="4s")
        slow_second["agents"][1]["host_speed"] = ["1Gf", "500Mf", "1Gf"]
        in_rounds = self.with_due(with_costs(10, 20), "bertsekas", due="15s")
        for document, winner in (slow_second, "bidder[2]"), (in_rounds, "bidder[1]"):
            outcome = self.run_document(document)["outcome"]["auction"]
            self.assertEqual((10, [winner]), (outcome["done"], list(outcome["earned"])))

    def test_that_bidder_is_asked_again_if_no_other_takes_the_task(self):
        once = {**self.NO_SHOW, "until": "1s"}
        for members in with_costs(10), with_costs(10, 200):
            outcome = self.run_document(self.with_due(members, faults=[once]))["outcome"]["auction"]
            self.assertEqual((10, 1, 0), (outcome["done"], outcome["awards"] - 10, outcome["waste"]["fallback_awards"]))

    def test_an_input_that_an_outage_has_cut_is_sent_again(self):
        document = market(with_costs(10, 20), {"tasks": [{"operations": "200Mf", "input": "1MB"}]},
                          outages=[{"host": "host-0", "at": "2008ms", "until": "2100ms"}])
        self.assertAlmostEqual(0.31, latency_s(self.run_document(document)), delta=0.02)

    def test_a_result_that_a_crash_has_cut_costs_seconds(self):
        crash = {"behaviour": "crash", "agents": "bidder[0]", "at": "230ms"}
        report = self.run_document(market(with_costs(10, 20), {"tasks": [{"operations": "200Mf", "result": "10MB"}]},
                                          requests=1, faults=[crash]))
        self.assertEqual(["bidder[1]"], winners(report))
        self.assertLess(latency_s(report), 4)

    def test_a_link_that_is_slower_than_estimated_loses_no_task(self):
        slow = {"link": "bandwidth", "limit": "1Mbps", "from": "1ms", "until": "10min"}
        report = self.run_document(market(with_costs(10), {"tasks": [{"input": "2MB"}]}, requests=1, faults=[slow]))
        self.assertEqual(1, report["outcome"]["auction"]["done"])
        self.assertGreater(latency_s(report), 16)


class Welfare(AllocationTest):
    def test_a_task_without_a_worth_has_the_value_of_its_reserve(self):
        for mechanism in "first_score", "second_score":
            report = self.run_document(market(with_costs(10, 20), {"mechanism": mechanism}))
            self.assertEqual(900, report["outcome"]["auction"]["welfare"])

    def test_a_result_has_the_worth_of_its_delivered_quality(self):
        options = {"mechanism": "first_score", "tolerance": 0.3, "criteria": [{"of": "cost"}, {"of": "quality", "worth": 100}]}
        cheat = {"behaviour": "below_specification", "agents": "bidder[0]", "factor": 0.7}
        outcome = self.run_document(market(with_costs(20, 22), options, requests=1, faults=[cheat]))["outcome"]["auction"]
        self.assertEqual((56 - 20, 80 - 20), (outcome["welfare"], outcome["optimum"]))


if __name__ == "__main__":
    unittest.main()
