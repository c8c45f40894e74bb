"""Under a total order, a sender gets its own message at its place, and messages to other groups pass the layer."""

import collections
import json
import unittest

from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

LAYERS = ("sequencer", "atomic_broadcast")
REGISTER = PROJECT / "scenarios/python/register.yaml"

CHAT = '''\
import conclave


@conclave.message(name="line")
class Line:
    text: str


@conclave.message
class Sealed:
    body: conclave.Record


@conclave.event(name="heard")
class Heard:
    text: str


@conclave.protocol("chat", traits=conclave.Traits(promises=[], idle_when_silent=True))
class Chat(conclave.Agent):
    """says two lines for each request, and answers its own first one"""
    also: str = conclave.option("", "another group that gets the lines")

    def say(self, text):
        self.multicast([*self.peers, *(self.group(self.also) if self.also else [])], Line(f"{self.id}:{text}"))

    def on_request(self, number, payload_bytes):
        self.say(f"{number}a")
        self.say(f"{number}b")

    @conclave.on(Line)
    def hear(self, sender, line):
        self.emit(Heard(line.text))
        if sender == self.id and line.text.endswith("a"):
            self.say(line.text[:-1] + "c")


@conclave.layer("sealer", traits=conclave.Traits(promises=[]))
class Sealer(conclave.Layer):
    """puts each message into an envelope"""

    def on_send(self, receivers, message):
        self.forward(Sealed(message))

    @conclave.on(Sealed)
    def unseal(self, sender, sealed):
        self.deliver(sender, sealed.body)
'''
DISORDER = [{"link": "loss", "probability": "10%"}, {"link": "reorder", "probability": "50%", "spread": "20ms"}]


class TotalOrderTest(CliTest):
    def chat(self, layers, *others, count=3, options=None, code=OK, **keys):
        """Returns the lines that each agent has heard."""
        self.write("chat.py", CHAT)
        group = {"group": "node", "count": count, "stack": [*layers, "chat"], "workload": {"requests": 4, "every": "5ms"}}
        scenario = {"python": ["chat.py"], "agents": [{**group, **(options or {})}, *others], "stop_at": "30s", **keys}
        self.report = self.run_json(self.write("s.yaml", json.dumps(scenario)), "--trace", "--out", "run", code=code)

        heard = collections.defaultdict(list)
        for line in (self.folder / "run/trace.jsonl").read_text().splitlines()[1:]:
            event = json.loads(line)
            if event.get("record", {}).get("name") == "heard":
                heard[event["agent"]].append(event["record"]["text"])
        return heard

    def assert_one_sequence(self, heard, members=(0, 1, 2)):
        first = heard[members[0]]
        self.assertEqual(12 * len(members), len(set(first)))
        self.assertEqual(12 * len(members), len(first))
        for member in members:
            self.assertEqual(first, heard[member])


class OwnMessages(TotalOrderTest):
    def test_all_members_get_one_sequence_and_the_witness_counts_their_own_copies(self):
        for layer in LAYERS:
            with self.subTest(layer):
                options = {"exactly_once": {"confirm": True}}
                self.assert_one_sequence(self.chat(["exactly_once", "fifo", layer, "witness"], options=options, faults=DISORDER,
                                                   checks=["causal_order", "sender_belief"]))
                delivery = self.report["outcome"]["delivery"]
                self.assertEqual((108, 108, 72, 0), tuple(delivery[key] for key in ("sent", "delivered", "confirmed", "unsettled")))

    def test_other_layers_may_lie_inside_the_order(self):
        for layer in LAYERS:
            for inside in ([], ["fifo", "witness"], ["sealer"]):
                with self.subTest(layer=layer, inside=inside):
                    self.assert_one_sequence(self.chat(["exactly_once", layer, *inside], faults=DISORDER))

    def test_a_group_of_one(self):
        for layer in LAYERS:
            with self.subTest(layer):
                self.assert_one_sequence(self.chat(["exactly_once", layer], count=1, stop_at="5s"), members=(0,))

    def test_a_rule_keeps_a_message_in_the_order_or_takes_it_out(self):
        stack = ["exactly_once", "fifo", "sequencer", "witness"]
        self.assert_one_sequence(self.chat(stack, messages=[{"kinds": ["line"], "delivery": "reliable"}]))

        heard = self.chat(stack[:-1], messages=[{"kinds": ["line"], "delivery": "best_effort"}], stop_at="5s")
        self.assertEqual([(36, f"{member}:1a") for member in range(3)], [(len(heard[each]), heard[each][0]) for each in range(3)])

    def test_a_member_that_is_cut_off_gets_nothing(self):
        for layer in LAYERS:
            with self.subTest(layer):
                heard = self.chat(["exactly_once", "fifo", layer, "witness"], faults=[{"link": "partition", "agents": "node[2]"}])
                self.assert_one_sequence(heard, members=(0, 1))
                self.assertEqual([], heard[2])

    def test_an_own_copy_is_given_up_with_its_request(self):
        self.chat(["exactly_once", "sequencer", "witness"], options={"exactly_once": {"attempts": 2}},
                  faults=[{"link": "partition", "senders": "node[2]", "kinds": ["sequencer_request"]}])
        self.assertEqual(8 * 3, self.report["outcome"]["delivery"]["given_up"])

    def test_a_fault_selects_the_messages_inside_a_bundle(self):
        lost = {"link": "loss", "when": {"fields": {"text": "1:1a"}}}
        heard = self.chat(["atomic_broadcast"], faults=[lost], stop_at="5s")
        self.assertIn("0:1a", heard[2])
        self.assertNotIn("1:1a", heard[2])

    def test_kinds_looks_into_a_bundle_too(self):
        slow = "faults=[{ link: slow, by: 100ms, kinds: [write] }]"
        self.assertGreater(self.run_json(REGISTER, "--set", slow)["performance"]["latency_ns"]["mean"], 100e6)

    def test_the_shipped_register_needs_the_order(self):
        stack = "agents.replica.stack=[exactly_once, fifo, {}witness, register]"
        self.run_json(REGISTER, "--strict", "--set", stack.format("sequencer, "))
        failed = self.expect(CHECK_FAILED, self.conclave("run", REGISTER, "--set", stack.format("")))
        self.assertRegex(failed.stdout, r"write 1 is \d+ at replica")


