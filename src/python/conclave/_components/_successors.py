"""Keeps a checker of invariants from failing only because an agent that it remembers has begun to attack.

Such an agent leaves the checker's dicts. A later failure is overruled only if all further instances of the checker blame that:
- The control, whose dicts keep the agent's last honest state, has not failed.
- The successor, which has never seen the agent, does not fail. Each time at which attacks begin has one.
- The twin, which has the dicts of the first instance, fails alike. Otherwise the instances share their memory, and prove nothing.

An invariant may be slow or write a log, so these instances are made only when the first one fails. They then catch up on the
recorded changes.
"""

import collections
import sys
from typing import Any, Iterable, NamedTuple, Protocol, Sequence

from .._interpreter._warnings import remark
from .._native import native
from ._component import Hook

HISTORY_BYTES_MAX = 256 << 20  # Beyond this estimated size of the recorded changes, the further instances are made at once.
STEP_BYTES = 600  # The approximate size of a recorded change without its values.


class _Watcher(Protocol):
    wrapped: Hook

    def state_of(self, values: list[Any]) -> object:
        """Returns the object that the invariant gets for an agent with these values."""


Change = tuple[_Watcher, list[Any] | None, list[Any]]  # An invariant, with the values before and after.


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


class _Step(NamedTuple):
    """The changes of one agent. Without any, the agent leaves the dicts."""
    event: Sequence[int]
    agent: int
    changes: Sequence[Change] = ()
    failures: Sequence[_Failure | None] = ()  # Those of the first instance, for each change after the loss of an agent.


def _show(instances: Sequence[_Instance], agent: int, changes: Sequence[Change]) -> None:
    for watcher, _, values in changes:
        dicts = [each.states[watcher.wrapped] for each in instances if agent not in each.hidden]
        for states in dicts:
            states[agent] = None  # This releases the earlier copy of a log, which can then be used again.

        state = watcher.state_of(values)
        for states in dicts:
            states[agent] = state


def _estimated_bytes(changes: Sequence[Change]) -> int:
    return STEP_BYTES + sum(sys.getsizeof(value) for _, before, after in changes for position, value in enumerate(after)
                            if not before or value is not before[position])


class Succession:
    """The first instance of a checker, which holds the verdict, and the further ones."""

    def __init__(self, checker: Any) -> None:
        self._first = _Instance(checker)
        # The order is control, successors, twin. So the twin leaves any shared memory as the first instance would.
        self._further: list[_Instance] = []
        self._later_attackers: frozenset[int] = frozenset()
        self._forgotten: set[int] = set()
        self._has_lost_agent = False
        self._history: collections.deque[_Step] = collections.deque()  # The steps that the further instances have not seen.
        self._history_bytes = 0
        self._failed_in_control: set[Hook] = set()
        self._overruled: set[Hook] = set()

    def keep_history(self, later_attackers: Iterable[int]) -> None:
        """Must be called before the first change, if attacks that begin during the run can overrule a failure."""
        self._later_attackers = frozenset(later_attackers)

    def add(self, checker: Any, hidden: Iterable[int]) -> None:
        """Each successor hides more agents than the one before."""
        successor = _Instance(checker, hidden)
        assert all(each.hidden and each.hidden < successor.hidden for each in self._further[-1:])
        self._further.append(successor)

    def add_controls(self, control: Any, twin: Any) -> None:
        """Must be called once, after the last add()."""
        assert self._further and self._further[0].hidden
        self._further = [_Instance(control), *self._further, _Instance(twin)]

    def forget(self, agent: int) -> None:
        if agent in self._forgotten:
            return
        self._forgotten.add(agent)

        for states in self._first.states.values():
            self._has_lost_agent |= agent in states and agent in self._later_attackers
            states.pop(agent, None)

        if self._further:
            self._forget_in_further(agent)
        elif self._later_attackers:
            self._history.append(_Step(native.event(), agent))

    def change(self, agent: int, changes: Sequence[Change]) -> bool:
        """Calls the invariants whose state of this agent has changed. Returns True if the further instances are needed now."""
        first = self._first
        if not self._later_attackers:
            for watcher, _, values in changes:
                states = first.states[watcher.wrapped]
                states[agent] = None  # This releases the earlier copy of a log, as in _show().
                states[agent] = watcher.state_of(values)
            for watcher, _, _ in changes:
                watcher.wrapped(first.checker, first.states[watcher.wrapped])
            return False

        _show([first, *self._further], agent, changes)
        failures = self._call_first(agent, changes)
        if first.checker._conclave_violation is not None:
            self._history.clear()
            return False

        step = _Step(native.event(), agent, changes, failures)
        if self._further:
            self._call_further(step)
            return False

        self._history.append(step)
        self._history_bytes += _estimated_bytes(changes)
        return any(failures) or self._history_bytes > HISTORY_BYTES_MAX

    def next_event(self) -> Sequence[int]:
        """The event of the next step that the further instances must see. It is empty once they have caught up."""
        return self._history[0].event if self._history else []

    def replay_step(self) -> None:
        """Must be called with the time and the event of next_event()."""
        step = self._history.popleft()
        if step.changes:
            _show(self._further, step.agent, step.changes)
            self._call_further(step)
        else:
            self._forget_in_further(step.agent)

    def _call_first(self, agent: int, changes: Sequence[Change]) -> list[_Failure | None]:
        """Until an agent is lost, a failure stays with the checker. Afterwards it is returned, because it may be overruled."""
        first = self._first
        if not self._has_lost_agent:
            for watcher, _, _ in changes:
                watcher.wrapped(first.checker, first.states[watcher.wrapped])
            return []

        if first.checker._conclave_violation is not None:
            return []
        return [first.attempt(watcher.wrapped, agent) for watcher, _, _ in changes]

    def _call_further(self, step: _Step) -> None:
        for position, (watcher, _, _) in enumerate(step.changes):
            if not step.failures:
                for each in self._further:
                    each.attempt(watcher.wrapped, step.agent)
            elif failure := self._failure_after_loss(watcher.wrapped, step.agent, step.failures[position]):
                if failure.violation is None and failure.error is not None:
                    raise failure.error
                self._first.checker._conclave_violation = failure.violation
                return

    def _forget_in_further(self, agent: int) -> None:
        losers = self._further
        if successors := [each for each in self._further if agent in each.hidden]:
            control, *_, twin = self._further
            self._further = [control, *successors, twin]
            losers = [twin]

        for each in losers:
            for states in each.states.values():
                states.pop(agent, None)

    def _failure_after_loss(self, invariant: Hook, agent: int, own: _Failure | None) -> _Failure | None:
        """Only the earliest successor counts, because the others lack honest agents."""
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
