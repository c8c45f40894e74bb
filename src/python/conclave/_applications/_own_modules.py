"""The entries of `sys.modules` that differ between a process and the rest of the interpreter.

A process can have hundreds of modules, and most steps import none. So each exchange reuses the lists of the previous one.
"""

import sys
from typing import Any, Iterable, NamedTuple


class _Side(NamedTuple):
    modules: dict[str, Any]
    values: list[Any] | None = None  # It has the module or None for each name, unless a name has been added since.


class OwnModules:
    def __init__(self, names: Iterable[str], first: dict[str, Any]) -> None:
        """The process begins with the modules of `first`, and finds none under the other names."""
        self._names = dict.fromkeys([*first, *sorted(names)])
        self._placed, self._waiting = _Side({}), _Side(first)
        self._only_placed: Iterable[str] = ()
        self._only_waiting: Iterable[str] = ()

    def __contains__(self, name: str) -> bool:
        return name in self._names

    def waiting(self) -> dict[str, Any]:
        """Returns the modules that are not in place. Between the steps of the process, they are its own."""
        return self._waiting.modules

    def add(self, name: str) -> None:
        """From now on, the module that the process has under this name is its own."""
        self._names[name] = None

    def hide(self, name: str) -> None:
        """Takes a shared module away from the running process."""
        if name not in self._names:
            self.add(name)
            self._waiting = _Side(self._waiting.modules | {name: sys.modules.pop(name)})

    def swap(self) -> None:
        values = list(map(sys.modules.get, self._names))
        if values != self._placed.values:
            self._placed = _Side({name: sys.modules[name] for name in self._names if name in sys.modules}, values)
            self._only_placed = self._placed.modules.keys() - self._waiting.modules.keys()
            self._only_waiting = self._waiting.modules.keys() - self._placed.modules.keys()

        for name in self._only_placed:
            sys.modules.pop(name, None)
        sys.modules.update(self._waiting.modules)
        self._placed, self._waiting = self._waiting, self._placed
        self._only_placed, self._only_waiting = self._only_waiting, self._only_placed
