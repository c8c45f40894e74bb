"""Lets time pass for a loop that reads the clock until a deadline, or that keeps yielding with sleep(0), and never waits.

Code takes no simulated time, so such a loop would not end. The simulator (clock_readings.hpp) shows this module the readings of
a step that has very many. The delays grow with each pass, so that a long wait is cheap and a short one ends close to its deadline.
"""

import collections
import contextlib
import functools
import math
import os
import sys
from types import FrameType
from typing import TYPE_CHECKING, Iterator

from .._interpreter._endless_reads import EndlessLoop
from .._interpreter._warnings import Unobserved, lost_exceptions, remark
from .._native import PACKAGE_FOLDER, native
from .._net import _keepalive
from . import _threads
from ._deadlines import OVERRUN_SECONDS, REPEATS_MAX, is_standard

if TYPE_CHECKING:
    from ._loop_exits import Loop

READINGS_PER_DELAY = 50  # for a loop that may also end for another reason
AWAITING_READINGS_PER_DELAY = 10  # for such a loop with `await`, which is slower under Python too
EXAMINED_READINGS, SKIPPED_READINGS = 100, 10_000  # the readings that are examined and skipped in turn, while none decides a loop
OTHER_READINGS_MAX = 10_000_000  # in one step; each further one takes OVERRUN_SECONDS
UNEXAMINED_YIELDS = 1000  # in one step; nearly all steps have fewer
WAITING_YIELDS_MAX = 5000  # for a loop that only tests and yields; more than a loop needs for a delay by its readings
WORKING_YIELDS_MAX, WORKING_YIELDS_PER_DELAY = 100_000, 10  # for a loop that also does something else
YIELD_DELAY_SHARE = 0.001  # a delay is at least this share of the time that a loop has yielded so far
_CLOCK_FUNCTIONS = ("_wall_clock", "<lambda>", "__call__", "now", "time")  # of this package and asyncio: they pass a reading on


