"""Copies of a changing value that share all that has not changed, so that a copy of a long log costs little.

Each mutable container or object within the value is a node, with a shadow: the list of its parts when it was last seen. The
simulator compares all containers with their shadows (container_changes.cpp). Only a node that differs, and those that hold it, are
copied again. A value that this cannot describe, such as one with a cycle or an array, is copied whole with copy.deepcopy().
A watched value that is a long container of immutable parts is no node, but has a log (_logs.py).
"""

import collections
import copy
import enum
import types
from typing import Any, Sequence

from .._declarations._read_only import ReadOnlyDict
from .._declarations._records import BuiltIn
from .._interpreter._imports import finder
from .._native import native
from ._component import Component
from ._logs import LOG_LENGTH_MIN, LOGGED_TYPES, LogKeeper, LogVersion

IMMUTABLES_MAX = 1 << 20  # the most values that are remembered as immutable
REMEMBERED_LENGTH_MAX = 16  # a longer tuple may be a growing log, of which each version would stay in memory
_ATOMS = frozenset({int, float, complex, str, bytes, bool, type(None), range, types.FunctionType, types.BuiltinFunctionType,
                    LogVersion})
_CONTAINERS = (list, dict, set, collections.deque, collections.defaultdict, collections.Counter)
IMMUTABLE_MODULES = ("datetime", "decimal", "fractions", "uuid", "ipaddress", "pathlib")
_RUNTIME_MODULES = ("asyncio", "_asyncio", "threading", "_thread", "conclave", "_conclave")
_STALE, _COPYING = object(), object()


class _Omitted:
    """Replaces an agent, a lock, a task and the like, through which a checker could change the run."""

    def __repr__(self) -> str:
        return "<omitted>"

    def __deepcopy__(self, memo: object) -> "_Omitted":
        return self


OMITTED = _Omitted()


class _Unsupported(Exception):
    pass


class _Node:
    __slots__ = ("value", "content", "shadow", "children", "parents", "copy")

    def __init__(self, value: Any, content: Any) -> None:
        self.value, self.content = value, content  # the content of an object is its dict
        self.shadow: list[Any] = []
        self.children: dict[int, _Node] = {}  # by ascending position in the shadow
        self.parents: dict[_Node, int] = {}  # with the number of their references
        self.copy: Any = _STALE


def _is_plain_class(cls: type) -> bool:
    """The user has defined it, and its instances are nothing but their dicts."""
    return cls is types.SimpleNamespace or all(
        base.__module__ in finder.known and not {"__slots__", "__deepcopy__", "__getstate__", "__reduce__"} & vars(base).keys()
        for base in cls.__mro__[:-1])


def _belongs_to_runtime(value: object) -> bool:
    cls = type(value)
    return isinstance(value, (Component, types.MethodType)) or (
        cls.__module__.partition(".")[0] in _RUNTIME_MODULES and not isinstance(value, (dict, list, tuple)))


