"""The user's order of work outranks a worker's preference for its role, which predictions take into account."""

import unittest

from allocation_support import AllocationTest, group, short_hierarchy
from sizes import in_both_sizes, sample

ROLES = [{"skill": "build"}, {"skill": "test"}]
SCHEDULERS = """
from conclave.hierarchy import Schedule, Scheduler, scheduler

@scheduler("edf")
class EarliestDeadline(Scheduler):
    def plan(self, problem):
        return Schedule(priorities=[1e6 - (problem.deadline or 1e6)] * len(problem.tasks))

@scheduler("as_listed")
class AsListed(Scheduler):
    def plan(self, problem):
        return Schedule(priorities=list(range(len(problem.tasks), 0, -1)))
"""


def batch(**counts):
    return {"graph": [{"work": "1Gf", "skill": skill} for skill, count in counts.items() for _ in range(count)]}


class OrderOfWork(AllocationTest):
    def outcome(self, document):
        self.write("schedulers.py", SCHEDULERS)
        return self.run_document({**document, "python": ["schedulers.py"]})["outcome"]["hierarchy"]

    @in_both_sizes
    def test_an_urgent_job_takes_no_longer_than_without_roles(self):
        def makespan_s(options):
            document = short_hierarchy(9, options, batch(build=200), {"requests": 1})
            document["agents"].append(group("urgent", 1, "job_owner", {"job": batch(test=16), "deadline": "60s"},
                                            workload={"requests": 1, "start": "3s"}))
            return self.outcome(document)["jobs"][1]["measured"]["makespan_ns"] / 1e9
        for number, order in enumerate(({"scheduler": "shortest_job"}, {"scheduler": "edf"}, {"job_order": "fair_share"})):
            for shape in sample(({}, {"span": 3}), 2, number):
                with self.subTest(order, shape=shape):
                    self.assertLess(makespan_s({**order, **shape, "roles": ROLES}), makespan_s({**order, **shape}) + 0.1)

    def test_a_schedulers_priorities_hold_within_a_job(self):
        outcome = self.outcome(short_hierarchy(9, {"scheduler": "as_listed", "roles": ROLES}, batch(test=16, build=48),
                                               {"requests": 1}))
        first = sorted(outcome["executions"], key=lambda execution: execution["started_ns"])[:16]
        self.assertEqual(set(range(16)), {execution["task"] for execution in first})

    def test_the_prediction_knows_that_scarce_workers_keep_their_role(self):
        for limit in ({"roles": [ROLES[0], {"skill": "test", "most": 2}]},
                      {"roles": ROLES, "profiles": [{"first": 0, "count": 7, "abilities": [90, 90, 0]}]}):
            for scheduler in "adaptive", "shortest_job", "as_listed":
                with self.subTest(scheduler, limit=limit):
                    self.outcome(short_hierarchy(9, {**limit, "scheduler": scheduler}, batch(build=60, test=20), {"requests": 1},
                                                 checks=[{"prediction": {"error": "10%"}}]))


if __name__ == "__main__":
    unittest.main()
