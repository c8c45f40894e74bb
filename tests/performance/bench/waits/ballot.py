"""The protocol of the tutorial: small, so that a run consists mostly of its start and its end."""

import asyncio
from collections import defaultdict

import conclave
from conclave.consensus import Decided, Proposed, Voted


@conclave.message(role="proposal", signed=True)
class Propose:
    slot: int
    value: str


@conclave.message(role="vote", signed=True)
class Vote:
    slot: int
    value: str


@conclave.protocol("ballot", family="consensus", traits=conclave.Traits(promises=["agreement"]))
class Ballot(conclave.Agent):
    """a leader proposes, everyone votes once, a quorum decides"""
    slots: int = conclave.option(3, "number of values to agree on", least=1)
    every: conclave.Duration = conclave.option("100ms", "time between proposals")

    def __init__(self):
        self.leader = self.peers[0]
        self.quorum = conclave.consensus.byzantine_quorum(len(self.peers))
        self.voted, self.voters = set(), defaultdict(set)

    async def main(self):
        if self.id == self.leader:
            for slot in range(1, self.slots + 1):
                value = self.random.choice(["red", "blue"])
                self.emit(Proposed(sequence=slot, digest=conclave.digest(value)))
                self.multicast(self.peers, Propose(slot, value))
                await asyncio.sleep(self.every)

    @conclave.on(Propose)
    def vote(self, sender, proposal):
        if sender == self.leader and proposal.slot not in self.voted:
            self.voted.add(proposal.slot)
            digest = conclave.digest(proposal.value)
            self.emit(Voted(phase="vote", sequence=proposal.slot, digest=digest))
            self.multicast(self.peers, Vote(proposal.slot, proposal.value))

    @conclave.on(Vote)
    def count(self, sender, vote):
        voters = self.voters[vote.slot, vote.value]
        if sender not in voters:
            voters.add(sender)
            if len(voters) == self.quorum:
                self.emit(Decided(sequence=vote.slot, digest=conclave.digest(vote.value)))


@conclave.checker("decided_in_time")
class DecidedInTime(conclave.Checker):
    @conclave.on(Decided)
    def decided(self, agent, event):
        self.require(self.now < 1, f"slot {event.sequence} was decided late")
