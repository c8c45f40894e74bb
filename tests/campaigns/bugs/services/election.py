"""Raft's election and heartbeats, without a log."""

from typing import Literal

import conclave


@conclave.message
class Candidacy:
    term: int


@conclave.message
class Vote:
    term: int


@conclave.message
class Heartbeat:
    term: int


@conclave.protocol("election", traits=conclave.Traits(quorum="majority"))
class Election(conclave.Agent):
    """elects a leader for each term"""
    bug: Literal["none", "old_vote", "heartbeat_clears_vote"] = conclave.option("none", "the defect")

    def __init__(self) -> None:
        self.term, self.voted = 0, False
        self.voters: set[int] = set()
        self.won: list[int] = []

    def on_start(self) -> None:
        self.set_timer(0, self.random.uniform(0.15, 0.3))

    on_restart = on_start

    def on_timer(self, key: int) -> None:
        if self.term in self.won:
            self.broadcast(Heartbeat(self.term))
            return self.set_timer(0, 0.05)
        self.term, self.voted, self.voters = self.term + 1, True, {self.id}
        self.broadcast(Candidacy(self.term))
        self.on_start()

    def on_message(self, sender: int, message: Candidacy | Vote | Heartbeat) -> None:
        if message.term > self.term:
            self.term, self.voted, self.voters = message.term, False, set()
        current = message.term == self.term
        if isinstance(message, Heartbeat) and current:
            self.voters, self.voted = set(), self.voted and self.bug != "heartbeat_clears_vote"
            self.on_start()
        elif isinstance(message, Candidacy) and current and not self.voted:
            self.voted = True
            self.send(sender, Vote(self.term))
            self.on_start()
        elif isinstance(message, Vote) and self.voters and (current or self.bug == "old_vote"):
            self.voters.add(sender)
            if len(self.voters) > len(self.peers) // 2 and self.term not in self.won:
                self.won.append(self.term)
                self.on_timer(0)


@conclave.checker("one_leader", traits=conclave.Traits(checks="safety"))
class OneLeader(conclave.Checker):
    """no term has two leaders"""

    @conclave.invariant(Election, "won")
    def distinct(self, agents: dict[int, Election]) -> None:
        terms = [term for each in agents.values() for term in each.won]
        self.require(len(set(terms)) == len(terms), "a term has two leaders")
