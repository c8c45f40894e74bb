#!/usr/bin/env python3
"""Prints a Markdown table of throughput and latency with a mempool, beside the measurements of the authors of Narwhal.

    narwhal.py --program build/conclave

It runs analysis/published/narwhal_hotstuff.yaml for the lowest and the highest load of each system and size in narwhal.csv of that
folder, or with --all for every row. A row has the medians of the end-to-end results in the file at its address.
"""

import argparse
import csv
import json
import pathlib
import subprocess
import sys
import tempfile
from typing import NamedTuple

FOLDER = pathlib.Path(__file__).resolve().parent / "published"
# The three-chain code is modelled with full bundles, the default send buffer, and a fitted cost per byte of its own.
SETTINGS: dict[str, list[str]] = {
    "narwhal_hotstuff": [],
    "three_chain": ["agents.client.consensus_client.bundle.wait=1h", "agents.client.handling_per_mb=33700us",
                    "network={transport: tcp}"]}
# A run that completes less than this share of its load has a backlog, so its latency depends on its length.
KEEPING_UP_SHARE = 0.97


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
    with tempfile.TemporaryDirectory() as folder:
        result = subprocess.run([program, "run", str(FOLDER / "narwhal_hotstuff.yaml"), "--json", f"--out={folder}/run",
                                 *(f"--set={setting}" for setting in settings)], capture_output=True, encoding="utf-8", check=False)
    if result.returncode != 0:
        sys.exit(result.stdout + result.stderr)

    performance = json.loads(result.stdout)["performance"]
    # In a heavy overload, no transaction of the measured period completes.
    return Performance(performance["completed_per_s"], (performance["latency_ns"]["mean"] or 0) / 1e6)


def table_row(point: Point, measured: Performance, simulated: Performance) -> str:
    rate, latency = (f"{ours:,.0f} ({round(100 * (ours / theirs - 1)):+d}%)" for ours, theirs in zip(simulated, measured))
    if simulated.per_s < KEEPING_UP_SHARE * point.offered_per_s:
        latency = "overloaded"
    return (f"| {point.series} | {point.replicas} | {point.offered_per_s:,} | {measured.per_s:,} | {rate} | "
            f"{measured.latency_ms:,} | {latency} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave")
    parser.add_argument("--all", action="store_true")
    arguments = parser.parse_args()

    print("| system | n | offered per second | measured per second | simulated per second | measured, ms | simulated, ms |")
    print("|---|--:|--:|--:|--:|--:|--:|")
    published = measurements()
    for point, measured in published.items():
        loads = [other.offered_per_s for other in published if (other.series, other.replicas) == (point.series, point.replicas)]
        if arguments.all or point.offered_per_s in (min(loads), max(loads)):
            print(table_row(point, measured, simulate(arguments.program, point)), flush=True)


if __name__ == "__main__":
    main()
