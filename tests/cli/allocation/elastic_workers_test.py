"""Elastic workers: known answers, random logs against a separate model, and failures."""

import json
import random
import unittest

from allocation_support import AllocationTest, group, latency_s, short_hierarchy
from sizes import count, in_both_sizes, only_in_full
from support import OK, USAGE


def elastic(least, start_up, keep_alive):
    return {"elastic": {"least": least, "start_up": f"{round(start_up * 1000)}ms", "keep_alive": f"{round(keep_alive * 1000)}ms"}}


def pool_model(tasks, workers, least, start_up, keep_alive):
    """Returns the starts of the tasks, the number of the workers' starts, and the paid seconds."""
    state = ["idle" if rank < least else "off" for rank in range(workers)]
    due, since = {}, [0] * workers  # `due` has the time of each worker's next change
    arriving, queue, starts, cold, paid, now = list(tasks), [], [], 0, 0, 0
    while arriving or due:
        now = min([*due.values(), *(arrival for arrival, _ in arriving[:1])])
        if arriving and arriving[0][0] == now:
            queue.append(arriving.pop(0)[1])
        else:
            rank = min(due, key=due.get)
            del due[rank]
            paid += now - since[rank] if state[rank] == "idle" else 0
            state[rank] = "off" if state[rank] == "idle" else "idle"
            if state[rank] == "idle" and rank >= least:
                due[rank] = now + keep_alive

        while queue and "idle" in state:
            rank = state.index("idle")
            state[rank], due[rank] = "busy", now + queue.pop(0)
            starts.append(now)
        while state.count("starting") < len(queue) and "off" in state:
            rank = state.index("off")
            state[rank], due[rank], since[rank], cold = "starting", now + start_up, now, cold + 1
    return starts, cold, paid + least * now


