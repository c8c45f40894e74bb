"""Anthropic's Messages API."""

import json
import math
import time
from typing import Iterator

from ..models import BudgetExceeded, ModelError
from ._api_dialect import Allowance, Completion, Dialect, Part, tightest
from ._api_prompt import MARKER
from ._api_request import ApiError, InvalidRequest, Json, compact, field, objects, optional, require, texts, tool_call

MARKERS_MAX = 4
_ERROR_TYPES = {404: "not_found_error", 429: "rate_limit_error", 500: "api_error", 504: "timeout_error"}


class Messages(Dialect):
    caches_only_marked = True

    def translate(self, body: Json) -> Json:
        require(body, "max_tokens", body.get("max_tokens") is not None, "an integer, which this API requires")
        require(body, "messages", objects(body, "messages"), "at least one message")
        stop = texts(body, "stop_sequences")
        require(body, "stop_sequences", all(each.strip() for each in stop), "sequences that are not only white space")

        messages = [each for message in body["messages"] for each in _messages(message)]
        if (markers := _count_markers(body)) > MARKERS_MAX:
            raise InvalidRequest(f"expected at most {MARKERS_MAX} blocks with `{MARKER}`, found {markers}",
                                 summary=f"more than {MARKERS_MAX} blocks have `{MARKER}`")

        choice = optional(body, "tool_choice", dict)
        self.message_settings = _choice(choice) or "auto", bool(choice.get("disable_parallel_tool_use"))

        system = [{"role": "system", "content": body["system"]}] if optional(body, "system", str, list) else []
        wanted = optional(optional(body, "output_config", dict), "format", dict) or optional(body, "output_format", dict)
        return {**body, "messages": system + messages, "stop": stop,
                "tools": list(map(_tool, objects(body, "tools"))), "tool_choice": _choice(choice),
                "response_format": {"type": wanted.get("type", "text"), "json_schema": wanted}}

    def whole(self, completion: Completion) -> Json:
        tokens, written = completion.tokens, completion.cache_written
        return {"id": f"msg_{completion.id}", "type": "message", "role": "assistant", "model": completion.model,
                "content": list(map(_block, completion.parts())),
                "stop_reason": _stop_reason(completion), "stop_sequence": completion.stop_sequence,
                "usage": {"input_tokens": tokens.input - tokens.cached - written, "cache_creation_input_tokens": written,
                          "cache_read_input_tokens": tokens.cached, "output_tokens": tokens.output}}

    def opening(self, completion: Completion) -> Iterator[Json]:
        whole = self.whole(completion)
        usage = {**whole["usage"], "output_tokens": min(1, completion.tokens.output)}
        begun: Json = {**whole, "content": [], "stop_reason": None, "stop_sequence": None, "usage": usage}
        yield {"type": "message_start", "message": begun}

    def part_began(self, completion: Completion, part: Part) -> Iterator[Json]:
        yield {"type": "content_block_start", "index": part.position, "content_block": _block(part._replace(text=""))}

    def delta(self, completion: Completion, part: Part, text: str) -> Json:
        delta = {"type": "input_json_delta", "partial_json": text} if part.call else {"type": "text_delta", "text": text}
        return {"type": "content_block_delta", "index": part.position, "delta": delta}

    def part_ended(self, completion: Completion, part: Part) -> Iterator[Json]:
        yield {"type": "content_block_stop", "index": part.position}

    def closing(self, completion: Completion) -> Iterator[Json]:
        whole = self.whole(completion)
        delta = {"stop_reason": whole["stop_reason"], "stop_sequence": whole["stop_sequence"]}
        yield {"type": "message_delta", "delta": delta, "usage": whole["usage"]}
        yield {"type": "message_stop"}

    def error_body(self, error: ApiError) -> Json:
        return {"type": "error", "error": {"type": _ERROR_TYPES.get(error.status, error.kind), "message": str(error)}}

    def error_of(self, error: ModelError, allowances: list[Allowance], max_tokens: int) -> ApiError:
        return InvalidRequest(str(error)) if isinstance(error, BudgetExceeded) else super().error_of(error, allowances, max_tokens)

    def overflow_text(self, window: Allowance, max_tokens: int) -> str:
        if (prompt := window.requested - max_tokens) > window.limit:
            return f"prompt is too long: {prompt} tokens > {window.limit} maximum"
        return f"input length and `max_tokens` exceed context limit: {prompt} + {max_tokens} > {window.limit}"

    def limit_headers(self, allowances: list[Allowance]) -> dict[str, str]:
        headers: dict[str, str] = {}
        for kind in ("requests", "tokens", "input_tokens", "output_tokens"):
            if found := tightest(allowances, kind):
                name = f"anthropic-ratelimit-{kind.replace('_', '-')}"
                reset = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(math.ceil(time.time() + found.reset)))
                headers |= {f"{name}-limit": str(found.limit), f"{name}-remaining": str(found.remaining), f"{name}-reset": reset}
        return headers


