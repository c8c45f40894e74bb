"""Imports an application's installed packages when its scenario is loaded. Otherwise each process of a search would import them.

It takes only the imports with which a module begins, because other code may prepare an import, as by setting a variable.

These imports see the variables of `environment` that have no placeholder. They run in a folder of their own (_import_sandbox.py).
"""

import ast
import builtins
import contextlib
import functools
import importlib
import sys
from importlib.machinery import PathFinder
from typing import Iterable

from .._interpreter._warnings import SetupError
from . import _dependents, _environment, _output
from ._import_sandbox import ImportProblems, import_guarded
from ._sources import Sources

_problems: dict[tuple[str, bool], ImportProblems] = {}  # by the module, and by whether its changes were refused


def preload(sources: Sources, run: str, arguments: Iterable[str], environment: Iterable[str], fresh: Iterable[str],
            refuses_changes: bool) -> list[ImportProblems]:
    """Returns the problems that each run must report. Raises SetupError."""
    search = _ImportSearch(sources, {*fresh})
    first = run.removesuffix(".py").partition(":")[0]
    if sources.module_named(first) is not None or ":" in run or _is_package(first):
        search.visit(first)
    for argument in arguments:
        if sources.module_named(argument.partition(":")[0]) is not None:
            search.visit(argument.partition(":")[0])

    outer_import = builtins.__import__
    setattr(builtins, "__import__", _dependents.recording_import)
    try:
        missing = [name for name in search.found if name not in sys.modules and (name, refuses_changes) not in _problems]
        if all(name.partition(".")[0] in sys.stdlib_module_names for name in missing):
            _import_standard_modules(missing, environment)
        else:
            found = import_guarded(missing, sources, environment, refuses_changes)
            _problems.update({(name, refuses_changes): each for name, each in found.items()})
    finally:
        setattr(builtins, "__import__", outer_import)

    problems = [_problems[name, refuses_changes] for name in search.found if (name, refuses_changes) in _problems]
    for error in (error for each in problems for error in each.errors if isinstance(error, SetupError)):
        raise error
    return problems


def _import_standard_modules(names: list[str], environment: Iterable[str]) -> None:
    """They change no file, so they need no folder."""
    with _environment.for_imports(environment):
        with contextlib.redirect_stdout(_output.stream), contextlib.redirect_stderr(_output.stream):
            for name in names:
                with contextlib.suppress(Exception, SystemExit):
                    importlib.import_module(name)


def _is_package(name: str) -> bool:
    """A plain module of `python -m` would be executed twice."""
    spec = PathFinder.find_spec(name) if name.isidentifier() else None
    return bool(spec and spec.submodule_search_locations)


class _ImportSearch:
    def __init__(self, sources: Sources, fresh: set[str]) -> None:
        self._sources, self._skipped = sources, fresh | sources.own_names
        self._seen: set[str] = set()
        self.found: list[str] = []  # the installed modules, in the order of their imports

    def visit(self, name: str) -> bool:
        """Returns false if importing the module runs code of the user."""
        source = self._sources.module_named(name)
        is_program = name.partition(".")[0] == self._sources.installed_program  # each process executes it, as if it were fresh
        if source is not None:
            if name in self._seen:
                return is_program
            self._seen.add(name)
            imported, is_all = _leading_imports(source)
            return (all(self.visit(each) for each in imported) and is_all) or is_program

        if is_program or name.partition(".")[0] in self._skipped:
            return name.partition(".")[0] not in self._sources.own_names

        if name not in self.found:
            self.found.append(name)
        return True


@functools.lru_cache(maxsize=256)
def _leading_imports(source: bytes) -> tuple[list[str], bool]:
    """The names of the modules, and whether nothing follows them."""
    names: list[str] = []
    with contextlib.suppress(SyntaxError, ValueError):
        for statement in ast.parse(source).body:
            if isinstance(statement, ast.Import):
                names += [each.name for each in statement.names]
            elif isinstance(statement, ast.ImportFrom) and statement.module and not statement.level:
                names.append(statement.module)
            elif not (isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)):
                return names, False
        return names, True
    return [], False
