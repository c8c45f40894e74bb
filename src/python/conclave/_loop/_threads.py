"""Simulated threads. Each has a stack of its own, and runs until it waits; its agent's event loop then continues it.

It does not import asyncio, which agents with callbacks do without, nor greenlet before the first thread.

A thread is a greenlet. Conclave replaces only the lowest layer, which is locks, `sleep`, sockets and `poll`, and the standard
library's queues, servers and event loops run on that. A new thread runs at once, so code that never waits has the order of an
ordinary call. Real threads that take turns would need system calls for each switch, and would not survive the fork of a sweep.

A new thread has a copy of its creator's `contextvars`.
"""

import contextlib
import contextvars
import functools
import importlib
import math
import sys
from typing import Any, Callable, Iterable

from .._interpreter._warnings import SetupError, is_collecting, violation
from .._native import native
from .._net._origins import keeping_task
from ._deadlines import OVERRUN_SECONDS, ExpiredWait

IDLE_STACKS_MAX = 256
EXITS_MAX = 100  # the exits that are thrown into a thread at the end of its agent, because a retry loop can catch them
NEEDS_BLOCKING = "add `blocking=True` to @conclave.protocol"

copy_context = keeping_task(contextvars.copy_context)
current: "Thread | None" = None
_greenlet_problem = ""
_stack_maker: Any = None
_idle_stacks: list[Any] = []
_unending_stacks: list[Any] = []  # destroying one would run it again


def running_loop() -> Any:
    """The event loop as the running code sees it: its agent's, a private one, or None."""
    events = sys.modules.get("asyncio.events")
    return events._get_running_loop() if events and hasattr(events, "_get_running_loop") else None


def agent_loop() -> Any:
    """The event loop of the agent whose code is running, or None."""
    if current:
        return current.loop
    loop = running_loop()
    return loop if hasattr(loop, "agent") else None


@functools.cache
def _greenlet() -> Any:
    global _greenlet_problem
    try:
        return importlib.import_module("greenlet")
    except ImportError as error:
        absent = isinstance(error, ModuleNotFoundError)
        remedy = "run `pip install greenlet`, which is the wheel's extra `blocking`, or install Debian's python3-greenlet"
        _greenlet_problem = remedy if absent else " ".join(str(error).split())
        return None


def require_greenlet(user: str) -> None:
    if not _greenlet():
        raise SetupError(f"{user} needs the package greenlet, which {sys.executable} cannot import: {_greenlet_problem}")


def _run_jobs() -> None:
    stack = _greenlet().getcurrent()
    while True:
        stack.parent.switch()()
        stack.gr_context = None
        if len(_idle_stacks) == IDLE_STACKS_MAX:
            return
        _idle_stacks.append(stack)


def _make_stacks() -> None:
    """A greenlet begins at the depth of its creator, which counts towards the recursion limit. So this one creates them all."""
    maker = _greenlet().getcurrent()
    while True:
        stack = _greenlet().greenlet(_run_jobs)
        stack.switch()
        maker.parent.switch(stack)


def _free_stack() -> Any:
    global _stack_maker
    if _idle_stacks:
        return _idle_stacks.pop()
    if not _stack_maker:
        _stack_maker = _greenlet().greenlet(_make_stacks)
        return native.deep_in_stack(_stack_maker.switch)

    _stack_maker.parent = _greenlet().getcurrent()
    return _stack_maker.switch()


def hide_loop() -> tuple[Any, Any]:
    """asyncio keeps the running loop and its task for each real thread. Returns the arguments of show_loop()."""
    asyncio = sys.modules["asyncio"]
    loop = asyncio._get_running_loop()
    if task := loop and asyncio.current_task(loop):
        asyncio._leave_task(loop, task)
    asyncio._set_running_loop(None)
    return loop, task


def show_loop(loop: Any, task: Any = None) -> None:
    asyncio = sys.modules["asyncio"]
    asyncio._set_running_loop(loop)
    if task:
        asyncio._enter_task(loop, task)


