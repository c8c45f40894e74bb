#!/usr/bin/env python3
"""Run systems at 50%, 75% and 200% of their computed capacity.

Seeds take the systems of capacity_systems.py in turn, and then a LAN or WAN with 1 or 1,000 clients. The exit code is 1 if a law
is broken.

A market has one auctioneer. Every run must pass and complete its work, and these laws apply:

  carries     At 50%, the run is not saturated, and its median latency is at most 2 / (1 - load) times the unqueued one.
  starts      At 75%, if messages cost processing time, that bound holds in the second half of a load that 30 clients offer from
              time 0, before any election.
  recovers    At 50%, that bound holds in the last quarter after a crash. A rotating leader or a sole receiver returns after 2 s,
              and other servers stay down.
  saturates   At 200%, the run is marked as saturated.
  bottleneck  At 200%, the run names a resource that this load exceeds.
"""

import pathlib
import random
import re
import sys
import tempfile
from typing import Iterator, Optional

import judge
import sustained
from capacity_systems import BANDWIDTH, SYSTEMS
from draft import Json
from program import Program
from sustained_systems import duration_of

# The one-way delay between two hosts in seconds, and the number of clients.
SETTINGS = [(0.0005, 1), (0.04, 1000), (0.04, 1), (0.0005, 1000)]
START = 2  # seconds for elections
COLD_START_CLIENTS = 30


def unfinished(report: Json, kind: str) -> Optional[str]:
    failed = [f"{check['name']}: {check['detail']}" for check in report["checks"] if check["verdict"] == "fail"]
    work = report["work"][kind]
    return failed[0] if failed else f"not all work completed: {work}" if work["completed"] < work["offered"] else None


class Trial(sustained.Trial):
    def __init__(self, family: str, seed: int, turn: int) -> None:
        self.family, self.seed, self.scenarios = family, seed, {}
        self.delay, clients = SETTINGS[turn % len(SETTINGS)]
        self.subject = subject = SYSTEMS[family](random.Random(f"{family} {seed}"), self.delay, clients)
        self.title = (f"{subject.title}, {subject.users['count']} clients, delay {self.delay * 1000:g} ms, "
                      f"capacity {subject.capacity():.3g}/s")

    def offer(self, program: Program, name: str, load: float, duration: float, is_cold: bool = False,
              **sections: object) -> Json:
        subject = self.subject
        workload = {"rate": f"{load * subject.capacity():.4f}/s", "arrivals": "poisson", "start": f"{0 if is_cold else START}s",
                    "duration": duration_of(duration)} | ({"payload": f"{subject.payload}B"} if subject.payload else {})
        users = subject.users | ({"count": COLD_START_CLIENTS} if is_cold else {})
        self.scenarios[name] = {
            "title": self.title, "seed": self.seed, "measure": subject.kind,
            "platform": {"star": {"latency": duration_of(self.delay / 2), "bandwidth": f"{BANDWIDTH:.0f}bps", "speed": "1Gf"}},
            "agents": [{"group": "server", **subject.servers}, {"group": "user", **users, "workload": workload}],
            **sections}
        with tempfile.TemporaryDirectory() as folder:
            problem, report = judge.simulate(program, pathlib.Path(folder), self.scenarios[name])
        if problem:
            raise sustained.NoResult(f"{name}: {problem}")
        return report

    def slow(self, report: Json, load: float, allowance: float = 0) -> Optional[str]:
        """A queue or a batch grows by 1 / (1 - load), and a unit may have to wait for the batch before its own."""
        median, bound = report["performance"]["latency_ns"]["p50"] / 1e9, 2 * self.subject.unqueued / (1 - load) + allowance
        return f"the median latency is {median:.3g} s, and its bound {bound:.3g} s" if median > bound else None

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        subject, kind, duration = self.subject, self.subject.kind, self.subject.duration
        half = self.offer(program, "half", 0.5, duration / 3)
        yield "carries", unfinished(half, kind) or self.slow(half, 0.5)
        yield "carries", "the run is marked as saturated" if half["performance"]["saturated"] else None
        if subject.servers.get("handling", "0ms") != "0ms":
            second_half = {"every": duration_of(duration / 4), "after": duration_of(duration / 4)}
            cold = self.offer(program, "cold", 0.75, duration / 2, is_cold=True, over_time=second_half)
            yield "starts", unfinished(cold, kind) or self.slow(cold, 0.75)
        last_quarter = {"every": duration_of(duration / 4), "after": duration_of(START + 0.75 * duration)}
        crashed = self.offer(program, "crash", 0.5, duration, faults=[{**subject.crash, "at": f"{START + 2}s"}],
                             over_time=last_quarter)
        yield "recovers", unfinished(crashed, kind) or self.slow(crashed, 0.5 / subject.remaining, subject.discovery())
        twice = self.offer(program, "twice", 2, duration / 4)
        timing = twice["work_timing"][kind]
        yield "saturates", unfinished(twice, kind) or (None if timing["saturated"] else "the run is not marked as saturated")
        if timing["saturated"]:
            is_named = any(re.match(name, timing["bottleneck"]) for name in subject.bottlenecks())
            yield "bottleneck", None if is_named else f"it is {timing['bottleneck']}, and not {' or '.join(subject.bottlenecks())}"


def main() -> int:
    names = list(SYSTEMS)
    arguments = sustained.parse_arguments(__doc__, 2 * len(SETTINGS) * len(names), names)
    names = [arguments.family] if arguments.family else names
    seeds = range(arguments.first, arguments.first + arguments.count)
    trials = [Trial(names[(seed - 1) % len(names)], seed, (seed - 1) // len(names)) for seed in seeds]
    return sustained.check_trials(trials, arguments)


if __name__ == "__main__":
    sys.exit(main())
