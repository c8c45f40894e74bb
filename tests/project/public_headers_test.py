"""Every public header has a user, and needs no private one. tests/installed compiles them."""

import re
import unittest

from source_tree import PUBLIC_HEADERS, SOURCES
from support import OK, PROJECT, USAGE, CliTest

HEADERS = {file.relative_to(PUBLIC_HEADERS).as_posix() for file in PUBLIC_HEADERS.rglob("*") if file.is_file()}
GENERATED = {"core/headers_fit.hpp"}


def includes_of(file):
    return set(re.findall(r'#include "(.*)"', file.read_text(encoding="utf-8")))


def reachable_from(roots):
    reached, waiting = set(), roots & HEADERS
    while waiting:
        header = waiting.pop()
        reached.add(header)
        waiting |= (includes_of(PUBLIC_HEADERS / header) & HEADERS) - reached
    return reached


def named_in_manual():
    """The pages for developers do not count, because they name private headers too."""
    docs = PROJECT / "docs"
    files = {*docs.glob("*.md"), *docs.glob("reference/**/*.md"), *docs.glob("templates/**/*.cpp")} - {docs / "architecture.md"}
    named = {name for file in files for name in re.findall(r"[\w/*]+\.hpp", file.read_text(encoding="utf-8"))}
    return {file.relative_to(PUBLIC_HEADERS).as_posix()
            for name in named if "/" in name for file in PUBLIC_HEADERS.glob(name.lstrip("/").replace("FAMILY", "*"))}


def originals():
    """The sources that register a component, and their folders."""
    sources = [file for file in (SOURCES / "protocols").rglob("*.cpp") if "Catalog::add<" in file.read_text(encoding="utf-8")]
    return sorted({*sources, *(file.parent for file in sources)})


class PublicHeaders(CliTest):
    def included_by_copies(self):
        for number, original in enumerate(originals()):
            done = self.conclave("new", "variant", f"v{number}", "--of", original)
            self.assertIn(done.returncode, (OK, USAGE), done.stderr)
        return {header for file in self.folder.glob("variants/**/*.?pp") for header in includes_of(file)}

    def test_they_include_only_each_other(self):
        self.assertIn("core/protocol.hpp", HEADERS)
        self.assertEqual([], [f"{header} includes {other}" for header in sorted(HEADERS)
                              for other in includes_of(PUBLIC_HEADERS / header) - HEADERS - GENERATED])

    def test_the_manual_or_a_copy_needs_each(self):
        needed = reachable_from(named_in_manual() | self.included_by_copies())
        self.assertEqual([], sorted(HEADERS - needed), "move each beside its sources, or name it in the manual")


if __name__ == "__main__":
    unittest.main()
