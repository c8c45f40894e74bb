"""`conclave test --seed N` tries other seeds than the recorded one, and names each seed that fails."""

import json
import re
import shlex
import unittest

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest

# A request is late if the crash hits the leader, which it does for about one seed in four.
LUCKY = SMALL.replace("within: 1s", "within: 100ms") + "faults: [{ behaviour: crash, agents: replica, count: 1, at: 50ms }]\n"
LATE = SMALL.replace("within: 1s", "within: 1us") + "expect: { because: the bound is short, checks: { progress: fail } }\n"


class FreshSeeds(CliTest):
    def test_no_record_is_compared_or_changed(self):
        self.write("late.yaml", LATE)
        self.write("s.yaml")
        self.expect(OK, self.conclave("test", "--update", "."))
        self.write("s.yaml", SMALL.replace("500us", "900us") + "explore: { crashes: { replica: 4 }, method: crashes }\n")
        self.write("new.yaml")
        before = {file: (self.folder / file).read_text() for file in self.files()}

        said = self.expect(OK, self.conclave("test", ".", "--seed", 100, "--seeds", 3)).stdout
        self.assertRegex(said, r"✔ ./s.yaml +seeds 100 to 102")
        self.assertIn("2 passed, 0 failed; 1 with an expected failure left out", said)
        self.assertEqual(before, {file: (self.folder / file).read_text() for file in self.files()})
        self.assertEqual(["./late.yaml"], json.loads(self.conclave("test", ".", "--seed", 1, "--json").stdout)["left_out"])

    def test_each_failing_seed_has_its_command(self):
        self.write("s.yaml", LUCKY)
        failing = [seed for seed in range(1, 17) if self.conclave("run", "s.yaml", "--seed", seed, "--cause-runs=0").returncode]
        self.assertIn(len(failing), range(2, 16))

        said = self.expect(CHECK_FAILED, self.conclave("test", "s.yaml", "--seed", failing[0], "--seeds", 17 - failing[0])).stdout
        commands = [shlex.split(command) for command in re.findall(r": (conclave run .*)", said)]
        self.assertEqual([["conclave", "run", "s.yaml", "--seed", str(seed)] for seed in failing], commands)

    def test_json_has_the_checks_of_a_further_seed(self):
        self.write("s.yaml", LUCKY)
        self.expect(OK, self.conclave("test", "--update", "s.yaml"))
        case, = json.loads(self.expect(CHECK_FAILED, self.conclave("test", "s.yaml", "--seeds", 12, "--json")).stdout)["scenarios"]
        first = case["failed_seeds"][0]
        self.assertEqual(([], ["progress"]), (case["failed_checks"], [check["name"] for check in first["failed_checks"]]))
        self.expect(CHECK_FAILED, self.conclave(*shlex.split(first["repeat"])[1:]))

    def test_a_missed_value_and_an_invalid_scenario_fail(self):
        self.write("s.yaml", SMALL + "expect: { values: { seed: ..5 } }\n")
        self.write("t.yaml", SMALL.replace("pbft", "pbtf"))
        said = self.expect(CHECK_FAILED, self.conclave("test", ".", "--seed", 5, "--seeds", 2)).stdout
        self.assertRegex(said, r"(?s)1 of 2 seeds failed, first with seed 6.*2 of 2 seeds failed, first with seed 5.*pbtf")

    def test_bad_usage(self):
        self.write("s.yaml")
        for options in (["--update"], ["--tolerance", "1%"], ["--decisions"]):
            self.assertIn("--seed uses no records", self.expect(USAGE, self.conclave("test", "--seed", 1, *options)).stderr)
        self.expect(USAGE, self.conclave("test", "--seed", 2**64 - 1, "--seeds", 2))
        self.write("s.yaml", LATE)
        self.assertIn("there is no other", self.expect(USAGE, self.conclave("test", "--seed", 1)).stderr)


if __name__ == "__main__":
    unittest.main()
