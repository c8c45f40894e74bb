"""OpenAI's chat-completions API in front of a simulated provider, for client code that uses aiohttp, httpx or `openai`.

Importing this module registers the protocol `chat_gateway`. No request reaches a real service.
"""

import asyncio
import contextlib
import hashlib
import json
import math
import re
import time
from typing import Any, ClassVar, NamedTuple

from . import _warnings
from ._agent import Agent, _AsyncEntry, protocol
from ._chat_format import (Completion, InvalidRequest, Json, assistant_message, characters_of, failure_response, json_response,
                           max_tokens_of, parse_request, text_of, tool_characters)
from ._component import Entry
from ._http_server import HttpConnection, Request, Response
from ._native import native
from ._options import option
from ._traits import Traits
from .models import TOKENS_MAX, ModelAgent, ModelError, Reply

__all__ = ["ChatGateway", "TaskAnswer", "answer_of", "base_url"]


def base_url(agent: Agent, task: int | None = None, *, group: str = "gateway", port: int = 80) -> str:
    """The base URL for this agent's client. Calls through it add to the cost of `task`, which the agent has begun.

    The agents of a group take the gateways of `group` in turn.
    """
    gateways = agent.group(group)
    address = agent.address_of(gateways[(agent.id - agent.peers[0]) % len(gateways)])
    return f"http://{address}:{port}" + ("/v1" if task is None else f"/agents/{agent.id}/tasks/{task}/v1")


def _split_path(path: str) -> tuple[tuple[int, int] | None, str]:
    """The owner and the key of the task that base_url() has put into a path, and the rest."""
    if parts := re.fullmatch(r"/agents/(\d{1,9})/tasks/(\d{1,16})(/.*)", path):
        with contextlib.suppress(ValueError):
            native.name(int(parts[1]))  # raises an error if there is no such agent
            return (int(parts[1]), int(parts[2])), parts[3]
    return None, path


class TaskAnswer(NamedTuple):
    task: int
    answer: int


def answer_of(completion_id: str) -> TaskAnswer:
    """The simulated model's answer in a completion, for ModelAgent.accept()."""
    parts = re.fullmatch(r"chatcmpl-(\d+)-(\d+)-\d+", completion_id)
    if not parts:
        raise ValueError(f"expected the `id` of a gateway's completion, found {completion_id!r}")
    return TaskAnswer(int(parts[1]), int(parts[2]))


class _Setup(NamedTuple):
    """What the scenario says, as the simulator lists it."""
    models: tuple[str, ...]  # of the first provider
    has_model: bool  # the option `caller` names one
    has_input_tokens: bool  # in the option `calls`
    has_output_tokens: bool
    has_replies: bool


