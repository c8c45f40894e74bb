"""Checkers and causes ask only the three questions of `AgentExcuses`."""

import re
import unittest

from source_tree import files_in, module_path

# These select agents by their standing, which never improves, so a check that used them would excuse an agent for good.
STANDINGS = re.compile(r"\b(cooperative|cooperative_at|excused_since)\(|(\.|->)live\(\w")


def files_with(pattern, folder):
    return {module_path(file) for file in files_in(folder) if pattern.search(file.read_text())}


class ExcuseQuestions(unittest.TestCase):
    def test_no_checker_takes_a_standing_for_an_excuse(self):
        self.assertIn("core/roster.hpp", files_with(STANDINGS, "core"))
        self.assertEqual(set(), files_with(STANDINGS, "checkers") | files_with(STANDINGS, "run/causes"))


if __name__ == "__main__":
    unittest.main()
