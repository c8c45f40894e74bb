"""What a kernel keeps for a socket: buffers and pending connections. It is the protocol of one of the agent's transports."""

import asyncio
import collections
import errno
import select
import socket
from typing import Any

from .._interpreter._endless_reads import ReadsAtEnd
from .._loop._threads import Signal
from .._net._connection import os_error
from .._net._socket_options import SocketOptions
from .._net._transports import Server
from ._differences import note_difference

RECEIVE_BUFFER_BYTES = 1 << 18  # the receive buffer of a stream


class SocketState(asyncio.Protocol):
    is_socket_state = True

    def __init__(self, network: Any) -> None:
        self.network = network
        self.changed = Signal()
        self.port = 0
        self.type = socket.SOCK_STREAM
        self.descriptors = 0  # the number of descriptors that refer to it
        self.options = SocketOptions()
        self.blocks = True  # without O_NONBLOCK
        self.transport: Any = None
        self.server: Server | None = None
        self.received = bytearray()
        self.reads_at_end = ReadsAtEnd()
        self.arrivals: collections.deque[Any] = collections.deque()  # datagrams with their senders, or new connections
        self.error: OSError | None = None  # the error that the next operation reports
        self.connecting = self.at_end = self.write_ended = self.closed = self._writing_paused = False
        self.is_broken = False  # by a reset or a timeout
        self.owes_connect_result = False  # a connect() has returned EINPROGRESS
        self._backlog = 0

    def is_readable(self) -> bool:
        return bool(self.received or self.arrivals or self.at_end or self.error)

    def is_writable(self) -> bool:
        return self.write_ended or not (self.connecting or self._writing_paused or self.server)

    def poll_events(self) -> int:
        is_unconnected = self.type == socket.SOCK_STREAM and not (self.transport or self.server)
        return (select.POLLIN * self.is_readable() | select.POLLOUT * self.is_writable() | select.POLLERR * bool(self.error)
                | select.POLLRDHUP * self.at_end | select.POLLHUP * (is_unconnected or (self.at_end and self.write_ended)))

    def raise_error(self) -> None:
        error, self.error = self.error, None
        if error:
            raise error

    def bind(self, address: tuple[Any, ...]) -> None:
        """Streams that do not listen yet can have one port if they all reuse it."""
        if self.port:
            raise os_error(errno.EINVAL)

        if self.type == socket.SOCK_DGRAM:
            self._note_shared_port(address[1], self.network.endpoints)
            self.network.open_endpoint(lambda: self, address, None)
            return

        self._note_shared_port(address[1], self.network.servers)
        port = self.network.bind(address, self.network.servers)
        if address[1]:
            for other in self.network.sockets.values():
                if isinstance(other, SocketState) and (other.type, other.port) == (self.type, port):
                    if not any(self.options[name] and other.options[name] for name in ("SO_REUSEADDR", "SO_REUSEPORT")):
                        raise os_error(errno.EADDRINUSE)
        self.port = port

    def _note_shared_port(self, port: int, taken: dict[int, Any]) -> None:
        if port in taken and (self.options["SO_REUSEPORT"] or (self.type == socket.SOCK_DGRAM and self.options["SO_REUSEADDR"])):
            note_difference("two sockets cannot share a port")

    def connect(self, host: Any, port: Any) -> None:
        if self.transport or self.server:
            raise os_error(errno.EALREADY if self.connecting else errno.EISCONN)
        self.transport = self.network.open_transport(host, port, (None, self.port), self.options)
        self.port, self.connecting = self.transport.get_extra_info("sockname")[1], True
        self.at_end = self.write_ended = self.is_broken = False
        self.transport.established.add_done_callback(self._connected)

    def listen(self, backlog: int) -> None:
        if self.transport:
            raise os_error(errno.EINVAL)

        self._backlog, self.at_end = max(backlog, 0), False
        if not self.server:
            self._note_shared_port(self.port, self.network.servers)
            self.port = self.network.bind((None, self.port), self.network.servers)
            self.server = self.network.servers[self.port] = Server(self.network, self.port, self._accept, serving=True)
            self.server.options = self.options

    def stop_listening(self) -> None:
        assert self.server
        self.server.close()
        self.server = None
        while self.arrivals:
            self.arrivals.popleft().transport.abort()

    def take(self, size: int, peek: bool) -> bytes:
        inflow = None if peek else self.transport.inflow
        data = bytes(self.received[:inflow.readable(size) if inflow else size])
        if not peek:
            del self.received[:len(data)]
        if inflow:
            inflow.read(len(data))

        if len(self.received) < RECEIVE_BUFFER_BYTES:
            self.transport.resume_reading()
        return data

    def close(self) -> None:
        self.closed = self.at_end = self.write_ended = True
        if self.server:
            self.stop_listening()
        elif self.connecting:
            self.transport.abort()
        elif self.transport:
            self.transport.close()
        self.changed.notify()

    def _connected(self, established: Any) -> None:
        self.connecting = False
        if established.exception() or self.transport.is_closing():
            self.transport = None
            self.connection_lost(established.exception() or os_error(errno.ECONNRESET))
        else:
            self.transport.start(self)

    def _accept(self) -> "SocketState":
        if len(self.arrivals) > self._backlog:
            note_difference(f"a server has taken more connections than its backlog of {self._backlog}, which Linux would delay")
        accepted = SocketState(self.network)
        self.arrivals.append(accepted)
        self.changed.notify()
        return accepted

    # The interface of a protocol.

    def connection_made(self, transport: Any) -> None:
        self.transport, self.port = transport, transport.get_extra_info("sockname")[1]
        if self.type == socket.SOCK_STREAM:
            self.options = transport.get_extra_info("socket").options
        self.changed.notify()

    def data_received(self, data: bytes) -> None:
        self.received += data
        if len(self.received) >= RECEIVE_BUFFER_BYTES:
            self.transport.pause_reading()
        self.changed.notify()

    def datagram_received(self, data: bytes, sender: tuple[str, int]) -> None:
        self.arrivals.append((data, sender))
        self.changed.notify()

    def error_received(self, error: OSError) -> None:
        self.error = error

    def eof_received(self) -> bool:
        self.at_end = True
        self.changed.notify()
        return True

    def connection_lost(self, error: Any) -> None:
        self.error, self.at_end, self.write_ended, self.is_broken = error, True, True, True
        self.changed.notify()

    def pause_writing(self) -> None:
        self._writing_paused = True

    def resume_writing(self) -> None:
        self._writing_paused = False
        self.changed.notify()


class PairEnd:
    """The transport of one socket of socketpair(). Its bytes stay on the host, and take no time."""
    inflow = None

    def __init__(self, own: SocketState, peer: SocketState) -> None:
        self._own, self._peer = own, peer

    def get_extra_info(self, name: str) -> "PairEnd":
        return self

    def getpeername(self) -> str:
        return ""

    def write(self, data: Any) -> None:
        if self._peer.closed:
            raise os_error(errno.EPIPE)
        self._peer.data_received(bytes(data))

    def write_eof(self) -> None:
        self._peer.eof_received()

    def close(self) -> None:
        if self._own.received:
            self._peer.error = os_error(errno.ECONNRESET)
        self._peer.write_ended = True
        self.write_eof()
        self.resume_reading()

    def pause_reading(self) -> None:
        self._peer.pause_writing()

    def resume_reading(self) -> None:
        self._peer.resume_writing()
