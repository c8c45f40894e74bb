"""The pages of folders that version 0.14.0 wrote. releases/released_folders_test.py describes them."""

import json
import shutil
import unittest

from report_test import Pages
from support import PROJECT


class ReleasedPages(Pages):
    def setUp(self):
        super().setUp()
        shutil.copytree(PROJECT / "tests/cli/stored_data/released_dea95180", self.folder, dirs_exist_ok=True)

    def test_a_page_says_why_it_has_no_trace(self):
        self.open(self.report("large"))
        self.assertIn("All 8 checks pass", self.text("h1"))
        self.assertIn("large was written by Conclave 0.14.0 without a trace, and this version runs it differently.",
                      self.text("[aria-label='missing trace']"))
        self.assertEqual("conclave run large/scenario.yaml --trace --out large-again",
                         self.text("[aria-label='missing trace'] code"))

    def test_a_note_of_a_kind_that_no_longer_exists_is_shown(self):
        verdict = json.loads((self.folder / "idle/verdict.json").read_text())
        text = "a newer edition would make this run faster"
        verdict["notes"].append(text)
        verdict["advisories"].append({"level": "note", "kind": "faster_edition", "text": text, "values": {"gain": 20}})
        self.write("idle/verdict.json", json.dumps(verdict))
        self.open(self.report("idle"))
        self.assertIn(f"Note: {text}", self.text("main"))

    def test_a_hierarchy_and_all_families_open(self):
        for folder, summary in (("hierarchy", "tree of 5 members"), ("families", "welfare 136.687")):
            self.open(self.report(folder))
            self.assertIn(summary, self.text("main"))

    def test_two_releases_are_named_first_if_their_runs_differ(self):
        self.open(self.report("run", "tiny.yaml", "--set-b", "platform.star.latency=510us"))
        self.assertRegex(self.text("main"), "^A is a run of Conclave 0.14.0 and B of ")
        self.open(self.report("run", "run"))
        self.assertNotIn("is a run of Conclave", self.text("main"))


if __name__ == "__main__":
    unittest.main()
