"""An invariant covers an agent until it attacks, and does not fail because the agent then leaves its dict."""

import unittest

from allocation_support import notes
from support import CHECK_FAILED, OK, CliTest

CODE = """
import conclave

@conclave.message
class Tick:
    number: int

@conclave.protocol("counter")
class Counter(conclave.Agent):
    culprit: int = conclave.option(-1)
    forgets_at: int = conclave.option(0)
    count = 0
    def on_request(self, number, payload_bytes):
        self.count = 0 if (self.id, number) == (self.culprit, self.forgets_at) else self.count + 1
        self.broadcast(Tick(number))
    def on_message(self, sender, message):
        pass

@conclave.checker("total")
class Total(conclave.Checker):
    total = 0
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        total = sum(each.count for each in nodes.values())
        self.require(total >= self.total, "the total fell")
        self.total = total

@conclave.checker("each")
class Each(conclave.Checker):
    before = {}
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        assert all(nodes[agent].count >= count for agent, count in self.before.items())
        self.before = {agent: each.count for agent, each in nodes.items()}

@conclave.checker("complete")
class Complete(conclave.Checker):
    def __init__(self):
        self.seen = set()
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        self.seen |= set(nodes)
        self.require(self.now < 0.1 or len(self.seen) == 4, "an agent never started")

@conclave.checker("declared", traits=conclave.Traits(covers="while_honest"))
class Declared(Total):
    pass
"""
SCENARIO = """
edition: 4
python: [ticks.py]
stop_at: 2s
agents: [{ group: node, count: 4, stack: [counter], workload: { requests: 12, every: 100ms } }]
checks: [total, each, complete]
faults:
  - { behaviour: corrupt_bytes, agents: "node[3]", from: 450ms }
  - { behaviour: corrupt_bytes, agents: "node[2]", from: 850ms }
"""


class LaterAttackers(CliTest):
    def simulate(self, setting, code):
        self.write("ticks.py", CODE)
        return self.run_json(self.write("s.yaml", SCENARIO), "--strict", "--cause-runs=0", f"--set={setting}", code=code)

    def test_attackers_may_leave_and_then_do_anything(self):
        report = self.simulate("agents.node.counter={culprit: 3, forgets_at: 7}", OK)
        self.assertEqual(2, len(notes(report, "remembered_attacker")))

    def test_a_violation_is_found_before_between_and_after_the_attacks(self):
        for culprit, request in (3, 3), (2, 7), (0, 6), (0, 11):
            with self.subTest(culprit=culprit, request=request):
                report = self.simulate(f"agents.node.counter={{culprit: {culprit}, forgets_at: {request}}}", CHECK_FAILED)
                details = {check["name"]: check["detail"] for check in report["checks"]}
                self.assertIn(f"node[{culprit}] at {(request - 1) / 10:g} s: the total fell", details["total"])
                self.assertIn("AssertionError", details["each"])

    def test_a_checker_that_declares_its_scope_keeps_its_memory(self):
        self.assertIn("the total fell", self.simulate("checks=[declared]", CHECK_FAILED)["checks"][0]["detail"])


if __name__ == "__main__":
    unittest.main()
