"""Describes all the state that some variables hold, so that two descriptions differ if any part of it has changed.

A description follows containers to any depth, and the objects and functions of the watched code with their attributes, slots,
defaults and closures. Any other object counts by its identity. It keeps no object alive, and calls no method of the user.
"""

import collections
import functools
import itertools
import types
from typing import Any, Callable, Iterable

PLAIN = {int, str, bytes, bool, type(None)}
CACHED_FUNCTION = type(functools.cache(id))
_ADDRESS = object.__hash__  # Unlike id(), it raises no audit event.
_SEQUENCES = (list, tuple, collections.deque, set, frozenset)
_WITHOUT_STATE = (type, types.ModuleType, types.BuiltinFunctionType)  # Modules and classes are described by their own names.
_HOLDERS: dict[type, tuple[str, ...]] = {
    classmethod: ("__func__",), staticmethod: ("__func__",), property: ("fget", "fset"),
    types.MethodType: ("__func__", "__self__"), functools.partial: ("func", "args", "keywords")}
_STANDARD_DATA = ("types", "queue", "collections")  # The objects of these modules hold only data.


class ReachableState:
    """An object that several variables reach is described with the first of them."""

    def __init__(self, is_watched: Callable[[str], bool], counts_caches: bool = False) -> None:
        """`is_watched` takes the name of a module. With `counts_caches`, a new entry of `functools.cache` is a change."""
        self.values = 0  # It counts the described values.
        self._is_watched, self._counts_caches = is_watched, counts_caches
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
        if issubclass(cls, dict):
            return [*dict.keys(value), *dict.values(value)]
        base: Any
        for base in _SEQUENCES:
            if issubclass(cls, base):
                return list(base.__iter__(value))

        if cls is CACHED_FUNCTION:
            is_counted = self._counts_caches and self._is_watched(str(value.__module__))
            return [*_entries(vars(value)), is_counted and value.cache_info().currsize]
        if cls in _HOLDERS:
            return [getattr(value, name) for name in _HOLDERS[cls]]
        if issubclass(cls, _WITHOUT_STATE) or not (cls.__module__ in _STANDARD_DATA or self._is_watched(str(cls.__module__))):
            return None
        return [*(_entries(object.__getattribute__(value, "__dict__")) if cls.__dictoffset__ else ()), *_slots_of(value, cls)]

    def _parts_of_function(self, function: types.FunctionType) -> list[Any]:
        """The wrapper of another package leads to the watched function through its attribute `__wrapped__`."""
        parts = _entries(vars(function))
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


def _entries(attributes: dict[str, Any]) -> list[Any]:
    return [part for entry in attributes.items() if not str(entry[0]).startswith("_conclave") for part in entry]


def _slots_of(value: object, cls: type) -> Iterable[Any]:
    for members in (vars(base) for base in cls.__mro__ if "__slots__" in vars(base)):
        for name, member in members.items():
            if issubclass(type(member), types.MemberDescriptorType) and not name.startswith("_conclave"):
                yield from _content_of(lambda: member.__get__(value))


def _content_of(read: Callable[[], Any]) -> list[Any]:
    """The result is empty for a slot or a cell that has no value."""
    try:
        return [read()]
    except (AttributeError, ValueError):
        return []
