"""What the tests of `conclave sweep` share: a sweep of twelve small runs."""

import csv
import io
import json

from support import OK, SMALL, CliTest

TINY = SMALL.replace("requests: 3", "requests: 1")

SWEEP = """\
scenario: tiny.yaml
parameters:
  - zip: { agents.replica.count: [4, 7], agents.replica.pbft.f: [1, 2], platform.star.hosts: [5, 8] }
  - grid: { platform.star.latency: [500us, 1ms] }
seed: 10
repetitions: 3
"""

# At the second point most runs lose all their messages, and have no latency.
RARE_VALUES = """\
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: a, count: 1, stack: [traffic], traffic: { to: b }, workload: { requests: 3, every: 20ms } }
  - { group: b, count: 1, stack: [traffic] }
faults: [{ link: loss }, { link: jitter, mean: 20us }]
stop_at: 1s
"""
RARE_SWEEP = """\
scenario: a.yaml
parameters: [{ grid: { "faults[0].probability": [1%, 90%] } }]
repetitions: 20
metrics: { latency: work_timing.messages.latency_ns.mean }
"""


class Sweeps(CliTest):
    def setUp(self):
        super().setUp()
        self.write("tiny.yaml", TINY)
        self.sweep = self.write("sweep.yaml", SWEEP)

    def run_sweep(self, *arguments, code=OK, **options):
        return self.expect(code, self.conclave("sweep", "run", "sweep.yaml", *arguments, **options))

    def export(self, database="results/sweep.sqlite", *arguments):
        return self.expect(OK, self.conclave("sweep", "export", database, *arguments)).stdout

    def status(self, database="results/sweep.sqlite"):
        return json.loads(self.expect(OK, self.conclave("sweep", "status", database, "--json")).stdout)

    def rows(self, *arguments):
        return list(csv.DictReader(io.StringIO(self.export("results/sweep.sqlite", *arguments))))


RAFT = """\
title: raft under loss
seed: 1
platform: { star: { hosts: 8, latency: 5ms, bandwidth: 100Mbps } }
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 100ms } }
faults:
  - { link: loss, probability: 5% }
stop_at: 5s
checks: [agreement, validity, { progress: { within: 2s } }]
"""


class RaftSweeps(Sweeps):
    """Sweeps that store the longest latency of a message, which is the platform's to the millisecond."""

    def setUp(self):
        super().setUp()
        self.write("raft.yaml", RAFT)

    def design(self, text="", scenario="raft.yaml"):
        self.write("sweep.yaml", f"scenario: {scenario}\nmetrics: {{ worst: metrics.latency_ns.max }}\n{text}\n")

    def latencies_ms(self, database="results/sweep.sqlite"):
        return [int(row["value"]) // 1_000_000 for row in csv.DictReader(io.StringIO(self.export(database)))]
