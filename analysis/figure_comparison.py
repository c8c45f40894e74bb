#!/usr/bin/env python3
"""Draws the Byzantine consensus protocols under loads up to saturation and under faults, and prints the points.

usage: figure_comparison.py DATABASES FIGURES

Two folders; `make figures F=comparison` runs the sweeps and then this.
"""

import pathlib
import re
import sys
from typing import Any

import conclave_results as conclave
import figure_style as style

LABELS = {"[pbft]": "PBFT", "[tendermint]": "Tendermint", "[hotstuff]": "HotStuff (chained)", "[simplex]": "Simplex",
          "[mysticeti]": "Mysticeti"}
# By the behaviour in the sweeps' parameter `faults`.
FAULTS = {"": "no\nfaults", "crash": "3 of 10\ncrash", "skipped": "3 crash and\nare skipped", "twins": "1 equi-\nvocates",
          "starve": "1 ignores\n3 others"}
CLIENTS = 10
# A point is saturated if it completes less than this share of the requests that are offered after the warm-up.
SUSTAINED = 0.9


def behaviour(faults: str) -> str:
    match = re.search(r"behaviour: (\w+)", faults)
    return match[1] if match else ""


def points(sweep: Any, by: str, metrics: tuple[str, ...]) -> Any:
    """A row for each protocol and value of `by`: means, their 95% intervals (`_ci`), and the share of `completed` requests."""
    sweep = sweep.assign(**{metric: sweep[metric] / 1e9 for metric in metrics if metric != "throughput"})
    keys = ["stack", by]
    totals = sweep.groupby(keys)[["offered", "completed"]].sum()
    table = totals.assign(completed=totals["completed"] / totals["offered"])[["completed"]]
    for metric in metrics:
        means = conclave.mean_ci(sweep, keys, metric).set_index(keys)
        table[metric], table[f"{metric}_ci"] = means["mean"], means["ci"].fillna(0)
    return table.reset_index()


def draw_load(axes: Any, table: Any, metric: str) -> None:
    for (stack, label), colour, marker in zip(LABELS.items(), style.COLOURS, style.MARKERS):
        own = table[table["stack"] == stack].dropna(subset=[metric])  # far beyond saturation, no measured request ends
        axes.plot(own["load"], own[metric], color=colour, linewidth=1)
        axes.plot([], [], color=colour, marker=marker, markersize=5, linewidth=1, label=label)
        for saturated, part in own.groupby(own["completed"] < SUSTAINED):
            axes.errorbar(part["load"], part[metric], yerr=part[f"{metric}_ci"], color=colour, marker=marker, markersize=5,
                          markerfacecolor="white" if saturated else colour, linestyle="none", elinewidth=1, capsize=2)
    axes.plot([], [], color="grey", marker="o", markerfacecolor="white", linestyle="none", label="saturated")
    axes.set(xscale="log", xlabel="offered load [requests/s]")
    axes.xaxis.set_major_locator(style.matplotlib.ticker.LogLocator(subs=(1, 2, 5)))


def draw_faults(axes: Any, table: Any, metric: str) -> None:
    for position, (stack, colour, marker) in enumerate(zip(LABELS, style.COLOURS, style.MARKERS)):
        own = table[table["stack"] == stack]
        x = own["fault"].map(list(FAULTS).index) + 0.14 * (position - len(LABELS) // 2)
        axes.errorbar(x, own[metric], yerr=own[f"{metric}_ci"], color=colour, marker=marker, markersize=6, linestyle="none",
                      elinewidth=1, capsize=2)
    axes.set_xticks(range(len(FAULTS)), FAULTS.values())
    axes.grid(axis="x", visible=False)
    for border in range(1, len(FAULTS)):
        axes.axvline(border - 0.5, color="grey", linewidth=0.5)


def draw(load: Any, faults: Any, path: pathlib.Path) -> None:
    figure, ((latency, throughput), (median, tail)) = style.pyplot.subplots(2, 2, figsize=(11, 7))
    tail.sharey(median)
    draw_load(latency, load, "median")
    draw_load(throughput, load, "throughput")
    draw_faults(median, faults, "median")
    draw_faults(tail, faults, "tail")
    for axes, label in ((latency, "median latency [s]"), (throughput, "throughput [requests/s]"),
                        (median, "median latency [s]"), (tail, "99th percentile of latency [s]")):
        axes.set(yscale="log", ylabel=label)
    for axes in figure.axes:
        axes.yaxis.set_major_locator(style.matplotlib.ticker.LogLocator(subs=(1, 2, 5)))
        axes.minorticks_off()
    style.legend_above(figure, latency)
    style.save(figure, path)


def main() -> None:
    databases, figures = style.folders(__doc__)
    loaded, faulty, skipping = (conclave.load_sweep(databases / f"comparison_{name}.sqlite")
                                for name in ("load", "faults", "skipping"))
    load = points(loaded.assign(load=CLIENTS * 1e9 / loaded["every"]), "load", ("throughput", "median"))
    faulty, skipping = faulty.assign(fault=faulty["faults"].map(behaviour)), skipping.assign(fault="skipped")
    faults = points(faulty, "fault", ("median", "tail")).merge(points(skipping, "fault", ("median", "tail")), how="outer")
    print("Latencies are in seconds.")
    for table in (load, faults):
        print(table.to_string(index=False, float_format="{:.2f}".format))
    if (faults["completed"] < 1).any():
        sys.exit("error: requests were open at the end of a run with faults, so its latencies are too low; raise `stop_at`")
    draw(load, faults, figures / "comparison.svg")


if __name__ == "__main__":
    main()
