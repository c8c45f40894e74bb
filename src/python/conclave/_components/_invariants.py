"""Invariants over the attributes of agents. A checker sees copies, so it cannot change a run.

The watched containers are compared after each step, and those that have changed are copied. Containers that record their own
changes would make the cost independent of their length, but would replace the user's objects.
"""

import collections
import contextlib
import operator
import types
from typing import Any, Callable, Mapping

from .._declarations._registry import FunctionT, cached_for_package
from .._interpreter._warnings import note, remark
from .._native import native
from ._component import Hook, Participant, is_async, place_of, reject_generators, spend_watchers
from ._logs import LogVersion, resolved
from ._snapshots import Snapshots
from ._state_values import change_text, short_text
from ._successors import Succession

CHANGES_SHOWN = 3  # the number of changes before a violation that its note shows
Selectors = Mapping[str, Callable[[Any], Any]]


def invariant(component: type, /, *attributes: str, **selectors: Callable[[Any], Any]) -> Callable[[FunctionT], FunctionT]:
    """Calls a method of a checker after each step that changes one of these attributes of a protocol or layer.

    A name can have dots, as in "core.term". A keyword names a function that selects a value from the agent. The attributes must
    exist after the agent's first step.

    The method gets a dict from the id of each honest agent that has started to a copy of its attributes, all from the same instant.
    The dict stays up to date, so the checker can keep it for conclude(). An agent that is down keeps its last state there, and
    `self.is_down(id)` recognises it.

    So that the checker cannot change the run, references to the agent, its locks and its tasks are replaced by `<omitted>`. To save
    time, successive copies share all parts that have not changed, so the checker should only read them. In an array or a class with
    `__slots__`, a change must show in `==` or `repr()`.

    A container that only grows by immutable entries is not copied, but is compared after each step. Other values are copied at each
    change, so select only the part that you need.

    An agent leaves the dict when it becomes Byzantine. If a checker that consists of invariants then fails, further instances of it
    test the cause: one keeps the agent's last honest state, and one has never seen the agent. So keep the checker's memory in
    `self`. These instances start after such a failure, or once the recorded changes exceed about 256 MiB. The failure is overruled
    only if both hold, and that invariant must then keep holding in both. A checker that declares `covers` has one instance and is
    never overruled. An attacker that is chosen during the run leaves all instances.
    """
    if not (isinstance(component, type) and issubclass(component, Participant) and (attributes or selectors)
            and all(isinstance(each, str) for each in attributes) and all(map(callable, selectors.values()))):
        raise TypeError('@invariant takes the class of a protocol and names of its attributes, as in @invariant(Node, "term")')

    watched: dict[str, Callable[[Any], Any]] = {name: operator.attrgetter(name) for name in attributes}
    watched.update(selectors)
    if within := next((name for name in watched for outer in watched if name.startswith(f"{outer}.")), None):
        raise TypeError(f"`{within}` is part of another attribute of this @invariant: remove one of them")

    def mark(method: FunctionT) -> FunctionT:
        if hasattr(method, "_watches") or is_async(method):
            raise TypeError(f"{method.__name__}() can have only one @invariant, and cannot be `async`")
        reject_generators(object, [method])
        setattr(method, "_watches", (component, watched))
        return method
    return mark


@cached_for_package
def _own_invariants(base: type) -> dict[str, tuple[type, Selectors]]:
    return {name: getattr(member, "_watches") for name, member in vars(base).items() if hasattr(member, "_watches")}


def invariants_of(cls: type) -> dict[str, tuple[type, Selectors]]:
    """Maps each invariant's name to its class and selectors. A method that overrides an invariant is one too."""
    return {name: watched for base in reversed(getattr(cls, "__mro__", ())) for name, watched in _own_invariants(base).items()}


class _Watch:
    """One agent, as one invariant sees it after that agent's latest step."""

    def __init__(self) -> None:
        self.snapshots = Snapshots()
        self.values: list[Any] | None = None
        self.while_spending: list[list[Any]] = []  # within the current step


