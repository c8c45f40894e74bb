#!/usr/bin/env python3
"""Prints a Markdown table of the time that Raft needs to replace a crashed leader, beside measurements of etcd.

    raft_failover.py --program build/conclave --seeds 1000

Each seed runs scenarios/raft/etcd_failover.yaml. The time runs from the crash of the idle leader until a replica has won an
election. The rows for the paper's rules use the same durations without ticks and without `sticky_leader`.
"""

import argparse
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Sequence

SCENARIO = pathlib.Path(__file__).resolve().parents[1] / "scenarios/raft/etcd_failover.yaml"
PAPER = "agents.replica.raft={heartbeat: 100ms, election_timeout: 1s, election_spread: 1s, check_quorum: true}"
RULES: dict[str, list[str]] = {"Conclave, etcd's rules": [], "Conclave, the paper's rules": [PAPER]}
# etcd 3.4.23 with its default timing, 10 ms each way: median, mean and 90th percentile in ms, and trials with several terms.
MEASURED = {3: (1263, 1349, 1765, 12), 5: (1130, 1233, 1977, 17)}
MEASURED_TRIALS = 150


@dataclasses.dataclass(frozen=True)
class Failover:
    milliseconds: float
    terms: int


def failover(program: str, seed: int, settings: Sequence[str]) -> Failover:
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "run", str(SCENARIO), "--seed", str(seed), "--trace", "--out", f"{folder}/run"]
        result = subprocess.run(command + [f"--set={setting}" for setting in settings], capture_output=True, encoding="utf-8",
                                check=False)
        if result.returncode != 0:
            sys.exit(f"seed {seed}: {result.stdout}{result.stderr}")
        with open(f"{folder}/run/trace.jsonl", encoding="utf-8") as trace:
            events = [json.loads(line) for line in trace if '"crashed"' in line or '"certified","phase":"election"' in line]
    crash = next((i for i, event in enumerate(events) if event["record"]["name"] == "fault_injected"), 0)
    if crash in (0, len(events) - 1):
        sys.exit(f"seed {seed}: no leader before the crash, or none after it")
    old, new = events[crash - 1], events[crash + 1]
    return Failover((new["t"] - events[crash]["t"]) / 1e6, new["record"]["view"] - old["record"]["view"])


def failovers(program: str, seeds: int, settings: Sequence[str] = ()) -> list[Failover]:
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(pool.map(lambda seed: failover(program, seed, settings), range(1, seeds + 1)))


def row(replicas: int, name: str, median: float, mean: float, p90: float, several_terms: float) -> str:
    return f"| {replicas} | {name} | {median:,.0f} | {mean:,.0f} | {p90:,.0f} | {several_terms:.1%} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave")
    parser.add_argument("--seeds", type=int, default=1000)
    options = parser.parse_args()
    print("| replicas | system | median, ms | mean, ms | 90th percentile, ms | more than one term |")
    print("|--:|---|--:|--:|--:|--:|")
    for replicas, (median, mean, p90, several) in MEASURED.items():
        print(row(replicas, "etcd, measured", median, mean, p90, several / MEASURED_TRIALS))
        for name, rules in RULES.items():
            runs = failovers(options.program, options.seeds, [f"agents.replica.count={replicas}", *rules])
            times = [run.milliseconds for run in runs]
            print(row(replicas, name, statistics.median(times), statistics.mean(times), statistics.quantiles(times, n=10)[-1],
                      sum(run.terms > 1 for run in runs) / len(runs)))


if __name__ == "__main__":
    main()
