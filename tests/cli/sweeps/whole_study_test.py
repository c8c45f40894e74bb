"""The figures, exports and console lines of a study keep all its data."""

import csv
import io
import re
import unittest

from support import OK, USAGE, CliTest

BURST = """\
scenario:
  agents:
    - group: node
      count: 50
      stack: [at_least_once, traffic]
      at_least_once: { timeout: 1s, factor: 2 }
      traffic: { to: server }
      workload: { requests: 1 }
    - { group: server, stack: [at_least_once, traffic] }
  faults: [{ link: partition, agents: server, until: 2s }]
  over_time: { every: 100ms }
metrics:
  time: over_time.messages.steps[].at_s
  arrivals: over_time.messages.steps[].done_per_s
  peak: max(over_time.messages.steps[].done_per_s)
"""
LOAD = """\
scenario:
  agents:
    - { group: member, count: 5, stack: [hierarchy_member], hierarchy_member: { structure: flat, window: 1, heartbeat: 1s } }
    - group: owner
      stack: [job_owner]
      job_owner: { job: { tasks: 1, work: 1Gf, variation: { distribution: exponential } } }
      workload: { arrivals: poisson, duration: 20s }
parameters: [{ grid: { agents.owner.workload.rate: [2/s, 8/s] } }]
repetitions: 4
metrics:
  latency: performance.latency_ns.mean
  throughput: performance.completed_per_s
  slowdown: performance.latency_ns.mean / work_timing.jobs.service_ns.mean
"""


class WholeStudy(CliTest):
    def said(self, *arguments: str) -> str:
        done = self.expect(OK, self.conclave(*arguments))
        return str(done.stdout + done.stderr)

    def test_every_export_orders_a_series_by_its_index(self) -> None:
        self.write("s.yaml", BURST)
        self.said("sweep", "run", "s.yaml")
        for options in (["--wide"], [], ["--summary"], ["--format", "jsonl"]):
            with self.subTest(options):
                text = self.said("sweep", "export", "s.yaml", *options)
                self.assertEqual(list(range(31)), [int(index) for index in re.findall(r"arrivals\[(\d+)]", text)])

    def test_a_final_burst_has_the_rate_of_a_whole_step(self) -> None:
        self.write("s.yaml", BURST + "figures: [{ x: time, y: arrivals }]\n")
        self.said("sweep", "run", "s.yaml")
        row, = csv.DictReader(io.StringIO(self.expect(OK, self.conclave("sweep", "export", "s.yaml", "--wide")).stdout))
        self.assertEqual("500", row["peak [1/s]"])
        self.said("report", "s.yaml", "-o", "s.svg")
        self.assertRegex((self.folder / "s.svg").read_text(), r">[45]00<")

    def test_a_load_sweep_draws_every_metric_and_has_one_row_for_saturation(self) -> None:
        further = "".join(f"  {key}: performance.latency_ns.{key}\n" for key in ("min", "mean", "p50", "p90", "p95", "max"))
        self.write("s.yaml", LOAD + further)
        self.assertEqual(1, self.said("sweep", "run", "s.yaml", "--jobs", "1").count("backlog of jobs"))
        self.assertNotIn("Not drawn", self.said("report", "s.yaml", "-o", "s.svg"))
        for name in ("mean latency", "throughput", "slowdown", "min", "max"):
            self.assertIn(f">{name}", (self.folder / "s.svg").read_text())

    def test_a_figure_of_numbers_says_that_it_omits_the_series(self) -> None:
        self.write("s.yaml", BURST + "parameters: [{ grid: { agents.node.count: [2, 4] } }]\n")
        self.said("sweep", "run", "s.yaml")
        self.assertIn("Not drawn: 2 further metrics", self.said("report", "s.yaml", "-o", "s.svg"))

    def test_a_key_that_lies_deeper_is_suggested(self) -> None:
        self.write("s.yaml", LOAD + "  busy: outcome.hierarchy.busy_share\n")
        self.assertRegex(self.expect(USAGE, self.conclave("sweep", "plan", "s.yaml")).stderr,
                         r"did you mean `outcome.hierarchy.\w+.busy_share`")


if __name__ == "__main__":
    unittest.main()
