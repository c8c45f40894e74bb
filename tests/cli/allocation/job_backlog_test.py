"""The repeated offers of an owner grow no faster than its backlog."""

import json
import unittest

from support import CliTest


class Backlog(CliTest):
    def offers(self, jobs, *faults):
        """Three workers need a second for each job."""
        report = self.run_json(self.write("a.yaml", json.dumps({"faults": list(faults), "agents": [
            {"group": "member", "count": 4, "stack": ["hierarchy_member"]},
            {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 1, "work": "1Gf"}},
             "workload": {"requests": jobs, "every": "10ms"}}]})), "--no-trace")
        self.assertEqual(jobs, report["work"]["jobs"]["completed"])
        return report["metrics"]["messages_by_kind"]["hierarchy_job"]

    def test_twice_the_jobs_take_far_less_than_four_times_the_offers(self):
        self.assertLess(self.offers(600), 3 * self.offers(300))

    def test_at_most_100_overdue_jobs_are_repeated_in_each_period(self):
        def repeated_jobs(jobs):
            """The owner reaches nobody, so it repeats as many jobs as it may. The result is for the tenth second."""
            self.run_json(self.write("a.yaml", json.dumps({
                "faults": [{"link": "partition", "agents": "owner", "until": "10s"}], "agents": [
                    {"group": "member", "count": 4, "stack": ["hierarchy_member"]},
                    {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 1, "work": "1Mf"}, "retry": "1s"},
                     "workload": {"requests": jobs, "every": "1ms"}}]})), "--trace", "--out", "out")
            events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines()[1:])
            return sum((each["event"], each["agent"], each["t"] // 10**9) == ("timer", 4, 9) for each in events)

        self.assertEqual([99, 100, 100, 100], [repeated_jobs(jobs) for jobs in (99, 100, 101, 250)])

    def test_jobs_whose_first_offers_are_lost_complete(self):
        self.offers(150, {"link": "partition", "agents": "owner", "until": "6s"})


if __name__ == "__main__":
    unittest.main()