class Snapshots:
    """Takes successive copies of a list of values, such as the watched attributes of one agent."""

    def __init__(self) -> None:
        self._root = _Node([], [])
        self._nodes: dict[int, _Node] = {}  # by the id of the value
        # Both hold pairs of a container and its shadow.
        self._originals: dict[_Node, tuple[Any, list[Any]]] = {self._root: (self._root.content, self._root.shadow)}
        self._copies: dict[_Node, tuple[Any, list[Any]]] = {}
        self._immutables: dict[int, object] = {}
        self._keepers: dict[int, LogKeeper] = {}  # by the position of the value
        self._is_supported = True

    def take(self, values: list[Any], owner: Any) -> list[Any]:
        """Copies of the values, for resolved(). Each is the same object as before if nothing has changed. `owner` is the agent."""
        if self._is_supported:
            try:
                return self._take_shared(values.copy())
            except (_Unsupported, RecursionError):
                self._is_supported = False
                self._nodes, self._originals, self._copies, self._immutables, self._keepers = {}, {}, {}, {}, {}

        loop = getattr(owner, "_conclave_loop", None) or owner
        return copy.deepcopy(values, {id(owner): OMITTED, id(loop): OMITTED})

    def restore(self) -> None:
        """Undoes what a checker has done to the latest copies, because later ones share their parts."""
        if not self._copies:
            return

        for node in native.changed_containers(self._copies):
            shown, parts = self._copies[node]
            shown.clear()
            if isinstance(shown, dict):
                dict.update(shown, zip(parts[::2], parts[1::2]))
            elif isinstance(shown, set):
                shown.update(parts)
            else:
                shown.extend(parts)

    def _take_shared(self, values: list[Any]) -> list[Any]:
        for position, value in enumerate(values):
            if type(value) in LOGGED_TYPES and len(value) >= LOG_LENGTH_MIN:
                values[position] = self._version(position, value) or value
        if not self._nodes and _ATOMS.issuperset(map(type, values)):
            return values

        root = self._root
        root.content[:] = values
        for node in native.changed_containers(self._originals):
            if node in self._originals:
                self._read(node)
                self._invalidate(node)
        taken: list[Any] = self._copy(root) if root.copy is _STALE else root.copy
        return taken

    def _version(self, position: int, container: Any) -> LogVersion | None:
        """None if the container has a mutable part, or had one after the previous step."""
        keeper = self._keepers.get(position)
        if keeper is None or keeper.container is not container:
            if (node := self._nodes.get(id(container))) and node.children:
                return None
            keeper = self._keepers[position] = LogKeeper(container)

        version = keeper.version(self._are_immutable)
        if version is None:
            del self._keepers[position]
        return version

    def _are_immutable(self, parts: Sequence[Any]) -> bool:
        if not _ATOMS.issuperset(map(type, parts)):
            for part in parts:
                if not (type(part) in _ATOMS or type(part) is tuple and _ATOMS.issuperset(map(type, part))
                        or self._is_immutable(part)):
                    return False
        return True

    def _invalidate(self, node: _Node) -> None:
        if node.copy is not _STALE:
            node.copy = _STALE
            for parent in node.parents:
                self._invalidate(parent)

    def _read(self, node: _Node) -> None:
        """Brings the shadow and the children up to date."""
        start, parts = native.changed_parts(node.content, node.shadow)
        children, dropped = node.children, []
        while children and next(reversed(children)) >= start:
            dropped.append(children.popitem()[1])

        node.shadow[start:] = parts
        if not _ATOMS.issuperset(map(type, parts)):
            for position, part in enumerate(parts, start):
                if id(part) not in self._nodes and (id(part) in self._immutables or self._is_immutable(part)):
                    continue
                if isinstance(node.content, (set, frozenset)) or (isinstance(node.content, dict) and position % 2 == 0):
                    raise _Unsupported
                child = children[position] = self._nodes.get(id(part)) or self._add(part)
                child.parents[node] = child.parents.get(node, 0) + 1

        for child in dropped:
            self._release(child, node)

    def _is_immutable(self, value: Any) -> bool:
        cls = type(value)
        if cls in _ATOMS or id(value) in self._immutables:
            return True
        if cls in _CONTAINERS:
            return False
        if isinstance(value, (BuiltIn, ReadOnlyDict, enum.Enum, type)) or cls.__module__.partition(".")[0] in IMMUTABLE_MODULES:
            return True

        if isinstance(value, (tuple, frozenset)):
            parts: Any = value
        elif getattr(getattr(cls, "__dataclass_params__", None), "frozen", False):
            parts = [getattr(value, name, None) for name in cls.__dataclass_fields__]
        else:
            return False
        if not _ATOMS.issuperset(map(type, parts)) and not all(map(self._is_immutable, parts)):
            return False

        if len(self._immutables) >= IMMUTABLES_MAX:
            self._immutables.clear()
        if len(parts) <= REMEMBERED_LENGTH_MAX:
            self._immutables[id(value)] = value
        return True

    def _add(self, value: Any) -> _Node:
        is_container = type(value) in _CONTAINERS or isinstance(value, tuple)
        if not is_container and _belongs_to_runtime(value):
            node = self._nodes[id(value)] = _Node(value, ())
            node.copy = OMITTED
            return node

        if not is_container and not _is_plain_class(type(value)):
            raise _Unsupported
        node = self._nodes[id(value)] = _Node(value, value if is_container else vars(value))
        self._originals[node] = node.content, node.shadow
        self._read(node)
        return node

    def _release(self, node: _Node, parent: _Node) -> None:
        node.parents[parent] -= 1
        if not node.parents[parent]:
            del node.parents[parent]
        if node.parents:
            return

        del self._nodes[id(node.value)]
        self._originals.pop(node, None)
        self._copies.pop(node, None)
        for child in node.children.values():
            self._release(child, node)

    def _copy(self, node: _Node) -> Any:
        content, node.copy = node.content, _COPYING
        made = list(content) if isinstance(content, tuple) else content.copy()
        is_map = isinstance(content, dict)
        for position, child in node.children.items():
            if child.copy is _COPYING:
                raise _Unsupported
            part = self._copy(child) if child.copy is _STALE else child.copy
            made[node.shadow[position - 1] if is_map else position] = part

        if isinstance(content, tuple):
            made = tuple.__new__(type(content), made)
        elif node is not self._root:
            if content is not node.value:
                cls = type(node.value)
                attributes, made = made, cls() if cls is types.SimpleNamespace else object.__new__(cls)
                vars(made).update(attributes)
            shown = made if content is node.value else vars(made)
            is_alike = not node.children and not isinstance(content, set)
            self._copies[node] = shown, node.shadow if is_alike else list(native.changed_parts(shown, [])[1])

        node.copy = made
        return made
