#!/usr/bin/env python3
"""Run the systems of sustained.py through long, repeated and overlapping faults. The seeds take six patterns in turn.

  heavy     85% to 90% load, and one restart, pause or partition of 1 s or 4 s
  overlap   a second fault begins while the first lasts, or 1% of the messages are lost throughout
  rolling   the members restart in turn, each for 1 s or 2 s
  flapping  one agent is cut off six times
  outage    an agent is out for 20 s; in consensus and gossip one crashes for good, and rotating leaders skip it
  upgrade   four members restart in turn, each for 5 s to 60 s; replicas may lose their state, and may have a large one

Besides `done` of sustained.py, these laws apply:

  survives  The worst latency is that of an ideal queue which stops during each fault, plus a few timeouts. At most 1.5 times the
            bytes and 2 MB are sent.
  failover  After a crash for good, completions are at most 3 plain timeouts and 3 of their longest fault-free gaps apart.
  settles   Afterwards, the median latency is at most twice the fault-free one.
"""

import math
import random
import sys
from typing import Iterator, NamedTuple, Optional

import laws
import sustained
from degraded import PROTOCOLS
from draft import Json
from program import Program
from sustained_systems import FAMILIES, LOSS, Conditions, duration_of

PATTERNS = ("heavy", "overlap", "rolling", "flapping", "outage", "upgrade")
# Their number is coprime to that of the patterns, so each meets every pattern.
USUAL_FAMILIES = ("consensus", "delivery", "consensus", "gossip", "consensus")


class Fault(NamedTuple):
    kind: str  # one of sustained.TRANSIENT, `wipe` or `crash`
    victim: str
    start: float
    length: float


