"""The HTTP APIs of OpenAI and Anthropic in front of a simulated provider, for existing clients and frameworks.

Importing this module registers the protocol `chat_gateway`. No request reaches a real service.

A gateway serves `/v1/chat/completions`, `/responses`, `/embeddings`, `/models`, `/messages` and `/messages/count_tokens`, also
below Azure's `/openai/deployments/MODEL`. The request's `model` must be one of the provider's, unless `caller.model` replaces it.
`n` must be 1. API keys and sampling parameters are ignored.

Cost and latency depend on token counts, but the gateway has no tokenizer. The counts come from the recorded reply, or else from
`calls`, or else from the length of the text and `characters_per_token`. Identifiers, images, audio, files and encrypted content
take no tokens.

If the model has a `cache`, the gateway finds the prefixes of each prompt that the provider can reuse. It does so only if it counts
the prompt itself, and not if `calls` gives the input tokens. In Anthropic's API, each of at most four `cache_control` markers ends
a prefix, also on a single tool. Another `tool_choice` invalidates the cached messages there, but not the tools and the system
prompt.

A scripted or recorded text ends before the first sequence of `stop` or `stop_sequences`. That lowers the bill only if the gateway
counts a script's text.

A failure becomes one of these HTTP statuses, with OpenAI's `code`:
- 429 with `rate_limit_exceeded`, for a rate or concurrency limit, even if the call can never fit.
- 429 with `insufficient_quota`, or Anthropic's 400, for a budget or the provider's `spending_limit`.
- 500 for a provider's error or restart, and 504 if no reply or chunk has come within `caller.timeout`.
- 400 with `context_length_exceeded` for the context window, and with `reply_not_recorded` for an unknown key.
- 400 for an invalid request, such as a tool call without its result, 415 for a compressed one, and 404 with `model_not_found` or
  `unknown_url`. The run then gets a note.

These further rules apply:
- Responses have the service's rate-limit headers, and `retry_after: true` adds `Retry-After` and `retry-after-ms`.
- A stream's chunks are `chunk_interval` apart, or one token if that takes longer. The first chunk has already sent the status, so a
  later failure is an error event, and is not retried.
- A client that closes its connection abandons the call.
- A provider that is down sends no reply, so it looks like one that hangs.
- The gateway treats a client's retry as a new request. The results therefore count it as a further conversation, and not among the
  `retries`.
- The behaviour `wrong_answer` on a client replaces the answer in the completion's `id` and in a generated text.
- Clients name the versions of their packages in their headers, so fingerprints depend on those versions.
"""

# The gateway is an agent that serves HTTP on simulated streams, so each call takes a further hop. A transport for each library
# would bypass its connection pool and its timeouts, and no link fault would reach it. HTTP inside the provider would need streams
# and JSON in C++, and a second path through its admission rules.

import asyncio
import contextlib
import math
import re
import time
from typing import Any, ClassVar, NamedTuple

from ._components._agent import Agent, _AsyncEntry, protocol
from ._components._component import Entry
from ._declarations._options import option
from ._declarations._records import BuiltIn
from ._declarations._traits import Traits
from ._declarations._types import Duration
from ._gateway._api_chat import ChatCompletions
from ._gateway._api_dialect import Allowance, Completion, Dialect, EventStream, json_response, retry_headers
from ._gateway._api_embeddings import Embeddings
from ._gateway._api_messages import Messages
from ._gateway._api_prompt import CACHE_STEP_TOKENS, BilledReplies, all_prefixes, blocks_of, characters_of, marked_prefixes, text_of
from ._gateway._api_replies import ToolLoops, assistant_message, cut_at_stop, cut_off, fitting_message
from ._gateway._api_request import InvalidRequest, Json, check_request, field, parse_body
from ._gateway._api_responses import Responses
from ._gateway._api_unsimulated import unsimulated
from ._gateway._http_server import Exchange, HttpConnection
from ._interpreter import _warnings
from ._native import native
from ._net import _origins
from ._net._http_filter import ANSWER_HEADER
from .models import TOKENS_MAX, ModelAgent, Tokens, _Ended, _failure, _Request

__all__ = ["ChatGateway", "TaskAnswer", "answer_of", "base_url"]
ANSWER_CHARACTERS = 16  # the length that is assumed for the number of a model's answer
# Anthropic's clients add a `/v1` of their own. Azure's clients name the model in the path.
_PATH = re.compile(r"(?:/v1)*(?:/openai(?:/v1|/deployments/(?P<model>[^/]+))?)?(?P<endpoint>.*)", re.DOTALL)


