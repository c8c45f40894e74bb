"""Every further copy of a message is a retransmission, and copies wait neither too little nor too long."""

import json
import random
import unittest

from sizes import in_both_sizes, sample
from support import CliTest

SECOND = 1e9
FULL_BUFFER = """\
agents:
  - group: peer
    count: 4
    stack: [exactly_once, causal, traffic]
    causal: { buffer: 1 }
    traffic: { pattern: all }
    workload: { every: 500ms, duration: 8s }
faults: [{ link: partition, between: ["peer[0]", "peer[2]"], from: 2s, until: 6s }]
"""
PAUSE = """\
platform: { star: { latency: 5ms } }
agents:
  - group: producer
    stack: [exactly_once, traffic]
    exactly_once: { window: 1 }
    traffic: { to: consumer }
    workload: { every: 1s, duration: 20s }
  - { group: consumer, stack: [exactly_once, traffic] }
faults:
  - { behaviour: pause, agents: consumer, from: 10s, until: 70s }
  - { link: loss, probability: 100%, from: 70005ms, until: 70050ms }
"""


class CopiesTest(CliTest):
    def simulate(self, scenario, *options):
        """Returns the delivery outcome, and the messages on the network by kind."""
        text = scenario if isinstance(scenario, str) else json.dumps(scenario)
        report = self.run_json(self.write("s.yaml", text), "--no-trace", "--cause-runs=0", *options)
        return report["outcome"]["delivery"], report["metrics"]["messages_by_kind"]


class Counting(CopiesTest):
    @staticmethod
    def random_scenario(draw, layers):
        """No message is given up and no state is lost, so the ordering layer sends no messages of its own."""
        group = {"group": "peer", "count": draw.choice([2, 3]), "stack": [*layers, "traffic"],
                 "traffic": {"pattern": draw.choice(["turn", "all"]), "burst": 20, "keys": 2, "requires": "80%"},
                 "workload": {"requests": 3, "every": "100ms"}}
        if len(layers) > 1:
            group[layers[0]] = {"window": draw.choice([8, 64])}
            group[layers[1]] = {"buffer": draw.choice([1, 4, 1000])}
        faults = [{"link": "loss", "probability": f"{draw.choice([5, 20])}%"},
                  {"link": "reorder", "spread": f"{draw.choice([1, 20])}ms"}]
        return {"seed": draw.randrange(1000), "agents": [group], "faults": faults}

    @in_both_sizes
    def test_envelopes_equal_messages_plus_retransmissions(self):
        refusals = 0
        for seed in sample(range(60), 5):
            draw = random.Random(seed)
            layers = [draw.choice(["exactly_once", "at_least_once"]), draw.choice(["fifo", "per_key", "dag"])]
            with self.subTest(seed=seed):
                outcome, kinds = self.simulate(self.random_scenario(draw, layers))
                self.assertEqual(0, outcome["given_up"])
                self.assertEqual(kinds["delivery_envelope"], outcome["sent"] + outcome["retransmissions"])
                refusals += outcome["violations"].get("beyond_window", 0)
        self.assertGreater(refusals, 0)

    def test_the_answer_to_a_nak_is_a_retransmission(self):
        outcome, kinds = self.simulate(self.random_scenario(random.Random(1), ["fifo"]),
                                       "--set=faults=[{link: loss, probability: 20%, until: 150ms}]")
        self.assertGreater(outcome["retransmissions"], 0)
        self.assertEqual(kinds["sequenced_envelope"], outcome["sent"] + outcome["retransmissions"])

    def test_a_buffered_message_that_its_receiver_has_forgotten_is_retransmitted(self):
        outcome, kinds = self.simulate("""\
agents:
  - { group: producer, stack: [exactly_once, fifo, traffic], traffic: { to: consumer },
      workload: { requests: 5, every: 100us, arrivals: periodic, phase: zero } }
  - { group: consumer, stack: [exactly_once, fifo, traffic] }
faults:
  - { link: loss, probability: 100%, until: 50us }
  - { behaviour: crash_recover, agents: consumer, at: 10ms, until: 20ms, state: lost }
""")
        self.assertEqual((10, 5), (kinds["delivery_envelope"], outcome["retransmissions"]))

    def test_a_refusal_uses_up_neither_attempts_nor_budget(self):
        outcome, _ = self.simulate(FULL_BUFFER, "--set=agents.peer.exactly_once={attempts: 20, budget: 1}")
        self.assertGreater(outcome["violations"]["beyond_window"], 40)
        self.assertEqual(0, outcome["given_up"])


class Waits(CopiesTest):
    def test_a_message_that_is_refused_again_waits_longer(self):
        full, kinds = self.simulate(FULL_BUFFER)
        roomy, roomy_kinds = self.simulate(FULL_BUFFER, "--set=agents.peer.causal.buffer=1000")
        self.assertLess(kinds["delivery_envelope"], 3 * roomy_kinds["delivery_envelope"])
        self.assertLess(full["latency_ns"]["worst"], 1.3 * roomy["latency_ns"]["worst"])

    def test_a_loss_after_a_pause_costs_one_cap(self):
        outcome, _ = self.simulate(PAUSE)
        self.assertTrue(65 * SECOND < outcome["latency_ns"]["worst"] < 71 * SECOND, outcome["latency_ns"]["worst"])

    def test_further_losses_after_a_pause_cost_no_further_cap(self):
        faults = "--set=faults=[{behaviour: pause, agents: consumer, from: 10s, until: 40s}, {link: loss, probability: 10%}]"
        for seed in 1, 2, 3:
            outcome, _ = self.simulate(PAUSE, faults, f"--seed={seed}",
                                       "--set=agents.producer.workload={rate: 10/s, duration: 20s}")
            self.assertLess(outcome["latency_ns"]["worst"], 55 * SECOND)

    def test_a_lasting_delay_beyond_the_cap_stops_causing_retransmissions(self):
        def retransmissions(requests):
            outcome, _ = self.simulate(PAUSE, "--set=faults=[{link: slow, by: 15s, from: 10s}]",
                                       f"--set=agents.producer.workload={{requests: {requests}, every: 40s}}")
            return outcome["retransmissions"]
        self.assertEqual(retransmissions(4), retransmissions(12))


if __name__ == "__main__":
    unittest.main()
