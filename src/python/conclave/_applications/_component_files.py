"""Keeps the code of components that are no applications, such as protocols and checkers, from changing real files.

Each execution begins in the real working directory, and has one mirror for them all. It gets the changes of Python code, and a
result folder keeps its files. The supervisor refuses the changes of compiled code (_compiled_code.py).

Most components change no file, so the mirror and its modules are loaded only at the first change.
"""

import builtins
import contextlib
import errno
import functools
import itertools
import os
import posix
import sys
import types
from typing import TYPE_CHECKING, Any, Callable, Iterator, NamedTuple, NoReturn

from .._interpreter import _cleanup, _machine, _open_files
from .._interpreter._imports import after_import, finder, is_third_party
from .._interpreter._path_changes import COPY, absolute, holds_no_data
from .._interpreter._versions import imported_by
from .._interpreter._warnings import note, remark
from .._native import native
from .._stdlib._determinism import START_OF_RUN
from . import _absolute_paths

if TYPE_CHECKING:
    from ._shared_files import ComponentAccess

ALLOWING_OPTION = "python_outside_access: true"
_WRITING_MODULES = ("ctypes", "dbm", "shelve")  # Their compiled code opens files without an audit event.


class _KeptFile(NamedTuple):
    name: str
    path: bytes
    holds_data: bool


class _BeforeFirstChange:
    """Stands for the FileAccess while there is no mirror."""
    protects = True
    mirror = types.SimpleNamespace(has_diverted=False, modules={}, resolve=lambda path, *more: path)

    def copy_of(self, path: Any, folder: int | None, changes: bool) -> str:
        is_needed = changes and not isinstance(path, int) and _is_real_data(absolute(path, folder))
        return _begin_changes().copy_of(path, folder, changes) if is_needed else ""

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        paths = [absolute(arguments[1])] if event == COPY else [path for path, _ in _open_files.changes_of(event, arguments)]
        if any(map(_is_real_data, paths)):
            _begin_changes().audit(event, arguments)


_command_folder = absolute(os.curdir)  # It is empty if the folder has been removed.
_before_first_change = _BeforeFirstChange()
_access: "ComponentAccess | None" = None
_numbers = itertools.count()
_findings: list[Any] = []  # The supervisor has made them while the modules were executed.
_is_protecting = _is_executing = _is_on_confined_thread = False
_must_execute_again = False


def _is_real_data(path: str) -> bool:
    return bool(path) and not (_open_files.is_private(path + os.sep) or holds_no_data(os.path.normpath(path)))


def protect(protects: bool) -> None:
    """Call it before the modules of a scenario run."""
    global _is_protecting
    _end_changes()
    if protects:
        _install()
    _is_protecting, _open_files.file_guard = protects, _before_first_change if protects else None
    native.set_guards_components(protects)


def is_in_charge() -> bool:
    """Whether the present guard of the files is this one, and neither that of an application nor that of an import."""
    return _open_files.file_guard is (_access or _before_first_change)


@contextlib.contextmanager
def lifted() -> Iterator[None]:
    """Meanwhile the real files can change."""
    outer, _open_files.file_guard = _open_files.file_guard, None
    try:
        yield
    finally:
        _open_files.file_guard = outer


@functools.cache
def _install() -> None:
    _absolute_paths.install()
    after_import("tempfile", _use_own_temporary_folder)


def _use_own_temporary_folder(module: Any) -> None:
    """Compiled code can use a temporary file too, because its name is that of the copy."""
    default = module._get_default_tempdir
    module._get_default_tempdir = lambda *given: _folder_beside(_begin_changes(), "tmp") if is_in_charge() else default(*given)
    module.tempdir = None


def _folder_beside(access: "ComponentAccess", name: str) -> str:
    return os.path.join(os.path.dirname(access.mirror.top), name)


def run_module(name: str, code: types.CodeType, work: Callable[[], None]) -> None:
    """Executes a module of the user. It may probe the machine with the programs that installed packages start."""
    def guarded() -> None:
        was_in_component, was_importing = native.set_in_component(True), native.set_guarded_import(True)
        try:
            work()
        finally:
            native.set_guarded_import(was_importing)
            native.set_in_component(was_in_component)
            _findings.extend(native.take_guard_findings())

    packages = {each.partition(".")[0] for each in imported_by(code)}
    if not _is_protecting:
        work()
    elif _is_on_confined_thread or not any(is_third_party(each) or each in _WRITING_MODULES for each in packages):
        guarded()
    else:
        _run_with_compiled_code(name, guarded)


def _run_with_compiled_code(name: str, work: Callable[[], None]) -> None:
    """Landlock cannot be lifted, so only the process of a run confines its main thread."""
    global _is_on_confined_thread, _must_execute_again
    from . import _compiled_code

    _compiled_code.refuse_changes(True)
    if _compiled_code.guard() != _compiled_code.Guard.LANDLOCK:
        work()
    elif _is_executing:
        confine_if_needed()
        work()
    else:
        _is_on_confined_thread = _must_execute_again = True
        try:
            with _compiled_code.without_import_lock(name):
                _compiled_code.on_confined_thread(work)
        finally:
            _is_on_confined_thread = False


def confine_if_needed() -> None:
    """Without the supervisor, it confines the thread of a run as soon as compiled code could change a file."""
    has_compiled_code = finder.compiled_packages - {"greenlet"} or not sys.modules.keys().isdisjoint(_WRITING_MODULES)
    if _is_protecting and _is_executing and has_compiled_code:
        from . import _compiled_code
        _compiled_code.confine_thread()


