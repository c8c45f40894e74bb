"""The manual's recipes for etcd and CometBFT leave no option of the replicas to be derived."""

import json
import re
import textwrap
import unittest

from support import OK, PROJECT, CliTest

SWEEP = """\
designs:
  lan: {}
  wan: { platform.star.latency: 100ms, network.transport: tcp, faults: [{ link: loss, probability: 2% }] }
  slow: { platform.star: { latency: 400ms, bandwidth: 1Mbps }, agents.replica.count: 10, agents.replica.handling: 5ms }
  loaded: { agents.client.workload: { rate: 500/s, duration: 60s, payload: 100kB }, stop_at: 100ms }
scenario:
  platform: { star: { latency: 1ms, bandwidth: 100Mbps } }
  stop_at: 8s
  agents:
    - { group: client, stack: [consensus_client], workload: { rate: 5/s, duration: 2s, payload: 10kB } }
    - group: replica
      count: 4
"""
RETURNING_REPLICA = """\
faults: [{{ behaviour: crash, agents: "replica[2]", at: 1s, lasts: {lasts} }}]
agents:
  - {{ group: client, stack: [consensus_client], workload: {workload} }}
  - group: replica
    count: 4
"""


def stack_of_recipe(file: str, protocol: str) -> str:
    (recipe,) = re.findall(rf"^    {protocol}:\n(?:      .*\n)+", (PROJECT / "docs/examples" / file).read_text(), re.MULTILINE)
    return f"stack: [{protocol}]\n{textwrap.dedent(recipe)}"


class Recipes(CliTest):
    def check_recipe(self, file: str, protocol: str) -> None:
        self.write("s.yaml", SWEEP + textwrap.indent(stack_of_recipe(file, protocol), " " * 6))
        self.expect(OK, self.conclave("run", "s.yaml", "--strict", "--no-trace", "--set", "stop_at=60s"))
        self.expect(OK, self.conclave("sweep", "run", "s.yaml"))
        lines = self.expect(OK, self.conclave("sweep", "export", "s.yaml", "--settings", "--format", "jsonl")).stdout
        points = [{path: each for path, each in json.loads(line)["settings"].items() if f".{protocol}." in path}
                  for line in lines.splitlines()]
        self.assertEqual([points[0]] * 4, points)
        self.assertEqual({"stated", "default"}, {each["origin"] for each in points[0].values()})

    def test_etcd(self) -> None:
        self.check_recipe("etcd.yaml", "raft")

    def test_cometbft(self) -> None:
        self.check_recipe("cometbft.yaml", "tendermint")

    def test_a_scenario_can_include_a_recipe(self) -> None:
        for file in ("etcd.yaml", "cometbft.yaml"):
            with self.subTest(file):
                self.write(file, (PROJECT / "docs/examples" / file).read_text())
                self.write("s.yaml", f"include: {file}\nagents: [{{ group: replica, count: 7 }}]\n")
                self.expect(OK, self.conclave("run", "s.yaml", "--strict", "--no-trace"))

    def test_a_replica_that_returns_needs_no_snapshot(self) -> None:
        cases = (("etcd.yaml", "raft", "{ requests: 12000, every: 1ms }", "10s", 5000),
                 ("cometbft.yaml", "tendermint", "{ requests: 1300, every: 8s }", "10000s", 1000))
        for file, protocol, workload, lasts, short in cases:
            with self.subTest(protocol):
                self.write("s.yaml", RETURNING_REPLICA.format(workload=workload, lasts=lasts)
                           + textwrap.indent(stack_of_recipe(file, protocol), " " * 4))
                as_written = self.run_json("s.yaml", "--no-trace")
                self.assertNotRegex(json.dumps(as_written["metrics"]), "install_snapshot|state_content")
                shortened = self.run_json("s.yaml", "--no-trace", f"--set=agents.replica.{protocol}.history={short}")
                self.assertRegex(json.dumps(shortened["metrics"]), "install_snapshot|state_content")


if __name__ == "__main__":
    unittest.main()
