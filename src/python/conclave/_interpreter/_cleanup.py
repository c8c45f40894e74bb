"""The end of an agent. Its stacks are unwound, which frees its memory and its locks, and so runs its `finally` blocks.

A real crash runs no code, so this code can then write no file and no output. At the end of a run it may still save results, but it
reports no errors, because it finds a network and an event loop that no longer work.

At the end of a run, the stacks of an agent that is down are unwound as in a crash. The code of a crashed agent cannot write or
remove a file, use SQLite, print, log or send, and its unflushed buffers and open transactions are lost. Of an agent that is up, the
standard error and the log records from the level WARNING up are discarded, and its code cannot change the exit code.
"""

import errno
import gc
import io
import sys
from typing import Any, Callable

from . import _carried_files, _descriptors

CHANGING_EVENTS = {f"os.{name}" for name in ("remove", "rename", "mkdir", "rmdir", "link", "symlink", "truncate", "chmod", "chown",
                                             "utime")} | {"sqlite3.connect"}
_WARNING_LEVEL = 30  # logging.WARNING
PROCESSES_PER_DEAD_ONE = 16  # A collection waits until there is one dead process for this many applications.
_ALLOCATIONS_WHILE_WAITING = 100_000  # The collector's threshold is this high meanwhile.

current: "Cleanup | None" = None
has_finalisers = False  # whether the user's modules have finalisers, which a crash must not leave to a later garbage collection
before_crash: list[Callable[[int, bool], object]] = []  # each takes the agent, and whether all its objects are its own
applications: set[int] = set()  # agents whose processes make their own Cleanup
at_end_of_execution: list[Callable[[], object]] = []  # each is called once
_down_at_end: set[int] | None = None  # None until the run has ended
_has_execution_ended = False


class _Nowhere(io.TextIOBase):
    def write(self, text: str) -> int:
        return len(text)


_nowhere: Any = _Nowhere()


class _DeadProcesses:
    """The garbage of dead processes must be finalised as in a crash. A collection visits the objects of all processes, so in a
    large run one serves several deaths. Until then, Python collects rarely, and each of its collections counts as a crash.
    """

    def __init__(self) -> None:
        self._count = 0
        self._descriptors: set[int] = set()  # They are diverted, and may still belong to file objects.
        self._thresholds = gc.get_threshold()
        self._outer: Any = None
        self._has_collected = False

    def add(self, descriptors: set[int]) -> None:
        if not self._count:
            self._thresholds = gc.get_threshold()
            gc.set_threshold(_ALLOCATIONS_WHILE_WAITING)
            gc.callbacks.append(self._around_collection)
        self._count += 1
        self._descriptors |= descriptors

    def collect_if_due(self) -> None:
        if self._has_collected or self._count * PROCESSES_PER_DEAD_ONE >= len(applications):
            self.collect()

    def collect(self) -> None:
        if self._count:
            gc.collect()
            gc.callbacks.remove(self._around_collection)
            gc.set_threshold(*self._thresholds)
            _descriptors.close_unless_in_files(self._descriptors)
            self._count, self._descriptors, self._has_collected = 0, set(), False

    def _around_collection(self, phase: str, statistics: object) -> None:
        global current
        if phase == "start":
            self._outer = current, sys.stdout, sys.stderr
            current, sys.stdout, sys.stderr = Cleanup(-1, crashed=True), _nowhere, _nowhere
        else:
            current, sys.stdout, sys.stderr = self._outer
            self._descriptors, self._has_collected = _descriptors.diverted(self._descriptors), True


dead_processes = _DeadProcesses()


class Cleanup:
    """While it is entered, the running code is that of an agent that ends. An application has a `folder`."""

    def __init__(self, agent: int, crashed: bool, folder: str | None = None) -> None:
        self.crashed, self._agent, self._folder = crashed, agent, folder

    def __enter__(self) -> None:
        global current
        if self.crashed:
            for release in before_crash:
                release(self._agent, self._folder is not None)
            self._diversion = _descriptors.Diversion(self._agent, self._folder)

        self._outer, self._streams, current = current, (sys.stdout, sys.stderr), self
        sys.stdout, sys.stderr = _nowhere if self.crashed else sys.stdout, _nowhere

    def __exit__(self, *exception: object) -> None:
        global current
        if self.crashed and self._folder:
            dead_processes.add(self._diversion.ended_descriptors())
            if _down_at_end is None:  # One collection at the end of the execution serves all later deaths.
                dead_processes.collect_if_due()
        elif self.crashed and has_finalisers:
            gc.collect()

        (sys.stdout, sys.stderr), current = self._streams, self._outer
        if self.crashed:
            self._diversion.end()
        elif _has_execution_ended:
            _carried_files.end_execution()
        if _has_execution_ended and not current:
            end_execution()


def begin(agent: int) -> Cleanup:
    """The simulator is about to destroy an instance."""
    cleanup = Cleanup(agent, crashed=(_down_at_end is None or agent in _down_at_end) and agent not in applications)
    cleanup.__enter__()
    return cleanup


def is_crashing() -> bool:
    return current is not None and current.crashed


def refusal() -> OSError:
    return OSError(errno.EROFS, "the agent has crashed, so it cannot change a file")


def begin_execution() -> None:
    global _down_at_end, _has_execution_ended
    _down_at_end, _has_execution_ended = None, False
    applications.clear()
    _descriptors.shared_files.cache_clear()


def end_run(down: tuple[int, ...]) -> None:
    """The agents that are down must lose their buffers before the open files are saved."""
    global _down_at_end
    _down_at_end = set(down)
    for agent in (_down_at_end - applications) & _descriptors.owners():
        _descriptors.Diversion(agent, None).end()


def end_execution() -> None:
    """Agents can be destroyed before or after this call."""
    global _has_execution_ended
    _has_execution_ended = True
    while at_end_of_execution:
        at_end_of_execution.pop()()


def patch_logging(module: Any) -> None:
    """A handler can keep records in memory, or have a stream of its own."""
    handle = module.Logger.handle

    def handle_unless_ending(logger: Any, record: Any) -> None:
        if current is None or not (current.crashed or record.exc_info or record.levelno >= _WARNING_LEVEL):
            handle(logger, record)
    module.Logger.handle = handle_unless_ending
