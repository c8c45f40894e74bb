"""Decides which installed packages a process executes for itself, so that no two processes have the same variables.

The interpreter's shared copy of a package goes to the first process that uses it, also through another package. Every other
process, and every later life, executes the package again, together with the packages that import it. That takes about 10% of the
time of the first import. The next execution of a search hands out the shared copy again, unless its variables have changed.

The copies of all dependencies would make a search about twice as slow. So after the first execution, processes share a package
that only other packages import, until an execution has changed its variables. The search then repeats that execution.

A compiled module cannot be executed twice. So a package stays shared if it, or a package that imports it, has one. The note
`shared_library` then reports changes of its variables.
"""

from typing import Iterable

from .._interpreter import _shared_variables
from .._interpreter._imports import finder
from .._native import native
from . import _dependents
from ._test_runners import RUNNERS


class PackageCopies:
    """The owners of the shared copies in one execution."""

    _has_executed = False
    _unwatched: set[str] = set()  # A single run saves the time to watch packages, so any later execution takes them as changed.
    _shared_on_trial: set[str] = set()  # These are shared in the latest execution because they have not changed so far.
    _has_compared = False  # whether `changed_packages` covers that execution

    def __init__(self) -> None:
        self._is_first, PackageCopies._has_executed = not PackageCopies._has_executed, True
        self._is_single_run = native.gives_advice() and native.is_first_process()
        _shared_variables.changed_packages.update(self._unwatched)
        if not self._has_compared:
            _shared_variables.find_changed_packages()
        PackageCopies._has_compared = False
        self._shared_on_trial.clear()
        self._owners: dict[str, object] = {}
        self._sharing: set[tuple[str, object]] = set()  # It has each compiled dependency with the processes that use it.

    @classmethod
    def has_shared_changed_package(cls) -> bool:
        """Call it when an execution has ended."""
        if cls._has_compared or not cls._shared_on_trial:
            return False
        _shared_variables.find_changed_packages()
        cls._has_compared = True
        return not cls._shared_on_trial.isdisjoint(_shared_variables.changed_packages)

    def own_packages(self, process: object, names: set[str], arguments: Iterable[str]) -> set[str]:
        """Gives the process the free shared copies of the packages that it uses, and returns those that it must execute.

        `names` has those that it names or has imported. A package that an argument names, as in `shop:app`, is the user's program.
        """
        programs = {each.partition(":")[0].partition(".")[0] for each in arguments} & finder.shared_packages
        used = _dependents.with_dependencies(names & finder.shared_packages | programs) & finder.shared_packages
        if self._is_single_run:
            self._unwatched.update(used)
        else:
            _shared_variables.watch_packages(filter(can_be_copied, used))
        if self._is_first:
            self._note_compiled_dependencies(process, used - names)
        else:
            on_trial = used - names - programs - _dependents.imported_by(programs) - _shared_variables.changed_packages
            self._shared_on_trial.update(filter(can_be_copied, on_trial))
            used -= on_trial

        taken = {package for package in used if self._owners.setdefault(package, process) is not process}
        needed = taken | programs | (used & _shared_variables.changed_packages) | set(finder.effects)
        return {member for package in needed if can_be_copied(package) for member in _dependents.with_dependents(package)}

    def _note_compiled_dependencies(self, process: object, packages: set[str]) -> None:
        """They stay shared, so a change of their variables needs a note."""
        new = [each for each in sorted(packages & finder.compiled_packages - {"greenlet"}) if (each, process) not in self._sharing]
        self._sharing.update((each, process) for each in new)
        _shared_variables.add_application(new)


def can_be_copied(package: str) -> bool:
    return _dependents.with_dependents(package).isdisjoint([*finder.compiled_packages, *RUNNERS, "_pytest"])
