#!/usr/bin/env python3
"""Draws the efficiency of auctions, and what it costs in messages, against the loss of the links.

usage: figure_auction.py DATABASES FIGURES

DATABASES is a folder with auction_loss.sqlite, the sweep of analysis/sweeps/auction_loss.yaml. The same numbers go to the terminal, the
rules ranked by their efficiency at the heaviest loss.
"""

import conclave_results as conclave
import figure_style as style

RULES = {("second_price", "weighted_sum"): "second price", ("bertsekas", "weighted_sum"): "Bertsekas",
         ("contract_net", "weighted_sum"): "contract net, weighted sum", ("contract_net", "topsis"): "contract net, TOPSIS",
         ("contract_net", "min_max"): "contract net, min-max"}
STACKS = {"[auctioneer]": "no delivery layer", "[exactly_once, auctioneer]": "over exactly_once"}


def load(database):
    sweep = conclave.load_sweep(database)
    sweep["stack"] = sweep["agents.auctioneer.stack"].map(STACKS)
    sweep["rule"] = [RULES[pair] for pair in zip(sweep["mechanism"], sweep["scoring"])]
    sweep["loss"] = 100 * sweep["probability"]
    sweep["efficiency"] = 100 * (1 - sweep["gap"])
    sweep["messages"] /= sweep["tasks"]
    sweep["phantoms"] *= 100 / sweep["tasks"]
    return sweep


def draw(sweep, path):
    figure, axes = style.pyplot.subplots(1, 3, figsize=(12, 3.8))
    for axis, stack in zip(axes, STACKS.values()):
        part = sweep[sweep["stack"] == stack]
        style.lines(axis, conclave.mean_ci(part, ["rule", "loss"], "efficiency"), "loss", "rule")
        axis.set(xlabel="message loss [%]", ylabel="welfare [% of optimum]", title=f"Efficiency, {stack}",
                 ylim=(0, 102))
    axes[0].legend(loc="lower left")
    costs = conclave.mean_ci(sweep[sweep["rule"] == "second price"], ["stack", "loss"], "messages")
    style.lines(axes[2], costs, "loss", "stack")
    axes[2].set(xlabel="message loss [%]", ylabel="messages per task", title="Message cost, second price")
    axes[2].set_ylim(bottom=0)
    axes[2].legend()
    style.save(figure, path)


def rank(sweep):
    worst = sweep[sweep["loss"] == sweep["loss"].max()]
    means = worst.groupby(["stack", "rule"])[["efficiency", "phantoms", "messages"]].mean()
    print(f"at {sweep['loss'].max():g} % loss, by efficiency [%]; phantoms [% of tasks]; messages per task")
    print(means.sort_values("efficiency", ascending=False).round(1).to_string())


if __name__ == "__main__":
    databases, figures = style.folders(__doc__)
    results = load(databases / "auction_loss.sqlite")
    draw(results, figures / "auction_loss.svg")
    rank(results)
