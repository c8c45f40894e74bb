"""Jobs whose tasks are model calls: context, reviews, budgets, faults and the default bounds of the checkers."""

import collections
import json
import math
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

QUIET = {"heartbeat": "0s", "electors": 1, "structure": "flat"}
CALLS = {"input_tokens": 1000, "output_tokens": 100}  # 1.5 s and 0.002 with MODEL
REVIEW = {"calls": {"input_tokens": 500, "output_tokens": 10}}
MODEL = {"name": "small", "first_token": "500ms", "per_token": "10ms", "prices": {"input": 1, "output": 10}}
CHECKS = ["completion", "prediction", "role_holder", "model_accounting"]
PICOS = 10**12


def scenario(job, members=4, member=None, model=None, provider=None, workload=None, **rest):
    offer = {"models": [{**MODEL, **(model or {})}], **(provider or {})}
    checks = CHECKS + ["model_budgets"] * ("budget" in job) + ["model_limits"] * ("limits" in offer)
    return {"seed": 1, "platform": {"star": {"hosts": members + 3}}, "crypto": {"signatures": "modelled"},
            "agents": [{"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": job},
                        "workload": workload or {"requests": 1}},
                       {"group": "member", "count": members, "stack": ["hierarchy_member"],
                        "hierarchy_member": {"caller": {}, **(QUIET if member is None else member)}},
                       {"group": "provider", "count": 1, "stack": ["model_provider"], "model_provider": offer}],
            "stop_at": "10h" if member is None or member.get("heartbeat") == "0s" else "60s", "checks": checks, **rest}


def fault(behaviour, agents, **options):
    return {"behaviour": behaviour, "agents": agents, **options}


def answers(report):
    return report["outcome"]["models"]["answers"]


def billed(records):
    return sum(call["cost"] for call in records["call_closed"]) / PICOS


def inputs(records):
    return [call["tokens"]["input"] for call in records["call_admitted"]]


def reasons(records):
    return {task["reason"] for task in records["task_settled"] if not task["completed"]}


class ModelJobsTest(CliTest):
    def report(self, document, failing=(), output=("--no-trace",)):
        ran = self.conclave("run", self.write("scenario.yaml", json.dumps(document)), "--json", "--cause-runs=0", *output)
        self.assertIn(ran.returncode, (OK, CHECK_FAILED), ran.stderr)
        report = json.loads(ran.stdout)
        failed = {check["name"]: check["detail"] for check in report["checks"] if check["verdict"] == "fail"}
        self.assertEqual(list(failing), list(failed), (failed, document.get("faults")))
        return report

    def traced(self, document, failing=()):
        """The report, and the emitted records by name, each with its `agent`."""
        report = self.report(document, failing, output=("--trace", "--out", self.folder / "run"))
        records = collections.defaultdict(list)
        for line in (self.folder / "run/trace.jsonl").read_text().splitlines():
            if '"emitted"' in line and (event := json.loads(line)).get("event") == "emitted":
                records[event["record"]["name"]].append({**event["record"], "agent": event["agent"]})
        return report, records


class Context(ModelJobsTest):
    def test_it_grows_over_turns_and_with_the_outputs_of_predecessors(self):
        graph = [{"calls": {**CALLS, "turns": 3}}, {"calls": {"input_tokens": 10, "output_tokens": 7}, "after": [0]},
                 {"work": "1Mf", "after": [1]}, {"calls": CALLS, "after": [0, 1, 2]}]
        report, records = self.traced(scenario({"graph": graph}))
        self.assertEqual([1000, 1100, 1200, 110, 1107], inputs(records))
        self.assertEqual(3, len(records["result_accepted"][0]["parts"]))
        job = report["outcome"]["hierarchy"]["jobs"][0]
        for makespan in (job["measured"]["makespan_ns"], job["predicted"]["makespan"]):
            self.assertAlmostEqual(4 * 1.5 + 0.57, makespan / 1e9, delta=0.03)

    def test_a_created_task_reads_the_output_of_its_creator(self):
        job = {"calls": CALLS, "graph": [{"creates": [{"type": "part", "count": 2}]}],
               "types": [{"name": "part", "calls": {"input_tokens": 30, "output_tokens": 5}}]}
        _, records = self.traced(scenario(job))
        self.assertEqual([1000, 130, 130], inputs(records))
        self.assertEqual(3, len({part["task"] for part in records["result_accepted"][0]["parts"]}))

    def test_each_level_of_managers_adds_to_it(self):
        for members, levels in ((1, 0), (3, 1), (7, 2)):
            member = {**QUIET, "structure": "tree", "span": 2, "delegation_tokens": 40}
            _, records = self.traced(scenario({"tasks": 4, "calls": CALLS}, members, member))
            self.assertEqual([1000 + 40 * levels] * 4, inputs(records))

    def test_an_attempt_reads_the_rejected_ones_and_their_reviews(self):
        job = {"tasks": 1, "calls": CALLS, "review": REVIEW}
        report, records = self.traced(scenario(job, model={"false_rejection": "100%"}))
        self.assertEqual([1000, 600, 1110, 600, 1220, 600], inputs(records))
        self.assertEqual({"the last attempt was rejected"}, reasons(records))
        self.assertEqual((0, 1), (answers(report)["correct"], answers(report)["undecided"]))


