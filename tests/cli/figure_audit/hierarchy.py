"""`outcome.hierarchy`, by docs/reference/options/results.md and docs/reference/hierarchy-rules.md."""

import collections
import math
import statistics

from trace_recount import Unit, period

from .recorded_run import Between, Event, first, grouped, last, median, nanoseconds, overlap

REMOVALS = ("somebody is silent", "somebody is too slow", "somebody has lied")


def job_units(run):
    ends, units = first(run.events("job_accepted", "job_stopped"), "job"), {}
    for owner in run.running("job_owner"):
        for job, offered in enumerate(run.offers(owner), owner << 32 | 1):
            if end := ends.get(job):
                units[job] = Unit(offered, None, end.t, "completed" if end.get("failed") == 0 and end.sound else "failed")
            elif run.ends_down(owner):
                units[job] = Unit(offered, None, max(offered, run.down[owner][-1][0]), "failed")
            else:
                units[job] = Unit(offered, None, None, "open")
    return units


def deadlines(run, units):
    """Of owners that all have a deadline."""
    due = {each.job: units[each.job].offered + each.within for each in run.events("job_due")}
    met = [units[job].ended for job in due if units[job].state == "completed" and units[job].ended <= due[job]]
    cancelled = {each.job for each in run.events("job_stopped") if each.reason == "cancelled" and each.t < due[each.job]}
    counted = sum(job not in cancelled and (unit.ended is not None or due[job] <= run.end) for job, unit in units.items())
    workloads = [run.group(owner)["workload"] for owner in run.running("job_owner")]
    starts = [nanoseconds(each.get("start", "0s")) for each in workloads]
    lengths = [nanoseconds(each["duration"]) if "duration" in each else each["requests"] * nanoseconds(each["every"])
               for each in workloads]
    offers_end = max(map(sum, zip(starts, lengths)))
    start, stop = period(units.values(), run.end, (min(starts), offers_end), run.warm_up)
    return {"jobs": counted, "met": len(met), "met_share": len(met) / counted,
            "met_per_s": sum(start <= time <= stop for time in met) * 1e9 / (stop - start) if offers_end > run.warm_up else None}


def executions(run):
    """Each `task_started`, with its end `until`, whether it `finished`, and the times `off` in which it could not compute."""
    later = grouped(run.events("task_finished", "task_stopped", "task_preempted", "task_resumed"), "by", "job", "task")
    for each in run.events("task_started"):
        own = [event for event in later[each.by, each.job, each.task] if event.line > each.line]
        times = {name: [event.t for event in own if event.name == f"task_{name}"]
                 for name in ("finished", "stopped", "preempted", "resumed")}
        until = min(times["finished"] + times["stopped"] + [since for since, _ in run.down[each.by] if since >= each.t] + [run.end])
        yield Event(each, until=until, finished=until in times["finished"],
                    off=run.paused[each.by] + list(zip(times["preempted"], times["resumed"] + [until])))


def busy(started, stop=math.inf):
    return sum(max(0, min(each.until, stop) - each.t) - overlap(each.off, each.t, min(each.until, stop)) for each in started)


def computed(run, time):
    """The trace shows how long a task was held. That is its core time only on an honest member with a plain host of its own."""
    exact = (run.scenario["platform"].get("star", {}).get("hosts", 0) >= len(run.names)
             and not any(each.behaviour == "claim_and_idle" for each in run.events("fault_injected"))
             and not any(nanoseconds(each.get("handling", "0s")) for each in run.scenario["agents"]))
    return Between(0.999 * time if exact else 0, time + 1000)  # signatures take a little time


def is_worker(role):
    return not role.role.startswith(("root", "manager"))


