"""Managers that have taken tasks before their subordinates came, and the `fallback` of each role."""

import unittest

from allocation_support import AllocationTest, latency_s, short_hierarchy
from support import CHECK_FAILED

ROLES = [{"skill": "cut"}, {"skill": "weld"}, {"skill": "paint"}]


def late_workers(speeds, options, tasks=8, first_late=1, until="20s"):
    start = {"behaviour": "crash_recover", "agents": f"member[{first_late}..{len(speeds) - 1}]", "at": "0s", "until": until}
    document = short_hierarchy(len(speeds), {"structure": "flat", "electors": first_late, "heartbeat": "1s", **options},
                               {"tasks": tasks, "work": "60Gf"}, {"requests": 1}, faults=[start])
    document["agents"][0]["host_speed"] = speeds
    return document


def ends_at(report, member):
    return [each["end"] for each in report["outcome"]["hierarchy"]["executions"] if each["member"] == member]


class LateSubordinates(AllocationTest):
    def test_a_slow_root_passes_its_tasks_to_late_workers(self):
        report = self.run_document(late_workers(["100Mf"] + 4 * ["1Gf"], {}))
        self.assertLess(latency_s(report), 145)
        self.assertEqual(["dropped"], ends_at(report, "member[0]"))

    def test_so_do_the_leaders_of_teams(self):
        report = self.run_document(late_workers(3 * ["100Mf"] + 10 * ["1Gf"], {"structure": "teams"}, tasks=16, first_late=3))
        self.assertLess(latency_s(report), 145)

    def test_without_speculation_only_the_waiting_task_moves(self):
        report = self.run_document(late_workers(["100Mf"] + 4 * ["1Gf"], {"speculate": False}))
        self.assertEqual(["finished"], ends_at(report, "member[0]"))
        self.assertEqual(0, report["outcome"]["hierarchy"]["waste"]["repeated_executions"])

    def test_a_task_that_is_nearly_done_is_not_copied(self):
        report = self.run_document(late_workers(5 * ["1Gf"], {}, tasks=2, until="40s"))
        self.assertEqual(["finished"], ends_at(report, "member[0]"))
        self.assertEqual(0, report["outcome"]["hierarchy"]["waste"]["repeated_executions"])

    def test_the_copy_is_recalled_if_the_manager_finishes_first(self):
        document = late_workers(["250Mf", "10Mf"], {"machine": {"speed": "1Gf"}}, tasks=1)
        report = self.run_document(document)
        self.assertEqual((["finished"], ["dropped"]), (ends_at(report, "member[0]"), ends_at(report, "member[1]")))

    def test_an_unable_root_waits_under_fallback_report(self):
        unable = {"fallback": "report", "profiles": [{"first": 0, "abilities": [100, 0]}]}
        below_least = {"roles": [{"skill": "weld", "fallback": "report"}], "profiles": [{"first": 0, "abilities": [100, 10]}]}
        for options in unable, below_least:
            with self.subTest(options):
                report = self.run_document(late_workers(5 * ["1Gf"], options))
                self.assertEqual([], ends_at(report, "member[0]"))
                self.assertEqual(8, report["work"]["job_tasks"]["completed"])
                self.assertLess(latency_s(report), 145)

    def test_under_fallback_manager_late_holders_get_the_tasks(self):
        options = {"roles": [{"skill": "weld"}], "fallback": "manager", "profiles": [{"first": 0, "abilities": [100, 0]}]}
        report = self.run_document(late_workers(5 * ["1Gf"], options))
        self.assertEqual(["dropped"], ends_at(report, "member[0]"))
        self.assertLess(latency_s(report), 145)

    def test_a_new_manager_keeps_its_tasks_if_its_workers_are_as_busy(self):
        options = {"structure": "flat", "message_cost": "100us", "overload": "50ms", "calm": "2s", "timeout": "2s", "lease": "3s"}
        document = short_hierarchy(60, {**options, "heartbeat": "100ms"}, {"tasks": 118, "work": "1Gf"}, {"requests": 1})
        document["agents"][0]["handling"] = "1500us"
        self.assertLess(latency_s(self.run_document(document)), 3)

    def test_the_tasks_fail_once_no_able_member_can_come(self):
        options = {"roles": [{"skill": "weld", "fallback": "report"}],
                   "profiles": [{"first": 0, "count": 5, "abilities": [100, 10]}]}
        report = self.run_document(late_workers(5 * ["1Gf"], options), code=CHECK_FAILED)
        self.assertEqual(8, report["work"]["job_tasks"]["failed"])
        self.assertTrue(20 < report["outcome"]["hierarchy"]["jobs"][0]["turnaround_ns"] / 1e9 < 25)

    def test_each_role_has_its_own_fallback(self):
        for group, weld, paint, executed in (("generalist", "report", None, 2), ("report", None, "generalist", 2),
                                             ("report", "manager", "generalist", 4)):
            with self.subTest((group, weld, paint)):
                roles = [{**role, "fallback": own} if own else role for role, own in zip(ROLES, (None, weld, paint))]
                options = {"roles": roles, "fallback": group, "profiles": [{"first": 0, "count": 5, "abilities": [90, 90, 5, 5]}]}
                document = short_hierarchy(5, options, {"tasks": 6, "kinds": 3, "work": "10Mf"}, {"requests": 1}, checks=["tree"])
                outcome = self.run_document(document)["outcome"]["hierarchy"]

                vacant = {each["role"]: each["fallback"] for each in outcome["unassigned_roles"] if each["role"] != "cut"}
                self.assertEqual({"weld": weld or group, "paint": paint or group}, vacant)
                self.assertEqual((executed, 4 - executed), (outcome["fallbacks_executed"], outcome["jobs"][0]["failed"]))


if __name__ == "__main__":
    unittest.main()
