"""Jobs that change while they run, and tasks with priorities, cores, memory and tables of times."""

import collections
import json
import math
import statistics
import unittest

from sizes import in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest, work_counts

ALL_DONE = {"completion": {"failed_most": 0, "within": "1000h"}}
QUIET = {"heartbeat": "0s", "electors": 1, "structure": "flat"}
CHANGING = {"tasks": 6, "layers": 2, "work": "200Mf", "fails": "25%", "attempts": 30,
            "variation": {"distribution": "lognormal", "sigma": 0.7},
            "review": {"work": "50Mf", "accept": "60%"}, "creates": [{"count": 2, "probability": "30%"}], "bytes": "20kB"}


def owner(job, name="owner", options=None, **workload):
    return {"group": name, "count": 1, "stack": ["job_owner"], "job_owner": {"job": job, **(options or {})},
            "workload": {"requests": 1, **workload}}


def scenario(members, options, *owners, star=None, **rest):
    group = {"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": options}
    return {"seed": 1, "platform": {"star": {"hosts": members + len(owners), **(star or {})}},
            "crypto": {"signatures": "modelled"}, "agents": [*owners, group], "stop_at": "30s",
            "checks": [ALL_DONE, "role_holder", "prediction"], **rest}


def crash(rank, at, **restart):
    return {"behaviour": "crash_recover" if restart else "crash", "agents": f"member[{rank}]", "at": at, **restart}


class JobsTest(CliTest):
    def report(self, document, code=OK):
        return self.run_json(self.write("scenario.yaml", json.dumps(document)), "--no-trace", "--tables", code=code)

    def jobs(self, document):
        return self.report(document)["outcome"]["hierarchy"]["jobs"]

    def makespan(self, document):
        return self.jobs(document)[0]["measured"]["makespan_ns"] / 1e9

    def traced(self, document):
        """The report, and the emitted records by name, each with its `agent`."""
        report = self.run_json(self.write("scenario.yaml", json.dumps(document)), "--out", self.folder / "run")
        records = collections.defaultdict(list)
        for line in map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()):
            if line.get("event") == "emitted":
                records[line["record"]["name"]].append({**line["record"], "agent": line["agent"]})
        return report, records

    def error(self, document):
        return self.expect(USAGE, self.conclave("validate", self.write("scenario.yaml", json.dumps(document)))).stderr


