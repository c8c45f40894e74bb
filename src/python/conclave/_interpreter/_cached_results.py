"""Watches the results that `functools.cache` keeps for the user's functions.

To fill a cache shares nothing, but to change one of its results does. The same step can do both, so a result is described as soon
as its function returns it.
"""

import collections
import functools
from typing import Any, Callable

from .._native import native
from ._imports import finder
from ._reachable_state import PLAIN, ReachableState

RESULTS_MAX = 256  # Only the latest results of each function are watched.

_results: dict[str, collections.deque[tuple[object, list[object]]]] = {}  # Each result has its first state.


def install() -> None:
    original = functools.lru_cache

    @functools.wraps(original)
    def lru_cache(maxsize: Any = 128, typed: bool = False) -> Any:
        if callable(maxsize):
            return original(_watched(maxsize), typed)
        decorate = original(maxsize, typed)
        return lambda function: decorate(_watched(function))
    setattr(functools, "lru_cache", lru_cache)


def _watched(function: Callable[..., Any]) -> Callable[..., Any]:
    """A cache that an agent makes during the run is its own."""
    if getattr(function, "__module__", None) not in finder.known or native.in_run() or not hasattr(function, "__qualname__"):
        return function
    name = f"{function.__module__}.{function.__qualname__}"
    results = _results[name] = collections.deque(maxlen=RESULTS_MAX)

    @functools.wraps(function)
    def call(*arguments: Any, **options: Any) -> Any:
        result = function(*arguments, **options)
        if type(result) not in PLAIN and type(result) is not float:
            results.append((result, ReachableState(finder.known.__contains__).of(result)))
        return result
    return call


def changed_results() -> tuple[dict[str, object], int]:
    """Returns the states of the changed results by the name of their function, and the number of compared values."""
    changed: dict[str, object] = {}
    values = 0
    for name, results in _results.items():
        states = changed[name] = []
        for result, first in results:
            reachable = ReachableState(finder.known.__contains__)
            if (state := reachable.of(result)) != first:
                states.append(state)
            values += reachable.values
    return changed, values