class Answers(ModelJobsTest):
    """The tolerance of a mean is four standard errors."""

    def assert_share(self, expected, count, total):
        self.assertAlmostEqual(expected, count / total, delta=4 * math.sqrt(expected * (1 - expected) / total))

    def test_a_review_loop_matches_its_closed_form(self):
        p, false_acceptance, false_rejection, jobs = 0.6, 0.25, 0.1, 1000
        model = {"accuracy": "60%", "correlation": 0, "false_acceptance": "25%", "false_rejection": "10%"}
        report = self.report(scenario({"tasks": 1, "calls": CALLS, "review": REVIEW, "attempts": 2}, model=model,
                                      workload={"requests": jobs, "every": "2s"}))
        right, wrong = p * (1 - false_rejection), (1 - p) * false_acceptance
        again = 1 - right - wrong
        self.assert_share(right * (1 + again), answers(report)["correct"], jobs)
        self.assert_share(wrong * (1 + again), answers(report)["accepted_wrong"], jobs)
        self.assert_share(again**2, answers(report)["undecided"], jobs)

    def test_the_model_of_the_worker_decides(self):
        for worker, correct in (("small", 0), ("large", 5)):
            member = {**QUIET, "roles": [{"skill": "write"}, {"skill": "judge"}], "profiles": [
                {"first": 0, "abilities": [90, 0, 0]}, {"first": 1, "abilities": [0, 90, 0], "model": worker},
                {"first": 2, "abilities": [0, 0, 90], "model": "large"}]}
            models = [{**MODEL, "accuracy": "0%", "false_acceptance": "100%"}, {**MODEL, "name": "large"}]
            job = {"graph": [{"skill": "write", "calls": CALLS, "review": {**REVIEW, "skill": "judge"}}]}
            found = answers(self.report(scenario(job, 3, member, provider={"models": models},
                                                 workload={"requests": 5, "every": "10s"})))
            self.assertEqual((correct, 0, 5 - correct), (found["correct"], found["accepted_wrong"], found["undecided"]))

    def test_jobs_face_the_same_tasks_as_a_client(self):
        calls = {"input_tokens": {"mean": 900}, "output_tokens": {"mean": 80}, "turns": 2}
        (self.folder / "calls.csv").write_text("TIMESTAMP,ContextTokens,GeneratedTokens\n" + "".join(
            f"2024-01-01 00:00:{i:02},{100 + i},{10 + i}\n" for i in range(30)))
        for workload in ({"requests": 30, "every": "1s"}, {"replay": "calls.csv"}):
            team = scenario({"tasks": 1, "calls": calls}, model={"accuracy": "50%"}, workload=workload)
            client = {"group": "user", "count": 1, "stack": ["model_client"], "model_client": {"calls": calls},
                      "workload": workload}
            alone = {**team, "agents": [team["agents"][2], client], "checks": ["model_accounting"]}
            first, second = (self.traced(document)[1] for document in (team, alone))
            self.assertEqual(*(sorted(inputs(records)) for records in (first, second)))
            self.assertEqual({(part["task"], part["answer"]) for job in first["result_accepted"] for part in job["parts"]},
                             {(result["task"], result["answer"]) for result in second["result_accepted"]})

    def test_a_job_is_correct_only_if_all_its_answers_are(self):
        report = self.report(scenario({"tasks": 3, "layers": 3, "calls": CALLS}, model={"accuracy": "70%"},
                                      workload={"requests": 400, "every": "5s"}))
        self.assert_share(0.7**3, answers(report)["correct"], 400)

    def test_a_failed_call_is_a_failed_attempt(self):
        job = {"tasks": 300, "calls": CALLS, "attempts": 2, "review": {"work": "1Mf"}}
        _, records = self.traced(scenario(job, member={**QUIET, "caller": {"retries": 0}}, model={"errors": "40%"}))
        self.assertEqual({"a model call of its last attempt has failed"}, reasons(records))
        failed = records["job_accepted"][0]["failed"]
        self.assert_share(0.4**2, failed, 300)
        self.assertEqual([1] * (300 - failed), [task["attempt"] for task in records["task_created"] if task["cause"] == "review"])

    def test_attempts_that_are_not_needed_do_not_count_towards_the_limit(self):
        job = {"tasks": 3, "calls": CALLS, "review": REVIEW, "attempts": 100, "created_most": 3}
        self.assertEqual(1, answers(self.report(scenario(job)))["correct"])


