"""Recomputes the units of work of a run from its trace and scenario, by the rules in docs/reference/results.md.

It shares nothing with the product's ledger. It knows the faults that the tests use: crashes, restarts and host outages.
"""

import collections
import json
import math
import statistics
from fractions import Fraction

NEVER = math.inf
Unit = collections.namedtuple("Unit", "offered started ended state number", defaults=[0])


def figures(values):
    """What the results say of a list of durations."""
    values = sorted(values)
    if not values:
        return {"count": 0, **dict.fromkeys(("min", "mean", "p50", "p90", "p95", "p99", "max"))}
    covering = {f"p{share}": next(value for rank, value in enumerate(values, 1) if 100 * rank >= share * len(values))
                for share in (90, 95, 99)}
    return {"count": len(values), "min": values[0], "mean": sum(values) // len(values), "p50": int(statistics.median(values)),
            **covering, "max": values[-1]}


def waiting_spans(units, end):
    """A unit that outlasts the last completion waits until one completes that was offered with it or later. If most of these
    units were overtaken by far, the others wait until the last offer."""
    served = [unit for unit in units if unit.state == "completed"]
    last, newest = max((unit.ended for unit in served), default=0), max((unit.offered for unit in served), default=0)
    worst = max((unit.ended - unit.offered for unit in served), default=0)
    left = [unit for unit in units if unit.ended is None or unit.ended > last]
    most_are_lost = 2 * sum(unit.offered + worst < newest for unit in left) > len(left)
    latest = max(last, *(unit.offered for unit in units)) if most_are_lost else end
    for unit in units:
        until = end if unit.ended is None else unit.ended
        if unit.ended is None or unit.ended > last:
            until = min(until, latest, *(other.ended for other in served
                                         if (other.offered, other.number) >= (unit.offered, unit.number)))
        yield unit.offered, until


def service_gaps(units, end, after=0):
    """Tests each interval between two successive events for an open unit."""
    completions = {unit.ended for unit in units if unit.state == "completed"}
    spans = set(waiting_spans(units, end))
    moments = sorted({after, *(time for span in spans for time in span if time > after)})
    gaps = []
    for since, until in zip(moments, moments[1:]):
        if any(offered <= since < ended for offered, ended in spans):
            continues = gaps and gaps[-1][1] == since and since not in completions
            gaps.append((gaps.pop()[0] if continues else since, until))
    found = {}
    for name, least in ("longest", 0), ("later", min(completions, default=NEVER)):
        longest = max(((until - since, since) for since, until in gaps if since >= least), key=lambda gap: gap[0], default=None)
        found[f"{name}_gap_ns"], found[f"{name}_gap_from_ns"] = longest or (0, None)
    return found


def nanoseconds(text):
    return int(text[:-2]) * 10**6 if text.endswith("ms") else int(text[:-1]) * 10**9


class Trace:
    def __init__(self, file, scenario):
        self.scenario, self.end = scenario, nanoseconds(scenario["stop_at"])
        self.records = collections.defaultdict(list)
        self.requested, self.down = collections.defaultdict(dict), collections.defaultdict(list)
        self.events = collections.Counter()
        with open(file, encoding="utf-8") as lines:
            header = json.loads(next(lines))
            self.groups = {group["group"]: range(group["first"], group["first"] + group["count"]) for group in header["agents"]}
            for line in map(json.loads, lines):
                self.events[line.get("event")] += 1
                self._take(line)

    def _take(self, line):
        event, record = line.get("event"), line.get("record", {})
        what = record["what"] if record.get("name") == "fault_injected" else ""
        if event == "emitted":
            self.records[record["name"]].append((line["t"], line["agent"], record))
        if event == "requested":
            self.requested[line["agent"]][line["request"]] = line["t"]
        if event == "stopped" or what == "crashed":
            self.down[line["agent"]].append([line["t"], NEVER, False])
        if event == "restarted" or what.startswith("recovered"):
            self.down[line["agent"]][-1][1:] = line["t"], what == "recovered, state lost"

    def name(self, agent):
        return next(f"{group}[{agent - agents.start}]" for group, agents in self.groups.items() if agent in agents)

    def first(self, record, key):
        """The time of the first record for each key(agent, record)."""
        times = {}
        for time, agent, fields in self.records[record]:
            times.setdefault(key(agent, fields), time)
        return times

    def offers(self, group):
        """(agent, number, time). Random arrivals are read from the trace, so their agent must not be busy or off."""
        workload = next(one for one in self.scenario["agents"] if one["group"] == group)["workload"]
        if "arrivals" in workload:
            return [(agent, *request) for agent in self.groups[group] for request in self.requested[agent].items()]
        times = [number * nanoseconds(workload["every"]) for number in range(workload["requests"])]
        return [(agent, number, time) for agent in self.groups[group] for number, time in enumerate(times, 1) if time < self.end]

    def unit(self, owner, offered, started=None, completed=None, failed=None):
        if completed is not None:
            return Unit(offered, started, completed, "completed")
        if failed is not None:
            return Unit(offered, started, failed, "failed")
        for since, until, state_lost in self.down[owner]:
            if until > offered and (since <= offered or state_lost or until == NEVER):
                return Unit(offered, started, max(since, offered), "failed")
        return Unit(offered, started, None, "open")

    def survivors(self, group):
        return [agent for agent in self.groups[group] if not self.down[agent] or self.down[agent][-1][1] != NEVER]


