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

@conclave.checker("waiting")
class Waiting(conclave.Checker):
    is_ready = False
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        self.is_ready |= sum(each.count > 0 for each in nodes.values()) == 4
        self.require(not self.is_ready or all(each.count for each in nodes.values()), "a count is 0")

@conclave.checker("shared")
class Shared(conclave.Checker):
    reported = set()
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        empty = {agent for agent, each in nodes.items() if self.now > 0.1 and not each.count}
        self.require(empty <= self.reported, "a count is 0")
        self.reported.update(empty)

@conclave.checker("lookup")
class Lookup(conclave.Checker):
    started = ()
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        self.require(all(nodes[agent].count for agent in self.started), "a count is 0")
        self.started = [agent for agent, each in nodes.items() if each.count]

@conclave.checker("close")
class Close(Total):
    @conclave.invariant(Counter, "count")
    def spread(self, nodes):
        counts = [each.count for each in nodes.values()]
        self.require(max(counts) - min(counts) <= 1, "an agent lags")

@conclave.checker("logged")
class Logged(conclave.Checker):
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        with open("calls.txt", "a") as log:
            print(self.now, len(nodes), file=log)
        self.require(True, "")

@conclave.checker("timely")
class Timely(Total):
    @conclave.invariant(Counter, "count")
    def compare(self, nodes):
        assert self.is_truthful(3) == (self.now < 0.45) and self.event[0] == round(self.now * 1e9)
        assert self.now < 0.1 or self.total > 0
        super().compare(nodes)

@conclave.checker("declared", traits=conclave.Traits(covers="while_honest"))
class Declared(Total):
    pass
"""
SCENARIO = """
python: [ticks.py]
stop_at: 2s
agents: [{ group: node, count: 4, stack: [counter], workload: { requests: 12, every: 100ms } }]
checks: [total, each, complete]
faults:
  - { behaviour: corrupt_bytes, agents: "node[3]", from: 450ms }
  - { behaviour: corrupt_bytes, agents: "node[2]", from: 850ms }
"""


class LaterAttackers(CliTest):
    def simulate(self, setting, code, *more, source=CODE):
        self.write("ticks.py", source)
        return self.run_json(self.write("s.yaml", SCENARIO), "--strict", "--cause-runs=0", f"--set={setting}", *more, code=code)

    def test_attackers_may_leave_and_then_do_anything(self):
        report = self.simulate("agents.node.counter={culprit: 3, forgets_at: 7}", OK)
        self.assertEqual(2, len(notes(report, "remembered_attacker")))

    def test_an_invariant_that_holds_runs_once_for_each_change(self):
        self.simulate("checks=[logged]", OK, "--set=python_outside_access=true")
        self.assertEqual(4 + 2 * 12 + 5 + 9, len((self.folder / "calls.txt").read_text().splitlines()))

    def test_further_instances_see_the_times_of_the_past_changes(self):
        self.assertNotEqual([], notes(self.simulate("checks=[timely]", OK), "remembered_attacker"))

    def test_a_long_history_is_not_kept(self):
        limit = "from conclave._components import _successors\n_successors.HISTORY_BYTES_MAX = 5000\n"
        for culprit, code in (3, OK), (0, CHECK_FAILED):
            self.simulate(f"agents.node.counter={{culprit: {culprit}, forgets_at: 7}}", code, source=CODE + limit)

        # The further instances are made although nothing fails, so they repeat the calls of the invariant.
        self.simulate("checks=[logged]", OK, "--set=python_outside_access=true", source=CODE + limit)
        self.assertGreater(len((self.folder / "calls.txt").read_text().splitlines()), 4 + 2 * 12 + 5 + 9)

    def test_a_violation_is_found_before_between_and_after_the_attacks(self):
        for culprit, request in (3, 3), (2, 7), (0, 6), (0, 11):
            with self.subTest(culprit=culprit, request=request):
                report = self.simulate(f"agents.node.counter={{culprit: {culprit}, forgets_at: {request}}}", CHECK_FAILED)
                details = {check["name"]: check["detail"] for check in report["checks"]}
                self.assertIn(f"node[{culprit}] at {(request - 1) / 10:g} s: the total fell", details["total"])
                self.assertIn("AssertionError", details["each"])

    def test_a_checker_that_declares_its_scope_keeps_its_memory(self):
        self.assertIn("the total fell", self.simulate("checks=[declared]", CHECK_FAILED)["checks"][0]["detail"])

    def test_only_a_failure_that_the_leaving_causes_is_overruled(self):
        for check, culprit, request in ("waiting", 0, 7), ("shared", 0, 7), ("lookup", 3, 3):
            with self.subTest(check):
                report = self.simulate(f"agents.node.counter={{culprit: {culprit}, forgets_at: {request}}}", CHECK_FAILED,
                                       f"--set=checks=[{check}]")
                self.assertIn(f"at {(request - 1) / 10:g} s: a count is 0", report["checks"][0]["detail"])

    def test_the_last_state_of_an_attacker_fails_no_other_invariant(self):
        self.simulate("checks=[close, waiting, shared, lookup]", OK)


if __name__ == "__main__":
    unittest.main()
