"""A register with one writer on majorities (Attiya, Bar-Noy and Dolev). The other replicas read."""

import asyncio
from typing import Literal

import conclave


@conclave.message
class Version:
    number: int


@conclave.protocol("register", traits=conclave.Traits(quorum="majority"))
class Register(conclave.Agent):
    """writes the numbers of its requests, or reads"""
    bug: Literal["none", "waits_for_all", "local_reads"] = conclave.option("none", "the defect")

    def __init__(self) -> None:
        self.version = self.pending = 0
        self.turn = asyncio.Lock()
        self.history = conclave.History(self)

    @conclave.on(Version)
    def merge(self, sender: int, version: Version) -> Version:
        self.version = max(self.version, version.number)
        return Version(self.version)

    async def exchange(self, number: int) -> int:
        """Stores the version at a quorum, and returns the highest that it knows."""
        known: dict[int, int] = {}
        while len(known) < (len(self.peers) if self.bug == "waits_for_all" else len(self.peers) // 2 + 1):
            asked = [peer for peer in self.peers if peer not in known]
            answers = await asyncio.gather(*(self.ask(peer, Version(number), timeout=0.3) for peer in asked),
                                           return_exceptions=True)
            known |= {peer: answer.number for peer, answer in zip(asked, answers) if isinstance(answer, Version)}
        return max(known.values())

    async def on_request(self, number: int, payload_bytes: int) -> None:
        self.pending += 1
        async with self.turn:
            if self.id == self.peers[0]:
                with self.history.write("x", number):
                    await self.exchange(number)
            else:
                with self.history.read("x") as read:
                    version = self.version
                    if self.bug != "local_reads":
                        await self.exchange(version := await self.exchange(0))
                    read.ok(version or None)
        self.pending -= 1


@conclave.checker("wait_free", traits=conclave.Traits(checks="liveness"))
class WaitFree(conclave.Checker):
    """every running replica completes its operations"""

    @conclave.invariant(Register, "pending")
    def keep(self, replicas: dict[int, Register]) -> None:
        self.replicas = replicas

    def conclude(self) -> None:
        for agent, replica in self.replicas.items():
            self.require(replica.pending == 0 or self.is_down(agent), f"{self.name_of(agent)} waits for ever")
