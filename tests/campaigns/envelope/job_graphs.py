"""Random jobs and hosts for the family `jobs`, and the makespan that they allow, computed without Conclave."""

import dataclasses
import itertools
import random
from typing import Optional, Sequence

from draft import Draft, Json

SKILLS = ("build", "test", "review")
TAIL_MAX = 40  # the longest task, in medians
CHILDREN = 2


@dataclasses.dataclass(frozen=True)
class Member:
    speed: float  # of one core, in Gflop/s
    cores: int
    skills: frozenset[str]


@dataclasses.dataclass(frozen=True)
class Task:
    work: float  # in Gflop, as it turns out
    estimate: float
    skill: Optional[str]
    after: tuple[int, ...] = ()
    creates: bool = False  # CHILDREN tasks of the type `child` when it ends


@dataclasses.dataclass(frozen=True)
class Job:
    tasks: Sequence[Task]
    child: Task

    def written(self) -> Json:
        def task(one: Task) -> Json:
            keys: Json = {"work": flops(one.estimate), "bytes": "200B"}
            keys |= {"actual_work": flops(one.work)} if one.work != one.estimate else {}
            keys |= {"skill": one.skill} if one.skill else {}
            keys |= {"after": list(one.after)} if one.after else {}
            return keys | ({"creates": [{"type": "child", "count": CHILDREN}]} if one.creates else {})
        types = {"types": [{"name": "child", **task(self.child)}]} if any(one.creates for one in self.tasks) else {}
        return {"graph": [task(one) for one in self.tasks], **types}

    def executed(self) -> list[Task]:
        """The written tasks and those that they create."""
        return [*self.tasks, *[self.child] * (CHILDREN * sum(task.creates for task in self.tasks))]


def flops(gigaflops: float) -> str:
    return f"{round(gigaflops * 1000)}Mf"


def draw_job(draft: Draft, size: int, median: float, skills: Sequence[str]) -> Job:
    """Requires a median of at least 0.01 Gflop."""
    stream = draft.random
    heavy, surprising, dynamic = (stream.random() < share for share in (0.6, 0.4, 0.3))
    shape = stream.choice(["bag", "fork and join", "random graph"])
    draft.features |= {shape, *["heavy tail"] * heavy, *["wrong estimates"] * surprising, *["created tasks"] * dynamic}

    def task(number: int) -> Task:
        factor = min(TAIL_MAX, stream.paretovariate(1.2) / 2 ** (1 / 1.2)) if heavy else stream.uniform(0.5, 1.5)
        work = round(median * factor, 3)
        return Task(work, median if surprising else work, stream.choice(skills) if skills else None,
                    predecessors(stream, shape, number, size), dynamic and stream.random() < 0.3)
    return Job([task(number) for number in range(size)], Task(median, median, skills[0] if skills else None))


def predecessors(stream: random.Random, shape: str, number: int, size: int) -> tuple[int, ...]:
    if shape == "bag" or number == 0:
        return ()
    if shape == "fork and join":
        return tuple(range(1, number)) if number == size - 1 else (0,)
    return tuple(sorted(stream.sample(range(number), min(number, stream.choice([0, 0, 1, 2])))))


def work_time(tasks: Sequence[Task], members: Sequence[Member]) -> float:
    """By Hall's theorem, the work of each set of skills must fit the members that have one of them."""
    needed = sorted({task.skill or "" for task in tasks})
    subsets = itertools.chain.from_iterable(itertools.combinations(needed, size + 1) for size in range(len(needed)))
    return max(sum(task.work for task in tasks if (task.skill or "") in subset)
               / sum(member.speed * member.cores for member in members if "" in subset or member.skills.intersection(subset))
               for subset in subsets)


def chain_time(job: Job, members: Sequence[Member], slowest: bool = False) -> float:
    """The longest chain, if each task runs on the fastest or the slowest member with its skill."""
    def seconds(task: Task) -> float:
        speeds = [member.speed for member in members if not task.skill or task.skill in member.skills]
        return task.work / (min(speeds) if slowest else max(speeds))
    ends: list[float] = []
    for task in job.tasks:
        ends.append(max((ends[before] for before in task.after), default=0) + seconds(task) + task.creates * seconds(job.child))
    return max(ends)


def least_makespan(job: Job, members: Sequence[Member]) -> float:
    return max(work_time(job.executed(), members), chain_time(job, members))


def platform_file(draft: Draft, members: Sequence[Member]) -> str:
    """A star like that of the draft's network. The hosts after those of the members have 1 Gflop/s."""
    lines = ['<?xml version="1.0"?>', '<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">',
             '<platform version="4.1">', '<zone id="star" routing="Cluster">']
    hosts = [*members, *[Member(1, 1, frozenset())] * (draft.agents() - len(members))]
    lines += [f'<host id="host-{number}" speed="{flops(host.speed)}" core="{host.cores}"/>' for number, host in enumerate(hosts)]
    for number in range(len(hosts)):
        lines += [f'<link id="link-{number}" bandwidth="{int(draft.network.bandwidth)}bps" '
                  f'latency="{round(draft.network.delay * 5e5)}us" sharing_policy="SPLITDUPLEX"/>',
                  f'<host_link id="host-{number}" up="link-{number}_UP" down="link-{number}_DOWN"/>']
    return "\n".join([*lines, "</zone>", "</platform>", ""])
