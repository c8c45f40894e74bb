#!/usr/bin/env python3
"""Prints a Markdown table of the latency of Mysticeti's transactions, beside the measurements of its authors.

    mysticeti_latency.py --program build/conclave

It runs scenarios/published/mysticeti_49.yaml. As in the authors' code, each validator times every transaction, also those of other
validators, from its generation until this validator commits it. A figure is the median over the validators of their percentile,
which is interpolated in the buckets of the authors' histogram.
"""

import argparse
import bisect
import collections
import csv
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile

SCENARIO = pathlib.Path(__file__).resolve().parents[1] / "scenarios/published/mysticeti_49.yaml"
PERCENTILES = (50, 90, 99)
# By the numbers of validators and of crashed ones, from results/results-96dee8d/eu-us of github.com/asonnino/mysticeti.
MEASURED_MS = {(49, 0): (365, 481, 675), (10, 2): (328, 471, 607), (7, 2): (495, 703, 752)}
# The limits of the buckets in the authors' histogram at that commit.
BUCKETS_MS = (0, 100, 250, 500, 750, 1000, 1250, 1500, 1750, 2000, 2500, 3000, 4000, 5000, 10000)
# These periods do not count, because of the slow start of TCP, the first timeout and the end of the load.
WARM_UP_NS = 4_000_000_000
COOL_DOWN_NS = 500_000_000
# The authors measured for a minute. The largest group gets less, because its cost grows with the square of its size.
LOAD_SECONDS = {49: 8, 10: 64, 7: 64}


def interpolated_percentile(latencies: list[float], percentile: int) -> float:
    """As Prometheus estimates it: the latencies of a bucket are assumed to be spread evenly."""
    ordered = sorted(latencies)
    rank = len(ordered) * percentile / 100
    counts = [bisect.bisect_right(ordered, limit) for limit in BUCKETS_MS]
    upper = bisect.bisect_left(counts, rank)
    if upper == len(BUCKETS_MS):
        return BUCKETS_MS[-1]
    share = (rank - counts[upper - 1]) / (counts[upper] - counts[upper - 1])
    return BUCKETS_MS[upper - 1] + share * (BUCKETS_MS[upper] - BUCKETS_MS[upper - 1])


def latencies_by_validator(folder: pathlib.Path, crashed: int, steady_ns: range) -> list[list[float]]:
    """In milliseconds. A bundle has the number of its last transaction."""
    executions: dict[int, dict[int, list[tuple[int, int]]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    with open(folder / "trace.jsonl", encoding="utf-8") as trace:
        for event in (json.loads(line) for line in trace if '"name":"executed"' in line):
            executions[event["record"]["client"]][event["record"]["request"]].append((event["agent"], event["t"]))
    bundles = {author: sorted(numbers) for author, numbers in executions.items()}
    latencies: dict[int, list[float]] = collections.defaultdict(list)
    with open(folder / "work_units.csv", encoding="utf-8", newline="") as table:
        for row in csv.DictReader(table):
            author = int(row["owner"].removeprefix("validator[").removesuffix("]"))
            if row["kind"] != "transactions" or author < crashed or (generated := int(row["offered_ns"])) not in steady_ns:
                continue
            bundle = bundles[author][bisect.bisect_left(bundles[author], int(row["number"]))]
            for validator, committed in executions[author][bundle]:
                latencies[validator].append((committed - generated) / 1e6)
    return list(latencies.values())


def simulated_ms(program: str, validators: int, crashed: int, seconds: int, seed: int = 1) -> list[float]:
    """The latency at each of PERCENTILES. The authors' script stops the first validators."""
    settings = [f"--set=agents.validator.count={validators}", f"--set=agents.validator.workload.every={100 * validators}us",
                f"--set=agents.validator.workload.burst={1000 // validators}", f"--seed={seed}",
                f"--set=agents.validator.workload.duration={seconds}s", f"--set=stop_at={seconds + 2}s"]
    if crashed:
        settings.append(f'--set=faults=[{{behaviour: crash, agents: "validator[0..{crashed - 1}]", at: 0s}}]')
    with tempfile.TemporaryDirectory() as folder:
        result = subprocess.run([program, "run", str(SCENARIO), *settings, "--trace", "--out", f"{folder}/run"],
                                capture_output=True, encoding="utf-8", check=False)
        if result.returncode != 0:
            sys.exit(result.stdout + result.stderr)
        steady_ns = range(WARM_UP_NS, seconds * 1_000_000_000 - COOL_DOWN_NS)
        latencies = latencies_by_validator(pathlib.Path(folder, "run"), crashed, steady_ns)
    return [statistics.median(interpolated_percentile(each, percentile) for each in latencies) for percentile in PERCENTILES]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    print("| validators | crashed | measured: median, p90, p99, ms | simulated, ms | difference |")
    print("|--:|--:|--:|--:|--:|")
    for (validators, crashed), measured in MEASURED_MS.items():
        simulated = simulated_ms(arguments.program, validators, crashed, LOAD_SECONDS[validators], arguments.seed)
        cells = ([str(each) for each in measured], [f"{each:.0f}" for each in simulated],
                 [f"{round(100 * (ours / theirs - 1)):+d}%" for ours, theirs in zip(simulated, measured)])
        print(f"| {validators} | {crashed} | {' | '.join(', '.join(cell) for cell in cells)} |")


if __name__ == "__main__":
    main()