def end_loading() -> None:
    """The files of the first execution of the modules belong to no run."""
    global _must_execute_again
    if not _is_executing:
        _must_execute_again |= bool(_access or _findings) or absolute(os.curdir) != _command_folder
        _end_changes()


def begin_execution() -> bool:
    """Returns whether the modules must be executed again."""
    global _is_executing, _must_execute_again
    _is_executing = False
    end_loading()
    _findings.clear()
    native.take_guard_findings()  # They belong to an earlier execution.

    _is_executing, must_execute, _must_execute_again = True, _must_execute_again, False
    _cleanup.at_end_of_execution.append(_end_execution)
    return must_execute


def _end_execution() -> None:
    global _is_executing
    if _access:
        _open_files.save()
        native.keep_component_files(functools.partial(_kept_files, _access))
    _is_executing = False
    _end_changes()


def _begin_changes() -> "ComponentAccess":
    global _access
    access: "ComponentAccess" = _access or native.detached(_make_mirror)  # It must not draw from an agent's random stream.
    _access = _open_files.file_guard = access
    return access


@_open_files.copying()
def _make_mirror() -> "ComponentAccess":
    from ._mirror import Mirror
    from ._root_folder import execution_root
    from ._shared_files import ComponentAccess

    root = execution_root.acquire(__name__)
    if not _is_executing:  # The command may end without a run, and an agent can end after its execution.
        native.remove_at_exit(root)
        _cleanup.at_end_of_execution.insert(0, _end_changes)

    # The folders of applications have numbers without a leading zero.
    folder = os.path.join(root, f"00{next(_numbers)}")
    with _machine.own_work("make a temporary folder"):
        os.makedirs(os.path.join(folder, "tmp"))
        access = ComponentAccess(Mirror(os.path.join(folder, _open_files.MIRROR_NAME), True))
    access.report = _refuse
    return access


def _refuse(path: str, action: str) -> NoReturn:
    remark("refused_operation", f"refused: Python code would have {action}: set `{ALLOWING_OPTION}` if the real file must change")
    raise PermissionError(errno.EACCES, f"a component cannot change a real file without `{ALLOWING_OPTION}`", path)


def _end_changes() -> None:
    """The command's own paths are relative to its working directory, so the code's change of that ends too."""
    global _access
    if absolute(os.curdir) != _command_folder:
        with _open_files.copying(), contextlib.suppress(OSError):
            posix.chdir(_command_folder)

    if not _access:
        return
    from ._root_folder import execution_root

    _forget_copies(_folder_beside(_access, ""))
    _access, _open_files.file_guard = None, _before_first_change
    execution_root.release(__name__)


def _forget_copies(folder: str) -> None:
    """The standard library outlasts an execution. A handler of `logging` without a stream opens its file again."""
    if (tempfile := sys.modules.get("tempfile")) and str(tempfile.tempdir).startswith(folder):
        setattr(tempfile, "tempdir", None)

    logging: Any = sys.modules.get("logging")
    for handler in (each() for each in logging._handlerList) if logging else ():
        if isinstance(handler, logging.FileHandler) and handler.stream and not handler.stream.closed:
            if absolute(handler.stream.fileno()).startswith(folder):
                handler.stream.close()
                handler.stream, handler._builtin_open = None, builtins.open


def _written_paths(access: "ComponentAccess") -> list[str]:
    """Lists the files of the mirror that are new or differ from their originals. Requires _open_files.copying()."""
    from ._whole_files import files_below
    paths = [each.path for each in files_below(access.mirror.top)]
    return [path for path in paths if not (access.mirror.is_copy(path) and posix.lstat(path).st_mtime == START_OF_RUN)]


def _shown(real: str) -> str:
    """A path below the working directory is relative."""
    folder = _open_files.with_real_paths(os.path.join(os.getcwd(), ""))
    return os.fsencode(real.removeprefix(folder)).decode(errors="backslashreplace")


@_open_files.copying()
def _kept_files(access: "ComponentAccess") -> list[_KeptFile]:
    names = {path: _shown(path.removeprefix(access.mirror.top)) for path in _written_paths(access)}
    return [_KeptFile("root" + name if os.path.isabs(name) else name, os.fsencode(path), access.mirror.holds_data(path))
            for path, name in names.items()]


def report_compiled_code() -> None:
    """Its refused calls fail the run."""
    if _is_protecting and (compiled_code := sys.modules.get(f"{__package__}._compiled_code")):
        compiled_code.report_findings(None, 0, _findings, ALLOWING_OPTION)
    _findings.clear()


@_open_files.copying()
def report() -> None:
    if not _access:
        return

    top, temporary = _access.mirror.top, _folder_beside(_access, "tmp") + os.sep
    if shared := sorted("a temporary file" if path.startswith(temporary) else f"`{_shown(path.removeprefix(top))}`"
                        for path in _access.shared_paths()):
        more = f" and {len(shared) - 1} more" if len(shared) > 1 else ""
        note("shared_variable", f"an agent could read what another agent or an earlier life has written to {shared[0]}{more}, but "
             "all agents share the files of protocols, and no fault resets them: use the agent's disk, open a log only for "
             "writing, or run the code as a `python_application`")

    removed = [path for path in _access.mirror.changed if not os.path.lexists(path) and os.path.lexists(path.removeprefix(top))]
    paths = sorted({_shown(path.removeprefix(top)) for path in (*_written_paths(_access), *removed)})
    if paths:
        more = f" and {len(paths) - 1} more" if len(paths) > 1 else ""
        remark("refused_operation", f"refused: Python code would have changed `{paths[0]}`{more}, and has changed copies instead: "
               f"set `{ALLOWING_OPTION}` if the real files must change")
