"""Protocols: agents with callbacks, coroutines or both."""

import functools
import types
from typing import TYPE_CHECKING, Any, Callable, Coroutine, Hashable, Mapping, TypeVar

from .._declarations import _registry
from .._interpreter import _shared_variables, _source_facts, _warnings
from .._loop import _threads
from . import _reached, _state_values
from ._asks import Answer, Ask
from ._remote import Proxy, RemoteCall, take_call
from ._component import (AWAITED, NAMED, NUMBERED, SYNCED, Component, Entry, Hook, Participant, coroutine_methods, hook, is_async,
                         overrides, place_of)
from .._declarations._records import kind_of
from .._declarations._registry import ClassT
from .._declarations._traits import Traits
from .._native import native
from .._net import _origins
from .._net._packets import PACKETS
from ._disk import Disk

if TYPE_CHECKING:
    import asyncio

    from .._loop._event_loop import AgentLoop

T = TypeVar("T")
_HANDLERS = ("main", "on_start", "on_message", "on_invalid", "on_request", "on_restart", "on_timer", "on_work")


class InvalidSignature(Exception):
    """The answer to ask() is of a kind with `signed=True`, and the agent that was asked has not signed it."""

    def __init__(self, sender: int, answer: Any) -> None:
        super().__init__(f"the answer of {native.name(sender)} has no valid signature")
        self.sender, self.answer = sender, answer


