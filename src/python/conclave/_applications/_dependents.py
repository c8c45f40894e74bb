"""Finds the installed packages that import another one, as the extensions of Flask import Flask.

If a process has its own copy of a package, such a dependent would keep the objects of some other copy.
"""

import builtins
import collections
import sys
from typing import Any

from .._native import PACKAGE
from .._stdlib._seeding import ImportScope

_import = builtins.__import__
_importers: dict[str, set[str]] = collections.defaultdict(set)


def recording_import(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
    """Replaces builtins.__import__."""
    if level == 0 and ImportScope.current and (importer := ImportScope.current.installed_module):
        _importers[name.partition(".")[0]].add(importer.partition(".")[0])
    return _import(name, globals, locals, fromlist, level)


def with_dependents(package: str | None) -> set[str]:
    """The package, and those that have so far imported it, directly or not, during their own import."""
    found = [package] if package else []
    for each in found:
        found += _importers[each].difference(found, sys.stdlib_module_names, [PACKAGE])
    return set(found)


def imported_by(packages: set[str]) -> set[str]:
    """The packages that these have imported directly, during their own import."""
    return {name for name, importers in _importers.items() if not importers.isdisjoint(packages)} if packages else set()