class KnownAnswers(JobsTest):
    """The tolerance of a mean is four standard errors."""

    def changes(self, job):
        report = self.report(scenario(5, QUIET, owner({"work": "1Mf", **job})))
        return report["outcome"]["hierarchy"]["changes"], report["work"]["job_tasks"]

    def test_a_review_loop_takes_1_over_p_attempts(self):
        tasks = 1000
        for p in (0.25, 0.7):
            changes, work = self.changes({"tasks": tasks, "attempts": 100, "review": {"work": "1Mf", "accept": f"{p:.0%}"}})
            self.assertAlmostEqual(1 / p, changes["reviews"] / tasks, delta=4 * math.sqrt((1 - p) / p**2 / tasks))
            self.assertEqual(tasks, changes["reviews"] - changes["rejections"])
            self.assertEqual(work_counts(offered=2 * tasks, completed=2 * tasks), work)

    def test_a_branching_job_has_1_over_1_minus_m_tasks(self):
        tasks = 1000
        for count, p in ((2, 0.25), (4, 0.2)):
            m, variance = count * p, count * p * (1 - p)
            changes, work = self.changes({"tasks": tasks, "creates": [{"count": count, "probability": f"{p:.0%}"}]})
            self.assertAlmostEqual(1 / (1 - m), work["completed"] / tasks, delta=4 * math.sqrt(variance / (1 - m)**3 / tasks))
            self.assertEqual(tasks + changes["created"], work["offered"])

    def test_a_task_fails_with_the_probability_of_all_its_attempts(self):
        document = scenario(5, QUIET, owner({"tasks": 1000, "work": "1Mf", "fails": "50%", "attempts": 2}), checks=["completion"])
        report = self.report(document)
        failed = report["work"]["job_tasks"]["failed"]
        self.assertAlmostEqual(250, failed, delta=4 * math.sqrt(1000 * 0.25 * 0.75))
        self.assertIn(f"{failed} tasks failed in the last attempt (`fails`, `attempts`)", report["causes"])

    def test_variation_keeps_the_mean_and_has_the_right_median(self):
        cases = (({"distribution": "exponential"}, math.log(2), 1),
                 ({"distribution": "lognormal", "sigma": 0.8}, math.exp(-0.32), 0.95),
                 ({"distribution": "pareto", "alpha": 3}, 2**(1 / 3) * 2 / 3, 0.58))
        for variation, median, deviation in cases:
            job = {"graph": [{"name": "t", "work": "10Mf"}] * 1000, "variation": variation}
            tasks = self.jobs(scenario(5, QUIET, owner(job)))[0]["tasks"]
            ratios = [(task["finished_ns"] - task["started_ns"]) / 1e7 for task in tasks]
            self.assertAlmostEqual(1, statistics.mean(ratios), delta=4 * deviation / math.sqrt(1000))
            self.assertAlmostEqual(0.5, sum(ratio < median for ratio in ratios) / 1000, delta=4 * 0.5 / math.sqrt(1000))

    def times_in_system(self, low_options):
        """Of one worker with Poisson arrivals of 0.25 and 0.3125 jobs per second, and exponential work of 1 s."""
        job = {"tasks": 1, "work": "1Gf", "variation": {"distribution": "exponential"}}
        owners = [owner({**job, **more}, name, {"retry": "100h", "electors": 1}, requests=requests, every=every, arrivals="poisson")
                  for name, more, requests, every in (("high", {"priority": 1}, 4800, "4s"), ("low", low_options, 6000, "3200ms"))]
        times = collections.defaultdict(list)
        for each in self.jobs(scenario(2, QUIET, *owners, star={"latency": "10us"}, stop_at="8h")):
            times[each["job"] >> 32].append(each["latency_ns"] / 1e9)
        return times[0], times[1]

    def assert_mean(self, expected, samples):
        """Waits are correlated, so the standard error comes from 20 batch means."""
        size = len(samples) // 20
        error = statistics.stdev(statistics.mean(samples[at:at + size]) for at in range(0, 20 * size, size)) / math.sqrt(20)
        self.assertLess(4 * error, 0.3 * expected)
        self.assertAlmostEqual(expected, statistics.mean(samples), delta=4 * error)

    def test_two_priority_classes_wait_as_in_cobhams_formula(self):
        high, low = self.times_in_system({})
        residual = 0.25 + 0.3125  # the sum of rate * E[S^2] / 2
        self.assert_mean(1 + residual / (1 - 0.25), high)
        self.assert_mean(1 + residual / (1 - 0.25) / (1 - 0.5625), low)

    @only_in_full
    def test_with_preemption_the_high_class_does_not_see_the_low_one(self):
        high, low = self.times_in_system({"time_slice": "100ms"})
        self.assert_mean(1 / (1 - 0.25) + 0.3125 * 0.05 / (1 - 0.25), high)  # it waits for half a slice
        self.assert_mean(1 / (1 - 0.25) + 0.5625 / (1 - 0.25) / (1 - 0.5625), low)


