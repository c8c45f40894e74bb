#!/usr/bin/env python3
"""Run consensus under sustained load with a replica that crashes for good or turns Byzantine, and check four laws.

The seeds take the six protocols in turn. A seed chooses a LAN or WAN, TCP or not, disks, stake, the layer `coded`, and Poisson
arrivals at 30% to 75% of the capacity that the fault leaves. Each scenario runs without its fault first.

The fault leaves the whole link unless leaders rotate and are not skipped. `done` and `stable` of sustained.py apply, and two more
laws:

  timers    No timer that expires exceeds its plain default by more than 4 times the fault-free latency.
  degrades  The fault costs no more than its timeouts and their backlog, that backlog does not grow, and at most 1.5 times the
            bytes are sent, or twice with twins.
"""

import math
import random
import sys
from typing import Iterator, NamedTuple, Optional

import laws
import sustained
from draft import Json
from program import Program
from sustained_systems import Conditions, System, duration_of, poisson

DURATION = 40
EVERY = 0.05  # seconds between two requests of all clients together
CODED_TRANSMISSIONS = 6  # of a payload, one after the other (src/protocols/coded/options.hpp)
BYZANTINE = ("silent", "twins", "two_faced", "equivocate", "withhold_votes")


class Protocol(NamedTuple):
    name: str
    delays: int  # from a request to its result
    timeout: float = 1  # its plain default, or that of the client's `retry` if that is longer
    view_delays: int = 0  # of one view, if its leaders rotate and propose one after the other
    views: int = 1  # in a leader's turn
    timeouts: int = 1  # that the turn of a faulty leader costs (consensus.md)
    stake: bool = True
    byzantine: bool = True


PROTOCOLS = (Protocol("pbft", 5, timeout=2, timeouts=2, stake=False),
             Protocol("hotstuff", 9, view_delays=2, views=4, timeouts=3),
             Protocol("tendermint", 5, view_delays=3, timeouts=2),
             Protocol("simplex", 5, view_delays=2),
             Protocol("mysticeti", 6, timeouts=2),
             Protocol("raft", 4, timeouts=2, stake=False, byzantine=False))


def remaining_capacity(protocol: Protocol, given: Conditions, faulty_turns: float) -> float:
    """The share of a leader's link that carries requests, if batches take a quarter of the plain timeout (timers.md)."""
    batch = protocol.timeout / 4
    view = batch + protocol.view_delays * (given.delay + 0.001) + given.slow_start(batch * given.link(1) / 3)
    views = (1 - faulty_turns) * protocol.views
    useful = views - faulty_turns * (protocol.views > 1)  # the votes that go to a faulty leader are lost
    return useful * batch / (views * view + faulty_turns * protocol.timeouts * protocol.timeout)


class DegradedTrial(sustained.Trial):
    def __init__(self, seed: int) -> None:
        self.family, self.seed, self.scenarios = "degraded", seed, {}
        stream = random.Random(f"degraded {seed}")
        self.protocol = protocol = PROTOCOLS[seed % len(PROTOCOLS)]
        network, n = stream.choice(list(sustained.NETWORKS)), stream.choice([4, 7])
        fault = stream.choice(BYZANTINE) if protocol.byzantine and stream.random() < 0.5 else "crash"
        self.given = given = Conditions(stream, *sustained.NETWORKS[network], stream.random() < 0.5, stream.randint(30, 75) / 100,
                                        fault)
        disk, coded, stake = stream.random() < 0.5, stream.random() < 0.4, protocol.stake and stream.random() < 0.5
        skips = protocol.view_delays > 0 and fault in ("crash", "silent") and stream.random() < 0.5
        weights = [stream.randint(2, 4) if stake else 1 for _ in range(n)]
        weights[0] = min(weights[0], sum(weights[1:]) // 3)
        self.victim = "node[leader]" if protocol.name == "raft" else "node[0]"

        capacity = remaining_capacity(protocol, given, weights[0] / sum(weights)) if protocol.view_delays and not skips else 1
        service = given.load * capacity * EVERY
        payload = service * given.link(n - 1) / max(n - 1, CODED_TRANSMISSIONS * coded)
        node: Json = {"group": "node", "count": n, "stack": [*["coded"] * coded, protocol.name]}
        node |= {"disk": {"sync": "1ms"}} if disk else {}
        node |= {"stake": weights} if stake else {}
        node |= {protocol.name: {"skip_absent_leaders": True}} if skips else {}
        clients = {"group": "client", "count": 4, "stack": ["consensus_client"], "consensus_client": {"replicas": "node"},
                   "workload": poisson(4 * EVERY, DURATION, payload)}
        delays = protocol.delays + coded * (4 if protocol.views > 1 else 1)
        unqueued = (delays * (given.delay + 0.001) + 2 * given.slow_start(2 * payload) + 2 * service) / (1 - service / EVERY)
        features = "".join(f", {name}" for name, used in dict(disks=disk, stake=stake, coded=coded, skipping=skips).items() if used)
        self.system = System(f"{protocol.name}, {n} replicas{features}", [node, clients], "requests",
                             ["agreement", "validity", "total_order", "integrity"], "progress", DURATION, service, unqueued,
                             protocol.timeout, [self.victim], disk=disk)
        self.outage = laws.Outage(DURATION * stream.uniform(0.1, 0.2), math.inf)
        self.patience = 40
        self.stop_at = DURATION + self.patience
        self.title = (f"{self.system.title}, {network}{', tcp' * given.tcp}, load {given.load:.0%} of {capacity:.0%}, "
                      f"{fault} of {self.victim}")

    def fault(self) -> Json:
        start = {"at": duration_of(self.outage.start)} if self.given.fault in ("crash", "silent") else {}
        return {"behaviour": self.given.fault, "agents": self.victim, **start}

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        calm = self.run(program, "calm", [], self.patience)
        undone, unstable = laws.done(calm), laws.stable(self.system, calm)
        yield "done", undone and f"without a fault, {undone}"
        yield "stable", unstable
        if undone or unstable:
            return
        run = self.run(program, "fault", [self.fault()], self.patience)
        yield "done", laws.done(run)
        yield "timers", laws.timers(self.system, run, calm)
        yield "degrades", laws.degrades(self.system, self.given, self.protocol.timeouts, run, calm)


def main() -> int:
    arguments = sustained.parse_arguments(__doc__, count=60)
    seeds = range(arguments.first, arguments.first + arguments.count)
    return sustained.check_trials([DegradedTrial(seed) for seed in seeds], arguments)


if __name__ == "__main__":
    sys.exit(main())
