"""Reads the JSON of requests to a gateway. Every API's request becomes one in the format of chat completions."""

import json
from typing import Any

from ..models import TOKENS_MAX

Json = dict[str, Any]
_TYPE_NAMES = {str: "a text", list: "a list", dict: "an object", bool: "true or false"}


class ApiError(Exception):
    """A failed request, described in the terms of OpenAI's API."""

    def __init__(self, status: int, kind: str, code: str | None, text: str, parameter: str | None = None) -> None:
        super().__init__(text)
        self.status, self.kind, self.code, self.parameter = status, kind, code, parameter


class InvalidRequest(ApiError):
    """The client's mistake. The summary has no details that differ between requests."""

    def __init__(self, text: str, parameter: str | None = None, status: int = 400, code: str | None = None,
                 summary: str | None = None) -> None:
        super().__init__(status, "invalid_request_error", code, text, parameter)
        self.summary = summary or (f"`{parameter}` is invalid" if parameter and status == 400 else text)


def parse_body(body: bytes) -> Json:
    summary = "the body is no JSON object"
    try:
        parsed = json.loads(body)
    except (ValueError, RecursionError) as error:
        raise InvalidRequest(f"the body is not valid JSON: {error}", summary=summary) from None
    if not isinstance(parsed, dict):
        raise InvalidRequest(f"expected a JSON object, found {type(parsed).__name__}", summary=summary)
    return parsed


def require(owner: Json, name: str, valid: object, expected: str) -> Any:
    """Returns the field."""
    if not valid:
        raise InvalidRequest(f"`{name}`: expected {expected}, found {json.dumps(owner.get(name))[:80]}", name)
    return owner.get(name)


def field(owner: Json, name: str, *types: type) -> Any:
    return require(owner, name, isinstance(owner.get(name), types), " or ".join(_TYPE_NAMES[each] for each in types))


def optional(owner: Json, name: str, *types: type) -> Any:
    """Returns the field, or the empty value of the first type if it is absent."""
    return types[0]() if owner.get(name) is None else field(owner, name, *types)


def objects(owner: Json, name: str) -> list[Json]:
    listed: list[Json] = optional(owner, name, list)
    require(owner, name, all(isinstance(each, dict) for each in listed), "a list of objects")
    return listed


def texts(owner: Json, name: str) -> list[str]:
    listed: list[str] = optional(owner, name, list)
    require(owner, name, all(isinstance(each, str) for each in listed), "a list of texts")
    return listed


def count(owner: Json, name: str, most: int = TOKENS_MAX) -> int | None:
    value = owner.get(name)
    require(owner, name, value is None or (type(value) is int and 1 <= value <= most), f"an integer from 1 to {most}")
    return value


def compact(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def tool_call(call_id: str, name: str, arguments: str) -> Json:
    return {"id": call_id, "type": "function", "function": {"name": name, "arguments": arguments}}


def functions_of(request: Json) -> list[Json]:
    return [field(tool, "function", dict) for tool in objects(request, "tools") if "function" in tool]


def check_request(request: Json) -> None:
    """Checks the parameters that the gateway reads."""
    messages = objects(request, "messages")
    require(request, "messages", messages and all(isinstance(each.get("role"), str) for each in messages),
            "a list of at least one object with a `role`")
    require(request, "n", request.get("n") in (None, 1), "1, because a simulated call has one answer")

    optional(request, "stream_options", dict)
    optional(optional(request, "response_format", dict), "json_schema", dict)
    for name in ("max_tokens", "max_completion_tokens"):
        count(request, name)

    names = [field(each, "name", str) for each in functions_of(request)]
    if isinstance(choice := optional(request, "tool_choice", dict, str), dict) and "function" in choice:
        require(request, "tool_choice", field(choice, "function", dict).get("name") in names, "one of the `tools`")

    _check_tool_history(messages)


def _check_tool_history(messages: list[Json]) -> None:
    unanswered: list[str] = []
    for message in (*messages, {"role": ""}):
        if message["role"] == "tool":
            if (answered := field(message, "tool_call_id", str)) not in unanswered:
                raise InvalidRequest(f"the tool result `{answered[:80]}` must be a response to a preceding message with "
                                     "'tool_calls'", "messages", summary="a tool's result answers no tool call")
            unanswered.remove(answered)
        elif unanswered:
            raise InvalidRequest("a message with 'tool_calls' must be followed by tool messages for each of them, but "
                                 f"`{unanswered[0][:80]}` has no result", "messages", summary="a tool call has no result")
        for call in objects(message, "tool_calls"):
            optional(call, "function", dict)
            unanswered.append(field(call, "id", str))
