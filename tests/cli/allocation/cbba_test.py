"""CBBA over an overlay, with a workload, and with agents that stay silent."""

import itertools
import json
import math
import random
import re
import unittest

from auction_faults_test import AuctionTest, expecting
from support import CHECK_FAILED


def robots(count=6, options="tasks: 12, operations: 2Gf", group="", faults="", seed=1, stop_at="120s"):
    return f"""
seed: {seed}
platform: {{ star: {{ hosts: {count} }} }}
agents: [{{ group: robot, count: {count}, stack: [cbba], cbba: {{ {options} }}, {group} }}]
faults: [{faults}]
stop_at: {stop_at}
checks: [auction_holders, cbba_bundles]
"""


def greedy(costs, capacity):
    """The sequential greedy assignment, which CBBA must reach on any connected graph (Choi, Brunet, How 2009)."""
    bundles = [[] for _ in costs]
    for _, agent, task in sorted((cost, agent, task) for agent, row in enumerate(costs) for task, cost in enumerate(row, 1)):
        if len(bundles[agent]) < capacity and not any(task in bundle for bundle in bundles):
            bundles[agent].append(task)
    return bundles


class Fleet:
    """Robots on unequal hosts, and the time-discounted reward of Choi, Brunet and How in floating point."""
    HALF_LIFE = 20
    SPEEDS = (1, 4, 0.5)

    def __init__(self, seed, shuttle):
        rng = random.Random(seed)
        self.shuttle = shuttle
        self.homes = [(rng.randint(0, 9), rng.randint(0, 9)) for _ in self.SPEEDS]
        self.places = [(rng.randint(0, 9), rng.randint(0, 9)) for _ in range(5)]
        self.work = [rng.randint(5, 40) for _ in self.places]
        self.costs = [[rng.randint(1, 3000) / 100 for _ in self.places] for _ in self.homes]

    def platform(self):
        hosts = "".join(f'<host id="h{rank}" speed="{speed}Gf"/>' for rank, speed in enumerate(self.SPEEDS))
        routes = "".join(f'<route src="h{a}" dst="h{b}"><link_ctn id="l"/></route>' for a, b in ((0, 1), (0, 2), (1, 2)))
        return ('<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd"><platform version="4.1">'
                f'<zone id="z" routing="Full">{hosts}<link id="l" bandwidth="1Gbps" latency="1ms"/>{routes}</zone></platform>')

    def options(self):
        return json.dumps({"tasks": [{"x": x, "y": y, "operations": f"{work}Gf"} for (x, y), work in zip(self.places, self.work)],
                           "members": [{"x": x, "y": y} for x, y in self.homes], "costs": self.costs, "capacity": 3,
                           "travel": "shuttle" if self.shuttle else "tour", "crossing": "1s",
                           "half_life": f"{self.HALF_LIFE}s"})[1:-1]

    def arrivals(self, robot, route):
        now, here = 0, self.homes[robot]
        for task in route:
            way = math.dist(here, self.places[task])
            yield now + way
            now += way * (1 + self.shuttle) + self.work[task] / self.SPEEDS[robot]
            here = here if self.shuttle else self.places[task]

    def reward(self, robot, route):
        return sum((100 - self.costs[robot][task]) * 0.5 ** (time / self.HALF_LIFE)
                   for task, time in zip(route, self.arrivals(robot, route)))

    def sequential_greedy(self):
        routes = [[] for _ in self.homes]
        for _ in self.places:
            longer = [(robot, route[:at] + [task] + route[at:]) for robot, route in enumerate(routes) if len(route) < 3
                      for task in set(range(len(self.places))).difference(*routes) for at in range(len(route) + 1)]
            robot, route = max(longer, key=lambda each: self.reward(*each) - self.reward(each[0], routes[each[0]]))
            routes[robot] = route
        return routes

    def optimum(self):
        def best(robot, owners):
            tasks = [task for task, owner in enumerate(owners) if owner == robot]
            return max(self.reward(robot, route) for route in itertools.permutations(tasks, min(3, len(tasks))))
        return max(sum(best(robot, owners) for robot in range(3)) for owners in itertools.product(range(3), repeat=5))


