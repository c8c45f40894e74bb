"""CPython's own tests of asyncio pass on the event loop of an agent. They come from the installed package `test`."""

import unittest

from python_support import SCENARIO, PythonTest

RUNNER = '''
    import importlib
    import inspect
    import time
    import traceback
    import unittest
    import unittest.mock

    MODULE = importlib.import_module("test.test_asyncio.NAME")

    async def call(function):
        if inspect.isawaitable(result := function()):
            await result

    async def run_case(case):
        """In place of IsolatedAsyncioTestCase.run(), which would create its own loop."""
        for step in (case.setUp, case.asyncSetUp, getattr(case, case._testMethodName), case.asyncTearDown, case.tearDown):
            await call(step)

    class Mine(Base):
        async def main(self):
            time.sleep = self.spend
            for suite in unittest.defaultTestLoader.loadTestsFromModule(MODULE):
                for case in suite:
                    await self.run(case)

        async def run(self, case):
            try:
                await asyncio.create_task(run_case(case))
                self.note("passed")
            except BaseException:
                self.note(case.id(), traceback.format_exc())
            left = asyncio.all_tasks() - {asyncio.current_task()}
            for task in left:
                task.cancel()
            await asyncio.gather(*left, return_exceptions=True)
'''


class CPython(PythonTest):
    def check(self, name, least):
        self.define(RUNNER.replace("NAME", name), scenario=SCENARIO.replace("count: 3", "count: 1").replace("10s", "1h"))
        results = self.notes()
        self.assertEqual("", "\n".join(each for each in results if each != "passed"))
        self.assertGreaterEqual(len(results), least)

    def test_locks(self):
        self.check("test_locks", 60)

    def test_queues(self):
        self.check("test_queues", 30)

    def test_timeouts(self):
        self.check("test_timeouts", 15)

    def test_task_groups(self):
        self.check("test_taskgroups", 30)

    def test_wait_for(self):
        self.check("test_waitfor", 10)


if __name__ == "__main__":
    unittest.main()
