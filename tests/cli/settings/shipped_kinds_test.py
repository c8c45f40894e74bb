"""In every shipped scenario, each check counts its cases, and each verdict, warning and note has a documented kind.

`conclave explain` knows these kinds, and the other names that the runs print.
"""

import re
import unittest

import shipped
from sizes import in_both_sizes, sample
from support import OK, PROJECT, USAGE, CliTest


def documented_kinds(heading):
    page = (PROJECT / "docs/reference/advisories.md").read_text(encoding="utf-8")
    section = page.split(f"## {heading}\n")[1].split("\n## ")[0]
    return {kind for cell in re.findall(r"^\| (`.*?) \|", section, re.MULTILINE) for kind in re.findall(r"`(\w+)`", cell)}


class ShippedKinds(CliTest):
    def levels(self):
        table = self.expect(OK, self.conclave("explain", "--reference", "advisories")).stdout
        return dict(re.findall(r"^\| `(\w+)` \| (.*?) \|", table, re.MULTILINE))

    def test_the_table_has_the_kinds_of_the_source(self):
        cpp, python = ("".join(file.read_text(encoding="utf-8") for file in (PROJECT / "src").rglob(pattern)
                               if file.stem != "advisory_kinds") for pattern in ("*.?pp", "*.py"))
        levels, wrong = self.levels(), set()
        self.assertEqual([], [kind for kind in levels if f'"{kind}"' not in cpp + python])
        cpp = re.sub(r"(?m)^\s*//.*", "", cpp)
        # Without a kind, a derivation's warning or note begins with an option and a text.
        cpp = re.sub(r'derivation_?(\.|->)(warn|note)\(\s*"\w+",(?!\s*"?[\w.]+"?,)', "", cpp)
        for level, source, call in (("warning", cpp, r"(?:(?<=[.>])warn|warnings_?\.\w+_back)"), ("warning", python, "note"),
                                    ("note", cpp, r"(?:note|notes_?\.\w+_back)"), ("note", python, "remark"),
                                    ("", cpp, r"Advisory(?: \w+)?")):
            wrong |= {(kind, level) for kind in re.findall(rf'\b{call}\(\s*{{?"(\w+)",', source)
                      if kind not in levels or level not in levels[kind]}
        wrong.discard(("unchecked_violation", "note"))  # an outcome gives only notes, and the run makes this one a warning
        self.assertEqual(set(), wrong, "list each in src/simulator/scenario/expectations/advisory_kinds.cpp")

    @in_both_sizes
    def test_explain_knows_every_name_that_a_run_prints(self):
        stated = {"agents.replica.pbft.resend", "platform.star.latency", "untested", "longest gap in service", "p99", "welfare"}
        names = set()
        for scenario in shipped.SCENARIOS:
            report, resolved = shipped.report(scenario), shipped.resolved(scenario).read_text(encoding="utf-8")
            names |= {each["kind"] for each in report["advisories"]}
            if re.search("^python:", resolved, re.MULTILINE):  # its own names need --python
                continue
            summary = shipped.summary(scenario)
            printed = {*re.findall(r"`([a-z][\w.\[\]]*)(?:: [^`]*)?`", summary), *(check["name"] for check in report["checks"]),
                       *re.findall(r"^    (\w+(?: \w+)?)  ", summary, re.MULTILINE)}
            values = {word for value in re.findall(r": (\[.*?\]|[\w-]+)", resolved) for word in re.findall(r"[\w-]+", value)}
            names |= printed - values  # such as the names of groups
        names = stated.union(sample(sorted(names), 10))
        self.assertEqual([], [name for name in sorted(names) if self.conclave("explain", name).returncode != OK])
        self.assertIn("`agents.a.pbft.resend`?", self.expect(USAGE, self.conclave("explain", "agents.a.pbft.resnd")).stderr)

    def test_each_has_a_documented_kind(self):
        verdicts, advisories = documented_kinds("Verdicts"), self.levels() | {"other": ""}
        for scenario in shipped.SCENARIOS:
            with self.subTest(str(scenario.relative_to(PROJECT))):
                report = shipped.report(scenario)
                for check in report["checks"]:
                    self.assertIn("judged", check)
                    self.assertIn(check["kind"], verdicts)
                for advisory in report["advisories"]:
                    self.assertIn(advisory["level"], advisories[advisory["kind"]], advisory["text"])


if __name__ == "__main__":
    unittest.main()