def base_url(agent: Agent, task: int | None = None, *, group: str = "gateway", port: int = 80) -> str:
    """The base URL for this agent's client. A call adds to the cost of `task`, or by default of the running task.

    The agents of a group take the gateways of `group` in turn.

    If one worker takes the jobs of several tasks from a queue, name each job's task here.
    """
    gateways = agent.group(group)
    address = agent.address_of(gateways[(agent.id - agent.peers[0]) % len(gateways)])
    return f"http://{address}:{port}" + ("/v1" if task is None else f"/agents/{agent.id}/tasks/{task}/v1")


def _split_path(path: str) -> tuple[tuple[int, int] | None, str]:
    """The agent and the key of the task that base_url() has put into a path, and the rest."""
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
    parts = re.fullmatch(r"(?:chatcmpl-|resp_|msg_)(\d+)-(\d+)-\d+", completion_id)
    if not parts:
        raise ValueError(f"expected the `id` of a gateway's completion, found {completion_id!r}")
    return TaskAnswer(int(parts[1]), int(parts[2]))


class _PlaceholderCounted(BuiltIn, kind="placeholder_counted"):
    """A generated reply is much shorter than a real one, so the run's costs and latencies are unknown."""


class _Setup(NamedTuple):
    """The scenario's settings for the gateway, in the order in which the simulator lists them."""
    models: tuple[str, ...]  # the models of the first provider
    recorded_models: tuple[str, ...]  # the models whose recordings have token counts
    model: str | None  # the model that the option `caller` names
    has_input_tokens: bool  # whether the option `calls` gives them
    has_output_tokens: bool
    has_replies: bool


