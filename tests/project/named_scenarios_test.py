"""The reading path, the help and `explain` name only scenarios that exist."""

import re
import sys
import unittest

from support import OK, PROJECT, CliTest

sys.path.insert(0, str(PROJECT / "tests/project/docs"))
from navigation import linked_files, reading_path  # noqa: E402


def named_scenarios(text):
    """The files behind each shipped path, pattern or folder. A name that matches nothing stands for itself."""
    for name in re.findall(r"\b(?:scenarios|docs/examples)/(?:[\w*/]+\.yaml|[\w/]+/|\w+(?![\w./]))", text):
        yield from list(PROJECT.glob(name if name.endswith(".yaml") else f"{name.rstrip('/')}/*.yaml")) or [PROJECT / name]


class NamedScenarios(CliTest):
    maxDiff = None

    def said(self, *arguments):
        return self.expect(OK, self.conclave(*arguments)).stdout

    def help_texts(self, *command):
        yield (text := self.said(*command, "--help"))
        commands = text.partition("Options:\n")[2].partition("\n\n")[2].partition("Examples:")[0]
        for name in re.findall(r"^  ([a-z]+)  ", commands, re.MULTILINE):
            yield from self.help_texts(*command, name)

    def assert_exist(self, files):
        self.assertIn(PROJECT / "scenarios/gallery/pbft.yaml", files)
        self.assertEqual([], sorted(str(file) for file in files if not file.is_file()))

    def test_the_reading_path(self):
        files = set()
        for page in (*reading_path(PROJECT), *(PROJECT / f"docs/{name}.md" for name in ("gallery", "exploring", "performance"))):
            text = page.read_text(encoding="utf-8")
            files |= {*named_scenarios(text), *(file for file in linked_files(page, text) if file.suffix == ".yaml")}
        self.assert_exist(files)

    def test_the_help(self):
        texts = list(self.help_texts())
        self.assertTrue(any("Usage: conclave sweep run" in text for text in texts))
        self.assert_exist(set(named_scenarios("".join(texts) + self.said("manual"))))

    def test_explain(self):
        """It takes its complete inputs from the starters."""
        inputs = "".join(file.read_text() for file in PROJECT.glob("docs/templates/starters/*.yaml"))
        self.assert_exist(set(named_scenarios(self.said("explain", "--all") + self.said("explain", "figures") + inputs)))

    def test_the_measured_scenarios_are_valid_in_any_folder(self):
        self.said("validate", *(self.write(file.name, file.read_text()) for file in named_scenarios("docs/examples/thousands/")))


if __name__ == "__main__":
    unittest.main()
