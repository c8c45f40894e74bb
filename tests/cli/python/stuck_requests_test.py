"""An `on_request` that can never return is a warning, unless a fault explains it."""

import unittest

from support import CHECK_FAILED, OK, CliTest

LOCK = """
import asyncio
import threading

import conclave

@conclave.message
class Grant:
    pass

@conclave.protocol("lock")
class Lock(conclave.Agent):
    def __init__(self):
        self.granted = asyncio.Event()

    @conclave.on(Grant)
    def permitted(self, sender, grant):
        self.granted.set()
%s
"""
WAITING = """
    async def on_request(self, number, payload_bytes):
        await %s
"""
BLOCKING = """
    def main(self):
        pass

    def on_request(self, number, payload_bytes):
        threading.Event().wait()
"""
GRANTING = """
    async def main(self):
        await asyncio.Queue().get()

    async def on_request(self, number, payload_bytes):
        self.worker = asyncio.create_task(asyncio.Queue().get())
        self.broadcast(Grant())
        await self.granted.wait()
"""
SCENARIO = """\
python: [lock.py]
agents: [{ group: node, count: 2, stack: [lock], workload: { requests: 1 } }]
stop_at: 10s
explore: { schedules: 20 }
"""


class StuckRequests(CliTest):
    def kinds(self, methods, *options, code=OK):
        self.write("lock.py", LOCK % methods)
        report = self.run_json(self.write("s.yaml", SCENARIO), "--strict", "--no-trace", *options, code=code)
        return [each["kind"] for each in report["advisories"]]

    def test_a_deadlock_fails_each_strict_command(self):
        self.assertIn("stuck_request", self.kinds(WAITING % "self.granted.wait()", code=CHECK_FAILED))
        for command in "test", "explore":
            result = self.expect(CHECK_FAILED, self.conclave(command, "s.yaml", "--strict", "--jobs=1"))
            self.assertIn("on_request() cannot return", result.stdout)

    def test_it_may_wait_for_a_task_or_a_message_or_in_a_thread(self):
        for methods in WAITING % "asyncio.gather(self.granted.wait())", WAITING % "self.receive()", BLOCKING:
            with self.subTest(methods):
                self.assertIn("stuck_request", self.kinds(methods, code=CHECK_FAILED))

    def test_a_busy_run_notes_that_no_call_has_returned(self):
        ticking = "    async def main(self):\n        while True:\n            await asyncio.sleep(1)\n"
        stuck = WAITING % "self.granted.wait()" + ticking
        self.assertIn("stuck_request", self.kinds(stuck))
        self.assertIn("stuck_request", self.kinds(stuck, '--set=faults=[{behaviour: crash, agents: "node[1]", at: 5s}]'))
        self.assertNotIn("stuck_request", self.kinds(WAITING % "asyncio.sleep(100 * self.id)" + ticking))

    def test_idle_workers_pass(self):
        self.assertIn("waiting_tasks", self.kinds(GRANTING))
        self.expect(OK, self.conclave("explore", "s.yaml", "--strict", "--jobs=1"))

    def test_a_lost_message_explains_the_wait(self):
        idle = self.kinds(GRANTING).count("waiting_tasks")
        for fault in "link: loss, probability: 100%", 'behaviour: omit, agents: "node[0]", sends: 100%':
            with self.subTest(fault):
                self.assertEqual(idle + 1, self.kinds(GRANTING, f"--set=faults=[{{{fault}}}]").count("waiting_tasks"))


if __name__ == "__main__":
    unittest.main()
