"""A hierarchy is staffed for its deadline, and can give up on a task or a job."""

import json
import unittest

from allocation_support import AllocationTest, computing_s, latency_s, notes, short_hierarchy
from figure_audit.recorded_run import RecordedRun
from support import CHECK_FAILED, OK, PROJECT, USAGE

ONE_JOB = {"requests": 1}
STOP = {"on_failure": "stop_job"}
SIXTY = {"tasks": 60, "work": "1Gf"}
SIXTEEN = {"tasks": 16, "work": "10Gf"}
DOOMED = {"graph": [{"work": "10Gf", "fails": "100%", "attempts": 2}, *[{"work": "100Gf"}] * 3]}


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


def poison(agents, task=0, wait="1s"):
    return {"behaviour": "crash", "agents": agents,
            "after": {"kinds": ["task_started"], "when": {"fields": {"task": task}}, "wait": wait}}


def outcome(report):
    return report["outcome"]["hierarchy"]


def check(report, name):
    return next(each for each in report["checks"] if each["name"] == name)


def with_idle_electors(workers, options):
    """The three electors cannot work, so the root can be replaced whatever happens to the workers."""
    profiles = [{"first": 0, "count": 3, "abilities": [80, 0]}, {"first": 3, "count": workers, "abilities": [80, 80]}]
    return {"roles": [{"skill": "work"}], "profiles": profiles, **options}


class PolicyTest(AllocationTest):
    def console(self, document, code=OK):
        return self.expect(code, self.conclave("run", self.write("a.yaml", json.dumps(document)), "--cause-runs=0")).stdout


