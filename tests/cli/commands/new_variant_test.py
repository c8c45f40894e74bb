"""`conclave new variant` writes a renamed copy that needs only installed headers. tests/installed builds such copies."""

import re
import unittest

from support import OK, PROJECT, USAGE, CliTest

CONSENSUS = PROJECT / "src/protocols/consensus"


class NewVariant(CliTest):
    def test_the_copy_has_its_own_names_and_its_private_headers(self):
        shown = self.expect(OK, self.conclave("new", "variant", "mine", "--of", CONSENSUS / "tendermint")).stdout
        self.assertIn("`mine`, a copy of `tendermint`", shown)
        self.assertIn("target_sources", shown)
        folder = self.folder / "variants/mine"
        self.assertRegex((folder / "tendermint.cpp").read_text(), r'(?s)add<Mine>.*declare_promises\(\s*"mine"')
        self.assertIn('kName = "mine_vote"', (folder / "messages.hpp").read_text())
        installed = (PROJECT / "src/cmake/public_headers.txt").read_text().split()
        for file in folder.rglob("*.?pp"):
            for header in re.findall(r'#include "(.*)"', file.read_text()):
                self.assertTrue((file.parent / header).exists() or (header in installed and "tendermint" not in header), header)

    def test_mistakes_write_nothing(self):
        self.write("variants/old/kept.cpp", "")
        for name, original, said in (("mine", CONSENSUS / "tendermnt", "`tendermint`"), ("pbft", CONSENSUS / "raft", "is taken"),
                                     ("mine", "variants", "not part of Conclave"), ("old", CONSENSUS / "raft", "exists already"),
                                     ("mine", CONSENSUS / "pacing.cpp", "registers no component")):
            self.assertIn(said, self.expect(USAGE, self.conclave("new", "variant", name, "--of", original)).stderr)
        self.assertEqual(["old", "kept.cpp"], [path.name for path in (self.folder / "variants").rglob("*")])


if __name__ == "__main__":
    unittest.main()
