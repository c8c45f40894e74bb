"""Invariants see exact copies at little cost, and a user can see the state of agents."""

import importlib.util
import os
import subprocess
import sys
import unittest

from python_support import SCENARIO, PythonTest, in_main
from support import OK, PROGRAM, PROJECT, clean_environment

ALONE = SCENARIO.replace("count: 3", "count: 1")
# Changes a nested value at random. The checker compares what it has been shown with the texts that the agent has recorded.
CHANGES = """
import collections, dataclasses

@dataclasses.dataclass
class Entry:
    term: int
    votes: list

class Core:
    def __init__(self, agent):
        self.agent, self.lock, self.term = agent, asyncio.Lock(), 0

texts = []

class Mine(Base):
    async def main(self):
        self.core, self.log, self.table, self.queue, self.seen = Core(self), [], {}, collections.deque(), set()
        for step in range(600):
            entry = self.random.choice(self.log) if self.log else Entry(0, [])
            self.random.choice([
                lambda: self.log.append(Entry(step, [])), lambda: self.log.append(entry), lambda: entry.votes.append(step),
                lambda: setattr(entry, "term", step), lambda: self.log and self.log.pop(0), lambda: self.log.reverse(),
                lambda: self.table.update({step % 7: (step, entry)}), lambda: self.table.pop(step % 7, None),
                lambda: self.queue.append(entry.votes), lambda: self.queue and self.queue.popleft(),
                lambda: self.seen.add((step % 5, "x")), lambda: setattr(self, "log", list(self.log)),
                lambda: setattr(self.core, "term", step), lambda: CYCLE and entry.votes.append(entry)])()
            text = repr((self.core.term, self.log, self.table, self.queue, sorted(self.seen)))
            if text not in texts[-1:]:
                texts.append(text)
            await asyncio.sleep(0.01)

@conclave.checker("copies")
class Copies(conclave.Checker):
    def __init__(self):
        self.shown = []

    @conclave.invariant(Mine, "core.term", "log", "table", "queue", seen=lambda agent: agent.seen)
    def watch(self, states):
        self.shown.append(states[0])

    @conclave.invariant(Mine, "core")
    def whole(self, states):
        self.require(repr(states[0].core.agent) == "<omitted>", "the checker can reach the agent")

    def conclude(self):
        shown = [repr((each.core.term, each.log, each.table, each.queue, sorted(each.seen))) for each in self.shown]
        self.require(shown == texts and len(texts) > 200, "the copies differ from the states")
"""
# Mostly appends to a long log, which other watched values can hold too.
LONG_CHANGES = """
texts = []

class Mine(Base):
    async def main(self):
        self.log, self.other = list(range(70)), None
        for step in range(500):
            last = self.log[-1]
            self.random.choice([lambda: self.log.append((step, "x"))] * 14 + [
                lambda: self.log.append(([], step)), lambda: type(last) is tuple and last[0] == [] and last[0].append(step),
                lambda: self.log.__delitem__(slice(70, None)), lambda: self.log.__setitem__(3, step),
                lambda: setattr(self, "other", self.random.choice([None, None, self.log, [self.log]])),
                lambda: setattr(self, "log", self.log[:70])])()
            if (text := repr((self.log, self.other))) not in texts[-1:]:
                texts.append(text)
            await asyncio.sleep(0.01)

@conclave.checker("copies")
class Copies(conclave.Checker):
    def __init__(self):
        self.shown = []

    @conclave.invariant(Mine, "log", "other")
    def watch(self, states):
        self.shown.append(repr((states[0].log, states[0].other)))

    def conclude(self):
        self.require(self.shown == texts and len(texts) > 300, "the copies differ from the states")
"""
# The same for a dict and a set. The checker spoils some of its copies, and keeps others.
TABLE_CHANGES = """
import collections

texts = []

def text_of(table, seen):
    return repr((table, sorted(map(repr, seen))))

class Mine(Base):
    async def main(self):
        self.table, self.seen = collections.defaultdict(int, {str(key): key for key in range(70)}), set(range(70))
        for step in range(1000, 1700):
            table, seen, old = self.table, self.seen, self.random.choice(list(self.table))
            for change in self.random.choices([
                    lambda: table.update({str(step) if step < 1400 else step: (step, "x")}), lambda: seen.add(str(step)),
                    lambda: table.update({old: step})] * 9 + [
                    lambda: table.update({old: eval(repr(table[old]))}), lambda: table.update({"1": 1.0 if step % 2 else 1}),
                    lambda: table.pop(old, None), lambda: table.update({old: table.pop(old, 0)}), lambda: table.popitem(),
                    lambda: table.update(box=[]), lambda: table.pop("box", None), lambda: table.pop("box", None),
                    lambda: type(table.get("box")) is list and table["box"].append(step),
                    lambda: (seen.pop(), seen.add(step)), lambda: (seen.discard(1), seen.add(1.0 if step % 2 else 1)),
                    lambda: (seen.add(None), seen.remove(None)), lambda: setattr(self, "table", table.copy())], k=1 + step % 2):
                change()
            if (text := text_of(self.table, self.seen)) not in texts[-1:]:
                texts.append(text)
            await asyncio.sleep(0.01)

@conclave.checker("copies")
class Copies(conclave.Checker):
    def __init__(self):
        self.shown, self.kept = [], []

    @conclave.invariant(Mine, "table", "seen")
    def watch(self, states):
        table, seen = states[0].table, states[0].seen
        if (text := text_of(table, seen)) not in self.shown[-1:]:  # a set can change its order alone
            self.shown.append(text)
        if "box" not in table:
            self.random.choice([lambda: self.kept.append((text, table, seen)), lambda: table["missing"], lambda: seen.add("spoilt"),
                                lambda: table.update({next(iter(table)): "spoilt"}), seen.pop, *[int] * 9])()

    def conclude(self):
        self.require(self.shown == texts and len(texts) > 500, "the copies differ from the states")
        self.require(all(text == text_of(table, seen) for text, table, seen in self.kept), "a kept copy has changed")
"""
# Counts the different copies that the checker gets. It holds none of them, so one can serve many versions.
GROWING = """
import collections, weakref

class Mine(Base):
    async def main(self):
        self.log = EMPTY
        for number in range(1000, 1400):
            self.log.update(ENTRY)
            await asyncio.sleep(0.001)
            self.log.update(ENTRY)  # an equal value is no change
            await asyncio.sleep(0.001)

@conclave.checker("watch")
class Watch(conclave.Checker):
    calls, copies, last = 0, 0, staticmethod(lambda: None)

    @conclave.invariant(Mine, "log")
    def watch(self, states):
        self.calls += 1
        self.copies += len(states[0].log) > 100 and self.last() is not states[0].log
        self.last = weakref.ref(states[0].log)

    def conclude(self):
        self.require(self.calls == 400 and self.copies < 10, f"{self.copies} copies in {self.calls} calls")
"""
LOG = """
class Mine(Base):
    async def main(self):
        self.log = []
        for number in range(LENGTH):
            self.log.append(ENTRY)
            await asyncio.sleep(0.001)

@conclave.checker("watch")
class Watch(conclave.Checker):
    last = []

    @conclave.invariant(Mine, "log")
    def watch(self, states):
        log = states[0].log
        CHECK
        self.last = log
"""


