"""What a user sees first: the console summary of each shipped scenario."""

import re
import unittest

import shipped
from support import PROJECT, unwrapped

SCREEN_LINES, ONE_FAMILY_LINES = 24, 20
FAMILY_ROW = re.compile(r"^    (consensus|auction|hierarchy|delivery|gossip|membership|models)  ", re.MULTILINE)
# A count of 1 and a plural, which is any word that ends in s and is not one of these.
ONE_AND_PLURAL = re.compile(r"(?:^|[:,·(] ?|  |\bof )1 (?:[a-z]+ )?(?!(?:is|was|has|as|its|passes|ms|us|ns|less)\b)[a-z]+s\b",
                            re.MULTILINE)


class ShippedSummaries(unittest.TestCase):
    def check_each(self, check):
        for scenario in shipped.SCENARIOS:
            with self.subTest(str(scenario.relative_to(PROJECT))):
                check(shipped.summary(scenario), shipped.report(scenario))

    def test_a_passing_run_fits_one_screen(self):
        def check(summary, report):
            if report["verdict"] != "pass":
                return
            lines = summary.splitlines()
            is_plain = len(set(FAMILY_ROW.findall(summary))) <= 1 and not report["warnings"]  # no cause is left out
            self.assertLessEqual(len(lines), ONE_FAMILY_LINES if is_plain else SCREEN_LINES, summary)
            self.assertEqual([], [line for line in lines if len(line) > 120 and not line.startswith("    results ")])
        self.check_each(check)

    def test_every_fault_has_triggered(self):
        def check(_, report):
            idle = [each["text"] for each in report["advisories"] if each["kind"] in ("idle_behaviour", "idle_link_fault")]
            self.assertEqual([], idle)
        self.check_each(check)

    def test_nothing_that_needs_attention_is_left_out(self):
        def check(summary, report):
            failed = [each for each in report["checks"] if each["verdict"] == "fail"]
            warned = [each["values"]["check"] for each in report["advisories"] if each["kind"] == "family_absent"]
            marked = [("?" if each["kind"] == "vacuous" else "✘", each["name"]) for each in report["checks"]
                      if each in failed or (each["kind"] == "vacuous" and each["name"] in warned)]
            self.assertEqual(sorted(marked, key=lambda each: each[0] == "?"), re.findall(r"^  ([✘?]) (\w+)", summary, re.MULTILINE))
            self.assertEqual(len(failed), len(re.findall(r"^ +required: ", summary, re.MULTILINE)))
            notes = [each for each in report["advisories"] if each["level"] == "note" and each["values"].get("shown") != ""]
            is_quiet = report["verdict"] == "pass" and not report["warnings"]
            shown = 1 if is_quiet and summary.count("    cause: ") == 1 else 3
            for label, listed in (("warning", report["warnings"]), ("(?:note|assumed)", notes),
                                  ("cause", report["causes"][:shown])):
                self.assertEqual(len(listed), len(re.findall(rf"^[ !]*{label}: ", summary, re.MULTILINE)), label)
            if report["causes"][shown:]:
                self.assertIn(f" {len(report['causes']) - shown} more with --verbose", unwrapped(summary))
        self.check_each(check)

    def test_each_kind_of_work_stands_once_and_counts_add_up(self):
        def check(summary, report):
            for kind, work in report["work"].items():
                (row,) = re.findall(rf"^    {kind.replace('_', ' ')}  +(\d+) of (\d+)(?:  .*)?\n( {{8}}.*)?", summary, re.MULTILINE)
                ended = re.findall(r"(\d+) (?:failed|cancelled|expired|refused|open|lost)", row[2])
                completed, offered, *rest = map(int, (*row[:2], *ended))
                self.assertEqual((work["completed"], work["offered"]), (completed, offered))
                self.assertEqual(offered, completed + sum(rest))
            sides = re.search(r"^    network  +([^:]*):((?:,\n|[^·\n])*)", summary, re.MULTILINE).groups()
            self.assertEqual(*(sum(map(int, re.findall(r"\d+", re.sub(r"\(.*?\)", "", side)))) for side in sides))
        self.check_each(check)

    def test_times_are_short_and_stay_with_their_units(self):
        self.check_each(lambda summary, _: self.assertNotRegex(summary, r"\.\d{6} s\b|\d\n +m?s\b"))

    def test_plurals_are_correct(self):
        self.check_each(lambda summary, _: self.assertNotRegex(unwrapped(summary), ONE_AND_PLURAL))

    def test_no_setting_is_without_effect(self):
        def check(_, report):
            self.assertEqual([], [each["text"] for each in report["advisories"] if each["kind"] == "no_effect"])
        self.check_each(check)


if __name__ == "__main__":
    unittest.main()
