"""Which task has written which bytes of a stream. A gateway bills by this record, which takes no bytes on the wire."""

import bisect
import contextvars
import operator

SEVERAL = -1  # the agent has open tasks, but the code belongs to no single one
# The task that the running coroutine or thread, or its creator, has begun; SEVERAL if another one was open then.
begun_task: contextvars.ContextVar[int | None] = contextvars.ContextVar("begun_task", default=None)
# Of the current execution, by the writer and its end of the stream: the offsets at which the task changes.
changes: dict[tuple[int, int], list[tuple[int, int | None]]] = {}


def note_write(writer: int, stream: int, offset: int, task: int | None) -> None:
    if task != task_at(writer, stream, offset):
        changes.setdefault((writer, stream), []).append((offset, task))


def task_at(writer: int, stream: int, offset: int) -> int | None:
    known = changes.get((writer, stream), [])
    after = bisect.bisect_right(known, offset, key=operator.itemgetter(0))
    return known[after - 1][1] if after else None