@protocol("chat_gateway", family="models", traits=Traits(reads=["wall_clock"], idle_when_silent=True))
class ChatGateway(ModelAgent):
    """Answers OpenAI's chat-completions API over HTTP, with calls to a simulated provider.

    A refusal becomes the status 429 with `Retry-After`, and a provider's error the status 500. The gateway does not retry unless
    `caller.retries` is given, so the client's own retries apply. Token counts that `calls` does not give are estimated from the
    length of the texts.
    """
    port: int = option(80, "the port on which it listens", least=1, most=65535)
    script: list[str] = option([], "the replies, by the number of assistant messages in the request; the last one repeats")
    characters_per_token: float = option(4.0, "converts the length of a text to tokens", least=0.01)

    _conclave_relays_calls: ClassVar[bool] = True

    def respond(self, request: Json) -> str | Json | None:
        """The scripted reply to a request: a text, or the fields of a message such as `tool_calls`.

        With None, the reply is the recorded one if the provider has `replies`, and else the number of the model's answer.
        """
        turn = sum(message["role"] == "assistant" for message in request["messages"])
        return self.script[min(turn, len(self.script) - 1)] if self.script else None

    def replay_key(self, request: Json) -> str:
        """The key of the request's recorded reply. By default it is the text of the last message."""
        return text_of(request["messages"][-1])

    @classmethod
    def _entry(cls) -> Entry:
        return _GatewayEntry(cls)

    async def _conclave_listen(self) -> None:
        self._conclave_setup = _Setup(*native.model_setup())
        await asyncio.get_running_loop().create_server(lambda: HttpConnection(self._conclave_serve, self.spawn), None, self.port)

    async def _conclave_serve(self, request: Request) -> Response:
        try:
            part_of, path = _split_path(request.path)
            if (request.method, path) == ("GET", "/v1/models"):
                listed = [{"id": name, "object": "model", "created": 0, "owned_by": "conclave"}
                          for name in self._conclave_setup.models]
                return json_response(200, {"object": "list", "data": listed})
            if (request.method, path) != ("POST", "/v1/chat/completions"):
                raise InvalidRequest(f"unknown request `{request.method} {path[:80]}`: expected `POST /v1/chat/completions` or "
                                     "`GET /v1/models`", status=404, code="unknown_url")
            if (encoding := request.headers.get("content-encoding", "identity")).lower() != "identity":
                raise InvalidRequest(f"expected a body without compression, found `Content-Encoding: {encoding[:80]}`",
                                     status=415)
            return await self._conclave_complete(parse_request(request.body), part_of)
        except InvalidRequest as error:
            # The client's retries or fallbacks could hide that the scenario does not fit its code.
            _warnings.remark("invalid_api_request", f"a gateway has rejected a request: {error.summary}")
            return error.response
        except ModelError as error:
            return failure_response(error)

    async def _conclave_complete(self, request: Json, part_of: tuple[int, int] | None) -> Response:
        scripted = self.respond(request)
        message = None if scripted is None else assistant_message(scripted)
        reply, number = await self._conclave_call_for(request, message, part_of)
        message = message or assistant_message(reply.text if self._conclave_setup.has_replies else str(reply.answer))
        if reply.truncated and isinstance(message["content"], str):
            message["content"] = message["content"][:math.ceil(reply.tokens.output * self.characters_per_token)]
        completion = Completion(f"chatcmpl-{reply.task}-{reply.answer}-{number}", int(time.time()), reply.model, message,
                                reply.tokens, reply.truncated)
        if not request.get("stream"):
            return completion.response()
        _warnings.remark("stream_at_once", "a gateway sends all chunks of a streamed reply when the call ends, so the time to "
                         "the first chunk is that of the whole reply")
        return completion.streamed_response(bool((request.get("stream_options") or {}).get("include_usage")))

    async def _conclave_call_for(self, request: Json, scripted: Json | None, part_of: tuple[int, int] | None) -> tuple[Reply, int]:
        """The reply, and the number of the call."""
        setup = self._conclave_setup
        arguments: dict[str, Any] = {"model": self._conclave_model_for(request), "max_tokens": max_tokens_of(request)}
        prefixes = [] if setup.has_input_tokens else self._conclave_prefixes(request)
        if prefixes:
            arguments["input_tokens"] = prefixes[-1][1]
        if scripted is not None and not setup.has_output_tokens:
            arguments["output_tokens"] = self._conclave_tokens(characters_of(scripted))
        if scripted is None and setup.has_replies:
            arguments["key"] = self.replay_key(request)
            if not arguments["key"]:
                raise InvalidRequest("the key of the recorded reply is empty", "messages", code="reply_not_recorded")
        task = self._conclave_new_task() if part_of is None else part_of[1]
        call = self._conclave_request(task, None, 0, arguments)._replace(part_of=part_of, prefixes=prefixes)
        number = self._conclave_calls.count + 1
        return (await self._conclave_converse(call)).reply(task), number

    def _conclave_model_for(self, request: Json) -> str | None:
        if self._conclave_setup.has_model:
            return None
        if request["model"] not in self._conclave_setup.models:
            raise InvalidRequest(f"the provider has no model `{request['model'][:80]}`: expected one of "
                                 f"{', '.join(self._conclave_setup.models)}, or the option `caller.model` of the gateway",
                                 "model", 404, "model_not_found")
        return str(request["model"])

    def _conclave_prefixes(self, request: Json) -> list[tuple[int, int]]:
        """For each message, a hash and the tokens of the prompt up to its end."""
        hashed = hashlib.blake2b(json.dumps(request.get("tools"), sort_keys=True).encode(), digest_size=6)
        characters, prefixes = tool_characters(request), []
        for message in request["messages"]:
            hashed.update(json.dumps(message, sort_keys=True).encode())
            characters += characters_of(message)
            prefixes.append((int.from_bytes(hashed.digest(), "little") + 1, self._conclave_tokens(characters)))
        return prefixes

    def _conclave_tokens(self, characters: int) -> int:
        tokens = math.ceil(characters / self.characters_per_token)
        if tokens > TOKENS_MAX:
            raise InvalidRequest(f"a text exceeds {TOKENS_MAX} tokens", "messages", code="context_length_exceeded")
        return tokens


class _GatewayEntry(_AsyncEntry):
    """It listens whichever handlers a subclass overrides."""

    def _start(self, agent: Any) -> Any:
        agent.spawn(agent._conclave_listen())
        return super()._start(agent)
