"""Invariants over the attributes of agents. A checker sees copies, so it cannot change a run."""

import collections
import copy
import types
from typing import Any, Callable

from .._declarations._registry import FunctionT
from ._component import Hook, Participant, is_async, reject_generators


def invariant(component: type, *attributes: str) -> Callable[[FunctionT], FunctionT]:
    """Calls a method of a checker after each step that changes one of these attributes of a protocol or layer.

    The method gets a dict from each agent that has started to an object with the attributes. The dict stays up to date, so the
    checker can keep it for conclude().
    """
    if not (isinstance(component, type) and issubclass(component, Participant)
            and attributes and all(isinstance(each, str) for each in attributes)):
        raise TypeError('@invariant takes the class of a protocol and names of its attributes, as in @invariant(Node, "term")')

    def mark(method: FunctionT) -> FunctionT:
        if hasattr(method, "_watches") or is_async(method):
            raise TypeError(f"{method.__name__}() can have only one @invariant, and cannot be `async`")
        reject_generators(object, [method])
        setattr(method, "_watches", (component, attributes))
        return method
    return mark


def invariants_of(cls: type) -> dict[str, tuple[type, tuple[str, ...]]]:
    """What each method watches, by its name. A method that overrides an invariant is one too."""
    return {name: getattr(member, "_watches") for base in reversed(getattr(cls, "__mro__", ()))
            for name, member in vars(base).items() if hasattr(member, "_watches")}


class _Invariant:
    def __init__(self, method: Hook, component: type, attributes: tuple[str, ...]) -> None:
        self.method, self.component, self.attributes = method, component, attributes
        self.copied: dict[int, dict[str, Any]] = {}  # after each agent's latest step
        self.states: dict[int, Any] = {}  # at the checker's time


class WatchedStates:
    """The simulator calls copy_change() after a step, and apply_change() when the checker has reached the time of that step."""

    def __init__(self, checker: object, wrap: Callable[[Hook], Hook]) -> None:
        cls = type(checker)
        self._checker = checker
        self._invariants = [_Invariant(wrap(getattr(cls, name)), *watched) for name, watched in invariants_of(cls).items()]
        self._changes: dict[int, collections.deque[list[tuple[_Invariant, Any]]]] = collections.defaultdict(collections.deque)

    def copy_change(self, participant: Any) -> bool:
        changes, agent = [], getattr(participant, "id", -1)
        for each in self._invariants:
            if isinstance(participant, each.component):
                values = {name: getattr(participant, name) for name in each.attributes}
                if _differ(values, each.copied.get(agent)):
                    each.copied[agent] = copy.deepcopy(values)
                    changes.append((each, types.SimpleNamespace(**each.copied[agent])))
        if changes:
            self._changes[agent].append(changes)
        return bool(changes)

    def apply_change(self, agent: int, visible: bool) -> None:
        changes = self._changes[agent].popleft()
        for each, state in changes:
            if visible:
                each.states[agent] = state
            else:
                each.states.pop(agent, None)
        for each, _ in changes if visible else ():
            each.method(self._checker, each.states)

    def unused(self) -> list[type]:
        """The watched classes of which no agent has taken a step."""
        return [each.component for each in self._invariants if not each.copied]


def _differ(values: object, earlier: object) -> bool:
    try:
        return values != earlier or repr(values) != repr(earlier)  # equality can ignore orders and fields
    except ValueError:  # arrays of NumPy compare by element
        return True
