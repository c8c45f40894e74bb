"""The types that fields of messages and events can have."""

import collections.abc
import enum
import types
import typing
from typing import Annotated, Any, NamedTuple, Optional


class Form(enum.IntEnum):
    """In the order of Form in declared_value.hpp."""
    (FLAG, INTEGER, UNSIGNED, REAL, TEXT, BYTES, DIGEST, AGENT, SIGNATURE, PAYLOAD, DURATION, RECORD, OPTIONAL, LIST, SET, TUPLE,
     MAP, ANY) = range(18)


AgentId = Annotated[int, Form.AGENT]
Digest = Annotated[bytes, Form.DIGEST]  # 32 bytes; see digest()
Duration = Annotated[float, Form.DURATION]  # in seconds, stored in nanoseconds
Payload = Annotated[int, Form.PAYLOAD]  # this many bytes travel with the message, but have no content
Signature = Annotated[Optional[bytes], Form.SIGNATURE]  # None until the message is signed
Unsigned = Annotated[int, Form.UNSIGNED]  # 0 to 2**64 - 1; a plain int is a signed 64-bit integer


class Record:
    """The base of all messages and events. As the type of a field, it stands for a message of any kind."""
    __slots__ = ()
    _kind: typing.ClassVar[str]

    if typing.TYPE_CHECKING:
        def __getattr__(self, name: str) -> Any: ...


class FieldType(NamedTuple):
    form: Form
    parts: tuple[Any, ...] = ()


_ANY = FieldType(Form.ANY)
_SIMPLE: dict[object, Form] = {bool: Form.FLAG, int: Form.INTEGER, float: Form.REAL, str: Form.TEXT, bytes: Form.BYTES,
                               Any: Form.ANY, object: Form.ANY}


def without_none(annotation: object) -> tuple[object, bool]:
    """`T` and True for `T | None`; otherwise the annotation and False."""
    arguments = typing.get_args(annotation)
    if typing.get_origin(annotation) in (typing.Union, types.UnionType) and len(arguments) == 2 and type(None) in arguments:
        return next(each for each in arguments if each is not type(None)), True  # noqa: E721
    return annotation, False


def field_type(annotation: object) -> FieldType:
    """Raises TypeError if a field cannot have this type."""
    origin, arguments = typing.get_origin(annotation) or annotation, typing.get_args(annotation)
    if origin is Annotated:
        return FieldType(arguments[1]) if isinstance(arguments[1], Form) else field_type(arguments[0])
    if origin is typing.Literal:
        return field_type(type(arguments[0]))
    if origin in (typing.Union, types.UnionType):
        return _union_type(annotation)
    if origin in _SIMPLE:
        return FieldType(_SIMPLE[origin])
    if isinstance(origin, type) and issubclass(origin, Record):
        return FieldType(Form.RECORD)
    parts = tuple(field_type(each) for each in arguments if each is not Ellipsis)
    if origin is tuple and parts and Ellipsis not in arguments:
        return FieldType(Form.TUPLE, parts)
    if origin in (list, tuple, collections.abc.Sequence):
        return FieldType(Form.LIST, parts or (_ANY,))
    if origin in (set, frozenset, collections.abc.Set) and parts and _is_key(parts[0]):
        return FieldType(Form.SET, parts)
    if origin in (dict, collections.abc.Mapping) and (not parts or _is_key(parts[0])):
        return FieldType(Form.MAP, parts or (FieldType(Form.TEXT), _ANY))
    raise TypeError(f"{annotation!r} is not supported: expected bool, int, float, str, bytes, a message, Any, or a list, tuple, "
                    "set or dict of these")


def _union_type(annotation: object) -> FieldType:
    members = [field_type(each) for each in typing.get_args(annotation) if each is not type(None)]  # noqa: E721
    if all(member.form is Form.RECORD for member in members):
        return members[0]
    if len(members) > 1:
        return _ANY
    return members[0] if members[0].form is Form.AGENT else FieldType(Form.OPTIONAL, (members[0],))


def _is_key(key: FieldType) -> bool:
    """Keys are sorted and hashed."""
    if key.form is Form.TUPLE:
        return all(_is_key(part) for part in key.parts)
    return key.form <= Form.AGENT
