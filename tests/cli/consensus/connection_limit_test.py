"""On a long, fast path, derived batches and timers follow the limit of a TCP connection instead of the link."""

import re
import unittest

from consensus_protocols import ROTATING_PROPOSER
from support import CliTest

FAST_WAN = """\
platform: { star: { latency: 60ms, bandwidth: 10Gbps } }
network: { transport: tcp }
agents:
  - { group: replica, count: 4, stack: [%s] }
  - { group: client, count: 4, stack: [consensus_client], workload: { rate: 40/s, duration: 10s, payload: 512kB } }
"""


class ConnectionLimit(CliTest):
    def test_a_load_above_the_limit_completes(self):
        for protocol in ROTATING_PROPOSER:
            with self.subTest(protocol):
                result = self.run_json(self.write("s.yaml", FAST_WAN % protocol), "--no-trace")
                self.assertEqual(400, result["work"]["requests"]["completed"])

    def test_batches_follow_the_socket_buffers(self):
        def batch_megabytes(send_buffer):
            self.run_json(self.write("s.yaml", FAST_WAN % ROTATING_PROPOSER[0]), "--no-trace", "--out", "out",
                          "--set", f"network.send_buffer={send_buffer}", "--set", "agents.client.workload.duration=2s")
            number, unit = re.search(r"\bbatch_bytes: (\d+)(B|kB|MB)", (self.folder / "out/scenario.yaml").read_text()).groups()
            return int(number) / {"B": 1e6, "kB": 1e3, "MB": 1}[unit]

        self.assertLess(batch_megabytes("4MiB"), batch_megabytes("32MiB") / 2)


if __name__ == "__main__":
    unittest.main()
