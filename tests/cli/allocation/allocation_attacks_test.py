"""Attacks on auctions and hierarchies do what their names say."""

import json
import unittest

from allocation_support import AllocationTest, short_hierarchy, short_market
from support import OK, USAGE


def market(options, bidder, faults, count=4, requests=10):
    return short_market(len(bidder.get("members", [])) or count, options, {"requests": requests, "every": "1s"}, bidder=bidder,
                        faults=faults)


def with_costs(*costs):
    return {"members": [{"cost": cost} for cost in costs]}


def ring(agents, **options):
    return {"behaviour": "ring", "agents": agents, **options}


class Attacks(AllocationTest):
    def outcome(self, *arguments, **keys):
        return self.run_document(market(*arguments, **keys))["outcome"]["auction"]

    def test_a_ring_never_earns_less_than_its_members_alone(self):
        described = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        cases = [{"mechanism": each["name"]} for each in described if each["kind"] == "mechanism"]
        for options in *cases, {"mechanism": "vcg", "lot": 2}, {"mechanism": "bertsekas", "lot": 2}:
            def earned(faults):
                strategy = "truthful" if options["mechanism"] == "first_score" else "equilibrium"
                document = market(options, {"strategy": strategy}, faults, requests=15)
                by_bidder = self.run_document(document)["outcome"]["auction"]["earned"]
                return [by_bidder.get(f"bidder[{rank}]", 0) for rank in range(4)]

            with self.subTest(options):
                alone = earned([])
                self.assertGreaterEqual(sum(earned([ring("bidder[0..1]")])[:2]), sum(alone[:2]) - 1e-6)
                gain = sum(earned([ring("bidder")])) - sum(alone)
                self.assertGreaterEqual(gain, 15 * 40)

    def test_a_ring_is_represented_by_its_best_admissible_member(self):
        bidder = {"members": [{"cost": 10, "quality": 0.4}, {"cost": 20, "quality": 0.9}, {"cost": 30, "quality": 0.9}]}
        for options in ({"mechanism": "second_price", "tasks": [{"quality_least": 0.5}]},
                        {"mechanism": "second_score", "criteria": {"cost": {}, "quality": {"worth": 100}}}):
            self.assertEqual({"bidder[1]": 800}, self.outcome(options, bidder, [ring("bidder")])["earned"])

    def test_a_ring_in_rounds_is_paid_almost_the_cost_of_the_best_outsider(self):
        for lot, earned in (1, 10 * (40 - 10)), (2, 10 * (2 * 40 - 10 - 20)):
            outcome = self.outcome({"mechanism": "bertsekas", "lot": lot}, with_costs(20, 10, 40, 50), [ring("bidder[0..1]")])
            self.assertAlmostEqual(earned, sum(outcome["earned"].values()), delta=0.01 * earned)

    def test_a_stated_share_is_asked_for_despite_outsiders(self):
        faults = [ring("bidder[0..1]", share=0.25)]
        self.assertEqual(250, self.outcome({"mechanism": "first_price"}, with_costs(10, 20, 30), faults)["paid"])

    def test_the_members_are_the_agents_unless_they_are_named(self):
        for faults in ([ring("bidder[2..3]")], [ring("bidder[2..3]", members="bidder[2..3]")],
                       [ring(f"bidder[{rank}]", members=["bidder[2]", "bidder[3]"]) for rank in (2, 3)],
                       [ring(agents, members=[agents]) for agents in ("bidder[0..1]", "bidder[2..3]")]):
            self.assertEqual(300, self.outcome({"mechanism": "second_price"}, with_costs(30, 40, 20, 10), faults)["paid"])

    def test_other_members_are_refused(self):
        for fault, error in ((ring("bidder[3]", members=["bidder[2..3]"]), "bidder[2] is among `members`, but does not"),
                             (ring("bidder[2..3]", members=["bidder[3]"]), "bidder[2] has the behaviour `ring`, but"),
                             (ring("bidder[2..3]", members=["bidder[2]"]), "bidder[3] has the behaviour `ring`, but"),
                             (ring("bidder[3]", members=["bidder[3..9]"]), "no agent is called `bidder[3..9]`"),
                             ({"behaviour": "whitewash", "agents": "bidder[3]", "names": "bidder"}, "bidder[0] is among `names`")):
            with self.subTest(fault):
                scenario = self.write("s.yaml", json.dumps(market({}, {}, [fault])))
                self.assertIn(error, self.expect(USAGE, self.conclave("run", scenario)).stderr)

    def test_a_withdrawal_counts_whichever_bidder_answers_last(self):
        for rank, costs in (0, (10, 20, 30, 40)), (3, (40, 30, 20, 10)):
            faults = [{"behaviour": "withdraw_bids", "agents": f"bidder[{rank}]"}]
            self.assertEqual(300, self.outcome({"mechanism": "second_price"}, with_costs(*costs), faults)["paid"])

    def test_a_share_of_hoarded_tasks_stays_undone(self):
        profiles = [{"first": 0, "count": 4, "abilities": [100, 100]}, {"first": 4, "count": 9, "abilities": [0, 100]}]
        options = {"span": 3, "speculate": False, "rebalance": False, "profiles": profiles}
        document = short_hierarchy(13, options, {"tasks": 90, "work": "1Gf"}, {"requests": 1}, stop_at="1min",
                                   faults=[{"behaviour": "hoard", "agents": "member[2]", "share": "50%"}])
        report = self.run_document(document, code=1)
        self.assertEqual(["completion"], [check["name"] for check in report["checks"] if check["verdict"] == "fail"])


if __name__ == "__main__":
    unittest.main()
