"""Auctions and the pipeline on real jobs: waste, busy bidders, long tasks and lots with deadlines."""

import heapq
import json
import random
import unittest

from auction_faults_test import WHOLE_WINDOW, AuctionTest, auction
from support import CHECK_FAILED, OK


class Waste(AuctionTest):
    def waste(self, text):
        return self.simulate(text)["outcome"]["auction"]["waste"]

    def test_a_run_without_faults_wastes_nothing(self):
        waste = self.waste(auction(workload="requests: 2, every: 5s", task="operations: 2Gf"))
        for key in ("accusations", "repeated_calls", "fallback_awards", "repeated_executions", "unpaid_executions", "unpaid_ns"):
            self.assertEqual(0, waste[key], key)
        self.assertAlmostEqual(7e9, waste["makespan_lower_bound_ns"], delta=10)
        self.assertAlmostEqual(7.006e9, waste["makespan_ns"], delta=1e6)  # three round trips of 2 ms

    def test_the_bound_of_a_burst_is_the_work_of_all_bidders(self):
        waste = self.waste(auction(workload="requests: 8, every: 1ms", bidders=2, task="operations: 1Gf, due: 1min"))
        self.assertAlmostEqual(4e9, waste["work_lower_bound_ns"], delta=10)
        self.assertTrue(4e9 <= waste["makespan_lower_bound_ns"] <= waste["makespan_ns"], waste)
        self.assertEqual(0, waste["idle_bidders"])
        self.assertGreater(waste["repeated_calls"], 0)

    def test_rejected_work_is_repeated_and_unpaid(self):
        cheat = ('{ behaviour: below_specification, agents: "bidder[0]" }, '
                 '{ behaviour: shade_bids, factor: 0.01, agents: "bidder[0]" }, { behaviour: two_bids, agents: "bidder[1]" }')
        text = auction("mechanism: first_price", cheat, "requests: 1", task="operations: 2Gf", checks="auction_progress")
        waste = self.waste(text)
        self.assertEqual([1, 1, 1, 1, 4], [waste[key] for key in ("accusations", "fallback_awards", "repeated_executions",
                                                                  "unpaid_executions", "idle_bidders")])
        self.assertAlmostEqual(2e9, waste["unpaid_ns"], delta=10)
        self.assertIn("1 unpaid execution (2 s)", self.conclave("run", self.write("waste.yaml", text), "--no-trace").stdout)

    def test_work_for_a_crashed_auctioneer_is_unpaid(self):
        text = auction(faults="{ behaviour: crash, agents: auctioneer, at: 1s }", workload="requests: 1", task="operations: 2Gf",
                       checks="auction_holders")
        self.assertEqual(1, self.simulate_stopped(text)["outcome"]["auction"]["waste"]["unpaid_executions"])


class BusyBidders(AuctionTest):
    def test_a_task_outlasts_the_failure_of_the_only_bidder_with_room(self):
        members = "members: [{}, {}, {}, {}, {}, { capacity: 2, cost: 90 }]"
        report = self.simulate(auction(WHOLE_WINDOW, '{ behaviour: below_specification, agents: "bidder[5]" }', bidder=members,
                                       workload="requests: 2, every: 10ms", checks="auction_progress"))
        self.assert_work(report, 2, 2)

    def test_busy_wait_serves_tasks_in_order_without_idle_time(self):
        def run(options):
            return self.simulate(auction(options, workload="requests: 8, every: 1s", bidders=2, task="operations: 20Gf"))
        self.assert_work(run(""), 8, 2, 6)
        self.assert_work(run("busy_wait: 30s"), 8, 4, 4)
        report = run("busy_wait: 2min")
        self.assert_work(report, 8, 8)
        result = report["outcome"]["auction"]
        awarded = [task["task"] for each in result["auctions"] for task in each["tasks"] if task["awards"]]
        self.assertEqual(list(range(1, 9)), awarded)
        self.assertLess(result["waste"]["makespan_ns"], 1.03 * result["waste"]["makespan_lower_bound_ns"])


