"""Thread pools of simulated threads. A function begins when it is submitted, if a worker is free.

Libraries keep pools in their modules, so each agent has its own workers in each pool.
"""

import collections
import concurrent.futures
import functools
from typing import Any, Callable

from .._interpreter._warnings import Unobserved, lost_exceptions, remark
from .._loop import _threads
from .._native import native

DEFAULT_WORKERS = 32  # Python's default is at most this, and depends on the machine's processors
Job = Callable[[], object]


class _Result(concurrent.futures.Future[Any]):
    """wait() and as_completed() keep futures in sets, whose order must not depend on addresses."""

    def __init__(self, number: int) -> None:
        super().__init__()
        self.number = number

    def __hash__(self) -> int:
        return self.number

    def fail(self, error: BaseException) -> None:
        """A failed assertion fails the run unless some code asks for it, as that of an asyncio task does."""
        if isinstance(error, AssertionError) and native.in_run():
            lost_exceptions.append(Unobserved(native.running_agent(), native.true_ns(), error))
        self.set_exception(error)

    def result(self, timeout: float | None = None) -> Any:
        try:
            self.exception(timeout)
            return super().result()
        finally:
            del self  # the traceback would form a cycle with this frame

    def exception(self, timeout: float | None = None) -> Any:
        error = super().exception(timeout)
        lost_exceptions[:] = [each for each in lost_exceptions if each.exception is not error]
        return error

    def cancel(self) -> bool:
        """Executor.map() cancels the remaining results when one has raised an exception."""
        if self.done() and not self.cancelled():
            self.exception()
        return bool(super().cancel())


class Workers:
    """Without an event loop, a job runs in its caller and cannot wait."""

    def __init__(self, loop: Any, most: int | None = None, initialise: Job = bool, name_prefix: str = "") -> None:
        self._loop, self._most, self._initialise, self._name_prefix = loop, most, initialise, name_prefix
        self._idle: list[_threads.Thread | None] = []
        self._busy = self.submitted = 0
        self._queued: collections.deque[tuple[Job, Any]] = collections.deque()
        self._finished = _threads.Signal()

    def submit(self, job: Job, future: Any) -> None:
        """The job resolves the future, and raises no Exception."""
        if self._loop and self._busy >= (self._most or DEFAULT_WORKERS):
            if not self._most:
                remark("default_thread_pool", f"functions have waited for one of the {DEFAULT_WORKERS} threads of a default pool, "
                       "whose real size depends on the machine: give a ThreadPoolExecutor `max_workers`")
            self._queued.append((functools.partial(_threads.copy_context().run, job), future))
            return

        is_new = not self._idle
        thread = (self._loop and _threads.Thread(self._loop)) if is_new else self._idle.pop()
        if thread and is_new and self._name_prefix:
            thread.name = f"{self._name_prefix}_{self._busy}"

        def work() -> None:
            self._busy += 1
            try:
                if is_new:
                    self._initialise()
                job()
                while self._queued:
                    self._queued.popleft()[0]()
            finally:
                self._busy -= 1
            self._idle.append(thread)
            self._finished.notify()

        if thread:
            thread.run(work)
        else:
            work()

    def shut_down(self, wait: bool, cancel: bool) -> None:
        while cancel and self._queued:
            self._queued.popleft()[1].cancel()
        if wait:
            _threads.wait_until(lambda: not self._busy, [self._finished], None, "Executor.shutdown()")


def workers_of(pool: Any) -> Workers:
    """The running agent's workers in this pool."""
    loop = _threads.agent_loop()
    state = loop.library_state.setdefault(pool, {}) if loop else vars(pool)
    if "_conclave_workers" not in state:
        state["_conclave_workers"] = Workers(loop, getattr(pool, "_conclave_most", None), _initialiser(pool),
                                             getattr(pool, "_conclave_name_prefix", ""))
    workers: Workers = state["_conclave_workers"]
    return workers


def _initialiser(pool: Any) -> Job:
    make: Any = getattr(pool, "_create_worker_context", None)
    if make:  # since Python 3.14
        return lambda: make().initialize()
    return functools.partial(getattr(pool, "_initializer", None) or (lambda *ignored: None), *getattr(pool, "_initargs", ()))


def _submit(pool: Any, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> _Result:
    if pool._shutdown:
        raise RuntimeError("the executor is shut down, and takes no more functions")

    workers = workers_of(pool)
    workers.submitted += 1
    result = _Result(workers.submitted)

    def job() -> None:
        if result.set_running_or_notify_cancel():
            try:
                result.set_result(function(*arguments, **options))
            except (Exception, SystemExit) as error:
                result.fail(error)

    workers.submit(job, result)
    return result


def _shutdown(pool: Any, wait: bool = True, *, cancel_futures: bool = False) -> None:
    pool._shutdown = True
    workers_of(pool).shut_down(wait, cancel_futures)


def patch_thread_pool(cls: Any) -> None:
    construct = cls.__init__

    @functools.wraps(construct)
    def initialise(pool: Any, max_workers: int | None = None, *arguments: Any, **options: Any) -> None:
        construct(pool, DEFAULT_WORKERS if max_workers is None else max_workers, *arguments, **options)
        pool._conclave_most = max_workers
        pool._conclave_name_prefix = arguments[0] if arguments else options.get("thread_name_prefix", "")

    cls.__init__, cls.submit, cls.shutdown = initialise, _submit, _shutdown


def patch_multiprocessing_pool(module: Any) -> None:
    """Its ThreadPool wakes a helper thread through a real pipe, which a queue replaces."""
    wait = module.Pool._wait_for_updates

    def initialise(pool: Any, processes: int | None = None, initializer: Any = None, initargs: Any = ()) -> None:
        module.Pool.__init__(pool, DEFAULT_WORKERS if processes is None else processes, initializer, initargs, context=module.queue)

    def wait_for_updates(sentinels: Any, notifier: Any, timeout: float | None = None) -> Any:
        return notifier.get() if isinstance(notifier, module.queue.SimpleQueue) else wait(sentinels, notifier, timeout)

    module.ThreadPool.__init__, module.ThreadPool._get_sentinels = initialise, staticmethod(list)
    module.Pool._wait_for_updates = staticmethod(wait_for_updates)