class Invariants(PythonTest):
    def define_log(self, check, length=5, entry="[number]"):
        self.define(LOG.replace("LENGTH", str(length)).replace("ENTRY", entry).replace("CHECK", check), "checks: [watch]", ALONE)

    def test_each_change_is_shown_once_and_no_copy_changes_later(self):
        for cycle in ("False", "step == 550"):
            self.define(CHANGES.replace("CYCLE", cycle), "checks: [copies]", ALONE)
            self.simulate("--no-trace")

    def test_a_long_log_is_shown_exactly_whatever_else_happens_to_it(self):
        self.define(LONG_CHANGES, "checks: [copies]", ALONE)
        self.simulate("--no-trace")

    def test_a_long_dict_and_a_long_set_are_shown_exactly(self):
        self.define(TABLE_CHANGES, "checks: [copies]", ALONE)
        self.simulate("--no-trace")

    def test_a_growing_dict_or_set_is_not_copied_at_each_change(self):
        for empty, entry in (("set()", "[number]"), ("collections.Counter()", "{number: number - self.log[number]}")):
            self.define(GROWING.replace("EMPTY", empty).replace("ENTRY", entry), "checks: [watch]", ALONE)
            self.simulate("--no-trace")

    def test_what_has_not_changed_is_not_copied_again(self):
        self.define_log("self.require(not self.last or log[0] is self.last[0], 'copied again')")
        self.simulate("--no-trace")

    def test_a_long_copy_is_reused_only_if_the_checker_has_dropped_it(self):
        check = ("vars(self).setdefault('kept', {}).update({len(log): log} if len(log) % 9 == 0 else {}); "
                 "self.require(all(each == list(range(n)) for n, each in [*self.kept.items(), (len(log), log)]), 'changed')")
        self.define_log(check, 150, "number")
        self.simulate("--no-trace")
        self.define_log("self.require(len(log) < 100 or log[70] == 'x', 'old entry'); self.require(len(log) < 120, 'seen')", 150,
                        "number if number != 99 else self.log.__setitem__(70, 'x')")
        self.assertRegex(self.failure("--no-trace", check="watch"), "seen$")

    def test_a_checker_that_changes_its_copy_gets_a_new_one(self):
        self.define_log("self.require(log[0].pop() == 0, 'changed')")
        self.simulate("--no-trace")

    def test_a_failure_shows_the_last_changes(self):
        for check in ("self.require(len(log) < 7, 'long')", "assert len(log) < 7"):
            self.define_log(check, 9, "number")
            self.assertRegex(self.conclave("run", "mine.yaml", "--no-trace").stdout,
                             r"At 0.006 s, peer\[0\] changes `log` from \[\] to \[6\] \(without the parts that stay\).\n")