class Thread:
    """It runs one function at a time, and keeps its identity between them. Without greenlet, a function cannot wait."""

    def __init__(self, loop: Any, described: Any = None, is_main: bool = False) -> None:
        self.loop = loop
        self.described = described  # as a threading.Thread
        self.is_main = is_main
        loop.threads_made += 1
        self.ident: int = (loop.agent + 1) << 32 | loop.threads_made
        self.stack: Any = None  # while a function has not returned
        self.operation = ""  # the operation in which it has last waited
        self.name = ""  # the name that its pool gives it
        self.expired_wait: ExpiredWait | None = None  # its last wait that has timed out

    def run(self, function: Callable[[], object]) -> None:
        """Calls it with a copy of the context and without a running loop. Returns when it has ended, or waits."""
        context = copy_context()
        if not _greenlet():
            self._enter(context.run, function)
            return

        def job() -> None:
            try:
                function()
            finally:
                self.stack = None

        self.stack = _free_stack()
        self.stack.gr_context = context
        self._enter(self.stack.switch, job)

    def suspend(self, operation: str) -> None:
        """Requires that this is the current thread."""
        self.operation = operation
        self.loop.waiting_threads[self] = _greenlet().getcurrent()
        hidden = hide_loop()
        try:
            self.stack.parent.switch()
        finally:
            show_loop(*hidden)

    def resume(self) -> None:
        if not self.loop.has_exited:
            self._enter(self.loop.waiting_threads.pop(self).switch)

    def end(self) -> None:
        """Unwinds its stack, which releases the locks of libraries. Requires a closed loop."""
        for _ in range(EXITS_MAX):
            with contextlib.suppress(BaseException):
                self._enter(self.loop.waiting_threads.pop(self).throw)
            if self not in self.loop.waiting_threads:
                return
        _unending_stacks.append(self.loop.waiting_threads.pop(self))

    def _enter(self, switch: Callable[..., object], *arguments: object) -> None:
        global current
        if self.stack is not None:
            self.stack.parent = _greenlet().getcurrent()

        outer, current, hidden = current, self, hide_loop()
        try:
            switch(*arguments)
        except BaseException:
            if outer or not self.loop.is_stopped:
                raise
        finally:
            current = outer
            show_loop(*hidden)


def can_wait() -> bool:
    """An import or a garbage collection must end before other code runs."""
    return bool(current and current.stack is not None and not is_collecting() and (native.in_run() or current.loop.is_closed()))


def _why_not_waiting() -> str:
    if not native.in_run() or is_collecting():
        return "cannot wait during an import or in a finaliser: call it in a handler"
    if current:
        return f"needs the package greenlet to wait in simulated time: {_greenlet_problem}"
    if getattr(agent_loop(), "may_block", False):
        return "cannot wait in __init__() or in a callback of a transport: call it in on_start(), main() or another handler"
    return f"would block the simulator: {NEEDS_BLOCKING}, or use `await asyncio.sleep()`, asyncio.to_thread() or self.set_timer()"


class Wait:
    """One wait of the current thread. `operation` names it in errors and reports."""

    def __init__(self, operation: str) -> None:
        if not (current and can_wait()):
            raise violation(f"{operation} {_why_not_waiting()}")
        self._thread, self._operation = current, operation
        self._over = self.woken = False

    def block(self, timeout: float | None) -> bool:
        """Returns False after the timeout. That takes at least 1 ns, so that a loop until a deadline ends."""
        loop = self._thread.loop
        timer = None if timeout is None or timeout == math.inf else loop.call_later(max(timeout, 1e-9), self._time_out)
        try:
            self._thread.suspend(self._operation)
        finally:
            self._over = True
            if timer:
                timer.cancel()

        if not self.woken:
            self._thread.expired_wait = ExpiredWait()
        return self.woken

    def wake(self, *ignored: object) -> None:
        if not self._over:
            self._thread.loop.call_soon(self._thread.resume)
            self._over = self.woken = True

    def _time_out(self) -> None:
        if not self._over:
            self._thread.resume()


class Signal:
    """Tells waiting threads that some state has changed."""

    def __init__(self) -> None:
        self.waits: dict[Wait, None] = {}

    def notify(self) -> None:
        for wait in list(self.waits):
            wait.wake()


def note_poll() -> None:
    """Call it when a wait with a timeout of 0 has found nothing. It lets a loop pass its deadline."""
    if current and current.expired_wait and can_wait() and current.expired_wait.count_poll():
        Wait(current.operation).block(OVERRUN_SECONDS)


def wait_until(condition: Callable[[], object], signals: Iterable[Signal], timeout: float | None, operation: str) -> bool:
    """Returns False if the condition does not hold within the timeout."""
    deadline = math.inf if timeout is None else native.now() + timeout
    expired, distinct = timeout is not None and timeout <= 0, dict.fromkeys(signals)
    while not condition():
        if expired:
            if timeout is not None and timeout <= 0:
                note_poll()
            return False

        wait = Wait(operation)
        for signal in distinct:
            signal.waits[wait] = None
        try:
            expired = not wait.block(deadline - native.now())
        finally:
            for signal in distinct:
                del signal.waits[wait]
    return True


def sleep(seconds: float) -> None:
    """With 0, the agent's other threads and callbacks run first."""
    if not seconds >= 0:
        raise ValueError(f"expected a time of 0 or more seconds, found {seconds}")
    wait = Wait("time.sleep()")
    if seconds == 0:
        note_poll()
        wait.wake()
    wait.block(seconds or None)
