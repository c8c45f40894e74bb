"""Tasks, futures and handles, and the exceptions in them that nobody takes. The simulator (loop/) makes them, and calls this."""

import asyncio
import builtins
import functools
import gc
import sys
from typing import Any

from .._interpreter._warnings import Unobserved, note, remark
from .._native import native
from . import _lock_cycles

GATHERS_EAGERLY = sys.version_info >= (3, 12)  # it takes the result of a finished future without a callback
_HAS_CALL_GRAPH = sys.version_info >= (3, 14)
_GatheringFuture = getattr(asyncio.tasks, "_GatheringFuture")
_standard_gather = asyncio.tasks.gather
_standard_current_task, _standard_all_tasks = asyncio.current_task, asyncio.all_tasks


class _Task(asyncio.Task[Any]):
    """asyncio keeps tasks and futures in sets, whose order must not depend on addresses."""
    __slots__ = ("number",)
    number: int
    cancel_requested = False  # Task.cancelling() needs Python 3.11

    def __hash__(self) -> int:
        return self.number

    def cancel(self, *arguments: Any, **options: Any) -> bool:
        self.cancel_requested = True
        if self.done():  # asyncio would also discard its exception, and libraries cancel tasks to that end
            self._conclave_note = "cancel() has discarded the {} of a failed task"
            return False
        return super().cancel(*arguments, **options)


class _Replay:
    """The coroutine that a _LateTask runs. Its first step repeats the outcome of a step that has already happened."""
    send = throw = native.replay_first_step
    close = __await__ = NotImplemented  # asyncio requires both names of a coroutine, and calls neither


class _LateTask(_Task):
    """The task of a handler whose coroutine has already begun (loop/lazy_task.hpp)."""
    __slots__ = ("_coro", "_conclave_replay")

    def __init__(self, coroutine: Any, loop: Any, number: int, hash_value: int, context: Any) -> None:
        replay: Any = _Replay()
        self.number, self._coro, self._conclave_replay = hash_value, coroutine, replay
        options: dict[str, Any] = {"name": f"Task-{number}", "context": context}
        super().__init__(replay, loop=loop, **options)

    def get_coro(self) -> Any:
        return self._coro

    def _conclave_renew_cancellation(self: Any) -> None:
        asyncio.Task.cancel(self, self._cancel_message)
        self.uncancel()  # the request has been counted before

    def _conclave_end_replay(self) -> None:
        self._conclave_replay.send, self._conclave_replay.throw = self._coro.send, self._coro.throw


_LateTask.__name__ = _Task.__name__  # the texts of tasks show it, and must not depend on when a task was made


@functools.wraps(_standard_current_task)
def _current_task(loop: Any = None) -> Any:
    task = _standard_current_task(loop)
    return native.enter_lazy_task(loop) if task is None else task


@functools.wraps(_standard_all_tasks)
def _all_tasks(loop: Any = None) -> Any:
    native.make_lazy_task()
    return _standard_all_tasks(loop)


class _Future(asyncio.Future[Any]):
    __slots__ = ("number",)
    number: int

    def __hash__(self) -> int:
        return self.number

    def set_exception(self, error: Any, /) -> None:
        """Libraries keep futures with errors that nobody needs, such as that of a closed connection."""
        super().set_exception(error)
        if isinstance(error, AssertionError):
            _watch_failure(self)


class _TimerHandle(asyncio.TimerHandle):
    __slots__ = ("number",)


def resolve(future: "asyncio.Future[Any] | None", result: object) -> None:
    if future is not None and not future.done():
        future.set_result(result)


def continued_task(handle: Any) -> Any:
    """The task that a handle continues, also after asyncio.sleep(0), or None."""
    task = getattr(handle._callback, "__self__", None)
    return task if isinstance(task, asyncio.Task) else None


# Exceptions.

# The failed tasks and futures of the current execution that nobody has awaited yet.
_failed_tasks: dict[Any, Unobserved] = {}
_failures_kept = 0
_any_task_failed = False


def _has_assertion(error: Any) -> bool:
    """True for a failed assertion, also within the exception group of a TaskGroup."""
    members = error.exceptions if isinstance(error, getattr(builtins, "BaseExceptionGroup", ())) else ()
    return isinstance(error, AssertionError) or any(map(_has_assertion, members))


def _keep_failure(loop: Any, future: Any) -> None:
    """Whenever their number has doubled, it forgets the failures that somebody has taken."""
    global _failures_kept
    if len(_failed_tasks) > 2 * _failures_kept + 64:
        for each in list(_failed_tasks):
            _forget_if_observed(each)
        _failures_kept = len(_failed_tasks)
    _failed_tasks[future] = Unobserved(loop.agent, native.true_ns(), future._exception)


