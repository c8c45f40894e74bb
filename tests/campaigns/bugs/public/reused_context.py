"""After etcd: Raft with ReadIndex, in which the retry of a read has the context of its first attempt.

A leader answers a read once a majority has echoed the read's context. A late echo of the first attempt then confirms the retry,
and with it the earlier reads, although another leader has been elected. The store has one key, and a restart keeps the memory.
"""

import asyncio
import dataclasses

import conclave
from conclave.consensus import Decided, Proposed


@conclave.message(role="request")
class Request:
    number: int
    value: int | None  # A read has none.


@conclave.message(role="reply")
class Reply:
    number: int
    value: int | None


@conclave.message(role="view_change", phase="election", view="term")
class AskVote:
    term: int
    last_term: int
    last_index: int


@conclave.message(role="vote", phase="election", view="term")
class Grant:
    term: int


@conclave.message(role="proposal", view="term", slot="previous")
class Append:
    term: int
    previous: int
    previous_term: int
    entries: list[tuple[int, int, int, int]]  # Each has its term, its client, the client's number and the written value.
    commit: int
    context: int


@conclave.message(role="vote", view="term", slot="index")
class Appended:
    term: int
    accepted: bool
    index: int
    context: int


NO_CLIENT = -1


@dataclasses.dataclass
class Read:
    context: int
    client: int
    number: int
    echoes: set[int]


