"""Counts the calls of handlers and invariants, and reports the code that never ran and the messages that no code took.

A warning fails the run. So a mistake is a warning only if the source shows that the code can never work. Otherwise it
could be meant, and is a note.
"""

import collections
from typing import Any, Iterator, NamedTuple

from .._declarations import _registry
from .._declarations._registry import Component
from .._interpreter import _source_facts
from .._interpreter._imports import finder
from .._interpreter._source_facts import is_of_package
from .._interpreter._warnings import note, remark
from .._native import native
from . import _counters
from ._component import Hook, hook, place_of
from ._invariants import invariants_of

NAMES_MAX = 8  # in the note of a run
_HOOKS = ("on_request", "on_timer", "on_work", "on_restart")
_NEED_FAULTS = ("on_restart()", "on_invalid()")  # only a search should reach them

# The counts of the current execution.
invalid_messages: collections.Counter[tuple[type, str]] = collections.Counter()  # by protocol and kind
invariant_calls: collections.Counter[str] = collections.Counter()


class Reached(NamedTuple):
    name: str
    calls: int
    is_counter: bool = False


class _Used(NamedTuple):
    component: Component
    inputs: collections.Counter[str]  # by kind, or by hook as in `on_timer()`
    handlers: dict[str, Hook]  # by kind


def begin_execution(counters: tuple[str, ...]) -> None:
    native.forget_inputs()
    invalid_messages.clear()
    invariant_calls.clear()
    _counters.counts.clear()
    _counters.counts.update(dict.fromkeys(counters, 0))


def name_of(method: Hook) -> str:
    return f"{getattr(method, '__qualname__', type(method).__name__)}()"


def _used_components() -> list[_Used]:
    """The user's own protocols, layers and checkers, in the order of their declaration."""
    inputs: dict[tuple[str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    for kind, name, given, count in native.input_counts():
        inputs[kind, name][given] += count
    return [_Used(each, inputs[each.kind, each.name], _registry.handlers_of(each.python_class))
            for each in _registry.declared if isinstance(each, Component)
            and each.kind != "outcome" and (each.kind, each.name) in inputs and not is_of_package(each.python_class)]


def _other_kinds(used: _Used) -> dict[str, int]:
    """The messages for which the class has no @on."""
    return {kind: count for kind, count in used.inputs.items() if not kind.endswith(")") and kind not in used.handlers}


def _calls(used: _Used) -> Iterator[tuple[Hook | None, int]]:
    cls = used.component.python_class
    for kind, handler in used.handlers.items():
        yield handler, used.inputs[kind] - invalid_messages[cls, kind]
    for name in _HOOKS:
        yield hook(cls, name) if hasattr(cls, name) else None, used.inputs[f"{name}()"]
    if used.component.kind == "protocol":
        others = _other_kinds(used)
        yield hook(cls, "on_message"), sum(count - invalid_messages[cls, kind] for kind, count in others.items()
                                           if kind not in ("python_ask", "python_answer"))
        yield hook(cls, "on_invalid"), sum(count for (each, _), count in invalid_messages.items() if each is cls)


def reached_code() -> list[Reached]:
    return _reached_in(_used_components())


def _reached_in(components: list[_Used]) -> list[Reached]:
    calls = collections.Counter(invariant_calls)
    for used in components:
        for method, count in _calls(used):
            if method and not is_of_package(method):
                calls[name_of(method)] += count
    return [*(Reached(*each) for each in calls.items()), *(Reached(*each, True) for each in _counters.counts.items())]


def report() -> None:
    components = _used_components()
    kinds = {each.name: each.python_class for each in _registry.declared
             if isinstance(each, _registry.Kind) and not is_of_package(each.python_class)}
    delivered = {kind for used in components if used.component.kind == "protocol" for kind in used.inputs}

    for used in components:
        if used.component.kind == "checker":
            _report_messages_as_events(used, {kind: cls for kind, cls in kinds.items() if kind in delivered})
        else:
            _report_misplaced_invariants(used.component.python_class)
        if used.component.kind == "protocol":
            unhandled = sorted(kinds.keys() & _other_kinds(used).keys())
            _report_unhandled(used.component.python_class, {kind: kinds[kind] for kind in unhandled})

    names = [f"the counter `{each.name}`" if each.is_counter else each.name for each in _reached_in(components)
             if not each.calls and not each.name.endswith(_NEED_FAULTS)]
    if names:
        more = f" and {len(names) - NAMES_MAX} more" if len(names) > NAMES_MAX else ""
        remark("unreached_code", f"this run never reached {', '.join(names[:NAMES_MAX])}{more}")


def _report_misplaced_invariants(cls: type) -> None:
    for name in invariants_of(cls):
        note("ignored_check", f"{place_of(getattr(cls, name))} is never called: an @invariant must be a method of a checker")


def _is_written_for(method: Any, kind: type) -> bool:
    """It takes a `sender`, names the kind in its signature or reads one of its fields, unlike any other unused helper."""
    parameters = method.__code__.co_varnames[1:3]
    signature = " ".join((method.__name__, *parameters, *map(str, method.__annotations__.values()))).replace("_", "").lower()
    return (parameters[0] == "sender" or kind.__name__.lower() in signature
            or not _source_facts.words_of_code(method.__code__).isdisjoint(getattr(kind, "_fields", ())))


def _report_unhandled(cls: Any, kinds: dict[str, type]) -> None:
    if not kinds or hook(cls, "on_message") or "receive" in (words := _source_facts.facts().words):
        return

    text = f"{cls.__name__} received {', '.join(f'`{kind}`' for kind in kinds)}, but has no handler for that"
    forgotten = [each for each in _source_facts.own_methods(cls)
                 if each.__code__.co_argcount == 3 and not hasattr(each, "_handles") and each.__name__ not in words
                 and any(_is_written_for(each, kind) for kind in kinds.values())
                 and not each.__name__.startswith("__") and not any(each.__name__ in vars(base) for base in cls.__mro__
                                                                    if base.__module__ not in finder.known)]
    if forgotten:
        note("unhandled_message", f"{text}; {place_of(forgotten[0])} has no @conclave.on, and nothing calls it")
    else:
        remark("unhandled_message", text)


def _report_messages_as_events(checker: _Used, messages: dict[str, type]) -> None:
    """`messages` are the kinds that agents have received."""
    events = {each.python_class.__name__ for each in _registry.declared if isinstance(each, _registry.Kind)}
    for kind, handler in checker.handlers.items():
        if kind in messages and not checker.inputs[kind]:
            emitted = _source_facts.facts().emitted
            is_certain = emitted <= events - {messages[kind].__name__}
            text = (f"{place_of(handler)} was never called for `{kind}`, which agents send but do not emit: a checker sees only "
                    "what an agent passes to emit()")
            report_as = note if is_certain else remark
            report_as("ignored_check", text)
