"""Hierarchies with real jobs: uneven hosts, heavy tails, wrong estimates, skills, deadlines, streams and created tasks.

Each task is done and paid once, no member is accused or left out, and each job ends within FACTOR times a lower bound
that job_graphs.py computes.
"""

import dataclasses
from typing import Iterator, Sequence

from draft import Case, Draft, Json, duration, expect
from job_graphs import SKILLS, Job, Member, chain_time, draw_job, least_makespan, platform_file

# Graham's bound for list scheduling is 2. The rest is for roles, teams and windows, which keep a worker from some tasks.
FACTOR = 3
START = 3  # seconds until the first job
CONTRACTORS = 8
JITTER_REPEATS_MOST = 3


def draw_members(draft: Draft, count: int, skills: Sequence[str], options: Json) -> list[Member]:
    hosts = draft.random.choice(["even hosts", "two speeds", "two speeds", "many speeds", "several cores"])
    staff = draft.random.choice(["generalists", "specialists", "specialists", "able root"]) if skills else "no skills"
    draft.features |= {hosts, staff}

    def skills_of(rank: int) -> frozenset[str]:
        if staff == "specialists":  # at least three members have each skill
            return frozenset({skills[rank % len(skills)], *draft.random.sample(list(skills), draft.random.randint(0, 1))})
        return frozenset(skills[:-1] if staff == "able root" and rank > 0 else skills)

    def speed() -> float:
        if hosts == "two speeds":
            return draft.random.choice([1, 1, 8])
        return round(draft.random.uniform(1, 4), 1) if hosts == "many speeds" else 1

    members = [Member(speed(), draft.random.choice([1, 4]) if hosts == "several cores" else 1, skills_of(rank))
               for rank in range(count)]
    if hosts == "several cores":
        options["all_cores"] = True
    if skills:
        options["roles"] = [{"skill": skill} for skill in skills]
        options["profiles"] = [{"first": rank, "abilities": [80, *(90 * (skill in member.skills) for skill in skills)]}
                               for rank, member in enumerate(members)]
    return members


def first_root(members: Sequence[Member]) -> int:
    """The rank of the weakest of the three electors, if they have the same skills."""
    if len({member.skills for member in members[:3]}) > 1:
        return 0
    return min(range(min(3, len(members))), key=lambda rank: members[rank].speed * members[rank].cores)


def working_members(members: Sequence[Member], managers: int, crashed: Sequence[int]) -> list[Member]:
    """All but the root, the crashed and as many of the weakest as there are other managers. The last one with a skill stays."""
    root = first_root(members)
    staff = [member for rank, member in enumerate(members) if rank != root and rank not in crashed]
    lacking = members[root].skills.difference(*(member.skills for member in staff))
    spare = managers - 1 + (root in crashed)
    for member in sorted(staff, key=lambda each: each.speed * each.cores):
        others = list(staff)
        others.remove(member)
        if spare > 0 and others and member.skills <= frozenset().union(*(other.skills for other in others)):
            staff, spare = others, spare - 1
    return staff + [dataclasses.replace(members[root], skills=lacking)] * bool(lacking)


def allowed_time(draft: Draft, job: Job, staff: Sequence[Member], members: Sequence[Member]) -> float:
    """No scheduler can keep a task of unknown size from a slow host, so such a chain counts at the slowest speed."""
    unknown = any(task.work != task.estimate for task in job.tasks)
    bound = max(least_makespan(job, staff), chain_time(job, members, slowest=True) * unknown)
    return FACTOR * bound + 40 * draft.network.delay + 0.1


def latest_ends(arrivals: Sequence[float], times: Sequence[float]) -> list[float]:
    """Later jobs may overtake, so each job must end with its busy period in a queue with these service times."""
    periods: list[tuple[int, float]] = []  # the number of jobs, and the end
    for arrival, time in zip(arrivals, times):
        count, end = periods.pop() if periods and arrival < periods[-1][1] else (0, arrival)
        periods.append((count + 1, end + time))
    return [end for count, end in periods for _ in range(count)]


def needless_members(result: Json, members: Sequence[Member], needed: set[str | None]) -> frozenset[str]:
    """The members that have none of the needed skills. A redesign has roles only for the work that remains."""
    if result["designs"] > 1:
        needed = needed & {None, *(each["role"] for each in result["assignments"] + result["unassigned_roles"])}
    return frozenset(f"member[{rank}]" for rank, member in enumerate(members) if not needed & {None, *member.skills})