class Staffing(PolicyTest):
    def staffed(self, deadline="11s", members=21, job=SIXTY, options=None, workload=ONE_JOB, **sections):
        options = {"structure": "flat", "staffing": "fewest", **(options or {})}
        document = short_hierarchy(members, options, job, workload, **sections)
        document["agents"][1]["job_owner"].update({"deadline": deadline} if deadline else {})
        return document

    def test_six_workers_do_sixty_tasks_in_ten_seconds(self):
        report = self.run_document(self.staffed(), "--strict")
        result = outcome(report)
        self.assertEqual((6, 14, 0), (result["load_distribution"]["workers"], len(result["unassigned_agents"]),
                                      result["waste"]["unplaced_members"]))
        self.assertAlmostEqual(10, latency_s(report), delta=0.1)
        self.assertIn("7 of 21 members used (10 s predicted) for a deadline of 11 s", self.console(self.staffed()))

    def test_the_size_follows_the_deadline(self):
        for deadline, members in ("61s", 1), ("31s", 3), ("12.2s", 6), ("12s", 7), ("3.2s", 21):
            with self.subTest(deadline):
                result = outcome(self.run_document(self.staffed(deadline)))
                self.assertEqual((members, 1), (result["staffing"]["members_most"], result["deadlines"]["met"]))

    def test_one_member_less_misses_the_deadline_in_every_structure(self):
        for options in {"structure": "tree", "span": 3}, {"structure": "deep"}, {"structure": "teams"}, {"structure": "best"}:
            with self.subTest(options):
                result = outcome(self.run_document(self.staffed(options=options)))
                self.assertEqual(1, result["deadlines"]["met"])
                smaller = short_hierarchy(result["staffing"]["members"] - 1, options, SIXTY, ONE_JOB)
                self.assertGreater(latency_s(self.run_document(smaller)), 11)

    def test_the_size_allows_for_the_handling_of_inputs(self):
        """One member needs 0.4 s for the tasks, and 0.2 s for handling their ends."""
        for deadline, is_alone in ("500ms", False), ("650ms", False), ("750ms", True):
            with self.subTest(deadline):
                document = self.staffed(deadline, 9, {"tasks": 100, "work": "4Mf"})
                document["agents"][0]["handling"] = "2ms"
                result = outcome(self.run_document(document))
                self.assertEqual((1, is_alone), (result["deadlines"]["met"], result["staffing"]["members_most"] == 1))
                self.assertLess(result["staffing"]["members_most"], 9)

    def test_it_finds_the_specialist_and_the_fast_members(self):
        options = {"roles": [{"skill": "a", "least": 10}, {"skill": "b"}],
                   "profiles": [{"first": 0, "count": 18, "abilities": [80, 20, 0]},
                                {"first": 18, "count": 2, "abilities": [80, 80, 0]}, {"first": 20, "abilities": [80, 0, 80]}]}
        job = {"graph": [*[{"skill": "a", "work": "1Gf"}] * 20, {"skill": "b", "work": "10Mf"}]}
        result = outcome(self.run_document(self.staffed(job=job, options=options)))
        self.assertEqual({f"member[{rank}]" for rank in (0, 18, 19, 20)}, {each["agent"] for each in result["assignments"]})

    def test_if_no_size_suffices_it_uses_all_and_says_so(self):
        document = self.staffed("2s")
        document["agents"][1]["job_owner"]["expire"] = False
        self.assertIn("no size meets the deadline of 2 s: 21 of 21 members used", self.console(document))

    def test_spares_replace_a_worker_and_the_root(self):
        restart = {"behaviour": "crash_recover", "agents": "member[0]", "at": "3s", "until": "5s", "state": "kept"}
        for fault in crash("member[4]", "3s"), crash("member[leader]", "3s"), restart:
            with self.subTest(fault):
                result = outcome(self.run_document(self.staffed(faults=[fault])))
                self.assertEqual(1, result["deadlines"]["met"])
                self.assertIn(result["staffing"]["members_most"], range(7, 11))

    def test_a_later_job_gets_spares_only_if_it_needs_them(self):
        for every, is_larger in ("11s", False), ("2s", True):
            with self.subTest(every):
                result = outcome(self.run_document(self.staffed(workload={"requests": 2, "every": every})))
                self.assertEqual((2, is_larger), (result["deadlines"]["met"], result["staffing"]["members_most"] > 7))

    def test_every_job_of_a_stream_meets_its_deadline(self):
        """Later jobs delay the second layer of earlier ones, and a redesign leaves the teams' queues uneven."""
        layers, single = {"tasks": 10, "work": "1Gf", "layers": 2}, {"tasks": 20, "work": "1Gf"}
        for structure, job, deadline in ("tree", layers, "6s"), ("teams", single, "15s"), ("hybrid", single, "15s"):
            with self.subTest(structure):
                options = {"structure": structure, "ability_low": 100}
                result = outcome(self.run_document(self.staffed(deadline, 41, job, options, {"requests": 8, "every": "1s"})))
                self.assertEqual(8, result["deadlines"]["met"])
                self.assertLess(result["staffing"]["members_most"], 25)

    def test_an_urgent_job_gets_spares_for_the_earlier_work_that_it_waits_for(self):
        document = self.staffed("31s")
        document["agents"].append({"group": "other", "stack": ["job_owner"], "workload": {"requests": 1, "start": "1500ms"},
                                   "job_owner": {"job": {"tasks": 2, "work": "1Gf"}, "deadline": "10s"}})
        result = outcome(self.run_document(document))
        self.assertEqual(2, result["deadlines"]["met"])
        self.assertLess(result["staffing"]["members_most"], 12)

    def test_a_note_says_that_a_job_was_late_beside_spares(self):
        slow = {"graph": [{"work": "1Gf", "actual_work": "1500Mf"}] * 60}
        for deadline, job, met, values in ("11s", slow, 0, [{"jobs": 1}]), ("11s", SIXTY, 1, []), ("2s", SIXTY, 0, []):
            with self.subTest(deadline=deadline, met=met):
                document = self.staffed(deadline, job=job)
                document["agents"][1]["job_owner"]["expire"] = False
                report = self.run_document(document)
                self.assertEqual(met, outcome(report)["deadlines"]["met"])
                self.assertEqual(values, [note["values"] for note in notes(report, "late_despite_spares")])

    def test_the_note_counts_a_job_that_inherits_a_backlog_after_the_last_spare_has_joined(self):
        document = self.staffed("6s", 8, {"tasks": 12, "layers": 2, "work": "500Mf"}, {"structure": "tree"},
                                {"requests": 10, "every": "300ms", "arrivals": "poisson"})
        document["agents"][1]["job_owner"]["expire"] = False
        report = self.run_document(document | {"seed": 20})
        late = 10 - outcome(report)["deadlines"]["met"]
        self.assertEqual([{"jobs": late}], [note["values"] for note in notes(report, "late_despite_spares")])

    def test_unsound_combinations_are_refused_with_the_reason(self):
        for document, reason in ((self.staffed(None), "needs a deadline"),
                                 (self.staffed(options={"data": "direct"}), "share the workers' links"),
                                 (self.staffed(options={"scheduler": "least_loaded"}), "relies on predictions"),
                                 (self.staffed(options={"structure": "heft"}), "relies on predictions")):
            self.assertIn(reason, self.expect(USAGE, self.conclave("run", self.write("a.yaml", json.dumps(document)))).stderr)


