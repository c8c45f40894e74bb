#!/usr/bin/env python3
"""Draws latency against throughput for the consensus protocols on a WAN, and prints the points.

usage: figure_load.py DATABASES FIGURES

Two folders; `make figures F=load` runs the sweep and then this.
"""

import pathlib
from typing import Any

import conclave_results as conclave
import figure_style as style

LABELS = {"[pbft]": "PBFT", "[hotstuff]": "HotStuff (chained)", "[tendermint]": "Tendermint", "[raft]": "Raft"}
LATENCIES = {"median": "median latency [ms]", "tail": "99th percentile of latency [ms]"}
# A point is saturated if it completes less than this share of the requests that are offered after the warm-up. Its queue
# then grows, so its latency depends on the length of the run.
SUSTAINED = 0.98


def points(sweep: Any) -> Any:
    """A row for each protocol and load, by ascending load: means, their 95% intervals (`_ci`), and `saturated`."""
    keys = ["stack", "every"]
    totals = sweep.groupby(keys)[["offered", "completed"]].sum()
    table = totals.assign(saturated=totals["completed"] < SUSTAINED * totals["offered"])[["saturated"]]
    for metric in ("throughput", *LATENCIES):
        means = conclave.mean_ci(sweep, keys, metric).set_index(keys)
        table[metric], table[f"{metric}_ci"] = means["mean"], means["ci"]
    return table.reset_index().sort_values(keys, ascending=[True, False], ignore_index=True)


def draw(table: Any, path: pathlib.Path) -> None:
    figure, panels = style.pyplot.subplots(1, len(LATENCIES), figsize=(10, 4.2), sharey=True)
    for axes, (metric, title) in zip(panels, LATENCIES.items()):
        for (stack, label), colour, marker in zip(LABELS.items(), style.COLOURS, style.MARKERS):
            own = table[table["stack"] == stack].fillna({"throughput_ci": 0, f"{metric}_ci": 0})  # a single run has no bar
            axes.plot(own["throughput"], own[metric] / 1e6, ":", color=colour, linewidth=1)
            for saturated, part in own.groupby("saturated"):
                axes.errorbar(part["throughput"], part[metric] / 1e6, xerr=part["throughput_ci"], yerr=part[f"{metric}_ci"] / 1e6,
                              color=colour, marker=marker, markerfacecolor="white" if saturated else colour, markersize=5,
                              linestyle="none" if saturated else "-", linewidth=1.2, capsize=2, label=None if saturated else label)
        axes.errorbar([], [], color="grey", marker="o", markerfacecolor="white", linestyle=":", label="saturated")
        axes.set(xlabel="throughput [requests/s]", ylabel=title, yscale="log", xlim=(0, None))
        axes.yaxis.set_major_locator(style.matplotlib.ticker.LogLocator(subs=(1, 2, 5)))
        axes.tick_params(which="minor", labelleft=False)
    style.legend_above(figure, panels[0])
    style.save(figure, path)


if __name__ == "__main__":
    databases, figures = style.folders(__doc__)
    results = points(conclave.load_sweep(databases / "load_wan.sqlite"))
    draw(results, figures / "load.svg")
    times = [name for name in results.columns if name.startswith(("every", *LATENCIES))]
    print("Times are in milliseconds.")
    print(results.assign(**{name: results[name] / 1e6 for name in times}).to_string(index=False, float_format="{:.1f}".format))
