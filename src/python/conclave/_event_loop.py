"""The standard asyncio on simulated time. Each agent has an event loop, which runs until it is idle in each step."""

import asyncio
import collections
import contextlib
import contextvars
import functools
import gc
import heapq
import sys
import types
import weakref
from typing import TYPE_CHECKING, Any, AsyncGenerator, Callable, Coroutine, Iterable, NoReturn, TypeVar

from ._component import AWAITED, next_number
from ._executors import Workers, workers_of
from ._http_clients import Destination
from ._inbox import Inbox
from ._native import native
from ._warnings import Unobserved, is_collecting, lost_exceptions, remark, unanswered_asks, violation, waiting_asks

T = TypeVar("T")
CALLBACKS_PER_STEP_MAX = 1 << 22
INSTANT_ROUNDS_MAX = 32  # of timers that set the next one without a delay; later ones take 1 ns, so that time advances
PRIVATE_ITERATIONS_MAX = 64  # a task that keeps yielding may wait for the effect of another timer
_REAL_IO = ("sockets, pipes, TLS and subprocesses are outside the simulation: use a stream or a datagram endpoint with the host "
            "and port of an agent, self.send() or self.ask()")
_set_running_loop = asyncio._set_running_loop

if TYPE_CHECKING:
    from ._ports import Ports
    _BaseLoop = Any  # this loop implements only a part of the abstract interface
else:
    _BaseLoop = asyncio.AbstractEventLoop


# Of the current execution: failed tasks and futures that nobody has awaited yet.
_failed_tasks: dict[Any, Unobserved] = {}
_any_task_failed = False
# Until the end of their agents.
open_loops: dict["AgentLoop", None] = {}


def take_unobserved() -> list[Unobserved]:
    global _any_task_failed
    found = []
    for task, failure in _failed_tasks.items():
        # Libraries cancel tasks to discard their errors.
        harmless = getattr(task, "discarded", False) and not isinstance(failure.exception, AssertionError)
        if task._log_traceback and harmless:
            remark("discarded_exception", f"cancel() has discarded the {type(failure.exception).__name__} of a failed task")
        elif task._log_traceback:
            found.append(failure)
        task.exception()
    _failed_tasks.clear()
    if _any_task_failed:
        gc.collect()  # any other future reports its unobserved exception when it is destroyed
    _any_task_failed = False
    return found


def _watch_failure(future: Any) -> None:
    """Its exception counts even if the future is never destroyed."""
    loop = future.get_loop()
    if isinstance(loop, AgentLoop) and not loop.is_closed() and isinstance(future._exception, Exception):
        if _failed_tasks:
            _forget_if_observed(next(reversed(_failed_tasks)))
        _failed_tasks[future] = Unobserved(loop.agent, native.true_ns(), future._exception)


def _fail_watched(future: Any, error: Any) -> None:
    asyncio.Future.set_exception(future, error)
    _watch_failure(future)


class _Task(asyncio.Task[Any]):
    """asyncio keeps tasks and futures in sets, whose order must not depend on addresses."""
    cancel_requested = False  # Task.cancelling() needs Python 3.11
    discarded = False

    def __init__(self, coroutine: Any, *, loop: Any, name: str | None = None, **options: Any) -> None:
        self.number: int = loop.new_hash()
        super().__init__(coroutine, loop=loop, name=name or f"Task-{loop.objects}", **options)

    def __hash__(self) -> int:
        return self.number

    def cancel(self, *arguments: Any, **options: Any) -> bool:
        self.cancel_requested = True
        if self.done():  # asyncio would also discard its exception
            self.discarded = True
            return False
        return super().cancel(*arguments, **options)


class _Future(asyncio.Future[Any]):
    number = 0

    def __hash__(self) -> int:
        return self.number

    def set_exception(self, error: Any, /) -> None:
        """Libraries keep futures with errors that nobody needs, such as that of a closed connection."""
        super().set_exception(error)
        if isinstance(error, AssertionError):
            _watch_failure(self)


class _Bare:
    """The loop fills in the members of its handles, which is much faster than their constructors."""
    __slots__ = ()
    __init__ = object.__init__
    _source_traceback = None
    _repr = property(lambda self: None, lambda self, text: None)