class StoppedJobs(PolicyTest):
    def doomed(self, options, members=5, **sections):
        """A short job after the doomed one shows that the hierarchy serves."""
        document = short_hierarchy(members, {"structure": "flat", **options}, DOOMED, ONE_JOB, **sections)
        document["agents"].append({"group": "other", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 1, "work": "1Mf"}},
                                   "workload": {"requests": 1, "start": "40s"}})
        return document

    def test_the_job_ends_with_its_failed_task(self):
        for options, seconds, computing in ({}, 100, 320), (STOP, 20, 80), ({**STOP, "structure": "heft"}, 20, 80):
            with self.subTest(options):
                report = self.run_document(self.doomed(options))
                self.assertAlmostEqual(seconds, outcome(report)["jobs"][0]["latency_ns"] / 1e9, delta=0.1)
                self.assertAlmostEqual(computing, computing_s(report), delta=0.1)
        self.assertEqual(("holds", 1), (check(report, "job_stop")["kind"], outcome(report)["job_ends"]["failed"]))

    def test_a_single_job_that_stops_for_its_own_task_passes_with_a_warning(self):
        rejected = {"graph": [{"work": "1Gf", "review": {"accept": "0%"}}, {"work": "100Gf"}]}
        for options, job, faults in (({}, DOOMED, []), ({}, rejected, []),
                                     ({"worker_loss_limit": 3}, SIXTEEN, [poison("member")])):
            with self.subTest(job=job):
                printed = self.console(short_hierarchy(9, {**STOP, **options}, job, ONE_JOB, faults=faults))
                self.assertIn("warning: none of 1 job completed", printed)
                self.assertIn("1 of 1 job (100%) stopped at a failure", printed)
                self.assertNotIn("saturated", printed)

    def test_the_verdict_says_why_completed_tasks_are_no_service(self):
        options = {**STOP, "fallback": "report", "roles": [{"skill": "a"}, {"skill": "b"}],
                   "profiles": [{"first": 0, "count": 3, "abilities": [80, 80, 0]}]}
        job = {"graph": [{"skill": "a"}, {"skill": "b", "after": [0]}]}
        detail = check(self.run_document(short_hierarchy(3, options, job, ONE_JOB), code=CHECK_FAILED), "completion")["detail"]
        self.assertIn("the tasks of 1 job that stopped at a failure do not count as completed work; no waiting work", detail)

    def test_the_recall_reaches_every_structure_despite_losses(self):
        loss = {"link": "loss", "probability": "100%", "kinds": ["hierarchy_recall"], "until": "20.5s"}
        for structure in "deep", "teams", "hybrid":
            with self.subTest(structure):
                document = self.doomed({**STOP, "structure": structure}, 15, faults=[loss])
                self.assertLess(computing_s(self.run_document(document)), 86)

    def test_the_same_jobs_complete_with_fewer_executions(self):
        job, stream = {"tasks": 10, "work": "1Gf", "fails": "10%", "attempts": 1}, {"requests": 300, "every": "11s"}
        plain, stopping = (self.run_document(short_hierarchy(1, {"heartbeat": "0s", **options}, job, stream))
                           for options in ({}, STOP))
        self.assertEqual(outcome(plain)["job_ends"], outcome(stopping)["job_ends"])
        self.assertAlmostEqual(0.349, outcome(stopping)["job_ends"]["completed"] / 300, delta=0.08)
        self.assertAlmostEqual(10, computing_s(plain) / 300, delta=0.01)
        self.assertAlmostEqual(6.513, computing_s(stopping) / 300, delta=0.6)  # three standard errors

    def test_it_ends_soon_after_the_crash_of_a_worker_or_the_root(self):
        for agents in "member[6]", "member[leader]":
            with self.subTest(agents):
                document = self.doomed({**STOP, "scheduler": "earliest_finish"}, 7, faults=[crash(agents, "5s")])
                result = outcome(self.run_document(document))
                self.assertEqual(1, result["jobs_stopped_by_failure"])
                self.assertLess(result["jobs"][0]["latency_ns"], 27e9)

    def test_a_dead_hierarchy_does_not_pass_by_failing_every_job_at_once(self):
        options = {**STOP, "fallback": "report", "roles": [{"skill": "a"}, {"skill": "b"}],
                   "profiles": [{"first": 0, "count": 5, "abilities": [80, 80, 0]}, {"first": 5, "abilities": [80, 0, 80]}]}
        job = {"graph": [{"skill": "a"}, {"skill": "b", "after": [0]}, {"skill": "a", "after": [1]}]}
        document = short_hierarchy(6, options, job, {"requests": 12, "every": "1s"})
        self.run_document(document)
        for at, completed in ("0s", 0), ("3500ms", 4):
            with self.subTest(at):
                report = self.run_document({**document, "faults": [crash("member[5]", at)]}, code=CHECK_FAILED)
                self.assertEqual(("fail", completed), (check(report, "completion")["verdict"],
                                                       check(report, "completion")["cases"]["held"]))

    def test_a_dead_hierarchy_does_not_pass_by_failing_its_backlog_at_once(self):
        options = {**STOP, "fallback": "report", "roles": [{"skill": "a"}, {"skill": "b"}],
                   "profiles": [{"first": 0, "count": 6, "abilities": [80, 80, 0]}, {"first": 6, "abilities": [80, 0, 80]}]}
        # With the second job, earlier jobs still complete after the later ones were stopped.
        for work, at in ("100Mf", "500ms"), ("1Gf", "650ms"):
            with self.subTest(work):
                job = {"graph": [{"skill": "a", "work": work}, {"skill": "b", "work": "100Mf"}]}
                document = short_hierarchy(7, options, job, {"requests": 20, "every": "10ms"})
                report = self.run_document({**document, "faults": [crash("member[6]", at)]}, code=CHECK_FAILED)
                self.assertIn("no waiting work has completed since", check(report, "completion")["detail"])
                self.assertGreater(check(report, "completion")["cases"]["held"], 0)
                self.run_document({**document, "faults": [crash("member[5]", at)]})

    def test_a_backlog_that_exhausts_its_retries_after_a_fault_fails(self):
        def completion(retries, jobs, code=OK):
            settings = [f"--set=agents.member.hierarchy_member.retries={retries}", f"--set=agents.backlog.workload.requests={jobs}"]
            report = self.run_json(PROJECT / "tests/mutants/hierarchy/hierarchy_lost_sales.yaml", *settings, "--no-trace",
                                   "--cause-runs=0", code=code)
            return outcome(report).get("jobs_stopped_by_failure", 0), check(report, "completion")["verdict"]
        self.assertEqual((3, "fail"), completion(0, 3, CHECK_FAILED))
        self.assertEqual((2, "pass"), completion(0, 2))
        self.assertEqual((0, "pass"), completion(1, 3))

    def test_a_backlog_may_end_with_ordinary_failures_after_a_crash(self):
        document = short_hierarchy(7, STOP, {"tasks": 1, "work": "100Mf"}, ONE_JOB, faults=[crash("member[6]", "300ms")])
        document["agents"].append({"group": "other", "stack": ["job_owner"], "workload": {"requests": 4, "every": "10ms"},
                                   "job_owner": {"job": {"tasks": 1, "work": "600Mf", "fails": "100%", "attempts": 1}}})
        self.assertEqual(4, outcome(self.run_document(document))["jobs_stopped_by_failure"])

    def test_a_result_that_races_the_recall_does_not_count(self):
        document = self.doomed(STOP, platform={"star": {"latency": "20ms"}})
        document["agents"][1]["job_owner"]["job"] = {"graph": [{"work": "1Gf", "fails": "100%", "attempts": 1}, {"work": "1020Mf"}]}
        result = outcome(self.run_document(document))
        self.assertEqual(["finished"] * 3, [each["end"] for each in result["executions"]])
        self.assertEqual((0, 2), (result["jobs"][0]["completed"], result["jobs"][0]["failed"]))

    def test_a_new_root_does_not_begin_the_stopped_job_again(self):
        for lost in ["hierarchy_closed", "hierarchy_recall"], ["hierarchy_closed", "hierarchy_recall", "hierarchy_report"]:
            with self.subTest(lost):
                faults = [{"link": "loss", "probability": "100%", "kinds": lost, "senders": "member[0]", "until": "21s"},
                          crash("member[0]", "20.1s")]
                report = self.run_document(self.doomed(with_idle_electors(4, STOP), 7, faults=faults))
                result = outcome(report)
                self.assertEqual((1, 1), (result["leaders_elected"], result["jobs_stopped_by_failure"]))
                self.assertEqual(0, result["waste"]["repeated_executions"])
                self.assertLess(computing_s(report), 86)

    def test_a_stop_does_not_look_like_a_lower_latency(self):
        self.assertEqual(1, self.run_document(self.doomed(STOP))["performance"]["latency_ns"]["count"])
        printed = self.console(self.doomed(STOP))
        self.assertIn("1 of 2 jobs (50%) stopped at a failure, which the latencies leave out", printed)
        self.assertIn("3 executions for stopped jobs", printed)
        self.assertNotIn("job took", printed)


