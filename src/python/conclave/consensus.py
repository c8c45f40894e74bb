"""For consensus protocols: quorum sizes, the events that the family's checkers read, the replicated service and its client."""

import functools
from typing import TYPE_CHECKING, Any, Callable, ClassVar, Iterable, NamedTuple

from ._components._agent import Agent
from ._components._component import Component, Entry, require_method
from ._components._plan import Plan as Plan  # noqa: F401
from ._declarations import _registry
from ._declarations._records import BuiltIn
from ._declarations._registry import ClassT
from ._declarations._types import Digest, Record
from ._interpreter._warnings import note
from ._native import native

if TYPE_CHECKING:
    import asyncio


def most_faulty(n: int) -> int:
    """The largest f with n >= 3f + 1."""
    return (n - 1) // 3


def byzantine_quorum(n: int, f: int | None = None) -> int:
    """The smallest size at which any two quorums share an honest replica."""
    return (n + (most_faulty(n) if f is None else f)) // 2 + 1


def stake(agents: Iterable[int]) -> int:
    """The total weight of these agents. In a group without `stake`, each has the weight 1."""
    return sum(native.stake(agent) for agent in agents)


class ClientRequest(BuiltIn, kind="request"):
    """The message of the protocol `consensus_client`."""
    client: int
    number: int
    transactions: int | None  # the number of transactions of a bundle; None for a single one


class Proposed(BuiltIn, kind="proposed"):
    view: int
    sequence: int
    digest: Digest


class Voted(BuiltIn, kind="voted"):
    phase: str
    view: int
    sequence: int
    digest: Digest


class Certified(BuiltIn, kind="certified"):
    """A replica has seen a quorum of votes. Create it with certified()."""
    phase: str
    view: int
    sequence: int
    digest: Digest


class ViewEntered(BuiltIn, kind="view_entered"):
    view: int
    leader: int | None


class Decided(BuiltIn, kind="decided"):
    view: int
    sequence: int
    digest: Digest


class StageConfigured(BuiltIn, kind="stage_configured"):
    """A replica counts votes by this stage of the Plan from now on. `sequence` is the slot that holds the stage."""
    stage: int
    sequence: int


class ChangeDecided(BuiltIn, kind="change_decided"):
    """A replica has decided the slot that holds this stage. Emit it after that slot's Decided."""
    stage: int
    sequence: int


class Executed(BuiltIn, kind="executed"):
    sequence: int
    client: int
    request: int
    digest: Digest
    result: Digest
    transactions: int | None  # that of the request, by which `execution` multiplies its time


class RequestCompleted(BuiltIn, kind="request_completed"):
    request: int
    result: Digest


class RefusalAccepted(BuiltIn, kind="refusal_accepted"):
    request: int
    reason: str


class CommandSubmitted(BuiltIn, kind="command_submitted"):
    """A Client has called submit() with a command. Executed names that client and this `request`."""
    request: int
    group_first: int
    command: Any


