"""What an agent's host does with its streams while the process cannot (core/hosting/host_sockets.hpp).

These functions run outside the agent's steps, so they only send packets, and never call a transport or the event loop.
`loop` is None if the agent has not started.

After `process_kill`, the peer reads the end of the stream, or gets ConnectionResetError if the killed process had unread data. New
connections are refused until the restart. If a link fault loses these packets, the host does not repeat them. They pass no layer
and no behaviour, so the host does not recognise a stream inside the envelopes of a delivery layer.
"""

import contextlib
from typing import Any, Iterator

from .._native import native
from ._network import HeldStream
from ._packets import StreamAck, StreamCut, StreamData, StreamOpen, StreamProbe, StreamReset
from ._ports import Ports


@contextlib.contextmanager
def _ports_of(loop: Any) -> Iterator[Ports]:
    ports: Ports = loop.network
    ports.host_acts = True
    try:
        yield ports
    finally:
        ports.host_acts = False


def close_all(loop: Any, unsent: tuple[tuple[int, Any], ...]) -> None:
    """The process was killed. As on Linux, a stream with unread data is reset, and any other one ends in order."""
    if loop is None:
        return
    with _ports_of(loop) as ports:
        ports.servers.clear()
        for key, connection in list(ports.connections.items()):
            lost = [packet.offset for peer, packet in unsent if isinstance(packet, StreamData) and (peer, packet.stream ^ 1) == key]
            held = ports.held.pop(key, None)
            connection.release(lost, held is not None and held.received > connection.received)

        unreset = [(peer, packet.stream ^ 1) for peer, packet in unsent if isinstance(packet, StreamReset)]
        for peer, stream in [*ports.held, *unreset]:
            ports.send(peer, StreamReset(stream ^ 1))
        ports.held.clear()


def refuse(loop: Any, sender: int, packet: Any) -> None:
    """Answers for a process that was killed, and so has no ports and no connections."""
    if loop is None:
        if isinstance(packet, (StreamOpen, StreamData, StreamProbe)):
            native.send(sender, StreamReset(packet.stream ^ 1))
    elif isinstance(packet, (StreamOpen, StreamData, StreamProbe, StreamAck)):
        with _ports_of(loop) as ports:
            ports.answer_without_connection((sender, packet.stream), packet)


def acknowledge(loop: Any, sender: int, packet: Any) -> None:
    """Accepts a connection or data for a paused process. The process gets the packet itself when it resumes."""
    if not isinstance(packet, (StreamOpen, StreamData, StreamProbe)):
        return

    with _ports_of(loop) as ports:
        key = sender, packet.stream
        connection = ports.connections.get(key)
        if not (connection or key in ports.held or (isinstance(packet, StreamOpen) and ports.admits(sender, packet))):
            ports.answer_without_connection(key, packet)
            return

        held = ports.held.setdefault(key, HeldStream())
        held.add(packet, connection.received if connection else 0)
        probe: Any = packet if isinstance(packet, StreamProbe) else None
        early = tuple(held.early) if probe else ()
        ports.send(sender, StreamAck(packet.stream ^ 1, held.received, connection.consumed if connection else 0, probe, early))


def _established(loop: Any) -> list[tuple[int, int]]:
    if loop is None or not loop.has_network():
        return []
    ports: Ports = loop.network
    return [key for key in {**ports.connections, **ports.held} if key not in ports.connections or ports.connections[key].is_open]


def connected_peers(loop: Any) -> list[int]:
    return sorted({peer for peer, _ in _established(loop)})


def cut(loop: Any, peer: int) -> None:
    """The peer's end breaks when the packet arrives, and its answer breaks this end."""
    for other, stream in _established(loop):
        if other == peer:
            loop.network.cut.add((peer, stream))
            native.send(peer, StreamCut(stream ^ 1))
