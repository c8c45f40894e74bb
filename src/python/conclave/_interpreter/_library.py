"""The Python files of one scenario. They are executed again for each execution, so that no state survives in a module."""

import importlib
import linecache
import os
import sys
import types
from importlib.machinery import ModuleSpec
from typing import Any

from .._applications import _component_files
from .._components import _counters
from .._components._component import Entry, coroutine_methods, entry_of, reject_generators
from .._declarations import _registry
from .._declarations._registry import Component, Kind
from .._native import PACKAGE, PACKAGE_FOLDER, native
from .._stdlib import _seeding
from . import _cleanup, _debugging, _open_files, _outside, _source_facts, _versions
from ._imports import finder, is_installed

_active: "Library | None" = None


class _UserModule:
    """The loader of one module of the user. Its source is read once, as an input of the scenario."""

    def __init__(self, path: str, shown: str) -> None:
        source = self.source = native.read_source(path, shown)
        _debugging.real_paths[shown] = path
        lines = source.decode(errors="replace").splitlines(keepends=True)
        self.cached_lines = len(source), None, lines, shown
        linecache.cache[shown] = self.cached_lines

        _cleanup.has_finalisers |= b"__del__" in source or b"finalize" in source
        self.code = compile(source, shown, "exec", dont_inherit=True, optimize=0)

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: types.ModuleType) -> None:
        _component_files.run_module(module.__name__, self.code, lambda: exec(self.code, vars(module)))


