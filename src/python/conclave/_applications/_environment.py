"""The environment of an application. It gets nothing from the user's shell unless its option `environment` names it.

A `NAME` alone is passed on only if the shell has set it. Shared packages and compiled code see the same variables.
"""

import contextlib
import os
from typing import Iterable, Iterator

from .._interpreter import _reads
from .._native import native

FIXED = {"PATH": "/usr/local/bin:/usr/bin:/bin", "LANG": "C.UTF-8", "TZ": "UTC"}

_shell = dict(os.environ)
_set_by_imports: dict[str, str] = {}  # a package is imported only once, and can rely on what it has set


def stated_variables(entries: Iterable[str]) -> dict[str, str]:
    """Each entry is NAME=value, or the NAME of a variable to pass on if the shell has it."""
    variables = {}
    for name, equals, value in (each.partition("=") for each in entries):
        if not equals:
            _reads.note_variable(name)
        if equals or name in _shell:
            variables[name] = value if equals else _shell[name]
    return variables


def of_process(folders: dict[str, str], entries: Iterable[str]) -> dict[str, str]:
    return FIXED | _set_by_imports | folders | stated_variables(entries)


def passed_on_identity(entries: Iterable[str]) -> str:
    """A text that changes with the values from the shell. It is only ever stored as a part of a hash."""
    passed_on = stated_variables(each for each in entries if "=" not in each)
    return repr(native.digest(ascii(passed_on).encode())) if passed_on else ""


def for_compiled_code(variables: dict[str, str]) -> int:
    """Returns the argument of native.enter_environment(). The C library has one time zone for all agents."""
    entries = [os.fsencode(f"{name}={value}") for name, value in (variables | {"TZ": FIXED["TZ"]}).items()]
    return int(native.add_environment(entries))


@contextlib.contextmanager
def for_imports(entries: Iterable[str]) -> Iterator[None]:
    """Replaces the real environment, while shared packages are imported for an application."""
    outer = dict(os.environ)
    stated = stated_variables(each for each in entries if "{" not in each and not each.startswith("="))
    inner = FIXED | _set_by_imports | stated
    _replace_environment(inner)
    was_hidden, _reads.hides_shell = _reads.hides_shell, True
    try:
        yield
    finally:
        _reads.hides_shell = was_hidden
        added = {name: value for name, value in os.environ.items() if name not in inner}
        _set_by_imports.update(added)
        _replace_environment(added | outer)


def _replace_environment(variables: dict[str, str]) -> None:
    for name in os.environ.keys() - variables.keys():
        del os.environ[name]
    os.environ.update(variables)
