"""What is generated and kept in the repository is what would be generated now; what the documentation shows works."""

import re
import subprocess
import sys
import unittest

from support import CHECK_FAILED, OK, PROGRAM, PROJECT, SMALL, CliTest, clean_environment


class Generated(unittest.TestCase):
    def test_platforms(self):
        for name, options in (("wan_21_regions", ["-n", "10"]), ("wan_5_regions", ["-n", "40"])):
            with self.subTest(name):
                kept = (PROJECT / f"platforms/{name}.xml").read_text(encoding="utf-8")
                command = next(line for line in kept.splitlines() if "make_wan_platform.py" in line).split("edit: ")[1].split()
                made = subprocess.run([sys.executable, *command], cwd=PROJECT, capture_output=True, text=True, check=True)
                self.assertEqual(made.stdout, kept)
                self.assertEqual(command[2:4], options)


class Analysis(CliTest):
    def test_example_of_the_page_on_sweeps(self):
        """With the smallest of the sweep's points."""
        page = (PROJECT / "docs/sweeps.md").read_text()
        sweep, run = re.search(r"```\nconclave (sweep run .+)\nconclave (run .+)\nPYTHONPATH=analysis ", page).groups()
        example = re.search(r"```python\n(.+?)```", page, re.DOTALL)[1]
        (self.folder / "analysis").symlink_to(PROJECT / "analysis")
        (self.folder / "scenarios").symlink_to(PROJECT / "scenarios")
        self.expect(OK, self.conclave(*sweep.split(), "--where", "count = 4"))
        self.expect(OK, self.conclave(*run.split()))
        printed = self.expect(OK, subprocess.run([sys.executable, "-c", example], cwd=self.folder, capture_output=True,
                                                 text=True, env=clean_environment({"PYTHONPATH": "analysis"}))).stdout
        self.assertIn("'latency': 'ns'", printed)
        self.assertRegex(printed, r"Tendermint +4 +\d")
        self.assertRegex(printed, r"requested +50\n")


class Workflow(CliTest):
    """docs/ci/github.yml in the project of somebody else, as GitHub runs it."""

    def setUp(self):
        super().setUp()
        self.text = (PROJECT / "docs/ci/github.yml").read_text()
        self.write("my/scenarios/a.yaml")
        self.write("conclave/build/conclave", f'#!/bin/sh\nexec "{PROGRAM}" "$@"\n').chmod(0o755)
        self.expect(OK, self.conclave("test", "--update", "my/scenarios"))

    def scenarios(self):
        command = re.search(r"name: Scenarios\n +run: (.+)", self.text)[1]
        return subprocess.run(["bash", "-e", "-c", command], cwd=self.folder, capture_output=True, text=True,
                              env=clean_environment({"CI": "true", "GITHUB_ACTIONS": "true"}))

    def test_builds_what_it_runs(self):
        make = re.search(r"make -C conclave (.+)", self.text)[1]
        commands = subprocess.run(f"make --dry-run {make}", shell=True, cwd=PROJECT, capture_output=True, text=True,
                                  check=True).stdout
        self.assertRegex(commands, r"cmake --build build .*--target conclave\n")

    def test_keeps_scenarios_as_they_are(self):
        self.expect(OK, self.scenarios())
        uploaded = re.search(r"path: ([^ ]+)", self.text)[1]
        self.assertIn('tests="1" failures="0"', (self.folder / uploaded).read_text())
        self.write("my/scenarios/a.yaml", SMALL.replace("500us", "400us"))
        self.assertIn("::error file=my/scenarios/a.yaml", self.expect(CHECK_FAILED, self.scenarios()).stderr)


if __name__ == "__main__":
    unittest.main()
