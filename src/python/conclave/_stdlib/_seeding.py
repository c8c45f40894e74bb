"""Random generators that code seeds, or creates while it is imported. It does not import `random`, which most runs lack.

The user's modules are executed again once the seed is known, so their random numbers follow the seed during an import too. A seed
that is set during an import lasts until that import ends.
"""

import sys
from typing import Any, Callable

from .._native import native

Reseed = Callable[[str], None]

# The unseeded generators of installed modules, by module and position. These modules are executed only once in a process.
_installed: dict[str, Reseed] = {}
_execution_seed = 0
drawing_modules: set[str] = set()  # the installed modules that have drawn random numbers during their import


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
    """None unless the current import, or else the running component, has seeded the library's global generator."""
    if scope := ImportScope.current:
        return scope.fixed.get(library)
    generators = native.seeded_generators()
    return generators and generators.get(library)


def note_draw() -> None:
    """Call it for each draw of a number that no explicit seed has fixed."""
    module = ImportScope.current and ImportScope.current.installed_module
    if module and module.partition(".")[0] not in sys.stdlib_module_names:
        drawing_modules.add(module)


def fix_generator(library: str, generator: object) -> None:
    """Replaces the library's global generator for the current import, or else the running component. None restores the stream."""
    if scope := ImportScope.current:
        scope.fixed[library] = generator
    elif generator or fixed_generator(library):
        native.keep_seeded_generators({**(native.seeded_generators() or {}), library: generator})


def begin_execution(seed: int) -> bool:
    """Seeds the generators of installed modules. Returns whether there are any."""
    global _execution_seed
    _execution_seed = seed
    for key, reseed in _installed.items():
        reseed(f"{seed} {key}")
    return bool(_installed)
