"""Finds the variables of modules through which agents, or the lives of one agent, share state that real processes would not.

The user's modules are compared before and after steps. That is slow, so after the first steps only a sample of them is inspected,
and a change in another step has an unknown author. Installed packages are compared only between executions and at the end.

Only a search has several executions in one process. After the first, it compares only their beginnings with their ends, until a
variable has changed. _reachable_state.py says what belongs to a variable.

A life of an agent lasts until it restarts without its state. A variable of the user's modules or classes counts as shared if two
agents or lives have changed it, or if one has while its protocol has others that could read it. That fails the run, and so does a
variable of an installed module that the user's code names. Any other variable of an installed package can be a cache, so it only
gets a note if it has changed while several agents or lives have had to share that package.

The search can miss a change that is soon undone.
"""

import collections
import gc
import sys
import types
from typing import Any, Callable, Iterable, NamedTuple

from .._native import PACKAGE, native
from ._cached_results import changed_results
from ._imports import is_third_party
from ._reachable_state import CACHED_FUNCTION, PLAIN, ReachableState
from ._source_facts import facts, is_assigned
from ._warnings import note, remark

FIRST_VALUES = 6_000  # the values that are compared before sampling begins
SKIPPED_STEPS_PER_VALUE = 200
NAMES_MAX = 5  # in a note
_NEVER = 1 << 62
_FUNCTIONS = (types.FunctionType, CACHED_FUNCTION, classmethod, staticmethod, property)
# A Flag caches its combinations. Annotations are created on their first use, from Python 3.14 by a function that holds its class.
_HIDDEN = ("_conclave", "_abc_", "_value2member_map_", "__annotat")
_WITHIN = "()"  # ends the name of the state within a function


class _Life(NamedTuple):
    agent: int
    number: int
    protocol: type


class _Layout:
    """Which variables of a module or class are watched. That depends only on their names and on the types of their values."""

    def __init__(self, prefix: str, names: list[str], types_of_values: list[type], is_installed: bool) -> None:
        self.names, self.types_of_values = names, types_of_values
        # Each variable is listed with its full name and its position.
        self.plain: list[tuple[str, int]] = []
        self.data: list[tuple[str, int]] = []
        self.classes: list[tuple[str, int]] = []
        for at, (name, cls) in enumerate(zip(names, types_of_values)):
            if name.startswith(_HIDDEN) or issubclass(cls, (types.ModuleType, types.BuiltinFunctionType)):
                continue
            if cls in _FUNCTIONS:
                self.data.append((f"{prefix}.{name}{_WITHIN}", at))
            # The interpreter and libraries keep their caches under names with two underscores, but the user can choose one too.
            elif not name.startswith("__") or not is_installed and is_assigned(name):
                group = self.classes if issubclass(cls, type) else self.plain if type(cls) is type and cls in PLAIN else self.data
                group.append((f"{prefix}.{name}", at))

        # An object that a function also holds is reported under the name of its variable.
        self.data.sort(key=lambda each: each[0].endswith(_WITHIN))


_layouts: dict[str, _Layout] = {}  # the latest layout of each module and class


class _Snapshot:
    """The variables of some modules and of their classes. It keeps no object alive, and calls no method of the user."""

    def __init__(self, modules: Iterable[str], reachable: ReachableState) -> None:
        self.values = 1
        self.states: dict[str, object] = {}
        self.reachable = reachable
        for module in modules:
            self._add(module, getattr(sys.modules.get(module), "__dict__", {}), module)
        self.values += reachable.values

    @classmethod
    def of_user_modules(cls) -> "_Snapshot":
        snapshot = cls(_user_modules, ReachableState(_user_modules.__contains__))
        results, values = changed_results()
        snapshot.states |= {f"{name}(...)": state for name, state in results.items() if state}
        snapshot.values += values
        return snapshot

    @classmethod
    def of_installed(cls, module: str) -> "_Snapshot":
        package = module.partition(".")[0]
        return cls([module], ReachableState(lambda name: name.partition(".")[0] == package, is_installed=True))

    def changes_since(self, earlier: "_Snapshot") -> list[str]:
        if self.states == earlier.states:
            return []
        return [name for name, state in self.states.items() if earlier.states.get(name, self) != state]

    def _add(self, prefix: str, variables: Any, module: str | None) -> None:
        names, values = list(variables), list(variables.values())
        types_of_values, layout = list(map(type, values)), _layouts.get(prefix)
        if layout is None or layout.names != names or layout.types_of_values != types_of_values:
            layout = _layouts[prefix] = _Layout(prefix, names, types_of_values, self.reachable.is_installed)

        self.values += len(names) + len(layout.plain)
        for name, at in layout.plain:
            self.states[name] = values[at]
        for name, at in layout.data:
            self.states[name] = self.reachable.of(values[at])

        if module:
            for name, at in layout.classes:
                if (members := vars(values[at])).get("__module__") == module:
                    self._add(name, members, None)


