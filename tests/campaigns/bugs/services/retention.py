"""Two-phase commit with presumed abort. With `expires`, the coordinator forgets a commit that a participant still needs."""

from typing import Literal

import conclave


@conclave.message
class Prepared:
    pass


@conclave.message
class Decision:
    commit: bool


@conclave.protocol("retention")
class Transaction(conclave.Agent):
    """the first agent coordinates; the others repeat their votes until they know the decision"""
    bug: Literal["none", "expires"] = conclave.option("none", "the defect")
    keep: conclave.Duration = conclave.option("1h", "how long `expires` keeps a decision")

    def __init__(self) -> None:
        self.votes: set[int] = set()
        self.commit: bool | None = None
        self.decided_at = 0.0

    def on_start(self) -> None:
        if self.id != self.peers[0] and self.commit is None:
            self.send(self.peers[0], Prepared())
            self.set_timer(0, 0.5)

    on_restart = on_start

    def on_timer(self, key: int) -> None:
        self.on_start()

    @conclave.on(Prepared)
    def vote(self, participant: int, vote: Prepared) -> None:
        self.votes.add(participant)
        if self.commit is not None:
            forgotten = self.bug == "expires" and self.now > self.decided_at + self.keep
            self.send(participant, Decision(self.commit and not forgotten))
        elif len(self.votes) == len(self.peers) - 1 or self.now > 1:
            self.commit, self.decided_at = self.now <= 1, self.now
            self.broadcast(Decision(self.commit))

    @conclave.on(Decision)
    def learn(self, coordinator: int, decision: Decision) -> None:
        if self.commit is None:
            self.commit = decision.commit


@conclave.checker("atomic", traits=conclave.Traits(checks="safety"))
class Atomic(conclave.Checker):
    """no agent commits while another aborts"""

    @conclave.invariant(Transaction, "commit")
    def same(self, agents: dict[int, Transaction]) -> None:
        self.require(not {True, False} <= {each.commit for each in agents.values()}, "one agent commits and another aborts")
