"""Imports installed packages before any run, in a temporary folder and under the guards of a process.

A package whose import changes a file or starts a thread is executed again by each process (_package_copies.py).
"""

import _thread
import contextlib
import dataclasses
import importlib
import os
import sys
import tempfile
from typing import Any, Callable, Iterable, Iterator

from .._interpreter import _guards, _open_files
from .._interpreter._imports import WaitingThread, finder, refuse_threads
from .._interpreter._warnings import SetupError
from .._native import native
from . import _compiled_code, _environment, _file_access, _output
from ._agent_folder import AgentFolder
from ._compiled_code import Finding, Guard, guard
from ._package_copies import can_be_copied
from ._root_folder import RootFolder
from ._sources import Sources
from ._syncs import Syncs


@dataclasses.dataclass
class ImportProblems:
    """A package is imported only once, so each run must report these itself."""
    findings: list[Finding] = dataclasses.field(default_factory=list)
    errors: list[Exception] = dataclasses.field(default_factory=list)


def import_guarded(names: list[str], sources: Sources, environment: Iterable[str], refuses: bool) -> dict[str, ImportProblems]:
    """Returns the problems by the name of the module. An import that fails is repeated in the run, which reports it."""
    problems = {name: ImportProblems() for name in names}

    def import_all() -> None:
        for name, found in problems.items():
            _import(name, found, refuses)

    with _folder_of_imports(sources) as folder:
        variables = folder.variables | {"XDG_CACHE_HOME": os.path.join(folder.variables["HOME"], ".cache")}
        with _environment.for_imports([*(f"{name}={value}" for name, value in variables.items()), *environment]):
            if refuses and guard() == Guard.LANDLOCK:
                _on_confined_thread(import_all)
            else:
                import_all()
    return problems


@contextlib.contextmanager
def _replaced(owner: object, **values: object) -> Iterator[None]:
    outer = {name: getattr(owner, name) for name in values}
    vars(owner).update(values)
    try:
        yield
    finally:
        vars(owner).update(outer)


@contextlib.contextmanager
def _folder_of_imports(sources: Sources) -> Iterator[AgentFolder]:
    root, outer_folder, effects_before = RootFolder(), os.getcwd(), set(finder.packages_with_effects)
    native.begin_call_guard(os.fsencode(root.path))
    try:
        with _replaced(_open_files, private_folder=root.path + os.sep):
            folder = AgentFolder(os.path.join(root.path, "0"), sources, guard() != Guard.NONE)
            access = _file_access.FileAccess(folder.mirror, True, None, Syncs(None, None, None))
            os.chdir(folder.variables["PWD"])
            with _replaced(_open_files, application=access), _replaced(tempfile, tempdir=folder.variables["TMPDIR"]):
                yield folder
    finally:
        os.chdir(outer_folder)
        _file_access.reported.clear()
        for relative in [each for each in sys.path_importer_cache if not os.path.isabs(each)]:
            del sys.path_importer_cache[relative]

        # A package that stays shared can remember the files that it has made.
        if all(map(can_be_copied, finder.packages_with_effects - effects_before)):
            with _open_files.copying():
                root.remove()
        else:
            native.remove_at_exit(root.path)


def _import(name: str, problems: ImportProblems, refuses: bool) -> None:
    def admit(package: str) -> None:
        try:
            if refuses:
                _compiled_code.admit_package(package)
        except SetupError as error:  # the importing package may catch it
            problems.errors.append(error)
            raise

    def drop_threads(threads: list[WaitingThread]) -> None:
        try:
            refuse_threads([each for each in threads if not can_be_copied(each.package)])
        except RuntimeError as error:
            problems.errors.append(error)

    native.set_guard_refuses_changes(refuses)
    native.set_guarded_step(True)
    try:
        # A package that keeps a standard stream must get that of the applications.
        with _replaced(sys, stdout=_output.stream, stderr=_output.stream):
            with _replaced(finder, admit_compiled=admit, start_threads=drop_threads), contextlib.suppress(Exception, SystemExit):
                importlib.import_module(name)
    finally:
        native.set_guarded_step(False)
        problems.findings += native.take_guard_findings()


def _on_confined_thread(work: Callable[[], None]) -> None:
    """Landlock restricts a thread for good, and the main thread must still write the results of the command."""
    done: Any = _thread.allocate_lock()

    def run() -> None:
        try:
            if _compiled_code.confine_thread():
                work()
        finally:
            done.release()

    done.acquire()
    _guards.start_real_thread(run, ())
    done.acquire()