def protocol(name: str, *, family: str = "any", uses_host: bool = False, crash_faults_only: bool = False, persists: bool = False,
             blocking: bool = False, traits: Traits | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Agent for use in `stack`. Its docstring is what `conclave explain` prints.

    family: enables that family's results and checks.
    uses_host: required for compute() and transfer().
    crash_faults_only: a consensus protocol that assumes no Byzantine replica.
    persists: it stores its state in `self.disk`, and recovers from there.
    blocking: its handlers may wait in time.sleep(), sockets and locks. A main() without `async` or a gateway implies it.
    traits: its quorum, its leader timeout and the settings that it reads.

    With `blocking=True`, every handler may block, and the agent takes other inputs meanwhile. `self.block_on(self.ask(...))` takes
    the place of `await`. A coroutine that blocks holds up the agent's other tasks, as in Python. Functions in `asyncio.to_thread`
    may block in any protocol.

    Each call of a handler without `async` then has a simulated thread. If the class also has an `async` method, the handler sees
    the agent's running loop, so it can create tasks. Otherwise it sees none, so it can call `asyncio.run`.
    """
    return _registry.component("protocol", Agent, name, family, traits, uses_host=uses_host, crash_faults_only=crash_faults_only,
                               persists=persists, blocking=blocking)


class Agent(Participant):
    """One agent. Any handler may be `async`; an agent with an `async` method has an event loop on simulated time.

    Its inputs go to on_start(), main(), on_timer(), on_request(), on_work() and on_restart(). A message goes to the method with
    `@conclave.on(Kind)`, else to on_message(), else to receive().
    """
    _conclave_loop: "AgentLoop | None" = None
    _conclave_own_disk: Disk | None = None
    _conclave_recovered_records: tuple[Any, ...] = ()
    _conclave_served: Mapping[str, object] = {}

    @functools.cached_property
    def disk(self) -> Disk:
        """The agent's disk. Writing requires `persists=True`."""
        self._conclave_own_disk = Disk(self)
        return self._conclave_own_disk

    async def main(self) -> None:
        """If overridden, it runs when on_start() has returned: as a task, or without `async` as a thread."""

    def on_message(self, sender: int, message: Any) -> Any:
        """Called for a message that has no handler with @on. What a handler returns is the answer to ask()."""

    def on_invalid(self, sender: int, message: Any) -> Any:
        """Called instead of the handler if a message with `signed=True` lacks a valid signature of its sender."""

    def on_request(self, number: int, payload_bytes: int) -> Any:
        """Called for each request of the group's `workload`. Numbers count from 1."""

    def on_work(self, key: Any, completed: bool) -> Any:
        """Called when compute() or transfer() ends. It is not completed if the host or the link has failed."""

    def on_synced(self, key: Any) -> Any:
        """Called when a sync of disk.start_sync() has ended."""

    def compute(self, key: Hashable, flops: float) -> None:
        """Starts a computation on the agent's host."""
        native.compute(*self._conclave_number_of(key, "work"), round(flops))

    def transfer(self, key: Hashable, receiver: int, size_bytes: int, message: object) -> None:
        """Sends bulk data as a large message. The receiver gets the message with the last byte."""
        native.transfer(*self._conclave_number_of(key, "work"), receiver, size_bytes, message)

    def cancel_work(self, key: Hashable) -> None:
        """Stops a computation or transfer. on_work() reports it as not completed, unless it had already ended."""
        if type(key) is int and 0 <= key < 2**64:
            native.cancel_work(NUMBERED, key)
        elif self._conclave_keys and (number := self._conclave_keys.numbers.pop(("work", key), None)):
            native.cancel_work(NAMED, number)

    async def work(self, flops: float) -> bool:
        """Computes on the agent's host. Returns False after a crash or an outage. Cancelling it stops the computation."""
        return await self._conclave_own_loop().compute(round(flops))

    async def ask(self, receiver: int, message: object, timeout: float | None = None) -> Any:
        """Sends a message once, and returns the message that the receiver's handler returns.

        Raises asyncio.TimeoutError after `timeout` seconds, and InvalidSignature.

        On lossy links, use a delivery layer (docs/delivery.md), which an agent can also ask for the state of a message.
        """
        loop = self._conclave_loop or self._conclave_own_loop()
        number, future = loop.begin_ask(receiver, message, timeout)
        if _origins.is_followed:
            _origins.note_sent(loop, receiver, _origins.ASKS, number)

        try:
            answer = await future
        finally:
            loop.end_ask(number)

        if answer is None:
            import asyncio
            raise asyncio.TimeoutError(f"{native.name(receiver)} has not answered within {timeout} s")
        if answer._signed and not native.verify(answer, receiver):
            raise InvalidSignature(receiver, answer)
        return answer

    def serve(self, served: object, name: str = "") -> None:
        """Lets other agents call the public methods of an ordinary object. `name` tells several objects apart.

        Call it in main(), whose form decides how the methods run. If main() is `async`, the object's `async` methods run as tasks.
        If it is not, the object's plain methods can block too, and each call has a thread of its own.
        """
        if self._conclave_loop is None and (methods := coroutine_methods(type(served))):
            raise TypeError(f"{type(served).__name__}.{methods[0]}() needs an event loop: call serve() in `async def main`")
        self._conclave_served = {**self._conclave_served, name: served}

    def proxy(self, server: int, name: str = "", *, timeout: float | None = None, blocking: bool = False) -> Any:
        """Represents the object that an agent serves. Its methods are awaited, or with `blocking` they block.

        A call raises a copy of the method's exception, whose `__cause__` has the remote traceback. A failed assertion fails the run
        instead. It raises asyncio.TimeoutError if no answer has come within `timeout` seconds, which does not cancel the method. It
        raises RemoteError if there is no such object or method, if the exception cannot be copied, or if a Byzantine agent has made
        a value invalid.

        As with ask(), a call is sent once, and it runs twice if a fault duplicates it.

        Arguments and results arrive as copies. They can be whatever `pickle` takes apart, such as containers, dataclasses, enums,
        dates, UUIDs, decimals and pydantic's models, nested up to 15 deep. An object that occurs twice arrives as two objects. A
        value that cannot be sent, such as a function, a lock or a proxy, raises an error.
        """
        native.name(server)  # raises an error if there is no such agent
        return Proxy(self, server, name, timeout, blocking)

    async def receive(self) -> tuple[int, Any]:
        """The sender and the next message that no handler takes."""
        loop = self._conclave_loop or self._conclave_own_loop()
        inbox = loop.inbox
        while not inbox.messages:
            reader = loop.create_private_future()
            inbox.readers.append(reader)
            try:
                await reader
            except BaseException:
                inbox.withdraw(reader)
                raise

        if inbox.origins:
            _origins.take_message(inbox.origins.popleft())
        if inbox.completions and (completion := inbox.completions.pop(id(inbox.messages[0]), None)):
            completion.report()
        return inbox.messages.popleft()

    def reply(self, asker: int, question: object, answer: object) -> None:
        """Answers an ask(), at any time after receive() or a handler has got its message.

        `question` is that object. It identifies the question, so a copy will not do. If it has not come from ask(), or is answered
        already, the answer is an ordinary message. An agent remembers its latest 1,048,576 open questions.
        """
        native.reply(asker, question, answer)

    def spawn(self, coroutine: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        """Starts a background task. Unlike with asyncio.create_task(), its exception stops the agent at once."""
        task: "asyncio.Task[T]" = self._conclave_own_loop().create_critical_task(coroutine)
        return task

    def block_on(self, coroutine: Coroutine[Any, Any, T]) -> T:
        """`await` for blocking code, as in `self.block_on(self.ask(...))`."""
        wait, loop = _threads.Wait("block_on()"), self._conclave_own_loop()
        if loop.in_task():
            raise RuntimeError("block_on() would block the loop that must run its argument: a coroutine uses `await`")

        task: "asyncio.Task[T]" = loop.create_task(coroutine)
        task.add_done_callback(wait.wake)
        wait.block(None)
        return task.result()

    def _conclave_timer_fired(self, name: int, number: int) -> Any:
        if name == NUMBERED:
            return self.on_timer(number)
        if name == SYNCED:
            return _sync_ended(self, number)
        key = self._conclave_key_of(name, number)
        return self.on_timer(*key) if key else None

    def _conclave_own_loop(self) -> "AgentLoop":
        if self._conclave_loop is None:
            raise RuntimeError(f"{type(self).__name__} has no event loop, because it has no `async def` method")
        return self._conclave_loop

    @classmethod
    def _entry(cls) -> Entry:
        entry: Entry
        if _may_block(cls):
            entry = _BlockingEntry(cls)
        elif coroutine_methods(cls):
            entry = _AsyncEntry(cls)
        else:
            entry = _AgentEntry(cls)

        if not any(overrides(cls, name) for name in _HANDLERS) and not _registry.handlers_of(cls):
            entry.start = _warn_of_no_handler
        return entry


def _may_block(cls: type[Agent]) -> bool:
    """The clients of a gateway use libraries, and even asynchronous ones block in places."""
    return not is_async(cls.main) or any("relays_calls" in each.flags or (each.python_class is cls and "blocking" in each.flags)
                                         for each in _registry.declared if isinstance(each, _registry.Component))


def _warn_of_no_handler(agent: Agent) -> None:
    if agent._conclave_served:
        return

    # A class without methods of its own is a valid sink.
    uncalled = [name for name, member in vars(type(agent)).items()
                if isinstance(member, types.FunctionType) and not name.startswith("_") and name not in _source_facts.facts().words]
    report = _warnings.note if uncalled else _warnings.remark
    report("no_handler", f"the protocol class {type(agent).__name__} has no handler, so its agents do nothing: expected a method "
                         f"with @conclave.on, or one of {', '.join(_HANDLERS)}")


def _verifying(handler: Hook | None) -> Hook:
    def verified(agent: Agent, sender: int, received: Any) -> Any:
        if not native.verify(received, sender):
            _reached.invalid_messages[type(agent), received._kind] += 1
            return agent.on_invalid(sender, received)
        return handler(agent, sender, received) if handler else None
    return verified


def _sync_ended(agent: Agent, number: int) -> Any:
    return None if agent._conclave_own_disk is None else agent._conclave_own_disk._finish(number)


def _restarted(agent: Agent) -> Any:
    if agent._conclave_own_disk is not None:
        agent._conclave_own_disk._resume_after_crash()
    return agent.on_restart()


def _work_ended(agent: Agent, name: int, number: int, completed: bool) -> Any:
    if name == SYNCED:
        return _sync_ended(agent, number)
    key = agent._conclave_key_of(name, number)
    return agent.on_work(key[0], completed) if key else None


class _AgentEntry(Entry):
    def __init__(self, cls: type[Agent], default_handler: Hook | None = None) -> None:
        super().__init__(cls)
        self.start, self.restart, self.request = hook(cls, "on_start"), _restarted, hook(cls, "on_request")
        self.timer, self.work = cls._conclave_timer_fired, _work_ended
        self.message = hook(cls, "on_message") or default_handler

        own = _registry.handlers_of(cls)
        for kind in _registry.declared:
            if isinstance(kind, _registry.Kind) and kind.signed and (kind.name in own or self.message):
                own[kind.name] = _verifying(own.get(kind.name, self.message))

        take_question = functools.partial(native.take_question, {kind_of(RemoteCall): take_call} | own, self.message)
        self.handlers = own | {kind_of(Ask): _origins.following_asks(take_question), kind_of(Answer): native.take_answer}

    def _configured(self, options: Mapping[str, object], agent: int | None, peers: range) -> Component:
        if agent is not None:
            _shared_variables.add_life(agent, self.cls)  # The constructor already belongs to the new life.
        instance = super()._configured(options, agent, peers)
        if agent is not None:
            _state_values.note_instance(agent, instance)
        if records := native.recovered():  # the simulator has them only during the first step
            setattr(instance, "_conclave_recovered_records", tuple(records))
        return instance


class _AsyncEntry(_AgentEntry):
    """The simulator runs each call inside the agent's event loop, and then the loop until it is idle."""

    def __init__(self, cls: type[Agent]) -> None:
        super().__init__(cls, _to_inbox)
        from .._loop._event_loop import AgentLoop
        self._new_loop: Callable[[int], AgentLoop] = AgentLoop
        self._has_main = overrides(cls, "main")

        self.start, self.restart = self._as_step(self._start), self._as_step(self._restart)
        self.timer = self._as_step(cls._conclave_timer_fired)
        self.work, self.request = self._as_step(self._work), self._as_step(cls.on_request)
        self.message = self._as_step(cls.on_message) if overrides(cls, "on_message") else _to_inbox

        self.handlers = {kind: self._as_step(handler) for kind, handler in self.handlers.items()}
        self.handlers |= {kind._kind: _to_network for kind in PACKETS}
        self.close = lambda agent: agent._conclave_loop.shut_down()

    @property
    def host_sockets(self) -> Any:
        from .._net import _host_sockets
        return _host_sockets

    def create(self, options: Any, agent: int | None, peers: range) -> Agent:
        instance: Any = self._configured(options, agent, peers)
        instance._conclave_loop = self._new_loop(instance.id)
        try:
            instance._conclave_loop.step(self.cls.__init__, instance)
        except BaseException:
            instance._conclave_loop.shut_down()
            raise
        created: Agent = instance
        return created

    def _as_step(self, handler: Hook) -> Hook:
        return handler

    def _main(self, agent: Agent) -> Any:
        return agent.main()

    def _watched_main(self, agent: Agent) -> Any:
        """Tells the checker `main_returns` when main() has returned."""
        return _noting_return(agent.main)

    def _start(self, agent: Agent) -> Any:
        result = agent.on_start()
        if not self._has_main:
            return result
        main = self._watched_main if native.note_main(False) else self._main
        if isinstance(result, types.CoroutineType):
            return _main_after(agent._conclave_own_loop().start_handler(result), agent, main)
        return main(agent)

    def _restart(self, agent: Agent) -> Any:
        agent._conclave_own_loop().resume_after_crash()
        return _restarted(agent)

    def _work(self, agent: Agent, name: int, number: int, completed: bool) -> Any:
        if name == AWAITED:
            return agent._conclave_own_loop().end_work(number, completed)
        return _work_ended(agent, name, number, completed)


class _BlockingEntry(_AsyncEntry):
    """Gives each call of a plain handler a simulated thread. Only protocols that may block pay for that."""

    def __init__(self, cls: type[Agent]) -> None:
        self._handlers_see_loop = bool(coroutine_methods(cls))
        super().__init__(cls)
        from .._loop._blocking_loop import BlockingLoop
        self._new_loop = BlockingLoop

    def _as_step(self, handler: Hook) -> Hook:
        def in_thread(agent: Any, *arguments: Any) -> None:
            agent._conclave_loop.call_in_thread(self._handlers_see_loop, handler, agent, *arguments)
        threaded: Hook = in_thread
        return handler if is_async(handler) else threaded

    def _main(self, agent: Any) -> Any:
        return agent.main() if is_async(agent.main) else agent._conclave_loop.call_in_thread(False, agent.main)

    def _watched_main(self, agent: Any) -> Any:
        def blocking_main() -> None:
            agent.main()
            native.note_main(True)
        return _noting_return(agent.main) if is_async(agent.main) else agent._conclave_loop.call_in_thread(False, blocking_main)


async def _noting_return(main: Hook) -> None:
    await main()
    native.note_main(True)


async def _main_after(start: "asyncio.Task[Any]", agent: Agent, main: Hook) -> None:
    if not start.done():
        _warnings.delayed_mains[agent.id] = place_of(type(agent).on_start)
        await start
        _warnings.delayed_mains.pop(agent.id, None)
    if running := main(agent):
        await running


def _to_inbox(agent: Any, sender: int, received: object) -> None:
    agent._conclave_loop.inbox.put(sender, received)


def _to_network(agent: Any, sender: int, packet: object) -> None:
    agent._conclave_loop.call_soon(agent._conclave_loop.network.receive, sender, packet)
