"""The generated reference covers every component. pages_test.py checks that its pages are up to date."""

import json
import re
import subprocess
import sys
import unittest

from support import OK, PROJECT, USAGE, CliTest


class Reference(CliTest):
    def test_every_component_is_in_the_part_of_its_family(self):
        components = json.loads(self.expect(OK, self.conclave("list", "--json")).stdout)
        # Only an interpreter can describe its options, so they are in docs/reference/application-rules.md.
        components = [each for each in components if each["name"] != "python_application"]
        whole = self.expect(OK, self.conclave("explain", "--all")).stdout
        pages = PROJECT.glob("docs/reference/options/*.md")
        stored = "".join(page.read_text(encoding="utf-8") for page in pages)
        for family in {component["family"] for component in components} | {"scenario"}:
            with self.subTest(family):
                part = self.expect(OK, self.conclave("explain", "--reference", family)).stdout
                self.assertTrue(part in whole, "`explain --all` lacks this part")
                self.assertTrue(f"option_pages.py {family} -->" in stored, "it has no page of options")
                if family != "scenario":
                    self.assertCountEqual([each["name"] for each in components if each["family"] == family],
                                          re.findall(r"^### (\w+)$", part, re.MULTILINE))

    def test_every_checker_is_in_a_table_of_the_manual(self):
        pages = [*PROJECT.glob("docs/*.md"), *PROJECT.glob("docs/reference/*-rules.md")]
        rows = [line for page in pages for line in page.read_text(encoding="utf-8").splitlines()
                if line.startswith("| ") and page.name not in ("validation.md", "performance.md")]
        named = {name for row in rows for cell in row.split("|")[1:3] for name in re.findall(r"`(\w+)`", cell)}
        for page in PROJECT.glob("docs/reference/options/*.md"):
            named.update(re.findall(r"^### (\w+)$", page.read_text(encoding="utf-8"), re.MULTILINE))
        components = json.loads(self.expect(OK, self.conclave("list", "--json")).stdout)
        self.assertEqual([], [each["name"] for each in components if each["kind"] == "checker" and each["name"] not in named])

    def test_the_page_of_each_family_defines_its_promised_checks(self):
        components = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        promised = {name for each in components for name in re.findall(r"`(\w+)`", each["traits"].get("promises", ""))}
        for family, page in (("consensus", "consensus"), ("auction", "auctions"), ("hierarchy", "hierarchies"),
                             ("delivery", "delivery")):
            checks = {each["name"] for each in components if (each["kind"], each["family"]) == ("checker", family)} & promised
            defined = re.findall(r"^\| `(\w+)` \|", (PROJECT / f"docs/{page}.md").read_text(encoding="utf-8"), re.MULTILINE)
            self.assertTrue(checks, family)
            self.assertEqual(set(), checks - set(defined), f"add a row to the table of checks in docs/{page}.md")

    def test_shared_sections_are_printed_once_and_no_row_is_lost(self):
        pages = (page.read_text(encoding="utf-8") for page in PROJECT.glob("docs/reference/options/*.md"))
        stored = "".join(text for text in pages if "option_pages.py" in text)
        rows, whole = (re.findall(r"^\| `.*", text, re.MULTILINE) for text in (stored, self.conclave("explain", "--all").stdout))
        self.assertEqual(set(whole), set(rows))
        self.assertLess(len(rows), 1.1 * len(set(rows)), "only a row that is shared alone may be repeated")

    def test_nested_sections_are_described(self):
        self.assertIn("### platform.star\n", self.conclave("explain", "--reference", "scenario").stdout)
        self.assertIn("### job_owner.job.graph\n", self.conclave("explain", "--reference", "hierarchy").stdout)

    def test_unknown_part_is_rejected(self):
        self.assertIn("`consensus`", self.expect(USAGE, self.conclave("explain", "--reference", "consensos")).stderr)


class PythonReference(unittest.TestCase):
    page = (PROJECT / "docs/reference/options/python.md").read_text(encoding="utf-8")

    def test_the_page_has_the_current_docstrings(self):
        generator = PROJECT / "tests/project/docs/python_reference.py"
        current = subprocess.run([sys.executable, generator], stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
        self.assertTrue(f"-->\n\n{current}\n<!-- end -->" in self.page, "run `make docs`")

    def test_every_exported_name_is_described(self):
        """The types of fields are aliases without a docstring, so that of message() describes them."""
        source = (PROJECT / "src/python/conclave/__init__.py").read_text(encoding="utf-8")
        exported = re.findall(r'"(\w+)"', source.split("__all__ = [")[1].split("]")[0])
        undescribed = [name for name in exported if f"\n### conclave.{name}\n" not in self.page]
        self.assertCountEqual(["AgentId", "Digest", "Duration", "Json", "Payload", "Signature", "Unsigned"], undescribed)


if __name__ == "__main__":
    unittest.main()
