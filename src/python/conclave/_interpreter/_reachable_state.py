"""Describes all the state that some variables hold, so that two descriptions differ if any part of it has changed.

A description follows containers and iterators to any depth, and the objects and functions of the watched code with their
attributes, slots, defaults and closures. Any other object counts by its identity. A description keeps no object alive, and calls no
method of the user.
"""

import collections
import functools
import gc
import itertools
import types
from _weakref import ReferenceType
from typing import Any, Callable, Container, Iterable

PLAIN = {int, str, bytes, bool, type(None)}
CACHED_FUNCTION = type(functools.cache(id))
_ADDRESS = object.__hash__  # Unlike id(), it raises no audit event.
_SEQUENCES = (list, tuple, collections.deque, set, frozenset)
_CONTAINERS = {dict, *_SEQUENCES}
_ITERABLES: tuple[Iterable[object], ...] = ([], (), range(0), "", "\xff", b"", set(), {}, {}.values(), {}.items())
_SIZED_ITERATORS = {type(iter(each)) for each in _ITERABLES}
_ITERATORS = _SIZED_ITERATORS | {itertools.cycle, itertools.chain, itertools.islice, enumerate, zip, map, filter}
_WITHOUT_STATE = (type, types.ModuleType, types.BuiltinFunctionType)  # Modules and classes are described by their own names.
_HOLDERS: dict[type, tuple[str, ...]] = {
    classmethod: ("__func__",), staticmethod: ("__func__",), property: ("fget", "fset"),
    types.MethodType: ("__func__", "__self__"), functools.partial: ("func", "args", "keywords"),
    functools.singledispatchmethod: ("dispatcher",)}
# The objects of these modules hold only data.
_STANDARD_DATA = ("types", "queue", "collections", "asyncio.queues", "asyncio.locks")
_WEAK_CONTAINERS = ("WeakSet", "WeakKeyDictionary", "WeakValueDictionary")
_WEAK_MODULES = ("weakref", "_weakrefset")
# A mere read changes these attributes of the named standard classes. `_clear_cache` leads to the cache of `singledispatch`.
_BOOKKEEPING = {"_inverted_": ("Flag",), "_iterating": _WEAK_CONTAINERS, "_clear_cache": ("function", CACHED_FUNCTION.__name__)}


