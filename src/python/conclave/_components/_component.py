"""The base classes of components, and the form in which the simulator calls them."""

import functools
import importlib
from typing import TYPE_CHECKING, Any, Callable, Hashable, Iterable, Mapping, TypeVar

from .._interpreter._warnings import note
from .._native import PACKAGE, native
from .._net._addresses import address_of, agent_at
from ._movement import Mobile

if TYPE_CHECKING:
    import random

T = TypeVar("T")
Hook = Callable[..., Any]

# The name in a timer's or a computation's key tells what its number means.
NUMBERED, NAMED, AWAITED, SYNCED = range(4)

# Functions of the current execution, each of which is called with the protocol or layer that calls spend().
spend_watchers: list[Callable[[Any], None]] = []


class NoOverlay(ValueError, AttributeError):
    """Libraries that list the members of an object skip those that raise AttributeError."""


class Entry:
    """The functions by which the simulator calls the instances of one class. A call is skipped if its function is None."""
    close = start = restart = message = timer = request = work = send = None  # type: Hook | None
    stream_kinds: tuple[str, ...] = ()  # for a behaviour, the kinds of whole HTTP messages that `intercept` takes
    intercept: Hook | None = None
    host_sockets: Any = None  # for an agent with an event loop, the module that does the host's part in its streams

    def __init__(self, cls: "type[Component]") -> None:
        self.cls = cls
        self.handlers: dict[str, Hook] = {}
        self.check_options = self._check_options if overrides(cls, "check_options") else None

    def create(self, options: Mapping[str, object], agent: int | None, peers: range) -> "Component":
        instance = self._configured(options, agent, peers)
        self.cls.__init__(instance)
        return instance

    def _configured(self, options: Mapping[str, object], agent: int | None, peers: range) -> "Component":
        instance = object.__new__(self.cls)
        if agent is not None:
            setattr(instance, "id", agent)
            setattr(instance, "peers", peers)
        for name, value in options.items():
            setattr(instance, name, value)
        return instance

    def _check_options(self, options: Mapping[str, object], agent: int | None, peers: range) -> str | None:
        try:
            self._configured(options, agent, peers).check_options()
        except ValueError as error:
            return str(error).encode(errors="backslashreplace").decode()
        return None


@functools.cache
def _random_stream() -> "random.Random":
    importlib.import_module("random")  # first, because importing it is what imports and applies the patch
    from .._stdlib._randomness import stream
    return stream


def overrides(cls: type, name: str) -> bool:
    """True if the method is not one of the defaults in this package."""
    return not getattr(cls, name).__module__.startswith(f"{PACKAGE}.")


def hook(cls: type, name: str) -> Hook | None:
    return getattr(cls, name) if overrides(cls, name) else None


def entry_of(cls: type) -> Entry:
    """Calls this package's `_entry()`, even if the user's class has a member of that name."""
    base = next(each for each in cls.__mro__ if each.__module__.startswith(f"{PACKAGE}.") and "_entry" in vars(each))
    entry: Entry = vars(base)["_entry"].__func__(cls)
    return entry


def require_method(cls: type, name: str) -> Hook:
    found = hook(cls, name)
    if found is None:
        raise TypeError(f"{cls.__name__} must define {name}()")
    return found


def is_async(function: object) -> bool:
    is_coroutine = 0x80  # inspect.CO_COROUTINE; that module is slow to import
    return any(getattr(getattr(each, "__code__", None), "co_flags", 0) & is_coroutine
               for each in (function, getattr(function, "__wrapped__", None)))


@functools.cache
def _hook_names(base: type) -> list[str]:
    """Takes a class of this package."""
    return [name for name in vars(base) if name.startswith("on_") or name in ("main", "conclude")]


def reject_generators(cls: type, handlers: Iterable[Hook]) -> None:
    """Calling a function with `yield` executes none of its code."""
    is_generator = 0x20 | 0x200  # inspect.CO_GENERATOR and CO_ASYNC_GENERATOR
    hooks = [getattr(cls, name) for base in cls.__mro__ if base.__module__.startswith(f"{PACKAGE}.") for name in _hook_names(base)]
    for function in (*hooks, *handlers):
        if getattr(getattr(function, "__code__", None), "co_flags", 0) & is_generator:
            raise TypeError(f"{function.__name__}() has a `yield`, so its code would never run: a protocol waits with `await`")


def place_of(function: Hook) -> str:
    """`file:line: Class.method()`."""
    code = getattr(getattr(function, "__wrapped__", function), "__code__", None)
    return f"{code.co_filename}:{code.co_firstlineno}: {function.__qualname__}()" if code else repr(function)


def coroutine_methods(cls: type) -> list[str]:
    return [name for base in cls.__mro__ if not base.__module__.startswith(f"{PACKAGE}.")
            for name, member in vars(base).items() if is_async(member)]


