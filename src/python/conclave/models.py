"""Agents that call simulated language models. No call reaches a real service.

A `ModelAgent` has the options `caller` and `calls` of `model_client`, and the same retries, fallbacks, budgets and events.
"""

import functools
import math
import operator
from typing import TYPE_CHECKING, Any, Callable, ClassVar, Iterable, NamedTuple, Protocol, Sequence

from ._components._agent import Agent
from ._declarations._records import BuiltIn
from ._loop import _threads
from ._native import IN_SIMULATOR, native
from ._net import _origins
from ._net._origins import SEVERAL, begun_task

if TYPE_CHECKING:
    import asyncio

TOKENS_MAX = 100_000_000  # in one call
TURNS_MAX = 100_000
BUDGET_MAX = 10_000_000
_PICOS = 10**12  # in one unit of money
_KEY_MAX = 2**64 - 1
_AGENT_MAX = 2**31 - 1
_KEYWORDS = frozenset(("input_tokens", "output_tokens", "cached_tokens", "turns", "growth", "kind", "budget", "context_tokens",
                       "model", "key", "inputs", "sample", "account", "purpose", "max_tokens"))
_UNNAMED = 2**32  # above every rank, so that tasks without a request have keys of their own

if IN_SIMULATOR:
    _origins.follow()


class Tokens(NamedTuple):
    input: int  # includes `cached`
    cached: int
    output: int


class Answered(Protocol):
    """A Reply, or any object with these two fields, such as a message from the agent that has made the call."""

    @property
    def task(self) -> int: ...

    @property
    def answer(self) -> int: ...


class Reply(NamedTuple):
    """The result of call(). Answers are opaque numbers: equal ones agree, but only outcomes know the right one."""
    task: int
    answer: int
    text: str  # of a recorded reply
    model: str
    tokens: Tokens  # of all turns
    context_tokens: int  # the input and the output of the last turn
    cost: float  # includes abandoned attempts
    calls: int  # includes retries
    truncated: bool = False  # `max_tokens` has ended the output, so a result with this answer is undecided


class Review(NamedTuple):
    """The result of review(). It is true if the reviewer has accepted the answer."""
    accepted: bool
    text: str
    model: str
    tokens: Tokens
    cost: float
    calls: int

    def __bool__(self) -> bool:
        return self.accepted


class Account(NamedTuple):
    """One budget for all calls that name it, from any agent and to any provider. `key` is above 0.

    `keeper` is the ModelAgent from which each call first claims its cost. By default it is the run's first one; if all can call
    only one provider agent, that provider keeps the account.
    """
    key: int
    limit: float
    keeper: int | None = None


class ModelError(Exception):
    """A call has failed after all its retries and fallbacks. `reason` is that of the last attempt, as in traces.

    It also has `cost`, `calls` and the provider's `retry_after`. These are the subclasses, with their reasons:

    RateLimited: `requests`, `tokens`, `input_tokens`, `output_tokens` and `concurrency`.
    ProviderError: `error` and `invalid`.
    CallTimeout: `timeout`, which is that of the option `caller`.
    CallTooLarge: `too_large`.
    BudgetExceeded: `budget` and `spending_limit`.
    UnknownReplayKey: `unknown_key`.
    """

    def __init__(self, text: str, reason: str = "", cost: float = 0, calls: int = 0, retry_after: float | None = None) -> None:
        super().__init__(text)
        self.reason, self.cost, self.calls = reason, cost, calls
        self.retry_after = retry_after  # in seconds, if the provider has stated it


class RateLimited(ModelError):
    """The provider has refused the call at a limit on requests, tokens or concurrency."""


class ProviderError(ModelError):
    """The provider has reported an error, or one side has restarted during the call."""


class CallTimeout(ModelError):
    """No reply has come within the caller's `timeout`. asyncio.wait_for() raises its own exception."""


class CallTooLarge(ModelError):
    """The call exceeds the context window, or a whole period's limit on tokens."""


class BudgetExceeded(ModelError):
    """The call would exceed its own budget, the agent's, an account, or the provider's spending limit."""


class UnknownReplayKey(ModelError, LookupError):
    """The provider's `replies` have none with the call's key."""


