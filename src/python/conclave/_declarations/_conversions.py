"""Fields whose Python values differ from the values that travel: enums, dataclasses and plain JSON."""

import collections.abc
import enum
import typing
from typing import Annotated, Any, Callable, Mapping, NamedTuple

from ._read_only import JsonArray, ReadOnlyDict
from ._types import PLAIN_JSON, Form, dataclass_fields, field_type, is_dataclass, needs_conversion, without_none


class Conversion(NamedTuple):
    to_wire: Callable[[Any], Any]
    from_wire: Callable[[Any], Any]


def plain(value: Any) -> Any:
    """A copy of a field's value with dicts for its read-only mappings and lists for its tuples, as `json` makes them."""
    if isinstance(value, Mapping):
        return {key: plain(each) for key, each in value.items()}
    return [plain(each) for each in value] if type(value) in (tuple, list, JsonArray) else value


def _same(value: Any) -> Any:
    return value


def conversion_of(annotation: Any, mutable: bool = False) -> Conversion:
    """With `mutable`, as inside a dataclass, containers arrive with their declared types."""
    origin, arguments = typing.get_origin(annotation) or annotation, typing.get_args(annotation)
    if not mutable and not needs_conversion(annotation):
        return Conversion(_same, _same)
    if origin is Annotated and PLAIN_JSON not in arguments[1:]:
        return conversion_of(arguments[0], mutable)

    form = field_type(annotation).form
    if form is Form.ANY:
        return Conversion(_same, plain)
    if form is Form.OPTIONAL:
        return _optional(conversion_of(without_none(annotation)[0], mutable))
    if isinstance(origin, enum.EnumMeta):
        return _enum(origin)
    if is_dataclass(origin):
        return _dataclass(origin)

    parts = [conversion_of(each, mutable) for each in arguments if each is not Ellipsis] if form > Form.OPTIONAL else []
    if form is Form.TUPLE:
        return _tuple(parts)
    if form is Form.MAP:
        key, value = parts or (conversion_of(str), conversion_of(Any, mutable))
        return _mapping(key, value, dict if mutable else ReadOnlyDict)
    if form in (Form.LIST, Form.SET):
        arrives = origin if mutable and origin in (list, set) else tuple if form is Form.LIST else frozenset
        return _collection(parts[0] if parts else conversion_of(Any, mutable), arrives)
    return Conversion(_same, _same)


def _require(value: object, expected: Any, name: str) -> None:
    if not isinstance(value, expected):
        raise TypeError(f"expected {name}, found {'None' if value is None else type(value).__name__}")


def _optional(inner: Conversion) -> Conversion:
    return Conversion(lambda value: None if value is None else inner.to_wire(value),
                      lambda value: None if value is None else inner.from_wire(value))


def _enum(cls: Any) -> Conversion:
    """A member travels as its name, and a flag as its value. One that a Byzantine sender has made up arrives as None."""
    def to_wire(member: Any) -> Any:
        _require(member, cls, f"a member of {cls.__name__}")
        return member.value if issubclass(cls, enum.Flag) else member.name

    def from_wire(value: Any) -> Any:
        try:
            return cls(value) if issubclass(cls, enum.Flag) else cls[value]
        except (KeyError, ValueError):
            return None

    return Conversion(to_wire, from_wire)


def _dataclass(cls: Any) -> Conversion:
    """As with pickle, `__init__` and `__post_init__` do not run on arrival."""
    fields = {name: conversion_of(annotation, True) for name, annotation in dataclass_fields(cls).items()}

    def to_wire(instance: Any) -> tuple[Any, ...]:
        if type(instance) is not cls:  # the fields of a subclass would be lost
            raise TypeError(f"expected a {cls.__name__}, found {'None' if instance is None else type(instance).__name__}")
        return tuple(field.to_wire(getattr(instance, name)) for name, field in fields.items())

    def from_wire(values: tuple[Any, ...]) -> Any:
        instance = object.__new__(cls)
        for (name, field), value in zip(fields.items(), values):
            object.__setattr__(instance, name, field.from_wire(value))
        return instance

    return Conversion(to_wire, from_wire)


def _tuple(parts: list[Conversion]) -> Conversion:
    def to_wire(values: Any) -> tuple[Any, ...]:
        _require(values, (tuple, list), "a tuple")
        if len(values) != len(parts):
            raise TypeError(f"expected {len(parts)} values, found {len(values)}")
        return tuple(part.to_wire(value) for part, value in zip(parts, values))
    return Conversion(to_wire, lambda values: tuple(part.from_wire(value) for part, value in zip(parts, values)))


def _collection(element: Conversion, arrives: Callable[[Any], Any]) -> Conversion:
    def to_wire(values: Any) -> Any:
        if isinstance(values, (str, dict)) or not isinstance(values, collections.abc.Iterable):
            return values  # the simulator rejects it
        return [element.to_wire(each) for each in values]
    return Conversion(to_wire, lambda values: arrives(map(element.from_wire, values)))


def _mapping(key: Conversion, value: Conversion, arrives: Any) -> Conversion:
    def to_wire(entries: Any) -> dict[Any, Any]:
        _require(entries, Mapping, "a dict")
        return {key.to_wire(each): value.to_wire(entries[each]) for each in entries}
    return Conversion(to_wire, lambda entries: arrives((key.from_wire(each), value.from_wire(entries[each])) for each in entries))