def take_unobserved() -> list[Unobserved]:
    """A future with a `_conclave_note` gives that note instead, unless an assertion has failed."""
    global _any_task_failed, _failures_kept
    found = []
    for task, failure in _failed_tasks.items():
        harmless = hasattr(task, "_conclave_note") and not _has_assertion(failure.exception)
        if task._log_traceback and harmless:
            remark("discarded_exception", task._conclave_note.format(type(failure.exception).__name__))
        elif task._log_traceback:
            found.append(failure)
        task.exception()
    _failed_tasks.clear()

    if _any_task_failed:
        gc.collect()  # any other future reports its unobserved exception when it is destroyed
    _any_task_failed, _failures_kept = False, 0
    return found


def _watch_failure(future: Any) -> None:
    """Its exception counts even if the future is never destroyed."""
    loop = future.get_loop()
    if hasattr(loop, "agent") and not loop.is_closed() and isinstance(future._exception, Exception):
        if _failed_tasks:
            _forget_if_observed(next(reversed(_failed_tasks)))
        _keep_failure(loop, future)


def fail_watched(future: Any, error: Any) -> None:
    asyncio.Future.set_exception(future, error)
    _watch_failure(future)


def task_failed(loop: Any, task: Any) -> None:
    global _any_task_failed
    if loop.is_closed():  # a private loop runs the cleanup of its tasks while the agent ends
        task.exception()
        return

    _any_task_failed = True
    _keep_failure(loop, task)
    loop.call_soon(_forget_if_observed, task)


def _forget_if_observed(task: Any) -> None:
    if not task._log_traceback:
        _failed_tasks.pop(task, None)


def callback_failed(handle: Any, error: BaseException) -> None:
    try:
        raise error  # the handler may read sys.exc_info()
    except (SystemExit, KeyboardInterrupt):
        raise
    except BaseException:
        source = getattr(asyncio, "format_helpers")._format_callback_source(handle._callback, handle._args)
        handle._loop.call_exception_handler({"message": f"Exception in callback {source}", "exception": error, "handle": handle})


# The parts of gather() that loop/gather.cpp leaves to Python.

@functools.wraps(_standard_gather)
def gather(*awaitables: Any, return_exceptions: bool = False) -> Any:
    if not awaitables:
        return _standard_gather()
    outer = native.gather(awaitables, return_exceptions)
    if _HAS_CALL_GRAPH and not outer.done():
        _add_to_call_graph(outer)
    return outer


def _add_to_call_graph(outer: Any) -> None:
    def update(function: str, gathered: Any) -> None:
        for child in gathered._children:
            getattr(asyncio, function)(child, waiter)

    if waiter := native.running_loop() and asyncio.current_task():
        update("future_add_to_awaited_by", outer)
        outer.add_done_callback(functools.partial(update, "future_discard_from_awaited_by"))


def future_and_loop(awaitable: Any, loop: Any) -> tuple[Any, Any]:
    future = asyncio.ensure_future(awaitable, loop=loop)
    return future, loop or getattr(asyncio.futures, "_get_loop")(future)


def cancellation_of(child: Any) -> asyncio.CancelledError:
    return asyncio.CancelledError("" if child._cancel_message is None else child._cancel_message)


def returned_by_gather(error: BaseException) -> None:
    """The caller gets the exception as a result, and seldom looks for an assertion among those."""
    if _has_assertion(error):
        innermost, place = error.__traceback__, ""
        while innermost:
            place = f"{innermost.tb_frame.f_code.co_filename}:{innermost.tb_lineno}: "
            innermost = innermost.tb_next
        note("swallowed_assertion", f"{place}an assertion failed, but gather(return_exceptions=True) returned it as a result, "
             "which fails no check")


def held_by_gather(child: Any) -> None:
    """Its exception is a result, which the caller gets only if the other children end before the run does."""
    _note_unless_taken(child, "gather(return_exceptions=True) has not returned the {} of a failed task, because another task "
                              "has not ended")


def ended_after_gather(child: Any, outer: Any) -> None:
    """A further exception of the type that the caller has got, such as a second timeout, needs no note."""
    error = child._exception if getattr(child, "_log_traceback", False) else None
    raised_type = type(outer and outer._exception)
    if _has_assertion(error) or (error is not None and type(error) is not raised_type):
        _note_unless_taken(child, "gather() has discarded the {} of a failed task, because it had failed or was cancelled")
    elif not child.cancelled():
        child.exception()


def _note_unless_taken(future: Any, text: str) -> None:
    if future not in _failed_tasks:
        _watch_failure(future)
    if future in _failed_tasks:
        future._conclave_note = text
    else:
        future.exception()


def install() -> None:
    _lock_cycles.install()
    _GatheringFuture.set_exception = fail_watched
    for module in (asyncio, asyncio.tasks):
        vars(module).update(gather=gather, current_task=_current_task, all_tasks=_all_tasks)
