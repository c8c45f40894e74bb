"""One life of an application. All agents share one interpreter, so a process puts its own state in place for each of its steps.

That state is its modules, `sys.argv`, `sys.path`, environment, working directory, process id, default socket timeout, event loop
policy, umask, `atexit` functions, handlers and levels of `logging`, filters of `warnings`, and types of `mimetypes`. It also has
the entries that it puts into `builtins`, `sys`, its loggers and the tables of `csv` and `sqlite3`, and the variables of other
standard modules that it assigns, directly or through their functions (_own_entries.py).

When the main thread ends, the process waits for its other threads unless they are daemons, calls its `atexit` functions and closes
its sockets. os._exit() only closes the sockets.
"""

import asyncio
import atexit
import builtins
import contextlib
import copy
import csv  # noqa: F401
import importlib
import io
import logging
import mimetypes
import os
import posix
import signal
import socket
import sys
import tempfile
import threading
import types
import warnings
import weakref
from importlib.machinery import ModuleSpec, SourceFileLoader
from typing import Any, Callable, Iterable, NoReturn

from .._interpreter import _cleanup, _descriptors, _open_files, _shared_variables
from .._interpreter._cleanup import Cleanup
from .._interpreter._imports import WaitingThread, finder, importing_package, is_installed, refuse_threads
from .._interpreter._warnings import SetupError, Unobserved, lost_exceptions, refused
from .._native import PACKAGE, native
from .._stdlib._file_times import FileTimes
from .._stdlib._seeding import ImportScope
from . import _compiled_code, _dependents, _environment, _final_state, _logged_errors, _output, _write_calls
from ._agent_folder import AgentFolder
from ._compiled_code import Guard, file_of, guard
from ._file_access import FileAccess
from ._file_changes import FileChanges
from ._own_entries import OwnEntries
from ._own_modules import OwnModules
from ._package_copies import can_be_copied
from ._sources import Loader, Sources, original_module
from ._syncs import Syncs
from ._test_runners import PYTEST_OPTIONS
from ._unsynced import UnsyncedWrites

FIRST_PROCESS_ID = 1 << 23  # above all real process ids
_LOGGER_SETTINGS = ("handlers", "filters", "level", "propagate", "disabled", "_cache")
_MIME_TABLES = ("_db", "inited", "knownfiles", "types_map", "common_types", "suffix_map", "encodings_map", "_types_map_default",
                "_common_types_default", "_suffix_map_default", "_encodings_map_default")

current: "Process | None" = None


