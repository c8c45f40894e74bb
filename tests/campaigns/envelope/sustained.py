#!/usr/bin/env python3
"""Run random systems under sustained load at default options, and check the laws of laws.py.

A seed chooses a system, a LAN or WAN, TCP or not, and Poisson arrivals at 30% to 75% of the bottleneck. It also chooses no fault,
1% loss, or a restart, pause or partition of 1 s or 4 s. Each scenario runs without its fault first.
The exit code is 1 if a law is broken.

  done       Every check passes and all work completes. Only what a restarted owner has lost may fail, and it must not stay open.
  stable     Without a fault the median latency does not grow, and is at most 3 times that of an ideal queue with the same
             arrivals.
  recovers   A fault costs no more than its length, its backlog and the plain default timeouts explain, and at most 1.5 times the
             bytes.
  rate       `completed_per_s` is the rate of completions over the declared duration, although `stop_at` is much later.
  honest     The family's liveness checker fails if `within` is 90% of the worst latency.
  inert      A loss or crash that begins 1 ns before `stop_at` changes no latency.
  accounted  The busy time of a hierarchy's members equals the hosts' computing time, within 1 ms.
"""

import argparse
import collections
import concurrent.futures
import csv
import json
import math
import os
import pathlib
import random
import sys
import tempfile
from typing import Iterator, Optional, Sequence

import judge
import laws
from draft import Json
from envelope import positive
from program import Program, parse_with_program
from sustained_systems import FAMILIES, LOSS, Conditions, duration_of

# The one-way delay between two hosts in seconds, and the access bandwidth in bits per second.
NETWORKS = {"lan": (0.0005, 1e8), "wan": (0.04, 2e7)}
TRANSIENT = ("restart", "pause", "partition")


class NoResult(Exception):
    """The program crashed, or exceeded its CPU time."""


def execute(program: Program, scenario: Json, kind: str) -> laws.Run:
    with tempfile.TemporaryDirectory() as folder:
        problem, report = judge.simulate(program, pathlib.Path(folder), scenario, "--tables")
        if problem:
            raise NoResult(problem)
        with open(pathlib.Path(folder, "results/work_units.csv"), encoding="utf-8") as table:
            units = sorted(laws.Unit(int(row["offered_ns"]) / 1e9, row["owner"], row["state"],
                                     int(row["latency_ns"]) / 1e9 if row["state"] == "completed" else math.inf)
                           for row in csv.DictReader(table) if row["kind"] == kind)
    if not units:
        raise NoResult(f"the ledger has no {kind}")
    failed = {check["name"]: check["detail"] for check in report["checks"] if check["verdict"] == "fail"}
    timers = {timer["option"]: timer["value_ns"] / 1e9 for timer in report["outcome"].get("consensus", {}).get("timers", [])}
    # The members of a pipeline only wait while bidders compute.
    workers = next((report["outcome"][name] for name in ("auction", "bundles", "hierarchy") if name in report["outcome"]), None)
    busy = workers["busy_ns"] / 1e9 if workers else None
    computing = sum(host["computing_ns"] for host in report["metrics"]["hosts"]) / 1e9
    return laws.Run(failed, units, report["work_timing"][kind]["completed_per_s"], report["metrics"]["bytes_sent"], timers,
                    busy, computing)


