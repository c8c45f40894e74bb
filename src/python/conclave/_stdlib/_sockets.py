"""socket.socket on the simulated network, for TCP and UDP over IPv4."""

import errno
import socket
import struct
from typing import TYPE_CHECKING, Any, Callable, Iterable

from .._interpreter._warnings import refused, violation
from .._loop import _threads
from .._native import native
from .._net._connection import os_error
from ._differences import note_difference
from ._select import FIRST_DESCRIPTOR
from ._socket_state import PairEnd, SocketState

SEND_BYTES_MAX = 1 << 20  # the most that one send() takes
_FLAGS = int(socket.MSG_DONTWAIT | socket.MSG_PEEK | socket.MSG_WAITALL | socket.MSG_NOSIGNAL | socket.MSG_MORE)

if TYPE_CHECKING:
    _RealSocket = Any  # the signatures here are simpler
else:
    _RealSocket = socket.socket


class SimulatedSocket(_RealSocket):  # type: ignore[misc]
    """It has no real descriptor. Its base class contributes makefile(), and close(), which waits for those files."""
    family, proto, type = socket.AF_INET, 0, socket.SOCK_STREAM
    timeout: float | None = None
    _is_shut_down = False

    def __init__(self, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None) -> None:
        self._io_refs, self._closed = 0, False
        self.type = socket.SOCK_STREAM if type == -1 else socket.SocketKind(type & ~(socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC))
        self.timeout = 0.0 if type != -1 and type & socket.SOCK_NONBLOCK else socket.getdefaulttimeout()

        self._network = _threads.agent_loop().network
        self._is_detached = True  # until it has a descriptor
        if fileno is None:
            fileno = _new_descriptor(SocketState(self._network))
            self._network.sockets[fileno].type = self.type
        self._descriptor, self._state = fileno, _state_at(fileno)
        self.type, self._is_detached = self._state.type, False
        self._state.blocks &= self.timeout is None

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
            if self._network.loop.is_stopped and _threads.can_wait():  # a server's loop would retry the error for ever
                _threads.Wait("a socket").block(None)
            raise os_error(errno.EBADF)
        return self._state

    def _settings(self) -> SocketState:
        """The socket's settings stay available after an event loop has taken the socket over."""
        if self._closed and self.fileno() < 0:
            raise os_error(errno.EBADF)
        return self._state

    def _wait(self, ready: Callable[[], bool], operation: str, flags: int = 0, waited: float = 0) -> None:
        if unknown := int(flags) & ~_FLAGS:
            raise refused(f"the flag {socket.MsgFlag(unknown).name or unknown} of socket.{operation}() is outside the simulation")

        timeout: float | None = 0 if flags & socket.MSG_DONTWAIT or not self.timeout else self.timeout - waited
        if self._blocks(flags):
            timeout = self._state.options.timeout_seconds("SO_SNDTIMEO" if operation in ("send", "connect") else "SO_RCVTIMEO")
        if not _threads.wait_until(ready, [self._state.changed], timeout, f"socket.{operation}()"):
            raise TimeoutError("timed out") if self.timeout and not flags & socket.MSG_DONTWAIT else os_error(errno.EAGAIN)

        if self._state.closed and not self._is_shut_down:
            note_difference(f"close() has ended the {operation}() of another thread, which on Linux needs shutdown()")
        self._open_state()

    def _blocks(self, flags: int) -> bool:
        """Whether the call would block in the kernel. Python implements a timeout with calls that do not block."""
        return self.timeout is None and self._state.blocks and not flags & socket.MSG_DONTWAIT

    def _transport(self, error_without: int = errno.ENOTCONN) -> Any:
        state = self._open_state()
        if not state.transport and self.type == socket.SOCK_DGRAM:
            self.bind(("", 0))
        if not state.transport:
            state.raise_error()
            raise os_error(error_without)
        return state.transport

    # Settings.

    def fileno(self) -> int:
        is_open = not (self._is_detached or self._network.loop.is_closed()) and self._descriptor in self._network.sockets
        return self._descriptor if is_open else -1

    def settimeout(self, seconds: float | None) -> None:
        if seconds is not None and not seconds >= 0:
            raise ValueError(f"expected a timeout of 0 or more seconds, found {seconds}")
        self.timeout = None if seconds is None else float(seconds)
        self._settings().blocks = seconds is None

    def gettimeout(self) -> float | None:
        return self.timeout

    def setblocking(self, blocking: bool) -> None:
        self.settimeout(None if blocking else 0.0)

    def getblocking(self) -> bool:
        return self.timeout != 0

    def get_inheritable(self) -> bool:
        return False

    def set_inheritable(self, inheritable: bool) -> None:
        pass

    def setsockopt(self, level: int, option: int, value: Any, size: int = 0) -> None:
        self._settings().options.set(level, option, value, size)

    def getsockopt(self, level: int, option: int, size: int = 0) -> Any:
        state = self._settings()
        facts = {socket.SO_TYPE: self.type, socket.SO_ACCEPTCONN: state.server is not None}
        if level != socket.SOL_SOCKET or option not in (socket.SO_ERROR, *facts):
            return state.options.get(level, option, size)
        value = _error_number(state.raise_error) if option == socket.SO_ERROR else int(facts[option])
        return struct.pack("i", value)[:size] if size else value

    def getsockname(self) -> Any:
        port = self._settings().port
        return "" if self.family == socket.AF_UNIX else (self._network.address if port else "0.0.0.0", port)

    def getpeername(self) -> Any:
        state = self._settings()
        if state.connecting or state.is_broken or not state.transport:
            raise os_error(errno.ENOTCONN)
        return state.transport.get_extra_info("socket").getpeername()

    # Connections.

    def bind(self, address: tuple[Any, ...]) -> None:
        _check_address(address)
        self._open_state().bind(address)

    def listen(self, backlog: int = 128) -> None:
        if self.type == socket.SOCK_DGRAM:
            raise os_error(errno.EOPNOTSUPP)
        self._open_state().listen(backlog)

    def accept(self) -> tuple["SimulatedSocket", Any]:
        state = self._open_state()
        if state.server:
            self._wait(state.is_readable, "accept")
        if not (state.server and state.arrivals):
            raise os_error(errno.EINVAL)

        accepted = SimulatedSocket(fileno=_new_descriptor(state.arrivals.popleft()))
        if inflow := accepted._state.transport.inflow:
            inflow.accept()
        return accepted, accepted._state.transport.get_extra_info("peername")

    def connect(self, address: tuple[Any, ...]) -> None:
        _check_address(address)
        state = self._open_state()
        if self.type == socket.SOCK_DGRAM:
            self._network.destination(*address)
            self._network.endpoints.pop(state.port, None)
            self._network.open_endpoint(lambda: state, (None, state.port), address)
            return

        if state.owes_connect_result and not state.connecting:
            state.owes_connect_result = False
            if state.transport or state.error:
                state.raise_error()
                return

        state.connect(*address)
        if not (self.timeout or self._blocks(0)):
            state.owes_connect_result = True
            raise os_error(errno.EINPROGRESS)
        self._wait(state.is_writable, "connect")
        state.raise_error()

    def connect_ex(self, address: tuple[Any, ...]) -> int:
        return _error_number(lambda: self.connect(address))

    def shutdown(self, how: int) -> None:
        state = self._open_state()
        self._is_shut_down = True
        if state.server:
            if how != socket.SHUT_WR:
                state.stop_listening()
        elif self.type == socket.SOCK_STREAM:
            if state.is_broken or not state.transport:
                raise os_error(errno.ENOTCONN)
            if how != socket.SHUT_RD:
                state.transport.write_eof()
                state.write_ended = True

        state.at_end |= how != socket.SHUT_WR
        state.changed.notify()

    # Data.

    def send(self, data: Any, flags: int = 0) -> int:
        return self._send(data, flags, None)

    def sendall(self, data: Any, flags: int = 0) -> None:
        """The timeout applies to the whole call."""
        unsent, began = memoryview(data).cast("B"), native.now()
        while unsent := unsent[self._send(unsent, flags, None, native.now() - began):]:
            pass

    def sendmsg(self, buffers: Iterable[Any], ancillary: Any = (), flags: int = 0, address: Any = None) -> int:
        return self._send(b"".join(buffers), flags, address)

    def sendfile(self, file: Any, offset: int = 0, count: int | None = None) -> Any:
        return self._sendfile_use_send(file, offset, count)

    def sendto(self, data: Any, *flags_and_address: Any) -> int:
        *flags, address = flags_and_address
        _check_address(address)
        return self._send(data, flags[0] if flags else 0, address)

    def _send(self, data: Any, flags: int, address: Any, waited: float = 0) -> int:
        transport, content = self._transport(errno.EPIPE), memoryview(data).cast("B")
        if self.type == socket.SOCK_DGRAM:
            transport.sendto(content, address)
            self._state.raise_error()
            return len(content)

        self._wait(self._state.is_writable, "send", flags, waited)
        self._state.raise_error()
        if self._state.write_ended:
            raise os_error(errno.EPIPE)
        transport.write(content[:SEND_BYTES_MAX])
        return min(len(content), SEND_BYTES_MAX)

    def recvfrom(self, size: int, flags: int = 0) -> tuple[bytes, Any]:
        if size < 0:
            raise ValueError(f"expected a size of 0 or more bytes, found {size}")

        self._transport()
        state, peek = self._state, bool(flags & socket.MSG_PEEK)
        self._wait(state.is_readable, "recv", flags)
        if state.arrivals:
            data, sender = state.arrivals[0] if peek else state.arrivals.popleft()
            return data[:size], sender

        if not state.received:
            if not isinstance(state.error, BrokenPipeError):  # the stream had ended before its reset
                state.raise_error()
            state.reads_at_end.note()
            return b"", None

        data = state.take(size, peek)
        wants_all = flags & socket.MSG_WAITALL and self._blocks(flags) and not peek
        while wants_all and len(data) < size and (more := self.recv(size - len(data))):
            data += more
        return data, None

    def recv(self, size: int, flags: int = 0) -> bytes:
        return self.recvfrom(size, flags)[0] if size else b""

    def recvmsg(self, size: int, ancillary_size: int = 0, flags: int = 0) -> tuple[bytes, list[Any], int, Any]:
        data, sender = self.recvfrom(size + (self.type == socket.SOCK_DGRAM), flags)
        return data[:size], [], socket.MSG_TRUNC * (len(data) > size), sender

    def recvfrom_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> tuple[int, Any]:
        with memoryview(buffer).cast("B") as view:
            if nbytes > len(view):
                raise ValueError(f"expected a buffer of at least {nbytes} bytes, found {len(view)}")
            data, sender = self.recvfrom(nbytes or len(view), flags)
            view[:len(data)] = data
        return len(data), sender

    def recv_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> int:
        return self.recvfrom_into(buffer, nbytes, flags)[0]


def _check_address(address: object) -> None:
    if not (isinstance(address, tuple) and len(address) == 2 and hasattr(address[1], "__index__")):
        raise TypeError(f"expected a tuple of a host and an integer port, found {address!r}")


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
    first._state.transport, second._state.transport = PairEnd(first._state, second._state), PairEnd(second._state, first._state)
    return first, second


def _error_number(operation: Callable[[], None]) -> int:
    try:
        operation()
    except OSError as error:
        return error.errno or errno.EAGAIN
    return 0
