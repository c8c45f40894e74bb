"""The page of a passing run tells what its faults did, also on a phone."""

import json
import re
import unittest
from xml.etree import ElementTree

from browser import Browser
from report_test import Pages
from support import OK, PROJECT

CONSENSUS = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 8s } }
"""
FAULTS = """\
faults:
  - { behaviour: equivocate, agents: "replica[0]", from: 2s }
  - { behaviour: crash, agents: "replica[0]", at: 5s }
"""
DELIVERY = """\
agents: [{ group: peer, count: 3, stack: [exactly_once, traffic], workload: { rate: 10/s, duration: 2s } }]
faults: [{ link: loss, probability: 20% }]
"""
MARKET = """\
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer:
      tasks: [{ operations: 200Mf, reserve: 80 }]
      criteria: { cost: { weight: 0.5, most: 100 }, quality: 0.3, reliability: 0.2 }
    workload: { requests: 4, every: 1s }
  - { group: contractor, count: 6, stack: [bidder] }
faults: [{ behaviour: overclaim, agents: "contractor[0]", quality: 1 }]
"""
SWEEP = """\
scenario: a.yaml
designs:
  OriginalPBFT: {}
  Tendermint: { agents.replica.stack: [tendermint] }
  HotStuff: { agents.replica.stack: [hotstuff] }
set: { faults: [{ link: jitter, mean: 2ms }], agents.client.workload.duration: 1s }
repetitions: 3
metrics: { latency: performance.latency_ns.mean, messages: performance.messages_per_unit, bytes: performance.bytes_per_unit }
"""
CUT_OFF = """[...document.querySelectorAll(".picture")].filter(one => one.scrollWidth > one.clientWidth + 1).length"""


class Faults(Pages):
    def steps(self):
        return self.browser.run("[...document.querySelectorAll('.causes button')].map(step => step.innerText)")

    def explained_latency_ns(self):
        times = self.browser.run("[...document.querySelectorAll('.causes time')].map(time => time.innerText.split(' '))")
        first, *_, last = (float(number) * {"ms": 1e6, "s": 1e9}[unit] for number, unit in times)
        return last - first

    def open_run(self, scenario):
        """Returns the longest latency of the run."""
        self.console = self.expect(OK, self.conclave("run", self.write("a.yaml", scenario), "--out", "out", "--trace")).stdout
        self.open(self.report("out"))
        return json.loads((self.folder / "out/verdict.json").read_text())["performance"]["latency_ns"]["max"]

    def test_the_slowest_request_meets_the_crash_and_both_faults_are_marked(self):
        worst_ns = self.open_run(CONSENSUS + FAULTS)
        self.assertEqual("The slowest request, step by step", self.text(".lead h2"))
        self.assertAlmostEqual(worst_ns, self.explained_latency_ns(), delta=2000)
        self.assertRegex("\n".join(self.steps()), r"replica\[0\] crashes")
        self.assertIn("reached view 1 · detected as Byzantine: replica[0]", self.text(".summaries"))
        self.assertIn(self.text(".summaries dd"), self.console)
        plot = ElementTree.fromstring(self.exported("Request latency", "SVG"))
        ticks = {text.text: float(text.get("x")) for text in plot.findall(".//{*}text[@text-anchor='middle']")}
        starts = {mark.findtext("{*}text"): float(mark.find("{*}line").get("x1"))
                  for mark in plot.findall(".//{*}g[@class='fault-start']")}
        self.assertEqual(["equivocate: replica[0]", "crash of replica[0]"], list(starts))
        self.assertAlmostEqual(ticks["2"], starts["equivocate: replica[0]"], delta=1)
        self.assertAlmostEqual((ticks["4"] + ticks["6"]) / 2, starts["crash of replica[0]"], delta=1)

    def test_without_faults_the_first_request_is_explained(self):
        self.open_run(CONSENSUS)
        self.assertEqual("The first request, step by step", self.text(".lead h2"))
        self.assertNotIn("fault-start", self.exported("Request latency", "SVG"))

    def test_the_slowest_message_was_lost(self):
        self.assertAlmostEqual(self.open_run(DELIVERY), self.explained_latency_ns(), delta=2000)
        self.assertRegex("\n".join(self.steps()), "(is|are) lost in transit")
        self.assertIn("[exactly_once, traffic]", self.text(".setup"))

    def test_each_contractor_that_is_awarded_the_task_has_its_bid(self):
        self.open_run(MARKET)
        steps = "\n".join(self.steps())
        winners = re.findall(r"awards task \d+ to (\S+)", steps)
        self.assertEqual(2, len(set(winners)), steps)
        self.assertCountEqual(winners, re.findall(r"(\S+) bids ", steps))

    def test_work_is_plotted_from_five_units(self):
        for requests in (4, 5):
            self.open_run(CONSENSUS.replace("rate: 2/s, duration: 8s", f"requests: {requests}, every: 1s"))
            self.assertEqual(requests == 5, "Request latency" in self.text("main"))

    def test_a_sweep_has_the_means_and_differences_of_the_console(self):
        self.write("a.yaml", CONSENSUS)
        console = self.expect(OK, self.conclave("sweep", "run", self.write("s.yaml", SWEEP))).stdout
        self.open(self.report("s.yaml"))
        latencies = re.search(r"\nmean latency \[ms\]\n(.*?)\n\n", console, re.DOTALL)[1]
        self.assertEqual(re.findall(r"[A-Z]\w+ +(\S+ ± \S+)", latencies),
                         [row["mean latency [ms]"] for row in self.rows("points")])
        self.assertEqual(list(zip(["Tendermint", "HotStuff"], re.findall(r"difference +(\S+ ± \S+)", latencies))),
                         [(row["design"], row["mean latency [ms]"]) for row in self.rows("differences")])
        self.assertEqual(0, self.browser.run("document.querySelectorAll('.x-axis [transform]').length"))

    def test_a_sweep_names_the_derived_settings_that_differ(self):
        self.write("a.yaml", CONSENSUS)
        self.write("s.yaml", "scenario: a.yaml\nparameters: [{ grid: { platform.star.latency: [1ms, 200ms] } }]\n")
        self.expect(OK, self.conclave("sweep", "run", "s.yaml"))
        self.open(self.report("s.yaml"))
        self.assertIn("derived settings differ between the points", self.text("main"))

    def test_no_picture_is_cut_off_on_a_phone(self):
        self.write("a.yaml", CONSENSUS)
        self.expect(OK, self.conclave("sweep", "run", self.write("s.yaml", SWEEP)))
        with Browser(width=400) as phone:
            for subject in (PROJECT / "scenarios/hierarchy/flat.yaml", "s.yaml"):
                phone.open(self.report(subject))
                self.assertEqual([], phone.complaints)
                self.assertEqual(0, phone.run(CUT_OFF))
            panels = phone.run("""[...document.querySelector("figure").querySelectorAll(".frame")]
                .map(frame => frame.getBoundingClientRect().left)""")
            self.assertEqual([panels[0]] * 3, panels)


if __name__ == "__main__":
    unittest.main()
