"""Hierarchies and markets that run side by side have the figures and verdicts that they have alone."""

import json
import re
import unittest

from allocation_support import AllocationTest, group, scenario
from support import CHECK_FAILED


def team(name, members, job, options=None, start="0s", **owner):
    return [group(name, members, "hierarchy_member", options),
            group(f"{name}_owner", 1, "job_owner", {"members": name, "job": job, **owner},
                  workload={"requests": 1, "start": start})]


def selling_team(name):
    members, owner = team(name, 3, {"tasks": 2, "work": "30Gf"}, cancel_after="2s")
    members.update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": {"bidders": f"{name}_bidder"}})
    return [members, owner, group(f"{name}_bidder", 2, "bidder")]


def market(name, operations, requests):
    return [group(name, 1, "auctioneer", {"bidders": f"{name}_bidder", "tasks": [{"operations": operations}]},
                  workload={"requests": requests, "every": "5s"}),
            group(f"{name}_bidder", 2, "bidder", {"members": [{"cost": 10}, {"cost": 20}]})]


class SeveralTeamsTest(AllocationTest):
    def compare_with_alone(self, parts, family, keys):
        def results(agents):
            return self.run_document(scenario(agents, []))

        together = results([each for agents in parts.values() for each in agents])
        for name, agents in parts.items():
            alone, own = results(agents)["outcome"][family], together["instances"][name]["outcome"][family]
            self.assertEqual({key: alone[key] for key in keys}, {key: own[key] for key in keys})
        return together

    def test_the_shares_of_a_hierarchy_refer_to_its_own_work(self):
        parts = {"red": team("red", 5, {"tasks": 2, "work": "1Gf"}, deadline="5s"),
                 "blue": team("blue", 3, {"tasks": 2, "work": "9Gf"}, {"structure": "flat"}, start="500ms")}
        keys = ("load_distribution", "profiles", "busy_ns", "job_ends", "coordination")
        together = self.compare_with_alone(parts, "hierarchy", keys)
        totals = together["outcome"]["hierarchy"]
        self.assertEqual(20e9, totals["busy_ns"])
        # Two tasks of 1 s and two of 9 s; four workers are present for 9.5 s, and two for 9 s.
        self.assertAlmostEqual(20 / 56, totals["load_distribution"]["busy_share"], delta=0.005)

    def test_a_market_has_its_own_executions(self):
        parts = {"north": market("north", "1Gf", 3), "south": market("south", "2Gf", 1)}
        together = self.compare_with_alone(parts, "auction", ("busy_ns", "executions", "waste"))
        busy = [each["outcome"]["auction"]["busy_ns"] for each in (*together["instances"].values(), together)]
        self.assertEqual([3e9, 2e9, 5e9], busy)

    def test_the_delivery_layers_of_markets_take_no_lines_of_the_summary(self):
        names = ("north", "south", "east", "west")
        agents = [each for name in names for each in reversed(market(name, "1Gf", 1))]
        for each in agents:
            each["stack"].insert(0, "exactly_once")
        text = self.conclave("run", self.write("a.yaml", json.dumps(scenario(agents, [])))).stdout
        self.assertEqual(list(names), re.findall(r"^ +(\w+) +1 of 1 auctioned task", text, re.MULTILINE))
        self.assertNotRegex(text, r"(?m)^ +north_bidder")

    def test_job_stop_sees_the_bidders_of_several_hierarchies(self):
        deaf = {"link": "loss", "receivers": "blue_bidder", "from": "1s"}
        document = scenario(selling_team("red") + selling_team("blue"), ["job_stop"], faults=[deaf], heal_at="0s", stop_at="40s")
        report = self.run_document(document, code=CHECK_FAILED)
        self.assertRegex(report["checks"][0]["detail"], r"blue_bidder\[\d\] still worked")


if __name__ == "__main__":
    unittest.main()
