"""Bounds and predictions allow for whatever limits a job, and a hierarchy that degrades still fails."""

import itertools
import unittest

from allocation_support import AllocationTest, latency_s, short_hierarchy
from support import CHECK_FAILED, PROJECT

ONE_JOB = {"requests": 1}
CHEAP = {"heartbeat": "1s"}
TRAINING = {"tasks": 40, "kinds": 2, "work": "10Gf"}


def specialists(count, members=21, **options):
    """The last `count` members can train."""
    profiles = [{"first": 0, "count": members - count, "abilities": [80, 80, 0]},
                {"first": members - count, "count": count, "abilities": [80, 80, 80]}]
    return {**CHEAP, "roles": [{"skill": "prepare"}, {"skill": "train"}], "profiles": profiles[:1 + bool(count)], **options}


def first_job(report):
    """The predicted makespan, its upper bound and the measured one, in seconds."""
    job = report["outcome"]["hierarchy"]["jobs"][0]
    return job["predicted"]["makespan"] / 1e9, job["predicted"].get("upper", 0) / 1e9, job["measured"]["makespan_ns"] / 1e9


def deadline_s(report):
    return next(each for each in report["checks"] if each["name"] == "completion")["values"]["deadline_ns"] / 1e9


class Completion(AllocationTest):
    def test_a_sound_job_may_take_as_long_as_its_bottleneck_needs(self):
        weak = {**CHEAP, "roles": [{"skill": "a", "least": 0}], "profiles": [{"first": 0, "count": 9, "abilities": [80, 5]}]}
        memory = {**CHEAP, "memory": "1GB", "profiles": [{"first": 8, "memory": "8GB"}]}
        cases = {"a specialist": (21, specialists(1), TRAINING),
                 "large results": (9, CHEAP, {"tasks": 40, "work": "1Gf", "bytes": "500MB"}),
                 "weak abilities": (9, weak, {"tasks": 16, "work": "5Gf"}),
                 "memory": (9, memory, {"tasks": 12, "work": "10Gf", "memory": "4GB"}),
                 "a generalist": (3, specialists(0, 3), {"tasks": 2, "kinds": 2, "work": "1Gf"}),
                 "managers": (21, specialists(0, fallback="manager", span=10), {"tasks": 36, "kinds": 2, "work": "400Mf"})}
        for name, (members, options, job) in cases.items():
            with self.subTest(name):
                self.assertGreater(first_job(self.run_document(short_hierarchy(members, options, job, ONE_JOB)))[2], 80)

    def test_a_stuck_specialist_fails_at_twice_the_prediction(self):
        fault = {"behaviour": "claim_and_idle", "agents": "member[20]"}
        report = self.run_document(short_hierarchy(21, specialists(1), TRAINING, ONE_JOB, faults=[fault]), code=CHECK_FAILED)
        self.assertAlmostEqual(440, deadline_s(report), delta=1)  # with 40 s for the timers

    def test_the_prediction_of_a_degraded_hierarchy_extends_no_deadline(self):
        crashes = [{"behaviour": "crash", "agents": agents, "at": "1s"} for agents in ("member[0]", "member[17..20]")]
        report = self.run_document(short_hierarchy(21, specialists(5), TRAINING, ONE_JOB, faults=crashes), code=CHECK_FAILED)
        self.assertLess(deadline_s(report), 130)  # the new root predicts 200 s

    def test_a_hierarchy_that_predicts_nothing_may_take_twice_the_serial_time(self):
        self.write("mine.py", (PROJECT / "docs/templates/python/hierarchy/unison.py").read_text())
        owner = {"group": "owner", "stack": ["job_owner"], "workload": ONE_JOB,
                 "job_owner": {"electors": 1, "job": {"tasks": 10, "work": "10Gf"}}}
        document = {"python": ["mine.py"], "agents": [{"group": "member", "count": 2, "stack": ["unison"]}, owner]}
        self.assertAlmostEqual(100, latency_s(self.run_document(document)), delta=0.1)
        crash = {"behaviour": "crash", "agents": "member[1]", "at": "15s"}
        report = self.run_document({**document, "faults": [crash]}, code=CHECK_FAILED)
        self.assertAlmostEqual(220, deadline_s(report), delta=1)  # with 20 s for the timers


class RoundTrips(AllocationTest):
    def run_job(self, members, options, tasks, task_ms):
        job = {"tasks": tasks, "work": f"{task_ms}Mf"}
        return first_job(self.run_document(short_hierarchy(members, options, job, ONE_JOB, platform={"star": {"latency": "20ms"}})))

    def test_a_flat_group_follows_the_formula_on_both_sides_of_the_round_trip(self):
        tasks, workers, round_trip = 192, 8, 0.08
        for window, task_ms in itertools.product((1, 2, 4), (10, 60, 100)):
            with self.subTest(window=window, task_ms=task_ms):
                task = task_ms / 1000
                idling = tasks / (workers * window) * (task + round_trip) + (window - 1) * task
                expected = max(idling, tasks / workers * task + round_trip)
                predicted, upper, measured = self.run_job(workers + 1, {"window": window}, tasks, task_ms)
                self.assertAlmostEqual(1, predicted / expected, delta=0.02)
                self.assertAlmostEqual(1, measured / expected, delta=0.02)
                self.assertTrue(measured <= upper <= 2 * measured, upper)

    def test_the_round_trip_ends_where_the_tasks_queue(self):
        for structure in {"span": 4}, {"structure": "teams"}:
            with self.subTest(structure):
                predicted, upper, measured = self.run_job(21, structure, 320, 10)
                self.assertAlmostEqual(1, predicted / measured, delta=0.1)
                self.assertLessEqual(measured, upper)


class BusyRoot(AllocationTest):
    def test_the_prediction_includes_the_handling_of_inputs(self):
        """The root, a member without workers, the workers and the managers limit these jobs in turn."""
        for members, options, work in (9, {}, "1Mf"), (1, {}, "4Mf"), (3, {}, "10Mf"), (7, {"span": 2}, "1Mf"):
            with self.subTest(members=members):
                document = short_hierarchy(members, options, {"tasks": 200, "work": work}, ONE_JOB)
                document["agents"][0]["handling"] = "2ms"
                predicted, upper, measured = first_job(self.run_document(document))
                self.assertAlmostEqual(1, predicted / measured, delta=0.15)
                self.assertLessEqual(measured, upper)

    def test_a_derived_span_works_as_well_as_the_same_stated_span(self):
        def outcome(members, handling, options):
            document = short_hierarchy(members, options, {"tasks": 100, "work": "1Gf"}, ONE_JOB)
            document["agents"][0]["handling"] = handling
            return self.run_document(document)["outcome"]["hierarchy"]

        for members, handling in (21, "50ms"), (40, "30ms"), (21, "5ms"):
            with self.subTest(members=members, handling=handling):
                derived = outcome(members, handling, {})
                stated = outcome(members, handling, {"span": derived["structure"]["span"]})
                self.assertEqual((0, 0), (derived["elections"], derived["suspicions"]))
                self.assertEqual(stated["coordination"]["heartbeat"], derived["coordination"]["heartbeat"])


if __name__ == "__main__":
    unittest.main()
