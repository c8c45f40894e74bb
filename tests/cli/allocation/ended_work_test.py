"""Work that nobody wants any more stops: contracts that end, recalled sales, and jobs that expire, are cancelled or refused."""

import json
import math
import unittest

from allocation_support import AllocationTest, auction, computing_s, group, hierarchy, latency_s, pipeline, scenario
from sizes import count, in_both_sizes
from support import CHECK_FAILED, work_counts

PROMPT = ("completion", {"job_stop": {"within": "100ms"}})
LONG_JOB = {"tasks": 60, "work": "30Gf"}
NONE_COMPLETES = {"checks": {"completion": "untested"}}  # otherwise a run fails if all its jobs expire
EXPONENTIAL = {"variation": {"distribution": "exponential"}}


class ContractsTest(AllocationTest):
    def assert_unpaid(self, seconds, report):
        outcome = report["outcome"]["auction"]
        self.assertAlmostEqual(seconds, outcome["waste"]["unpaid_ns"] / 1e9, delta=0.06)
        self.assertAlmostEqual(computing_s(report), outcome["busy_ns"] / 1e9, 3)

    def test_a_computation_ends_with_its_contract(self):
        options = {"mechanism": "first_price", "tasks": [{"operations": "100Gf"}]}
        self.assert_unpaid(15.1, self.run_document(auction(options, [{"cost": 10, "speed": "10Gf"}, {"cost": 20}])))

    def test_a_crash_leaves_only_the_time_before_it_unpaid(self):
        options = {"mechanism": "first_price", "tasks": [{"operations": "20Gf"}]}
        crash = {"behaviour": "crash", "agents": "bidder[0]", "at": "1s"}
        self.assert_unpaid(1, self.run_document(auction(options, [{"cost": 10}, {"cost": 20}], faults=[crash])))

    def test_a_result_is_sent_again_after_its_transfer_has_failed(self):
        options = {"mechanism": "first_price", "tasks": [{"operations": "5Gf", "result": "100MB"}]}
        for lasts, latest in (("10ms", 6.8), ("3s", 11)):
            cut = {"link": "partition", "between": ["auctioneer", "bidder"], "at": "5.5s", "lasts": lasts}
            report = self.run_document(auction(options, [{"cost": 10}, {"cost": 20}], faults=[cut]))
            self.assertLess(latency_s(report), latest)
            self.assertEqual(["finished"], [each["end"] for each in report["outcome"]["auction"]["executions"]])

    def test_a_recall_reaches_the_sale(self):
        pause = {"behaviour": "pause", "agents": "member[3]", "at": "2s", "lasts": "1s"}
        checks = ("completion", "auction_payments")
        report = self.run_document(pipeline({"tasks": 3, "work": "60Gf"}, faults=[pause], checks=checks))
        outcome = report["outcome"]["auction"]
        self.assertEqual((3, 270, 270), (outcome["done"], outcome["welfare"], outcome["optimum"]))
        self.assertEqual(1, report["work"]["auctioned_tasks"]["cancelled"])
        self.assertAlmostEqual(computing_s(report), outcome["busy_ns"] / 1e9, 3)

    def test_a_seller_that_restarts_does_not_pay_twice(self):
        restart = {"behaviour": "crash_recover", "agents": "member[1..4]", "at": "2s", "lasts": "100ms"}
        report = self.run_document(pipeline({"tasks": 1, "work": "20Gf"}, faults=[restart]))
        self.assertEqual((1, 1), (report["work"]["jobs"]["completed"], report["outcome"]["auction"]["done"]))
        self.assertLess(computing_s(report), 23)

    def test_an_agent_of_cbba_stops_a_task_that_it_releases(self):
        robots = group("robot", 3, "cbba", {"operations": "20Gf", "tasks": 2, "costs": [[1, 20], [2, 20], [20, 1]]},
                       workload={"requests": 1})
        cut = {"link": "partition", "between": ["robot[0]", "robot[1..2]"], "at": "0s", "until": "10s"}
        report = self.run_document(scenario([robots], [], faults=[cut], stop_at="100s"), code=CHECK_FAILED)  # both sides take it
        outcome = report["outcome"]["bundles"]
        self.assertAlmostEqual(computing_s(report), outcome["busy_ns"] / 1e9, 3)
        released = [each["busy_ns"] for each in outcome["executions"] if each["end"] == "recalled"]
        self.assertTrue(released and max(released) < 15e9, outcome["executions"])

    def test_the_calibration_follows_the_formula_of_the_reference(self):
        report = self.run_document(auction({"tasks": [{"operations": "1Mf"}]}, [{"cost": 10}], {"requests": 2, "every": "5s"}))
        strength, prior, memory = 2, 0.9, 0.95
        self.assertAlmostEqual((strength * prior + 1 + memory) / (strength + 1 + memory),
                               report["outcome"]["auction"]["auctions"][1]["bids"][0]["assessment"]["quality_calibration"], 5)

    def test_a_cost_with_many_decimals_is_rounded(self):
        values = [self.run_document(scenario([group("robot", 2, "cbba", {"tasks": 2, "costs": [[cost, 20], [30, 8]]})], []))
                  for cost in (5.6899999999999995, 5.69)]
        self.assertEqual(values[0]["fingerprint"], values[1]["fingerprint"])


