"""After Celo's Istanbul BFT: the quorum is 2f + 1 also if there are more than 3f + 1 validators. This is one round of it."""

import collections

import conclave
from conclave.consensus import Decided


@conclave.message(role="proposal")
class Block:
    content: str


@conclave.message(role="vote", signed=True)
class Seal:
    commits: bool
    digest: conclave.Digest


@conclave.protocol("istanbul", family="consensus")
class Validator(conclave.Agent):
    """prepares the proposer's block, and then commits it"""
    fixed: bool = conclave.option(False, "a quorum is two thirds of the validators")

    def on_start(self):
        n = len(self.peers)
        self.quorum = (2 * n + 2) // 3 if self.fixed else (n - 1) // 3 * 2 + 1
        self.seals = collections.defaultdict(set)
        self.digest, self.committed, self.decided = None, False, False
        if self.id == self.peers[0]:
            self.multicast(self.peers, Block("payments"))

    @conclave.on(Block)
    def prepare(self, sender, block):
        if sender == self.peers[0] and self.digest is None:
            self.digest = conclave.digest(block.content)
            self.multicast(self.peers, Seal(False, self.digest))

    @conclave.on(Seal)
    def count(self, sender, seal):
        self.seals[seal.commits, seal.digest].add(sender)
        if not self.committed and len(self.seals[False, self.digest]) >= self.quorum:
            self.committed = True
            self.multicast(self.peers, Seal(True, self.digest))
        if not self.decided and len(self.seals[True, self.digest]) >= self.quorum:
            self.decided = True
            self.emit(Decided(sequence=1, digest=self.digest))
