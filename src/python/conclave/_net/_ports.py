"""Opens the ports and connections of one agent, and gives them their packets."""

import asyncio
import errno
from typing import Any, Callable, Container

from .._stdlib._host_names import address_info
from ._addresses import address_of
from ._connection import os_error
from ._network import EPHEMERAL_PORTS, Network
from ._packets import KEEPALIVE_PROBE, Datagram, StreamAck, StreamCut, StreamData, StreamOpen, StreamProbe, StreamReset
from ._socket_options import SocketOptions
from ._transports import DatagramTransport, Server, StreamTransport, note_undelivered

ProtocolFactory = Callable[[], Any]


class Ports(Network):
    _ports_taken = 0
    on_refusal: Callable[[int], None] | None = None  # takes a port without a server

    def open_endpoint(self, make_protocol: ProtocolFactory, local: Any, remote: Any) -> tuple[Any, Any]:
        port = self.bind(local, self.endpoints)
        transport = DatagramTransport(self, port, self.destination(*remote[:2]) if remote else None)
        protocol = make_protocol()
        transport.set_protocol(protocol)
        self.endpoints[port] = transport
        protocol.connection_made(transport)
        return transport, protocol

    async def create_server(self, make_protocol: ProtocolFactory, host: Any, port: Any, start_serving: bool) -> Server:
        for each in host if isinstance(host, (list, tuple)) and host else [host or None]:
            bound = self.bind((each, port), self.servers)
        server = self.servers[bound] = Server(self, bound, make_protocol, start_serving)
        return server

    def open_transport(self, host: Any, port: Any, local: Any, options: SocketOptions) -> Any:
        """Its future `established` tells the result."""
        peer, port = self.destination(host, port)
        own_port = self.bind(local, self.servers)
        transport = self._new_transport(peer, 2 * self.loop.new_number(), own_port, port, options)
        transport.established = self.loop.create_future()
        transport.connection.open(own_port, port)
        return transport

    async def create_connection(self, make_protocol: ProtocolFactory, host: Any, port: Any, local: Any) -> tuple[Any, Any]:
        transport = self.open_transport(host, port, local, SocketOptions())
        try:
            await transport.established
        except asyncio.CancelledError:
            transport.abort()
            raise

        if transport.is_closing():
            raise os_error(errno.ECONNRESET)
        protocol = make_protocol()
        transport.start(protocol)
        return transport, protocol

    def address_info(self, host: Any, port: Any, socket_type: int) -> list[tuple[Any, ...]]:
        agent, port = self.destination(host, port)
        return address_info(address_of(agent), port, socket_type)

    def receive(self, sender: int, packet: Any) -> None:
        if isinstance(packet, Datagram):
            if endpoint := self.endpoints.get(packet.port):
                endpoint.receive(sender, packet)
            else:
                note_undelivered(sender, packet)
            return

        key = sender, packet.stream
        if isinstance(packet, StreamOpen) and key not in self.connections and self.admits(sender, packet):
            server = self.servers[packet.port]
            options = SocketOptions(inherited=server.options)
            server.accept(self._new_transport(sender, packet.stream, packet.port, packet.source_port, options))

        if connection := self.connections.get(key):
            connection.receive(packet)
        else:
            self.answer_without_connection(key, packet)

        if key in self.held and (not connection or connection.ended or connection.received >= self.held[key].received):
            del self.held[key]

    def resume_after_crash(self) -> None:
        """The crash has emptied the inbox, but the peers will not repeat what the host has acknowledged."""
        for (sender, _), held in self.held.items():
            for packet in held.packets:
                self.loop.call_soon(self.receive, sender, packet)

    def bind(self, address: Any, taken: Container[int]) -> int:
        agent, wanted = self.destination(*(address or (None, 0))[:2])
        if agent != self.loop.agent:
            raise os_error(errno.EADDRNOTAVAIL)
        for _ in range(1 if wanted else len(EPHEMERAL_PORTS)):
            found = wanted or self._next_ephemeral_port()
            if found not in taken:
                return found
        raise os_error(errno.EADDRINUSE)

    def _next_ephemeral_port(self) -> int:
        self._ports_taken += 1
        return EPHEMERAL_PORTS[(self._ports_taken - 1) % len(EPHEMERAL_PORTS)]

    def _new_transport(self, peer: int, stream: int, own_port: int, peer_port: int, options: SocketOptions) -> StreamTransport:
        transport = StreamTransport(self, peer, stream, own_port, peer_port, options)
        self.connections[peer, stream] = transport.connection
        return transport

    def admits(self, client: int, request: StreamOpen) -> bool:
        if (client, request.stream) in self._ended:
            return False
        server = self.servers.get(request.port)
        if server and server.is_serving():
            return True
        self._ended[client, request.stream] = None  # a duplicate must not open what the client has given up
        if self.on_refusal:
            self.on_refusal(request.port)
        return False

    def answer_without_connection(self, key: tuple[int, int], packet: Any) -> None:
        """An end that has closed still lets its peer close in order. New data or a keepalive resets the peer."""
        if isinstance(packet, StreamAck):
            asked = packet.probe
            if isinstance(asked, StreamProbe) and asked.number == 0 and packet.received < asked.sent:
                self.send(key[0], StreamReset(packet.stream ^ 1))  # it waits for bytes of a killed process
            return
        if isinstance(packet, StreamReset):
            return

        is_keepalive = isinstance(packet, StreamProbe) and packet.number == KEEPALIVE_PROBE
        received = None if is_keepalive or isinstance(packet, StreamCut) else self._ended.get(key)
        if received is not None and isinstance(packet, StreamData) and packet.offset >= received:
            received = self._ended[key] = received + 1 if (packet.offset, packet.data) == (received, b"") else None

        probe: Any = packet if isinstance(packet, StreamProbe) else None
        stream = packet.stream ^ 1
        self.send(key[0], StreamReset(stream) if received is None else StreamAck(stream, received, received, probe, ()))
