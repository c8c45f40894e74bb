"""A small HTTP/1.1 server for an agent's streams. It answers the requests of a connection one after the other."""

import asyncio
import http
from typing import Any, Callable, Coroutine, Mapping, NamedTuple

from .._net._http_parser import LINE_END, MalformedMessage, Message, RequestParser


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

    def __init__(self, request: Message, transport: Any, offset: int) -> None:
        self.request, self.transport = request, transport
        self.offset = offset  # the request's position in the stream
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
                self._transport.write(b"HTTP/1.1 100 Continue" + 2 * LINE_END)
        except MalformedMessage as error:
            self._transport.write(Response(400, str(error).encode(), {"Content-Type": "text/plain"}).encode(closes=True))
            self._transport.close()

    async def _answer(self, exchange: Exchange) -> None:
        await self._handle(exchange)
        self._task = None
        if exchange.closes:
            self._transport.close()
        elif not self._transport.is_closing():
            self._begin_next()