class _Invariant:
    def __init__(self, method: Hook, wrapped: Hook, component: Any, selectors: Selectors) -> None:
        self.method, self.wrapped, self.component = method, wrapped, component
        self.names, self.selectors = list(selectors), list(selectors.values())
        self.is_flat = not any("." in name for name in selectors)
        self.watches: dict[int, _Watch] = collections.defaultdict(_Watch)
        self.calls = 0

    def take(self, participant: Any, watch: _Watch) -> list[Any]:
        return watch.snapshots.take([select(participant) for select in self.selectors], participant)

    def state_of(self, values: list[Any]) -> types.SimpleNamespace:
        state = types.SimpleNamespace()
        if self.is_flat:
            state.__dict__.update(zip(self.names, map(resolved, values)))
            return state

        for name, value in zip(self.names, values):
            *outer, last = name.split(".")
            holder = state
            for part in outer:
                holder = vars(holder).setdefault(part, types.SimpleNamespace())
            setattr(holder, last, resolved(value))
        return state

    def report_unseen(self, watch: _Watch, values: list[Any]) -> None:
        """A step is instantaneous, so a value that it holds only during spend() exists at no time."""
        for during in watch.while_spending:
            for name, before, held, after in zip(self.names, watch.values or values, during, values):
                if _differs(held, after) and _differs(held, before):
                    report = remark if _differs(before, after) else note
                    report(
                        "unseen_state", f"{place_of(self.method)} never sees the value that `{name}` has during spend(), because "
                        "an invariant sees only the ends of steps: wait with a timer or with asyncio.sleep() instead")
        watch.while_spending.clear()


_Change = tuple[_Invariant, list[Any] | None, list[Any]]  # with the values before and after


class WatchedStates:
    """The simulator calls copy_change() after a step, and apply_change() when the checker has reached the time of that step."""

    def __init__(self, checker: Any, wrap: Callable[[Hook], Hook]) -> None:
        cls = type(checker)
        self._checker = checker
        self.succession = Succession(checker)  # It holds the states at the checker's time.
        self.invariants = [_Invariant(getattr(cls, name), wrap(getattr(cls, name)), *watched)
                           for name, watched in invariants_of(cls).items()]
        self._changes: dict[int, collections.deque[list[_Change]]] = collections.defaultdict(collections.deque)
        self._latest: collections.deque[tuple[int, int, list[_Change]]] = collections.deque(maxlen=CHANGES_SHOWN)
        if self.invariants:
            spend_watchers.append(self._note_spending)

    def copy_change(self, participant: Any) -> bool:
        changes = []
        for each in self.invariants:
            if isinstance(participant, each.component):
                watch = each.watches[participant.id]
                values = each.take(participant, watch)
                if watch.while_spending:
                    each.report_unseen(watch, values)
                if values is not watch.values and (watch.values is None or any(map(_differs, values, watch.values))):
                    changes.append((each, watch.values, values))
                watch.values = values

        if changes:
            self._changes[participant.id].append(changes)
        return bool(changes)

    def apply_change(self, agent: int, visible: bool) -> bool:
        """Returns True if the simulator must now make the further instances of the checker."""
        changes = self._changes[agent].popleft()
        if not visible:
            self.succession.forget(agent)
            return False

        for each, _, _ in changes:
            each.watches[agent].snapshots.restore()
            each.calls += 1

        if self._checker._conclave_violation is None:
            self._latest.append((agent, native.true_ns(), changes))
        return self.succession.change(agent, changes)

    def forget(self, agent: int) -> None:
        """The agent has become Byzantine, so its last state says nothing about what it does."""
        self.succession.forget(agent)

    def unused(self) -> list[type]:
        """The watched classes of which no agent has taken a step."""
        return [each.component for each in self.invariants if not each.watches]

    def last_changes(self) -> list[str]:
        """A sentence for each of the last steps that changed an attribute, up to the violation."""
        sentences = []
        for agent, time_ns, changes in self._latest:
            is_initial = not changes[0][1]
            if is_initial and changes is not self._latest[-1][2]:  # an initial state explains little
                continue

            parts = {f"`{name}` {change_text(old, new)}" if before else f"`{name}` to {short_text(new)}": None
                     for each, before, after in changes
                     for name, old, new in zip(each.names, map(resolved, before or after), map(resolved, after))
                     if not before or _differs(new, old)}
            verb = "sets" if is_initial else "changes"
            if parts:
                sentences.append(f"At {time_ns / 1e9:.4g} s, {native.name(agent)} {verb} {', and '.join(parts)}.")
        return sentences

    def _note_spending(self, participant: Any) -> None:
        for each in self.invariants:
            if isinstance(participant, each.component):
                watch = each.watches[participant.id]
                with contextlib.suppress(Exception):  # the state need not be complete in the middle of a step
                    watch.while_spending.append(each.take(participant, watch))


def _differs(value: object, earlier: object) -> bool:
    if value is earlier:
        return False
    if isinstance(value, LogVersion) and isinstance(earlier, LogVersion):
        if value.length != earlier.length:
            return True
        if value.log is earlier.log:
            first, last = (value, earlier) if value.end < earlier.end else (earlier, value)
            return any(_differs(*pair) for pair in last.overwritten_since(first))
    value, earlier = resolved(value), resolved(earlier)
    try:
        return bool(value != earlier or repr(value) != repr(earlier))  # equality can ignore orders and fields
    except ValueError:  # arrays of NumPy compare by element
        return True
