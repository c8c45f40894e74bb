"""What a module may do outside the simulation while it is imported. During a run, code may do none of it."""

import sys
from types import FrameType

from .._native import PACKAGE, native
from . import _cleanup, _confinement
from ._imports import is_installed
from ._warnings import import_remarks

allowed = False  # by the scenario
_STARTING_MODULES = ("os", "subprocess", "multiprocessing", "pty", PACKAGE)


def is_allowed() -> bool:
    return allowed and not _confinement.is_confined() and not native.in_run() and _importing_module() is not None


def _importing_module() -> str | None:
    frame: FrameType | None = sys._getframe()
    while frame and frame.f_code.co_name != "<module>":
        frame = frame.f_back
    return frame.f_globals.get("__name__", "") if frame else None


def refusal(action: str) -> str:
    """The text of the error. The run also gets a note, because the module may catch that."""
    text = f"{action} would leave the simulation"
    if not _cleanup.current and (module := _importing_module()) is not None:
        if allowed and _confinement.is_confined():
            return _confinement.refusal(f"left the simulation through {action}")
        text += f" while `{module}` is imported: move that code into a handler, or set `python_outside_access: true`"
        import_remarks[f"refused: {text}"] = "outside_access"
    return text


def require_access(action: str) -> None:
    if not is_allowed():
        raise PermissionError(refusal(action))
    import_remarks[f"`{_importing_module()}` has left the simulation during its import, as `python_outside_access` allows, "
                   "so the seed may not reproduce this run"] = "outside_access"


def check_program() -> None:
    """Installed packages probe the machine with programs such as ldconfig."""
    frame = sys._getframe()
    while frame.f_back and frame.f_globals.get("__name__", "").partition(".")[0] in _STARTING_MODULES:
        frame = frame.f_back
    if not is_installed(frame.f_globals.get("__file__") or ""):
        require_access("another process")
