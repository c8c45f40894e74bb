"""Istanbul BFT with round changes. Both bugs keep a second copy of a replica's vote.

counts_twice: the copy counts towards the quorum.
overlapping_votes: no certificate can be formed any more, because overlapping signatures cannot be combined.
"""

from collections import defaultdict
from typing import Literal

import conclave
from conclave.consensus import (ClientRequest, Decided, Proposed, Service, ViewEntered, Voted, byzantine_quorum, certified,
                                most_faulty)


@conclave.message(role="vote", phase="prepare")
class Prepare:
    slot: int
    view: int
    digest: conclave.Digest
    signer: conclave.AgentId
    signature: conclave.Signature = None


@conclave.message(role="vote", phase="commit")
class Commit:
    slot: int
    view: int
    digest: conclave.Digest
    signer: conclave.AgentId
    signature: conclave.Signature = None


@conclave.message(role="view_change")
class Change:
    slot: int
    view: int
    prepared: int
    batch: conclave.Record | None
    prepares: list[Prepare]
    signer: conclave.AgentId
    signature: conclave.Signature = None


@conclave.message(role="proposal", phase="propose")
class Proposal:
    slot: int
    view: int
    batch: conclave.Record
    changes: list[Change]
    signature: conclave.Signature = None


@conclave.message
class Decision:
    slot: int
    view: int
    batch: conclave.Record
    commits: list[Commit]


@conclave.protocol("qbft", family="consensus", traits=conclave.Traits(
    reads=["crypto"], quorum="byzantine", rotates_leader=True, rounds_per_slot=True, timers=["timeout"],
    promises=["agreement", "validity", "integrity", "total_order", "certificates", "progress"]))
