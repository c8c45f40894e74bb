"""Ordering layers continue after a restart without state, and `delivery_recovery` tells a stall from a wait."""

import itertools
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, CliTest, OK

ORDERS = ("fifo", "per_key", "dag", "causal", "conversations", "sequencer", "atomic_broadcast")
RESTART = """\
agents:
  - group: peer
    count: 3
    stack: [exactly_once, fifo, sequencer, traffic]
    traffic: { pattern: all, requires: 50% }
    workload: { every: 200ms, duration: 3s }
faults: [{ behaviour: crash_recover, agents: "peer[2]", at: 1050ms, until: 1250ms, state: lost }]
"""
LONG_RESTART = """\
agents:
  - group: peer
    count: 4
    stack: [exactly_once, causal, fifo, traffic]
    traffic: { pattern: all, requires: 50% }
    workload: { requests: 40, every: 100ms }
faults: [{ behaviour: crash_recover, agents: "peer[2]", at: 1550ms, lasts: 500ms, state: lost }]
"""
LOST_ANNOUNCEMENT = """\
platform: { star: { latency: 5ms } }
agents:
  - group: producer
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 100ms, factor: 1, attempts: 3, window: 2 }
    traffic: { to: consumer, burst: 4 }
    workload: { requests: 5, every: 2s }
  - { group: consumer, stack: [exactly_once, causal, traffic], causal: { buffer: 1 } }
faults:
  - { behaviour: crash_recover, agents: producer, at: 1800ms, until: 1950ms, state: lost }
  - { link: partition, agents: consumer, from: 1900ms, until: 2900ms }
"""
CRASHED_SENDER = """\
agents:
  - { group: peer, count: 3, stack: [exactly_once, causal, traffic], traffic: { pattern: all },
      workload: { every: 100ms, duration: 1s } }
faults:
  - { link: loss, probability: 100%, senders: "peer[0]", receivers: "peer[2]", from: 350ms, until: 600ms }
  - { behaviour: crash, agents: "peer[0]", at: 550ms }
"""
PARTITION = """\
agents:
  - { group: producer, stack: [at_most_once, traffic], traffic: { to: consumer }, workload: { every: 100ms, duration: 10s } }
  - { group: consumer, stack: [at_most_once, traffic] }
faults: [{ link: partition, agents: consumer, from: 2s, until: 3s }]
checks: [delivery_recovery]
"""
SHORT_AND_LONG_STREAM = """\
agents:
  - { group: short, stack: [at_most_once, traffic], traffic: { to: consumer }, workload: { every: 500ms, duration: 4s } }
  - { group: long, stack: [at_most_once, traffic], traffic: { to: consumer }, workload: { every: 500ms, duration: 10s } }
  - { group: consumer, stack: [at_most_once, traffic] }
faults: [{ link: partition, agents: short, from: 1s, until: 2s }]
heal_at: 2s
checks: [delivery_recovery]
"""


class StallTest(CliTest):
    def simulate(self, scenario, *settings, code=OK):
        options = [f"--set={setting}" for setting in settings]
        return self.run_json(self.write("s.yaml", scenario), "--no-trace", "--cause-runs=0", *options, code=code)


