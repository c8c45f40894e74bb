"""Unison: consensus with a fixed leader, which is the first replica, and one round of votes.

    client     leader      other replicas
      |--request->|              |
      |           |--proposal--->|     the batch of requests for the next slot
      |           |<----vote---->|     all to all; one vote per slot, for the first proposal
      |<--reply---|<-------------|     a quorum of votes decides; slots are executed in order

Safety. A replica votes once per slot, and two quorums of floor((n + f) / 2) + 1 share an honest replica. So at most one value
per slot gets a quorum, even if the leader equivocates.

Liveness needs an honest leader and reliable links, because there is no view change and no retransmission. To tolerate message
loss, add a layer to the replicas and to the clients: `[at_least_once, unison]` and `[at_least_once, consensus_client]`.
"""

from collections import defaultdict

import conclave
from conclave.consensus import ClientRequest, Decided, Proposed, Service, Voted, byzantine_quorum, certified, most_faulty

# Slots accepted beyond the last executed one. It bounds the memory that a Byzantine replica can fill.
SLOTS_OPEN = 16


# Faults select messages by their role, phase, view and slot.
@conclave.message(role="proposal", phase="propose", view=0)
class Proposal:
    slot: int
    batch: conclave.Record
    signature: conclave.Signature = None


@conclave.message(role="vote", phase="vote", view=0)
class Vote:
    slot: int
    digest: conclave.Digest
    signature: conclave.Signature = None


class Slot:
    def __init__(self) -> None:
        self.batch: conclave.Record | None = None  # the proposal that this replica voted for
        self.digest = b""
        self.voters: set[int] = set()  # for any value, so that each is counted once
        self.votes: defaultdict[bytes, list[int]] = defaultdict(list)


@conclave.protocol("unison", family="consensus", traits=conclave.Traits(
    reads=["crypto"], quorum="byzantine", promises=["agreement", "validity", "integrity", "total_order", "certificates"]))
class Unison(conclave.Agent):
    """a leader proposes, everyone votes, a quorum decides"""
    f: int | None = conclave.option(None, "Byzantine replicas to tolerate; by default as many as possible", least=0)
    batch: int = conclave.option(64, "maximum number of requests per slot", least=1)

    def check_options(self) -> None:
        if self.f is not None and self.f > most_faulty(len(self.peers)):
            raise ValueError(f"f = {self.f} needs at least {3 * self.f + 1} replicas, and there are {len(self.peers)}")

    def __init__(self) -> None:
        self.leader = self.peers[0]
        self.quorum = byzantine_quorum(len(self.peers), self.f)
        self.service = Service()  # pending requests, execution, replies to clients
        self.slots: defaultdict[int, Slot] = defaultdict(Slot)
        self.proposed = self.executed = 0

    @conclave.on(ClientRequest)
    def on_client_request(self, sender: int, request: ClientRequest) -> None:
        self.service.admit(request)
        self.propose()

    def propose(self) -> None:
        if self.id != self.leader or self.proposed > self.executed or not self.service.waiting():
            return
        self.proposed += 1
        proposal = self.sign(Proposal(self.proposed, self.service.batch(self.batch)))
        self.emit(Proposed(sequence=proposal.slot, digest=self.service.digest(proposal.batch)))
        self.broadcast(proposal)
        self.on_proposal(self.id, proposal)

    @conclave.on(Proposal)
    def on_proposal(self, sender: int, proposal: Proposal) -> None:
        if sender != self.leader or not 0 < proposal.slot - self.executed <= SLOTS_OPEN:
            return
        if not self.service.authentic(proposal.batch, self.batch) or not self.verify(proposal, self.leader):
            return
        slot = self.slots[proposal.slot]
        if slot.batch:
            return  # a second proposal gets no vote
        slot.batch, slot.digest = proposal.batch, self.service.digest(proposal.batch)
        self.emit(Voted(phase="vote", sequence=proposal.slot, digest=slot.digest))
        vote = self.sign(Vote(proposal.slot, slot.digest))
        self.broadcast(vote)
        self.on_vote(self.id, vote)

    @conclave.on(Vote)
    def on_vote(self, sender: int, vote: Vote) -> None:
        if sender not in self.peers or not 0 < vote.slot - self.executed <= SLOTS_OPEN or not self.verify(vote, sender):
            return
        slot = self.slots[vote.slot]
        if sender in slot.voters:
            return
        slot.voters.add(sender)
        votes = slot.votes[vote.digest]
        votes.append(sender)
        if len(votes) == self.quorum:
            self.emit(certified(self.peers, votes, phase="vote", sequence=vote.slot, digest=vote.digest))
        if len(votes) >= self.quorum:
            self.execute()

    def execute(self) -> None:
        """Executes decided slots in order. The leader then proposes the next one."""
        while (slot := self.slots.get(self.executed + 1)) and slot.batch and len(slot.votes[slot.digest]) >= self.quorum:
            self.executed += 1
            self.emit(Decided(sequence=self.executed, digest=slot.digest))
            self.service.execute(self.executed, slot.batch)
            del self.slots[self.executed]
            self.propose()
