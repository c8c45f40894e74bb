"""Lets time pass for a loop that reads the clock until a deadline, and never waits.

Code takes no simulated time, so such a loop would not end. The simulator (clock_readings.hpp) shows this module the readings of
a step that has very many. The delays grow with each pass, so that a long wait is cheap and a short one ends close to its deadline.
"""

import collections
import contextlib
import functools
import os
import sys
from types import FrameType
from typing import Iterator

from .._interpreter._warnings import remark
from .._native import PACKAGE_FOLDER, native
from . import _threads
from ._deadlines import OVERRUN_SECONDS, REPEATS_MAX, is_standard

READINGS_PER_DELAY = 50  # of a loop that may also end for another reason
AWAITING_READINGS_PER_DELAY = 10  # the same with `await`, which is slower under Python too
EXAMINED_READINGS, SKIPPED_READINGS = 100, 10_000  # in turn, while none decides a loop
OTHER_READINGS_MAX = 10_000_000  # in one step; each further one takes OVERRUN_SECONDS
_CLOCK_FUNCTIONS = ("_wall_clock", "<lambda>", "__call__", "now", "time")  # of this package and asyncio: they pass a reading on


class BusyWaits:
    """Those of one step. A loop takes them along to the step in which its delay ends."""

    def __init__(self) -> None:
        self.step: int = native.entries()
        self.owed_seconds: dict[object, float] = {}  # by the task that lets them pass in its next asyncio.sleep(0)
        self._readings: collections.Counter[object] = collections.Counter()  # by loop
        self._misses = self._skipped = 0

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

    @contextlib.contextmanager
    def paying(self) -> Iterator[float]:
        yield self.owed_seconds.pop(_current_task())
        self._continue()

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
    """Its hash. None on a private loop, whose thread can wait instead."""
    loop = _threads.running_loop()
    task = sys.modules["asyncio"].current_task(loop) if hasattr(loop, "agent") else None
    return hash(task) if task else None


def owing() -> BusyWaits | None:
    """Those to which the running task owes a delay."""
    return _current if _current and _current.step == native.entries() and _current_task() in _current.owed_seconds else None


@functools.cache
def _is_runtime(file: str) -> bool:
    return file.startswith(PACKAGE_FOLDER + os.sep) or is_standard(file)


def examine_clock_reading() -> int:
    """Returns the number of further readings that need no examination."""
    global _current
    if _current is None or _current.step != native.entries():
        _current = BusyWaits()
    reader = sys._getframe().f_back
    while reader and _is_runtime(reader.f_code.co_filename):
        reader = reader.f_back if reader.f_code.co_name in _CLOCK_FUNCTIONS else None
    return _current.examine(reader)
