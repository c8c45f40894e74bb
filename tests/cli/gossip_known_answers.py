#!/usr/bin/env python3
"""Compares the dissemination layers with known answers, and prints the table of docs/validation/gossip.md.

    tests/cli/gossip_known_answers.py PROGRAM [MESSAGES]

Each message is one sample: it has finished spreading before the next is published. The exit code is 1 if a row is outside
its tolerance.
"""

import dataclasses
import json
import math
import pathlib
import statistics
import subprocess
import sys
import tempfile

from gossip_support import peers, scenario

N = 1000
ROUND_NS = 100_000_000
# Standard errors. A correct simulator exceeds this in any of 25 rows with a probability of about 1%.
Z = 3.6


@dataclasses.dataclass(frozen=True)
class Row:
    quantity: str
    expected: float
    samples: list[float]
    rounding: float = 0  # half a unit of the last digit of a published value

    @property
    def mean(self):
        return statistics.fmean(self.samples)

    @property
    def tolerance(self):
        return Z * statistics.stdev(self.samples) / math.sqrt(len(self.samples)) + self.rounding

    @property
    def holds(self):
        return abs(self.mean - self.expected) <= self.tolerance

    def __str__(self):
        return f"| {self.quantity} | {self.expected:.4g} | {self.mean:.4g} | {self.tolerance:.2g} |"


def coverage_for(fanout):
    """The positive solution of x = 1 - e^(-fx)."""
    x = 1.0
    for _ in range(200):
        x = 1 - math.exp(-fanout * x)
    return x


def residue(message):
    return (message["live"] - message["reached"]) / N


class KnownAnswers:
    def __init__(self, program, messages):
        self.program = program
        self.messages = messages

    def simulate(self, layer, options=None, faults=(), **group):
        plan = {"messages": self.messages, "every": "3s", "payload": "1B"}
        content = scenario(peers(N, layer, options, gossip_peer=plan, **group), faults=list(faults),
                           stop_at=f"{3 * self.messages + 60}s")
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "a.yaml").write_text(json.dumps(content), encoding="utf-8")
            output = subprocess.run([self.program, "run", "a.yaml", "--json", "--no-trace", "--threads", "1"], cwd=folder,
                                    capture_output=True, text=True, check=True).stdout
        found = json.loads(output)["outcome"]["gossip"]["by_message"]
        assert len(found) == self.messages
        return found

    def flooding(self):
        for degree in (3, 8):
            found = self.simulate("flood", overlay={"random_regular": {"degree": degree}})
            yield Row(f"`flood`, degree {degree}: copies", N * degree - (N - 1), [one["payload_copies"] for one in found])

    def forward_once(self):
        for fanout, loss in ((2, 0), (3, 0), (4, 0), (5, 0), (8, 50)):
            faults = [{"link": "loss", "probability": f"{loss}%"}] if loss else []
            found = self.simulate("forward_once", {"fanout": fanout}, faults)
            # The formula is for messages that do not die out in their first hops.
            yield Row(f"`forward_once`, f = {fanout}{f', {loss}% loss' if loss else ''}: coverage",
                      coverage_for(fanout * (1 - loss / 100)), [1 - residue(one) for one in found if one["reached"] > 10])

    def rounds(self):
        for layer, expected in (("push", 18.0), ("pull", 13.8), ("push_pull", 9.1)):
            found = self.simulate(layer)
            yield Row(f"`{layer}`: rounds until all have it", expected,
                      [one["time_to_100_ns"] // ROUND_NS for one in found], 0.05)

    def demers(self):
        table_1 = ((1, 0.18, 0.005, 1.7, 16.8), (2, 0.037, 0.0005, 3.3, 16.9), (3, 0.011, 0.0005, 4.5, 17.4))
        for k, missed, rounding, traffic, last in table_1:
            found = self.simulate("rumour", {"k": k})
            yield Row(f"`rumour`, k = {k}: share never reached", missed, [residue(one) for one in found], rounding)
            yield Row(f"`rumour`, k = {k}: copies per peer", traffic, [one["payload_copies"] / N for one in found], 0.05)
            yield Row(f"`rumour`, k = {k}: round of the last receipt", last,
                      [one["last_receipt_ns"] // ROUND_NS for one in found], 0.05)

    def rumour_variants(self):
        for stop in ("counter", "coin"):
            found = self.simulate("rumour", {"k": 3, "stop": stop, "feedback": False})
            yield Row(f"`rumour`, blind, {stop}, k = 3: coverage", coverage_for(3), [1 - residue(one) for one in found])
        found = self.simulate("rumour", {"k": 2, "stop": "coin"})
        yield Row("`rumour`, coin, k = 2: share never reached, over e^−m", 1,
                  [residue(one) / math.exp(-one["payload_copies"] / N) for one in found])

    def all(self):
        for part in (self.flooding, self.forward_once, self.rounds, self.demers, self.rumour_variants):
            yield from part()


def main():
    rows = list(KnownAnswers(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]) if len(sys.argv) > 2 else 100).all())
    print("| quantity | expected | simulated | tolerance |", "|---|--:|--:|--:|", *rows, sep="\n")
    for row in rows:
        if not row.holds:
            print(f"outside the tolerance: {row}", file=sys.stderr)
    return 0 if all(row.holds for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
