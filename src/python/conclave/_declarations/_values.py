"""Ordinary Python values in the field of a message, as remote calls carry them.

A value is taken apart as for `copy` and `pickle`, but into the numbers, texts, lists and maps of a field, so that traces show it
and behaviours can alter it. Whatever gives it its structure is in the keys of maps, which behaviours leave alone:

    Vote(plan="a", cast=date(2000, 1, 1))  ->  {"$team.Vote": [], "cast": {"$datetime.date": [730120]}, "plan": "a", "$:1,0": None}

The first key names the class and has the arguments of its constructor. The last one restores the order of the sorted keys.
"""

import copy
import copyreg
import enum
import functools
import types
from typing import Any, Callable, Mapping, NamedTuple

from ._types import Record

_ORDER, _STATE, _ITEMS, _ENTRIES = "$:", "$ state", "$ items", "$ entries"
_NEW = getattr(copyreg, "__newobj__")
_WORD_BITS = 62
_SIMULATED = ("conclave._stdlib", "conclave._loop", "conclave._net")  # their real locks and sockets cannot be copied either
# The classes that this execution has encoded, by key, each with the function that makes an instance. Only these can be named in a
# message.
makers: dict[str, tuple[type, Callable[..., Any]]] = {}


class Malformed(NamedTuple):
    """Replaces a value that a Byzantine sender has altered so that it cannot be made."""
    encoded: Any
    reason: str


class _Parts:
    """copy.copy() makes the object that these parts describe."""

    def __init__(self, *parts: Any) -> None:
        self._parts = parts

    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        return self._parts


def _words(number: int) -> list[int]:
    return [number] if number.bit_length() <= _WORD_BITS else [number % 2**_WORD_BITS, *_words(number >> _WORD_BITS)]


def _time_zone(cls: Any, seconds: float, *name: str) -> Any:
    import datetime
    return cls(datetime.timedelta(seconds=seconds), *name)


def _from_elements(cls: Any, *elements: Any) -> Any:
    return cls(elements)


# Classes whose usual parts are again of the class, or are not valid after any alteration. Each has a function for its arguments,
# and its maker.
_SPECIAL: dict[str, tuple[Callable[[Any], Any], Callable[..., Any]]] = {
    **dict.fromkeys(("builtins.tuple", "builtins.set", "builtins.frozenset", "builtins.bytearray"), (list, _from_elements)),
    "builtins.dict": (lambda value: [[*each] for each in value.items()], _from_elements),
    "builtins.int": (_words, lambda cls, *words: sum(word << _WORD_BITS * at for at, word in enumerate(words))),
    "decimal.Decimal": (lambda value: value.as_tuple(), _from_elements),
    "datetime.date": (lambda value: [value.toordinal()], lambda cls, day: cls.fromordinal(day)),
    "datetime.time": (lambda value: [value.hour, value.minute, value.second, value.microsecond, value.tzinfo, bool(value.fold)],
                      lambda cls, *parts: cls(*parts[:-1], fold=int(parts[-1]))),
    "datetime.datetime": (lambda value: [value.date(), value.timetz()], lambda cls, day, time: cls.combine(day, time)),
    "datetime.timezone": (lambda value: [value.utcoffset(None).total_seconds(), *value.__getinitargs__()[1:]], _time_zone),
}


def _member(cls: Any, position: int) -> Any:
    return list(cls)[position % len(cls)]


def _name(cls: type) -> str:
    return f"{cls.__module__}.{cls.__qualname__}"


