"""Raft's elections and log replication (Ongaro and Ousterhout, 2014). `bug` plants one defect.

A node keeps its own requests until it leads, and then appends them. A new leader appends nothing else.
"""
from typing import Literal

import conclave
from conclave.consensus import Decided, Proposed, Voted

RANKS = 64


@conclave.message(role="view_change", phase="election")
class RequestVote:
    view: int
    last: tuple[int, int]  # the term and the index of the last entry


@conclave.message(role="vote", phase="election")
class Granted:
    view: int


@conclave.message(role="proposal")
class Append:
    view: int
    previous: int
    previous_term: int
    entries: list[int]  # an entry is its term times RANKS, plus the rank of its leader
    commit: int


@conclave.message(role="acknowledgement")
class Appended:
    view: int
    success: bool
    index: int


@conclave.message
class Durable:
    term: int
    vote: int
    log: list[int]


@conclave.protocol("replicated_log", family="consensus", persists=True,
                   traits=conclave.Traits(quorum="majority", idle_when_silent=True))
class ReplicatedLog(conclave.Agent):
    """Raft with a planted bug"""
    bug: Literal["none", "figure_8", "vote_not_stored", "stale_grant", "always_truncates",
                 "commits_unmatched"] = conclave.option("none", "the planted defect")
    timeout: conclave.Duration = conclave.option("150ms", "the shortest election timeout")

    def __init__(self):
        self.term, self.vote, log = self.disk.recovered[-1] if self.disk.recovered else (0, -1, [0])
        self.log, self.commit, self.requests, self.grants, self.next, self.match = list(log), 0, 0, None, None, {}

    def store(self):
        self.disk.write(Durable(self.term, -1 if self.bug == "vote_not_stored" else self.vote, self.log))
        self.disk.barrier()

    def on_start(self):
        self.disk.barrier()
        self.on_restart()

    def on_restart(self):
        self.grants = self.next = None
        self.set_timer(0, self.timeout * (1 + self.random.random()))

    def adopt(self, term):
        if term > self.term:
            self.term, self.vote = term, -1
            self.store()
            self.on_restart()

    def last(self):
        return self.log[-1] // RANKS, len(self.log) - 1

    def digest(self, index):
        return conclave.digest(f"{index} {self.log[index]}")

    def on_request(self, number, payload_bytes):
        self.requests += 1
        if self.next is not None:
            self.lead()

    def on_timer(self, key):
        if self.next is not None:
            return self.lead()
        self.on_restart()
        self.term, self.vote, self.grants = self.term + 1, self.id, {self.id}
        self.store()
        self.broadcast(RequestVote(self.term, self.last()))

    def lead(self):
        while self.requests:
            self.requests -= 1
            self.log.append(self.term * RANKS + self.peers.index(self.id))
            self.store()
            self.emit(Proposed(view=self.term, sequence=len(self.log) - 1, digest=self.digest(len(self.log) - 1)))
        for peer in self.next:
            self.replicate(peer)
        self.set_timer(0, self.timeout / 2)

    def replicate(self, peer):
        at = self.next[peer]
        self.send(peer, Append(self.term, at - 1, self.log[at - 1], self.log[at:at + 1], self.commit))

    @conclave.on(RequestVote)
    def request_vote(self, sender, message):
        self.adopt(message.view)
        if message.view == self.term and self.vote in (-1, sender) and message.last >= self.last():
            self.vote = sender
            self.store()
            self.send(sender, Granted(self.term))

    @conclave.on(Granted)
    def granted(self, sender, message):
        if self.grants is None or (message.view != self.term and self.bug != "stale_grant"):
            return
        self.grants.add(sender)
        if 2 * len(self.grants) > len(self.peers):
            self.grants, self.next = None, {peer: len(self.log) for peer in self.peers if peer != self.id}
            self.match = dict.fromkeys(self.next, 0)
            self.lead()

    @conclave.on(Append)
    def append(self, sender, message):
        self.adopt(message.view)
        at = message.previous + 1
        if message.view == self.term:
            self.on_restart()
        if message.view < self.term or self.log[at - 1:at] != [message.previous_term]:
            return self.send(sender, Appended(self.term, False, message.previous))
        end, entries = message.previous + len(message.entries), list(message.entries)
        if self.log[at:end + 1] != entries or (self.bug == "always_truncates" and len(self.log) > end + 1):
            self.log[at:] = entries
            self.store()
            if entries:
                self.emit(Voted(phase="append", view=self.term, sequence=at, digest=self.digest(at)))
        self.decide(min(message.commit, len(self.log) - 1 if self.bug == "commits_unmatched" else end))
        self.send(sender, Appended(self.term, True, end))

    @conclave.on(Appended)
    def appended(self, sender, message):
        self.adopt(message.view)
        if self.next is None or message.view != self.term:
            return
        before = self.next[sender]
        if message.success:
            self.match[sender] = max(self.match[sender], min(message.index, len(self.log) - 1))
            self.next[sender] = self.match[sender] + 1
            held = sorted(self.match.values())[len(self.match) // 2]
            if self.log[held] // RANKS == self.term or self.bug == "figure_8":
                self.decide(held)
        else:
            self.next[sender] = max(self.match[sender] + 1, min(before, message.index))
        if before != self.next[sender] < len(self.log):
            self.replicate(sender)

    def decide(self, index):
        while self.commit < index:
            self.commit += 1
            self.emit(Decided(view=self.term, sequence=self.commit, digest=self.digest(self.commit)))
