#!/usr/bin/env python3
"""Runs the scenarios of scenarios/published and analysis/published and prints what they give
beside what was published, as a Markdown table.

usage: published.py [--program build/conclave] [--binding] [--only PART]

Published figures: Delphi-BFT (Berger, Toumia, Reiser), data of its repository: HotStuff on Shadow and on EC2, and PBFT
(Themis) on Shadow. With --binding each point is run again with twice as much of one resource at a time; the resource that
helps most is what binds it. Standard library only.
"""

import argparse
import json
import pathlib
import subprocess
import sys
import tempfile

PROJECT = pathlib.Path(__file__).resolve().parent.parent

# (kop/s, ms): on Shadow, and on real machines.
HOTSTUFF_P1024 = {4: ((200.0, 14.0), (114.8, 19.4)), 8: ((200.0, 14.0), (118.9, 19.9)),
                  32: ((75.8, 37.1), (61.4, 39.3)), 128: ((20.0, 148.1), (22.1, 108.3))}
HOTSTUFF_10MS = {4: ((20.0, 80.0), (19.17, 84.2)), 8: ((20.0, 80.0), (18.78, 85.7)),
                 32: ((20.0, 80.0), (18.19, 88.4)), 128: ((19.2, 84.0), (15.11, 106.0))}
PBFT_P1024 = {4: ((293.0, 9.0), None), 8: ((146.5, 10.4), None), 32: ((36.0, 22.3), None), 128: ((9.35, 89.5), None)}
SERIES = {"hotstuff_p1024": HOTSTUFF_P1024, "hotstuff_10ms": HOTSTUFF_10MS, "pbft_p1024": PBFT_P1024}

# The cost model of the real column: what one core spends on each message that it takes up, fitted to n = 4 of each series;
# the other points follow. Signatures are not charged: here clients' requests and replies are signed too, there they were
# not. The real p1024 had links below 1 ms.
REAL = {"hotstuff_p1024": {"agents.replica.handling": "8us", "platform.star.latency": "100us"},
        "hotstuff_10ms": {"agents.replica.handling": "2us"}}

# By default the size of a block is derived, but the study fixed it.
HOTSTUFF_BLOCKS = {"agents.replica.hotstuff.batch": "400"}


def twice(quantity, factor=2):
    """A quantity with a unit, times a factor."""
    digits = quantity.rstrip("abcdefghijklmnopqrstuvwxyzKMGib")
    return f"{round(float(digits) * factor)}{quantity[len(digits):]}"


def relaxed(series, settings, text):
    """For each resource the settings with twice as much of it."""
    def found(key):
        return text.split(key + ": ")[1].split(",")[0].split(" ")[0].rstrip("}")

    replicas, outstanding, requests = int(found("count")), int(found("outstanding")), int(found("requests"))
    latency = settings.get("platform.star.latency", "500us")
    in_flight = "agents.client.consensus_client.outstanding"
    resources = {
        "client links": {"agents.client.count": "4", "platform.star.hosts": str(replicas + 4),
                               in_flight: str(outstanding // 2)},
        # One client with a link twice as fast is the two that there were.
        "replica links": {"platform.star.bandwidth": twice(found("bandwidth")), "agents.client.count": "1",
                                in_flight: str(2 * outstanding), "agents.client.workload.requests": str(2 * requests)},
        "link latency": {"platform.star.latency": twice(latency, 0.5)},
        "requests in flight": {in_flight: str(2 * outstanding)},
    }
    if series == "hotstuff_10ms":
        resources["link latency"].update({"faults[0].by": "4ms", "faults[1].mean": "500us"})
    if "agents.replica.handling" in settings:
        resources["replica CPU"] = {"agents.replica.handling": twice(settings["agents.replica.handling"], 0.5)}
    if series.startswith("pbft"):
        resources["batch timeout"] = {"agents.replica.pbft.batch_delay": "5ms"}
    return resources


def run(program, scenario, settings):
    """Requests a second in thousands and their mean latency in ms, settled."""
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "run", str(scenario), "--json", "--no-trace", "--out", folder + "/run"]
        for path, value in settings.items():
            command += ["--set", f"{path}={value}"]
        result = subprocess.run(command, capture_output=True, text=True)
        if result.returncode != 0:
            sys.exit(f"{' '.join(command)} ended with {result.returncode}:\n{result.stdout}{result.stderr}")
        settled = json.loads(result.stdout)["outcome"]["consensus"]["requests_settled"]
        if settled is None:
            sys.exit(f"{' '.join(command)}: no request was completed")
        return settled["per_second"] / 1e3, settled["latency_ns"]["mean"] / 1e6


def binding(program, scenario, series, settings, base):
    text = scenario.read_text(encoding="utf-8")
    gains = {name: run(program, scenario, {**settings, **more})[0] / base
             for name, more in relaxed(series, settings, text).items()}
    name = max(gains, key=gains.get)
    return f"{name} (doubled: x {gains[name]:.2f})" if gains[name] > 1.05 else "no single resource"


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--program", default=str(PROJECT / "build/conclave"))
    parser.add_argument("--binding", action="store_true", help="also find the bottleneck of each point")
    parser.add_argument("--only", default="", help="series and n that contain this, such as pbft or p1024_32")
    arguments = parser.parse_args()
    print("| series | n | published: kop/s, ms | simulated: kop/s, ms | difference | requests in flight |"
          + " bottleneck |" * arguments.binding)
    print("|---|--:|--:|--:|--:|--:|" + "---|" * arguments.binding)
    for series, points in SERIES.items():
        for column in (0, 1):
            for n, published in points.items():
                if published[column] is None or arguments.only not in f"{series}_{n}":
                    continue
                folder = "scenarios/published" if n == 4 else "analysis/published"
                scenario = PROJECT / f"{folder}/{series}_{n}.yaml"
                settings = {}
                if series.startswith("hotstuff"):
                    settings.update(HOTSTUFF_BLOCKS)
                if column == 1:
                    settings.update(REAL[series])
                throughput, latency = run(arguments.program, scenario, settings)
                bound = binding(arguments.program, scenario, series, settings, throughput) if arguments.binding else ""
                was, took = published[column]
                print(f"| {series}, {'EC2' if column else 'Shadow'} | {n} | {was:g}, {took:g} | {throughput:.1f}, {latency:.1f} | "
                      f"{100 * (throughput / was - 1):+.0f}%, {100 * (latency / took - 1):+.0f}% | "
                      f"{throughput * latency:.0f} |" + f" {bound} |" * arguments.binding, flush=True)


if __name__ == "__main__":
    main()
