"""`outcome.hierarchy`, by "Results" and "Jobs that end early" in docs/reference/hierarchy-rules.md."""

import collections
import statistics

import trace_recount

from .recorded_run import Between, first, grouped, last, nanoseconds, overlap


def job_units(run):
    ends = first(run.events("job_accepted", "job_stopped"), "job")
    return {job: trace_recount.Unit(each.t, None, *((None, "open") if job not in ends else
                                                    (ends[job].t, "completed" if ends[job].get("failed") == 0 else "failed")))
            for job, each in first(run.events("job_submitted"), "job").items()}


def deadlines(run, units):
    due = {each.job: each.t + each.within for each in run.events("job_due")}
    met = [units[job].ended for job in due if units[job].state == "completed" and units[job].ended <= due[job]]
    cancelled = {each.job for each in run.events("job_stopped") if each.reason == "cancelled" and each.t < due.get(each.job, 0)}
    counted = sum(job not in cancelled and (units[job].ended is not None or due[job] <= run.end) for job in due)
    workloads = [run.group(owner)["workload"] for owner in run.running("job_owner")]
    starts = [nanoseconds(each.get("start", "0s")) for each in workloads]
    lengths = [nanoseconds(each["duration"]) if "duration" in each else each["requests"] * nanoseconds(each["every"])
               for each in workloads]
    start, stop = trace_recount.period(units.values(), run.end, (min(starts), max(map(sum, zip(starts, lengths)))), run.warm_up)
    return {"jobs": counted, "met": len(met), "met_share": len(met) / counted,
            "met_per_s": sum(start <= time <= stop for time in met) * 1e9 / (stop - start)}


def executions(run):
    """Each `task_started`, with its end `until` and its time `busy`."""
    ends = grouped(run.events("task_finished", "task_stopped"), "by", "job", "task")
    for each in run.events("task_started"):
        each["until"] = min([end.t for end in ends[each.by, each.job, each.task] if end.line > each.line]
                            + [since for since, _ in run.down[each.by] if since >= each.t] + [run.end])
        each["busy"] = each.until - each.t - overlap(run.paused[each.by], each.t, each.until)
        yield each


def load(run, units, started):
    start, stop = min(unit.offered for unit in units.values()), max(unit.ended or run.last_event for unit in units.values())
    busy = collections.Counter()
    for each in started:
        busy[each.by] += each.busy
    workers = set(busy) | {agent for agent, each in last(run.events("member_joined"), "by").items() if not each.reports}
    present = sum(stop - start - overlap(run.down[agent] + run.paused[agent], start, stop) for agent in workers)
    times = [busy[agent] for agent in workers]
    return {"profiles": [{"agent": run.names[agent], "busy_ns": busy[agent]} for agent in run.running("hierarchy_member")],
            "load_distribution": {"workers": len(workers), "idle": times.count(0), "busy_share": sum(times) / present,
                                  "busy_mean_ns": statistics.mean(times), "busy_median_ns": statistics.median(times),
                                  "busy_least_ns": min(times), "busy_most_ns": max(times)}}


def jobs(run):
    predicted, begun, finished, bounds = (first(run.events(name), "job") for name in (
        "performance_predicted", "job_started", "job_finished", "makespan_bounded"))
    for job in first(run.events("job_submitted"), "job"):
        entry = {"job": job}
        if job in predicted:
            entry["predicted"] = {key: predicted[job][key] for key in ("makespan", "lower", "messages", "load_mean", "load_max")}
        if job in finished:
            entry["measured"] = {"makespan_ns": finished[job].t - begun[job].t}
        if job in bounds:
            entry["measured"]["lower_bound_ns"] = bounds[job].lower
        yield entry


def organisation(run):
    design = run.events("structure_designed")[-1]
    places = last((each for each in run.events("role_assigned") if each.line > design.line), "position", "role")
    held = [each for each in places.values() if not run.ends_down(each.holder)]
    vacant = [each for each in run.events("role_unassigned") if each.line > design.line]
    suitability = [each.suitability / 1000 for each in held] + [0] * (len(vacant) + len(places) - len(held))
    options = run.group(design.by)["hierarchy_member"]
    return {"structure": {key: design[key] for key in ("structure", "members", "levels", "span", "reason")},
            "assignments": [{"agent": run.names[each.holder], "role": each.role, "suitability": each.suitability} for each in held],
            "unassigned_roles": [{"role": each.role} for each in vacant],
            "unassigned_agents": [run.names[agent] for agent in run.running("hierarchy_member")
                                  if not run.ends_down(agent) and all(each.holder != agent for each in held)],
            "assignment_efficiency": Between(min(suitability), max(suitability)),
            "coordination": {"scheduler": options.get("scheduler", "adaptive"), "election": options["election"],
                             "span": str(options["span"] or design.span)}}


def figures(run):
    units, started = job_units(run), list(executions(run))
    found = {"jobs": list(jobs(run)), "reorganisations": len(run.events("reorganised")),
             "waste": {"repeated_executions": len(started) - len(first(started, "job", "task")),
                       "accusations": len(run.events("member_accused")), "fallbacks": len(run.events("fallback_executed")),
                       "false_accusations": sum(each.accused not in run.byzantine for each in run.events("member_accused"))}}
    if run.events("structure_designed"):
        found.update(organisation(run))
    if started:
        found.update(load(run, units, started))
    if run.events("job_due"):
        found["deadlines"] = deadlines(run, units)
    return found
