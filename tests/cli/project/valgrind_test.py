"""The program runs under Valgrind, which computes `long double` with less precision than the processor does."""

import subprocess
import unittest

from support import OK, PROGRAM, TIME_LIMIT_S, CliTest, clean_environment


class Valgrind(CliTest):
    def test_a_run_has_its_usual_fingerprint(self):
        scenario = self.write("a.yaml")
        command = ["valgrind", "--tool=none", PROGRAM, "run", scenario, "--out", "out"]
        emulated = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, env=clean_environment(),
                                  timeout=TIME_LIMIT_S)
        self.assertIn(self.run_json(scenario)["fingerprint"][:8], self.expect(OK, emulated).stdout)


if __name__ == "__main__":
    unittest.main()
