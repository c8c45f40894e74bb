"""The protocol `python_application`. The loader imports this module for a scenario that uses it."""

import asyncio
import collections
import functools
import gc
import importlib
import os
import runpy
import sys
import threading
import types
from typing import Any, Literal, NamedTuple, NoReturn

from .._components._agent import Agent, _BlockingEntry, _to_network
from .._declarations import _registry
from .._declarations._options import option
from .._declarations._traits import Traits
from .._interpreter import _cleanup, _confinement, _descriptors, _open_files, _shared_variables
from .._interpreter._imports import after_import
from .._loop._threads import require_greenlet
from .._native import native
from .._net._packets import StreamCut, StreamData, StreamReset
from . import _absolute_paths, _compiled_code, _environment, _file_access, _logged_errors, _syncs, _test_runners
from ._agent_folder import AgentFolder
from ._compiled_code import Guard, guard
from ._compiled_reads import note_reads_through
from ._final_state import FinalProcess
from ._import_sandbox import ImportProblems
from ._package_copies import PackageCopies, can_be_copied
from ._placeholders import expand
from ._preloading import preload
from ._process import Process
from ._root_folder import execution_root
from ._sources import Loader, Sources

_sources: dict[tuple[object, ...], Sources] = {}  # by the options that determine them
_import_problems: dict[tuple[object, ...], list[ImportProblems]] = {}  # by these options and `outside_changes`

_shared_variables.can_be_copied = can_be_copied
_absolute_paths.install()
_syncs.install()
_logged_errors.install()
after_import("unittest", _test_runners.patch_unittest)


class ExitStatus(Exception):
    """An application has ended with an exit code other than 0."""


class _Execution:
    """The folders and the processes of one execution of a scenario."""
    current: "_Execution | None" = None

    def __init__(self) -> None:
        self.root = execution_root.acquire(__name__)
        self.folders: dict[int, list[AgentFolder]] = collections.defaultdict(list)  # by agent; the last one is in use
        self.latest: dict[int, Process] = {}  # by agent
        self.lives: collections.Counter[int] = collections.Counter()
        self.processes: list[Process] = []
        self.packages = PackageCopies()
        _cleanup.at_end_of_execution.append(self._end)

        if _descriptors.has_searched_old_objects:  # the collection at each process's end must skip them
            _descriptors.has_searched_old_objects = False
            gc.collect()
            gc.freeze()

    def folder_of(self, agent: int, is_kept: bool, sources: Sources) -> AgentFolder:
        if not (is_kept and self.folders[agent]):
            path = os.path.join(self.root, str(len(self.processes)))
            self.folders[agent].append(AgentFolder(path, sources, guard() != Guard.NONE))
        return self.folders[agent][-1]

    def _end(self) -> None:
        _Execution.current = None
        for process in self.processes:
            process.kill()
        _cleanup.dead_processes.collect()

        with _open_files.copying():
            for folders in self.folders.values():
                for folder in folders:
                    folder.release()
        execution_root.release(__name__)

        for path in [each for each in sys.path_importer_cache if _open_files.is_private(str(each))]:
            del sys.path_importer_cache[path]
        _descriptors.replacing.clear()
        _file_access.reported.clear()
        _file_access.changed_outside.clear()
        _logged_errors.end_execution()


