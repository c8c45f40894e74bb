"""Figures, options and notes of hierarchies, auctions and CBBA that depend on how the agents differ."""

import unittest

from allocation_support import AllocationTest, group, notes, short_hierarchy, short_market

TASKS = {"tasks": [{"operations": "500Mf"}]}


def listed_tasks(report):
    return [task for auction in report["outcome"]["auction"]["auctions"] for task in auction["tasks"]]


class HierarchyFigures(AllocationTest):
    def test_confidence_grows_with_the_tasks_and_expected_follows_the_host(self):
        document = short_hierarchy(5, {}, {"tasks": 40, "work": "100Mf"}, {"requests": 10, "every": "3s"})
        document["agents"][0]["host_speed"] = ["1Gf", "1Gf", "1Gf", "2Gf", "250Mf"]
        outcome = self.run_document(document)["outcome"]["hierarchy"]

        self.assertEqual([1000, 500, 500, 1000, 125], [each["expected"] for each in outcome["assignments"]])
        for each in outcome["assignments"]:
            tasks = sum(run["member"] == each["agent"] and run["end"] == "finished" for run in outcome["executions"])
            self.assertEqual(1000 * (tasks + 1) // (tasks + 2), each["confidence"])
        self.assertGreater(outcome["assignments"][3]["confidence"], 990)

    def test_a_missed_prediction_names_the_host_that_is_slower_than_declared(self):
        options = {"structure": "flat", "heartbeat": "10s", "machine": {"speed": "1Gf"}}
        document = short_hierarchy(4, options, {"tasks": 3, "work": "60Gf"}, {"requests": 1})
        document["agents"][0]["host_speed"] = ["1Gf", "50Mf", "1Gf", "1Gf"]
        outcome = self.run_document(document)["outcome"]["hierarchy"]

        self.assertGreater(outcome["waste"]["repeated_executions"], 0)
        self.assertEqual("hosts have their declared `machine.speed` of 1Gf, although member[1] has 50Mf",
                         outcome["jobs"][0]["predicted"]["assumes"])


class AuctionFigures(AllocationTest):
    def test_innovation_needs_no_other_criterion(self):
        def innovations(criteria):
            report = self.run_document(short_market(4, {"criteria": criteria}, {"requests": 40}))
            return [bid["measured"]["innovation"] for each in report["outcome"]["auction"]["auctions"] for bid in each["bids"]]

        alone = innovations({"cost": 1, "innovation": 1})
        self.assertGreater(len(set(alone)), 1)
        self.assertEqual(innovations({"cost": 1, "innovation": 1, "quality": 0, "performance": 0}), alone)

    def test_a_task_with_a_priority_overtakes_the_waiting_ones(self):
        def place_of_last_task(last):
            options = {"busy_wait": "1min", "tasks": 5 * [{"operations": "1Gf"}] + [{"operations": "1Gf", **last}]}
            tasks = listed_tasks(self.run_document(short_market(1, options, {"requests": 6, "every": "100ms"})))
            done = sorted((task["closed_at_ns"], task["task"]) for task in tasks if task["status"] == "done")
            return [number for _, number in done].index(6)

        self.assertEqual((5, 1), (place_of_last_task({}), place_of_last_task({"priority": 1})))

    def test_cbba_notes_bids_that_have_rounded_to_zero(self):
        def run(**more):
            options = {"tasks": 0, "operations": "300Gf", "travel": "tour", "capacity": 12, "cost_least": 20, "cost_most": 20,
                       "round": "500ms", "heartbeat": "5s", **more}
            robots = group("robot", 4, "cbba", options, workload={"requests": 4, "every": "7min", "burst": 4})
            return self.run_document({"agents": [robots]}, "--strict")

        [note] = notes(run(), "bids_rounded_to_zero")
        self.assertEqual("agents.robot.cbba.half_life", note["values"]["option"])

        advised = run(half_life=f"{note['values']['wanted_ns']}ns")
        self.assertEqual([], notes(advised, "bids_rounded_to_zero"))
        self.assertEqual(4 * [4], [len(each["tasks"]) for each in advised["outcome"]["bundles"]["bundles"]])


if __name__ == "__main__":
    unittest.main()