class ElasticWorkers(AllocationTest):
    def logged(self, tasks, workers, options, **sections):
        self.write("log.csv", "submit,run_time\n" + "".join(f"{arrival:.3f},{time:.3f}\n" for arrival, time in tasks))
        workload = {"replay": {"file": "log.csv", "jobs": True}}
        return {"platform": {"star": {"latency": "1us"}},
                "agents": [group("member", workers + 1, "hierarchy_member", {"heartbeat": "1s", **options}),
                           group("owner", 1, "job_owner", {"retry": "1h"}, workload=workload)], **sections}

    def assert_pool(self, document, starts, cold, paid_s):
        report = self.run_document(document)
        outcome = report["outcome"]["hierarchy"]
        for wanted, execution in zip(starts, sorted(outcome["executions"], key=lambda each: each["job"]), strict=True):
            self.assertAlmostEqual(wanted, execution["started_ns"] / 1e9, delta=0.05)
        self.assertEqual(cold, outcome["pool"]["starts"])
        self.assertAlmostEqual(paid_s, outcome["pool"]["worker_ns"] / 1e9, delta=0.05)
        return outcome

    def test_warm_and_cold_starts(self):
        document = self.logged([(1, 10), (3, 10), (31, 10), (71, 10)], 4, elastic(0, 5, 20))
        outcome = self.assert_pool(document, [6, 8, 31, 76], 3, 130)
        first = outcome["jobs"][0]["predicted"]
        self.assertAlmostEqual(15, first["makespan"] / 1e9, delta=0.05)
        self.assertIn("each worker that is off starts", first["assumes"])
        self.assertEqual((0, 0), (outcome["profiles"][4]["busy_ns"], outcome["profiles"][4]["idle_ns"]))

    def test_a_burst(self):
        self.assert_pool(self.logged(10 * [(1, 10)], 4, elastic(0, 5, 30)), 4 * [6] + 4 * [16] + 2 * [26], 4, 240)

    def test_a_task_does_not_wait_for_the_worker_that_it_has_started(self):
        self.assert_pool(self.logged([(1, 4), (2, 4)], 3, elastic(1, 10, 20)), [1, 5], 1, 62)

    def test_the_lowest_rank_gets_the_task(self):
        self.assert_pool(self.logged([(1, 10), (2, 4), (20, 4)], 2, elastic(0, 5, 20)), [6, 7, 20], 2, 72)

    def test_the_run_waits_for_long_timers(self):
        for sections in {}, {"stop_at": "2h"}:
            with self.subTest(sections):
                document = self.logged([(1, 1)], 2, {**elastic(0, 300, 900), "heartbeat": "10s"}, **sections)
                self.assert_pool(document, [301], 1, 1201)

    def test_a_worker_with_several_cores_serves_several_tasks(self):
        document = self.logged(6 * [(1, 10)], 4, elastic(0, 5, 0))
        document["platform"]["star"]["cores"] = 4
        self.assert_pool(document, 6 * [6], 2, 30)

    def test_the_worker_with_enough_memory_is_started(self):
        options = {**elastic(1, 2, 0), "memory": "1GB", "profiles": [{"first": 3, "memory": "8GB"}]}
        report = self.run_document(short_hierarchy(4, options, {"tasks": 2, "work": "1Gf", "memory": "4GB"}, {"requests": 1}))
        self.assertEqual(1, report["outcome"]["hierarchy"]["pool"]["starts"])
        self.assertAlmostEqual(4, latency_s(report), delta=0.1)

    @in_both_sizes
    def test_random_logs_agree_with_a_separate_model(self):
        for seed in range(count(5, 200)):
            draw, tasks, arrival = random.Random(seed), [], 1
            for _ in range(20):
                arrival = round(arrival + draw.expovariate(1 / 4) + 0.01, 3)
                tasks.append((arrival, draw.randint(1000, 12000) / 1000))
            workers = draw.randint(1, 5)
            rules = draw.randint(0, min(2, workers)), draw.randint(0, 8000) / 1000, draw.randint(1, 15000) / 1000
            with self.subTest(seed=seed):
                self.assert_pool(self.logged(tasks, workers, {**elastic(*rules), "heartbeat": "0s"}),
                                 *pool_model(tasks, workers, *rules))

    @only_in_full
    def test_one_worker_is_a_queue_with_setup_times(self):
        """Welch 1964: the mean latency is 2.889 s, and the worker is on for 2/3 of the time."""
        document = short_hierarchy(2, {**elastic(0, 2, 0), "heartbeat": "0s"}, {"tasks": 1, "work": "1Gf"},
                                   {"rate": "0.4/s", "duration": "20000s", "arrivals": "poisson"})
        report = self.run_document(document)
        self.assertAlmostEqual(2.889, report["performance"]["latency_ns"]["mean"] / 1e9, delta=0.08)
        self.assertAlmostEqual(2 / 3, report["outcome"]["hierarchy"]["pool"]["worker_ns"] / 20000e9, delta=0.02)

    def test_a_failed_worker_is_replaced_and_no_longer_paid(self):
        """It is suspected 0.3 s after its crash, and its task waits 0.05 s more."""
        faults = [{"behaviour": "crash", "agents": "member[1]", "at": "5s"}]
        report = self.run_document(self.logged([(1, 10)], 3, {**elastic(0, 2, 3), "heartbeat": "100ms"}, faults=faults))
        pool = report["outcome"]["hierarchy"]["pool"]
        self.assertEqual(2, pool["starts"])
        self.assertAlmostEqual(4.3 + 15, pool["worker_ns"] / 1e9, delta=0.15)

    def test_every_restart_costs_a_start(self):
        """A start takes 30 s, and a task 100 s. The second restart interrupts the start."""
        for at, state, lasts, seconds in ((40, "lost", 0.1, 170.1), (40, "kept", 0.1, 170.1), (40, "kept", 5, 175),
                                          (10, "kept", 0.1, 140.1), (10, "lost", 0.1, 140.1)):
            with self.subTest(at=at, state=state, lasts=lasts):
                fault = {"behaviour": "crash_recover", "agents": "member[4]", "at": f"{at}s", "lasts": f"{lasts}s", "state": state}
                report = self.run_document(short_hierarchy(5, elastic(0, 30, 60), {"tasks": 4, "work": "100Gf"}, {"requests": 1},
                                                           faults=[fault]))
                self.assertAlmostEqual(seconds, latency_s(report), delta=0.5)
                self.assertEqual(5, report["outcome"]["hierarchy"]["pool"]["starts"])

    def test_the_root_waits_for_its_only_worker(self):
        fault = {"behaviour": "crash_recover", "agents": "member[1]", "at": "4s", "lasts": "20s"}
        document = short_hierarchy(2, {**elastic(0, 30, 60), "electors": 1}, {"tasks": 1, "work": "10Gf"}, {"requests": 1},
                                   faults=[fault])
        self.assertAlmostEqual(24 + 30 + 10, latency_s(self.run_document(document)), delta=1)

    def test_a_new_root_takes_busy_workers_for_ready(self):
        """Member 2 is elected, and gives up its task. Member 1 takes that at 7 s without a start, and member 3 needs one."""
        faults = [{"behaviour": "crash", "agents": "member[0]", "at": "5s"}]
        document = self.logged([(1, 4), (1.5, 10), (9, 5), (10, 1)], 3, {**elastic(0, 2, 3), "heartbeat": "100ms"}, faults=faults)
        outcome = self.run_document(document)["outcome"]["hierarchy"]
        self.assertEqual([("member[1]", 3), ("member[2]", 3.5), ("member[1]", 7), ("member[3]", 9), ("member[3]", 14)],
                         [(each["member"], round(each["started_ns"] / 1e9, 1)) for each in outcome["executions"]])
        self.assertEqual(3, outcome["pool"]["starts"])

    def test_a_root_that_restarts_keeps_its_timers(self):
        faults = [{"behaviour": "crash_recover", "agents": "member[0]", "at": at, "lasts": "100ms"} for at in ("2s", "5s")]
        document = self.logged([(1, 1)], 2, {**elastic(0, 2, 3), "electors": 1}, faults=faults)
        self.assert_pool(document, [3], 1, 6)

    def test_an_idle_worker_is_not_paid_after_its_root_has_forgotten_it(self):
        faults = [{"behaviour": "crash_recover", "agents": "member[0]", "at": "5s", "lasts": "100ms", "state": "lost"}]
        document = self.logged([(1, 1), (100, 1)], 2, {**elastic(0, 2, 3), "electors": 1}, faults=faults)
        self.assertLessEqual(self.run_document(document)["outcome"]["hierarchy"]["pool"]["worker_ns"], 12.1e9)

    def test_waits_show_a_cold_start(self):
        file = self.write("a.yaml", json.dumps(self.logged([(1, 1)], 2, elastic(0, 5, 1))))
        self.assertRegex(self.expect(OK, self.conclave("waits", file)).printed,
                         r"agents\.member\.hierarchy_member\.elastic\.start_up +5 s")

    def test_a_sweep_trades_starts_for_paid_time(self):
        self.write("a.yaml", json.dumps(self.logged([(1, 1), (10, 1)], 2, elastic(0, 2, 1))))
        self.write("sweep.yaml", json.dumps({
            "scenario": "a.yaml", "parameters": [{"grid": {"agents.member.hierarchy_member.elastic.keep_alive": ["1s", "20s"]}}],
            "repetitions": 1, "metrics": {"starts": "outcome.hierarchy.pool.starts", "paid": "outcome.hierarchy.pool.worker_ns"}}))
        printed = self.expect(OK, self.conclave("sweep", "run", "sweep.yaml")).printed
        self.assertRegex(printed, r"starts\n.* 1s +20s\n +2 +1\n")
        self.assertRegex(printed, r"paid \[s\]\n.* 1s +20s\n +8.000 +30.00\n")

    def test_options_that_conflict(self):
        for options, text in (({"scheduler": "heft"}, "plans with all workers"), ({"staffing": "fewest"}, "both decide"),
                              ({"roles": [{"skill": "a"}, {"skill": "b"}]}, "one pool"), ({"window": 2}, "`window: 1`"),
                              ({"structure": "tree"}, "allows no managers"), (elastic(4, 1, 1), "only 3 workers")):
            with self.subTest(text):
                document = short_hierarchy(4, {**elastic(0, 1, 1), **options}, {"tasks": 1}, {"requests": 1})
                self.assertIn(text, self.expect(USAGE, self.conclave("run", self.write("a.yaml", json.dumps(document)))).stderr)


if __name__ == "__main__":
    unittest.main()
