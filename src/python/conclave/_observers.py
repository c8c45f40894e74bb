"""Checkers and outcomes: components that see the events of a run, and never the state of an agent."""

from typing import Any, Callable, Mapping, NamedTuple

from . import _registry
from ._component import Component, Entry, require_method
from ._native import native
from ._registry import ClassT
from ._traits import Traits

EventPlace = tuple[int, int, int]
SUMMARY_VALUES_MAX = 8


def checker(name: str, *, family: str = "any", byzantine: bool = False,
            traits: Traits | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Checker for use in `checks`. With `byzantine=True` it also sees events of Byzantine agents."""
    return _registry.component("checker", Checker, name, family, traits, byzantine=byzantine)


def outcome(name: str, *, family: str = "any", byzantine: bool = False) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Outcome. Its results appear under `outcome.NAME` in every run that has the family."""
    return _registry.component("outcome", Outcome, name, family, byzantine=byzantine)


class Observer(Component):
    """A method with @on(Kind) is called with the emitting agent and the event."""

    def is_truthful(self, agent: int) -> bool:
        """False for a Byzantine agent."""
        return bool(native.truthful(agent))

    def is_down(self, agent: int) -> bool:
        """True while the agent is crashed or paused, or its host is off."""
        return bool(native.down(agent))


class _Verdict(NamedTuple):
    holds: bool
    detail: str
    judged: int
    events: list[EventPlace]
    kind: str = ""
    values: str = "{}"  # as JSON


class Checker(Observer):
    """A check that handles no event and requires nothing is vacuous, and fails."""
    _conclave_required = 0
    _conclave_violation: _Verdict | None = None

    def conclude(self) -> None:
        """Called at the end of a complete run, for liveness properties."""

    def require(self, condition: object, problem: str, *earlier: EventPlace, kind: str = "",
                values: Mapping[str, float | str] | None = None) -> None:
        """Fails the check unless the condition holds. `earlier` are saved values of `self.event` that reports should show.

        `kind` and `values` describe the failure for programs, and appear in the results.
        """
        self._conclave_required += 1
        if not condition and self._conclave_violation is None:
            current = native.event()
            prefix = f"{self.name_of(current[1])} at {self.now:g} s: " if current else ""
            self._conclave_violation = _Verdict(False, prefix + problem, 0, [current, *earlier] if current else list(earlier),
                                                kind, _values_text(values or {}))

    @property
    def event(self) -> EventPlace:
        """Identifies the event that is being handled."""
        place: EventPlace = native.event()
        return place

    def _conclave_verdict(self, handled: int, interrupted: bool) -> _Verdict:
        if not interrupted:
            self.conclude()
        judged = max(handled, self._conclave_required)
        if self._conclave_violation:
            return self._conclave_violation._replace(judged=judged)
        return _Verdict(True, f"holds in {judged} case{'' if judged == 1 else 's'}", judged, [])

    @classmethod
    def _entry(cls) -> Entry:
        return _ObserverEntry(cls, cls._conclave_verdict)


class Outcome(Observer):
    def results(self) -> Mapping[str, Any]:
        """Values that JSON can hold. Sweeps and `expect` find them as `outcome.NAME.KEY`."""
        raise NotImplementedError

    def _conclave_texts(self) -> tuple[str, str]:
        import json
        results = dict(self.results())
        shown = [f"{key} {value:g}" for key, value in results.items() if isinstance(value, (int, float))]
        return json.dumps(results, allow_nan=False, default=_plain_value), ", ".join(shown[:SUMMARY_VALUES_MAX])

    @classmethod
    def _entry(cls) -> Entry:
        require_method(cls, "results")
        return _ObserverEntry(cls, cls._conclave_texts)


def _values_text(values: Mapping[str, float | str]) -> str:
    import json
    text = json.dumps(dict(values), allow_nan=False, default=_plain_value)
    for name, value in json.loads(text).items():
        if isinstance(value, bool) or not isinstance(value, (int, float, str)):
            raise TypeError(f"the value `{name}` of a verdict is {value!r}, expected a number or a string")
    return text


def _plain_value(value: Any) -> Any:
    if hasattr(value, "tolist"):  # of NumPy
        return value.tolist()
    raise TypeError(f"JSON cannot hold a {type(value).__name__}")


class _ObserverEntry(Entry):
    def __init__(self, cls: type[Observer], conclude: Callable[..., Any]) -> None:
        super().__init__(cls)
        self.handlers, self.conclude = _registry.handlers_of(cls), conclude
