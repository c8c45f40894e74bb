"""A hierarchy's estimates recover from passing faults, and its forecast follows its protocol."""

import resource
import unittest

from allocation_support import AllocationTest, short_hierarchy

STAR = {"star": {"latency": "10ms", "bandwidth": "1Gbps"}}
LOSS = {"link": "loss", "probability": "1%"}
ONE_JOB = {"requests": 1}


class EstimatesTest(AllocationTest):
    def outcome(self, document):
        return self.run_document(document)["outcome"]["hierarchy"]


class Speeds(EstimatesTest):
    def finished_tasks(self, faults, options=None):
        """How many tasks each of 8 workers finishes in the second half of 30 jobs."""
        outcome = self.outcome(short_hierarchy(9, options, {"tasks": 32}, {"requests": 30, "every": "1s"}, platform=STAR,
                                               faults=faults))
        late = [each["member"] for each in outcome["executions"] if each["end"] == "finished" and each["started_ns"] > 15e9]
        return [late.count(f"member[{rank}]") for rank in range(1, 9)]

    def test_lost_messages_retire_no_worker(self):
        self.assertGreater(min(self.finished_tasks([{"link": "loss", "probability": "3%"}])), 45)

    def test_a_worker_gets_its_share_again_after_a_delay(self):
        delay = {"behaviour": "slow", "agents": "member[8]", "by": "40ms", "from": "1s", "until": "3s"}
        # More orders at once would also delay its heartbeats, so that the root reorganises.
        self.assertGreater(min(self.finished_tasks([delay], {"window": 2})), 55)

    def test_a_worker_that_stays_slow_is_rarely_tried(self):
        slow = {"behaviour": "over_claim", "agents": "member[8]"}
        options = {"window": 2, "profiles": [{"first": 8, "count": 1, "abilities": [80, 4]}]}  # a trial is one window
        for faults in [slow], [slow, LOSS]:
            document = short_hierarchy(9, options, {"tasks": 32}, {"requests": 30, "every": "1s"}, platform=STAR, faults=faults)
            self.assertLess(sum(each["member"] == "member[8]" for each in self.outcome(document)["executions"]), 15)

    def test_a_worker_that_is_too_slow_for_any_task_does_not_multiply_the_cost_of_planning(self):
        def cpu_time_s(ability):
            options = {"roles": [{"skill": "a", "needs": 100, "least": 1}], "structure": "flat",
                       "profiles": [{"first": 0, "count": 200, "abilities": [100, 100]},
                                    {"first": 200, "abilities": [100, ability]}]}
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            self.outcome(short_hierarchy(201, options, {"tasks": 1400}, {"requests": 3, "every": "1s"}))
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before
        self.assertLess(cpu_time_s(2), 3 * cpu_time_s(100))


class Forecast(EstimatesTest):
    REGIONS = {"regions": {"names": ["a", "b"], "round_trips": [["2ms", "80ms"], ["80ms", "2ms"]]}}

    def assert_predicted(self, document):
        job = self.outcome(document)["jobs"][0]
        self.assertAlmostEqual(1, job["predicted"]["makespan"] / job["measured"]["makespan_ns"], delta=0.1)

    def test_leaders_below_different_managers_lend_no_tasks(self):
        self.assert_predicted(short_hierarchy(50, {"structure": "teams"}, {"tasks": 160, "layers": 2}, ONE_JOB,
                                              platform=self.REGIONS))

    def test_leaders_lend_no_tasks_without_rebalance(self):
        options = {"structure": "teams", "rebalance": False, "scheduler": "earliest_finish"}
        job = {"tasks": 40, "layers": 2, "work": "1Gf", "spread": "90%", "review": {}, "bytes": "20MB"}
        self.assert_predicted(short_hierarchy(10, options, job, ONE_JOB))

    def test_a_busy_root_handles_one_message_for_each_task(self):
        document = short_hierarchy(21, {"structure": "flat"}, {"tasks": 500}, ONE_JOB)
        document["agents"][0]["handling"] = "2ms"
        self.assert_predicted(document)


class Jobs(EstimatesTest):
    def test_each_job_names_its_owner(self):
        document = short_hierarchy(3, {}, {"tasks": 2}, ONE_JOB)
        document["agents"][1]["count"] = 2
        self.assertEqual(["owner[0]", "owner[1]"], [job["owner"] for job in self.outcome(document)["jobs"]])


if __name__ == "__main__":
    unittest.main()
