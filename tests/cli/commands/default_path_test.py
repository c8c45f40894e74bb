"""`conclave test` without a path tests the user's own scenarios."""

import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

SOUND = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5 } }
expect: { verdict: pass }
"""
NO_QUORUM = SOUND + 'faults: [{ behaviour: crash, agents: "replica[2..3]", at: 0s }]\n'


class DefaultPath(CliTest):
    def test_it_is_the_current_folder_unless_that_has_a_folder_of_scenarios(self):
        self.write("no_quorum.yaml", NO_QUORUM)
        self.assertIn("0 passed, 1 failed", self.expect(CHECK_FAILED, self.conclave("test")).stdout)
        self.write("scenarios/sound.yaml", SOUND)
        self.assertIn("1 passed, 0 failed", self.expect(OK, self.conclave("test")).stdout)

    def test_an_update_never_selects_the_examples(self):
        self.assertIn("there is no scenario", self.expect(USAGE, self.conclave("test", "--update")).stderr)
        self.write("sound.yaml", SOUND)
        self.expect(OK, self.conclave("test", "--update"))
        self.assertIn("sound.yaml pass", (self.folder / "expected.txt").read_text())


if __name__ == "__main__":
    unittest.main()
