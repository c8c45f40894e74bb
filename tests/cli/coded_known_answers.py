#!/usr/bin/env python3
"""Compares the failure rates of coded slices with their exact probabilities: coded_known_answers.py CONCLAVE [SCALE]"""

import dataclasses
import json
import math
import pathlib
import subprocess
import sys
import tempfile

TAIL = 0.0005  # on each side of the interval


def binomial(n, p, k):
    return math.exp(math.lgamma(n + 1) - math.lgamma(k + 1) - math.lgamma(n - k + 1) + k * math.log(p) + (n - k) * math.log1p(-p))


def quantile(n, p, share):
    total = 0
    for k in range(n + 1):
        total += binomial(n, p, k)
        if total >= share:
            return k
    return n


@dataclasses.dataclass(frozen=True)
class Row:
    fault: str  # "loss": 15% on each hop. "crash": 40% of the stake.
    needed: int
    fragments: int
    broadcasts: int  # at scale 1
    slices: int = 1

    def slice_failure(self):
        arrives = 0.85 ** 2 if self.fault == "loss" else 0.6
        return sum(binomial(self.fragments, arrives, count) for count in range(self.needed))

    def interval(self, broadcasts):
        failure = 1 - (1 - self.slice_failure()) ** self.slices
        return broadcasts * failure, quantile(broadcasts, failure, TAIL), quantile(broadcasts, failure, 1 - TAIL)

    def scenario(self, broadcasts):
        """Under loss, one member has all the stake. Each fragment then crosses two hops to the third member."""
        lossy = self.fault == "loss"
        stake = [0, 1, 0] if lossy else [10, 25, 25, 15, 25]
        peers = {"group": "peer", "count": len(stake), "stack": ["coded", "gossip_peer"], "stake": stake,
                 "coded": {"relays": "by_stake", "needed": self.needed, "fragments": self.fragments, "slice": "2kB",
                           "repair": False, "merge": not lossy},
                 "gossip_peer": {"messages": broadcasts, "publishers": 1, "every": "1s", "payload": f"{2000 * self.slices - 8}B"}}
        fault = {"link": "loss", "probability": "15%"} if lossy else {"behaviour": "crash", "agents": "peer[3..4]", "at": "0s"}
        return {"seed": 1, "platform": {"star": {"hosts": len(stake), "latency": "1ms"}},
                "agents": [peers], "faults": [fault], "stop_at": f"{broadcasts + 1}s",
                "promised_checks": False}  # The failures that are counted here violate `coverage`.

    def failures(self, program, broadcasts):
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder, "slices.yaml")
            file.write_text(json.dumps(self.scenario(broadcasts)), encoding="utf-8")
            command = [program, "run", file, "--json", "--no-trace", "--cause-runs=0", "--out", f"{folder}/run"]
            outcome = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)["outcome"]["coded"]
        assert (outcome["broadcasts"], outcome["by_broadcast"][0]["slices"]) == (broadcasts, self.slices)
        if self.fault == "loss":
            return broadcasts - outcome["complete"]
        assert outcome["deliveries"] % 2 == 0, "a crashed relay affects both live receivers alike"
        return broadcasts - outcome["deliveries"] // 2


ROWS = (Row("loss", 16, 20, 1000), Row("loss", 16, 32, 5000), Row("loss", 32, 64, 10_000),
        Row("crash", 32, 64, 3000), Row("crash", 32, 64, 300, slices=32), Row("crash", 32, 80, 300, slices=200))


def main(program, scale="4"):
    print("| fault | k of m | exact failure of a slice | slices | broadcasts | expected failures | 99.9% interval | simulated |")
    print("|---|---|--:|--:|--:|--:|--:|--:|")
    for row in ROWS:
        broadcasts = row.broadcasts * int(scale)
        expected, least, most = row.interval(broadcasts)
        failures = row.failures(program, broadcasts)
        fault = "15% loss on each hop" if row.fault == "loss" else "40% of the stake crashed"
        print(f"| {fault} | {row.needed} of {row.fragments} | {row.slice_failure():.6f} | {row.slices} | {broadcasts:,} "
              f"| {expected:.1f} | {least} to {most} | {failures} |")
        if not least <= failures <= most:
            sys.exit("the simulated failures are outside the interval")


if __name__ == "__main__":
    main(*sys.argv[1:])