_FAILURES: dict[str, tuple[type[ModelError], str]] = {
    "requests": (RateLimited, "the provider's limit on requests is reached"),
    "input_tokens": (RateLimited, "the provider's limit on input tokens is reached"),
    "output_tokens": (RateLimited, "the provider's limit on output tokens is reached"),
    "tokens": (RateLimited, "the provider's limit on tokens is reached"),
    "concurrency": (RateLimited, "the provider's limit on concurrent calls is reached"),
    "timeout": (CallTimeout, "the provider has not replied within the caller's `timeout`"),
    "too_large": (CallTooLarge, "the call exceeds the context window or a whole limit on tokens"),
    "budget": (BudgetExceeded, "the call would exceed a budget"),
    "spending_limit": (BudgetExceeded, "the call would exceed the provider's `spending_limit`"),
}


class ResultWanted(BuiltIn, kind="result_wanted"):
    task: int


class ResultAccepted(BuiltIn, kind="result_accepted"):
    task: int
    answer: int
    parts: tuple[Any, ...]
    reviewed: bool


class ResultAbandoned(BuiltIn, kind="result_abandoned"):
    task: int
    reason: str


class TaskCompleted(BuiltIn, kind="task_completed"):
    task: int


class _Request(NamedTuple):
    """A call, with its fields in the order in which the simulator reads them. Money is in units of 10^-12."""
    task: int
    sample: int
    reviewed: int | None
    request: int
    input_tokens: int | None
    output_tokens: int | None
    cached_tokens: int | None
    growth: int | None
    context_tokens: int
    turns: int | None
    kind: str | None
    budget: int | None
    account: int
    account_limit: int
    model: str
    key: str
    inputs: list[tuple[int, int]]
    purpose: str
    max_tokens: int | None
    account_keeper: int | None
    part_of: tuple[int, int] | None = None  # the owner and the key of the task that bears the cost
    context: tuple[Any, ...] | None = None  # the context of the conversation's last reply
    prefixes: Sequence[tuple[int, int]] = ()  # for the provider's cache: keys and token counts
    relay: tuple[float | None, int] | None = None  # the interval of chunks, and how many of the first prefixes are only read


class _Ended(NamedTuple):
    reason: str
    answer: int
    accepted: bool
    text: str
    model: str
    tokens: tuple[int, int, int]
    last_turn: tuple[int, int, int]
    picos: int
    calls: int
    truncated: bool
    retry_after: float | None
    context: tuple[Any, ...]  # where the last input is cached
    cache_written: int
    allowances: Sequence[tuple[str, int, int, int, float]]  # filled in only for a request with `relay`

    def reply(self, task: int) -> Reply:
        last_input, _, last_output = self.last_turn
        return Reply(task, self.answer, self.text, self.model, Tokens(*self.tokens), last_input + last_output,
                     self.picos / _PICOS, self.calls, self.truncated)


class _OpenTask:
    def __init__(self) -> None:
        self.samples = [0, 0]  # the numbers of its calls and its reviews so far
        self.parts: set[int] = set()


class _Calls:
    """The calls and open tasks of one agent."""

    def __init__(self) -> None:
        self.count = 0
        self.picos = 0
        self.waiting: dict[int, tuple["asyncio.Future[_Ended]", "Conversation | None"]] = {}
        self.open: dict[int, _OpenTask] = {}  # the tasks that the agent has begun
        self.wholes: dict[int, int] = {}  # the open task of each part
        self.streams: dict[int, Callable[[_Ended, int], None]] = {}  # each takes the expected end, and the tokens so far

    def add_part(self, whole: int | None, part: int) -> None:
        if whole in self.open and part != whole:
            self.open[whole].parts.add(part)
            self.wholes[part] = whole

    def close(self, task: int) -> None:
        if closed := self.open.pop(task, None):
            for part in closed.parts:
                self.wholes.pop(part, None)

    def end(self, number: int, picos: int) -> "asyncio.Future[_Ended] | None":
        """Counts the cost of a call, and returns its future if that is still known."""
        future, conversation = self.waiting.pop(number, (None, None))
        self.streams.pop(number, None)
        self.picos += picos
        if conversation:
            conversation._picos += picos
        return future


