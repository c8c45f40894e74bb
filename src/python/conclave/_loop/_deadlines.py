"""Recognises a loop that waits until the clock has passed a deadline.

A real wait ends a little late, but a simulated one ends exactly at its deadline. Such a loop then repeats its call with a timeout
of 0, for ever. Time passes only for that pattern and for those of _busy_waits.py, so the times of all other code stay exact.
"""

import functools
import os
import sys
from types import FrameType

from .._native import PACKAGE_FOLDER, native

REPEATS_MAX = 1000
OVERRUN_SECONDS = 1e-6  # enough to change time.time()
_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
_EVENT_LOOP = os.path.join(_STANDARD_LIBRARY, "asyncio", "base_events.py")


def is_standard(file: str) -> bool:
    return file.startswith(_STANDARD_LIBRARY) and "-packages/" not in file


@functools.cache
def _implements_waits(file: str) -> bool:
    return file.startswith(PACKAGE_FOLDER + os.sep) or (is_standard(file) and file != _EVENT_LOOP)


def _calling_line() -> tuple[str, int] | None:
    """None for asyncio's loop, which polls between any two callbacks."""
    frame: FrameType | None = sys._getframe(3)
    while frame and _implements_waits(frame.f_code.co_filename):
        frame = frame.f_back
    return (frame.f_code.co_filename, frame.f_lineno) if frame and frame.f_code.co_filename != _EVENT_LOOP else None


class ExpiredWait:
    """Create it in the thread whose wait has just timed out."""
    __slots__ = ("_time_ns", "_line", "_repeats")

    def __init__(self) -> None:
        self._time_ns, self._line, self._repeats = native.now_ns(), _calling_line(), 0

    def count_poll(self) -> bool:
        """Counts a wait with a timeout of 0. True once the line of the expired wait has made too many at the same instant."""
        if not self._line or self._time_ns != native.now_ns() or self._line != _calling_line():
            return False
        self._repeats += 1
        return self._repeats >= REPEATS_MAX