def _stop_reason(completion: Completion) -> str:
    if completion.truncated:
        return "max_tokens"
    if completion.stop_sequence is not None:
        return "stop_sequence"
    return "tool_use" if completion.message.get("tool_calls") else "end_turn"


def _listed_blocks(content: object) -> list[Json]:
    return [each for each in content if isinstance(each, dict)] if isinstance(content, list) else []


def _count_markers(body: Json) -> int:
    """A marker on the request itself stands for one on the last block, so it counts unless that block has its own."""
    blocks = [*objects(body, "tools"), *_listed_blocks(body.get("system"))]
    for message in body["messages"]:
        for block in _listed_blocks(message["content"]):
            blocks += [block, *_listed_blocks(block.get("content"))]
    explicit = sum(bool(each.get(MARKER)) for each in blocks)

    last_blocks = _listed_blocks(body["messages"][-1]["content"])
    is_last_marked = bool(last_blocks and last_blocks[-1].get(MARKER))
    return explicit + 1 if body.get(MARKER) and not is_last_marked else explicit


def _marker(block: Json) -> Json:
    return {MARKER: block[MARKER]} if block.get(MARKER) else {}


def _messages(message: Json) -> list[Json]:
    """Each result of a tool becomes a message."""
    role = require(message, "role", message.get("role") in ("user", "assistant"), "`user` or `assistant`")
    if isinstance(field(message, "content", str, list), str):
        return [message]

    messages: list[Json] = []
    for block in objects(message, "content"):
        if block.get("type") == "tool_result":
            messages.append({"role": "tool", "tool_call_id": field(block, "tool_use_id", str), "content": block.get("content"),
                             **_marker(block)})
            continue

        if not messages or messages[-1]["role"] != role:
            messages.append({"role": role, "content": []})
        if block.get("type") == "tool_use":
            call = tool_call(field(block, "id", str), field(block, "name", str), compact(field(block, "input", dict)))
            messages[-1].setdefault("tool_calls", []).append(call | _marker(block))
        elif block.get("type") == "document" and field(block, "source", dict).get("type") == "text":
            messages[-1]["content"].append({**block, "type": "text", "text": block["source"].get("data"), "source": None})
        else:
            messages[-1]["content"].append(block)
    return messages


def _tool(tool: Json) -> Json:
    if "input_schema" not in tool:  # the service would run it
        return tool
    described = {name: tool[name] for name in ("name", "description") if name in tool}
    return {"type": "function", "function": {**described, "parameters": tool["input_schema"]}, **_marker(tool)}


def _choice(choice: Json) -> object:
    if choice.get("type") == "tool":
        return {"type": "function", "function": {"name": choice.get("name")}}
    return "required" if choice.get("type") == "any" else choice.get("type")


def _block(part: Part) -> Json:
    if not part.call:
        return {"type": "text", "text": part.text}
    try:
        arguments = json.loads(part.text)
    except ValueError:  # they are incomplete
        arguments = {}
    return {"type": "tool_use", "id": part.call["id"], "name": part.call["function"]["name"], "input": arguments}
