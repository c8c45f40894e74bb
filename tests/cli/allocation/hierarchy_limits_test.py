"""Sound hierarchies pass under load and during repairs, and dead ones fail soon."""

import itertools
import unittest

import yaml
from allocation_support import AllocationTest, group, latency_s, short_hierarchy, short_market
from sizes import in_both_sizes, sample
from support import CHECK_FAILED

ONE_JOB = {"requests": 1}


def stream(*faults, options=None, duration="8s", **job):
    return short_hierarchy(21, {"span": 4, **(options or {})}, {"tasks": 40, "layers": 2, "work": "100Mf", **job},
                           {"rate": "1/s", "duration": duration}, platform={"star": {"latency": "5ms"}}, faults=faults)


def check(report, name):
    return next(each for each in report["checks"] if each["name"] == name)


class SoundRuns(AllocationTest):
    LOSS = {"link": "loss", "probability": "60%", "from": "1s", "until": "6s"}
    DELAY = {"link": "slow", "by": "500ms", "agents": "member[42]", "at": "2s", "until": "8s"}

    def delayed_manager(self, **options):
        return short_hierarchy(43, {"span": 6, **options}, {"tasks": 40, "work": "1Gf"}, {"requests": 4, "every": "3s"},
                               faults=[self.DELAY])

    def test_an_escalated_incident_is_no_restart(self):
        for document in self.delayed_manager(), {**stream(self.LOSS), "seed": 2}:
            self.assertGreater(self.run_document(document)["outcome"]["hierarchy"]["escalations"], 1)

    def test_supervision_takes_the_limits_of_the_members_unless_it_has_its_own(self):
        crashes = [{"behaviour": "crash", "agents": f"member[{3 + each}]", "at": f"{each}s"} for each in (1, 2, 3)]
        spaced = short_hierarchy(9, {"restarts": 1, "period": "500ms"}, {"tasks": 40, "work": "1Gf"}, ONE_JOB, faults=crashes)
        for document, stricter in (self.delayed_manager(restarts=10), {"restarts": 3}), (spaced, {"period": "5s"}):
            with self.subTest(stricter):
                self.run_document(document)
                report = self.run_document({**document, "checks": [{"supervision": stricter}]}, code=CHECK_FAILED)
                self.assertIn("begins again", check(report, "supervision")["detail"])

    def test_a_dismissed_member_is_owed_no_place(self):
        fault = {"behaviour": "corrupt_bytes", "agents": "member[3..99]", "count": "10%"}
        report = self.run_document(short_hierarchy(100, {}, {"tasks": 100, "work": "500Mf"}, ONE_JOB, seed=12, faults=[fault]))
        self.assertIn("90 members in one tree", check(report, "tree")["detail"])  # of 91 honest ones

    def test_a_member_that_was_removed_for_its_silence_is_owed_one(self):
        document = stream({"link": "loss", "probability": "100%", "agents": "member[9]", "from": "1s"}, duration="2s")
        report = self.run_document({**document, "stop_at": "20s", "checks": [{"tree": {"outside": "5s"}}]}, code=CHECK_FAILED)
        self.assertIn("member[9] is live and has had no place", check(report, "tree")["detail"])

    def test_a_run_waits_for_the_repair_of_its_tree(self):
        document = stream({"behaviour": "crash", "agents": "member[leader]", "at": "2s"},
                          {"behaviour": "crash", "agents": "member[3..20]", "count": 2, "at": "4s"},
                          {"link": "loss", "probability": "10%"})
        self.run_document({**document, "network": {"transport": "tcp"}, "seed": 15})


