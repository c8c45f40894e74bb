#!/usr/bin/env python3
"""Disturb random systems at default options, and check that their throughput and latency return to those of an undisturbed run.

The seeds take the families and the disturbances in turn: a burst, churn, an outage and hung members. Each also chooses a size of up
to `--largest`, a LAN or WAN, TCP, 1% loss, deadlines, and a load of 30% to 60%. The exit code is 1 if the law is broken.

The time allowed after the disturbance is (backlog + repair) / (1 - load), plus one unqueued latency. The backlog is that of a
fluid queue with the capacity that the disturbance leaves. The repair is one plain timeout, plus the fault's length if it may stop
all service, because of backoff. A hung member's `probation` is added. The law `returns` requires that every check passes, and
compares the work that is offered after that time with that of the undisturbed run:

  completed share  It must be at least 90% in that run, and may be 2 percentage points less, or 10 points with loss.
  median latency   It may be 1.25 times as long, plus one service time.
  80th percentile  It has the same bound, and one timeout more with loss.
"""

import dataclasses
import random
import sys
from typing import Iterator, Optional

import laws
import sustained
from draft import Json
from program import Program
from recovery_systems import FAMILIES
from sustained_systems import LOSS, Conditions, duration_of

DISTURBANCES = ("burst", "churn", "outage", "hang")  # their number is coprime to that of the families
SIZES = {5: 22, 10: 28, 30: 37, 100: 10, 1000: 3}  # with their weights
BURST_LOAD = 2.5
OVERHEAD = 1.1  # of headers and control messages
OBSERVED_REQUESTS = 30
OBSERVED_TIMEOUTS = 20


