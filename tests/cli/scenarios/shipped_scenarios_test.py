"""Every shipped scenario gives the verdict and the fingerprints in the expected.txt of its folder."""

import shutil
import unittest

import shipped
from support import PROJECT


class ShippedScenarios(unittest.TestCase):
    def test_results_are_the_recorded_ones(self):
        shutil.rmtree(shipped.FOLDER, ignore_errors=True)  # those of an earlier build
        self.assertGreater(len(shipped.SCENARIOS), 280)
        for scenario in shipped.SCENARIOS:
            name = scenario.relative_to(PROJECT)
            with self.subTest(str(name)):
                report = shipped.report(scenario)
                found = shipped.Expected(*(report[key] for key in shipped.Expected._fields))
                self.assertEqual(shipped.EXPECTED.get(scenario), found, f"for details: conclave test {name}")

    def test_every_recorded_scenario_exists(self):
        self.assertEqual([], [file for file in shipped.EXPECTED if not file.exists()])


if __name__ == "__main__":
    unittest.main()
