"""Waits in compiled code, which are outside the simulation. The simulator (wait_watchdog.hpp) finds them, and sends a signal.

Such code could wait for ever for a peer that exists only in the simulation. A call that cannot be interrupted ends the command with
the exit code 2.
"""

import faulthandler
import importlib
import signal
from types import FrameType

from .._native import native
from . import _cleanup
from ._guards import in_debugger
from ._warnings import Unobserved, lost_exceptions


class UnsimulatedWait(BaseException):
    """Loops that retry after an Exception do not catch it."""


def install() -> None:
    interruption, stack_request = native.wait_signals()
    signal.signal(interruption, _interrupt)
    faulthandler.register(stack_request, file=2, all_threads=False)


def _interrupt(number: int, frame: FrameType | None) -> None:
    importlib.import_module("select")  # first, because importing it is what imports and applies the patch
    from .._stdlib._select import real_select

    is_harmless = in_debugger() or not (_cleanup.current or native.in_run()) or not real_select([], [2], [], 0)[1]  # a full pipe
    native.note_interruption(not is_harmless)
    if is_harmless:
        return

    place = f" in {frame.f_code.co_name}() of `{frame.f_globals.get('__name__')}`" if frame else ""
    error = UnsimulatedWait(f"a call{place} waits in compiled code, where no simulated event can end it: use a library whose "
                            "sockets, threads and locks are Python's")
    if native.in_run():  # it fails the run even if the code catches it
        lost_exceptions.append(Unobserved(native.running_agent(), native.true_ns(), error))
    raise error