class Changes(JobsTest):
    def course(self, members, options, **rest):
        """All that defines the job that has run: its created tasks, its failed attempts and the work of each task."""
        spare = {"cores": 4}  # so that the rest of a recalled copy does not slow the next task
        report, records = self.traced(scenario(members, options, owner(CHANGING), star=spare, **rest))
        created = {(each["task"], each["by"], each["attempt"], each["cause"]) for each in records["task_created"]}
        failed = {(each["task"], each["cause"]) for each in records["attempt_failed"]}
        work = {(each["task"], round(each["elapsed"] / 1e5)) for each in records["task_finished"]}
        return created, failed, work, report["work"]["job_tasks"]

    @in_both_sizes
    def test_every_design_and_every_crash_sees_the_same_job(self):
        expected = self.course(1, {})
        self.assertEqual({"created", "review", "failed", "rejected"}, {cause for *_, cause in expected[0]})
        designs = ({"span": 2}, {"structure": "teams"}, {"scheduler": "least_loaded"}, {"scheduler": "heft", "data": "direct"})
        faults = ([], [crash(0, "700ms")], [crash(0, "1200ms"), crash(6, "1300ms")],
                  [crash(7, "400ms"), crash(0, "1s", until="2s")])
        for number, options in enumerate(designs):
            for each in sample(faults, 4, number):
                with self.subTest(options=options, faults=each):
                    self.assertEqual(expected, self.course(9, options, faults=each))

    def test_a_new_root_repeats_no_finished_attempt(self):
        _, records = self.traced(scenario(7, {"speculate": False}, owner(CHANGING), faults=[crash(0, "1500ms")]))
        self.assertEqual(2, len({each["agent"] for each in records["task_created"]}))
        self.assertEqual({1}, set(collections.Counter(each["task"] for each in records["task_started"]).values()))

    def test_a_task_returns_to_its_author_and_another_worker_reviews_it(self):
        job = {"tasks": 20, "work": "50Mf", "fails": "20%", "attempts": 30, "review": {"accept": "50%"}}
        for options in ({"span": 3}, {"structure": "teams"}):
            _, records = self.traced(scenario(10, {**options, "speculate": False}, owner(job)))
            worker = {each["task"]: each["worker"] for each in records["task_settled"]}
            for each in records["task_created"]:
                if each["cause"] == "review":
                    self.assertNotEqual(worker[each["by"]], worker[each["task"]])
                else:
                    self.assertEqual(worker[each["first"]], worker[each["task"]])

    def test_a_successor_waits_for_all_descendants(self):
        job = {"types": [{"name": "a", "work": "1Gf", "creates": [{"type": "b", "count": 2}]}, {"name": "b", "work": "2Gf"}],
               "graph": [{"work": "1Gf", "creates": [{"type": "a", "count": 2}]}, {"work": "1Gf", "after": [0]}]}
        report = self.report(scenario(5, {}, owner(job)))
        self.assertEqual(8, report["work"]["job_tasks"]["completed"])
        outcome = report["outcome"]["hierarchy"]
        self.assertAlmostEqual(5, outcome["jobs"][0]["measured"]["makespan_ns"] / 1e9, delta=0.05)
        self.assertAlmostEqual(5, outcome["waste"]["makespan_lower_bound_ns"] / 1e9, delta=0.001)
        self.assertAlmostEqual(5, outcome["jobs"][0]["predicted"]["makespan"] / 1e9, delta=0.05)

    def test_a_failed_descendant_fails_the_successor_and_creates_nothing(self):
        job = {"types": [{"name": "a", "review": {"accept": "0%"}, "creates": [{"count": 1}]}],
               "graph": [{"creates": [{"type": "a"}]}, {"after": [0], "creates": [{"type": "a"}]}]}
        report = self.report(scenario(3, {}, owner(job), checks=["completion"]))
        self.assertEqual(work_counts(offered=4, completed=2, failed=2), report["work"]["job_tasks"])
        self.assertEqual(3, report["outcome"]["hierarchy"]["changes"]["rejections"])
        self.assertIn("1 task failed the review of the last attempt (`review`, `attempts`)", report["causes"])

    def test_created_tasks_get_the_role_of_their_skill(self):
        job = {"types": [{"name": "t", "skill": "b", "work": "1Gf"}],
               "graph": [{"skill": "a", "creates": [{"type": "t", "count": 6}]}]}
        options = {"roles": [{"skill": "a"}, {"skill": "b"}], "fallback": "report"}
        self.assertLess(self.makespan(scenario(8, options, owner(job))), 1.1)

    def test_a_runaway_job_meets_its_limit(self):
        job = {"tasks": 1, "work": "1Mf", "creates": [{"count": 2}], "created_most": 100}
        report = self.report(scenario(3, {}, owner(job)), CHECK_FAILED)
        self.assertEqual(work_counts(offered=101, completed=50, failed=51), report["work"]["job_tasks"])
        self.assertIn("51 tasks failed because the job had reached its limit on created tasks (`created_most`)",
                      report["causes"][0])

    def test_an_endless_chain_meets_the_default_limit(self):
        report = self.report(scenario(1, QUIET, owner({"tasks": 1, "work": "1kf", "creates": [{}]}), checks=["completion"]))
        self.assertEqual(work_counts(offered=10011, completed=10010, failed=1), report["work"]["job_tasks"])

    def test_wrong_estimates_lead_to_no_accusation(self):
        job = {"graph": [{"work": "100Mf", "actual_work": "8Gf"}] * 3 + [{"work": "100Mf"}] * 6}
        outcome = self.report(scenario(4, {"enforce_deadlines": True}, owner(job), stop_at="60s"))["outcome"]["hierarchy"]
        self.assertEqual([], outcome["accusations"])
        self.assertGreater(outcome["jobs"][0]["measured"]["makespan_ns"], 8e9)

    def test_the_resolved_scenario_gives_the_same_run(self):
        job = {**CHANGING, "workers": ["member[1]"], "graph": [{"times": ["1ms"], "creates": [{"type": "a"}]}],
               "types": [{"name": "a", "priority": 1}]}
        report, _ = self.traced(scenario(3, {"profiles": [{"first": 1, "memory": "1GB"}]}, owner(job)))
        self.assertEqual(report["fingerprint"], self.run_json(self.folder / "run/scenario.yaml", "--no-trace")["fingerprint"])

    def test_the_options_of_a_job_apply_to_the_tasks_of_its_file(self):
        job = {"file": str(PROJECT / "tests/unit/traits/two_tasks.dot"), "review": {"work": "1Mf"}}
        self.assertEqual(2, self.report(scenario(3, {}, owner(job)))["outcome"]["hierarchy"]["changes"]["reviews"])

    def test_the_pipeline_sells_every_attempt_once(self):
        expected = self.course(1, {})
        document = scenario(4, {}, owner({**CHANGING, "time_slice": "10ms"}), stop_at="60s")
        document["agents"][1].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": {"bidders": "bidder"}})
        document["agents"].append({"group": "bidder", "count": 6, "stack": ["bidder"]})
        document["platform"]["star"]["hosts"] += 6
        report, records = self.traced(document)
        self.assertEqual(expected[3], report["work"]["job_tasks"])
        self.assertEqual(len(expected[2]), sum(each["done"] for each in records["task_closed"]))
        self.assertIn("`time_slice`, which has no effect inside `auctioned`", " ".join(report["notes"]))