class Restarts(StallTest):
    def assert_survives(self, layers, *settings):
        report = self.simulate(RESTART, f"agents.peer.stack=[exactly_once, {', '.join(layers)}, traffic]", *settings)
        self.assertEqual(0, report["work"]["messages"]["open"])
        return report

    @in_both_sizes
    def test_any_two_ordering_layers_survive_lost_state(self):
        for layers in sample(list(itertools.permutations(ORDERS, 2)), 5):
            with self.subTest(layers):
                self.assert_survives(layers)

    def test_each_ordering_layer_tells_the_one_inside_it(self):
        for outer in ORDERS:
            with self.subTest(outer):
                self.assert_survives([outer, "sequencer" if outer == "causal" else "causal"])
        self.assert_survives(["conversations", "sequencer"], "agents.peer.conversations={orders: [none]}")
        self.assert_survives(["dag", "fifo"], "agents.peer.fifo={naks: 0}")
        self.assert_survives(["fifo", "sequencer", "causal"])

    def test_an_inner_layer_keeps_the_order_of_the_outer_one(self):
        for layers in "causal, fifo", "sequencer, per_key", "atomic_broadcast, conversations", "fifo, dag":
            with self.subTest(layers):
                report = self.simulate(LONG_RESTART, f"agents.peer.stack=[exactly_once, {layers}, traffic]")
                self.assertEqual(0, report["work"]["messages"]["open"])

    def test_a_note_names_two_ordering_layers_if_an_agent_restarts(self):
        def notes(*settings):
            advisories = self.simulate(RESTART, *settings)["advisories"]
            return [each["text"] for each in advisories if each["kind"] == "two_ordering_layers"]

        (note,) = notes()
        self.assertRegex(note, "`fifo` and `sequencer`.*use one ordering layer")
        self.assertEqual([], notes("faults=[]"))
        self.assertEqual([], notes('faults=[{behaviour: crash_recover, agents: "peer[2]", at: 1s, until: 2s, state: kept}]'))
        self.assertEqual([], notes("agents.peer.stack=[exactly_once, fifo, traffic]"))

    def test_a_sequencer_without_an_inner_order_tells_no_author(self):
        self.assertNotIn("sequencer_forgotten", self.assert_survives(["fifo", "sequencer"])["metrics"]["messages_by_kind"])

    def test_an_announcement_of_causal_overtakes_a_refused_declaration(self):
        outcome = self.simulate(LOST_ANNOUNCEMENT)["outcome"]["delivery"]
        self.assertGreater(outcome["violations"]["beyond_window"], 0)
        self.assertEqual(self.simulate(LOST_ANNOUNCEMENT, "agents.consumer.causal.buffer=8")["outcome"]["delivery"]["delivered"],
                         outcome["delivered"])


class OrderInsideSequencer(StallTest):
    def test_loss_alone_keeps_the_total_order(self):
        for inner in "fifo", "per_key", "conversations":
            with self.subTest(inner):
                report = self.simulate(LONG_RESTART, f"agents.peer.stack=[exactly_once, sequencer, {inner}, traffic]",
                                       "agents.peer.workload.every=20ms", "platform.star.latency=10ms",
                                       "faults=[{link: loss, probability: 5%}]")
                self.assertGreater(report["metrics"]["messages_dropped"], 0)
                self.assertEqual(0, report["work"]["messages"]["open"])


class CrashedSender(StallTest):
    def test_the_first_cause_names_the_message_that_nobody_relays(self):
        self.assertRegex(self.simulate(CRASHED_SENDER, code=CHECK_FAILED)["causes"][0],
                         r"peer\[2\] lacks message \d of peer\[0\], which is down")

    def test_an_order_without_dependencies_has_no_such_cause(self):
        report = self.simulate(CRASHED_SENDER, "agents.peer.stack=[exactly_once, fifo, traffic]")
        self.assertNotIn("lacks message", str(report["causes"]))

    def test_the_contract_is_not_called_impossible(self):
        tables = self.conclave("explain", "contracts").stdout
        self.assertNotIn("imposs.", tables.split("\n  crash-stop")[1].split("\n\n")[0])
        self.assertIn("imposs.", tables.split("\n  Byzantine")[1].split("\n\n")[0])


