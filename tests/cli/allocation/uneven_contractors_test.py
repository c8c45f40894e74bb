"""The pipeline with contractors that differ: the sellers' shares, and the terms that a task's skill selects."""

import collections
import unittest

from allocation_support import AllocationTest, group, notes, short_hierarchy

ROWS = [{"name": "bulk", "criteria": {"cost": 1}}, {"name": "audit", "criteria": {"quality": 1}, "quality_least": 0.9}]


def firm(members, options, job, workload, contractors, sale=None, **sections):
    document = short_hierarchy(members, options, job, workload, **sections)
    auctioneer = {"bidders": "contractor", "mechanism": "confirmed_contract_net", **(sale or {})}
    document["agents"][0].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": auctioneer})
    document["agents"].append(contractors)
    return document


def audits(first, second, options=None):
    job = {"graph": [{"work": "100Mf", **first}, {"work": "300Mf", "after": [0], **second}]}
    contractors = group("contractor", 2, "bidder", {"members": [{"cost": 10, "quality": 0.5}, {"cost": 40, "quality": 0.99}]})
    return firm(4, options, job, {"requests": 20, "every": "2s"}, contractors, {"tasks": ROWS})


def sales(report):
    tasks = [task for auction in report["outcome"]["auction"]["auctions"] for task in auction["tasks"] if "winner" in task]
    return collections.Counter((task["requirements"]["operations"] // 10**6, task["name"], task["winner"]) for task in tasks)


def shares(report):
    return sorted(collections.Counter(each["member"] for each in report["outcome"]["hierarchy"]["executions"]).values())


class UnevenContractors(AllocationTest):
    def test_a_slow_contractor_does_not_retire_its_seller(self):
        speeds = ["1Gf", "2Gf", "400Mf", "400Mf", "1Gf", "1Gf", "1Gf", "2Gf", "400Mf", "400Mf"]
        report = self.run_document(firm(9, {"structure": "flat"}, {"tasks": 8, "work": "500Mf"}, {"requests": 30, "every": "4s"},
                                        group("contractor", 10, "bidder", host_speed=speeds)))
        self.assertEqual(8 * [30], shares(report))
        self.assertLess(report["performance"]["latency_ns"]["mean"], 1.3e9)

    def test_a_job_may_take_as_long_as_its_only_contractor_needs(self):
        document = firm(7, {}, {"tasks": 12, "work": "10Gf"}, {"requests": 1}, group("contractor", 1, "bidder", host_speed="500Mf"))
        document.pop("stop_at", None)
        report = self.run_document(document)
        self.assertGreater(report["outcome"]["hierarchy"]["jobs"][0]["latency_ns"], 240e9)

    def test_nor_does_a_lost_message(self):
        report = self.run_document(firm(7, {"structure": "flat"}, {"tasks": 6, "work": "200Mf"}, {"requests": 45, "every": "2s"},
                                        group("contractor", 8, "bidder"), faults=[{"link": "loss", "probability": "3%"}],
                                        heal_at="10s"))
        latencies = [job["latency_ns"] for job in report["outcome"]["hierarchy"]["jobs"]]
        self.assertGreater(max(latencies[:5]), 0.3e9)
        self.assertLess(max(latencies[-10:]), 0.3e9)

    def test_deadlines_blame_a_seller_that_stalls_but_not_one_with_a_slow_contractor(self):
        stall = {"behaviour": "stall", "agents": "member[2]"}
        for faults, accusations in ([], 0), ([stall], 1):
            with self.subTest(faults):
                document = firm(3, {"structure": "flat", "enforce_deadlines": True}, {"tasks": 12, "work": "1Gf"},
                                {"requests": 2, "every": "40s"}, group("contractor", 2, "bidder", host_speed=["100Mf", "1Gf"]),
                                faults=faults)
                waste = self.run_document(document)["outcome"]["hierarchy"]["waste"]
                self.assertEqual((accusations, 0), (waste["accusations"], waste["false_accusations"]))

    def test_the_skill_of_a_task_selects_its_row(self):
        roles = {"roles": [{"skill": "bulk"}, {"skill": "audit"}]}
        by_name = {"skill": "bulk"}, {"skill": "audit"}
        for document in audits(*by_name), audits(*by_name, roles), audits({"kind": 0}, {"kind": 1}, roles):
            with self.subTest(document["agents"][:2]):
                report = self.run_document(document, "--strict")
                self.assertEqual({(100, "bulk", "contractor[0]"): 20, (300, "audit", "contractor[1]"): 20}, sales(report))
                self.assertEqual([], notes(report, "tasks_in_turn") + notes(report, "no_effect"))
                auction = report["outcome"]["auction"]
                self.assertEqual(2 * [20 * 90 + 20 * 60], [auction["welfare"], auction["optimum"]])

    def test_skills_are_without_effect_only_if_none_selects_a_row(self):
        for skill, expected in ("audit", 0), ("check", 1):
            with self.subTest(skill):
                report = self.run_document(audits({"skill": "other"}, {"skill": skill}))
                self.assertEqual(expected, len(notes(report, "no_effect")))

    def test_other_tasks_take_the_rows_in_turn_with_a_note(self):
        for second, in_turn in ({}, 40), ({"skill": "audit"}, 20):
            with self.subTest(second):
                report = self.run_document(audits({}, second), "--strict")
                self.assertEqual([in_turn], [note["values"]["sales"] for note in notes(report, "tasks_in_turn")])
                self.assertIn((100, "audit", "contractor[1]"), sales(report))


if __name__ == "__main__":
    unittest.main()
