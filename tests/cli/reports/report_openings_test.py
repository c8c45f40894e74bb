"""The pages of two runs, of many agents and of a sweep each begin with what their reader came for."""

import csv
import json
import unittest

from report_path_test import CONSENSUS
from report_test import Pages
from support import OK, PROJECT

MANAGER_CRASH = PROJECT / "scenarios/gallery/manager_crash.yaml"
CROWD = """\
agents:
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 8, work: 100Mf } }, workload: { requests: 1 } }
  - { group: member, count: 4, stack: [auctioned, hierarchy_member], auctioned: { auctioneer: { bidders: contractor } } }
  - { group: contractor, count: 200, stack: [bidder] }
faults:
  - { behaviour: crash, agents: "contractor[0..9]", at: 10ms }
  - { link: jitter, mean: 1ms }
  - { link: duplicate, probability: 1% }
  - { behaviour: delay, agents: "contractor[20]", by: 1ms }
  - { behaviour: delay, agents: "contractor[30]", by: 1ms, from: 4s }
stop_at: 5s
expect: { warnings: [idle_behaviour] }  # the last delay begins after the job
"""
DESIGNS = """\
scenario: a.yaml
designs: { PBFT: {}, HotStuff: { agents.replica.stack: [hotstuff] } }
parameters: [{ grid: { agents.replica.count: [4, 7] } }]
repetitions: 2
metrics:
  latency: performance.latency_ns.mean
  done: performance.completed
  waits: work_timing.requests.waits.mean_ns
"""


class Openings(Pages):
    def headings(self) -> list[str]:
        return self.browser.run("[...document.querySelectorAll('h2')].map(one => one.textContent)")

    def test_two_runs_begin_with_their_work(self) -> None:
        runs = [self.run_json(MANAGER_CRASH, "--set", f"faults[0].count={count}")["work_timing"] for count in (1, 0)]
        self.open(self.report(MANAGER_CRASH, MANAGER_CRASH, "--set-b", "faults[0].count=0"))
        self.assertRegex(self.text("h1"), r"^The mean latency of jobs is \S+ s in A and \S+ s in B \(\d+(\.\d)?% lower\)")
        self.assertEqual(["Work", "First divergence and its causes"], self.headings()[:2])
        worst = next(row for row in self.rows("comparison") if row["figure"] == "worst latency")
        self.assertEqual([f"{run['jobs']['latency_ns']['max'] / 1e9:.4g} s" for run in runs], [worst["A"], worst["B"]])

        _, *latencies = zip(*self.plotted("Latency of job tasks"))
        self.assertEqual([run["job_tasks"]["latency_ns"]["max"] / 1e6 for run in runs],
                         [max(filter(None, column)) for column in latencies])

    def test_a_divergence_goes_last_if_it_is_at_the_start_and_first_if_one_run_fails(self) -> None:
        scenario = self.write("a.yaml", CONSENSUS)
        self.open(self.report(scenario, scenario, "--set-b", "agents.replica.count=7"))
        self.assertEqual("First divergence and its causes", self.headings()[-1])

        self.open(self.report(scenario, scenario, "--set-b", "faults=[{ link: loss, probability: 100% }]", "--cause-runs", 0))
        self.assertEqual("Only B fails progress. A completes 10 of 10 requests, and B 0 of 10.", self.text("h1"))
        self.assertEqual("First divergence and its causes", self.headings()[0])
        self.assertEqual("–", next(row["B"] for row in self.rows("comparison") if row["figure"] == "mean latency"))

    def test_many_agents_begin_with_the_work_and_list_every_fault(self) -> None:
        metrics = self.run_json(self.write("a.yaml", CROWD))["metrics"]
        self.open(self.report("a.yaml"))
        self.assertEqual(["Work", "The slowest job, step by step", "Where the time went", "Fault timeline"], self.headings()[:4])
        self.assertIn("delay: contractor[30]", self.text(".setup"))
        crash, jitter, duplicate, delay, idle = self.text("[aria-label='fault timeline']").split("\n")
        self.assertIn(f"10 agents stopped, {metrics['messages_to_crashed']} messages lost", crash)
        self.assertRegex(jitter, r"\d+ messages delayed")
        self.assertRegex(duplicate, r"\d+ messages duplicated")
        self.assertRegex(delay, r"\d+ messages affected")
        self.assertIn("never in force", idle)
        self.assertFalse(self.browser.run("document.querySelector('[aria-label=bids]').closest('details').open"))
        self.assertRegex(self.text("[aria-labelledby=auctions]"), r"Show the \d+ bids")

    def test_a_sweep_begins_with_its_result_and_has_a_bar_for_each_point(self) -> None:
        self.write("a.yaml", CONSENSUS)
        self.expect(OK, self.conclave("sweep", "run", self.write("s.yaml", DESIGNS), "--jobs", 1))
        self.open(self.report("s.yaml"))
        self.assertRegex(self.text("h1 + p"), r"^With HotStuff instead of PBFT, mean latency is \d+% higher at all 2 points\.$")
        self.assertEqual("Differences between designs", self.text("h1 + p + section h2"))
        self.assertEqual("mean latency, done against replica count", self.text("figcaption strong"))
        self.expect(OK, self.conclave("report", "s.yaml", "-o", "s.svg"))
        self.assertEqual(2, (self.folder / "s.svg").read_text().count('class="panel"'))

        estimates = json.loads(self.conclave("sweep", "status", "s.yaml", "--json").stdout)["estimates"]
        _, *bars = csv.reader(self.exported("Parts of the mean latency of requests", "CSV").splitlines())
        self.assertEqual([round(row["estimate"]) for row in estimates if row["metric"] == "latency"],
                         [round(1e6 * sum(map(float, bar[2:-2]))) for bar in bars])


if __name__ == "__main__":
    unittest.main()
