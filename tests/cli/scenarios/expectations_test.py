"""The shipped scenarios that have an `expect` section meet it. The test `scenarios: large` covers the expensive folders."""

import re
import unittest

import shipped
from support import OK, CliTest


class Expectations(CliTest):
    def test_are_met(self):
        files = [file for file in shipped.SCENARIOS
                 if file.parent.name != "published" and re.search("^expect:", file.read_text(), re.MULTILINE)]
        self.assertGreater(len(files), 20)
        self.assertIn(f"{len(files)} passed, 0 failed", self.expect(OK, self.conclave("test", *files, "--jobs", 1)).stdout)


if __name__ == "__main__":
    unittest.main()
