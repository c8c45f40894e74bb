""".ci/run fails when a step cannot run and is not skipped by name, and its complete mode resumes. `make` is a stand-in here."""

import os
import re
import subprocess
import sys
import unittest

from support import PROJECT, CliTest

TIMES = PROJECT / "tests/project/times"
MAKE = """#!/bin/sh
case " $BROKEN " in *" $1 "*) exit 2;; esac
echo "make $*"
[ "$1" != "$EDITS" ] || echo edited >>.gitignore
[ "$1" != "$INTERRUPTS" ] || kill -TERM 0
[ "$1" = test ] || exit 0
echo "100% tests passed, 0 tests failed out of 3"
[ -z "$SKIPPED_TEST" ] || printf 'The following tests did not run:\\n\\t  2 - cli: %s (Skipped)\\n' "$SKIPPED_TEST"
"""


class Ci(CliTest):
    def setUp(self):
        super().setUp()
        self.write("bin/make", MAKE).chmod(0o755)
        self.write("clone/.ci/run", (PROJECT / ".ci/run").read_text()).chmod(0o755)
        self.write("clone/.gitignore", "build\n")
        self.commit()

    def commit(self):
        script = "git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm test"
        subprocess.run(script, shell=True, cwd=self.folder / "clone", check=True, capture_output=True)

    def ci(self, *arguments, namespaces=True, **variables):
        self.write("bin/unshare", f"#!/bin/sh\nexit {0 if namespaces else 1}\n").chmod(0o755)
        environment = {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", **variables}
        return subprocess.run([str(self.folder / "clone/.ci/run"), *arguments], env=environment, capture_output=True, text=True,
                              start_new_session=True)

    def parts_run(self, **variables):
        return re.findall(r"^== ([\w-]+)$", self.ci("--complete", **variables).stdout, re.MULTILINE)

    def test_prints_durations_and_ends_with_the_summary_of_ctest(self):
        output = self.expect(0, self.ci()).stdout
        self.assertRegex(output, r"lint +passed in \d+ s")
        self.assertEqual("100% tests passed, 0 tests failed out of 3", output.splitlines()[-1])

    def test_each_step_can_fail_and_can_be_skipped_by_name(self):
        steps = {"build": "build", "page": "page", "lint": "lint", "sanitizers": "sanitize-engine", "tests": "test",
                 "suites": "test-suites", "mutants": "test-mutants"}
        for step, target in steps.items():
            self.assertRegex(self.expect(1, self.ci(BROKEN=target)).stdout, f"{step} +FAILED")
            self.assertRegex(self.expect(0, self.ci(BROKEN=target, CI_SKIP=step)).stdout, f"{step} +skipped by CI_SKIP")
        self.assertIn("unknown step", self.expect(2, self.ci(CI_SKIP="lnit")).stderr)

    def test_the_complete_mode_adds_steps_and_the_whole_lint(self):
        for part in ("packages", "interpreters", "tables", "fetched", "pip", "swarm-2", "scaling", "frameworks", "variants",
                     "slow-3"):
            target = {"packages": "outside", "swarm-2": "swarm", "slow-3": "test-slow"}.get(part, part)
            self.assertRegex(self.expect(1, self.ci("--part", part, BROKEN=target)).stdout, f"{part} +FAILED")
        self.assertIn("make lint CHANGED=1\n", self.expect(0, self.ci(BROKEN="test-slow swarm pip")).stdout)
        complete = self.expect(1, self.ci("--complete", BROKEN="pip")).stdout
        self.assertIn("make lint\n", complete)
        shares = re.findall(r"make swarm FIRST=(\d+) SEEDS=(\d+)", complete)
        self.assertEqual(list(range(1, 10001)), [int(first) + i for first, seeds in shares for i in range(int(seeds))])
        self.assertIn("`--complete`", self.expect(2, self.ci("--all")).stderr)
        self.assertIn("unknown part `slwo`", self.expect(2, self.ci("--part", "slwo")).stderr)

    def test_an_interrupted_complete_mode_repeats_no_passed_part(self):
        parts = self.expect(0, self.ci("--list")).stdout.split()
        at = parts.index("tables")
        self.assertEqual(parts[:at + 1], self.parts_run(INTERRUPTS="tables"))
        self.expect(0, self.ci("--part", parts[-1]))
        self.assertEqual(parts[at:-1], self.parts_run())
        self.assertEqual([], self.parts_run())
        self.write("clone/new.txt", "")
        self.commit()
        self.assertEqual(parts, self.parts_run())

    def test_a_part_that_failed_or_skipped_something_has_not_passed(self):
        self.parts_run(BROKEN="pip", CI_SKIP="swarm maelstrom_go", SKIPPED_TEST="maelstrom_go", namespaces=False)
        self.assertEqual(["tests", "packages", "swarm-1", "swarm-2", "swarm-3", "swarm-4", "pip"], self.parts_run())
        self.expect(1, self.ci("--part", "pip", BROKEN="pip"))
        self.assertEqual(["pip"], self.parts_run())

    def test_a_modified_tree_neither_gets_nor_uses_a_pass(self):
        parts = self.parts_run(EDITS="lint")
        self.assertEqual(parts, self.parts_run())
        self.assertRegex(self.ci("--part", "pip").stdout, "pip +not recorded")
        self.write("clone/.gitignore", "build\n")
        self.assertEqual(parts[parts.index("lint"):], self.parts_run())

    def test_a_skipped_test_fails(self):
        self.assertRegex(self.expect(1, self.ci(SKIPPED_TEST="maelstrom_go")).stdout, "maelstrom_go +FAILED")
        self.expect(0, self.ci(SKIPPED_TEST="maelstrom_go", CI_SKIP="maelstrom_go"))

    def test_a_machine_without_namespaces_is_named_in_the_summary(self):
        self.assertIn("forbids", self.expect(0, self.ci("--complete", namespaces=False, BROKEN="outside")).stdout)


class Times(CliTest):
    def test_a_time_that_is_missing_or_far_too_low_is_listed(self):
        longest, next_longest = (line.split(" ", 1) for line in (TIMES / "seconds.txt").read_text().splitlines()[1:3])
        times = {longest[1]: 4 * int(longest[0]), next_longest[1]: 2 * int(next_longest[0]), "new and long": 16, "new and short": 9}
        self.write(".ninja_log", "# ninja log v5\n")
        for target, (name, seconds) in enumerate(times.items()):
            self.write(f"Testing/{target}.xml", f'<testsuite><testcase name="{name}" time="{seconds}"/></testsuite>')
        printed = subprocess.run([sys.executable, TIMES / "slowest.py", self.folder], capture_output=True, text=True)
        listed = [line.split(" s  ")[1] for line in printed.stdout.partition("far too low")[2].splitlines()[1:]]
        self.assertEqual([f"{longest[1]} (recorded: {longest[0]} s)", "new and long (not recorded)"], listed)


if __name__ == "__main__":
    unittest.main()