class ReachableState:
    """An object that several variables reach is described with the first of them."""

    def __init__(self, is_watched: Callable[[str], bool], is_installed: bool = False) -> None:
        """`is_watched` takes the name of a module.

        In an installed package, a new entry of `functools.cache` is a change. Its weak references are not followed, because those
        to the objects of an earlier execution can die at any time.
        """
        self.values = 0  # It counts the described values.
        self.has_weak_references = False
        self._is_watched, self.is_installed = is_watched, is_installed
        self._seen: set[int] = set()

    def of(self, value: Any) -> list[object]:
        try:
            if issubclass(type(value), types.FunctionType) and not _may_hold_state(value):
                self.values += 1
                return []
            return self._describe(value)
        except Exception:  # An unusual class is not watched.
            return []

    def _describe(self, value: Any) -> list[object]:
        state: list[object] = []
        groups = [[value]]
        for group in groups:
            self.values += len(group)
            if PLAIN.issuperset(map(type, group)):
                state.append(group)
                continue

            for each in group:
                cls = type(each)
                if cls in PLAIN:
                    state.append(each)
                elif cls is float or cls is itertools.count:
                    state.append(repr(each))
                elif cls is bytearray:
                    state.append(bytes(each))
                elif (address := _ADDRESS(each)) in self._seen or (parts := self._parts_of(each, cls)) is None:
                    state.append(address)
                else:
                    self._seen.add(address)
                    state.append((len(parts),))
                    groups.append(parts)
        return state

    def _parts_of(self, value: Any, cls: Any) -> list[Any] | None:
        """The result is None for an object that counts by its identity."""
        if issubclass(cls, types.FunctionType):
            return self._parts_of_function(value)
        if (items := _items_of(value, cls)) is not None:
            if cls not in _CONTAINERS and self._holds_data(cls):
                items += _attributes_of(value, cls, _cached_properties(cls))
            return items

        if cls is CACHED_FUNCTION:
            is_counted = self.is_installed and self._is_watched(str(value.__module__))
            return [*_entries(vars(value), cls), is_counted and value.cache_info().currsize]
        if cls in _HOLDERS:
            return [getattr(value, name) for name in _HOLDERS[cls]]
        if issubclass(cls, types.GeneratorType):
            return [frame.f_lasti, *frame.f_locals.values()] if (frame := value.gi_frame) else []
        if cls in _ITERATORS:
            return [*gc.get_referents(value), cls in _SIZED_ITERATORS and value.__length_hint__()]
        if issubclass(cls, types.MappingProxyType):
            # Its methods would call those of the mapping. The namespace of a class is described by its own names.
            return [each for each in gc.get_referents(value) if not (type(each) is dict and "__module__" in each)]
        if issubclass(cls, ReferenceType) and not self.is_installed:
            self.has_weak_references = True
            return [ReferenceType.__call__(value)]
        return _attributes_of(value, cls) if not issubclass(cls, _WITHOUT_STATE) and self._holds_data(cls) else None

    def _holds_data(self, cls: type) -> bool:
        module = str(cls.__module__)
        if module in _WEAK_MODULES:
            return not self.is_installed
        return module in _STANDARD_DATA or self._is_watched(module)

    def _parts_of_function(self, function: types.FunctionType) -> list[Any]:
        """The wrapper of another package leads to the watched function through its attribute `__wrapped__`."""
        parts = _entries(vars(function), types.FunctionType)
        if parts and not self._is_watched(str(function.__module__)):  # A library can register its overloads on their first use.
            parts = [each for each in parts if not issubclass(type(each), types.MappingProxyType)]
        if self._is_watched(str(function.__globals__.get("__name__"))):
            parts += function.__defaults__ or ()
            parts += (function.__kwdefaults__ or {}).values()
            for cell in function.__closure__ or ():
                parts += _content_of(lambda: cell.cell_contents)
        return parts


def _may_hold_state(function: types.FunctionType) -> bool:
    """Most variables of a package are functions that hold none."""
    defaults = (*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())
    is_closure = function.__code__.co_freevars not in ((), ("__class__",))
    return bool(is_closure or function.__dict__) or not PLAIN.issuperset(map(type, defaults))


def _items_of(value: Any, cls: type) -> list[Any] | None:
    """The result is None unless it is a built-in container."""
    if issubclass(cls, dict):
        return [*dict.keys(value), *dict.values(value)]
    base: Any
    for base in _SEQUENCES:
        if issubclass(cls, base):
            return list(base.__iter__(value))
    return None


def _attributes_of(value: object, cls: type, ignored: Container[str] = ()) -> list[Any]:
    entries = _entries(object.__getattribute__(value, "__dict__"), cls, ignored) if cls.__dictoffset__ else []
    return [*entries, *_slots_of(value, cls)]


def _cached_properties(cls: type) -> list[str]:
    """A container derives their values from its items, which are described anyway."""
    bases = cls.__mro__ if cls.__dictoffset__ else ()
    return [name for base in bases if base.__module__ != "builtins"
            for name, member in vars(base).items() if type(member) is functools.cached_property]


def _entries(attributes: dict[str, Any], cls: type, ignored: Container[str] = ()) -> list[Any]:
    return [part for name, value in attributes.items()
            if not (str(name).startswith("_conclave") or name in ignored or name in _BOOKKEEPING and _is_bookkeeping(name, cls))
            for part in (name, value)]


def _is_bookkeeping(name: str, cls: type) -> bool:
    return any(base.__name__ in _BOOKKEEPING[name] for base in cls.__mro__)


def _slots_of(value: object, cls: type) -> Iterable[Any]:
    for members in (vars(base) for base in cls.__mro__ if vars(base).get("__slots__")):
        for name, member in members.items():
            if issubclass(type(member), types.MemberDescriptorType) and not name.startswith("_conclave"):
                yield from _content_of(lambda: member.__get__(value))


def _content_of(read: Callable[[], Any]) -> list[Any]:
    """The result is empty for a slot or a cell that has no value."""
    try:
        return [read()]
    except (AttributeError, ValueError):
        return []