class BusyRoot(AllocationTest):
    def run_busy(self, members, handling_ms, options, job, workload=ONE_JOB, **sections):
        document = short_hierarchy(members, options, job, workload, **sections)
        document["agents"][0]["handling"] = f"{handling_ms}ms"
        return self.run_document(document, "--out", "out")

    def assert_no_alarm(self, report):
        outcome = report["outcome"]["hierarchy"]
        self.assertEqual((0, 0, 1), (outcome["elections"], outcome["suspicions"], report["performance"]["completed_share"]))

    @in_both_sizes
    def test_it_keeps_its_office_for_all_sizes_spans_and_costs(self):
        shapes = [{}, {"span": 4}, {"span": 20}, {"structure": "flat"}, {"structure": "teams"}, {"window": 8}]
        for members, handling_ms, options in sample(itertools.product((100, 30, 200, 400), (5, 1, 0.2), shapes), 25):
            with self.subTest(members=members, handling_ms=handling_ms, options=options):
                report = self.run_busy(members, handling_ms, options, {"tasks": 5 * members, "work": "100Mf"})
                self.assert_no_alarm(report)
                # The root handles a profile and five results for each member, and registration takes twice its time.
                self.assertLess(latency_s(report), 1 + 2 * 7 * members * handling_ms / 1000)

    def test_the_results_of_many_small_jobs_count_together(self):
        self.assert_no_alarm(self.run_busy(60, 5, {}, {"tasks": 10, "work": "20Mf"}, {"requests": 30, "every": "1ms"}))

    def test_only_tasks_that_are_later_than_the_queue_are_copied(self):
        job = {"tasks": 750, "work": "20Mf"}
        for faults in [], [{"behaviour": "claim_and_idle", "agents": "member[140..143]"}]:
            report = self.run_busy(150, 5, {"structure": "deep"}, job, faults=faults)
            self.assert_no_alarm(report)
            self.assertLess(report["outcome"]["hierarchy"]["waste"]["repeated_executions"], job["tasks"] / 10)

    def test_the_results_that_are_sent_again_do_not_depose_one_root_after_another(self):
        for structure in "flat", "teams":
            report = self.run_busy(40, 2, {"structure": structure}, {"tasks": 600, "work": "500Mf"}, seed=2,
                                   faults=[{"behaviour": "crash", "agents": "member[0]", "at": "5s"}])
            outcome = report["outcome"]["hierarchy"]
            self.assertLessEqual(outcome["elections"], 6)  # two electors call for each of at most three roots
            self.assertLess(latency_s(report), 5 + 600 * 0.5 / 40)  # sooner than if the job began anew

    def test_the_lease_stays_short_if_the_workers_are_slower_than_the_root(self):
        self.run_busy(20, 1, {"structure": "teams"}, {"tasks": 400, "work": "100Mf"})
        members = yaml.safe_load((self.folder / "out/scenario.yaml").read_text())["agents"][0]
        self.assertEqual("400ms", members["hierarchy_member"]["lease"])


class FailedRuns(AllocationTest):
    COMMITTED = {"messages": ["award"], "consensus_client": {"replicas": "board"}}
    DEAD_BOARD = {"behaviour": "crash", "agents": "board[0..1]", "at": "2s"}

    def assert_ends_soon(self, document, name, factor=1.2):
        report = self.run_document(document, code=CHECK_FAILED)
        self.assertLess(report["stopped_at_ns"], factor * check(report, name)["values"]["deadline_ns"])

    def test_the_first_overdue_job_decides(self):
        crash = {"behaviour": "crash", "agents": "member[0..2]", "at": "3100ms"}
        for job in {}, {"variation": {"distribution": "lognormal"}}:
            with self.subTest(job):
                self.assert_ends_soon(stream(crash, duration="40s", work="350Mf", **job), "completion")

    def test_failed_sales_are_no_progress(self):
        for job in {}, {"variation": {"distribution": "lognormal"}}:
            document = short_hierarchy(3, {}, {"tasks": 2, "layers": 2, "work": "200Mf", **job}, {"requests": 3, "every": "3s"},
                                       faults=[self.DEAD_BOARD])
            document["agents"][0].update(stack=["committed", "auctioned", "hierarchy_member"], committed=self.COMMITTED,
                                         auctioned={"auctioneer": {"bidders": "contractor"}})
            document["agents"] += [group("contractor", 8, "bidder", stack=["committed", "bidder"], committed=self.COMMITTED),
                                   group("board", 4, "pbft")]
            with self.subTest(job):
                self.assert_ends_soon(document, "completion")

    def test_a_market_does_not_retry_for_long_after_its_board_has_failed(self):
        document = short_market(8, {}, {"requests": 3, "every": "3s"}, faults=[self.DEAD_BOARD])
        for each in document["agents"]:
            each.update(stack=["committed", *each["stack"]], committed=self.COMMITTED)
        document["agents"].append(group("board", 4, "pbft"))
        self.assert_ends_soon({**document, "checks": [{"progress": {"within": "60s"}}]}, "progress", factor=2.5)  # two bounds

    def test_a_late_system_that_still_serves_completes_its_work(self):
        document = short_hierarchy(3, {}, {"tasks": 2, "work": "1Gf"}, {"requests": 30, "every": "1ms"},
                                   checks=[{"completion": {"within": "2s"}}])
        self.assertEqual(1, self.run_document(document, code=CHECK_FAILED)["performance"]["completed_share"])


if __name__ == "__main__":
    unittest.main()