class Priorities(JobsTest):
    def short_job(self, options, large=None, short=None, members=5):
        """The latency of a job of 0.1 s that arrives during tasks of 2 s, and the makespan of those."""
        jobs = self.jobs(scenario(members, options, owner({"tasks": 24, "work": "2Gf", **(large or {})}),
                                  owner({"tasks": 1, "work": "100Mf", **(short or {})}, "urgent", start="1s")))
        return jobs[1]["latency_ns"] / 1e9, jobs[0]["measured"]["makespan_ns"] / 1e9

    def test_a_short_job_waits_only_for_a_running_task(self):
        self.assertGreater(self.short_job({})[0], 11)
        for options, members in (({}, 5), ({"span": 2}, 7), ({"structure": "teams"}, 7), ({"scheduler": "least_loaded"}, 5)):
            with self.subTest(options):
                self.assertAlmostEqual(1.15, self.short_job(options, short={"priority": 1}, members=members)[0], delta=0.05)

    def test_preemption_takes_one_slice_and_loses_no_work(self):
        latency, makespan = self.short_job({}, {"time_slice": "20ms"}, {"priority": 1})
        self.assertLess(latency, 0.1 + 0.02 + 0.005)
        self.assertAlmostEqual(12.1, makespan, delta=0.02)

    def test_the_scheduler_shortest_job_needs_no_priorities(self):
        self.assertLess(self.short_job({"scheduler": "shortest_job"})[0], 3.2)

    def test_a_preempted_worker_is_not_accused(self):
        document = scenario(3, {"enforce_deadlines": True}, owner({"tasks": 4, "work": "200Mf", "time_slice": "10ms"}),
                            owner({"tasks": 6, "work": "4Gf", "priority": 1}, "urgent", start="100ms"))
        self.assertEqual([], self.report(document)["outcome"]["hierarchy"]["accusations"])


