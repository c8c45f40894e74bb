"""Predictions, default bounds, copies, accusations and splits of roles, in runs without a faulty manager."""

import itertools
import json
import random
import statistics
import unittest

from job_streams_test import StreamTest, graph, owner, scenario
from sizes import count, in_both_sizes
from support import CHECK_FAILED


class Predictions(StreamTest):
    def test_the_median_job_takes_as_long_as_predicted(self):
        job = {"tasks": 12, "layers": 4, "work": "3Gf", "spread": "80%"}
        for speeds, load, options in (([2, 2, 2, 4, 4, 8, 8], 0.8, {}), ([1, 1, 1, 8, 8], 0.5, {"scheduler": "heft"}),
                                      ([1, 2, 3, 4] * 3, 0.6, {"span": 3})):
            with self.subTest(speeds):
                stream = owner(job, requests=150, arrivals="poisson", every=f"{round(36e3 / sum(speeds) / load)}ms")
                document = scenario(len(speeds) + 1, {"heartbeat": "5s", **options}, stream, stop_at="20min")
                jobs = self.outcome(self.on_hosts([1, *speeds], document))["jobs"]
                ratio = statistics.median(each["predicted"]["makespan"] / each["measured"]["makespan_ns"] for each in jobs)
                self.assertAlmostEqual(1, ratio, delta=0.1)


class Queues(StreamTest):
    def queue(self, *owners, **rest):
        return scenario(3, {"heartbeat": "1s"}, *owners, **{"stop_at": "10min", "checks": ["completion"], **rest})

    def test_a_job_waits_until_its_first_task_starts_and_is_not_late(self):
        """Job k, from 0, arrives after k seconds and starts after 10 k."""
        jobs = owner({"tasks": 2, "work": "10Gf"}, requests=12, every="1s")
        timing = self.report(self.queue(jobs, checks=["completion", {"prediction": {"error": "2%"}}]))["work_timing"]["jobs"]
        self.assertAlmostEqual(9 * 5.5, timing["wait_ns"]["mean"] / 1e9, delta=0.1)
        self.assertAlmostEqual(10, timing["service_ns"]["mean"] / 1e9, delta=0.1)

    def test_a_job_that_is_overtaken_is_not_late(self):
        urgent = owner({"tasks": 40, "work": "10Gf", "priority": 1}, "urgent", start="1s")
        self.assertGreater(self.latencies(self.queue(owner({"tasks": 10, "work": "1Gf"}), urgent))[0], 200)

    def test_a_stuck_job_is_late_although_the_stream_goes_on(self):
        stream = owner({"tasks": 2, "work": "4Gf"}, "stream", requests=60, every="5s")
        document = self.queue(owner({"tasks": 1, "work": "1Gf"}, start="7s"), stream, stop_at="200s",
                              faults=[{"link": "loss", "probability": "100%", "senders": "owner"}])
        report = self.run_json(self.write("stuck.yaml", json.dumps(document)), "--no-trace", "--cause-runs=0", code=CHECK_FAILED)
        self.assertIn("job 1 of owner[0]", report["checks"][0]["detail"])

    def test_later_jobs_do_not_excuse_a_task_that_has_its_worker(self):
        owners = [owner({"graph": [{"work": "1Gf", "actual_work": "900Gf"}]}),
                  owner({"tasks": 1, "work": "4Gf"}, "stream", requests=25, every="5s", start="3s")]
        document = scenario(5, {"heartbeat": "1s"}, *owners, stop_at="120s", checks=["completion"])
        report = self.run_json(self.write("stuck.yaml", json.dumps(document)), "--no-trace", code=CHECK_FAILED)
        self.assertRegex(report["checks"][0]["detail"], r"job 1 of owner\[0\].* has not ended by")


class HonestMembers(StreamTest):
    def test_copies_of_a_long_task_get_rarer(self):
        """They start after about 2, 8 and 20 s."""
        job = {"graph": [{"work": "1Gf", "actual_work": "40Gf"}, *[{"work": "1Gf"}] * 3]}
        waste = self.outcome(scenario(9, {"enforce_deadlines": True}, owner(job)))["waste"]
        self.assertEqual((3, 0), (waste["repeated_executions"], waste["accusations"]))
        teams = scenario(13, {"enforce_deadlines": True, "span": 3}, owner(job))
        self.assertEqual(5, self.outcome(teams)["waste"]["repeated_executions"])

    def test_workers_whose_results_are_outstanding_are_not_idle(self):
        """Half of each team computes long tasks, while short ones queue at the other half."""
        owners = [owner({"tasks": 8, "work": "20Gf"}, "long"), owner({"tasks": 100, "work": "100Mf"}, "short", start="1s")]
        self.assertEqual(0, self.outcome(scenario(21, {"span": 4, "ability_low": 100}, *owners))["waste"]["accusations"])


def list_schedule(works, speeds):
    """The makespan if each task, longest first, goes to the worker that finishes it first."""
    free = [0.0] * len(speeds)
    for work in sorted(works, reverse=True):
        end, worker = min((free[i] + work / speed, i) for i, speed in enumerate(speeds))
        free[worker] = end
    return max(free)


def best_split(roles, speeds):
    splits = {tuple(tuple(speed for speed, held in zip(speeds, split) if held == role) for role in range(len(roles)))
              for split in itertools.product(range(len(roles)), repeat=len(speeds))}
    times = [{holders: list_schedule(works, holders) for holders in {split[role] for split in splits} if holders}
             for role, works in enumerate(roles)]
    return min(max(time[holders] for time, holders in zip(times, split)) for split in splits if all(split))


class Roles(StreamTest):
    def makespan(self, roles, speeds):
        tasks = [{"skill": f"r{role}", **task} for role, works in enumerate(roles)
                 for task in graph((work, []) for work in works)["graph"]]
        options = {"structure": "flat", "heartbeat": "5s", "ability_low": 100, "switch_roles": False,
                   "roles": [{"skill": f"r{role}"} for role in range(len(roles))]}
        document = scenario(len(speeds) + 1, options, owner({"graph": tasks}), stop_at="10min")
        return self.outcome(self.on_hosts([1, *speeds], document))["jobs"][0]["measured"]["makespan_ns"] / 1e9

    def ratio_to_best_split(self, seed):
        stream = random.Random(seed)
        speeds = [1, *(stream.choice([1, 1, 2, 3, 5, 10, 20]) for _ in range(stream.randint(3, 5))), stream.choice([5, 10, 20])]
        sizes = [stream.choice([1, 3, 10, 30]) for _ in range(stream.randint(2, 3))]
        roles = [[size * stream.choice([1, 1, 1.5]) for _ in range(stream.randint(2, 24))] for size in sizes]
        return self.makespan(roles, speeds) / best_split(roles, speeds)

    def test_slow_workers_get_the_short_tasks(self):
        for scale in (1, 10):
            makespan = self.makespan([[10] * 16 * scale, [1] * 32 * scale], [10] * 4 * scale + [1] * 8 * scale)
            self.assertAlmostEqual(4, makespan, delta=0.1)

    @in_both_sizes
    def test_no_split_is_much_faster(self):
        self.assertLess(max(map(self.ratio_to_best_split, range(count(6, 30)))), 1.15)


if __name__ == "__main__":
    unittest.main()
