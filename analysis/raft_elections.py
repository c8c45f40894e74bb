#!/usr/bin/env python3
"""Prints Markdown tables of Raft's split votes and election times, beside those in chapter 9 of Ongaro's thesis.

    raft_elections.py --program build/conclave --elections 10000

One run holds many independent groups. All their replicas start with fresh timers, and some have crashed from the start.
"""

import argparse
import dataclasses
import json
import math
import statistics
import subprocess
import sys
import tempfile

GROUPS_PER_RUN = 200
# Section 9.2: the size of the group, its crashed replicas, and the one-way latency in ms. Timeouts have a range of 100 ms.
SPLIT_CASES = ((5, 1, 10), (5, 1, 20), (5, 2, 20), (9, 4, 20))
SPLIT_RANGE_MS = 100
# The simulated WAN, by the number of crashed replicas: the mean in ms, and the time within which 99.9% of the elections end.
PUBLISHED_WAN = {1: (475, 1500), 2: (650, 3000)}


@dataclasses.dataclass(frozen=True)
class Setting:
    replicas: int
    crashed: int
    latency_ms: int
    timeout_ms: int  # A timeout is between this and twice this.
    stop_ms: int
    latency_range_ms: int = 0


@dataclasses.dataclass(frozen=True)
class Election:
    milliseconds: float
    term: int


def scenario(setting: Setting) -> dict[str, object]:
    timeout = f"{setting.timeout_ms}ms"
    raft = {"election_timeout": timeout, "election_spread": timeout, "heartbeat": f"{setting.timeout_ms // 2}ms"}
    groups = [f"g{number}" for number in range(GROUPS_PER_RUN)]
    faults = [{"behaviour": "crash", "agents": [f"{group}[0..{setting.crashed - 1}]" for group in groups], "at": "0s"}]
    if setting.latency_range_ms:
        faults.append({"link": "jitter", "distribution": "uniform", "mean": f"{setting.latency_range_ms / 2}ms"})
    return {"platform": {"star": {"latency": f"{setting.latency_ms / 2}ms", "bandwidth": "100Gbps"}},
            "agents": [{"group": group, "count": setting.replicas, "stack": ["raft"], "raft": raft} for group in groups],
            "faults": faults, "stop_at": f"{setting.stop_ms}ms", "checks": ["certificates"]}


def first_wins(program: str, setting: Setting, seed: int) -> list[Election | None]:
    """The first election that each group of a run has won, or None if it has won none."""
    won: dict[int, Election] = {}
    with tempfile.TemporaryDirectory() as folder:
        result = subprocess.run([program, "run", "-", "--seed", str(seed), "--trace", "--out", f"{folder}/run"],
                                input=json.dumps(scenario(setting)), capture_output=True, encoding="utf-8", check=False)
        if result.returncode != 0:
            sys.exit(f"seed {seed}: {result.stdout}{result.stderr}")
        with open(f"{folder}/run/trace.jsonl", encoding="utf-8") as trace:
            for event in (json.loads(line) for line in trace if '"certified","phase":"election"' in line):
                won.setdefault(event["agent"] // setting.replicas, Election(event["t"] / 1e6, event["record"]["view"]))
    return [won.get(group) for group in range(GROUPS_PER_RUN)]


def elections(program: str, setting: Setting, count: int) -> list[Election | None]:
    seeds = range(1, math.ceil(count / GROUPS_PER_RUN) + 1)
    return [election for seed in seeds for election in first_wins(program, setting, seed)][:count]


def predicted_split_share(replicas: int, crashed: int, latency_ms: int) -> float:
    """The probability that so many replicas time out within one latency of the first that it gets no majority."""
    live, latency = replicas - crashed, latency_ms / SPLIT_RANGE_MS
    return sum(math.comb(live, k) * latency**k * (1 - latency)**(live - k) for k in range(live - replicas // 2, live + 1))


def split_share(program: str, replicas: int, crashed: int, latency_ms: int, count: int) -> float:
    """The share of the groups whose first term has no leader. That term is decided before the run stops."""
    runs = elections(program, Setting(replicas, crashed, latency_ms, SPLIT_RANGE_MS, 3 * SPLIT_RANGE_MS), count)
    return sum(run is None or run.term > 1 for run in runs) / count


def wan_times(program: str, crashed: int, count: int) -> list[float]:
    """The times in ms until a candidate has won, with latencies of 30 to 40 ms and timeouts of 300 to 600 ms."""
    runs = elections(program, Setting(5, crashed, 30, 300, 2500 * crashed, latency_range_ms=10), count)
    if None in runs:
        sys.exit(f"with {crashed} crashed replicas, {runs.count(None)} groups had no leader when the run stopped")
    return [run.milliseconds for run in runs if run]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave")
    parser.add_argument("--elections", type=int, default=10_000, help="the number of elections for each row")
    options = parser.parse_args()
    count = options.elections
    print("| replicas | crashed | latency, ms | split votes by the formula | simulated split votes |\n|--:|--:|--:|--:|--:|")
    for replicas, crashed, latency_ms in SPLIT_CASES:
        share = split_share(options.program, replicas, crashed, latency_ms, count)
        print(f"| {replicas} | {crashed} | {latency_ms} | {predicted_split_share(replicas, crashed, latency_ms):.2%} "
              f"| {share:.2%} ± {1.96 * math.sqrt(share * (1 - share) / count):.2%} |")
    print("\n| crashed of 5 | published mean, ms | simulated mean, ms | difference | published 99.9th percentile, ms "
          "| simulated elections within it |\n|--:|--:|--:|--:|--:|--:|")
    for crashed, (published, bound) in PUBLISHED_WAN.items():
        times = wan_times(options.program, crashed, count)
        mean = statistics.mean(times)
        print(f"| {crashed} | {published} | {mean:.1f} ± {1.96 * statistics.stdev(times) / math.sqrt(count):.1f} "
              f"| {mean / published - 1:+.1%} | {bound:,} | {sum(time <= bound for time in times) / count:.2%} |")


if __name__ == "__main__":
    main()
