"""Makes print(), logging, pdb and coverage.py work on code that runs in the simulator."""

import io
import os
import sys
from typing import Any

from .._native import native
from ._guards import in_debugger
from ._imports import after_import
from ._open_files import with_real_paths

# The user's modules are compiled under names that are relative to their folder, so that results are the same on every machine.
real_paths: dict[str, str] = {}
_has_prefix = os.environ.get("CONCLAVE_PRINT_PREFIX") != "0"


def running_agent_name() -> str:
    """Empty outside the steps of agents."""
    agent = native.running_agent() if native.in_run() else None
    return "" if agent is None else str(native.name(agent))


def line_prefix(agent_name: str) -> str:
    return f"{agent_name} {native.true_ns() / 1e9:.3f} s | " if _has_prefix else ""


class _NamingStream(io.TextIOWrapper):
    """Begins each line that an agent writes with its name and the time, as the lines of applications do."""
    _in_line = False

    def write(self, text: str) -> int:
        name = running_agent_name() if isinstance(text, str) else ""
        prefix = line_prefix(name) if name and not in_debugger() else ""
        if not prefix:
            self._in_line = False
            return super().write(text)

        for line in text.splitlines(keepends=True):
            super().write(line if self._in_line else prefix + line)
            self._in_line = not line.endswith("\n")
        return len(text)


def install() -> None:
    """Standard output belongs to the results, so both streams write to standard error."""
    sys.stdout = sys.stderr = _NamingStream(getattr(sys.stderr, "buffer"), sys.stderr.encoding, sys.stderr.errors,
                                            line_buffering=True, write_through=True)
    after_import("logging", _name_agent_in_records)
    after_import("bdb", _find_real_paths)


def _name_agent_in_records(module: Any) -> None:
    """For a format with `%(agent)s`. It is no attribute of a new record, because `extra` may not replace those."""
    handle = module.Logger.handle

    def handle_with_agent(logger: Any, record: Any) -> None:
        vars(record).setdefault("agent", running_agent_name())
        handle(logger, record)
    module.Logger.handle = handle_with_agent


def _find_real_paths(module: Any) -> None:
    canonic = module.Bdb.canonic

    def canonic_of_real_path(debugger: Any, file: str) -> Any:
        return canonic(debugger, real_paths.get(file) or with_real_paths(file))
    module.Bdb.canonic = canonic_of_real_path


def save_coverage() -> None:
    """coverage.py saves its data when the interpreter exits, which an embedded one never does."""
    measuring = getattr(sys.modules.get("coverage"), "Coverage", None)
    if measuring and (current := measuring.current()):
        current.save()
