"""Import hooks: the simulator reads the user's modules itself, and some standard modules are patched after their import."""

import collections
import functools
import os
import sys
import types
from importlib.machinery import ExtensionFileLoader, ModuleSpec
from typing import Any, Callable, NamedTuple, Sequence

from .._native import PACKAGE, PACKAGE_FOLDER, native
from .._stdlib._seeding import ImportScope

_INSTALLED = (os.path.dirname(os.__file__) + os.sep, PACKAGE_FOLDER + os.sep)
_patches: dict[str, list[Callable[[Any], object]]] = {}
_patched: set[str] = set()
# Returns a spec for a module of the user, or None for an installed one.
UserModules = Callable[[ModuleSpec], ModuleSpec | None]


class WaitingThread(NamedTuple):
    """A thread that an installed module has started during its import. It belongs to no agent, so it has not run."""
    package: str
    thread: Any


def refuse_threads(threads: list[WaitingThread]) -> None:
    if threads:
        raise RuntimeError(f"`{threads[0].package}` starts a thread during its import, and that thread belongs to no agent, "
                           "because all agents share the package")


def after_import(name: str, patch: Callable[[Any], object]) -> None:
    if name in sys.modules:
        patch(sys.modules[name])
    else:
        _patches.setdefault(name, []).append(patch)


def apply_patches(module: types.ModuleType) -> None:
    for patch in _patches.get(module.__name__, ()):
        patch(module)


def is_installed(file: str) -> bool:
    return file.startswith(_INSTALLED) or "/site-packages/" in file or "/dist-packages/" in file


def is_importing() -> bool:
    frame: types.FrameType | None = sys._getframe()
    while frame and not frame.f_code.co_filename.startswith("<frozen importlib"):
        frame = frame.f_back
    return frame is not None


def importing_package() -> str:
    """The installed package whose shared copy is being imported, or an empty text."""
    return (ImportScope.current and ImportScope.current.installed_module or "").partition(".")[0]


def is_third_party(package: str) -> bool:
    return package not in sys.stdlib_module_names and package not in ("", PACKAGE) and not package.startswith("_sysconfigdata")


class _InstalledLoader:
    """Executes an installed module without using an agent's random stream, since only the first agent would import it."""

    def __init__(self, original: Any) -> None:
        self.original = original

    def __getattr__(self, name: str) -> Any:
        return getattr(self.original, name)

    def create_module(self, spec: ModuleSpec) -> Any:
        if not isinstance(self.original, ExtensionFileLoader):
            return self.original.create_module(spec)
        return finder.run_import(spec.name, functools.partial(self._load_compiled, spec))

    def _load_compiled(self, spec: ModuleSpec) -> Any:
        package = spec.name.partition(".")[0]
        if package not in sys.stdlib_module_names:
            if package != "greenlet":
                finder.admit_compiled(package)
            finder.compiled_packages.add(package)

        was_importing = native.set_guarded_import(True)
        try:
            return self.original.create_module(spec)
        finally:
            native.set_guarded_import(was_importing)

    def exec_module(self, module: Any) -> None:
        module.__loader__ = module.__spec__.loader = self.original
        finder.note_shared_module(module.__spec__.name, isinstance(self.original, ExtensionFileLoader))

        was_importing = native.set_guarded_import(True)
        try:
            finder.run_import(module.__spec__.name, lambda: native.detached(lambda: self._execute(module)))
        finally:
            native.set_guarded_import(was_importing)
            threads = [] if importing_package() else finder.take_wanted_threads()

        finder.installed_imports += 1
        if not ImportScope.current:
            finder.after_imports()
        finder.start_threads(threads)

    def _execute(self, module: Any) -> None:
        with ImportScope(module.__name__):
            self.original.exec_module(module)
            if module.__name__ not in _patched:  # not again after a reload
                _patched.add(module.__name__)
                apply_patches(module)


class Finder:
    """Stands first in sys.meta_path, and changes the loader of what the other finders find."""

    def __init__(self) -> None:
        self.known: dict[str, ModuleSpec] = {}  # user modules, so that executing them again needs no search
        self.user_modules: UserModules = lambda spec: None
        # whether an application is running; its modules are imported during the run, and are part of it
        self.in_application = False
        self.installed_imports = 0
        self.after_imports: Callable[[], None] = lambda: None  # called after an installed module and all that it imports

        # These describe the installed packages outside the standard library, as far as they have been imported for all agents.
        self.shared_packages: set[str] = set()
        self.compiled_packages: set[str] = set()
        self.effects: collections.Counter[str] = collections.Counter()  # the changed files and the threads of their imports
        self.shared_modules: list[str] = []  # those in Python, in the order of their imports

        self.waiting_threads: list[WaitingThread] = []
        self.start_threads: Callable[[list[WaitingThread]], None] = refuse_threads  # called like after_imports()
        self.admit_compiled: Callable[[str], None] = lambda package: None  # called before a compiled module is loaded
        # It takes the name of an installed module and a function that runs its code, and returns the result of that function.
        self.run_import: Callable[[str, Callable[[], Any]], Any] = lambda name, work: work()

    def note_shared_module(self, name: str, is_compiled: bool) -> None:
        if is_third_party(package := name.partition(".")[0]):
            self.shared_packages.add(package)
            if not is_compiled:
                self.shared_modules.append(name)

    def note_effect(self) -> None:
        """The running code changes a file."""
        if is_third_party(package := importing_package()):
            self.effects[package] += 1

    def take_wanted_threads(self) -> list[WaitingThread]:
        """A Timer that has been cancelled is not wanted any more."""
        threads, self.waiting_threads = self.waiting_threads, []
        timer: Any = getattr(sys.modules.get("threading"), "Timer", ())
        wanted = [each for each in threads if not (isinstance(each.thread, timer) and each.thread.finished.is_set())]
        self.effects.update(filter(is_third_party, (each.package for each in wanted)))
        return wanted

    def find_spec(self, name: str, path: Sequence[str] | None, target: types.ModuleType | None = None) -> ModuleSpec | None:
        if name in self.known:
            return self.known[name]

        others = (each.find_spec(name, path, target) for each in sys.meta_path if each is not self and hasattr(each, "find_spec"))
        spec = next(filter(None, others), None)
        if spec is None:
            return None

        if own := self.user_modules(spec):
            return own
        if hasattr(spec.loader, "exec_module"):
            setattr(spec, "loader", _InstalledLoader(spec.loader))
        return spec


finder = Finder()
