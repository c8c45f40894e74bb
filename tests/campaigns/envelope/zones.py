#!/usr/bin/env python3
"""Take a zone out of a group of `--size` agents for `--outage` seconds at light load, and check that the group returns to normal.

A zone is just under a third of the group: its first or its last agents. It is cut off, paused or restarted. The seeds take the
systems and these six faults in turn. Each runs with and without its fault, and again with twice the work.

Besides `done` of sustained.py, these laws apply:

  settles  Afterwards, the median latency is at most 1.5 times the fault-free one.
  quiet    Further work costs at most 1.5 times its fault-free bytes, so recovery traffic must end.
"""

import dataclasses
import sys
from typing import Any, Iterator, Optional

import laws
import sustained
from degraded import PROTOCOLS
from draft import Json
from program import Program
from sustained_systems import System, duration_of, poisson

START = 10.1
FAULTS = [(kind, last) for kind in sustained.TRANSIENT for last in (False, True)]


def systems(n: int, duration: float) -> dict[str, System]:
    """Their number is coprime to that of the faults."""
    def system(kind: str, checks: list[str], stack: list[str], *users: Json, **settings: Any) -> System:
        members = {"group": "node", "count": n, "stack": stack, **settings}
        return System("", [members, *users], kind, checks, "", duration, service=0, unqueued=0, timeout=0, victims=[])

    def user(protocol: str, every: float, **options: Any) -> Json:
        return {"group": "user", "count": 1, "stack": [protocol], protocol: options,
                "workload": {"every": duration_of(every), "duration": duration_of(duration)}}

    client, posts = user("consensus_client", 0.5, replicas="node", outstanding=500), poisson(n / 2, duration, 500)
    found = {protocol.name: system("requests", ["agreement"], [protocol.name], client) for protocol in PROTOCOLS}
    for order in ("fifo", "causal"):
        found[order] = system("messages", ["no_duplication", f"{order}_order"], ["exactly_once", order, "traffic"],
                              traffic={"pattern": "random"}, workload=poisson(1, duration, 500))
    for layers in (["sequencer"], ["fifo", "atomic_broadcast"]):
        found[layers[-1]] = system("messages", ["no_duplication", "common_order"], ["exactly_once", *layers, "traffic"],
                                   traffic={"pattern": "all"}, workload=posts)
    found["gossipsub"] = system("gossip_messages", [], ["gossipsub", "gossip_peer"], workload=posts,
                                overlay={"random_regular": {"degree": min(12, (n - 1) // 2 * 2)}})
    found["auction"] = system("auctioned_tasks", ["auction_holders", "auction_payments"], ["bidder"],
                              user("auctioneer", 1, bidders="node", tasks=[{"operations": f"{n // 4}Gf", "due": "1h"}]))
    found["hierarchy"] = system("jobs", ["tree", "role_holder"], ["hierarchy_member"],
                                user("job_owner", 4, members="node", job={"tasks": n, "layers": 2, "work": "1Gf"}))
    return found


class ZoneTrial(sustained.Trial):
    def __init__(self, family: str, seed: int, size: int, outage: float) -> None:
        self.family, self.seed, self.scenarios, self.size = family, seed, {}, size
        self.system = systems(size, 30 + 3 * outage)[family]
        self.outage = laws.Outage(START, outage)
        self.kind, last = FAULTS[seed % len(FAULTS)]
        border = size - (size - 1) // 3 if last else (size - 1) // 3
        parts = [f"node[0..{border - 1}]", f"node[{border}..{size - 1}]"]
        self.victim, self.rest = reversed(parts) if last else parts
        self.title = f"{size} agents, {self.kind} of {self.victim} for {outage} s"

    def fault(self) -> Json:
        fault = self.transient(self.kind, self.victim, self.outage.start, self.outage.length)
        return fault | {"between": [self.victim, self.rest]} if self.kind == "partition" else fault

    def run_for(self, program: Program, name: str, faults: list[Json], duration: float) -> laws.Run:
        system = systems(self.size, duration)[self.family]
        self.scenarios[name] = {
            "title": self.title, "seed": self.seed, "agents": system.agents, "faults": faults,
            "platform": {"star": {"hosts": self.size + 1, "latency": "20ms", "bandwidth": "1Gbps"}},
            "stop_at": duration_of(duration + 60 + self.size // 4), "checks": system.checks}
        return sustained.execute(program, self.scenarios[name], system.kind)

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        duration = self.system.duration
        calm, calm_longer, run, longer = (self.run_for(program, f"{name}_{times}", faults, times * duration)
                                          for name, faults in (("calm", []), ("fault", [self.fault()])) for times in (1, 2))
        later = [unit for unit in run.units if unit.offered > self.outage.start + self.outage.length]
        yield "done", laws.done(dataclasses.replace(run, units=later))
        yield "settles", laws.settles(self.system, 2 * duration / 3, 1.5, run, calm)
        yield "quiet", laws.quiet(run, longer, calm, calm_longer)


def main() -> int:
    names = list(systems(4, 1))
    arguments = sustained.parse_arguments(__doc__, len(names) * len(FAULTS), names, size=22, outage=10)
    seeds = range(arguments.first, arguments.first + arguments.count)
    trials = [ZoneTrial(arguments.family or names[seed % len(names)], seed, arguments.size, arguments.outage) for seed in seeds]
    return sustained.check_trials(trials, arguments)


if __name__ == "__main__":
    sys.exit(main())
