"""A hierarchy predicts and staffs a job by the routes that its work crosses, and by the tasks that it will add."""

import json
import unittest

from allocation_support import AllocationTest, group, short_hierarchy
from support import OK

ONE_JOB = {"requests": 1}
FEWEST = {"staffing": "fewest"}
REGIONS = {"regions": {"names": ["a", "b", "c"],
                       "round_trips": [["2ms", "200ms", "120ms"], ["200ms", "2ms", "240ms"], ["120ms", "240ms", "2ms"]]}}
CHAIN = {"tasks": 30, "layers": 30, "work": "50Mf"}
SIXTY = {"tasks": 60, "work": "1Gf"}


def owned(document, **options):
    document["agents"][1]["job_owner"].update(options)
    return document


def with_calls(members, options, job, **owner):
    document = owned(short_hierarchy(members, {"caller": {"model": "small"}, **options}, job, ONE_JOB), **owner)
    models = [{"name": "small", "first_token": "300ms", "per_token": "5ms"}]
    document["agents"].append(group("provider", 1, "model_provider", {"models": models}))
    return document


class PredictionTest(AllocationTest):
    def outcome(self, document):
        return self.run_document(document)["outcome"]["hierarchy"]

    def assert_predicted(self, seconds, outcome):
        job = outcome["jobs"][0]
        self.assertAlmostEqual(1, job["measured"]["makespan_ns"] / 1e9 / seconds, delta=0.06)
        self.assertAlmostEqual(1, job["predicted"]["makespan"] / 1e9 / seconds, delta=0.06)
        self.assertNotIn("assumes", job["predicted"])


class Routes(PredictionTest):
    def test_a_result_needs_its_time_on_the_link_of_its_worker(self):
        hosts = "".join(f'<host id="h{i}" speed="1Gf"/><link id="l{i}" bandwidth="{rate}" latency="500us" '
                        f'sharing_policy="SPLITDUPLEX"/><host_link id="h{i}" up="l{i}_UP" down="l{i}_DOWN"/>'
                        for i, rate in enumerate(["1Gbps", "100Mbps", "100Mbps", "1Gbps"]))
        self.write("links.xml", '<?xml version="1.0"?>\n<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
                                f'<platform version="4.1"><zone id="site" routing="Cluster">{hosts}</zone></platform>\n')
        job = {"tasks": 1, "work": "5Gf", "bytes": "1GB"}
        self.assert_predicted(85, self.outcome(short_hierarchy(3, {}, job, ONE_JOB, platform={"file": "links.xml"})))

    def test_a_hop_within_a_region_takes_that_latency(self):
        outcome = self.outcome(short_hierarchy(13, {}, CHAIN, ONE_JOB, platform=REGIONS))
        self.assert_predicted(1.62, outcome)
        self.assertEqual("", outcome["structure"]["quicker"])

    def test_the_summary_calls_a_faster_structure_a_prediction(self):
        document = short_hierarchy(13, {"structure": "deep"}, {"tasks": 60, "work": "10Mf"}, ONE_JOB, platform=REGIONS)
        summary = self.conclave("run", self.write("s.yaml", json.dumps(document)), "--verbose").stdout
        self.assertIn("the root predicts a faster structure for the first job (", " ".join(summary.split()))

    def test_the_best_structure_is_the_fastest_across_regions(self):
        self.assert_predicted(1.62, self.outcome(short_hierarchy(13, {"structure": "best"}, CHAIN, ONE_JOB, platform=REGIONS)))

    def test_the_root_receives_at_its_download_rate(self):
        document = short_hierarchy(21, FEWEST, {"tasks": 36, "work": "2Gf", "bytes": "10MB"}, ONE_JOB,
                                   platform={"star": {"upload": "20Mbps", "download": "200Mbps"}})
        outcome = self.outcome(owned(document, deadline="30s"))
        self.assertEqual((7, 1), (outcome["staffing"]["members_most"], outcome["deadlines"]["met"]))

    def test_a_transfer_between_regions_is_limited_by_the_link_between_them(self):
        platform = {"regions": {"names": ["a", "b"], "round_trips": [["2ms", "40ms"], ["40ms", "2ms"]], "core_bandwidth": "80Mbps"}}
        job = {"tasks": 1, "work": "1Gf", "bytes": "100MB"}
        self.assert_predicted(11, self.outcome(short_hierarchy(2, {}, job, ONE_JOB, platform=platform)))


