"""Finds what a request asks for that would change a real bill, and that the gateway does not simulate."""

from typing import Any, Iterator

from ._api_prompt import MARKER, OPAQUE_FIELDS, OPAQUE_PARTS
from ._api_request import Json

# The gateway reads these parameters, or they change no bill. Any other one may, so it is reported.
_KNOWN_PARAMETERS = frozenset((
    "model", "messages", "input", "instructions", "system", "tools", "tool_choice", "response_format", "text", "output_config",
    "output_format", "max_tokens", "max_completion_tokens", "max_output_tokens", "n", "stream", "stream_options", "store",
    "previous_response_id", MARKER, "temperature", "top_p", "top_k", "seed", "stop", "stop_sequences", "presence_penalty",
    "frequency_penalty", "logit_bias", "logprobs", "top_logprobs", "parallel_tool_calls", "include", "user", "metadata",
    "safety_identifier", "prompt_cache_key"))
_DEFAULTS = ("auto", "default", "standard_only", "disabled", "none", {"type": "disabled"}, ["text"])


def unsimulated(body: Json, counts_prompt: bool) -> Iterator[str]:
    """Takes the request in the format of its own API. Without `counts_prompt`, the scenario gives the input tokens."""
    for name, value in body.items():
        if name not in _KNOWN_PARAMETERS and value and value not in _DEFAULTS:
            yield f"the parameter `{_shown(name)}`"
    for owner, name in (("output_config", "effort"), ("text", "verbosity")):
        if isinstance(body.get(owner), dict) and body[owner].get(name):
            yield f"the parameter `{owner}.{name}`"

    for tool in body.get("tools") or ():
        if tool.get("type", "function") != "function" and "input_schema" not in tool:
            yield f"calls of tools of the type `{_shown(tool['type'])}`"

    if counts_prompt:
        markers = [{MARKER: each.get(MARKER)} for each in (body, *(body.get("tools") or ()))]
        yield from _in_prompt([markers, *map(body.get, ("system", "messages", "input"))])


def _in_prompt(value: Any) -> Iterator[str]:
    if isinstance(value, dict):
        if value.get("type") in OPAQUE_PARTS:
            yield f"the tokens of `{value['type']}` in a prompt"
            return
        yield from (f"the tokens of `{name}` in a prompt" for name in OPAQUE_FIELDS if value.get(name))
        if isinstance(marker := value.get(MARKER), dict) and marker.get("ttl") not in (None, "5m"):
            yield f"`ttl: {_shown(marker['ttl'])}` of `{MARKER}`"
        value = list(value.values())

    if isinstance(value, list):
        for each in value:
            yield from _in_prompt(each)


def _shown(name: object) -> str:
    return ascii(str(name))[1:-1][:80]
