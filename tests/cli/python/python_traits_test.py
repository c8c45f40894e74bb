"""Components in Python declare traits and conditions, and get the reports of built-in ones."""

import json
import re
import unittest

from python_support import PythonTest, TEMPLATES
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, USAGE


def protocol(arguments, body="pass"):
    return f'@conclave.protocol("mine", {arguments})\nclass Peer(Base):\n    {body}\n'


class TraitsTest(PythonTest):
    def errors(self, *arguments):
        return self.expect(USAGE, self.conclave("run", "mine.yaml", *arguments)).stderr

    def test_only_a_protocol_that_declares_its_settings_is_warned_about(self):
        for arguments, warnings in ("", 0), ('traits=conclave.Traits(reads=["overlay"])', 0), ("traits=conclave.Traits(reads=[])",
                                                                                               1):
            self.define(protocol(arguments))
            found = self.simulate("--set", "agents.peer.overlay={k_out: {k: 1}}")["warnings"]
            self.assertEqual(warnings, sum("has no effect" in each for each in found), found)

    def test_an_option_of_another_mode(self):
        self.define(protocol("traits=conclave.Traits(promises=[])",
                             'fast: bool = conclave.option(False)\n    gear: int = conclave.option(1, only_if="fast is true")\n'
                             "    def on_start(self): pass"))
        self.assertEqual(["`agents.peer.mine.gear` has no effect: it applies only if `fast` is `true`"],
                         self.simulate("--set", "agents.peer.mine.gear=2")["notes"])
        self.assertEqual([], self.simulate("--set", "agents.peer.mine={gear: 2, fast: true}")["notes"])

    @in_both_sizes
    def test_every_family_is_accepted(self):
        for family in sample(sorted({each["family"] for each in json.loads(self.conclave("list", "--json").stdout)}), 5):
            self.define(protocol(f'family="{family}"'))
            self.expect(OK, self.conclave("validate", "mine.yaml"))

    def test_a_layer_has_its_place_in_a_stack(self):
        self.define(protocol("") + '@conclave.layer("sorted", traits=conclave.Traits(role="order"))\n'
                                   'class Sorted(conclave.Layer):\n    pass\n')
        self.assertIn("`exactly_once` must come before `sorted`",
                      self.errors("--set", "agents.peer.stack=[sorted, exactly_once, mine]"))
        self.simulate("--set", "agents.peer.stack=[exactly_once, sorted, mine]")

    def test_a_consensus_protocol_gets_its_diagnosis_and_its_fault_model(self):
        source = (TEMPLATES / "consensus/unison.py").read_text()
        self.write("mine.yaml", """
            seed: 1
            python: [mine.py]
            platform: { star: { hosts: 6 } }
            agents:
              - { group: replica, count: 5, stack: [unison] }
              - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2 } }
            stop_at: 3s
            checks: [{ progress: { within: 1s } }]
            """)
        for quorum, tolerated, byzantine in ("byzantine", 1, 1), ("majority", 2, 0):
            traits = f'conclave.Traits(quorum="{quorum}", links="reliable")'
            self.write("mine.py", re.sub(r'(?s)@conclave.protocol\("unison".*?\nclass',
                                         f'@conclave.protocol("unison", family="consensus", traits={traits})\nclass', source))
            result = self.simulate("--set", "faults=[{behaviour: crash, agents: 'replica[0..2]', at: 0s}]", code=CHECK_FAILED)
            self.assertIn(f"unison tolerates {tolerated}", " ".join(result["causes"]))
            search = json.loads(self.conclave("explore", "mine.yaml", "--schedules", 2, "--jobs", 1, "--json").stdout)
            self.assertEqual(("reliable", byzantine), (search["fault_model"]["links"], search["liars"]))

    def test_mistakes_name_their_place(self):
        for arguments, body, text in (
                ('traits=conclave.Traits(quorum="most")', "pass", "expected one of majority, byzantine"),
                ('traits=conclave.Traits(reads=["overlai"])', "pass", "did you mean `overlay`"),
                ('traits=conclave.Traits(reads="overlay")', "pass", "expected a list"),
                ('traits=conclave.Traits(leader_timeout="timout")', "timeout: int = conclave.option(1)", "did you mean `timeout`"),
                ('traits={"client": True}', "pass", "expected a conclave.Traits"),
                ("", 'gear: int = conclave.option(1, only_if="fast == true")', "expected `KEY is VALUE`")):
            with self.subTest(text):
                self.define(protocol(arguments, body))
                errors = self.errors()
                self.assertIn(text, errors)
                self.assertIn("mine.py", errors)


if __name__ == "__main__":
    unittest.main()
