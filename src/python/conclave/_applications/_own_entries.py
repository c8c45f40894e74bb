"""The dictionaries of the interpreter in which a process has its own entries, such as the variables of `builtins`.

The standard library is never executed twice, and compiled code holds these dictionaries themselves. So a process puts its entries
into them for each step, and takes out afterwards all that it has changed. That would be too slow for all standard modules, so
these report each assignment to an attribute. The assignments within their functions cannot be seen, but are known from the code.
"""

import dis
import functools
import operator
import types
from typing import Any, Callable

_ABSENT = object()
_COMPILED_TABLES = {"sqlite3": ("adapters", "converters")}


@functools.cache
def _settings_of(module: types.ModuleType) -> list[str]:
    """Lists the variables that its public functions assign, such as the opener of `urllib.request`."""
    variables = vars(module)
    codes = [value.__code__ for name, value in variables.items()
             if isinstance(value, types.FunctionType) and value.__globals__ is variables and not name.startswith("_")]

    # The test of the bytes spares most functions the slow disassembly.
    assigning = [code for code in codes if dis.opmap["STORE_GLOBAL"] in code.co_code[::2]]
    return [each.argval for code in assigning for each in dis.get_instructions(code) if each.opname == "STORE_GLOBAL"]


def _differences(before: dict[str, Any], after: dict[str, Any]) -> dict[str, Any]:
    if len(before) == len(after) and all(map(operator.is_, before.values(), after.values())):
        return {}
    return {name: value for name in before | after if (value := after.get(name, _ABSENT)) is not before.get(name, _ABSENT)}


def _update(entries: dict[str, Any], changes: dict[str, Any]) -> None:
    for name, value in changes.items():
        if value is _ABSENT:
            entries.pop(name, None)
        else:
            entries[name] = value


class _Dictionary:
    def __init__(self, entries: dict[str, Any], always_shared: tuple[str, ...]) -> None:
        self.entries, self.always_shared = entries, always_shared
        self.shared = entries.copy()  # These are the entries without the changes of the process.
        self.own: dict[str, Any] = {}


class OwnEntries:
    def __init__(self) -> None:
        self._dictionaries: dict[int, _Dictionary] = {}
        self._attributes: dict[tuple[object, str], Any] = {}  # It has the values that are not in place.
        self._modules: set[types.ModuleType] = set()

    def add(self, entries: dict[str, Any], always_shared: tuple[str, ...] = ()) -> None:
        """From now on, the changes that the process makes in this dictionary are its own."""
        if (address := id(entries)) not in self._dictionaries:
            self._dictionaries[address] = _Dictionary(entries, always_shared)

    def add_attribute(self, module: object, name: str) -> None:
        """Call it before the process changes the attribute, which is its own from now on."""
        self._attributes.setdefault((module, name), vars(module).get(name, _ABSENT))

    def add_settings(self, module: types.ModuleType) -> None:
        """From now on, what the process sets through the functions of this standard module is its own."""
        if module not in self._modules:
            self._modules.add(module)
            for name in _settings_of(module):
                self.add_attribute(module, name)
            for name in _COMPILED_TABLES.get(module.__name__, ()):
                self.add(getattr(module, name))

    def _swap_attributes(self) -> None:
        for (module, name), value in self._attributes.items():
            if (placed := module.__dict__.get(name, _ABSENT)) is not value:
                self._attributes[module, name] = placed
                _update(vars(module), {name: value})

    def enter(self) -> None:
        self._swap_attributes()
        for each in self._dictionaries.values():
            each.shared = each.entries.copy()
            if each.own:
                _update(each.entries, each.own)

    def leave(self) -> None:
        self._swap_attributes()
        for each in self._dictionaries.values():
            each.own = _differences(each.shared, each.entries)
            if each.own:
                each.own = {name: value for name, value in each.own.items() if name not in each.always_shared}
                _update(each.entries, {name: each.shared.get(name, _ABSENT) for name in each.own})

    def run_shared_import(self, name: str, work: Callable[[], Any]) -> Any:
        """A shared module is executed only once, so its changes are for all processes."""
        before = [(each, each.entries.copy()) for each in self._dictionaries.values()]
        try:
            return work()
        finally:
            for each, entries in before:
                _update(each.shared, _differences(entries, each.entries))