def requests(trace):
    issued, done = (trace.first(name, lambda agent, record: (agent, record["request"]))
                    for name in ("request_issued", "request_completed"))
    return [trace.unit(agent, time, issued.get((agent, number)), done.get((agent, number)))
            for agent, number, time in trace.offers("client")]


def broadcasts(trace):
    started = trace.first("broadcast_started", lambda agent, record: (agent, record["number"]))
    delivered = trace.first("broadcast_delivered", lambda agent, record: (record["origin"], record["number"], agent))
    units = []
    for origin, number, time in trace.offers("member"):
        times = [delivered[key] for agent in trace.groups["member"] if (key := (origin, number, agent)) in delivered]
        complete = all((origin, number, agent) in delivered for agent in trace.survivors("member"))
        units.append(trace.unit(origin, time, started.get((origin, number)), max(times) if complete else None))
    return units


def auctioned_tasks(trace):
    """Of one auctioneer, with one task in each request."""
    called = trace.first("auction_opened", lambda _, record: record["tasks"][0]["number"])
    closed = trace.first("task_closed", lambda _, record: (record["task"], record["done"]))
    return [trace.unit(agent, time, called.get(task), closed.get((task, True)), closed.get((task, False)))
            for agent, task, time in trace.offers("auctioneer")]


def bundle_tasks(trace):
    """Of one group, in which every task has one holder."""
    offered = trace.records["bundles_begun"][0][0]
    begun = trace.first("task_begun", lambda _, record: record["task"])
    left = trace.first("task_left", lambda _, record: (record["task"], record["executed"]))
    bundles = {agent: record["tasks"] for _, agent, record in trace.records["bundle_agreed"]}
    return [trace.unit(agent, offered, begun.get(task), left.get((task, True)), left.get((task, False)))
            for agent, tasks in bundles.items() for task in tasks]


def bundles(trace):
    agreed = trace.first("bundle_agreed", lambda agent, _: agent)
    return [trace.unit(agent, time, time, agreed.get(agent)) for time, agent, _ in trace.records["bundles_begun"]]


def jobs(trace):
    started = trace.first("task_started", lambda _, record: record["job"])
    ended = trace.first("job_accepted", lambda _, record: (record["job"], record["failed"] == 0))
    return [trace.unit(agent, time, started.get(job), ended.get((job, True)), ended.get((job, False)))
            for agent, number, time in trace.offers("owner") for job in [agent << 32 | number]]


def job_tasks(trace):
    size = next(one for one in trace.scenario["agents"] if one["group"] == "owner")["job_owner"]["job"]["tasks"]
    started = trace.first("task_started", lambda _, record: (record["job"], record["task"]))
    settled = trace.first("task_settled", lambda _, record: (record["job"], record["task"], record["completed"]))
    return [trace.unit(agent, time, started.get(task), settled.get((*task, True)), settled.get((*task, False)))
            for agent, number, time in trace.offers("owner") for task in [(agent << 32 | number, part) for part in range(size)]]


def tasks(trace):
    """Executions, if no member starts a task twice."""
    finished = trace.first("task_finished", lambda agent, record: (agent, record["job"], record["task"]))
    earliest = trace.first("task_finished", lambda _, record: (record["job"], record["task"]))
    units = []
    for time, agent, record in trace.records["task_started"]:
        task = record["job"], record["task"]
        end = finished.get((agent, *task))
        crash = next((since for since, _, _ in trace.down[agent] if since >= time), None)
        units.append(trace.unit(agent, time, time, end if end == earliest.get(task) else None, crash if end is None else end))
    return units


def messages(trace):
    """Of `traffic` with one message for one receiver in each request."""
    received = trace.first("message_received", lambda _, record: tuple(record["message"].values()))
    given_up = trace.first("message_settled", lambda agent, record: (agent, record["life"], record["number"],
                                                                     record["state"] != "delivered"))
    submissions = collections.defaultdict(collections.deque)
    for time, agent, record in trace.records["message_submitted"]:
        submissions[agent].append((time, (agent, record["life"], record["number"])))
    units = []
    for agent, _, time in trace.offers("source"):
        if any(since <= time < until for since, until, _ in trace.down[agent]):
            units.append(trace.unit(agent, time))
        else:
            started, message = submissions[agent].popleft()
            units.append(trace.unit(agent, time, started, received.get(message), given_up.get((*message, True))))
    return units


