"""Describes the tasks that still wait at the end of a run in which nothing is scheduled any more.

A wait can be intended, as that of a worker for its queue, so it is only a note unless it is a recognised deadlock. Tasks in
receive() or serve_forever() merely wait for input, and are left out unless an `on_request` needs them. Agents that are down or
Byzantine are left out too.

A recognised deadlock is a cycle of `ask` calls, or an agent whose tasks all wait in `async with` for a lock or a semaphore. Two
other waits are warnings too, unless a fault explains them: a `main` that waits in `ask`, directly or through tasks and gather(),
and an `on_request` that waits for anything.

A correct protocol can also wait for ever, if the answer depends on a message that a fault has lost. A fault therefore explains a
waiting `ask` or `on_request` if a message was dropped, or if an agent has crashed, is still paused, or is Byzantine.
"""

import asyncio
import collections
import os
import traceback
import types
from typing import Any, Iterable, Iterator, NamedTuple

from .._interpreter._imports import is_installed
from .._native import PACKAGE_FOLDER, native
from .._net._network import EPHEMERAL_PORTS
from ._event_loop import AgentLoop
from ._lock_cycles import tasks_in_cycles

STACKS_MAX = 10
_LIBRARIES = (PACKAGE_FOLDER + os.sep, os.path.dirname(asyncio.__file__) + os.sep)
_WAITS_FOR_INPUT = ("Agent.receive", "Server.serve_forever")
_SERVING = ("block_on()", "socket.accept()")
_WAITS_FOR_HOLDER = ("Lock.acquire", "Semaphore.acquire")


# The headings by the kind of the advisory. The last is a note, because such a wait can be intended, as a worker's for its queue.
_HEADINGS = {"deadlocked_tasks": "deadlock: nothing is scheduled",
             "stuck_main": "main() cannot return: nothing is scheduled",
             "stuck_request": "on_request() cannot return: nothing is scheduled",
             "waiting_tasks": "nothing is scheduled"}
_LOCK_CYCLE = "deadlock: the run stays busy"
_EXPLAINED_MAIN = "main() cannot return, which a fault may explain: nothing is scheduled"


class Wait(NamedTuple):
    agent: int
    kind: str
    stack: str


def find_waits(loops: Iterable[AgentLoop]) -> list[Wait]:
    deadlocked = _agents_in_cycles()
    explained = bool(native.ask_warnings())  # a handler has returned no answer, which has its own warning

    waits, clients = [], set()
    for loop in sorted((each for each in loops if not each.has_exited), key=lambda each: each.agent):
        stacks = {task: frames for task in loop.tasks()
                  if task.get_loop().is_running() and (frames := list(frames_of(task.get_coro())))}
        needed, serving = (_tasks_needed_by(handler, stacks, loop) for handler in ("main", "on_request"))
        stacks = {task: frames for task, frames in stacks.items() if not _waits_for_tasks(task)}
        # If any task waits for something else, it may hold the lock, and a message may still release it.
        locked = not loop.waiting_threads and all(map(_enters_lock, stacks.values()))

        for task, frames in stacks.items():
            operation = _operation(frames)
            if operation in _WAITS_FOR_INPUT and task not in serving:
                continue

            kind = "stuck_main" if operation == "Agent.ask" and task in needed and not explained else "waiting_tasks"
            if task in serving and not (explained and operation == "Agent.ask"):
                kind = "stuck_request"
            if locked or (loop.agent in deadlocked and operation in ("Agent.ask", *_WAITS_FOR_HOLDER)):
                kind = "deadlocked_tasks"
            waits.append(Wait(loop.agent, kind, _stack_text(frames)))

        waits += _thread_waits(loop)
        if loop.is_application and not listens(loop):  # _applications/_final_state.py reports where it waits
            clients.add(loop.agent)

    return [wait for wait in waits if wait.kind != "waiting_tasks" or wait.agent not in clients]


def report_lock_cycles(loops: Iterable[AgentLoop], names: dict[int, str], end_ns: int) -> list[str]:
    """Describes the only waits that are mistakes although the run is not idle. `names` is that of report()."""
    found: dict[str, list[str]] = {}
    for loop in sorted((each for each in loops if each.agent in names and not each.has_exited), key=lambda each: each.agent):
        stacks = {task: list(frames_of(task.get_coro())) for task in loop.tasks()}
        for task in tasks_in_cycles(stacks, end_ns):
            found.setdefault(_stack_text(stacks[task]), []).append(names[loop.agent])
    return _lines(_LOCK_CYCLE, found)


def request_stacks(loop: AgentLoop) -> list[str]:
    """Says where each call of `on_request` waits. The run need not be idle."""
    tasks = (list(frames_of(task.get_coro())) for task in loop.tasks())
    return [*(_stack_text(frames) for frames in tasks if _runs("on_request", frames, loop)),
            *(wait.stack for wait in _thread_waits(loop) if wait.kind == "stuck_request")]


def _stack_text(frames: list[types.FrameType]) -> str:
    operation = _operation(frames)
    places = [place_of(frame) for frame in reversed(frames) if not _in_library(frame)]
    return (f"in {operation}()" if operation else "for a future") + (f" at {', called from '.join(places)}" if places else "")


def listens(loop: AgentLoop) -> bool:
    """A client of UDP has a port too, but an ephemeral one."""
    return loop.has_network() and bool(loop.network.servers or any(port not in EPHEMERAL_PORTS for port in loop.network.endpoints))


