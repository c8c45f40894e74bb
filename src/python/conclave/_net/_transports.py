"""asyncio's transports and servers, on the simulated network."""

import asyncio
import errno
import socket
import sys
import weakref
from typing import Any, Callable, NamedTuple

from .._native import native
from .._stdlib._differences import note_difference
from . import _origins
from ._addresses import address_of
from ._connection import Connection, os_error
from ._network import Network
from ._packets import Datagram
from ._socket_options import SocketOptions

Address = tuple[str, int]
DATAGRAM_BYTES_MAX = 65507  # as in UDP over IPv4
HIGH_WATER_BYTES = 1 << 16
_endpoints: "weakref.WeakValueDictionary[tuple[int, int], DatagramTransport]" = weakref.WeakValueDictionary()  # by agent and port


class Socket(NamedTuple):
    """The stand-in for a socket that `get_extra_info("socket")` and `Server.sockets` give."""
    type: int
    options: SocketOptions
    own: Address
    peer: Address | None = None
    family: int = socket.AF_INET
    proto: int = 0
    is_readable: Callable[[], bool] = bool  # what poll() would tell

    def getsockname(self) -> Address:
        return self.own

    def getpeername(self) -> Address:
        if self.peer is None:
            raise os_error(errno.ENOTCONN)
        return self.peer

    def setsockopt(self, *arguments: Any) -> None:
        self.options.set(*arguments)

    def getsockopt(self, *arguments: int) -> int | bytes:
        return self.options.get(*arguments)

    def fileno(self) -> int:
        return -1


class _Transport(asyncio.BaseTransport):
    def __init__(self, network: Network, described: Socket) -> None:
        super().__init__({"socket": described, "sockname": described.own, "peername": described.peer})
        self._network = network
        self._protocol: Any = None
        self._closing = self._lost = False

    def set_protocol(self, protocol: asyncio.BaseProtocol) -> None:
        self._protocol = protocol

    def get_protocol(self) -> Any:
        return self._protocol

    def is_closing(self) -> bool:
        return self._closing

    def _serves_socket(self) -> bool:
        return hasattr(self._protocol, "is_socket_state")

    def _lose(self, error: OSError | None) -> None:
        self._closing = True
        if not self._lost and self._protocol is not None:
            self._network.loop.call_soon(self._protocol.connection_lost, error)
        self._lost = True


def _as_bytes(data: object) -> bytes:
    if not isinstance(data, (bytes, bytearray, memoryview)):
        raise TypeError(f"expected bytes, found {type(data).__name__}")
    return bytes(data)


def note_undelivered(sender: int, datagram: Datagram) -> None:
    """Only a connected socket would learn of it."""
    source = _endpoints.get((sender, datagram.source_port))
    if source and source.get_extra_info("peername") and not source.is_closing():
        note_difference("a connected UDP socket has sent to a closed port, and gets no ConnectionRefusedError")


class DatagramTransport(_Transport, asyncio.DatagramTransport):
    def __init__(self, network: Network, port: int, remote: tuple[int, int] | None) -> None:
        """`remote` is the only agent and port that it exchanges datagrams with."""
        peer = remote and (address_of(remote[0]), remote[1])
        super().__init__(network, Socket(socket.SOCK_DGRAM, SocketOptions(), (network.address, port), peer))
        self._port, self._remote = port, remote
        _endpoints[network.loop.agent, port] = self

    def sendto(self, data: Any, addr: Any = None) -> None:
        content = _as_bytes(data)
        if self._closing:
            return

        try:
            destination = self._remote if addr is None else self._network.destination(*addr[:2])
            if destination is None:
                raise os_error(errno.EDESTADDRREQ)
            if self._remote not in (None, destination) and not self._serves_socket():
                raise ValueError(f"expected no address or {self.get_extra_info('peername')}, found {addr}")
            if len(content) > DATAGRAM_BYTES_MAX:
                raise os_error(errno.EMSGSIZE)
        except OSError as error:
            self._protocol.error_received(error)
        else:
            self._network.send(destination[0], Datagram(self._port, destination[1], content))

    def receive(self, sender: int, datagram: Datagram) -> None:
        if self._remote in (None, (sender, datagram.source_port)):
            self._protocol.datagram_received(datagram.data, (address_of(sender), datagram.source_port))
        else:
            note_undelivered(sender, datagram)

    def get_write_buffer_size(self) -> int:
        return 0

    def close(self) -> None:
        if not self._closing and self._network.loop.can_act():
            del self._network.endpoints[self._port]
            self._lose(None)

    abort = close