_user_modules: tuple[str, ...] = ()
_latest: _Snapshot | None = None
_latest_entry: int | None = None  # native.entries() at the end of the step that took it; None if a layer's code went on
_values_compared = 0
_has_skipped = False
_authors: dict[str, set[_Life | None]] = {}  # by variable; None is unknown
_lives: dict[int, _Life] = {}  # the latest life of each agent
_life_counts: collections.Counter[int] = collections.Counter()  # by agent
_instances: collections.Counter[type] = collections.Counter()  # by protocol
_applications: collections.Counter[str] = collections.Counter()  # the number of processes that name each package
_watched_packages: set[str] = set()
_installed: dict[str, _Snapshot] = {}  # by module, from before any application has used it
_used_by_components: dict[str, _Snapshot] = {}  # It has their installed modules as they were before the first step.
changed_packages: set[str] = set()  # like their changes, this outlasts an execution
can_be_copied: Callable[[str], bool] = lambda package: False  # if so, no two processes share the package
_is_inspecting = True  # whether the steps of this execution are inspected
_has_inspected = False  # whether an execution of this process has been inspected
_has_seen_change = False  # whether this process has seen a variable change


def begin_execution(user_modules: Iterable[str]) -> None:
    global _user_modules, _latest, _latest_entry, _values_compared, _has_skipped
    _user_modules, _latest, _latest_entry, _values_compared, _has_skipped = tuple(user_modules), None, None, 0, False
    holders: list[Any] = [_authors, _lives, _life_counts, _instances, _applications]
    for holder in holders:
        holder.clear()


def add_life(agent: int, protocol: type) -> None:
    _instances[protocol] += 1
    _lives[agent] = _Life(agent, _instances[protocol], protocol)
    _life_counts[agent] += 1


def running_life() -> tuple[int, int] | None:
    """The agent whose code is running, and the number of its life."""
    agent = native.running_agent() if native.in_run() else None
    return None if agent is None else (agent, _life_counts[agent] or 1)


def _changes() -> list[str]:
    """The names of the variables that have changed since the previous call."""
    global _latest, _values_compared, _is_inspecting, _has_inspected, _has_seen_change
    earlier, _latest = _latest, _Snapshot.of_user_modules()
    # The garbage that the imports have left must not vanish from a weak container in an agent's step.
    if earlier is None and _latest.reachable.has_weak_references and gc.collect():
        _latest = _Snapshot.of_user_modules()
    _values_compared += _latest.values
    if earlier is None:
        _is_inspecting, _has_inspected = _has_seen_change or not _has_inspected, True
        _used_by_components.update({each: _Snapshot.of_installed(each) for each in _installed_modules_in_use()
                                    if each not in _used_by_components})
        return []

    names = _latest.changes_since(earlier)
    _has_seen_change = _has_seen_change or bool(names)
    return names


def _installed_modules_in_use() -> list[str]:
    """Lists the installed modules that the user's modules have imported, or from which they have taken a function or a class."""
    names: set[str] = set()
    for value in (each for module in _user_modules for each in vars(sys.modules.get(module, object)).values()):
        if issubclass(type(value), types.ModuleType):
            names.add(str(object.__getattribute__(value, "__dict__").get("__name__")))
        elif issubclass(type(value), (type, types.FunctionType)):
            names.add(str(value.__module__))

    # The statement `import a.b` gives a name only to `a`.
    if names := {name for name in names if is_third_party(name.partition(".")[0])}.difference(_user_modules):
        for name in (pending := sorted(names)):
            inner = {f"{name}.{word}" for word in facts().foreign}.intersection(sys.modules).difference(names, _user_modules)
            names |= inner
            pending += inner
    return sorted(names)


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
    watch_packages(packages)


def watch_packages(packages: Iterable[str]) -> None:
    """Call it before an application uses their shared copies."""
    if new := set(packages) - _watched_packages:
        _watched_packages.update(new)
        watch_imported_packages()


def watch_imported_packages() -> None:
    if not _watched_packages:
        return

    for module in list(sys.modules):
        if module not in _installed and module.partition(".")[0] in _watched_packages and module not in _user_modules:
            _installed[module] = _Snapshot.of_installed(module)


def find_changed_packages() -> None:
    """Updates `changed_packages`. Requires that no application is running."""
    for module, earlier in _installed.items():
        package = module.partition(".")[0]
        if package not in changed_packages and can_be_copied(package) and _Snapshot.of_installed(module).changes_since(earlier):
            changed_packages.add(package)


def report() -> None:
    global _latest
    if _latest:
        _note_changes_between_steps()
        _report_installed_modules()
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
            names = _Snapshot.of_installed(module).changes_since(earlier)
            changed[package] += [name for name in names if not name.endswith(_WITHIN)]
    for package, names in changed.items():
        if names:
            remark("shared_library", f"several applications have changed {_listed(names)}, and they share the installed package "
                   f"`{package}`, because a compiled module cannot be loaded twice: if that is more than a cache, try "
                   f"`fresh: [{package}]`")


def _report_installed_modules() -> None:
    """An installed module keeps its state between the executions of a search, so the author of a change is unknown."""
    if not (_is_inspecting and native.gives_advice() and _is_shared({None})):
        return

    changed = [name for module, earlier in _used_by_components.items() if module.partition(".")[0] not in _applications
               for name in _Snapshot.of_installed(module).changes_since(earlier) if not name.endswith(_WITHIN)]
    named = [name for name in changed if name.rpartition(".")[2] in facts().foreign]
    for name in named:
        _authors.setdefault(name, set()).add(None)

    if others := [name for name in changed if name not in named]:
        remark("shared_library", f"agents have changed {_listed(others)} in an installed package, which they all share: if that is "
               "more than a cache, run the code as a `python_application`")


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