def losses(result: Json, repeats: int, needless: frozenset[str] = frozenset()) -> Iterator[str]:
    """`needless` names the members that are able to do none of the tasks."""
    waste = result["waste"]
    if result["accusations"] or result["observed_abilities"]:
        yield f"honest members are accused: {result['accusations'] or result['observed_abilities']}"
    if waste["unplaced_members"] > len(needless.intersection(result["unassigned_agents"])) or waste["fallbacks"]:
        yield f"{result['unassigned_agents']} have no place, and {waste['fallbacks']} tasks ran as fallbacks"
    if waste["repeated_executions"] > repeats:
        yield f"{waste['repeated_executions']} repeated executions, limit {repeats}"
    for job in result["jobs"]:
        makespan = job.get("measured", {}).get("makespan_ns")
        if makespan and not job["measured"].get("lower_bound_ns", 0) <= makespan <= job["predicted"].get("upper", makespan):
            yield f"a makespan of {makespan} ns is outside the reported bounds"


def add_fault(draft: Draft, count: int, busy_for: float, root: int = 0) -> list[int]:
    """Returns the ranks that crash."""
    fault = draft.random.choice(["none", "none", "none", "root crash", "root crash", "crash", "jitter"])
    if fault == "jitter":
        draft.faults.append({"link": "jitter", "mean": duration(draft.network.delay / 5)})
    if "crash" not in fault or "able root" in draft.features:
        return []
    rank = root if fault == "root crash" else (root + draft.random.randrange(1, count)) % count
    draft.features.add(fault)
    draft.faults.append({"behaviour": "crash", "agents": f"member[{rank}]",
                         "at": duration(START + draft.random.uniform(0, busy_for))})
    return [rank]


def add_stream(draft: Draft, jobs: Sequence[Job], gap: float) -> list[float]:
    """Gives each job an owner of its own, and returns the times of arrival."""
    arrivals = [float(START)]
    for _ in jobs[1:]:
        arrivals.append(arrivals[-1] + draft.random.expovariate(1 / gap))
    priorities = len(jobs) > 1 and draft.random.random() < 0.5
    draft.features |= {*["stream"] * (len(jobs) > 1), *["priorities"] * priorities}
    for number, (job, arrival) in enumerate(zip(jobs, arrivals)):
        written = job.written() | ({"priority": draft.random.randrange(3)} if priorities else {})
        draft.add_group(f"owner{number}", 1, ["job_owner"], workload={"requests": 1, "start": duration(arrival)},
                        job_owner={"job": written})
    return arrivals


