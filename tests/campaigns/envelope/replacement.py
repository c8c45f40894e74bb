#!/usr/bin/env python3
"""Replace all members of a consensus group one by one, at 60% load over TCP and with one more fault.

The seeds take Raft and Tendermint in turn. A seed chooses a LAN or WAN, disks, snapshots, stake, whether a replacement is one
change or two, and a fault that begins near a change. The first members shut down before the workload ends.

`done` of sustained.py applies, with eight safety checks and 20 s for each request and each change. Raft always gets snapshots if
one connection cannot carry its log in that time.
"""

import random
import sys
from typing import Iterator, Optional

import laws
import sustained
from degraded import BYZANTINE
from draft import Json
from program import Program
from sustained_systems import LOSS, Conditions, System, duration_of, poisson

PROTOCOLS = ("raft", "tendermint")
LOAD = 0.6
EVERY = 0.16  # seconds between two requests of all clients together
INTERVAL = 6  # seconds between two replacements
WITHIN = 20  # seconds for each request and each change
CHECKS = ["agreement", "validity", "total_order", "integrity", "certificates", "configuration", "belief", "durability"]


def replacements(n: int, in_two_steps: bool) -> list[Json]:
    changes: list[Json] = []
    for rank in range(n):
        at, add, remove = {"at": f"{(rank + 1) * INTERVAL}s"}, {"add": f"node[{n + rank}]"}, {"remove": f"node[{rank}]"}
        changes += [at | add, at | remove] if in_two_steps else [at | add | remove]
    return changes


class ReplacementTrial(sustained.Trial):
    def __init__(self, protocol: str, seed: int) -> None:
        self.family, self.seed, self.scenarios = protocol, seed, {}
        stream = random.Random(f"replacement {protocol} {seed}")
        byzantine = protocol == "tendermint"
        network, n = stream.choice(list(sustained.NETWORKS)), stream.choice([4, 5] if byzantine else [3, 5])
        fault = stream.choice([*sustained.TRANSIENT, "loss", "crash", *[stream.choice(BYZANTINE)] * byzantine])
        self.given = given = Conditions(stream, *sustained.NETWORKS[network], True, LOAD, fault)
        disk, snapshots, stake = stream.random() < 0.5, stream.random() < 0.5, byzantine and stream.random() < 0.5
        # Raft's leader sends to the other members and one newcomer, and Tendermint's proposer to the whole group.
        receivers, service = 2 * n - 1 if byzantine else n, LOAD * EVERY
        growth = LOAD * given.link(receivers) / receivers  # of the log, in bytes per second
        # Raft's last newcomer replays the whole log over one connection, for which a lossy WAN is too slow.
        snapshots |= not byzantine and n * INTERVAL * growth / (given.link(1) - growth) > WITHIN
        node: Json = {"group": "node", "count": 2 * n, "stack": [protocol], "members": f"node[0..{n - 1}]",
                      "changes": replacements(n, stream.random() < 0.5)}
        node |= {"disk": {"sync": "1ms"}} if disk else {}
        node |= {"stake": [stream.randint(10, 14) for _ in range(2 * n)]} if stake else {}
        node |= {protocol: {"history": 10, "state": f"{int(given.link(1) / 4)}B"}} if snapshots else {}

        shutdown = n * INTERVAL + WITHIN
        clients = {"group": "client", "count": 4, "stack": ["consensus_client"], "consensus_client": {"replicas": "node"},
                   "workload": poisson(4 * EVERY, shutdown + INTERVAL, growth * EVERY)}
        # A lasting fault hits one of the first members, so the plan repairs it.
        self.victim = f"node[{stream.randrange(2 * n if fault in sustained.TRANSIENT else n)}]"
        if fault in ("restart", "pause") and stream.random() < 0.5:
            self.victim = "node[leader]"
        features = "".join(f", {name}" for name, used in dict(disks=disk, snapshots=snapshots, stake=stake).items() if used)
        self.system = System(f"{protocol}, {n} members{features}", [node, clients], "requests", CHECKS, "progress",
                             shutdown + INTERVAL, service, unqueued=0, timeout=1, victims=[self.victim], disk=disk)
        self.outage = laws.Outage(stream.randint(1, n) * INTERVAL + stream.uniform(-0.5, 1), stream.choice([1, 4]))
        leaving = [f"node[{rank}]" for rank in range(n)]
        if fault in ("crash", *BYZANTINE):
            leaving.remove(self.victim)
        self.shutdown = {"behaviour": "crash", "agents": leaving, "at": f"{shutdown}s"}
        self.stop_at = shutdown + INTERVAL + WITHIN
        self.title = f"{self.system.title}, {network}, " + (f"{LOSS:.0%} loss" if fault == "loss" else f"{fault} of {self.victim}")

    def fault(self) -> Json:
        if self.given.fault in ("loss", *sustained.TRANSIENT):
            return super().fault()
        start = {"at": duration_of(self.outage.start)} if self.given.fault in ("crash", "silent") else {}
        return {"behaviour": self.given.fault, "agents": self.victim, **start}

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        yield "done", laws.done(self.run(program, "fault", [self.fault(), self.shutdown], WITHIN))


def main() -> int:
    arguments = sustained.parse_arguments(__doc__, 200, PROTOCOLS)
    seeds = range(arguments.first, arguments.first + arguments.count)
    trials = [ReplacementTrial(arguments.family or PROTOCOLS[seed % len(PROTOCOLS)], seed) for seed in seeds]
    return sustained.check_trials(trials, arguments)


if __name__ == "__main__":
    sys.exit(main())
