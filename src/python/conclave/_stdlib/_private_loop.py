"""The loops of asyncio.run() and new_event_loop(): asyncio's own implementation, on a simulated thread and simulated sockets.

SelectorEventLoop and uvloop create such a loop too.
"""

import asyncio
import math
import select
import selectors
import weakref
from typing import TYPE_CHECKING, Any, Callable

from .._interpreter._warnings import is_collecting
from .._loop import _threads
from .._loop._event_loop import _generator_abandoned, _generator_began
from .._loop._futures import _Future
from .._native import native
from .._net._origins import keeping_task
from ._http_clients import Destination
from ._select import Poll

IDLE_ITERATIONS_MAX = 64  # the iterations without a wait after which other threads run, because a yielding task may wait for one

if TYPE_CHECKING:
    _SelectorLoop = Any
    _BaseSelector = Any  # this module overrides private members
else:
    _SelectorLoop, _BaseSelector = asyncio.selector_events.BaseSelectorEventLoop, selectors.SelectSelector


class _Selector(_BaseSelector):  # type: ignore[misc]
    """PollSelector would round timeouts up to milliseconds."""

    def __init__(self) -> None:
        super().__init__()
        self.poll = Poll()
        self._iterations = 0

    def _select(self, readers: set[int], writers: set[int], others: object, timeout: float | None) -> tuple[list[int], ...]:
        self._iterations = self._iterations + 1 if timeout == 0 else 0
        if self._iterations > IDLE_ITERATIONS_MAX and _threads.can_wait():
            _threads.sleep(0)

        self.poll.wanted = {each: select.POLLIN * (each in readers) | select.POLLOUT * (each in writers)
                            for each in readers | writers}
        ready = self.poll.wait(timeout)
        return tuple([number for number, events in ready if events & (wanted | select.POLLNVAL)]
                     for wanted in (select.POLLIN, select.POLLOUT, 0))


class PrivateLoop(_SelectorLoop):  # type: ignore[misc]
    # These hooks belong to the real thread, so all loops must have the same.
    _asyncgen_firstiter_hook, _asyncgen_finalizer_hook = staticmethod(_generator_began), staticmethod(_generator_abandoned)
    _clock_resolution = property(lambda self: max(5e-10, 2 * math.ulp(native.now())), lambda self, real: None)

    def __init__(self) -> None:
        self.objects = 0
        self.library_state: weakref.WeakKeyDictionary[Any, dict[str, Any]] = weakref.WeakKeyDictionary()
        self.generators: weakref.WeakKeyDictionary[Any, None] = weakref.WeakKeyDictionary()
        super().__init__(_Selector())
        self._asyncgens = self.generators

    def new_hash(self) -> int:
        self.objects += 1
        return self.objects

    def can_act(self) -> bool:
        return not is_collecting()

    def create_future(self) -> _Future:
        future = _Future(loop=self)
        future.number = self.new_hash()
        return future

    @keeping_task
    def create_task(self, coroutine: Any, **options: Any) -> Any:
        self._check_closed()
        if self._task_factory:
            task = super().create_task(coroutine, **options)
        else:
            task = native.new_task(self, coroutine, self.new_hash(), options)

        if owner := _threads.agent_loop():
            owner.adopt_task(task)
        return task

    async def create_connection(self, protocol_factory: Any, host: Any = None, port: Any = None, **options: Any) -> Any:
        if isinstance(options.get("sock"), Destination):
            (host, port, *_), options["local_addr"] = options.pop("sock")
        return await super().create_connection(protocol_factory, host, port, **options)

    async def shutdown_default_executor(self, timeout: float | None = None) -> None:
        if _threads.can_wait():  # it starts a thread
            await super().shutdown_default_executor()

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        """The agent's loop reports failed tasks."""
        if "future" not in context and not is_collecting():
            owner: Any = _threads.agent_loop() or super()
            owner.default_exception_handler(context)

    def add_signal_handler(self, number: int, callback: Callable[..., Any], *arguments: Any) -> None:
        """An agent never gets a signal."""

    def remove_signal_handler(self, number: int) -> bool:
        return False

    def _make_self_pipe(self) -> None:
        pass

    _close_self_pipe = __del__ = _make_self_pipe

    def _write_to_self(self) -> None:
        if self._selector:
            self._selector.poll.interrupt()
