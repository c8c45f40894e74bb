""".ci/run fails when a step cannot run, unless the step is skipped by name. `make` is a stand-in here."""

import os
import subprocess
import sys
import unittest

from sizes import in_both_sizes, sample
from support import PROJECT, CliTest

MAKE = """#!/bin/sh
case " $BROKEN " in *" $1 "*) exit 2;; esac
echo "make $*"
[ "$1" = test ] || exit 0
echo "100% tests passed, 0 tests failed out of 3"
[ -z "$SKIPPED_TEST" ] || printf 'The following tests did not run:\\n\\t  2 - cli: %s (Skipped)\\n' "$SKIPPED_TEST"
"""


class Ci(CliTest):
    def ci(self, *arguments, namespaces=True, **variables):
        self.write("bin/make", MAKE).chmod(0o755)
        self.write("bin/unshare", f"#!/bin/sh\nexit {0 if namespaces else 1}\n").chmod(0o755)
        environment = {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", **variables}
        return subprocess.run([str(PROJECT / ".ci/run"), *arguments], env=environment, capture_output=True, text=True)

    def test_prints_durations_and_ends_with_the_summary_of_ctest(self):
        output = self.expect(0, self.ci()).stdout
        self.assertRegex(output, r"lint +passed in \d+ s")
        self.assertEqual("100% tests passed, 0 tests failed out of 3", output.splitlines()[-1])

    @in_both_sizes
    def test_each_step_can_fail_and_can_be_skipped_by_name(self):
        steps = {"build": "build", "page": "page", "lint": "lint", "sanitizers": "sanitize-engine", "tests": "test",
                 "slow": "test-slow"}
        for step, target in sample(steps.items(), 4, 1):
            self.assertRegex(self.expect(1, self.ci(BROKEN=target)).stdout, f"{step} +FAILED")
            self.assertRegex(self.expect(0, self.ci(BROKEN=target, CI_SKIP=step)).stdout, f"{step} +skipped by CI_SKIP")
        self.assertIn("unknown step", self.expect(2, self.ci(CI_SKIP="lnit")).stderr)

    @in_both_sizes
    def test_the_complete_mode_adds_steps_and_tests(self):
        for step in sample(("packages", "interpreters", "tables", "fetched", "pip", "swarm", "scaling", "frameworks",
                            "variants"), 9):
            target = "outside" if step == "packages" else step
            self.assertRegex(self.expect(0, self.ci(BROKEN=target)).stdout, f"--complete +would add .*{step}")
            self.assertRegex(self.expect(1, self.ci("--complete", BROKEN=target)).stdout, f"{step} +FAILED")
        self.assertRegex(self.ci().stdout, "make test-slow .* EXCEPT=.*, in full\n")
        self.assertRegex(self.ci("--complete").stdout, "make test-slow .* EXCEPT=\n")
        self.assertIn("`--complete`", self.expect(2, self.ci("--all")).stderr)

    def test_a_skipped_test_fails(self):
        self.assertRegex(self.expect(1, self.ci(SKIPPED_TEST="maelstrom_go")).stdout, "maelstrom_go +FAILED")
        self.expect(0, self.ci(SKIPPED_TEST="maelstrom_go", CI_SKIP="maelstrom_go"))

    def test_a_machine_without_namespaces_is_named_in_the_summary(self):
        self.assertIn("forbids", self.expect(0, self.ci("--complete", namespaces=False, BROKEN="outside")).stdout)


class Times(CliTest):
    def test_a_time_that_is_missing_or_far_too_low_is_listed(self):
        longest, next_longest = (line.split(" ", 1) for line in (PROJECT / "tests/times/seconds.txt").read_text().splitlines()[1:3])
        times = {longest[1]: 4 * int(longest[0]), next_longest[1]: 2 * int(next_longest[0]), "new and long": 16, "new and short": 9}
        self.write(".ninja_log", "# ninja log v5\n")
        for target, (name, seconds) in enumerate(times.items()):
            self.write(f"Testing/{target}.xml", f'<testsuite><testcase name="{name}" time="{seconds}"/></testsuite>')
        printed = subprocess.run([sys.executable, PROJECT / "tests/times/slowest.py", self.folder], capture_output=True, text=True)
        listed = [line.split(" s  ")[1] for line in printed.stdout.partition("far too low")[2].splitlines()[1:]]
        self.assertEqual([f"{longest[1]} (recorded: {longest[0]} s)", "new and long (not recorded)"], listed)


if __name__ == "__main__":
    unittest.main()
