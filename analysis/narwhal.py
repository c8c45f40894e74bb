#!/usr/bin/env python3
"""Prints a Markdown table of throughput and latency with a mempool, beside the measurements of the authors of Narwhal.

    narwhal.py --program build/conclave

It runs analysis/published/narwhal_hotstuff.yaml for each row of narwhal.csv in that folder. A row has the medians of the end-to-end
results in the file at its address.
"""

import argparse
import csv
import json
import pathlib
import subprocess
import sys
from typing import NamedTuple

FOLDER = pathlib.Path(__file__).resolve().parent / "published"
# The three-chain code has no timer for its bundles here, and its cost per byte is fitted to the knee of 20 replicas.
SETTINGS = {"narwhal_hotstuff": [],
            "three_chain": ["agents.client.consensus_client.bundle.wait=1h", "agents.client.handling_per_mb=33700us",
                            "network={transport: tcp}"]}


class Point(NamedTuple):
    series: str
    replicas: int
    offered_per_s: int


class Performance(NamedTuple):
    per_s: float
    latency_ms: float


def measurements() -> dict[Point, Performance]:
    with open(FOLDER / "narwhal.csv", encoding="utf-8", newline="") as table:
        return {Point(row["series"], int(row["replicas"]), int(row["offered_per_s"])):
                Performance(int(row["median_per_s"]), int(row["median_latency_ms"])) for row in csv.DictReader(table)}


def simulate(program: str, point: Point) -> Performance:
    settings = [f"agents.replica.count={point.replicas}", f"agents.client.count={point.replicas}",
                f"agents.client.workload.rate={point.offered_per_s}/s", *SETTINGS[point.series]]
    result = subprocess.run([program, "run", str(FOLDER / "narwhal_hotstuff.yaml"), "--json",
                             *(f"--set={setting}" for setting in settings)], capture_output=True, encoding="utf-8", check=False)
    if result.returncode != 0:
        sys.exit(result.stdout + result.stderr)

    performance = json.loads(result.stdout)["performance"]
    return Performance(performance["completed_per_s"], performance["latency_ns"]["mean"] / 1e6)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave")
    program = parser.parse_args().program

    print("| system | n | offered per second | measured: per second, ms | simulated | throughput | latency |")
    print("|---|--:|--:|--:|--:|--:|--:|")
    for point, measured in measurements().items():
        simulated = simulate(program, point)
        pairs = [f"{each.per_s:,.0f}; {each.latency_ms:,.0f}" for each in (measured, simulated)]
        differences = [f"{round(100 * (ours / theirs - 1)):+d}%" for ours, theirs in zip(simulated, measured)]
        print(f"| {point.series} | {point.replicas} | {point.offered_per_s:,} | {' | '.join(pairs + differences)} |")


if __name__ == "__main__":
    main()
