"""Generated workloads: Poisson arrivals, phases, bursts, profiles, sizes and durations."""

import collections
import json
import math
import statistics
import unittest

from python_support import HEADER
from support import OK, SMALL
from workload_support import SECOND, WorkloadTest, senders

POISSON = {"arrivals": "poisson", "every": "10ms"}
EVERYTHING = {**POISSON, "duration": "2s", "burst": 3, "payload": "2kB", "sizes": {"distribution": "lognormal", "shape": 1},
              "profile": [{"for": "300ms", "factor": 0.5, "ramp_to": 2}, {"for": "200ms", "factor": 0}]}


def distance_from(cdf, samples):
    """Kolmogorov and Smirnov's statistic times the root of n. It exceeds 1.95 with a probability of 0.1%."""
    n = len(samples)
    return math.sqrt(n) * max(max(cdf(x) - i / n, (i + 1) / n - cdf(x)) for i, x in enumerate(sorted(samples)))


class Times(WorkloadTest):
    def test_a_duration_replaces_the_count_and_the_first_limit_wins(self):
        grid = [SECOND + i * 300_000_000 for i in range(4)]
        for shape in ({}, {"arrivals": "periodic"}):
            workload = {"start": "1s", "every": "300ms", **shape}
            self.assertEqual([grid], self.times({**workload, "duration": "1s"}))
            self.assertEqual([grid[:3]], self.times({**workload, "duration": "900ms", "requests": 9}))
            self.assertEqual([grid[:2]], self.times({**workload, "duration": "1s", "requests": 2}))

    def test_poisson_intervals_are_exponential_with_the_mean_every(self):
        first, second = self.times({**POISSON, "requests": 1500}, count=2)
        self.assertEqual(set(), set(first) & set(second))
        intervals = [b - a for times in (first, second) for a, b in zip([0, *times], times)]
        self.assertEqual(3000, len(intervals))
        self.assertLess(distance_from(lambda x: 1 - math.exp(-x / 1e7), intervals), 1.95)

    def test_random_phases_are_uniform_and_keep_the_period(self):
        times = self.times({"requests": 2, "every": "5s", "phase": "random"}, count=300)
        self.assertLess(distance_from(lambda x: x / 5e9, [first for first, _ in times]), 1.95)
        self.assertLessEqual(max(abs(second - first - 5 * SECOND) for first, second in times), 1)

    def test_bursts_keep_the_mean_rate(self):
        self.assertEqual([[0] * 3 + [3 * SECOND] * 3 + [6 * SECOND]], self.times({"requests": 7, "every": "1s", "burst": 3}))

    def test_a_profile_repeats_its_steps_and_pauses(self):
        profile = [{"for": "1s", "factor": 0}, {"for": "2s", "factor": 4}, {"for": "1s"}]
        times = self.times({"duration": "8s", "every": "100ms", "profile": profile})[0]
        self.assertEqual({1: 40, 2: 40, 3: 10, 5: 40, 6: 40, 7: 10}, collections.Counter(time // SECOND for time in times))

    def test_a_ramp_is_linear_for_both_patterns(self):
        ramp = {"duration": "10s", "every": "10ms", "profile": [{"for": "10s", "factor": 0, "ramp_to": 2}]}
        periodic = self.times(ramp)[0]
        self.assertEqual(1000, len(periodic))
        self.assertLessEqual(max(abs(time - math.sqrt(k / 1000) * 1e10) for k, time in enumerate(periodic)), 1)
        self.assertLess(distance_from(lambda x: (x / 1e10) ** 2, self.times({**ramp, **POISSON})[0]), 1.95)

    def test_times_depend_on_the_seed_the_group_name_and_the_rank_only(self):
        workload = {**POISSON, "requests": 5}
        alone = self.times(workload)[0]
        self.assertNotEqual(alone, self.times(workload, seed=2)[0])
        scenario = senders({**workload, "payload": "1kB", "sizes": "exponential"}, count=3)
        scenario["agents"].reverse()
        self.assertEqual(alone, [event["t"] for event in self.events(scenario)
                                 if event["event"] == "requested" and event["agent"] == 1])

    def test_an_endless_workload_runs_until_stop_at(self):
        report = self.report(senders({**POISSON, "requests": 10**9}, stop_at="2s"), "--no-trace")
        self.assertEqual(report["metrics"]["requests"], report["work"]["messages"]["offered"])
        self.assertAlmostEqual(200, report["metrics"]["requests"], delta=4 * math.sqrt(200))


class Sizes(WorkloadTest):
    def test_sizes_have_their_distribution_and_the_mean_payload(self):
        laws = [("exponential", lambda x: 1 - math.exp(-x / 1e5)), ("uniform", lambda x: x / 2e5),
                ({"distribution": "pareto", "shape": 2}, lambda x: 1 - (5e4 / x) ** 2),
                ({"distribution": "lognormal", "shape": 1}, lambda x: statistics.NormalDist(-0.5).cdf(math.log(x / 1e5)))]
        for sizes, cdf in laws:
            with self.subTest(sizes):
                self.assertLess(distance_from(cdf, self.sizes({"requests": 800, "payload": "100kB", "sizes": sizes})), 1.95)

    def test_cap_limits_sizes(self):
        sizes = self.sizes({"requests": 50, "payload": "1kB", "sizes": {"distribution": "exponential", "cap": "1500B"}})
        self.assertEqual(1500, max(sizes))
        self.assertLess(min(sizes), 500)


class Everywhere(WorkloadTest):
    def test_both_executors_and_the_recorded_scenario_give_the_same_run(self):
        exact = self.report(senders(EVERYTHING, count=20, executor="exact"))
        self.assertGreater(exact["metrics"]["requests"], 1000)
        self.assertEqual(exact["fingerprint"], self.run_json("out/scenario.yaml", "--no-trace")["fingerprint"])
        windowed = self.report(senders(EVERYTHING, count=20, executor="windowed"), "--threads", "2", "--no-trace")
        self.assertEqual(("windowed", exact["fingerprint"]), (windowed["executor"], windowed["fingerprint"]))

    def test_python_agents_get_the_same_times_and_sizes(self):
        wanted = [f"{time} {size}" for time, size in zip(self.times(EVERYTHING)[0], self.sizes(EVERYTHING))]
        self.write("mine.py", HEADER + '@conclave.protocol("mine")\nclass Mine(Base):\n'
                   "    def on_request(self, number, payload_bytes):\n        self.note(payload_bytes)\n")
        scenario = senders(EVERYTHING, python=["mine.py"])
        scenario["agents"] = [{"group": "sender", "count": 1, "stack": ["mine"], "workload": EVERYTHING}]
        self.assertEqual(wanted, [f"{event['t']} {event['record']['text']}" for event in self.events(scenario)
                                  if event["event"] == "emitted"])

    def test_a_search_shortens_a_random_workload(self):
        self.write("s.yaml", SMALL.replace("{ requests: 3, every: 100ms }", json.dumps(EVERYTHING)))
        self.expect(OK, self.conclave("explore", "s.yaml", "--schedules", "3"))


class Errors(WorkloadTest):
    def test_contradictions_and_excesses_are_refused(self):
        for workload, message in [
                ({"start": "1s"}, "expected `requests`, `duration` or `replay`"),
                ({"requests": 1, "arrivals": "poison"}, "did you mean `poisson`?"),
                ({"requests": 1, **POISSON, "phase": "random"}, "Poisson arrivals have no phase"),
                ({"requests": 1, "profile": [{"for": "1s", "factor": 0}]}, "the profile offers no requests"),
                ({"requests": 1, "profile": []}, "the profile offers no requests"),
                ({"requests": 1, "sizes": "exponential"}, "expected a `payload` above 0B"),
                ({"requests": 1, "payload": "1kB", "sizes": "lognormal"}, "needs a `shape`"),
                ({"duration": "1h", "every": "1ns"}, "more than 1000000000 requests"),
                ({"duration": "1h", "every": "10us", "arrivals": "poisson"}, "more than 100000000 generated requests")]:
            with self.subTest(workload):
                self.assertIn(message, self.refused(workload))


if __name__ == "__main__":
    unittest.main()
