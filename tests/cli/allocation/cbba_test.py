"""CBBA over an overlay, with a workload, and with agents that stay silent."""

import json
import unittest

from auction_faults_test import AuctionTest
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
            report = self.simulate(robots(6, options, self.line(6), far_apart))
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
            self.assert_cause(report, "2 tasks stayed with an agent that is down (`reallocate`")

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
