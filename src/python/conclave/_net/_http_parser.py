"""Finds the requests and responses of HTTP/1.1 in the bytes of a stream."""

import re
from typing import Mapping, NamedTuple

HEAD_BYTES_MAX = 1 << 16
BODY_BYTES_MAX = 1 << 29  # above the text of the largest call
LINE_END = b"\r\n"


class Message(NamedTuple):
    """A request, or a response with the method and the path of its request."""
    method: str
    path: str  # without the query
    headers: Mapping[str, str]  # names are in lower case
    body: bytes = b""
    query: str = ""  # with its `?`
    status: int = 0  # 0 in a request


class MalformedMessage(Exception):
    pass


class RequestParser:
    """Takes the bytes of a connection in pieces of any size."""

    def __init__(self) -> None:
        self.buffer = bytearray()
        self.head: Message | None = None  # the head of the message that is incomplete
        self._chunks = bytearray()
        self._in_trailer = False
        self.awaits_continue = False  # the client sends the body only after the status 100

    def next(self) -> Message | None:
        """Removes a request from the buffer, if it is complete. Raises MalformedMessage."""
        if self.head is None and (text := self._take_until(2 * LINE_END)) is not None:
            self.head = self._parse_head(text)
            self.awaits_continue = self.head.headers.get("expect", "").lower() == "100-continue"
        if self.head is None:
            return None

        if (body := self._take_body(self.head)) is None:
            return None
        request, self.head, self.awaits_continue = self.head._replace(body=body), None, False
        return request

    def _parse_head(self, text: str) -> Message:
        start, headers = _split_head(text, r"([A-Z]+) ([^ ?]+)(\S*) HTTP/1\.([01])", "request")
        return Message(start[1], start[2], headers | ({"connection": "close"} if start[4] == "0" else {}), query=start[3])

    def _take_body(self, head: Message) -> bytes | None:
        chunked = head.headers.get("transfer-encoding", "").lower() == "chunked"
        return self._take_chunks() if chunked else self._take(_length(head.headers.get("content-length", "0"), 10))

    def _take(self, size: int) -> bytes | None:
        if len(self.buffer) < size:
            return None
        taken = bytes(self.buffer[:size])
        del self.buffer[:size]
        return taken

    def _find(self, end: bytes) -> int:
        at = self.buffer.find(end, 0, HEAD_BYTES_MAX)
        if at < 0 and len(self.buffer) >= HEAD_BYTES_MAX:
            raise MalformedMessage(f"the headers exceed {HEAD_BYTES_MAX} bytes")
        return at

    def _take_until(self, end: bytes) -> str | None:
        at = self._find(end)
        taken = None if at < 0 else self._take(at + len(end))
        return None if taken is None else taken[:at].decode("latin-1")

    def _take_chunks(self) -> bytes | None:
        while not self._in_trailer:
            if (at := self._find(LINE_END)) < 0:
                return None
            size, start = _length(self.buffer[:at].decode("latin-1").partition(";")[0], 16), at + len(LINE_END)
            if len(self._chunks) + size > BODY_BYTES_MAX:
                raise MalformedMessage(f"the body exceeds {BODY_BYTES_MAX} bytes")
            if (chunk := self._take(start + size + (len(LINE_END) if size else 0))) is None:
                return None
            self._chunks += chunk[start:start + size]
            self._in_trailer = size == 0

        while line := self._take_until(LINE_END):
            pass
        if line is None:
            return None

        body, self._chunks, self._in_trailer = bytes(self._chunks), bytearray(), False
        return body


class ResponseParser(RequestParser):
    """Reads the response to one request."""

    def __init__(self, request: Message) -> None:
        super().__init__()
        self._request = request
        self.at_end = False  # whether the stream has ended, which ends a body of unstated length

    def _parse_head(self, text: str) -> Message:
        start, headers = _split_head(text, r"HTTP/1\.[01] (\d{3})\b.*", "response")
        return self._request._replace(headers=headers, body=b"", status=int(start[1]))

    def _take_body(self, head: Message) -> bytes | None:
        if not has_body(head.method, head.status):
            return b""
        if "content-length" in head.headers or "transfer-encoding" in head.headers:
            return super()._take_body(head)
        return self._take(len(self.buffer)) if self.at_end else None


def has_body(method: str, status: int) -> bool:
    return method != "HEAD" and status >= 200 and status not in (204, 304)


def _split_head(text: str, first_line: str, what: str) -> tuple[re.Match[str], dict[str, str]]:
    first, *lines = text.split("\r\n")
    start = re.fullmatch(first_line, first)
    if not start or not all(":" in line for line in lines):
        raise MalformedMessage(f"expected a {what} of HTTP/1.1 and its headers, found {text[:80]!r}")
    return start, {name.strip().lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}


def _length(text: str, base: int) -> int:
    if not re.fullmatch(r"[0-9]{1,16}" if base == 10 else r"[0-9a-fA-F]{1,16}", text) or int(text, base) > BODY_BYTES_MAX:
        raise MalformedMessage(f"expected a length of at most {BODY_BYTES_MAX} bytes, found {text[:80]!r}")
    return int(text, base)
