"""Each shipped scenario gives the same run folder if every observer gets all events of its kinds."""

import os
import subprocess
import unittest

import shipped
from support import PROJECT, TIME_LIMIT_S, CliTest, clean_environment


def contents(folder):
    return {str(file.relative_to(folder)): file.read_bytes() for file in folder.rglob("*") if file.is_file()}


class Routing(CliTest):
    def test_no_observer_needs_an_event_that_it_has_not_declared(self):
        for scenario in shipped.SCENARIOS:
            name = scenario.relative_to(PROJECT)
            with self.subTest(str(name)):
                out = self.folder / name.with_suffix("")
                subprocess.run([os.environ["UNROUTED"], "run", name, "--no-trace", "--cause-runs=0", "--out", out], cwd=PROJECT,
                               capture_output=True, env=clean_environment({"CONCLAVE_NO_ROUTING": "1"}), timeout=TIME_LIMIT_S)
                routed, unrouted = contents(shipped.results(scenario) / "run"), contents(out)
                self.assertIn("verdict.json", unrouted)
                self.assertEqual([], [file for file in {*routed, *unrouted} if routed.get(file) != unrouted.get(file)])


if __name__ == "__main__":
    unittest.main()
