"""An election in which each voter votes once. A voter stores its vote, so that it remembers it after a restart."""

import asyncio
from typing import Literal

import conclave


@conclave.message
class AskForVote:
    pass


@conclave.message
class Vote:
    candidate: conclave.AgentId


@conclave.event(phrase="is elected with {votes} votes")
class Elected:
    votes: int


@conclave.protocol("voter", persists=True)
class Voter(conclave.Agent):
    """votes for the first candidate that asks"""
    durability: Literal["sync", "none"] = conclave.option("sync", "whether a vote is synced before it is sent")

    def __init__(self) -> None:
        self.vote: Vote | None = self.disk.recovered[-1] if self.disk.recovered else None

    @conclave.on(AskForVote)
    async def answer(self, candidate: int, question: AskForVote) -> Vote:
        if self.vote is None:
            self.vote = Vote(candidate)
            self.disk.write(self.vote)
        if self.durability == "sync":
            await self.disk.sync()
        return self.vote


@conclave.protocol("candidate")
class Candidate(conclave.Agent):
    """asks all voters once; the candidates do so one second apart"""

    async def main(self) -> None:
        await asyncio.sleep(self.peers.index(self.id))
        voters = self.group("voter")
        answers = await asyncio.gather(*(self.ask(voter, AskForVote(), timeout=0.5) for voter in voters), return_exceptions=True)
        votes = sum(isinstance(answer, Vote) and answer.candidate == self.id for answer in answers)
        if 2 * votes > len(voters):
            self.emit(Elected(votes))


@conclave.checker("one_winner")
class OneWinner(conclave.Checker):
    """at most one candidate is elected"""

    def __init__(self) -> None:
        self.winners: list[str] = []

    @conclave.on(Elected)
    def elected(self, agent: int, event: Elected) -> None:
        self.winners.append(self.name_of(agent))
        self.require(len(self.winners) == 1, f"{' and '.join(self.winners)} are both elected")
