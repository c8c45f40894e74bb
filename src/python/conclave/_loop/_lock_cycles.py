"""Finds tasks that wait for each other's locks, also in a run that stays busy.

A lock of asyncio does not know its holder, so `async with` records it. A timeout or another task can still break a cycle by
cancelling one of its tasks, so only a cycle that has lasted for most of the run is a deadlock.
"""

import asyncio
from types import FrameType
from typing import Any

from .._native import native


async def __aenter__(self: Any) -> None:
    # The end of the run reads this variable from the frame of a task that still waits.
    waiting_since_ns = native.now_ns() if self.locked() else None  # noqa: F841
    await self.acquire()
    self._conclave_holder = asyncio.current_task()


async def __aexit__(self: Any, *exception: object) -> None:
    vars(self).pop("_conclave_holder", None)
    self.release()


def install() -> None:
    setattr(asyncio.Lock, "__aenter__", __aenter__)
    setattr(asyncio.Lock, "__aexit__", __aexit__)


def tasks_in_cycles(stacks: dict[Any, list[FrameType]], end_ns: int) -> list[Any]:
    """Returns the tasks that are in such a deadlock, or that wait for one of its locks. `stacks` has the frames of each task."""
    holders = {}
    for task, frames in stacks.items():
        entry = next((frame.f_locals for frame in frames if frame.f_code is __aenter__.__code__), None)
        if entry and entry["waiting_since_ns"] is not None and 2 * entry["waiting_since_ns"] < end_ns:
            holders[task] = getattr(entry["self"], "_conclave_holder", None)

    # A task can continue if its lock's holder can, so only the cycles and the tasks behind them remain.
    waiters: dict[Any, list[Any]] = {}
    for task, holder in holders.items():
        waiters.setdefault(holder, []).append(task)
    free = [holder for holder in waiters if holder not in holders]
    for task in free:
        free += waiters.get(task, ())

    can_continue = set(free)
    return [task for task in holders if task not in can_continue]
