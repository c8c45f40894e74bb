"""The speed that a group gives to its hosts, and the speed that bidders only promise."""

import unittest

from support import USAGE, CliTest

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


if __name__ == "__main__":
    unittest.main()
