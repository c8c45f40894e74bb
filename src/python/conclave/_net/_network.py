"""What the transports and connections of one agent share: its address, its tables of ports, and the way to other agents."""

from typing import Any

from .._native import native
from .._stdlib._host_names import resolve
from ._addresses import address_of
from ._packets import Datagram, StreamCut, StreamData, StreamReset

EPHEMERAL_PORTS = range(49152, 65536)


class HeldStream:
    """The packets of one stream that the host has acknowledged for a paused process."""

    def __init__(self) -> None:
        self.packets: list[Any] = []
        self.received = 0
        self.early: dict[int, int] = {}  # the lengths of the segments behind a gap, by offset

    def add(self, packet: Any, received_by_process: int) -> None:
        self.packets.append(packet)
        self.received = max(self.received, received_by_process)
        if isinstance(packet, StreamData) and packet.offset >= self.received:
            self.early[packet.offset] = len(packet.data) or 1
        while self.received in self.early:
            self.received += self.early.pop(self.received)


class Network:
    host_acts = False  # the host sends packets, outside any step

    def __init__(self, loop: Any) -> None:
        self.loop = loop
        self.address = address_of(loop.agent)
        self.endpoints: dict[int, Any] = {}  # for datagrams, by port
        self.servers: dict[int, Any] = {}
        self.sockets: dict[int, Any] = {}  # the states of socket objects, by descriptor
        self.sockets_made = 0
        self.connections: dict[tuple[int, int], Any] = {}  # by peer and stream
        self.held: dict[tuple[int, int], HeldStream] = {}  # until the process has caught up
        self.cut: set[tuple[int, int]] = set()  # the streams that a link fault has reset, until this end learns of it
        self._ended: dict[tuple[int, int], int | None] = {}  # the bytes received, or None after a reset

    def destination(self, host: Any, port: Any) -> tuple[int, int]:
        """The agent and the port."""
        agent = resolve(host, self.loop.agent)
        if not 0 <= int(port or 0) < EPHEMERAL_PORTS.stop:
            raise OverflowError(f"expected a port from 0 to {EPHEMERAL_PORTS[-1]}, found {port}")
        return agent, int(port or 0)

    def send(self, receiver: int, packet: Any) -> None:
        """A stream that was cut repeats the cut instead of its packets, because the first one can be lost."""
        if self.cut and not isinstance(packet, (Datagram, StreamReset)) and (receiver, packet.stream ^ 1) in self.cut:
            packet = StreamCut(packet.stream)
        if self.host_acts or self.loop.can_act():
            native.send(receiver, packet)

    def forget(self, connection: Any, orderly: bool) -> None:
        key = connection.peer, connection.stream
        del self.connections[key]
        self.cut.discard(key)
        self._ended[key] = connection.received if orderly else None
