"""The top folder holds only what a newcomer expects, and each folder of sources and tests is described."""

import re
import subprocess
import unittest

from support import PROJECT

TOP = {".ci", ".clang-format", ".clang-tidy", ".gitattributes", ".github", ".gitignore", "CHANGELOG.md", "CMakeLists.txt",
       "CMakePresets.json", "CONTRIBUTING.md", "LICENSE", "Makefile", "README.md", "THIRD_PARTY_NOTICES.md", "analysis", "docs",
       "platforms", "pyproject.toml", "scenarios", "src", "tests"}


class Layout(unittest.TestCase):
    def setUp(self):
        self.paths = [line.split("/") for line in subprocess.check_output(["git", "ls-files"], cwd=PROJECT, text=True).splitlines()]

    def test_the_top_folder_has_no_stray_file(self):
        self.assertEqual(TOP, {path[0] for path in self.paths})

    def test_each_folder_of_tests_is_described(self):
        page = (PROJECT / "tests/README.md").read_text()
        for folder in {path[1] for path in self.paths if path[0] == "tests" and len(path) > 2}:
            self.assertRegex(page, rf"\n\| \[?`{folder}`")

    def test_each_folder_of_sources_is_described(self):
        page = (PROJECT / "docs/architecture.md").read_text()
        described = re.findall(r"^\| \[?`src/(\w+)", page.split("\n#")[1], re.MULTILINE)
        self.assertCountEqual({path[1] for path in self.paths if path[0] == "src"}, described)


if __name__ == "__main__":
    unittest.main()