class Trial:
    """The scenarios of one seed."""

    def __init__(self, family: str, seed: int) -> None:
        self.family, self.seed = family, seed
        stream = random.Random(f"{family} {seed}")
        network = stream.choice(list(NETWORKS))
        self.given = given = Conditions(stream, *NETWORKS[network], stream.random() < 0.5, stream.randint(30, 75) / 100,
                                        stream.choice(["none", "none", "loss", *TRANSIENT]))
        self.system = system = FAMILIES[family](given)
        self.victim = stream.choice(system.victims)
        # A restart loses the work that its agent holds or is offered. For gossip, so does a pause (gossip-rules.md).
        loses = given.fault == "restart" or (given.fault, family) == ("pause", "gossip")
        self.outage = laws.Outage(system.duration * stream.uniform(0.2, 0.3), stream.choice([1, 4]) * (given.fault in TRANSIENT),
                                  self.victim if loses else None)
        self.patience = stream.choice([40, 80]) + 4 * system.timeout + 20 * system.service  # from the last offer to the end
        self.stop_at = math.ceil(system.duration + self.patience)
        self.late_fault = stream.choice([{"link": "loss", "probability": "1%"},
                                         {"behaviour": "crash", "agents": system.victims[0]}])
        fault = f"{given.fault} of {self.victim} for {self.outage.length} s" if self.outage.length else f"fault: {given.fault}"
        self.title = f"{system.title}, {network}{', tcp' * given.tcp}, load {given.load:.0%}, {fault}"
        self.scenarios: dict[str, Json] = {}  # that have run, by name

    def fault(self) -> Json:
        if self.given.fault == "loss":
            return {"link": "loss", "probability": f"{LOSS:.0%}"}
        return self.transient(self.given.fault, self.victim, self.outage.start, self.outage.length)

    def transient(self, kind: str, victim: str, start: float, length: float) -> Json:
        everybody = [group["group"] for group in self.system.agents]
        fault = {"restart": {"behaviour": "process_kill" if self.system.disk else "crash_recover", "agents": victim},
                 "wipe": {"behaviour": "crash_recover", "agents": victim, "state": "lost"},
                 "pause": {"behaviour": "pause", "agents": victim},
                 "partition": {"link": "partition", "between": [victim, everybody]}}[kind]
        return {**fault, "at": duration_of(start), "lasts": duration_of(length)}

    def run(self, program: Program, name: str, faults: list[Json], within: float) -> laws.Run:
        system, given = self.system, self.given
        star = {"hosts": sum(group["count"] for group in system.agents), "latency": duration_of(given.delay / 2),
                "bandwidth": f"{int(given.bandwidth)}bps", "speed": "1Gf"}
        self.scenarios[name] = {
            "title": self.title, "seed": self.seed, "crypto": {"signatures": "modelled", "sign": "20us", "verify": "50us"},
            "platform": {"star": star}, "network": {"transport": "tcp"} if given.tcp else {}, "agents": system.agents,
            "faults": faults, "stop_at": f"{self.stop_at}s",
            "checks": [*system.checks, {system.liveness: {"within": duration_of(within)}}]}
        return execute(program, self.scenarios[name], system.kind)

    def findings(self, program: Program) -> Iterator[tuple[str, Optional[str]]]:
        system = self.system
        calm = self.run(program, "calm", [], self.patience)
        undone, unstable = laws.done(calm), laws.stable(system, calm)
        yield "done", undone and f"without a fault, {undone}"
        yield "stable", unstable
        yield "rate", laws.rate(system, calm)
        if calm.busy is not None:
            yield "accounted", laws.accounted(calm)
        if undone or unstable:
            return  # the other laws compare with a sound run
        if self.given.fault == "none":
            yield "honest", laws.honest(system, self.run(program, "honest", [], laws.TIGHT_BOUND * calm.worst()), calm)
            late = {**self.late_fault, "at": f"{self.stop_at * 10**9 - 1}ns"}
            yield "inert", laws.inert(self.run(program, "inert", [late], self.patience), calm)
        else:
            run = self.run(program, "fault", [self.fault()], self.patience)
            yield "done", laws.done(run, self.outage)
            yield "recovers", laws.recovers(system, self.given, self.outage, run, calm)
            yield "rate", laws.rate(system, run)
            if run.busy is not None:
                yield "accounted", laws.accounted(run)

    def check(self, program: Program) -> dict[str, Optional[str]]:
        """The laws that were checked, each with its first complaint."""
        results: dict[str, Optional[str]] = {}
        try:
            for law, problem in self.findings(program):
                results[law] = results.get(law) or problem
        except NoResult as error:
            results["run"] = str(error)
        return results


def parse_arguments(description: str, count: int, families: Sequence[str] = (), **numbers: int) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=positive, default=count, help="seeds in total")
    parser.add_argument("--first", type=positive, default=1, metavar="SEED", help="the first seed")
    if families:
        parser.add_argument("--family", choices=families, help="give all seeds this family, instead of each in turn")
    parser.add_argument("--keep", type=pathlib.Path, metavar="DIR", help="save the scenarios of the seeds that break a law")
    parser.add_argument("--jobs", type=positive, default=os.cpu_count(), help="simulations that run at the same time")
    for name, default in numbers.items():
        parser.add_argument(f"--{name}", type=positive, default=default, help=f"by default {default}")
    return parse_with_program(parser)


def check_trials(trials: Sequence[Trial], arguments: argparse.Namespace) -> int:
    """Prints the broken laws and a summary, and returns the exit code."""
    held: dict[str, list[bool]] = collections.defaultdict(list)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        for trial, results in zip(trials, pool.map(lambda trial: trial.check(arguments.program), trials)):
            for law, problem in results.items():
                held[law].append(not problem)
            broken = {law: problem for law, problem in results.items() if problem}
            if not broken:
                continue
            failed += 1
            print(f"FAIL {trial.family} {trial.seed}  {trial.title}",
                  *(f"{law}: {problem}" for law, problem in broken.items()), sep="\n    ", flush=True)
            if arguments.keep:
                arguments.keep.mkdir(parents=True, exist_ok=True)
                for name, scenario in trial.scenarios.items():
                    file = arguments.keep / f"{trial.family}_{trial.seed}_{name}.yaml"
                    file.write_text(json.dumps(scenario, indent=1) + "\n", encoding="utf-8")
    print(", ".join(f"{law} {sum(held[law])}/{len(held[law])}" for law in laws.LAWS if law in held))
    print(f"{len(trials)} seeds: {failed} failed")
    return 1 if failed else 0


def main() -> int:
    arguments = parse_arguments(__doc__, 70, list(FAMILIES))
    seeds = range(arguments.first, arguments.first + arguments.count)
    return check_trials([Trial(arguments.family or list(FAMILIES)[seed % len(FAMILIES)], seed) for seed in seeds], arguments)


if __name__ == "__main__":
    sys.exit(main())
