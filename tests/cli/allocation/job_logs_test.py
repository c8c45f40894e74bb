"""Replayed job logs: their formats, and their waits against an independent scheduler."""

import gzip
import json
import random
import statistics
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

# Submit time, run time, cores and estimate.
JOBS = [(0, 3, 2, 60), (10, 5, 1, 5), (20, 2, 4, 1)]


def swf(jobs, status=1):
    return "; Version: 2.2\n" + "".join(f"{i:4} {at} -1 {time} {cores} -1 -1 1 {estimate} -1 {status} {i % 2} 1 -1 1 -1 -1 -1\n"
                                        for i, (at, time, cores, estimate) in enumerate(jobs))


def sacct(fields, steps=True, ruled=False, **texts):
    """JOBS as Slurm prints them. Each job timed out or completed, and is followed by steps that completed."""
    rows = [fields.split(",")]
    for number, (at, time, cores, limit) in enumerate(JOBS):
        job = {"JobID": number, "JobIDRaw": number, "Submit": f"2024-03-04T10:00:{at:02}", "Elapsed": f"00:00:{time:02}",
               "Start": "2024-03-04T11:00:00", "End": f"2024-03-04T11:00:{time:02}", "ElapsedRaw": time, "NCPUS": cores,
               "ReqCPUS": cores, "AllocTRES": f"billing=9,cpu={cores},mem=1G,node=1", "State": "COMPLETED" if at else "TIMEOUT",
               "Timelimit": f"00:{limit // 60:02}:{limit % 60:02}", **texts}
        for step in ("", ".batch", ".extern", ".0") if steps else ("",):
            own = {"JobID": f"{number}{step}", "JobIDRaw": f"{number}{step}", "Timelimit": "", "State": "COMPLETED"}
            rows.append([str({**job, **(own if step else {})}[field]) for field in rows[0]])
    if ruled:
        rows.insert(1, ["-" * 19] * len(rows[0]))
    return "".join((" ".join(cell.rjust(19) for cell in row) if ruled else "|".join(row)) + "\n" for row in rows)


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

    def test_steps_are_no_jobs_in_any_form_of_sacct(self):
        self.replay(swf(JOBS))
        expected = self.results["fingerprint"]
        pending = "9|2024-03-04T10:00:30|Unknown|Unknown|1|00:01:00\n"
        for log in (sacct("Submit,Elapsed,Timelimit,NCPUS"), sacct("Submit,Elapsed,Timelimit,NCPUS", steps=False),
                    sacct("JobIDRaw,Submit,ElapsedRaw,Timelimit,ReqCPUS"),
                    sacct("JobID,Timelimit,Submit,Elapsed,NCPUS", ruled=True),
                    sacct("JobID,Submit,Start,End,NCPUS,Timelimit") + pending,
                    sacct("JobID,JobName,Submit,Constraints,Elapsed,Timelimit,AllocTRES", JobName="x", Constraints="a|b|c"),
                    sacct("JobID,JobName,Submit,Constraints,Elapsed,Timelimit,AllocTRES", JobName="x|y", Constraints="")):
            with self.subTest(log):
                self.replay(log, jobs=True)
                self.assertEqual(expected, self.results["fingerprint"])

    def test_steps_are_removed_before_rows_are_selected(self):
        log = sacct("JobID,Submit,Elapsed,NCPUS,State")
        self.assertEqual([5, 2], self.latencies(log, jobs=True, where={"State": "COMPLETED"}))
        self.assertEqual([3], self.latencies("JobID,Submit,Elapsed\n7.server,0s,00:00:03\n", jobs=True))

    def test_steps_that_cannot_be_recognised_give_a_warning(self):
        for steps in (True, False):
            self.replay(sacct("Submit,Elapsed,NCPUS", steps=steps), jobs=True)
            self.assertIn("sacct -X", "".join(self.results["warnings" if steps else "notes"]))

    def test_the_parts_of_a_job_are_added_up(self):
        log = "".join(f"{job} {at} 0 {time} 2 -1 -1 2 600 -1 {status} 1 1 -1 1 -1 -1 -1\n"
                      for job, at, time, status in ((1, 0, 5, 0), (2, 6, 10, 2), (2, -1, 20, 3), (1, 0, 5, 4)))
        self.assertEqual([5, 30], self.latencies(log))
        self.assertIn("added up for 1 job", "".join(self.results["notes"]))
        self.assertEqual([30], self.latencies(log, where={"status": 1}))

    def test_columns_name_the_fields_of_any_table(self):
        self.replay(swf(JOBS))
        expected = self.results["fingerprint"]
        rows = "".join(f"{at},{time * 1000},{cores},{limit}\n" for at, time, cores, limit in JOBS)
        for log, keys in ((swf(JOBS).replace("-1 -1 -1\n", "-1 -1 -1 {3,4} long\n"), {}),
                          (rows, {"columns": {"time": 1, "run_time": "2 (ms)", "cores": 3, "estimate": 4}}),
                          ("; Format: 1.0\n;\n; 1: submission\n" + rows.replace(",", " "),
                           {"columns": {"time": 1, "run_time": "2 (ms)", "cores": 3, "estimate": 4}}),
                          (rows.replace(",", "|").replace("\n", "|cpu=1,node=1\n"),
                           {"columns": {"time": 1, "run_time": "2 (ms)", "cores": 3, "estimate": 4}}),
                          (swf([*JOBS, (30, -7, 1, 5)]), {}),
                          ("when,took_ms,width,estimate\n" + rows,
                           {"columns": {"time": "when", "run_time": "took", "cores": "width"}}),
                          ("submission_time,execution_time_ms,requested_number_of_resources,requested_time\n" + rows,
                           {"jobs": True})):
            with self.subTest(log):
                self.replay(log, **keys)
                self.assertEqual(expected, self.results["fingerprint"])
        self.assertIn("are read as seconds", "".join(self.results["notes"]))
        self.replay("submit,duration_ms,width,estimate\n" + rows, jobs=True)
        self.assertIn("each job has one core", "".join(self.results["notes"]))
        self.replay("submit,duration,cores,memory\n0,1,1,64\n", jobs=True)
        self.assertNotIn("each job has one core", "".join(self.results["notes"]))

    def test_long_and_wide_jobs_take_their_recorded_time(self):
        """The second exceeds the work of one task, and the third has a time limit of 31 years."""
        for time, cores, limit, tasks in ((36_000, 32, 43_200, 1), (4_000_000, 256, 4_000_000, 2), (100, 64, 999_999_999, 1)):
            with self.subTest(cores=cores):
                scenario = self.scenario(swf([(0, time, cores, limit)]), cores=cores)
                results = self.run_json(scenario, "--no-trace", "--set", "stop_at=1200h",
                                        "--set", "agents.owner.job_owner.retry=100h")
                self.assertAlmostEqual(time, results["outcome"]["hierarchy"]["jobs"][0]["latency_ns"] / 1e9, delta=1)
                self.assertEqual(tasks, results["work"]["job_tasks"]["completed"])

    def test_a_long_task_of_a_workflow_runs_or_is_named(self):
        def workflow(seconds):
            self.write("w.json", json.dumps({"schemaVersion": "1.5", "workflow": {
                "specification": {"tasks": [{"name": "assemble", "id": "assemble", "parents": [], "children": []}], "files": []},
                "execution": {"tasks": [{"id": "assemble", "runtimeInSeconds": seconds, "coreCount": 64}]}}}))
            document = json.loads(self.scenario("", cores=64).read_text())
            document["agents"][1].update(workload={"requests": 1}, job_owner={"job": {"file": "w.json"}, "retry": "1h"})
            return self.write("s.yaml", json.dumps(document))

        job = self.run_json(workflow(30_000), "--no-trace")["outcome"]["hierarchy"]["jobs"][0]
        self.assertAlmostEqual(30_000, job["latency_ns"] / 1e9, delta=1)
        self.assertIn("w.json: the task `assemble` has", self.expect(USAGE, self.conclave("validate", workflow(10**8))).stderr)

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
        crashed = self.run_json("s.yaml", "--set", "faults=[{ behaviour: crash, agents: owner, at: 1ms }]", "--set", "stop_at=20h",
                                code=CHECK_FAILED)
        self.assertEqual(4 + 3, crashed["work"]["job_tasks"]["offered"])

    def test_bad_logs(self):
        for log, message in ((swf(JOBS) + "4 30 1\n", "line 5, column 3: the line does not have the 18 fields"),
                             (swf([(0, -1, 1, 1)]), "no job has a run time"), (swf([(0, 1, 1.5, 1)]), "whole number of cores"),
                             (swf([(0, 2 * 10**9, 4, 1)]), "log, line 2, column 1: the job has 2e+18 operations"),
                             (swf([(0, 1, 900_000, 1)]), "log: line 2: the job would have 225000 tasks"),
                             ("JobID|Submit|Elapsed\n7.batch|2024-03-04T10:00:00|00:00:01\n", "all rows are steps"),
                             ("Submit|Elapsed|NCPUS\n2024-03-04T10:00:00|x|00:00:01|4\n", "--delimiter"),
                             ("submit_s,took\n0,1\n", "`columns: { run_time: TITLE }`; the file also has `took`")):
            with self.subTest(log):
                self.assertIn(message, self.expect(USAGE, self.conclave("validate", self.scenario(log, jobs=True))).stderr)
        self.assertIn("`jobs: true`", self.expect(OK, self.conclave("validate", self.scenario("time_s,run_time_s\n0,1\n"))).stderr)


if __name__ == "__main__":
    unittest.main()
