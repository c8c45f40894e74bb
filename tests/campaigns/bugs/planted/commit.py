"""Two-phase commit with presumed abort. Its messages declare no meaning. `bug` plants one defect.

The first node coordinates one transaction for each of its requests. The last node refuses every second transaction.
"""
from typing import Literal

import conclave
from conclave.consensus import Decided


@conclave.message
class Prepare:
    transaction: int


@conclave.message
class Vote:
    transaction: int
    yes: bool


@conclave.message
class Inquire:
    transaction: int


@conclave.message
class Outcome:
    transaction: int
    commit: bool


@conclave.protocol("commit", family="consensus", persists=True, traits=conclave.Traits(quorum="majority"))
class Commit(conclave.Agent):
    """two-phase commit with a planted bug"""
    bug: Literal["none", "prepared_aborts", "counts_copies", "commit_not_synced", "stale_vote",
                 "inquiry_presumes_abort"] = conclave.option("none", "the planted defect")
    timeout: conclave.Duration = conclave.option("100ms", "how long the coordinator waits for the votes")

    def __init__(self):
        self.outcomes = dict(self.disk.recovered)
        self.queue, self.current, self.votes, self.prepared = [], None, [], set()

    def on_start(self):
        self.disk.barrier()

    def on_restart(self):
        for transaction in [*self.prepared, *([self.current] if self.current else [])]:
            self.set_timer(transaction, self.timeout)

    def on_request(self, number, payload_bytes):
        if self.id == self.peers[0]:
            self.queue.append(number)
            self.begin()

    def begin(self):
        if self.current is None and self.queue:
            self.current, self.votes = self.queue.pop(0), []
            self.broadcast(Prepare(self.current))
            self.set_timer(self.current, self.timeout)

    def finish(self, commit):
        outcome = Outcome(self.current, commit)
        self.outcomes[self.current], self.current = commit, None
        self.disk.write(outcome)
        if self.bug != "commit_not_synced":
            self.disk.barrier()
        self.broadcast(outcome)
        self.begin()

    def on_timer(self, key):
        if key == self.current:
            self.finish(False)
        elif key in self.prepared and self.bug == "prepared_aborts":
            self.learn(self.id, Outcome(key, False))
        elif key in self.prepared:
            self.send(self.peers[0], Inquire(key))
            self.set_timer(key, 3 * self.timeout)

    @conclave.on(Prepare)
    def prepare(self, sender, message):
        yes = self.id != self.peers[-1] or message.transaction % 2 == 1
        if not yes:
            self.learn(self.id, Outcome(message.transaction, False))
        elif message.transaction not in self.outcomes:
            self.prepared.add(message.transaction)
            self.set_timer(message.transaction, (0.5 if self.bug == "inquiry_presumes_abort" else 3) * self.timeout)
        self.send(sender, Vote(message.transaction, yes))

    @conclave.on(Vote)
    def vote(self, sender, message):
        if self.current is None or (message.transaction != self.current and self.bug != "stale_vote"):
            return
        if sender not in self.votes or self.bug == "counts_copies":
            self.votes.append(sender)
        if not message.yes or len(self.votes) == len(self.peers) - 1:
            self.finish(message.yes)

    @conclave.on(Inquire)
    def inquire(self, sender, message):
        if message.transaction != self.current or self.bug == "inquiry_presumes_abort":
            self.send(sender, Outcome(message.transaction, self.outcomes.get(message.transaction, False)))

    @conclave.on(Outcome)
    def learn(self, sender, message):
        self.prepared.discard(message.transaction)
        if message.transaction not in self.outcomes:
            self.outcomes[message.transaction] = message.commit
            self.emit(Decided(sequence=message.transaction, digest=conclave.digest(str(message.commit))))
