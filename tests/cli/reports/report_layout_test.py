"""A run's page reads at a glance: a picture comes first, its steps stand beside it, and nothing is said twice."""

import csv
import json
import re
import unittest

from report_faults_test import CONSENSUS, FAULTS
from report_test import Pages

LATE_JOB = """\
seed: 7
platform: { star: { latency: 5ms } }
agents:
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 12, layers: 2, work: 200Mf } }, workload: { requests: 1 } }
  - group: member
    count: 7
    stack: [auctioned, hierarchy_member]
    hierarchy_member: { span: 2 }
    auctioned: { auctioneer: { bidders: contractor, mechanism: confirmed_contract_net } }
  - { group: contractor, count: 6, stack: [bidder] }
faults: [{ link: loss, probability: 13% }]
checks: [{ completion: { within: 2s } }]
stop_at: 10s
"""

HALTED = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults: [{ behaviour: crash, agents: "replica[2..3]", at: 2s }]
"""
INTERRUPTED = HALTED.split("faults")[0] + """\
faults: [{ link: partition, between: ["replica[0..1]", "replica[2..3]"], from: 2s, until: 100s }]
"""


class Layout(Pages):
    def each(self, selector: str, expression: str) -> list:
        return self.browser.run(f"[...document.querySelectorAll({selector!r})].map(one => {expression})")

    def box(self, selector: str) -> dict[str, float]:
        return self.each(selector, "one.getBoundingClientRect().toJSON()")[0]

    def test_the_steps_of_a_view_change_stand_beside_their_diagram(self) -> None:
        self.open(self.report(self.write("a.yaml", CONSENSUS + FAULTS)))
        self.assertRegex(self.text(".causes"), r"(?s)^5 s\n.*are lost because the receiver has crashed.*"
                         r"client\[0\] times out and sends the request again.*replica\[1\] enters view 1 as its leader")
        diagram, steps = self.box(".lead .picture"), self.box(".causes")
        self.assertEqual(diagram["top"], steps["top"])
        self.assertLess(diagram["right"], steps["left"])
        colours = self.each(".story > line[stroke-width='3']", "getComputedStyle(one).stroke")
        self.assertGreater(len(colours), 6)
        self.assertCountEqual(set(colours), colours)

    def test_only_a_fault_that_ends_is_shaded(self) -> None:
        for ending in ("", ", until: 3s"):
            self.open(self.report(self.write("a.yaml", CONSENSUS + FAULTS.replace("from: 2s", "from: 2s" + ending))))
            plot = self.exported("Request latency", "SVG")
            self.assertEqual((2, bool(ending)), (plot.count("fault-start"), "a fault is in force" in plot))

    def test_the_throughput_falls_when_the_service_stops(self) -> None:
        self.open(self.report(self.write("a.yaml", HALTED)))
        _, *rows = csv.reader(self.exported("Throughput", "CSV").splitlines())
        self.assertEqual({10}, {float(row[-1]) for row in rows if float(row[0]) < 1.6})
        self.assertEqual({0}, {float(row[-1]) for row in rows if float(row[0]) > 2.4})

    def test_the_plots_show_a_service_that_resumes_late(self) -> None:
        self.open(self.report(self.write("a.yaml", INTERRUPTED)))
        rows = self.plotted("Throughput")
        self.assertEqual({10}, {row[-1] for row in rows if row[0] < 1.6})
        self.assertEqual({0}, {row[-1] for row in rows if 2.4 < row[0] < 99.6})
        self.assertEqual(50, len(self.plotted("Request latency")))
        self.assertRegex(self.text("main"), r"mean of an interval of up to \d{3} ms")

    def test_no_request_fails_before_its_client_crashes(self) -> None:
        self.open(self.report(self.write("a.yaml", HALTED.replace("replica[2..3]", "client").replace("2s", "2.5s"))))
        self.assertEqual({0}, {failed for time, *_, failed in self.plotted("Throughput") if time < 2.5})

    def test_a_request_that_is_proposed_twice_waits_for_a_quorum(self) -> None:
        self.open(self.report(self.write("a.yaml", INTERRUPTED)))
        self.assertRegex(self.text("main"), r"request 21 of client\[0\] waits [\d.]+ s for a quorum of votes")

    def test_a_pause_begins_before_the_first_input_that_it_holds_back(self) -> None:
        sparse = HALTED.split("rate")[0] + "requests: 4, every: 5s } }\n"
        pause = 'faults: [{ behaviour: pause, agents: "replica[0]", from: 7s, until: 11s }]'
        self.open(self.report(self.write("a.yaml", sparse + pause)))
        self.assertIn("from 7 s until 11 s", self.text(".timeline"))
        self.assertRegex(self.text("main"), r"7 s\s*replica\[0\] pauses")

    def test_a_partition_ends_at_heal_at(self) -> None:
        self.open(self.report(self.write("a.yaml", INTERRUPTED.replace(", until: 100s", "") + "heal_at: 4s")))
        self.assertIn("from 2 s until 4 s", self.text(".timeline"))

    def test_each_crash_has_a_step_at_its_own_time(self) -> None:
        crashes = '{ behaviour: crash, agents: "replica[3]", at: 1s }, { behaviour: crash, agents: "replica[2]", at: 3s }'
        self.open(self.report(self.write("a.yaml", HALTED.split("faults")[0] + f"faults: [{crashes}]")))
        self.assertRegex(self.text("main"), r"(?s)1 s\s*replica\[3\] crashes.*3 s\s*replica\[2\] crashes")

    def test_the_steps_follow_a_request_of_any_session(self) -> None:
        crashes = '{ behaviour: crash, agents: "replica[0]", at: 3s }, { behaviour: crash, agents: "replica[1]", at: 6s }'
        pause = '{ behaviour: pause, agents: "replica[3]", from: 1s, until: 1.5s }'
        hotstuff = HALTED.split("faults")[0].replace("pbft", "hotstuff").replace("5s", "10s")
        self.open(self.report(self.write("a.yaml", hotstuff + f"faults: [{pause}, {crashes}]")))
        self.assertRegex(self.text("main"), r"request \d+ of client\[0\] waits until the end for a quorum")

    def test_no_leader_of_a_dag_is_said_to_propose_a_request(self) -> None:
        agents = [{"group": "replica", "count": 7, "stack": ["mysticeti"]},
                  {"group": "client", "count": 2, "stack": ["consensus_client"], "workload": {"rate": "20/s", "duration": "4s"}}]
        faults = [{"behaviour": "crash", "agents": f"replica[{rank}]", "at": at} for rank, at in enumerate(("1020ms", "1300ms"))]
        self.open(self.report(self.write("a.yaml", json.dumps({"agents": agents, "faults": faults}))))
        self.assertIn("times out and sends the request again", self.text("main"))
        self.assertNotIn("as its leader", self.text("main"))

    def test_the_headline_says_that_a_check_is_untested(self) -> None:
        self.open(self.report(self.write("a.yaml", HALTED + "stop_at: 10s")))
        self.assertRegex(self.text("h1"), "The check progress is untested: ")

    def test_a_check_that_cannot_apply_is_not_shown_as_untested(self) -> None:
        agents = [{"group": "member", "count": 4, "stack": ["hierarchy_member"]},
                  {"group": "owner", "stack": ["job_owner"], "workload": {"requests": 2}}]
        self.open(self.report(self.write("a.yaml", json.dumps({"agents": agents}))))
        self.assertRegex(self.text("main"), r"job_stop\s*– not applicable")

    def test_the_table_of_checks_does_not_repeat_the_headline(self) -> None:
        self.open(self.report(self.write("a.yaml", HALTED)))
        self.assertEqual(1, self.text("main").count("missed their deadline"))

    def test_the_contents_lead_to_every_section(self) -> None:
        self.open(self.report(self.write("a.yaml", CONSENSUS)))
        self.assertEqual(self.each("h2", "one.textContent"), self.each("nav a", "document.querySelector(one.hash).textContent"))

    def test_numbers_have_one_format(self) -> None:
        self.open(self.report(self.write("a.yaml", CONSENSUS.replace("2/s", "10/s"))))
        self.assertRegex(self.text(".main-figures"), r"messages sent \d{4} · bytes sent [\d.]+ kB")
        self.assertIn("links of 500 µs and 1 Gbps", self.text("main"))
        self.assertEqual([], re.findall(r"\d ?us\b|\.\d*0 m?s\b", self.text("main")))

    def test_a_late_job_opens_with_its_chart_and_says_each_thing_once(self) -> None:
        self.open(self.report(self.write("a.yaml", LATE_JOB)))
        self.assertEqual("Task execution", self.text("figcaption strong"))
        self.assertLess(self.box("figure")["top"], 450)
        for sentence in ["loss of 13% (faults[0])", *self.each(".causes button", "one.firstChild.data")]:
            self.assertEqual(1, self.text("main").count(sentence), sentence)
        self.assertIn("whose result arrives last", self.text(".causes"))
        tasks = self.rows("tasks")
        self.assertEqual(len(tasks), len({(task["auctioneer"], task["auction"], task["task"]) for task in tasks}))
        self.assertRegex(self.text("[aria-label=tasks]"), r"chosen from \d remaining bids: score -?[\d.]+ at [\d.]+ EUR; the best")


if __name__ == "__main__":
    unittest.main()
