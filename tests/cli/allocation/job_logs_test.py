"""Replayed job logs: their formats, and their waits against an independent scheduler."""

import gzip
import json
import random
import statistics
import unittest

from support import OK, USAGE, CliTest

# Submit time, run time, cores and estimate.
JOBS = [(0, 3, 2, 60), (10, 5, 1, 5), (20, 2, 4, 1)]


def swf(jobs, status=1):
    return "; Version: 2.2\n" + "".join(f"{i:4} {at} -1 {time} {cores} -1 -1 1 {estimate} -1 {status} {i % 2} 1 -1 1 -1 -1 -1\n"
                                        for i, (at, time, cores, estimate) in enumerate(jobs))


def first_come_waits(jobs, cores):
    """Each job starts in its turn, as soon as enough cores are free."""
    free, waits, start = [0.0] * cores, [], 0
    for at, time, width, _ in jobs:
        start = max(start, at, free[width - 1])
        free = sorted(free[width:] + [start + time] * width)
        waits.append(start - at)
    return waits


class JobLogs(CliTest):
    def scenario(self, log, workers=1, cores=4, owners=1, member=None, workload=None, **replay):
        self.write("log", log)
        options = {"heartbeat": "0s", "electors": 1, "structure": "flat", "all_cores": True, **(member or {})}
        return self.write("s.yaml", json.dumps({
            "seed": 1, "platform": {"star": {"hosts": workers + 1 + owners, "cores": cores}}, "stop_at": "10h",
            "crypto": {"signatures": "modelled"},
            "agents": [{"group": "member", "count": workers + 1, "stack": ["hierarchy_member"], "hierarchy_member": options},
                       {"group": "owner", "count": owners, "stack": ["job_owner"],
                        "workload": {"start": "1s", "replay": {"file": "log", **replay}, **(workload or {})}}]}))

    def replay(self, log, **keys):
        self.results = self.run_json(self.scenario(log, **keys), "--no-trace", "--tables", "--out", "out")
        return self.results["outcome"]["hierarchy"]["jobs"]

    def latencies(self, log, **keys):
        return [round(job["latency_ns"] / 1e9, 1) for job in self.replay(log, **keys)]

    def test_the_mean_wait_is_that_of_a_first_come_scheduler(self):
        """Single cores on four workers, and up to eight cores on one. Estimates are up to three times too long."""
        for workers, cores, gap in ((4, 1, 3), (1, 8, 8)):
            draws, jobs, at = random.Random(1), [], 0
            for _ in range(150):
                at, time = at + draws.expovariate(1 / gap), draws.uniform(1, 19)
                jobs.append((round(at, 2), round(time, 2), draws.randint(1, cores), round(time * draws.uniform(1, 3), 2)))
            found = self.replay(swf(jobs), workers=workers, cores=cores, member={"window": 1, "speculate": False})
            waits = [job["latency_ns"] / 1e9 - row[1] for job, row in zip(found, jobs, strict=True)]
            expected = statistics.mean(first_come_waits(jobs, workers * cores))
            with self.subTest(workers=workers):
                self.assertGreater(expected, 2)
                self.assertAlmostEqual(expected, statistics.mean(waits), delta=0.01 * expected)

    def test_all_formats_mean_the_same(self):
        self.assertEqual([3, 5, 2], self.latencies(swf(JOBS)))
        self.assertAlmostEqual(60, self.results["outcome"]["hierarchy"]["jobs"][0]["predicted"]["makespan"] / 1e9, delta=0.1)
        expected = self.results["fingerprint"]
        self.assertEqual(expected, self.run_json("out/scenario.yaml", "--no-trace")["fingerprint"])
        slurm = "JobID|Submit|Elapsed|NCPUS|Timelimit\n" + "".join(
            f"{at}{step}|2024-03-04T10:00:{at:02}|00:00:{time:02}|{cores}|0-00:{limit // 60:02}:{limit % 60:02}\n"
            for at, time, cores, limit in JOBS for step in ("", ".batch"))
        for log, keys in ((gzip.compress(swf(JOBS).encode()), {}), (slurm, {"jobs": True}),
                          (swf([(0, 3, 2, 60), (20, 2, 4, 1), (10, 5, -1, 5), (5, 0, 1, 9)]) + swf(JOBS, status=2), {}),
                          (swf([*JOBS, (20_000_000, 1, 1, 1)]), {"workload": {"requests": 3}}),
                          (json.dumps([dict(zip(("arrival", "took", "cores", "estimate"), job)) for job in JOBS]),
                           {"jobs": {"run_time": "took"}, "time_unit": "1s"})):
            with self.subTest(log):
                self.replay(log, **keys)
                self.assertEqual(expected, self.results["fingerprint"])

    def test_options_select_and_scale_the_jobs(self):
        self.assertEqual([3, 2], self.latencies(swf(JOBS), where={"user": 0}))
        self.assertEqual([3, 2, 5], self.latencies(swf(JOBS), owners=2))
        self.assertEqual([1.5, 2.5, 1], self.latencies(swf(JOBS), jobs={"core_speed": "500Mf", "estimate": "none"}))
        self.assertEqual([0] * 3, [round(each) for each in self.latencies(swf(JOBS), jobs=False)])

    def test_tasks_that_are_wider_than_a_worker_are_divided(self):
        log = "submit_s,run_time_s,cores,tasks\n0,3,7,2\n50000,1,9,1\n"
        self.assertEqual([6], self.latencies(log, workers=2, jobs=True))
        self.assertEqual(4, self.results["work"]["job_tasks"]["completed"])
        self.assertIn("wider tasks are divided", "".join(self.results["notes"]))
        self.assertIn("after `stop_at` are not offered: 1 of 2", "".join(self.results["notes"]))
        crashed = self.run_json("s.yaml", "--set", "faults=[{ behaviour: crash, agents: owner, at: 1ms }]", "--set", "stop_at=20h")
        self.assertEqual(4 + 3, crashed["work"]["job_tasks"]["offered"])

    def test_bad_logs(self):
        for log, message in ((swf(JOBS) + "4 30 1\n", "line 5, column 3: the line does not have the 18 fields"),
                             (swf([(0, -1, 1, 1)]), "no job has a run time"), (swf([(0, 1, 1.5, 1)]), "whole number of cores"),
                             (swf([(0, 900_000, 4, 1)]), "core_speed"), (swf([(0, 1, 900_000, 1)]), "225000 tasks"),
                             ("submit_s,took\n0,1\n", "`jobs: { run_time: TITLE }`")):
            with self.subTest(log):
                self.assertIn(message, self.expect(USAGE, self.conclave("validate", self.scenario(log, jobs=True))).stderr)
        self.assertIn("`jobs: true`", self.expect(OK, self.conclave("validate", self.scenario("time_s,run_time_s\n0,1\n"))).stderr)


if __name__ == "__main__":
    unittest.main()