class Scores(AuctionTest):
    def test_value_optimum_and_times_are_those_of_the_paper(self):
        for seed, shuttle in itertools.product(range(4), (True, False)):
            with self.subTest(seed=seed, shuttle=shuttle):
                fleet = Fleet(seed, shuttle)
                self.write("fleet.xml", fleet.platform())
                text = robots(3, fleet.options(), stop_at="10min").replace("star: { hosts: 3 }", "file: fleet.xml")
                result = self.simulate(text)["outcome"]["bundles"]
                routes = [[task - 1 for task in robot["tasks"]] for robot in result["bundles"]]
                if shuttle:  # the paper's Theorem 1 requires diminishing marginal gain
                    self.assertEqual(fleet.sequential_greedy(), routes)
                self.assertAlmostEqual(sum(fleet.reward(*each) for each in enumerate(routes)), result["value"], delta=1e-4)
                self.assertAlmostEqual(fleet.optimum(), result["optimum"], delta=1e-4)
                for robot, route in enumerate(routes):
                    for expected, piece in zip(fleet.arrivals(robot, route), result["bundles"][robot]["work"], strict=True):
                        self.assertAlmostEqual(expected + 0.1, piece["from_ns"] / 1e9, delta=0.1)

    def test_a_task_is_taken_however_late_it_is_reached(self):
        options = "tasks: 4, capacity: 2, operations: 600Gf, travel: tour, half_life: 1s, crossing: 1s"
        self.assertEqual(4, self.simulate(robots(2, options, stop_at="30min"))["outcome"]["bundles"]["done"])

    def arrival(self, at, distance):
        """The robot at the place of two tasks of 100 s has begun the first when the second arrives."""
        self.write("arrival.csv", f"time (s)\n{at}\n")
        options = (f"tasks: [{{ x: 0, y: 0, operations: 100Gf }}], members: [{{ x: 0, y: 0 }}, {{ x: {distance}, y: 0 }}], "
                   "costs: [[0], [0]], travel: tour, crossing: 1s, half_life: 60s")
        text = robots(2, options, "workload: { replay: { file: arrival.csv } }", stop_at="5min")
        return self.simulate(text)["outcome"]["bundles"]

    def test_the_backlog_of_a_busy_robot_counts(self):
        for at, distance, tasks, delay in ((10, 30, [1, 1], 30), (80, 30, [2, 0], 20)):
            with self.subTest(at=at):
                result = self.arrival(at, distance)
                self.assertEqual(tasks, [len(robot["work"]) for robot in result["bundles"]])
                self.assertAlmostEqual(100 + 100 * 0.5 ** (delay / 60), result["value"], delta=0.3)


class HalfLife(AuctionTest):
    def fleet(self, options, count=4, group="", tasks="12"):
        text = f"agents: [{{ group: robot, count: {count}, stack: [cbba], {group} " \
               f"cbba: {{ tasks: {tasks}, capacity: 12, travel: tour, {options} }} }}]"
        return self.run_json(self.write("s.yaml", text), "--no-trace", "--out", "out")

    def shares(self, result):
        return [len(robot["work"]) for robot in result["outcome"]["bundles"]["bundles"]]

    def half_life_s(self):
        value, unit = re.search(r"half_life: ([\d.]+)(\w+)", (self.folder / "out/scenario.yaml").read_text()).groups()
        return float(value) * {"ms": 0.001, "s": 1, "min": 60}[unit]

    def test_equal_robots_share_long_tasks_equally(self):
        for options, group in (("operations: 300Gf", ""), ("operations: 3000Gf, crossing: 0s", ""),
                               ("operations: 3Gf", "host_speed: 10Mf,")):
            with self.subTest(options):
                result = self.fleet(f"{options}, cost_least: 10, cost_most: 10", group=group)
                self.assertEqual(([3, 3, 3, 3], []), (self.shares(result), result["warnings"]))

    def test_equal_robots_share_a_burst_of_long_tasks(self):
        result = self.fleet("operations: 300Gf, cost_least: 10, cost_most: 10, heartbeat: 10s", tasks="0",
                            group="workload: { requests: 3, every: 1s },")
        self.assertEqual([3, 3, 3, 3], self.shares(result))

    def test_the_vehicle_among_the_orders_takes_them_all(self):
        orders = json.dumps([{"x": 100 + x, "y": y} for x, y in ((1, 1), (2, 3), (-2, 2), (-3, -2), (3, -3))])
        options = "crossing: 1min, operations: 300Gf, members: [{ x: 0, y: 0 }, { x: 100, y: 0 }]"
        self.assertEqual([0, 5], self.shares(self.fleet(options, 2, tasks=orders)))

    def test_the_default_stays_for_short_tasks_and_then_grows_without_a_step(self):
        defaults = []
        for work in (1, 60, 70, 80, 90, 100):
            self.fleet(f"operations: {work}Gf")
            defaults.append(self.half_life_s())
        self.assertEqual([10, 10], defaults[:2])
        self.assertTrue(all(1 < longer / shorter <= 1.25 for shorter, longer in itertools.pairwise(defaults[1:])), defaults)

    def test_a_short_stated_value_gets_a_warning_whose_advice_helps(self):
        options = "operations: 300Gf, cost_least: 10, cost_most: 10, half_life: "
        result = self.fleet(options + "10s")
        self.assertEqual([9, 1, 1, 1], self.shares(result))

        (warning,) = result["warnings"]
        result = self.fleet(options + re.search(r"half_life` is 10s.* at least (\w+)", warning)[1])
        self.assertEqual(([3, 3, 3, 3], []), (self.shares(result), result["warnings"]))

    def test_bundles_that_stay_small_need_no_long_half_life(self):
        self.assertEqual([], self.fleet("operations: 300Gf, half_life: 10s", count=12)["warnings"])


