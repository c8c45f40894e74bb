"""The window of a reliable layer holds while its receiver is silent."""

import json
import unittest

from support import CliTest

OUTAGE = """\
platform: { star: { latency: 10ms } }
agents:
  - { group: broker, stack: [exactly_once, fifo, traffic], exactly_once: { %s }, traffic: { to: subscriber },
      workload: { rate: 20/s, duration: 30s } }
  - { group: subscriber, stack: [exactly_once, fifo, traffic] }
faults: [{ link: partition, agents: subscriber, from: 1s, lasts: %ds }]
"""


class Window(CliTest):
    def outage(self, options, seconds):
        """The results, and the records of the retransmissions."""
        result = self.run_json(self.write("s.yaml", OUTAGE % (options, seconds)), "--out", "out")
        events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines())
        return result, [each["record"] for each in events if each.get("record", {}).get("name") == "retransmitted"]

    def test_only_one_window_is_sent_into_an_outage_and_delivery_resumes_promptly(self):
        for window, seconds in ((20, 4), (20, 25), (4, 15), (2, 15)):
            with self.subTest(window=window, seconds=seconds):
                result, repeated = self.outage(f"window: {window}", seconds)
                self.assertEqual(window, len({each["token"] for each in repeated}))
                self.assertLess(len(repeated), 150)
                self.assertEqual(600, result["work"]["messages"]["completed"])
                self.assertLess(result["performance"]["latency_ns"]["max"] / 1e9, seconds * 17 / 16 + 0.2)

    def test_early_probes_neither_exceed_the_attempts_nor_use_them_up(self):
        self.assertEqual(0, self.outage("window: 2, attempts: 8, jitter: none", 20)[0]["outcome"]["delivery"]["given_up"])
        self.assertEqual(6, max(each["attempt"] for each in self.outage("window: 2, attempts: 6", 25)[1]))


if __name__ == "__main__":
    unittest.main()
