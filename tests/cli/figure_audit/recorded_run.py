"""All that the audit may read of a run: its resolved scenario and its trace."""

import collections
import copy
import json
import math
import re
import statistics

import yaml

Between = collections.namedtuple("Between", "least most")  # a figure that the trace only bounds
UNITS_NS = {"ns": 1, "us": 10**3, "ms": 10**6, "s": 10**9, "min": 60 * 10**9, "h": 3600 * 10**9, "d": 86400 * 10**9}


def nanoseconds(text):
    number, unit = re.fullmatch(r"([\d.e+]+) ?([a-z]+)", text).groups()
    return round(float(number) * UNITS_NS[unit])


def median(values):
    values = list(values)
    return int(statistics.median(values)) if values else None


def overlap(periods, start, stop):
    """The time from `start` to `stop` that at least one period covers."""
    total = 0
    for since, until in sorted(periods):
        total += max(0, min(until, stop) - max(since, start))
        start = max(start, until)
    return total


class Event(dict):
    """An event or an emitted record, with `t`, its agent `by`, and its `line` in the trace."""
    __getattr__ = dict.__getitem__


class RecordedRun:
    def __init__(self, folder, derived_end=None):
        self.scenario = yaml.load((folder / "scenario.yaml").read_text(encoding="utf-8"), yaml.CSafeLoader)
        self.end = nanoseconds(self.scenario["stop_at"]) if "stop_at" in self.scenario else derived_end
        self.warm_up = nanoseconds(self.scenario.get("over_time", {}).get("after", "0s"))
        self._events = collections.defaultdict(list)
        with open(folder / "trace.jsonl", encoding="utf-8") as lines:
            header = json.loads(next(lines))
            for number, line in enumerate(map(json.loads, lines)):
                fields = line.get("record") or {**line, "name": line["event"]}
                self._events[fields["name"]].append(Event(fields, t=line["t"], by=line["agent"], line=number,
                                                          faults=line.get("faults")))
                self.last_event = line["t"]
        self.groups = {each["group"]: range(each["first"], each["first"] + each["count"]) for each in header["agents"]}
        self.names = [f"{group}[{rank}]" for group, agents in self.groups.items() for rank in range(len(agents))]
        self.agents = set(range(len(self.names)))
        self.byzantine_since = dict(header.get("byzantine_since", ()))
        self.byzantine = set(self.byzantine_since)
        self.down, self.paused = collections.defaultdict(list), collections.defaultdict(list)
        for event in self.events("stopped", "restarted", "fault_injected"):
            self._note_stop(event)

    def _note_stop(self, event):
        what, down = event.get("what", event.name), self.down[event.by]
        if what in ("stopped", "crashed") and not self.ends_down(event.by):
            down.append((event.t, math.inf))
        elif what.startswith(("restarted", "recovered")) and self.ends_down(event.by):
            down[-1] = down[-1][0], event.t
        elif what == "paused":
            pause = self.scenario["faults"][event.faults[0]]
            self.paused[event.by].append((nanoseconds(pause["from"]), nanoseconds(pause["until"])))

    def only(self, groups):
        """The run as the instance of these groups sees it."""
        part = copy.copy(self)
        part.agents = {agent for group in groups for agent in self.groups[group]}
        return part

    def events(self, *names):
        return sorted((each for name in names for each in self._events[name] if each.by in self.agents), key=lambda each: each.line)

    def honest(self, *names):
        return [each for each in self.events(*names) if each.t < self.byzantine_since.get(each.by, math.inf)]

    def group(self, agent):
        """The agent's entry in the scenario."""
        return next(each for each in self.scenario["agents"] if agent in self.groups[each["group"]])

    def peers(self, agent):
        return self.groups[self.group(agent)["group"]]

    def running(self, protocol):
        return [agent for each in self.scenario["agents"] if protocol in each.get("stack", ())
                for agent in self.groups[each["group"]] if agent in self.agents]

    def offers(self, agent):
        """The times of its requests. Those of a periodic workload count even if the agent is down."""
        workload = self.group(agent).get("workload", {})
        if workload.get("arrivals", "periodic") != "periodic" or not {"requests", "every"} <= workload.keys():
            return [each.t for each in self.events("requested") if each.by == agent]
        return range(nanoseconds(workload.get("start", "0s")), self.end, nanoseconds(workload["every"]))[:workload["requests"]]

    def ends_down(self, agent):
        return any(until == math.inf for _, until in self.down[agent])


def grouped(events, *fields):
    """Lists of events by the value of one field, or by the tuple of several."""
    groups = collections.defaultdict(list)
    for each in events:
        groups[tuple(each[field] for field in fields) if len(fields) > 1 else each[fields[0]]].append(each)
    return groups


def first(events, *fields):
    return {key: found[0] for key, found in grouped(events, *fields).items()}


def last(events, *fields):
    return {key: found[-1] for key, found in grouped(events, *fields).items()}
