"""The standard asyncio on simulated time. Each agent has an event loop, which runs until it is idle in each step.

Its ready callbacks, timers and tasks are in the compiled base class (loop/event_loop.hpp).

Timers of an agent that are due together share one step, in which the woken tasks take turns as in asyncio. They all read the same
`now`, and the step lasts as long as they all spend(). In a long series of timers without a delay each takes 1 ns, so that time
advances.

An abandoned asynchronous generator is closed in a new task, as in asyncio. One that only a reference cycle holds is not, because
the time of a garbage collection is not deterministic.
"""

import asyncio
import contextlib
import functools
import operator
import sys
import weakref
from typing import TYPE_CHECKING, Any, AsyncGenerator, Callable, Container, NoReturn

from .._components._component import AWAITED
from .._interpreter._warnings import Unobserved, is_collecting, lost_exceptions, refused, violation
from .._native import native
from .._stdlib._executors import Workers, workers_of
from .._stdlib._http_clients import Destination
from . import _busy_waits
from ._futures import _Future, _Task, fail_watched, resolve
from ._inbox import Inbox

_REAL_IO = ("Unix sockets, pipes, TLS and subprocesses are outside the simulation: use a stream or a datagram endpoint with the "
            "host and port of an agent, self.send() or self.ask()")

if TYPE_CHECKING:
    from .._net._ports import Ports
    from .._stdlib._loop_sockets import SocketMethods
    _BaseLoop = Any  # this loop implements only a part of the abstract interface
else:
    class _BaseLoop(native.loop_class(), asyncio.AbstractEventLoop):
        # The attributes that every AgentLoop sets. While it needs no dict, a call of a method reads less memory.
        __slots__ = ("agent", "inbox", "_computations", "_task_factory", "_exception_handler", "waiting_threads", "started_threads")

# The loops whose agents have not ended.
open_loops: dict["AgentLoop", None] = {}


class AgentLoop(_BaseLoop):  # type: ignore[misc]
    slow_callback_duration = 0.1
    may_block = is_application = False
    has_exited = False  # whether the application has exited; the loop then only closes its connections
    is_stopped = False  # whether a fault has stopped the application within a step; its code must then have no further effect
    threads_made = 0
    open_tasks: Container[int] = ()  # for a ModelAgent, the keys of the tasks that it has begun and not ended
    _default_executor: object = None

    def __init__(self, agent: int) -> None:
        self.agent = agent
        self.inbox = Inbox()
        self._computations: dict[int, _Future] = {}
        self._task_factory: Any = None
        self._exception_handler: Any = None
        self.waiting_threads: dict[Any, Any] = {}  # each with the greenlet that waits
        self.started_threads: dict[Any, None] = {}  # the instances of threading.Thread that are alive
        open_loops[self] = None

    # Inputs from the simulator.

    def end_work(self, number: int, completed: bool) -> None:
        resolve(self._computations.pop(number, None), completed)

    def resume_after_crash(self) -> None:
        """The crash has dropped the simulator's timers and computations."""
        self._restore_timers()
        for number in list(self._computations):
            self.end_work(number, False)
        if self.has_network():
            self.network.resume_after_crash()

    def shut_down(self) -> None:
        """Runs `finally` blocks now, when they can have no effects."""
        self._close()
        open_loops.pop(self, None)

        while self.waiting_threads:
            next(iter(self.waiting_threads)).end()

        self._abandoned = self.tasks()  # dropping one that awaits in `finally` would print an error
        for task in self._abandoned:
            task._log_destroy_pending = False
            with contextlib.suppress(Exception):
                task.get_coro().close()

        self._release()

    # For the base class.

    def _handler_cancelled(self, task: _Task) -> None:
        """A CancelledError is an error, unless this task itself was cancelled."""
        if not getattr(task, "cancelling", lambda: task.cancel_requested)():
            try:
                task.result()
            except asyncio.CancelledError as error:
                self.fail(error)

    def _task_from_factory(self, coroutine: Any, options: dict[str, Any]) -> Any:
        name = options.pop("name", None)  # before Python 3.14, a factory does not take it
        task = self._task_factory(self, coroutine, **{key: value for key, value in options.items() if value is not None})
        if name is not None:
            task.set_name(name)
        self.adopt_task(task)
        return task

    # For Agent.

    @functools.cached_property
    def network(self) -> "Ports":
        from .._net._ports import Ports
        return Ports(self)

    def has_network(self) -> bool:
        return "network" in vars(self)

    @functools.cached_property
    def socket_methods(self) -> "SocketMethods":
        from .._stdlib._loop_sockets import SocketMethods
        return SocketMethods(self)

    @functools.cached_property
    def library_state(self) -> "weakref.WeakKeyDictionary[Any, dict[str, Any]]":
        """This agent's attributes of objects that all agents share, such as a library's connection pool."""
        return weakref.WeakKeyDictionary()

    def can_act(self) -> bool:
        """False in destructors that must have no effects: after the agent's end, and in a garbage collection."""
        if self.is_closed() or is_collecting():
            return False
        if not self.in_step():
            if not native.in_run():  # another agent ends
                return False
            raise violation(f"a future, lock, queue or transport of {native.name(self.agent)} is used by another agent or "
                            "component, which cannot wake it: create it in the agent's __init__(), and communicate by messages")
        return True

    def in_task(self) -> bool:
        return asyncio.current_task(self) is not None

    async def compute(self, flops: int) -> bool:
        number = self.new_number()
        native.compute(AWAITED, number, flops)
        future = self._computations[number] = self.create_future()
        try:
            return bool(await future)
        except asyncio.CancelledError:
            if self._computations.pop(number, None) and not self.is_closed():
                native.cancel_work(AWAITED, number)
            raise

    # The interface of an event loop.

    def set_debug(self, enabled: bool) -> None:
        self._set_debug(enabled)

    def is_running(self) -> bool:
        return not self.is_closed()

    def get_task_factory(self) -> Any:
        return self._task_factory

    def set_task_factory(self, factory: Any) -> None:
        self._task_factory = _callable_or_none(factory)
        self._use_task_factory(factory is not None)

    def _timer_handle_cancelled(self, handle: Any) -> None:
        self.cancel_timer(handle.number)

    def get_exception_handler(self) -> Any:
        return self._exception_handler

    def set_exception_handler(self, handler: Any) -> None:
        self._exception_handler = _callable_or_none(handler)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """A future reports its exception when it is destroyed, at no definite time. So the user's handler does not get that."""
        if self._exception_handler is None or "future" in context or not self.in_step() or is_collecting():
            self.default_exception_handler(context)
            return

        try:
            self._exception_handler(self, context)
        except Exception as error:
            self.fail(error)

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        error = context.get("exception")
        if error is None or self.is_closed():
            return
        if "future" in context:
            lost_exceptions.append(Unobserved(self.agent, native.true_ns(), error))
        else:
            self.fail(error)

    def run_in_executor(self, executor: object, function: Callable[..., Any], *arguments: Any) -> _Future:
        """Submits the function in the loop's next iteration."""
        future: _Future = self.create_future()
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
        """The asynchronous generators that have begun."""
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
        _refuse_tls(options)
        if options.get("sock") is not None:
            return await self.socket_methods.connect_accepted_socket(protocol_factory, options["sock"])
        return await self.network.create_connection(protocol_factory, host, port, local_addr)

    async def create_server(self, protocol_factory: Callable[[], Any], host: Any = None, port: Any = None, *,
                            start_serving: bool = True, **options: Any) -> Any:
        _refuse_tls(options)
        if options.get("sock") is not None:
            return await self.socket_methods.create_server(protocol_factory, options["sock"], start_serving)
        return await self.network.create_server(protocol_factory, host, port, start_serving)

    async def create_datagram_endpoint(self, protocol_factory: Callable[[], Any], local_addr: Any = None, remote_addr: Any = None,
                                       **options: Any) -> tuple[Any, Any]:
        if options.get("sock") is not None:
            local_addr = None, self.socket_methods.release_port(options["sock"])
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
        raise refused(_REAL_IO)

    create_unix_connection = create_unix_server = start_tls = sendfile = sock_sendfile = _refuse_real_io
    connect_read_pipe = connect_write_pipe = subprocess_exec = subprocess_shell = _refuse_real_io


