"""Agents share a host only if the scenario says so, or if the platform has too few."""

import json
import random
import re
import unittest

from sizes import count, in_both_sizes
from support import OK, CliTest

RAFT = """\
platform:
  regions: { names: [america, asia, europe], round_trips: [[30ms, 200ms, 120ms], [200ms, 80ms, 240ms], [120ms, 240ms, 20ms]] }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { first_leader: 1 } }
  - { group: client, stack: [consensus_client], hosts: [asia], workload: { requests: 3, every: 1s, start: 3s } }
"""
REGIONS = {"names": ["b", "a", "c"], "round_trips": [["2ms"] * 3] * 3}
HOSTS = [[], ["a"], ["c"], ["b", "a"], ["b-*"], ["c", "c", "b"], ["*"], ["a-*", "c"]]


class Placement(CliTest):
    def latency_ms(self, *settings):
        report = self.run_json(self.write("s.yaml", RAFT), *(f"--set={each}" for each in settings), "--out", "run")
        self.assertEqual(report["fingerprint"], self.run_json("run/scenario.yaml")["fingerprint"])
        return round(report["performance"]["latency_ns"]["p50"] / 1e6)

    def hosts_in_summary(self, platform, groups, **keys):
        """Each group is its count and its `hosts`."""
        agents = [{"group": f"g{i}", "count": size, "hosts": hosts, "stack": ["traffic"]} for i, (size, hosts) in enumerate(groups)]
        scenario = {"platform": platform, "agents": agents, "stop_at": "1s", "promised_checks": False, **keys}
        summary = self.expect(OK, self.conclave("run", self.write("s.yaml", json.dumps(scenario)))).stdout
        return re.search(r"agents on (\d+ hosts( \(.*\))?)", summary)[1]

    def test_a_client_in_the_region_of_the_leader_is_a_round_trip_away(self):
        self.assertEqual(80 + 200, self.latency_ms())
        for setting in "platform.regions.hosts=10", "agents.client.hosts=['asia-*']":
            with self.subTest(setting):
                self.assertEqual(80 + 200, self.latency_ms(setting))

    def test_a_region_has_a_host_for_each_of_its_agents(self):
        self.assertEqual(2 * 80, self.latency_ms("agents.replica.hosts=[asia]"))

    def test_patterns_take_turns_as_the_names_of_regions_do(self):
        def fingerprint(hosts):
            return self.run_json(self.write("s.yaml", RAFT), "--set=platform.regions.hosts=4",
                                 f"--set=agents.replica.hosts={hosts}")["fingerprint"]

        for hosts in ["america-*", "asia-*"], ["america-*", "asia"]:
            with self.subTest(hosts):
                self.assertEqual(fingerprint(["america", "asia"]), fingerprint(hosts))

    def test_stated_sharing_remains(self):
        self.assertEqual(200, self.latency_ms("agents.client.hosts=[asia-0]"))

    def test_the_summary_counts_the_hosts_in_use(self):
        self.assertEqual("3 hosts", self.hosts_in_summary({"star": {"hosts": 9}}, [(3, [])]))
        self.assertEqual("2 hosts (up to 3 share a host)", self.hosts_in_summary({"star": {"hosts": 2}}, [(5, [])]))

    def test_other_platforms_and_a_full_region(self):
        for platform, groups in (({"file": "platforms/wan_5_regions.xml"}, [(4, []), (2, ["ap-northeast-1"])]),
                                 ({"cluster": {"racks": 3}}, [(4, ["rack-1-*"]), (2, [])]),
                                 ({"star": {}}, [(1, ["host-0"]), (5, [])]),
                                 ({"regions": {**REGIONS, "hosts": 2}}, [(4, []), (2, ["a"])])):
            with self.subTest(platform):
                self.assertEqual("6 hosts", self.hosts_in_summary(platform, groups))

    @in_both_sizes
    def test_random_groups_share_no_host(self):
        for seed in range(count(8, 300)):
            draw = random.Random(seed)
            groups = [(draw.randint(1, 9), draw.choice(HOSTS)) for _ in range(draw.randint(2, 4))]
            with self.subTest(groups):
                found = self.hosts_in_summary({"regions": REGIONS}, groups, placement=draw.choice(["spread", "packed"]))
                self.assertEqual(f"{sum(size for size, _ in groups)} hosts", found)


if __name__ == "__main__":
    unittest.main()
