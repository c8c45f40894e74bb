"""A small HTTP/1.1 server for an agent's streams. It answers the requests of a connection one after the other."""

import asyncio
import http
import re
from typing import Any, Callable, Coroutine, Mapping, NamedTuple

HEAD_BYTES_MAX = 1 << 16
BODY_BYTES_MAX = 1 << 29  # above the text of the largest call
_LINE_END = b"\r\n"


class Request(NamedTuple):
    method: str
    path: str  # without the query
    headers: Mapping[str, str]  # names are in lower case
    body: bytes = b""


class Response(NamedTuple):
    status: int
    body: bytes
    headers: Mapping[str, str]

    def encode(self, closes: bool) -> bytes:
        return _encode_head(self.status, {**self.headers, "Content-Length": str(len(self.body))}, closes) + self.body


def _encode_head(status: int, headers: Mapping[str, str], closes: bool) -> bytes:
    fields = {**headers, **({"Connection": "close"} if closes else {})}
    return "\r\n".join([f"HTTP/1.1 {status} {http.HTTPStatus(status).phrase}", *map(": ".join, fields.items()), "", ""]).encode()


class Exchange:
    """A request, and the way to answer it with a whole response or in pieces."""

    def __init__(self, request: Request, transport: Any, offset: int) -> None:
        self.request, self.transport = request, transport
        self.offset = offset  # of the request in the stream
        self.closes = request.headers.get("connection", "").lower() == "close"

    def respond(self, response: Response) -> None:
        self.transport.write(response.encode(self.closes))

    def begin_stream(self, headers: Mapping[str, str]) -> None:
        """If the connection closes, that ends the body, because HTTP/1.0 has no chunks."""
        framing = {} if self.closes else {"Transfer-Encoding": "chunked"}
        self.transport.write(_encode_head(200, {**headers, **framing}, self.closes))

    def send_piece(self, data: bytes) -> None:
        """An empty piece is the last."""
        self.transport.write(data if self.closes else b"%x\r\n%b\r\n" % (len(data), data))


class MalformedRequest(Exception):
    pass


class RequestParser:
    """Takes the bytes of a connection in pieces of any size."""

    def __init__(self) -> None:
        self.buffer = bytearray()
        self._head: Request | None = None
        self._chunks = bytearray()
        self._in_trailer = False
        self.awaits_continue = False  # the client sends the body only after the status 100

    def next(self) -> Request | None:
        """Removes a request from the buffer, if it is complete. Raises MalformedRequest."""
        if self._head is None and (text := self._take_until(2 * _LINE_END)) is not None:
            self._head = _parse_head(text)
            self.awaits_continue = self._head.headers.get("expect", "").lower() == "100-continue"
        if self._head is None:
            return None
        chunked = self._head.headers.get("transfer-encoding", "").lower() == "chunked"
        body = self._take_chunks() if chunked else self._take(_length(self._head.headers.get("content-length", "0"), 10))
        if body is None:
            return None
        request, self._head, self.awaits_continue = self._head._replace(body=body), None, False
        return request

    def _take(self, size: int) -> bytes | None:
        if len(self.buffer) < size:
            return None
        taken = bytes(self.buffer[:size])
        del self.buffer[:size]
        return taken

    def _find(self, end: bytes) -> int:
        at = self.buffer.find(end, 0, HEAD_BYTES_MAX)
        if at < 0 and len(self.buffer) >= HEAD_BYTES_MAX:
            raise MalformedRequest(f"the headers exceed {HEAD_BYTES_MAX} bytes")
        return at

    def _take_until(self, end: bytes) -> str | None:
        at = self._find(end)
        taken = None if at < 0 else self._take(at + len(end))
        return None if taken is None else taken[:at].decode("latin-1")

    def _take_chunks(self) -> bytes | None:
        while not self._in_trailer:
            if (at := self._find(_LINE_END)) < 0:
                return None
            size, start = _length(self.buffer[:at].decode("latin-1").partition(";")[0], 16), at + len(_LINE_END)
            if len(self._chunks) + size > BODY_BYTES_MAX:
                raise MalformedRequest(f"the body exceeds {BODY_BYTES_MAX} bytes")
            if (chunk := self._take(start + size + (len(_LINE_END) if size else 0))) is None:
                return None
            self._chunks += chunk[start:start + size]
            self._in_trailer = size == 0
        while line := self._take_until(_LINE_END):
            pass
        if line is None:
            return None
        body, self._chunks, self._in_trailer = bytes(self._chunks), bytearray(), False
        return body


def _parse_head(text: str) -> Request:
    first, *lines = text.split("\r\n")
    start = re.fullmatch(r"([A-Z]+) ([^ ?]+)\S* HTTP/1\.([01])", first)
    if not start or not all(":" in line for line in lines):
        raise MalformedRequest(f"expected a request of HTTP/1.1 and its headers, found {text[:80]!r}")
    headers = {name.strip().lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
    return Request(start[1], start[2], headers | ({"connection": "close"} if start[3] == "0" else {}))


def _length(text: str, base: int) -> int:
    if not re.fullmatch(r"[0-9]{1,16}" if base == 10 else r"[0-9a-fA-F]{1,16}", text) or int(text, base) > BODY_BYTES_MAX:
        raise MalformedRequest(f"expected a length of at most {BODY_BYTES_MAX} bytes, found {text[:80]!r}")
    return int(text, base)


class HttpConnection(asyncio.Protocol):
    """The handler is cancelled if the client closes the connection, as clients do after their timeout."""

    def __init__(self, handle: Callable[[Exchange], Coroutine[Any, Any, None]],
                 spawn: Callable[[Coroutine[Any, Any, None]], "asyncio.Task[None]"]) -> None:
        self._handle, self._spawn = handle, spawn
        self._parser = RequestParser()
        self._received = self._request_offset = 0
        self._transport: Any = None
        self._task: asyncio.Task[None] | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = transport

    def data_received(self, data: bytes) -> None:
        self._parser.buffer += data
        self._received += len(data)
        if self._task is None:
            self._begin_next()

    def connection_lost(self, error: Exception | None) -> None:
        if self._task:
            self._task.cancel()

    def eof_received(self) -> None:
        self.connection_lost(None)

    def _begin_next(self) -> None:
        try:
            if request := self._parser.next():
                self._task = self._spawn(self._answer(Exchange(request, self._transport, self._request_offset)))
                self._request_offset = self._received - len(self._parser.buffer)
            elif self._parser.awaits_continue:
                self._parser.awaits_continue = False
                self._transport.write(b"HTTP/1.1 100 Continue" + 2 * _LINE_END)
        except MalformedRequest as error:
            self._transport.write(Response(400, str(error).encode(), {"Content-Type": "text/plain"}).encode(closes=True))
            self._transport.close()

    async def _answer(self, exchange: Exchange) -> None:
        await self._handle(exchange)
        self._task = None
        if exchange.closes:
            self._transport.close()
        elif not self._transport.is_closing():
            self._begin_next()
