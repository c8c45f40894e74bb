"""The errors of first guesses lead to an input that works."""

import json
import re
import textwrap
import unittest

from support import OK, PROJECT, USAGE, CliTest

PBFT = """\
agents:
  - { group: node, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 1s } }
"""

# Each mistake, with what its hint says and what its example has.
GUESSES = (
    (PBFT + "seeds: 20", ["`--seeds 20`"], []),
    (PBFT + 'faults: [{ behaviour: lie, agents: "node[0]" }]', ["two_faced"], ["behaviour: equivocate"]),
    (PBFT + 'faults: [{ behaviour: hang, agents: "node[0]" }]', ["silent"], ["behaviour: pause"]),
    (PBFT + "platform: { regions: [us-east-1, eu-west-1] }", [], ["file: platforms/wan_21_regions.xml", "hosts: "]),
    (PBFT.replace("group: client", "group: client, region: us-east-1"), [], ['hosts: ["us-east-1-*"]']),
    (PBFT + 'faults: [{ behaviour: crash, agents: "node[follower]", at: 1s }]', ["`node[leader]`", "`count: 1`"], ["count: 1,"]),
    (PBFT + 'faults: [{ behaviour: crash, agents: "node[manager]", at: 1s }]', ["`node[0..2]`", "`node[rest]`"], ["[leader]"]),
    ("agents: [{ group: peer, count: 3, stack: [reliable, causal] }]", [], ["[exactly_once, causal, traffic]"]),
    (PBFT + "faults: [{ disk: slow }]", [], ["behaviour: disk_slow", "disk: {"]),
    (PBFT + "faults: [{ clock: skew }]", [], ["behaviour: clock_step", "behaviour: clock_drift"]),
    (PBFT + "stpo_at: 5s", ["did you mean `stop_at`?"], ["stop_at: "]),
    (PBFT + "faults: [{ link: jiter, mean: 1ms }]", ["did you mean `jitter`?"], ["link: jitter"]),
)


def examples_in(errors):
    return [textwrap.dedent(text) for text in re.findall(r"an input that works:\n((?: {10}.*\n)+)", errors)]


class ErrorExamples(CliTest):
    def errors(self, *arguments):
        return self.expect(USAGE, self.conclave("validate", *arguments)).stderr

    def files_of(self, texts, name):
        return [self.write(f"{name}{number}.yaml", text) for number, text in enumerate(texts)]

    def test_first_guesses_get_their_remedy_and_an_input_that_passes(self):
        shown = set()
        for guess, in_hint, in_example in GUESSES:
            with self.subTest(guess):
                errors = self.errors(self.write("guess.yaml", guess))
                example = examples_in(errors)[0]
                shown.add(example)
                for text in in_hint:
                    self.assertIn(text, errors.partition("an input that works")[0])
                for text in in_example:
                    self.assertIn(text, example)
        for file in self.files_of(sorted(shown), "example"):
            self.expect(OK, self.conclave("run", file))

    def test_the_inputs_in_the_errors_of_bad_files_load(self):
        shown = set(examples_in(self.errors(*(PROJECT / "tests/cli/bad_input").glob("*.yaml"))))
        self.assertGreater(len(shown), 10)
        self.expect(OK, self.conclave("validate", *self.files_of(sorted(shown), "example")))

    def test_an_error_in_a_fault_shows_that_fault_in_an_input_that_loads(self):
        components = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        faults = [f"{each['kind']}: {each['name']}" for each in components
                  if each["kind"] in ("behaviour", "link") and each["family"] in ("any", "auction", "hierarchy", "delivery")]
        entries = [f"faults: [{{ {fault}, agents: node, qqqq: 1 }}]" for fault in faults]
        shown = set(examples_in(self.errors(*self.files_of([PBFT + entry for entry in entries], "guess"))))
        self.assertEqual([], [fault for fault in faults if not any(fault + "," in example for example in shown)])
        self.expect(OK, self.conclave("validate", *self.files_of(sorted(shown), "example")))

    def test_an_error_in_a_sweep_shows_a_sweep(self):
        self.write("s.yaml", PBFT)
        errors = self.conclave("sweep", "plan", self.write("w.yaml", "scenario: s.yaml\nrepetitons: 3\n")).stderr
        example, = examples_in(errors)
        self.assertIn("repetitions: ", example)
        self.expect(OK, self.conclave("sweep", "plan", self.write("example.yaml", example)))

    def test_an_example_is_shown_once_and_not_for_a_wrong_value(self):
        self.assertEqual(1, len(examples_in(self.errors(self.write("s.yaml", PBFT + "qqqq: 1\nzzzz: 2\n")))))
        self.assertEqual([], examples_in(self.errors(self.write("s.yaml", PBFT + "stop_at: soon\n"))))

    def test_a_list_of_regions_is_one_error(self):
        self.assertEqual(1, self.errors(self.write("s.yaml", PBFT + "platform: { regions: [a, b] }")).count("error:"))

    def test_suggestions_match_whole_words(self):
        for word, suggested in (("lie", []), ("hang", []), ("disk", ["disk_slow, disk_stall"])):
            errors = self.errors(self.write("s.yaml", PBFT + f"faults: [{{ behaviour: {word}, agents: node }}]"))
            self.assertEqual(suggested, re.findall("such as: ([^;]*)", errors))

    def test_overlapping_faults_of_the_command_line_name_the_entry(self):
        faults = "faults=[{ link: loss }, { behaviour: silent, agents: node }, { behaviour: silent, agents: node }]"
        self.assertIn("`faults[1]` says so", self.errors(self.write("s.yaml", PBFT), "--set", faults))

    def test_explain_has_the_options_of_a_name_with_other_meanings(self):
        text = self.expect(OK, self.conclave("explain", "capacity")).stdout
        self.assertRegex(text, "option of the protocol `bidder`|bidder.capacity")
        self.assertIn("key of `bidder.members`", text)

    def test_a_test_says_how_many_seeds_it_ran(self):
        file = self.write("s.yaml", PBFT + "expect: { verdict: pass }")
        self.assertIn("ran with 3 seeds", self.expect(OK, self.conclave("test", file, "--seeds", "3")).stdout)


if __name__ == "__main__":
    unittest.main()