def _parts_of(value: Any) -> tuple[Any, ...]:
    """The maker, which takes the class and the arguments; the arguments; and then the rest of the result of `__reduce_ex__`."""
    cls: Any = type(value)
    if special := _SPECIAL.get(_name(cls)):
        return special[1], special[0](value)
    if isinstance(value, enum.Flag):
        return _Calling(cls), [value.value]
    if isinstance(value, enum.Enum):
        return _member, [list(cls).index(value)]
    if isinstance(value, BaseException) and isinstance(cls.__init__, types.FunctionType) and not any(
            isinstance(getattr(cls, name), types.FunctionType) for name in ("__reduce__", "__reduce_ex__")):
        return _NEW, [], {**vars(value), "args": value.args}  # its `args` need not fit its constructor

    try:
        parts = copyreg.dispatch_table[cls](value) if cls in copyreg.dispatch_table else value.__reduce_ex__(4)
    except TypeError:
        parts = ""
    if isinstance(parts, str) or cls.__module__.startswith(_SIMULATED):
        raise TypeError(f"found a {cls.__qualname__}, expected a value that can be copied to another host")
    maker, arguments, *rest = parts
    return (_NEW, arguments[1:], *rest) if maker is _NEW else (_Calling(maker), arguments, *rest)


class _Calling(NamedTuple):
    function: Callable[..., Any]

    def __call__(self, cls: type, *arguments: Any) -> Any:
        return self.function(*arguments)


def _itself(cls: type) -> type:
    return cls


def _key_of(name: str, cls: type, maker: Callable[..., Any]) -> str:
    """The instances of one class can have different makers. Each further one adds a `'` to the key."""
    key = f"${name}"
    while (known := makers.setdefault(key, (cls, maker))) != (cls, maker):
        if known[0] is not cls:
            raise TypeError(f"found two classes with the name {_name(cls)}, expected one that is defined at the top of a module")
        key += "'"
    return key


def _has_plain_keys(value: Any) -> bool:
    return type(value) is dict and all(type(key) is str and not key.startswith("$") for key in value)


def encode(value: Any) -> Any:
    """Raises TypeError for a value that cannot leave its host, such as a lock or a function."""
    cls = type(value)
    if value is None or cls in (bool, float, str, bytes) or (cls is int and value.bit_length() < 64) or isinstance(value, Record):
        return value
    if cls is list:
        return [encode(each) for each in value]
    if _has_plain_keys(value):
        positions = {key: at for at, key in enumerate(sorted(value))}
        order = {} if list(positions) == list(value) else {_ORDER + ",".join(str(positions[key]) for key in value): None}
        return {key: encode(each) for key, each in value.items()} | order
    if cls is Malformed:
        return value.encoded
    if isinstance(value, type):
        return {_key_of(f"class {_name(value)}", value, _itself): []}

    maker, arguments, state, items, entries = (*_parts_of(value), None, None, None)[:5]
    encoded = encode(state) if _has_plain_keys(state) else {} if state is None else {_STATE: encode(state)}
    encoded |= {key: encode(list(each)) for key, each in ((_ITEMS, items), (_ENTRIES, entries)) if each is not None}
    return encoded | {_key_of(_name(cls), cls, maker): encode(list(arguments))}


def _decode(encoded: Any) -> Any:
    if isinstance(encoded, Record) or not isinstance(encoded, (tuple, list, Mapping)):
        return encoded
    if not isinstance(encoded, Mapping):
        return [_decode(each) for each in encoded]

    plain = {key: _decode(each) for key, each in encoded.items()}
    marked = {key: plain.pop(key) for key in encoded if key.startswith("$")}
    state, items, entries = (marked.pop(key, None) for key in (_STATE, _ITEMS, _ENTRIES))

    for order in [key for key in marked if key.startswith(_ORDER)]:
        keys = sorted(plain)
        plain = {keys[int(at)]: plain[keys[int(at)]] for at in order.removeprefix(_ORDER).split(",")}
        del marked[order]

    if not marked:
        return plain
    (key, arguments), = marked.items()
    cls, maker = makers[key]
    return copy.copy(_Parts(functools.partial(maker, cls), arguments, plain or state, items, entries))


def decode(encoded: Any) -> Any:
    """A new value, or a Malformed."""
    try:
        return _decode(encoded)
    except Exception as error:  # any constructor may reject what a Byzantine agent has sent
        return Malformed(encoded, f"{type(error).__name__}: {error}")
