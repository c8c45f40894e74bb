"""A search kills an application during its recovery, and a loop that keeps yielding ends if something pending ends it."""

import json
import unittest

from application_support import ApplicationTest
from support import CHECK_FAILED, OK

JOURNAL = """
import os, pathlib, time

def put(name, value):
    pathlib.Path("new").write_text(value)
    os.replace("new", name)

def get(name):
    return pathlib.Path(name).read_text() if os.path.exists(name) else "0"

def redo(value):
    put("a", value)
    put("b", value)

if os.path.exists("journal"):
    value = get("journal")
    {recovery}
assert get("a") == get("b")
time.sleep(1)
if get("a") == "0":
    put("journal", "1")
    redo("1")
    os.remove("journal")
"""
YIELDS = """
import asyncio, threading, time

def thread(done):
    while not done.is_set():
        time.sleep(0)

async def task(done):
    while not done.is_set():
        await asyncio.sleep(0)

done = threading.Event()
"""
WAITS = {"thread(done)": "time.sleep", "asyncio.run(task(done))": "asyncio.sleep"}


class Recoveries(ApplicationTest):
    def explore(self, recovery, code, *options):
        self.application(JOURNAL.format(recovery=recovery))
        return json.loads(self.expect(code, self.conclave("explore", "run.yaml", "--json", "--jobs=1", *options)).stdout)

    def test_a_recovery_that_removes_its_journal_first_needs_two_kills(self):
        found = self.explore("os.remove('journal'); redo(value)", CHECK_FAILED, "--schedules=400")["found"]
        self.assertTrue(found["confirmed"])
        self.assertEqual([True, True], ["after_write" in fault for fault in found["faults"]])
        self.assertRegex("\n".join(found["causes"]), r"after `\w+` .*main.py:\d+ and before `\w+` .*main.py:\d+")

    def test_one_that_removes_it_last_passes(self):
        self.explore("redo(value); os.remove('journal')", OK, "--schedules=48", "--method=writes")


class Yields(ApplicationTest):
    def test_a_timer_ends_the_loop_soon_after_it_is_due(self):
        for wait in WAITS:
            with self.subTest(wait):
                self.application(YIELDS + f"threading.Timer(0.05, done.set).start()\n{wait}\nprint(time.monotonic())")
                self.assertTrue(0.05 <= float(self.output()["node[0]"][0]) < 0.0505)
                self.assertRegex(self.advice["busy_wait"], r"main.py:\d+ keeps calling sleep\(0\)")

    def test_a_loop_that_nothing_ends_fails_with_its_line(self):
        for wait, line in WAITS.items():
            with self.subTest(wait):
                self.application(YIELDS + wait)
                result = self.conclave("run", "run.yaml", "--no-trace", "--cause-runs=0")
                self.assertRegex(self.expect(CHECK_FAILED, result).stdout, rf"(?s)no_exceptions.*EndlessLoop.*{line}\(0\)")

    def test_no_time_passes_while_a_loop_waits_for_finite_work(self):
        self.application(YIELDS + "def work():\n    for _ in range(8000):\n        time.sleep(0)\n    done.set()\n"
                                  "threading.Thread(target=work).start()\nthread(done)\nprint(time.monotonic_ns())")
        self.assertEqual(["0"], self.output()["node[0]"])
        self.assertNotIn("busy_wait", self.advice)

    def test_an_endless_for_loop_reaches_its_deadline_like_a_while_loop(self):
        self.application("import itertools, time\nfor _ in itertools.count():\n    if time.monotonic() > 1:\n        break\n")
        self.output()
        self.assertIn("main.py:2 keeps reading the clock", self.advice["busy_wait"])


if __name__ == "__main__":
    unittest.main()
