"""One round of voting, with messages or with remote objects. With `majority`, a Byzantine voter can elect both candidates."""

import asyncio
import contextlib
from typing import Literal

import conclave


class Ballot:
    choice = None

    def grant(self, candidate):
        """The first candidate that asks gets the vote."""
        if self.choice is None:
            self.choice = candidate
        return self.choice


@conclave.message
class Canvass:
    pass


@conclave.message(signed=True)
class Grant:
    candidate: int


@conclave.protocol("voter")
class Voter(conclave.Agent):
    """answers only the candidate that has its vote"""

    def on_start(self):
        self.ballot = Ballot()

    @conclave.on(Canvass)
    def answer(self, sender, message):
        if self.ballot.grant(sender) == sender:
            self.send(sender, Grant(sender))


@conclave.protocol("remote_voter")
class RemoteVoter(conclave.Agent):
    """serves its ballot"""

    async def main(self):
        self.serve(Ballot())


@conclave.protocol("vote")
class Candidate(conclave.Agent):
    """wins with a quorum of votes"""
    bug: Literal["none", "majority"] = conclave.option("none", "the defect")
    quorum: int = conclave.option(0, "the votes that win; 0 derives them for one Byzantine voter")
    remote: bool = conclave.option(False, "the voters are remote objects")

    def __init__(self):
        self.votes, self.won = set(), False

    async def main(self):
        if self.remote:
            await asyncio.gather(*map(self.canvass, self.group("voter")))
        else:
            self.multicast(self.group("voter"), Canvass())

    async def canvass(self, voter):
        with contextlib.suppress(conclave.RemoteError):
            self.count(voter, await self.proxy(voter).grant(self.id))

    @conclave.on(Grant)
    def granted(self, sender, message):
        self.count(sender, message.candidate)

    def count(self, voter, choice):
        if choice == self.id:
            self.votes.add(voter)
        self.won = len(self.votes) >= (self.quorum or (len(self.group("voter")) + (self.bug == "none")) // 2 + 1)


@conclave.checker("one_winner", traits=conclave.Traits(checks="safety"))
class OneWinner(conclave.Checker):
    """at most one candidate wins"""

    @conclave.invariant(Candidate, "won")
    def compare(self, candidates):
        self.require(sum(each.won for each in candidates.values()) <= 1, "two candidates have won")