@_registry.component("protocol", Agent, "python_application", "any", Traits(reads=["wall_clock"]), persists=True, application=True)
class Application(Agent):
    """Runs an unchanged Python program as a process, with its own memory and its own folder.

    The user's modules, and the installed packages that they or the options name, are the process's own in each life, unless they
    have a compiled module. The folder has the working directory, the home, and a copy of the files around the script and of any
    other file that Python code changes. A power failure returns each file to its content at its last sync.
    Every restart loses the memory. The folder is erased only by `state: lost`. In `arguments` and `environment`, `{rank}`,
    `{count}`, `{host}`, `{hosts}`, `{peers}` and `{hosts.GROUP}` are replaced; `{peers:80}` adds a port to each host, and
    `{*peers}` gives one argument for each.
    """
    run: str = option(meaning="a script such as `shop.py`, a module as for `python -m`, or a function such as `shop:main`")
    arguments: list[str] = option([], "the command line after the script or the module")
    environment: list[str] = option(
        [], "the environment variables, each as NAME=value, or as NAME to pass on that of your shell; no others are passed on")
    source: str = option(".", "the folder in which `run` and the application's own modules are found; relative to the scenario")
    folder: str | None = option(None, "a folder of which each agent gets a copy as its working directory; by default that is empty")
    fresh: list[str] = option([], "further installed packages that are executed afresh for each agent and each life")
    expected_final_state: Literal["exited", "running", "exited_or_listening"] = option(
        "exited_or_listening",
        "whether the program must have exited when the run ends, must be running, or may run only if it listens on a port")
    outside_changes: Literal["report", "refuse"] = option(
        "refuse", "`refuse` protects real files, and `report` lets the program change them; it guards against accidents only")

    _process: Process | None = None

    def check_options(self) -> None:
        expand(self.arguments, self.id, self.peers, may_split=True)
        for variable in expand(self.environment, self.id, self.peers, may_split=False):
            if variable.find("=") < 1 and not variable.isidentifier():
                raise ValueError(f"`{variable}` in `environment` is not a variable: expected NAME=value, or NAME to pass it on")
        for name in self.fresh:
            if name in sys.stdlib_module_names or name in ("conclave", "greenlet"):
                raise ValueError(f"`fresh` cannot list `{name}`, because the simulation runs on it")

    def main(self) -> None:  # type: ignore[override]
        """The loader has given the group a disk, whose fate the folder shares."""
        self._launch(keeps_folder=self.disk.restarts > 0)

    def on_restart(self) -> None:
        """The simulator has made a new instance for this call."""
        self._launch(keeps_folder=True)

    def _launch(self, keeps_folder: bool) -> None:
        require_greenlet("an application")
        execution = _Execution.current = _Execution.current or _Execution()
        key = _key(self.run, self.source, self.arguments, self.environment, self.folder, self.fresh)
        sources = _sources[key]
        for problems in _import_problems[(*key, self.outside_changes == "refuse")]:
            _compiled_code.report_findings(self.id, native.true_ns(), problems.findings)
            for error in problems.errors:
                raise error.with_traceback(None)
        folder = execution.folder_of(self.id, keeps_folder, sources)

        loop = self._conclave_own_loop()
        loop.is_application = True
        _cleanup.applications.add(self.id)
        own_packages = functools.partial(execution.packages.own_packages, object(), arguments=self.arguments)
        process = self._process = Process(loop, self.disk, folder, sources, self.fresh, own_packages,
                                          expected_state=self.expected_final_state, protects_files=self.outside_changes == "refuse")

        number = execution.lives[self.id] % 256 << 20 | self.id
        execution.lives[self.id] += 1
        process.configure([self.run, *expand(self.arguments, self.id, self.peers, may_split=True)],
                          expand(self.environment, self.id, self.peers, may_split=False), number, self._exit)

        execution.processes.append(process)
        execution.latest[self.id] = process
        native.note_main(False)
        _shared_variables.add_application(sources.words.difference(process.fresh, sources.own_names))

        process.enter()
        try:
            self._run(folder.source)
            status = None
        except SystemExit as request:
            status = request.code

        self._shut_down_in_order(process)
        self._exit(status)

    def _run(self, source: str) -> None:
        module, _, function = self.run.partition(":")
        if self.run.endswith(".py"):
            path = sys.argv[0] = os.path.join(source, self.run)
            variables = vars(sys.modules["__main__"])
            loader = Loader("__main__", path)
            variables.update(__file__=path, __loader__=loader)
            exec(loader.get_code("__main__"), variables)
        elif function:
            result = functools.reduce(getattr, function.split("."), importlib.import_module(module))()  # type: ignore[operator]
            status = asyncio.run(result) if isinstance(result, types.CoroutineType) else result
            sys.exit(status if isinstance(status, int) else None)
        else:
            runpy.run_module(module, run_name="__main__", alter_sys=True)

    def _shut_down_in_order(self, process: Process) -> None:
        """Joins the threads, calls the exit functions and flushes the files, as Python does when the main thread ends."""
        loop = self._conclave_own_loop()
        while thread := next((each for each in loop.started_threads if not each.daemon), None):
            thread.join()
        for state in list(loop.library_state.values()):
            if workers := state.get("_conclave_workers"):
                workers.shut_down(wait=True, cancel=False)

        while process.exit_functions:
            function, arguments, options = process.exit_functions.pop()
            function(*arguments, **options)
        _descriptors.flush(_descriptors.files_on(_descriptors.descriptors_of(self.id)))
        process.close_databases()

    def _exit(self, status: object) -> NoReturn:
        """Ends the process, and also replaces os._exit(). No thread continues, and the host closes the sockets."""
        loop, process = self._conclave_own_loop(), self._process
        if process and not loop.is_closed():
            process.lines.finish()
            loop.has_exited = True
            native.note_main(True)
            for state in list(dict.fromkeys(loop.network.sockets.values())):
                state.close()

            if status not in (None, 0):
                reason = f"exit code {status:d}" if isinstance(status, int) else f"exit code 1: {status}"
                loop.fail(ExitStatus("\n".join([f"`{self.run}` has ended with {reason}", *process.lines.last])))
            threading.Event().wait()
        raise SystemExit(status)

    # For the simulator.

    def _conclave_enter(self) -> None:
        if self._process:
            self._process.enter()

    @classmethod
    def _entry(cls) -> Any:
        return _ApplicationEntry(cls)


