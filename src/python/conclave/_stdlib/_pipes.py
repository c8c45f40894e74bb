"""Pipes within one agent, by which libraries wake their own threads. The pipes are real, but waiting for them is simulated."""

import contextlib
import fcntl
import os
import posix
import select
from typing import Any

from .._interpreter import _descriptors
from .._loop import _threads
from ._select import real_poll

FIRST_DESCRIPTOR = 512  # above the simulator's own, so that the numbers are the same in each run
_real_pipe, _real_read, _real_write, _real_close = posix.pipe2, os.read, os.write, os.close


class _End:
    """It stands beside the states of the agent's sockets."""

    def __init__(self, descriptor: int, changed: _threads.Signal) -> None:
        self._descriptor, self.changed = descriptor, changed

    def _has(self, event: int) -> bool:
        poll = real_poll()
        poll.register(self._descriptor, event)
        return bool(poll.poll(0))

    def is_readable(self) -> bool:
        return self._has(select.POLLIN)

    def is_writable(self) -> bool:
        return self._has(select.POLLOUT)

    def close(self) -> None:
        pass


def _ends() -> dict[int, Any]:
    loop = _threads.agent_loop()
    ends: dict[int, Any] = loop.network.sockets if loop and not loop.is_closed() else {}
    return ends


def _end_of(descriptor: int) -> _End | None:
    end = _ends().get(descriptor) if isinstance(descriptor, int) and descriptor >= FIRST_DESCRIPTOR else None
    return end if isinstance(end, _End) else None


def create(flags: int) -> tuple[int, int]:
    """Requires a step of an agent with an event loop."""
    vars(os).update(read=_read, write=_write, close=_close)
    changed, descriptors = _threads.Signal(), list(_real_pipe(flags))
    for position, first in enumerate(descriptors):
        with contextlib.suppress(OSError):
            descriptors[position] = fcntl.fcntl(first, fcntl.F_DUPFD_CLOEXEC, FIRST_DESCRIPTOR)
            _real_close(first)
        _descriptors.note_descriptor(descriptors[position])
        _ends()[descriptors[position]] = _End(descriptors[position], changed)
    return descriptors[0], descriptors[1]


def _read(descriptor: int, size: int, /) -> bytes:
    if end := _end_of(descriptor):
        if os.get_blocking(descriptor):
            _threads.wait_until(end.is_readable, [end.changed], None, "os.read()")
        end.changed.notify()
    return _real_read(descriptor, size)


def _write(descriptor: int, data: Any, /) -> int:
    if not (end := _end_of(descriptor)):
        return _real_write(descriptor, data)
    unwritten = content = memoryview(data).cast("B")
    while os.get_blocking(descriptor) and unwritten:
        _threads.wait_until(end.is_writable, [end.changed], None, "os.write()")
        unwritten = unwritten[_real_write(descriptor, unwritten[:select.PIPE_BUF]):]
        end.changed.notify()
    end.changed.notify()
    return _real_write(descriptor, content) if unwritten else len(content)


def _close(descriptor: int) -> None:
    if end := _end_of(descriptor):
        del _ends()[descriptor]
        end.changed.notify()
    _real_close(descriptor)