class LostWorkers(PolicyTest):
    def poisoned(self, options, workers=8, faults=(), job=SIXTEEN, **keys):
        options = with_idle_electors(workers, {"structure": "flat", "worker_loss_limit": 3, **options})
        return short_hierarchy(workers + 3, options, job, ONE_JOB, faults=[poison(f"member[3..{workers + 2}]", **keys), *faults])

    def ends(self, document):
        """The workers that have crashed in a task, and the tasks that have failed and completed."""
        result = outcome(self.run_document(document))
        crashed = {each["member"] for each in result["executions"] if each["end"] == "crashed"}
        return len(crashed), result["jobs"][0]["failed"], result["jobs"][0]["completed"]

    def test_three_workers_crash_and_the_tasks_that_waited_are_not_blamed(self):
        for options in {"window": 1}, {"window": 2}, {"window": 4}, {"supervision": "one_for_all"}:
            with self.subTest(options):
                self.assertEqual((3, 1, 15), self.ends(self.poisoned(options)))
        self.assertEqual((1, 1, 15), self.ends(self.poisoned({"worker_loss_limit": 1})))

    def test_managers_report_the_losses_to_a_distant_root(self):
        for options in {"structure": "tree", "span": 4}, {"structure": "teams"}:
            with self.subTest(options):
                document = {**self.poisoned(options, 14), "platform": {"star": {"latency": "30ms"}}}
                self.assertEqual((3, 1, 15), self.ends(document))

    def test_the_branch_of_a_lost_manager_is_not_blamed(self):
        document = short_hierarchy(13, {"span": 3, "worker_loss_limit": 1}, SIXTEEN, ONE_JOB)
        managers = [each["agent"] for each in outcome(self.run_document(document))["assignments"] if "manager" in each["role"]]
        result = outcome(self.run_document({**document, "faults": [crash(managers[0], "3s")]}))
        self.assertEqual((16, True), (result["jobs"][0]["completed"], result["reorganisations"] > 0))

    def test_another_crash_counts_only_against_its_own_task(self):
        self.assertEqual((4, 1, 15), self.ends(self.poisoned({}, faults=[crash("member[10]", "500ms")])))

    def test_a_new_root_counts_from_zero(self):
        self.assertEqual((4, 1, 15), self.ends(self.poisoned({}, faults=[crash("member[0]", "3s")])))

    def test_the_cause_counts_the_lost_workers_that_were_up(self):
        cut = {"link": "partition", "between": ["member[4]", "member[0..3]"], "from": "1s", "until": "3s"}
        for fault, up in (cut, 1), (crash("member[4]", "1s"), 0):
            document = short_hierarchy(5, {"worker_loss_limit": 1}, {"tasks": 4, "work": "5Gf"}, ONE_JOB, faults=[fault],
                                       checks=[{"completion": {"failed_most": 0}}])
            self.assertIn(f"too many workers; {up} of 1 were up", self.console(document, CHECK_FAILED))


