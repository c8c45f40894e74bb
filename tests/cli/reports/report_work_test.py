"""A report's plots cover all work and all payments, and show the latencies of the console."""

import json
import re
import unittest

from report_test import Pages
from support import OK, PROJECT, SMALL, USAGE

RAFT_RESTART = """\
seed: 3
platform: { star: { hosts: 4, latency: 2ms } }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], consensus_client: { outstanding: 1 },
      workload: { requests: 80, every: 20ms, start: 1s } }
faults: [{ behaviour: crash, agents: "replica[leader]", at: 2s }]
stop_at: 6s
"""
MANY_VOTES = """\
agents:
  - { group: replica, count: 600, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 1 } }
faults: [{ link: reorder, probability: 5%, spread: 1ms }]
"""
AUCTIONS = """\
seed: 1
platform: { star: { hosts: 3 } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], workload: { requests: 20, every: 1s } }
  - { group: bidder, count: 2, stack: [bidder] }
stop_at: 30s
"""


class WorkPlots(Pages):
    def test_latency_includes_the_wait_in_the_client_and_needs_no_trace(self):
        result = self.run_json(self.write("s.yaml", RAFT_RESTART), "--no-trace", "--tables", "--out", "out")
        expected = result["work_timing"]["requests"]
        self.open(self.report("out"))
        latencies = [1e6 * row[1] for row in self.plotted("Request latency")]
        self.assertEqual(80, len(latencies))
        self.assertGreater(expected["latency_ns"]["mean"], 2 * expected["service_ns"]["mean"])
        self.assertAlmostEqual(expected["latency_ns"]["mean"], sum(latencies) / 80, delta=1)
        start, completed = 1, 0
        for middle, _, rate in self.plotted("Throughput"):
            length = 2 * (middle - start)
            start, completed = start + length, completed + rate * length
        self.assertAlmostEqual(80, completed, places=3)

    def test_rejected_results_and_the_lost_trust_of_their_bidder_are_shown(self):
        result = self.run_json(PROJECT / "scenarios/auction/overclaiming.yaml", "--out", "out")
        self.open(self.report("out"))
        self.assertEqual(result["outcome"]["auction"]["contract_ends"]["below specification"],
                         self.browser.run("document.querySelectorAll('.bar.bad').length"))
        _, *last = self.plotted("Assessed reliability")[-1]
        cheat = last.pop(3)
        self.assertLess(cheat, min(last) / 2)

    def pad_trace(self, line, count):
        with (self.folder / "out/trace.jsonl").open("a") as trace:
            trace.writelines(line % (30 * 10**9, 10**6 + number) for number in range(count))

    def test_a_folder_with_many_votes_is_explained_like_its_scenario(self):
        scenario = self.write("s.yaml", MANY_VOTES)
        self.run_json(scenario, "--out", "out")
        pages, delayed = [], []
        for source in scenario, "out":
            self.open(self.report(source))
            self.assertIn("The diagram has 1 in 2 messages", self.text("main"))
            pages.append(self.browser.run("[...document.querySelectorAll('ol.causes li')].map((step) => step.innerText)"))
            delayed.append(re.findall(r"([\d,]+) messages delayed", self.text("main")))
        self.assertTrue(pages[0] and delayed[0])
        self.assertEqual(*pages)
        self.assertEqual(*delayed)

    def test_a_sampled_page_has_all_payments_and_omits_what_it_cannot_count(self):
        paid = self.run_json(self.write("s.yaml", AUCTIONS), "--out", "out")["outcome"]["auction"]["paid"]
        self.pad_trace('{"t":%d,"agent":1,"n":%d,"event":"emitted","record":{"name":"task_held"}}\n', 600_000)
        self.open(self.report("out"))
        self.assertIn("The diagram has 1 in 2 messages", self.text("main"))
        payments = self.plotted("Cumulative payments")
        self.assertEqual(20, len(payments))
        self.assertRegex(self.text("[aria-labelledby=auctions] p"), rf"^Paid {paid:.6g}, welfare \d")
        self.assertAlmostEqual(paid, payments[-1][1])
        self.assertIn("“Task assignment over time” is left out", self.text("main"))

    def test_a_folder_of_an_earlier_release_is_plotted_from_its_trace(self):
        self.expect(OK, self.conclave("run", self.write("s.yaml", SMALL), "--out", "out"))
        (self.folder / "out/work_units.csv").unlink()
        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        del verdict["work_timing"]
        self.write("out/verdict.json", json.dumps(verdict))
        self.open(self.report("out"))
        self.assertEqual(3, len(self.plotted("Request latency")))

    def test_a_damaged_table_is_reported(self):
        self.expect(OK, self.conclave("run", self.write("s.yaml", SMALL), "--out", "out"))
        lines = (self.folder / "out/work_units.csv").read_text().splitlines()
        self.write("out/work_units.csv", "\ufeff" + "\r\n".join(lines))
        self.report("out")
        for damaged, message in ((lines[:-1], "it has 2 completed units"), (lines[1:], ":1: damaged"),
                                 ([*lines, "requests,client[0],4,0,,completed,1,5e9,,,"], ":5: damaged")):
            self.write("out/work_units.csv", "\n".join(damaged))
            self.assertIn(message, self.expect(USAGE, self.conclave("report", "out", "-o", "report.html")).stderr)


if __name__ == "__main__":
    unittest.main()
