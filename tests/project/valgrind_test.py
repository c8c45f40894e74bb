"""The program runs under Valgrind, which computes `long double` with less precision than the processor does."""

import subprocess
import unittest

from support import OK, PROGRAM, TIME_LIMIT_S, CliTest, clean_environment


class Valgrind(CliTest):
    def test_a_run_has_its_usual_fingerprint(self):
        scenario = self.write("a.yaml")
        command = ["valgrind", "--tool=none", PROGRAM, "run", scenario.name, "--out", "out"]
        emulated = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, env=clean_environment(),
                                  timeout=TIME_LIMIT_S)
        self.assertIn(self.run_json(scenario)["fingerprint"][:8], self.expect(OK, emulated).stdout)

    def test_the_default_tool_finds_no_error_in_a_run_with_faults(self):
        scenario = self.write("a.yaml", """\
agents:
  - { group: replica, count: 7, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 10 } }
faults: [{ behaviour: crash, agents: "replica[0]", at: 500ms }, { link: loss, probability: 1% }]
""")
        command = ["valgrind", "--quiet", "--error-exitcode=99", PROGRAM, "run", scenario.name, "--out", "out"]
        checked = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, env=clean_environment(),
                                 timeout=TIME_LIMIT_S)
        self.assertEqual("", self.expect(OK, checked).stderr)


if __name__ == "__main__":
    unittest.main()