class Resources(JobsTest):
    def on_four_cores(self, job, members=2, **options):
        return scenario(members, {"all_cores": True, **options}, owner(job), star={"cores": 4})

    def test_cores_share_the_work_and_are_held(self):
        for scheduler in ("earliest_finish", "heft"):
            for cores, seconds in ((2, 4), (3, 16 / 3), (4, 4)):
                job = self.jobs(self.on_four_cores({"tasks": 8, "work": "4Gf", "cores": cores}, 3, scheduler=scheduler))[0]
                self.assertAlmostEqual(seconds, job["measured"]["makespan_ns"] / 1e9, delta=0.02)
                self.assertAlmostEqual(seconds, job["predicted"]["makespan"] / 1e9, delta=0.02)

    def test_memory_limits_the_tasks_that_run_at_once(self):
        for memory, seconds in (("4GB", 2), ("7GB", 4), ("9GB", 8)):
            document = self.on_four_cores({"tasks": 8, "work": "1Gf", "memory": memory}, memory="16GB")
            self.assertAlmostEqual(seconds, self.makespan(document), delta=0.02)

    def test_a_task_goes_to_the_member_that_has_its_memory(self):
        job = {"graph": [{"name": "large", "memory": "8GB", "work": "100Mf"}] * 4 + [{"work": "100Mf"}] * 20}
        for rank in range(7):  # the root, a member that would be a manager, and a worker
            options = {"span": 2, "memory": "1GB", "profiles": [{"first": rank, "memory": "8GB"}]}
            tasks = self.jobs(scenario(7, options, owner(job)))[0]["tasks"]
            self.assertEqual({f"member[{rank}]"}, {task["worker"] for task in tasks})

    def test_a_manager_is_not_accused_of_favouring_the_only_worker_that_fits(self):
        options = {"span": 4, "memory": "1GB", "profiles": [{"first": 9, "memory": "8GB"}]}
        outcome = self.report(scenario(13, options, owner({"tasks": 40, "work": "20Mf", "memory": "8GB"})))["outcome"]["hierarchy"]
        self.assertEqual([], outcome["accusations"])
        self.assertAlmostEqual(0.8, outcome["waste"]["makespan_lower_bound_ns"] / 1e9, delta=0.001)

    def test_a_manager_becomes_a_worker_if_the_only_other_member_with_the_memory_crashes(self):
        options = {"span": 2, "memory": "1GB", "electors": 1,
                   "profiles": [{"first": 0, "count": 7, "abilities": [60, 100]},
                                {"first": 1, "abilities": [100, 50], "memory": "8GB"},
                                {"first": 6, "abilities": [0, 100], "memory": "8GB"}]}
        job = {"graph": [{"name": "large", "memory": "8GB", "work": "1Gf"}] * 3}
        tasks = self.jobs(scenario(7, options, owner(job), faults=[crash(6, "1500ms")]))[0]["tasks"]
        self.assertEqual(["member[1]", "member[1]", "member[6]"], sorted(task["worker"] for task in tasks))

    def test_a_task_that_fits_nobody_waits_and_is_explained(self):
        report = self.report({**self.on_four_cores({"tasks": 2, "cores": 5}), "stop_at": "2s"}, CHECK_FAILED)
        self.assertIn("2 tasks fitted no worker, such as task 0 with `cores: 5`", " ".join(report["causes"]))

    def test_a_task_waits_for_its_only_worker_to_return(self):
        options = {"memory": "1GB", "profiles": [{"first": 4, "memory": "8GB"}]}
        document = scenario(5, options, owner({"tasks": 2, "work": "1Gf", "memory": "8GB"}), faults=[crash(4, "500ms", until="3s")])
        self.assertGreater(self.makespan(document), 4.9)

    def test_a_table_gives_the_time_on_each_worker(self):
        job = {"workers": ["member[3]", "member[1]"],
               "graph": [{"name": "a", "times": ["1s", "5s"]}, {"name": "b", "times": ["4s", "2s"], "after": [0]}]}
        for scheduler in ("earliest_finish", "heft"):
            found = self.jobs(scenario(4, {"scheduler": scheduler}, owner(job), star={"speed": "7Gf"}))[0]
            self.assertEqual([("member[3]", 1), ("member[1]", 2)],
                             [(task["worker"], round((task["finished_ns"] - task["started_ns"]) / 1e9, 6))
                              for task in found["tasks"]])
            self.assertEqual(3e9, found["predicted"]["lower"])
            self.assertAlmostEqual(3, found["predicted"]["makespan"] / 1e9, delta=0.02)


