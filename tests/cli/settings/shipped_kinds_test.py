"""In every shipped scenario, each check counts its cases, and each verdict, warning and note has a documented kind."""

import re
import unittest

import shipped
from support import PROJECT


def documented_kinds(heading):
    page = (PROJECT / "docs/reference/advisories.md").read_text(encoding="utf-8")
    section = page.split(f"## {heading}\n")[1].split("\n## ")[0]
    return {kind for cell in re.findall(r"^\| (`.*?) \|", section, re.MULTILINE) for kind in re.findall(r"`(\w+)`", cell)}


class ShippedKinds(unittest.TestCase):
    def test_each_has_a_documented_kind(self):
        verdicts, advisories = documented_kinds("Verdicts"), documented_kinds("Warnings and notes") - {"other"}
        for scenario in shipped.SCENARIOS:
            with self.subTest(str(scenario.relative_to(PROJECT))):
                report = shipped.report(scenario)
                for check in report["checks"]:
                    self.assertIn("judged", check)
                    self.assertIn(check["kind"], verdicts)
                for advisory in report["advisories"]:
                    self.assertIn(advisory["kind"], advisories, advisory["text"])


if __name__ == "__main__":
    unittest.main()
