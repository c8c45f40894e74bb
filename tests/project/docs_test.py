"""What is generated and kept in the repository is what would be generated now; what the documentation shows works."""

import re
import subprocess
import sys
import unittest

from support import OK, PROJECT, CliTest, clean_environment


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
        page = (PROJECT / "docs/reference/sweep-rules.md").read_text()
        sweep, run = re.search(r"```\nconclave (sweep run .+)\nconclave (run .+)\n```", page).groups()
        example = re.search(r"```python\n(.+?)```", page, re.DOTALL)[1]
        (self.folder / "analysis").symlink_to(PROJECT / "analysis")
        (self.folder / "scenarios").symlink_to(PROJECT / "scenarios")
        self.expect(OK, self.conclave(*sweep.split(), "--where", "count = 4"))
        self.expect(OK, self.conclave(*run.split()))
        environment = clean_environment({"PYTHONPATH": f"analysis:{PROJECT}/src/python"})
        printed = self.expect(OK, subprocess.run([sys.executable, "-B", "-c", example], cwd=self.folder, capture_output=True,
                                                 text=True, env=environment)).stdout
        self.assertIn("'latency': 'ns'", printed)
        self.assertRegex(printed, r"Tendermint +4 +\d")
        self.assertRegex(printed, r"requested +50\n")


if __name__ == "__main__":
    unittest.main()
