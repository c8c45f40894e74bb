"""Checkers and outcomes: components that see the events of a run, and at most copies of the state of agents."""

import functools
import types
from typing import Any, Callable, Literal, Mapping, NamedTuple

from .._declarations import _registry
from .._declarations._registry import ClassT
from .._declarations._traits import Traits
from .._interpreter._source_facts import always_fails, facts, has_assertion, is_of_package
from .._interpreter._warnings import remark
from .._native import native
from . import _reached
from ._component import Component, Entry, Hook, place_of, require_method
from ._invariants import WatchedStates, invariants_of

EventPlace = tuple[int, int, int]
SUMMARY_VALUES_MAX = 8
_LAZY = (types.GeneratorType, types.CoroutineType, map, filter)
_LOOKUPS = {"getattr", "vars", "dir", "__dict__", "getmembers", "methodcaller"}
_FUNCTIONS = (types.FunctionType, types.MethodType, types.BuiltinMethodType)


def _has_only_invariants(cls: type) -> bool:
    return getattr(cls, "conclude", None) is Checker.conclude and bool(invariants_of(cls)) and not _registry.handlers_of(cls)


def checker(name: str, *, family: str = "any", byzantine: bool = False,
            traits: Traits | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Checker for use in `checks`. With `byzantine=True` it also sees events of Byzantine agents.

    If a scenario's `checks` lists none of your checkers, all that need no options run as promised checks, unless it states
    `promised_checks` or `checks: []`. A checker that your protocol `promises` follows that promise's condition.
    """
    declare = functools.partial(_registry.component, "checker", Checker, name, family, byzantine=byzantine)
    declare(traits)  # rejects wrong arguments, also if the decorator has no parentheses

    def declare_with_invariants(cls: ClassT) -> ClassT:
        has_successors = _has_only_invariants(cls) and not byzantine and not (traits and traits.covers)
        declare(traits, invariants=bool(invariants_of(cls)), successors=has_successors)(cls)
        return cls
    return declare_with_invariants


def outcome(name: str, *, family: str = "any", byzantine: bool = False,
            traits: Traits | None = None,
            figures: Mapping[str, Literal["lower", "higher"]] | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Outcome. Its results appear under `outcome.NAME` in every run that has the family.

    `figures` names the results that runs, tests, sweeps and reports compare, each with the direction that is better.
    """
    declare = functools.partial(_registry.component, "outcome", Outcome, name, family, byzantine=byzantine)
    declare(traits)  # rejects wrong arguments, also if the decorator has no parentheses
    main = {} if figures is None else figures
    if not isinstance(main, Mapping) or not all(key and isinstance(key, str) and main[key] in ("lower", "higher") for key in main):
        raise ValueError(f'figures={figures!r}: expected "lower" or "higher" for each key, as in {{"stale_reads": "lower"}}')

    def declare_with_figures(cls: ClassT) -> ClassT:
        declare(traits)(cls)
        setattr(cls, "_conclave_figures", dict(main))
        return cls
    return declare_with_figures


class Observer(Component):
    """A method with @on(Kind) is called with the emitting agent and the event.

    A Byzantine agent may report anything, so checkers and outcomes see only the events of honest agents, unless their decorator has
    `byzantine=True`. Lossy agents and later attackers count as honest (docs/reference/fault-rules.md).
    """

    def is_truthful(self, agent: int) -> bool:
        """False for a Byzantine agent."""
        return bool(native.truthful(agent))

    def is_cooperative(self, agent: int) -> bool:
        """False for a Byzantine agent, and for one whose own omissions excuse it from liveness properties."""
        return bool(native.cooperative(agent))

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
    holds_without_cases: bool = False


class Checker(Observer):
    """A check that handles no event and requires nothing is untested.

    The exception is a checker of forbidden events, whose handlers all call `self.require(False, ...)`, `assert False` or raise.
    """
    _conclave_required = 0
    _conclave_unmet = 0
    _conclave_returned_false: Hook | None = None
    _conclave_violation: _Verdict | None = None

    @functools.cached_property
    def _conclave_states(self) -> WatchedStates:
        return WatchedStates(self, _noting_false)

    def conclude(self) -> None:
        """Called at the end of a complete run, for liveness properties."""

    def require(self, condition: object, problem: str, *earlier: EventPlace, kind: str = "",
                values: Mapping[str, float | str] | None = None) -> None:
        """Fails the check unless the condition holds. `earlier` are saved values of `self.event` that reports should show.

        `kind` and `values` describe the failure for programs, and appear in the results.
        """
        self._conclave_required += 1
        if condition is not True:
            _check_condition(condition, problem)
        if condition:
            return

        self._conclave_unmet += 1
        if self._conclave_violation is None:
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
            _noting_false(type(self).conclude)(self)

        _report_ignored_code(self, handled)
        for each in self._conclave_states.invariants:
            _reached.invariant_calls[_reached.name_of(each.method)] += each.calls

        judged = max(handled, self._conclave_required)
        if self._conclave_violation:
            return self._conclave_violation._replace(judged=judged)
        if not judged and _only_forbids(type(self)):
            return _Verdict(True, "no forbidden event occurred", 0, [], holds_without_cases=True)
        return _Verdict(True, f"holds in {judged} case{'' if judged == 1 else 's'}", judged, [])

    @classmethod
    def _entry(cls) -> Entry:
        _registry.reject_lost_handlers(cls)
        entry = _ObserverEntry(cls, cls._conclave_verdict)
        entry.handlers = {kind: _noting_false(handler) for kind, handler in entry.handlers.items()}
        return entry


def _only_forbids(cls: type) -> bool:
    """True if a checker handles events, each of them would fail it, and it watches nothing else."""
    handlers = _registry.handlers_of(cls).values()
    return bool(handlers) and not invariants_of(cls) and all(map(always_fails, handlers))


def _check_condition(condition: object, problem: object) -> None:
    if isinstance(condition, _LAZY):
        raise TypeError(f"the condition of require() is a {type(condition).__name__}, which is always true: use all() or any()")
    if isinstance(condition, _FUNCTIONS):
        raise TypeError(f"the condition of require() is the function {condition.__name__}, which is always true: call it")
    if isinstance(condition, str) and not isinstance(problem, str):
        raise TypeError("require() takes the condition first, and then the text")


def _noting_false(method: Hook) -> Hook:
    def call(instance: Checker, *arguments: object) -> None:
        result = method(instance, *arguments)
        if result is not None and type(result).__name__ in ("bool", "bool_") and not result:  # NumPy has its own type of Booleans
            instance._conclave_returned_false = method
    return call


def _report_ignored_code(instance: Checker, handled: int) -> None:
    """Reports the parts of a checker that cannot have affected its verdict."""
    cls = type(instance)
    if (method := instance._conclave_returned_false) and not instance._conclave_violation:
        raise TypeError(f"{place_of(method)} returned False, which fails no check: call self.require(condition, text)")

    if not handled and instance._conclave_required:
        remark("ignored_check", f"the checker {cls.__name__} handled no event: @on needs a kind that an agent passes to emit()")

    methods = [member for base in cls.__mro__ for member in vars(base).values() if isinstance(member, types.FunctionType)]
    used = {name for each in methods for name in _names_in(each.__code__)} | {"__init__"}
    used |= {each.__name__ for each in methods if hasattr(each, "_handles")} | set(invariants_of(cls))
    for unused in instance._conclave_states.unused():
        remark("ignored_check", f"an invariant of {cls.__name__} watches {unused.__name__}, which no agent runs")

    # Code can also reach a method through getattr(), a table or another object, so only a name that occurs nowhere is certain.
    own = [each for each in methods if not is_of_package(each)]
    has_lookup = any(_names_in(each.__code__) & _LOOKUPS for each in own)
    for each in own:
        if each.__name__ in used or not ("require" in each.__code__.co_names or has_assertion(each.__code__)):
            continue
        checks = "calls require()" if "require" in each.__code__.co_names else "has an `assert`"
        text = f"{place_of(each)} {checks}, but it has no @on, is not named conclude(), and no other method calls it"
        if handled and not has_lookup and each.__name__ not in facts().words and not each.__name__.startswith("__"):
            raise TypeError(text)
        remark("ignored_check", text)


def _names_in(code: types.CodeType) -> set[str]:
    return set(code.co_names).union(*(_names_in(each) for each in code.co_consts if isinstance(each, types.CodeType)))


class Outcome(Observer):
    """Computes results of your own from the events of a run.

    A method with `@conclave.on(Event)` gets the agent and each such event. Conclave calls results() when the run has ended.
    """

    def results(self) -> Mapping[str, Any]:
        """Values that JSON can hold. Sweeps and `expect` find them as `outcome.NAME.KEY`."""
        raise NotImplementedError

    def _conclave_texts(self) -> tuple[str, str]:
        import json
        results = dict(self.results())
        shown = [f"{key} {value:g}" for key, value in results.items()
                 if isinstance(value, (int, float)) and key not in getattr(self, "_conclave_figures", ())]
        return json.dumps(results, allow_nan=False, default=_plain_value), ", ".join(shown[:SUMMARY_VALUES_MAX])

    @classmethod
    def _entry(cls) -> Entry:
        require_method(cls, "results")
        if invariants_of(cls):
            raise TypeError("only a checker can have an @invariant")
        return _ObserverEntry(cls, cls._conclave_texts)


def _values_text(values: Mapping[str, float | str]) -> str:
    import json
    text = json.dumps(dict(values), allow_nan=False, default=_plain_value)
    for name, value in json.loads(text).items():
        if isinstance(value, bool) or not isinstance(value, (int, float, str)):
            raise TypeError(f"the value `{name}` of a verdict is {value!r}, expected a number or a string")
    return text


def _plain_value(value: Any) -> Any:
    if hasattr(value, "tolist"):  # a NumPy array or scalar
        return value.tolist()
    raise TypeError(f"JSON cannot hold a {type(value).__name__}")


class _ObserverEntry(Entry):
    def __init__(self, cls: type[Observer], conclude: Callable[..., Any]) -> None:
        super().__init__(cls)
        self.handlers, self.conclude = _registry.handlers_of(cls), conclude
        self.figures = [list(each) for each in getattr(cls, "_conclave_figures", {}).items()]
