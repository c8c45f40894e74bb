"""Thread pools without threads: a function runs when it is submitted, and takes no simulated time."""

import concurrent.futures
from typing import Any, Callable


class _Result(concurrent.futures.Future[Any]):
    """wait() and as_completed() keep futures in sets, whose order must not depend on addresses."""

    def __init__(self, number: int) -> None:
        super().__init__()
        self.number = number

    def __hash__(self) -> int:
        return self.number


def submit_inline(pool: Any, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> _Result:
    """Replaces ThreadPoolExecutor.submit()."""
    if pool._shutdown:
        raise RuntimeError("the executor is shut down, and takes no more functions")
    pool._conclave_submitted = getattr(pool, "_conclave_submitted", 0) + 1
    if pool._conclave_submitted == 1:
        _initialise(pool)
    result = _Result(pool._conclave_submitted)
    try:
        result.set_result(function(*arguments, **options))
    except Exception as error:
        result.set_exception(error)
    return result


def _initialise(pool: Any) -> None:
    if hasattr(pool, "_create_worker_context"):  # since Python 3.14
        pool._create_worker_context().initialize()
    elif pool._initializer:
        pool._initializer(*pool._initargs)
