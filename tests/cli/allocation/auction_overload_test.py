"""Auctions with deadlines under overload, compared with an ideal queue, and the mark on the pipeline's prediction."""

import itertools
import csv
import json
import random
import unittest

import sizes
from allocation_support import AllocationTest, auction, hierarchy, pipeline
from support import CHECK_FAILED, OK

CHECKS = ["auction_holders", "auction_progress", "auction_bids", "auction_awards", "auction_payments"]
MECHANISMS = ("contract_net", "confirmed_contract_net", "second_price", "bertsekas")


def market(tasks, speeds, workload, **options):
    return auction({"tasks": tasks, **options}, [{"speed": f"{speed}Gf"} for speed in speeds], workload) | {"checks": CHECKS}


def served_by_queue(tasks, servers, due):
    """A FIFO queue without overhead, which drops the tasks that would be late. A task is its arrival and its work."""
    free, served = [0.0] * servers, []
    for at, work in sorted(tasks):
        end = max(at, free[0]) + work
        if end <= at + due:
            free = sorted([*free[1:], end])
            served.append(work)
    return served


def completed_by_queue(arrivals, servers, work, due):
    return len(served_by_queue([(at, work) for at in arrivals], servers, due))


def random_market(seed):
    """Returns the scenario, its number of bidders and its `due` in seconds."""
    stream = random.Random(seed)
    bidders, sellers, work = stream.choice([2, 4, 8, 20]), stream.choice([1, 1, 3]), stream.choice([0.25, 1, 5, 30])
    due, rate = work * stream.choice([1.3, 1.5, 2, 4, 10]), stream.choice([0.6, 1.2, 2, 3]) * bidders / work
    task = {"operations": f"{work}Gf", "spread": stream.choice(["0%", "50%"]), "due": f"{due:.3f}s"}
    workload = {"rate": f"{rate / sellers:.6f}/s", "duration": f"{max(15 * work, 150 / rate):.3f}s",
                "arrivals": stream.choice(["periodic", "poisson"])}
    document = market([task], [1] * bidders, workload, mechanism=stream.choice(MECHANISMS[:3]))
    document["agents"][0]["count"], document["agents"][1]["bidder"]["capacity"] = sellers, stream.choice([1, 1, 3])
    document["platform"]["star"]["hosts"] = bidders + sellers
    return document | {"seed": seed, "stop_at": "3h"}, bidders, due


def calls(report):
    return [task for each in report["outcome"]["auction"]["auctions"] for task in each["tasks"]]