def tenures(run):
    """Each `role_assigned`, with the time `until` which it held: a redesign, the holder's next role, or its removal.

    A member that starts a task without a worker's role counts as a worker in the same way, with the role "".
    """
    held, found, terms = [], [], collections.Counter()
    for each in run.events("structure_designed", "role_assigned", "reorganised", "member_joined", "task_started"):
        team = run.peers(each.by)
        if each.name == "member_joined":
            terms[team] = max(terms[team], each.epoch["term"])
            earlier = [role for role in found if role.holder == each.by and role.role][-1:]
            if earlier and earlier[0].get("removed_in", math.inf) < terms[team]:  # the new root has not heard of it
                held.append(Event(earlier[0], t=each.t, until=math.inf, removed_in=math.inf))
                found.append(held[-1])
        if each.name == "task_started" and not any(role.holder == each.by and is_worker(role) for role in held):
            held.append(Event(each, holder=each.by, role="", epoch=None, until=math.inf))
            found.append(held[-1])
        if each.name in ("member_joined", "task_started") or each.epoch["term"] < terms[team]:
            continue
        for role in held:
            if (run.peers(role.by) == team if each.name == "structure_designed" else
                    role.holder == each.holder and role.epoch != each.epoch if each.name == "role_assigned" else
                    role.holder == each.about and each.reason in REMOVALS):
                role.update(until=each.t, removed_in=each.epoch["term"] if each.name == "reorganised" else math.inf)
        held = [role for role in held if role.until == math.inf]
        if each.name == "role_assigned":
            held.append(Event(each, until=math.inf))
            found.append(held[-1])
    return found


def usable_cores(run, agent, workers):
    """Sellers share the places of their bidders."""
    group = run.group(agent)
    cores = run.scenario["platform"]["star"]["cores"] if group["hierarchy_member"]["all_cores"] else 1
    bidders = run.groups[group["auctioned"]["auctioneer"]["bidders"]] if "auctioned" in group["stack"] else []
    places = sum(run.group(each)["bidder"]["capacity"] for each in bidders)
    return max(cores, math.ceil(places / workers))


def load(run, units, started):
    """Of tasks with one core."""
    start, stop = min(unit.offered for unit in units.values()), max(unit.ended or run.last_event for unit in units.values())
    # The tasks of a job go on if its owner is down.
    stop = max([stop] + [each.t for each in run.events("task_settled") if run.ends_down(each.job >> 32)])
    own = grouped(started, "by")
    roles = grouped(filter(is_worker, tenures(run)), "holder")
    workers, capacity = own.keys() | roles.keys(), 0
    for agent in workers:
        absent = run.down[agent] + run.paused[agent]
        present = [(each.t, each.until) for each in roles[agent] + own[agent]]
        capacity += usable_cores(run, agent, len(workers)) * (overlap(present + absent, start, stop) - overlap(absent, start, stop))
    times, share = [busy(own[agent]) for agent in workers], busy(started, stop) / capacity
    return {"profiles": [{"agent": run.names[agent], "busy_ns": computed(run, busy(own[agent]))}
                         for agent in run.running("hierarchy_member")],
            "load_distribution": {"workers": len(workers), "busy_share": Between(share - 0.001, share),
                                  "idle": Between(times.count(0), sum(computed(run, each).least == 0 for each in times)),
                                  "busy_mean_ns": computed(run, statistics.fmean(times)),
                                  "busy_median_ns": computed(run, median(times)),
                                  "busy_least_ns": computed(run, min(times)), "busy_most_ns": computed(run, max(times))}}


def wasted(run, started):
    results = first(sorted((each for each in started if each.finished), key=lambda each: each.until), "job", "task")
    lost = [each for each in started if each.until < run.end and results.get((each.job, each.task)) is not each]
    stops = first(run.events("job_stopped", "hierarchy_job_abandoned"), "job")
    stopped = [each for each in lost if each.job in stops and stops[each.job].t <= each.until]
    return {"_stopped": len(stopped), "_stopped_ns": computed(run, busy(stopped)),
            "_repeated_ns": computed(run, busy(lost) - busy(stopped))}


