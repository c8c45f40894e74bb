#!/usr/bin/env python3
"""Prints what guarantees of delivery cost the pipeline: the table of docs/pipeline.md.

usage: table_pipeline.py PIPELINE.sqlite

The database is that of `conclave sweep run analysis/sweeps/pipeline.yaml`.
"""

import sys

import conclave_results as conclave

TASKS = 48
COLUMNS = ["turnaround", "tasks done", "messages", "bytes", "phantom contracts", "places held twice"]


def contract(stack):
    """What the owner's stack promises: its layers but the witness and the protocol."""
    layers = [layer for layer in stack.strip("[]").split(", ") if layer != "witness"][:-1]
    return " + ".join(f"`{layer}`" for layer in layers) or "bare"


def main(database):
    sweep = conclave.load_sweep(database)
    sweep["contract"] = sweep["agents.owner.stack"].map(contract)
    sweep["liars"] = sweep["faults"].map(lambda faults: "one in each role" if "behaviour" in faults else "none")
    print("| delivery | Byzantine agents | " + " | ".join(COLUMNS) + " |")
    print("|---|---|" + "---:|" * len(COLUMNS))
    for (liars, name), runs in sweep.groupby(["liars", "contract"], sort=False):
        mean = runs[["latency", "completed", "messages", "bytes", "zombies", "shared"]].mean()
        print(f"| {name} | {liars} | {mean.latency / 1e9:.2f} s | {100 * mean.completed / TASKS:.0f}% | {mean.messages:.0f} | "
              f"{mean.bytes / 1e6:.1f} MB | {mean.zombies:.2f} | {mean.shared / 1e6:.0f} ms |")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
