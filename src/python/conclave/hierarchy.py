"""For hierarchies: task schedulers, job models, and the messages and events of a protocol that serves `job_owner`."""

from typing import Any, Callable, NamedTuple, Sequence

from ._components._component import Component, Entry, overrides, require_method
from ._declarations import _registry
from ._declarations._records import BuiltIn
from ._declarations._registry import ClassT
from ._native import native


def scheduler(name: str) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Scheduler, for `hierarchy_member: { scheduler: NAME }`."""
    return _registry.component("scheduler", Scheduler, name, "hierarchy")


class Task(NamedTuple):
    number: int  # its index in Problem.tasks
    name: str
    flops: int  # an estimate
    uncertainty: float  # the uncertainty of that estimate, as a fraction
    result_bytes: int
    after: tuple[int, ...]  # its predecessors, which have lower numbers
    takes: tuple[int, ...]  # the bytes that it needs from each of them


class Needs(NamedTuple):
    priority: int  # from the scenario; it takes precedence over Schedule.priorities
    cores: int
    memory: int  # in bytes


class Worker(NamedTuple):
    number: int  # its index in Problem.workers
    agent: int
    speed: int  # the speed of one core, in flops per second
    cores: int
    machine: int  # workers with the same number share a host, unless it is 0


class Problem(NamedTuple):
    """A job and the workers that will execute it. Times are in seconds."""
    job: int
    tasks: tuple[Task, ...]
    workers: tuple[Worker, ...]
    latency: float
    bits_per_second: int

    @property
    def deadline(self) -> float | None:
        """The time by which the job should end, comparable with `self.now` in plan(). None if its owner has no `deadline`."""
        time: float | None = native.job_deadline()
        return time

    def qualified(self, task: Task, worker: Worker) -> bool:
        """True if the worker has the role, the cores, the memory and the entry in `times` that the task needs."""
        return bool(native.task_qualified(task.number, worker.number))

    def duration(self, task: Task, worker: Worker) -> float:
        return float(native.task_duration(task.number, worker.number))

    def needs(self, task: Task) -> Needs:
        return Needs(*native.task_needs(task.number))

    def memory(self, worker: Worker) -> int | None:
        """The worker's memory in bytes, or None if it is unlimited."""
        size: int | None = native.worker_memory(worker.number)
        return size

    def backlog(self, worker: Worker) -> float:
        """The estimated time for which open jobs of at least this job's priority occupy the worker."""
        return float(native.worker_backlog(worker.number))

    def communication(self, size_bytes: int) -> float:
        """The estimated time from the end of a task until a successor on another host has this much of its result."""
        return float(native.task_communication(size_bytes))


class Schedule(NamedTuple):
    """Each list has an entry per task, or is empty. The rules are those of a scheduler in C++ (docs/reference/cpp-api.md)."""
    priorities: Sequence[float] = ()  # not negative; higher ones go first; by default older jobs, then upward ranks in seconds
    workers: Sequence[Worker | None] = ()  # a task without a worker is assigned online
    starts: Sequence[float] = ()  # each worker starts its tasks in this order; requires `workers`


class ReadyTask(NamedTuple):
    job: int
    number: int
    flops: int
    priority: float


class Candidate(NamedTuple):
    """A worker that can take a ready task."""
    agent: int
    tasks: int  # the number of its tasks that have not ended
    start: float  # estimated times for this task
    finish: float


class Scheduler(Component):
    """Override plan(), choose() or both. Each member of the hierarchy has its own instance."""
    id: int
    peers: range

    def plan(self, problem: Problem) -> Schedule:
        """Called at the root, once before a job starts. `self.now` is the true time.

        Earliest deadline first is `Schedule(priorities=[1e6 - problem.deadline] * len(problem.tasks))`. Set the members' `window:
        1` with it, because these priorities do not overtake a task that already waits at a worker.
        """
        return Schedule()

    def choose(self, task: ReadyTask, candidates: Sequence[Candidate]) -> Candidate:
        """Called at each manager for a ready task that has no planned worker. By default, the earliest finish time wins."""
        return min(candidates, key=lambda candidate: candidate.finish)

    @classmethod
    def _entry(cls) -> Entry:
        return _SchedulerEntry(cls)


