"""Compiles the methods that `dataclasses` generates only once. Each life defines the same classes, and code is immutable."""

import functools
import types
from typing import Any


def patch_dataclasses(module: Any) -> None:
    module.exec = _execute


def _execute(source: str, *namespaces: dict[str, Any]) -> None:
    exec(_compiled(source), *namespaces)


@functools.lru_cache(maxsize=4096)
def _compiled(source: str) -> types.CodeType:
    code: types.CodeType = compile(source, "<string>", "exec", dont_inherit=True)
    return code
