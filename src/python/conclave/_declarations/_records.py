"""Messages and events: those declared with @message and @event, and those that are built in."""

import collections
import functools
import re
import types
import typing
from typing import TYPE_CHECKING, Any, Callable, TypeVar, overload

from .._native import IN_SIMULATOR, native
from . import _registry
from ._conversions import Conversion, conversion_of
from ._registry import Kind
from ._types import Digest
from ._types import Record as Record

T = TypeVar("T")
ROLES = ("request", "reply", "proposal", "vote", "view_change", "new_view", "acknowledgement", "announcement", "bid", "award")

if TYPE_CHECKING:
    from typing_extensions import dataclass_transform
else:
    def dataclass_transform(**_):
        return lambda decorator: decorator


class Declared(Record):
    """An immutable tuple of the fields, which all receivers of a message share."""
    __slots__ = ()
    __hash__ = tuple.__hash__
    _body_field = "body"  # if it holds a message, the kind is an envelope

    def __eq__(self, other: Any) -> bool:
        return type(self) is type(other) and tuple.__eq__(other, self)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __bool__(self) -> bool:
        return True

    # The simulator calls these for a kind with enums, dataclasses or Json.

    def _to_wire(self: Any) -> tuple[Any, ...]:
        values = []
        for name, conversion, value in zip(self._fields, _conversions_of(type(self)), self):
            try:
                values.append(conversion.to_wire(value))
            except TypeError as error:
                raise TypeError(f"field `{name}` of `{self._kind}`: {error}") from None
        return tuple(values)

    @classmethod
    def _from_wire(cls, values: tuple[Any, ...]) -> tuple[Any, ...]:
        return tuple(conversion.from_wire(value) for conversion, value in zip(_conversions_of(cls), values))


def _conversions_of(kind: Any) -> list[Conversion]:
    # The name has two underscores, or else the cache would be reported as a variable that agents share.
    if "__conversions__" not in vars(kind):
        hints = typing.get_type_hints(kind._written, include_extras=True)
        kind.__conversions__ = [conversion_of(hints.get(name)) for name in kind._fields]
    conversions: list[Conversion] = kind.__conversions__
    return conversions


class BuiltIn(Record):
    """A message or event of a compiled kind. Its fields are attributes, and keywords of the constructor."""
    _body_field = "body"

    def __init__(self, **fields: Any) -> None:
        vars(self).update({"_handle": native.make(self._kind, None, fields)} if IN_SIMULATOR else fields)

    def __init_subclass__(cls, kind: str) -> None:
        cls._kind = kind
        _built_in_classes[kind] = cls
        if IN_SIMULATOR and cls.__bases__ == (BuiltIn,):
            native.shorten_construction(cls)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or not IN_SIMULATOR:
            raise AttributeError(name)
        try:
            value = vars(self)[name] = native.field(self, name)
        except ValueError:
            fields = ", ".join(native.field_names(self._kind))
            raise AttributeError(f"`{self._kind}` has no field `{name}`; it has {fields}") from None
        return value

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError("messages and events are immutable: use conclave.replace()")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, BuiltIn) and bool(native.encode(self) == native.encode(other))

    def __hash__(self) -> int:
        return hash(native.encode(self))

    def __repr__(self) -> str:
        names = native.field_names(self._kind) if IN_SIMULATOR else vars(self)
        return f"{self._kind}({', '.join(f'{name}={getattr(self, name)!r}' for name in names)})"


_built_in_classes: dict[str, type[BuiltIn]] = {}


def built_in(kind: str) -> type[BuiltIn]:
    """The class of a compiled kind of message or event, by its name in traces: `built_in("prepare")`.

    With it, Python agents and compiled agents can exchange messages. `conclave.consensus` and `conclave.hierarchy` name the most
    common kinds.
    """
    if IN_SIMULATOR:
        native.field_names(kind)
    if kind in _built_in_classes:
        return _built_in_classes[kind]

    # A record under its second name is still an instance of the class with the usual name.
    usual = kind.removeprefix("built_in_")
    return types.new_class(kind, (_built_in_classes.get(usual, BuiltIn),), {"kind": kind})


