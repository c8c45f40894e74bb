"""A search over k instances finds a bug of any of them in about k times the schedules that it needs for that one alone."""

import json
import unittest

from python_support import PythonTest
from sizes import in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK

ECHO = """
from conclave.consensus import Decided

@conclave.message
class Proposal:
    VIEW
    value: str

@conclave.message(role="vote")
class Echo:
    VIEW
    value: str

@conclave.protocol("echo", family="consensus"TRAITS)
class Echoer(conclave.Agent):
    quorum: int = conclave.option(3, "the echoes that decide")

    def on_start(self):
        self.echoes, self.done = {}, False
        if self.id == self.peers[0]:
            self.multicast(self.peers, Proposal(0, "go"))

    @conclave.on(Proposal)
    def propose(self, sender, message):
        if sender == self.peers[0] and not hasattr(self, "echoed"):
            self.echoed = True
            self.multicast(self.peers, Echo(0, message.value))

    @conclave.on(Echo)
    def echo(self, sender, message):
        self.echoes.setdefault(message.value, set()).add(sender)
        if not self.done and len(self.echoes[message.value]) >= self.quorum:
            self.done = True
            self.emit(Decided(sequence=1, digest=conclave.digest(message.value)))
"""
JOINS_NOTHING = ', traits=conclave.Traits(joins="nothing")'


class SeveralInstances(PythonTest):
    def define_groups(self, quorums, traits="", field="slot"):
        groups = "".join(f"  - {{ group: g{i}, count: 4, stack: [echo], echo: {{ quorum: {quorum} }} }}\n"
                         for i, quorum in enumerate(quorums))
        self.define(ECHO.replace("TRAITS", traits).replace("VIEW", f"{field}: int"), groups,
                    "seed: 1\npython: [mine.py]\nplatform: { star: { hosts: 12, latency: 1ms } }\n"
                    "stop_at: 2s\nchecks: [agreement]\nagents:\n")

    def search(self, schedules, *arguments, code=CHECK_FAILED):
        done = self.conclave("explore", "mine.yaml", "--jobs=1", "--json", f"--schedules={schedules}", *arguments)
        return json.loads(self.expect(code, done).stdout)

    @in_both_sizes
    def test_a_lie_is_found_in_any_group_whether_or_not_the_protocol_declares_its_instances(self):
        for quorums, traits, field in sample([([3, 2], "", "slot"), ([3, 2, 3], JOINS_NOTHING, "view")], 2):
            with self.subTest(quorums):
                self.define_groups([2], traits, field)
                alone = self.search(600)["schedules"]
                self.define_groups(quorums, traits, field)
                found = self.search(len(quorums) * alone)
                self.assertEqual(len(quorums), len(found["fault_model"]["instances"]))

    @only_in_full
    def test_a_state_of_the_first_group_alone_resumes_without_skipping_the_other(self):
        self.define_groups([3, 2])
        self.search(2, "--group=g0", "--method=single", "--state=state.json", code=OK)
        saved = json.loads((self.folder / "state.json").read_text())
        self.write("state.json", json.dumps(saved | {"schedules": 101, "single": 100, "next_single": 100}))
        self.assertGreater(self.search(113, "--method=single", "--state=state.json")["schedules"], 101)


if __name__ == "__main__":
    unittest.main()
