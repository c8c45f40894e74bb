"""The functions that the simulator calls. Nothing else imports this module."""

import collections
import contextlib
import functools
import gc
import importlib
import operator
import os
import sys
from typing import Any, Callable, Iterable, Mapping, NamedTuple

from ._applications import _component_files
from ._components import _reached, _remote, _state_values
from ._components._component import spend_watchers
from ._components._reached import reached_code
from ._declarations._read_only import JsonArray, ReadOnlyDict
from ._declarations._records import wrap_built_in
from ._declarations._types import Record
from ._interpreter import (_bypassing, _carried_files, _cleanup, _debugging, _guards, _imports, _open_files, _shared_variables,
                           _waits, _warnings)
from ._interpreter import _cached_results, _machine, _outside, _read_hooks
from ._interpreter._cleanup import begin as begin_cleanup
from ._interpreter._confinement import confine_to
from ._interpreter._library import Library, active_counters
from ._interpreter._shared_variables import after_step as after_inspected_step, before_step as before_inspected_step
from ._loop._busy_waits import examine_clock_reading
from ._loop._completions import call_durably
from ._native import PACKAGE_FOLDER, native
from ._net import _origins
from ._net._keepalive import set_run_length
from ._stdlib import _blocking, _determinism, _http_clients

__all__ = ["JsonArray", "Library", "ReadOnlyDict", "Record", "after_inspected_step", "before_inspected_step", "begin_cleanup",
           "call_durably", "confine_to", "examine_clock_reading", "reached_code", "set_run_length", "wrap_built_in"]
_frozen_imports = -1
_padding: list[bytes] = []


def start() -> None:
    sys.path.remove(os.path.dirname(PACKAGE_FOLDER))
    with contextlib.suppress(OSError, UnicodeError):  # A run that needs the temporary folder reports its problems.
        native.remove_at_exit(os.path.join(os.path.abspath(os.environ.get("TMPDIR") or "/tmp"), f"{_open_files.COMMAND_PREFIX}*"))
    _debugging.install()
    sys.meta_path.insert(0, _imports.finder)

    _determinism.install()
    _guards.install()
    _blocking.install()
    _imports.after_import("asyncio", lambda module: importlib.import_module("._loop._futures", __package__).install())
    _http_clients.install()
    _warnings.install()
    _waits.install()
    _bypassing.install()
    _read_hooks.install()
    _machine.install()
    _cached_results.install()
    _imports.after_import("logging", _cleanup.patch_logging)
    _imports.finder.run_import = _run_import
    _imports.finder.after_imports = _shared_variables.watch_imported_packages

    _guards.start_watchdog()
    gc.freeze()  # a collection in a forked run would copy every page that holds these objects


def _run_import(name: str, work: Callable[[], Any]) -> Any:
    """Guards the real files while an installed module is imported, unless an application or an outer import already does."""
    package = name.partition(".")[0]
    is_guarded = _open_files.file_guard and not _component_files.is_in_charge()
    if is_guarded or package == "greenlet" or not _imports.is_third_party(package):
        return work()

    from ._applications._import_sandbox import import_for_components  # Most scenarios never need it.
    try:
        return import_for_components(name, work, may_change_files=_outside.allowed)
    finally:
        _component_files.confine_if_needed()


def observe_libraries() -> None:
    importlib.import_module("._interpreter._library_files", __package__).install()


def shift_addresses() -> None:
    """Occupies some blocks of each small size, for the second of two runs that must be equal.

    The order of a small set follows from the low bits of its objects' addresses, which a new process often leaves as they are.
    """
    _padding.extend(bytes(size) for size in range(1, 480, 16) for _ in range(5))


def begin_execution() -> None:
    global _frozen_imports
    if _frozen_imports != _imports.finder.installed_imports:  # gc.get_freeze_count() would visit every frozen object
        if _frozen_imports >= 0:
            gc.collect()
        gc.freeze()  # later collections skip all that has been imported
        _frozen_imports = _imports.finder.installed_imports

    _take_lost_exceptions()
    _warnings.begin_execution()
    _reached.begin_execution(active_counters())
    _state_values.begin_execution()
    spend_watchers.clear()
    _origins.begin_execution()
    _remote.begin_execution()
    _cleanup.begin_execution()
    _shared_variables.begin_execution(_imports.finder.known)
    _guards.start_watchdog()


def end_run(down: tuple[int, ...]) -> None:
    _state_values.save_final_states()
    _cleanup.end_run(down)


def end_execution() -> None:
    _cleanup.end_execution()
    _open_files.save()
    with _component_files.lifted():
        _carried_files.end_execution()
        _debugging.save_coverage()


def leave_process() -> None:
    if process := sys.modules[f"{__package__}._applications._process"].current:
        process.leave()


def has_shared_changed_package() -> bool:
    copies = sys.modules.get(f"{__package__}._applications._package_copies")
    return bool(copies and copies.PackageCopies.has_shared_changed_package())


def final_processes() -> list[Any]:
    protocol = sys.modules.get(f"{__package__}._applications._protocol")
    return list(protocol.final_processes()) if protocol else []


def note_compiled_reads() -> None:
    if library_files := sys.modules.get(f"{__package__}._interpreter._library_files"):
        library_files.note_uses()
    if protocol := sys.modules.get(f"{__package__}._applications._protocol"):
        protocol.note_compiled_reads()


def written_files() -> list[Any]:
    protocol = sys.modules.get(f"{__package__}._applications._protocol")
    return list(protocol.written_files()) if protocol else []


def logged_connection_errors() -> list[Any]:
    logged = sys.modules.get(f"{__package__}._applications._logged_errors")
    return list(logged.connection_errors.values()) if logged else []


