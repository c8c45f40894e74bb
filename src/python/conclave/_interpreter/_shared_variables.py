"""Finds the variables of modules through which agents, or the lives of one agent, share state that real processes would not.

The user's modules are compared before and after steps. That is slow, so after the first steps only a sample of them is inspected,
and a change in another step has an unknown author. Installed packages are compared only between executions and at the end.

Only a search has several executions in one process. After the first, it compares only their beginnings with their ends, until a
variable has changed. State in compiled objects is not seen, and that in closures and caches only for installed packages.

A life of an agent lasts until it restarts without its state. A variable of the user's modules or classes counts as shared if two
agents or lives have changed it, or if one has while its protocol has others that could read it. That fails the run. A variable of
an installed package gets a note if it has changed, and several processes of applications have had to share that package.

The search can miss a change that is deeply nested, in the middle of a large container, or soon undone.
"""

import collections
import contextlib
import functools
import itertools
import sys
import types
from typing import Any, Callable, Iterable, NamedTuple

from .._native import PACKAGE, native
from ._source_facts import facts
from ._warnings import note, remark

DEPTH_MAX = 4  # the depth to which the containers and objects within a variable are compared
ELEMENTS_MAX = 64  # the elements that are compared at each end of a container, beside its length
FIRST_VALUES = 6_000  # the values that are compared before sampling begins
SKIPPED_STEPS_PER_VALUE = 200
NAMES_MAX = 5  # in a note
_NEVER = 1 << 62
_PLAIN = {int, str, bytes, bool, type(None)}
_CODE = (types.FunctionType, types.BuiltinFunctionType, types.ModuleType, type, classmethod, staticmethod, property)
_HIDDEN = ("__", "_conclave", "_abc_", "_value2member_map_")  # a Flag caches its combinations
_WITHIN = "()"  # ends the name of the state within a function
_CACHED_FUNCTION = type(functools.cache(id))
_SEQUENCES = (list, tuple, collections.deque, set, bytearray)


class _Life(NamedTuple):
    agent: int
    number: int
    protocol: type


class _Layout:
    """Which variables of a module or class are watched. That depends only on their names and on the types of their values."""

    def __init__(self, prefix: str, names: list[str], types_of_values: list[type]) -> None:
        self.names, self.types_of_values = names, types_of_values
        # Each variable is listed with its full name and its position.
        self.plain: list[tuple[str, int]] = []
        self.data: list[tuple[str, int]] = []
        self.classes: list[tuple[str, int]] = []
        self.functions: list[tuple[str, int]] = []
        for at, (name, cls) in enumerate(zip(names, types_of_values)):
            if name.startswith(_HIDDEN):
                continue
            if cls in (types.FunctionType, _CACHED_FUNCTION):
                self.functions.append((f"{prefix}.{name}{_WITHIN}", at))
            if issubclass(cls, type):
                self.classes.append((f"{prefix}.{name}", at))
            elif not issubclass(cls, _CODE):
                group = self.plain if type(cls) is type and cls in _PLAIN else self.data
                group.append((f"{prefix}.{name}", at))


_layouts: dict[str, _Layout] = {}  # the latest layout of each module and class


