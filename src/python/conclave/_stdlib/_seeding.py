"""Random generators that modules create or seed while they are imported. It does not import `random`, which most runs lack."""

import sys
from typing import Any, Callable

from .._interpreter import _warnings
from .._native import native

Reseed = Callable[[str], None]

# The unseeded generators of installed modules, by module and position. These modules are executed only once in a process.
_installed: dict[str, Reseed] = {}
_execution_seed = 0
_seeds_given: dict[str, str] = {}  # the seeds that global generators got in this execution, with the text about the first call


class ImportScope:
    """The import of one installed module, or of all modules of the user."""
    current: "ImportScope | None" = None

    def __init__(self, installed_module: str | None = None) -> None:
        self.installed_module = installed_module
        # By library: the generator that stands in for its global one, from a call of seed(n) until the end of this import.
        self.fixed: dict[str, Any] = {}
        # Each returns the means to seed those generators that the module has left unseeded.
        self.finders: list[Callable[[], list[Reseed]]] = []

    def __enter__(self) -> None:
        self._outer, ImportScope.current = ImportScope.current, self

    def __exit__(self, *exception: object) -> None:
        unseeded = [each for find in self.finders for each in find()]
        ImportScope.current = self._outer
        for position, reseed in enumerate(unseeded):
            key = f"{self.installed_module} {position}"
            _installed[key] = reseed
            reseed(f"{_execution_seed} {key}")


def fixed_generator(library: str) -> Any:
    """None unless the current import has seeded the library's global generator."""
    scope = ImportScope.current
    return scope and scope.fixed.get(library)


def note_draw() -> None:
    """Call it for each draw of a number that no explicit seed has fixed."""
    module = ImportScope.current and ImportScope.current.installed_module
    if module and module.partition(".")[0] not in sys.stdlib_module_names:
        _warnings.drawing_modules.add(module)


def seed_global_generator(library: str, call: str, make: Callable[[], object] | None, seed: object = None) -> None:
    """`make` returns the generator that the call asks for; None asks for an unseeded one. A state is restored without `seed`."""
    if scope := ImportScope.current:
        scope.fixed[library] = make and make()
    elif make and native.in_run():
        caller, given = sys._getframe(2), f"{library} {seed!r}"
        text = (f"{caller.f_code.co_filename}:{caller.f_lineno}: {library}.{call}() has no effect during a run, because "
                "each agent draws from its own stream: for fixed or shared numbers, create a generator with that seed")
        if seed is None or given in _seeds_given:  # the code expects the same numbers twice, so its result is wrong
            _warnings.note("ignored_seed", text)
            _warnings.note("ignored_seed", _seeds_given.get(given, text))
        else:
            _seeds_given[given] = text
            _warnings.remark("ignored_seed", text)


def begin_execution(seed: int) -> bool:
    """Seeds the generators of installed modules. Returns whether there are any."""
    global _execution_seed
    _execution_seed = seed
    _seeds_given.clear()
    for key, reseed in _installed.items():
        reseed(f"{seed} {key}")
    return bool(_installed)
