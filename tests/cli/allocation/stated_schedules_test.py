"""A hierarchy follows the scheduler that a scenario names, and the figures beside its makespan are right or marked."""

import json
import random
import unittest

from allocation_support import AllocationTest, short_hierarchy
from support import OK, PROJECT

ONE_JOB = {"requests": 1}
VARYING = {"tasks": 60, "work": "1Gf", "variation": {"distribution": "lognormal"}}
SCHEDULERS = """
from conclave import hierarchy

@hierarchy.scheduler("planned_in_turn")
class Planned(hierarchy.Scheduler):
    def plan(self, problem):
        return hierarchy.Schedule(workers=[problem.workers[i % len(problem.workers)] for i in range(len(problem.tasks))])

@hierarchy.scheduler("chosen_in_turn")
class Chosen(hierarchy.Scheduler):
    def choose(self, task, candidates):
        return candidates[task.number % len(candidates)]
"""


class ScheduleTest(AllocationTest):
    def outcome(self, document):
        return self.run_document(document)["outcome"]["hierarchy"]

    def summary(self, document):
        return self.expect(OK, self.conclave("run", self.write("a.yaml", json.dumps(document)), "--no-trace")).stdout


class Moves(ScheduleTest):
    def in_turn(self, scheduler, faults=(), **options):
        self.write("schedulers.py", SCHEDULERS)
        return short_hierarchy(10, {"scheduler": scheduler, **options}, VARYING, ONE_JOB, python=["schedulers.py"], faults=faults)

    def strays(self, outcome):
        """The number of tasks that first started on another worker than the one whose turn it was."""
        first = {each["task"]: each["member"] for each in sorted(outcome["executions"], key=lambda each: -each["started_ns"])}
        return sum(worker != first[task % outcome["load_distribution"]["workers"]] for task, worker in first.items())

    def test_planned_tasks_stay_with_their_workers(self):
        for options in {"speculate": False}, {}, {"span": 3}, {"structure": "teams"}:
            with self.subTest(options):
                outcome = self.outcome(self.in_turn("planned_in_turn", **options))
                self.assertEqual(0, self.strays(outcome))
                self.assertEqual(0, outcome["tasks_moved"])

    def test_chosen_tasks_move_only_with_rebalance_and_the_summary_counts_them(self):
        self.assertEqual(0, self.strays(self.outcome(self.in_turn("chosen_in_turn", window=1000, rebalance=False))))
        document = self.in_turn("chosen_in_turn", window=1000, speculate=False)
        outcome = self.outcome(document)
        self.assertGreaterEqual(outcome["tasks_moved"], max(1, self.strays(outcome)))
        self.assertIn(f"moved {outcome['tasks_moved']} scheduled tasks (see `rebalance`)", self.summary(document))

    def test_teams_steal_only_with_rebalance(self):
        for rebalance in True, False:
            options = {"structure": "teams", "scheduler": "least_loaded", "rebalance": rebalance}
            outcome = self.outcome(short_hierarchy(10, options, VARYING, ONE_JOB))
            self.assertEqual([rebalance] * 2, [outcome[key] > 0 for key in ("tasks_exchanged", "tasks_moved")])

    def test_the_tasks_of_a_lost_worker_move_in_any_case(self):
        crash = {"behaviour": "crash", "agents": "member[5]", "at": "2s"}
        for scheduler in "planned_in_turn", "chosen_in_turn":
            outcome = self.outcome(self.in_turn(scheduler, [crash], window=1000, rebalance=False, speculate=False))
            self.assertEqual(60, outcome["jobs"][0]["completed"])

    def test_a_worker_that_hangs_does_not_block_its_planned_tasks(self):
        job = {"tasks": 30, "layers": 2, "work": "100Mf", "spread": "80%"}
        for behaviour, span in ("claim_and_idle", 9), ("stall", 3):
            with self.subTest(behaviour):
                document = short_hierarchy(10, {"scheduler": "heft", "span": span}, job, {"rate": "2/s", "requests": 2},
                                           faults=[{"behaviour": behaviour, "agents": "member[8]"}])
                self.assertEqual(30, self.outcome(document)["jobs"][0]["completed"])

    def test_a_worker_that_is_slower_than_declared_loses_its_plan_only_with_rebalance(self):
        slow = {"behaviour": "over_claim", "agents": "member[5]"}
        for rebalance in True, False:
            outcome = self.outcome(self.in_turn("planned_in_turn", [slow], rebalance=rebalance, speculate=False,
                                                profiles=[{"first": 5, "count": 1, "abilities": [80, 20]}]))
            self.assertEqual([rebalance] * 2, [self.strays(outcome) > 0, outcome["tasks_moved"] > 0])