class BusyWaits:
    """The busy waits of one step. A loop takes them along to the step in which its delay ends."""

    def __init__(self) -> None:
        self.step: int = native.entries()
        self.owed_seconds: dict[object, float] = {}  # by the task that lets them pass in its next asyncio.sleep(0)
        self._readings: collections.Counter[object] = collections.Counter()  # by loop
        self._misses = self._skipped = self._unexamined_yields = 0
        self._yields: collections.Counter["Loop"] = collections.Counter()
        self._yielding_since_ns: dict["Loop", int] = {}  # from its first delay on
        self._endless: set["Loop"] = set()

    def examine(self, reader: FrameType | None) -> int:
        from ._loop_exits import deciding_loop
        loop = deciding_loop(reader) if reader else None
        if loop is None:
            return self._note_miss()

        self._misses = 0
        self._readings[loop] += 1
        stride = AWAITING_READINGS_PER_DELAY if loop.awaits else READINGS_PER_DELAY
        delays, rest = divmod(self._readings[loop] - REPEATS_MAX, 1 if loop.only_waits else stride)
        if delays > 0 and rest == 0:
            self._pass(delays * OVERRUN_SECONDS, f"the loop at {loop.file}:{loop.line}", loop.awaits)
        return 0

    def examine_yield(self, caller: FrameType) -> float:
        """Returns the seconds that a sleep(0) takes. Raises EndlessLoop if the loop would yield until the run ends."""
        if self._unexamined_yields < UNEXAMINED_YIELDS:
            self._unexamined_yields += 1
            return 0

        from ._loop_exits import yielding_loop
        loop = yielding_loop(caller)
        if not (loop and loop.only_waits):  # other loops may wait for the end of this work, which needs no time
            self._forget_yields(waiting_only=loop is not None)
        if loop is None:
            return 0

        self._yields[loop] += 1
        most, stride = (WAITING_YIELDS_MAX, 1) if loop.only_waits else (WORKING_YIELDS_MAX, WORKING_YIELDS_PER_DELAY)
        delays, rest = divmod(self._yields[loop] - most, stride)
        return self._yield_delay(loop, delays) if delays > 0 and rest == 0 else 0

    @contextlib.contextmanager
    def paying(self) -> Iterator[None]:
        """Surrounds a delay."""
        yield
        self._continue()

    def _forget_yields(self, waiting_only: bool = False) -> None:
        for loop in list(self._yields):
            if loop not in self._yielding_since_ns and (loop.only_waits or not waiting_only):
                del self._yields[loop]

    def _yield_delay(self, loop: "Loop", delays: int) -> float:
        now_ns: int = native.true_ns()
        since_ns = self._yielding_since_ns.setdefault(loop, now_ns)
        seconds = max(delays * OVERRUN_SECONDS, (now_ns - since_ns) / 1e9 * YIELD_DELAY_SHARE)
        if now_ns / 1e9 + 2 * seconds < _keepalive._run_seconds:  # twice, because the agent's clock may be slow
            if delays == 1:
                remark("busy_wait", f"the loop at {loop.file}:{loop.line} keeps calling sleep(0), so simulated time has passed "
                       "in those calls")
            return seconds

        if loop in self._endless:  # the code has caught the exception
            return math.inf
        self._endless.add(loop)
        error = EndlessLoop(f"the loop at {os.path.basename(loop.file)}:{loop.line} keeps calling sleep(0) until the run ends: "
                            "nothing has ended it, although simulated time has passed")
        lost_exceptions.append(Unobserved(native.running_agent(), now_ns, error))
        raise error

    def _note_miss(self) -> int:
        self._misses += 1
        if self._misses % EXAMINED_READINGS:
            return 0

        self._skipped += SKIPPED_READINGS
        if self._skipped > OTHER_READINGS_MAX:
            self._pass(SKIPPED_READINGS * OVERRUN_SECONDS, "Python code", awaits=False)
        return SKIPPED_READINGS

    def _pass(self, seconds: float, reader: str, awaits: bool) -> None:
        remark("busy_wait", f"{reader} keeps reading the clock without waiting, so simulated time has passed between its readings")
        self._forget_yields()
        if awaits and (task := _current_task()) and task not in self.owed_seconds:
            self.owed_seconds[task] = seconds
        elif _threads.can_wait():
            _threads.Wait("a loop that reads the clock").block(seconds)
            self._continue()
        else:
            native.advance_clock(seconds)

    def _continue(self) -> None:
        global _current
        _current, self.step = self, native.entries()
        native.skip_readings(0)


_current: BusyWaits | None = None


def _current_task() -> int | None:
    """The hash of the running task. None on a private loop, whose thread can wait instead."""
    loop = _threads.running_loop()
    task = sys.modules["asyncio"].current_task(loop) if hasattr(loop, "agent") else None
    return hash(task) if task else None


def _of_step() -> BusyWaits:
    global _current
    if _current is None or _current.step != native.entries():
        _current = BusyWaits()
    return _current


def delay_of_yield(caller: FrameType | None, awaits: bool) -> tuple[BusyWaits, float]:
    """The seconds that a sleep(0) takes, which are nearly always 0. Let them pass within paying()."""
    waits = _of_step()
    if awaits and waits.owed_seconds and (task := _current_task()) in waits.owed_seconds:
        return waits, waits.owed_seconds.pop(task)

    if caller and caller.f_code.co_name == "<lambda>" and _is_runtime(caller.f_code.co_filename):  # time.sleep()
        caller = caller.f_back
    if not caller or _is_runtime(caller.f_code.co_filename) or not native.in_run():
        return waits, 0
    return waits, waits.examine_yield(caller)


def sleep(seconds: float) -> None:
    """time.sleep() for the code of an agent."""
    if seconds == 0:
        waits, delay = delay_of_yield(sys._getframe().f_back, awaits=False)
        if delay:
            with waits.paying():
                _threads.sleep(delay)
                return
    _threads.sleep(seconds)


@functools.cache
def _is_runtime(file: str) -> bool:
    return file.startswith(PACKAGE_FOLDER + os.sep) or is_standard(file)


def examine_clock_reading() -> int:
    """Returns the number of further readings that need no examination."""
    reader = sys._getframe().f_back
    while reader and _is_runtime(reader.f_code.co_filename):
        reader = reader.f_back if reader.f_code.co_name in _CLOCK_FUNCTIONS else None
    return _of_step().examine(reader)
