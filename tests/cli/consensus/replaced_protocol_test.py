"""The options that describe the application stay with a group whose protocol is replaced."""

import json
import unittest

from allocation_support import notes
from consensus_protocols import with_option
from support import OK, USAGE, CliTest

BOARD = """
agents:
  - { group: board, count: 4, stack: [pbft], pbft: { context: { facts: { size: 1 } }, reply: 2kB, checkpoint: 64 } }
  - group: planner
    stack: [consensus_client]
    consensus_client: { proposals: [{ name: a, facts: { size: 1 } }, { name: b, facts: { size: 2 } }] }
    workload: { requests: 2 }
"""
SWEEP = """
scenario: board.yaml
designs:
  PBFT: {}
  HotStuff: { agents.board.stack: [hotstuff] }
  Raft: { agents.board.stack: [raft], agents.board.pbft: null }
metrics: { refused: outcome.consensus.proposals_refused }
"""


class ReplacedProtocol(CliTest):
    def setUp(self):
        super().setUp()
        self.write("board.yaml", BOARD)

    def edited(self, *settings, code=OK):
        return self.run_json("board.yaml", "--strict", *(f"--set=agents.board.{each}" for each in settings), code=code)

    def included(self, protocol, more=""):
        file = self.write("other.yaml", f"include: board.yaml\nagents: [{{ group: board, stack: [{protocol}]{more} }}]")
        return self.run_json(file, "--strict")

    def test_an_edit_gives_the_run_of_the_rewritten_file(self):
        for protocol in set(with_option("context")) - {"pbft"}:
            with self.subTest(protocol):
                whole = self.run_json(self.write("whole.yaml", BOARD.replace("pbft", protocol).replace(", checkpoint: 64", "")))
                self.assertEqual(whole["fingerprint"], self.edited(f"stack=[{protocol}]")["fingerprint"])
                self.assertEqual(whole["fingerprint"], self.included(protocol)["fingerprint"])

    def test_only_a_stated_context_replaces_it(self):
        for *settings, refused in (("stack=[hotstuff]", "hotstuff={batch: 5}", 1), ("stack=[raft]", "stack[0]=hotstuff", 1),
                                   ("stack=[hotstuff]", "hotstuff.context=any", 0),
                                   ("hotstuff.context=any", "stack=[hotstuff]", 0)):
            with self.subTest(settings):
                self.assertEqual(refused, self.edited(*settings)["outcome"]["consensus"]["proposals_refused"])

    def test_a_context_that_gives_way_to_another_gets_a_note(self):
        for size, count in (2, 1), (1, 0):
            report = self.edited("stack=[hotstuff]", f"hotstuff.context.facts.size={size}")
            self.assertEqual(count, len(notes(report, "lost_option")))

    def test_a_protocol_without_the_option_is_refused_until_the_options_are_removed(self):
        error = self.expect(USAGE, self.conclave("run", "board.yaml", "--set=agents.board.stack=[raft]")).stderr
        self.assertRegex(error, "(?s)without the `context`.*`agents.board.pbft` to `null`")
        self.edited("stack=[raft]", "pbft=null")
        self.edited("pbft=null", "stack=[raft]")
        self.included("raft", ", pbft: null")

        self.write("board.yaml", BOARD.replace("{ facts: { size: 1 } }, reply: 2kB", "any, state: 1MB"))
        self.run_json("board.yaml", "--strict", "--set=agents.board.stack=[raft]", "--out=run")
        self.assertIn("state: 1MB", (self.folder / "run/scenario.yaml").read_text())

    def test_a_sweep(self):
        self.expect(OK, self.conclave("sweep", "run", self.write("sweep.yaml", SWEEP)))
        rows = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--format=jsonl")).stdout.splitlines()
        self.assertEqual([1, 1, 0], [json.loads(row)["metrics"]["refused"]["value"] for row in rows])


if __name__ == "__main__":
    unittest.main()
