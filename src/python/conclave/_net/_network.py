"""What the transports and connections of one agent share: its address, its tables of ports, and the way to other agents."""

from typing import Any

from .._native import native
from .._stdlib._host_names import resolve
from ._addresses import address_of

EPHEMERAL_PORTS = range(49152, 65536)


class Network:
    def __init__(self, loop: Any) -> None:
        self.loop = loop
        self.address = address_of(loop.agent)
        self.endpoints: dict[int, Any] = {}  # for datagrams, by port
        self.servers: dict[int, Any] = {}
        self.sockets: dict[int, Any] = {}  # the states of socket objects, by descriptor
        self.sockets_made = 0
        self._connections: dict[tuple[int, int], Any] = {}  # by peer and stream
        self._ended: dict[tuple[int, int], int | None] = {}  # the bytes received, or None after a reset

    def destination(self, host: Any, port: Any) -> tuple[int, int]:
        """The agent and the port."""
        agent = resolve(host, self.loop.agent)
        if not 0 <= int(port or 0) < EPHEMERAL_PORTS.stop:
            raise OverflowError(f"expected a port from 0 to {EPHEMERAL_PORTS[-1]}, found {port}")
        return agent, int(port or 0)

    def send(self, receiver: int, packet: object) -> None:
        if self.loop.can_act():
            native.send(receiver, packet)

    def forget(self, connection: Any, orderly: bool) -> None:
        key = connection.peer, connection.stream
        del self._connections[key]
        self._ended[key] = connection.received if orderly else None