class _ApplicationEntry(_BlockingEntry):
    """The base class takes every method of this package for a default that does nothing."""

    def __init__(self, cls: type[Agent]) -> None:
        super().__init__(cls)
        self._has_main, self.check_options = True, self._check_options
        self.close = lambda agent: agent._process.kill() if agent._process else agent._conclave_loop.shut_down()
        ending: list[Any] = [StreamData, StreamReset, StreamCut]
        self.handlers |= {kind._kind: _note_end_of_stream for kind in ending}


def _note_end_of_stream(agent: Application, sender: int, packet: Any) -> None:
    """A truncated message can cause any exception."""
    if agent._process and not (isinstance(packet, StreamData) and packet.data):
        if connection := agent._conclave_own_loop().network.connections.get((sender, packet.stream)):
            agent._process.logged_errors.ended_stream = _logged_errors.EndedStream(sender, connection.opened_ns, native.true_ns())
    _to_network(agent, sender, packet)


def final_processes() -> list[FinalProcess]:
    latest = _Execution.current.latest if _Execution.current else {}
    return [latest[agent].final_state() for agent in sorted(latest)]


class WrittenFile(NamedTuple):
    agent: int
    name: str
    path: bytes
    holds_data: bool  # see Mirror.holds_data()


def _printable(path: str) -> str:
    return os.fsencode(path).decode(errors="backslashreplace")


@_open_files.copying()
def note_compiled_reads() -> None:
    folders = _Execution.current.folders if _Execution.current else {}
    for of_agent in folders.values():
        for folder in of_agent:
            note_reads_through(folder.mirror)


@_open_files.copying()
def written_files() -> list[WrittenFile]:
    folders = _Execution.current.folders if _Execution.current else {}
    return [WrittenFile(agent, _printable(name), os.fsencode(path), folder.mirror.holds_data(path))
            for agent in sorted(folders) for folder in folders[agent][-1:] for name, path in sorted(folder.written_files().items())]


def report_compiled_code() -> None:
    """The threads of a library can act after the last step."""
    if _Execution.current:
        _compiled_code.report_findings(None, 0)


def read_sources(run: str, source: str, arguments: list[str], environment: list[str], folder: str | None, fresh: list[str],
                 refuses_changes: bool) -> str:
    """Takes the options, with absolute folders. Returns a text that changes with every input. Raises ValueError and SetupError."""
    for name in fresh:
        if not name.isidentifier():
            raise ValueError(f"found `{name}` in `fresh`, expected the name under which a whole package is imported")

    guard()
    key = _key(run, source, arguments, environment, folder, fresh)
    sources = _sources[key] = Sources(run, source, [*arguments, *environment], folder, fresh)
    _import_problems[(*key, refuses_changes)] = preload(sources, run, arguments, environment, fresh,
                                                        refuses_changes or _confinement.is_confined())
    return sources.identity() + _environment.passed_on_identity(environment)


def _key(*options: Any) -> tuple[object, ...]:
    return tuple(tuple(each) if isinstance(each, list) else each for each in options)
