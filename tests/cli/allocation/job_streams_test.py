"""Streams of jobs: their order, static schedules, queueing theory, and jobs that stay finished."""

import heapq
import json
import math
import random
import statistics
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

ALL_DONE = {"completion": {"failed_most": 0, "within": "1000h"}}
FINAL = {"job_finality": {"copies_most": 0}}
QUIET = {"heartbeat": "0s", "electors": 1, "structure": "flat"}


def owner(job, name="owner", **workload):
    return {"group": name, "count": 1, "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 1, **workload}}


def scenario(members, options, *owners, star=None, **rest):
    group = {"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": options}
    return {"seed": 1, "platform": {"star": {"hosts": members + len(owners), **(star or {})}},
            "crypto": {"signatures": "modelled"}, "agents": [group, *owners], "stop_at": "60s", "checks": [ALL_DONE], **rest}


def graph(tasks):
    """Each task is its work in Gflop and its predecessors."""
    return {"graph": [{"work": f"{round(work * 1000)}Mf", "after": list(after)} for work, after in tasks]}


class StreamTest(CliTest):
    def report(self, document):
        report = self.run_json(self.write("scenario.yaml", json.dumps(document)), "--no-trace", "--tables", code=OK)
        self.assertEqual(report["work"]["jobs"]["offered"], report["work"]["jobs"]["completed"])
        return report

    def outcome(self, document):
        return self.report(document)["outcome"]["hierarchy"]

    def latencies(self, document):
        return [job["latency_ns"] / 1e9 for job in self.outcome(document)["jobs"]]

    def on_hosts(self, speeds, document):
        """The first hosts get these speeds in Gflop/s, and the others 1."""
        speeds = [*speeds, *[1] * (sum(group["count"] for group in document["agents"]) - len(speeds))]
        hosts = "".join(f'<host id="h{i:04}" speed="{speed}Gf"/>' for i, speed in enumerate(speeds))
        links = "".join(f'<link id="l{i}" bandwidth="1Gbps" latency="500us" sharing_policy="SPLITDUPLEX"/>'
                        f'<host_link id="h{i:04}" up="l{i}_UP" down="l{i}_DOWN"/>' for i in range(len(speeds)))
        self.write("hosts.xml", '<?xml version="1.0"?>\n<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
                                f'<platform version="4.1"><zone id="z" routing="Cluster">{hosts}{links}</zone></platform>\n')
        return {**document, "platform": {"file": "hosts.xml"}}


def workflow(stream):
    """A fork and join, or layers with random edges. The tasks of a stage have similar sizes."""
    width = stream.randint(2, 10)
    if stream.random() < 0.5:
        stages = [1, width, 1]
    else:
        stages = [stream.randint(1, width) for _ in range(stream.randint(2, 5))]
    tasks, previous = [], []
    for count in stages:
        size, first = stream.lognormvariate(0, 0.7), len(tasks)
        for _ in range(count):
            after = previous if count == 1 else sorted(stream.sample(previous, min(2, len(previous))))
            tasks.append((round(size * stream.uniform(0.5, 1.5) + 0.01, 3), after))
        previous = list(range(first, len(tasks)))
    return tasks


def oldest_first(jobs, arrivals, speeds):
    """The latencies of a list scheduler without overhead. The fastest idle worker takes the ready task of the oldest job
    that has the longest chain ahead of it."""
    chains = [[work for work, _ in tasks] for tasks in jobs]
    for tasks, chain in zip(jobs, chains):
        for task in reversed(range(len(tasks))):
            for before in tasks[task][1]:
                chain[before] = max(chain[before], tasks[before][0] + chain[task])
    missing = [[set(after) for _, after in tasks] for tasks in jobs]
    events = [(arrival, job, -1, 0) for job, arrival in enumerate(arrivals)]
    idle, ready, ends = sorted(speeds), [], [0.0] * len(jobs)
    while events:
        now, job, ended, speed = heapq.heappop(events)
        ends[job] = now
        idle = sorted([*idle, speed]) if ended >= 0 else idle
        for task, inputs in enumerate(missing[job]):
            if inputs == ({ended} if ended >= 0 else set()):
                heapq.heappush(ready, (job, -chains[job][task], task))
            inputs.discard(ended)
        while idle and ready:
            job, _, task = heapq.heappop(ready)
            speed = idle.pop()
            heapq.heappush(events, (now + jobs[job][task][0] / speed, job, task, speed))
    return [end - arrival for end, arrival in zip(ends, arrivals)]


def erlang_wait(servers, load):
    """The mean wait of the M/M/c queue, in service times."""
    offered = servers * load
    all_busy = offered ** servers / math.factorial(servers) / (1 - load)
    delayed = all_busy / (all_busy + sum(offered ** k / math.factorial(k) for k in range(servers)))
    return delayed / (servers - offered)


# HEFT puts a, b, d and g on a worker of 2 Gflop/s, and f, e and c on one of 1 Gflop/s, which idles for the first 1.5 s.
HEFT_JOB = {"graph": [{"name": name, **task} for name, task in zip("abcdefg", graph(
    [(3, []), (6, [0]), (2, []), (3, [1]), (8, []), (4, [0]), (20, [1, 3, 5])])["graph"])]}

ORDERED = """\
from conclave.hierarchy import Schedule, Scheduler, scheduler


@scheduler("ordered")
class Ordered(Scheduler):
    def plan(self, problem):
        return Schedule(workers=[min(problem.workers, key=problem.backlog)] * len(problem.tasks), starts=STARTS)
"""


class KnownAnswers(StreamTest):
    def test_heft_executes_its_own_order(self):
        for data in ("root", "direct"):
            document = self.on_hosts([1, 1, 2], scenario(3, {"structure": "heft", "data": data}, owner(HEFT_JOB)))
            job = self.outcome(document)["jobs"][0]
            first = min(task["started_ns"] for task in job["tasks"])
            self.assertEqual({"a": 0, "b": 1.5, "d": 4.5, "g": 6, "f": 1.5, "e": 5.5, "c": 13.5},
                             {task["name"]: round((task["started_ns"] - first) / 1e9, 1) for task in job["tasks"]})
            self.assertAlmostEqual(16, job["measured"]["makespan_ns"] / 1e9, delta=0.02)
            self.assertAlmostEqual(16, job["predicted"]["makespan"] / 1e9, delta=0.02)
            self.assertAlmostEqual(46, job["predicted"]["upper"] / 1e9, delta=0.1)  # all tasks on the slow worker

    def test_single_tasks_wait_as_in_an_m_m_c_queue(self):
        """Within four standard errors of the means of 20 batches."""
        job = {"tasks": 1, "work": "1Gf", "variation": {"distribution": "exponential"}}
        for servers, load in ((2, 0.6), (4, 0.75)):
            stream = owner(job, requests=4000, arrivals="poisson", every=f"{round(1e6 / servers / load)}us")
            stream["job_owner"]["retry"] = "1h"
            times = self.latencies(scenario(servers + 1, {**QUIET, "window": 1}, stream, star={"latency": "10us"}, stop_at="2h"))
            means = [statistics.mean(times[first:first + 200]) for first in range(0, 4000, 200)]
            self.assertAlmostEqual(1 + erlang_wait(servers, load), statistics.mean(means),
                                   delta=4 * statistics.stdev(means) / math.sqrt(len(means)))

    def test_workflows_at_high_load_take_as_long_as_with_a_list_scheduler(self):
        for seed, speeds in enumerate(([1, 1, 2, 4], [1, 1, 1, 1, 2, 2, 3, 3], [1, 1, 1, 8, 8], [2, 2, 2, 3, 3, 3])):
            stream = random.Random(seed)
            jobs = [workflow(stream) for _ in range(80)]
            period = sum(work for tasks in jobs for work, _ in tasks) / sum(speeds) / 0.8
            arrivals = sorted(round(stream.uniform(1, 1 + period), 3) for _ in jobs)
            owners = [owner(graph(tasks), f"owner{number}", start=f"{round(arrival * 1000)}ms")
                      for number, (tasks, arrival) in enumerate(zip(jobs, arrivals))]
            reference = statistics.mean(oldest_first(jobs, arrivals, speeds))
            with self.subTest(speeds):
                document = scenario(len(speeds) + 1, {}, *owners, stop_at=f"{math.ceil(period) + 100}s")
                self.assertLess(statistics.mean(self.latencies(self.on_hosts([1, *speeds], document))), 1.3 * reference)

    def test_a_small_role_gets_the_slow_hosts(self):
        job = {"graph": [{"skill": "heavy", "work": "8Gf"}] * 10 + [{"skill": "light", "work": "1Gf"}] * 20}
        options = {"roles": [{"skill": "heavy"}, {"skill": "light"}], "switch_roles": False, "ability_low": 100}
        document = scenario(7, options, owner(job))
        self.assertAlmostEqual(5, self.latencies(self.on_hosts([1, 8, 8], document))[0], delta=0.1)

    def test_a_worker_with_several_cores_is_idle_while_it_has_no_task(self):
        document = scenario(3, {"all_cores": True}, owner({"tasks": 40, "work": "1Gf"}, requests=2, every="10s"),
                            star={"cores": 4}, stop_at="20s")
        for worker in self.outcome(document)["profiles"][1:]:
            self.assertAlmostEqual(4.95, worker["idle_ns"] / 1e9, delta=0.02)


class Order(StreamTest):
    def test_no_scheduler_overloads_one_worker(self):
        """The load is 79%, and a job alone takes 1.1 s."""
        job = graph([(0.2, []), *[(0.4, [0])] * 6, (0.1, range(1, 7))])
        for scheduler in ("adaptive", "heft", "earliest_finish"):
            with self.subTest(scheduler):
                jobs = self.outcome(scenario(5, {"scheduler": scheduler}, owner(job, requests=40, every="850ms")))["jobs"]
                self.assertLess(max(job["latency_ns"] for job in jobs), 2e9)

    def test_a_small_job_waits_only_for_older_ones(self):
        owners = [owner({"tasks": 2, "work": "500Mf"}, "small", start="5s"), owner({"tasks": 60, "work": "1Gf"}, "first"),
                  owner({"tasks": 4, "work": "1Gf"}, "later", requests=20, every="1100ms", start="6s")]
        small = self.outcome(scenario(5, {}, *owners))["jobs"][0]
        self.assertAlmostEqual(10.55, small["latency_ns"] / 1e9, delta=0.05)
        self.assertAlmostEqual(10.55, small["predicted"]["makespan"] / 1e9, delta=0.3)
        self.assertGreater(self.latencies(scenario(5, {"job_order": "rank"}, *owners))[0], 25)

    def test_owners_get_equal_shares_however_many_jobs_they_have(self):
        """The second owner has 20 s of work and gets two of the four workers, after a window of the first one's tasks."""
        owners = [owner({"tasks": 40, "work": "250Mf"}, "many", requests=10, every="1ms"),
                  owner({"tasks": 40, "work": "500Mf"}, "one", start="5s")]
        self.assertAlmostEqual(10, self.latencies(scenario(5, {"job_order": "fair_share"}, *owners))[-1], delta=0.6)
        self.assertAlmostEqual(25, self.latencies(scenario(5, {}, *owners))[-1], delta=0.2)

    def test_weights_give_shares_of_three_to_one(self):
        """Each owner has 30 s of work. One gets three of the four workers and ends at 10 s, and the other ends at 15 s."""
        for weights, expected in (((3, 1), [10, 15]), ((0.5, 1.5), [15, 10])):
            owners = [owner({"tasks": 120, "work": "250Mf"}, name) for name in "ab"]
            for group, weight in zip(owners, weights):
                group["job_owner"]["weight"] = weight
            for wanted, found in zip(expected, self.latencies(scenario(5, {"job_order": "fair_share"}, *owners)), strict=True):
                self.assertAlmostEqual(wanted, found, delta=0.3)
        self.assertIn("without `job_order: fair_share`", "".join(self.report(scenario(5, {}, *owners))["notes"]))

    def test_a_new_root_keeps_the_order_of_arrival(self):
        owners = [owner({"tasks": 24, "work": "500Mf"}, name, start=start) for name, start in (("late", "200ms"), ("early", "0s"))]
        late, early = self.latencies(scenario(6, {}, *owners, faults=[{"behaviour": "crash", "agents": "member[0]", "at": "1s"}]))
        self.assertLess(early + 2, late)

    def test_tasks_that_wait_for_their_order_survive_a_reorganisation(self):
        crash = {"behaviour": "crash", "agents": "member[3]", "at": "100ms"}
        document = self.on_hosts([1, 1, 2, 0.01], scenario(4, {"structure": "heft"}, owner(HEFT_JOB), faults=[crash]))
        tasks = self.outcome(document)["jobs"][0]["tasks"]
        self.assertLess(min(task["started_ns"] for task in tasks if task["worker"] == "member[1]"), 1e9)

    def ordered(self, starts, **workload):
        self.write("ordered.py", ORDERED.replace("STARTS", str(starts)))
        job = {"graph": [{"name": "a", "work": "1Gf"}, {"name": "b", "work": "1Gf", "after": [0]}, {"name": "c", "work": "3Gf"}]}
        return scenario(3, {"scheduler": "ordered"}, owner(job, **workload), python=["ordered.py"])

    def test_a_python_scheduler_gives_an_order_and_sees_the_backlog(self):
        jobs = self.outcome(self.ordered([0, 1, 2], requests=2, every="500ms"))["jobs"]
        for job, worker in zip(jobs, ("member[1]", "member[2]")):
            self.assertEqual([(name, worker) for name in "abc"],
                             [(task["name"], task["worker"]) for task in sorted(job["tasks"], key=lambda task: task["started_ns"])])

    def test_an_order_that_cannot_be_kept_is_rejected(self):
        result = self.conclave("run", self.write("scenario.yaml", json.dumps(self.ordered([1, 0, 2]))), "--no-trace")
        self.assertIn("starts task 1 before its predecessor 0", self.expect(USAGE, result).stderr)


class Needs(StreamTest):
    def test_a_task_that_fits_no_member_gives_a_warning(self):
        options = {"all_cores": True, "memory": "1GB", "profiles": [{"first": 1, "memory": "2GB"}]}
        for task, warns in (({"cores": 5}, True), ({"memory": "3GB"}, True), ({"cores": 4, "memory": "2GB"}, False)):
            document = scenario(3, options, owner({"graph": [task]}), star={"cores": 4}, stop_at="1s", checks=["tree"])
            report = self.run_json(self.write("scenario.yaml", json.dumps(document)), code=CHECK_FAILED if warns else OK)
            self.assertEqual(warns, "which no member can run" in " ".join(report["warnings"]), task)


class Recovery(StreamTest):
    MISSED_ENDS = {"link": "loss", "probability": "100%", "kinds": ["hierarchy_closed"]}
    ROOT_CRASH = {"behaviour": "crash", "agents": "member[0]", "at": "4100ms"}

    def stream(self, *faults, **options):
        jobs = owner({"tasks": 3, "work": "200Mf"}, requests=4, every="2s")
        return scenario(5, options, jobs, faults=[self.MISSED_ENDS, *faults], checks=[ALL_DONE, FINAL], stop_at="12s")

    def test_a_new_root_repeats_no_job_whose_end_it_has_missed(self):
        lost_answer = {"link": "loss", "probability": "100%", "kinds": ["hierarchy_open_jobs"], "until": "5500ms"}
        for election, faults in (("lease", []), ("bully", []), ("ring", []), ("lease", [lost_answer])):
            with self.subTest(election):
                outcome = self.outcome(self.stream(self.ROOT_CRASH, *faults, election=election))
                self.assertEqual((1, 0), (outcome["leaders_elected"], outcome["waste"]["repeated_executions"]))

    def test_a_late_offer_does_not_revive_a_job(self):
        late = {"link": "slow", "senders": "owner", "receivers": "member[1..2]", "by": "6s", "until": "1s"}
        self.assertEqual(0, self.outcome(self.stream(self.ROOT_CRASH, late))["waste"]["repeated_executions"])

    def test_a_term_that_only_the_owner_has_heard_of_blocks_no_job(self):
        faults = [{"link": "partition", "between": ["member[1]", ["member[0]", "member[2..4]"]], "from": "1s"},
                  {"behaviour": "crash", "agents": "member[1]", "at": "1900ms"}]
        self.assertEqual(2, self.outcome(self.stream(*faults, election="bully"))["leaders_elected"])

    def test_no_task_is_paid_twice(self):
        document = self.stream({**self.ROOT_CRASH, "at": "8s"})
        document["agents"][0].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": {"bidders": "bidder"}})
        document["agents"].append({"group": "bidder", "count": 6, "stack": ["bidder"]})
        document["platform"]["star"]["hosts"] += 6
        details = {check["name"]: check["detail"] for check in self.report(document)["checks"]}
        self.assertRegex(details["auction_payments"], "^12 payments")

    def test_loss_over_tcp_causes_no_suspicion(self):
        document = scenario(12, {}, owner({"tasks": 11, "work": "30Gf"}), star={"latency": "32ms"}, network={"transport": "tcp"},
                            faults=[{"link": "loss", "probability": "1%"}])
        self.assertEqual(0, self.outcome(document)["suspicions"])

    def test_a_manager_may_report_the_same_idle_worker_twice(self):
        # The jobs are so long that no worker idles before the deadline, or the waiting task would move away and be no offence.
        jobs = owner({"tasks": 64, "work": "300Mf"}, requests=3, every="20s")
        document = scenario(16, {"structure": "deep", "enforce_deadlines": True}, jobs, star={"latency": "500us"},
                            faults=[{"behaviour": "claim_and_idle", "agents": "member[12]"}])
        self.assertEqual([("member[12]", 2)], [(each["agent"], each["times"]) for each in self.outcome(document)["accusations"]])


if __name__ == "__main__":
    unittest.main()
