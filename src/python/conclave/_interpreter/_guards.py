"""Refuses calls that would block or leave the simulation, and watches for code that does not return."""

import os
import signal
import sys
from types import FrameType
from typing import Any, Callable, NoReturn

from .._native import native
from . import _open_files, _outside
from ._imports import after_import, is_importing

TICK_SECONDS = 0.25  # of CPU time
TICKS_UNTIL_INTERRUPT = 2
TICKS_UNTIL_EXIT = 8
TICKS_UNTIL_WARNING = 40

_SOCKETS = ("real sockets are outside the simulation, and so are TLS, Unix sockets and socketpair(); TCP and UDP sockets are "
            "simulated if a protocol that may block (`blocking=True`) or has coroutines creates them during the run")
_PROCESSES = "other processes are outside the simulation: run a program as an agent instead (docs/programs.md)"
_NETWORK_EVENTS = {f"socket.{name}" for name in ("bind", "connect", "sendto", "sendmsg", "getaddrinfo", "gethostbyname",
                                                 "gethostbyaddr", "getnameinfo")}
_PROCESS_EVENTS = {"subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.posix_spawn", "os.exec"}
_REFUSED_EVENTS = {
    "socket.__new__": _SOCKETS, **dict.fromkeys(_NETWORK_EVENTS, _SOCKETS), **dict.fromkeys(_PROCESS_EVENTS, _PROCESSES),
    "builtins.input": "input() blocks the simulator while no simulated time passes: use an option",
}
_DEBUGGER_MODULES = ("bdb", "pdb")
_exit_process = os._exit


def install() -> None:
    sys.addaudithook(_audit)
    _refuse(os, "_exit", "os._exit() would end the simulator without a verdict: use self.end_run()")
    after_import("socket", _guard_real_sockets)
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
    elif event not in _REFUSED_EVENTS or (event == "builtins.input" and _in_debugger()):
        return
    elif _in_simulation():
        raise RuntimeError(_REFUSED_EVENTS[event])
    elif event in _PROCESS_EVENTS:
        _outside.check_program()
    elif event == "socket.bind" and arguments[1] == ("::1", 0):  # libraries probe for IPv6 like this
        raise OSError("the simulated network has no IPv6")
    elif event in _NETWORK_EVENTS:
        _outside.require_access(f"{event}()")


def _guard_real_sockets(module: Any) -> None:
    """Python would ask the real resolver about a host before it raises the audit event."""
    def guarded(name: str) -> Callable[..., Any]:
        def method(*arguments: Any) -> Any:
            _audit(f"socket.{name.removesuffix('_ex')}", arguments)
            return getattr(module.SocketType, name)(*arguments)
        return method
    for name in ("bind", "connect", "connect_ex", "sendto", "sendmsg"):
        setattr(module.socket, name, guarded(name))


def _in_debugger() -> bool:
    frame: FrameType | None = sys._getframe()
    while frame and frame.f_globals.get("__name__") not in _DEBUGGER_MODULES:
        frame = frame.f_back
    return frame is not None


def _refuse_thread(*arguments: object) -> NoReturn:
    """Also during imports: such a thread would run in the middle of agents' steps."""
    raise RuntimeError("real threads are not deterministic: use threading.Thread, which is simulated")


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
