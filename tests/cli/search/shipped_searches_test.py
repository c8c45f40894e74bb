"""The search scenarios of the shipped components and of generated projects. `make explore` searches the former for longer."""

import json
import re
import unittest

import yaml

from sizes import in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK, PROJECT, CliTest

SEARCHES = {file: yaml.safe_load(file.read_text()) for file in sorted((PROJECT / "docs/templates/searches").glob("*.yaml"))}
FAMILIES = ("consensus", "auction", "hierarchy", "delivery", "membership")
BUDGET_DIVISOR = 20  # the whole budget of each file takes about a CPU minute
# By family, a mistake in the Python template that only a fault reveals.
MISTAKES = {"delivery": ("envelope.stamp <= self", "envelope.stamp < self"),
            "consensus": ("if sender in slot.voters:", "if False:"),
            "auction": ("[(winner, tasks[0].reserve)]", "[(winner, tasks[0].reserve if len(bids) > 1 else 0)]"),
            "hierarchy": (" and job.job not in self.jobs", "")}


class ShippedSearches(CliTest):
    def test_each_component_has_one(self):
        searched = set()
        for file, scenario in SEARCHES.items():
            self.assertLessEqual(set(scenario["x-components"]), set(re.findall(r"\w+", str(scenario["agents"]))), file)
            if "faults" not in scenario:
                searched.update(scenario["x-components"])
        for kind in "protocol", "layer", "mechanism":
            listed = json.loads(self.expect(OK, self.conclave("list", kind, "--json")).stdout)
            shipped = {each["name"] for each in listed if each["family"] in FAMILIES}
            self.assertTrue(shipped, kind)
            self.assertEqual(set(), shipped - searched)

    @only_in_full
    def test_they_find_nothing(self):
        for file, scenario in SEARCHES.items():
            with self.subTest(file.name):
                schedules = scenario["explore"]["schedules"] // BUDGET_DIVISOR
                self.write(file.name, re.sub(r"schedules: \d+", f"schedules: {schedules}", file.read_text()))
                self.expect(OK, self.conclave("test", file.name, "--strict", "--jobs=1", timeout=600))


class Findings(CliTest):
    """What the shipped searches have found."""

    ROOT_WITHOUT_MEMORY = """\
platform: { star: { latency: 1ms } }
agents:
  - { group: member, count: 5, stack: [hierarchy_member], hierarchy_member: { span: 2 } }
  - { group: owner, stack: [job_owner], workload: { requests: 1, every: 10s, arrivals: periodic } }
stop_at: 60s
faults:
  - { link: partition, between: ["member[1..4]", "member[0]"], from: 50ms, until: 1500ms }
  - { behaviour: crash_recover, agents: "member[2]", state: lost, at: 1001ms, lasts: 1ms }
"""

    # With this seed, the declaration of the dead letter waits behind a refused message unless it is sent ahead.
    DEAD_LETTER = """\
platform: { star: { latency: 5ms } }
seed: 52
agents:
  - group: peer
    count: 2
    stack: [exactly_once, dag, traffic]
    exactly_once: { attempts: 4 }
    dag: { buffer: 3, history: 3 }
    traffic: { burst: 4, requires: 70% }
    workload: { requests: 8, every: 2500ms, payload: 0B }
faults:
  - { link: loss, senders: "peer[0]", kinds: [traffic_item], when: { fields: { number: 13 } } }
  - { link: loss, senders: "peer[0]", kinds: [traffic_item], when: { fields: { number: 14 }, nth_on_link: 1 } }
  - { link: duplicate, gap: 700ms, senders: "peer[0]", kinds: [traffic_item], when: { fields: { number: 14 }, nth_on_link: 2 } }
  - { link: partition, between: ["peer[0]", "peer[1]"], from: 9s, until: 20s }
"""

    EARLY_DECLARATIONS = """\
platform: { star: { latency: 5ms } }
agents:
  - group: sender
    stack: [exactly_once, per_key, traffic]
    exactly_once: { attempts: 3, window: 4, buffer: 8 }
    traffic: { to: receiver, burst: 3, keys: 2 }
    workload: { requests: 9, every: 2500ms, profile: [{ for: 19s }, { for: 20s, factor: 0 }] }
  - { group: receiver, stack: [exactly_once, per_key, traffic], per_key: { buffer: 2 } }
faults: [{ behaviour: crash_recover, agents: receiver, at: 1ms, lasts: 19s, state: lost }]
checks: [{ delivery_recovery: { recovery: 10s } }]
stop_at: 60s
"""

    def test_a_receiver_without_memory_accepts_declarations_before_any_message(self):
        self.run_json(self.write("s.yaml", self.EARLY_DECLARATIONS))

    def test_a_receiver_without_memory_learns_where_a_lane_continues_if_only_skips_are_pending(self):
        for layer in "per_key", "fifo":
            with self.subTest(layer):
                scenario = self.EARLY_DECLARATIONS.replace("at: 1ms, lasts: 19s", "at: 3s, lasts: 16s").replace("per_key", layer)
                self.run_json(self.write("s.yaml", scenario))

    def test_a_refused_skip_does_not_wait_behind_one_that_needs_it(self):
        partition = "faults: [{ link: partition, between: [sender, receiver], until: 19s }]\nheal_at: 19s\nseed: 11"
        self.run_json(self.write("s.yaml", re.sub("faults: .*", partition, self.EARLY_DECLARATIONS)))

    def test_a_dead_letter_does_not_block_a_full_ordering_buffer(self):
        self.assertEqual(0, self.run_json(self.write("s.yaml", self.DEAD_LETTER))["work"]["messages"]["open"])

    def test_a_root_without_memory_owes_a_tree_only_for_the_next_job(self):
        self.run_json(self.write("s.yaml", self.ROOT_WITHOUT_MEMORY))
        two_jobs = self.ROOT_WITHOUT_MEMORY.replace("requests: 1", "requests: 2")
        self.run_json(self.write("s.yaml", two_jobs))
        self.write("s.yaml", two_jobs + "  - { link: loss, kinds: [hierarchy_charter], from: 5s }\n")
        self.assertIn("✘ tree", self.expect(CHECK_FAILED, self.conclave("run", "s.yaml")).stdout)


class GeneratedSearches(CliTest):
    def project(self, family):
        self.expect(OK, self.conclave("new", "protocol", f"my_{family}", "--python", "--family", family))
        return self.folder / f"my_{family}"

    @only_in_full
    def test_they_pass_the_template(self):
        for family in MISTAKES:
            with self.subTest(family):
                self.expect(OK, self.conclave("test", "scenarios", "--strict", "--jobs=1", cwd=self.project(family), timeout=600))

    @in_both_sizes
    def test_they_find_a_mistake(self):
        for family, (right, wrong) in sample(MISTAKES.items(), 4):
            with self.subTest(family):
                source = self.project(family) / f"my_{family}.py"
                source.write_text(source.read_text().replace(right, wrong))
                done = self.conclave("test", "scenarios", "--jobs=1", cwd=source.parent, timeout=600)
                self.assertIn("the search violates", self.expect(CHECK_FAILED, done).stdout)


if __name__ == "__main__":
    unittest.main()
