"""Refuses calls that would block or leave the simulation, and watches for code that does not return."""

import os
import signal
import sys
from types import FrameType
from typing import Any, Callable, NoReturn

from .._native import native
from . import _cleanup, _descriptors, _endless_reads, _open_files, _outside
from ._imports import after_import, finder, is_importing
from ._warnings import refused

TICK_SECONDS = 0.25  # of CPU time
TICKS_UNTIL_INTERRUPT = 2
TICKS_UNTIL_EXIT = 8
TICKS_UNTIL_WARNING = 40

_SOCKETS = ("real sockets are outside the simulation, and so are TLS and Unix sockets; TCP and UDP sockets are "
            "simulated if a protocol that may block (`blocking=True`) or has coroutines creates them during the run")
_PROCESSES = "other processes are outside the simulation: run a program as an agent instead (docs/programs.md)"
_SIGNALS = "signals are outside the simulation, and one to this process would reach the simulator"
_NETWORK_EVENTS = {f"socket.{name}" for name in ("bind", "connect", "sendto", "sendmsg", "getaddrinfo", "gethostbyname",
                                                 "gethostbyaddr", "getnameinfo")}
_PROCESS_EVENTS = {"subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.posix_spawn", "os.exec"}
_REFUSED_EVENTS = {
    "socket.__new__": _SOCKETS, **dict.fromkeys(_NETWORK_EVENTS, _SOCKETS), **dict.fromkeys(_PROCESS_EVENTS, _PROCESSES),
    "builtins.input": "input() blocks the simulator while no simulated time passes: use an option",
}
_NOTED_EVENTS: dict[str, Callable[[Any], None]] = {
    "sqlite3.connect": _open_files.note_database, "os.scandir": _open_files.note_scan, "os.listdir": _open_files.note_listing,
    "mmap.__new__": _descriptors.note_mapping}
_WATCHED_EVENTS = {*_REFUSED_EVENTS, *_NOTED_EVENTS, *_cleanup.CHANGING_EVENTS}
_DEBUGGER_MODULES = ("bdb", "pdb")
_exit_process = os._exit
start_real_thread = sys.modules["_thread"].start_new_thread


def install() -> None:
    sys.addaudithook(_audit)
    _refuse(os, "_exit", "os._exit() would end the simulator without a verdict: use self.end_run()")
    after_import("socket", _guard_real_sockets)
    setattr(sys.modules["_thread"], "start_new_thread", _refuse_thread)

    signal.signal(signal.SIGVTALRM, _Watchdog().tick)
    signal.siginterrupt(signal.SIGVTALRM, False)
    _ignore_signal_handlers()
    _endless_reads.install()


def start_watchdog() -> None:
    """A forked process does not inherit the timer."""
    if signal.getitimer(signal.ITIMER_VIRTUAL)[1] == 0:
        signal.setitimer(signal.ITIMER_VIRTUAL, TICK_SECONDS, TICK_SECONDS)


def _in_simulation() -> bool:
    """Libraries may probe their environment while they are imported."""
    return bool(_cleanup.current or (native.in_run() and (finder.in_application or not is_importing())))


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in _open_files.guarded_events:
        if _open_files.is_copying:
            return
        if _open_files.file_guard and not _cleanup.is_crashing():
            _open_files.file_guard.audit(event, arguments)

    if event == "open":
        _open_files.note_open(*arguments)
    elif event not in _WATCHED_EVENTS:
        return
    elif event in _cleanup.CHANGING_EVENTS and _cleanup.is_crashing():
        raise _cleanup.refusal()
    elif event in _NOTED_EVENTS:
        _NOTED_EVENTS[event](arguments[0])
    elif event not in _REFUSED_EVENTS or (event == "builtins.input" and in_debugger()):
        return
    elif _in_simulation():
        raise refused(_REFUSED_EVENTS[event])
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


def _ignore_signal_handlers() -> None:
    """Servers install their own, which would take Ctrl-C from the simulator. An alarm without its handler would end the process."""
    install_handler, set_wakeup_fd = signal.signal, signal.set_wakeup_fd

    def handle(number: int, handler: Any) -> Any:
        if _in_simulation() and number not in (signal.SIGALRM, signal.SIGPROF):
            return signal.getsignal(number) or signal.SIG_DFL
        return install_handler(number, handler)

    setattr(signal, "signal", handle)
    setattr(signal, "set_wakeup_fd", lambda *given, **options: -1 if _in_simulation() else set_wakeup_fd(*given, **options))
    for owner, name in ((signal, "raise_signal"), (os, "abort"), (os, "kill"), (os, "killpg")):
        _refuse(owner, name, _SIGNALS, lambda: bool(_cleanup.current or finder.in_application))


def in_debugger() -> bool:
    frame: FrameType | None = sys._getframe()
    while frame and frame.f_globals.get("__name__") not in _DEBUGGER_MODULES:
        frame = frame.f_back
    return frame is not None


def _refuse_thread(*arguments: object) -> NoReturn:
    """Also during imports: such a thread would run in the middle of agents' steps."""
    raise refused("real threads are not deterministic: use threading.Thread, which is simulated")


def _refuse(owner: Any, name: str, reason: str, applies: Callable[[], bool] = _in_simulation) -> None:
    original: Callable[..., Any] = getattr(owner, name)

    def guarded(*arguments: Any, **options: Any) -> Any:
        if applies():
            raise refused(reason)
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
