"""OpenAI's Responses API."""

import itertools
from typing import Iterator

from ._api_dialect import Completion, Dialect, Part
from ._api_request import ApiError, InvalidRequest, Json, count, field, objects, optional, require, tool_call

STORED_MAX = 10_000  # responses of one gateway; beyond it, the oldest cannot be continued


class Responses(Dialect):
    def __init__(self, stored: dict[str, list[Json]]) -> None:
        """`stored` has the messages up to the end of each earlier response."""
        self._stored = stored
        self._sequence = itertools.count()

    def translate(self, body: Json) -> Json:
        for name in ("conversation", "background", "prompt"):
            require(body, name, not body.get(name), "nothing, because the gateway does not simulate it")
        require(body, "stop", not body.get("stop"), "nothing, because this API has no stop sequences")

        given = field(body, "input", str, list)
        items = [{"role": "user", "content": given}] if isinstance(given, str) else objects(body, "input")
        self._body, self._history = body, self._earlier(optional(body, "previous_response_id", str)) + _messages(items)

        system = [{"role": "system", "content": body["instructions"]}] if optional(body, "instructions", str) else []
        wanted = optional(optional(body, "text", dict), "format", dict)
        choice = body.get("tool_choice")
        return {**body, "messages": system + self._history, "tools": list(map(_nested, objects(body, "tools"))),
                "tool_choice": _nested(choice) if isinstance(choice, dict) else choice,
                "max_tokens": count(body, "max_output_tokens"),
                "response_format": {"type": wanted.get("type", "text"), "json_schema": wanted}}

    def _earlier(self, response_id: str) -> list[Json]:
        if response_id and response_id not in self._stored:
            raise InvalidRequest(f"`{response_id[:80]}` is not among the latest {STORED_MAX} stored responses of this gateway",
                                 "previous_response_id", code="previous_response_not_found")
        return self._stored.get(response_id, [])

    def whole(self, completion: Completion) -> Json:
        head, tokens = self._head(completion), completion.tokens
        if self._body.get("store") is not False:
            self._stored[head["id"]] = [*self._history, completion.message]
            if len(self._stored) > STORED_MAX:
                del self._stored[next(iter(self._stored))]

        usage = {"input_tokens": tokens.input, "input_tokens_details": {"cached_tokens": tokens.cached},
                 "output_tokens": tokens.output, "output_tokens_details": {"reasoning_tokens": 0},
                 "total_tokens": tokens.input + tokens.output}
        return {**head, "status": _status(completion), "output": [_item(completion, part) for part in completion.parts()],
                "incomplete_details": {"reason": "max_output_tokens"} if completion.truncated else None, "usage": usage}

    def _head(self, completion: Completion) -> Json:
        echoed: Json = {"tools": [], "tool_choice": "auto", "parallel_tool_calls": True, "text": {"format": {"type": "text"}},
                        "previous_response_id": None, "max_output_tokens": None, "metadata": {}}
        return {"id": f"resp_{completion.id}", "object": "response", "created_at": completion.created, "model": completion.model,
                "status": "in_progress", "output": [], "error": None,
                **{name: self._body.get(name, default) for name, default in echoed.items()}}

    def opening(self, completion: Completion) -> Iterator[Json]:
        for stage in ("created", "in_progress"):
            yield {"type": f"response.{stage}", "response": self._head(completion)}

    def part_began(self, completion: Completion, part: Part) -> Iterator[Json]:
        empty: Json = {"arguments": ""} if part.call else {"content": []}
        yield _event("output_item.added", completion, part, item={**_item(completion, part), **empty, "status": "in_progress"})
        if not part.call:
            yield _event("content_part.added", completion, part, content_index=0, part=_text(""))

    def delta(self, completion: Completion, part: Part, text: str) -> Json:
        if part.call:
            return _event("function_call_arguments.delta", completion, part, delta=text)
        return _event("output_text.delta", completion, part, content_index=0, delta=text, logprobs=[])

    def part_ended(self, completion: Completion, part: Part) -> Iterator[Json]:
        if part.call:
            yield _event("function_call_arguments.done", completion, part, **part.call["function"])
        else:
            yield _event("output_text.done", completion, part, content_index=0, text=part.text, logprobs=[])
            yield _event("content_part.done", completion, part, content_index=0, part=_text(part.text))
        yield _event("output_item.done", completion, part, item=_item(completion, part))

    def closing(self, completion: Completion) -> Iterator[Json]:
        yield {"type": f"response.{_status(completion)}", "response": self.whole(completion)}

    def error_event(self, error: ApiError) -> Json:
        return {"type": "error", "code": error.code, "message": str(error), "param": error.parameter, **self.error_body(error)}

    def encode_event(self, event: Json) -> bytes:
        return super().encode_event({**event, "sequence_number": next(self._sequence)})


def _nested(tool: Json) -> Json:
    if tool.get("type") != "function":
        return tool
    return {"type": "function", "function": {name: value for name, value in tool.items() if name != "type"}}


def _messages(items: list[Json]) -> list[Json]:
    """A result need not follow its call directly, but its message does.

    Items that chat completions lack, such as reasoning, become `further_items` of the message before them.
    """
    turns: list[list[Json]] = []  # a message, and the results of its calls
    turn_of_call: dict[str, list[Json]] = {}
    for item in items:
        kind = item.get("type", "message")
        if kind == "message":
            turns.append([{"role": field(item, "role", str), "content": item.get("content")}])
        elif kind == "function_call":
            if not turns or turns[-1][-1]["role"] != "assistant":
                turns.append([{"role": "assistant", "content": None}])
            call = tool_call(*(field(item, name, str) for name in ("call_id", "name", "arguments")))
            turns[-1][0].setdefault("tool_calls", []).append(call)
            turn_of_call[call["id"]] = turns[-1]
        elif kind == "function_call_output":
            result = {"role": "tool", "tool_call_id": field(item, "call_id", str), "content": item.get("output")}
            if turn := turn_of_call.get(item["call_id"]):
                turn.append(result)
            else:
                turns.append([result])
        else:
            turns = turns or [[{"role": "user", "content": None}]]
            turns[-1][-1].setdefault("further_items", []).append(item)
    return [message for turn in turns for message in turn]


def _status(completion: Completion) -> str:
    return "incomplete" if completion.truncated else "completed"


def _text(text: str) -> Json:
    return {"type": "output_text", "text": text, "annotations": []}


def _item(completion: Completion, part: Part) -> Json:
    head = {"id": f"{'fc' if part.call else 'msg'}_{completion.id}-{part.position}", "status": _status(completion)}
    if part.call:
        return {**head, "type": "function_call", "call_id": part.call["id"], **part.call["function"]}
    return {**head, "type": "message", "role": "assistant", "content": [_text(part.text)]}


def _event(kind: str, completion: Completion, part: Part, /, **fields: object) -> Json:
    return {"type": f"response.{kind}", "item_id": _item(completion, part)["id"], "output_index": part.position, **fields}
