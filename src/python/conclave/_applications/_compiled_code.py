"""Keeps compiled code from changing real files, with the best means that this system has.

Python's own operations are examined earlier, by their audit events. The supervisor (simulator/process/guard/call_guard.hpp) sees
those of compiled code, and this module reports its findings. It does not cover a file's times, or `io_uring`.

Without the supervisor, Landlock confines the thread before a compiled package runs (simulator/process/guard/confinement.hpp). It
cannot be lifted, so all later temporary folders lie within one that it grants. Only the known libraries
(_interpreter/_bypassing.py) are then kept from real sockets. A system with neither refuses compiled packages.
"""

import _thread
import contextlib
import enum
import functools
import importlib
import os
import types
from typing import Any, Callable, Iterable, Iterator

from .._interpreter import _guards, _open_files
from .._interpreter._warnings import SetupError, Unobserved, lost_exceptions, remark
from .._native import native
from ._file_access import is_known_change, report_change
from ._root_folder import RootFolder

Finding = tuple[bool, bytes, bytes]  # whether the call was refused, its action and its path

_granted: RootFolder | None = None  # only with Landlock
_refuses_changes = False


class Guard(enum.Enum):
    SUPERVISOR = enum.auto()
    LANDLOCK = enum.auto()
    NONE = enum.auto()


@functools.cache
def guard() -> Guard:
    """The first call sets the guard up, and must precede all temporary folders of applications."""
    global _granted
    if native.begin_call_guard():
        return Guard.SUPERVISOR
    if not native.can_confine_thread():
        return Guard.NONE

    _granted = RootFolder()
    native.remove_at_exit(_granted.path)
    os.environ["TMPDIR"] = _granted.path
    return Guard.LANDLOCK


def confine_thread() -> bool:
    """Returns whether the compiled code of the calling thread is now guarded."""
    return guard() == Guard.SUPERVISOR or bool(_granted and native.confine_thread(os.fsencode(_granted.path)))


@contextlib.contextmanager
def without_import_lock(name: str) -> Iterator[None]:
    """A package imports itself again through its modules, so another thread would wait for this lock forever."""
    lock = getattr(importlib, "_bootstrap")._get_module_lock(name)
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(RuntimeError):  # A direct call of a loader takes no lock.
            lock.release()
            stack.callback(lock.acquire)
        yield


def on_confined_thread(work: Callable[[], Any]) -> Any:
    """Landlock restricts a thread for good, and the main thread must still write the results of the command."""
    importlib.import_module("threading")  # It takes the thread of its first import for the main one.
    done: Any = _thread.allocate_lock()
    results: list[Any] = []
    errors: list[BaseException] = []

    def run() -> None:
        try:
            if not confine_thread():
                raise SetupError("Landlock has failed to restrict the import of an installed package")
            results.append(work())
        except BaseException as error:
            errors.append(error)
        finally:
            done.release()

    done.acquire()
    _guards.start_real_thread(run, ())
    done.acquire()
    if errors:
        raise errors.pop()
    return results.pop()


def refuse_changes(refuses: bool) -> bool:
    """Tells the supervisor whether to refuse the changes of real files, and returns the previous value."""
    global _refuses_changes
    previous, _refuses_changes = _refuses_changes, refuses
    native.set_guard_refuses_changes(refuses)
    return previous


def admit_package(package: str, allowing_option: str = "outside_changes: report") -> None:
    """Call it before the compiled code of the package runs. Raises SetupError."""
    if not confine_thread():
        raise SetupError(f"the compiled code of `{package}` could change real files, because this system offers neither the "
                         f"notifications of seccomp nor Landlock: allow that with `{allowing_option}`")


def report_findings(agent: int | None, time_ns: int, earlier: Iterable[Finding] = (), allowing_option: str = "") -> None:
    """A refusal fails the run, because a library can ignore its error, or report it without the path.

    Only the components that are no applications have an `allowing_option`.
    """
    for is_refused, raw_action, raw_path in dict.fromkeys([*earlier, *native.take_guard_findings()]):
        path = os.fsdecode(raw_path)
        action = raw_action.decode(errors="backslashreplace")
        if path:
            action += f" `{raw_path.decode(errors='backslashreplace')}`"

        if is_refused:
            advice = ("which is outside its folder: let it write to the working directory" if path else
                      "which is outside the simulation: use a library that does this in Python")
            if allowing_option:
                advice = f"which is outside the simulation: do this in Python, or set `{allowing_option}`"
            owner = "a component" if allowing_option else "an application"
            text = _open_files.with_real_paths(f"compiled code of {owner} would have {action}, {advice}")
            remark("refused_operation", f"refused: {text}")
            lost_exceptions.append(Unobserved(agent, time_ns, PermissionError(text)))
        elif not is_known_change(path):
            report_change(path, action, refuses=False)


def file_of(module: object) -> str:
    """It does not make a lazy module load itself."""
    return str(object.__getattribute__(module, "__dict__").get("__file__")) if issubclass(type(module), types.ModuleType) else ""
