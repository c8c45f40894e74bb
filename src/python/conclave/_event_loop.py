"""The standard asyncio on simulated time. Each agent has an event loop, which runs until it is idle in each step."""

import asyncio
import collections
import contextlib
import gc
import types
from typing import TYPE_CHECKING, Any, Callable, Coroutine, NamedTuple, NoReturn, TypeVar

from ._component import AWAITED, next_number
from ._native import native
from ._warnings import waiting_asks

T = TypeVar("T")
CALLBACKS_PER_STEP_MAX = 1 << 22
INBOX_MAX = 1 << 20

if TYPE_CHECKING:
    _BaseLoop = Any  # this loop implements only a part of the abstract interface
else:
    _BaseLoop = asyncio.AbstractEventLoop


class Unobserved(NamedTuple):
    agent: int
    time_ns: int
    exception: BaseException


# Of the current execution: tasks that have failed and that nobody has awaited yet, and exceptions that are lost for good.
_failed_tasks: dict[Any, Unobserved] = {}
_lost: list[Unobserved] = []
_any_task_failed = False


def take_unobserved() -> list[Unobserved]:
    global _any_task_failed
    found = [failure for task, failure in _failed_tasks.items() if task._log_traceback]
    for task in _failed_tasks:
        task.exception()
    _failed_tasks.clear()
    if _any_task_failed:
        gc.collect()  # a future, such as that of gather(), reports its unobserved exception when it is destroyed
    found += _lost
    _lost.clear()
    _any_task_failed = False
    return found


class _Task(asyncio.Task[Any]):
    """asyncio keeps tasks and futures in sets, whose order must not depend on addresses."""
    cancel_requested = False  # Task.cancelling() needs Python 3.11

    def __init__(self, coroutine: Any, *, loop: Any, name: str | None = None, **options: Any) -> None:
        self.number: int = loop.new_hash()
        super().__init__(coroutine, loop=loop, name=name or f"Task-{loop.objects}", **options)

    def __hash__(self) -> int:
        return self.number

    def cancel(self, *arguments: Any, **options: Any) -> bool:
        self.cancel_requested = True
        return super().cancel(*arguments, **options)


class _Future(asyncio.Future[Any]):
    number = 0

    def __hash__(self) -> int:
        return self.number


class _Timer(asyncio.TimerHandle):
    __slots__ = ("number",)
    number: int