class StreamTransport(_Transport, asyncio.Transport):
    def __init__(self, network: Network, peer: int, stream: int, own_port: int, peer_port: int, options: SocketOptions) -> None:
        super().__init__(network, Socket(socket.SOCK_STREAM, options, (network.address, own_port), (address_of(peer), peer_port),
                                         is_readable=self._is_readable))
        self.connection = Connection(network, peer, stream, self, options)
        self._write_error: OSError | None = None  # the error that the next write finds
        self.established: asyncio.Future[None] | None = None  # only at the end that connects
        self.server: Server | None = None
        self._reading = True
        self._bytes_written = 0
        self._end_read = self._end_written = self._writing_paused = False
        self._low_water, self._high_water = HIGH_WATER_BYTES // 4, HIGH_WATER_BYTES
        self._unread = b""  # the rest of a segment that has not fitted the buffer of a BufferedProtocol

        self.inflow = _origins.Inflow(network.loop, peer, stream) if _origins.is_followed else None
        self._filter = None
        if native.has_stream_interceptor():
            from ._http_filter import filter_for
            self._filter = filter_for(peer, bool(stream & 1), self._write)

    def start(self, protocol: asyncio.BaseProtocol) -> None:
        self._protocol = protocol
        protocol.connection_made(self)
        self._network.loop.call_soon(self._read_and_announce)

    def hand_over(self, protocol: asyncio.BaseProtocol, unread: bytes) -> None:
        """Replaces a protocol that has taken these bytes without using them."""
        self._unread, self._reading, self._writing_paused = unread + self._unread, True, False
        if self._end_read:
            self._network.loop.call_soon(self._repeat_end)
        self.start(protocol)

    def _repeat_end(self) -> None:
        self.on_readable()
        if not self._protocol.eof_received():
            self.close()

    # For the connection.

    def on_established(self) -> None:
        if self.established and not self.established.done():
            self.established.set_result(None)

    def on_readable(self) -> None:
        while self._protocol is not None and self.is_reading() and (data := self._unread or self._next_segment()) is not None:
            if not data:
                self._end_read = True
                if not self._protocol.eof_received():
                    self.close()
            elif isinstance(self._protocol, asyncio.BufferedProtocol):
                self._fill_buffer(data)
            else:
                self._protocol.data_received(self._take(data, len(data)))

    def on_sent(self) -> None:
        if self._writing_paused and not self._lost and self.get_write_buffer_size() <= self._low_water:
            self._writing_paused = False
            self._protocol.resume_writing()
        if self._closing and not self.get_write_buffer_size():
            self._lose(None)

    def on_broken(self, error: OSError) -> None:
        if self.established and not self.established.done():
            self.established.set_exception(error)

        while self._serves_socket() and self.connection.has_unread and not self._closing:  # these bytes stay readable
            self._reading = True
            self.on_readable()

        if self._end_read and error.errno == errno.ECONNRESET:
            error = os_error(errno.EPIPE)
            if not (self._serves_socket() or self._closing or self._writing_paused):  # asyncio no longer polls such a socket
                self._write_error = error
                return
        self._lose(error)

    def holds_unread_data(self) -> bool:
        return bool(self._unread or (self._serves_socket() and self._protocol.received))

    def _is_readable(self) -> bool:
        return self._closing or self._end_read or bool(self._unread) or self.connection.has_unread

    def _fill_buffer(self, data: bytes) -> None:
        buffer = memoryview(self._protocol.get_buffer(len(data))).cast("B")
        size = min(len(buffer), len(data))
        if not size:
            raise RuntimeError("get_buffer() returned an empty buffer")

        taken = self._take(data, size)
        buffer[:len(taken)] = taken
        buffer.release()
        self._protocol.buffer_updated(len(taken))

    def _next_segment(self) -> bytes | None:
        data = self.connection.read()
        if data and self._filter:
            self._filter.note_read(data)
        return data

    def _take(self, data: bytes, size: int) -> bytes:
        """The protocol of a socket only stores the bytes, which count as read when they leave it."""
        if self.inflow and not self._serves_socket():
            size = self.inflow.readable(size)
            self.inflow.read(size)
        self._unread = data[size:]
        return data[:size]

    def _read_and_announce(self) -> None:
        self.on_readable()
        self.connection.announce_window()

    def _lose(self, error: OSError | None) -> None:
        super()._lose(error)
        if self.server:
            self.server.detach(self)

    # The interface of a transport.

    def is_reading(self) -> bool:
        return self._reading and not self._closing

    def pause_reading(self) -> None:
        self._reading = False

    def resume_reading(self) -> None:
        if not self._reading:
            self._reading = True
            self._network.loop.call_soon(self._read_and_announce)

    def write(self, data: Any) -> None:
        content = _as_bytes(data)
        if self._closing:
            return
        if self._end_written:
            raise RuntimeError("write() is not possible after write_eof()")

        if self._write_error:
            self._lose(self._write_error)
        elif self._filter and self._network.loop.can_act():
            self._filter.write(content)
        else:
            self._write(content)

    def _write(self, content: bytes) -> None:
        self.connection.write(content)
        if self.inflow:
            _origins.note_sent(self._network.loop, self.connection.peer, self.connection.stream, self._bytes_written)
        self._bytes_written += len(content)

        if not self._writing_paused and self.get_write_buffer_size() > self._high_water:
            self._writing_paused = True
            self._protocol.pause_writing()

    def can_write_eof(self) -> bool:
        return True

    def write_eof(self) -> None:
        if not (self._end_written or self._closing):
            if self._filter and self._network.loop.can_act():
                self._filter.end()
            self._end_written = True
            self.connection.write_end()

    def get_write_buffer_size(self) -> int:
        return self.connection.backlog_bytes

    def get_write_buffer_limits(self) -> tuple[int, int]:
        return self._low_water, self._high_water

    def set_write_buffer_limits(self, high: int | None = None, low: int | None = None) -> None:
        if high is None:
            high = HIGH_WATER_BYTES if low is None else 4 * low
        if low is None:
            low = high // 4
        if not 0 <= low <= high:
            raise ValueError(f"expected 0 <= low <= high, found low={low} and high={high}")
        self._low_water, self._high_water = low, high

    def close(self) -> None:
        if self._closing or not self._network.loop.can_act():
            return
        self.write_eof()
        self._closing = True
        self.connection.close(may_wait=not self._serves_socket())
        self.on_sent()

    def abort(self) -> None:
        if self._network.loop.can_act():
            self.connection.abort()
            self._lose(None)


