"""The shipped scenarios that have an `expect` section meet it. The test `scenarios: large` covers the expensive folders."""

import re
import unittest

import shipped
import yaml
from sizes import in_both_sizes, sample
from support import OK, CliTest


class Expectations(CliTest):
    @in_both_sizes
    def test_are_met(self):
        files = [file for file in shipped.SCENARIOS
                 if file.parent.name != "published" and re.search("^expect:", file.read_text(), re.MULTILINE)]
        self.assertGreater(len(files), 20)
        files = sample(files, 12)
        self.assertIn(f"{len(files)} passed, 0 failed", self.expect(OK, self.conclave("test", *files, "--jobs", 1)).stdout)

    def test_each_fault_triggers_and_each_warning_is_expected(self):
        for file in shipped.EXPECTED:
            with self.subTest(f"{file.parent.name}/{file.name}"):
                expected = yaml.load(file.read_text(), yaml.CSafeLoader).get("expect", {}).get("warnings")
                self.assertEqual([], [kind for kind in expected or [] if kind.startswith("idle_")])
                if file in shipped.SCENARIOS:
                    found = {each["kind"] for each in shipped.report(file)["advisories"] if each["level"] == "warning"}
                    self.assertEqual(set(expected or []), found)
                else:
                    self.assertIsNotNone(expected, "`conclave test` compares the warnings only if `expect` has the key")


if __name__ == "__main__":
    unittest.main()