class _Snapshot:
    """The variables of some modules and of their classes. It keeps no object alive, and calls no method of the user."""

    def __init__(self, modules: Iterable[str]) -> None:
        self.values = 1
        self.states: dict[str, object] = {}
        self._seen: set[int] = set()
        for module in modules:
            self._package, self._is_installed = module.partition(".")[0], module not in _user_modules
            self._add(module, getattr(sys.modules.get(module), "__dict__", {}), module)

    def changes_since(self, earlier: "_Snapshot") -> list[str]:
        if self.states == earlier.states:
            return []
        return [name for name, state in self.states.items() if earlier.states.get(name, self) != state]

    def _add(self, prefix: str, variables: Any, module: str | None) -> None:
        names, values = list(variables), list(variables.values())
        types_of_values, layout = list(map(type, values)), _layouts.get(prefix)
        if layout is None or layout.names != names or layout.types_of_values != types_of_values:
            layout = _layouts[prefix] = _Layout(prefix, names, types_of_values)

        self.values += len(names) + len(layout.plain)
        for name, at in layout.plain:
            self.states[name] = values[at]
        for name, at in layout.data:
            self._seen.clear()
            try:
                self.states[name] = self._state(values[at], DEPTH_MAX)
            except Exception:  # an unusual class is not watched
                pass

        for name, at in layout.functions if self._is_installed else ():
            self._seen.clear()
            with contextlib.suppress(Exception):
                self.states[name] = self._state_within(values[at])

        if module:
            for name, at in layout.classes:
                if (members := vars(values[at])).get("__module__") == module:
                    self._add(name, members, None)

    def _state_within(self, function: Any) -> object:
        if type(function) is _CACHED_FUNCTION:
            return function.cache_info().currsize
        held = [*(function.__defaults__ or ()), *(cell.cell_contents for cell in function.__closure__ or ())]
        return held and self._states(held, DEPTH_MAX)

    def _state(self, value: Any, depth: int) -> object:
        self.values += 1
        cls = type(value)
        if cls in _PLAIN:
            return value
        if cls is float or cls is itertools.count:
            return repr(value)

        address = id(value)  # once, because each call raises an audit event
        if depth == 0 or address in self._seen:
            return address
        self._seen.add(address)

        if issubclass(cls, dict):
            return dict.__len__(value), [self._states(part, depth) for part in (dict.keys(value), dict.values(value))]
        base: Any
        for base in _SEQUENCES:
            if issubclass(cls, base):
                return base.__len__(value), self._states(value if cls is base else list(base.__iter__(value)), depth)

        is_data = cls.__module__ in _user_modules or str(cls.__module__).partition(".")[0] in (self._package, "types", "queue")
        if is_data and cls.__dictoffset__ and not issubclass(cls, _CODE):
            return self._state(object.__getattribute__(value, "__dict__"), depth)
        return address

    def _states(self, values: Any, depth: int) -> list[object]:
        elements = list(itertools.islice(values, ELEMENTS_MAX))
        if len(values) > ELEMENTS_MAX and not isinstance(values, set):
            elements += itertools.islice(reversed(values), ELEMENTS_MAX)
        if _PLAIN.issuperset(map(type, elements)):
            self.values += len(elements)
            return elements
        return [self._state(each, depth - 1) for each in elements]


_user_modules: tuple[str, ...] = ()
_latest: _Snapshot | None = None
_latest_entry: int | None = None  # native.entries() at the end of the step that took it; None if a layer's code went on
_values_compared = 0
_has_skipped = False
_authors: dict[str, set[_Life | None]] = {}  # by variable; None is unknown
_lives: dict[int, _Life] = {}  # the latest life of each agent
_instances: collections.Counter[type] = collections.Counter()  # by protocol
_applications: collections.Counter[str] = collections.Counter()  # the number of processes that name each package
_installed: dict[str, _Snapshot] = {}  # by module, from before any application has used it
changed_packages: set[str] = set()  # like their changes, this outlasts an execution
can_be_copied: Callable[[str], bool] = lambda package: False  # if so, no two processes share the package
_is_inspecting = True  # whether the steps of this execution are inspected
_has_inspected = False  # whether an execution of this process has been inspected
_has_seen_change = False  # whether this process has seen a variable change


def begin_execution(user_modules: Iterable[str]) -> None:
    global _user_modules, _latest, _latest_entry, _values_compared, _has_skipped
    _user_modules, _latest, _latest_entry, _values_compared, _has_skipped = tuple(user_modules), None, None, 0, False
    holders: list[Any] = [_authors, _lives, _instances, _applications]
    for holder in holders:
        holder.clear()


def add_life(agent: int, protocol: type) -> None:
    _instances[protocol] += 1
    _lives[agent] = _Life(agent, _instances[protocol], protocol)


def _changes() -> list[str]:
    """The names of the variables that have changed since the previous call."""
    global _latest, _values_compared, _is_inspecting, _has_inspected, _has_seen_change
    earlier, _latest = _latest, _Snapshot(_user_modules)
    _values_compared += _latest.values
    if earlier is None:
        _is_inspecting, _has_inspected = _has_seen_change or not _has_inspected, True
        return []

    names = _latest.changes_since(earlier)
    _has_seen_change = _has_seen_change or bool(names)
    return names


