#!/usr/bin/env python3
"""Draws how long a job takes against the span of control, and the span that the root would choose.

usage: figure_hierarchy.py DATABASES FIGURES

DATABASES is a folder with hierarchy_span.sqlite, the sweep of analysis/sweeps/hierarchy_span.yaml.
"""

import conclave_results as conclave
import figure_style as style

LATENCY = "agents.member.hierarchy_member.latency"


def span(database, path):
    sweep = conclave.load_sweep(database)
    figure, axes = style.pyplot.subplots()
    for i, (latency, runs) in enumerate(sweep.groupby(LATENCY)):
        given, own = runs[runs["span"] > 0].sort_values("span"), runs[runs["span"] == 0].iloc[0]
        axes.plot(given["span"], given["turnaround"] * 1e-6, color=style.COLOURS[i], marker=style.MARKERS[i], markersize=4,
                  linewidth=1.4, label=f"link latency {latency * 1e-6:.0f} ms")
        axes.plot(own["chosen"], own["turnaround"] * 1e-6, color=style.COLOURS[i], marker="*", markersize=17, linestyle="",
                  markeredgecolor="black", label=f"predicted best: {own['chosen']:.0f}")
    axes.set(xlabel="subordinates per manager", ylabel="job turnaround [ms]", xscale="log", yscale="log",
             title="Span of control, 1000 members, 0.2 ms per message")
    axes.set_xticks([2, 5, 10, 30, 100, 300, 999], labels=["2", "5", "10", "30", "100", "300", "999"])
    axes.set_yticks([25, 50, 100, 200, 400], labels=["25", "50", "100", "200", "400"])
    axes.minorticks_off()
    axes.legend()
    style.save(figure, path)


if __name__ == "__main__":
    databases, figures = style.folders(__doc__)
    span(databases / "hierarchy_span.sqlite", figures / "hierarchy_span.svg")