class ModelAgent(Agent):
    """An agent that calls the providers of its option `caller`. Calls of different tasks run concurrently.

    An agent that makes one call for each request behaves exactly like `model_client`, and gives the same fingerprint. This one asks
    three times, and takes the first answer that a reviewer accepts:

        @conclave.protocol("checked")
        class Checked(ModelAgent):
            async def on_request(self, number, payload_bytes):
                task = self.begin_task(number)
                calls = (self.call(task, input_tokens=2000, output_tokens=300) for _ in range(3))
                try:
                    for reply in await asyncio.gather(*calls):
                        if await self.review(reply, input_tokens=2300, output_tokens=10):
                            return self.accept(reply, reviewed=True)
                    self.abandon(task, "all were rejected")
                except ModelError as error:
                    self.abandon(task, error.reason)
    """
    _conclave_calls_models: ClassVar[bool] = True

    @functools.cached_property
    def _conclave_calls(self) -> _Calls:
        return _Calls()

    @property
    def spent(self) -> float:
        """The cost of all calls that have ended, also of those that have failed or were cancelled."""
        return self._conclave_calls.picos / _PICOS

    def running_task(self) -> int | None:
        """The task for which the running code works: one that it has begun, or that of the question or request that it handles.

        The running task pays for a call, but the call need not be about that task's question. A request to a gateway is about it,
        so all members of a team answer the same question. `self.call()` without a task asks a new question, on any agent. Use
        `self.call(self.running_task())` to answer the task's own question.

        A task passes with each ask(), each remote call and each write to a stream, and takes no bytes on the network. The handler
        of the question, or the code that has read the bytes, then works for that task. So do the coroutines and threads that it
        starts, and the agents that it asks in turn.

        A task does not pass with send(), a datagram or a timer, nor through a queue to a coroutine that runs already. Put its key
        into the message or the job, and give that to call() or base_url(). Late calls add to the task's cost, which is wrong if a
        worker has kept the task that started it.
        """
        task = _origins.running_task(self._conclave_own_loop())
        return None if task is None else task[1]

    def task_of(self, request: int, part: int = 0) -> int:
        """The key of a task of this agent's request. Compiled protocols use the same, so designs face the same tasks."""
        rank, request = self.id - self.peers[0], _integer("request", request)
        task: int = native.model_task_key(rank, request, _integer("part", part))
        self._conclave_calls.add_part(native.model_task_key(rank, request, 0), task)
        return task

    def tokens_of(self, request: int) -> Tokens | None:
        """The token counts that the workload replays for a request; None if it has none."""
        tokens = native.model_request_tokens(_integer("request", request))
        return None if tokens is None else Tokens(*tokens)

    def begin_task(self, request: int) -> int:
        """Begins the work for a request, and returns its task. It is open until accept(), complete() or abandon().

        The task's cost includes these calls:

        - Calls and reviews that name its key, also those of other agents.
        - This agent's calls with the key of one of its parts.
        - Calls of this coroutine or thread, and of those that it starts. If such a call names another task, that task pays instead.
        - Calls of the code that handles its questions and requests, because it follows each ask(), remote call and write to a
          stream.

        If the code has begun several tasks at once, Conclave cannot tell which is meant, so each call must name its task.

        The calls and the reviews of such a task get the samples 0, 1, 2 and so on, as in compiled protocols. Other calls never
        share a sample, so give `sample` if two designs must get the same answers to them.
        """
        task, calls, earlier = self.task_of(request), self._conclave_calls, begun_task.get()
        if loop := self._conclave_loop:
            loop.open_tasks = calls.open

        if self.id not in (owners := _origins.begun.get(task, ())):
            _origins.begun[task] = (*owners, self.id)
        if loop and (_threads.current or loop.in_task()):  # other handlers share the agent's context
            begun_task.set(SEVERAL if earlier == SEVERAL or (earlier != task and earlier in calls.open) else task)

        calls.open.setdefault(task, _OpenTask())
        self.emit(ResultWanted(task=task))
        return task

    def accept(self, result: Answered, *, reviewed: bool = False) -> None:
        """Takes an answer as final. With `reviewed`, a checker requires that a reviewer has accepted it."""
        task, answer = _task_and_answer("result", result)
        self._conclave_calls.close(task)
        self.emit(ResultAccepted(task=task, answer=answer, reviewed=reviewed))

    def accept_parts(self, task: int, parts: Iterable[Answered], *, reviewed: bool = False) -> None:
        """Takes the answers to all parts of a task as final. The result is correct if all are."""
        listed = [dict(zip(("task", "answer"), _task_and_answer("parts", part))) for part in parts]
        if not listed:
            raise ValueError("parts is empty: expected at least one reply, or a call of abandon()")
        self._conclave_calls.close(task)
        self.emit(ResultAccepted(task=task, parts=listed, reviewed=reviewed))

    def complete(self, task: int) -> None:
        """Ends a task that has no answer of a model as its result. It does not count towards the accuracy."""
        self._conclave_calls.close(task)
        self.emit(TaskCompleted(task=task))

    def abandon(self, task: int, reason: str) -> None:
        """Gives up a task without a result."""
        self._conclave_calls.close(task)
        self.emit(ResultAbandoned(task=task, reason=reason))

    async def call(self, task: int | None = None, *, request: int | None = None, **arguments: Any) -> Reply:
        """Asks a model about a task, or about a new one if none is given. Raises a ModelError. Cancelling abandons the call.

        `request` makes this call the whole work for that request of the workload: it has the request's task and token counts.
        Further keywords, for which None means absent:

        input_tokens, output_tokens, cached_tokens, max_tokens, turns, growth, kind, budget: replace the option in `calls`.
        context_tokens: added to the input of every turn.
        model: another model of the first provider.
        key: that of a recorded reply, whose text becomes `Reply.text`.
        inputs: the replies that this one builds on; a wrong one makes the answer wrong.
        sample: the number of the attempt. Equal tasks, models and samples give equal answers.
        account: an Account that also pays for the call.
        purpose: the name under which the results list the cost.
        """
        if request is not None:
            task = self.task_of(request) if task is None else task
            if tokens := self.tokens_of(request):
                arguments = {"input_tokens": tokens.input, "cached_tokens": tokens.cached or None,
                             "output_tokens": tokens.output, **arguments}
        task = self._conclave_new_task() if task is None else _integer("task", task)
        return (await self._conclave_converse(self._conclave_request(task, None, request or 0, arguments))).reply(task)

    async def review(self, result: Answered, **arguments: Any) -> Review:
        """Asks a model to accept or reject an answer. It takes the keywords of call(); give it the same `inputs`."""
        task, answer = _task_and_answer("result", result)
        ended = await self._conclave_converse(self._conclave_request(task, answer, 0, {"purpose": "review", **arguments}))
        return Review(ended.accepted, ended.text, ended.model, Tokens(*ended.tokens), ended.picos / _PICOS, ended.calls)

    def conversation(self, task: int | None = None, *, budget: float | None = None) -> "Conversation":
        """A sequence of calls whose context grows, with one budget for all of them."""
        return Conversation(self, task, budget)

    def _conclave_new_task(self) -> int:
        task: int = native.model_task_key(_UNNAMED + self.id, self._conclave_calls.count, 0)
        self._conclave_calls.add_part(begun_task.get(), task)
        return task

    def _conclave_request(self, task: int, reviewed: int | None, request: int, arguments: dict[str, Any]) -> _Request:
        made = _request(task, self._conclave_sample(task, reviewed is not None), reviewed, request, arguments)
        if (whole := self._conclave_calls.wholes.get(task)) is not None:
            return made._replace(part_of=(self.id, whole))
        if request or task in self._conclave_calls.open:
            return made
        return made._replace(part_of=_origins.bearer(task, _origins.running_task(self._conclave_own_loop())))

    async def _conclave_converse(self, request: _Request, conversation: "Conversation | None" = None) -> _Ended:
        ended = await self._conclave_exchange(request, conversation)
        if ended.reason != "replied":
            raise _failure(ended, request.key)
        return ended

    async def _conclave_exchange(self, request: _Request, conversation: "Conversation | None" = None) -> _Ended:
        loop, calls = self._conclave_own_loop(), self._conclave_calls
        number = calls.count = calls.count + 1
        native.model_begin(number, request)
        future = loop.create_future()
        calls.waiting[number] = future, conversation

        try:
            ended: _Ended = await future
        finally:
            if number in calls.waiting and loop.can_act():
                calls.end(number, native.model_cancel(number))
        return ended

    def _conclave_sample(self, task: int, is_review: bool) -> int:
        """Numbers the attempts at an own task from 0, as compiled protocols do. Other samples are unique among all agents."""
        own = self._conclave_calls.open.get(task)
        if own is None:
            return int(native.model_task_key(_UNNAMED + self.id, self._conclave_calls.count, 1))
        own.samples[is_review] += 1
        return own.samples[is_review] - 1

    def _conclave_call_streamed(self, number: int, fields: Any, generated: int) -> None:
        if stream := self._conclave_calls.streams.get(number):
            self._conclave_own_loop().step(stream, _Ended(*fields), generated)

    def _conclave_call_ended(self, number: int, fields: Any) -> None:
        ended = _Ended(*fields)
        future = self._conclave_calls.end(number, ended.picos)
        if future is not None and not future.done():
            self._conclave_own_loop().step(future.set_result, ended)


