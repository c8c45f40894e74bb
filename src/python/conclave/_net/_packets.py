"""The messages that carry asyncio's datagrams and streams between agents."""

from typing import Any

from .._declarations._records import message
from .._declarations._types import Record, Unsigned

KEEPALIVE_PROBE = (1 << 32) - 1  # the number of each probe of an idle connection


@message(name="python_datagram", datagram=True)
class Datagram:
    source_port: int
    port: int
    data: bytes


# `stream` identifies the receiver's end of a connection. It is odd at the end that has accepted, and one less at the other.
# The phase keeps counterexamples from naming single packets.

@message(name="python_stream_open", phase="stream")
class StreamOpen:
    stream: Unsigned
    source_port: int
    port: int


@message(name="python_stream_data", phase="stream")
class StreamData:
    """Empty data is the end of the stream, and counts as one byte."""
    stream: Unsigned
    offset: Unsigned
    data: bytes


@message(name="python_stream_probe", phase="stream")
class StreamProbe:
    """Asks which of the bytes that have been sent are missing. The host of a killed process asks with the number 0."""
    stream: Unsigned
    number: Unsigned
    sent: Unsigned


@message(name="python_stream_ack", phase="stream")
class StreamAck:
    """The answer to a probe also lists the offsets of the segments that have arrived behind a gap."""
    stream: Unsigned
    received: Unsigned
    consumed: Unsigned
    probe: Record | None
    early: tuple[Unsigned, ...]


@message(name="python_stream_reset", phase="stream")
class StreamReset:
    stream: Unsigned


@message(name="python_stream_cut", phase="stream")
class StreamCut:
    """A reset by a link fault. Its sender's end still exists, so the receiver resets that too."""
    stream: Unsigned


# These two never travel. They are what a behaviour sees of HTTP before it becomes packets (_http_filter.py).

@message(name="python_http_request")
class HttpRequest:
    """`query` begins with `?`, or is empty. The names of `headers` are in lower case."""
    method: str
    path: str
    query: str
    headers: dict[str, str]
    body: bytes


@message(name="python_http_response")
class HttpResponse:
    """`method` and `path` are those of the request."""
    method: str
    path: str
    status: int
    headers: dict[str, str]
    body: bytes


PACKETS: tuple[Any, ...] = (Datagram, StreamOpen, StreamData, StreamProbe, StreamAck, StreamReset, StreamCut)
