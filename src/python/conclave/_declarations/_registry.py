"""The kinds and components that the decorators have declared.

The simulator collects them after it has executed a scenario's files.
"""

import functools
import re
import sys
import typing
from typing import Any, Callable, NamedTuple, TypeVar

from .._native import IN_SIMULATOR, PACKAGE
from ._options import Option, options_of
from ._traits import Traits
from ._types import FieldType, Form, Record, field_type, needs_conversion

FAMILIES = ("any", "auction", "coded", "consensus", "delivery", "gossip", "hierarchy", "maelstrom", "membership", "models")
_INTEGERS = (Form.INTEGER, Form.UNSIGNED)
T = TypeVar("T")
ClassT = TypeVar("ClassT", bound=type)
FunctionT = TypeVar("FunctionT", bound=Callable[..., Any])


class Number(NamedTuple):
    """Where the view or the slot of a message comes from."""
    field: int | None = None
    constant: int | None = None


class Kind(NamedTuple):
    """A kind of message or event."""
    name: str
    python_class: type
    place: str
    written: type  # the class with the annotations
    field_names: tuple[str, ...]
    signed: bool
    role: str
    phase: str
    declared_view: str | int | None  # the name of a field, or a constant; None for an event
    declared_slot: str | int | None
    decision: bool
    phrase: str
    datagram: bool = False

    @property
    def view(self) -> Number:
        return self._number(self.declared_view)

    @property
    def slot(self) -> Number:
        return self._number(self.declared_slot)

    @property
    def ignored_numbers(self) -> list[str]:
        """Describes each `view=` or `slot=` that names no int. That is an error only in a message with a role."""
        return [f"{self.place}: {what}={name!r} of {self.written.__name__} names no field of type int, so faults and searches "
                f"see no {what} in it" for name, what in ((self.declared_view, "view"), (self.declared_slot, "slot"))
                if not self.role and name not in (None, what) and self._number(name) == Number()]

    def _number(self, declared: str | int | None) -> Number:
        if isinstance(declared, int):
            return Number(constant=declared)
        if declared is None or declared not in self.field_names:
            return Number()

        position = self.field_names.index(declared)
        return Number(position) if self.field_types[position].form in _INTEGERS else Number()

    @property
    def field_types(self) -> list[FieldType]:
        """Resolved only now, so that annotations can name classes that are defined later."""
        hints = typing.get_type_hints(self.written, include_extras=True)
        return [self._field_type(at, hints.get(name)) for at, name in enumerate(self.field_names)]

    @property
    def converted(self) -> bool:
        return any(map(needs_conversion, typing.get_type_hints(self.written, include_extras=True).values()))

    @property
    def labels(self) -> tuple[str, ...]:
        """The fields that say what a message is for. Faults select by them, and generic behaviours leave them alone."""
        return tuple(vars(self.written).get("_labels", ()))

    def _field_type(self, position: int, annotation: object) -> FieldType:
        name = self.field_names[position]
        try:
            found = FieldType(Form.SIGNATURE) if name == "signature" and self.signed else field_type(annotation)
            if found.form is Form.SIGNATURE and name != "signature":  # another agent's, which does not cover this message
                return FieldType(Form.OPTIONAL, (found,))
            if name != "body" and name == getattr(self.python_class, "_body_field") and found.form is not Form.RECORD:
                raise TypeError("the body of an envelope must be a message")
            if self.role and name in (self.declared_view, self.declared_slot) and found.form not in _INTEGERS:
                raise TypeError("the view and the slot of a message with a role must be ints")
        except TypeError as error:
            raise TypeError(f"{self.place}: field `{name}` of {self.written.__name__}: {error}") from None
        return found


class Component(NamedTuple):
    kind: str
    name: str
    python_class: type
    place: str
    family: str
    flags: frozenset[str]
    traits: Traits

    @property
    def summary(self) -> str:
        """A failure prints the summary of a checker as its requirement, so a checker gets no default."""
        return self._paragraphs()[0].removesuffix(".") or ("" if self.kind == "checker" else f"a {self.kind} in Python")

    @property
    def about(self) -> str:
        return " ".join(self._paragraphs()[1:])

    @property
    def options(self) -> list[Option]:
        return options_of(self.python_class)

    def _paragraphs(self) -> list[str]:
        return [" ".join(each.split()) for each in re.split(r"\n\s*\n", (self.python_class.__doc__ or "").strip())]


declared: list[Kind | Component] = []


def note(declaration: Kind | Component) -> None:
    if IN_SIMULATOR:
        declared.append(declaration)


