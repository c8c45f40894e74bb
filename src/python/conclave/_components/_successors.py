"""Keeps a checker of invariants from failing only because an agent that it remembers has begun to attack.

Such an agent leaves the checker's dicts. A later failure is overruled only if all further instances of the checker blame that:
- The control, whose dicts keep the agent's last honest state, has not failed.
- The successor, which has never seen the agent, does not fail. Each time at which attacks begin has one.
- The twin, which has the dicts of the first instance, fails alike. Otherwise the instances share their memory, and prove nothing.
"""

import collections
from typing import Any, Iterable, NamedTuple

from .._interpreter._warnings import remark
from .._native import native
from ._component import Hook


class _Failure(NamedTuple):
    violation: Any
    unmet_conditions: int
    error: Exception | None

    def is_like(self, other: "_Failure | None") -> bool:
        return other is not None and (self.unmet_conditions, type(self.error)) == (other.unmet_conditions, type(other.error))


class _Instance:
    """A checker, with the dict of each of its invariants."""

    def __init__(self, checker: Any, hidden: Iterable[int] = ()) -> None:
        self.checker = checker
        self.hidden = frozenset(hidden)
        self.states: dict[Hook, dict[int, Any]] = collections.defaultdict(dict)

    def attempt(self, invariant: Hook, agent: int) -> _Failure | None:
        """Calls the invariant after a change of this agent. A failure does not stay with the checker."""
        if agent in self.hidden:
            return None

        checker, error = self.checker, None
        checker._conclave_unmet = 0
        try:
            invariant(checker, self.states[invariant])
        except Exception as raised:
            error = raised

        violation, checker._conclave_violation = checker._conclave_violation, None
        return None if violation is None and error is None else _Failure(violation, checker._conclave_unmet, error)


class Succession:
    """The first instance of a checker, which holds the verdict, and the further ones."""

    def __init__(self, checker: Any) -> None:
        self._first = _Instance(checker)
        # The order is control, successors, twin. So the twin leaves any shared memory as the first instance would.
        self._further: list[_Instance] = []
        self._has_lost_agent = False
        self._failed_in_control: set[Hook] = set()
        self._overruled: set[Hook] = set()

    def add(self, checker: Any, hidden: Iterable[int]) -> None:
        """Each successor hides more agents than the one before."""
        successor = _Instance(checker, hidden)
        assert all(each.hidden and each.hidden < successor.hidden for each in self._further[-1:])
        self._further.append(successor)

    def add_controls(self, control: Any, twin: Any) -> None:
        """Must be called once, after the last add()."""
        assert self._further and self._further[0].hidden
        self._further = [_Instance(control), *self._further, _Instance(twin)]

    def set_state(self, invariant: Hook, agent: int, state: object) -> None:
        self._first.states[invariant][agent] = state
        for each in self._further:
            if agent not in each.hidden:
                each.states[invariant][agent] = state

    def forget(self, agent: int) -> None:
        losers = [self._first, *self._further]
        if successors := [each for each in self._further if agent in each.hidden]:
            control, *_, twin = self._further
            self._further = [control, *successors, twin]
            self._has_lost_agent |= any(agent in states for states in self._first.states.values())
            losers = [self._first, twin]

        for each in losers:
            for states in each.states.values():
                states.pop(agent, None)

    def call(self, invariants: list[Hook], agent: int) -> None:
        """Calls the invariants whose state of this agent has changed."""
        first = self._first
        for invariant in invariants:
            if not self._has_lost_agent:
                invariant(first.checker, first.states[invariant])
                for each in self._further:
                    each.attempt(invariant, agent)
            elif first.checker._conclave_violation is None and (failure := self._failure_after_loss(invariant, agent)):
                if failure.violation is None and failure.error is not None:
                    raise failure.error
                first.checker._conclave_violation = failure.violation

    def _failure_after_loss(self, invariant: Hook, agent: int) -> _Failure | None:
        """Only the earliest successor counts, because the others lack honest agents."""
        own = self._first.attempt(invariant, agent)
        of_control, of_successor, *_, of_twin = [each.attempt(invariant, agent) for each in self._further]
        if of_control:
            self._failed_in_control.add(invariant)

        # An overruled failure may have spoilt the first instance's memory, so its silence then proves nothing.
        is_doubted = invariant in self._overruled or (self._overruled and of_control and of_successor)
        if not own:
            return (of_control or of_successor) if is_doubted else None

        if of_successor or invariant in self._failed_in_control or not own.is_like(of_twin):
            return of_control or of_successor or own

        if not self._overruled:
            remark("remembered_attacker",
                   f"at {native.true_ns() / 1e9:.4g} s, {type(self._first.checker).__name__} fails only because attackers have "
                   "left its dict, so it must now hold both with their last honest states and without them; declare "
                   '`covers="while_honest"` to count that failure, or `covers="benign_only"` to hide them from the start')
        self._overruled.add(invariant)
        return None