class Budgets(ModelJobsTest):
    def test_concurrent_tasks_share_it_and_each_job_has_its_own(self):
        report, records = self.traced(scenario({"tasks": 8, "calls": CALLS, "budget": 0.011}, 9, workload={"requests": 2}))
        self.assertEqual([(5, 3)] * 2, [(job["completed"], job["failed"]) for job in records["job_accepted"]])
        self.assertAlmostEqual(0.02, billed(records))
        self.assertEqual({"a budget does not cover its next model call"}, reasons(records))
        self.assertEqual(reasons(records), {job["reason"] for job in records["result_abandoned"]})
        self.assertIn("`budget`", " ".join(report["causes"]))
        self.assertIsNone(answers(report)["single_agent_accuracy"])

    def test_a_job_can_spend_all_of_it(self):
        graph = [{"calls": {**CALLS, "turns": 3, "growth": 0}}, {"calls": CALLS}]
        self.assertEqual(1, answers(self.report(scenario({"graph": graph, "budget": 0.008})))["correct"])

    def with_backup(self, job, caller, **rest):
        document = scenario(job, member={**QUIET, "caller": caller}, **rest)
        document["agents"].append({**document["agents"][-1], "group": "backup"})
        return document

    def test_other_providers_take_no_share_of_it(self):
        for caller in ({}, {"fallbacks": [{"provider": "backup"}]}):
            models = self.report(self.with_backup({"tasks": 4, "calls": CALLS, "budget": 0.008}, caller))["outcome"]["models"]
            self.assertEqual((1, 0.008, 0), (models["tasks"]["completed"], models["tasks"]["cost"]["max"],
                                             models["calls"]["fallbacks"]))

    def test_several_providers_spend_it_together_and_no_more(self):
        failing = fault("server_errors", "provider", probability="50%")
        chaos = [{"link": "loss", "senders": "owner", "probability": "40%", "from": "100ms"},
                 {"link": "duplicate", "probability": "50%", "within": "2s"},
                 fault("crash_recover", "owner", at="1s", until="4s")]
        caller = {"retries": 0, "fallbacks": [{"provider": "backup"}]}
        for tasks, completed, faults in ((10, 1, [failing]), (12, 0, [failing]), (12, 0, [failing, *chaos])):
            document = self.with_backup({"tasks": tasks, "calls": CALLS, "budget": 0.02}, caller, faults=faults)
            models = self.report(document)["outcome"]["models"]
            self.assertEqual((0.02, completed), (models["cost"], models["tasks"]["completed"]))
            self.assertTrue(all(each["cost"] > 0 for each in models["providers"].values()))

    def test_it_holds_if_tasks_run_twice(self):
        job = {"tasks": 8, "calls": {**CALLS, "turns": 3, "growth": 0}, "budget": 0.048}
        cut = {"link": "partition", "agents": "member[0]", "from": "2s", "until": "6s"}
        for faults in ([fault("crash", "member[3]", at="2s")], [fault("crash", "member[0]", at="2s"),
                       fault("crash_recover", "member[4]", at="2s", until="3s", state="lost")], [cut, fault("stall", "member[4]")]):
            _, records = self.traced(scenario(job, 5, {"structure": "flat", "speculate": True}, faults=faults))
            self.assertTrue(0.045 < billed(records) <= 0.048, billed(records))
            self.assertEqual(1, len(records["result_abandoned"]))