class Component:
    """Options are attributes by the time `__init__` is called, which takes no arguments.

    Private members of its instances begin with `_conclave_`, so that a subclass can use any other name.

    Each component has its own values of `contextvars`.
    """

    @classmethod
    def _entry(cls) -> Entry:
        raise NotImplementedError

    def check_options(self) -> None:
        """Override it to reject a combination of options with ValueError. It is called when the scenario is loaded."""

    @property
    def now(self) -> float:
        """The simulated time in seconds. For a protocol or a layer it is the agent's monotonic clock."""
        return float(native.now())

    def true_time(self) -> float:
        """The simulated time in seconds, without the errors of the agent's clock. It is for events, not for decisions."""
        return int(native.true_ns()) / 1e9

    @property
    def random(self) -> "random.Random":
        """This component's random stream. The functions of the module `random` use the same one."""
        return _random_stream()

    def group(self, name: str) -> range:
        """The ids of the agents in a group of the scenario."""
        agents: range = native.group(name)
        return agents

    def neighbours_of(self, agent: int) -> tuple[int, ...]:
        """An agent's neighbours in the `overlay` of its group, in ascending order."""
        return tuple(native.neighbours(agent))

    def name_of(self, agent: int) -> str:
        """An agent's name, such as `replica[3]`."""
        return str(native.name(agent))

    def address_of(self, agent: int) -> str:
        """An agent's IPv4 address, for asyncio's streams and datagram endpoints."""
        native.name(agent)  # raises an error if there is no such agent
        return address_of(agent)

    def agent_at(self, host: str) -> int | None:
        """The agent that has this address or name, or None.

        Sockets take the same names. You can name a host by its agent (`server[0]`), by its host name (`server-0`), by an address
        from 10.0.0.1 on, or as `localhost`. A group's name stands for the member with the caller's rank, modulo the group's size,
        so with two servers `client[3]` reaches `server[1]` as `server`.
        """
        return agent_at(host)

    @functools.cached_property
    def seed(self) -> int:
        """The seed of the run. It is the same for all agents."""
        return int(native.run_seed())


class Participant(Component, Mobile):
    """The operations that protocols, layers and behaviours can use during a step."""
    id: int
    peers: range  # the agent's group, itself included
    _conclave_keys: "_Keys | None" = None

    if TYPE_CHECKING:
        def send(self, receiver: int, message: object, /) -> None:
            """Sends a message to one agent, which may be this one."""

        def broadcast(self, message: object, /) -> None:
            """Sends a message to all other peers."""

        def multicast(self, receivers: Iterable[int], message: object, /) -> None:
            """Sends a message to each of these agents. Under a total order, this one gets its copy at its place in that order."""

        def emit(self, event: object, /) -> None:
            """Records an event for checkers, outcomes and the trace."""

        def sign(self, message: T, /) -> T:
            """A copy with this agent's signature."""

        def verify(self, message: object, signer: int, /) -> bool:
            """True if that agent has signed exactly this message."""
    else:
        send, broadcast, multicast = staticmethod(native.send), staticmethod(native.broadcast), staticmethod(native.multicast)
        emit, sign, verify = map(staticmethod, (native.emit, native.sign, native.verify))

    def spend(self, seconds: float, /) -> None:
        """Makes this step take longer, which delays its effects."""
        native.spend(seconds)
        for watcher in spend_watchers:
            watcher(self)

    @functools.cached_property
    def neighbours(self) -> tuple[int, ...]:
        """This agent's neighbours in the `overlay` of its group, in ascending order."""
        try:
            return tuple(native.neighbours(self.id))
        except ValueError as error:
            raise NoOverlay(*error.args) from None

    def on_start(self) -> Any:
        """Called once, before any other input."""

    def on_restart(self) -> Any:
        """Called after a crash in which the agent kept its state. Its timers are gone."""

    def on_timer(self, key: Any) -> Any:
        """Called when a timer of set_timer() expires."""
        if not overrides(type(self), "on_timer"):
            note("unhandled_timer", f"a timer of {type(self).__name__} expired, but the class has no on_timer()")

    def set_timer(self, key: Hashable, seconds: float) -> None:
        """Starts a timer, which replaces a pending one with the same key."""
        if type(key) is int and 0 <= key < 2**64:  # the common case, without a further call
            native.set_timer(NUMBERED, key, seconds)
        else:
            native.set_named_timer(*self._conclave_number_of(key, "timer"), seconds, key)

    def cancel_timer(self, key: Hashable) -> None:
        """Stops the pending timer with this key, if there is one."""
        name, number = self._conclave_number_of(key, "timer")
        native.cancel_timer(name, number)
        self._conclave_key_of(name, number)

    def end_run(self) -> None:
        """Ends the run before `stop_at`, with a note and the event `run_end_requested`. Checkers then conclude as at `stop_at`.

        All agents first continue for the platform's smallest latency, and for 10 ms at most. That delay lets both executors give
        the same result.
        """
        native.end_run()

    def _conclave_number_of(self, key: Hashable, use: str) -> tuple[int, int]:
        if type(key) is int and 0 <= key < 2**64:
            return NUMBERED, key
        if self._conclave_keys is None:
            self._conclave_keys = _Keys()
        return NAMED, self._conclave_keys.number_of((use, key))

    def _conclave_key_of(self, name: int, number: int) -> tuple[Hashable, ...]:
        """The key, which is forgotten now; nothing if an earlier incarnation of the agent has used the number."""
        if name == NUMBERED:
            return (number,)
        return self._conclave_keys.take(number)[1:] if self._conclave_keys else ()

    def _conclave_timer_fired(self, name: int, number: int) -> Any:
        key = self._conclave_key_of(name, number)
        return self.on_timer(*key) if key else None


class _Keys:
    """Numbers for keys that are not numbers themselves."""

    def __init__(self) -> None:
        self.numbers: dict[tuple[Hashable, ...], int] = {}
        self.keys: dict[int, tuple[Hashable, ...]] = {}
        self.last = 0

    def number_of(self, key: tuple[Hashable, ...]) -> int:
        if key not in self.numbers:
            self.numbers[key] = self.last = next_number(self.last)
            self.keys[self.last] = key
        return self.numbers[key]

    def take(self, number: int) -> tuple[Hashable, ...]:
        key = self.keys.pop(number, ())
        if self.numbers.get(key) == number:  # the key of cancelled work may be in use again
            del self.numbers[key]
        return key


def next_number(last: int) -> int:
    """Follows the clock, so that an agent that restarts without its state does not use a number again."""
    now_ns: int = native.true_ns()
    return now_ns if now_ns > last else last + 1
