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
  edition: 4
  platform: { star: { latency: 1ms, bandwidth: 100Mbps } }
  stop_at: 8s
  agents:
    - { group: client, stack: [consensus_client], workload: { rate: 5/s, duration: 2s, payload: 10kB } }
    - group: replica
      count: 4
"""


class Recipes(CliTest):
    def check_recipe(self, page: str, protocol: str) -> None:
        (recipe,) = re.findall(rf"```yaml\n({protocol}:\n.*?)```", (PROJECT / "docs" / page).read_text(), re.DOTALL)
        self.write("s.yaml", SWEEP + textwrap.indent(f"stack: [{protocol}]\n{recipe}", " " * 6))
        self.expect(OK, self.conclave("run", "s.yaml", "--strict", "--no-trace", "--set", "stop_at=60s"))
        self.expect(OK, self.conclave("sweep", "run", "s.yaml"))
        lines = self.expect(OK, self.conclave("sweep", "export", "s.yaml", "--settings", "--format", "jsonl")).stdout
        points = [{path: each for path, each in json.loads(line)["settings"].items() if f".{protocol}." in path}
                  for line in lines.splitlines()]
        self.assertEqual([points[0]] * 4, points)
        self.assertEqual({"stated", "default"}, {each["origin"] for each in points[0].values()})

    def test_etcd(self) -> None:
        self.check_recipe("raft.md", "raft")

    def test_cometbft(self) -> None:
        self.check_recipe("consensus.md", "tendermint")


if __name__ == "__main__":
    unittest.main()
