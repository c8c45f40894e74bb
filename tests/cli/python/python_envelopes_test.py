"""A fault does the same to a message that is sent, asked, carried by a layer or signed."""

import unittest

from python_support import SCENARIO, PythonTest
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK

# The first member proposes once, and all others must adopt exactly that.
MEMBERS = """
@conclave.message(name="propose", signed=SIGNED)
class Propose:
    author: conclave.AgentId
    value: VALUE_TYPE

@conclave.message(envelope="inner")
class Wrapped:
    number: int
    inner: conclave.Record

@conclave.layer("wrap")
class Wrap(conclave.Layer):
    def on_send(self, receivers, message):
        self.forward(Wrapped(7, message))

    def on_message(self, sender, message):
        self.deliver(sender, message.inner)

@conclave.behaviour("rewrite")
class Rewrite(conclave.Behaviour):
    def on_send(self, receivers, message):
        self.forward(conclave.replace(message, value="other") if isinstance(message, Propose) else message)

class Mine(Base):
    asks: bool = conclave.option(False, "the proposal is a question")
    adopted = None

    @conclave.on(Propose)
    def adopt(self, sender, proposal):
        self.adopted = (proposal.author, proposal.value)

    def on_invalid(self, sender, proposal):
        self.adopted = "invalid"

    async def main(self):
        for peer in self.peers[1:] if self.id == 0 else ():
            self.spawn(self.propose(peer))
        await asyncio.sleep(2)
        self.note(self.adopted)

    async def propose(self, peer):
        if not self.asks:
            return self.send(peer, Propose(0, VALUE))
        try:
            await self.ask(peer, Propose(0, VALUE), 1)
        except asyncio.TimeoutError:
            pass
"""
ASK, LAYER = "agents.peer.mine.asks=true", "agents.peer.stack=[exactly_once, mine]"
FORMS = {"send": (), "ask": (ASK,), "layer": (LAYER,), "signed": (), "all": (ASK, "agents.peer.stack=[exactly_once, wrap, mine]")}


class Envelopes(PythonTest):
    def members(self, signed=False, value_type="str", value="'plan'", more=""):
        code = MEMBERS.replace("SIGNED", str(signed)).replace("VALUE_TYPE", value_type).replace("VALUE", value)
        self.define(code + more, scenario=SCENARIO.replace("10s", "3s"))

    def adopted(self, fault, *settings):
        changes = [f"--set={each}" for each in (f"faults=[{{agents: 'peer[0]', behaviour: {fault}}}]", *settings)]
        return self.notes(*changes)[-2:]  # of the receivers

    @in_both_sizes
    def test_each_behaviour_does_the_same_in_each_form(self):
        plan, selected = "(0, 'plan')", "kinds: [propose]"
        for fault, expected in (("equivocate, share: 100%", ["(0, 'plan!')"] * 2),
                                ("equivocate, share: 100%, fields: [value], when: {fields: {value: plan}}", ["(0, 'plan!')"] * 2),
                                ("second_self, alters: [{field: value, says: nothing, agents: ['peer[1]']}]", ["(0, '')", plan]),
                                ("rewrite", ["(0, 'other')"] * 2),
                                (f"omit, sends: 100%, {selected}", ["None"] * 2),
                                (f"withhold, to: ['peer[2]'], {selected}", [plan, "None"]),
                                (f"delay, by: 5s, {selected}", ["None"] * 2)):
            for form in count(["all"], FORMS):
                with self.subTest(fault=fault, form=form):
                    self.members(signed=form in ("signed", "all"))
                    self.assertEqual(expected, self.adopted(fault, *FORMS[form]))

    def test_a_forged_name_reaches_the_protocol(self):
        for signed in (False, True):
            self.members(signed)
            sent, carried = (self.adopted("forge_signature, kinds: [propose]", *FORMS[form]) for form in ("send", "all"))
            for each in (*sent, *carried):
                self.assertRegex(each, "^invalid$" if signed else r"^\([12], 'plan'\)$")

    def test_the_trace_reports_only_changed_content(self):
        for value_type, value, lie in (("bool", "True", "False"), ("float", "float('inf')", None), ("set[int]", "{0, 1}", None),
                                       ("list[int]", "[]", None)):
            with self.subTest(value_type):
                self.members(value_type=value_type, value=value)
                adopted = self.adopted("equivocate, share: 100%", ASK)
                kinds = [line["record"]["message"] for line in self.emitted("fault_injected")]
                self.assertEqual(["python_ask"] * 2 if lie else [], kinds)
                if lie:
                    self.assertEqual([f"(0, {lie})"] * 2, adopted)

    def test_a_fault_can_still_name_the_envelope(self):
        self.members(more="""
@conclave.behaviour("renumber")
class Renumber(conclave.Behaviour):
    def on_send(self, receivers, message):
        self.forward(conclave.replace(message, number=8) if isinstance(message, Wrapped) else message)
""")
        for fault in ("renumber", "equivocate, share: 100%, fields: [number]"):
            self.assertEqual(["(0, 'plan')"] * 2, self.adopted(fault, "agents.peer.stack=[wrap, mine]"))
            self.assertEqual(["mine_wrapped"] * 2, [line["record"]["message"] for line in self.emitted("fault_injected")])

    def test_a_search_alters_the_body_of_a_question(self):
        self.members(more="""
@conclave.checker("planned", traits=conclave.Traits(checks="safety"))
class Planned(conclave.Checker):
    @conclave.invariant(Mine, "adopted")
    def check(self, states):
        self.require(all(each.adopted in (None, (0, "plan")) for each in states.values()), "another value")
""")
        search = ("explore", "mine.yaml", "--schedules=100", "--jobs=1", "--method=single", "--set=checks=[planned]",
                  f"--set={ASK}")
        self.assertIn("alters", self.expect(CHECK_FAILED, self.conclave(*search, "--byzantine=1")).stdout)
        self.expect(OK, self.conclave(*search))

    def test_an_envelope_needs_a_field_that_holds_a_message(self):
        for field, problem in (("inner", "names no field"), ("number", "must be a message")):
            self.define(f"@conclave.message(envelope='{field}')\nclass Wrapped:\n    number: int\nclass Mine(Base): pass")
            self.assertIn(problem, self.rejection())


if __name__ == "__main__":
    unittest.main()
