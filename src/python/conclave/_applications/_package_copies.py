"""Decides which installed packages a process executes for itself, so that no two processes have the same variables.

The interpreter's shared copy of a package goes to the first process that names it. Every other process, and every later life,
executes the package again, together with the packages that import it. That takes about 10% of the time of the first import. The
next execution of a search hands out the shared copy again, unless its variables have changed.

A compiled module cannot be executed twice. So a package stays shared if it, or a package that imports it, has one. The note
`shared_library` then reports changes of its variables.
"""

from typing import Iterable

from .._interpreter import _shared_variables
from .._interpreter._imports import finder
from . import _dependents
from ._test_runners import RUNNERS


class PackageCopies:
    """The owners of the shared copies in one execution."""

    def __init__(self) -> None:
        _shared_variables.find_changed_packages()
        self._owners: dict[str, object] = {}

    def own_packages(self, process: object, names: set[str], arguments: Iterable[str]) -> set[str]:
        """Gives the process the free shared copies of the imported packages that it names, and returns those that it must execute.

        A package that an argument names, as in `shop:app`, is the user's program. So the process also names its imports.
        """
        programs = {each.partition(":")[0].partition(".")[0] for each in arguments} & finder.shared_packages
        named = (names | _dependents.imported_by(programs)) & finder.shared_packages

        taken = {package for package in named if self._owners.setdefault(package, process) is not process}
        needed = taken | programs | (named & _shared_variables.changed_packages) | set(finder.effects)
        return {member for package in needed if can_be_copied(package) for member in _dependents.with_dependents(package)}


def can_be_copied(package: str) -> bool:
    return _dependents.with_dependents(package).isdisjoint([*finder.compiled_packages, *RUNNERS, "_pytest"])