def caller_place() -> str:
    """`file:line` of the nearest code outside this package."""
    frame = sys._getframe(1)
    while frame.f_back and str(frame.f_globals.get("__package__")).partition(".")[0] == PACKAGE:
        frame = frame.f_back
    return f"{frame.f_code.co_filename}:{frame.f_lineno}"


def check_name(name: object, what: str) -> str:
    if not isinstance(name, str) or not re.fullmatch(r"[A-Za-z][A-Za-z0-9_]*", name):
        raise ValueError(f"expected the name of the {what}, which is a letter followed by letters, digits and `_`; found {name!r}")
    return name


def component(kind: str, base: type, name: str, family: str, traits: Traits | None = None,
              **flags: bool) -> Callable[[ClassT], ClassT]:
    """The decorator for a component of one kind."""
    check_name(name, kind)
    if family not in FAMILIES:
        raise ValueError(f"unknown family {family!r}: expected one of {', '.join(FAMILIES)}")

    declared_traits = Traits() if traits is None else traits
    if not isinstance(declared_traits, Traits):
        raise TypeError(f"traits={traits!r}: expected a conclave.Traits")
    declared_traits._check()

    def declare(cls: ClassT) -> ClassT:
        if base not in getattr(cls, "__mro__", ()):
            raise TypeError(f"a {kind} must be a subclass of {base.__name__}")

        flagged = frozenset(flag for flag, on in flags.items() if on)
        own_traits = declared_traits
        if getattr(cls, "_conclave_calls_models", False):
            flagged |= {"calls_models"}
            if getattr(cls, "_conclave_relays_calls", False):
                flagged |= {"relays_calls"}
            own_traits = own_traits._with_token_counts()
        if getattr(cls, "_conclave_submits", False):
            flagged |= {"submits"}
            own_traits = own_traits._replace(addresses_groups=True)

        note(Component(kind, name, cls, caller_place(), family, flagged, own_traits))
        return cls

    return declare


class _HandledKind(NamedTuple):
    name: str
    is_compiled: bool

    def selecting_name(self) -> str:
        """A compiled kind has a second name while a declared kind has taken its own."""
        has_yielded = self.is_compiled and any(isinstance(each, Kind) and each.name == self.name for each in declared)
        return f"built_in_{self.name}" if has_yielded else self.name


def on(*kinds: type) -> Callable[[FunctionT], FunctionT]:
    """Makes a method the handler of these kinds of messages or events. It is called with the agent and the message."""
    if not kinds or not all(isinstance(kind, type) and issubclass(kind, Record) for kind in kinds):
        raise TypeError("@on takes classes of messages or events, as in @on(Vote)")

    def mark(method: FunctionT) -> FunctionT:
        names = tuple(_HandledKind(getattr(kind, "_kind"), not hasattr(kind, "_written")) for kind in kinds)
        setattr(method, "_handles", getattr(method, "_handles", ()) + names)
        if "__qualname__" in (body := sys._getframe(1).f_locals):  # the caller is the body of a class
            body.setdefault("_conclave_handlers", []).append(method)
        return method
    return mark


def reject_lost_handlers(cls: type) -> None:
    for base in cls.__mro__:
        marked = vars(base).get("_conclave_handlers", ())
        for method in marked:
            name = getattr(method, "__name__", "")
            member = vars(base).get(name)
            replaced = member in marked and not any(each is method for each in vars(base).values())
            if replaced or (member is not None and not hasattr(member, "_handles")):
                raise TypeError(f"the handler {name}() would never run: a later method has its name, or a decorator hides its @on")


def cached_for_package(scan: Callable[[type], T]) -> Callable[[type], T]:
    """Scans each class of this package only once. The user's classes are new in each execution, and are not remembered."""
    known: dict[type, T] = {}

    @functools.wraps(scan)
    def cached_scan(base: type) -> T:
        if base in known:
            return known[base]
        found = scan(base)
        if base is object or base.__module__.startswith(f"{PACKAGE}."):
            known[base] = found
        return found
    return cached_scan


@cached_for_package
def _own_handlers(base: type) -> dict[_HandledKind, str]:
    """The name of the method for each kind."""
    own: dict[_HandledKind, str] = {}
    for name, member in vars(base).items():
        if not callable(member):
            continue
        for kind in getattr(member, "_handles", ()):
            if own.setdefault(kind, name) != name:
                raise TypeError(f"{base.__name__} has two handlers for `{kind.name}`: {own[kind]} and {name}")
    return own


def handlers_of(cls: type) -> dict[str, Callable[..., Any]]:
    """Maps the name of each kind to its handler. A method that overrides a handler is a handler too."""
    methods: dict[_HandledKind, str] = {}
    for base in reversed(cls.__mro__):
        methods.update(_own_handlers(base))
    return {kind.selecting_name(): getattr(cls, name) for kind, name in methods.items()}