class Qbft(conclave.Agent):
    """Istanbul BFT with round changes"""
    timeout: conclave.Duration = conclave.option("500ms", "length of the first round")
    bug: Literal["none", "counts_twice", "overlapping_votes"] = conclave.option("none", "a mistake")

    def __init__(self):
        self.n = len(self.peers)
        self.quorum, self.f = byzantine_quorum(self.n), most_faulty(self.n)
        self.service = Service()
        self.decisions, self.later = {}, defaultdict(list)
        self.slot = 0
        self.next_slot()

    def next_slot(self):
        self.slot += 1
        self.view, self.timing = 0, False
        self.accepted, self.proposed, self.committed = {}, set(), set()
        self.prepares, self.commits, self.changes = defaultdict(list), defaultdict(list), defaultdict(dict)
        self.prepared = (-1, None, [])

    def leader(self, view):
        return self.peers[(self.slot - 1 + view) % self.n]

    def arm(self):
        if not self.timing:
            self.timing = True
            self.set_timer(0, self.timeout * 2 ** min(self.view, 20))

    def on_restart(self):
        if self.timing:
            self.timing = False
            self.arm()

    def tell(self, message):
        self.multicast(self.peers, self.sign(message))

    def current(self, sender, message, handler):
        if sender not in self.peers or message.view < 0:
            return False
        if message.slot > self.slot:
            self.later[message.slot].append((handler, sender, message))
        return message.slot == self.slot

    def proves(self, votes, kind, view, batch):
        if not self.service.authentic(batch):
            return False
        wanted = (self.slot, view, self.service.digest(batch))
        if not all(isinstance(v, kind) and (v.slot, v.view, v.digest) == wanted and v.signer in self.peers
                   and self.verify(v, v.signer) for v in votes):
            return False
        return len({v.signer for v in votes}) >= self.quorum

    def sound(self, change, view):
        return (isinstance(change, Change) and (change.slot, change.view) == (self.slot, view) and change.signer in self.peers
                and self.verify(change, change.signer)
                and (change.prepared < 0
                     or change.prepared < view and self.proves(change.prepares, Prepare, change.prepared, change.batch)))

    def inherited(self, changes):
        found = [c for c in changes if c.prepared >= 0]
        if not found:
            return None
        return max(found, key=lambda c: c.prepared).batch

    @conclave.on(ClientRequest)
    def on_client(self, sender, request):
        self.service.admit(request)
        self.propose()

    def propose(self):
        if self.service.waiting():
            self.arm()
        changes = list(self.changes[self.view].values())
        if self.leader(self.view) != self.id or self.view in self.proposed or (self.view and len(changes) < self.quorum):
            return
        batch = self.inherited(changes)
        if batch is None and not self.service.waiting():
            return
        batch = self.service.batch(64) if batch is None else batch
        self.proposed.add(self.view)
        self.emit(Proposed(view=self.view, sequence=self.slot, digest=self.service.digest(batch)))
        self.tell(Proposal(self.slot, self.view, batch, changes))

    @conclave.on(Proposal)
    def on_proposal(self, sender, m):
        if not self.current(sender, m, self.on_proposal) or m.view < self.view or m.view in self.accepted:
            return
        if sender != self.leader(m.view) or not self.verify(m, sender) or not self.service.authentic(m.batch):
            return
        digest = self.service.digest(m.batch)
        if m.view:
            if not all(self.sound(c, m.view) for c in m.changes) or len({c.signer for c in m.changes}) < self.quorum:
                return
            bound = self.inherited(m.changes)
            if bound is not None and self.service.digest(bound) != digest:
                return
        if m.view > self.view:
            self.enter(m.view)
        self.arm()
        self.accepted[m.view] = m.batch
        self.emit(Voted(phase="prepare", view=m.view, sequence=m.slot, digest=digest))
        self.tell(Prepare(m.slot, m.view, digest, self.id))
        self.advance(m.view)

    @conclave.on(Prepare)
    def on_prepare(self, sender, m):
        self.on_vote(sender, m)

    @conclave.on(Commit)
    def on_vote(self, sender, m):
        if self.current(sender, m, self.on_vote) and m.signer == sender and self.verify(m, sender):
            votes = (self.prepares if isinstance(m, Prepare) else self.commits)[m.view]
            if self.bug != "none" or all(v.signer != sender for v in votes):
                votes.append(m)
                self.advance(m.view)

    def certificate(self, votes, digest):
        votes = [v for v in votes if v.digest == digest]
        if self.bug == "overlapping_votes" and len({v.signer for v in votes}) < len(votes):
            return None
        return votes if len(votes) >= self.quorum else None

    def advance(self, view):
        if view not in self.accepted:
            return
        batch = self.accepted[view]
        digest = self.service.digest(batch)
        if view == self.view and view not in self.committed and (votes := self.certificate(self.prepares[view], digest)):
            self.committed.add(view)
            self.prepared = (view, batch, votes)
            self.emit(certified(self.peers, [v.signer for v in votes], phase="prepare", view=view, sequence=self.slot,
                                digest=digest))
            self.emit(Voted(phase="commit", view=view, sequence=self.slot, digest=digest))
            self.tell(Commit(self.slot, view, digest, self.id))
        if votes := self.certificate(self.commits[view], digest):
            self.decide(Decision(self.slot, view, batch, votes))

    def decide(self, d):
        digest = self.service.digest(d.batch)
        self.decisions[d.slot] = d
        self.emit(certified(self.peers, [v.signer for v in d.commits], phase="commit", view=d.view, sequence=d.slot, digest=digest))
        self.emit(Decided(view=d.view, sequence=d.slot, digest=digest))
        self.service.execute(d.slot, d.batch, d.view)
        self.cancel_timer(0)
        self.next_slot()
        for handler, sender, message in self.later.pop(self.slot, []):
            handler(sender, message)
        self.propose()

    @conclave.on(Decision)
    def on_decision(self, sender, m):
        if self.current(sender, m, self.on_decision) and self.proves(m.commits, Commit, m.view, m.batch):
            self.decide(m)

    def enter(self, view):
        self.view, self.timing = view, False
        self.emit(ViewEntered(view=view, leader=self.leader(view)))
        self.arm()

    def change(self, view):
        self.enter(view)
        self.tell(Change(self.slot, view, *self.prepared, self.id))

    def on_timer(self, key):
        self.change(self.view + 1)

    @conclave.on(Change)
    def on_change(self, sender, m):
        if sender in self.peers and m.slot in self.decisions:
            for slot in range(m.slot, self.slot):
                self.send(sender, self.decisions[slot])
        if not self.current(sender, m, self.on_change) or m.signer != sender or not m.view or not self.sound(m, m.view):
            return
        self.changes[m.view][sender] = m
        highest = {who: view for view in sorted(self.changes) if view > self.view for who in self.changes[view]}
        if len(highest) > self.f:
            self.change(sorted(highest.values())[-self.f - 1])
        self.propose()
