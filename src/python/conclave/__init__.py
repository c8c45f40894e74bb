"""Conclave, the deterministic simulator for distributed protocols.

Files that a scenario lists under `python:` use this package to define components. Scripts, notebooks and tests use `run`,
`sweep` and `explore`. The manual is docs/python.md.
"""

import importlib
from typing import TYPE_CHECKING, Any

from ._components._agent import Agent, InvalidSignature, protocol
from ._components._counters import Counter
from ._components._disk import Disk
from ._components._invariants import invariant
from ._components._layer import Behaviour, Layer, behaviour, layer
from ._components._movement import AgentMoved
from ._components._observers import Checker, Outcome, checker, outcome
from ._components._remote import RemoteCall, RemoteError, RemoteFailure, RemoteResult
from ._components._work import WorkUnitEnded, WorkUnitReached, WorkUnitStarted
from ._declarations._conversions import plain
from ._declarations._options import option
from ._declarations._records import Record, built_in, digest, event, kind_of, message, replace, signer
from ._declarations._registry import on
from ._declarations._traits import Traits
from ._declarations._types import AgentId, Digest, Duration, Json, Payload, Signature, Unsigned
from ._net._packets import HttpRequest, HttpResponse

if TYPE_CHECKING:
    from ._commands import assert_tests_pass, explore, run, sweep
    from ._components._history import History, Operation
    from ._program import ConclaveError, ScenarioError
    from ._results import Check, Counterexample, Expectation, Exploration, Run, Sweep

__all__ = [
    "Agent", "AgentId", "Behaviour", "Check", "Checker", "ConclaveError", "Counterexample", "Digest", "Disk", "Duration",
    "Exploration", "InvalidSignature", "Layer", "Outcome", "Payload", "Record", "Run", "ScenarioError", "Signature", "Sweep",
    "Unsigned", "behaviour", "built_in", "checker", "digest", "event", "explore", "kind_of", "layer", "message", "on", "option",
    "outcome", "protocol", "replace", "run", "signer", "sweep", "Traits", "WorkUnitEnded", "WorkUnitReached", "WorkUnitStarted",
    "Json", "plain",
    "AgentMoved", "Expectation",
    "History", "Operation", "invariant", "Counter",
    "RemoteCall", "RemoteError", "RemoteFailure", "RemoteResult", "HttpRequest", "HttpResponse", "assert_tests_pass",
]

# Imported at their first use, so that a simulation does not pay for them.
_DEFERRED = {
    "._commands": ("assert_tests_pass", "explore", "run", "sweep"),
    "._components._history": ("History", "Operation"),
    "._program": ("ConclaveError", "ScenarioError"),
    "._results": ("Check", "Counterexample", "Expectation", "Exploration", "Run", "Sweep"),
}
_FAMILIES = ("auction", "consensus", "gateway", "hierarchy", "models")
_OF_CONCLAVE_RESULTS = ("load_run", "load_sweep", "mean_ci", "number", "series", "short_names", "t95")


def __dir__() -> list[str]:
    """Includes the deferred names, for completion in notebooks."""
    return sorted({*globals(), *__all__, *_FAMILIES, *_OF_CONCLAVE_RESULTS})


def __getattr__(name: str) -> Any:
    for module, names in _DEFERRED.items():
        if name in names:
            return getattr(importlib.import_module(module, __name__), name)
    if name in _FAMILIES:
        return importlib.import_module(f".{name}", __name__)
    if name in _OF_CONCLAVE_RESULTS:
        return getattr(importlib.import_module("._results", __name__).analysis_module(), name)
    raise AttributeError(f"module 'conclave' has no attribute '{name}'")