def _receipts(trace):
    """By origin and time of publication, for a group in which every live peer receives every message."""
    received = trace.first("gossip_received", lambda agent, record: (*record["id"].values(), agent))
    return {(origin, time): [received[key] for agent in trace.groups["peer"] if (key := (*record["id"].values(),
                                                                                         agent)) in received]
            for time, origin, record in trace.records["gossip_published"]}


def gossip_messages(trace):
    receipts = _receipts(trace)
    return [trace.unit(agent, time, time, max(receipts[agent, time])) if (agent, time) in receipts else trace.unit(agent, time)
            for agent, _, time in trace.offers("peer")]


def gossip_receipts(trace):
    return [Unit(time, time, end, "completed") for (_, time), ends in _receipts(trace).items() for end in ends]


def detections(trace):
    """Of members that never restart."""
    dead = trace.first("member_dead", lambda agent, record: (agent, record["member"]))
    return [Unit(periods[0][0], periods[0][0], max(dead[agent, member] for agent in trace.survivors("member")), "completed")
            for member, periods in list(trace.down.items()) if periods]


def suspicions(trace):
    changes = sorted((time, name == "member_suspected", name, agent, record["member"])
                     for name in ("member_suspected", "member_dead", "member_alive") for time, agent, record in trace.records[name])
    since, units = {}, []
    for time, begins, name, *pair in changes:
        if begins:
            since.setdefault(tuple(pair), time)
        elif (begun := since.pop(tuple(pair), None)) is not None:
            units.append(Unit(begun, begun, time, "completed" if name == "member_dead" else "failed"))
    return units + [trace.unit(agent, begun, begun) for (agent, _), begun in since.items()]


def operations(trace):
    ends = collections.defaultdict(collections.deque)
    for time, agent, record in trace.records["operation_ended"]:
        ends[agent, record["process"]].append({"completed" if record["end"] == "ok" else "failed": time})
    return [trace.unit(agent, time, time, **(own.popleft() if (own := ends[agent, record["process"]]) else {}))
            ._replace(number=number) for number, (time, agent, record) in enumerate(trace.records["operation_begun"])]


def orders(trace):
    """A user's kind, whose units have the numbers of their requests."""
    started = trace.first("work_unit_started", lambda agent, record: (agent, record["number"]))
    ended = trace.first("work_unit_ended", lambda _, record: (record["owner"], record["number"], record["failed"]))
    return [trace.unit(agent, time, started.get((agent, number)), ended.get((agent, number, False)),
                       ended.get((agent, number, True)))
            for agent, number, time in trace.offers("customer")]


def declared(trace):
    """The period of the scenario's workloads, which all begin at 0."""
    ends = []
    for group in trace.scenario["agents"]:
        if workload := group.get("workload"):
            every, requests = nanoseconds(workload["every"]), workload["requests"]
            if "arrivals" in workload:  # until the first agent has had all its requests
                last = [trace.requested[agent].get(requests, NEVER) for agent in trace.groups[group["group"]]]
                ends.append(min(last) + every // group["count"])
            else:
                ends.append(requests * every)
    return (0, max(ends)) if ends else None


def active_until(units, end):
    return end if any(unit.state == "open" for unit in units) else max(unit.ended for unit in units)


def offer_period(units):
    """The period of work that no workload declares."""
    last = max(unit.offered for unit in units)
    earlier = [unit.offered for unit in units if unit.offered < last]
    if not earlier:
        return last, last
    at_mean_rate = (last - min(earlier)) * (len(units) - len(earlier)) // len(earlier)
    return min(earlier), last + min(last - max(earlier), at_mean_rate)


def period(units, end, workload, after=0):
    """`workload` is the declared period, or None."""
    first, declared_end = workload or offer_period(units)
    start = max(first, after)
    stop = max(start, min(declared_end, end))
    ends = [unit.ended for unit in units if unit.state == "completed"]
    if not ends or stop == start > max(ends):
        return start, max(stop, active_until(units, end))
    inside, last = sum(time <= min(declared_end, end) for time in ends), max(stop, *ends)
    if stop == start or 2 * inside < len(ends):
        return start, last
    return start, stop if start > first or Fraction(len(ends), last - start) < Fraction(inside, stop - start) else last


def times(units, since="offered", until="ended"):
    return figures(getattr(unit, until) - getattr(unit, since) for unit in units if unit.state == "completed")


def interval(units, start, stop, after, first, last):
    """Counts, rates and the mean number of open units. An end on a border belongs to the earlier interval."""
    ended = [unit for unit in units if unit.ended is not None and (start < unit.ended <= stop or first and unit.ended == start)]
    done = [unit for unit in ended if unit.state == "completed"]
    begun = sum(start <= unit.offered < stop or last and unit.offered == stop for unit in units)
    open_ns = sum(max(0, min(stop, NEVER if unit.ended is None else unit.ended) - max(start, unit.offered)) for unit in units)
    return {"begun": begun, "done": len(done), "failed": len(ended) - len(done), "open": open_ns / (stop - start),
            "latency": times(unit for unit in done if unit.offered >= after)}