class Faults(ModelJobsTest):
    JOB = {"tasks": 6, "layers": 2, "calls": {**CALLS, "turns": 2}, "review": REVIEW, "attempts": 30, "bytes": "20kB"}
    UNSURE = {"accuracy": "60%", "correlation": 0, "errors": "10%"}

    def assert_done(self, faults, member=None, checks=("result_support",)):
        options = {"span": 2, "caller": {"timeout": "4s"}, **(member or {})}
        report = self.report(scenario(self.JOB, 7, options, self.UNSURE, faults=faults, stop_at="150s",
                                      checks=[*CHECKS, *checks]))
        self.assertEqual(1, answers(report)["correct"], faults)
        return report["outcome"]["hierarchy"]

    def test_crashes_of_members_and_of_the_provider(self):
        for agents, at in (("member[0]", "3.2s"), ("member[0]", "7s"), ("member[1]", "4s"), ("member[5]", "2s")):
            self.assert_done([fault("crash", agents, at=at)], {"data": "direct" if at == "7s" else "root"})
        for agents in ("member[4]", "provider"):
            for state in ("kept", "lost"):
                self.assert_done([fault("crash_recover", agents, at="1s", until="20s", state=state)])

    def test_a_new_root_pays_for_no_task_again(self):
        job = {"tasks": 8, "calls": CALLS, "review": REVIEW}
        _, records = self.traced(scenario(job, 5, {"structure": "flat"}, faults=[fault("crash", "member[0]", at="3.3s")]))
        self.assertEqual(16, len(records["call_admitted"]))

    def test_byzantine_members(self):
        for behaviour, agents in (("misreport", "member[5]"), ("misreport", "member[1]"), ("hoard", "member[1]"),
                                  ("claim_and_idle", "member[5]"), ("report_twice", "member[5]"), ("stall", "member[5]"),
                                  ("stall", "member[1]")):
            result = self.assert_done([fault(behaviour, agents)], {"enforce_deadlines": True}, checks=())
            self.assertLessEqual({each["agent"] for each in result["accusations"]}, {agents})

    def test_a_reviewer_stops_the_wrong_answers_of_a_byzantine_worker(self):
        for review, expected in (({}, (0, 1)), ({"review": REVIEW}, (0, 0))):
            report = self.report(scenario({"tasks": 1, "calls": CALLS, **review}, 3, checks=["completion"],
                                          faults=[fault("wrong_answer", "member[1]")]))
            self.assertEqual(expected, (answers(report)["correct"], answers(report)["accepted_wrong"]))

    def test_the_counts_of_reviews_include_inverted_verdicts(self):
        job = {"graph": [{"skill": "write", "calls": CALLS, "review": {**REVIEW, "skill": "judge"}}]}
        member = {**QUIET, "roles": [{"skill": "write"}, {"skill": "judge"}], "profiles": [
            {"first": rank, "abilities": [90 * (rank == skill) for skill in range(3)]} for rank in range(3)]}
        for agents, accuracy, expected in (("member[2]", "100%", {"rejected_right": 3}),
                                           ("member[2]", "0%", {"accepted_wrong": 1}),
                                           ("provider", "100%", {"accepted_wrong": 1}),
                                           (["provider", "member[2]"], "100%", {"rejected_wrong": 3})):
            report = self.report(scenario(job, 3, member, {"accuracy": accuracy}, checks=["completion"],
                                          faults=[fault("wrong_answer", agents)]))
            self.assertEqual(expected, {key: count for key, count in answers(report)["reviews"].items() if count})


