"""The JSON of OpenAI's chat-completions API: requests, completions, streamed chunks and errors."""

import json
import math
from typing import Any, Iterator, Mapping, NamedTuple

from ._http_server import Response
from .models import TOKENS_MAX, BudgetExceeded, CallTimeout, CallTooLarge, ModelError, RateLimited, Tokens, UnknownReplayKey

Json = dict[str, Any]


class InvalidRequest(Exception):
    """The client's mistake."""

    def __init__(self, text: str, parameter: str | None = None, status: int = 400, code: str | None = None) -> None:
        super().__init__(text)
        self.summary = text if status != 400 else f"`{parameter}` is invalid" if parameter else "the body is no JSON object"
        self.response = _error(status, "invalid_request_error", code, text, parameter)


def parse_request(body: bytes) -> Json:
    """Checks the parameters that the gateway reads. Raises InvalidRequest."""
    try:
        request = json.loads(body)
    except (ValueError, RecursionError) as error:
        raise InvalidRequest(f"the body is not valid JSON: {error}") from None
    if not isinstance(request, dict):
        raise InvalidRequest(f"expected a JSON object, found {type(request).__name__}")

    def require(name: str, valid: bool, expected: str) -> None:
        if not valid:
            raise InvalidRequest(f"`{name}`: expected {expected}, found {json.dumps(request.get(name))[:80]}", name)

    messages = request.get("messages")
    require("model", isinstance(request.get("model"), str), "the name of a model")
    require("messages", isinstance(messages, list) and bool(messages)
            and all(isinstance(each, dict) and isinstance(each.get("role"), str) for each in messages),
            "a list of at least one object with a `role`")
    require("n", request.get("n") in (None, 1), "1, because a simulated call has one answer")
    require("stream_options", isinstance(request.get("stream_options") or {}, dict), "an object")
    for name in ("max_tokens", "max_completion_tokens"):
        limit = request.get(name)
        require(name, limit is None or (type(limit) is int and 1 <= limit <= TOKENS_MAX), f"an integer from 1 to {TOKENS_MAX}")
    return request


def max_tokens_of(request: Json) -> int | None:
    return request.get("max_completion_tokens") or request.get("max_tokens")


def text_of(message: Json) -> str:
    """The content of a message, without images and other parts that are not text."""
    content = message.get("content")
    if isinstance(content, list):
        return "".join(str(part.get("text", "")) for part in content if isinstance(part, dict))
    return "" if content is None else str(content)


def characters_of(message: Json) -> int:
    return len(text_of(message)) + _json_characters(message.get("tool_calls"))


def tool_characters(request: Json) -> int:
    return _json_characters(request.get("tools"))


def _json_characters(value: object) -> int:
    return len(json.dumps(value, ensure_ascii=False, separators=(",", ":"))) if value else 0


def assistant_message(reply: str | Json) -> Json:
    """A text is the content, unless it is the JSON of a message with the role `assistant`."""
    if isinstance(reply, dict):
        return {"role": "assistant", "content": None, **reply}
    if not isinstance(reply, str):
        raise TypeError(f"a scripted reply is {type(reply).__name__}: expected a text, a dict such as {{'tool_calls': [...]}}, "
                        "or None")
    try:
        parsed = json.loads(reply) if reply.lstrip().startswith("{") else {}
    except ValueError:
        parsed = {}
    return assistant_message(parsed if parsed.get("role") == "assistant" else {"content": reply})


class Completion(NamedTuple):
    id: str
    created: int
    model: str
    message: Json
    tokens: Tokens
    truncated: bool

    def response(self) -> Response:
        choice = {"index": 0, "message": self.message, "logprobs": None, "finish_reason": self._finish_reason()}
        return json_response(200, {**self._head("chat.completion"), "choices": [choice], "usage": self._usage()})

    def streamed_response(self, with_usage: bool) -> Response:
        events = [*map(json.dumps, self._chunks(with_usage)), "[DONE]"]
        return Response(200, "".join(f"data: {event}\n\n" for event in events).encode(), {"Content-Type": "text/event-stream"})

    def _chunks(self, with_usage: bool) -> Iterator[Json]:
        head, delta = self._head("chat.completion.chunk"), dict(self.message)
        if delta.get("tool_calls"):
            delta["tool_calls"] = [{"index": at, **call} for at, call in enumerate(delta["tool_calls"])]
        yield {**head, "choices": [{"index": 0, "delta": delta, "finish_reason": None}]}
        yield {**head, "choices": [{"index": 0, "delta": {}, "finish_reason": self._finish_reason()}]}
        if with_usage:
            yield {**head, "choices": [], "usage": self._usage()}

    def _head(self, kind: str) -> Json:
        return {"id": self.id, "object": kind, "created": self.created, "model": self.model}

    def _finish_reason(self) -> str:
        return "length" if self.truncated else "tool_calls" if self.message.get("tool_calls") else "stop"

    def _usage(self) -> Json:
        return {"prompt_tokens": self.tokens.input, "completion_tokens": self.tokens.output,
                "total_tokens": self.tokens.input + self.tokens.output,
                "prompt_tokens_details": {"cached_tokens": self.tokens.cached}}


def failure_response(error: ModelError) -> Response:
    if isinstance(error, RateLimited):
        kind = "tokens" if error.reason.endswith("tokens") else "requests"
        return _error(429, kind, "rate_limit_exceeded", str(error), headers=_retry_headers(error.retry_after))
    if isinstance(error, BudgetExceeded):
        return _error(429, "insufficient_quota", "insufficient_quota", str(error))
    if isinstance(error, CallTooLarge):
        return InvalidRequest(str(error), "messages", code="context_length_exceeded").response
    if isinstance(error, UnknownReplayKey):
        return InvalidRequest(str(error), "messages", code="reply_not_recorded").response
    return _error(504 if isinstance(error, CallTimeout) else 500, "server_error", None, str(error))


def _retry_headers(seconds: float | None) -> dict[str, str]:
    """Rounded up, so that a client that obeys is not refused again."""
    if seconds is None:
        return {}
    milliseconds = math.ceil(round(seconds * 1e9) / 10**6)
    return {"Retry-After": str(math.ceil(milliseconds / 1000)), "retry-after-ms": str(milliseconds)}


def _error(status: int, kind: str, code: str | None, text: str, parameter: str | None = None,
           headers: Mapping[str, str] = {}) -> Response:
    return json_response(status, {"error": {"message": text, "type": kind, "param": parameter, "code": code}}, headers)


def json_response(status: int, body: Json, headers: Mapping[str, str] = {}) -> Response:
    return Response(status, json.dumps(body).encode(), {"Content-Type": "application/json", **headers})
