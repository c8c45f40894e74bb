"""Probable mistakes that raise no exception. They become warnings of the run."""

import gc
import sys
import traceback
import warnings
from typing import Any, Callable, NamedTuple

from .._declarations import _registry
from .._native import PACKAGE, native
from .._stdlib._seeding import drawing_modules
from ._imports import is_installed


class SetupError(Exception):
    """The installation cannot run the scenario, so the run ends without a verdict."""


class Unobserved(NamedTuple):
    agent: int | None
    time_ns: int
    exception: BaseException


lost_exceptions: list[Unobserved] = []  # nobody can handle them any more, so they fail the run
_noted: dict[str, str] = {}  # the kind of each text
_remarks: dict[str, str] = {}
import_remarks: dict[str, str] = {}  # these outlast an execution, since an installed module is imported only once
delayed_mains: dict[int, str] = {}  # by agent, the on_start() that has not returned
_collecting = False


def install() -> None:
    show = warnings.showwarning

    def note_or_show(message: Warning | str, category: type[Warning], file: str, line: int, *more: Any) -> None:
        # The time of a garbage collection depends on earlier runs in this process, so a result must not depend on it.
        if category is RuntimeWarning and str(message).endswith("was never awaited") and native.in_run() and not _collecting:
            note("never_awaited", f"{file}:{line}: {message}, so it did not run: add `await`, or pass it to self.spawn()")
        else:
            show(message, category, file, line, *more)

    setattr(warnings, "showwarning", note_or_show)
    warnings.filterwarnings("always", "coroutine .* was never awaited", RuntimeWarning)
    gc.callbacks.append(_collection_changed)
    sys.unraisablehook = _keep_failed_assertion


def _keep_failed_assertion(unraisable: Any) -> None:
    """Python only prints the exceptions of finalisers."""
    if isinstance(unraisable.exc_value, AssertionError) and native.in_run() and not _collecting:
        lost_exceptions.append(Unobserved(None, native.true_ns(), unraisable.exc_value))
    else:
        sys.__unraisablehook__(unraisable)


def _collection_changed(phase: str, statistics: object) -> None:
    global _collecting
    _collecting = phase == "start"
    native.set_collecting(_collecting)


def is_collecting() -> bool:
    """True during a garbage collection, whose time depends on earlier runs in this process."""
    return _collecting


def begin_execution() -> None:
    _noted.clear()
    _remarks.clear()
    native.forget_asks()
    delayed_mains.clear()


def violation(text: str) -> RuntimeError:
    """An error that a real deployment would not have. It fails the run even if a library catches it and retries."""
    error = RuntimeError(text)
    if native.in_run() and not _collecting:
        lost_exceptions.append(Unobserved(native.running_agent(), native.true_ns(), error))
    return error


def refused(text: str) -> RuntimeError:
    """The error for an operation that is not simulated. The run reports it too, because the code may catch the error.

    The user's code then takes a path that the real program never takes. An installed package has usually only probed its system.
    """
    if native.in_run() and not _collecting:
        report = note if _is_called_by_user() else remark
        report("refused_operation", f"refused: {text}")
    return RuntimeError(text)


def _is_called_by_user() -> bool:
    """True if only this package and the standard library stand between the caller and the user's code."""
    for frame, _ in traceback.walk_stack(sys._getframe()):
        if not is_installed(frame.f_code.co_filename) and not frame.f_code.co_filename.startswith("<"):
            return True
        package = str(frame.f_globals.get("__name__")).partition(".")[0]
        if package != PACKAGE and package not in sys.stdlib_module_names:
            return False
    return False


def concealed(text: str) -> str:
    """Replaces each value that the code has received from the shell by `$NAME`."""
    return bytes(native.concealed(text.encode(errors="backslashreplace"))).decode(errors="backslashreplace")


def note(kind: str, text: str) -> None:
    """It becomes a warning of the run."""
    _noted[concealed(text)] = kind


def remark(kind: str, text: str) -> None:
    """It becomes a note of the run, which `--strict` accepts."""
    _remarks[concealed(text)] = kind


def checkpoint() -> Callable[[], None]:
    """Returns a function that forgets all that has been reported since this call."""
    exceptions, noted, remarks = len(lost_exceptions), dict(_noted), dict(_remarks)

    def restore() -> None:
        del lost_exceptions[exceptions:]
        for current, saved in ((_noted, noted), (_remarks, remarks)):
            current.clear()
            current.update(saved)
    return restore


def run_notes() -> list[list[str]]:
    """Returns each note as its text and its kind."""
    numbers = {text for each in _registry.declared if isinstance(each, _registry.Kind) for text in each.ignored_numbers}

    kinds = {text: kind for text, kind in (_remarks | import_remarks).items() if text not in _noted}
    kinds |= dict.fromkeys(numbers, "unknown_name")
    return sorted([text, kind] for text, kind in kinds.items())


def run_warnings() -> list[list[str]]:
    """Returns each warning as its text and its kind. They are sorted, so that both executors give the same list."""
    mains = {f"{place} has not returned, so main() has not begun: start a task that never ends with self.spawn()"
             for place in delayed_mains.values()}
    draws = {f"the installed module `{name}` draws random numbers while it is imported, and they are the same for every seed: "
             "draw them in a function, or install the package with `pip install -e`" for name in drawing_modules}

    kinds = _noted | dict.fromkeys(native.ask_warnings(), "unanswered_ask")
    kinds |= dict.fromkeys(mains, "main_not_started") | dict.fromkeys(draws, "random_import")
    return sorted([text, kind] for text, kind in kinds.items())
