#!/usr/bin/env python3
"""Draws what each guarantee of delivery costs where links lose messages: messages, bytes, time.

usage: figure_delivery.py DATABASES FIGURES

Two folders; `make figures F=delivery` runs the sweep and then this.
"""

import conclave_results as conclave
import figure_style as style

LABELS = {"[at_most_once, traffic]": "at most once",
          "[at_least_once, traffic]": "at least once",
          "[exactly_once, traffic]": "effectively once",
          "[exactly_once, fifo, traffic]": "FIFO",
          "[exactly_once, causal, traffic]": "causal order",
          "[exactly_once, sequencer, traffic]": "total order"}


def cost(database, path):
    sweep = conclave.load_sweep(database)
    sweep["loss"] = 100 * sweep["probability"]
    sweep["handed_over"] = 100 * (sweep["delivered"] + sweep["duplicates"]) / sweep["copies"]
    for total in ("messages", "bytes"):
        sweep[total] /= sweep["copies"]
    panels = [("handed_over", 1, "delivered [% of submitted]"), ("messages", 1, "network messages per message"),
              ("bytes", 1, "network bytes per message"), ("latency", 1e-6, "mean delivery latency [ms]")]
    figure, grid = style.pyplot.subplots(2, 2, figsize=(9, 6.4), sharex=True)
    for axes, (metric, scale, label) in zip(grid.flat, panels):
        style.lines(axes, conclave.mean_ci(sweep, ["stack", "loss"], metric), "loss", "stack", LABELS, scale)
        axes.set_ylabel(label)
    for axes in grid[1]:
        axes.set_xlabel("message loss [%]")
    grid[1, 1].set_yscale("log")
    style.legend_above(figure, grid[0, 0])
    style.save(figure, path)


if __name__ == "__main__":
    databases, figures = style.folders(__doc__)
    cost(databases / "delivery_cost.sqlite", figures / "delivery_cost.svg")