class Overlays(AuctionTest):
    def line(self, count):
        self.write("line.txt", "".join(f"{rank} {rank + 1}\n" for rank in range(count - 1)))
        return "overlay: { file: line.txt }"

    def test_it_converges_to_the_greedy_assignment_within_its_bound(self):
        agents, tasks = 10, 14
        for seed in range(1, 6):
            costs = [[1 + (seed * 17 + (agent * tasks + task) * 59) % 149 / 2 for task in range(tasks)] for agent in range(agents)]
            options = f"tasks: {tasks}, costs: {json.dumps([' '.join(map(str, row)) for row in costs])}"
            for overlay in self.line(agents), "overlay: { random_regular: { degree: 3 } }":
                with self.subTest(overlay, seed=seed):
                    outcome = self.simulate(robots(agents, options, overlay, seed=seed))["outcome"]
                    self.assertEqual(greedy(costs, 2), [agent["tasks"] for agent in outcome["bundles"]["bundles"]])
                    diameter = agents - 1 if "file" in overlay else 5
                    self.assertLessEqual(outcome["bundles"]["rounds"], tasks * diameter)

    def test_one_bid_needs_as_many_rounds_as_the_line_has_edges(self):
        for count in 3, 12:
            costs = json.dumps([str(10 + rank) for rank in range(count)])
            report = self.simulate(robots(count, f"tasks: 1, costs: {costs}", self.line(count)))
            self.assertEqual(count - 1, report["outcome"]["bundles"]["rounds"])
            self.assertIn(f"after {count - 1} of {count - 1} rounds", report["checks"][1]["detail"])

    def test_tables_travel_only_along_edges(self):
        far_apart = '{ link: partition, between: ["robot[0..1]", "robot[3..5]"] }'
        for options in "tasks: 12", "tasks: 12, reallocate: true":
            report = self.simulate(robots(6, options, self.line(6), far_apart) + expecting("idle_link_fault"))
            self.assert_work(report, 12, 12, kind="bundle_tasks")
            self.assertEqual(0, report["metrics"]["messages_dropped"])


class Workloads(AuctionTest):
    def test_each_request_is_a_task_and_the_run_ends_with_the_last(self):
        for options in "", "travel: tour", "travel: shuttle, crossing: 1s", "neighbours: ring":
            with self.subTest(options):
                report = self.simulate(robots(options=f"tasks: 4, operations: 100Mf, {options}",
                                              group="workload: { requests: 5, every: 1s }"))
                self.assert_work(report, 34, 34, kind="bundle_tasks")
                self.assertEqual([], report["warnings"])
                self.assertLess(report["sim_time_s"], 100)

    def test_the_cheapest_idle_agent_wins(self):
        options = "tasks: 0, capacity: 3, costs: ['30', '10', '20']"
        report = self.simulate(robots(3, options, "workload: { requests: 2, every: 1s }"))
        won = [sorted(agent.get("tasks", [])) for agent in report["outcome"]["bundles"]["bundles"]]
        self.assertEqual([[], [1, 2, 3, 4, 5, 6], []], won)

    def test_finished_tasks_leave_the_messages(self):
        def bytes_per_message(requests):
            metrics = self.simulate(robots(3, "tasks: 0", f"workload: {{ requests: {requests}, every: 300ms }}"))["metrics"]
            return metrics["bytes_sent"] / metrics["messages_sent"]
        self.assertLess(bytes_per_message(100), 1.1 * bytes_per_message(10))

    def test_heavy_loss_gives_no_task_two_holders(self):
        for seed in range(1, 6):
            text = robots(options="tasks: 6, quiet: 1, neighbours: ring, operations: 1Gf", group="workload: { requests: 3 }",
                          faults="{ link: loss, probability: 50% }", seed=seed)
            self.assert_work(self.simulate(text), 24, 24, kind="bundle_tasks")

    def test_a_request_to_an_agent_that_is_down_fails(self):
        report = self.simulate(robots(options="tasks: 0", group="workload: { requests: 3, every: 1s }",
                                      faults='{ behaviour: crash, agents: "robot[1]", at: 1500ms }'))
        self.assert_work(report, 18, 17, 1, "bundle_tasks")
        self.assert_cause(report, "1 task reached an agent while it was down")

    def test_an_agent_that_lost_its_state_erases_none_of_its_earlier_tasks(self):
        fault = '{ behaviour: crash_recover, agents: "robot[1]", at: 1500ms, until: 1999ms, state: lost }'
        report = self.simulate(robots(3, "tasks: 2, operations: 3Gf", "workload: { requests: 4, every: 1s }", fault))
        self.assert_work(report, 14, 14, kind="bundle_tasks")


