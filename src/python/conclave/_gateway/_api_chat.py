"""OpenAI's chat-completions API."""

from typing import Iterator

from ._api_dialect import Completion, Dialect, Part
from ._api_request import Json, optional, require, texts

STOP_SEQUENCES_MAX = 4


class ChatCompletions(Dialect):
    stream_end = b"data: [DONE]\n\n"

    def translate(self, body: Json) -> Json:
        self._streams_usage = optional(body, "stream_options", dict).get("include_usage")
        self._calls_begun = 0

        if not isinstance(body.get("stop"), str):
            require(body, "stop", len(texts(body, "stop")) <= STOP_SEQUENCES_MAX, f"at most {STOP_SEQUENCES_MAX} sequences")
        return body

    def whole(self, completion: Completion) -> Json:
        choice = {"index": 0, "message": completion.message, "logprobs": None, "finish_reason": _finish_reason(completion)}
        return {**_head(completion, "chat.completion"), "choices": [choice], "usage": _usage(completion)}

    def opening(self, completion: Completion) -> Iterator[Json]:
        others = {name: value for name, value in completion.message.items() if name != "tool_calls"}
        yield _chunk(completion, {**others, "content": others["content"] and ""})

    def part_began(self, completion: Completion, part: Part) -> Iterator[Json]:
        if part.call:
            self._calls_begun += 1
            yield self._call_chunk(completion, {**part.call, "function": {**part.call["function"], "arguments": ""}})

    def delta(self, completion: Completion, part: Part, text: str) -> Json:
        if part.call:
            return self._call_chunk(completion, {"function": {"arguments": text}})
        return _chunk(completion, {"content": text})

    def closing(self, completion: Completion) -> Iterator[Json]:
        yield _chunk(completion, {}, _finish_reason(completion))
        if self._streams_usage:
            yield {**_chunk(completion, {}), "choices": [], "usage": _usage(completion)}

    def _call_chunk(self, completion: Completion, fields: Json) -> Json:
        return _chunk(completion, {"tool_calls": [{"index": self._calls_begun - 1, **fields}]})


def _head(completion: Completion, kind: str) -> Json:
    return {"id": f"chatcmpl-{completion.id}", "object": kind, "created": completion.created, "model": completion.model}


def _chunk(completion: Completion, delta: Json, finish_reason: str | None = None) -> Json:
    return {**_head(completion, "chat.completion.chunk"), "choices": [{"index": 0, "delta": delta, "finish_reason": finish_reason}]}


def _finish_reason(completion: Completion) -> str:
    return "length" if completion.truncated else "tool_calls" if completion.message.get("tool_calls") else "stop"


def _usage(completion: Completion) -> Json:
    tokens = completion.tokens
    return {"prompt_tokens": tokens.input, "completion_tokens": tokens.output, "total_tokens": tokens.input + tokens.output,
            "prompt_tokens_details": {"cached_tokens": tokens.cached}}
