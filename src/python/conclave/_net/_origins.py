"""The task for which the running code works, and its way through ask() and streams. None of this takes bytes on the wire.

A sender records the task of each question and each write. The code that handles the question, or reads the bytes, finds that task
in a context variable, and so do the coroutines and threads that it starts.

So a message has the same size and fingerprint with and without a task, and no behaviour can move a cost. A header with the task
would change the size of every request, and would need a parser for each protocol on a stream. The table of changes grows with the
number of tasks, and a task does not pass through a queue inside an agent.
"""

import bisect
import contextvars
import operator
import types
from typing import Any, Callable, NamedTuple, TypeVar

from .._interpreter._imports import after_import

T = TypeVar("T")
Task = tuple[int, int]  # the owner and the key
SEVERAL = -1
ASKS = -1  # in place of a stream; the number of a question is its offset

# The key of the task that the running coroutine or thread, or its creator, has begun; SEVERAL if another one was open then.
begun_task: contextvars.ContextVar[int | None] = contextvars.ContextVar("begun_task", default=None)
received: contextvars.ContextVar["Received | Inflow | None"] = contextvars.ContextVar("received", default=None)
is_followed = False  # only scenarios with a ModelAgent have tasks, and others should not pay for them
# The state of the current execution.
begun: dict[int, tuple[int, ...]] = {}  # the owners of each key
gateways: set[int] = set()
_changes: dict[tuple[int, int, int], list[tuple[int, Task | None]]] = {}  # by sender, receiver and the sender's stream
_INBOX = object()
_offset_of = operator.itemgetter(0)


def begin_execution() -> None:
    begun.clear()
    gateways.clear()
    _changes.clear()
    Inflow.latest = None


def running_task(loop: Any) -> Task | None:
    """An open task that the code has begun itself comes before one that it has received."""
    key = begun_task.get()
    if key is not None and key in loop.open_tasks:
        return loop.agent, key
    return None if key == SEVERAL else getattr(received.get(), "task", None)


def bearer(key: int, running: Task | None) -> Task | None:
    """The task that pays for a call about `key`. None if the key is that of another task, which then pays itself."""
    return running if running and (key == running[1] or key not in begun) else None


def note_sent(loop: Any, receiver: int, stream: int, offset: int) -> None:
    if (task := running_task(loop)) != task_at(loop.agent, receiver, stream, offset):
        bisect.insort(_changes.setdefault((loop.agent, receiver, stream), []), (offset, task), key=_offset_of)


def task_at(sender: int, receiver: int, stream: int, offset: int) -> Task | None:
    known = _changes.get((sender, receiver, stream), [])
    after = bisect.bisect_right(known, offset, key=_offset_of)
    return known[after - 1][1] if after else None


class Received(NamedTuple):
    task: Task | None
    source: object = None  # an Inflow or _INBOX, whose next input replaces the task


def _within(task: Task | None, function: Callable[..., T], *arguments: Any, **options: Any) -> T:
    token = received.set(Received(task))
    try:
        return function(*arguments, **options)
    finally:
        received.reset(token)


def following_asks(take_question: Callable[..., Any]) -> Callable[..., Any]:
    """Wraps the function that passes a question to its handler."""
    if not is_followed:
        return take_question

    async def finish(task: Task, handler: Any) -> None:
        received.set(Received(task))
        await handler

    def take(agent: Any, asker: int, ask: Any) -> Any:
        if (task := task_at(asker, agent.id, ASKS, ask.number)) is None:
            return take_question(agent, asker, ask)
        result = _within(task, take_question, agent, asker, ask)
        return finish(task, result) if isinstance(result, types.CoroutineType) else result
    return take


def take_message(origin: Received | None) -> None:
    """A loop around receive() works for the task of its latest message. A handler that calls receive() keeps its own task."""
    if origin or getattr(received.get(), "source", None) is _INBOX:
        received.set(Received(origin.task if origin else None, _INBOX))


def keeping_task(start: Callable[..., T]) -> Callable[..., T]:
    """Wraps a function that starts a coroutine or a thread, which then keeps the present task while the connection goes on.

    Code that starts before the first byte is read is the handler of the connection itself, and follows it.
    """
    def start_with_task(*arguments: Any, **options: Any) -> T:
        origin = received.get()
        if isinstance(origin, Inflow) and origin.offset:
            return _within(origin.task, start, *arguments, **options)
        return start(*arguments, **options)
    return start_with_task


class Inflow:
    """The position up to which one end of a stream has read. `task` is the task of the last byte.

    A server often reads in a callback, and handles the request in a coroutine that it has started for the connection. So the
    context of an accepted connection holds this object, and sees each change.
    """
    latest: "Inflow | None" = None  # the last one that was read

    def __init__(self, loop: Any, peer: int, stream: int) -> None:
        self._loop, self._key, self._is_accepted = loop, (peer, loop.agent, stream ^ 1), bool(stream & 1)
        self.offset = 0
        self.task: Task | None = None
        self.is_buffered = False  # whether a StreamReader buffers the bytes, whose reads then count instead

        if "create_task" not in vars(loop):
            for name in ("create_task", "create_critical_task", "run_in_executor"):
                setattr(loop, name, keeping_task(getattr(loop, name)))

    def accept(self) -> None:
        received.set(self)

    def readable(self, size: int) -> int:
        """How many of the next bytes belong to one task. A read ends there, because a buffer would mix the tasks."""
        known = _changes.get(self._key, [])
        after = bisect.bisect_right(known, self.offset, key=_offset_of)
        return min(size, known[after][0] - self.offset) if after < len(known) else size

    def read(self, size: int) -> None:
        Inflow.latest = self
        self.offset += size
        if size and not self.is_buffered:
            self.reach(self.offset)

    def reach(self, offset: int) -> None:
        """The running code has taken the bytes before this offset. A response without a task leaves it the one that it has."""
        self.task, origin = task_at(*self._key, offset - 1), received.get()
        if self._is_accepted and (self.task or isinstance(origin, Inflow)):
            received.set(self)
        elif self.task != running_task(self._loop) and (self.task or getattr(origin, "source", None) is self):
            received.set(Received(self.task, self))


def follow() -> None:
    """Call it before the first execution that can have tasks."""
    global is_followed
    is_followed = True
    after_import("asyncio", _follow_stream_readers)


def _follow_stream_readers(asyncio: Any) -> None:
    """A StreamReader takes all bytes at once, so its task must be that of the bytes which have left its buffer."""
    feed, resume = asyncio.StreamReader.feed_data, asyncio.StreamReader._maybe_resume_transport

    def feed_data(reader: Any, data: bytes) -> None:
        inflow, Inflow.latest = Inflow.latest, None
        if inflow and reader._transport and reader._transport.get_extra_info("peername"):
            reader._conclave_inflow, inflow.is_buffered = inflow, True
        feed(reader, data)

    def after_read(reader: Any) -> None:
        if inflow := getattr(reader, "_conclave_inflow", None):
            inflow.reach(inflow.offset - len(reader._buffer))
        resume(reader)

    asyncio.StreamReader.feed_data, asyncio.StreamReader._maybe_resume_transport = feed_data, after_read