def report(waits: Iterable[Wait], names: dict[int, str], may_lack_messages: bool) -> list[list[str]]:
    """Each advisory as its text and its kind. `names` has the agents that are up and not Byzantine.

    If a fault may have cost a message, a `main` or an `on_request` that waits is no evidence of a mistake.
    """
    found: dict[str, dict[str, list[str]]] = {kind: {} for kind in _HEADINGS}  # the agent of each task, by stack
    for wait in waits:
        if wait.agent in names:
            kind = "waiting_tasks" if wait.kind == "stuck_request" and may_lack_messages else wait.kind
            found[kind].setdefault(wait.stack, []).append(names[wait.agent])

    explained = _lines(_EXPLAINED_MAIN, found.pop("stuck_main")) if may_lack_messages else []
    return [[f"{line}; to make this a failure, list the check `main_returns`", "waiting_tasks"] for line in explained] + [
        [line, kind] for kind, stacks in found.items() for line in _lines(_HEADINGS[kind], stacks)]


def _tasks_needed_by(handler: str, stacks: dict[Any, list[types.FrameType]], loop: AgentLoop) -> set[Any]:
    return {each for task, frames in stacks.items() if _runs(handler, frames, loop) for each in _with_awaited_tasks(task)}


def _runs(handler: str, frames: list[types.FrameType], loop: AgentLoop) -> bool:
    return any(frame.f_code.co_name == handler and getattr(frame.f_locals.get("self"), "_conclave_loop", None) is loop
               for frame in frames)


def _with_awaited_tasks(task: Any) -> list[Any]:
    """The task, and those that it awaits directly or through gather()."""
    found, known = [task], {task}
    for each in found:
        awaited: list[Any] = [getattr(each, "_fut_waiter", None), *getattr(each, "_children", ())]
        found += [other for other in awaited if other is not None and other not in known]
        known.update(awaited)
    return found


def _thread_waits(loop: AgentLoop) -> Iterator[Wait]:
    """The waits of threads, except for daemons, threads that only libraries know, and waits for a task or a client."""
    for thread, stack in loop.waiting_threads.items():
        frames = [frame for frame, _ in traceback.walk_stack(stack.gr_frame)]
        places = [place_of(frame) for frame in frames if not is_installed(frame.f_code.co_filename)]
        is_serving = loop.is_application and thread.operation == "select()"
        is_idle = is_serving or getattr(thread.described, "daemon", False) or thread.operation in _SERVING
        has_request = _runs("on_request", frames, loop)
        if places and (has_request or not is_idle):
            kind = "stuck_request" if has_request else "waiting_tasks"
            yield Wait(loop.agent, kind, f"in {thread.operation} at {', called from '.join(places)}")


def _lines(heading: str, stacks: dict[str, list[str]]) -> list[str]:
    lines = []
    for stack, agents in list(stacks.items())[:STACKS_MAX]:
        tasks = f"a task of {agents[0]} waits" if len(agents) == 1 else f"{len(agents)} tasks wait, the first of {agents[0]},"
        lines.append(f"{heading}, but {tasks} {stack}")
    if len(stacks) > STACKS_MAX:
        lines.append(f"{heading}, but tasks wait at {len(stacks) - STACKS_MAX} more places")
    return lines


def frames_of(awaited: Any) -> Iterator[types.FrameType]:
    """The frames of a coroutine and of those that it awaits, outermost first."""
    while frame := getattr(awaited, "cr_frame", None) or getattr(awaited, "gi_frame", None):
        yield frame
        awaited = getattr(awaited, "cr_await", None) or getattr(awaited, "gi_yieldfrom", None)


def _in_library(frame: types.FrameType) -> bool:
    return frame.f_code.co_filename.startswith(_LIBRARIES)


def place_of(frame: types.FrameType) -> str:
    return f"{frame.f_code.co_filename}:{frame.f_lineno} in {frame.f_code.co_name}"


def _operation(frames: list[types.FrameType]) -> str:
    """The function of asyncio or of this package that the user's code awaits, such as `Lock.acquire`."""
    called = None
    for frame in reversed(frames):
        if not _in_library(frame):
            break
        if not frame.f_code.co_name.startswith("_"):
            called = frame
    if called is None:
        return ""

    name = called.f_code.co_name
    owners = type(called.f_locals.get("self")).__mro__
    return next((f"{owner.__name__}.{name}" for owner in reversed(owners) if getattr(vars(owner).get(name), "__code__", None)
                 is called.f_code), name)


def _enters_lock(frames: list[types.FrameType]) -> bool:
    """True for a wait in `async with`. A bare acquire() can wait for a signal from a handler."""
    return _operation(frames) in _WAITS_FOR_HOLDER and len(frames) > 1 and frames[-2].f_code.co_name == "__aenter__"


def _waits_for_tasks(task: Any) -> bool:
    """True if it waits for other tasks, which are reported themselves."""
    return isinstance(task._fut_waiter, asyncio.Task) or hasattr(task._fut_waiter, "_children")


def _agents_in_cycles() -> set[int]:
    """The agents whose unanswered questions have arrived, and lead to agents that wait for each other."""
    asked: dict[int, set[int]] = collections.defaultdict(set)
    askers: dict[int, set[int]] = collections.defaultdict(set)
    for asker, receiver in native.unanswered_asks():
        asked[asker].add(receiver)
        askers[receiver].add(asker)

    free = [agent for agent in askers if agent not in asked]
    for agent in free:
        for asker in askers.get(agent, ()):
            asked[asker].remove(agent)
            if not asked[asker]:
                free.append(asker)
    return set(asked).difference(free)