class DefaultElectors(PolicyTest):
    def test_a_task_that_has_lost_a_worker_spares_the_electors(self):
        for members, options in (9, {}), (9, {"scheduler": "least_loaded"}), (13, {"span": 3}), (13, {"structure": "teams"}):
            for task in 0, 1, 8:
                with self.subTest(options=options, task=task):
                    document = short_hierarchy(members, {"worker_loss_limit": 3, **options}, SIXTEEN, ONE_JOB,
                                               faults=[poison("member", task)])
                    result = outcome(self.run_document(document))
                    crashed = [each["member"] for each in result["executions"] if each["end"] == "crashed"]
                    self.assertEqual((3, 1, 15), (len(crashed), result["jobs"][0]["failed"], result["jobs"][0]["completed"]))
                    self.assertLessEqual(len({"member[0]", "member[1]", "member[2]"} & set(crashed)), 1)

    def test_an_elector_gets_the_task_if_no_other_worker_is_left(self):
        document = short_hierarchy(4, {"worker_loss_limit": 2}, {"tasks": 3, "work": "5Gf"}, ONE_JOB,
                                   faults=[crash("member[3]", "1s")])
        self.assertEqual(3, outcome(self.run_document(document))["jobs"][0]["completed"])


class BlamedTasks(PolicyTest):
    def blamed_and_running(self, document):
        """The tasks against which the root has counted a worker, and those that were under way when a worker crashed."""
        report = self.run_json(self.write("a.yaml", json.dumps(document)), "--trace", "--tables", "--cause-runs=0", "--out", "out")
        events = RecordedRun(self.folder / "out", None)
        blamed = [(events.names[each.worker], each.job, each.task) for each in events.events("hierarchy_task_lost_worker")]
        running = [(each["member"], each["job"], each["task"]) for each in outcome(report)["executions"]
                   if each["end"] == "crashed"]
        return sorted(blamed), sorted(running)

    def test_an_urgent_task_that_has_overtaken_others_is_blamed(self):
        for wait in "0s", "500ms":
            with self.subTest(wait):
                fault = {"behaviour": "crash", "agents": "member",
                         "after": {"kinds": ["task_started"], "when": {"fields": {"task_name": "poison"}}, "wait": wait}}
                document = short_hierarchy(9, {"worker_loss_limit": 3}, {"tasks": 80, "work": "2Gf", "spread": "50%"}, ONE_JOB,
                                           faults=[fault])
                document["agents"].append({"group": "urgent", "stack": ["job_owner"], "workload": {"requests": 1, "start": "3s"},
                                           "job_owner": {"job": {"graph": [{"name": "poison", "work": "2Gf", "priority": 5}]}}})
                ends = [(job["completed"], job["failed"]) for job in outcome(self.run_document(document))["jobs"]]
                self.assertEqual([(80, 0), (0, 1)], ends)

    def test_the_blamed_tasks_are_those_that_ran(self):
        plain = {"tasks": 40, "work": "2Gf", "spread": "80%"}
        wide = {"graph": [{"work": f"{1 + at % 5}Gf", "cores": 1 + at % 3, "memory": f"{1 + at % 4}GB"} for at in range(40)]}
        with_data = {**plain, "layers": 4, "bytes": "20MB"}
        for options, job in (({"all_cores": True}, plain), ({"all_cores": True, "memory": "5GB"}, wide), ({}, with_data),
                             ({"data": "direct"}, with_data)):
            for at in "1.3s", "3.7s", "5.2s":
                with self.subTest(options=options, at=at):
                    document = short_hierarchy(5, {"worker_loss_limit": 2, **options}, job, ONE_JOB,
                                               faults=[crash("member[4]", at)], platform={"star": {"cores": 3}})
                    self.assertEqual(*self.blamed_and_running(document))

    def test_a_restart_counts_once_however_long_it_takes(self):
        for members, options in (5, {}), (13, {"span": 3}):
            for state in "lost", "kept":
                for until in "26s", "60s":
                    with self.subTest(members=members, state=state, until=until):
                        fault = {"behaviour": "crash_recover", "agents": f"member[{members - 1}]", "at": "21s", "until": until,
                                 "state": state}
                        document = short_hierarchy(members, {"heartbeat": "5s", "worker_loss_limit": 2, **options},
                                                   {"tasks": 18, "work": "100Gf"}, ONE_JOB, faults=[fault])
                        blamed, running = self.blamed_and_running(document)
                        self.assertEqual((running, 1), (blamed, len(blamed)))

    def test_a_quick_restart_fails_its_task_at_the_limit(self):
        for state in "lost", "kept":
            for at, failed in ("21s", 1), ("120s", 0):  # the worker is idle at the later time
                with self.subTest(state=state, at=at):
                    fault = {"behaviour": "crash_recover", "agents": "member[4]", "at": at, "lasts": "5s", "state": state}
                    job = {"graph": [{"work": "200Gf"}, *[{"work": "100Gf"}] * 3]}
                    document = short_hierarchy(5, {"heartbeat": "5s", "worker_loss_limit": 1}, job, ONE_JOB, faults=[fault])
                    self.assertEqual(failed, outcome(self.run_document(document))["jobs"][0]["failed"])

    def test_a_restarted_worker_does_not_begin_the_task_again_by_itself(self):
        for members, options in (1, {}), (8, {}), (13, {"span": 3}):
            for lasts in "5ms", "1s":
                with self.subTest(members=members, lasts=lasts):
                    faults = [{"behaviour": "crash_recover", "agents": "member", "lasts": lasts,
                               "after": {"kinds": ["task_started"], "when": {"fields": {"task": 0}, "nth": nth}, "wait": "300ms"}}
                              for nth in range(1, 6)]
                    document = short_hierarchy(members, {"worker_loss_limit": 2, **options}, SIXTEEN, ONE_JOB, faults=faults)
                    document["expect"] = {"warnings": ["idle_behaviour"]}  # the crashes after a third start
                    result = outcome(self.run_document(document))
                    starts, job = sum(each["task"] == 0 for each in result["executions"]), result["jobs"][0]
                    self.assertEqual((2, 1, 15), (starts, job["failed"], job["completed"]))


