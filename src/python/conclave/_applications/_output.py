"""The standard output and error of applications. Each line goes to standard error, after the agent's name and the time.

Commands that make many runs do not print it.
"""

import collections
import io
import os
from typing import Any

from .._interpreter._debugging import line_prefix
from .._native import native

LAST_LINES = 5  # the number of lines that an error quotes


class Lines:
    """The output of one process. Only a single run shows it, since a search or a sweep would repeat it thousands of times."""

    def __init__(self, name: str) -> None:
        self.last: collections.deque[str] = collections.deque(maxlen=LAST_LINES)
        self.is_muted = False
        self._name, self._unfinished = name, b""
        self._is_shown = native.gives_advice() and native.is_first_process()

    def write(self, data: bytes) -> None:
        if self.is_muted:
            return
        *lines, self._unfinished = (self._unfinished + data).split(b"\n")
        for line in lines:
            self.last.append(line.decode(errors="replace"))
            if self._is_shown:
                os.write(2, f"{line_prefix(self._name)}{self.last[-1]}\n".encode())

    def finish(self) -> None:
        if self._unfinished:
            self.write(b"\n")


class _Sink(io.RawIOBase):
    """Libraries keep `sys.stderr` in their modules, so all processes have the same object."""
    name = "<stderr>"

    def __init__(self) -> None:
        self.lines: Lines | None = None  # the output of the process that is running

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return 2

    def isatty(self) -> bool:
        return False

    def close(self) -> None:
        pass

    def write(self, data: Any) -> int:
        if self.lines is None:
            return os.write(2, data)
        self.lines.write(bytes(data))
        return len(data)


sink: Any = _Sink()
stream = io.TextIOWrapper(sink, encoding="utf-8", errors="backslashreplace", write_through=True)
