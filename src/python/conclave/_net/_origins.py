"""Which task has written which bytes of a stream. A gateway bills by this record, which takes no bytes on the wire."""

import bisect
import contextvars
import operator

from .._interpreter._warnings import remark

SEVERAL = -1
# The task that the running coroutine or thread, or its creator, has begun; SEVERAL if another one was open then.
begun_task: contextvars.ContextVar[int | None] = contextvars.ContextVar("begun_task", default=None)
# Of the current execution, by the writer and its end of the stream: the offsets at which the task changes.
changes: dict[tuple[int, int], list[tuple[int, int | None]]] = {}
task_owners: set[int] = set()
callers_without_task: set[int] = set()


def begin_execution() -> None:
    changes.clear()
    task_owners.clear()
    callers_without_task.clear()


def note_agent(agent: int, agents: set[int]) -> None:
    """`agents` is one of the two sets. An agent that is in both has costs that its tasks lack."""
    agents.add(agent)
    if agent in task_owners and agent in callers_without_task:
        remark("unattributed_calls", "the cost per task may be wrong, because some calls came from code that belongs to no single "
               "open task: first call begin_task() in the coroutine or thread that does the work, or use base_url(agent, task)")


def note_write(writer: int, stream: int, offset: int, task: int | None) -> None:
    if task != task_at(writer, stream, offset):
        changes.setdefault((writer, stream), []).append((offset, task))


def task_at(writer: int, stream: int, offset: int) -> int | None:
    known = changes.get((writer, stream), [])
    after = bisect.bisect_right(known, offset, key=operator.itemgetter(0))
    return known[after - 1][1] if after else None