@protocol("chat_gateway", family="models", traits=Traits(reads=["wall_clock"], idle_when_silent=True))
class ChatGateway(ModelAgent):
    """Answers the HTTP APIs of OpenAI and Anthropic with calls to a simulated provider.

    A refusal becomes the status 429 with `Retry-After`, and a provider's error the status 500. The gateway does not retry unless
    `caller.retries` is given, so the client's own retries apply. Token counts that `calls` does not give are estimated from the
    length of the texts.
    """
    port: int = option(80, "the port on which it listens", least=1, most=65535)
    script: list[str] = option([], "the replies, by the number of assistant messages in the request; the last one repeats")
    characters_per_token: float = option(4.0, "converts the length of a text to tokens", least=0.01)
    chunk_interval: Duration = option("100ms", "longest time between the chunks of a stream, unless one token takes longer")

    _conclave_relays_calls: ClassVar[bool] = True

    def respond(self, request: Json) -> str | Json | None:
        """The scripted reply to a request: a text, or the fields of a message such as `tool_calls`.

        Both have the format of chat completions, whichever API the client uses. The reply is the first of these that exists:
        - The result of a subclass's respond().
        - The entry of the option `script`, by the number of assistant messages in the request. The last one repeats.
        - The provider's recorded reply for replay_key().
        - A call of the tool that `tool_choice` names, or else one call of the first tool, after which the loop ends. If calls are
          required, it calls each tool once, and then repeats the last.
        - A small value that fits the requested JSON schema.
        - The number of the model's answer.

        A text that is the JSON of an `assistant` message becomes that message, so scripts and recordings can call tools. The latest
        100,000 replies keep their billed length when they return as assistant messages, but not when they are pasted into another
        text.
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
        self._conclave_responses: dict[str, list[Json]] = {}
        self._conclave_billed = BilledReplies()
        self._conclave_tool_loops = ToolLoops()

        _origins.gateways.add(self.id)
        self._conclave_own_loop().network.on_refusal = lambda port: _warnings.remark(
            "invalid_api_request", f"a gateway has refused a connection to port {port}: it serves `http://` on port {self.port}")
        await asyncio.get_running_loop().create_server(
            lambda: HttpConnection(lambda exchange: _Relay(self, exchange).serve(), self.spawn), None, self.port)


class _Relay:
    """Turns one HTTP request into one call, and its result into the response."""

    def __init__(self, gateway: ChatGateway, exchange: Exchange) -> None:
        self._gateway, self._exchange, self._setup = gateway, exchange, gateway._conclave_setup
        self._dialect = Dialect()
        connection = exchange.transport.connection
        self._client: int = connection.peer

        named, self._path = _split_path(exchange.request.path)
        self._bearer = _origins.task_at(self._client, gateway.id, connection.stream ^ 1, exchange.offset)
        self._task = named[1] if named else self._bearer[1] if self._bearer else None  # the task that the call is about
        if named:
            self._bearer = named if named[0] in _origins.begun.get(named[1], ()) else _origins.bearer(named[1], self._bearer)

        self._position: int | None = None  # the reply's position in its history
        self._message: Json | None = None  # the reply's message, if it is known before the call
        self._stop: str | list[str] | None = None  # the request's stop sequences
        self._stopped_by: str | None = None  # the sequence that has ended `_message`
        self._streams = False
        self._stream: EventStream | None = None

    async def serve(self) -> None:
        self._number = self._gateway._conclave_calls.count + 1
        self._tool_call_id = f"call_{self._number:08}"
        try:
            routed = self._route()
        except InvalidRequest as error:
            # The client's retries or fallbacks could hide that the scenario does not fit its code.
            _warnings.remark("invalid_api_request", f"a gateway has rejected a request: {error.summary}")
            self._exchange.respond(json_response(error.status, self._dialect.error_body(error)))
            return

        if isinstance(routed, dict):
            self._exchange.respond(json_response(200, routed))
            return

        self._call = routed
        if self._streams:
            self._gateway._conclave_calls.streams[self._number] = self._send_chunk
        self._answer(await self._gateway._conclave_exchange(routed))

    # From the request to the call.

    def _route(self) -> _Request | Json:
        """The call, or the response if it needs none."""
        request = self._exchange.request
        path: Any = _PATH.fullmatch(self._path)
        if (request.method, path["endpoint"]) == ("GET", "/models"):
            return {"object": "list", "data": [{"id": name, "object": "model", "created": 0, "owned_by": "conclave"}
                                               for name in self._setup.models]}

        dialects = {"/chat/completions": ChatCompletions(), "/responses": Responses(self._gateway._conclave_responses),
                    "/embeddings": Embeddings(), "/messages": Messages(), "/messages/count_tokens": Messages()}
        if request.method != "POST" or path["endpoint"] not in dialects:
            raise InvalidRequest(f"unknown request `{request.method} {self._path[:80]}`: expected `GET /v1/models`, or `POST` to "
                                 f"one of {', '.join('/v1' + each for each in dialects)}", status=404, code="unknown_url")
        self._dialect = dialects[path["endpoint"]]

        if (encoding := request.headers.get("content-encoding", "identity")).lower() != "identity":
            raise InvalidRequest(f"expected a body without compression, found `Content-Encoding: {encoding[:80]}`", status=415)
        body = parse_body(request.body)
        body["model"] = path["model"] or field(body, "model", str)
        if isinstance(self._dialect, Embeddings):
            return self._embedding_call(body["model"], self._dialect.read(body))

        only_counts = path["endpoint"] == "/messages/count_tokens"
        translated = self._dialect.translate({**body, "max_tokens": 1} if only_counts else body)
        check_request(translated)
        for what in unsimulated(body, only_counts or not self._setup.has_input_tokens):
            _warnings.remark("unsimulated_api_feature", f"a gateway does not simulate {what}, so a real bill would differ")
        if only_counts:
            blocks = blocks_of(translated, self._gateway._conclave_billed, self._task)
            return {"input_tokens": self._tokens(sum(len(block.text) for block in blocks))}
        return self._completion_call(translated)

    def _embedding_call(self, model: str, inputs: list[str | list[int]]) -> _Request:
        tokens = sum(self._tokens(len(each)) if isinstance(each, str) else len(each) for each in inputs)
        call = self._new_call(model=model if model in self._setup.models else self._model_for(model), output_tokens=0,
                              cached_tokens=0, turns=1, purpose="embedding")
        return call._replace(input_tokens=tokens, relay=(None, 0))

    def _completion_call(self, request: Json) -> _Request:
        gateway, key, model = self._gateway, None, self._model_for(request["model"])
        self._stop = request.get("stop")
        if (scripted := gateway.respond(request)) is not None:
            self._message, self._stopped_by = cut_at_stop(assistant_message(scripted, self._tool_call_id), self._stop)
        elif not self._setup.has_replies:
            function = gateway._conclave_tool_loops.next_function(request, (self._client, self._task))
            self._message = fitting_message(request, function, self._tool_call_id)
        elif not (key := gateway.replay_key(request)):
            raise InvalidRequest("the key of the recorded reply is empty", "messages", code="reply_not_recorded")

        settings = self._dialect.message_settings
        blocks = [] if self._setup.has_input_tokens else blocks_of(request, gateway._conclave_billed, self._task, settings)
        input_tokens = None if self._setup.has_input_tokens else self._tokens(sum(len(block.text) for block in blocks))
        step = math.ceil(CACHE_STEP_TOKENS * gateway.characters_per_token)
        read, written = marked_prefixes(blocks) if self._dialect.caches_only_marked else ([], list(all_prefixes(blocks, step)))

        self._streams, self._position = bool(request.get("stream")), len(request["messages"])
        call = self._new_call(model=model, key=key, max_tokens=request.get("max_completion_tokens") or request.get("max_tokens"),
                              input_tokens=input_tokens, output_tokens=self._output_tokens(model, scripted is not None))
        return call._replace(prefixes=[(hashed, self._tokens(characters)) for hashed, characters in read + written],
                             relay=(gateway.chunk_interval if self._streams else None, len(read)))

    def _new_call(self, **arguments: Any) -> _Request:
        task = self._gateway._conclave_new_task() if self._task is None else self._task
        return self._gateway._conclave_request(task, None, 0, arguments)._replace(part_of=self._bearer)

    def _model_for(self, name: str) -> str | None:
        if self._setup.model is not None:
            return None
        if name not in self._setup.models:
            raise InvalidRequest(f"the provider has no model `{ascii(name)[1:-1][:80]}`: expected one of "
                                 f"{', '.join(self._setup.models)}, or the option `caller.model` of the gateway",
                                 "model", 404, "model_not_found")
        return name

    def _output_tokens(self, model: str | None, scripted: bool) -> int | None:
        """Returns None if the scenario determines the output tokens."""
        setup = self._setup
        if setup.has_output_tokens or (not scripted and (setup.has_replies or (model or setup.model) in setup.recorded_models)):
            return None
        if not scripted:
            self._gateway.emit(_PlaceholderCounted())
        return self._tokens(characters_of(self._message) if self._message else ANSWER_CHARACTERS)

    def _tokens(self, characters: int) -> int:
        tokens = math.ceil(characters / self._gateway.characters_per_token)
        if tokens > TOKENS_MAX:
            raise InvalidRequest(f"a text exceeds {TOKENS_MAX} tokens", "messages", code="context_length_exceeded")
        return tokens

    # From the result to the response.

    def _answer(self, ended: _Ended) -> None:
        dialect, exchange = self._dialect, self._exchange
        if ended.reason != "replied":
            error = dialect.error_of(_failure(ended, self._call.key), _allowances(ended), self._call.max_tokens or 0)
            if not self._stream:
                exchange.respond(json_response(error.status, dialect.error_body(error), self._headers(ended)))
                return
            exchange.send_piece(dialect.encode_event(dialect.error_event(error)))
        elif self._streams:
            exchange.send_piece(self._open_stream(ended).rest())
        else:
            exchange.respond(json_response(200, dialect.whole(self._completion(ended)), self._headers(ended)))
            return
        exchange.send_piece(b"")

    def _send_chunk(self, expected: _Ended, generated: int) -> None:
        self._exchange.send_piece(self._open_stream(expected).up_to(generated))

    def _open_stream(self, expected: _Ended) -> EventStream:
        if not self._stream:
            self._stream = EventStream(self._dialect, self._completion(expected))
            self._exchange.begin_stream({"Content-Type": "text/event-stream", **self._headers(expected)})
        return self._stream

    def _headers(self, ended: _Ended) -> dict[str, str]:
        return retry_headers(ended.retry_after) | self._dialect.limit_headers(_allowances(ended))

    def _completion(self, ended: _Ended) -> Completion:
        if kind := self._exchange.request.headers.get(ANSWER_HEADER):  # the client has the behaviour `wrong_answer`
            wrong = native.model_wrong_answer(kind, self._client, self._call.task, self._gateway.seed)
            ended = ended._replace(answer=wrong or ended.answer)
        tokens, text = Tokens(*ended.tokens), ended.text if self._setup.has_replies else str(ended.answer)
        message = self._message or assistant_message(text, self._tool_call_id)

        stopped_by = self._stopped_by
        if self._setup.has_replies and not self._message:
            message, stopped_by = cut_at_stop(message, self._stop)
            if stopped_by is not None:
                _warnings.remark("unsimulated_api_feature", "a gateway bills a recorded reply in full although a stop sequence "
                                 "has ended its text, so a real bill would differ")

        characters = math.ceil(tokens.output * self._gateway.characters_per_token)
        if ended.truncated:
            message, stopped_by = cut_off(message, characters), None
        if characters - characters_of(message) >= self._gateway.characters_per_token:
            self._gateway._conclave_billed.add(message, (self._task, self._position), characters)

        return Completion(f"{self._call.task}-{ended.answer}-{self._number}", int(time.time()), ended.model, message, tokens,
                          ended.cache_written, ended.truncated, stopped_by)


def _allowances(ended: _Ended) -> list[Allowance]:
    return [Allowance(*each) for each in ended.allowances]


class _GatewayEntry(_AsyncEntry):
    """Makes the gateway listen, whichever handlers a subclass overrides."""

    def _start(self, agent: Any) -> Any:
        agent.spawn(agent._conclave_listen())
        return super()._start(agent)
