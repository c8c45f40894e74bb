"""The types that fields of messages and events can have."""

import collections.abc
import enum
import types
import typing
from typing import Annotated, Any, NamedTuple, Optional


class Form(enum.IntEnum):
    """The forms of fields, in the order of Form in declared_value.hpp."""
    (FLAG, INTEGER, UNSIGNED, REAL, TEXT, BYTES, DIGEST, AGENT, SIGNATURE, PAYLOAD, DURATION, RECORD, OPTIONAL, LIST, SET, TUPLE,
     MAP, ANY) = range(18)


AgentId = Annotated[int, Form.AGENT]
Digest = Annotated[bytes, Form.DIGEST]  # 32 bytes; see digest()
Duration = Annotated[float, Form.DURATION]  # in seconds, stored in nanoseconds
PLAIN_JSON = "plain JSON"
Json = Annotated[Any, PLAIN_JSON]  # arrives as dicts and lists that belong to the receiver
Payload = Annotated[int, Form.PAYLOAD]  # this many bytes travel with the message, but have no content
Signature = Annotated[Optional[bytes], Form.SIGNATURE]  # None until the message is signed
Unsigned = Annotated[int, Form.UNSIGNED]  # 0 to 2**64 - 1; a plain int is a signed 64-bit integer


class Record:
    """The base of all messages and events. As the type of a field, it stands for a message of any kind."""
    __slots__ = ()
    _kind: typing.ClassVar[str]
    _signed = False

    if typing.TYPE_CHECKING:
        def __getattr__(self, name: str) -> Any: ...


class FieldType(NamedTuple):
    form: Form
    parts: tuple[Any, ...] = ()
    names: tuple[str, ...] = ()  # the names of the parts, if the type is a dataclass


_ANY = FieldType(Form.ANY)
_SIMPLE: dict[object, Form] = {bool: Form.FLAG, int: Form.INTEGER, float: Form.REAL, str: Form.TEXT, bytes: Form.BYTES,
                               Any: Form.ANY, object: Form.ANY}


def without_none(annotation: object) -> tuple[object, bool]:
    """`T` and True for `T | None`; otherwise the annotation and False."""
    arguments = typing.get_args(annotation)
    if typing.get_origin(annotation) in (typing.Union, types.UnionType) and len(arguments) == 2 and type(None) in arguments:
        return next(each for each in arguments if each is not type(None)), True  # noqa: E721
    return annotation, False


def is_dataclass(annotation: object) -> bool:
    return isinstance(annotation, type) and hasattr(annotation, "__dataclass_fields__") and not issubclass(annotation, Record)


def dataclass_fields(cls: Any) -> dict[str, Any]:
    """The annotations of a dataclass's fields, by name."""
    import dataclasses
    hints = typing.get_type_hints(cls, include_extras=True)
    return {field.name: hints[field.name] for field in dataclasses.fields(cls)}


def needs_conversion(annotation: object) -> bool:
    """True if the type contains an enum, a dataclass or Json; see _conversions.py."""
    arguments = typing.get_args(annotation)
    if typing.get_origin(annotation) is Annotated:
        return PLAIN_JSON in arguments[1:] or needs_conversion(arguments[0])
    return isinstance(annotation, enum.EnumMeta) or is_dataclass(annotation) or any(map(needs_conversion, arguments))


def field_type(annotation: object, outer: tuple[object, ...] = ()) -> FieldType:
    """Raises TypeError if a field cannot have this type. `outer` are the dataclasses that contain it."""
    origin, arguments = typing.get_origin(annotation) or annotation, typing.get_args(annotation)
    if origin is Annotated:
        return FieldType(arguments[1]) if isinstance(arguments[1], Form) else field_type(arguments[0], outer)
    if origin is typing.Literal:
        if isinstance(arguments[0], enum.Enum):
            raise TypeError(f"{annotation!r} is not supported: expected the enum {type(arguments[0]).__name__} itself")
        return field_type(type(arguments[0]))
    if origin in (typing.Union, types.UnionType):
        return _union_type(annotation, outer)

    if origin in _SIMPLE:
        return FieldType(_SIMPLE[origin])
    if isinstance(origin, type) and issubclass(origin, Record):
        return FieldType(Form.RECORD)
    if isinstance(origin, enum.EnumMeta):
        return FieldType(Form.INTEGER if issubclass(origin, enum.Flag) else Form.TEXT)
    if is_dataclass(origin):
        if origin in outer:
            raise TypeError(f"{annotation!r} contains itself: declare it with @conclave.message instead")
        members = dataclass_fields(origin)
        return FieldType(Form.TUPLE, tuple(field_type(each, (*outer, origin)) for each in members.values()), tuple(members))

    parts = tuple(field_type(each, outer) for each in arguments if each is not Ellipsis)
    if origin is tuple and parts and Ellipsis not in arguments:
        return FieldType(Form.TUPLE, parts)
    if origin in (list, tuple, collections.abc.Sequence):
        return FieldType(Form.LIST, parts or (_ANY,))
    if origin in (set, frozenset, collections.abc.Set) and parts and _is_key(parts[0]):
        return FieldType(Form.SET, parts)
    if origin in (dict, collections.abc.Mapping) and (not parts or _is_key(parts[0])):
        return FieldType(Form.MAP, parts or (FieldType(Form.TEXT), _ANY))
    raise TypeError(f"{annotation!r} is not supported: expected bool, int, float, str, bytes, a message, an enum, a dataclass, "
                    "Json, Any, or a list, tuple, set or dict of these")


def _union_type(annotation: object, outer: tuple[object, ...]) -> FieldType:
    members = [field_type(each, outer) for each in typing.get_args(annotation) if each is not type(None)]  # noqa: E721
    if all(member.form is Form.RECORD for member in members):
        return members[0]
    if len(members) > 1 and needs_conversion(annotation):
        raise TypeError(f"{annotation!r} is not supported: an enum, a dataclass or Json can only form a union with None")
    if len(members) > 1:
        return _ANY
    return members[0] if members[0].form is Form.AGENT else FieldType(Form.OPTIONAL, (members[0],))


def _is_key(key: FieldType) -> bool:
    """Keys are sorted and hashed."""
    if key.form is Form.TUPLE:
        return all(_is_key(part) for part in key.parts)
    return key.form <= Form.AGENT
