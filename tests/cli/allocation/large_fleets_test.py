"""No constant limits a hierarchy's jobs, and its figures hold for many workers and for members that cannot work."""

import unittest

from allocation_support import AllocationTest, group, latency_s, short_hierarchy
from support import CHECK_FAILED

ONE_JOB = {"requests": 1}


def jobs_of(report):
    return report["outcome"]["hierarchy"]["jobs"]


class LargeFleets(AllocationTest):
    def assert_predicted(self, document, error):
        jobs = jobs_of(self.run_document(document))
        for job in jobs:
            self.assertAlmostEqual(1, job["predicted"]["makespan"] / job["measured"]["makespan_ns"], delta=error)
        self.assertIn("all open work", jobs[-1]["predicted"]["assumes"])

    def test_more_than_a_thousand_jobs_run_at_once(self):
        document = short_hierarchy(21, {"structure": "flat", "heartbeat": "10s"}, {"tasks": 1, "work": "60Gf"},
                                   {"requests": 1200, "every": "10ms"}, platform={"star": {"cores": 64}})
        self.assertAlmostEqual(60, latency_s(self.run_document(document)), delta=0.1)

    def test_a_long_queue_keeps_its_order(self):
        document = short_hierarchy(11, {"heartbeat": "10s"}, {"tasks": 1, "work": "1Gf"}, {"requests": 1200, "every": "1ms"})
        for number, job in enumerate(jobs_of(self.run_document(document))):
            self.assertAlmostEqual(number // 10 + 1, job["latency_ns"] / 1e9 + number / 1000, delta=1.5)

    def test_job_limit_can_exceed_a_thousand(self):
        document = short_hierarchy(3, {"heartbeat": "10s", "job_limit": 1100}, {"tasks": 1, "work": "1Gf"},
                                   {"requests": 1200, "every": "100us"})
        self.assertEqual(100, self.run_document(document)["outcome"]["hierarchy"]["job_ends"]["refused"])

    def test_jobs_beside_others_are_predicted_in_a_large_group(self):
        """A forecast does not know which starting worker a waiting task will take, so it is coarser for a pool."""
        pool = {"elastic": {"start_up": "20s", "keep_alive": "60s"}}
        for options, error in ({}, 0.05), ({"scheduler": "backfill"}, 0.05), (pool, 0.1):
            with self.subTest(options):
                self.assert_predicted(short_hierarchy(200, {"heartbeat": "20s", **options}, {"tasks": 4, "work": "60Gf"},
                                                      {"requests": 40, "every": "2s"}), error)

    def test_a_job_behind_a_large_one_is_predicted_to_wait(self):
        document = short_hierarchy(200, {"heartbeat": "20s"}, {"tasks": 4000, "work": "10Gf"}, ONE_JOB)
        document["agents"].append(group("small", 1, "job_owner", {"job": {"tasks": 2, "work": "10Gf"}},
                                        workload={"requests": 1, "start": "15s"}))
        self.assert_predicted(document, 0.1)

    def test_a_large_group_predicts_the_wait_for_cores_memory_and_slices(self):
        for first, second in (({"work": "90Gf", "cores": 3}, {"cores": 4}), ({"work": "30Gf", "memory": "8GB"}, {"memory": "4GB"}),
                              ({"work": "120Gf", "cores": 4, "time_slice": "100ms"}, {"priority": 5})):
            with self.subTest(second):
                document = short_hierarchy(200, {"structure": "flat", "heartbeat": "20s", "memory": "8GB"},
                                           {"tasks": 199, **first}, ONE_JOB, platform={"star": {"cores": 4}})
                document["agents"].append(group("late", 1, "job_owner", {"job": {"tasks": 1, "work": "1Gf", **second}},
                                                workload={"requests": 1, "start": "10s"}))
                self.assert_predicted(document, 0.1)

    def test_backfilling_sees_the_whole_queue(self):
        document = short_hierarchy(2, {"scheduler": "backfill", "heartbeat": "10s"},
                                   {"tasks": 152, "work": "10Gf", "cores": 6}, ONE_JOB, platform={"star": {"cores": 10}})
        document["agents"].append(group("small", 1, "job_owner", {"job": {"tasks": 1, "work": "1Gf"}},
                                        workload={"requests": 1, "start": "1s"}))
        self.assertAlmostEqual(1, jobs_of(self.run_document(document))[1]["latency_ns"] / 1e9, delta=0.01)

    def test_each_crash_may_force_its_change(self):
        document = short_hierarchy(100, None, {"tasks": 100, "work": "3Gf"}, ONE_JOB, checks=["reorganisations"],
                                   faults=[{"behaviour": "crash", "agents": "member[10..99]", "count": 25, "at": "1s"}])
        self.assertGreater(self.run_document(document)["outcome"]["hierarchy"]["suspicions"], 20)

    def test_one_member_may_not_force_change_after_change(self):
        faults = [{"behaviour": "crash_recover", "agents": "member[4]", "at": f"{at}s", "lasts": "1500ms"} for at in (1, 4)]
        document = short_hierarchy(5, None, {"tasks": 40, "work": "1Gf"}, ONE_JOB, faults=faults,
                                   checks=[{"reorganisations": {"most": 3}}])
        self.assertIn("4 times within 10 s because of member[4]", str(self.run_document(document, code=CHECK_FAILED)["checks"]))

    def test_members_without_a_skill_are_no_vacancies(self):
        profiles = [{"first": 0, "abilities": [90, 0, 0]}, {"first": 1, "count": 2, "abilities": [50, 90, 0]},
                    {"first": 3, "count": 2, "abilities": [50, 0, 90]}, {"first": 5, "count": 4, "abilities": [10, 10, 10]}]
        options = {"structure": "flat", "roles": [{"skill": "build"}, {"skill": "review"}], "profiles": profiles}
        outcome = self.run_document(short_hierarchy(9, options, {"tasks": 8, "kinds": 2}, ONE_JOB))["outcome"]["hierarchy"]
        self.assertEqual((1, []), (outcome["assignment_efficiency"], outcome["unassigned_roles"]))

    def test_an_observer_does_not_change_the_busy_share(self):
        document = short_hierarchy(5, None, {"tasks": 20, "work": "1Gf"}, ONE_JOB, stop_at="30s")
        for each in document["agents"]:
            each["stack"] = ["witness", *each["stack"]]
        self.assertEqual(0.998, self.run_document(document)["outcome"]["hierarchy"]["load_distribution"]["busy_share"])


if __name__ == "__main__":
    unittest.main()