class JobsTest(AllocationTest):
    def test_an_expired_job_stops_in_every_structure(self):
        for structure in ("flat", "deep", "teams", "hybrid"):
            with self.subTest(structure):
                document = hierarchy(16, LONG_JOB, {"structure": structure}, {"deadline": "2s"}, checks=PROMPT)
                report = self.run_document({**document, "expect": NONE_COMPLETES}, "--strict")
                kinds = {check["name"]: check["kind"] for check in report["checks"]}
                self.assertEqual(("vacuous", "holds"), (kinds["completion"], kinds["job_stop"]))
                self.assertEqual(work_counts(offered=1, expired=1),
                                 report["work"]["jobs"])
                self.assertEqual(60, report["work"]["job_tasks"]["expired"])
                self.assertLess(max(host["computing_ns"] for host in report["metrics"]["hosts"]), 2e9)

    def test_a_cancelled_job_withdraws_its_sales_at_every_stage(self):
        for after in ("70ms", "90ms", "2s"):
            for sale in ({}, {"mechanism": "first_price", "close_early": False}):
                with self.subTest(after=after, sale=sale):
                    report = self.run_document(pipeline(LONG_JOB, 2, sale, owner={"cancel_after": after},
                                                        workload={"requests": 2, "every": "5s"}, checks=PROMPT))
                    tasks = report["work"]["auctioned_tasks"]
                    self.assertEqual((2, 0, 0), (report["work"]["jobs"]["cancelled"], tasks["open"], tasks["completed"]))
                    self.assertGreater(tasks["cancelled"], 0)
                    self.assertLess(computing_s(report), 8)

    def test_a_stop_survives_loss_and_a_change_of_root(self):
        faults = [{"link": "loss", "kinds": ["hierarchy_cancel", "hierarchy_recall"], "from": "0s", "until": "3s"},
                  {"behaviour": "crash", "agents": "member[0]", "at": "1.9s"}]
        for fault in faults:
            with self.subTest(fault):
                report = self.run_document(hierarchy(10, LONG_JOB, {"structure": "teams"}, {"deadline": "2s"}, faults=[fault],
                                                     checks=("completion", "job_stop"), expect=NONE_COMPLETES))
                self.assertLess(max(host["computing_ns"] for host in report["metrics"]["hosts"]), 5e9)

    def test_the_checker_fails_if_recalls_never_arrive(self):
        loss = {"link": "loss", "kinds": ["hierarchy_recall"]}
        document = hierarchy(4, LONG_JOB, owner={"deadline": "2s"}, faults=[loss], checks=["job_stop"], heal_at="0s")
        report = self.run_document(document, code=CHECK_FAILED)
        self.assertIn("although that job was stopped at 2.0", report["checks"][0]["detail"])

    def test_a_run_that_ends_before_the_bound_does_not_pass_tasks_that_still_run(self):
        loss = {"link": "loss", "kinds": ["hierarchy_recall"], "from": "5s"}
        keys = {"owner": {"deadline": "2s"}, "faults": [loss], "checks": [{"job_stop": {"within": "10s"}}],
                "promised_checks": False, "stop_after_work": "5s"}
        alone = self.run_document(hierarchy(4, LONG_JOB, workload={"requests": 1, "start": "5s"}, **keys), code=CHECK_FAILED)
        self.assertEqual("vacuous", alone["checks"][0]["kind"])
        second = self.run_document(hierarchy(4, LONG_JOB, workload={"requests": 2, "every": "5s"}, **keys))
        self.assertEqual(1, second["checks"][0]["judged"])
        self.assertRegex(" ".join(second["warnings"]), "tasks of 1 stopped job still ran at the end, and had until 17.0")

    def test_the_bound_starts_again_when_a_stop_can_reach_the_worker(self):
        def document(make, agents, *faults):
            outage = {"behaviour": "crash_recover", "agents": agents, "at": "1s", "lasts": "20s"}
            return make({"tasks": 8, "work": "60Gf"}, owner={"deadline": "2s"}, faults=[outage, *faults],
                        checks=[{"job_stop": {"within": "10s"}}], stop_at="40s", stop_early=False, promised_checks=False)

        def flat(job, **settings):
            return hierarchy(5, job, **settings)

        self.run_document(document(flat, "member[0..1]"), "--strict")
        self.run_document(document(pipeline, "member[3..4]"))
        forgotten = self.run_document(document(pipeline, "member[3..4]"), "--set=faults[0].state=lost", code=CHECK_FAILED)
        self.assertEqual("vacuous", forgotten["checks"][0]["state"])  # the only job is excused
        lost = {"link": "loss", "kinds": ["hierarchy_recall", "hierarchy_cancel"]}
        self.run_document(document(flat, "member[0..1]", lost), code=CHECK_FAILED)
        self.run_document(document(flat, "member[1]", {**lost, "until": "15s"}), "--set=heal_at=0s", code=CHECK_FAILED)

    def test_a_job_that_a_crashed_owner_never_submits_misses_its_deadline(self):
        outage = {"behaviour": "crash_recover", "agents": "owner", "at": "2.5s", "lasts": "4s"}
        report = self.run_document(hierarchy(2, {"tasks": 1, "work": "1Mf"}, owner={"deadline": "1h"}, faults=[outage],
                                             workload={"requests": 10, "every": "1s"}, stop_after_work="1s"))
        outcome = report["outcome"]["hierarchy"]
        self.assertEqual((4, 0.6), (outcome["job_ends"]["failed"], outcome["deadlines"]["met_share"]))

    def test_the_summary_tells_the_work_for_stopped_jobs_from_repetitions(self):
        document = hierarchy(5, LONG_JOB, owner={"deadline": "2s"})
        text = " ".join(self.conclave("run", self.write("a.yaml", json.dumps(document))).stdout.split())
        self.assertRegex(text, r"waste: 4 executions for stopped jobs \(7\.\d+ s\)")

    def test_a_deadline_begins_at_the_offer(self):
        pause = {"behaviour": "pause", "agents": "owner", "at": "500ms", "until": "2500ms"}
        for expire in (False, True):
            document = hierarchy(2, {"tasks": 1, "work": "1Gf"}, owner={"deadline": "2s", "expire": expire}, faults=[pause],
                                 workload={"requests": 2, "start": "1s", "every": "5s"})
            outcome = self.run_document(document)["outcome"]["hierarchy"]
            self.assertEqual((0.5, 2 - expire), (outcome["deadlines"]["met_share"], outcome["job_ends"]["completed"]))

    def test_a_task_is_due_from_its_offer(self):
        for until, completed in (("2s", 2), ("4500ms", 1), ("8s", 1)):
            document = auction({"tasks": [{"operations": "1Gf", "due": "4s"}]}, [{}], {"requests": 2, "start": "1s", "every": "9s"},
                               faults=[{"behaviour": "pause", "agents": "auctioneer", "at": "500ms", "until": until}])
            work = self.run_document(document)["work"]["auctioned_tasks"]
            self.assertEqual((completed, 2 - completed), (work["completed"], work["failed"]))

    def test_a_deadline_without_expiry_only_counts(self):
        stream = {"requests": 10, "every": "500ms", "start": "1s"}
        outcomes = [self.run_document(hierarchy(2, {"tasks": 1, "work": "1Gf"}, owner={"deadline": "2.2s", "expire": expire},
                                                workload=stream))["outcome"]["hierarchy"] for expire in (False, True)]
        self.assertEqual([10, 3], [outcome["job_ends"]["completed"] for outcome in outcomes])
        self.assertEqual([0.3, 0.3], [outcome["deadlines"]["met_share"] for outcome in outcomes])

    def test_a_share_of_the_jobs_is_cancelled(self):
        report = self.run_document(hierarchy(2, {"tasks": 1, "work": "50Mf"}, owner={"cancel_after": "10ms", "cancel_share": "25%"},
                                             workload={"requests": 200, "every": "100ms", "start": "1s"}, checks=PROMPT))
        jobs = report["work"]["jobs"]
        self.assertEqual(200, jobs["completed"] + jobs["cancelled"])
        self.assertAlmostEqual(50, jobs["cancelled"], delta=20)

    def refused_share(self, workers, limit, load, job):
        """For Poisson arrivals that offer `load` Erlangs, and a mean service time of 10 s."""
        options = {"structure": "flat", "job_limit": limit, "speculate": False, "heartbeat": "0s", "electors": 1, "window": 1}
        workload = {"requests": count(2000, 20000), "every": f"{10 / load}s", "arrivals": "poisson"}
        document = hierarchy(workers + 1, {"tasks": 1, "work": "10Gf", **job}, options, {"electors": 1, "retry": "1h"}, workload,
                             checks=["completion"], stop_at="100h")
        report = self.run_document(document, "--strict")
        jobs = report["work"]["jobs"]
        self.assertEqual(jobs["offered"], jobs["completed"] + jobs["refused"])
        return jobs["refused"] / jobs["offered"]

    @in_both_sizes
    def test_a_limit_without_a_queue_gives_erlang_b(self):
        terms = [4**busy / math.factorial(busy) for busy in range(5)]
        self.assertAlmostEqual(terms[-1] / sum(terms), self.refused_share(4, 4, 4, {}), delta=count(0.035, 0.012))

    @in_both_sizes
    def test_a_limit_with_one_worker_gives_the_loss_of_m_m_1_k(self):
        terms = [1.25**jobs for jobs in range(4)]
        self.assertAlmostEqual(terms[-1] / sum(terms), self.refused_share(1, 3, 1.25, EXPONENTIAL), delta=count(0.045, 0.015))


if __name__ == "__main__":
    unittest.main()
