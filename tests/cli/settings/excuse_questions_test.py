"""Checkers and causes ask only the three questions of `AgentExcuses`. The older names remain for users' code."""

import re
import unittest

from support import PROJECT

RELEASED = re.compile(r"\b(excuses_as|excuses_as_attacker|excuses_for_good|excused_for_good_since|owes_liveness)\("
                      r"|roster\w*(\(\))?(\.|->)excuses\(")
DEFINITIONS = {"core/faults/agent_excuses.cpp", "core/faults/standings.hpp", "core/roster.hpp", "observe/fault_timeline.hpp"}
# These select agents by their standing, which never improves, so a check that used them would excuse an agent for good.
STANDINGS = re.compile(r"\b(cooperative|cooperative_at|excused_since)\(|(\.|->)live\(\w")


def files_with(pattern, folder):
    source = PROJECT / "src"
    return {str(file.relative_to(source)) for file in (source / folder).rglob("*.[ch]pp") if pattern.search(file.read_text())}


class ExcuseQuestions(unittest.TestCase):
    def test_the_released_names_are_only_defined(self):
        self.assertEqual(DEFINITIONS, files_with(RELEASED, ""), "ask core/faults/agent_excuses.hpp instead")

    def test_no_checker_takes_a_standing_for_an_excuse(self):
        self.assertIn("core/roster.hpp", files_with(STANDINGS, "core"))
        self.assertEqual(set(), files_with(STANDINGS, "checkers") | files_with(STANDINGS, "run/causes"))


if __name__ == "__main__":
    unittest.main()