class Figures(ScheduleTest):
    def vacant_role(self, **options):
        options.update(roles=[{"skill": "build"}, {"skill": "audit", "needs": 80, "least": 60}],
                       profiles=[{"first": 0, "count": 9, "abilities": [80, 80, 40]}])
        return short_hierarchy(9, options, {"tasks": 16, "kinds": 2, "work": "1Gf"}, ONE_JOB)

    def test_the_prediction_includes_the_tasks_that_fall_to_the_root(self):
        job = self.outcome(self.vacant_role(fallback="manager"))["jobs"][0]
        self.assertAlmostEqual(8 * 2, job["predicted"]["makespan"] / 1e9, delta=0.01)
        self.assertLessEqual(job["measured"]["makespan_ns"], job["predicted"]["upper"])
        self.assertNotIn("assumes", job["predicted"])

    def test_a_prediction_that_ignores_the_fallback_is_marked(self):
        for fallback in "manager", "report", "generalist":
            document = self.vacant_role(fallback=fallback, span=3)
            predicted = self.outcome(document)["jobs"][0]["predicted"]
            marks = ["assumes" in predicted, "predicted with `fallback: generalist`" in self.summary(document)]
            self.assertEqual([fallback != "generalist"] * 2, marks)
            self.assertEqual(fallback == "manager", "no_upper" in predicted)

    def test_a_falsified_profile_gives_no_minimum(self):
        for behaviour, has_minimum in ("corrupt_bytes", False), ("over_claim", False), ("silent", True):
            document = short_hierarchy(12, {}, {"tasks": 12}, ONE_JOB, faults=[{"behaviour": behaviour, "agents": "member[8..11]"}])
            self.assertEqual(has_minimum, "lower_bound_ns" in self.outcome(document)["jobs"][0]["measured"], behaviour)

    def test_only_a_single_job_is_compared_with_its_minimum(self):
        for jobs in 1, 2:
            self.assertEqual(jobs == 1, "minimum" in self.summary(short_hierarchy(4, {}, {"tasks": 4}, {"requests": jobs})))


def conservative_starts(jobs, cores):
    """Gives each job, in order of arrival, the first run of whole seconds in which its cores are free."""
    free = [cores] * sum(arrival + time for arrival, time, _ in jobs)
    for start, time, width in jobs:
        while min(free[start:start + time]) < width:
            start += 1
        free[start:start + time] = [each - width for each in free[start:start + time]]
        yield start


class Backfilling(ScheduleTest):
    """Runs the recipe of the manual. A job is its arrival, its time and its cores."""

    def starts(self, jobs, *arguments):
        for name in "backfilling.py", "batch.yaml":
            self.write(name, (PROJECT / "docs/examples/backfilling" / name).read_text())
        self.write("cluster.swf", "".join(f"{number} {arrival} -1 {time} {cores} -1 -1 {cores} {time} -1 1 1 1 -1 1 -1 -1 -1\n"
                                          for number, (arrival, time, cores) in enumerate(jobs, 1)))
        executions = self.run_json("batch.yaml", "--no-trace", "--tables", *arguments)["outcome"]["hierarchy"]["executions"]
        return [round(each["started_ns"] / 1e9) for each in sorted(executions, key=lambda each: each["job"])]

    def test_only_a_job_that_delays_no_other_overtakes(self):
        jobs = [(0, 10, 24), (1, 10, 32), (2, 5, 8), (3, 20, 8)]
        self.assertEqual([0, 10, 2, 20], self.starts(jobs))
        self.assertEqual([0, 10, 20, 20], self.starts(jobs, "--set", "agents.member.hierarchy_member.scheduler=earliest_finish"))

    def test_it_equals_an_independent_model(self):
        draw = random.Random(1)
        jobs = [(97 * number, draw.randint(50, 700), draw.choice([1, 4, 8, 16, 32])) for number in range(30)]
        self.assertEqual(list(conservative_starts(jobs, 32)), self.starts(jobs))


if __name__ == "__main__":
    unittest.main()