class Debugging(PythonTest):
    def python(self, *arguments):
        paths = {"CONCLAVE": PROGRAM, "PYTHONPATH": str(PROJECT / "src/python")}
        done = subprocess.run([sys.executable, *arguments], cwd=self.folder, env=clean_environment(paths), capture_output=True,
                              text=True)
        return self.expect(OK, done).stdout

    def test_output_names_the_agent(self):
        self.define("import logging\nlogging.basicConfig(format='%(agent)s: %(message)s')\nprint('imported')\n"
                    + in_main("await asyncio.sleep(1)\nprint('a', 'b\\nc')\nlogging.warning('logged')"), scenario=ALONE)
        self.assertEqual(["imported", "peer[0] 1.000 s | a b", "peer[0] 1.000 s | c", "peer[0] 1.000 s | peer[0]: logged"],
                         self.expect(OK, self.conclave("run", "mine.yaml", "--no-trace")).stderr.splitlines())

    def test_a_test_reads_the_final_attributes(self):
        self.define(in_main("self.log, self.lock = [Noted('x')], asyncio.Lock()\nawait asyncio.sleep(1)\nself.seen = {self.id}"))
        script = "import conclave\nend = conclave.run('mine.yaml', state=True).state('peer[2]')\nprint(end.log[0].text, end.seen)"
        self.assertEqual("x {2}\n", self.python("-c", script))

    def test_a_breakpoint_in_another_folder(self):
        self.define(in_main("breakpoint()\nawait asyncio.sleep(1)\nanswer = 6 * 7\nself.note(answer)"), scenario=ALONE)
        line = len((self.folder / "mine.py").read_text().splitlines())
        (self.folder / "other").mkdir()
        done = self.conclave("run", "../mine.yaml", "--no-trace", cwd=self.folder / "other",
                             input=f"b mine.py:{line}\nc\np answer\nc\n")
        self.assertIn(f"> {self.folder / 'mine.py'}({line})main()", self.expect(OK, done).stderr)
        self.assertIn("42", done.stdout + done.stderr)

    @unittest.skipUnless(importlib.util.find_spec("pytest_cov") or os.environ.get("CI"), "needs python3-pytest-cov")
    def test_coverage_counts_runs_and_searches(self):
        self.define(in_main("""
            try:
                await self.ask((self.id + 1) % 3, Noted("question"), timeout=1)
            except asyncio.TimeoutError:
                self.note("only under a fault")
            """) + "\n    def on_message(self, sender, message):\n        return message\n")
        for call, missed in (("run('mine.yaml')", "[1-9]"), ("explore('mine.yaml', schedules=12, jobs=1, method='single')", "0")):
            self.write("test_mine.py", f"import conclave\ndef test_it():\n    assert conclave.{call}\n")
            self.assertRegex(self.python("-m", "pytest", "--cov=.", "-q"), rf"\nmine.py +\d+ +{missed} +(100|[6-9]\d)%")


if __name__ == "__main__":
    unittest.main()