def certified(peers: range, voters: Iterable[int], **fields: Any) -> Certified:
    """The event for a quorum of these voters. `fields` are `phase`, `view`, `sequence` and `digest`."""
    words = [0] * ((len(peers) + 63) // 64)
    for voter in voters:
        word, bit = divmod(voter - peers[0], 64)
        words[word] |= 1 << bit
    return Certified(group_first=peers[0], voters=words, **fields)


class Service:
    """A replica's side of `consensus_client`: it queues requests, executes them once, and replies. Each agent has one."""

    def admit(self, request: ClientRequest) -> None:
        """Queues a request if its client has signed it. A request that was executed before is answered again."""
        native.service_admit(request)

    def waiting(self) -> bool:
        return bool(native.service_waiting())

    def batch(self, most: int) -> Record:
        """The oldest waiting requests, as a value for a proposal."""
        batch: Record = native.service_batch(most)
        return batch

    def authentic(self, batch: object, most: int = 2**32) -> bool:
        """True for a batch of at most this many requests, each signed by its client."""
        return bool(native.service_authentic(batch, most))

    def digest(self, batch: Record) -> Digest:
        return bytes(native.service_digest(batch))

    def execute(self, slot: int, batch: Record, view: int = 0) -> None:
        """Executes a decided batch, and replies to its clients. Call it in the order of the slots."""
        native.service_execute(view, slot, batch)


class Result(NamedTuple):
    """The answer of a group of replicas: the number of the request, and the digest of the group's history up to it."""
    request: int  # the client's number for the request, as in events
    state: Digest  # the digest of the group's history up to this request


class Client(Agent):
    """An agent that submits requests to groups of replicas. Its option `consensus_client` has the options of that protocol.

    Behind it is one `consensus_client` for each group, so a request is retried as usual, and `validity`, `progress`, `belief` and
    `durability` check it in that group's instance. The option applies to all these clients, as with `retry`. By default 64 requests
    to each group can be open, and the wait of others is part of their latency.

    A request counts from the workload's offer if on_request() submits it before it awaits anything else, and otherwise from the
    call. An offer that never reaches the agent counts as one request, unless the protocol marks its own units of work.

    The replicas order commands but do not interpret them, so an application's state belongs in your protocol or checker. With the
    event CommandSubmitted, a checker can look up what a replica's Executed refers to. The replicas derive their timers without
    knowing this load, so set them yourself if your protocol submits large or very many requests.

    scenarios/python/transactions.py uses it for two-phase commit over three Raft shards.
    """
    _conclave_submits: ClassVar[bool] = True

    @functools.cached_property
    def _conclave_submitted(self) -> "dict[int, asyncio.Future[Digest]]":
        return {}

    async def submit(self, group: str, command: object = None, *, payload_bytes: int = 0) -> Result:
        """Has the replicas of a group order a request, and returns their result. It retries until they have answered.

        `command` is a message. The request carries its digest, and is as large as it or as `payload_bytes`.
        Cancelling the call ends only the wait: the request is still retried, and can still be executed.
        """
        loop = self._conclave_own_loop()
        if not isinstance(group, str):
            raise TypeError(f"submit() takes the name of a group first, and got {type(group).__name__}")

        for warning in native.client_connect(group):
            note("unsuitable_option", warning)

        request: int = native.client_submit(group, command, payload_bytes)
        future = self._conclave_submitted[request] = loop.create_future()
        try:
            return Result(request, await future)
        finally:
            self._conclave_submitted.pop(request, None)

    def _conclave_request_completed(self, request: int, state: Digest) -> None:
        future = self._conclave_submitted.get(request)
        if future is not None and not future.done():
            self._conclave_own_loop().step(future.set_result, bytes(state))


def context(name: str) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of DataContext, for `pbft: { context: NAME }` and the other Byzantine protocols."""
    return _registry.component("context", DataContext, name, "consensus")


class ClientProposal(NamedTuple):
    """A request as a context sees it. That of a client without `proposals` has no name and no facts.

    A request that a fault has altered can lack them too. In the facts, durations are in seconds, sizes are in bytes, and
    percentages are shares of 1.
    """
    name: str | None
    facts: dict[str, Any]  # Each is a bool, an int, a float or a str. Durations are in seconds, and sizes in bytes.
    client: int
    request: int
    payload_bytes: int


class DataContext(Component):
    """The validity predicate of a group. Replicas and checkers have their own instances, which must all judge alike.

    Each replica and two checkers have an instance, and call it any number of times. Random numbers depend only on the seed and the
    request.
    """

    def refusal(self, proposal: ClientProposal) -> str | None:
        """Returns the reason why the proposal is invalid, or None. It may depend only on the proposal and the options."""
        raise NotImplementedError

    @classmethod
    def _entry(cls) -> Entry:
        return _DataContextEntry(cls)


class _DataContextEntry(Entry):
    def __init__(self, cls: type[DataContext]) -> None:
        super().__init__(cls)
        require_method(cls, "refusal")

    @staticmethod
    def fact(name: str, text: str, number: float | None) -> tuple[str, object]:
        if number is None:
            return name, {"true": True, "false": False}.get(text, text)
        return name, int(text) if text.removeprefix("-").isdigit() else number

    def refusal(self, instance: DataContext, name: str | None, facts: Iterable[tuple[str, object]], client: int, request: int,
                payload_bytes: int) -> str:
        reason = instance.refusal(ClientProposal(name, dict(facts), client, request, payload_bytes))
        if reason is not None and not isinstance(reason, str):
            raise TypeError(f"refusal() must return a reason as a str, or None for a valid proposal, not {reason!r}")
        return reason or ""
