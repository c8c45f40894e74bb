"""The assistant's message in a reply: a scripted one, or one that fits the tools and the format of the request."""

import itertools
import json

from ._api_request import Json, compact, functions_of, tool_call
from ._schema_examples import example_of


def assistant_message(reply: str | Json, call_id: str) -> Json:
    """A text is the content, unless it is the JSON of a message with the role `assistant`."""
    if isinstance(reply, dict):
        message: Json = {"role": "assistant", "content": None, **reply}
        if calls := reply.get("tool_calls"):
            message["tool_calls"] = [_whole_call(call, f"{call_id}_{at}") for at, call in enumerate(calls)]
        return message
    if not isinstance(reply, str):
        raise TypeError(f"a scripted reply is {type(reply).__name__}: expected a text, a dict such as {{'tool_calls': [...]}}, "
                        "or None")
    try:
        parsed = json.loads(reply) if reply.lstrip().startswith("{") else {}
    except ValueError:
        parsed = {}
    return assistant_message(parsed if parsed.get("role") == "assistant" else {"content": reply}, call_id)


def _whole_call(call: Json, call_id: str) -> Json:
    """A script can leave out the id and the type, and give the arguments as an object."""
    if "function" not in call:
        return call
    arguments = call["function"].get("arguments", {})
    function = {**call["function"], "arguments": arguments if isinstance(arguments, str) else compact(arguments)}
    return {**call, "id": call.get("id", call_id), "type": call.get("type", "function"), "function": function}


def fitting_message(request: Json, call_id: str) -> Json | None:
    """None if any text will do."""
    if function := _function_to_call(request):
        arguments = compact(example_of(function.get("parameters") or {"type": "object"}, "tools"))
        return {"role": "assistant", "content": None, "tool_calls": [tool_call(call_id, function["name"], arguments)]}
    wanted = request.get("response_format") or {}
    if wanted.get("type") not in ("json_schema", "json_object"):
        return None
    schema = (wanted.get("json_schema") or {}).get("schema") or {"type": "object"}
    return {"role": "assistant", "content": compact(example_of(schema, "response_format"))}


def _function_to_call(request: Json) -> Json | None:
    """Frameworks that require a call list the tool that ends their loop last."""
    functions, choice = functions_of(request), request.get("tool_choice")
    if not functions or choice == "none":
        return None
    if isinstance(choice, dict) and "function" in choice:
        return next(each for each in functions if each["name"] == choice["function"]["name"])
    # The current loop began after the last reply without a call.
    replies = (message.get("tool_calls") or [] for message in reversed(request["messages"]) if message["role"] == "assistant")
    called = [(call.get("function") or {}).get("name") for calls in itertools.takewhile(bool, replies) for call in calls]
    if choice == "required":
        return next((each for each in functions if each["name"] not in called), functions[-1])
    return None if any(each["name"] in called for each in functions) else functions[0]


def cut_off(message: Json, characters: int) -> Json:
    """What is left of a message that `max_tokens` has ended. The arguments of its last call are incomplete."""
    cut = dict(message)
    if isinstance(message["content"], str):
        cut["content"] = message["content"][:characters]
        characters -= len(cut["content"])
    calls = cut.pop("tool_calls", None) or []
    for call in calls:
        if characters > 0 and "function" in call:
            arguments = call["function"]["arguments"][:-1 if call is calls[-1] else None][:characters]
            cut.setdefault("tool_calls", []).append({**call, "function": {**call["function"], "arguments": arguments}})
            characters -= len(compact(call))
    return cut
