"""One end of a reliable, ordered stream of bytes over the simulator's messages.

The receiver acknowledges each segment. A sender whose timer expires sends a probe, and retransmits the segments that the answer
shows to be missing. The probe queues behind the data, so a slow link causes no retransmissions. The stream thus needs no estimate
of the round-trip time, and does not disturb the TCP model below it, under which its acknowledgements are extra messages.

Segments are ordinary messages, so faults, traces and the explorer apply to them. Relying on `network.transport: tcp` or a delivery
layer instead would let a stream stall in every other scenario, and would give no back pressure from the reader.

Closing resets the peer if data is unread or arrives later, or if `SO_LINGER` has the time 0.
"""

import asyncio
import collections
import errno
import itertools
import os
from typing import TYPE_CHECKING, Any, Protocol

from .._native import native
from .._stdlib._differences import note_difference
from ._keepalive import Keepalive
from ._packets import KEEPALIVE_PROBE, StreamAck, StreamCut, StreamData, StreamOpen, StreamProbe, StreamReset
from ._socket_options import SocketOptions

if TYPE_CHECKING:
    from ._network import Network

SEGMENT_BYTES_MAX = 1 << 16
WINDOW_BYTES = 1 << 22  # sent, but not yet read by the receiver's protocol
# The timeout doubles up to its maximum. With these values a silent peer is given up after 924.6 s.
TIMEOUT_SECONDS, TIMEOUT_SECONDS_MAX, UNANSWERED_MAX = 0.2, 120.0, 15
UNANSWERED_OPENS_OF_LINUX = 9  # the next one is sent after Linux has given up


def os_error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


class ConnectionUser(Protocol):
    def on_established(self) -> None: ...

    def on_readable(self) -> None: ...

    def on_sent(self) -> None: ...

    def on_broken(self, error: OSError) -> None: ...

    def holds_unread_data(self) -> bool: ...


