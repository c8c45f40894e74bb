"""Invariants, histories, and searches as tests."""

import os
import shutil
import sys
import unittest
from unittest import mock

from support import PROJECT, CliTest

sys.path.insert(0, str(PROJECT / "src/python"))
import conclave  # noqa: E402

TURNS = """\
import conclave

@conclave.protocol("turns")
class Turns(conclave.Agent):
    hold: conclave.Duration = conclave.option("10us", "each agent begins 20 us after the next one")

    def on_start(self):
        self.held = []
        self.set_timer(0, 1 - 20e-6 * self.id)

    def on_timer(self, key):
        if key == 0:
            self.held.append("lock")
            return self.set_timer(1, self.hold)
        self.held.clear()

@conclave.checker("exclusive")
class Exclusive(conclave.Checker):
    @conclave.invariant(Turns, "held")
    def one(self, agents):
        self.require(sum(len(each.held) for each in agents.values()) < 2, "two holders")
"""
CLIENT = """\
import asyncio, contextlib, conclave

@conclave.protocol("client", family="consensus")
class Client(conclave.Agent):
    result: int = conclave.option(1, "1 is right")

    async def main(self):
        history, result = conclave.History(self), self.result
        %s
        await asyncio.sleep(0.1)
        %s
        with history.write("never", 1):
            await asyncio.sleep(100)
"""


class Checking(CliTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.folder)

    def simulate(self, protocol, count, options, **more):
        return conclave.run({"seed": 1, "python": ["mine.py"], "platform": {"star": {"hosts": 3, "latency": "7ms"}},
                             "agents": [{"group": "node", "count": count, "stack": [protocol], protocol: options}],
                             "stop_at": "2s", **more})

    def test_an_invariant_sees_all_agents_at_one_instant_and_changes_nothing(self):
        self.write("mine.py", TURNS)
        unchecked = self.simulate("turns", 3, {}).fingerprint
        for executor in ("exact", "windowed"):
            good, bad = (self.simulate("turns", 3, {"hold": hold}, checks=["exclusive"], executor=executor)
                         for hold in ("10us", "30us"))
            self.assertEqual((True, unchecked, []), (good.passed, good.fingerprint, good.warnings))
            self.assertEqual("node[1] at 0.99998 s: two holders", bad.check("exclusive").detail)

    def test_an_invariant_with_an_unknown_attribute_fails(self):
        self.write("mine.py", TURNS.replace('"held"', '"hled"'))
        self.assertIn("hled", self.simulate("turns", 3, {}, checks=["exclusive"]).check("exclusive").detail)

    def test_each_history_checker_tells_a_right_result_from_a_wrong_one(self):
        for check, first, second in (
                ("linearizable", "history.write('k', 1).ok(); history.write('k', 2).fail()", "history.read('k').ok(result)"),
                ("linearizable", "with contextlib.suppress(OSError), history.write('k', 1): raise OSError",
                 "history.compare_and_set('k', result, 3).ok()"),
                ("set_full", "history.add(1).ok()", "history.read_set(final=True).ok({1} & {result})"),
                ("linearizable", "pass", "history.write('k', 2).ok(); history.write('k', 1).ok(); history.read('k').ok(result)"),
                ("counter", "history.add(1).ok()", "history.read_counter(final=True).ok(result)"),
                ("unique_ids", "history.generate().ok(2)", "history.generate().ok(result)"),
                ("echoes", "pass", "return history.echo(1).ok(result)"),
                ("transactions", "history.transaction(steps := [('append', 'k', 1)]).ok(steps)",
                 "history.transaction([('r', 'k', None)]).ok([('r', 'k', [result])])"),
                ("logs", "history.send('k', 1).ok(0)", "history.poll().ok({'k': [(0, result)]})")):
            with self.subTest(check):
                self.write("mine.py", CLIENT % (first, second))
                self.simulate("client", 1, {}, checks=[check]).assert_passed()
                self.assertFalse(self.simulate("client", 1, {"result": 2}, checks=[check]).check(check))

    def test_a_search_takes_any_option_explains_itself_and_leaves_a_test(self):
        shutil.copytree(PROJECT / "tests/campaigns/bugs/services", self.folder, dirs_exist_ok=True)
        repaired = (self.folder / "work_queue.py").read_text()
        self.write("work_queue.py", repaired.replace('option("none"', 'option("no_timeout"'))
        results = []
        for case in "ab":
            with mock.patch.dict(os.environ, PYTEST_CURRENT_TEST=f"test_queue.py::test_it[{case}] (call)"):
                results.append(conclave.explore("work_queue.yaml", schedules=100, method="crashes", crashes={"worker": 1},
                                                without=["pauses", "losses"], jobs=1))
        self.assertNotEqual(*(result.counterexample.scenario for result in results))
        with self.assertRaisesRegex(AssertionError, r"\n  Crash of worker"):
            results[0].assert_passed()
        kept = results[0].counterexample.keep("kept/lost_job.yaml")
        self.assertFalse(conclave.run(kept))
        self.write("work_queue.py", repaired)
        conclave.run(kept).assert_passed()
        with self.assertRaisesRegex(conclave.ScenarioError, "--shedules"):
            conclave.explore("work_queue.yaml", shedules=1)
        with self.assertRaisesRegex(AssertionError, "warning: .*view change"):
            conclave.explore(self.write("s.yaml"), schedules=2, strict=True).assert_passed()


if __name__ == "__main__":
    unittest.main()