class Reallocation(AuctionTest):
    OPTIONS = "tasks: 12, operations: 2Gf, reallocate: true"

    def test_the_tasks_of_a_silent_agent_are_done_by_others(self):
        for fault in ("crash, at: 1s", "pause, from: 1s, until: 9s", "crash_recover, at: 1s, until: 9s",
                      "crash_recover, at: 1s, until: 1100ms, state: lost"):
            with self.subTest(fault):
                report = self.simulate(robots(options=self.OPTIONS, faults=f'{{ agents: "robot[2]", behaviour: {fault} }}'))
                self.assert_work(report, 12, 12, kind="bundle_tasks")
                self.assertEqual([2, 1], [report["outcome"]["bundles"][key] for key in ("reallocated", "repeated_executions")])

    def test_without_the_option_the_cause_names_it(self):
        crash = '{ behaviour: crash, agents: "robot[2]", at: 1s }'
        for options, group in ("", ""), ("reallocate: false", "workload: { requests: 1, start: 30s }"):
            report = self.simulate(robots(options=f"tasks: 12, operations: 2Gf, {options}", group=group, faults=crash))
            self.assert_cause(report, "2 tasks stayed with an agent that is down; see `reallocate`")

    def test_a_holder_can_go_down_before_the_others_know_of_its_claim(self):
        scenario = """\
platform: { star: { latency: 1ms } }
agents:
  - group: robot
    count: 3
    stack: [cbba]
    cbba: { tasks: 2, capacity: 2, operations: 100Mf, costs: [[50, 50], [60, 60], [10, 10]] }
    workload: { requests: 2, every: 1us, start: 0s }
faults:
  - { link: partition, receivers: "robot[0..1]", until: 380ms }
  - { %s, from: 285ms, until: 4s }
"""
        bundles = self.simulate(scenario % 'behaviour: pause, agents: "robot[2]"')["outcome"]["bundles"]
        self.assertEqual([8, 2, 0], [bundles[key] for key in ("done", "reallocated", "taken_twice")])
        # A holder that keeps running has no such excuse.
        report = self.simulate(scenario % 'link: partition, senders: "robot[2]"', CHECK_FAILED)
        self.assertIn("have both agreed", str(report["checks"]))

    def test_an_agent_that_lost_its_state_is_not_its_own_rival(self):
        report = self.simulate("""\
seed: 160
platform: { star: { latency: 1ms } }
agents:
  - group: r
    count: 3
    stack: [cbba]
    cbba: { tasks: 2, capacity: 2, operations: 6Gf, quorum: true }
    workload: { requests: 2, every: 1s }
faults:
  - { behaviour: pause, agents: "r[2]", at: 1063ms, until: 10063ms }
  - { link: partition, senders: "r[0]", at: 95ms, until: 1695ms }
  - { behaviour: crash_recover, agents: "r[0]", at: 397ms, until: 3497ms, state: lost }
""")
        self.assertEqual(0, report["outcome"]["bundles"]["taken_twice"])

    def test_a_short_pause_costs_no_task(self):
        pause = '{ behaviour: pause, agents: "robot[2]", from: 1s, until: 2s }'
        self.assertEqual(0, self.simulate(robots(options=self.OPTIONS, faults=pause))["outcome"]["bundles"]["reallocated"])

    def test_a_minority_releases_its_tasks_only_with_a_quorum(self):
        cut = '{ link: partition, between: ["robot[0..1]", "robot[2..5]"], from: 1s, until: 30s }'
        options = "tasks: 12, operations: 8Gf, reallocate: true, capacity: 3"
        self.simulate(robots(options=options, faults=cut), CHECK_FAILED)
        self.assert_work(self.simulate(robots(options=f"{options}, quorum: true", faults=cut)), 12, 12, kind="bundle_tasks")

    def test_too_short_a_silence_is_reported(self):
        report = self.run_json(self.write("short.yaml", robots(options=f"{self.OPTIONS}, silence: 300ms")), "--no-trace")
        self.assertIn("silence", " ".join(report["warnings"]))


if __name__ == "__main__":
    unittest.main()
