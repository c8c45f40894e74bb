"""socket.socket on the simulated network, for TCP and UDP over IPv4."""

import errno
import socket
from typing import TYPE_CHECKING, Any, Callable, Iterable

from .._interpreter._warnings import violation
from .._loop import _threads
from .._native import native
from .._net._connection import os_error
from ._select import FIRST_DESCRIPTOR
from ._socket_state import PairEnd, SocketState

SEND_BYTES_MAX = 1 << 20  # that one send() takes

if TYPE_CHECKING:
    _RealSocket = Any  # the signatures here are simpler
else:
    _RealSocket = socket.socket


class SimulatedSocket(_RealSocket):  # type: ignore[misc]
    """It has no real descriptor. Its base class contributes makefile(), and close(), which waits for those files."""
    family, proto, type = socket.AF_INET, 0, socket.SOCK_STREAM
    timeout: float | None = None

    def __init__(self, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None) -> None:
        self._io_refs, self._closed = 0, False
        self.type = socket.SOCK_STREAM if type == -1 else socket.SocketKind(type & ~(socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC))
        self.timeout = 0.0 if type != -1 and type & socket.SOCK_NONBLOCK else socket.getdefaulttimeout()
        self._options: dict[tuple[int, int], Any] = {(socket.SOL_SOCKET, socket.SO_TYPE): self.type}
        self._network = _threads.agent_loop().network
        self._is_detached = True  # until it has a descriptor
        if fileno is None:
            fileno = _new_descriptor(SocketState(self._network))
            self._network.sockets[fileno].type = self.type
        self._descriptor, self._state = fileno, _state_at(fileno)
        self.type, self._is_detached = self._state.type, False

    def __hash__(self) -> int:
        return self._descriptor

    def __del__(self) -> None:
        if _threads.agent_loop() is self._network.loop:
            self._real_close()

    def _real_close(self) -> None:
        if not self._is_detached and self._network.loop.can_act() and self._network.sockets.pop(self._descriptor, None):
            self._state.descriptors -= 1
            if not self._state.descriptors:
                self._state.close()

    def detach(self) -> int:
        descriptor, self._is_detached = self.fileno(), True
        return descriptor

    def _open_state(self) -> SocketState:
        if self._network.loop is not _threads.agent_loop() and native.in_run() and not self._network.loop.is_closed():
            raise violation(f"a socket of {native.name(self._network.loop.agent)} is used by another agent or component: "
                            "create the client that holds it in each agent")
        if self.fileno() < 0:
            raise os_error(errno.EBADF)
        return self._state

    def _wait(self, ready: Callable[[], bool], operation: str, flags: int = 0) -> None:
        timeout = 0 if flags & socket.MSG_DONTWAIT else self.timeout
        if not _threads.wait_until(ready, [self._state.changed], timeout, f"socket.{operation}()"):
            raise TimeoutError("timed out") if timeout else os_error(errno.EAGAIN)
        self._open_state()

    def _transport(self) -> Any:
        state = self._open_state()
        if not state.transport and self.type == socket.SOCK_DGRAM:
            self.bind(("", 0))
        if not state.transport:
            state.raise_error()
            raise os_error(errno.ENOTCONN)
        return state.transport

    # Settings. Options have no effect.

    def fileno(self) -> int:
        is_open = not (self._is_detached or self._network.loop.is_closed()) and self._descriptor in self._network.sockets
        return self._descriptor if is_open else -1

    def settimeout(self, seconds: float | None) -> None:
        if seconds is not None and not seconds >= 0:
            raise ValueError(f"expected a timeout of 0 or more seconds, found {seconds}")
        self.timeout = None if seconds is None else float(seconds)

    def gettimeout(self) -> float | None:
        return self.timeout

    def setblocking(self, blocking: bool) -> None:
        self.timeout = None if blocking else 0.0

    def getblocking(self) -> bool:
        return self.timeout != 0

    def get_inheritable(self) -> bool:
        return False

    def set_inheritable(self, inheritable: bool) -> None:
        pass

    def setsockopt(self, level: int, option: int, value: Any, size: int = 0) -> None:
        self._options[level, option] = value

    def getsockopt(self, level: int, option: int, size: int = 0) -> Any:
        if (level, option) == (socket.SOL_SOCKET, socket.SO_ERROR):
            return _error_number(self._state.raise_error)
        return self._options.get((level, option), 0)

    def getsockname(self) -> tuple[str, int]:
        return self._network.address, self._state.port

    def getpeername(self) -> Any:
        if self._state.connecting or not self._state.transport:
            raise os_error(errno.ENOTCONN)
        return self._state.transport.get_extra_info("socket").getpeername()

    # Connections.

    def bind(self, address: tuple[Any, ...]) -> None:
        state = self._open_state()
        if state.port:
            raise os_error(errno.EINVAL)
        if self.type == socket.SOCK_DGRAM:
            self._network.open_endpoint(lambda: state, address, None)
        else:
            state.port = self._network.bind(address, self._network.servers)

    def listen(self, backlog: int = 0) -> None:
        if self.type == socket.SOCK_DGRAM:
            raise os_error(errno.EOPNOTSUPP)
        self._open_state().listen()

    def accept(self) -> tuple["SimulatedSocket", Any]:
        state = self._open_state()
        if state.server:
            self._wait(state.is_readable, "accept")
        if not (state.server and state.arrivals):
            raise os_error(errno.EINVAL)
        accepted = SimulatedSocket(fileno=_new_descriptor(state.arrivals.popleft()))
        if inflow := accepted._state.transport.inflow:
            inflow.accept()
        return accepted, accepted.getpeername()

    def connect(self, address: tuple[Any, ...]) -> None:
        state = self._open_state()
        if self.type == socket.SOCK_DGRAM:
            self._network.destination(*address)
            self._network.endpoints.pop(state.port, None)
            self._network.open_endpoint(lambda: state, (None, state.port), address)
            return
        state.connect(*address)
        if self.timeout == 0:
            raise os_error(errno.EINPROGRESS)
        self._wait(state.is_writable, "connect")
        state.raise_error()

    def connect_ex(self, address: tuple[Any, ...]) -> int:
        return _error_number(lambda: self.connect(address))

    def shutdown(self, how: int) -> None:
        state = self._open_state()
        if how != socket.SHUT_RD and self.type == socket.SOCK_STREAM and not state.server:
            self._transport().write_eof()
            state.write_ended = True
        state.at_end |= how != socket.SHUT_WR
        state.changed.notify()

    # Data.

    def send(self, data: Any, flags: int = 0) -> int:
        return self.sendto(data, flags, None)

    def sendall(self, data: Any, flags: int = 0) -> None:
        unsent = memoryview(data).cast("B")
        while unsent := unsent[self.send(unsent, flags):]:
            pass

    def sendmsg(self, buffers: Iterable[Any], ancillary: Any = (), flags: int = 0, address: Any = None) -> int:
        return self.sendto(b"".join(buffers), flags, address)

    def sendfile(self, file: Any, offset: int = 0, count: int | None = None) -> Any:
        return self._sendfile_use_send(file, offset, count)

    def sendto(self, data: Any, *flags_and_address: Any) -> int:
        transport, content = self._transport(), memoryview(data).cast("B")
        if self.type == socket.SOCK_DGRAM:
            transport.sendto(content, flags_and_address[-1])
            self._state.raise_error()
            return len(content)
        self._wait(self._state.is_writable, "send", *flags_and_address[:-1])
        self._state.raise_error()
        if self._state.write_ended:
            raise os_error(errno.EPIPE)
        transport.write(content[:SEND_BYTES_MAX])
        return min(len(content), SEND_BYTES_MAX)

    def recvfrom(self, size: int, flags: int = 0) -> tuple[bytes, Any]:
        self._transport()
        state, peek = self._state, bool(flags & socket.MSG_PEEK)
        self._wait(state.is_readable, "recv", flags)
        if state.arrivals:
            data, sender = state.arrivals[0] if peek else state.arrivals.popleft()
            return data[:size], sender
        if not state.received:
            state.raise_error()
            return b"", None
        data = state.take(size, peek)
        while flags & socket.MSG_WAITALL and not peek and len(data) < size and (more := self.recv(size - len(data))):
            data += more
        return data, None

    def recv(self, size: int, flags: int = 0) -> bytes:
        return self.recvfrom(size, flags)[0]

    def recvfrom_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> tuple[int, Any]:
        with memoryview(buffer).cast("B") as view:
            data, sender = self.recvfrom(nbytes or len(view), flags)
            view[:len(data)] = data
        return len(data), sender

    def recv_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> int:
        return self.recvfrom_into(buffer, nbytes, flags)[0]


def _new_descriptor(state: SocketState) -> int:
    state.network.sockets_made += 1
    state.descriptors += 1
    descriptor: int = FIRST_DESCRIPTOR + state.network.sockets_made
    state.network.sockets[descriptor] = state
    return descriptor


def _state_at(descriptor: int) -> SocketState:
    state = _threads.agent_loop().network.sockets.get(descriptor)
    if not isinstance(state, SocketState):
        raise os_error(errno.EBADF)
    return state


def duplicate(descriptor: int) -> int:
    return _new_descriptor(_state_at(descriptor))


def create_pair() -> tuple[SimulatedSocket, SimulatedSocket]:
    first, second = SimulatedSocket(), SimulatedSocket()
    first.family = second.family = socket.AF_UNIX
    first._state.transport, second._state.transport = PairEnd(second._state), PairEnd(first._state)
    return first, second


def _error_number(operation: Callable[[], None]) -> int:
    try:
        operation()
    except OSError as error:
        return error.errno or errno.EAGAIN
    return 0
