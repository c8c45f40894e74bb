"""Checks allow for what a fault has really done, and still fail a run that stays broken."""

import unittest

from lapsed_excuses_test import ExcuseTest, check, cut_off, stream
from support import CHECK_FAILED


def hierarchy(count, job, load=None, **options):
    return [{"group": "member", "count": count, "stack": ["hierarchy_member"], "hierarchy_member": options},
            {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": job}, "workload": load or {"requests": 1}}]


def restart(agents, at, lasts, **more):
    return {"behaviour": "crash_recover", "agents": agents, "at": at, "lasts": lasts, **more}


class Trees(ExcuseTest):
    SHORT_JOB = {"tasks": 6, "work": "50Mf"}

    def test_a_former_root_may_get_no_role(self):
        agents = hierarchy(12, {"tasks": 40, "work": "1Gf"}, roles=[{"skill": "build", "least": 80, "needs": 90}])
        for behaviour in "crash_recover", "pause", "isolate":
            with self.subTest(behaviour):
                report = self.simulate(agents, {"behaviour": behaviour, "agents": "member[leader]", "at": "2s", "lasts": "2s"})
                self.assertEqual("holds", check(report, "tree")["state"])

    def test_a_root_without_its_state_needs_no_tree_until_the_next_job(self):
        tree = check(self.simulate(hierarchy(9, self.SHORT_JOB), restart("member[0..2]", "3s", "1s", state="lost")), "tree")
        self.assertGreater(tree["cases"]["held"], 0)
        self.assertIn("lost the organisation", tree["detail"])

    def test_churn_may_leave_too_few_electors_at_the_end(self):
        agents = hierarchy(9, self.SHORT_JOB, {"requests": 5, "every": "2s"})
        churn = {"behaviour": "churn", "agents": "member", "up": "10s", "down": "500ms", "state": "lost"}
        for seed in 4, 21:
            with self.subTest(seed):
                self.assertEqual("holds", check(self.simulate(agents, churn, seed=seed), "tree")["state"])


class LostExecutions(ExcuseTest):
    AGENTS = hierarchy(7, {"tasks": 5, "work": "60Gf"}, structure="flat", heartbeat="2s", electors=1)
    PREEMPTION = {"behaviour": "churn", "agents": "member[1..6]", "up": "30s", "down": "10s", "state": "lost"}

    def test_they_start_the_default_bound_again(self):
        report = self.simulate(self.AGENTS, self.PREEMPTION)
        self.assertGreater(report["work_timing"]["jobs"]["latency_ns"]["max"], 420e9)

    def test_they_do_not_move_a_stated_bound(self):
        self.assert_violates("completion", self.AGENTS, self.PREEMPTION, checks=[{"completion": {"within": "300s"}}])

    def test_a_task_that_never_survives_fails(self):
        agents = hierarchy(2, {"tasks": 1, "work": "60Gf"}, structure="flat", heartbeat="2s", electors=1)
        self.assert_violates("completion", agents, {"behaviour": "churn", "agents": "member[1]", "up": "2s", "down": "100ms"})


class LastMessages(ExcuseTest):
    def dead_letters(self, **partition):
        producer, consumer = stream("exactly_once", load={"requests": 50, "every": "100ms"})
        return [{**producer, "exactly_once": {"timeout": "200ms", "attempts": 3}}, consumer], cut_off("consumer", "4s", **partition)

    def test_dead_letters_of_a_partition_that_heals_are_no_stop(self):
        self.assertEqual(10, self.simulate(*self.dead_letters(until="20s"))["work"]["messages"]["failed"])

    def test_those_of_a_lasting_partition_are_one(self):
        for partition, end in ({}, {}), ({"until": "20s"}, {"stop_at": "15s"}):
            with self.subTest(partition):
                report = self.simulate(*self.dead_letters(**partition), code=CHECK_FAILED, **end)
                self.assertIn("no waiting work has completed", check(report, "conservation")["detail"])

    def test_churn_may_lose_the_last_best_effort_messages(self):
        churn = {"behaviour": "churn", "agents": "consumer", "from": "19500ms",
                 "up": {"mean": "50ms", "distribution": "fixed"}, "down": {"mean": "2s", "distribution": "fixed"}}
        report = self.simulate(stream("at_most_once"), churn, stop_at="30s")
        self.assertEqual(4, report["work"]["messages"]["open"])
        self.assertLess(report["work_timing"]["messages"]["longest_gap_ns"], 1e9)


class Broadcasts(ExcuseTest):
    ABSENCE = restart("member[3]", "0s", "2s")

    def completed(self, *stack):
        members = {"group": "member", "count": 4, "stack": stack, "bracha": {"origins": 1},
                   "workload": {"requests": 20, "every": "50ms"}}
        report = self.simulate([members], self.ABSENCE, strict=True)
        return report["work"]["broadcasts"]["completed"], report["outcome"]["broadcast"]["deliveries"]

    def test_a_member_that_was_down_throughout_is_excused(self):
        self.assertEqual((20, 60), self.completed("bracha"))

    def test_a_reliable_layer_still_owes_it_the_broadcasts(self):
        self.assertEqual((20, 80), self.completed("exactly_once", "bracha"))


class RunningWork(ExcuseTest):
    JOBS = hierarchy(13, {"tasks": 1, "work": "40Gf"}, {"every": "4s"}, heartbeat="1s")

    def test_long_jobs_that_run_on_time_are_in_flight(self):
        self.assertEqual(10, self.simulate(self.JOBS, stop_at="60s", strict=True)["work"]["jobs"]["open"])

    def test_so_are_auctioned_tasks(self):
        agents = [{"group": "buyer", "stack": ["auctioneer"], "workload": {"every": "4s"},
                   "auctioneer": {"tasks": [{"name": "task", "operations": "40Gf"}]}},
                  {"group": "bidder", "count": 12, "stack": ["bidder"]}]
        self.assertEqual(10, self.simulate(agents, stop_at="60s", strict=True)["work"]["auctioned_tasks"]["open"])

    def test_jobs_whose_workers_have_crashed_are_not(self):
        self.simulate(self.JOBS, {"behaviour": "crash", "agents": "member[3..12]", "at": "50s"}, stop_at="60s", code=CHECK_FAILED)

    def test_a_workload_that_has_ended_is_cut_off(self):
        members, owner = self.JOBS
        self.simulate([members, {**owner, "workload": {"every": "4s", "requests": 10}}], stop_at="50s", code=CHECK_FAILED)


if __name__ == "__main__":
    unittest.main()
