"""`kinds` and `when` of a fault select the messages inside the envelopes of delivery layers."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

SCENARIO = """\
seed: 1
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [LAYERS, pbft] }
  - { group: client, count: 1, stack: [LAYERS, consensus_client], workload: { requests: 1 } }
stop_at: 100ms
"""


def innermost(body):
    return innermost(body["body"]) if "body" in body else body["name"]


class Envelopes(CliTest):
    def run_with(self, layers, fault, executor="exact", code=OK):
        self.write("s.yaml", SCENARIO.replace("LAYERS", layers))
        report = self.run_json("s.yaml", "--out", "out", f"--set=faults[+]={fault}", f"--set=executor={executor}", code=code)
        return report, [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]

    def dropped_kinds(self, events):
        sent = {(event["agent"], event["message"]): innermost(event["body"]) for event in events if event["event"] == "sent"}
        return {sent[event["from"], event["message"]] for event in events if event["event"] == "dropped"}

    def test_link_faults_drop_only_the_selected_messages(self):
        for layers in ("at_most_once", "exactly_once, fifo"):
            for selection in ("kinds: [commit]", "when: {phase: commit}"):
                with self.subTest(layers=layers, selection=selection):
                    _, events = self.run_with(layers, f"{{link: loss, {selection}}}", code=CHECK_FAILED)
                    self.assertEqual({"commit"}, self.dropped_kinds(events))

    def test_both_executors_agree(self):
        # Prepares and commits have one size, and a broadcast stays one message inside this layer.
        fault = "{link: loss, kinds: [commit], probability: 50%}"
        exact, windowed = (self.run_with("fifo", fault, executor)[0] for executor in ("exact", "windowed"))
        self.assertGreater(exact["metrics"]["messages_dropped"], 0)
        self.assertEqual(exact["fingerprint"], windowed["fingerprint"])

    def test_the_envelope_itself_can_still_be_named(self):
        _, events = self.run_with("exactly_once", "{link: loss, kinds: [delivery_envelope]}", code=CHECK_FAILED)
        self.assertEqual({"request"}, self.dropped_kinds(events))

    def test_behaviours_select_inside_envelopes(self):
        report, events = self.run_with("exactly_once", '{behaviour: omit, agents: "replica[1]", sends: 100%, kinds: [prepare]}')
        kinds = {innermost(event["body"]) for event in events if event["event"] == "sent" and event["agent"] == 1}
        self.assertIn("commit", kinds)
        self.assertNotIn("prepare", kinds)
        self.assertEqual([], report["warnings"])


if __name__ == "__main__":
    unittest.main()
