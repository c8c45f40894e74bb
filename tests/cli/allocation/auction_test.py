"""Auctions on machines and data that nobody has tuned for them."""

import itertools
import json
import random
import unittest

from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

PLATFORM = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="net" routing="Full">
{hosts}
{routes}
  </zone>
</platform>
"""

PROMISES = """
seed: {seed}
platform: {{ file: machines.xml }}
agents:
  - group: buyer
    count: {buyers}
    stack: [auctioneer]
    auctioneer:
      mechanism: {mechanism}
      acknowledge: {acknowledge}
      data_within: 10min
      tasks:
{tasks}
    workload: {{ requests: 12, every: {every}ms }}
  - {{ group: bidder, count: {bidders}, stack: [bidder], bidder: {{ capacity: {capacity} }} }}
stop_at: 10h
checks: [auction_holders, auction_progress, auction_payments]
"""


class Promises(CliTest):
    def platform(self, draw):
        """Hosts of any speed behind links of any speed; some are slowed down by others at times."""
        hosts, links = [], []
        count = draw.randint(2, 6)
        for i in range(count):
            profile = ""
            if draw.random() < 0.3:
                low = draw.choice((0.2, 0.5, 0.8))
                self.write(f"load-{i}.txt", f"{draw.randint(1, 5)} {low}\n{draw.randint(6, 9)} 1.0\nLOOPAFTER 3\n")
                profile = f' speed_file="load-{i}.txt"'
            hosts.append(f'    <host id="h{i}" speed="{draw.randint(200, 5000)}Mf" core="{draw.choice((1, 1, 2, 4))}"{profile}/>')
            hosts.append(f'    <link id="l{i}" bandwidth="{draw.randint(2, 200)}MBps" latency="{draw.randint(50, 20000)}us"/>')
        for a, b in itertools.combinations(range(count), 2):
            links.append(f'    <route src="h{a}" dst="h{b}"><link_ctn id="l{a}"/><link_ctn id="l{b}"/></route>')
        self.write("machines.xml", PLATFORM.format(hosts="\n".join(hosts), routes="\n".join(links)))

    @in_both_sizes
    def test_honest_bidders_deliver_all_that_they_promise(self):
        done = 0
        for seed in range(count(8, 40)):
            draw = random.Random(seed)
            self.platform(draw)
            tasks = "\n".join(f"        - {{ operations: {draw.randint(0, 3000)}Mf, within: {draw.randint(2, 40)}s, "
                              f"input: {draw.choice((0, 0, 5, 50))}MB, result: {draw.choice((0, 0, 5, 50))}MB }}"
                              for _ in range(draw.randint(1, 4)))
            scenario = PROMISES.format(seed=seed, buyers=draw.randint(1, 2), tasks=tasks, every=draw.choice((50, 300, 2000)),
                                       mechanism=draw.choice(("contract_net", "second_price", "confirmed_contract_net")),
                                       acknowledge=draw.choice(("true", "true", "false")),
                                       bidders=draw.randint(1, 8), capacity=draw.randint(1, 5))
            with self.subTest(seed=seed, scenario=scenario):
                path = self.write("promises.yaml", scenario)
                auction = json.loads(self.conclave("run", path, "--json", "--no-trace").stdout)["outcome"]["auction"]
                ends = auction["contract_ends"]
                ends.pop("declined", None)  # who is asked late may say no
                self.assertEqual(set(), set(ends) - {"fulfilled"})
                done += auction["done"]
        self.assertGreater(done, count(40, 200))


OWN = """
seed: 1
platform: { star: { hosts: 5 } }
agents:
  - group: buyer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: MECHANISM, lot: 6, bidders: [drone, truck], tasks: tasks.csv, epsilon: 0.1 }
    workload: { requests: 1 }
  - { group: drone, count: 3, stack: [bidder], bidder: { costs: drones.csv } }
  - { group: truck, count: 4, stack: [bidder], bidder: { costs: trucks.csv } }
