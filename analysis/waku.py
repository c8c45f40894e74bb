#!/usr/bin/python3
"""Compares GossipSub with Waku's study of 1,000 nodes, and prints the table of docs/validation/gossipsub.md.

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
# The mean latency at 500 kB of the first message, and of the other nine.
FIRST_AND_LATER = (6629, 1769)
# Shadow's TCP does not restart after idle, and nim-libp2p limits flood publishing by an assumed bandwidth.
MODELS: dict[str, list[str]] = {
    "Conclave": [],
    "Conclave, TCP": ["network={transport: tcp, idle_restart: false}", "agents.peer.gossipsub.flood_bandwidth=100Mbps"],
}
ONLY_FIRST = ["agents.peer.gossip_peer.messages=1", "stop_at=17s"]


def simulated(program: str, size: str, seed: int, settings: list[str]) -> list[float]:
    scenario = SCENARIOS / f"waku_{size.replace(' ', '')}.yaml"
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "run", str(scenario), "--seed", str(seed), "--no-trace", "--json", "--out", f"{folder}/run"]
        command += [word for setting in settings for word in ("--set", setting)]
        result = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout)
    return [result["outcome"]["gossip"]["latency_ns"][name] / 1e6 for name in STATISTICS]


def averaged(program: str, size: str, seeds: int, settings: list[str]) -> list[float]:
    runs = [simulated(program, size, seed + 1, settings) for seed in range(seeds)]
    return [sum(column) / len(runs) for column in zip(*runs)]


def compared(ours: list[float], theirs: tuple[int, ...]) -> str:
    return " | ".join(f"{own:,.0f} ms ({round(100 * (own / other - 1)):+}%)" for own, other in zip(ours, theirs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="conclave", help="the conclave binary")
    parser.add_argument("--seeds", type=int, default=3, help="number of runs that are averaged")
    arguments = parser.parse_args()
    print("| size | source | minimum | mean | median | 95th percentile |\n|---|---|--:|--:|--:|--:|")
    means = {}
    for size, published in PUBLISHED.items():
        print(f"| {size} | Waku | " + " | ".join(f"{value:,} ms" for value in published) + " |")
        for model, settings in MODELS.items():
            means[size, model] = averaged(arguments.program, size, arguments.seeds, settings)
            print(f"| {size} | {model} | {compared(means[size, model], published)} |")
    print("\n| 500 kB | mean of the first message | mean of the other nine |\n|---|--:|--:|")
    print("| Waku | " + " | ".join(f"{value:,} ms" for value in FIRST_AND_LATER) + " |")
    mean = STATISTICS.index("mean")
    for model, settings in MODELS.items():
        first = averaged(arguments.program, "500 kB", arguments.seeds, settings + ONLY_FIRST)[mean]
        print(f"| {model} | {compared([first, (10 * means['500 kB', model][mean] - first) / 9], FIRST_AND_LATER)} |")


if __name__ == "__main__":
    main()
