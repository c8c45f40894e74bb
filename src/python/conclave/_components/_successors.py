"""Keeps a checker of invariants from failing only because an agent that it remembers has begun to attack.

Such an agent leaves the checker's dicts. So each time at which attacks begin has a successor: a further instance of the checker
that never sees the agents which attack by then. If the first instance fails after an agent has left, it is retired, and from that
step on the verdict is that of the successor whose dicts have lost nobody.
"""

import collections
from typing import Any, Iterable

from .._interpreter._warnings import remark
from .._native import native
from ._component import Hook


class _Instance:
    """A checker, with the dict of each of its invariants."""

    def __init__(self, checker: Any, hidden: Iterable[int]) -> None:
        self.checker = checker
        self.hidden = frozenset(hidden)
        self.states: dict[Hook, dict[int, Any]] = collections.defaultdict(dict)

    def attempt(self, invariants: list[Hook]) -> Any:
        """Returns the first violation or exception, or None. Neither stays with the checker."""
        failure = None
        for invariant in invariants:
            try:
                invariant(self.checker, self.states[invariant])
            except Exception as error:
                failure = failure or error
            failure = failure or self.checker._conclave_violation
            self.checker._conclave_violation = None
        return failure


class Succession:
    """The first instance of a checker, which holds the verdict, and its successors."""

    def __init__(self, checker: Any) -> None:
        self._first = _Instance(checker, ())
        self._successors: list[_Instance] = []
        self._has_lost_agent = False
        self._is_retired = False

    def add(self, checker: Any, hidden: Iterable[int]) -> None:
        """Each successor hides more agents than the one before."""
        successor = _Instance(checker, hidden)
        assert not self._successors or self._successors[-1].hidden < successor.hidden
        self._successors.append(successor)

    def set_state(self, invariant: Hook, agent: int, state: object) -> None:
        self._first.states[invariant][agent] = state
        for each in self._successors:
            if agent not in each.hidden:
                each.states[invariant][agent] = state

    def forget(self, agent: int) -> None:
        if self._successors and agent in self._successors[-1].hidden:
            self._successors = [each for each in self._successors if agent in each.hidden]
            self._has_lost_agent |= any(agent in states for states in self._first.states.values())

        for each in self._first, *self._successors:
            for states in each.states.values():
                states.pop(agent, None)

    def call(self, invariants: list[Hook], agent: int) -> None:
        """Calls the invariants whose state of this agent has changed."""
        first = self._first
        if self._has_lost_agent and first.checker._conclave_violation is None:
            self._call_after_loss(invariants, agent)
        elif not self._is_retired:
            for invariant in invariants:
                invariant(first.checker, first.states[invariant])
            if self._successors:
                self._call_successors(invariants, agent)

    def _call_successors(self, invariants: list[Hook], agent: int) -> Any:
        """Returns the failure of the earliest successor. Those of the others do not count, because they lack honest agents."""
        failures = [None if agent in each.hidden else each.attempt(invariants) for each in self._successors]
        return failures[0]

    def _call_after_loss(self, invariants: list[Hook], agent: int) -> None:
        checker = self._first.checker
        own_failure = None if self._is_retired else self._first.attempt(invariants)
        failure = self._call_successors(invariants, agent)
        if own_failure is None and not self._is_retired:
            return

        self._is_retired = True
        if isinstance(failure, Exception):
            raise failure
        checker._conclave_violation = failure

        if own_failure is not None and failure is None:
            remark("remembered_attacker",
                   f"at {native.true_ns() / 1e9:.4g} s, {type(checker).__name__} fails only if it remembers agents that have since "
                   'begun to attack, so it continues without that memory; declare `covers="while_honest"` to count such a failure')
