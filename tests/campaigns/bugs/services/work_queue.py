"""Workers poll a queue. With `no_timeout`, the job of a worker that has died is never offered again."""

from typing import Literal

import conclave


@conclave.message
class Poll:
    finished: int | None


@conclave.message
class Offer:
    job: int


@conclave.protocol("work_queue")
class Queue(conclave.Agent):
    """lends each job to one worker at a time"""
    bug: Literal["none", "no_timeout"] = conclave.option("none", "the defect")

    def __init__(self) -> None:
        self.open: list[int] = []
        self.loans: dict[int, tuple[int, float]] = {}

    def on_request(self, number: int, payload_bytes: int) -> None:
        self.open.append(number)

    @conclave.on(Poll)
    def poll(self, worker: int, poll: Poll) -> None:
        self.open = [job for job in self.open if job != poll.finished]
        for job in self.open:
            borrower, due = self.loans.get(job, (worker, 0))
            if borrower == worker or (self.now > due and self.bug != "no_timeout"):
                self.loans[job] = worker, self.now + 1
                return self.send(worker, Offer(job))


@conclave.protocol("queue_worker")
class Worker(conclave.Agent):
    """reports its last job with each poll"""
    job: int | None = None

    def on_start(self) -> None:
        self.set_timer(0, 0.4)

    on_restart = on_start

    def on_timer(self, key: int) -> None:
        self.send(self.group("node")[0], Poll(self.job))
        self.on_start()

    @conclave.on(Offer)
    def offer(self, queue: int, offer: Offer) -> None:
        self.job = offer.job


@conclave.checker("drained", traits=conclave.Traits(checks="liveness"))
class Drained(conclave.Checker):
    """the queue is empty in the end"""

    @conclave.invariant(Queue, "open")
    def keep(self, queues: dict[int, Queue]) -> None:
        self.queues = queues

    def conclude(self) -> None:
        for queue in self.queues.values():
            self.require(not queue.open, f"the jobs {queue.open} are never finished")