stop_at: 10min
checks: [auction_progress, auction_payments, auction_optimum]
"""


class OwnData(CliTest):
    def test_the_best_assignment_of_ones_own_costs(self):
        draw = random.Random(3)
        names = ["north", "south", "Küste", "bridge 4", "mine", "depot"]
        costs = [[draw.choice((None, *range(2, 60))) for _ in names] for _ in range(7)]
        values = [draw.randint(30, 90) for _ in names]
        self.write("tasks.csv", "\ufeffName;Reserve\r\n" + "".join(f"{n};{v},00\r\n" for n, v in zip(names, values)))

        def table(rows, order):
            lines = [["", *(names[task] for task in order)]]
            for i, row in enumerate(rows):
                lines.append([f"no {i}", *("-" if row[task] is None else f"{row[task]},0" for task in order)])
            return "".join(";".join(line) + "\n" for line in lines)

        self.write("drones.csv", table(costs[:3], [3, 1, 0, 5, 4, 2]))
        self.write("trucks.csv", table(costs[3:], range(6)))
        best = max(sum(max(0, values[task] - costs[bidder][task]) if costs[bidder][task] is not None else 0
                       for task, bidder in enumerate(chosen)) for chosen in itertools.permutations(range(7), 6))
        for mechanism in ("vcg", "bertsekas"):
            with self.subTest(mechanism):
                auction = self.run_json(self.write("own.yaml", OWN.replace("MECHANISM", mechanism)))["outcome"]["auction"]
                self.assertEqual((best, best), (auction["welfare"], auction["optimum"]))
                self.assertAlmostEqual(auction["welfare"], auction["kept"] + sum(auction["earned"].values()), 5)

    def test_the_resolved_scenario_needs_no_table(self):
        for name, text in (("tasks.csv", "name,reserve\na,9\nb,8\nc,7\nd,6\ne,5\nf,4\n"), ("drones.csv", "1,2,3,4,5,6\n" * 3),
                           ("trucks.csv", "6,5,4,3,2,1\n" * 4)):
            self.write(name, text)
        first = self.run_json(self.write("own.yaml", OWN.replace("MECHANISM", "vcg")), "--out", "run")
        for table in self.folder.glob("*.csv"):
            table.unlink()
        self.assertEqual(first["fingerprint"], self.run_json("run/scenario.yaml")["fingerprint"])

    def test_a_sweep_notices_another_table(self):
        self.write("drones.csv", "1,2,3,4,5,6\n" * 3)
        self.write("trucks.csv", "6,5,4,3,2,1\n" * 4)
        self.write("own.yaml", OWN.replace("MECHANISM", "vcg"))
        self.write("sweep.yaml", "scenario: own.yaml\nparameters: [ { grid: { stop_at: [9min] } } ]\n"
                                 "metrics: { paid: outcome.auction.paid }\n")
        done = []
        for reserve in (9, 8, 9):
            self.write("tasks.csv", "name,reserve\n" + "".join(f"{name},{reserve}\n" for name in "abcdef"))
            done.append("1 run done" in self.expect(OK, self.conclave("sweep", "run", "sweep.yaml")).stdout)
        self.assertEqual([True, True, False], done)


MONOPOLY = """
seed: SEED
platform: { star: { hosts: 11 } }
crypto: { signatures: modelled }
agents:
  - { group: buyer, count: 1, stack: [auctioneer], workload: { requests: 1000, every: 200ms } }
  - { group: bidder, count: 10, stack: [bidder], bidder: { capacity: 10, quality_least: 0.8, quality_most: 0.8 } }
stop_at: 5min
checks: [auction_progress]
"""


class Newcomers(CliTest):
    @in_both_sizes
    def test_get_a_chance(self):
        for seed in sample((1, 2, 3), 3):
            with self.subTest(seed):
                path = self.write("monopoly.yaml", MONOPOLY.replace("SEED", str(seed)))
                auctions = self.run_json(path, "--no-trace", "--tables")["outcome"]["auction"]["auctions"]
                winners = [auction["tasks"][0]["winner"] for auction in auctions]
                self.assertEqual(10, len(set(winners[:500])))
                paid = sum(auction["tasks"][0]["paid"] for auction in auctions[500:])
                least = sum(min(bid["price"] for bid in auction["bids"]) for auction in auctions[500:])
                self.assertLess(paid, 1.1 * least)


WAITING = """
seed: 2
platform: { star: { hosts: 3, speed: 1Gf } }
agents:
  - group: buyer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ operations: 2Gf, within: 30s, due: DUE }] }
    workload: { requests: 7, every: 200ms }
  - { group: bidder, count: 2, stack: [bidder], bidder: { capacity: CAPACITY } }
