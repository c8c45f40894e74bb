"""Single-decree Paxos (Lamport, "Paxos Made Simple", 2001). Each node proposes its own value. `bug` plants one defect."""
from typing import Literal

import conclave
from conclave.consensus import Decided, Proposed, Voted


@conclave.message(role="view_change")
class Prepare:
    view: int


@conclave.message(role="vote", phase="promise")
class Promise:
    view: int
    accepted: tuple[int, int]  # the ballot and its value; ballot 0 for none


@conclave.message(role="proposal")
class Accept:
    view: int
    value: int


@conclave.message(role="vote", phase="accepted")
class Accepted:
    view: int


@conclave.message
class Learn:
    value: int


@conclave.message
class Acceptor:
    promised: int
    accepted: tuple[int, int]


@conclave.protocol("synod", family="consensus", persists=True, traits=conclave.Traits(quorum="majority"))
class Synod(conclave.Agent):
    """single-decree Paxos with a planted bug"""
    bug: Literal["none", "first_value", "stale_accepted", "promise_not_raised", "counts_copies",
                 "promise_not_synced"] = conclave.option("none", "the planted defect")
    timeout: conclave.Duration = conclave.option("100ms", "the least time between two ballots of one node")

    def __init__(self):
        self.promised, self.accepted = self.disk.recovered[-1] if self.disk.recovered else (0, (0, 0))
        self.ballot, self.value, self.promises, self.votes, self.learnt = 0, None, {}, [], False

    def store(self, sync=True):
        self.disk.write(Acceptor(self.promised, self.accepted))
        if sync:
            self.disk.barrier()

    def on_start(self):
        self.disk.barrier()
        self.on_restart()

    def on_restart(self):
        self.set_timer(0, self.timeout * (1 + self.random.random()))

    def on_timer(self, key):
        if self.learnt:
            return
        n = len(self.peers)
        self.ballot = self.promised = (self.promised // n + 1) * n + self.peers.index(self.id)
        self.value, self.promises, self.votes = None, {self.id: self.accepted}, []
        self.store()
        self.broadcast(Prepare(self.ballot))
        self.on_restart()

    @conclave.on(Prepare)
    def prepare(self, sender, message):
        if message.view > self.promised:
            self.promised = message.view
            self.store(sync=self.bug != "promise_not_synced")
            self.send(sender, Promise(message.view, self.accepted))

    @conclave.on(Promise)
    def promise(self, sender, message):
        if message.view != self.ballot or self.value is not None:
            return
        self.promises[sender] = message.accepted
        if 2 * len(self.promises) > len(self.peers):
            known = [each for each in self.promises.values() if each[0]] or [(0, self.ballot)]
            self.value = (known[0] if self.bug == "first_value" else max(known))[1]
            self.emit(Proposed(view=self.ballot, sequence=1, digest=conclave.digest(str(self.value))))
            self.multicast(self.peers, Accept(self.ballot, self.value))

    @conclave.on(Accept)
    def accept(self, sender, message):
        if message.view < self.promised:
            return
        self.accepted = (message.view, message.value)
        if self.bug != "promise_not_raised":
            self.promised = message.view
        self.store()
        self.emit(Voted(phase="accepted", view=message.view, sequence=1, digest=conclave.digest(str(message.value))))
        self.send(sender, Accepted(message.view))

    @conclave.on(Accepted)
    def count(self, sender, message):
        if self.value is None or (message.view != self.ballot and self.bug != "stale_accepted"):
            return
        if sender not in self.votes or self.bug == "counts_copies":
            self.votes.append(sender)
        if 2 * len(self.votes) > len(self.peers) and not self.learnt:
            self.multicast(self.peers, Learn(self.value))

    @conclave.on(Learn)
    def learn(self, sender, message):
        self.learnt = True
        self.emit(Decided(sequence=1, digest=conclave.digest(str(message.value))))
