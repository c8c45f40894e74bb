"""One life of an application. All agents share one interpreter, so a process puts its own state in place for each of its steps."""

import asyncio
import atexit
import contextlib
import copy
import io
import logging
import os
import signal
import socket
import sys
import tempfile
import threading
import types
import weakref
from importlib.machinery import ModuleSpec
from typing import Any, Callable, NoReturn

from .._interpreter._cleanup import Cleanup
from .._interpreter._imports import finder, is_installed
from .._interpreter._warnings import remark
from .._native import native
from .._stdlib._file_times import FileTimes
from .._stdlib._seeding import ImportScope
from . import _output
from ._sources import Loader, Sources, is_known

FIRST_PROCESS_ID = 1 << 23  # above all real ones
_LOGGER_SETTINGS = ("handlers", "filters", "level", "propagate", "disabled", "_cache")

current: "Process | None" = None


class Process:
    def __init__(self, loop: Any, folder: str, sources: Sources, fresh: tuple[str, ...]) -> None:
        """`folder` has the subfolders `home` and `tmp`."""
        self.lines = _output.Lines(native.name(loop.agent))
        self.exit_functions: list[tuple[Callable[..., Any], tuple[Any, ...], dict[str, Any]]] = []
        self.logger_settings: dict[tuple[logging.Logger, str], Any] = {}
        self._loop, self._folder, self._fresh = loop, folder, fresh
        self._working_folder = os.path.join(folder, "home")
        self._modules = {"__main__": types.ModuleType("__main__")}
        private = {*fresh, *sources.own_names}
        self._module_names = {"__main__", *finder.known, *(name for name in sys.modules if name.partition(".")[0] in private)}
        self._settings: list[tuple[dict[str, Any], dict[str, Any]]] = []  # an object's attributes, and the values not in place
        self._timeout: float | None = None  # likewise, the default of sockets
        self._is_dead = False
        self._file_times = FileTimes(loop.agent, folder)

    def configure(self, path: str, argv: list[str], environment: dict[str, str], number: int, exit_now: Callable[..., Any]) -> None:
        """Call it on the main thread. `path` is searched first for modules, and `number` differs from all other processes'."""
        temporary, main = os.path.join(self._folder, "tmp"), threading.current_thread()
        main.name = "MainThread"
        variables = {**os.environ, "HOME": self._working_folder, "PWD": self._working_folder, "TMPDIR": temporary, **environment}
        encoded = {os.fsencode(name): os.fsencode(value) for name, value in variables.items()}
        own: list[tuple[object, dict[str, object]]] = [
            (sys, {"argv": argv, "path": [path, *sys.path], "stdin": io.TextIOWrapper(io.BytesIO()), "stdout": _output.stream,
                   "stderr": _output.stream}),
            (os, {"putenv": _ignore, "unsetenv": _ignore, "getpid": lambda: FIRST_PROCESS_ID + number, "_exit": exit_now,
                  "fsync": _ignore, "fdatasync": _ignore}),
            (os.environ, {"_data": encoded}), (os.environb, {"_data": encoded}),
            (tempfile, {"tempdir": temporary, "_name_sequence": None}),
            (logging, {"_handlerList": [], "_handlers": weakref.WeakValueDictionary()}), (logging.root.manager, {"_disable": 0}),
            (threading, {"main_thread": lambda: main}), (asyncio.events, {"_event_loop_policy": None}),
            (atexit, {"register": self._register, "unregister": self._unregister}),
            (signal, {"alarm": _refuse_alarm, "pause": _wait_for_signal, "sigwait": _wait_for_signal}),
            (finder, {"known": {}, "user_modules": self._spec_of, "in_application": True}), (_output.sink, {"lines": self.lines})]
        self._settings = [(vars(owner), {name: value for name, value in values.items() if name in vars(owner)})
                          for owner, values in own]

    def enter(self) -> None:
        global current
        current, self._outer_folder = self, os.getcwd()
        self._swap()
        self._file_times.enter()
        try:
            os.chdir(self._working_folder)
        except FileNotFoundError:  # the application has removed it
            os.chdir(self._folder)

    def leave(self) -> None:
        global current
        current = None
        with contextlib.suppress(FileNotFoundError):
            self._working_folder = os.getcwd()
        os.chdir(self._outer_folder)
        self._swap()
        self._file_times.leave()

    def kill(self) -> None:
        """Frees its memory, descriptors and locks. Nothing of that can be observed."""
        if self._is_dead:
            return
        self._is_dead = True
        with Cleanup(self._loop.agent, crashed=True, folder=self._folder):
            self.enter()
            try:
                self._loop.shut_down()
            finally:
                self.leave()
            for module in self._modules.values():  # the caches of libraries would keep all that a module refers to
                if isinstance(getattr(module, "__loader__", None), Loader):
                    vars(module).clear()
            self._modules, self._settings, self.logger_settings, self.exit_functions = {}, [], {}, []

    def _swap(self) -> None:
        for variables, own in self._settings:
            for name, value in own.items():
                own[name], variables[name] = variables[name], value
        removed = {name: sys.modules.pop(name) for name in self._module_names if name in sys.modules}
        sys.modules.update(self._modules)
        timeout = socket.getdefaulttimeout()
        socket.setdefaulttimeout(self._timeout)
        self._modules, self._timeout = removed, timeout

    def _spec_of(self, found: ModuleSpec) -> ModuleSpec | None:
        """The spec of a module that this process executes for itself, or None for a shared one."""
        file = str(found.origin or next(iter(found.submodule_search_locations or ()), ""))
        package = found.name.partition(".")[0]
        is_source = file.endswith(".py") and os.path.isfile(file)
        if (is_installed(file) and package not in self._fresh) or not (is_source or found.origin is None):
            return None
        self._module_names.add(found.name)
        if is_source:
            found.loader = Loader(found.name, file)
            if not (is_known(file) or is_installed(file) or file.startswith(self._folder)):
                remark("unlisted_module", f"an application imports `{found.name}`, which neither its options nor its modules name, "
                       "so sweeps and saved searches do not notice a change of that file: name it in a comment of the application")
        return found

    def _register(self, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Callable[..., Any]:
        """The functions of shared libraries, and that of `weakref`, would also act on other processes."""
        if native.in_run() and getattr(function, "__module__", None) != "weakref":
            self.exit_functions.append((function, arguments, options))
        return function

    def _unregister(self, function: Callable[..., Any]) -> None:
        self.exit_functions[:] = [each for each in self.exit_functions if each[0] != function]


def _ignore(*arguments: object) -> None:
    pass


def _wait_for_signal(*arguments: object) -> None:
    threading.Event().wait()


def _refuse_alarm(seconds: int) -> NoReturn:
    raise RuntimeError("signal.alarm() is outside the simulation, because an agent never gets a signal: use threading.Timer")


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
        """What libraries have set during their imports. The root logger is as in a new interpreter."""
        if self._name == "_cache":
            return {}
        if logger is logging.root and self._name in ("handlers", "level"):
            return [] if self._name == "handlers" else logging.WARNING
        return copy.copy(vars(logger)[self._name])


for _name in _LOGGER_SETTINGS:
    setattr(logging.Logger, _name, _LoggerSetting(_name))