class AgentLoop(_BaseLoop):  # type: ignore[misc]
    def __init__(self, agent: int) -> None:
        self.agent = agent
        self.objects = 0
        self._number = 0
        self._closed = False
        self._error: BaseException | None = None
        self._ready: collections.deque[asyncio.Handle] = collections.deque()
        self._timers: dict[int, _Timer] = {}
        self._tasks: dict[_Task, None] = {}  # strong references: the garbage collector must not decide when a task ends
        self._asked: dict[tuple[int, int], _Future] = {}
        self._computations: dict[int, _Future] = {}
        self._inbox: asyncio.Queue[tuple[int, Any]] | None = None

    # Inputs from the simulator.

    def step(self, function: Callable[..., Any], *arguments: Any) -> None:
        asyncio._set_running_loop(self)
        try:
            result = function(*arguments)
            if isinstance(result, types.CoroutineType):
                self.start_handler(result)
            ready, remaining = self._ready, CALLBACKS_PER_STEP_MAX
            while ready and remaining and not self._error:
                remaining -= 1
                handle = ready.popleft()
                if not handle.cancelled():
                    handle._run()
        finally:
            asyncio._set_running_loop(None)
        if self._error:
            raise self._error
        if not remaining:
            raise RuntimeError(f"{CALLBACKS_PER_STEP_MAX} callbacks ran while no simulated time passed: asyncio.sleep(0) does "
                               "not advance the clock")

    def fire_timer(self, number: int) -> None:
        if timer := self._timers.pop(number, None):
            self._ready.append(timer)

    def end_work(self, number: int, completed: bool) -> None:
        _resolve(self._computations.pop(number, None), completed)

    def take_answer(self, sender: int, number: int, answer: object) -> None:
        _resolve(self._asked.get((sender, number)), answer)

    def put_in_inbox(self, sender: int, message: object) -> None:
        if self.inbox.qsize() >= INBOX_MAX:
            raise RuntimeError(f"{INBOX_MAX} messages are waiting for receive(): read them, or define on_message()")
        self.inbox.put_nowait((sender, message))

    def resume_after_crash(self) -> None:
        """The crash has dropped the simulator's timers and computations."""
        for timer in self._timers.values():
            self._arm(timer)
        for number in list(self._computations):
            self.end_work(number, False)

    def shut_down(self) -> None:
        """Runs `finally` blocks now, when they can have no effects."""
        self._closed = True
        for task in list(self._tasks):
            setattr(task, "_log_destroy_pending", False)
            with contextlib.suppress(Exception):
                getattr(task.get_coro(), "close")()

    # For Agent.

    @property
    def inbox(self) -> "asyncio.Queue[tuple[int, Any]]":
        if self._inbox is None:
            self._inbox = asyncio.Queue()
        return self._inbox

    def new_number(self) -> int:
        self._number = next_number(self._number)
        return self._number

    def new_hash(self) -> int:
        self.objects += 1
        return hash((self.agent, self.objects))

    async def answer_to(self, receiver: int, number: int, timeout: float | None) -> Any:
        future = self._asked[receiver, number] = self.create_future()
        timer = None if timeout is None else self.call_later(timeout, _resolve, future, None)
        if timer is None:
            waiting_asks[self.agent, receiver, number] = None
        try:
            answer = await future
        finally:
            key = self.agent, receiver, number
            if not (self._closed and waiting_asks.get(key)):
                waiting_asks.pop(key, None)
            del self._asked[receiver, number]
            if timer:
                timer.cancel()
        if answer is None:
            raise asyncio.TimeoutError(f"{native.name(receiver)} has not answered within {timeout} s")
        return answer

    async def compute(self, flops: int) -> bool:
        number = self.new_number()
        native.compute(AWAITED, number, flops)
        future = self._computations[number] = self.create_future()
        return bool(await future)

    def create_critical_task(self, coroutine: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        return self._start_task(_Task(coroutine, loop=self), self._critical_task_done)

    def start_handler(self, coroutine: Coroutine[Any, Any, object]) -> None:
        self._start_task(_Task(coroutine, loop=self), self._handler_done)

    def _handler_done(self, task: _Task) -> None:
        """A CancelledError is an error, unless this task itself was cancelled."""
        self._critical_task_done(task)
        if task.cancelled() and not getattr(task, "cancelling", lambda: task.cancel_requested)():
            try:
                task.result()
            except asyncio.CancelledError as error:
                self._error = self._error or error

    def _start_task(self, task: _Task, done: Callable[[Any], None]) -> _Task:
        self._tasks[task] = None
        task.add_done_callback(done)
        return task

    def _critical_task_done(self, task: _Task) -> None:
        del self._tasks[task]
        if not task.cancelled():
            self._error = self._error or task.exception()

    def _task_done(self, task: Any) -> None:
        global _any_task_failed
        del self._tasks[task]
        if task._log_traceback:
            _any_task_failed = True
            _failed_tasks[task] = Unobserved(self.agent, native.true_ns(), task._exception)
            self.call_soon(_forget_if_observed, task)

    # The interface of an event loop.

    def time(self) -> float:
        return float(native.now())

    def get_debug(self) -> bool:
        return False

    def is_running(self) -> bool:
        return not self._closed

    def is_closed(self) -> bool:
        return self._closed

    def create_future(self) -> _Future:
        future = _Future(loop=self)
        future.number = self.new_hash()
        return future

    def create_task(self, coroutine: Any, **options: Any) -> _Task:
        return self._start_task(_Task(coroutine, loop=self, **options), self._task_done)

    def call_soon(self, callback: Callable[..., Any], *arguments: Any, context: Any = None) -> asyncio.Handle:
        handle = asyncio.Handle(callback, arguments, self, context)
        self._ready.append(handle)
        return handle

    def call_later(self, delay: float, callback: Callable[..., Any], *arguments: Any, context: Any = None) -> _Timer:
        return self.call_at(native.now() + delay, callback, *arguments, context=context)

    def call_at(self, when: float, callback: Callable[..., Any], *arguments: Any, context: Any = None) -> _Timer:
        timer = _Timer(when, callback, arguments, self, context)
        timer.number = self.new_number()
        self._timers[timer.number] = timer
        self._arm(timer)
        return timer

    def _arm(self, timer: _Timer) -> None:
        native.set_timer(AWAITED, timer.number, min(max(0.0, timer.when() - native.now()), 1e9))

    def _timer_handle_cancelled(self, timer: _Timer) -> None:
        if self._timers.pop(timer.number, None) and not self._closed:
            native.cancel_timer(AWAITED, timer.number)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        error = context.get("exception")
        if error is None or self._closed:
            return
        if "future" in context:
            _lost.append(Unobserved(self.agent, native.true_ns(), error))
        else:
            self._error = self._error or error

    def run_in_executor(self, *arguments: Any) -> NoReturn:
        raise RuntimeError("threads are not deterministic: call the function directly, and model its duration with "
                           "`await asyncio.sleep()` or self.spend()")

    def _refuse_real_io(self, *arguments: Any, **options: Any) -> NoReturn:
        raise RuntimeError("sockets and subprocesses are outside the simulation: use self.send() or self.ask()")

    create_connection = create_server = create_datagram_endpoint = create_unix_connection = create_unix_server = _refuse_real_io
    getaddrinfo = add_reader = add_writer = subprocess_exec = subprocess_shell = _refuse_real_io


def _resolve(future: _Future | None, result: object) -> None:
    if future is not None and not future.done():
        future.set_result(result)


def _forget_if_observed(task: Any) -> None:
    if not task._log_traceback:
        _failed_tasks.pop(task, None)