class OutageTrial(sustained.Trial):
    def __init__(self, family: str, seed: int) -> None:
        self.family, self.seed, self.scenarios = family, seed, {}
        stream = random.Random(f"outages {family} {seed}")
        pattern, network = PATTERNS[seed % len(PATTERNS)], stream.choice(list(sustained.NETWORKS))
        load = stream.randint(*{"heavy": (85, 90), "outage": (30, 85)}.get(pattern, (30, 75))) / 100
        self.downtime = stream.choice([5, 5, 10, 10, 20, 60])
        self.interval = max(30, self.downtime / (1 - load))  # of an upgrade, which lets an ideal queue drain
        lossy = pattern == "overlap" and stream.random() < 0.4
        self.given = Conditions(stream, *sustained.NETWORKS[network], stream.random() < 0.5, load, "loss" if lossy else pattern,
                                {"heavy": 2, "upgrade": self.interval / 15}.get(pattern, 1.25))
        self.system = system = FAMILIES[family](self.given)
        self.victim, self.start = stream.choice(system.victims), system.duration * stream.uniform(0.1, 0.15)
        # Gossip offers a message only for some rounds, so a peer that is cut off may miss it.
        self.kinds = ("restart", "pause") if family == "gossip" else sustained.TRANSIENT
        self.members = system.agents[0]
        self.faults: list[Fault] = getattr(self, f"draw_{pattern}")(stream)
        self.patience = 80 + 4 * system.timeout + 20 * system.service
        self.stop_at = math.ceil(max(system.duration, self.faults[-1].start + self.faults[-1].length) + self.patience)
        self.title = f"{system.title}, {network}{', tcp' * self.given.tcp}, load {load:.0%}, {pattern}"

    def draw_heavy(self, stream: random.Random) -> list[Fault]:
        return [Fault(stream.choice(self.kinds), self.victim, self.start, stream.choice([1, 4]))]

    def draw_overlap(self, stream: random.Random) -> list[Fault]:
        first, second = self.draw_heavy(stream) + self.draw_heavy(stream)
        if self.given.fault == "loss":
            return [first]
        other = "node[2]" if self.members["count"] > 2 else next(each for each in self.system.victims if each != self.victim)
        return [first, second._replace(victim=other, start=first.start + first.length * stream.uniform(0.1, 0.9))]

    def draw_rolling(self, stream: random.Random) -> list[Fault]:
        length = stream.choice([1, 2])
        interval = (length + min(self.system.timeout, 2)) / (1 - self.given.load)
        return [Fault("restart", f"node[{i}]", self.start + i * interval, length) for i in range(min(self.members["count"], 7))]

    def draw_flapping(self, stream: random.Random) -> list[Fault]:
        length = stream.choice([0.3, 1])
        return [Fault(self.kinds[-1], self.victim, self.start + 4 * i * length, length) for i in range(6)]

    def draw_outage(self, stream: random.Random) -> list[Fault]:
        if self.family not in ("consensus", "gossip"):
            return [Fault(stream.choice(self.kinds), self.victim, self.start, 20)]
        for protocol in PROTOCOLS:
            if protocol.view_delays and protocol.name in self.members["stack"]:
                self.members[protocol.name] = {"skip_absent_leaders": True}
        before = [Fault(stream.choice(self.kinds[1:]), "node[3]", self.start, 4)] * stream.randint(0, 1)
        return [*before, Fault("crash", self.victim, self.start + 19 * len(before), 0)]

    def draw_upgrade(self, stream: random.Random) -> list[Fault]:
        replicas = self.family == "consensus"
        if replicas and stream.random() < 0.3:
            self.members[self.members["stack"][0]] = {"state": f"{int(3 * self.given.link(1))}B"}
        kind = "wipe" if replicas and not self.system.disk and stream.random() < 0.5 else "restart"
        return [Fault(kind, f"node[{i}]", 8 + i * self.interval, self.downtime) for i in range(min(self.members["count"], 4))]

    def written(self, fault: Fault) -> Json:
        if fault.kind == "crash":
            return {"behaviour": "crash", "agents": fault.victim, "at": duration_of(fault.start)}
        return self.transient(fault.kind, fault.victim, fault.start, fault.length)

    def stops(self) -> laws.Periods:
        """When the ideal server stands still. TCP and the reliable layers double their timeouts, which can double a silence."""
        def length(fault: Fault) -> float:
            silence = fault.length * (1 + self.system.backs_off + (self.given.tcp and fault.kind == "partition"))
            return silence + self.system.timeout * (3 if fault.kind == "crash" else 1)
        return [(fault.start, fault.start + length(fault)) for fault in self.faults]

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        system, given = self.system, self.given
        calm = self.run(program, "calm", [], self.patience)
        undone, unstable = laws.done(calm), laws.stable(system, calm)
        yield "done", undone and f"without a fault, {undone}"
        yield "stable", unstable
        if undone or unstable:
            return
        loss = [{"link": "loss", "probability": f"{LOSS:.0%}"}] * (given.fault == "loss")
        run = self.run(program, "fault", [*map(self.written, self.faults), *loss], self.patience)
        losing = [fault for fault in self.faults if fault.kind in ("restart", "wipe", "crash") or self.family == "gossip"]
        yield "done", laws.done(run, *(laws.Outage(fault.start, fault.length or math.inf, fault.victim) for fault in losing))
        if loss:
            calm = self.run(program, "loss", loss, self.patience)  # the loss lasts, so the run returns to this one
        yield "survives", laws.survives(system, given, self.stops(), run, calm)
        yield "settles", laws.settles(system, laws.drained_at(system, given, self.stops(), calm), 2, run, calm)
        if self.faults[-1].kind == "crash":
            yield "failover", laws.failover(system, self.faults[-1].start, run, calm)


def main() -> int:
    arguments = sustained.parse_arguments(__doc__, 60, list(FAMILIES))
    seeds = range(arguments.first, arguments.first + arguments.count)
    trials = [OutageTrial(arguments.family or USUAL_FAMILIES[seed % len(USUAL_FAMILIES)], seed) for seed in seeds]
    return sustained.check_trials(trials, arguments)


if __name__ == "__main__":
    sys.exit(main())