class Waiting(AuctionTest):
    MECHANISMS = ("contract_net", "confirmed_contract_net", "second_price", "vcg", "bertsekas")
    PATIENCE = (("busy_wait: 1h", ""), ("", ", due: 1h"))

    def ends(self, text):
        """The time at which each task was done, in the order of their requests."""
        auctions = self.simulate(text)["outcome"]["auction"]["auctions"]
        done = {task["task"]: task["closed_at_ns"] / 1e9 for each in auctions for task in each["tasks"] if task["status"] == "done"}
        return [done[task] for task in sorted(done)]

    def test_every_mechanism_serves_a_stream_like_a_fifo_queue(self):
        rng, arrivals = random.Random(1), [0.0]
        while len(arrivals) < 20:
            arrivals.append(round(arrivals[-1] + 0.5 + rng.expovariate(1 / 5), 3))
        self.write("arrivals.csv", "time (s)\n" + "".join(f"{at}\n" for at in arrivals))
        free, expected = [0.0] * 3, []
        for at in arrivals:
            expected.append(max(at, heapq.heappop(free)) + 20)
            heapq.heappush(free, expected[-1])
        for mechanism in self.MECHANISMS:
            for option, due in self.PATIENCE:
                with self.subTest(mechanism, due=due):
                    ends = self.ends(auction(f"mechanism: {mechanism}, {option}", workload="replay: { file: arrivals.csv }",
                                             bidders=3, task="operations: 20Gf" + due,
                                             checks="auction_holders, auction_progress"))
                    self.assertEqual(sorted(ends), ends)
                    for ideal, end in zip(expected, ends, strict=True):  # a bidder serves 7 tasks, and each may cost two calls
                        self.assertTrue(ideal < end < ideal + 7 * 0.21, (ideal, end))

    def test_a_confirmed_award_waits_as_long_as_any_other(self):
        for wait, done in ("30s", 4), ("2min", 8):
            text = auction(f"mechanism: confirmed_contract_net, busy_wait: {wait}", workload="requests: 8, every: 1s", bidders=2,
                           task="operations: 20Gf")
            self.assert_work(self.simulate(text), 8, done, 8 - done)

    def test_the_rest_of_a_lot_waits_for_its_winners(self):
        for mechanism in "vcg", "bertsekas":
            with self.subTest(mechanism):
                text = auction(f"mechanism: {mechanism}, lot: 6, busy_wait: 1h", workload="requests: 1", bidders=2,
                               task="operations: 3Gf", checks="auction_progress")
                self.assert_work(self.simulate(text), 6, 6)

    def test_an_idle_bidder_gets_a_task_that_waits_behind_others(self):
        costs = json.dumps([["long", "short"], [10, "-"], ["-", 10]])
        tasks = " }, { ".join(["name: long, operations: 50Gf"] * 3 + ["name: short, operations: 1Gf"])
        ends = self.ends(auction("busy_wait: 1h", workload="requests: 4, every: 1s", bidders=2, task=tasks,
                                 bidder=f"costs: {costs}"))
        self.assertLess(ends[3], 4.5)
        self.assertEqual([50, 100, 150], [int(end) for end in ends[:3]])

    def test_a_long_queue_costs_few_calls(self):
        text = auction(workload="requests: 50, every: 200ms", bidders=2, task="operations: 5Gf, due: 1h")
        result = self.simulate(text)["outcome"]["auction"]
        self.assertEqual(50, result["done"])
        self.assertLess(result["auctions_total"], 5 * 50)

    def test_tasks_that_wait_for_their_first_call_are_not_done(self):
        text = auction("busy_wait: 1h", workload="requests: 100, every: 1s", bidders=1, task="operations: 9Gf",
                       checks="{ auction_progress: { done: 50% } }")
        self.assertIn("only 22 of 100 tasks were done", json.dumps(self.simulate(text, CHECK_FAILED)))

    def test_a_backlog_is_called_in_parallel_if_bidders_have_room(self):
        text = auction("mechanism: confirmed_contract_net, busy_wait: 1h", workload="requests: 200, every: 1ms", bidders=20,
                       task="operations: 1Mf", bidder="capacity: 2")
        report = self.simulate(text)
        self.assert_work(report, 200, 200)
        self.assertLess(report["outcome"]["auction"]["waste"]["makespan_ns"], 3e9)


