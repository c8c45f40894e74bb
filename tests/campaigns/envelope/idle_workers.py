#!/usr/bin/env python3
"""Generates hierarchies with roles, direct data, late members and crashes, and requires that no worker idles beside work.

    idle_workers.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--seeds SEED...] [--members MOST] [--keep DIR]

  done    Every check passes, and the job completes.
  busy    No worker is idle for more than IDLE_BEATS heartbeats while a task waits that it could run. The time in which a
          fault is detected and repaired does not count.
  graham  Equal, independent tasks of one role end within Graham's bound, plus the time of the messages. After members
          have joined or returned, the bound applies to the rest of the job.

Exit code 1 if a law is broken.

With `--members 1000`, the links are faster in proportion, because a task that waits for its data at a saturated link could not
run on any worker.
"""

import argparse
import collections
import json
import math
import pathlib
import random
import sys
import tempfile
from typing import Any, NamedTuple, Optional

from program import Program, parse_with_program

Json = dict[str, Any]
HEARTBEAT = 0.1  # seconds, as are all times here
IDLE_BEATS = 6
RECOVERY = 2.5  # a timeout, an election, and `join_within`
STEP = HEARTBEAT / 2
TASK_TIME = 2
MEMBERS_PER_GBIT = 60
STRUCTURES = ["flat", "tree", "deep", "teams", "teams", "hybrid", "hybrid"]
SKILLS = "abc"


class Case(NamedTuple):
    scenario: Json
    tasks: list[Json]
    is_equal: bool  # the tasks are equal and independent, and have one role
    downtimes: dict[int, tuple[float, float]]  # by member


class Execution(NamedTuple):
    task: int
    member: int
    start: float
    end: float
    is_finished: bool


def draw_tasks(draw: random.Random, count: int, roles: int) -> list[Json]:
    """Independent tasks or layers of them, with exact or wrong estimates."""
    layers, is_uneven = draw.choice([1, 1, 3]), draw.random() < 0.6
    width = math.ceil(count / layers)
    tasks: list[Json] = []
    for number in range(count):
        task: Json = {"work": f"{TASK_TIME}Gf", "bytes": "100kB", "kind": draw.randrange(roles)}
        if is_uneven:
            task.update(actual_work=f"{draw.randrange(200, 1900 * TASK_TIME)}Mf", uncertainty="90%")
        if first := number // width * width:
            task["after"] = sorted({draw.randrange(first - width, first) for _ in range(2)})
        tasks.append(task)
    return tasks


def draw_case(seed: int, members_most: int) -> Case:
    draw = random.Random(seed)
    members = round(math.exp(draw.uniform(math.log(7), math.log(members_most))))
    is_equal = draw.random() < 0.4
    roles = 1 if is_equal else draw.choice([1, 2, 3])
    count = draw.randrange(members, 5 * members)
    tasks = [{"work": f"{TASK_TIME}Gf"}] * count if is_equal else draw_tasks(draw, count, roles)
    options: Json = {"structure": draw.choice(STRUCTURES), "data": draw.choice(["root", "direct"]),
                     "speculate": draw.random() < 0.5, "heartbeat": f"{HEARTBEAT}s"}
    if roles > 1:
        options["roles"] = [{"skill": skill, "needs": 50} for skill in SKILLS[:roles]]
    if not is_equal:
        options["scheduler"] = "earliest_finish"  # a static schedule keeps a task for its planned worker on purpose
    faults: list[Json] = []
    downtimes: dict[int, tuple[float, float]] = {}
    fault, at = draw.choice(["none", "crash", "crash", "late", "return"]), round(draw.uniform(0.2, 3 * TASK_TIME), 3)
    if fault == "crash":
        member = draw.randrange(members)
        faults.append({"behaviour": "crash", "agents": f"member[{member}]", "at": f"{at}s"})
        downtimes[member] = (at, math.inf)
    elif fault != "none":
        first, start, end = draw.randrange(4, members), 0 if fault == "late" else 0.5, round(at + 1, 3)
        faults.append({"behaviour": "crash_recover", "agents": f"member[{first}..{members - 1}]", "at": f"{start}s",
                       "until": f"{end}s", "state": "lost"})
        downtimes = {member: (start, end) for member in range(first, members)}
    agents = [{"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": options},
              {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": {"graph": tasks}},
               "workload": {"requests": 1}}]
    star: Json = {"hosts": members + 1}
    if members > MEMBERS_PER_GBIT:  # otherwise tasks wait for their data at the root's link, where no idle worker can help
        star["bandwidth"] = f"{math.ceil(members / MEMBERS_PER_GBIT)}Gbps"
    scenario = {"seed": seed, "title": f"{options['structure']}, {members} members, {roles} roles, {fault}",
                "platform": {"star": star}, "crypto": {"signatures": "modelled"}, "agents": agents,
                "faults": faults, "stop_at": "10min", "checks": ["tree", "completion"]}
    return Case(scenario, tasks, is_equal, downtimes)


