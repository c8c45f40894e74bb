"""What the APIs of a gateway have in common: a completion, its stream, errors and headers. The defaults are OpenAI's."""

import json
import math
import operator
from typing import Any, Iterable, Iterator, Mapping, NamedTuple

from ..models import BudgetExceeded, CallTimeout, CallTooLarge, ModelError, RateLimited, Tokens, UnknownReplayKey
from ._api_request import ApiError, InvalidRequest, Json
from ._http_server import Response


class Allowance(NamedTuple):
    """The state of a limit after the decision on a call."""
    kind: str  # the name of a rate limit, or `too_large` for the context window
    limit: int
    requested: int
    remaining: int
    reset: float  # seconds until it is full again


class Part(NamedTuple):
    """The text of a reply, or the arguments of one of its tool calls."""
    position: int
    text: str
    call: Json | None = None


class Completion(NamedTuple):
    id: str  # without the API's prefix
    created: int
    model: str
    message: Json
    tokens: Tokens
    cache_written: int
    truncated: bool
    stop_sequence: str | None  # the one that has ended the text

    def parts(self) -> list[Part]:
        content, calls = self.message["content"], self.message.get("tool_calls") or []
        texts = [Part(0, content or "")] if content or not calls else []
        return texts + [Part(at, call["function"]["arguments"], call) for at, call in enumerate(calls, len(texts))]


class Dialect:
    """An instance serves one request."""
    caches_only_marked = False
    message_settings: object = None  # the parameters of the request on which its cached messages depend
    stream_end = b""

    def translate(self, body: Json) -> Json:
        """The request in the format of chat completions. Raises InvalidRequest."""
        raise NotImplementedError

    def whole(self, completion: Completion) -> Json:
        raise NotImplementedError

    # The events of a stream, in their order.

    def opening(self, completion: Completion) -> Iterable[Json]:
        return ()

    def part_began(self, completion: Completion, part: Part) -> Iterable[Json]:
        return ()

    def delta(self, completion: Completion, part: Part, text: str) -> Json:
        raise NotImplementedError

    def part_ended(self, completion: Completion, part: Part) -> Iterable[Json]:
        return ()

    def closing(self, completion: Completion) -> Iterable[Json]:
        return ()

    def encode_event(self, event: Json) -> bytes:
        name = f"event: {event['type']}\n" if "type" in event else ""
        return f"{name}data: {json.dumps(event)}\n\n".encode()

    # Failures and limits.

    def error_body(self, error: ApiError) -> Json:
        return {"error": {"message": str(error), "type": error.kind, "param": error.parameter, "code": error.code}}

    def error_event(self, error: ApiError) -> Json:
        return self.error_body(error)

    def overflow_text(self, window: Allowance, max_tokens: int) -> str:
        """Routers recognise an overflow by the first words."""
        return f"This model's maximum context length is {window.limit} tokens, and the request needs {window.requested}."

    def error_of(self, error: ModelError, allowances: list[Allowance], max_tokens: int) -> ApiError:
        if isinstance(error, RateLimited):
            kind = "tokens" if error.reason.endswith("tokens") else "requests"
            return ApiError(429, kind, "rate_limit_exceeded", f"Rate limit reached: {error}")
        if isinstance(error, BudgetExceeded):
            return ApiError(429, "insufficient_quota", "insufficient_quota", str(error))
        if isinstance(error, CallTooLarge):
            exceeded = {each.kind: each for each in allowances if each.requested > each.limit}
            window = exceeded.get("too_large")
            if not window and (rate := next(iter(exceeded.values()), None)):
                text = f"Request too large for the rate limit on {rate.kind}: Limit {rate.limit}, Requested {rate.requested}."
                return ApiError(429, "tokens", "rate_limit_exceeded", text)
            text = self.overflow_text(window, max_tokens) if window else str(error)
            return InvalidRequest(text, "messages", code="context_length_exceeded")
        if isinstance(error, UnknownReplayKey):
            return InvalidRequest(str(error), "messages", code="reply_not_recorded")
        return ApiError(504 if isinstance(error, CallTimeout) else 500, "server_error", None, str(error))

    def limit_headers(self, allowances: list[Allowance]) -> dict[str, str]:
        headers: dict[str, str] = {}
        for name in ("requests", "tokens"):
            if found := tightest(allowances, name):
                headers |= {f"x-ratelimit-limit-{name}": str(found.limit), f"x-ratelimit-remaining-{name}": str(found.remaining),
                            f"x-ratelimit-reset-{name}": _duration_text(found.reset)}
        return headers


class EventStream:
    """Spreads the characters of a completion evenly over its output tokens."""

    def __init__(self, dialect: Dialect, completion: Completion) -> None:
        self._dialect, self._completion = dialect, completion
        self._parts = completion.parts()
        self._characters = sum(len(part.text) for part in self._parts)
        self._position = self._part_start = self._sent = 0
        self._begun = False

    def up_to(self, tokens: int) -> bytes:
        """At least one delta, which is empty if the text has fewer characters than the reply has chunks."""
        return self._encode(self._events(math.ceil(self._characters * tokens / self._completion.tokens.output)))

    def rest(self) -> bytes:
        dialect, completion = self._dialect, self._completion
        return self._encode([*self._events(self._characters + 1), *dialect.part_ended(completion, self._parts[-1]),
                             *dialect.closing(completion)]) + dialect.stream_end

    def _events(self, end: int) -> Iterator[Json]:
        dialect, completion = self._dialect, self._completion
        if not self._begun:
            self._begun = True
            yield from dialect.opening(completion)
            yield from dialect.part_began(completion, self._parts[0])

        for part in self._parts[self._position:]:
            yield dialect.delta(completion, part, part.text[self._sent - self._part_start:end - self._part_start])
            self._sent = min(end, self._part_start + len(part.text))
            if self._sent == end or part is self._parts[-1]:
                return

            self._position, self._part_start = part.position + 1, self._sent
            yield from dialect.part_ended(completion, part)
            yield from dialect.part_began(completion, self._parts[self._position])

    def _encode(self, events: Iterable[Json]) -> bytes:
        return b"".join(map(self._dialect.encode_event, events))


def tightest(allowances: list[Allowance], kind: str) -> Allowance | None:
    """`tokens` stands for all limits on tokens."""
    return min((each for each in allowances if each.kind.endswith(kind)), key=operator.attrgetter("remaining"), default=None)


def _milliseconds(seconds: float) -> int:
    """Rounded up, so that a client that obeys is not refused again."""
    return math.ceil(round(seconds * 1e9) / 10**6)


def _duration_text(seconds: float) -> str:
    """`20ms`, `1.5s` or `6m0s`."""
    minutes, milliseconds = divmod(_milliseconds(seconds), 60_000)
    if minutes:
        return f"{minutes}m{milliseconds / 1000:g}s"
    return f"{milliseconds}ms" if 0 < milliseconds < 1000 else f"{milliseconds / 1000:g}s"


def retry_headers(seconds: float | None) -> dict[str, str]:
    if seconds is None:
        return {}
    return {"Retry-After": str(math.ceil(_milliseconds(seconds) / 1000)), "retry-after-ms": str(_milliseconds(seconds))}


def json_response(status: int, body: Any, headers: Mapping[str, str] = {}) -> Response:
    return Response(status, json.dumps(body).encode(), {"Content-Type": "application/json", **headers})
