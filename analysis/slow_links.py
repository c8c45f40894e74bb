#!/usr/bin/python3
"""Compares the message model on unequal and limited links with arithmetic, and with SimGrid's flows.

Each case has senders with their own uplinks, which send one burst each to one receiver. Some links get a `bandwidth` fault, which
can begin or end during the bursts. The measured time is that of the last delivery. The arithmetic treats the bytes as a fluid that
leaves each sender at its present rate, and queues at the receiver's link.
"""

import argparse
import json
import math
import os
import pathlib
import random
import subprocess
import tempfile
from typing import Any, NamedTuple

LATENCY_S = 0.001
STOP_MS = 10_000_000
RATES_MBPS = [1, 2, 5, 10, 20, 100, 1000]


class Link(NamedTuple):
    mbps: int
    limit_mbps: int | None = None
    from_ms: int = 0
    until_ms: int = 0

    def is_constant(self) -> bool:
        return not self.limit_mbps or (self.from_ms, self.until_ms) == (0, STOP_MS)

    def bytes_per_second(self, time_s: float) -> float:
        if self.limit_mbps and self.from_ms / 1e3 <= time_s < self.until_ms / 1e3:
            return min(self.mbps, self.limit_mbps) * 1e6 / 8
        return self.mbps * 1e6 / 8


class Senders(NamedTuple):
    agents: int
    link: Link
    start_ms: int
    burst: int
    payload_bytes: int


class Case(NamedTuple):
    senders: list[Senders]
    receiver: Link


class Times(NamedTuple):
    messages_s: float
    flows_s: float
    arithmetic_s: float


def sample_link(draw: random.Random) -> Link:
    mbps = draw.choice(RATES_MBPS[2:])
    if draw.random() < 0.4:
        return Link(mbps)
    from_ms = draw.choice([0, draw.randrange(1000)])
    return Link(mbps, draw.choice(RATES_MBPS[:5]), from_ms, from_ms + draw.choice([STOP_MS, draw.randrange(100, 2000)]))


def sample_case(seed: int) -> Case:
    draw = random.Random(seed)
    senders = [Senders(draw.choice([1, 1, 3, 25]), sample_link(draw), draw.randrange(500) if position else 0,
                       draw.choice([1, 1, 4, 12]), draw.choice([20_000, 200_000, 1_000_000]))
               for position in range(draw.randint(1, 3))]
    return Case(senders, sample_link(draw))


def scenario_of(case: Case) -> dict[str, Any]:
    groups: list[dict[str, Any]] = [{"group": "receiver"}]
    for number, each in enumerate(case.senders):
        groups.append({"group": f"sender{number}", "count": each.agents, "traffic": {"to": "receiver", "burst": each.burst},
                       "workload": {"requests": 1, "start": f"{each.start_ms}ms", "payload": f"{each.payload_bytes}B"}})

    faults = []
    for group, link in zip(groups, [case.receiver, *(each.link for each in case.senders)]):
        group.update(stack=["traffic"], access_link={"bandwidth": f"{link.mbps}Mbps"})
        if link.limit_mbps:
            faults.append({"link": "bandwidth", "agents": group["group"], "limit": f"{link.limit_mbps}Mbps",
                           "from": f"{link.from_ms}ms", "until": f"{link.until_ms}ms"})

    # A sampled limit can begin after the bursts, or end before them.
    expect = {"warnings": ["optional fault_after_work", "optional idle_link_fault"]}
    return {"agents": groups, "faults": faults, "stop_at": f"{STOP_MS}ms", "expect": expect}


def fluid_time_s(case: Case, header_bytes: float) -> float:
    """When the receiver's queue has drained. The loop uses the senders' clock, on which the receiver's limit comes earlier."""
    receiver = case.receiver._replace(from_ms=case.receiver.from_ms - 1, until_ms=case.receiver.until_ms - 1)
    changes = {each.start_ms / 1e3 for each in case.senders}
    for link in [receiver, *(each.link for each in case.senders)]:
        changes |= {link.from_ms / 1e3, link.until_ms / 1e3}

    unsent = [each.agents * each.burst * (each.payload_bytes + header_bytes) for each in case.senders]
    now = queue = 0.0
    while max(queue, *unsent) > 1e-3:
        rates = [each.agents * each.link.bytes_per_second(now) if left > 1e-3 and now >= each.start_ms / 1e3 else 0
                 for each, left in zip(case.senders, unsent)]
        growth = sum(rates) - receiver.bytes_per_second(now)

        ends = [now + left / rate for left, rate in zip(unsent, rates) if rate]
        ends.append(now - queue / growth if queue > 1e-3 and growth < 0 else math.inf)
        until = min(ends + [change for change in changes if change > now])

        unsent = [left - rate * (until - now) for left, rate in zip(unsent, rates)]
        queue = max(0.0, queue + growth * (until - now))
        now = until
    return now + LATENCY_S


def measure(program: str, case: Case) -> Times:
    times = []
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "case.yaml").write_text(json.dumps(scenario_of(case)))
        for model in ("message", "flow"):
            command = [program, "run", "case.yaml", "--json", "--no-trace", "--set", f"network.model={model}"]
            metrics = json.loads(subprocess.run(command, cwd=folder, capture_output=True, check=True).stdout)["metrics"]
            times.append(metrics["period"]["until_ns"] / 1e9)

    payload_bytes = sum(each.agents * each.burst * each.payload_bytes for each in case.senders)
    return Times(times[0], times[1], fluid_time_s(case, (metrics["bytes_sent"] - payload_bytes) / metrics["messages_sent"]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=os.environ.get("CONCLAVE", "build/conclave"))
    parser.add_argument("--cases", type=int, default=200)
    options = parser.parse_args()
    results = [measure(os.path.abspath(options.program), sample_case(seed)) for seed in range(options.cases)]

    print("| reference | cases within 1% | earliest | latest |\n|---|--:|--:|--:|")
    for name, errors in (("arithmetic", [each.messages_s / each.arithmetic_s - 1 for each in results]),
                         ("SimGrid's flows", [each.messages_s / each.flows_s - 1 for each in results])):
        close = sum(abs(error) <= 0.01 for error in errors)
        print(f"| {name} | {close} of {len(errors)} | {min(errors):+.0%} | {max(errors):+.0%} |")


if __name__ == "__main__":
    main()
