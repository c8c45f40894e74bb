"""The speed that a group gives to its hosts, and the speed that bidders only promise."""

import json
import math
import statistics
import unittest

from support import USAGE, CliTest
from sweep_support import Sweeps

MARKET = """\
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer: { mechanism: first_price, tasks: [{ operations: 1Gf }] }
    workload: { requests: 1 }
  - group: bidder
    count: 3
    stack: [bidder]
    host_speed: [2Gf, 250Mf, 500Mf]
    bidder: { members: [{ cost: 20 }, { cost: 10 }, { cost: 30 }] }
"""
TEAM = """\
agents:
  - { group: member, count: 4, stack: [hierarchy_member], host_speed: 500Mf }
  - { group: owner, stack: [job_owner], job_owner: { job: { graph: [{ work: 1Gf }] } }, workload: { requests: 1 } }
"""
SAMPLED = """\
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer: { criteria: { performance: 1 }, tasks: [{ operations: 1Gf }] }
    workload: { requests: 1 }
  - group: bidder
    count: 20
    stack: [bidder]
    host_speed: { distribution: lognormal, mean: 1Gf, shape: 0.5 }
"""


def seconds(result: dict) -> int:
    return round(result["performance"]["latency_ns"]["max"] / 1e9)


class HostSpeed(CliTest):
    def market(self, *settings: str) -> dict:
        return self.run_json(self.write("s.yaml", MARKET), "--strict", "-o", "out", *(f"--set={each}" for each in settings))

    def test_each_agent_computes_at_its_own_speed_on_every_generated_platform(self) -> None:
        self.write("ring.csv", "source,target,latency (ms)\nn10,n2,1\nn2,n1,1\nn1,n3,1\nn3,n10,1\n")
        for platform in ("star: {hosts: 12}", "cluster: {racks: 2, hosts: 11}", "graph: {file: ring.csv}",
                         "regions: {names: [us, eu], round_trips: [[2ms, 9ms], [9ms, 2ms]], sizes: [1, 4]}"):
            with self.subTest(platform):
                self.assertEqual(4, seconds(self.market(f"platform={{{platform}}}")))

    def test_one_speed_applies_to_all_workers(self) -> None:
        self.assertEqual(2, seconds(self.run_json(self.write("s.yaml", TEAM), "--strict")))

    def test_the_stored_scenario_reproduces_the_run(self) -> None:
        self.assertEqual(self.market()["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

    def test_a_task_that_only_the_fastest_host_can_finish_in_time_is_sold(self) -> None:
        result = self.market("agents.buyer.auctioneer.tasks=[{operations: 2Gf, due: 3s}]")
        self.assertEqual(1, seconds(result))

    def test_a_promise_is_compared_with_the_bidders_own_host(self) -> None:
        self.assertNotIn("only a promise", str(self.market("agents.bidder.bidder.members[0].speed=2Gf")["notes"]))
        result = self.market("agents.bidder.bidder.speed=250Mf")
        self.assertIn("`agents.bidder.bidder.speed` is only a promise: bidder[0] promises 250Mf on a host of 2Gf, and 1 other",
                      str(result["notes"]))

    def test_a_speed_without_effect_is_noted(self) -> None:
        result = self.market("agents.buyer.host_speed=2Gf", "platform.star.speed=3Gf")
        self.assertIn("`platform.star.speed` has no effect: the `host_speed` of every group", str(result["notes"]))

    def test_agents_share_a_host_only_at_the_same_speed(self) -> None:
        result = self.expect(USAGE, self.conclave("run", self.write("s.yaml", MARKET), "--set=platform.star.hosts=3"))
        self.assertIn("buyer[0] and bidder[2] differ in `host_speed` (1Gf and 500Mf), but share the host `host-0`", result.stderr)
        self.market("platform.star.hosts=3", "agents.buyer.host_speed=500Mf")

    def test_errors(self) -> None:
        for text, message in ((MARKET + "platform: { file: cluster_two_level.xml }", "`host_speed` on a platform file"),
                              (MARKET.replace("2Gf, ", ""), "`host_speed` lists 2 speeds, but `bidder` has 3 agents"),
                              (MARKET.replace("2Gf", "0f"), "`0f` is out of range"),
                              (MARKET.replace("host_speed", "speed"), "unknown key `speed`(?s:.*)`host_speed")):
            result = self.expect(USAGE, self.conclave("validate", self.write("s.yaml", text)))
            self.assertRegex(result.stderr, rf"s\.yaml:9:\d+: error: {message}")


class SampledSpeeds(Sweeps):
    def speeds(self, *arguments: str) -> list[float]:
        """The speed of each bidder in Gf, as it declares it at the start."""
        self.run_json(self.write("s.yaml", SAMPLED), "-o", "out", "--trace", *arguments)
        events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines())
        return [event["record"]["performance"] / 1e9 for event in events if event.get("record", {}).get("name") == "bidder_ability"]

    def test_speeds_follow_their_distribution(self) -> None:
        logarithms = [math.log(speed) for speed in self.speeds("--set=agents.bidder.count=1000")]
        self.assertAlmostEqual(-0.5 ** 2 / 2, statistics.mean(logarithms), delta=3 * 0.5 / 1000 ** 0.5)
        self.assertAlmostEqual(0.5, statistics.stdev(logarithms), delta=3 * 0.5 / 2000 ** 0.5)

    def test_speeds_stay_within_their_bounds(self) -> None:
        for keys, bounds in (("", (0.1, None)), (", least: 500Mf, cap: 2Gf", (0.5, 2)), (", cap: 50Mf", (0.05, 0.05))):
            speeds = self.speeds("--set=agents.bidder.count=100",
                                 f"--set=agents.bidder.host_speed={{distribution: exponential, mean: 1Gf{keys}}}")
            self.assertEqual(bounds, (min(speeds), bounds[1] and max(speeds)))

    def test_a_larger_group_keeps_the_speeds_of_a_smaller_one(self) -> None:
        speeds = self.speeds()
        self.assertEqual(speeds, self.speeds("--set=agents.bidder.count=50", "--set=agents.buyer.count=2")[:20])
        self.assertNotEqual(speeds, self.speeds("--seed=2"))

    def test_the_stored_scenario_reproduces_the_run(self) -> None:
        first = self.run_json(self.write("s.yaml", SAMPLED), "-o", "out")
        self.assertEqual(first["fingerprint"], self.run_json("out/scenario.yaml", "--strict")["fingerprint"])

    def test_in_a_sweep_the_fastest_surviving_host_does_the_task(self) -> None:
        expected = []
        for seed in 1, 2:
            speeds = self.speeds(f"--seed={seed}")
            expected += [1 / max(speeds[2:count]) for count in (4, 20)]

        self.write("sweep.yaml", """\
scenario: s.yaml
set: { faults: [{ behaviour: crash, agents: "bidder[0..1]", at: 0s }] }
parameters: [{ grid: { agents.bidder.count: [4, 20] } }]
repetitions: 2
metrics: { busy: outcome.auction.busy_ns }
""")
        self.run_sweep("--jobs", "1")
        for own, measured in zip(sorted(expected), sorted(float(row["value"]) for row in self.rows()), strict=True):
            self.assertAlmostEqual(own, measured / 1e9, places=6)

    def test_errors(self) -> None:
        for keys, message in (("mean: 1Gf, distribution: lognormal", "`distribution: lognormal` needs a `shape`"),
                              ("mean: 1Gf, deviation: 1Gf", "`deviation` has no effect here"),
                              ("mean: 1Gf, least: 2Gf, cap: 1Gf", "`least` is 2Gf, above the `cap` of 1Gf"),
                              ("mean: 0f", "`0f` is out of range"), ("mean: 1s", "`1s`"), ("least: 1Gf", "`mean`")):
            result = self.conclave("validate", self.write("s.yaml", SAMPLED), f"--set=agents.bidder.host_speed={{{keys}}}")
            self.assertIn(message, self.expect(USAGE, result).stderr)


if __name__ == "__main__":
    unittest.main()
