"""The modules and the initial files of an application. They are read when its scenario is loaded, as inputs of that scenario.

A process's own modules are those outside the standard library, `site-packages` and `dist-packages`, and the Python modules of the
packages in `fresh`. Compiled modules are always shared, and a shared package does not see a process's copy of a fresh one.
"""

import contextlib
import functools
import os
import re
import sys
import types
from importlib.machinery import PathFinder, SourceFileLoader
from typing import Iterable

from .._interpreter import _open_files, _reads, _versions
from .._interpreter._imports import apply_patches, finder, is_installed
from .._native import PACKAGE, native
from ._initial_files import FILES_MAX, InitialFiles, read_input
from ._listings import entries_of
from ._test_runners import RUNNERS, default_test_files

_WORD = re.compile(r"[^\W\d]\w*")
_contents: dict[str, bytes] = {}  # by absolute path, as the latest scenario has read them
_installed_codes: dict[str, types.CodeType] = {}  # by absolute path


class Loader(SourceFileLoader):
    """Executes the source that the scenario has read, and writes no cache of it.

    The path of the module is in its agent's mirror. Its code names the real file, for tracebacks and debuggers.
    """

    def get_code(self, fullname: str) -> types.CodeType:
        real = original_module(self.path)
        if real is None:
            return code_of(self.path)
        _reads.note_import(real)
        if _open_files.application:
            _open_files.application.mirror.modules[real] = self.path
        return _installed_code(fullname, real) if is_installed(real) else code_of(real)

    def exec_module(self, module: types.ModuleType) -> None:
        super().exec_module(module)
        if is_installed(self.path):
            apply_patches(module)


def original_module(path: str) -> str | None:
    """The real file behind a module's path, or None if the running process has written the module itself."""
    real = os.path.normpath(_open_files.with_real_paths(path))
    is_changed = _open_files.application and os.path.normpath(path) in _open_files.application.mirror.changed
    exists = real in _contents or real in _installed_codes or os.path.isfile(real)
    return real if exists and not is_changed and not real.startswith(_open_files.private_folder) else None


def _installed_code(name: str, path: str) -> types.CodeType:
    if path not in _installed_codes:
        _installed_codes[path] = SourceFileLoader(name, path).get_code(name) or code_of(path)
    return _installed_codes[path]


def code_of(path: str) -> types.CodeType:
    if path in _contents:
        return _compiled(path, _contents[path])
    with open(path, "rb") as file:
        return _compiled(path, file.read())


@functools.lru_cache(maxsize=FILES_MAX)
def _compiled(path: str, source: bytes) -> types.CodeType:
    code: types.CodeType = compile(source, path, "exec", dont_inherit=True, optimize=0)
    return code


