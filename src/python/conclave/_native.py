"""The simulator's functions. Outside the simulator they raise an error, so that components can still be imported."""

import os
import sys
from typing import Any, Callable, NoReturn


class _Absent:
    def __getattr__(self, name: str) -> Callable[..., NoReturn]:
        def refuse(*arguments: object) -> NoReturn:
            raise RuntimeError(f"{name}() needs a running simulation: list this file under `python:` in a scenario")
        return refuse


PACKAGE = "conclave"
PACKAGE_FOLDER = os.path.dirname(__file__)
STATE_FILE_VARIABLE = "CONCLAVE_STATE_FILE"  # names the file for the agents' final attributes, for run(state=True)
IN_SIMULATOR = "_conclave" in sys.modules
native: Any = sys.modules["_conclave"] if IN_SIMULATOR else _Absent()
