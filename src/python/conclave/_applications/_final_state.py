"""Describes a process at the end of a run, for python/hosting/application_states.cpp."""

import traceback
from types import FrameType
from typing import Any, NamedTuple

from .._interpreter._open_files import with_real_paths
from .._loop._waiting import frames_of, listens, place_of
from ._logged_errors import is_of_user, package_of

STACKS_MAX = 3
FRAMES_MAX = 8  # of one stack


class FinalProcess(NamedTuple):
    agent: int
    expected: str
    has_exited: bool
    listens: bool
    stack: str  # the text that follows "it waits" in a message


def describe(loop: Any, expected: str, package: str | None) -> FinalProcess:
    """Requires that the process has not been killed. `package` is the installed package that `run` names."""
    stack = "" if loop.has_exited else _stacks(loop, package)
    return FinalProcess(loop.agent, expected, loop.has_exited, listens(loop), stack)


def _stacks(loop: Any, package: str | None) -> str:
    """Tasks come first, because the thread of their event loop only waits in select()."""
    waits: list[tuple[str, list[FrameType]]] = [("in a task", list(frames_of(task.get_coro()))[::-1]) for task in loop.tasks()]
    for thread, stack in sorted(loop.waiting_threads.items(), key=lambda each: int(each[0].ident)):
        waits.append((f"in {thread.operation}", [frame for frame, _ in traceback.walk_stack(stack.gr_frame)]))

    texts: dict[str, None] = {}
    for operation, frames in waits:
        if places := [place_of(frame) for frame in frames if is_of_user(frame) or package_of(frame) == package]:
            texts[f"{operation} at {', called from '.join(places[:FRAMES_MAX])}"] = None
    return with_real_paths(", and ".join(list(texts)[:STACKS_MAX])) or "in a library"