class Conversation:
    """Each call's input is its own `input_tokens` plus the input and the output of all earlier calls."""

    def __init__(self, agent: ModelAgent, task: int | None, budget: float | None) -> None:
        self.task = task
        self.context_tokens = 0
        self._agent = agent
        self._budget = _money("budget", budget)
        self._picos = 0
        self._context: tuple[Any, ...] | None = None
        self._busy = False

    @property
    def cost(self) -> float:
        """The cost of all its calls, also of those that have failed or were cancelled."""
        return self._picos / _PICOS

    async def call(self, **arguments: Any) -> Reply:
        """One further turn, with the keywords of ModelAgent.call(). A turn that fails leaves the context as it was."""
        if self._busy:
            raise RuntimeError("the previous call of this conversation has not ended: use one conversation for each task")

        task = self.task = self._agent._conclave_new_task() if self.task is None else _integer("task", self.task)
        request = self._agent._conclave_request(task, None, 0, {"turns": 1, **arguments})
        budgets = [] if request.budget is None else [request.budget]
        budgets += [] if self._budget is None else [max(self._budget - self._picos, 0)]
        request = request._replace(context_tokens=request.context_tokens + self.context_tokens, budget=min(budgets, default=None),
                                   context=self._context)

        self._busy = True
        try:
            ended = await self._agent._conclave_converse(request, self)
        finally:
            self._busy = False

        reply = ended.reply(task)
        self.context_tokens, self._context = reply.context_tokens, ended.context
        return reply


