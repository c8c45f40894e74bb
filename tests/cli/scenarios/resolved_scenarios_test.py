"""The scenario.yaml in the run folder of a shipped scenario reproduces the run, and resolves to itself."""

import unittest

import shipped
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, CliTest


class ResolvedScenarios(CliTest):
    @in_both_sizes
    def test_each_reproduces_its_run(self):
        for scenario in sample(shipped.SCENARIOS, 12, 3):
            if "1000" in scenario.name:
                continue
            with self.subTest(str(scenario.relative_to(PROJECT))):
                first, resolved = shipped.report(scenario), shipped.resolved(scenario)
                again = self.run_json(resolved, "--no-trace", "--cause-runs=0", "--out", "again",
                                      code=OK if first["verdict"] == "pass" else CHECK_FAILED)
                self.assertEqual(first["fingerprint"], again["fingerprint"])
                self.assertEqual(resolved.read_bytes(), (self.folder / "again/scenario.yaml").read_bytes())


if __name__ == "__main__":
    unittest.main()