class ExpiredJobs(PolicyTest):
    def advice(self, checks, deadline="3.2s", *arguments, code=OK, **owner):
        document = short_hierarchy(5, {}, {"tasks": 12, "work": "1Gf", "uncertainty": "30%"}, {"requests": 10, "every": "5s"},
                                   checks=checks)
        document["agents"][1]["job_owner"].update(deadline=deadline, **owner)
        report = self.run_document(document, *arguments, code=code)
        named = [each["values"]["jobs"] for each in notes(report, "expired_within_bound")]
        return named, outcome(report)["job_ends"].get("expired")

    def test_a_job_that_expires_at_the_bound_is_late(self):
        checks = [{"completion": {"within": "3.2s"}}]
        for expire in True, False:
            self.assertEqual([], self.advice(checks, expire=expire, code=CHECK_FAILED)[0])

    def test_a_later_bound_gets_a_note(self):
        named, expired = self.advice([{"completion": {"within": "4s"}}], "3.2s", "--strict")
        self.assertEqual([expired], named)

    def test_there_is_no_remark_without_a_stated_bound_or_without_an_expiry(self):
        self.assertEqual([], self.advice(["completion"])[0])
        self.assertEqual([], self.advice([{"completion": {"within": "5s"}}], "5s")[0])


if __name__ == "__main__":
    unittest.main()
