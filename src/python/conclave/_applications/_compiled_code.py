"""Reports what the guard of the process has found in the system calls of applications (simulator/process/guard/call_guard.hpp).

Python's own operations are examined earlier, by their audit events. Only those of compiled code are refused here.

The guard does not cover the import of an installed package, a file's times, or `io_uring`. Libraries may create scratch files
exclusively in the system's temporary folders.

On a system without the guard, compiled code finds only the copied files through `__file__`, so such a path cannot change the user's
project. Only the known libraries (_interpreter/_bypassing.py) are then kept from real sockets.
"""

import os
import sys
import types

from .._interpreter import _open_files
from .._interpreter._warnings import Unobserved, lost_exceptions, remark
from .._native import native
from . import _file_access

_NAMES_MAX = 3  # in the note


def report_findings(agent: int | None, time_ns: int) -> None:
    """A refusal fails the run, because a library can ignore its error, or report it without the path."""
    for is_refused, raw_action, raw_path in dict.fromkeys(native.take_guard_findings()):
        path = os.fsdecode(raw_path)
        action = raw_action.decode(errors="backslashreplace")
        if path:
            action += f" `{raw_path.decode(errors='backslashreplace')}`"

        if is_refused:
            advice = ("which is outside its folder: let it write to the working directory" if path else
                      "which is outside the simulation: use a library that does this in Python")
            text = _open_files.with_real_paths(f"compiled code of an application would have {action}, {advice}")
            remark("refused_operation", f"refused: {text}")
            lost_exceptions.append(Unobserved(agent, time_ns, PermissionError(text)))
        elif not _file_access.is_known_change(path):
            _file_access.report_change(path, action, refuses=False)


def note_unguarded_modules() -> None:
    """Call it if this system has no guard."""
    packages = sorted((compiled_packages() - {*sys.stdlib_module_names, "greenlet"}) | (sys.modules.keys() & {"ctypes"}))
    if packages:
        names = ", ".join(f"`{name}`" for name in packages[:_NAMES_MAX]) + (" and others" if len(packages) > _NAMES_MAX else "")
        remark("unguarded_code", f"this system offers no seccomp notifications, so the compiled code of {names} can change a real "
               "file through its absolute path, and sees only those files of the project that have been copied")


def compiled_packages() -> set[str]:
    """The imported packages that have a compiled module."""
    return {name.partition(".")[0] for name, module in list(sys.modules.items()) if file_of(module).endswith(".so")}


def file_of(module: object) -> str:
    """It does not make a lazy module load itself."""
    return str(object.__getattribute__(module, "__dict__").get("__file__")) if issubclass(type(module), types.ModuleType) else ""