class LaterTasks(PredictionTest):
    def test_reviews_wait_for_the_only_reviewer(self):
        profiles = [{"first": 0, "abilities": [90, 0, 0]}, {"first": 1, "count": 3, "abilities": [0, 90, 0]},
                    {"first": 4, "abilities": [0, 0, 90]}]
        options = {"roles": [{"skill": "write"}, {"skill": "review"}], "profiles": profiles}
        job = {"tasks": 12, "work": "1Gf", "review": {"skill": "review", "work": "1Gf"}}
        self.assert_predicted(13, self.outcome(short_hierarchy(5, options, job, ONE_JOB)))

    def test_a_successor_waits_for_further_attempts(self):
        job = {"tasks": 2, "layers": 2, "work": "1Gf", "fails": "60%", "attempts": 30}
        outcome = self.outcome(short_hierarchy(5, {}, job, ONE_JOB, seed=3))
        self.assert_predicted(2 + outcome["changes"]["failed_attempts"], outcome)

    def test_the_staff_suffices_for_created_tasks(self):
        job = {"graph": [{"work": "2Gf", "creates": [{"type": "part", "count": 8}]}, {"work": "2Gf", "after": [0]}],
               "types": [{"name": "part", "work": "2Gf"}]}
        outcome = self.outcome(owned(short_hierarchy(21, FEWEST, job, ONE_JOB), deadline="7s"))
        self.assert_predicted(6, outcome)
        self.assertEqual(9, outcome["staffing"]["members_most"])
        self.assertAlmostEqual(6, outcome["staffing"]["predicted_ns"] / 1e9, delta=0.1)

    def test_attempts_that_only_failed_calls_would_need_hire_nobody(self):
        for attempts in 1, 8:
            with self.subTest(attempts):
                job = {"tasks": 24, "attempts": attempts, "calls": {"turns": 2, "input_tokens": 1500, "output_tokens": 200}}
                outcome = self.outcome(with_calls(21, {"structure": "flat", **FEWEST}, job, deadline="14s"))
                self.assertEqual((6, 1), (outcome["staffing"]["members_most"], outcome["deadlines"]["met"]))

    def test_calls_of_varying_length_count_with_their_mean(self):
        job = {"tasks": 10, "calls": {"input_tokens": 10, "output_tokens": {"mean": 200}}}
        for seed in 1, 2, 3:
            with self.subTest(seed):
                predicted = self.outcome(with_calls(1, {}, job) | {"seed": seed})["jobs"][0]["predicted"]
                self.assertAlmostEqual(13, predicted["makespan"] / 1e9, delta=1.5)

    def test_a_job_waits_for_the_later_tasks_of_an_earlier_one(self):
        job = {"graph": [{"work": "100Mf", "creates": [{"type": "part", "count": 8}]}], "types": [{"name": "part", "work": "1Gf"}]}
        second = self.outcome(short_hierarchy(3, {}, job, {"requests": 2, "every": "10ms"}))["jobs"][1]
        self.assertAlmostEqual(1, second["predicted"]["makespan"] / second["measured"]["makespan_ns"], delta=0.06)


class Misses(PredictionTest):
    def marks(self, document):
        """The summary's mark, and whether the results have one."""
        summary = self.expect(OK, self.conclave("run", self.write("a.yaml", json.dumps(document)), "--no-trace")).stdout
        mark = " ".join(summary.split()).split(" predicted")[1].split(")")[0].strip()
        return mark, "assumes" in self.outcome(document)["jobs"][0]["predicted"]

    def test_wrong_estimates_are_named_only_if_they_matter(self):
        for actual, expected in ("1300Mf", ("for exact estimates", True)), ("1100Mf", ("", False)):
            with self.subTest(actual):
                job = {"graph": [{"work": "1Gf", "actual_work": actual}]}
                self.assertEqual(expected, self.marks(short_hierarchy(2, {}, job, ONE_JOB)))

    def test_nothing_is_named_if_a_fault_may_explain_the_miss(self):
        job = {"graph": [{"work": "1Gf", "actual_work": "1300Mf"}]}
        faults = [{"behaviour": "crash", "agents": "member[3]", "at": "500ms"}]
        self.assertEqual(("", False), self.marks(short_hierarchy(4, {}, job, ONE_JOB, faults=faults)))

    def test_calls_that_vary_are_named(self):
        job = {"tasks": 12, "calls": {"input_tokens": 10, "output_tokens": {"mean": 2000}}}
        self.assertEqual(("for average calls", True), self.marks(with_calls(13, {}, job)))

    def test_a_miss_without_a_known_cause_names_what_every_forecast_assumes(self):
        self.write("half.txt", "0 0.5\n")
        hosts = '<host id="h0" speed="1Gf" speed_file="half.txt"/><host id="h1" speed="1Gf"/>'
        self.write("slow.xml", '<?xml version="1.0"?>\n<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
                               f'<platform version="4.1"><zone id="site" routing="Full">{hosts}'
                               '<link id="l" bandwidth="1Gbps" latency="500us"/>'
                               '<route src="h0" dst="h1"><link_ctn id="l"/></route></zone></platform>\n')
        document = short_hierarchy(1, {}, {"tasks": 1, "work": "1Gf"}, ONE_JOB, platform={"file": "slow.xml"})
        self.assertEqual(("for one placement at nominal speeds", True), self.marks(document))

    def test_a_failed_task_is_named(self):
        job = {"graph": [{"work": "1Gf", "fails": "100%", "attempts": 1}, {"work": "1Gf", "after": [0]}, {"work": "1Mf"}]}
        self.assertEqual(("without failed tasks", True), self.marks(short_hierarchy(2, {}, job, ONE_JOB)))