def run_warnings() -> list[list[str]]:
    """Call it before run_notes()."""
    _shared_variables.report()
    _reached.report()
    _carried_files.report()
    _component_files.report()
    return _warnings.run_warnings()


def run_notes() -> list[list[str]]:
    return _warnings.run_notes()


def unobserved_exceptions() -> list[Any]:
    if protocol := sys.modules.get(f"{__package__}._applications._protocol"):
        protocol.report_compiled_code()
    _component_files.report_compiled_code()
    return _take_lost_exceptions()


def _take_lost_exceptions() -> list[Any]:
    futures = sys.modules.get(f"{__package__}._loop._futures")
    found = [*(futures.take_unobserved() if futures else []), *_warnings.lost_exceptions]
    _warnings.lost_exceptions.clear()
    return found


def waiting_tasks() -> list[Any]:
    """Call it while the agents exist."""
    event_loop = sys.modules.get(f"{__package__}._loop._event_loop")
    if not event_loop or not any(loop.tasks() or loop.waiting_threads for loop in event_loop.open_loops):
        return []
    from ._loop._waiting import find_waits
    return find_waits(event_loop.open_loops)


def waiting_requests(agents: tuple[int, ...]) -> list[str]:
    """The stack of each call of `on_request` that has not returned at these agents."""
    event_loop = sys.modules.get(f"{__package__}._loop._event_loop")
    if not event_loop:
        return []
    from ._loop._waiting import request_stacks
    loops = {loop.agent: loop for loop in event_loop.open_loops}
    return [stack for agent in agents if agent in loops for stack in request_stacks(loops[agent])]


def describe_lock_cycles(names: tuple[str | None, ...], end_ns: int) -> list[str]:
    """Describes the deadlocks of a run that is not idle at its end. `names` is that of describe_waits()."""
    event_loop = sys.modules.get(f"{__package__}._loop._event_loop")
    if not event_loop or not any(loop.tasks() for loop in event_loop.open_loops):
        return []
    from ._loop._waiting import report_lock_cycles
    return report_lock_cycles(event_loop.open_loops, {agent: name for agent, name in enumerate(names) if name}, end_ns)


def describe_waits(waits: list[Any], names: tuple[str | None, ...], may_lack_messages: bool) -> list[list[str]]:
    """Returns each wait's text and kind. `names` has each agent's name, or None if it is down or Byzantine."""
    if not waits:
        return []
    from ._loop._waiting import report
    return report(waits, {agent: name for agent, name in enumerate(names) if name}, may_lack_messages)


class Description(NamedTuple):
    type: str
    function: str
    text: str


def machine_problem(error: BaseException | None) -> str:
    """Describes a fault of the real machine that has caused this exception or has occurred in this run, or returns ""."""
    return _machine.problem(error)


def setup_problem(error: BaseException) -> str:
    """Returns the message of a SetupError, or "" for an exception that is a result of the run."""
    return str(error) if isinstance(error, _warnings.SetupError) else ""


def describe(error: BaseException) -> Description:
    """The text has the exception in its first line, and then the traceback without the simulator's own frames."""
    import traceback
    _warnings.lost_exceptions[:] = [each for each in _warnings.lost_exceptions if each.exception is not error]

    name, function, lines = type(error).__name__, "", []
    try:
        message = str(error)
    except BaseException:  # the user's `__str__` can raise anything
        message = "<exception str() failed>"

    try:
        described = traceback.TracebackException.from_exception(error)
        _hide_own_frames(described)
        function = described.stack[-1].name if described.stack else ""
        lines = "".join(described.format()).rstrip().splitlines()
    except BaseException:  # its `__notes__`, or the fields of a SyntaxError, can raise anything too
        pass

    headline = "".join(f"{name}: {message}".removesuffix(": ").splitlines()[:1])
    text = _open_files.with_real_paths("\n".join([headline, *lines] if len(lines) > 1 else [headline]))
    # UTF-8 cannot encode half a surrogate pair.
    return Description(*(each.encode(errors="backslashreplace").decode() for each in (name, function, text)))


def _hide_own_frames(described: Any) -> None:
    hidden = (PACKAGE_FOLDER + os.sep, "<frozen ", *(os.path.join(os.path.dirname(os.__file__), name) for name in
                                                     ("asyncio/", "importlib/", "runpy.py")))
    described.stack[:] = [frame for frame in described.stack if not frame.filename.startswith(hidden)]
    for related in (described.__cause__, described.__context__, *(getattr(described, "exceptions", None) or ())):
        if related:
            _hide_own_frames(related)


# Conversions.

@functools.cache
def agent_range(first: int, count: int) -> range:
    return range(first, first + count)


@functools.cache
def _structure_class(names: str) -> Any:
    return collections.namedtuple("Structure", names, rename=True)


def structure(names: str, values: tuple[object, ...]) -> Any:
    return tuple.__new__(_structure_class(names), values)


def read_only_map(keys_and_values: tuple[object, ...]) -> Mapping[object, object]:
    return ReadOnlyDict(zip(keys_and_values[::2], keys_and_values[1::2]))


def named_values(given: Any) -> list[object]:
    """Returns a flat list in which names and values alternate."""
    values = given._asdict() if hasattr(given, "_asdict") else given
    return [each for entry in _entries(values) for each in entry]


def sorted_entries(given: Any) -> list[object]:
    """Returns alternating keys and values, sorted because equal dicts must have equal bytes."""
    return [each for entry in sorted(_entries(given), key=operator.itemgetter(0)) for each in entry]


def sorted_elements(given: Iterable[Any]) -> list[object]:
    return sorted(set(given))


def _entries(given: Any) -> Iterable[tuple[Any, object]]:
    if not isinstance(given, Mapping):
        raise TypeError(f"expected a dict, found {type(given).__name__}")
    return given.items()