def wrap_built_in(kind: str, handle: object) -> BuiltIn:
    record = object.__new__(_built_in_classes.get(kind) or built_in(kind))
    vars(record)["_handle"] = handle
    return record


@overload
def message(cls: type[T], /) -> type[T]: ...


@overload
def message(*, name: str | None = None, signed: bool = False, role: str | None = None, phase: str = "", view: str | int = "view",
            slot: str | int = "slot", datagram: bool = False, envelope: str = "") -> Callable[[type[T]], type[T]]: ...


@dataclass_transform()
def message(cls: type[T] | None = None, /, *, name: str | None = None, signed: bool = False, role: str | None = None,
            phase: str = "", view: str | int = "view", slot: str | int = "slot", datagram: bool = False,
            envelope: str = "") -> Any:
    """Declares a kind of message. The class becomes an immutable named tuple, and its annotated attributes are the fields.

    name: in scenarios and traces; by default `FILE_CLASS` in lower case, such as `ballot_vote`.
    signed: it is signed when it is sent, and verified against its sender before a handler sees it. An invalid one goes to
    on_invalid(). For explicit control, declare the field `signature: conclave.Signature`, and call sign() and verify().
    role, phase, view, slot: the protocol step, by which faults and the explorer select messages (docs/cpp.md). `view` and `slot`
    are names of fields of type int, or constants. They count also without a role.
    datagram: with `network.transport: tcp`, it bypasses the connection and can be lost.
    envelope: the field that holds another message, by default `body`. Faults select and alter that message.

    A field can have these types:
    - `bool`, `int` (64 bits), `float`, `str`, `bytes` and `T | None` arrive as they are.
    - `list[T]`, `tuple[A, B]` and `set[T]` arrive as a tuple or a frozenset.
    - `dict[K, V]` arrives as a read-only dict, sorted by key.
    - `Any`, `dict` and `list` hold any nesting of the values of JSON, bytes and messages. They arrive with read-only dicts, and
      with tuples that equal the lists that were sent.
    - `conclave.Json` holds the same values, but arrives with plain dicts and lists.
    - An enum arrives as the same member. One that a Byzantine sender has made up is None.
    - A dataclass with fields of these types arrives as an equal instance, whose containers have their declared types. Its
      `__post_init__` does not run again.
    - A message class, or `conclave.Record` for any kind, holds a message. A Byzantine sender can make it None.
    - `conclave.AgentId`, `Digest`, `Duration` and `Unsigned` are an int, bytes or a float that faults and reports recognise.
    - `conclave.Payload` is a number of bytes that travel without content.

    Values are read-only because receivers share a message. They work with `==` and `json.dumps`, and plain() makes a copy that you
    can change.

    `Json`, enums and dataclasses arrive as ordinary Python objects instead, so they are copied for each receiver, which is slower.
    Such a field can be optional, as in `Phase | None`, but cannot be part of any other union, and a dataclass cannot contain
    itself. A trace shows an enum by its name, a flag by its value, and a dataclass as a list.
    """
    if role is not None and role not in ROLES:
        raise ValueError(f"unknown role {role!r}: expected one of {', '.join(ROLES)}")

    def declare(written: type[T]) -> type:
        made = _declare(written, name, signed, role or "", phase, view, slot, False, "", datagram)
        if envelope:
            if envelope not in getattr(made, "_fields"):
                raise ValueError(f"envelope={envelope!r} names no field: expected one of {', '.join(getattr(made, '_fields'))}")
            setattr(made, "_body_field", envelope)
        return made
    return declare if cls is None else declare(cls)


@overload
def event(cls: type[T], /) -> type[T]: ...


@overload
def event(*, name: str | None = None, decision: bool = False, phrase: str = "") -> Callable[[type[T]], type[T]]: ...


