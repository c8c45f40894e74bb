"""A stream that dies under a lasting fault fails the run, and one that only loses messages passes."""

import unittest

from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, CliTest

GIVING_UP = """\
agents:
  - group: producer
    stack: [exactly_once, fifo, traffic]
    exactly_once: { timeout: 50ms, attempts: 2 }
    fifo: { after_dead_letter: give_up }
    traffic: { to: consumer }
    workload: { rate: 10/s, duration: 60s }
  - { group: consumer, stack: [exactly_once, fifo, traffic] }
faults: [{ link: loss, probability: 15% }]
"""
GROUP = """\
agents:
  - { group: peer, count: 3, stack: [causal, traffic], traffic: { pattern: all }, workload: { every: 200ms, duration: 60s } }
faults: [{ link: loss, probability: 5% }]
"""
LIVE = """\
agents:
  - { group: producer, stack: [at_most_once, traffic], traffic: { to: consumer }, workload: { every: 1s, duration: 60s } }
  - { group: consumer, stack: [at_most_once, traffic] }
faults: [{ link: loss, probability: 60% }]
"""


class DeadStreams(CliTest):
    def simulate(self, scenario, *options, code=OK):
        return self.run_json(self.write("s.yaml", scenario), "--no-trace", "--cause-runs=0", *options, code=code)

    def test_a_stream_that_survives_only_its_first_losses_fails(self):
        for scenario in GIVING_UP, GROUP:
            report = self.simulate(scenario, "--seed=5", code=CHECK_FAILED)
            self.assertIn("no waiting work has completed since", str(report["checks"]))

    def test_a_stream_that_skips_its_dead_letters_passes(self):
        self.assertGreater(self.simulate(GIVING_UP.replace("give_up", "skip"), "--seed=5")["work"]["messages"]["failed"], 0)

    @in_both_sizes
    def test_a_live_stream_may_lose_its_last_messages(self):
        """In 22% of the runs, at least the last three are lost."""
        self.assertGreater(self.simulate(LIVE)["work"]["messages"]["open"], 20)
        self.expect(OK, self.conclave("run", "s.yaml", "--seeds", count(20, 200), "--jobs=1"))


if __name__ == "__main__":
    unittest.main()