class _Handle(_Bare, asyncio.Handle):
    __slots__ = ()


class _TimerHandle(_Bare, asyncio.TimerHandle):
    __slots__ = ("number", "owner")


# When it is due in nanoseconds, its number, its deadline in seconds, and its handle or the future of a sleep().
_Timer = tuple[int, int, float, Any]


class AgentLoop(_BaseLoop):  # type: ignore[misc]
    slow_callback_duration = 0.1
    may_block = False
    threads_made = 0
    running_task: Callable[[], int | None] | None = None  # of a ModelAgent: the task to which the running code belongs
    _default_executor: object = None
    # Each future calls it. A built-in function is much faster than a method.
    get_debug: Callable[[], bool] = staticmethod(bool)

    def __init__(self, agent: int) -> None:
        self.agent = agent
        self.objects = 0
        self.tasks: dict[Any, None] = {}  # strong references: the garbage collector must not decide when a task ends
        self.inbox = Inbox()
        self._number = 0
        self._closed = self._in_step = False
        self._error: BaseException | None = None
        self._ready: collections.deque[Any] = collections.deque()
        self._timers: dict[int, _Timer] = {}
        self._deadlines: list[_Timer] = []  # a heap of the same, and of some cancelled ones
        self._due: dict[int, Any] = {}  # the timers that have left the heap and wait for their step, with their owners
        self._due_by_owner: dict[Any, dict[int, None]] = {}
        self._instant_ns = self._instant_rounds = self._last_of_round = 0
        self._latest_deadline = 0.0
        self._asked: dict[tuple[int, int], _Future] = {}
        self._computations: dict[int, _Future] = {}
        self._task_factory: Any = None
        self._exception_handler: Any = None
        self._run_handle: Callable[[Any], None] = asyncio.Handle._run
        self._resume: Callable[[Any], None] = resume_directly
        self.waiting_threads: dict[Any, Any] = {}  # each with the greenlet that waits
        self.started_threads: dict[Any, None] = {}  # the instances of threading.Thread that are alive
        open_loops[self] = None

    # Inputs from the simulator.

    def step(self, function: Callable[..., Any], *arguments: Any) -> None:
        _set_running_loop(self)
        self._in_step = True
        try:
            result = function(*arguments)
            if result is not None and isinstance(result, types.CoroutineType):
                self.start_handler(result)
            ready, remaining = self._ready, CALLBACKS_PER_STEP_MAX
            while ready and remaining and not self._error:
                remaining -= 1
                handle = ready.popleft()
                if not handle._cancelled:
                    self._run_handle(handle)
        finally:
            self._in_step = False
            _set_running_loop(None)
        if self._error:
            raise self._error
        if not remaining:
            raise RuntimeError(f"{CALLBACKS_PER_STEP_MAX} callbacks ran while no simulated time passed: asyncio.sleep(0) does "
                               "not advance the clock")

    def fire_timer(self, number: int) -> None:
        timers, deadlines = self._timers, self._deadlines
        if not (fired := timers.pop(number, None)):
            return
        due_ns, _, when, target = fired
        if due_ns > self._instant_ns + 1:
            self._instant_ns, self._instant_rounds, self._last_of_round = due_ns, 0, self._number
        elif number > self._last_of_round:
            self._instant_ns, self._last_of_round = max(due_ns, self._instant_ns), self._number
            self._instant_rounds += 1
        if when > self._latest_deadline:
            self._latest_deadline = when
        now_ns = max(due_ns, native.now_ns()) if timers else due_ns
        while deadlines and deadlines[0][0] <= now_ns:
            if (timer := heapq.heappop(deadlines))[1] in timers:
                owner = _owner(timer[3])
                self._due[timer[1]] = owner
                self._due_by_owner.setdefault(owner, {})[timer[1]] = None
        if self._due:
            self._forget_due(number)
        if self._due:
            self._run_before_due_timers(target)
        elif type(target) is _TimerHandle:
            self._ready.append(target)
        else:
            self._resume(target)

    def _run_before_due_timers(self, target: Any) -> None:
        """Each timer has its own step while it concerns only the task that has set it. Before any task can see the effects of
        only some timers, the others catch up: asyncio would have run them in the same iterations."""
        owner = _owner(target)
        self._make_ready(target)
        iterations = 0
        while self._ready and not self._error:
            woken = [task for task in map(_woken_task, self._ready) if task]
            if iterations == PRIVATE_ITERATIONS_MAX or any(task is not owner and not _is_cancelled(task) for task in woken):
                return self._catch_up(self._due, iterations)
            if owner in woken and owner in self._due_by_owner:
                self._catch_up(self._due_by_owner[owner], iterations)
                continue
            self._iterate()
            iterations += 1

    def _catch_up(self, numbers: Iterable[int], iterations: int) -> None:
        ahead = list(self._ready)
        self._ready.clear()
        for number in list(numbers):
            _, _, when, target = self._timers.pop(number)
            self._forget_due(number)
            self._latest_deadline = max(when, self._latest_deadline)
            self._make_ready(target)
        for _ in range(iterations):
            self._iterate()
        self._ready.extendleft(reversed(ahead))

    def _forget_due(self, number: int) -> None:
        if number in self._due:
            owner = self._due.pop(number)
            del self._due_by_owner[owner][number]
            if not self._due_by_owner[owner]:
                del self._due_by_owner[owner]

    def _make_ready(self, target: Any) -> None:
        if type(target) is _TimerHandle:
            self._ready.append(target)
        else:
            self.call_soon(_resolve, target, None)

    def _iterate(self) -> None:
        for _ in range(len(self._ready)):
            handle = self._ready.popleft()
            if not handle._cancelled and not self._error:
                self._run_handle(handle)

    def put_in_inbox(self, sender: int, message: object) -> None:
        if reader := self.inbox.put(sender, message):
            if self._ready:
                reader.set_result(None)
            else:
                self._resume(reader)

    def end_work(self, number: int, completed: bool) -> None:
        _resolve(self._computations.pop(number, None), completed)

    def take_answer(self, sender: int, number: int, answer: object) -> None:
        _resolve(self._asked.get((sender, number)), answer)

    def resume_after_crash(self) -> None:
        """The crash has dropped the simulator's timers and computations."""
        self._deadlines.clear()
        self._due.clear()
        self._due_by_owner.clear()
        for _, number, when, target in list(self._timers.values()):
            self._arm(number, when, target)
        for number in list(self._computations):
            self.end_work(number, False)

    def shut_down(self) -> None:
        """Runs `finally` blocks now, when they can have no effects."""
        self._closed = True
        open_loops.pop(self, None)
        while self.waiting_threads:
            next(iter(self.waiting_threads)).end()
        for task in list(self.tasks):
            setattr(task, "_log_destroy_pending", False)
            with contextlib.suppress(Exception):
                getattr(task.get_coro(), "close")()

    # For Agent.

    @functools.cached_property
    def network(self) -> "Ports":
        from ._ports import Ports
        return Ports(self)

    @functools.cached_property
    def library_state(self) -> "weakref.WeakKeyDictionary[Any, dict[str, Any]]":
        """This agent's attributes of objects that all agents share, such as a library's connection pool."""
        return weakref.WeakKeyDictionary()

    def fail(self, error: BaseException) -> None:
        self._error = self._error or error

    def can_act(self) -> bool:
        """False in destructors that must have no effects: after the agent's end, and in a garbage collection."""
        if self._closed or is_collecting():
            return False
        if not self._in_step:
            if not native.in_run():  # another agent ends
                return False
            raise violation(f"a future, lock, queue or transport of {native.name(self.agent)} is used by another agent or "
                            "component, which cannot wake it: create it in the agent's __init__(), and communicate by messages")
        return True

    def in_task(self) -> bool:
        return asyncio.current_task(self) is not None

    def new_number(self) -> int:
        self._number = next_number(self._number)
        return self._number

    def new_hash(self) -> int:
        self.objects += 1
        return hash((self.agent, self.objects))

    def create_private_future(self) -> "asyncio.Future[Any]":
        """One that never gets into a set. Tasks wait faster for the exact class."""
        self.objects += 1
        return asyncio.Future(loop=self)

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
            unanswered_asks.discard(key)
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
        try:
            return bool(await future)
        except asyncio.CancelledError:
            if self._computations.pop(number, None) and not self._closed:
                native.cancel_work(AWAITED, number)
            raise

    def create_critical_task(self, coroutine: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        return self._start_task(_Task(coroutine, loop=self), self._critical_task_done)

    def start_handler(self, coroutine: Coroutine[Any, Any, object]) -> _Task:
        return self._start_task(_Task(coroutine, loop=self), self._handler_done)

    def adopt_task(self, task: _Task) -> None:
        """Keeps a task of a private loop alive, and reports its exception."""
        self._start_task(task, self._task_done)

    def _handler_done(self, task: _Task) -> None:
        """A CancelledError is an error, unless this task itself was cancelled."""
        self._critical_task_done(task)
        if task.cancelled() and not getattr(task, "cancelling", lambda: task.cancel_requested)():
            try:
                task.result()
            except asyncio.CancelledError as error:
                self.fail(error)

    def _start_task(self, task: _Task, done: Callable[[Any], None]) -> _Task:
        self.tasks[task] = None
        task.add_done_callback(done)
        return task

    def _critical_task_done(self, task: _Task) -> None:
        del self.tasks[task]
        if not task.cancelled():
            self._error = self._error or task.exception()

    def _task_done(self, task: Any) -> None:
        global _any_task_failed
        del self.tasks[task]
        if task._log_traceback:
            _any_task_failed = True
            _failed_tasks[task] = Unobserved(self.agent, native.true_ns(), task._exception)
            self.call_soon(_forget_if_observed, task)

    # The interface of an event loop.

    def time(self) -> float:
        """Timers are rounded to nanoseconds. Nevertheless their callbacks never see a time before their deadline."""
        return max(float(native.now()), self._latest_deadline)

    def set_debug(self, enabled: bool) -> None:
        self.get_debug = functools.partial(bool, enabled)

    def is_running(self) -> bool:
        return not self._closed

    def is_closed(self) -> bool:
        return self._closed

    def create_future(self) -> _Future:
        future = _Future(loop=self)
        future.number = self.new_hash()
        return future

    def create_task(self, coroutine: Any, **options: Any) -> _Task:
        if self._task_factory is None:
            return self._start_task(_Task(coroutine, loop=self, **options), self._task_done)
        name = options.pop("name", None)  # before Python 3.14, a factory does not take it
        task = self._task_factory(self, coroutine, **{key: value for key, value in options.items() if value is not None})
        if name is not None:
            task.set_name(name)
        return self._start_task(task, self._task_done)

    def get_task_factory(self) -> Any:
        return self._task_factory

    def set_task_factory(self, factory: Any) -> None:
        self._task_factory = _callable_or_none(factory)

    def call_soon(self, callback: Callable[..., Any], *arguments: Any, context: Any = None) -> Any:
        handle: Any = _Handle()
        handle._callback, handle._args, handle._loop = callback, arguments, self
        handle._cancelled, handle._context = False, contextvars.copy_context() if context is None else context
        if self._in_step or self.can_act():
            self._ready.append(handle)
        return handle

    call_soon_threadsafe = call_soon

    def call_later(self, delay: float, callback: Callable[..., Any], *arguments: Any, context: Any = None) -> Any:
        return self.call_at(native.now() + delay, callback, *arguments, context=context)

    def call_at(self, when: float, callback: Callable[..., Any], *arguments: Any, context: Any = None) -> Any:
        handle: Any = _TimerHandle()
        handle._callback, handle._args, handle._loop = callback, arguments, self
        handle._cancelled, handle._context = False, contextvars.copy_context() if context is None else context
        handle._when, handle.number, handle.owner = when, self.new_number(), asyncio.current_task(self)
        if self._in_step or self.can_act():
            self._arm(handle.number, when, handle)
        return handle

    def _arm(self, number: int, when: float, target: Any) -> None:
        due_ns = native.set_loop_timer(AWAITED, number, when, self._instant_rounds >= INSTANT_ROUNDS_MAX)
        timer = self._timers[number] = due_ns, number, when, target
        heapq.heappush(self._deadlines, timer)

    def _timer_handle_cancelled(self, handle: Any) -> None:
        self._cancel_timer(handle.number)

    def _cancel_timer(self, number: int) -> None:
        if number in self._timers and self.can_act():
            del self._timers[number]
            self._forget_due(number)
            native.cancel_timer(AWAITED, number)
            if len(self._deadlines) > 2 * len(self._timers) + 16:
                self._deadlines = sorted(self._timers.values())

    def get_exception_handler(self) -> Any:
        return self._exception_handler

    def set_exception_handler(self, handler: Any) -> None:
        self._exception_handler = _callable_or_none(handler)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """A future reports its exception when it is destroyed, at no definite time. So the user's handler does not get that."""
        if self._exception_handler is None or "future" in context or not self._in_step or is_collecting():
            return self.default_exception_handler(context)
        try:
            self._exception_handler(self, context)
        except Exception as error:
            self.fail(error)

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        error = context.get("exception")
        if error is None or self._closed:
            return
        if "future" in context:
            lost_exceptions.append(Unobserved(self.agent, native.true_ns(), error))
        else:
            self.fail(error)

    def run_in_executor(self, executor: object, function: Callable[..., Any], *arguments: Any) -> _Future:
        """Submits the function in the loop's next iteration."""
        future = self.create_future()
        pool = executor or self._default_executor
        workers = workers_of(pool) if pool else self._default_workers
        self.call_soon(workers.submit, functools.partial(_resolve_by_call, future, function, arguments), future)
        return future

    @functools.cached_property
    def _default_workers(self) -> Workers:
        return Workers(self)

    def set_default_executor(self, executor: object) -> None:
        self._default_executor = executor

    async def shutdown_default_executor(self, timeout: float | None = None) -> None:
        pass

    @functools.cached_property
    def generators(self) -> "weakref.WeakKeyDictionary[AsyncGenerator[Any, Any], None]":
        """The asynchronous ones that have begun."""
        return weakref.WeakKeyDictionary()

    async def shutdown_asyncgens(self) -> None:
        await asyncio.gather(*[generator.aclose() for generator in self.generators])

    def add_signal_handler(self, number: int, callback: Callable[..., Any], *arguments: Any) -> None:
        """An agent never gets a signal."""

    def remove_signal_handler(self, number: int) -> bool:
        return False

    async def create_connection(self, protocol_factory: Callable[[], Any], host: Any = None, port: Any = None, *,
                                local_addr: Any = None, **options: Any) -> tuple[Any, Any]:
        if isinstance(options.get("sock"), Destination):
            (host, port, *_), local_addr = options.pop("sock")
        _check_socket_options(options)
        return await self.network.create_connection(protocol_factory, host, port, local_addr)

    async def create_server(self, protocol_factory: Callable[[], Any], host: Any = None, port: Any = None, *,
                            start_serving: bool = True, **options: Any) -> Any:
        _check_socket_options(options)
        return await self.network.create_server(protocol_factory, host, port, start_serving)

    async def create_datagram_endpoint(self, protocol_factory: Callable[[], Any], local_addr: Any = None, remote_addr: Any = None,
                                       **options: Any) -> tuple[Any, Any]:
        _check_socket_options(options)
        return self.network.open_endpoint(protocol_factory, local_addr, remote_addr)

    async def getaddrinfo(self, host: Any, port: Any, *, type: int = 0, **options: Any) -> list[tuple[Any, ...]]:
        return self.network.address_info(host, port, type)

    async def getnameinfo(self, sockaddr: tuple[Any, ...], flags: int = 0) -> tuple[str, str]:
        agent, port = self.network.destination(*sockaddr[:2])
        return native.name(agent), str(port)

    def _refuse_control(self, *arguments: Any) -> NoReturn:
        raise RuntimeError("the simulator runs this event loop: use `await`, or end the run with self.end_run()")

    run_forever = run_until_complete = stop = close = _refuse_control

    def _refuse_real_io(self, *arguments: Any, **options: Any) -> NoReturn:
        raise RuntimeError(_REAL_IO)

    create_unix_connection = create_unix_server = connect_accepted_socket = start_tls = sendfile = _refuse_real_io
    add_reader = add_writer = remove_reader = remove_writer = connect_read_pipe = connect_write_pipe = _refuse_real_io
    sock_accept = sock_connect = sock_recv = sock_recv_into = sock_recvfrom = sock_recvfrom_into = _refuse_real_io
    sock_sendall = sock_sendfile = sock_sendto = subprocess_exec = subprocess_shell = _refuse_real_io


def _check_socket_options(options: dict[str, Any]) -> None:
    """The others, such as `reuse_port`, tune a real socket."""
    if options.get("ssl") or options.get("sock") is not None:
        raise RuntimeError(_REAL_IO)


def _callable_or_none(given: Any) -> Any:
    if given is not None and not callable(given):
        raise TypeError(f"expected a function or None, found {type(given).__name__}")
    return given


def _resolve_by_call(future: _Future, function: Callable[..., Any], arguments: tuple[Any, ...]) -> None:
    if future.cancelled():
        return
    try:
        _resolve(future, function(*arguments))
    except Exception as error:
        if isinstance(error, StopIteration):  # a future cannot hold it
            error = RuntimeError(f"the function of an executor raised {error!r}")
        if not future.done():
            _fail_watched(future, error)
        elif isinstance(error, AssertionError):
            raise


def _generator_began(generator: AsyncGenerator[Any, Any]) -> None:
    loop: Any = asyncio._get_running_loop()
    if hasattr(loop, "generators"):
        loop.generators[generator] = None


def _generator_abandoned(generator: AsyncGenerator[Any, Any]) -> None:
    loop: Any = asyncio._get_running_loop()
    if hasattr(loop, "generators") and loop.can_act():
        loop.call_soon(loop.create_task, generator.aclose())


def _is_cancelled(task: Any) -> bool:
    """For example by wait_for(), on behalf of the owner of its timer."""
    return bool(getattr(task, "cancel_requested", False) and task._fut_waiter and task._fut_waiter.cancelled())


def _owner(target: Any) -> Any:
    """The task that has set a timer, or None."""
    if type(target) is _TimerHandle:
        return target.owner
    return getattr(target._callbacks[0][0], "__self__", None) if target._callbacks else None


def _woken_task(handle: Any) -> Any:
    """The task that a handle continues after a wait, or None."""
    task = getattr(handle._callback, "__self__", None)
    if isinstance(task, asyncio.Task) and handle._args and isinstance(handle._args[0], asyncio.Future):
        return task
    return None


def resume_directly(future: Any) -> None:
    """Resolves a private future, and continues its task without an iteration of the loop. Requires that nothing is ready."""
    callbacks = future._callbacks
    if not callbacks or len(callbacks) > 1:  # no task drives the coroutine
        return _resolve(future, None)
    wake_up, context = callbacks[0]
    future.remove_done_callback(wake_up)
    future.set_result(None)
    context.run(wake_up, future)


async def sleep(delay: float, result: Any = None) -> Any:
    """Completes after `delay` seconds of simulated time. It equals asyncio's own function, but needs no handle."""
    loop = asyncio._get_running_loop()
    if not isinstance(loop, AgentLoop) or not delay > 0:
        return await asyncio.tasks.sleep(delay, result)
    future, number = loop.create_private_future(), loop.new_number()
    loop._arm(number, native.now() + delay, future)
    try:
        await future
    except BaseException:
        loop._cancel_timer(number)
        raise
    return result


def _resolve(future: _Future | None, result: object) -> None:
    if future is not None and not future.done():
        future.set_result(result)


def _forget_if_observed(task: Any) -> None:
    if not task._log_traceback:
        _failed_tasks.pop(task, None)


setattr(getattr(asyncio.tasks, "_GatheringFuture"), "set_exception", _fail_watched)
sys.set_asyncgen_hooks(_generator_began, _generator_abandoned)
if asyncio.sleep is asyncio.tasks.sleep:
    setattr(asyncio, "sleep", sleep)