class LostState(TotalOrderTest):
    KILL = 'faults=[{ behaviour: process_kill, agents: "replica[2]", at: 510ms, lasts: 20ms }]'

    def gaps(self, *changes):
        """Runs the register without its checker, and returns the warnings about gaps."""
        result = self.run_json(REGISTER, "--set", self.KILL, "--set", "checks=[]", *changes)
        return [each["text"] for each in result["advisories"] if (each["kind"], each["level"]) == ("order_gap", "warning")]

    def test_atomic_broadcast_replays_the_order(self):
        result = self.run_json(REGISTER, "--set", self.KILL)
        self.assertEqual([], [each for each in result["advisories"] if each["kind"] in ("order_gap", "excused_duplicates")])

    def test_a_short_history_leaves_a_gap(self):
        self.assertEqual(["replica[2] missed a part of the total order that no member still had; raise `history`"],
                         self.gaps("--set", "agents.replica.atomic_broadcast.history=5"))

    def test_a_sequencer_leaves_a_gap(self):
        gap, = self.gaps("--set", "agents.replica.stack=[exactly_once, sequencer, witness, register]")
        self.assertIn("replica[2] restarted without state, and `sequencer` does not repeat", gap)


class OtherGroups(TotalOrderTest):
    def test_one_multicast_reaches_both_groups(self):
        for layer in LAYERS:
            for theirs in ([layer], []):
                with self.subTest(layer=layer, theirs=theirs):
                    auditors = {"group": "auditor", "count": 2, "stack": ["exactly_once", "fifo", *theirs, "witness", "chat"]}
                    heard = self.chat(["exactly_once", "fifo", layer, "witness"], auditors, options={"chat": {"also": "auditor"}},
                                      faults=DISORDER)
                    self.assert_one_sequence(heard)
                    self.assertCountEqual(heard[0], heard[3])
                    self.assertCountEqual(heard[0], heard[4])

    def test_an_auction(self):
        seller = {"group": "seller", "stack": ["exactly_once", "atomic_broadcast", "auctioneer"],
                  "auctioneer": {"tasks": [{"operations": "100Mf"}]}, "workload": {"requests": 5}}
        bidders = {"group": "bidder", "count": 3, "stack": ["exactly_once", "atomic_broadcast", "bidder"]}
        report = self.run_json(self.write("s.yaml", json.dumps({"agents": [seller, bidders]})), "--strict")
        self.assertEqual([5], [work["completed"] for work in report["work"].values() if work["offered"]])

    def test_traffic_to_a_group_needs_its_other_layers(self):
        def scenario(theirs):
            sender = {"group": "a", "count": 2, "stack": ["exactly_once", "sequencer", "traffic"], "traffic": {"to": "b"},
                      "workload": {"requests": 3}}
            return self.write("s.yaml", json.dumps({"agents": [sender, {"group": "b", "stack": theirs}]}))

        report = json.loads(self.conclave("run", scenario(["exactly_once", "traffic"]), "--json").stdout)
        self.assertEqual(6, report["work"]["messages"]["completed"])
        self.assertIn("the same delivery layers", self.expect(USAGE, self.conclave("run", scenario(["traffic"]))).stderr)


if __name__ == "__main__":
    unittest.main()