class History:
    """Who could work at what, and which tasks were ready, from a run's results and its trace."""

    def __init__(self, case: Case, report: Json, trace: pathlib.Path) -> None:
        self.case = case
        self.executions = [Execution(each["task"], int(each["member"][len("member["):-1]), each["started_ns"] / 1e9,
                                     each["ended_ns"] / 1e9, each["end"] == "finished")
                           for each in report["outcome"]["hierarchy"]["executions"]]
        self.end = report["work_timing"]["jobs"]["active_until_ns"] / 1e9
        self.start = math.inf
        self.changes = [time for downtime in case.downtimes.values() for time in downtime]
        self.roles: list[tuple[float, int, Optional[int]]] = []  # the time, the member and its kind of task
        with trace.open() as lines:
            for line in lines:
                if any(name in line for name in ('"role_assigned"', '"job_started"', '"reorganised"', '"structure_designed"')):
                    self.note(json.loads(line))

    def note(self, event: Json) -> None:
        time, record = event["t"] / 1e9, event["record"]
        if record["name"] == "job_started":
            self.start = min(self.start, time)
        elif record["name"] == "structure_designed":
            self.roles += [(time, member, None) for member in {member for _, member, _ in self.roles}]
        elif record["name"] == "role_assigned":
            kinds = {"work": 0, **{skill: kind for kind, skill in enumerate(SKILLS)}}
            self.roles.append((time, record["holder"], kinds.get(record["role"])))
        else:
            self.changes.append(time)
            if record["reason"] == "somebody is silent":
                self.roles.append((time, record["about"], None))

    def is_up(self, member: int, time: float) -> bool:
        start, end = self.case.downtimes.get(member, (0, 0))
        return not start <= time < end

    def workers(self, time: float) -> dict[int, int]:
        kinds = {member: kind for since, member, kind in self.roles if since <= time}
        return {member: kind for member, kind in kinds.items() if kind is not None and self.is_up(member, time)}

    def waiting_tasks(self, time: float) -> set[int]:
        """A result that was lost with its worker may or may not be needed again, so its successors do not count as ready."""
        finished = [each for each in self.executions if each.is_finished and each.end <= time]
        kept = {each.task for each in finished if not each.end <= self.case.downtimes.get(each.member, (-1, 0))[0] <= time}
        begun = {each.task for each in self.executions if each.start <= time and (each.is_finished or time < each.end)}
        return {number for number, task in enumerate(self.case.tasks)
                if number not in begun and kept.issuperset(task.get("after", []))}


def busy(history: History) -> Optional[str]:
    idle_since: dict[int, float] = {}
    waiting_since: dict[int, float] = {}
    for step in range(int((history.end - history.start) / STEP)):
        time = history.start + step * STEP
        if any(change <= time < change + RECOVERY for change in history.changes):
            idle_since, waiting_since = {}, {}
            continue
        workers = history.workers(time)
        running = {each.member for each in history.executions if each.start <= time < each.end}
        idle_since = {member: idle_since.get(member, time) for member in workers if member not in running}
        waiting_since = {task: waiting_since.get(task, time) for task in history.waiting_tasks(time)}
        limit = time - IDLE_BEATS * HEARTBEAT
        idle = {workers[member]: member for member, since in idle_since.items() if since < limit}
        for task, since in waiting_since.items():
            if since < limit and (kind := history.case.tasks[task].get("kind", 0)) in idle:
                return f"at {time:.2f} s, task {task} has waited beside the idle member[{idle[kind]}] since {limit:.2f} s"
    return None


def graham(history: History) -> Optional[str]:
    if not history.case.is_equal:
        return None
    start = max([history.start] + [change + RECOVERY for change in history.changes if change < history.end])
    done = collections.Counter(each.task for each in history.executions if each.is_finished and each.end <= start)
    rounds = math.ceil((len(history.case.tasks) - len(done)) / len(history.workers(history.end)))
    bound = start + rounds * TASK_TIME + IDLE_BEATS * HEARTBEAT
    if history.changes:
        bound += TASK_TIME  # the workers are no longer in step
    return None if history.end <= bound else f"the job ends at {history.end:.2f} s, and the bound is {bound:.2f} s"


def judge(program: Program, case: Case, folder: pathlib.Path) -> Optional[str]:
    file = folder / "scenario.yaml"
    file.write_text(json.dumps(case.scenario))
    finished = program.run([file, "--trace", "--tables", "--cause-runs", "0", "--out", folder / "run"])
    if finished.returncode not in (0, 1):
        return f"done: exit code {finished.returncode}: {finished.stderr.strip()[:300]}"
    report = json.loads(finished.stdout)
    if finished.returncode != 0 or report["work"]["jobs"]["completed"] != 1:
        return f"done: {[check['detail'] for check in report['checks'] if check['verdict'] != 'pass']}"
    history = History(case, report, folder / "run/trace.jsonl")
    return next((f"{law.__name__}: {text}" for law in (busy, graham) if (text := law(history))), None)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=300)
    parser.add_argument("--seeds", type=int, nargs="+", help="these seeds instead of a range")
    parser.add_argument("--members", type=int, default=60, help="the largest number of members")
    parser.add_argument("--keep", type=pathlib.Path, help="a folder for the scenarios that break a law")
    options = parse_with_program(parser)
    broken = 0
    seeds = options.seeds or range(options.first, options.first + options.count)
    for seed in seeds:
        case = draw_case(seed, options.members)
        with tempfile.TemporaryDirectory() as folder:
            problem = judge(options.program, case, pathlib.Path(folder))
        if not problem:
            continue
        broken += 1
        print(f"seed {seed} ({case.scenario['title']}): {problem}", flush=True)
        if options.keep:
            options.keep.mkdir(parents=True, exist_ok=True)
            (options.keep / f"{seed}.yaml").write_text(json.dumps(case.scenario))
    print(f"the laws hold for {len(seeds) - broken} of {len(seeds)} scenarios")
    return int(broken > 0)


if __name__ == "__main__":
    sys.exit(main())