class Process:
    def __init__(self, loop: Any, disk: Any, files: AgentFolder, sources: Sources, fresh: list[str],
                 own_packages: Callable[[set[str]], set[str]], *, protects_files: bool, expected_state: str) -> None:
        """`own_packages` takes the packages that the process uses, and returns those that it must execute. Raises SetupError."""
        folder = files.path
        self.logged_errors = _logged_errors.LoggedErrors(loop, sources.installed_program)
        self.lines = _output.Lines(native.name(loop.agent))
        self.exit_functions: list[tuple[Callable[..., Any], tuple[Any, ...], dict[str, Any]]] = []
        self.logger_settings: dict[tuple[logging.Logger, str], Any] = {}
        self._used_packages = {*sources.words, *fresh}
        self.fresh = {*fresh, *_dependents.with_dependents(sources.installed_program), *own_packages(self._used_packages)}
        self._imported_packages: set[str] = set()
        self._own_packages, self._shared_imports = own_packages, len(finder.shared_modules)

        self._loop, self._folder, self._files, self._program = loop, folder, files, sources.installed_program
        self._changes = FileChanges(loop, folder, self.lines) if native.reports_file_changes() else None
        if not files.unsynced and (native.can_lose_power() or native.syncs_take_time()):
            with _open_files.copying():
                files.unsynced = UnsyncedWrites(folder, files.mirror, native.can_lose_power(), guard() == Guard.SUPERVISOR)
            _descriptors.replacing[folder] = files.unsynced.replacing
            native.attach_unsynced_files(files.unsynced)
        if self._changes or files.unsynced:
            _write_calls.install()
        self._access = FileAccess(files.mirror, protects_files, self._changes, Syncs(loop, disk, files.unsynced))

        if self._access.refuses and guard() != Guard.SUPERVISOR:
            self._access.before_foreign_code = _compiled_code.confine_thread
            for package in sorted(finder.compiled_packages - {"greenlet"}):
                if not _dependents.with_dependents(package).isdisjoint(sources.words | self.fresh):
                    _compiled_code.admit_package(package)

        self._expected_state = expected_state
        self._state_when_killed: _final_state.FinalProcess | None = None
        self._working_folder = files.variables["PWD"]

        self._modules = OwnModules([*finder.known, *_python_modules_of(self.fresh | sources.own_names)],
                                   {"__main__": types.ModuleType("__main__")})
        self._import_hooks: list[Any] = []  # pytest's hooks, while they are not in place
        self._settings: list[tuple[dict[str, Any], dict[str, Any]]] = []  # an object's attributes, and the values not in place
        self._timeout: float | None = None  # the default timeout of sockets that is not in place
        self._umask = os.umask(0)  # This is the one that is not in place.
        os.umask(self._umask)
        self._file_times = FileTimes(loop.agent, folder)

        self.entries = OwnEntries()
        for entries in (vars(builtins), vars(sys), getattr(sys.modules["_csv"], "_dialects")):
            self.entries.add(entries)

    def configure(self, argv: list[str], environment: list[str], number: int, exit_now: Callable[..., Any]) -> None:
        """Call it on the main thread. `number` differs from all other processes'."""
        temporary, main = self._files.variables["TMPDIR"], threading.current_thread()
        main.name = "MainThread"

        variables = _environment.of_process(self._files.variables, environment)
        variables["PYTEST_ADDOPTS"] = f"{PYTEST_OPTIONS} {variables.get('PYTEST_ADDOPTS', '')}"
        encoded = {os.fsencode(name): os.fsencode(value) for name, value in variables.items()}
        self._compiled_environment = _environment.for_compiled_code(variables)

        own: list[tuple[object, dict[str, object]]] = [
            (sys, {"argv": argv, "path": [self._files.source, *sys.path], "stdin": io.TextIOWrapper(io.BytesIO()),
                   "stdout": _output.stream, "stderr": _output.stream}),
            (builtins, {"__import__": _dependents.recording_import}),
            (_dependents, {"before_use": self._use_package, "after_use": _watch_standard_module}),
            (mimetypes, copy.deepcopy({name: vars(mimetypes).get(name) for name in _MIME_TABLES})),
            (_open_files, {"application": self._access, "file_guard": self._access}),
            (_logged_errors, {"current": self.logged_errors}),
            (os, {"putenv": _ignore, "unsetenv": _ignore, "getpid": lambda: FIRST_PROCESS_ID + number, "_exit": exit_now}),
            (os.environ, {"_data": encoded}), (os.environb, {"_data": encoded}), (posix, {"environ": encoded}),
            (tempfile, {"tempdir": temporary, "_name_sequence": None}),
            (logging, {"_handlerList": [], "_handlers": weakref.WeakValueDictionary()}), (logging.root.manager, {"_disable": 0}),
            (warnings, {"filters": list(warnings.filters), "showwarning": warnings.showwarning}),
            (threading, {"main_thread": lambda: main}), (asyncio.events, {"_event_loop_policy": None}),
            (atexit, {"register": self._register, "unregister": self._unregister}),
            (signal, {"alarm": _refuse_alarm, "pause": _wait_for_signal, "sigwait": _wait_for_signal}),
            (finder, {"known": {}, "user_modules": self._spec_of, "in_application": True, "admit_compiled": self._admit_compiled,
                      "start_threads": _start_threads, "run_import": self.entries.run_shared_import}),
            (_output.sink, {"lines": self.lines})]
        self._settings = [(vars(owner), {name: value for name, value in values.items() if name in vars(owner)})
                          for owner, values in own]

    def enter(self) -> None:
        global current
        if not _cleanup.current:
            _cleanup.dead_processes.collect_if_due()

        current, self._outer_folder = self, os.getcwd()
        try:
            os.chdir(self._working_folder)
        except FileNotFoundError:  # the application has removed it
            os.chdir(self._folder)

        self._follow_shared_imports()
        self._swap()
        self.entries.enter()
        sys.meta_path[:0] = self._import_hooks
        self._module_count = len(sys.modules)
        self._file_times.enter()

        native.enter_environment(self._compiled_environment)
        _compiled_code.refuse_changes(self._access.refuses)
        native.set_guarded_step(True)

    def leave(self) -> None:
        global current
        current = None
        native.set_guarded_step(False)
        native.leave_environment()

        if self._changes:
            self._changes.end_step()
        if _cleanup.is_crashing():
            native.take_guard_findings()  # a real crash runs no code
        else:
            _compiled_code.report_findings(self._loop.agent, native.true_ns())

        with contextlib.suppress(FileNotFoundError):
            self._working_folder = os.getcwd()
        self._follow_shared_imports()
        if len(sys.modules) != self._module_count:
            self._adopt_new_modules()
        self._import_hooks = [each for each in sys.meta_path if type(each).__module__.startswith("_pytest.")]
        for each in self._import_hooks:
            sys.meta_path.remove(each)

        self.entries.leave()
        self._swap()
        os.chdir(self._outer_folder)
        self._file_times.leave()

    def final_state(self) -> _final_state.FinalProcess:
        """A search kills the processes before it checks the execution."""
        return self._state_when_killed or _final_state.describe(self._loop, self._expected_state, self._program)

    def close_databases(self) -> None:
        if self._files.unsynced:
            self._files.unsynced.close_databases()

    def kill(self) -> None:
        """Frees its memory, descriptors and locks. Nothing of that can be observed."""
        if self._state_when_killed:
            return
        self._state_when_killed = self.final_state()

        with Cleanup(self._loop.agent, crashed=True, folder=self._folder):
            self.enter()
            try:
                self._loop.shut_down()
            finally:
                self.leave()

            # The caches of libraries would keep all that a module refers to. But a shared module may have imported an own package.
            is_needed = any(_dependents.with_dependents(package) - self.fresh for package in self.fresh)
            for name, module in self._modules.waiting().items():
                if isinstance(getattr(module, "__loader__", None), Loader) and not (is_needed and name.split(".")[0] in self.fresh):
                    vars(module).clear()
            self._modules, self._settings, self.logger_settings, self.exit_functions = OwnModules((), {}), [], {}, []
            self._import_hooks, self.entries = [], OwnEntries()

    def _swap(self) -> None:
        for variables, own in self._settings:
            for name, value in own.items():
                own[name], variables[name] = variables[name], value

        self._modules.swap()

        timeout = socket.getdefaulttimeout()
        socket.setdefaulttimeout(self._timeout)
        self._timeout, self._umask = timeout, os.umask(self._umask)

    def _follow_shared_imports(self) -> None:
        """Takes over the own modules that it has just imported as shared ones, and hides those that another process has."""
        if self._shared_imports == len(finder.shared_modules):
            return
        new, self._shared_imports = finder.shared_modules[self._shared_imports:], len(finder.shared_modules)

        # The process may already use the shared copy of an older package.
        self.fresh |= (_dependents.with_dependents(self._program) | self._own_packages(self._used_packages)).intersection(new)
        for name in new:
            if name.partition(".")[0] in self.fresh:
                self._modules.add(name)

    def _use_package(self, package: str, importer: str) -> None:
        """Call it before an import. It hides each shared copy that the import would reach, if another process has it."""
        if package in self._imported_packages:
            return
        self._imported_packages.add(package)

        # A package that stays shared can keep what it imports in a function.
        importing = importer.partition(".")[0]
        if importing in finder.shared_packages and not can_be_copied(importing):
            _dependents.add_dependent(package, importing)
        if package in self._used_packages or (importing in self.fresh and package in _dependents.imported_by({importing})):
            return

        in_use = _dependents.with_dependencies(self._used_packages & finder.shared_packages - {importing}) | {importing}
        self._used_packages.add(package)
        hidden = self._own_packages(self._used_packages) - self.fresh - (in_use - {package})
        self.fresh |= hidden
        for name in _python_modules_of(hidden) if hidden else ():
            self._modules.hide(name)

        # A shared module that imports an own copy is of no use to the next execution.
        if package in hidden and (shared := importing_package()):
            _shared_variables.changed_packages.add(shared)

    def _adopt_new_modules(self) -> None:
        """Adopts the modules that another loader, such as pytest's, has found in the mirror."""
        for name, module in list(sys.modules.items()):
            if name not in self._modules and (file := file_of(module)).startswith(self._folder + os.sep):
                self._modules.add(name)
                _open_files.note_module(file)

    def _spec_of(self, found: ModuleSpec) -> ModuleSpec | None:
        """The spec of a module that this process executes for itself, or None for a shared one."""
        file = str(found.origin or next(iter(found.submodule_search_locations or ()), ""))
        package = found.name.partition(".")[0]
        is_source = file.endswith(".py") and (type(found.loader) is SourceFileLoader or os.path.isfile(file))
        if found.has_location:
            _open_files.note_module(os.path.abspath(file))
        if (is_installed(file) and package not in self.fresh) or not (is_source or found.origin is None):
            if file.startswith(self._folder) and (real := original_module(file)):  # it outlives the mirror
                _move(found, real)
            return None

        self._modules.add(found.name)
        if is_source:
            found.loader = Loader(found.name, file)
            if not file.startswith(self._folder) and (package == self._program or not is_installed(file)):
                real = os.path.abspath(file)
                with _open_files.copying():
                    self._files.mirror.add_folder(os.path.dirname(real))
                _move(found, self._files.mirror.top + real)
        return found

    def _admit_compiled(self, package: str) -> None:
        try:
            if self._access.refuses:
                _compiled_code.admit_package(package)
        except SetupError as error:  # the program may catch it
            lost_exceptions.append(Unobserved(self._loop.agent, 0, error))
            raise

    def _register(self, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Callable[..., Any]:
        """The functions of shared libraries, and that of `weakref`, would also act on other processes."""
        if native.in_run() and getattr(function, "__module__", None) != "weakref":
            self.exit_functions.append((function, arguments, options))
        return function

    def _unregister(self, function: Callable[..., Any]) -> None:
        self.exit_functions[:] = [each for each in self.exit_functions if each[0] != function]


def _python_modules_of(packages: set[str]) -> list[str]:
    """Lists the imported modules of these packages. A compiled module cannot be executed twice."""
    return [name for name, module in list(sys.modules.items())
            if name.partition(".")[0] in packages and not file_of(module).endswith(".so")]


def _start_threads(threads: list[WaitingThread]) -> None:
    """The running process takes over a package that has started a thread, and every other process executes it again."""
    refuse_threads([each for each in threads if not can_be_copied(each.package)])
    for each in threads:
        each.thread.start()


def _move(spec: ModuleSpec, file: str) -> None:
    spec.origin = file
    setattr(spec.loader, "path", file)
    if spec.submodule_search_locations:
        spec.submodule_search_locations = [os.path.dirname(file)]


def _ignore(*arguments: object) -> None:
    pass


def _wait_for_signal(*arguments: object) -> None:
    threading.Event().wait()


def _refuse_alarm(seconds: int) -> NoReturn:
    raise refused("signal.alarm() is outside the simulation, because an agent never gets a signal: use threading.Timer")


class _LoggerSetting:
    """Libraries keep their loggers, so all processes have the same ones. Each process has its own settings in them."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __get__(self, logger: Any, cls: type) -> Any:
        if logger is None:
            return self
        if current is None or ImportScope.current:
            return vars(logger)[self._name]
        key = logger, self._name
        if key not in current.logger_settings:
            current.logger_settings[key] = self._first_value(logger)
        return current.logger_settings[key]

    def __set__(self, logger: Any, value: Any) -> None:
        if current is None or ImportScope.current or self._name not in vars(logger):
            vars(logger)[self._name] = value
        else:
            current.logger_settings[logger, self._name] = value

    def _first_value(self, logger: logging.Logger) -> Any:
        """Copies the value that libraries have set during their imports. The root logger is as in a new interpreter."""
        if self._name == "_cache":
            return {}
        if logger is logging.root and self._name in ("handlers", "level"):
            return [] if self._name == "handlers" else logging.WARNING
        return copy.copy(vars(logger)[self._name])


def _get_logger(name: str | None = None) -> logging.Logger:
    """The attributes that the user's code gives to a logger belong to its process."""
    logger = _get_shared_logger(name)
    if current and not is_installed(sys._getframe(1).f_code.co_filename):
        current.entries.add(vars(logger), always_shared=("parent", *_LOGGER_SETTINGS))
    return logger


def _import_module(name: str, package: str | None = None) -> types.ModuleType:
    """The original does not call `__import__`."""
    if isinstance(name, str) and not name.startswith("."):
        _dependents.note_import(name, str(sys._getframe(1).f_globals.get("__name__")))
    module = _import_unseen_module(name, package)
    if current:  # `unittest.mock` finds its targets like this.
        _watch_standard_module(name, ())
    return module


class _StandardModule(types.ModuleType):
    """A process that replaces one of its attributes does so only for itself."""

    def __setattr__(self, name: str, value: Any) -> None:
        _note_patch(self, name)
        super().__setattr__(name, value)

    def __delattr__(self, name: str) -> None:
        _note_patch(self, name)
        super().__delattr__(name)


def _note_patch(module: types.ModuleType, name: str) -> None:
    """Code that all processes share patches a module only once, unless it does so for a test."""
    if current and not ImportScope.current:
        package = str(sys._getframe(2).f_globals.get("__name__")).partition(".")[0]
        is_shared = package == PACKAGE or package in sys.stdlib_module_names or not can_be_copied(package)
        if not is_shared or package in ("unittest", "_pytest"):
            current.entries.add_attribute(module, name)


def _watch_standard_module(name: str, members: Iterable[str]) -> None:
    """The attributes of a watched module are slower to read, so it must be one that a process has imported itself."""
    package = name.partition(".")[0]
    if package in sys.stdlib_module_names and package not in ("sys", "builtins") and not ImportScope.current:
        for each in (package, name, *(f"{name}.{member}" for member in (*members, "path"))):
            module = sys.modules.get(each)
            if type(module) is types.ModuleType:  # noqa: E721
                module.__class__ = _StandardModule
            if current and type(module) is _StandardModule:
                current.entries.add_settings(module)


_get_shared_logger, _import_unseen_module = logging.getLogger, importlib.import_module
setattr(logging, "getLogger", _get_logger)
setattr(importlib, "import_module", _import_module)
for _name in _LOGGER_SETTINGS:
    setattr(logging.Logger, _name, _LoggerSetting(_name))