@dataclass_transform()
def event(cls: type[T] | None = None, /, *, name: str | None = None, decision: bool = False, phrase: str = "") -> Any:
    """Declares a kind of event, which agents emit for checkers, outcomes and the trace.

    decision: it is a result, and counts in the fingerprint of decisions.
    phrase: its text in reports, such as "accepts {value} from {@sender}".

    Its fields and its default name are as for message().
    """
    def declare(written: type[T]) -> type:
        return _declare(written, name, False, "", "", None, None, decision, phrase)
    return declare if cls is None else declare(cls)


def _declare(written: type, name: str | None, signed: bool, role: str, phase: str, view: str | int | None,
             slot: str | int | None, decision: bool, phrase: str, datagram: bool = False) -> type:
    if not isinstance(written, type) or written.__bases__ != (object,):
        raise TypeError("expected a class without base classes; arguments of the decorator must be keywords")

    if name is None:
        words = re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", written.__name__)
        name = re.sub(r"[^a-z0-9]+", "_", f"{written.__module__.rpartition('.')[2]}_{words}".lower()).lstrip("_0123456789")

    fields = list(getattr(written, "__annotations__", {}))
    if "name" in fields:
        raise TypeError("a field cannot be called `name`, because traces use that key for the kind")
    if signed and "signature" not in fields:
        fields.append("signature")

    members: dict[str, Any] = {"signature": None} if "signature" in fields else {}
    members |= {key: value for key, value in vars(written).items() if key not in ("__dict__", "__weakref__")}
    defaults = tuple(members.pop(field) for field in fields if field in members)
    if any(field not in vars(written) and field != "signature" for field in fields[len(fields) - len(defaults):]):
        raise TypeError(f"in {written.__name__}, a field without a default follows one with a default or the signature")

    base = _tuple_class(written.__name__, tuple(fields), defaults)
    members |= {"__slots__": (), "_kind": name, "_signed": signed, "_written": written}
    made = type(written.__name__, (Declared, base), members)

    for given, what in ((view, "view"), (slot, "slot")):
        if role and not isinstance(given, int) and given not in (what, *fields):
            raise ValueError(f"{what}={given!r} names no field")

    _registry.note(Kind(_registry.check_name(name, "kind"), made, _registry.caller_place(), written, tuple(fields), signed, role,
                        phase, view, slot, decision, phrase, datagram))
    return made


def _tuple_class(name: str, fields: tuple[str, ...], defaults: tuple[object, ...]) -> type:
    """The explorer executes the modules again for every schedule, and namedtuple() is slow."""
    if all(default is None for default in defaults):
        return _cached_tuple_class(name, fields, len(defaults))
    return collections.namedtuple(name, fields, defaults=defaults)


@functools.cache
def _cached_tuple_class(name: str, fields: tuple[str, ...], defaults: int) -> type:
    return collections.namedtuple(name, fields, defaults=[None] * defaults)


def kind_of(record: object) -> str:
    """The name of a message's or an event's kind."""
    return str(getattr(record, "_kind"))


def replace(record: T, /, **changes: Any) -> T:
    """A copy with other values in some fields. A copy of a kind with `signed=True` is signed again when it is sent."""
    original: Any = record
    if isinstance(original, BuiltIn):
        copy: Any = wrap_built_in(original._kind, native.make(original._kind, original, changes))
    else:
        copy = original._replace(**({"signature": None} if original._signed else {}) | changes)
    result: T = copy
    return result


def signer(record: object) -> int | None:
    """The agent that a message's signature names, or None. Agent.verify() tells whether the signature is valid."""
    signature = getattr(record, "signature")
    agent = int.from_bytes(signature[:4], "little") if signature else None
    return None if agent == 2**32 - 1 else agent


def digest(content: object) -> Digest:
    """The BLAKE2b-256 hash of bytes, a str or a message."""
    if isinstance(content, Record):
        content = native.encode(content)
    data: Any = content.encode() if isinstance(content, str) else content
    if IN_SIMULATOR:
        return bytes(native.digest(data))
    import hashlib
    return hashlib.blake2b(data, digest_size=32).digest()