class Sources:
    """An application can import a module by a name in a text, as in `uvicorn.run("shop:app")`. So it is taken to use each of the
    user's modules and packages whose name is a word in its options, or in a module that it uses. That set is known before the run,
    so it identifies a saved search and a sweep's campaign. A result folder gets only the modules that were imported.
    """

    def __init__(self, run: str, source: str, settings: Iterable[str], folder: str | None, fresh: Iterable[str]) -> None:
        """`source` and `folder` are absolute. Raises ValueError."""
        entries_of.cache_clear()
        entries_of(source)  # caches the listing once for all processes of a search

        self.source, self.runs_tests = source, run.partition(":")[0] in RUNNERS
        self.installed_program: str | None = None  # the installed package that `run` names
        self._program_root = ""
        self.words: set[str] = set()
        self.own_names: set[str] = set()  # the names of the user's top-level modules and packages
        self.initial_files = InitialFiles(folder) if folder else None
        self._modules: dict[str, bytes] = {}
        self._roots = [source, *(each for each in sys.path if os.path.isabs(each) and not is_installed(each + os.sep))]

        self._named = [*fresh] if run.endswith(".py") else [*fresh, _module_in(run)]
        for name in self._named:
            root = self._add_root_of(name)
            is_program = not run.endswith(".py") and name == _module_in(run)
            if is_program and is_installed(root + os.sep) and name not in (*sys.stdlib_module_names, *RUNNERS, PACKAGE):
                self.installed_program, self._program_root = name, root

        if run.endswith(".py"):
            self._add_module(os.path.join(source, run))
            _reads.note_import(os.path.abspath(os.path.join(source, run)))
        self._add_words(" ".join([run.removesuffix(".py"), *settings, *fresh]))
        for path in default_test_files(source) if self.runs_tests and not folder else ():
            self._add_module(path)

        if files := self.initial_files:
            _contents.update({os.path.join(files.folder, name): content for name, content in files.contents.items()
                              if content is not None and name.endswith(".py")})

    def identity(self) -> str:
        """It changes with each file, and with the version of each installed package that the modules import."""
        codes = {name: compile(f"import {name}", name, "exec") for name in self._named if name not in self.own_names}
        for path in self._modules:
            with contextlib.suppress(SyntaxError, ValueError):  # an import reports it
                codes[path] = code_of(path)

        # The keys name the user's modules, which have no version.
        versions = _versions.versions({f"-{number}": code for number, code in enumerate(codes.values())})
        modules = sorted((os.path.relpath(path, self.source), native.digest(text)) for path, text in self._modules.items())
        return versions + repr(modules) + (self.initial_files.identity if self.initial_files else "")

    def module_named(self, name: str) -> bytes | None:
        """The source of one of the user's modules, or of a module of the installed program."""
        if name.partition(".")[0] == self.installed_program:
            for end in ("/__init__.py", ".py"):
                with contextlib.suppress(OSError), open(os.path.join(self._program_root, *name.split(".")) + end, "rb") as file:
                    return file.read()
        paths = (os.path.join(root, name.replace(".", os.sep)) + end for root in self._roots for end in ("/__init__.py", ".py"))
        return next((self._modules[path] for path in paths if path in self._modules), None)

    def _add_root_of(self, name: str) -> str:
        """Returns the folder that holds it. A package that `pip install -e` has installed need not be on the path."""
        specs = (each.find_spec(name, None) for each in sys.meta_path if each is not finder and hasattr(each, "find_spec"))
        spec = PathFinder.find_spec(name, self._roots[:1]) or next(filter(None, specs), None)
        if not spec:
            raise ValueError(f"there is no module `{name}`: expected a file or a package in {self._roots[0]}, or one that is "
                             f"installed for {sys.executable}")

        place = spec.origin if spec.has_location else next(iter(spec.submodule_search_locations or ()), None)
        root = os.path.dirname((place or "").removesuffix("/__init__.py"))
        if spec.has_location and not is_installed(root + os.sep) and root not in self._roots:
            self._roots.append(root)
        return root

    def _add_words(self, text: str) -> None:
        new = set(_WORD.findall(text)) - self.words
        self.words |= new
        for root in filter(os.path.isdir, self._roots):
            for entry in sorted(os.listdir(root)):
                name, path = entry.removesuffix(".py"), os.path.join(root, entry)
                if name in new and (files := _modules_at(path)):
                    if name != entry or os.path.isfile(os.path.join(path, "__init__.py")):
                        self.own_names.add(name)
                    for file in files:
                        self._add_module(file)

    def _add_module(self, path: str) -> None:
        if path not in self._modules:
            content = self._modules[path] = _contents[path] = read_input(path)
            if not (self.initial_files and path.startswith(self.initial_files.folder + os.sep)):
                native.note_named_module(os.fsencode(os.path.abspath(path)))
            self._add_words(content.decode(errors="replace"))


def _module_in(run: str) -> str:
    if not re.fullmatch(rf"{_WORD.pattern}(\.{_WORD.pattern})*(:{_WORD.pattern}(\.{_WORD.pattern})*)?", run):
        raise ValueError(f"found `{run}`, expected a script such as `shop.py`, a module such as `uvicorn`, or a function such as "
                         "`shop:main`; give its arguments under `arguments`")
    return run.partition(":")[0].partition(".")[0]


def _modules_at(path: str) -> list[str]:
    """The file, or the modules of a package. A folder without a module of its own is no package."""
    if not os.path.isdir(path):
        return [path] if path.endswith(".py") and os.path.isfile(path) else []
    if os.path.islink(path) and os.path.dirname(path).startswith(os.path.realpath(path)):
        return []

    entries = sorted(os.listdir(path)) if os.access(path, os.R_OK) else []
    if not any(entry.endswith(".py") for entry in entries):
        return []
    return [file for entry in entries if entry.removesuffix(".py").isidentifier() or entry.endswith(".py")
            for file in _modules_at(os.path.join(path, entry))]
