"""Options of components, which scenarios set and `conclave explain` lists."""

import sys
import typing
from typing import Any, NamedTuple

from ._types import Duration, without_none

_REQUIRED: Any = object()
_FORMS: list[object] = [bool, int, float, str, Duration]  # in the order of PythonOption::Form
_RESERVED = ("id", "peers", "now", "random", "name")


class _Declared(NamedTuple):
    default: Any
    meaning: str
    least: float | str | None
    most: float | str | None
    only_if: str
    may_differ: bool


class Limit(NamedTuple):
    number: float | None
    text: str | None  # a duration with a unit


class Option(NamedTuple):
    name: str
    meaning: str
    form: int
    is_list: bool
    choices: tuple[str, ...]
    least: Limit
    most: Limit
    required: bool
    default_yaml: str | None
    only_if: str
    may_differ: bool


def option(default: Any = _REQUIRED, meaning: str = "", *,
           least: float | str | None = None, most: float | str | None = None, only_if: str = "", may_differ: bool = False) -> Any:
    """Declares a class attribute as an option: `rounds: int = option(10, "number of rounds", least=1)`.

    The annotation is bool, int, float, str, Duration, a Literal of strings, or a list of one of these. An option without a
    default is required. With the default None it may be left out. The limits of a Duration are seconds, or texts such as "1ms".
    `only_if` is the mode in which it has an effect, such as "timer is fixed". A scenario that sets it otherwise gets a note.
    `may_differ` lets `per_agent` state it for single agents. If no option of the class has it, all may differ.

    To reject a combination of options, raise ValueError in the method check_options().

    docs/reference/traits.md has the rules for conditions, and for options that may differ.
    """
    return _Declared(default, meaning, least, most, only_if, may_differ)


def options_of(cls: type) -> list[Option]:
    """Includes inherited options. A subclass changes a default by assigning a plain value."""
    found: dict[str, tuple[_Declared, object]] = {}
    for base in reversed(cls.__mro__):
        for name, member in list(vars(base).items()):  # since Python 3.14, reading annotations adds to it
            if isinstance(member, _Declared):
                found[name] = member, _annotation(base, name, member)
            elif name in found:
                found[name] = found[name][0]._replace(default=member), found[name][1]
    return [_describe(name, declared, annotation) for name, (declared, annotation) in found.items()]


def _annotation(cls: type, name: str, declared: _Declared) -> object:
    if sys.version_info >= (3, 14):  # other annotations of the class may name what is not defined yet
        import annotationlib
        annotations = annotationlib.get_annotations(cls, format=annotationlib.Format.FORWARDREF)
    else:
        annotations = getattr(cls, "__annotations__", {})
    annotation = annotations.get(name, type(declared.default))
    return eval(annotation, vars(sys.modules[cls.__module__])) if isinstance(annotation, str) else annotation


def _describe(name: str, declared: _Declared, annotation: object) -> Option:
    element, _ = without_none(annotation)
    is_list = typing.get_origin(element) in (list, tuple)
    if is_list:
        element = typing.get_args(element)[0]
    choices = typing.get_args(element) if typing.get_origin(element) is typing.Literal else ()
    if choices and all(isinstance(choice, str) for choice in choices):
        element = str

    if name in _RESERVED:
        raise TypeError(f"an option cannot be called `{name}`")
    if element not in _FORMS:
        raise TypeError(f"the option `{name}` has the type {annotation!r}: expected bool, int, float, str, Duration, a Literal of "
                        "strings, or a list of one of these")
    if element in (bool, str) and (declared.least, declared.most) != (None, None):
        raise TypeError(f"the option `{name}` is not a number, so it cannot have `least` or `most`")

    least, most = (Limit(None, each) if isinstance(each, str) else Limit(each, None) for each in (declared.least, declared.most))
    if element != Duration and (least.text, most.text) != (None, None):
        raise TypeError(f"the option `{name}` is not a Duration, so its `least` and `most` must be numbers")

    required = declared.default is _REQUIRED
    default = None if required or declared.default is None else _yaml(declared.default, element == Duration)
    return Option(name, declared.meaning, _FORMS.index(element), is_list, choices, least, most, required, default,
                  declared.only_if, declared.may_differ)


def _yaml(value: object, duration: bool) -> str:
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(_yaml(each, duration) for each in value)}]"
    if isinstance(value, str):
        return '"' + value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'
    if isinstance(value, bool):
        return str(value).lower()
    return f"{round(value * 1e9)}ns" if duration and isinstance(value, (int, float)) else str(value)