class Library:
    def __init__(self, files: tuple[str, ...], outside_access: bool) -> None:
        self._files, self._outside_access = files, outside_access
        self._specs: dict[str, ModuleSpec] = {}
        self._modules: dict[str, types.ModuleType] = {}
        self._folders = list(dict.fromkeys(os.path.dirname(file) for file in files if not _own_module_name(file)))
        self._names: dict[str, str] = {}  # the module of each file that has been imported
        self._shared: list[Kind | Component] | None = None
        self.kinds: list[Kind] = []
        self.components: list[Component] = []
        self.entries: list[Entry] = []
        self.counters: tuple[str, ...] = ()

    def activate(self) -> None:
        """Makes `import` find this library's modules, and those of no other."""
        global _active
        if _active is self:
            return

        if _active:
            _active._modules = _active._unload()
            for folder in _active._folders:
                if folder in sys.path:
                    sys.path.remove(folder)

        _active, _outside.allowed = self, self._outside_access
        _component_files.protect(bool(self._folders) and not self._outside_access)
        sys.path[:0] = self._folders
        sys.modules.update(self._modules)
        importlib.invalidate_caches()
        finder.known, finder.user_modules = self._specs, self._spec_of
        for spec in self._specs.values():
            loader: Any = spec.loader
            linecache.cache[loader.code.co_filename] = loader.cached_lines

    def execute(self) -> None:
        self.activate()
        self._unload()

        # Installed modules are executed only once, so their declarations stay.
        _registry.declared[:] = self._shared if self._shared is not None else _shared_declarations()
        _counters.declared.clear()

        try:
            with _seeding.ImportScope():
                for file in self._files:
                    if file not in self._names:
                        self._names[file] = _own_module_name(file) or self._module_name(file)
                    importlib.import_module(self._names[file])
        finally:
            _component_files.end_loading()
        if self._shared is None:
            self._import_random_if_named()

        kinds = [each for each in _registry.declared if isinstance(each, Kind)]
        components = [each for each in _registry.declared if isinstance(each, Component)]
        shared = [each for each in _registry.declared if each.python_class.__module__ not in self._specs]
        _all_shared.update((id(each), each) for each in shared)
        kinds.sort(key=lambda kind: kind.name)
        components.sort(key=lambda component: (component.kind, component.name))
        if self._shared is not None and _outline(kinds, components) != _outline(self.kinds, self.components):
            raise RuntimeError("the files have declared other messages or components than when they were first executed")

        self._shared, self.kinds, self.components = shared, kinds, components
        self.counters = tuple(_counters.declared)
        self.entries = [_entry_of(component) for component in components]

    def begin_execution(self, seed: int) -> bool:
        """Returns True if the modules must be executed again, because they have changed files or may have drawn from the
        generators of installed packages.
        """
        return _seeding.begin_execution(seed) | _component_files.begin_execution()

    def versions(self) -> str:
        """The versions of Python, and of the installed packages that the modules use."""
        loaders: list[Any] = [spec.loader for spec in self._specs.values()]
        return _versions.versions({name: loader.code for name, loader in zip(self._specs, loaders)})

    def inputs(self) -> list[bytes]:
        """The user's modules, and the other files that were read and are not installed."""
        modules = [os.path.abspath(spec.origin or "") for spec in self._specs.values()]
        for path in modules:
            native.note_import(os.fsencode(path))
        return [os.fsencode(path) for path in modules + [path for path in _open_files.inputs() if not is_installed(path)]]

    def _import_random_if_named(self) -> None:
        """The first use of `self.random` imports the module, which each forked run would otherwise repeat."""
        loaders: list[Any] = [spec.loader for spec in self._specs.values()]
        if any("random" in _source_facts.words_of_code(loader.code) for loader in loaders):
            importlib.import_module("random")

    def _unload(self) -> dict[str, types.ModuleType]:
        return {name: sys.modules.pop(name) for name in self._specs if name in sys.modules}

    def _module_name(self, file: str) -> str:
        name = os.path.basename(file).removesuffix(".py")
        if name not in self._specs:
            if name in sys.modules or name in sys.stdlib_module_names or "." in name:
                raise ImportError(f"{name}.py cannot be a module, because its name has a dot or is taken: rename the file")
            self._add_spec(name, file, None)
        elif os.path.realpath(self._specs[name].origin or "") != file:
            raise ImportError(f"two files are named {name}.py: rename one")
        return name

    def _spec_of(self, found: ModuleSpec) -> ModuleSpec | None:
        file = found.origin or ""
        if found.has_location and not file.endswith(".py"):  # loading a compiled module raises no event `open`
            _open_files.note_module(os.path.abspath(file))
        if is_installed(file) or not file.endswith(".py") or not os.path.isfile(file):
            return None
        return self._add_spec(found.name, file, found.submodule_search_locations)

    def _add_spec(self, name: str, file: str, package_folders: list[str] | None) -> ModuleSpec:
        loader: Any = _UserModule(file, os.path.relpath(file, self._folders[0]) if self._folders else file)
        spec = self._specs[name] = ModuleSpec(name, loader, origin=file)
        spec.submodule_search_locations, spec.has_location = package_folders, True
        return spec


def active_counters() -> tuple[str, ...]:
    return _active.counters if _active else ()


_all_shared: dict[int, Kind | Component] = {id(each): each for each in _registry.declared}


def _own_module_name(file: str) -> str | None:
    """The loader names a module of this package if a scenario uses its components."""
    folder, file = os.path.realpath(PACKAGE_FOLDER), os.path.realpath(file)
    name = PACKAGE + file.removeprefix(folder).removesuffix(".py").replace(os.sep, ".")
    return name if file.startswith(folder + os.sep) else None


def _shared_declarations() -> list[Kind | Component]:
    return list(_all_shared.values())


def _outline(kinds: list[Kind], components: list[Component]) -> list[object]:
    return [*((kind.name, kind.field_names) for kind in kinds), *((each.kind, each.name) for each in components)]


def _entry_of(component: Component) -> Entry:
    cls: Any = component.python_class
    try:
        if component.kind != "protocol" and (methods := coroutine_methods(cls)):
            raise TypeError(f"{methods[0]}() is `async`, but only a protocol has an event loop")
        reject_generators(cls, _registry.handlers_of(cls).values())
        entry: Entry = entry_of(cls)
    except TypeError as error:
        raise TypeError(f"{component.place}: {error}") from None
    return entry
