"""Unison: the first member of the group is the foreman, which assigns the tasks of a job to idle workers.

    owner       foreman      workers
      |---job----->|            |
      |            |---order--->|    a task whose predecessors are complete
      |            |<--result---|    after the worker's host has computed it
      |<--report---|            |    when all tasks are complete

Each task is counted exactly once: a worker has one task at a time, and only the first result for that task counts.

Failed workers and a failed foreman are not replaced, and nothing is retransmitted. To tolerate message loss, add a layer:
`stack: [exactly_once, unison]`. Skills are ignored, and data between tasks is not transferred.
"""

import heapq

import conclave
from conclave.hierarchy import Epoch, Job, JobFinished, JobStarted, Report, TaskSettled, TaskStarted, true_value

EPOCH = Epoch(term=1)  # the foreman never changes


@conclave.message
class Order:
    job: conclave.Unsigned
    task: int
    flops: conclave.Unsigned


@conclave.message
class Result:
    job: conclave.Unsigned
    task: int
    value: conclave.Unsigned


class Progress:
    def __init__(self, job: Job, owner: int, since: float) -> None:
        self.tasks, self.owner, self.since = job.tasks, owner, since
        self.done: set[int] = set()
        self.sum = 0  # of the results, which the owner verifies


@conclave.protocol("unison", family="hierarchy", uses_host=True, traits=conclave.Traits(promises=["completion"]))
class Unison(conclave.Agent):
    """a foreman assigns tasks to idle workers"""

    def __init__(self) -> None:
        self.foreman = self.peers[0]
        self.jobs: dict[int, Progress] = {}  # unfinished jobs
        self.reports: dict[int, Report] = {}  # of finished jobs, in case an owner asks again
        self.ready: list[tuple[int, int]] = []  # a heap of (job, task)
        self.idle = list(self.peers[1:]) if self.id == self.foreman else []  # a heap
        self.busy: dict[int, tuple[int, int]] = {}

    # The foreman.

    @conclave.on(Job)
    def on_job(self, owner: int, job: Job) -> None:
        if job.job in self.reports:
            self.send(owner, self.reports[job.job])
        elif self.id == self.foreman and job.job not in self.jobs:
            self.jobs[job.job] = Progress(job, owner, self.now)
            self.emit(JobStarted(epoch=EPOCH, job=job.job))
            for number, task in enumerate(job.tasks):
                if not task.after:
                    heapq.heappush(self.ready, (job.job, number))
            self.assign()

    def assign(self) -> None:
        while self.ready and self.idle:
            worker = heapq.heappop(self.idle)
            job, task = self.busy[worker] = heapq.heappop(self.ready)
            self.send(worker, Order(job, task, self.jobs[job].tasks[task].actual_flops))

    @conclave.on(Result)
    def on_result(self, worker: int, result: Result) -> None:
        if self.busy.get(worker) != (result.job, result.task):
            return
        del self.busy[worker]
        heapq.heappush(self.idle, worker)
        progress = self.jobs[result.job]
        progress.done.add(result.task)
        progress.sum = (progress.sum + result.value) % 2**64
        self.emit(TaskSettled(epoch=EPOCH, job=result.job, task=result.task, completed=True, worker=worker))
        for number, task in enumerate(progress.tasks):
            if result.task in task.after and progress.done.issuperset(task.after):
                heapq.heappush(self.ready, (result.job, number))
        if len(progress.done) == len(progress.tasks):
            self.finish(result.job)
        self.assign()

    def finish(self, job: int) -> None:
        progress = self.jobs.pop(job)
        self.emit(JobFinished(epoch=EPOCH, job=job, completed=len(progress.done), makespan=self.now - progress.since))
        self.reports[job] = Report(epoch=EPOCH, job=job, sum=progress.sum)
        self.send(progress.owner, self.reports[job])

    # A worker.

    @conclave.on(Order)
    async def on_order(self, sender: int, order: Order) -> None:
        if sender != self.foreman:
            return
        self.emit(TaskStarted(epoch=EPOCH, job=order.job, task=order.task, manager=self.foreman))
        if await self.work(order.flops):
            self.send(self.foreman, Result(order.job, order.task, true_value(order.job, order.task)))
