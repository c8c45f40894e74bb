"""Keeps the import of an installed package from changing real files, whoever imports it.

The packages of an application are imported before any run, in a temporary folder and under the guards of a process. A package
whose import changes a file or starts a thread is executed again by each process (_package_copies.py).

Any other component sees the real working directory and environment, and so do its packages. Their imports have the same guards.
"""

import builtins
import contextlib
import dataclasses
import errno
import functools
import importlib
import os
import sys
import tempfile
from typing import Any, Callable, Iterable, Iterator, NoReturn

from .._interpreter import _open_files
from .._interpreter._imports import WaitingThread, finder, refuse_threads
from .._interpreter._warnings import SetupError, concealed, import_remarks
from .._native import native
from . import _absolute_paths, _compiled_code, _dependents, _environment, _file_access, _output
from ._agent_folder import AgentFolder
from ._compiled_code import Finding, Guard, guard, on_confined_thread, without_import_lock
from ._component_files import ALLOWING_OPTION
from ._mirror import Mirror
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
                on_confined_thread(import_all)
            else:
                import_all()
    return problems


def import_for_components(name: str, work: Callable[[], Any], may_change_files: bool) -> Any:
    """Runs the code of an installed module that no application imports, and returns the result of `work`."""
    with _replaced(builtins, __import__=_dependents.recording_import):
        if may_change_files:
            return work()

        _absolute_paths.install()
        guard()
        with _temporary_root(is_copied=lambda package: False) as root, _guarding_components(name.partition(".")[0], root):
            if guard() != Guard.LANDLOCK:
                return work()
            with without_import_lock(name):
                return on_confined_thread(work)


@contextlib.contextmanager
def _replaced(owner: object, **values: object) -> Iterator[None]:
    outer = {name: getattr(owner, name) for name in values}
    vars(owner).update(values)
    try:
        yield
    finally:
        vars(owner).update(outer)


@contextlib.contextmanager
def _temporary_root(is_copied: Callable[[str], bool]) -> Iterator[str]:
    """Makes the only folder that the imports may change. `is_copied` tells whether each user of a package executes it again."""
    root, effects_before = RootFolder(), finder.effects.copy()
    native.set_guarded_folder(os.fsencode(root.path))
    try:
        with _replaced(_open_files, private_folder=root.path + os.sep):
            yield root.path
    finally:
        native.set_guarded_folder(os.fsencode(_open_files.private_folder.rstrip(os.sep) or os.devnull))

        # A package that stays shared can remember the files that it has made.
        if all(map(is_copied, finder.effects - effects_before)):
            root.remove()
        else:
            native.remove_at_exit(root.path)


@contextlib.contextmanager
def _supervised(refuses: bool, findings: list[Finding]) -> Iterator[None]:
    did_refuse, was_guarded = _compiled_code.refuse_changes(refuses), native.set_guarded_step(True)
    try:
        yield
    finally:
        native.set_guarded_step(was_guarded)
        _compiled_code.refuse_changes(did_refuse)
        findings += native.take_guard_findings()


@contextlib.contextmanager
def _folder_of_imports(sources: Sources) -> Iterator[AgentFolder]:
    outer_folder = os.getcwd()
    with _temporary_root(can_be_copied) as root:
        try:
            folder = AgentFolder(os.path.join(root, "0"), sources, guard() != Guard.NONE)
            access = _file_access.FileAccess(folder.mirror, True, None, Syncs(None, None, None))
            os.chdir(folder.variables["PWD"])
            with _replaced(_open_files, application=access, file_guard=access):
                with _replaced(tempfile, tempdir=folder.variables["TMPDIR"]):
                    yield folder
        finally:
            os.chdir(outer_folder)
            _file_access.reported.clear()
            for relative in [each for each in sys.path_importer_cache if not os.path.isabs(each)]:
                del sys.path_importer_cache[relative]


@contextlib.contextmanager
def _guarding_components(package: str, root: str) -> Iterator[None]:
    """The changes of Python code go to a mirror, and all others are refused. Each run gets a note about them."""
    temporary, outer_folder = os.path.join(root, "0", "tmp"), os.getcwd()
    with _open_files.copying():
        os.makedirs(temporary)
        mirror = Mirror(os.path.join(root, "0", _open_files.MIRROR_NAME), guard() != Guard.NONE)
    refused: list[str] = []
    findings: list[Finding] = []

    def refuse(path: str, action: str) -> NoReturn:
        refused.append(path)
        raise PermissionError(errno.EACCES, f"an import cannot change a real file without `{ALLOWING_OPTION}`", path)

    access = _file_access.FileAccess(mirror, True, None, None)
    access.report = refuse
    admit = functools.partial(_compiled_code.admit_package, allowing_option=ALLOWING_OPTION)
    try:
        with _replaced(_open_files, file_guard=access), _replaced(tempfile, tempdir=temporary):
            with _replaced(finder, admit_compiled=admit), _supervised(True, findings):
                yield
    finally:
        with contextlib.suppress(FileNotFoundError):
            if _open_files.is_private(os.getcwd()):
                os.chdir(outer_folder)

        copies = [path.removeprefix(mirror.top) for path in mirror.changed if path.startswith(mirror.top + os.sep)]
        _note_prevented_changes(package, {*copies, *refused, *(os.fsdecode(path) for _, _, path in findings if path)})


def _note_prevented_changes(package: str, paths: set[str]) -> None:
    if paths:
        first = os.fsencode(min(paths)).decode(errors="backslashreplace")
        more = f" and {len(paths) - 1} more" if len(paths) > 1 else ""
        text = f"refused: the import of `{package}` would have changed `{first}`{more}"
        import_remarks[concealed(f"{text}: set `{ALLOWING_OPTION}` if the real files must change")] = "refused_operation"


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

    # The threads of a compiled package can act after its import, so the setting stays.
    _compiled_code.refuse_changes(refuses)

    # A package that keeps a standard stream must get that of the applications.
    with _supervised(refuses, problems.findings), _replaced(sys, stdout=_output.stream, stderr=_output.stream):
        with _replaced(finder, admit_compiled=admit, start_threads=drop_threads), contextlib.suppress(Exception, SystemExit):
            importlib.import_module(name)
