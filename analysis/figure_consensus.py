#!/usr/bin/env python3
"""Draws what PBFT, HotStuff and Tendermint take against the number of replicas: time, messages, and how much they can do.

usage: figure_consensus.py DATABASES FIGURES

Two folders; `make figures F=consensus` runs the sweeps and then this.
"""

import conclave_results as conclave
import figure_style as style

LABELS = {"[pbft]": "PBFT", "[hotstuff]": "HotStuff (chained)", "[tendermint]": "Tendermint"}


def consensus(latency, throughput, path):
    alone, loaded = conclave.load_sweep(latency), conclave.load_sweep(throughput)
    alone["for_one"] = alone["messages"] / alone["completed"]
    figure, panels = style.pyplot.subplots(1, 3, figsize=(11, 3.7))
    for axes, sweep, metric, scale, label in (
            (panels[0], alone, "latency", 1e-6, "request latency, one client [ms]"),
            (panels[1], alone, "for_one", 1, "messages per request, one client"),
            (panels[2], loaded, "rate", 1, "throughput under load [requests/s]")):
        style.lines(axes, conclave.mean_ci(sweep, ["stack", "count"], metric), "count", "stack", LABELS, scale)
        axes.set(xlabel="replicas", ylabel=label)
    panels[0].set_ylim(0)
    panels[1].set(xscale="log", yscale="log")
    panels[2].set_ylim(0)
    style.legend_above(figure, panels[0])
    style.save(figure, path)


if __name__ == "__main__":
    databases, figures = style.folders(__doc__)
    consensus(databases / "consensus_latency.sqlite", databases / "consensus_throughput.sqlite", figures / "consensus.svg")
