"""The functions of `os` and `fcntl` for the descriptors of an agent's sockets and pipes.

Libraries wake their own threads through pipes. Those are real, but waiting for them is simulated.
"""

import contextlib
import errno
import fcntl
import os
import posix
import select
import socket
from typing import Any, Iterator

from .._interpreter import _descriptors
from .._interpreter._descriptors import FIRST_PIPE_DESCRIPTOR
from .._loop import _threads
from ._select import FIRST_DESCRIPTOR, real_poll

SENDFILE_BYTES_MAX = 1 << 20  # in one call


class _PipeEnd:
    """It stands beside the states of the agent's sockets."""

    def __init__(self, descriptor: int, changed: _threads.Signal) -> None:
        self._descriptor, self.changed = descriptor, changed

    def poll_events(self, wanted: int = select.POLLIN | select.POLLOUT) -> int:
        poll = real_poll()
        poll.register(self._descriptor, wanted)
        return sum(events for _, events in poll.poll(0))

    def is_readable(self) -> bool:
        return bool(self.poll_events(select.POLLIN))

    def is_writable(self) -> bool:
        return bool(self.poll_events(select.POLLOUT))

    def close(self) -> None:
        pass


def _states() -> dict[int, Any]:
    states: dict[int, Any] = _threads.agent_loop().network.sockets
    return states


def is_simulated(descriptor: int) -> bool:
    return descriptor >= FIRST_DESCRIPTOR or descriptor in _states()


@contextlib.contextmanager
def _socket_at(descriptor: int) -> Iterator[socket.socket]:
    """Only the descriptor's own flag decides whether it blocks, not Python's default timeout."""
    blocks = getattr(_states().get(descriptor), "blocks", False)
    borrowed = socket.socket(fileno=descriptor)
    borrowed.setblocking(blocks)
    try:
        yield borrowed
    finally:
        borrowed.detach()


def _add_pipe_end(original: int, changed: _threads.Signal) -> int:
    try:
        descriptor: int = fcntl.fcntl(original, fcntl.F_DUPFD_CLOEXEC, FIRST_PIPE_DESCRIPTOR)
    except OSError as error:
        raise OSError(errno.EMFILE, f"a simulated pipe needs a limit of more than {FIRST_PIPE_DESCRIPTOR} open files") from error
    _descriptors.note_descriptor(descriptor)
    _states()[descriptor] = _PipeEnd(descriptor, changed)
    return descriptor


def pipe2(flags: int) -> tuple[int, int]:
    changed, (reader, writer) = _threads.Signal(), posix.pipe2(flags)
    try:
        return _add_pipe_end(reader, changed), _add_pipe_end(writer, changed)
    finally:
        posix.close(reader)
        posix.close(writer)


# Each of these requires is_simulated(descriptor).

def dup(descriptor: int) -> int:
    if descriptor >= FIRST_DESCRIPTOR:
        return int(getattr(socket, "dup")(descriptor))
    return _add_pipe_end(descriptor, _states()[descriptor].changed)


def close(descriptor: int) -> None:
    if descriptor >= FIRST_DESCRIPTOR:
        socket.socket(fileno=descriptor).close()
        return

    _states().pop(descriptor).changed.notify()
    posix.close(descriptor)


def read(descriptor: int, size: int) -> bytes:
    if descriptor >= FIRST_DESCRIPTOR:
        with _socket_at(descriptor) as borrowed:
            return borrowed.recv(size)

    end = _states()[descriptor]
    if posix.get_blocking(descriptor):
        _threads.wait_until(end.is_readable, [end.changed], None, "os.read()")
    end.changed.notify()
    return posix.read(descriptor, size)


def write(descriptor: int, data: Any) -> int:
    if descriptor >= FIRST_DESCRIPTOR:
        with _socket_at(descriptor) as borrowed:
            return borrowed.send(data)

    end = _states()[descriptor]
    unwritten = content = memoryview(data).cast("B")
    while posix.get_blocking(descriptor) and unwritten:
        _threads.wait_until(end.is_writable, [end.changed], None, "os.write()")
        unwritten = unwritten[posix.write(descriptor, unwritten[:select.PIPE_BUF]):]
        end.changed.notify()
    end.changed.notify()
    return posix.write(descriptor, content) if unwritten else len(content)


def sendfile(descriptor: int, source: int, offset: int | None, count: int) -> int:
    start = os.lseek(source, 0, os.SEEK_CUR) if offset is None else offset
    sent = write(descriptor, os.pread(source, min(count, SENDFILE_BYTES_MAX), start))
    if offset is None:
        os.lseek(source, start + sent, os.SEEK_SET)
    return sent


def set_inheritable(descriptor: int, inheritable: bool) -> None:
    """No other process could inherit it."""


def control(descriptor: int, command: int, argument: Any = 0) -> Any:
    """fcntl(). The only flag of a socket is O_NONBLOCK."""
    if descriptor < FIRST_DESCRIPTOR:
        return getattr(fcntl.fcntl, "real")(descriptor, command, argument)
    with _socket_at(descriptor) as borrowed:
        if command == fcntl.F_SETFL:
            borrowed.setblocking(not argument & os.O_NONBLOCK)
        return os.O_RDWR | (0 if borrowed.getblocking() else os.O_NONBLOCK) if command == fcntl.F_GETFL else 0
