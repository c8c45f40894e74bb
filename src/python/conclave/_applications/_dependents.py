"""Finds the installed packages that import another one, as the extensions of Flask import Flask.

If a process has its own copy of a package, such a dependent would keep the objects of some other copy.
"""

import builtins
import collections
import sys
from typing import Any, Callable, Iterable

from .._native import PACKAGE
from .._stdlib._seeding import ImportScope

_OWN_PACKAGES = {PACKAGE, *sys.stdlib_module_names}
_import = builtins.__import__
_importers: dict[str, set[str]] = collections.defaultdict(set)
_imported: dict[str, set[str]] = collections.defaultdict(set)


def _ignore(*arguments: object) -> None:
    pass


before_use: Callable[[str, str], None] = _ignore  # The running process takes each imported package, and the importing module.
after_use: Callable[[str, Iterable[str]], None] = _ignore  # It takes each standard module that other code imports, and its names.


def recording_import(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
    """Replaces builtins.__import__."""
    if level:
        return _import(name, globals, locals, fromlist, level)

    note_import(name, importer := str(globals.get("__name__")) if type(globals) is dict else "")
    module = _import(name, globals, locals, fromlist, level)
    if name.partition(".")[0] in sys.stdlib_module_names and importer.partition(".")[0] not in _OWN_PACKAGES:
        after_use(name, fromlist or ())
    return module


def note_import(name: str, importer: str = "") -> None:
    package = name.partition(".")[0]
    if package not in sys.stdlib_module_names and package != PACKAGE:
        if ImportScope.current and ImportScope.current.installed_module:
            add_dependent(package, ImportScope.current.installed_module.partition(".")[0])
        before_use(package, importer)


def add_dependent(package: str, dependent: str) -> None:
    if dependent not in sys.stdlib_module_names and dependent != PACKAGE:
        _importers[package].add(dependent)
        _imported[dependent].add(package)


def with_dependents(package: str | None) -> set[str]:
    """The package, and those that have so far imported it, directly or not, during their own import."""
    return _reachable([package] if package else [], _importers)


def with_dependencies(packages: Iterable[str]) -> set[str]:
    """The packages, and those that they have so far imported, directly or not, during their own import."""
    return _reachable(packages, _imported)


def imported_by(packages: set[str]) -> set[str]:
    """The packages that these have imported directly, during their own import."""
    return {name for package in packages for name in _imported[package]}


def _reachable(first: Iterable[str], neighbours: dict[str, set[str]]) -> set[str]:
    found = list(first)
    for each in found:
        found += neighbours[each].difference(found)
    return set(found)