class Connection:
    def __init__(self, network: "Network", peer: int, stream: int, user: ConnectionUser, options: SocketOptions) -> None:
        self._network, self._user, self._options = network, user, options
        self._keepalive = Keepalive(network.loop, options, self._probe_if_idle, lambda: self._break(errno.ETIMEDOUT))
        self.peer, self.stream = peer, stream
        self.opened_ns: int = native.true_ns()
        self.received = 0
        self.ended = False  # the network has forgotten it
        self._opening: StreamOpen | None = None
        self._closed = False  # its user has closed it, and reads nothing more
        self._ends_with_reset = False

        # Sending.
        self._unsent = bytearray()
        self._end_unsent = self._end_sent = self._flush_scheduled = False
        self._sent, self._limit = 0, WINDOW_BYTES
        self._unacknowledged: collections.deque[StreamData] = collections.deque()
        self._timer: asyncio.TimerHandle | None = None
        self._timeout, self._unanswered = TIMEOUT_SECONDS, 0
        self._probes = self._probes_before_retransmission = 0

        # Receiving.
        self._early: dict[int, bytes] = {}
        self._unread: collections.deque[bytes] = collections.deque()
        self.consumed = self._consumed_acknowledged = 0

    # For its user.

    def open(self, source_port: int, port: int) -> None:
        self._opening = StreamOpen(self.stream ^ 1, source_port, port)
        self._send(self._opening)
        self._update_timer()

    def write(self, data: bytes) -> None:
        """The writes of one iteration of the loop share their segments."""
        self._unsent += data
        self._schedule_flush()

    def write_end(self) -> None:
        self._end_unsent = True
        self._schedule_flush()

    @property
    def backlog_bytes(self) -> int:
        """The written bytes that the window has no room for."""
        return max(0, self._sent + len(self._unsent) - self._limit)

    @property
    def has_unread(self) -> bool:
        return bool(self._unread)

    def read(self) -> bytes | None:
        """The next segment. It is empty at the end of the stream, and None if none has arrived."""
        if not self._unread:
            return None
        self.consumed += len(self._unread[0])
        return self._unread.popleft()

    def announce_window(self) -> None:
        if self.consumed > self._consumed_acknowledged:
            self._acknowledge()

    def close(self, may_wait: bool) -> None:
        """Requires write_end(). The connection lasts until the peer has acknowledged everything.

        As on Linux, unread data or a linger time of 0 makes a reset follow the written bytes. With `may_wait`, those include the
        bytes that the window has no room for yet.
        """
        if self._network.loop.is_stopped:
            return

        self._closed, self._ends_with_reset = True, self._must_reset()
        self._keepalive.stop()
        self._discard_unread()

        if self._ends_with_reset:
            self._flush()
            if not may_wait:
                self.abort()
        self._end_if_done()

    def _must_reset(self) -> bool:
        return any(self._unread) or self._user.holds_unread_data() or self._options.has_zero_linger()

    def abort(self) -> None:
        if not (self.ended or self._network.loop.is_stopped):
            self._send(StreamReset(self.stream ^ 1))
            self._end(orderly=False)

    # For the network.

    @property
    def is_open(self) -> bool:
        return self._opening is None

    def send_written(self) -> None:
        """The process is about to stop within its step. The host already has the bytes that it has written."""
        if self._flush_scheduled:
            self._flush()

    def release(self, lost_offsets: list[int], has_held_data: bool) -> None:
        """The host closes it for a killed process, whose last step has lost the segments at these offsets.

        The host retransmits nothing. Its probe finds out whether the peer misses bytes, and must be reset instead.
        """
        orderly = self.is_open and not (self._unread or has_held_data or self._must_reset())
        end = min([self._sent - self._end_sent, *lost_offsets])
        if orderly:
            self._send(StreamData(self.stream ^ 1, end, b""))
        self._send(StreamProbe(self.stream ^ 1, 0, end + 1) if orderly else StreamReset(self.stream ^ 1))

        self.ended = True
        self._network.forget(self, orderly)

    def receive(self, packet: Any) -> None:
        if isinstance(packet, StreamCut):
            self._send(StreamReset(self.stream ^ 1))
            self._break(errno.ECONNRESET)
            return
        if isinstance(packet, StreamReset):
            self._break(errno.ECONNREFUSED if self._opening else errno.ECONNRESET)
            return

        if self._closed and isinstance(packet, StreamData) and packet.data and packet.offset >= self.received:
            self._ends_with_reset = True
            self._flush()
            if self.ended:
                return

        self._unanswered = 0
        self._keepalive.note_packet()
        if self._opening:
            self._opening = None
            self._note_progress()
            self._user.on_established()

        if isinstance(packet, StreamAck):
            self._take_acknowledgement(packet)
        else:
            if isinstance(packet, StreamData):
                self._take_data(packet)
            self._acknowledge(packet if isinstance(packet, StreamProbe) else None)

    def _take_data(self, segment: StreamData) -> None:
        if segment.offset >= self.received:
            self._early[segment.offset] = segment.data
        while (data := self._early.pop(self.received, None)) is not None:
            self.received += len(data) or 1
            self._unread.append(data)

        if self._closed:
            self._discard_unread()
        else:
            self._user.on_readable()

    def _discard_unread(self) -> None:
        while self.read() is not None:
            pass

    def _acknowledge(self, probe: Any = None) -> None:
        self._consumed_acknowledged = self.consumed
        if not self.ended or (self._closed and not self._ends_with_reset):  # the segment may have made the user close
            self._send(StreamAck(self.stream ^ 1, self.received, self.consumed, probe, tuple(self._early) if probe else ()))

    def _take_acknowledgement(self, ack: StreamAck) -> None:
        while self._unacknowledged and self._unacknowledged[0].offset < ack.received:
            self._unacknowledged.popleft()
            self._note_progress()

        self._limit = max(self._limit, ack.consumed + WINDOW_BYTES)
        if isinstance(ack.probe, StreamProbe) and ack.probe.number > self._probes_before_retransmission:
            self._retransmit(ack.probe.sent, set(ack.early))
        self._flush()

    def _retransmit(self, before: int, arrived: set[int]) -> None:
        for segment in self._unacknowledged:
            if segment.offset < before and segment.offset not in arrived:
                self._send(segment)
                self._probes_before_retransmission = self._probes
                self._note_progress()

    def _schedule_flush(self) -> None:
        if not self._flush_scheduled:
            self._flush_scheduled = True
            self._network.loop.call_soon(self._flush)

    def _flush(self) -> None:
        self._flush_scheduled = False
        if self.ended:
            return

        while self._unsent and self._sent < self._limit:
            size = min(SEGMENT_BYTES_MAX, self._limit - self._sent)
            data = bytes(self._unsent[:size])
            for start, end in itertools.pairwise((0, *native.segment_cuts(self.peer, len(data)), len(data))):
                self._send_segment(data[start:end])
            del self._unsent[:size]

        if self._ends_with_reset and not self._unsent:
            self.abort()
            self._user.on_sent()
            return
        if self._end_unsent and not self._unsent:
            self._end_unsent, self._end_sent = False, True
            self._send_segment(b"")

        self._update_timer()
        self._end_if_done()
        self._user.on_sent()

    def _send_segment(self, data: bytes) -> None:
        segment = StreamData(self.stream ^ 1, self._sent, data)
        self._sent += len(data) or 1
        self._unacknowledged.append(segment)
        self._send(segment)

    def _send(self, packet: object) -> None:
        self._network.send(self.peer, packet)

    def _note_progress(self) -> None:
        self._timeout = TIMEOUT_SECONDS
        self._cancel_timer()

    def _cancel_timer(self) -> None:
        if self._timer:
            self._timer.cancel()
            self._timer = None

    def _update_timer(self) -> None:
        """Unsent bytes need it too, because the acknowledgement that opens the window can be lost."""
        if not (self._opening or self._unacknowledged or self._unsent):
            self._cancel_timer()
        elif not self._timer:
            self._timer = self._network.loop.call_later(self._timeout, self._time_out)

    def _time_out(self) -> None:
        self._timer = None
        if self._unanswered == UNANSWERED_MAX:
            self._break(errno.ETIMEDOUT)
            return
        if self._opening and self._unanswered == UNANSWERED_OPENS_OF_LINUX:
            note_difference("a connect() without an answer fails after 924.6 s, but on Linux after about 130 s")

        self._unanswered += 1
        self._probes += 1
        self._timeout = min(2 * self._timeout, TIMEOUT_SECONDS_MAX)
        self._send(self._opening or StreamProbe(self.stream ^ 1, self._probes, self._sent))
        self._update_timer()

    def _probe_if_idle(self) -> bool:
        if not self._timer:
            self._send(StreamProbe(self.stream ^ 1, KEEPALIVE_PROBE, self._sent))
        return not self._timer

    def _end_if_done(self) -> None:
        if self._closed and not (self.ended or self._unsent or self._end_unsent or self._unacknowledged):
            self._end(orderly=True)

    def _break(self, number: int) -> None:
        self._end(orderly=False)
        self._user.on_broken(os_error(number))

    def _end(self, orderly: bool) -> None:
        self.ended = True
        self._cancel_timer()
        self._keepalive.stop()
        self._unsent.clear()
        self._network.forget(self, orderly)