class LongWaits(ModelJobsTest):
    def test_a_rate_limit_causes_no_alarm_and_no_copy(self):
        member = {"span": 2, "heartbeat": "2s", "caller": {"retries": 100}}
        provider = {"limits": {"requests": 1, "per": "20s"}, "retry_after": True}
        graph = [{"calls": CALLS} if task % 2 else {"work": "10Mf"} for task in range(24)]
        for deadlines in (False, True):
            report = self.report(scenario({"graph": graph}, 7, {**member, "enforce_deadlines": deadlines}, provider=provider,
                                          stop_at="900s"))
            result = report["outcome"]["hierarchy"]
            self.assertEqual((1, []), (answers(report)["correct"], result["accusations"]))
            self.assertGreater(result["jobs"][0]["measured"]["makespan_ns"], 200e9)
            self.assertTrue(deadlines or result["waste"]["repeated_executions"] == 0)

    def test_a_dead_provider_fails_the_job_after_all_timeouts(self):
        document = scenario({"tasks": 2, "calls": CALLS}, faults=[fault("crash", "provider", at="0s")])
        _, records = self.traced(document, ["completion"])
        self.assertEqual(2 * 3 * 3, len(records["call_sent"]))
        self.assertEqual({"a model call of its last attempt has failed"}, reasons(records))

    def test_a_conversation_of_a_crashed_worker_excuses_nothing(self):
        document = scenario({"tasks": 2, "calls": CALLS}, 3, faults=[fault("crash", "member[1]", at="1s")])
        completion = self.report({**document, "checks": ["completion"]}, ["completion"])["checks"][0]
        self.assertRegex(completion["detail"], r"has not ended by 81\.5")  # the bound of 60 s begins after 20 s

    def test_a_stuck_job_fails_while_later_jobs_keep_calling(self):
        load = {"requests": 200, "every": "1s"}
        for stuck, member in ((fault("crash", "member[1]", at="1s"), QUIET),
                              (fault("claim_and_idle", "member[1]", until="1s"), {**QUIET, "window": 1})):
            document = scenario({"tasks": 1, "calls": CALLS}, 6, member, workload=load, faults=[stuck], stop_at="200s",
                                checks=["completion"])
            self.assertRegex(self.report(document, ["completion"])["checks"][0]["detail"], r"job 1 .*has not ended by 16\d\.")

    def test_a_job_may_wait_behind_the_calls_of_other_jobs(self):
        provider = {"limits": {"requests": 1, "per": "100s"}, "retry_after": True}
        for faults in ([], [fault("wrong_answer", "member[1]")]):
            report = self.report(scenario({"tasks": 2, "layers": 2, "calls": CALLS}, 2, provider=provider, faults=faults,
                                          workload={"requests": 5, "every": "10s"}, checks=["completion"]))
            self.assertIn("5 jobs, 10 tasks completed", report["checks"][0]["detail"])


class BadInput(ModelJobsTest):
    def test_errors(self):
        job, free = {"calls": CALLS}, {"models": [{"name": "small", "first_token": "1s"}]}
        without_caller = scenario(job)
        del without_caller["agents"][1]["hierarchy_member"]["caller"]
        for document, message in (
                (without_caller, "the members of `member` have no model"),
                (scenario(job, member={"profiles": [{"first": 1, "model": "smal"}]}), "did you mean `small`"),
                (scenario({**job, "budget": 1}, provider=free), "`budget` needs prices"),
                (scenario({**job, "attempts": 101}), "expected at most 100"),
                (scenario({**job, "graph": [{"actual_work": "1Gf"}]}), "`actual_work` for a task with `calls`"),
                (scenario({"review": {"calls": {"input_tokens": 5}}}), "the calls have no `output_tokens`")):
            ran = self.expect(USAGE, self.conclave("validate", self.write("scenario.yaml", json.dumps(document))))
            self.assertIn(message, ran.stderr)

    def test_options_without_an_effect_are_reported(self):
        for job, message in (({"budget": 1}, "job.budget` has no effect"), ({}, "caller` has no effect"),
                             ({"calls": CALLS, "time_slice": "1s"}, "`time_slice` has no effect"),
                             ({"calls": CALLS, "graph": [{"work": "1Gf"}]}, "`work` has no effect")):
            self.assertIn(message, " ".join(self.report({**scenario(job), "checks": ["completion"]})["notes"]))


class PausedWorkers(ModelJobsTest):
    def test_the_wait_for_a_rate_limit_counts_again_after_a_pause(self):
        """The second call waits for a minute, of which only the pause is no excuse."""
        for until, failing in ("5050ms", []), ("50s", ["prediction"]):
            with self.subTest(until):
                self.report({"checks": ["prediction"], "agents": [
                    {"group": "provider", "stack": ["model_provider"],
                     "model_provider": {"models": [MODEL], "limits": {"requests": 1}, "retry_after": True}},
                    {"group": "member", "count": 2, "stack": ["hierarchy_member"],
                     "hierarchy_member": {"caller": {}, "heartbeat": "100ms", "timeout": "2min"}},
                    {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 2, "calls": CALLS}},
                     "workload": {"requests": 1}}],
                    "faults": [fault("pause", "member[1]", until=until, **{"from": "5s"})]}, failing)


if __name__ == "__main__":
    unittest.main()
