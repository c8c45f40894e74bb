"""`make site` builds the whole manual, and fails on a broken link."""

import json
import subprocess
import sys
import unittest

from sizes import only_in_full
from support import PROJECT, CliTest

sys.path.insert(0, str(PROJECT / "tests/project/docs"))
from pages import all_pages  # noqa: E402


class Site(CliTest):
    def build(self, project):
        return subprocess.run([sys.executable, f"{PROJECT}/tests/project/docs/build_site.py", f"{self.folder}/site", str(project)],
                              capture_output=True, text=True)

    @only_in_full
    def test_every_page_can_be_searched(self):
        self.expect(0, self.build(PROJECT))
        indexed = {entry["location"] for entry in json.loads((self.folder / "site/search/search_index.json").read_text())["docs"]}
        pages = {str(page.relative_to(PROJECT).with_suffix(".html")).replace("README", "index") for page in all_pages()}
        self.assertEqual(set(), {page for page in pages - indexed if not page.startswith(("docs/templates/", "tests/"))})
        self.assertIn("scenarios/consensus/pbft_4.yaml.html", indexed)

    def test_a_missing_page_heading_or_image_fails(self):
        self.write("project/a.md", "# A\n\n## The `x` key: n / 2\n")
        self.write("project/README.md", "# B\n\n[a](a.md#the-x-key-n--2) [b](a.md#other) [c](c.md) ![d](d.png)\n")
        lines = self.expect(1, self.build(self.folder / "project")).stderr.splitlines()
        self.assertEqual([f"index.html: broken link `{link}`" for link in ("a.html#other", "c.md", "d.png")],
                         [line for line in lines if "broken link" in line])

    def test_other_files_are_not_deleted(self):
        kept = self.write("site/notes.txt", "mine")
        self.expect(1, self.build(PROJECT))
        self.assertTrue(kept.exists())


if __name__ == "__main__":
    unittest.main()
