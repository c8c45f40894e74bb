"""`new scenario`, `new sweep` and `explain` give inputs that work, and a first study is told about its traps."""

import json
import re
import textwrap
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

STARTERS = PROJECT / "docs/templates/starters"
RAFT = """\
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 20/s, duration: 2s } }
"""
PBFT = RAFT.replace("3, stack: [raft]", "4, stack: [pbft]")


class FirstInputs(CliTest):
    def said(self, *arguments):
        return self.expect(OK, self.conclave(*arguments)).stdout

    def components(self):
        return json.loads(self.said("explain", "--all", "--json"))

    @in_both_sizes
    def test_each_family_has_a_strict_scenario_with_faults(self):
        for family in sample(sorted({each["family"] for each in self.components()} - {"any"}), 3, 2):
            with self.subTest(family):
                self.assertIn(f"run {family}.yaml", self.said("new", "scenario", family))
                self.assertRegex(self.said("run", f"{family}.yaml", "--strict", "--no-trace"), r"\n +faults ")
                self.assertIn(textwrap.indent((self.folder / f"{family}.yaml").read_text(), "    "), self.said("explain", family))
                self.said("new", "sweep", f"{family}.yaml")
                self.said("validate", f"{family}_sweep.yaml")

    def test_a_new_sweep_runs_from_another_folder(self):
        self.said("new", "scenario", "auctions", "-o", "my market.yaml")
        self.said("new", "sweep", "my market.yaml", "-o", "studies/load.yaml")
        table = self.said("sweep", "run", "studies/load.yaml")
        self.assertRegex(table, r"loss probability +0% +1% +2% +5% +10%")
        self.assertRegex(table, r"(?s)welfare.*payments")
        self.assertNotRegex(table, "with warnings|failed checks")

    @in_both_sizes
    def test_the_first_sweep_of_each_family_changes_by_more_than_its_intervals(self):
        for family in sample(["delivery", "consensus", "auction", "hierarchy"], 2):
            with self.subTest(family):
                self.said("new", "scenario", family)
                self.said("new", "sweep", f"{family}.yaml")
                self.assertNotRegex(self.said("sweep", "run", f"{family}_sweep.yaml"), "with warnings|failed checks")
                estimates = json.loads(self.said("sweep", "status", f"{family}_sweep.yaml", "--json"))["estimates"]
                tail = "p99_latency" if family in ("delivery", "auction") else "p90_latency"  # The others offer few requests.
                for metric in ("mean_latency", tail, "messages"):
                    first, *_, last = (each for each in estimates if each["metric"] == metric)
                    has_partition = family == "delivery" and metric == tail  # It decides the tail at any loss.
                    self.assertLess(first["high"], last["estimate" if has_partition else "low"], metric)
                self.said("report", f"{family}_sweep.yaml", "-o", "first.svg")
                self.assertRegex((self.folder / "first.svg").read_text(), r"(?s)>loss probability \[%\]<.*>mean latency \[m?s\]<")

    def test_without_a_random_fault_a_small_group_grows_and_a_large_one_shrinks(self):
        for count, sizes in ((4, "[4, 8, 16]"), (100, "[25, 50, 100]")):
            self.said("new", "sweep", self.write(f"s{count}.yaml", PBFT.replace("count: 4", f"count: {count}")))
            self.assertIn(f'\n  - grid: {{ "agents.replica.count": {sizes} }}', (self.folder / f"s{count}_sweep.yaml").read_text())
            self.assertIn("3 points", self.said("sweep", "plan", f"s{count}_sweep.yaml"))

    def test_a_single_request_gets_no_percentile(self):
        self.said("new", "sweep", self.write("one.yaml", re.sub(r"workload: \{.*?\}", "workload: { requests: 1 }", PBFT)))
        self.assertEqual(["mean"], re.findall(r"latency_ns\.(\w+)", (self.folder / "one_sweep.yaml").read_text()))

    def test_run_names_the_command_for_a_sweep(self):
        self.said("new", "sweep", "study.yaml")
        self.assertIn("sweep run study.yaml`", self.expect(OK, self.conclave("run", "study.yaml", "--strict")).stderr)
        self.assertEqual("", self.conclave("run", "study.yaml", "--seed", "2").stderr)

    def test_refusals(self):
        self.write("auction.yaml", "mine")
        self.assertIn("exists already", self.expect(USAGE, self.conclave("new", "scenario", "auction")).stderr)
        self.assertIn("expected a scenario", self.expect(USAGE, self.conclave("new", "sweep", "auction.yaml")).stderr)
        self.assertEqual("mine", (self.folder / "auction.yaml").read_text())
        self.assertIn("`consensus`?", self.expect(USAGE, self.conclave("new", "scenario", "consensos")).stderr)

    @in_both_sizes
    def test_each_section_shows_a_valid_input(self):
        inputs = (STARTERS / "sections.yaml").read_text().split("---\n")[1:]
        self.said("validate", *(self.write(f"{number}.yaml", text) for number, text in enumerate(inputs)))
        names = set(re.findall(r"^### \S*\.(\w+)$", self.said("explain", "--all"), re.MULTILINE))
        names |= set(re.findall(r"explain (\w+)`", self.said("explain", "scenario") + self.said("explain", "sweep")))
        names |= {"scenario", "sweep", "link_faults", "parameters", "designs", "checks", "axis", "any"}
        for name in sample(sorted(names), 12):
            with self.subTest(name):
                text = self.said("explain", name)
                self.assertGreaterEqual(text.count("a complete input:"), max(1, text.count(f"{name}, section: ")))

    def test_explain_begins_with_the_section_and_lists_platforms(self):
        for name in ("job", "tasks"):
            self.assertRegex(self.said("explain", name), f"^{name}, section")
        self.assertIn("platforms/wan_5_regions.xml", self.said("explain", "platform"))
        self.assertIn("option of the protocol `pbft`", self.said("explain", "view_timeout"))

    def test_a_sweep_without_metrics_prints_the_default_ones(self):
        self.write("s.yaml", PBFT)
        self.write("w.yaml", "scenario: s.yaml\nparameters: [{ grid: { agents.replica.count: [4, 7] } }]\nrepetitions: 2\n")
        for command in ("run", "status"):
            self.assertRegex(self.said("sweep", command, "w.yaml"),
                             f"(?s)mean latency.*throughput.*completed.*messages sent.* {40 * 29} ± 0.*all seeds gave the same")
        self.write("s.yaml", PBFT + "faults: [{ link: jitter, mean: 1ms }]")
        self.assertNotIn("all seeds gave", self.said("sweep", "run", "w.yaml"))

    def test_a_difference_in_throughput_without_saturation_is_explained(self):
        self.write("s.yaml", PBFT)
        self.write("w.yaml", "scenario: s.yaml\ndesigns: { near: {}, far: { platform.star.latency: 12ms } }\n")
        for command in ("run", "status"):
            self.assertIn("only by the work in flight", self.said("sweep", command, "w.yaml"))

    def test_no_design_is_said_to_keep_up_unless_its_runs_show_it(self):
        """The first request ends after 1 s of the 2 s of offers."""
        self.write("s.yaml", PBFT + "platform: { star: { latency: 100ms } }")
        self.write("w.yaml", "scenario: s.yaml\ndesigns: { near: {}, far: { platform.star.latency: 104ms } }\n")
        self.assertNotIn("keep up", self.said("sweep", "run", "w.yaml"))

    def notes(self, text, kind):
        return [each["text"] for each in self.run_json(self.write("s.yaml", text))["advisories"] if each["kind"] == kind]

    def test_a_warm_up_is_named_with_its_remedy(self):
        self.assertEqual([], self.notes(PBFT, "warm_up"))
        unlucky = "faults: [{ link: slow, by: 900ms, kinds: [reply], until: 10ms }, { link: slow, by: 15ms, from: 1900ms }]"
        self.assertEqual([], self.notes(PBFT + unlucky, "warm_up"))
        for text, effect in ((RAFT, "mean latency"), (PBFT + "platform: { star: { latency: 50ms } }\n", "throughput")):
            note, = self.notes(text, "warm_up")
            self.assertIn(effect, note)
            steady = self.run_json(self.write("s.yaml", text + note.split("`")[1]))["performance"]
            self.assertLess(steady["latency_ns"]["mean"], 1.25 * steady["latency_ns"]["p50"])
            self.assertAlmostEqual(20, steady["completed_per_s"], delta=1)

    def test_a_fault_after_the_work_is_named(self):
        crash = PBFT + 'faults: [{ behaviour: crash, agents: "replica[3]", at: %s }]\n'
        self.assertEqual([], self.notes(crash % "1s", "fault_after_work"))
        late = self.run_json(self.write("s.yaml", crash % "3s"), code=CHECK_FAILED)
        self.assertIn("after all work had ended", late["warnings"][0])

    def test_lost_electors_are_named_as_the_cause(self):
        self.write("s.yaml", """\
agents:
  - { group: member, count: 10, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4 } }, workload: { rate: 2/s, duration: 5s } }
faults: [{ behaviour: crash, agents: "member[1..2]", at: 3s }]
""")
        self.assertRegex(self.expect(CHECK_FAILED, self.conclave("run", "s.yaml")).stdout, "cause: too few electors .*`electors`")
        for remedy in ('faults[0].agents="member[3..4]"', "agents.member.hierarchy_member.electors=5"):
            self.said("run", "s.yaml", "--set", remedy)

    def test_a_pass_counts_its_excused_cases_if_they_are_the_majority(self):
        crash = PBFT + "faults: [{ behaviour: crash, agents: client, at: %s }]\n"
        self.assertRegex(self.said("run", self.write("s.yaml", crash % "275ms")), "(?s)✔ progress .* 6 cases checked, 34 skip")
        self.assertNotIn("excused", self.said("run", self.write("s.yaml", crash % "1775ms")))


if __name__ == "__main__":
    unittest.main()