stop_at: 5min
checks: [auction_holders, auction_progress, auction_payments]
"""


class Waiting(CliTest):
    def run_with(self, capacity, due):
        path = self.write("waiting.yaml", WAITING.replace("CAPACITY", str(capacity)).replace("DUE", due))
        return self.run_json(path)["outcome"]["auction"]

    def test_who_is_busy_bids_for_later(self):
        auction = self.run_with(4, "1min")
        self.assertEqual((7, 7), (auction["done"], auction["awards"]))
        work = sorted((piece["bidder"], piece["begun_ns"], piece["to_ns"])
                      for each in auction["auctions"] for task in each["tasks"] for piece in task["work"])
        self.assertEqual(7, len(work))
        for (bidder, begun, end), (other, later, _) in itertools.pairwise(work):  # with one core one after the other
            self.assertEqual(2_000_000_000, end - begun)
            self.assertTrue(bidder != other or end <= later)

    def test_a_task_is_called_for_again_until_it_is_due(self):
        auction = self.run_with(1, "1min")
        self.assertEqual((7, 7), (auction["tasks"], auction["done"]))
        self.assertGreater(auction["auctions_total"], 7)
        self.assertAlmostEqual(auction["welfare"], auction["kept"] + sum(auction["earned"].values()), 5)
        auction = self.run_with(1, "5s")
        self.assertEqual(7, auction["tasks"])
        self.assertLess(auction["done"], 7)
        self.assertEqual(7, auction["done"] + auction["failed"])
        self.assertIn("called for", str(auction["auctions"]))

    def test_what_is_done_is_done_when_it_is_due_however_long_its_data_take(self):
        self.write("waiting.yaml", WAITING.replace("CAPACITY", "3").replace("DUE", "12s, input: 200MB"))
        auction = self.run_json("waiting.yaml", "--set", "agents.buyer.workload.requests=20")["outcome"]["auction"]
        self.assertGreater(auction["done"], 2)
        self.assertGreater(auction["failed"], 2)
        self.assertEqual(set(), set(auction["contract_ends"]) - {"fulfilled", "called off", "declined"})
        asked = {}
        for each in auction["auctions"]:
            for task in each["tasks"]:
                request = asked.setdefault(task["task"], each["opened_at_ns"])
                self.assertTrue(all(piece["to_ns"] <= request + 12_000_000_000 for piece in task["work"]))


ROBOTS = """
seed: SEED
platform: { star: { hosts: 6, latency: LATENCY } }
agents: [ { group: robot, count: 6, stack: [cbba], cbba: { tasks: 10, operations: 1Gf } } ]
stop_at: 5min
checks: [auction_holders, cbba_bundles]
"""


class WithoutAuctioneer(CliTest):
    def test_agents_agree_however_far_apart_they_are(self):
        for latency, seed in itertools.product(("10us", "4ms", "30ms", "200ms"), (1, 2, 3)):
            with self.subTest(latency=latency, seed=seed):
                path = self.write("robots.yaml", ROBOTS.replace("SEED", str(seed)).replace("LATENCY", latency))
                bundles = self.run_json(path)["outcome"]["bundles"]
                self.assertEqual((10, 10, 0), (bundles["taken"], bundles["done"], bundles["taken_twice"]))
                for robot in bundles["bundles"]:
                    self.assertEqual(robot["tasks"], [piece["task"] for piece in robot["work"]])


MACHINES = """
seed: 1
platform: { file: machines.xml }
agents:
  - group: buyer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: MECHANISM
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }
        - { of: performance, unit: Mf, least: 1500, most: 2500, weight: 0.5 }
    workload: { requests: 3, every: 1s }
  - { group: bidder, count: 4, stack: [bidder], bidder: { strategy: equilibrium } }
