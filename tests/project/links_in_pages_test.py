"""The manual's links lead to existing files and headings, the files that it names exist, and its code fits the site."""

import os
import re
import sys
import unittest

from support import PROJECT

sys.path.insert(0, str(PROJECT / "tests/project/docs"))
from pages import all_pages  # noqa: E402

# Files that the reader is told to create.
EXAMPLE_FILES = {"ballot.py", "test_ballot.py", "ledger.cpp", "assessment.py", "store.py",
                 "counter.py", "visitor.py", "ledger.py", "fit.py", "ring.py", "laps.py"}
CODE_COLUMNS_MAX = 102  # what the site shows without scrolling


def prose(page):
    """The page without its fenced blocks."""
    return re.sub(r"^ *```.*?^ *```$", "", page.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)


def anchors(page):
    """The anchors that GitHub generates for the headings. A repeated heading gets a number."""
    headings = re.findall(r"^#+ (.+)$", prose(page), re.MULTILINE)
    names = [re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings]
    return {f"{name}-{names[:i].count(name)}" if name in names[:i] else name for i, name in enumerate(names)}


def links(page):
    """The target file and the anchor of each link within the project."""
    for target in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        if "://" not in target:
            path, _, anchor = target.partition("#")
            yield (page.parent / path).resolve() if path else page, anchor


class Manual(unittest.TestCase):
    maxDiff = None

    def test_links_resolve(self):
        broken = [f"{page.name}: {os.path.relpath(file, page.parent)}#{anchor}"
                  for page in all_pages() for file, anchor in links(page)
                  if not file.exists() or (anchor and anchor not in anchors(file))]
        self.assertEqual([], broken)

    def test_readme_lists_every_page(self):
        listed = {file for index in ("README.md", "docs/reference/README.md") for file, _ in links(PROJECT / index)}
        self.assertEqual([], [page.name for page in PROJECT.glob("docs/*.md") if page not in listed])

    def test_code_in_the_guide_fits_the_site(self):
        """The program's output is left out, because the site wraps it."""
        wide = [f"{page.name}: {line}" for page in (PROJECT / "README.md", *PROJECT.glob("docs/*.md"))
                for language, code in re.findall(r"^```(\w*)\n(.*?)^```$", page.read_text(encoding="utf-8"), re.M | re.S)
                for line in code.splitlines()
                if len(line) > CODE_COLUMNS_MAX and (language != "console" or line.startswith("$ "))]
        self.assertEqual([], wide)

    def test_commands_in_the_guide_are_run_or_say_why_not(self):
        unmarked = [f"{page.name}: {command}" for page in (PROJECT / "README.md", *PROJECT.glob("docs/*.md"))
                    for marker, command in re.findall(r"^(.*)\n```(?:console|sh)\n(.*)", page.read_text(encoding="utf-8"), re.M)
                    if not re.match(r"<!-- (run\b|not run: \w)", marker)]
        self.assertEqual([], unmarked)

    def test_indexes_list_every_page_of_their_folder(self):
        docs = PROJECT / "docs"
        for folder, index in ((docs / "reference", docs / "reference/README.md"), (docs / "validation", docs / "validation.md")):
            listed = {index, *(file for file, _ in links(index))}
            self.assertEqual([], [page.name for page in folder.rglob("*.md") if page not in listed])

    def test_named_source_files_exist(self):
        folders = ("src", "tests", "analysis", "docs", "scenarios")
        files = [str(file) for folder in folders for file in (PROJECT / folder).rglob("*.*")]
        missing = [f"{page.name}: {name}" for page in all_pages()
                   for name in re.findall(r"`([a-z_][a-z0-9_/]*\.(?:cpp|hpp|py|cmake))`", prose(page))
                   if name not in EXAMPLE_FILES and not any(file.endswith(f"/{name}") for file in files)]
        self.assertEqual([], missing)


if __name__ == "__main__":
    unittest.main()
