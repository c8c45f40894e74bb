"""After Kafka: a log with a leader, followers that fetch from it, and a controller that chooses the next leader.

A record is committed when every in-sync replica has it, and only an in-sync replica may become the leader. A restart keeps the
memory. The option `bug` selects a mistake:

- `cuts_to_watermark`: A follower truncates its log to its own high watermark, which lags behind the leader's.
- `ignores_common_epoch`: A follower compares only the length of its log, so it can keep records of an epoch that the leader lacks.
- `joins_at_watermark`: A follower joins the in-sync set at the watermark of a new leader, which lags behind the old leader's.
"""

import asyncio
from typing import Literal

import conclave
from conclave.consensus import Decided, Proposed


@conclave.message(role="request")
class Produce:
    value: int


@conclave.message(role="reply")
class Stored:
    value: int


@conclave.message
class Alive:
    version: int


@conclave.message(role="new_view", view="epoch")
class Assignment:
    epoch: int
    version: int
    leader: conclave.AgentId
    in_sync: list[int]


@conclave.message(view="epoch")
class Alter:
    epoch: int
    version: int
    in_sync: list[int]


@conclave.message(role="vote", view="epoch", slot="offset")
class Fetch:
    epoch: int
    offset: int
    last_epoch: int


@conclave.message(role="proposal", view="epoch", slot="offset")
class Records:
    epoch: int
    offset: int
    last_epoch: int
    records: list[tuple[int, int]]  # Each has its epoch and its value.
    watermark: int


@conclave.message(view="epoch", slot="offset")
class Diverged:
    epoch: int
    offset: int
    last_epoch: int
    common_epoch: int
    end: int


@conclave.protocol("controller")
class Controller(conclave.Agent):
    """replaces a silent leader by a live member of the in-sync set"""
    session: conclave.Duration = conclave.option("300ms", "silence after which a broker counts as dead")

    def __init__(self):
        self.brokers = list(self.group("broker"))
        self.state = Assignment(0, 0, self.brokers[0], self.brokers)
        self.heard_at = dict.fromkeys(self.brokers, 0)

    def assign(self, epoch, leader, in_sync):
        self.state = Assignment(epoch, self.state.version + 1, leader, in_sync)
        self.multicast(self.brokers, self.state)

    @conclave.on(Alive)
    def alive(self, sender, heartbeat):
        self.heard_at[sender] = self.now
        state = self.state
        if self.now - self.heard_at[state.leader] > self.session and sender in state.in_sync:
            self.assign(state.epoch + 1, sender, [each for each in state.in_sync if each != state.leader])
        elif heartbeat.version < state.version:
            self.send(sender, state)

    @conclave.on(Alter)
    def alter(self, sender, change):
        if change.version == self.state.version and sender == self.state.leader:
            self.assign(change.epoch, sender, change.in_sync)


