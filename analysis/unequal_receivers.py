#!/usr/bin/python3
"""Compares the equal shares of the message model with the max-min shares of SimGrid's flows, where they differ most.

A sender with 100 Mbit/s sends 10 MB to each of two receivers, of which one is limited to 10 Mbit/s. The measured time is that of
the fast receiver.
"""

import argparse
import json
import os
import pathlib
import subprocess
import tempfile

SCENARIO = """
platform: { star: { bandwidth: 100Mbps } }
agents:
  - { group: sender, stack: [traffic], traffic: { to: receiver, pattern: all }, workload: { requests: 1, payload: 10MB } }
  - { group: receiver, count: 2, stack: [traffic], traffic: { to: sender } }
faults:
  - { link: bandwidth, agents: "receiver[0]", limit: 10Mbps }
"""


def first_delivery_s(program: str, setting: str) -> float:
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "case.yaml").write_text(SCENARIO)
        command = [program, "run", "case.yaml", "--json", "--no-trace", "--set", setting]
        results = json.loads(subprocess.run(command, cwd=folder, capture_output=True, check=True).stdout)
    return float(results["work_timing"]["messages"]["latency_ns"]["min"]) / 1e9


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=os.environ.get("CONCLAVE", "build/conclave"))
    program = os.path.abspath(parser.parse_args().program)

    flows_s = first_delivery_s(program, "network.model=flow")
    print(f"| model | time to the fast receiver |\n|---|--:|\n| SimGrid's flows | {flows_s:.2f} s |")
    for name, setting in (("messages", "network.model=message"), ("TCP", "network.transport=tcp")):
        time_s = first_delivery_s(program, setting)
        print(f"| {name} | {time_s:.2f} s ({time_s / flows_s - 1:+.0%}) |")


if __name__ == "__main__":
    main()