class Limits(AuctionTest):
    def limits(self, text, code=OK):
        auctions = self.simulate(text, code)["outcome"]["auction"]["auctions"]
        return [(task["requirements"]["within_ns"] / 1e9, task["status"]) for each in auctions for task in each["tasks"]]

    def test_within_follows_the_task_and_the_bidders(self):
        for task, bidder, expected in (("operations: 6Gf", "", (10, "done")), ("operations: 20Gf", "", (61, "done")),
                                       ("operations: 20Gf", "slack: 3, speed: 500Mf", (250, "done"))):
            self.assertEqual([expected], self.limits(auction(workload="requests: 1", task=task, bidder=bidder)))

    def test_a_given_limit_stays(self):
        text = auction(workload="requests: 1", task="operations: 20Gf, within: 10s", checks="auction_progress")
        self.assertEqual([(10, "failed")], self.limits(text, CHECK_FAILED))

    def test_bidders_that_share_a_host_cost_one_further_call(self):
        text = auction(workload="requests: 2, every: 50s", bidders=4, task="operations: 4Gf")
        text = text.replace("group: bidder,", "group: bidder, hosts: [host-1],")
        self.assertEqual([(10, "put off"), (25, "done"), (25, "done")], self.limits(text))

    def test_a_recorded_scenario_has_the_same_limits(self):
        first = self.run_json(self.write("long.yaml", auction(workload="requests: 1", task="operations: 20Gf")), "--out", "first")
        self.assertEqual(first["fingerprint"], self.run_json("first/scenario.yaml", "--out", "second")["fingerprint"])

    def test_a_pipeline_waits_for_scarce_contractors(self):
        for members in 1, 5:
            report = self.simulate(f"""
seed: 1
platform: {{ star: {{ hosts: 7, cores: 2 }} }}
agents:
  - group: member
    count: {members}
    stack: [auctioned, hierarchy_member]
    auctioned: {{ auctioneer: {{ bidders: contractor }} }}
    hierarchy_member: {{ speculate: false, heartbeat: 1s }}
  - {{ group: owner, count: 1, stack: [job_owner], job_owner: {{ job: {{ tasks: 4, work: 200Gf }} }}, workload: {{ requests: 1 }} }}
  - {{ group: contractor, count: 1, stack: [bidder] }}
stop_at: 820s
checks: [auction_payments]
""")
            self.assert_work(report, 4, 4)
            self.assert_work(report, 4, 4, kind="job_tasks")


class Thinking(AuctionTest):
    def test_the_default_window_waits_for_the_slowest_bidder(self):
        for mechanism, gap in ("first_price", 0), ("bertsekas", 0.002):
            with self.subTest(mechanism):
                text = auction(f"mechanism: {mechanism}", workload="requests: 5, every: 5s", bidder="thinking: 300ms",
                               checks="auction_bids")
                result = self.simulate(text)["outcome"]["auction"]
                self.assertEqual((5, 5, 0), (result["done"], result["auctions_total"], result["bids_late"]))
                self.assertLessEqual(result["gap"], gap)

    def test_a_given_window_stays(self):
        result = self.simulate(auction("bid_window: 100ms", bidder="thinking: 300ms"))["outcome"]["auction"]
        self.assertGreater(result["bids_late"], 20)


class TimedLots(AuctionTest):
    def lots(self, mechanism, tasks, lot, bidders, checks="auction_optimum, auction_payments, auction_progress"):
        text = auction(f"mechanism: {mechanism}, lot: {lot}", workload="requests: 1", bidders=bidders, task=" }, { ".join(tasks),
                       checks=checks)
        return self.simulate(text)["outcome"]["auction"]["auctions"]

    def test_a_lot_waits_for_working_bidders_until_it_is_due(self):
        for mechanism in "vcg", "bertsekas":
            with self.subTest(mechanism):
                auctions = self.lots(mechanism, ["operations: 3Gf, due: 30s"], 6, 2)
                self.assertEqual(6, len(auctions[0]["tasks"]))
                self.assertEqual(6, sum(task["status"] == "done" for each in auctions for task in each["tasks"]))

    def test_each_task_keeps_its_own_due_time(self):
        auctions = self.lots("vcg", ["operations: 3Gf, due: 2s", "operations: 3Gf, due: 20s"], 2, 3)
        closed = {task["task"]: task for each in auctions for task in each["tasks"] if "closed_at_ns" in task}
        self.assertEqual(["failed", "done"], [closed[1]["status"], closed[2]["status"]])
        self.assertLess(closed[1]["closed_at_ns"], 2e9)

    def test_tasks_with_the_same_earliest_time_are_sold_together(self):
        auctions = self.lots("vcg", ["name: a", "name: b", "earliest: 5s", "earliest: 5s, due: 9s"], 4, 3)
        self.assertEqual([(0, [1, 2]), (5e9, [3, 4])],
                         [(each["opened_at_ns"], [task["task"] for task in each["tasks"]]) for each in auctions])

    def test_an_auctioneer_that_is_busy_at_the_deadline_still_awards(self):
        text = auction(f"mechanism: vcg, lot: 2, {WHOLE_WINDOW}", workload="requests: 2, every: 99ms", task="due: 1s",
                       bidder="capacity: 2", checks="auction_progress")
        self.assert_work(self.simulate(text.replace("count: 1\n", "count: 1\n    handling: 2ms\n")), 4, 4)


if __name__ == "__main__":
    unittest.main()