class Recovery(StallTest):
    SLOW_CONSUMER = ("agents.consumer.handling=300ms", "stop_at=10s")
    STALLING = ("agents.producer.stack=[causal, traffic]", "agents.consumer.stack=[causal, traffic]")

    def cases(self, *settings, code=OK):
        checks = self.simulate(PARTITION, *settings, code=code)["checks"]
        return next(check["cases"] for check in checks if check["name"] == "delivery_recovery")

    def test_a_temporary_fault_needs_no_heal_at(self):
        cases = self.cases()
        self.assertEqual((90, 10), (cases["held"], cases["excused"]))

    def test_messages_before_a_fault_show_no_recovery_from_it(self):
        faults = "faults=[{link: loss, probability: 50%, from: 1s, until: 2s}, {link: slow, by: 1ms, until: 9s}]"
        stacks = [f"agents.{group}.stack=[causal, traffic]" for group in ("producer", "consumer")]
        cases = self.cases(faults, *stacks, code=CHECK_FAILED)
        self.assertEqual((0, 100), (cases["held"], cases["excused"]))

    def test_a_loss_after_the_temporary_faults_fails(self):
        faults = "faults=[{link: partition, agents: consumer, from: 2s, until: 3s}, {link: loss, probability: 20%, from: 5s}]"
        cases = self.cases(faults, code=CHECK_FAILED)
        self.assertEqual(10, cases["excused"])
        self.assertGreater(cases["violated"], 0)

    def test_neither_a_later_fault_nor_one_that_is_switched_off_excuses_a_loss(self):
        for fault in "{link: slow, by: 1ms, from: 9900ms, until: 10s}", "{link: slow, by: 0ms, until: 10s}":
            with self.subTest(fault):
                cases = self.cases(f"faults=[{{link: loss, probability: 50%}}, {fault}]", code=CHECK_FAILED)
                self.assertGreater(cases["violated"], 30)

    def test_a_stall_between_two_temporary_faults_fails(self):
        faults = "faults=[{link: loss, probability: 50%, from: 1s, until: 2s}, {link: slow, by: 1ms, from: 8s, until: 9s}]"
        stacks = [f"agents.{group}.stack=[causal, traffic]" for group in ("producer", "consumer")]
        self.assertGreater(self.cases(faults, *stacks, code=CHECK_FAILED)["violated"], 30)

    def test_a_message_that_waits_at_a_slow_consumer_is_undecided(self):
        for handling in "300ms", "3s":
            with self.subTest(handling):
                self.assertGreater(self.cases("faults=[]", f"agents.consumer.handling={handling}", "stop_at=10s")["undecided"], 60)

    def test_a_healthy_sender_does_not_show_the_recovery_of_another(self):
        settings = ("agents.producer.count=2", "agents.producer.workload={rate: 20/s, duration: 10s}",
                    'faults=[{link: partition, agents: "producer[0]", from: 1s, until: 7s}]')
        self.assertEqual(60, self.cases(*settings)["excused"])
        self.assertEqual(0, self.cases(*settings, *self.STALLING, code=CHECK_FAILED)["held"])

    def test_a_healthy_sender_hides_no_stall_that_began_before_heal_at(self):
        stalling = [f"agents.{group}.stack=[causal, traffic]" for group in ("short", "long", "consumer")]
        for until in ", until: 2s", "":
            with self.subTest(until):
                faults = f"faults=[{{link: partition, agents: short, from: 1s{until}}}]"
                self.simulate(SHORT_AND_LONG_STREAM, faults)
                checks = self.simulate(SHORT_AND_LONG_STREAM, faults, *stalling, code=CHECK_FAILED)["checks"]
                self.assertRegex(str(checks), r"consumer\[0\] got no message that was sent after 1.0+ s by short\[0\]")

    def test_a_pair_that_sends_nothing_after_heal_at_has_not_stalled(self):
        cases = self.cases("agents.producer.count=3", "agents.consumer.count=30", "agents.producer.traffic.pattern=random",
                           "faults=[{link: partition, agents: consumer, from: 2s}]", "heal_at=3s")
        self.assertEqual(120, cases["held"])

    def test_a_pair_that_sends_nothing_after_the_fault_has_not_stalled(self):
        cases = self.cases("agents.producer.count=3", "agents.consumer.count=30", "agents.producer.traffic.pattern=random")
        self.assertEqual(30, cases["excused"])

    def test_a_later_restart_excuses_no_stall(self):
        faults = ("faults=[{link: partition, agents: producer, from: 2s, until: 3s},"
                  " {behaviour: crash_recover, agents: consumer, at: 20s, until: 21s}]")
        self.assertEqual(10, self.cases(faults)["excused"])
        self.assertEqual(60, self.cases(faults, *self.STALLING, code=CHECK_FAILED)["violated"])

    def test_a_stream_must_continue_after_a_restart_but_not_after_a_crash(self):
        restart = "faults=[{behaviour: crash_recover, agents: consumer, at: 4s, until: 8s}]"
        self.assertGreater(self.cases(restart)["excused"], 0)
        self.assertEqual(0, self.cases(restart, *self.STALLING, code=CHECK_FAILED)["held"])
        self.assertEqual(0, self.cases(restart, "agents.producer.workload.duration=7s", code=CHECK_FAILED)["held"])
        crash = 'faults=[{behaviour: crash, agents: "consumer[0]", at: 4s}]'
        self.assertGreater(self.cases(crash, "agents.consumer.count=2", "agents.producer.traffic.pattern=all")["excused"], 0)

    def test_a_restart_excuses_the_queue_of_a_slow_consumer(self):
        restart = "faults=[{behaviour: crash_recover, agents: consumer, at: 7s, until: 8s, state: lost}]"
        self.assertGreater(self.cases(restart, "agents.consumer.handling=300ms")["excused"], 30)

    def test_a_slow_consumer_hides_no_loss(self):
        cases = self.cases("faults=[{link: loss, probability: 20%}]", *self.SLOW_CONSUMER, code=CHECK_FAILED)
        self.assertGreater(cases["violated"], 0)
        self.assertGreater(cases["undecided"], 50)


if __name__ == "__main__":
    unittest.main()
