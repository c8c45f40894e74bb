"""Protocols: agents with callbacks, coroutines or both."""

import functools
import types
from typing import TYPE_CHECKING, Any, Callable, Coroutine, Hashable, Mapping, TypeVar

from . import _registry, _warnings
from ._component import AWAITED, SYNCED, Component, Entry, Hook, Participant, coroutine_methods, hook, is_async, overrides, place_of
from ._disk import Disk
from ._native import native
from ._records import message
from ._registry import ClassT
from ._traits import Traits
from ._types import Record, Unsigned

if TYPE_CHECKING:
    import asyncio

    from ._event_loop import AgentLoop

T = TypeVar("T")
_HANDLERS = ("main", "on_start", "on_message", "on_invalid", "on_request", "on_restart", "on_timer", "on_work")


@message(name="python_ask")
class Ask:
    number: Unsigned
    body: Record


@message(name="python_answer")
class Answer:
    number: Unsigned
    body: Record


class InvalidSignature(Exception):
    """The answer to ask() is of a kind with `signed=True`, and the agent that was asked has not signed it."""

    def __init__(self, sender: int, answer: Any) -> None:
        super().__init__(f"the answer of {native.name(sender)} has no valid signature")
        self.sender, self.answer = sender, answer


def protocol(name: str, *, family: str = "any", uses_host: bool = False,
             crash_faults_only: bool = False, persists: bool = False, traits: Traits | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Agent for use in `stack`. Its docstring is what `conclave explain` prints.

    family: enables that family's results and checks.
    uses_host: required for compute() and transfer().
    crash_faults_only: a consensus protocol that assumes no Byzantine replica.
    persists: it stores its state in `self.disk`, and recovers from there.
    traits: its quorum, its leader timeout and the settings that it reads.
    """
    return _registry.component("protocol", Agent, name, family, traits, uses_host=uses_host, crash_faults_only=crash_faults_only,
                               persists=persists)


class Agent(Participant):
    """One agent. Any handler may be `async`; an agent with an `async` method has an event loop on simulated time."""
    _loop: "AgentLoop | None" = None
    _own_disk: Disk | None = None
    _recovered_records: tuple[Any, ...] = ()

    @functools.cached_property
    def disk(self) -> Disk:
        """The agent's disk. Writing requires `persists=True`."""
        self._own_disk = Disk(self)
        return self._own_disk

    async def main(self) -> None:
        """If overridden, it runs as a task after on_start()."""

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
        native.compute(*self._number_of(key, "work"), round(flops))

    def transfer(self, key: Hashable, receiver: int, size_bytes: int, message: object) -> None:
        """Sends bulk data as a flow. The receiver gets the message with the last byte."""
        native.transfer(*self._number_of(key, "work"), receiver, size_bytes, message)

    async def work(self, flops: float) -> bool:
        """Computes on the agent's host. Returns False if the host has failed meanwhile."""
        return await self._own_loop().compute(round(flops))

    async def ask(self, receiver: int, message: object, timeout: float | None = None) -> Any:
        """Sends a message once, and returns the message that the receiver's handler returns.

        Raises asyncio.TimeoutError after `timeout` seconds, and InvalidSignature.
        """
        loop = self._own_loop()
        number = loop.new_number()
        native.send(receiver, _envelope(Ask, number, message))
        answer = await loop.answer_to(receiver, number, timeout)
        if not _is_valid(answer, receiver):
            raise InvalidSignature(receiver, answer)
        return answer

    async def receive(self) -> tuple[int, Any]:
        """The sender and the next message that no handler takes."""
        return await self._own_loop().inbox.get()

    def spawn(self, coroutine: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        """Starts a background task. Unlike with asyncio.create_task(), its exception stops the agent at once."""
        return self._own_loop().create_critical_task(coroutine)

    def _timer_fired(self, name: int, number: int) -> Any:
        if name == SYNCED:
            return _sync_ended(self, number)
        key = self._key_of(name, number)
        return self.on_timer(*key) if key else None

    def _own_loop(self) -> "AgentLoop":
        if self._loop is None:
            raise RuntimeError(f"{type(self).__name__} has no event loop, because it has no `async def` method")
        return self._loop

    @classmethod
    def _entry(cls) -> Entry:
        if overrides(cls, "main") and not is_async(cls.main):
            raise TypeError(f"{cls.__name__}.main() must be `async def`; code that awaits nothing can go into on_start()")
        entry = _AsyncEntry(cls) if coroutine_methods(cls) else _AgentEntry(cls)
        if not any(overrides(cls, name) for name in _HANDLERS) and not _registry.handlers_of(cls):
            entry.start = _warn_of_no_handler
        return entry


def _warn_of_no_handler(agent: Agent) -> None:
    _warnings.note(f"the protocol class {type(agent).__name__} has no handler, so its agents do nothing: expected a method with "
                   f"@conclave.on, or one of {', '.join(_HANDLERS)}")


def _envelope(kind: Any, number: int, body: Any) -> Any:
    unsigned = getattr(body, "_signed", False) and body.signature is None
    return kind(number, native.sign(body) if unsigned else body)


def _is_valid(record: Any, sender: int) -> bool:
    return not getattr(record, "_signed", False) or bool(native.verify(record, sender))


def _verifying(handler: Hook | None) -> Hook:
    def verified(agent: Agent, sender: int, received: Any) -> Any:
        if not native.verify(received, sender):
            return agent.on_invalid(sender, received)
        return handler(agent, sender, received) if handler else None
    return verified


def _sync_ended(agent: Agent, number: int) -> Any:
    return None if agent._own_disk is None else agent._own_disk._finish(number)


def _restarted(agent: Agent) -> Any:
    if agent._own_disk is not None:
        agent._own_disk._resume_after_crash()
    return agent.on_restart()


def _work_ended(agent: Agent, name: int, number: int, completed: bool) -> Any:
    if name == SYNCED:
        return _sync_ended(agent, number)
    key = agent._key_of(name, number)
    return agent.on_work(key[0], completed) if key else None


class _AgentEntry(Entry):
    def __init__(self, cls: type[Agent], default_handler: Hook | None = None) -> None:
        super().__init__(cls)
        self.start, self.restart, self.request = hook(cls, "on_start"), _restarted, hook(cls, "on_request")
        self.timer, self.work = cls._timer_fired, _work_ended
        self.message = self._default = hook(cls, "on_message") or default_handler
        self._own = _registry.handlers_of(cls)
        for kind in _registry.declared:
            if isinstance(kind, _registry.Kind) and kind.signed and (kind.name in self._own or self._default):
                self._own[kind.name] = _verifying(self._own.get(kind.name, self._default))
        self.handlers = self._own | {"python_ask": self._asked, "python_answer": self._answered}

    def _configured(self, options: Mapping[str, object], agent: int | None, peers: range) -> Component:
        instance = super()._configured(options, agent, peers)
        if records := native.recovered():  # the simulator has them only during the first step
            setattr(instance, "_recovered_records", tuple(records))
        return instance

    def _asked(self, agent: Agent, sender: int, ask: Ask) -> Any:
        handler = self._own.get(ask.body._kind, self._default) if ask.body else None
        result = handler(agent, sender, ask.body) if handler else None
        if isinstance(result, types.CoroutineType):
            return _answer_later(agent, sender, ask, result)
        return _answer(agent, sender, ask, result)

    def _answered(self, agent: Agent, sender: int, answer: Answer) -> None:
        if agent._loop and answer.body:
            agent._loop.take_answer(sender, answer.number, answer.body)


def _answer(agent: Agent, asker: int, ask: Ask, result: object) -> None:
    if isinstance(result, Record):
        native.send(asker, _envelope(Answer, ask.number, result))
    elif result is not None:
        raise TypeError(f"{_responder(agent, asker, ask.body)} returned {type(result).__name__} as the answer to ask(): expected "
                        "an instance of a class with @conclave.message")
    elif ask.body and (asker, agent.id, ask.number) in _warnings.waiting_asks:
        _warnings.waiting_asks[asker, agent.id, ask.number] = (
            f"{_responder(agent, asker, ask.body)} returned no answer to `{ask.body._kind}`, so ask() never returned: return a "
            "message from the handler, or give ask() a timeout")


async def _answer_later(agent: Agent, asker: int, ask: Ask, result: Coroutine[Any, Any, object]) -> None:
    _answer(agent, asker, ask, await result)


def _responder(agent: Agent, asker: int, question: Record) -> str:
    """The handler of a question, for error messages."""
    cls = type(agent)
    handler = _registry.handlers_of(cls).get(question._kind, hook(cls, "on_message"))
    if not _is_valid(question, asker):
        handler = hook(cls, "on_invalid")
    return place_of(handler) if handler else f"{cls.__name__}, which has no handler for it,"


class _AsyncEntry(_AgentEntry):
    """Runs each call inside the agent's event loop, and then the loop until it is idle."""

    def __init__(self, cls: type[Agent]) -> None:
        super().__init__(cls, lambda agent, sender, received: agent._loop.put_in_inbox(sender, received))
        from ._event_loop import AgentLoop
        self._new_loop = AgentLoop
        self._has_main = overrides(cls, "main")
        self.start, self.restart, self.request = _in_loop(self._start), _in_loop(self._restart), _in_loop(cls.on_request)
        self.timer, self.work, self.message = _in_loop(self._timer), _in_loop(self._work), _in_loop(self._default or cls.on_message)
        self.handlers = {kind: _in_loop(handler) for kind, handler in self.handlers.items()}
        self.close = lambda agent: agent._loop.shut_down()

    def create(self, options: Any, agent: int | None, peers: range) -> Agent:
        instance: Any = self._configured(options, agent, peers)
        instance._loop = self._new_loop(instance.id)
        instance._loop.step(self.cls.__init__, instance)
        created: Agent = instance
        return created

    def _start(self, agent: Agent) -> Any:
        result = agent.on_start()
        if isinstance(result, types.CoroutineType):
            agent._own_loop().start_handler(result)
        return agent.main() if self._has_main else None

    def _restart(self, agent: Agent) -> Any:
        agent._own_loop().resume_after_crash()
        return _restarted(agent)

    def _timer(self, agent: Agent, name: int, number: int) -> Any:
        return agent._own_loop().fire_timer(number) if name == AWAITED else agent._timer_fired(name, number)

    def _work(self, agent: Agent, name: int, number: int, completed: bool) -> Any:
        return agent._own_loop().end_work(number, completed) if name == AWAITED else _work_ended(agent, name, number, completed)


def _in_loop(function: Hook) -> Hook:
    return lambda agent, *arguments: agent._loop.step(function, agent, *arguments)
