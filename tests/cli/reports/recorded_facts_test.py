"""A page takes from the run what the run knows, and the page of two runs qualifies them as their own pages do."""

import json
import re
import unittest

from page_copies import CONSENSUS, Copies
from support import OK, PROJECT

CRASH = CONSENSUS.replace("5s", "3s") + 'faults: [{ behaviour: crash, agents: "replica[0]", at: 2s }]\n'
WINDOW = """\
platform: { star: { latency: 10ms } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { window: 4 }
    workload: { rate: 500/s, duration: 400ms, arrivals: poisson, payload: 1kB }
"""
RACKS = """\
platform: { cluster: { racks: 2, uplink_bandwidth: 10Mbps } }
agents:
  - { group: a, count: 4, hosts: ["rack-0*"], stack: [traffic], traffic: { to: b },
      workload: { rate: 110/s, duration: 1s, payload: 10kB } }
  - { group: b, count: 4, hosts: ["rack-1*"], stack: [traffic] }
"""
TWO_OWNERS = """\
agents:
  - { group: member, count: 2, stack: [hierarchy_member] }
  - { group: late, stack: [job_owner], job_owner: { job: { tasks: 1, work: 5Gf } }, workload: { requests: 1, start: 9s } }
  - { group: early, stack: [job_owner], job_owner: { job: { tasks: 1, work: 2Gf } }, workload: { requests: 1 } }
"""


class OneRun(Copies):
    def test_the_first_job_is_the_one_that_was_offered_first(self) -> None:
        self.open(self.report(self.write("a.yaml", TWO_OWNERS)))
        self.assertRegex(self.text(".setup"), r"the first job took 2(\.0\d*)? s")

    def test_the_header_and_the_busiest_resources_have_the_links_of_the_racks(self) -> None:
        self.open(self.report(self.write("a.yaml", RACKS)))
        self.assertIn("cluster, racks 2, uplink_bandwidth 10 Mbps ·", self.text(".setup"))
        self.assertRegex(self.text(".usage"), r"^rack-0.uplink_UP(?s:.*)rack-1.uplink_DOWN")

    def test_the_fold_counts_the_checks_of_the_headline(self) -> None:
        self.open(self.report(PROJECT / "docs/examples/four_families.yaml"))
        passed = re.search(r"All (\d+) checks pass", self.text("h1"))[1]
        self.assertEqual(f"Show the {passed} checks, and 1 that does not apply", self.text("[aria-labelledby=checks] summary"))
        self.assertNotIn("`", self.text(".setup") + self.text("[aria-labelledby=where-the-time-went]"))


class TwoRuns(Copies):
    def test_the_written_option_leads(self) -> None:
        self.open(self.report(self.write("a.yaml", CRASH), "a.yaml", "--set-b", "agents.replica.count=7"))
        self.assertRegex(self.text(".result"), r"^agents.replica.count is 4 in A and 7 in B; and \d+ more in the table below.$")

    def test_two_folders_lead_with_no_assumed_option(self) -> None:
        for count in "47":
            self.expect(OK, self.conclave("run", self.write("a.yaml", CRASH), "--set", f"agents.replica.count={count}",
                                          "--trace", "--out", count))
        self.open(self.report("4", "7"))
        self.assertRegex(self.text(".result"), r"^agents.replica.count is 4 in A and 7 in B; and \d+ more in the table below.$")

    def test_a_large_change_is_a_factor_in_both_directions(self) -> None:
        self.write("a.yaml", CRASH)
        self.write("b.yaml", CONSENSUS.replace("5s", "3s"))
        factors = set()
        for runs, direction in ((("a.yaml", "b.yaml"), "lower"), (("b.yaml", "a.yaml"), "higher")):
            self.open(self.report(*runs))
            factors.add(re.search(rf"in B \(([\d.]+) times {direction}\)", self.text("h1"))[1])
        self.assertEqual(1, len(factors))

    def test_each_run_has_its_warnings(self) -> None:
        changes = ("agents.replica.pbft.view_timeout=1s", "platform.star.latency=150ms")
        self.write("a.yaml", CONSENSUS.replace("5s", "1s"))
        done = self.expect(OK, self.conclave("run", "a.yaml", "--json", "--set", changes[0], "--set", changes[1]))
        self.open(self.report("a.yaml", "a.yaml", "--set", changes[0], "--set-b", changes[1]))
        self.assertNotIn("Warning", self.text(".figures > div"))
        self.assertEqual(len(json.loads(done.stdout)["warnings"]), self.text(".figures > div + div").count("Warning: "))
        self.assertIn("view_timeout", self.text(".figures > div + div .note"))

    def test_a_saturated_run_and_the_field_that_diverges_are_named(self) -> None:
        self.open(self.report(self.write("a.yaml", WINDOW), "a.yaml", "--set-b", "agents.peer.exactly_once.window=64"))
        self.assertIn("A is saturated, so the latency depends on the length of the run.", self.text("h1"))
        self.assertRegex(self.text("[aria-labelledby=first-divergence-and-its-causes]"), r"fields: \S+ is \S+ in A and \S+ in B")

    def test_different_families_have_their_own_work(self) -> None:
        self.open(self.report(self.write("a.yaml", CRASH), self.write("b.yaml", TWO_OWNERS)))
        self.assertRegex(self.text("h1"), "^A completes 30 of 30 requests, and B 2 of 2 jobs. These are different kinds of work")


if __name__ == "__main__":
    unittest.main()