class Server(asyncio.AbstractServer):
    def __init__(self, network: Network, port: int, make_protocol: Callable[[], asyncio.BaseProtocol], serving: bool) -> None:
        self._network, self._port, self._make_protocol = network, port, make_protocol
        self._serving = serving
        self.options = SocketOptions()
        self._clients: dict[StreamTransport, None] = {}
        self._closed, self._without_clients = asyncio.Event(), asyncio.Event()
        self._without_clients.set()
        self._forever: asyncio.Future[None] | None = None

    def accept(self, transport: StreamTransport) -> None:
        transport.server, self._clients[transport] = self, None
        self._without_clients.clear()
        if transport.inflow:
            transport.inflow.accept()
        transport.start(self._make_protocol())

    def detach(self, transport: StreamTransport) -> None:
        self._clients.pop(transport, None)
        if not self._clients:
            self._without_clients.set()

    @property
    def sockets(self) -> tuple[Socket, ...]:
        return () if self._closed.is_set() else (Socket(socket.SOCK_STREAM, self.options, (self._network.address, self._port)),)

    def get_loop(self) -> Any:
        return self._network.loop

    def is_serving(self) -> bool:
        return self._serving

    async def start_serving(self) -> None:
        if self._closed.is_set():
            raise RuntimeError("the server is closed")
        self._serving = True

    async def serve_forever(self) -> None:
        if self._forever is not None:
            raise RuntimeError("another task is already in serve_forever() of this server")
        await self.start_serving()
        self._forever = self._network.loop.create_future()
        try:
            await self._forever
        finally:
            self.close()

    def close(self) -> None:
        if self._closed.is_set() or not self._network.loop.can_act():
            return
        self._serving = False
        del self._network.servers[self._port]
        self._closed.set()
        if self._forever:
            self._forever.cancel()

    def close_clients(self) -> None:
        for transport in list(self._clients):
            transport.close()

    def abort_clients(self) -> None:
        for transport in list(self._clients):
            transport.abort()

    async def wait_closed(self) -> None:
        await self._closed.wait()
        if sys.version_info >= (3, 12):  # as asyncio's own server
            await self._without_clients.wait()
