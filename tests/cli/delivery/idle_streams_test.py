"""In a large group, a reliable layer frees the streams to idle peers, and the executors load coming steps early."""

import unittest

from support import CliTest

PEERS = """\
executor: %s
stop_at: 8s
platform: { star: { latency: 2ms } }
agents:
  - { group: peer, count: 70, stack: [exactly_once, fifo, traffic], traffic: { pattern: random, answers: 30%% },
      exactly_once: { timer: adaptive, timeout: 50ms, least: 20ms, cap: 1s, attempts: 20 },
      workload: { rate: 2000/s, duration: 3s } }
faults:
  - { link: loss, probability: 5%% }
  - { link: reorder, probability: 10%%, spread: 20ms }
  - { behaviour: crash_recover, agents: "peer[3]", at: 2s, lasts: 200ms, state: lost }
checks: [no_duplication, fifo_order, delivery_integrity, conservation]
"""
# Freeing streams must not change it. To record it again, first switch off `ReliableLayer::free_if_idle`.
WITH_EVERY_STREAM_KEPT = "550cfd4f71039ddd950e4fd9af240835"


class IdleStreams(CliTest):
    def test_a_restored_stream_continues_as_if_it_had_been_kept(self):
        for executor in ("exact", "windowed"):
            with self.subTest(executor=executor):
                result = self.run_json(self.write("s.yaml", PEERS % executor), "--no-trace")
                self.assertGreater(result["outcome"]["delivery"]["retransmissions"], 500)
                self.assertEqual(WITH_EVERY_STREAM_KEPT, result["fingerprint"])


if __name__ == "__main__":
    unittest.main()