def _integer(name: str, value: Any, least: int = 0, most: int = _KEY_MAX) -> int:
    try:
        number = operator.index(value)
    except TypeError:
        raise TypeError(f"{name}={value!r}: expected an integer") from None
    if not least <= number <= most:
        raise ValueError(f"{name}={value!r}: expected {least} to {most}")
    return number


def _money(name: str, amount: float | None) -> int | None:
    if amount is None:
        return None
    if isinstance(amount, str) or not (math.isfinite(amount) and 0 <= amount <= BUDGET_MAX):
        raise ValueError(f"{name}={amount!r}: expected an amount from 0 to {BUDGET_MAX}")
    return round(amount * _PICOS)


def _text(name: str, value: object) -> str:
    if not isinstance(value, str) or not value:
        raise TypeError(f"{name}={value!r}: expected a text that is not empty")
    return value


def _task_and_answer(name: str, result: Answered) -> tuple[int, int]:
    if not hasattr(result, "task") or not hasattr(result, "answer"):
        raise TypeError(f"{name}: found {type(result).__name__}, expected a Reply or another object with `task` and `answer`")
    return _integer("task", result.task), _integer("answer", result.answer, least=1)


def _request(task: int, sample: int, reviewed: int | None, request: int, arguments: dict[str, Any]) -> _Request:
    for name in sorted(arguments.keys() - _KEYWORDS):
        import difflib
        known = sorted(_KEYWORDS)
        near = difflib.get_close_matches(name, known, 1)
        raise TypeError(f"unknown argument `{name}`: " + (f"did you mean `{near[0]}`?" if near else f"expected {', '.join(known)}"))

    given: dict[str, Any] = {name: value for name, value in arguments.items() if value is not None}

    def count(name: str, least: int = 0, most: int = TOKENS_MAX) -> int | None:
        return _integer(name, given[name], least, most) if name in given else None

    def text(name: str) -> str | None:
        return _text(name, given[name]) if name in given else None

    account = Account(*given["account"]) if "account" in given else None
    return _Request(task, _integer("sample", given.get("sample", sample)), reviewed, request, count("input_tokens"),
                    count("output_tokens"), count("cached_tokens"), count("growth"), count("context_tokens") or 0,
                    count("turns", 1, TURNS_MAX), text("kind"), _money("budget", given.get("budget")),
                    _integer("account.key", account.key, least=1) if account else 0,
                    (_money("account.limit", account.limit) if account else None) or 0, text("model") or "", text("key") or "",
                    [_task_and_answer("inputs", each) for each in given.get("inputs", ())], text("purpose") or "work",
                    count("max_tokens", 1),
                    _integer("account.keeper", account.keeper, 0, _AGENT_MAX) if account and account.keeper is not None else None)


def _failure(ended: _Ended, key: str) -> ModelError:
    if ended.reason == "unknown_key":
        return UnknownReplayKey(native.model_missing_key(key), ended.reason, ended.picos / _PICOS, ended.calls)
    kind, text = _FAILURES.get(ended.reason, (ProviderError, "the call has failed at the provider"))
    attempts = f" (after {ended.calls} calls)" if ended.calls > 1 else ""
    return kind(text + attempts, ended.reason, ended.picos / _PICOS, ended.calls, ended.retry_after)
