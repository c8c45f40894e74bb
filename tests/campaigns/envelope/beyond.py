#!/usr/bin/env python3
"""Take consensus groups beyond their fault model, and require only that each run ends with a verdict.

The seeds take the protocols in turn, with a short history. Half of the replicas or more repeatedly lose their state, or are twins,
while the others are paused or cut off. The exit code is 1 if a run has no verdict.
"""

import pathlib
import random
import sys
import tempfile
from typing import Iterator, Optional

import judge
import sustained
from degraded import PROTOCOLS
from draft import Json
from program import Program

CHECKS = ["agreement", "validity", "integrity", "total_order", "belief", "durability", "progress"]


def short_history(protocol: str, slots: int) -> Json:
    if protocol == "pbft":
        return {"checkpoint": slots, "window": 2 * slots}
    return {"history": slots, **({"gc_depth": 8} if protocol == "mysticeti" else {})}


def draw_faults(stream: random.Random, replicas: int, has_disk: bool) -> list[Json]:
    faults: list[Json] = []
    for episode in range(stream.randint(1, 3)):
        names = [f"replica[{rank}]" for rank in stream.sample(range(replicas), replicas)]
        border = stream.randint((replicas + 1) // 2, replicas - 1)
        victims, others = names[:border], names[border:]
        at = f"{2000 * episode + stream.randint(500, 1900)}ms"
        loss = stream.choice([{"behaviour": "crash_recover", "state": "lost"},
                              {"behaviour": "power_failure" if has_disk else "process_kill"}])
        absence = stream.choice([{"behaviour": "pause", "agents": others}, {"link": "partition", "between": [victims, others]}])
        faults += [{**loss, "agents": victims, "at": at, "lasts": "100ms"},
                   {**absence, "at": at, "lasts": f"{stream.randint(200, 3000)}ms"}]
    if stream.random() < 0.25:
        faults.append({"behaviour": "twins", "agents": f"replica[0..{(replicas - 1) // 2}]"})
    if stream.random() < 0.25:
        faults.append({"link": "loss", "probability": "5%"})
    return faults


class BeyondTrial(sustained.Trial):
    def __init__(self, family: str, seed: int) -> None:
        self.family, self.seed = family, seed
        stream = random.Random(f"beyond {seed}")
        replicas, slots, has_disk = stream.choice([4, 4, 5, 7]), stream.choice([2, 5, 20]), stream.random() < 0.4
        group: Json = {"group": "replica", "count": replicas, "stack": [family], family: short_history(family, slots)}
        if has_disk:
            group["disk"] = {"sync": "1ms"}
        if has_disk and family == "raft":
            group[family]["fsync"] = stream.choice(["always", "periodic", "never"])
        self.title = f"{replicas} replicas{' with disks' * has_disk}, a history of {slots}"
        client = {"group": "client", "count": 2, "stack": ["consensus_client"],
                  "workload": {"arrivals": "poisson", "rate": "15/s", "duration": "8s"}}
        self.scenarios = {"beyond": {
            "title": self.title, "seed": seed, "platform": {"star": {"hosts": replicas + 2, "latency": "5ms"}},
            "agents": [group, client], "faults": draw_faults(stream, replicas, has_disk), "stop_at": "12s", "checks": CHECKS}}

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        with tempfile.TemporaryDirectory() as folder:
            problem, _ = judge.simulate(program, pathlib.Path(folder), self.scenarios["beyond"])
        yield "verdict", problem or None


def main() -> int:
    names = [protocol.name for protocol in PROTOCOLS]
    arguments = sustained.parse_arguments(__doc__, 1200, names)
    seeds = range(arguments.first, arguments.first + arguments.count)
    return sustained.check_trials([BeyondTrial(arguments.family or names[seed % len(names)], seed) for seed in seeds], arguments)


if __name__ == "__main__":
    sys.exit(main())
