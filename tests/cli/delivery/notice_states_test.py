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
'''

# The receiver comes back without state, and has no room for the declarations of all that was given up meanwhile.
SCENARIO = """\
python: [layers.py]
platform: { star: { latency: 5ms } }
agents:
  - group: sender
    stack: [exactly_once, outer, ORDER, inner, traffic]
    exactly_once: { attempts: 3, window: 4, buffer: 8 }
    traffic: { to: receiver, burst: 3, keys: 2 }
    workload: { requests: 12, every: 2500ms }
  - { group: receiver, stack: [exactly_once, ORDER, traffic], ORDER: { buffer: 2 } }
faults: [{ behaviour: crash_recover, agents: receiver, at: 3s, lasts: 16s, state: lost }]
stop_at: 60s
"""
ORDERS = ("per_key", "causal")


class NoticeStates(CliTest):
    def heard(self, order):
        """What the layers have heard."""
        self.write("layers.py", LAYERS)
        self.write("s.yaml", SCENARIO.replace("ORDER", order))
        self.run_json("s.yaml", "--out", "out")
        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        records = [event["record"] for event in events if event["event"] == "emitted"]
        return {(record["layer"], record["what"]) for record in records if record["name"] == "layers_heard"}

    def test_a_refusal_is_no_notice_and_ends_at_the_ordering_layer(self):
        for order in ORDERS:
            with self.subTest(order):
                heard = self.heard(order)
                self.assertEqual({("outer", "refusal"), ("outer", "dead_lettered"), ("inner", "dead_lettered")}, heard)


if __name__ == "__main__":
    unittest.main()