def own_workers(draft: Draft) -> Case:
    skills = SKILLS[:draft.random.choice([0, 0, 2, 3])]
    count = draft.random.choice([10, 16] if skills else [4, 10, 16])
    options: Json = {"structure": draft.random.choice(["tree", "tree", "flat", "teams", "deep", "best"]),
                     "speculate": draft.random.random() < 0.5, "enforce_deadlines": draft.random.random() < 0.5}
    draft.features |= {name for name in ("speculate", "enforce_deadlines") if options[name]}
    members = draw_members(draft, count, skills, options)
    draft.add_group("member", count, ["hierarchy_member"], hierarchy_member=options)
    median = round(max(0.3, 20 * draft.network.delay), 2)
    jobs = [draw_job(draft, count * draft.random.choice([1, 4]), median, skills) for _ in range(draft.random.choice([1, 1, 4]))]
    least = [least_makespan(job, members) for job in jobs]
    arrivals = add_stream(draft, jobs, max(least) * draft.random.choice([1, 10]))
    crashed = add_fault(draft, count, arrivals[-1] - START + least[-1], first_root(members))
    tasks = sum(len(job.executed()) for job in jobs)
    needed = {task.skill for job in jobs for task in job.executed()}
    has_jitter = any(fault.get("link") == "jitter" for fault in draft.faults)
    recovery = (2 + 40 * draft.network.delay) * len(crashed)

    def due(managers: int) -> list[float]:
        staff = working_members(members, managers, crashed)
        return [end + recovery for end in latest_ends(arrivals, [allowed_time(draft, job, staff, members) for job in jobs])]

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["hierarchy"]
        yield from expect(sum(job["completed"] for job in result["jobs"]), tasks, "tasks done")
        # A late task may get a copy, and a crashed member below the root takes those of its branch with it.
        copies = options["speculate"] or (options["enforce_deadlines"] and "wrong estimates" in draft.features)
        # Under jitter, a heartbeat can overtake the return of a reclaimed task, whose order is then sent again.
        repeats = tasks if copies or any(crashed) else has_jitter * min(JITTER_REPEATS_MOST, result["tasks_moved"])
        yield from losses(result, repeats, needless_members(result, members, needed))
        for job, arrival, end, bound in zip(result["jobs"], arrivals, due(result["structure"]["managers"]), least):
            if job["latency_ns"] > (end - arrival) * 1e9:
                yield f"a job took {job['latency_ns'] / 1e9:.1f} s, limit {end - arrival:.1f} s"
            if job["measured"]["makespan_ns"] < bound * 0.999e9:
                yield f"a job took less than the lower bound of {bound:.2f} s"

    stop_at = due(count // 2)[-1] + 1
    completion = {"completion": {"failed_most": 0, "within": duration(stop_at)}}
    case = draft.finish(f"{len(jobs)} jobs, {options['structure']} of {count} members", stop_at,
                        ["tree", "role_holder", "job_finality", "capacity", "assignment_certificate", completion],
                        oracle, 2 * stop_at * 20 * count * 400 + tasks * 20_000)
    file = f"jobs_{draft.seed}.xml"
    case.scenario["platform"] = {"file": file}
    return dataclasses.replace(case, files={file: platform_file(draft, members)})


def contractors(draft: Draft) -> Case:
    """The members sell each task, and pay for it once even if the root crashes."""
    count = draft.random.choice([4, 7])
    options = {"structure": draft.random.choice(["flat", "deep"])}
    draft.add_group("member", count, ["auctioned", "hierarchy_member"], hierarchy_member=options,
                    auctioned={"auctioneer": {"bidders": "contractor"}})
    draft.add_group("contractor", CONTRACTORS, ["bidder"], bidder={"capacity": count})
    job = draw_job(draft, 3 * count, 0.1, ())
    add_stream(draft, [job], 1)
    tasks, serial = len(job.executed()), least_makespan(job, [Member(1, 1, frozenset())])
    selling = tasks * (0.3 + 12 * draft.network.delay)
    draft.features.add("root crash")
    draft.faults.append({"behaviour": "crash", "agents": "member[0]",
                         "at": duration(START + draft.random.uniform(0, (serial + selling) / count))})

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(outcome["hierarchy"]["jobs"][0]["completed"], tasks, "tasks done")
        yield from expect(outcome["auction"]["done"], tasks, "tasks paid")
        yield from losses(outcome["hierarchy"], 0)

    stop_at = START + 5 + 2 * serial + selling
    return draft.finish(f"contractors of a {options['structure']} of {count} members", stop_at,
                        ["role_holder", "job_finality", "auction_payments"], oracle,
                        2 * stop_at * 20 * count * 400 + tasks * 100_000)


def with_policies(draft: Draft) -> Case:
    """The root staffs for a loose deadline. Some jobs have a failing task, and a crash costs at most one further job."""
    count, jobs, gap = draft.random.choice([8, 16]), 6, 4
    stops, limit = draft.random.random() < 0.7, draft.random.choice([1, 2])
    options = {"structure": draft.random.choice(["flat", "tree", "deep", "teams", "best"]), "worker_loss_limit": limit,
               "staffing": draft.random.choice(["fewest", "fewest", "all"]), "on_failure": "stop_job" if stops else "continue"}
    draft.features |= {"policies"}
    draft.add_group("member", count, ["hierarchy_member"], hierarchy_member=options)
    deadline = 6 + 200 * draft.network.delay
    job = {"tasks": 12, "layers": draft.random.choice([1, 2]), "work": "1Gf"}
    for name, requests, written in ("sound", jobs, job), ("failing", 1, {**job, "fails": "100%", "attempts": 1}):
        draft.add_group(name, 1, ["job_owner"], job_owner={"job": written, "deadline": duration(deadline), "expire": False},
                        workload={"requests": requests, "start": duration(START), "every": duration(gap)})
    crashed = add_fault(draft, count, gap * (jobs - 2))

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["hierarchy"]
        ends = result["job_ends"]
        yield from expect(ends["completed"] + ends["failed"], jobs + 1, "jobs ended")
        if ends["failed"] not in (1, 1 + bool(crashed and limit == 1)):
            yield f"{ends['failed']} jobs failed"
        yield from expect(result.get("jobs_stopped_by_failure", 0), ends["failed"] * stops, "jobs stopped")
        if not crashed and not result.get("staffing", {"unmet_choices": 1})["unmet_choices"]:
            yield from expect(result["deadlines"]["met"], jobs, "deadlines met")
        yield from losses(result, 12 * jobs)

    stop_at = START + gap * jobs + 3 * deadline + 30
    checks = ["tree", "role_holder", "job_finality", "capacity", "completion", *["job_stop"] * stops]
    return draft.finish(f"policies in a {options['structure']} of {count} members", stop_at, checks, oracle,
                        2 * stop_at * 20 * count * 400 + jobs * 12 * 20_000)


def generate(draft: Draft) -> Case:
    draft.network = dataclasses.replace(draft.network, file=None)
    kind = draft.random.random()
    return contractors(draft) if kind < 0.15 else with_policies(draft) if kind > 0.85 else own_workers(draft)