class _SchedulerEntry(Entry):
    task, worker, problem, ready_task, candidate = Task, Worker, Problem, ReadyTask, Candidate

    def __init__(self, cls: type[Scheduler]) -> None:
        super().__init__(cls)
        self.chooses = overrides(cls, "choose")
        if not self.chooses and not overrides(cls, "plan"):
            raise TypeError(f"{cls.__name__} must define plan() or choose()")

    def plan(self, instance: Scheduler, problem: Problem) -> tuple[list[int], list[int | None], list[int]]:
        schedule = instance.plan(problem)
        if not isinstance(schedule, Schedule):
            raise TypeError(f"plan() must return a Schedule, not {type(schedule).__name__}")
        if any(len(entries) not in (0, len(problem.tasks)) for entries in schedule):
            raise ValueError(f"the lists of a Schedule must be empty or have {len(problem.tasks)} entries, one per task")
        if not set(schedule.workers) <= {None, *problem.workers}:
            raise ValueError("Schedule.workers must hold elements of Problem.workers, or None")
        if not all(0 <= priority < 1e10 for priority in schedule.priorities):
            raise ValueError("a priority must be at least 0 and less than 1e10")
        if not all(0 <= start < 1e9 for start in schedule.starts):
            raise ValueError("a start must be at least 0 and less than 1e9")

        return ([round(each * 1e9) for each in schedule.priorities], [each.agent if each else None for each in schedule.workers],
                [round(each * 1e9) for each in schedule.starts])

    def choose(self, instance: Scheduler, task: ReadyTask, candidates: Sequence[Candidate]) -> int:
        chosen = instance.choose(task, candidates)
        if chosen not in candidates:
            raise ValueError(f"choose() must return one of the candidates, not {chosen!r}")
        return candidates.index(chosen)


def job_model(name: str) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of JobModel, for `job_owner: { job_model: NAME }`."""
    return _registry.component("job_model", JobModel, name, "hierarchy")


class Attempt(NamedTuple):
    """The argument of JobModel.execute(). Its `flops` is the estimate, and that of an AttemptResult is the actual work."""
    job: int
    task: int  # the number of the task's first attempt
    name: str
    type: str  # its entry in the job's `types`, or ""
    attempt: int  # from 1
    depth: int  # 0 for a written task, otherwise its creator's plus 1
    flops: int  # the estimate


class NewTask(NamedTuple):
    """Its `type`, an entry of the job's `types`, supplies all that is not given here. Without one, its creator does.

    `after` holds the positions or names of earlier tasks in the same list.
    """
    name: str | None = None
    flops: float | None = None  # the estimate
    result_bytes: int | None = None
    skill: str | None = None
    after: Sequence[int | str] = ()  # positions or names of earlier tasks in the same list
    type: str = ""


class AttemptResult(NamedTuple):
    """A field that is None is sampled from the job's options."""
    flops: float | None = None  # the actual work
    failed: bool | None = None
    rejected: bool | None = None  # whether the task's review rejects it; a task without a review is rejected at once
    creates: Sequence[NewTask] | None = None  # ignored if the attempt fails or is rejected


class JobModel(Component):
    """Decides the work, the success and the new tasks of each attempt at a task. Each owner has its own instance.

    The job's limits `attempts` and `created_most` apply to a job model too. In this example, a plan creates a random number of
    tasks:

        @job_model("research")
        class Research(JobModel):
            def execute(self, task):
                if task.name == "plan":
                    reads = [NewTask("read", flops=1e9) for _ in range(self.random.randint(2, 5))]
                    return AttemptResult(creates=[*reads, NewTask("write", after=range(len(reads)))])
                rejected = task.name == "write" and self.random.random() < 0.5**task.attempt
                return AttemptResult(rejected=rejected)
    """
    id: int

    def execute(self, task: Attempt) -> AttemptResult:
        """Called once for each attempt, when the job is submitted. `self.random` belongs to this attempt alone."""
        raise NotImplementedError

    @classmethod
    def _entry(cls) -> Entry:
        return _JobModelEntry(cls)