class RecoveryTrial(sustained.Trial):
    """All times follow from the scenario, before anything has run."""

    def __init__(self, family: str, seed: int, smallest: int = 1, largest: int = 1000) -> None:
        self.family, self.seed, self.scenarios = family, seed, {}
        stream = random.Random(f"recovery {family} {seed}")
        size = min(largest, max(smallest, stream.choices(list(SIZES), list(SIZES.values()))[0]))
        network, self.kind = stream.choice(list(sustained.NETWORKS)), DISTURBANCES[seed % len(DISTURBANCES)]
        tcp, self.lossy, deadlines = (stream.random() < share for share in (0.5, 0.5, 0.7))
        # A link that is the bottleneck is slow, because each segment costs CPU time.
        bandwidth = max(1e7, 2e5 * size) if family in ("consensus", "delivery") else 1e9
        self.given = given = Conditions(stream, sustained.NETWORKS[network][0], bandwidth, tcp, stream.randint(30, 60) / 100,
                                        "loss" if self.lossy else "none")
        self.served = served = FAMILIES[family](given, size, deadlines)
        self.start = 3 + served.unqueued + stream.random()
        self.length = max(1, served.unqueued) * (stream.choice([3, 8, 8]) if size < 1000 else 3)
        # A burst would change all later Poisson arrivals.
        self.poisson = self.kind != "burst" and stream.random() < 0.5
        fault, capacity_left = (None, 1.0) if self.kind == "burst" else self.draw_fault()
        self.faults = [fault] if fault else []
        self.recovered = self.start + self.length + self.time_allowed(capacity_left)
        # Without independent workers, one loss can delay all requests, so a few losses would decide the median of a short period.
        self.duration = self.recovered + max(OBSERVED_REQUESTS * served.service / given.load, 5 * served.unqueued,
                                             OBSERVED_TIMEOUTS * served.timeout * (self.lossy and not served.has_workers))
        # A task's random size follows from its number, so the undisturbed run offers the same tasks this much later.
        self.calm_lag = (BURST_LOAD / given.load - 1) * self.length * (self.kind == "burst" and family == "auction")
        self.title = (f"{served.title}, size {size}, {network}{', tcp' * tcp}{', loss' * self.lossy}, load {given.load:.0%}, "
                      f"{self.kind} from {self.start:.1f} s to {self.start + self.length:.1f} s")

    def draw_fault(self) -> tuple[Json, float]:
        """The fault, and the share of the capacity that remains while it lasts."""
        stream, served = self.given.random, self.served
        n = next(group["count"] for group in served.agents if group["group"] == "node")
        period = {"from": duration_of(self.start), "until": duration_of(self.start + self.length)}
        count = max(1, (n - 1) // stream.choice([3, 10]))
        if self.kind == "hang":
            return {"behaviour": served.hang, "agents": "node", "count": count, **period}, 0
        if self.kind == "outage" and stream.random() < 0.4:
            cut = stream.choice([f"node[0..{count - 1}]", f"node[{n - count}..{n - 1}]"])
            return {"link": "partition", "between": [cut, [group["group"] for group in served.agents]], **period}, 0
        only_workers = served.has_workers and stream.random() < 0.75
        crashes = {"agents": f"node[{served.electors * only_workers}..{n - 1}]", **period,
                   "state": stream.choice(["kept", "lost"]) if only_workers else "kept"}
        if self.kind == "outage":
            return {"behaviour": "crash_recover", "count": count, **crashes}, (1 - count / (n - served.electors)) * only_workers
        up, down = self.length * stream.choice([0.5, 2, 8]), self.length / 4
        useful = max(0, up - served.unqueued - served.timeout) / (up + down)  # each departure also wastes a task and a timeout
        return {"behaviour": "churn", "up": duration_of(up), "down": duration_of(down), **crashes}, useful * only_workers

    def time_allowed(self, capacity_left: float) -> float:
        """From the end of the disturbance until a fluid queue is empty, whose server then stops for the time of a repair."""
        served, load = self.served, OVERHEAD * self.given.load
        backlog = max(0, (OVERHEAD * BURST_LOAD if self.kind == "burst" else load) - capacity_left) * self.length
        repair = served.timeout + self.length * (capacity_left == 0)  # exponential backoff can double a silence
        return (repair + backlog) / (1 - load) + served.unqueued + served.probation * (self.kind == "hang")

    def scenario(self, disturbed: bool) -> Json:
        served, given = self.served, self.given
        *others, user = served.agents
        duration = self.duration + self.calm_lag * (not disturbed)
        workload: Json = {"rate": f"{given.load / served.service:.6f}/s", "duration": duration_of(duration)}
        if served.payload:
            workload["payload"] = f"{served.payload}B"
        if self.poisson:
            workload["arrivals"] = "poisson"
        if disturbed and self.kind == "burst":
            workload["profile"] = [{"for": duration_of(self.start)},
                                   {"for": duration_of(self.length), "factor": round(BURST_LOAD / given.load, 3)}, {"for": "1h"}]
        star = {"hosts": sum(group["count"] for group in served.agents), "latency": duration_of(given.delay / 2),
                "bandwidth": f"{int(given.bandwidth)}bps", "speed": "1Gf"}
        return {"title": self.title, "seed": self.seed, "platform": {"star": star},
                "network": {"transport": "tcp"} if given.tcp else {}, "agents": [*others, user | {"workload": workload}],
                "faults": [{"link": "loss", "probability": f"{LOSS:.0%}"}] * self.lossy + self.faults * disturbed,
                "stop_at": duration_of(duration + 3 * served.unqueued + 2 * served.timeout), "checks": served.checks}

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        self.scenarios = {"calm": self.scenario(False), "disturbed": self.scenario(True)}
        calm, run = (sustained.execute(program, scenario, self.served.kind) for scenario in self.scenarios.values())
        calm = dataclasses.replace(calm, units=[unit for unit in calm.units if unit.offered > self.recovered + self.calm_lag])
        yield "returns", laws.returns(self.recovered, self.served.service, self.served.timeout * self.lossy, run, calm)


def main() -> int:
    names = list(FAMILIES)
    arguments = sustained.parse_arguments(__doc__, 300, names, smallest=min(SIZES), largest=max(SIZES))
    seeds = range(arguments.first, arguments.first + arguments.count)
    trials = [RecoveryTrial(arguments.family or names[seed % len(names)], seed, arguments.smallest, arguments.largest)
              for seed in seeds]
    return sustained.check_trials(trials, arguments)


if __name__ == "__main__":
    sys.exit(main())
