#!/usr/bin/python3
"""Compares GossipSub with Waku's study of 1,000 nodes, and prints the table of docs/validation.md.

    python3 analysis/waku.py --program build/conclave
"""

import argparse
import json
import pathlib
import subprocess
import tempfile

SCENARIOS = pathlib.Path(__file__).resolve().parents[1] / "scenarios/published"
STATISTICS = ("least", "mean", "median", "p95")
# In milliseconds, computed from rln-delay-simulations/raw in waku-org/research.
PUBLISHED = {"10 kB": (263, 508, 518, 627), "500 kB": (368, 2255, 1882, 6656)}


def simulated(program: str, size: str, seed: int) -> list[float]:
    scenario = SCENARIOS / f"waku_{size.replace(' ', '')}.yaml"
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "run", str(scenario), "--seed", str(seed), "--no-trace", "--json", "--out", f"{folder}/run"]
        result = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout)
    return [result["outcome"]["gossip"]["latency_ns"][name] / 1e6 for name in STATISTICS]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave", help="the conclave binary")
    parser.add_argument("--seeds", type=int, default=3, help="number of runs that are averaged")
    arguments = parser.parse_args()
    print("| size | source | minimum | mean | median | 95th percentile |\n|---|---|--:|--:|--:|--:|")
    for size, published in PUBLISHED.items():
        runs = [simulated(arguments.program, size, seed + 1) for seed in range(arguments.seeds)]
        means = [sum(column) / len(runs) for column in zip(*runs)]
        print(f"| {size} | Waku | " + " | ".join(f"{value:,} ms" for value in published) + " |")
        cells = (f"{ours:,.0f} ms ({round(100 * (ours / theirs - 1)):+}%)" for ours, theirs in zip(means, published))
        print(f"| {size} | Conclave | " + " | ".join(cells) + " |")


if __name__ == "__main__":
    main()
