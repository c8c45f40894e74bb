"""The module `threading` on simulated threads. Its conditions, events, semaphores and queues are all built on its lock."""

import importlib
import threading
import time
from typing import Any

from .._interpreter._imports import WaitingThread, finder, importing_package
from .._loop import _threads
from .._native import native

_real_ident = threading.get_ident
_real_current_thread = threading.current_thread


class Lock:
    """Waiting threads get it in their order."""
    __slots__ = ("_locked", "_waits", "__weakref__")

    def __init__(self) -> None:
        self._locked = False
        self._waits: list[_threads.Wait] = []

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if timeout != -1:
            if not (blocking and timeout >= 0):
                raise ValueError(f"expected a blocking call with a timeout of 0 or more seconds, found the timeout {timeout}")
            if timeout > threading.TIMEOUT_MAX:
                raise OverflowError(f"expected a timeout of at most threading.TIMEOUT_MAX, found {timeout}")

        if not self._locked:
            self._locked = True
            return True
        if not blocking or timeout == 0:
            _threads.note_poll()
            return False

        wait = _threads.Wait("a lock, queue or event of threads")
        self._waits.append(wait)
        try:
            return wait.block(None if timeout < 0 else timeout)
        except BaseException:
            if wait.woken:
                self.release()
            raise
        finally:
            if wait in self._waits:
                self._waits.remove(wait)

    def release(self, *exception: object) -> None:
        if not self._locked:
            raise RuntimeError("the lock is released, but nobody holds it")
        self._locked = False  # also if the waiting thread is another agent's, which is an error
        if self._waits:
            self._waits.pop(0).wake()
            self._locked = True

    def locked(self) -> bool:
        return self._locked

    __enter__, __exit__, _at_fork_reinit = acquire, release, __init__
    _is_owned = locked  # a Condition would otherwise poll the lock


def _get_ident() -> int:
    thread = _threads.current
    return thread.ident if thread and not thread.is_main else _real_ident()


def _current_thread() -> Any:
    thread = _threads.current
    if not thread or thread.is_main:
        return _real_current_thread()
    if thread.described is None:
        thread.described = threading.Thread(name=thread.name or f"Worker-{thread.ident & 0xffffffff}", daemon=False)
        _mark_started(thread)
    return thread.described


def _mark_started(thread: _threads.Thread) -> None:
    thread.described._ident, thread.described._conclave_ended = thread.ident, threading.Event()
    thread.described._started.set()


def _start(described: Any) -> None:
    """The new thread runs first, until it waits. A thread of an installed module waits for the end of the import."""
    if package := importing_package():
        finder.waiting_threads.append(WaitingThread(package, described))
        described._conclave_ended = threading.Event()
        return

    loop = _threads.agent_loop()
    if not native.in_run():
        raise RuntimeError("a thread that starts during an import belongs to no agent: start it in a handler")
    if loop is None:
        raise RuntimeError(f"threads are not deterministic outside an agent's event loop: {_threads.NEEDS_BLOCKING}")
    if described._started.is_set():
        raise RuntimeError("the thread has been started before")

    def run() -> None:
        try:
            described.run()
        except SystemExit:
            pass
        except Exception as error:
            loop.fail(error)
        finally:
            del loop.started_threads[described]
            described._conclave_ended.set()

    thread = _threads.Thread(loop, described)
    _mark_started(thread)
    loop.started_threads[described] = None
    thread.run(run)


def _join(described: Any, timeout: float | None = None) -> None:
    if not hasattr(described, "_conclave_ended") or described is _current_thread():
        raise RuntimeError("join() needs another thread that has been started")

    if not described._started.is_set():  # it has been started during an import, which cannot wait
        if waiting := [each for each in finder.waiting_threads if each.thread is described]:
            finder.waiting_threads.remove(waiting[0])
            described.run()
        described._conclave_ended.set()
    described._conclave_ended.wait(timeout)


def _is_alive(described: Any) -> bool:
    ended = getattr(described, "_conclave_ended", None)
    return bool(not ended.is_set() if ended else described._started.is_set())


def _enumerate() -> list[Any]:
    """An application's main thread, the caller, and the threads that its agent has started and that have not ended."""
    loop = _threads.agent_loop()
    main = [threading.main_thread()] if loop and loop.is_application else []
    return list(dict.fromkeys([*main, _current_thread(), *getattr(loop, "started_threads", ())]))


def install() -> None:
    vars(threading).update(Lock=Lock, _allocate_lock=Lock, _CRLock=None, _time=time.monotonic, get_ident=_get_ident,
                           current_thread=_current_thread, enumerate=_enumerate, active_count=lambda: len(_enumerate()))
    for name, method in (("start", _start), ("join", _join), ("is_alive", _is_alive)):
        setattr(threading.Thread, name, method)
    setattr(threading, "local", importlib.import_module("_threading_local").local)  # this version uses current_thread()
