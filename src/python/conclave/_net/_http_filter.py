"""Shows the HTTP requests and responses that an agent writes to its behaviours, each as a whole
(core/faults/stream_interceptor.hpp).

Only the agents that have such a behaviour get a filter. It holds the pieces of a message back until the last one is written. Bytes
that are not HTTP pass at once.
"""

import collections
import http
import re
from typing import Any, Callable

from .._declarations._records import kind_of, replace
from .._interpreter._warnings import remark
from .._native import native
from . import _origins
from ._http_parser import MalformedMessage, Message, RequestParser, ResponseParser, has_body
from ._packets import HttpRequest, HttpResponse

ANSWER_HEADER = "conclave-answer"  # asks a gateway for the wrong answer of this kind
_REQUEST_LINE = re.compile(rb"[A-Z]+ \S+ HTTP/1\.[01]\r\n")
_PHRASES = {status.value: status.phrase for status in http.HTTPStatus}
_ANSWERED_PATHS = ("/completions", "/responses", "/messages")


def filter_for(peer: int, is_server: bool, write: Callable[[bytes], None]) -> "HttpFilter | None":
    is_altered = native.intercepts(kind_of(HttpResponse if is_server else HttpRequest))
    return HttpFilter(peer, is_server, write) if is_altered or (peer in _origins.gateways and not is_server) else None


class HttpFilter:
    """The filter at one end of a stream."""

    def __init__(self, peer: int, is_server: bool, write: Callable[[bytes], None]) -> None:
        self._peer, self._is_server, self._write = peer, is_server, write
        self._incoming = RequestParser() if is_server else None  # None also after bytes that are not HTTP
        self._unanswered: collections.deque[Message] = collections.deque()
        self._outgoing: RequestParser | None = None  # during a message
        self._held = bytearray()
        self._is_passing = False  # the message cannot be held back

    def note_read(self, data: bytes) -> None:
        """A server may respond before the body has arrived, so a request counts from its head."""
        if (parser := self._incoming) is None:
            return

        parser.buffer += data
        try:
            while parser.buffer:
                is_known, whole = parser.head is not None, parser.next()
                if not is_known and (request := whole or parser.head):
                    self._unanswered.append(request)
                if not whole:
                    break
        except MalformedMessage:
            self._incoming = None

    def write(self, data: bytes) -> None:
        while data:
            self._outgoing = self._outgoing or self._parser_for(data)
            if self._outgoing is None:
                self._write(data)
                return
            self._outgoing.buffer += data
            self._held += data
            data = self._advance(self._outgoing)

    def end(self) -> None:
        if isinstance(self._outgoing, ResponseParser):
            self._outgoing.at_end = True
            self._advance(self._outgoing)
        self._release()

    def _parser_for(self, data: bytes) -> RequestParser | None:
        if self._is_server:
            return ResponseParser(self._unanswered[0]) if self._unanswered and data.startswith(b"HTTP/1.") else None
        return RequestParser() if _REQUEST_LINE.match(data) else None

    def _advance(self, parser: RequestParser) -> bytes:
        """Returns the bytes that follow the message, if it is complete."""
        try:
            message = parser.next()
        except MalformedMessage:
            self._finish()
            return b""

        if message is None:
            if parser.head and (parser.awaits_continue or parser.head.headers.get("content-type", "").startswith("text/event-s")):
                remark("unaltered_http", "a behaviour has not seen an event stream or a request with `Expect: 100-continue`, "
                       "because these cannot be held back until they are whole")
                self._is_passing = True
                self._release()
            return b""

        del self._held[len(self._held) - len(parser.buffer):]
        is_interim = message.status in range(100, 200)
        if self._is_server and not is_interim:
            self._unanswered.popleft()
        if not (self._is_passing or is_interim):
            self._alter(message)
        self._finish()
        return bytes(parser.buffer)

    def _alter(self, message: Message) -> None:
        method, path, headers, body, query, status = message
        whole = HttpResponse(method, path, status, dict(headers), body) if self._is_server else HttpRequest(
            method, path, query, dict(headers), body)
        altered: Any = native.intercept(self._peer, whole) or whole

        if self._peer in _origins.gateways and not self._is_server and altered.path.endswith(_ANSWERED_PATHS):
            if answer := native.model_deliberate_answer(self._peer):
                altered = replace(altered, headers={**altered.headers, ANSWER_HEADER: answer})

        if altered is not whole:
            self._held[:] = _encode(altered, bytes(self._held[:self._held.index(b"\r\n")]).decode("latin-1"), method)

    def _release(self) -> None:
        if self._held:
            held, self._held = bytes(self._held), bytearray()
            self._write(held)

    def _finish(self) -> None:
        self._outgoing, self._is_passing = None, False
        self._release()


def _encode(message: Any, first_line: str, method: str) -> bytes:
    """It keeps the original's version of HTTP, and states the new length of the body."""
    headers, body = {name.lower(): value for name, value in message.headers.items()}, message.body
    if isinstance(message, HttpRequest):
        first_line = f"{message.method} {message.path}{message.query} {first_line[-8:]}"
    else:
        first_line = f"{first_line[:8]} {message.status} {_PHRASES.get(message.status, 'Unknown')}"

    if isinstance(message, HttpRequest) or has_body(method, message.status):
        headers.pop("transfer-encoding", None)
        headers["content-length"] = str(len(body))
    else:
        body = b""
    return "\r\n".join([first_line, *map(": ".join, headers.items()), "", ""]).encode("latin-1", "replace") + bytes(body)
