"""For consensus protocols: quorum sizes, the events that the family's checkers read, and the replicated service."""

from typing import Any, Iterable

from ._components._plan import Plan as Plan  # noqa: F401
from ._declarations._records import BuiltIn
from ._declarations._types import Digest, Record
from ._native import native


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


class RequestCompleted(BuiltIn, kind="request_completed"):
    request: int
    result: Digest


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