class Overload(AllocationTest):
    @sizes.in_both_sizes
    def test_the_completed_work_is_within_10_percent_of_a_queue(self):
        systems = [(8, 5, 20, 2), (4, 0.25, 1, 3), (20, 1, 4, 1.5)]
        for mechanism, (bidders, work, due, load) in sizes.sample(itertools.product(MECHANISMS[:3], systems), 4):
            with self.subTest(mechanism, bidders=bidders):
                every, requests = work / bidders / load, int(25 * bidders * load)
                document = market([{"operations": f"{work}Gf", "due": f"{due}s"}], [1] * bidders,
                                  {"requests": requests, "every": f"{round(every * 1e9)}ns"}, mechanism=mechanism)
                ideal = completed_by_queue([n * every for n in range(requests)], bidders, work, due)
                done = self.run_document(document)["work"]["auctioned_tasks"]
                self.assertTrue(0.9 * ideal <= done["completed"] <= ideal and done["open"] == 0, (ideal, done))

    @sizes.in_both_sizes
    def test_random_markets_with_tight_deadlines_complete_90_percent_of_the_work_of_a_queue(self):
        for seed in sizes.sample(range(40), 10):
            with self.subTest(seed=seed):
                document, bidders, due = random_market(seed)
                report = self.run_document(document, "--out", self.folder / f"run{seed}")
                work = {(each["auctioneer"], task["task"]): task["requirements"]["operations"] / 1e9
                        for each in report["outcome"]["auction"]["auctions"] for task in each["tasks"]}
                with open(self.folder / f"run{seed}" / "work_units.csv", newline="") as file:
                    units = [(unit, work[unit["owner"], int(unit["number"])]) for unit in csv.DictReader(file)]
                ideal = served_by_queue([(int(unit["offered_ns"]) / 1e9, size) for unit, size in units], bidders, due)
                self.assertGreater(sum(size for unit, size in units if unit["state"] == "completed"), 0.9 * sum(ideal))

    def test_a_task_is_done_if_its_computation_fits_before_due(self):
        for due, done in ("10050ms", 1), ("9990ms", 0):
            with self.subTest(due=due):
                document = market([{"operations": "10Gf", "due": due}], [1, 1], None)
                outcome = self.run_document(document, code=OK if done else CHECK_FAILED)["outcome"]["auction"]
                self.assertEqual((done, done, bool(done)), (outcome["done"], len(outcome["executions"]), outcome["optimum"] > 0))

    def test_an_idle_bidder_takes_a_task_that_it_can_finish_only_without_slack(self):
        # The fast bidder promises 15.1 s and is busy with the first task until 10 s. The other one promises 18.85 s.
        document = market([{"operations": "10Gf", "due": "16s"}], [1, 0.8], {"requests": 2, "every": "1s"})
        self.assertEqual(2, self.run_document(document)["outcome"]["auction"]["done"])

    def test_rushed_tasks_leave_the_bidders_to_tasks_that_have_slack(self):
        # The bidders are 30% slower than they declare, so a contract without slack fails.
        document = market([{"operations": "1Gf", "due": "4s"}], [1.3] * 4, {"requests": 300, "every": "125ms"})
        ideal = completed_by_queue([n / 8 for n in range(300)], 4, 1, 4)
        self.assertGreater(self.run_document(document)["outcome"]["auction"]["done"], 0.9 * ideal)

    def test_a_bidder_that_breaks_rushed_contracts_loses_its_reputation(self):
        document = auction({"tasks": [{"operations": "1Gf", "due": "1200ms"}]}, [{"cost": 20}, {"cost": 21}],
                           {"requests": 20, "every": "2s"}, faults=[{"behaviour": "no_show", "agents": "bidder[0]"}])
        document["agents"][1]["bidder"] |= {"quality_least": 0.8, "quality_most": 0.8}
        self.assertIn(self.run_document(document)["outcome"]["auction"]["done"], (18, 19))

    def test_a_free_core_takes_a_task_with_a_tight_deadline(self):
        for mechanism, due in itertools.product(MECHANISMS[:2], ("1200ms", "2s")):
            with self.subTest(mechanism, due=due):
                document = market([{"operations": "1Gf", "due": due}], [1], {"requests": 20, "every": "300ms"}, mechanism=mechanism)
                document["platform"]["star"]["cores"] = document["agents"][1]["bidder"]["capacity"] = 4
                self.assertEqual(20, self.run_document(document)["outcome"]["auction"]["done"])

    def test_inputs_that_overload_the_link_do_not_make_each_other_late(self):
        for work, due in (0.5, 1), (0.05, 2):
            with self.subTest(due=due):
                document = market([{"operations": f"{work}Gf", "due": f"{due}s", "input": "20MB"}], [1] * 12,
                                  {"requests": 100, "every": "100ms"})
                report = self.run_document(document)
                ideal = completed_by_queue([n / 10 for n in range(100)], 1, 0.16, due - work)  # the link is the server
                self.assertGreater(report["outcome"]["auction"]["done"], 0.9 * ideal)
                self.assertIn("link busy with other inputs", str(report["causes"]))

    def test_a_run_waits_for_a_task_whose_earliest_call_is_far_away(self):
        for checks in ["auction_holders"], ["auction_progress"]:
            with self.subTest(checks[0]):
                document = market([{"operations": "1Gf"}, {"operations": "1Gf", "earliest": "1h"}], [1],
                                  {"requests": 2, "every": "2s"}) | {"checks": checks}
                del document["stop_at"]
                self.assertEqual(2, self.run_document(document)["outcome"]["auction"]["done"])

    def test_the_order_of_equal_tasks_among_the_winners_is_no_effect_of_a_losing_bid(self):
        document = auction({"mechanism": "vcg", "lot": 4}, [{"cost": cost} for cost in (10, 13, 16, 19, 22)],
                           {"requests": 10, "every": "2s"}) | {"checks": ["auction_deletion"]}
        (check,) = (each for each in self.run_document(document)["checks"] if each["name"] == "auction_deletion")
        self.assertEqual(10, check["judged"])

    def test_a_silent_bidder_does_not_limit_the_rate_of_auctions(self):
        document = market([{"operations": "500Mf", "due": "2s"}], [1] * 9, {"requests": 500, "every": "40ms"})
        document |= {"faults": [{"behaviour": "crash", "agents": "bidder[0]", "at": "1ms"}], "checks": [*CHECKS, "auction_trust"]}
        ideal = completed_by_queue([n * 0.04 for n in range(500)], 8, 0.5, 2)
        self.assertGreater(self.run_document(document)["outcome"]["auction"]["done"], 0.9 * ideal)

    def test_a_task_that_nobody_can_finish_ends_after_one_call(self):
        report = self.run_document(market([{"operations": "30Gf", "due": "20s"}], [1, 1], None), code=CHECK_FAILED)
        (task,) = calls(report)
        self.assertIn("no bidder can finish it in time", task["why"])
        self.assertIn("(`due`): no idle bidder could finish", str(report["causes"]))

    def test_the_long_window_of_rounds_does_not_end_a_wait_early(self):
        document = market([{"operations": "1Gf", "due": "14s"}], [1], {"requests": 12, "every": "10ms"}, mechanism="bertsekas")
        outcome = self.run_document(document | {"checks": ["auction_progress", "auction_epsilon"]})["outcome"]["auction"]
        self.assertEqual((12, 0), (outcome["done"], outcome["cut_off"]))

    def test_an_auctioneer_that_misses_the_award_is_the_cause(self):
        document = market([{"operations": "1Gf", "due": "5s"}], [1], {"requests": 2, "every": "20s"}, close_early=False)
        document["faults"] = [{"behaviour": "pause", "agents": "auctioneer", "at": "50ms", "until": "9s"}]
        self.assertIn("too late for the award", str(self.run_document(document)["causes"]))

    def test_a_bid_that_cannot_win_reserves_nothing(self):
        for limit in {"within": "1s"}, {"quality_least": 0.99}:
            with self.subTest(**limit):
                document = market([{"operations": "1Gf", **limit}, {}], [1], {"requests": 2, "every": "10ms"}, busy_retries=0,
                                  close_early=False)
                self.assertEqual(["failed", "done"], [task["status"] for task in calls(self.run_document(document))])

    def test_a_cheap_slow_bidder_does_not_keep_a_task_from_a_fast_one(self):
        for mechanism in MECHANISMS:
            with self.subTest(mechanism):
                options = {"mechanism": mechanism, "bid_window": "2s", "epsilon": 5} if mechanism == "bertsekas" else {}
                document = auction({"tasks": [{"operations": "1Gf", "due": "9s"}], "mechanism": mechanism, **options},
                                   [{"speed": "100Mf", "cost": 10}, {"speed": "1Gf", "cost": 40}])
                self.assertEqual(1, self.run_document(document)["outcome"]["auction"]["done"])

    def test_close_early_false_keeps_every_bid_window(self):
        done = [self.run_document(market([{"operations": "1Mf", "due": "2s"}], [1, 1], {"requests": 40, "every": "1ms"},
                                         **options))["outcome"]["auction"]["done"] for options in ({}, {"close_early": False})]
        self.assertEqual(40, done[0])
        self.assertLess(done[1], 2 / 0.1)


class Prediction(AllocationTest):
    def test_it_is_marked_if_tasks_are_sold(self):
        job = {"tasks": 2, "work": "100Mf"}
        for document, marked in (pipeline(job), True), (hierarchy(5, job), False):
            predicted = self.run_document(document)["outcome"]["hierarchy"]["jobs"][0]["predicted"]
            self.assertEqual(marked, "a sale takes no time" in predicted.get("assumes", ""))
            summary = self.conclave("run", self.write("job.yaml", json.dumps(document)), "--no-trace").stdout
            self.assertEqual(marked, "predicted without the auctions" in " ".join(summary.split()))


if __name__ == "__main__":
    unittest.main()