@conclave.protocol("store", family="consensus", traits=conclave.Traits(quorum="majority", promises=["agreement"]))
class Store(conclave.Agent):
    """Raft with reads outside the log"""
    fixed: bool = conclave.option(False, "each attempt of a read has a new context")
    timeout: conclave.Duration = conclave.option("300ms", "shortest election timeout")
    heartbeat: conclave.Duration = conclave.option("100ms", "time between heartbeats")

    def __init__(self):
        self.others = [each for each in self.peers if each != self.id]
        self.term, self.voted_for, self.role, self.votes = 0, None, "follower", set()
        self.log, self.commit = [], 0
        self.value, self.latest_writes = None, {}
        self.next, self.match = {}, {}
        self.reads, self.attempts = [], 0

    def on_start(self):
        self.await_leader()

    def on_restart(self):
        self.role = "follower"
        self.await_leader()

    def await_leader(self):
        self.set_timer("tick", self.timeout * (1 + self.random.random()))

    def term_at(self, index):
        return self.log[index - 1][0] if index else 0

    def is_majority(self, agents):
        return 2 * len(agents) > len(self.peers)

    def adopt(self, term):
        """Enters the term if it is newer. Returns whether it is the present one."""
        if term > self.term:
            if self.role == "leader":
                self.await_leader()
            self.term, self.voted_for, self.role = term, None, "follower"
        return term == self.term

    def on_timer(self, key):
        if self.role == "leader":
            self.replicate(self.others)
            self.set_timer("tick", self.heartbeat)
            return

        self.term, self.voted_for, self.role, self.votes = self.term + 1, self.id, "candidate", {self.id}
        self.broadcast(AskVote(self.term, self.term_at(len(self.log)), len(self.log)))
        self.await_leader()

    @conclave.on(AskVote)
    def vote(self, candidate, ask):
        is_up_to_date = (ask.last_term, ask.last_index) >= (self.term_at(len(self.log)), len(self.log))
        if self.adopt(ask.term) and self.voted_for in (None, candidate) and is_up_to_date:
            self.voted_for = candidate
            self.send(candidate, Grant(self.term))
            self.await_leader()

    @conclave.on(Grant)
    def count_vote(self, voter, grant):
        if not self.adopt(grant.term) or self.role != "candidate":
            return

        self.votes.add(voter)
        if self.is_majority(self.votes):
            self.role, self.reads = "leader", []
            self.next = dict.fromkeys(self.others, len(self.log) + 1)
            self.match = dict.fromkeys(self.others, 0)
            self.propose((self.term, NO_CLIENT, 0, 0))
            self.set_timer("tick", self.heartbeat)

    def propose(self, entry):
        self.log.append(entry)
        self.emit(Proposed(view=self.term, sequence=len(self.log), digest=conclave.digest(str(entry))))
        self.replicate(self.others)

    def replicate(self, followers):
        context = self.reads[-1].context if self.reads else 0
        for follower in followers:
            previous = self.next[follower] - 1
            self.send(follower, Append(self.term, previous, self.term_at(previous), self.log[previous:], self.commit, context))

    @conclave.on(Request)
    def serve(self, client, request):
        if self.role != "leader":
            return

        if request.value is None:
            self.begin_read(client, request.number)
        elif self.latest_writes.get(client, 0) >= request.number:
            self.send(client, Reply(request.number, None))
        elif all(entry[1:3] != (client, request.number) for entry in self.log):
            self.propose((self.term, client, request.number, request.value))

    def begin_read(self, client, number):
        # A new leader knows what is committed only after it has committed an entry of its own term.
        if self.term_at(self.commit) != self.term:
            return

        self.attempts += 1
        context = self.attempts if self.fixed else 1000 * client + number
        if all(read.context != context for read in self.reads):
            self.reads.append(Read(context, client, number, {self.id}))
            self.replicate(self.others)

    @conclave.on(Append)
    def append(self, leader, append):
        if not self.adopt(append.term):
            self.send(leader, Appended(self.term, False, 0, 0))
            return

        self.role = "follower"
        self.await_leader()
        if append.previous > len(self.log) or self.term_at(append.previous) != append.previous_term:
            self.send(leader, Appended(self.term, False, self.commit, append.context))
            return

        for index, entry in enumerate(append.entries, append.previous + 1):
            if index <= len(self.log) and self.term_at(index) != entry[0]:
                del self.log[index - 1:]
            if index > len(self.log):
                self.log.append(tuple(entry))

        matched = append.previous + len(append.entries)
        self.send(leader, Appended(self.term, True, matched, append.context))
        self.apply(min(append.commit, matched))

    @conclave.on(Appended)
    def count_answer(self, follower, answer):
        if not self.adopt(answer.term) or self.role != "leader":
            return

        if answer.accepted:
            self.match[follower] = max(self.match[follower], answer.index)
            self.next[follower] = self.match[follower] + 1
            index = sorted([len(self.log), *self.match.values()])[(len(self.peers) - 1) // 2]
            if self.term_at(index) == self.term:
                self.apply(index)
        elif max(answer.index, self.match[follower]) + 1 < self.next[follower]:
            self.next[follower] = max(answer.index, self.match[follower]) + 1
            self.replicate([follower])

        self.count_echo(follower, answer.context)

    def count_echo(self, follower, context):
        """A majority for one read also confirms the reads that came before it."""
        position = next((at for at, read in enumerate(self.reads) if read.context == context), None)
        if position is None:
            return

        self.reads[position].echoes.add(follower)
        if self.is_majority(self.reads[position].echoes):
            for read in self.reads[:position + 1]:
                self.send(read.client, Reply(read.number, self.value))
            del self.reads[:position + 1]

    def apply(self, index):
        while self.commit < index:
            entry = self.log[self.commit]
            self.commit += 1
            term, client, number, value = entry
            self.emit(Decided(view=term, sequence=self.commit, digest=conclave.digest(str(entry))))
            if client == NO_CLIENT or self.latest_writes.get(client, 0) >= number:
                continue

            self.latest_writes[client] = number
            self.value = value
            if self.role == "leader":
                self.send(client, Reply(number, None))


@conclave.protocol("store_client", traits=conclave.Traits(client=True))
class StoreClient(conclave.Agent):
    """reads or writes the key, one operation at a time, and asks the next node after a timeout"""
    retry: conclave.Duration = conclave.option("200ms", "time after which it asks the next node")
    script: str = conclave.option("", "the reads and writes of each client in place of random ones, such as `rrr wwr`")

    def __init__(self):
        self.history = conclave.History(self)
        self.turn = asyncio.Lock()
        self.nodes = self.group("node")
        self.guess, self.number, self.answer = 0, 0, None

    def next_is_read(self):
        if not self.script:
            return self.random.random() < 0.5
        return self.script.split()[self.peers.index(self.id)][self.number - 1] == "r"

    async def on_request(self, number, payload_bytes):
        async with self.turn:
            self.number += 1
            if self.next_is_read():
                read = self.history.read("x")
                read.ok(await self.ask_nodes(None))
            else:
                value = 100 * self.id + self.number
                write = self.history.write("x", value)
                await self.ask_nodes(value)
                write.ok()

    async def ask_nodes(self, value):
        self.answer = asyncio.get_running_loop().create_future()
        while True:
            self.send(self.nodes[self.guess % len(self.nodes)], Request(self.number, value))
            await asyncio.wait([self.answer], timeout=self.retry)
            if self.answer.done():
                return self.answer.result()
            self.guess += 1

    @conclave.on(Reply)
    def take_reply(self, sender, reply):
        if reply.number == self.number and not self.answer.done():
            self.answer.set_result(reply.value)