@conclave.protocol("broker", family="consensus", traits=conclave.Traits(quorum="majority", promises=["agreement"]))
class Broker(conclave.Agent):
    """commits a record when all in-sync replicas have it"""
    bug: Literal["none", "cuts_to_watermark", "ignores_common_epoch", "joins_at_watermark"] = conclave.option("none", "a mistake")
    every: conclave.Duration = conclave.option("100ms", "time between heartbeats, and between fetches")
    lag: conclave.Duration = conclave.option("300ms", "time after which a follower leaves the in-sync set")

    def __init__(self):
        self.controller = self.group("controller")[0]
        self.state = Assignment(0, 0, self.peers[0], list(self.peers))
        self.log = []
        self.watermark = 0
        self.pending = None  # This is the in-sync set that the leader has asked the controller for.
        self.begin_epoch()

    def leads(self):
        return self.state.leader == self.id

    def begin_epoch(self):
        self.epoch_start = len(self.log)
        self.offsets = {}
        self.caught_up_at = dict.fromkeys(self.peers, self.now)
        self.waiting = {}
        if self.bug == "cuts_to_watermark" and not self.leads():
            del self.log[self.watermark:]

    def on_start(self):
        self.set_timer("tick", self.every)

    def on_restart(self):
        if not self.leads():
            self.begin_epoch()
        self.on_timer("tick")

    def on_timer(self, key):
        self.set_timer("tick", self.every)
        self.send(self.controller, Alive(self.state.version))
        if not self.leads():
            self.fetch()
            return

        timely = [each for each in self.state.in_sync if each == self.id or self.now - self.caught_up_at[each] <= self.lag]
        if self.pending is not None:
            self.alter(self.pending)
        elif len(timely) < len(self.state.in_sync):
            self.alter(timely)

    def alter(self, in_sync):
        self.pending = in_sync
        self.send(self.controller, Alter(self.state.epoch, self.state.version, in_sync))

    @conclave.on(Assignment)
    def assigned(self, sender, assignment):
        if assignment.version <= self.state.version:
            return

        is_new_epoch = assignment.epoch > self.state.epoch
        self.state = assignment
        self.pending = None
        if is_new_epoch:
            self.begin_epoch()

        if self.leads():
            self.advance()
        else:
            self.fetch()

    def last_epoch(self):
        return self.log[-1][0] if self.log else -1

    def end_of(self, epoch):
        """Returns the latest epoch up to this one that has records, and the offset after them."""
        end = sum(each <= epoch for each, _ in self.log)
        return (self.log[end - 1][0] if end else -1), end

    def fetch(self):
        self.send(self.state.leader, Fetch(self.state.epoch, len(self.log), self.last_epoch()))

    @conclave.on(Produce)
    def produce(self, client, record):
        if not self.leads():
            return

        if all(value != record.value for _, value in self.log):
            self.log.append((self.state.epoch, record.value))
            self.emit(Proposed(view=self.state.epoch, sequence=len(self.log), digest=conclave.digest(str(record.value))))
        self.waiting[record.value] = client
        self.advance()

    @conclave.on(Fetch)
    def serve(self, follower, fetch):
        if not self.leads() or fetch.epoch != self.state.epoch:
            return

        common_epoch, end = self.end_of(fetch.last_epoch)
        if end < fetch.offset or (common_epoch < fetch.last_epoch and self.bug != "ignores_common_epoch"):
            self.send(follower, Diverged(*fetch, common_epoch, end))
            return

        self.offsets[follower] = fetch.offset
        if fetch.offset == len(self.log):
            self.caught_up_at[follower] = self.now

        # Any record of an earlier epoch may be committed, although this leader does not know that yet.
        needed = self.watermark if self.bug == "joins_at_watermark" else max(self.watermark, self.epoch_start)
        if follower not in self.state.in_sync and self.pending is None and fetch.offset >= needed:
            self.caught_up_at[follower] = self.now
            self.alter([*self.state.in_sync, follower])

        self.advance()
        self.send(follower, Records(*fetch, self.log[fetch.offset:], self.watermark))

    def advance(self):
        """Commits the records that all followers of the present and of the pending in-sync set have."""
        followers = {*self.state.in_sync, *(self.pending or ())} - {self.id}
        self.raise_watermark(min([len(self.log), *(self.offsets.get(each, 0) for each in followers)]))
        for _, value in self.log[:self.watermark]:
            if value in self.waiting:
                self.send(self.waiting.pop(value), Stored(value))

    def raise_watermark(self, offset):
        while self.watermark < min(offset, len(self.log)):
            epoch, value = self.log[self.watermark]
            self.watermark += 1
            self.emit(Decided(view=epoch, sequence=self.watermark, digest=conclave.digest(str(value))))

    def answers_latest_fetch(self, answer):
        position = (self.state.epoch, len(self.log), self.last_epoch())
        return not self.leads() and (answer.epoch, answer.offset, answer.last_epoch) == position

    @conclave.on(Records)
    def append(self, leader, answer):
        if not self.answers_latest_fetch(answer):
            return

        self.log += map(tuple, answer.records)
        self.raise_watermark(answer.watermark)
        if answer.records:
            self.fetch()

    @conclave.on(Diverged)
    def truncate(self, leader, answer):
        if not self.answers_latest_fetch(answer):
            return

        _, own_end = self.end_of(answer.common_epoch)
        del self.log[answer.end if self.bug == "ignores_common_epoch" else min(answer.end, own_end):]
        self.watermark = min(self.watermark, len(self.log))
        self.fetch()


@conclave.protocol("producer", traits=conclave.Traits(client=True, serves="records", promises=["progress"]))
class Producer(conclave.Agent):
    """sends each record to all brokers until one has stored it"""
    retry: conclave.Duration = conclave.option("250ms", "time between attempts")

    def __init__(self):
        self.open = {}

    async def on_request(self, number, payload_bytes):
        value = 100 * self.id + number
        self.emit(conclave.WorkUnitStarted(kind="records", number=number, request=number))
        self.open[value] = number
        while value in self.open:
            self.multicast(self.group("broker"), Produce(value))
            await asyncio.sleep(self.retry)

    @conclave.on(Stored)
    def stored(self, sender, reply):
        if reply.value in self.open:
            self.emit(conclave.WorkUnitEnded(kind="records", number=self.open.pop(reply.value)))
