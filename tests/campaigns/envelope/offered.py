#!/usr/bin/env python3
"""Check that a consensus group is offered the load that its scenario states, under loss and crashes.

The seeds take the protocols in turn. Each draws a periodic `rate`, a share of lost messages, and a crash of one replica or a
restart of all. The exit code is 1 if a law is broken.

All requests must complete, and two more laws apply:

  open    Each request is sent at the instant of its offer, so none waits for a session.
  stream  1, 100 and 1,000 clients offer their requests at the same times.
"""

import csv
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

CLIENT_COUNTS = (1, 100, 1000)
SECONDS = 5


class OfferTrial(sustained.Trial):
    def __init__(self, family: str, seed: int) -> None:
        self.family, self.seed, self.scenarios = family, seed, {}
        stream = random.Random(f"offered {seed}")
        self.rate, loss = stream.randint(20, 120), stream.randint(1, 5)
        stop = stream.choice([{"behaviour": "crash", "agents": "replica[0]"},
                              {"behaviour": "crash_recover", "agents": "replica", "lasts": f"{stream.randint(2, 6)}s"}])
        self.faults: list[Json] = [{"link": "loss", "probability": f"{loss}%"}, {**stop, "at": f"{stream.randint(500, 2000)}ms"}]
        self.title = f"{self.rate} per second, {loss}% loss, {stop['behaviour']} of {stop['agents']}"

    def requests(self, program: Program, clients: int) -> list[dict[str, str]]:
        scenario = self.scenarios[f"{clients}_clients"] = {
            "title": self.title, "seed": self.seed, "platform": {"star": {"hosts": 4 + clients, "latency": "5ms"}},
            "agents": [{"group": "replica", "count": 4, "stack": [self.family]},
                       {"group": "client", "count": clients, "stack": ["consensus_client"],
                        "workload": {"rate": f"{self.rate}/s", "duration": f"{SECONDS}s"}}],
            "faults": self.faults, "stop_at": "120s"}
        with tempfile.TemporaryDirectory() as folder:
            problem, _ = judge.simulate(program, pathlib.Path(folder), scenario, "--tables")
            if problem:
                raise sustained.NoResult(problem)
            with open(pathlib.Path(folder, "results/work_units.csv"), encoding="utf-8") as table:
                return [row for row in csv.DictReader(table) if row["kind"] == "requests"]

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        expected = [number * round(1e9 / self.rate) for number in range(SECONDS * self.rate)]
        for clients in CLIENT_COUNTS:
            requests = self.requests(program, clients)
            undone = sum(row["state"] != "completed" for row in requests)
            waited = sum(row["started_ns"] != row["offered_ns"] for row in requests)
            offers = sorted(int(row["offered_ns"]) for row in requests)
            yield "done", f"{undone} requests of {clients} clients have not completed" if undone else None
            yield "open", f"{waited} requests of {clients} clients have waited for a session" if waited else None
            yield "stream", f"{clients} clients offer {len(offers)} requests at other times" if offers != expected else None


def main() -> int:
    names = [protocol.name for protocol in PROTOCOLS]
    arguments = sustained.parse_arguments(__doc__, 60, names)
    seeds = range(arguments.first, arguments.first + arguments.count)
    return sustained.check_trials([OfferTrial(arguments.family or names[seed % len(names)], seed) for seed in seeds], arguments)


if __name__ == "__main__":
    sys.exit(main())
