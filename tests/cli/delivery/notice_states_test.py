"""A user's layer gets notices only for copies that have ended, also while a receiver refuses declarations."""

import json
import unittest

from support import CliTest

LAYERS = '''\
import conclave

Notice = conclave.built_in("delivery_notice")
Refused = conclave.built_in("declaration_refused")


@conclave.event
class Heard:
    layer: str
    what: str


def listen(layer, name, sender, message):
    if isinstance(message, (Notice, Refused)):
        layer.emit(Heard(name, message.state if isinstance(message, Notice) else "refusal"))
    layer.deliver(sender, message)


@conclave.layer("outer")
class Outer(conclave.Layer):
    """reports what the reliable layer tells the ordering layer"""

    def on_message(self, sender, message):
        listen(self, "outer", sender, message)


@conclave.layer("inner")
class Inner(conclave.Layer):
    """reports what the ordering layer tells the protocol"""

    def on_message(self, sender, message):
        listen(self, "inner", sender, message)


@conclave.layer("as_copied")
class AsCopied(conclave.Layer):
    """reports a refusal like a copy of a reliable layer from Conclave 0.10.0"""

    @conclave.on(Refused)
    def on_refused(self, sender, refused):
        self.deliver(sender, Notice(to=refused.to, state="in_flight", body=refused.body))
'''

# The receiver comes back without state, and has no room for the declarations of all that was given up meanwhile.
SCENARIO = """\
python: [layers.py]
platform: { star: { latency: 5ms } }
agents:
  - group: sender
    stack: [exactly_once, BETWEEN, ORDER, inner, traffic]
    exactly_once: { attempts: 3, window: 4, buffer: 8 }
    traffic: { to: receiver, burst: 3, keys: 2 }
    workload: { requests: 12, every: 2500ms }
  - { group: receiver, stack: [exactly_once, ORDER, traffic], ORDER: { buffer: 2 } }
faults: [{ behaviour: crash_recover, agents: receiver, at: 3s, lasts: 16s, state: lost }]
stop_at: 60s
"""
ORDERS = ("per_key", "causal")


class NoticeStates(CliTest):
    def simulate(self, order, between):
        """The metrics of a run, and what the layers have heard."""
        self.write("layers.py", LAYERS)
        self.write("s.yaml", SCENARIO.replace("BETWEEN", between).replace("ORDER", order))
        report = self.run_json("s.yaml", "--out", "out")
        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        records = [event["record"] for event in events if event["event"] == "emitted"]
        heard = {(record["layer"], record["what"]) for record in records if record["name"] == "layers_heard"}
        return report["metrics"], heard

    def test_a_refusal_is_no_notice_and_ends_at_the_ordering_layer(self):
        for order in ORDERS:
            with self.subTest(order):
                _, heard = self.simulate(order, "outer")
                self.assertEqual({("outer", "refusal"), ("outer", "dead_lettered"), ("inner", "dead_lettered")}, heard)

    def test_ordering_layers_understand_the_notice_of_a_copied_reliable_layer(self):
        for order in ORDERS:
            with self.subTest(order):
                metrics, heard = self.simulate(order, "as_copied, outer")
                self.assertIn(("outer", "in_flight"), heard)
                self.assertNotIn(("inner", "in_flight"), heard)
                self.assertEqual(self.simulate(order, "outer")[0], metrics)


if __name__ == "__main__":
    unittest.main()