class HopelessDeadlines(PredictionTest):
    def test_a_job_that_a_crash_has_doomed_hires_nobody(self):
        faults = [{"behaviour": "crash", "agents": "member[4]", "at": "9.6s"}]
        document = short_hierarchy(30, FEWEST, SIXTY, {"requests": 3, "every": "20s"}, faults=faults)
        outcome = self.outcome(owned(document, deadline="10.5s"))
        self.assertEqual((7, 2), (outcome["staffing"]["members_most"], outcome["deadlines"]["met"]))

    def test_a_hopeless_job_of_another_owner_hires_nobody(self):
        document = owned(short_hierarchy(30, FEWEST, SIXTY, ONE_JOB), deadline="12s")
        other = {"job": {"tasks": 1, "work": "1Gf"}, "deadline": "500ms"}
        document["agents"].append(group("other", 1, "job_owner", other, workload={"requests": 1, "start": "2s"}))
        outcome = self.outcome(document)
        self.assertEqual((7, 1), (outcome["staffing"]["members_most"], outcome["deadlines"]["met"]))

    def test_a_hopeless_first_job_gets_only_the_members_that_make_it_faster(self):
        document = short_hierarchy(30, FEWEST, {"tasks": 4, "work": "1Gf"}, ONE_JOB)
        staffing = self.outcome(owned(document, deadline="500ms", expire=False))["staffing"]
        self.assertEqual((5, 1), (staffing["members_most"], staffing["unmet_choices"]))

    def test_hopeless_jobs_that_pile_up_get_more_members(self):
        document = short_hierarchy(30, FEWEST, {"tasks": 4, "work": "1Gf"}, {"requests": 20, "every": "400ms"})
        outcome = self.outcome(owned(document, deadline="500ms", expire=False))
        self.assertLess(outcome["jobs"][-1]["latency_ns"], 2e9)


class Electors(PredictionTest):
    def test_they_are_the_last_spares_if_tasks_may_crash_their_workers(self):
        for options, ranks in ({"worker_loss_limit": 3}, (0, 3, 4)), ({}, (0, 1, 2)):
            with self.subTest(options):
                document = short_hierarchy(9, {**FEWEST, **options}, {"tasks": 4, "work": "1Gf"}, ONE_JOB)
                assignments = self.outcome(owned(document, deadline="2.5s"))["assignments"]
                self.assertEqual({f"member[{rank}]" for rank in ranks}, {each["agent"] for each in assignments})

    def test_they_survive_a_poisonous_task(self):
        poison = {"behaviour": "crash", "agents": "member",
                  "after": {"kinds": ["task_started"], "when": {"fields": {"task": 0}}, "wait": "100ms"}}
        document = short_hierarchy(12, {**FEWEST, "worker_loss_limit": 3}, {"tasks": 16, "work": "1Gf"}, ONE_JOB, faults=[poison])
        job = self.outcome(owned(document, deadline="9s", expire=False))["jobs"][0]
        self.assertEqual((1, 15), (job["failed"], job["completed"]))

    def test_a_root_that_could_meet_the_deadline_alone_hires_a_worker(self):
        poison = {"behaviour": "crash", "agents": "member", "after": {"kinds": ["task_started"], "wait": "300ms"}}
        options = {**FEWEST, "worker_loss_limit": 2, "on_failure": "stop_job"}
        document = short_hierarchy(12, options, {"tasks": 1, "work": "2Gf"}, ONE_JOB, faults=[poison])
        outcome = self.outcome(owned(document, deadline="10s"))
        self.assertEqual(["member[3]", "member[4]"], [each["member"] for each in outcome["executions"]])
        self.assertEqual(1, outcome["jobs"][0]["failed"])


if __name__ == "__main__":
    unittest.main()