def jobs(run):
    predicted, begun, finished, bounds = (first(run.events(name), "job") for name in (
        "performance_predicted", "job_started", "job_finished", "makespan_bounded"))
    if any(each.by in run.byzantine and each.get("message") == "hierarchy_profile" for each in run.events("fault_injected")):
        bounds = {}
    bounds = {job: each for job, each in bounds.items() if "auctioned" not in run.group(each.by)["stack"]}  # others do the work
    for job in first(run.events("job_submitted"), "job"):
        entry = {"job": job}
        if job in predicted:
            entry["predicted"] = {key: predicted[job][key] for key in ("makespan", "lower", "messages", "load_mean", "load_max")}
        if job in finished:
            entry["measured"] = {"makespan_ns": finished[job].t - begun[job].t}
        if job in bounds and not finished[job].failed:
            entry["measured"]["lower_bound_ns"] = bounds[job].lower
        yield entry


def organisation(run):
    design = run.events("structure_designed")[-1]
    places = [each for each in tenures(run) if each.role]
    left = {agent for agent, each in last(run.events("member_joined", "place_left"), "by").items() if each.name == "place_left"}
    held = [each for each in places if each.until == math.inf and not run.ends_down(each.holder) and each.holder not in left]
    vacant = [each for each in run.events("role_unassigned") if each.line > design.line]
    suitability = [each.suitability / 1000 for each in held] + [0] * (len(vacant) + len(places) - len(held))
    options = run.group(design.by)["hierarchy_member"]
    scheduler = options.get("scheduler", "adaptive")  # a name, or a map from the name to its options
    return {"structure": {key: design[key] for key in ("structure", "members", "levels", "span", "reason")},
            "assignments": [{"agent": run.names[each.holder], "role": each.role, "suitability": each.suitability} for each in held],
            "unassigned_roles": [{"role": each.role} for each in vacant],
            "unassigned_agents": [run.names[agent] for agent in run.running("hierarchy_member")
                                  if not run.ends_down(agent) and all(each.holder != agent for each in held)],
            "assignment_efficiency": Between(min(suitability), max(suitability)),
            "coordination": {"scheduler": scheduler if isinstance(scheduler, str) else next(iter(scheduler)),
                             "election": options["election"], "span": str(options["span"] or design.span)}}


def figures(run):
    units, started = job_units(run), list(executions(run))
    found = {"jobs": list(jobs(run)),
             "reorganisations": len({(run.peers(each.by), str(each.epoch)) for each in run.events("reorganised")}),
             "role_changes": len(run.events("role_changed")),
             "waste": {"repeated_executions": len(started) - len(first(started, "job", "task")),
                       "accusations": len(run.events("member_accused")), "fallbacks": len(run.events("fallback_executed")),
                       "false_accusations": sum(each.accused not in run.byzantine for each in run.events("member_accused"))}}
    if run.events("structure_designed"):
        found.update(organisation(run))
        found.update(_unplaced=len(found["unassigned_agents"]))
    for key, name in (("_created", "task_created"), ("_attempts", "attempt_failed")):
        found[key] = collections.Counter(each.cause for each in first(run.honest(name), "job", "task").values())
    ends = first(run.events("job_finished", "job_stopped"), "job")
    ratios = [(own["makespan_ns"] / own["lower_bound_ns"], own["lower_bound_ns"]) for job in found["jobs"]
              if (own := job.get("measured", {})).get("lower_bound_ns") and ends[job["job"]].name == "job_finished"]
    found.update(zip(("_ratio", "_bound"), max(ratios, default=())),
                 _first=min(found["jobs"], key=lambda job: job["job"], default=None),
                 _preemptions=len(run.honest("task_preempted")), **wasted(run, started))
    if abandoned := len(first(run.events("hierarchy_job_abandoned"), "job")):
        found.update(jobs_stopped_by_failure=abandoned, _offered=len(units), _abandoned_share=abandoned / len(units))
    if started:
        found.update(load(run, units, started))
    if run.events("job_due"):
        found["deadlines"] = deadlines(run, units)
    return found