class Errors(JobsTest):
    def test_each_mistake_is_named(self):
        cases = (({"types": [{"name": "search"}], "creates": [{"type": "serach"}]}, "unknown type of task `serach`", "`search`"),
                 ({"types": [{"name": "a"}, {"name": "a"}]}, "two types are named `a`", "a different `name`"),
                 ({"workers": ["member[3]"]}, "`member[3]` is not an agent of the group `member`", "`member[2]`"),
                 ({"workers": ["member[1]"] * 2}, "`member[1]` is in `workers` twice", "one worker for each column"),
                 ({"workers": ["member[1]"], "graph": [{"times": ["1s", "2s"]}]}, "2 times for 1 workers", "`workers`"),
                 ({"workers": ["member[1]"], "graph": [{"times": ["0s"]}]}, "a time of 0ns", "expected 1ns"),
                 ({"variation": {"distribution": "pareto", "alpha": 1}}, "`1` is out of range", "1.01"),
                 ({"time_slice": "1us"}, "`1us` is out of range", "1ms"))
        for job, *parts in cases:
            error = self.error(scenario(3, {}, owner(job)))
            for part in parts:
                self.assertIn(part, error)

    def test_options_without_an_effect_are_reported(self):
        report = self.report(scenario(3, {}, owner({"memory": "1GB", "attempts": 5, "types": [{"name": "a"}]})))
        for part in ("no member has a `memory`", "`attempts`, which has no effect", "job.types` has no effect"):
            self.assertIn(part, " ".join(report["notes"]))


MODEL = """\
from conclave.hierarchy import AttemptResult, JobModel, NewTask, job_model


@job_model("research")
class Research(JobModel):
    def execute(self, task):
        if task.name == "plan":
            return AttemptResult(creates=[NewTask("read", flops=1e9), NewTask(type="write", after=[0])])
        if task.type == "write":
            return AttemptResult(rejected=task.attempt < 3)
        return AttemptResult(flops=task.flops * (2 + self.random.random()), failed=task.attempt == 1)
"""

NEEDS = """\
from conclave.hierarchy import Schedule, Scheduler, scheduler


@scheduler("by_memory")
class ByMemory(Scheduler):
    def plan(self, problem):
        assert problem.needs(problem.tasks[0]) == (4, 1, 2_000_000_000)
        return Schedule(workers=[max(problem.workers, key=problem.memory)] * len(problem.tasks))
"""


class Python(JobsTest):
    def with_model(self, text, members=4, **rest):
        self.write("model.py", text)
        job = {"types": [{"name": "write", "work": "1Gf", "review": {}}], "graph": [{"name": "plan"}]}
        return scenario(members, {}, owner(job, options={"job_model": "research"}), python=["model.py"], **rest)

    def test_a_model_decides_the_course_of_a_job(self):
        courses = []
        for members, faults in ((4, []), (6, [crash(0, "3s")])):
            outcome = self.report(self.with_model(MODEL, members, faults=faults))["outcome"]["hierarchy"]
            self.assertEqual({"created": 2, "reviews": 3, "failed_attempts": 1, "rejections": 2, "preemptions": 0,
                              "stopped_by_limit": 0}, outcome["changes"])
            tasks = sorted(outcome["jobs"][0]["tasks"], key=lambda task: task["started_ns"])
            courses.append([(task["name"], round((task["finished_ns"] - task["started_ns"]) / 1e6)) for task in tasks])
        self.assertEqual(courses[0], courses[1])
        self.assertEqual(["plan", "read", "read", *["write", "review of write"] * 3], [name for name, _ in courses[0]])
        self.assertTrue(2000 <= courses[0][1][1] != courses[0][2][1] <= 3000)

    def test_a_scheduler_sees_the_needs_of_tasks(self):
        self.write("needs.py", NEEDS)
        options = {"scheduler": "by_memory", "memory": "2GB", "profiles": [{"first": 2, "memory": "3GB"}]}
        job = {"graph": [{"name": "a", "memory": "2GB", "priority": 4}] * 3}
        tasks = self.jobs(scenario(4, options, owner(job), python=["needs.py"]))[0]["tasks"]
        self.assertEqual({"member[2]"}, {task["worker"] for task in tasks})

    def test_a_wrong_answer_fails_the_run(self):
        report = self.report(self.with_model(MODEL.replace("after=[0]", "after=[1]")), CHECK_FAILED)
        self.assertIn("expected earlier positions", json.dumps(report["checks"]))
        document = self.with_model(MODEL.replace('type="write"', 'type="wrote"'))
        result = self.expect(USAGE, self.conclave("run", self.write("scenario.yaml", json.dumps(document)), "--no-trace"))
        self.assertIn("unknown type `wrote`", result.stderr)


if __name__ == "__main__":
    unittest.main()
