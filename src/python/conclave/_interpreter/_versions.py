"""The versions of Python and of installed packages, which are part of the identity of a sweep and of a saved search."""

import dis
import sys
import types
from typing import Any, Iterator, Mapping

from . import _reads

# The standard library, and the modules that the interpreter has loaded by itself.
_NOT_PACKAGES = {*sys.stdlib_module_names, *(name.partition(".")[0] for name in sys.modules)}


def versions(user_modules: Mapping[str, types.CodeType]) -> str:
    """Covers the modules that have been imported, and those that a function of the user will import."""
    names = {*sys.modules, *(name for code in user_modules.values() for name in imported_by(code))}
    packages = {name.partition(".")[0] for name in names.difference(user_modules)} - _NOT_PACKAGES - {""}
    packages = {name for name in packages if not name.startswith("_sysconfigdata")}

    found = {f"{name} {attributes['__version__']}" for name in packages
             if "__version__" in (attributes := getattr(sys.modules.get(name), "__dict__", {}))}
    if packages:
        with _reads.paused():
            found.update(_distributions_of(packages))
    return "\n".join(["%d.%d.%d" % sys.version_info[:3], *sorted(found)])


def imported_by(code: types.CodeType) -> Iterator[str]:
    if dis.opmap["IMPORT_NAME"] in code.co_code:  # most functions import nothing, and decoding is slow
        yield from (each.argval for each in dis.get_instructions(code) if each.opname == "IMPORT_NAME")
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from imported_by(constant)


def _distributions_of(packages: set[str]) -> Iterator[str]:
    """Debian removes the list of files, so a distribution with the name of a package counts too."""
    from importlib import metadata  # slow to import
    providers = [each for each in metadata.distributions() if not packages.isdisjoint(_top_level_names(each))]
    for distribution in (*providers, *(each for name in packages for each in metadata.distributions(name=name))):
        described = distribution.metadata
        yield f"{described['Name']}=={described['Version']}"


def _top_level_names(distribution: Any) -> set[str]:
    lines = (distribution.read_text("top_level.txt") or distribution.read_text("RECORD") or "").splitlines()
    return {line.partition("/")[0].partition(".")[0] for line in lines}
