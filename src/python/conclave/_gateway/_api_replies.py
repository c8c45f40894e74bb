"""The assistant's message in a reply: a scripted one, or one that fits the tools and the format of the request."""

import collections
import itertools
import json
from typing import Any

from .._interpreter._warnings import remark
from ._api_prompt import text_of
from ._api_request import Json, compact, functions_of, tool_call
from ._schema_examples import example_of

REMEMBERED_MAX = 100_000  # the calls that one gateway remembers
REPETITIONS_MAX = 5  # more repetitions of a generated call in a growing prompt get a note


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


class ToolLoops:
    """Chooses the generated calls of one gateway. It remembers them, because a history can return them as plain text.

    Some frameworks return a tool call as the text of an assistant's message. If calls are required and the history shows none, each
    assistant's message is therefore taken for one.
    """

    def __init__(self) -> None:
        self._called: collections.OrderedDict[object, str] = collections.OrderedDict()  # by the place in the history
        self._latest: collections.OrderedDict[object, tuple[str, int, int]] = collections.OrderedDict()  # name, length, count

    def next_function(self, request: Json, caller: object) -> Json | None:
        """`caller` tells concurrent loops apart."""
        messages = request["messages"]
        if (function := _function_to_call(request, self._called_in_loop(messages, caller))) is None:
            self._called.pop(_place(messages, len(messages), caller), None)
            self._latest.pop(caller, None)
            return None

        name, length = function["name"], len(compact(messages))
        earlier, earlier_length, count = self._latest.get(caller, ("", 0, 0))
        count = count + 1 if earlier == name and earlier_length < length else 1
        if count > REPETITIONS_MAX:
            remark("repeated_tool_call", f"a gateway has generated more than {REPETITIONS_MAX} calls of `{name[:80]}` in a row for "
                   "a growing prompt, so a tool loop may not end as it would with a model: give the gateway a `script`")

        _remember(self._latest, caller, (name, length, count))
        _remember(self._called, _place(messages, len(messages), caller), name)
        return function

    def _called_in_loop(self, messages: list[Json], caller: object) -> list[object]:
        """The current loop began after the last reply without a call."""
        def names(at: int) -> list[object]:
            listed = [(call.get("function") or {}).get("name") for call in messages[at].get("tool_calls") or ()]
            if listed:  # this client returns calls as such, so a text in this place will be an answer
                self._called.pop(_place(messages, at, caller), None)
            return listed or list(filter(None, [self._called.get(_place(messages, at, caller))]))

        replies = (names(at) for at in reversed(range(len(messages))) if messages[at]["role"] == "assistant")
        return [name for called in itertools.takewhile(bool, replies) for name in called]


def _place(messages: list[Json], position: int, caller: object) -> object:
    return caller, position, hash(text_of(messages[position - 1]))


def _remember(table: collections.OrderedDict[object, Any], key: object, value: object) -> None:
    table[key] = value
    table.move_to_end(key)
    if len(table) > REMEMBERED_MAX:
        table.popitem(last=False)


def fitting_message(request: Json, function: Json | None, call_id: str) -> Json | None:
    """None if any text will do."""
    if function:
        arguments = compact(example_of(function.get("parameters") or {"type": "object"}, "tools"))
        return {"role": "assistant", "content": None, "tool_calls": [tool_call(call_id, function["name"], arguments)]}

    wanted = request.get("response_format") or {}
    if wanted.get("type") not in ("json_schema", "json_object"):
        return None
    schema = (wanted.get("json_schema") or {}).get("schema") or {"type": "object"}
    return {"role": "assistant", "content": compact(example_of(schema, "response_format"))}


def _function_to_call(request: Json, called: list[object]) -> Json | None:
    """Frameworks that require a call list the tool that ends their loop last."""
    functions, choice = functions_of(request), request.get("tool_choice")
    if not functions or choice == "none":
        return None
    if isinstance(choice, dict) and "function" in choice:
        return next(each for each in functions if each["name"] == choice["function"]["name"])
    if choice == "required":
        replies = [message for message in request["messages"] if message["role"] == "assistant"]
        if not called and not any(each.get("tool_calls") for each in replies):  # then each reply stands for a call
            called = [each["name"] for each in functions[:len(replies)]]
        return next((each for each in functions if each["name"] not in called), functions[-1])
    return None if any(each["name"] in called for each in functions) else functions[0]


def cut_at_stop(message: Json, stop: str | list[str] | None) -> tuple[Json, str | None]:
    """Ends the text before the stop sequence that a model would complete first. Also returns that sequence, if one occurs."""
    text = message["content"]
    sequences = [stop] if isinstance(stop, str) else stop or []
    occurring = [each for each in sequences if each and isinstance(text, str) and each in text]
    if not occurring:
        return message, None

    first = min(occurring, key=lambda each: (text.index(each) + len(each), text.index(each)))
    stopped = {**message, "content": text[:text.index(first)]}
    stopped.pop("tool_calls", None)  # they would have followed the text
    return stopped, first


def cut_off(message: Json, characters: int) -> Json:
    """Truncates a message that `max_tokens` has ended. The arguments of its last call are incomplete."""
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
