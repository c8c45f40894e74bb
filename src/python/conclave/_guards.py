"""Refuses calls that would block or leave the simulation, and watches for code that does not return."""

import os
import signal
import sys
import time
from types import FrameType
from typing import Any, Callable, NoReturn

from . import _open_files
from ._imports import after_import, is_importing
from ._native import native

TICK_SECONDS = 0.25  # of CPU time
TICKS_UNTIL_INTERRUPT = 2
TICKS_UNTIL_EXIT = 8
TICKS_UNTIL_WARNING = 40

_THREADS = "threads are not deterministic: use asyncio tasks"
_SOCKETS = "sockets are outside the simulation: use asyncio's streams or datagram endpoints, self.send() or self.ask()"
_PROCESSES = "other processes are outside the simulation: run a program as an agent instead (docs/programs.md)"
_BLOCKING = "blocks the simulator while no simulated time passes"
_REFUSED_EVENTS = {
    "socket.__new__": _SOCKETS, "socket.getaddrinfo": _SOCKETS, "socket.gethostbyname": _SOCKETS,
    "subprocess.Popen": _PROCESSES, "os.system": _PROCESSES, "os.fork": _PROCESSES, "os.posix_spawn": _PROCESSES,
    "builtins.input": f"input() {_BLOCKING}: use an option",
}
_DEBUGGER_MODULES = ("bdb", "pdb")
_exit_process = os._exit


def install() -> None:
    sys.addaudithook(_audit)
    _refuse(time, "sleep", f"time.sleep() {_BLOCKING}: use `await asyncio.sleep()`, self.set_timer() or self.spend()")
    _refuse(os, "_exit", "os._exit() would end the simulator without a verdict: use self.end_run()")
    after_import("select", lambda module: _refuse(module, "select", f"select() {_BLOCKING}"))
    after_import("threading", _guard_threading)
    after_import("concurrent.futures.thread", _patch_thread_pool)
    setattr(sys.modules["_thread"], "start_new_thread", _refuse_thread)
    signal.signal(signal.SIGVTALRM, _Watchdog().tick)
    signal.siginterrupt(signal.SIGVTALRM, False)


def start_watchdog() -> None:
    """A forked process does not inherit the timer."""
    if signal.getitimer(signal.ITIMER_VIRTUAL)[1] == 0:
        signal.setitimer(signal.ITIMER_VIRTUAL, TICK_SECONDS, TICK_SECONDS)


def _in_simulation() -> bool:
    """Libraries may probe their environment while they are imported."""
    return bool(native.in_run()) and not is_importing()


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event == "open":
        _open_files.note_open(*arguments)
    elif event in ("sqlite3.connect", "os.scandir"):
        _open_files.note_use(arguments[0])
    elif event in _REFUSED_EVENTS and _in_simulation() and not (event == "builtins.input" and _in_debugger()):
        raise RuntimeError(_REFUSED_EVENTS[event])


def _in_debugger() -> bool:
    frame: FrameType | None = sys._getframe()
    while frame and frame.f_globals.get("__name__") not in _DEBUGGER_MODULES:
        frame = frame.f_back
    return frame is not None


def _patch_thread_pool(module: Any) -> None:
    from ._executors import submit_inline
    module.ThreadPoolExecutor.submit = submit_inline


def _refuse_thread(*arguments: object) -> NoReturn:
    """Also during imports: such a thread would run in the middle of agents' steps."""
    raise RuntimeError(_THREADS)


def _guard_threading(module: Any) -> None:
    module.Thread.start = _refuse_thread
    _refuse(module.Condition, "wait", f"waiting for a thread {_BLOCKING}: use asyncio.Queue or asyncio.Event")


def _refuse(owner: Any, name: str, reason: str) -> None:
    original: Callable[..., Any] = getattr(owner, name)

    def guarded(*arguments: Any, **options: Any) -> Any:
        if _in_simulation():
            raise RuntimeError(reason)
        return original(*arguments, **options)
    setattr(owner, name, guarded)


class _Watchdog:
    """The simulator looks for Ctrl-C between steps, so this must end a step that never returns."""

    def __init__(self) -> None:
        self.call = self.ticks = self.ticks_since_interrupt = 0

    def tick(self, number: int, frame: FrameType | None) -> None:
        call = native.entries()
        if call != self.call:
            self.call, self.ticks, self.ticks_since_interrupt = call, 0, 0
        self.ticks += 1
        self.ticks_since_interrupt += native.interrupt_asked()
        if self.ticks == TICKS_UNTIL_WARNING and frame:
            print(f"conclave: warning: one call of Python code has run for {self.ticks * TICK_SECONDS:g} s, and is now at "
                  f"{frame.f_code.co_filename}:{frame.f_lineno}; Ctrl-C ends it", file=sys.stderr)
        if self.ticks_since_interrupt >= TICKS_UNTIL_EXIT:  # the code catches KeyboardInterrupt
            _exit_process(128 + signal.SIGINT)
        if self.ticks_since_interrupt >= TICKS_UNTIL_INTERRUPT:
            native.abort()
            raise KeyboardInterrupt
