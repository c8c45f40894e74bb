"""Import hooks: the simulator reads the user's modules itself, and some standard modules are patched after their import."""

import os
import sys
import types
from importlib.machinery import ModuleSpec
from typing import Any, Callable, Sequence

from .._native import PACKAGE_FOLDER, native
from .._stdlib._seeding import ImportScope

_INSTALLED = (os.path.dirname(os.__file__) + os.sep, PACKAGE_FOLDER + os.sep)
_patches: dict[str, list[Callable[[Any], object]]] = {}
_patched: set[str] = set()
# Returns a spec for a module of the user, or None for an installed one.
UserModules = Callable[[ModuleSpec], ModuleSpec | None]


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


class _InstalledLoader:
    """Executes an installed module without using an agent's random stream, since only the first agent would import it."""

    def __init__(self, original: Any) -> None:
        self.original = original

    def __getattr__(self, name: str) -> Any:
        return getattr(self.original, name)

    def create_module(self, spec: ModuleSpec) -> Any:
        try:
            return self.original.create_module(spec)
        except ImportError as error:
            raise _with_preload_advice(error)

    def exec_module(self, module: Any) -> None:
        module.__loader__ = module.__spec__.loader = self.original
        was_guarded = native.set_guarded_step(False)  # as for the packages that are imported before the run
        try:
            native.detached(lambda: self._execute(module))
        finally:
            native.set_guarded_step(was_guarded)
        finder.installed_imports += 1
        if not ImportScope.current:
            finder.after_imports()

    def _execute(self, module: Any) -> None:
        with ImportScope(module.__name__):
            self.original.exec_module(module)
            if module.__name__ not in _patched:  # not again after a reload
                _patched.add(module.__name__)
                apply_patches(module)


def _with_preload_advice(error: ImportError) -> ImportError:
    """The binary has loaded the system's libraries, so an extension module does not get the newer ones of its environment."""
    library = os.path.basename(str(error).partition(": version `")[0])
    newer = os.path.join(sys.base_prefix, "lib", library)
    if library.startswith("lib") and os.path.isfile(newer):
        error.msg = f"{error}\nThis package needs the {library} of its own environment: run Conclave with LD_PRELOAD={newer}"
    return error


class Finder:
    """Stands first in sys.meta_path, and changes the loader of what the other finders find."""

    def __init__(self) -> None:
        self.known: dict[str, ModuleSpec] = {}  # user modules, so that executing them again needs no search
        self.user_modules: UserModules = lambda spec: None
        # whether an application is running; its modules are imported during the run, and are part of it
        self.in_application = False
        self.installed_imports = 0
        self.after_imports: Callable[[], None] = lambda: None  # called after an installed module and all that it imports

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