def _whole_flops(flops: float | None) -> int | None:
    if flops is not None and not 0 <= flops <= 1e18:
        raise ValueError(f"flops must be between 0 and 1e18, not {flops!r}")
    return None if flops is None else round(flops)


def _predecessors(task: NewTask, position: int, positions: dict[str, list[int]]) -> list[int]:
    """The positions that the task's `after` refers to. `positions` has those of each name in its list."""
    problem = f"the NewTask at position {position} has after={task.after!r}"
    if isinstance(task.after, str):
        raise TypeError(f"{problem}; expected a list, such as [{task.after!r}]")

    for name in (each for each in task.after if isinstance(each, str)):
        if name not in positions:
            import difflib

            valid = [other for other, places in positions.items() if len(places) == 1 and places[0] < position]
            near = difflib.get_close_matches(name, valid, 1)
            raise ValueError(f"{problem}, but no task is named {name!r}" + (f"; did you mean {near[0]!r}?" if near else ""))
        if len(positions[name]) > 1:
            raise ValueError(f"{problem}, but several tasks are named {name!r}; expected a position of {positions[name]}")

    found = [positions[each][0] if isinstance(each, str) else each for each in task.after]
    if not all(0 <= earlier < position for earlier in found):
        raise ValueError(f"{problem}; expected earlier positions, or the names of earlier tasks")
    return found


class _JobModelEntry(Entry):
    attempt = Attempt

    def __init__(self, cls: type[JobModel]) -> None:
        super().__init__(cls)
        require_method(cls, "execute")

    def execute(self, instance: JobModel, task: Attempt) -> AttemptResult:
        result = instance.execute(task)
        if not isinstance(result, AttemptResult):
            raise TypeError(f"execute() must return an AttemptResult, not {type(result).__name__}")
        creates = None if result.creates is None else self._checked(list(result.creates))
        failed, rejected = (None if flag is None else bool(flag) for flag in (result.failed, result.rejected))
        return AttemptResult(_whole_flops(result.flops), failed, rejected, creates)

    @staticmethod
    def _checked(tasks: list[NewTask]) -> list[NewTask]:
        positions: dict[str, list[int]] = {}
        for position, task in enumerate(tasks):
            if not isinstance(task, NewTask):
                raise TypeError(f"AttemptResult.creates must hold NewTask objects, not {type(task).__name__}")
            if task.name:
                positions.setdefault(task.name, []).append(position)
        return [task._replace(flops=_whole_flops(task.flops), after=_predecessors(task, position, positions))
                for position, task in enumerate(tasks)]


# For protocols of your own.

class Epoch(NamedTuple):
    term: int
    revision: int = 0


class Job(BuiltIn, kind="hierarchy_job"):
    """From `job_owner`. Each task has `flops`, `actual_flops`, `bytes` and `after`."""
    job: int
    tasks: tuple[Any, ...]


class Report(BuiltIn, kind="hierarchy_report"):
    """To the owner. `sum` is that of true_value() over the completed tasks, modulo 2**64."""
    epoch: Epoch
    job: int
    failed: tuple[int, ...]
    sum: int


class JobStarted(BuiltIn, kind="job_started"):
    epoch: Epoch
    job: int


class TaskStarted(BuiltIn, kind="task_started"):
    epoch: Epoch
    job: int
    task: int
    manager: int | None


class TaskSettled(BuiltIn, kind="task_settled"):
    epoch: Epoch
    job: int
    task: int
    completed: bool
    worker: int | None


class JobFinished(BuiltIn, kind="job_finished"):
    epoch: Epoch
    job: int
    completed: int
    failed: int
    makespan: float


def true_value(job: int, task: int) -> int:
    """The correct result of a task, which lets the owner verify a report."""
    return _mix((_mix(job) + task) % 2**64)


def _mix(word: int) -> int:
    word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9 % 2**64
    word = (word ^ word >> 27) * 0x94d049bb133111eb % 2**64
    return word ^ word >> 31