for _name in ("add_reader", "add_writer", "remove_reader", "remove_writer", "connect_accepted_socket", "sock_accept",
              "sock_connect", "sock_recv", "sock_recv_into", "sock_recvfrom", "sock_recvfrom_into", "sock_sendall", "sock_sendto"):
    setattr(AgentLoop, _name, property(operator.attrgetter(f"socket_methods.{_name}")))


def _refuse_tls(options: dict[str, Any]) -> None:
    """Other options, such as `reuse_port`, tune a real socket."""
    if options.get("ssl"):
        raise refused(_REAL_IO)


def _callable_or_none(given: Any) -> Any:
    if given is not None and not callable(given):
        raise TypeError(f"expected a function or None, found {type(given).__name__}")
    return given


def _resolve_by_call(future: _Future, function: Callable[..., Any], arguments: tuple[Any, ...]) -> None:
    if future.cancelled():
        return
    try:
        resolve(future, function(*arguments))
    except Exception as error:
        if isinstance(error, StopIteration):  # a future cannot hold it
            error = RuntimeError(f"the function of an executor raised {error!r}")
        if not future.done():
            fail_watched(future, error)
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


async def sleep(delay: float, result: Any = None) -> Any:
    """Completes after `delay` seconds of simulated time. It equals asyncio's own function, but needs no handle."""
    loop = native.running_loop()
    if not isinstance(loop, AgentLoop) or not delay > 0:
        if delay <= 0:
            waits, seconds = _busy_waits.delay_of_yield(sys._getframe().f_back, awaits=True)
            if seconds:
                with waits.paying():
                    return await sleep(seconds, result)
        return await asyncio.tasks.sleep(delay, result)

    number, future = loop.begin_sleep(delay)
    try:
        await future
    except BaseException:
        loop.cancel_timer(number)
        raise
    return result


sys.set_asyncgen_hooks(_generator_began, _generator_abandoned)
if asyncio.sleep is asyncio.tasks.sleep:
    setattr(asyncio, "sleep", sleep)