def before_step() -> None:
    global _values_compared
    if _latest and _latest_entry == native.entries():  # no code has run since, so a new snapshot would be the same
        _values_compared += _latest.values
    else:
        _note_changes_between_steps()


def _note_changes_between_steps() -> None:
    """Unless a step was skipped, only a checker or an outcome can have made a change."""
    if not native.gives_advice():
        return

    for name in _changes():
        if _has_skipped:
            _authors.setdefault(name, set()).add(None)


def after_step(agent: int) -> int:
    """Returns the number of steps to skip."""
    global _has_skipped, _latest_entry
    if _latest is None or not _is_inspecting:
        return _NEVER

    for name in _changes():
        _authors.setdefault(name, set()).add(_lives.get(agent))

    _latest_entry = None if native.in_run() else native.entries()
    _has_skipped = _values_compared > FIRST_VALUES
    return SKIPPED_STEPS_PER_VALUE * _latest.values if _has_skipped else 0


def add_application(names: Iterable[str]) -> None:
    """Takes the names under which it may import installed packages."""
    packages = [name for name in names if name not in sys.stdlib_module_names and name not in (PACKAGE, "__main__")]
    _applications.update(packages)
    watch_imported_packages()


def watch_imported_packages() -> None:
    if not _applications:
        return

    for module in list(sys.modules):
        if module not in _installed and module.partition(".")[0] in _applications and module not in _user_modules:
            _installed[module] = _Snapshot([module])


def find_changed_packages() -> None:
    """Updates `changed_packages`. Requires that no application is running."""
    for module, earlier in _installed.items():
        if (package := module.partition(".")[0]) not in changed_packages and _Snapshot([module]).changes_since(earlier):
            changed_packages.add(package)


def report() -> None:
    global _latest
    if _latest:
        _note_changes_between_steps()
    if not _is_inspecting:
        _latest = None  # a further call has nothing to compare

    mistaken = [name for name, authors in _authors.items() if _is_meant_for_instances(name, authors)]
    if mistaken:
        note("shared_variable", f"several agents have changed {_listed(mistaken)} through `self`, but a container in the body of a "
             "class is one object for all agents: create it in `__init__`")

    shared = [name for name, authors in _authors.items() if _is_shared(authors) and name not in mistaken]
    if shared:
        note("shared_variable", f"agents have changed {_listed(shared)}, which all agents share and which no restart resets, "
             "unlike the memory of a process: keep such state in the agent, or run the code as a `python_application`")

    changed: dict[str, list[str]] = collections.defaultdict(list)
    for module, earlier in _installed.items():
        if _applications[package := module.partition(".")[0]] > 1 and native.gives_advice() and not can_be_copied(package):
            changed[package] += [name for name in _Snapshot([module]).changes_since(earlier) if not name.endswith(_WITHIN)]
    for package, names in changed.items():
        if names:
            remark("shared_library", f"several applications have changed {_listed(names)}, and they share the installed package "
                   f"`{package}`, because a compiled module cannot be loaded twice: if that is more than a cache, try "
                   f"`fresh: [{package}]`")


def _is_meant_for_instances(name: str, authors: set[_Life | None]) -> bool:
    """Code that shares an attribute of its protocol's class on purpose reaches it through the class."""
    owner, _, attribute = name.rpartition(".")
    agents = {author.agent for author in authors
              if author and any(f"{base.__module__}.{base.__name__}" == owner for base in author.protocol.__mro__)}
    return len(agents) > 1 and attribute not in facts().foreign


def _is_shared(authors: set[_Life | None]) -> bool:
    """Reads cannot be seen. But another instance of the author's protocol runs the same code, so it is taken to be a reader."""
    protocols = [protocol for author in authors for protocol in ([author.protocol] if author else _instances)]
    return len(authors - {None}) > 1 or any(_instances[protocol] > 1 for protocol in protocols)


def _listed(names: list[str]) -> str:
    more = f" and {len(names) - NAMES_MAX} more" if len(names) > NAMES_MAX else ""
    return ", ".join(f"`{name}`" for name in sorted(names)[:NAMES_MAX]) + more
