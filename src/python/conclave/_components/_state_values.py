"""The state of agents for people and for tests: as plain values, and as short descriptions of changes."""

import collections
import enum
import os
import types
from typing import Any, Mapping

from .._declarations._types import Record
from .._interpreter._imports import finder
from .._native import STATE_FILE_VARIABLE, native
from ._component import Component
from ._snapshots import IMMUTABLE_MODULES

TEXT_LENGTH_MAX = 80
DEPTH_MAX = 50
_ATOMS = (bool, int, float, complex, str, bytes, type(None))

# The file is opened at once, because no real file can be opened for writing during a run.
_state_path = os.environ.pop(STATE_FILE_VARIABLE, "")
_state_file = open(_state_path, "wb", buffering=0) if _state_path else None
_instances: dict[str, Any] = {}  # the latest instance of each agent, if a test has asked for the final states


def plain_state(value: Any, outer: tuple[int, ...] = ()) -> Any:
    """A copy that another process can read without the user's modules. Objects and messages become namespaces."""
    cls = type(value)
    if isinstance(value, enum.Enum):
        return value.name
    if cls in _ATOMS or cls.__module__ in IMMUTABLE_MODULES:
        return value
    if id(value) in outer or len(outer) > DEPTH_MAX or isinstance(value, Component):
        return f"<{cls.__name__}>"

    inner = (*outer, id(value))
    if isinstance(value, Mapping):
        return {_plain_key(key, inner): plain_state(each, inner) for key, each in value.items()}
    if isinstance(value, (set, frozenset)):
        return {_plain_key(each, inner) for each in value}
    if isinstance(value, Record) and isinstance(value, tuple):
        return _namespace(value._asdict(), inner)
    if isinstance(value, (list, tuple, collections.deque)):
        plain_class = tuple if isinstance(value, tuple) else list
        return plain_class(plain_state(each, inner) for each in value)
    if hasattr(cls, "tolist"):  # a NumPy array or scalar
        return value.tolist()
    if cls is types.SimpleNamespace or cls.__module__ in finder.known:
        names = [*getattr(cls, "__slots__", ()), *getattr(value, "__dict__", ())]
        return _namespace({name: getattr(value, name) for name in names if hasattr(value, name)}, inner)
    return f"<{cls.__name__}>"


def _namespace(attributes: Mapping[str, Any], outer: tuple[int, ...]) -> types.SimpleNamespace:
    return types.SimpleNamespace(**{name: plain_state(each, outer) for name, each in attributes.items()
                                    if not name.startswith("_conclave_")})


def _plain_key(key: object, outer: tuple[int, ...]) -> Any:
    plain = plain_state(key, outer)
    try:
        hash(plain)
    except TypeError:
        return repr(plain)
    return plain


def change_text(before: Any, after: Any) -> str:
    """Describes a change, as in `from {0: 4} to {0: 2}`. Of long containers it shows only the parts that differ."""
    elided = ""
    if isinstance(before, (dict, set, list, tuple)) and type(before) is type(after) and max(len(before), len(after)) > 4:
        before, after = _differing_parts(before, after)
        elided = " (without the parts that stay)"
    return f"from {short_text(before)} to {short_text(after)}{elided}"


def _differing_parts(before: Any, after: Any) -> tuple[Any, Any]:
    if isinstance(before, set):
        return before - after, after - before
    if isinstance(before, dict):
        same = {key for key in before if key in after and before[key] == after[key]}
        return {key: before[key] for key in before if key not in same}, {key: after[key] for key in after if key not in same}
    start = next((at for at, pair in enumerate(zip(before, after)) if pair[0] != pair[1]), min(len(before), len(after)))
    return before[start:], after[start:]


def short_text(value: object) -> str:
    text = repr(plain_state(value)).replace("namespace(", "(").encode(errors="backslashreplace").decode()
    return text if len(text) <= TEXT_LENGTH_MAX else text[:TEXT_LENGTH_MAX - 1] + "…"


def begin_execution() -> None:
    _instances.clear()


def note_instance(agent: int, instance: object) -> None:
    """The repetitions of a failed run and the trials of a large one are other processes."""
    if _state_file and native.in_run() and native.is_first_process():
        _instances[native.name(agent)] = instance


def save_final_states() -> None:
    if _state_file and _instances:
        import pickle
        states = {name: _namespace(vars(instance) | {"peers": tuple(instance.peers)}, ()) for name, instance in _instances.items()}
        _state_file.seek(0)
        _state_file.write(pickle.dumps(states))
        _instances.clear()
