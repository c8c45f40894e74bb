"""A loop that reads the clock until a deadline ends, and other code still takes no time."""

import textwrap
import unittest

from application_support import ApplicationTest
from python_support import SCENARIO, PythonTest

LOOPS = """
import asyncio, contextlib, datetime, time

async def busy(end):
    while time.monotonic() < end:
        pass

async def wall_clock(end):
    last = datetime.datetime.now() + datetime.timedelta(seconds=end - time.monotonic())
    while True:
        now = datetime.datetime.now()
        if now > last:
            break

async def helper(end):
    def has_expired():
        return time.monotonic() > end
    while not has_expired():
        pass

async def yielding(end):
    loop = asyncio.get_running_loop()
    other = loop.create_task(asyncio.sleep(0.002))
    while loop.time() < end:
        await asyncio.sleep(0)
    assert other.done()

async def remaining(end):
    while (left := end - time.monotonic()) >= 0:
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(asyncio.get_running_loop().create_future(), left)

async def all_loops():
    stamps = [time.monotonic() for _ in range(20_000)]
    while len(stamps) < 40_000:
        stamps.append(time.monotonic())
    assert set(stamps) == {0}
    for wait in (remaining, yielding, busy, wall_clock, helper):
        end = time.monotonic() + 2**-7
        await wait(end)
        assert end <= time.monotonic() < end + 0.0002, wait
    await asyncio.sleep(1)
    return f"{time.monotonic():.2f}"
"""


class InApplications(ApplicationTest):
    def test_each_loop_ends_soon_after_its_deadline(self):
        self.application(LOOPS + "print(asyncio.run(all_loops()))")
        self.assertEqual({"node[0]": ["1.04"]}, self.output("--strict"))
        self.assertIn("main.py:", self.advice["busy_wait"])


class InAgents(PythonTest):
    def test_each_loop_ends_soon_after_its_deadline(self):
        self.define(LOOPS + textwrap.dedent("""
            class Mine(Base):
                async def main(self):
                    self.note(await all_loops())
            """), scenario=SCENARIO.replace("count: 3", "count: 1"))
        self.assertEqual(["1.04"], self.notes())

    def test_a_plain_handler_takes_as_long_as_its_loop(self):
        self.define("""
            class Mine(Base):
                def on_start(self):
                    while self.now < 0.01:
                        pass
                    self.note(round(self.now * 1e9))
            """)
        self.assertEqual(["10011000"], self.notes(agent=0))  # 1 + 2 + ... + 141 microseconds
        self.assertEqual({10_011_000}, {each["t"] for each in self.emitted("noted")})


if __name__ == "__main__":
    unittest.main()
