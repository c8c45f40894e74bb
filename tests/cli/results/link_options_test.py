"""The cause for a saturated resource names the option that set its capacity, so raising that option helps."""

import json
import re
import unittest

from support import CliTest

LOAD = "stack: [traffic], traffic: { to: b }, workload: { rate: 200/s, duration: 1s, payload: 10kB }"
REGIONS = "regions: { names: [eu, us], round_trips: [[2ms, 8ms], [8ms, 2ms]], %s }"
# Each case has the option, the platform, and further keys of the senders and of the receiver.
CASES = (
    ("platform.star.bandwidth", "star: { bandwidth: 10Mbps }", "", ""),
    ("platform.star.upload", "star: { upload: 10Mbps }", "", ""),
    ("platform.star.download", "star: { download: 10Mbps }", "", ""),
    ("agents.a.access_link.upload", "star: {}", "access_link: { upload: 10Mbps }", ""),
    ("agents.b.access_link.bandwidth", "star: { download: 5Gbps }", "", "access_link: { bandwidth: 10Mbps }"),
    ("platform.regions.upload", REGIONS % "upload: 10Mbps", "hosts: [eu]", "hosts: [us]"),
    ("platform.regions.core_bandwidth", REGIONS % "core_bandwidth: 10Mbps", "hosts: [eu]", "hosts: [us]"),
    ("platform.cluster.uplink_bandwidth", "cluster: { racks: 2, uplink_bandwidth: 10Mbps }", 'hosts: ["rack-0*"]',
     'hosts: ["rack-1*"]'),
    ("platform.graph.edge_bandwidth", "graph: { file: plain.csv, edge_bandwidth: 10Mbps }", "", ""),
    ("platform.graph.upload", "graph: { file: plain.csv, upload: 10Mbps }", "", ""),
)
# Each case has the options that the cause names, the scenario, and the change that makes the resource 10 times faster.
CONSENSUS = """\
agents:
  - { group: replica, count: 4, stack: [pbft], %s }
  - { group: client, stack: [consensus_client], workload: { rate: 200/s, duration: 1s } }
"""
TASKS = """\
agents:
  - { group: member, count: 2, stack: [hierarchy_member], %s }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 1, work: 1Gf } }, workload: { rate: 2/s, duration: 20s } }
"""
OTHER_RESOURCES = (
    ("handling", CONSENSUS % "handling: 20ms", "agents.replica.handling=2ms"),
    ("execution", CONSENSUS % "execution: { per_request: 10ms }", "agents.replica.execution.per_request=1ms"),
    ("speed", TASKS % "", "platform.star.speed=10Gf"),
    ("host_speed", TASKS % "host_speed: 1Gf", "agents.member.host_speed=10Gf"),
)


class LinkOptions(CliTest):
    def saturate(self, platform: str, senders: str = "", receiver: str = "") -> tuple[str, int]:
        """Returns the option that the cause names, and the mean latency."""
        self.write("a.yaml", f"""\
platform: {{ {platform} }}
agents:
  - {{ group: a, {LOAD}, {senders} }}
  - {{ group: b, stack: [traffic], {receiver} }}
""")
        report = self.run_json("a.yaml")
        [option] = re.findall(r"busy for .*\(`(\S+)`\)", "\n".join(report["causes"]))
        return option, report["performance"]["latency_ns"]["mean"]

    def test_ten_times_the_named_option_lowers_the_latency(self) -> None:
        self.write("plain.csv", "from,to,latency [ms]\nx,y,1\n")
        for expected, *scenario in CASES:
            with self.subTest(expected):
                option, latency_ns = self.saturate(*scenario)
                self.assertEqual(expected, option)
                faster = self.run_json("a.yaml", "--set", f"{option}=100Mbps")
                self.assertLess(faster["performance"]["latency_ns"]["mean"], latency_ns / 10)

    def test_an_edge_with_a_bandwidth_of_its_own_names_the_file(self) -> None:
        self.write("rates.csv", "from,to,latency [ms],bandwidth [Mbps]\nx,y,1,10\n")
        self.assertEqual("platform.graph.file", self.saturate("graph: { file: rates.csv }")[0])

    def test_other_resources_name_an_option_that_helps_too(self) -> None:
        for option, scenario, change in OTHER_RESOURCES:
            with self.subTest(option):
                slow, fast = (json.loads(self.conclave("run", self.write("a.yaml", scenario), "--json", *more).stdout)
                              for more in ((), ("--set", change)))
                self.assertRegex("\n".join(slow["causes"]), rf"busy for .*\(`{option}`")
                self.assertLess(fast["performance"]["latency_ns"]["mean"], slow["performance"]["latency_ns"]["mean"] / 5)


if __name__ == "__main__":
    unittest.main()
