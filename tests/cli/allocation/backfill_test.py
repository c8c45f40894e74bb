"""EASY backfilling for cores and memory: known answers, and random logs against a separate model."""

import collections
import json
import random
import unittest

from allocation_support import AllocationTest, group, latency_s, short_hierarchy
from sizes import count, in_both_sizes
from support import USAGE

Job = collections.namedtuple("Job", "arrival time estimate cores megabytes", defaults=[0])
START_S = 1  # by then the members have registered


def cluster(jobs, workers, cores, options=None, **sections):
    """Each job is one task of an owner of its own, because a log cannot give memory."""
    owners = [group(f"owner{number}", 1, "job_owner",
                    {"retry": "1h", "job": {"graph": [{"work": f"{round(job.estimate * job.cores * 1000)}Mf", "cores": job.cores,
                                                       "actual_work": f"{round(job.time * job.cores * 1000)}Mf",
                                                       "memory": f"{job.megabytes}MB"}]}},
                    workload={"requests": 1, "start": f"{round((START_S + job.arrival) * 1000)}ms"})
              for number, job in enumerate(Job(*each) for each in jobs)]
    members = group("member", workers + 1, "hierarchy_member", {"scheduler": "backfill", "heartbeat": "1s", **(options or {})})
    return {"platform": {"star": {"cores": cores, "latency": "1us"}}, "agents": [members, *owners], **sections}


def easy_starts(jobs, workers, cores, megabytes):
    starts, placed = {}, [[] for _ in range(workers)]

    def fits(wanted):
        return sum(job.cores for job in wanted) <= cores and sum(job.megabytes for job in wanted) <= megabytes

    def running(worker, now):
        return [job for job in placed[worker] if starts[job] + job.time > now]

    def expected(worker, now, at):
        return [job for job in running(worker, now) if starts[job] + job.estimate > at]

    def schedule(now):
        head = None
        for job in (each for each in jobs if each.arrival <= now and each not in starts):
            able = [worker for worker in range(workers) if fits([job, *running(worker, now)])]
            if head and now + job.estimate > head[0] and not fits([job, head[2], *expected(head[1], now, head[0])]):
                able = [worker for worker in able if worker != head[1]]
            if able:
                starts[job] = now
                placed[able[0]].append(job)
            elif not head:
                ends = [(max(now, starts[each] + each.estimate), worker)
                        for worker in range(workers) for each in running(worker, now)]
                head = min((at, worker, job) for at, worker in ends if fits([job, *expected(worker, now, at)]))

    now = -1
    while len(starts) < len(jobs):
        now = min(at for at in [job.arrival for job in jobs] + [at + job.time for job, at in starts.items()] if at > now)
        schedule(now)
    return [starts[job] for job in jobs]


class Backfill(AllocationTest):
    def assert_starts(self, expected, document):
        report = self.run_document(document)
        executions = sorted(report["outcome"]["hierarchy"]["executions"], key=lambda each: each["job"])
        for wanted, execution in zip(expected, executions, strict=True):
            self.assertAlmostEqual(wanted, execution["started_ns"] / 1e9 - START_S, delta=0.1)
        return report

    def test_a_short_job_fills_a_gap(self):
        report = self.assert_starts([0, 10, 2, 20], cluster([(0, 10, 10, 3), (1, 10, 10, 4), (2, 5, 5, 1), (3, 20, 20, 1)], 1, 4))
        self.assertIn("none is backfilled", report["outcome"]["hierarchy"]["jobs"][0]["predicted"]["assumes"])

    def test_spare_cores_are_used_up(self):
        self.assert_starts([0, 10, 2, 20], cluster([(0, 10, 10, 5), (1, 10, 10, 6), (2, 30, 30, 2), (3, 30, 30, 1)], 1, 8))

    def test_the_estimate_decides(self):
        self.assert_starts([0, 10, 20], cluster([(0, 10, 10, 3), (1, 10, 10, 4), (2, 5, 15, 1)], 1, 4))

    def test_an_early_end_does_not_undo_a_backfill(self):
        self.assert_starts([0, 22, 2], cluster([(0, 10, 40, 3), (1, 10, 10, 4), (2, 20, 20, 1)], 1, 4))

    def test_any_task_may_start_on_another_worker(self):
        jobs = [(0, 10, 10, 3), (1, 30, 30, 3), (2, 10, 10, 4), (3, 50, 50, 1), (4, 50, 50, 1)]
        self.assert_starts([0, 1, 10, 3, 20], cluster(jobs, 2, 4))

    def test_tasks_of_the_same_job_run_beside_those_that_wait_for_memory(self):
        graph = 4 * [{"work": "10Gf", "memory": "1GB"}] + 36 * [{"work": "10Gf"}]
        document = short_hierarchy(2, {"scheduler": "backfill", "memory": "1GB"}, {"graph": graph}, {"requests": 1},
                                   platform={"star": {"cores": 10}})
        self.assertAlmostEqual(40, latency_s(self.run_document(document)), delta=0.1)

    def test_a_job_that_waits_for_a_later_one_is_not_late(self):
        self.assert_starts([0, 10, 503, 3], cluster([(0, 10, 10, 5), (1, 10, 10, 6), (2, 1, 1, 8), (3, 500, 500, 2)], 1, 8))

    @in_both_sizes
    def test_random_logs_start_as_in_a_separate_model(self):
        for seed in range(count(5, 200)):
            draw, jobs, arrival = random.Random(seed), [], 0
            workers = draw.randint(1, 3)
            for _ in range(15):
                arrival, time = arrival + draw.randint(100, 8000 // workers) / 1000, draw.randint(1000, 20000) / 1000
                jobs.append(Job(arrival, time, round(time * draw.uniform(0.7, 3), 3), draw.randint(1, 8), draw.randint(0, 90)))
            with self.subTest(seed=seed):
                # A heartbeat begins a further pass, which matters once a task is beyond its estimate.
                self.assert_starts(easy_starts(jobs, workers, 8, 100),
                                   cluster(jobs, workers, 8, {"memory": "100MB", "heartbeat": "0s"}))

    def test_all_jobs_end_after_a_crash(self):
        jobs = [(0, 4, 4, 3), (0.5, 6, 6, 3), (1, 3, 3, 4), (1.5, 2, 2, 1), (2, 9, 9, 1), (2.5, 3, 3, 4)]
        for member in 0, 1:
            for fault in {"behaviour": "crash"}, {"behaviour": "crash_recover", "lasts": "3s"}:
                with self.subTest(member=member, fault=fault):
                    faults = [{**fault, "agents": f"member[{member}]", "at": "4s"}]
                    report = self.run_document(cluster(jobs, 3, 4, {"heartbeat": "100ms"}, faults=faults))
                    self.assertEqual(6, report["work"]["jobs"]["completed"])

    def test_it_needs_one_queue(self):
        for members, options, text in ((7, {"structure": "tree"}, "allows no managers"), (7, {"window": 2}, "`window: 1`"),
                                       (1, {}, "needs a worker")):
            with self.subTest(text):
                document = short_hierarchy(members, {"scheduler": "backfill", **options}, {"tasks": 1}, {"requests": 1})
                self.assertIn(text, self.expect(USAGE, self.conclave("run", self.write("a.yaml", json.dumps(document)))).stderr)


if __name__ == "__main__":
    unittest.main()
