"""A run's page says where the time went, and its story of the slowest unit names no fault beside that unit's path."""

import csv
import json
import re
import unittest

from report_test import Pages
from support import OK

BUSY_UPLINK = """\
platform: { star: { latency: 5ms, bandwidth: 10Mbps } }
agents:
  - { group: replica, count: 7, stack: [pbft] }
  - { group: client, count: 4, stack: [consensus_client], workload: { rate: 17/s, arrivals: poisson, duration: 3s, payload: 10kB } }
"""
FAILED_CONTRACTS = """\
seed: 17  # the last task is awarded to several contractors that crash
platform: { star: { latency: 10ms } }
agents:
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 6, work: 500Mf } }, workload: { requests: 1 } }
  - { group: member, count: 4, stack: [auctioned, hierarchy_member], auctioned: { auctioneer: { bidders: contractor } },
      hierarchy_member: { all_cores: false } }
  - { group: contractor, count: 12, stack: [bidder] }
faults:
  - { behaviour: crash, agents: "contractor[0..5]", at: 400ms }
  - { behaviour: delay, agents: "contractor[11]", by: 1ms }
"""
CONSENSUS = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
"""


class Path(Pages):
    def steps(self) -> list[list[str]]:
        """The text and the red mark of each step."""
        return self.browser.run("""[...document.querySelectorAll(".causes button")]
            .map(step => [step.textContent, step.querySelector(".mark")?.textContent ?? ""])""")

    def marks(self) -> set[str]:
        return {mark for _, mark in self.steps() if mark}

    def test_a_busy_uplink_is_named_and_its_slowest_request_is_followed(self) -> None:
        console = self.expect(OK, self.conclave("run", self.write("a.yaml", BUSY_UPLINK), "--out", "out")).stdout
        bottleneck = re.search(r"bottleneck: (replica\[0\] uplink), (\d+%) utilised", console)
        self.open(self.report("out"))
        self.assertEqual(bottleneck[0], self.text(".setup .bottleneck"))
        self.assertEqual([bottleneck[1], bottleneck[2]], re.split("\n+", self.text("[aria-label='busiest resources']"))[:2])
        self.assertEqual("The slowest request, step by step", self.text(".lead h2"))
        self.assertRegex(self.text(".causes"), r"the request waits \S+ ms for the link of replica\[0\]")
        self.assertRegex(self.text("[aria-labelledby=metrics]"), r"sent, by kind\s+commit: \d+")

    def test_the_bars_and_the_distribution_are_those_of_the_results(self) -> None:
        timing = self.run_json(self.write("a.yaml", BUSY_UPLINK), "--out", "out")["work_timing"]["requests"]
        self.open(self.report("out"))
        bars = list(csv.DictReader(self.exported("Parts of the latency", "CSV").splitlines()))
        for bar, key in zip(bars, ("median_ns", "mean_ns", "slowest_ns"), strict=True):
            self.assertEqual(timing["waits"][key], {part: round(1e6 * float(bar[f"{part} [ms]"])) for part in timing["waits"][key]})

        corners = self.plotted("Distribution of the latency")
        latency = timing["latency_ns"]
        self.assertEqual([[latency["min"] / 1e6, 0], [latency["max"] / 1e6, 100]], [corners[0], corners[-1]])
        below = max(share for milliseconds, share in corners if milliseconds <= latency["p90"] / 1e6)
        self.assertAlmostEqual(90, below, delta=100 / latency["count"])

    def test_the_story_of_a_job_has_its_failed_contracts_and_no_bystander(self) -> None:
        self.open(self.report(self.write("a.yaml", FAILED_CONTRACTS)))
        story = self.text(".causes")
        self.assertEqual(4, len(set(re.findall(r"ends the contract with (\S+)", story))), story)
        self.assertNotIn("job_owner.retry", story)
        self.assertIn("opens auction 2, to sell the task again", story)
        self.assertEqual({"crash", "late", "unanswered", "declined"}, self.marks())
        self.assertRegex(self.text(".timeline"), r"contractor\[11\].* · \d+ messages affected")

    def test_a_delay_is_marked_only_if_a_quorum_needs_the_slow_replica(self) -> None:
        for slow, marks in (("replica[3]", set()), ("replica[2..3]", {"delay"})):
            with self.subTest(slow):
                fault = f'faults: [{{ behaviour: delay, agents: "{slow}", by: 20ms }}]'
                self.open(self.report(self.write("a.yaml", CONSENSUS + fault)))
                self.assertEqual(marks, self.marks())
                self.assertRegex(self.text(".timeline"), r"\d+ messages affected")

    def test_a_timer_has_its_name_and_the_crash_beside_it(self) -> None:
        crash = 'faults: [{ behaviour: crash, agents: "replica[0]", at: 450ms }]'
        self.expect(OK, self.conclave("run", self.write("a.yaml", CONSENSUS + crash), "--trace", "--out", "out"))
        self.open(self.report("out"))
        self.assertRegex(self.text(".causes"), r"waits \S+ m?s for the timer pbft\.view_timeout, while replica\[0\] was down")
        self.assertEqual({"crash", "lost"}, self.marks())

        # A large run with a trace has no paths.
        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        del verdict["slowest_paths"]
        self.write("out/verdict.json", json.dumps(verdict))
        self.open(self.report("out"))
        self.assertIn("This run did not measure its waits", self.text(".lead"))
        self.assertNotIn("pbft.view_timeout", self.text(".causes"))

    def test_a_run_in_which_nothing_completes_has_no_latency(self) -> None:
        self.open(self.report(self.write("a.yaml", CONSENSUS + "faults: [{ link: loss, probability: 100% }]"), "--cause-runs", 0))
        self.assertEqual([], self.browser.run("[...document.querySelectorAll('.stack')]"))
        self.assertNotRegex(self.text("main"), "NaN|null|undefined|Distribution")


if __name__ == "__main__":
    unittest.main()