stop_at: 1min
checks: [auction_progress]
"""


class Warnings(CliTest):
    def run_with(self, mechanism, *speeds):
        hosts = "".join(f'<host id="h{i}" speed="{speed}Gf"/>' for i, speed in enumerate(speeds))
        routes = "".join(f'<route src="h{a}" dst="h{b}"><link_ctn id="l"/></route>'
                         for a, b in itertools.combinations(range(len(speeds)), 2))
        self.write("machines.xml", PLATFORM.format(hosts=hosts + '<link id="l" bandwidth="1GBps" latency="1ms"/>', routes=routes))
        return self.run_json(self.write("bounds.yaml", MACHINES.replace("MECHANISM", mechanism)))["warnings"]

    def test_machines_that_do_not_fit_the_bounds(self):
        self.assertEqual([], self.run_with("second_price", 1, 2, 2, 2, 2.5))
        [refused] = self.run_with("second_price", 1, 1, 2, 3, 4)
        self.assertIn("no bid of bidder[0]: their machines do not reach the bound of `performance`, 1500 Mf", refused)

    def test_a_strategy_that_is_not_computed_for_the_mechanism(self):
        self.assertIn("no equilibrium is known for `contract_net`", "".join(self.run_with("contract_net", 2, 2, 2, 2, 2)))


SCORES = """
seed: 4
platform: { star: { hosts: 6 } }
agents:
  - group: buyer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: second_score
      scoring: quasi_linear
      must_buy: MUST
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 100, weight: 0.4 }
        - { of: quality, unit: share, most: 1, weight: 0.3, worth: WORTH }
        - { of: innovation, unit: share, most: 1, weight: 0.3, worth: 20 }
    workload: { requests: 30, every: 500ms }
  - { group: bidder, count: 5, stack: [bidder], bidder: { capacity: 4 } }
stop_at: 5min
checks: [auction_progress, auction_awards, auction_dominance, auction_deletion, auction_trust]
"""


class Scores(CliTest):
    def run_with(self, must, worth, code=OK):
        path = self.write("scores.yaml", SCORES.replace("MUST", must).replace("WORTH", str(worth)))
        return self.run_json(path, code=code)["outcome"]["auction"]

    def test_honesty_is_best_where_what_is_new_is_worth_money(self):
        self.assertEqual(30, self.run_with("true", 80)["done"])
        self.assertEqual(30, self.run_with("false", 80)["done"])

    def test_who_need_not_buy_buys_nothing_at_a_loss(self):
        for worth, least, code in ((5, 0, CHECK_FAILED), (30, 1, OK)):  # a market that buys nothing has stopped serving
            with self.subTest(worth):
                careful = self.run_with("false", worth, code)
                self.assertGreaterEqual(careful["kept"], 0)
                self.assertGreater(careful["kept"], self.run_with("true", worth)["kept"])
                self.assertIn(careful["done"], range(least, 30))


class Optimum(CliTest):
    def test_it_leaves_out_bidders_that_the_task_excludes(self):
        for task, weak in (({"quality_least": 0.8}, {"members": [{"cost": 10, "quality": 0.5}]}),
                           ({"operations": "1Gf", "within": "5s"}, {"members": [{"cost": 10}], "speed": "100Mf"})):
            for faults in ([], [{"link": "loss", "receivers": "weak"}]):
                agents = [{"group": "buyer", "count": 1, "stack": ["auctioneer"], "workload": {"requests": 1},
                           "auctioneer": {"mechanism": "second_price", "tasks": [task], "bidders": ["weak", "able"]}},
                          {"group": "weak", "count": 1, "stack": ["bidder"], "bidder": weak},
                          {"group": "able", "count": 1, "stack": ["bidder"], "bidder": {"members": [{"cost": 60, "quality": 0.9}]}}]
                content = {"seed": 1, "platform": {"star": {"hosts": 3}}, "agents": agents, "faults": faults, "stop_at": "10s"}
                with self.subTest(task=task, faults=faults):
                    outcome = self.run_json(self.write("s.yaml", json.dumps(content)))["outcome"]["auction"]
                    self.assertEqual((2, 1, 0), (outcome["auctions"][0]["asked"], outcome["done"], outcome["gap"]))


if __name__ == "__main__":
    unittest.main()
