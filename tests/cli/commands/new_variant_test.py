"""`conclave new variant` writes a renamed copy that needs only installed headers. tests/installed builds such copies."""

import re
import unittest

import yaml

from support import OK, PROJECT, USAGE, CliTest, limit_files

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

    def test_the_searches_of_the_original_share_one_budget(self):
        self.write("scenarios/ferry/raft_reads.yaml", "# edited")
        shown = self.expect(OK, self.conclave("new", "variant", "ferry", "--of", CONSENSUS / "raft")).stdout
        self.assertIn("3 searches for bugs in it; 1 existed", shown)
        self.assertEqual("# edited", (self.folder / "scenarios/ferry/raft_reads.yaml").read_text())
        original = yaml.safe_load((PROJECT / "docs/templates/searches/raft.yaml").read_text())
        copy = yaml.safe_load((self.folder / "scenarios/ferry/raft.yaml").read_text())
        self.assertEqual((["ferry"], original["agents"][0]["raft"]), (copy["agents"][0]["stack"], copy["agents"][0]["ferry"]))
        self.assertEqual(original["explore"]["schedules"] // 3, copy["explore"]["schedules"])

    def test_a_copy_without_a_search_says_so(self):
        shown = self.expect(OK, self.conclave("new", "variant", "mine", "--of", CONSENSUS / "../gossip/flood.cpp")).stdout
        self.assertIn("No test runs it yet", shown)

    def test_a_failed_write_leaves_no_files(self):
        done = self.conclave("new", "variant", "mine", "--of", CONSENSUS / "raft", preexec_fn=limit_files(4096))
        self.assertNotEqual(OK, done.returncode)
        self.assertEqual([], list(self.folder.iterdir()))

    def test_mistakes_write_nothing(self):
        self.write("variants/old/kept.cpp", "")
        for name, original, said in (("mine", CONSENSUS / "tendermnt", "`tendermint`"), ("pbft", CONSENSUS / "raft", "is taken"),
                                     ("mine", "variants", "not part of Conclave"), ("old", CONSENSUS / "raft", "exists already"),
                                     ("mine", CONSENSUS / "../hierarchy/member", "hierarchy/schedulers"),
                                     ("mine", CONSENSUS / "raft/raft.cpp", "expected its folder"),
                                     ("mine", CONSENSUS, "several protocols"), ("batch", CONSENSUS / "raft", "`Batch`"),
                                     ("mine", CONSENSUS / "pacing.cpp", "registers no component")):
            self.assertIn(said, self.expect(USAGE, self.conclave("new", "variant", name, "--of", original)).stderr)
        self.assertEqual(["old", "kept.cpp"], [path.name for path in (self.folder / "variants").rglob("*")])


if __name__ == "__main__":
    unittest.main()
