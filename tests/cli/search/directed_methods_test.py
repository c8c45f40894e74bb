"""A short search finds a quorum that is too small, a kill between two writes, and code without framing."""

import itertools
import json
import unittest

from python_support import PythonTest
from sizes import count, in_both_sizes, only_in_full
from support import CHECK_FAILED, OK, PROJECT, USAGE

BUGS = PROJECT / "tests/campaigns/bugs"
VOTE = BUGS / "services/vote.yaml"
REMOTE = ("--set=agents.node.vote.remote=true", "--set=agents.voter.stack=[remote_voter]")
POLL = """
import conclave
from conclave.consensus import Decided

@conclave.message
class Opinion:
    agrees: bool

@conclave.protocol("poll", family="consensus")
class Poll(conclave.Agent):
    def on_start(self):
        self.opinions = {}
        self.multicast(self.peers, Opinion(self.id < 5))

    def on_message(self, sender, message):
        if sender not in self.opinions:
            self.opinions[sender] = message.agrees
            if list(self.opinions.values()).count(message.agrees) == 5:
                self.emit(Decided(sequence=1, digest=conclave.digest(str(message.agrees))))
"""


class SearchTest(PythonTest):
    def explore(self, file, schedules, *options, code=OK):
        result = self.conclave("explore", file, "--json", "--jobs=1", f"--schedules={schedules}", *options)
        return json.loads(self.expect(code, result).stdout)


class Splits(SearchTest):
    @in_both_sizes
    def test_a_vote_fails_exactly_if_two_quorums_can_share_only_byzantine_voters(self):
        """The two quorums at the bound. `make bugs` tries every quorum."""
        sizes = count([(5, 1)], itertools.product(range(4, 11), (1, 2)))
        for (n, f), form in zip(sizes, itertools.cycle([REMOTE, (), ()])):
            for quorum, schedules, code in (((n + f) // 2, 600, CHECK_FAILED), ((n + f) // 2 + 1, count(40, 150), OK)):
                with self.subTest(n=n, f=f, quorum=quorum):
                    self.explore(VOTE, schedules, f"--byzantine={f}", f"--set=agents.voter.count={n}",
                                 f"--set=agents.node.vote.quorum={quorum}", *form, code=code)

    def test_an_accomplice_votes_for_both_proposals_of_a_byzantine_leader(self):
        options = ("--method=splits", "--set=agents.validator.count=8")
        found = self.explore(BUGS / "public/istanbul_quorum.yaml", 48, *options, code=CHECK_FAILED)["found"]
        self.assertEqual(("agreement", "consistent_split", True), (found["check"], found["generator"], found["confirmed"]))
        self.assertEqual(2, sum("second_side" in fault for fault in found["faults"]))
        self.explore(BUGS / "public/istanbul_quorum_fixed.yaml", 48, *options)

    @only_in_full
    def test_delays_separate_the_sides_if_nothing_may_be_lost(self):
        for option in ("--reliable", "--without=partitions"):
            report = self.explore(VOTE, 24, "--method=splits", "--byzantine=1", "--set=agents.node.vote.bug=majority", option,
                                  code=CHECK_FAILED)
            self.assertEqual(0, report["tried"]["partitions"])

    def test_two_byzantine_voters_complete_the_quorums_of_both_inputs(self):
        self.write("poll.py", POLL)
        file = self.write("s.yaml", "python: [poll.py]\nagents: [{ group: node, count: 8, stack: [poll] }]\n"
                                    "stop_at: 1s\nchecks: [agreement]\n")
        self.assertEqual("agreement", self.explore(file, 48, "--method=splits", code=CHECK_FAILED)["found"]["check"])

    def test_they_need_a_byzantine_agent_and_distinct_sides(self):
        self.assertIn("--byzantine is 0", self.expect(USAGE, self.conclave("explore", VOTE, "--method=splits")).stderr)
        fault = "{behaviour: second_self, agents: 'voter[0]', first_side: ['node[0]'], second_side: ['node[0]']}"
        self.assertIn("on both sides", self.expect(USAGE, self.conclave("run", VOTE, f"--set=faults=[{fault}]")).stderr)


class Applications(SearchTest):
    @only_in_full
    def test_each_bug_of_the_benchmark_is_found_and_its_correction_passes(self):
        for name in ("two_commits", "rewritten_file", "short_read", "endless_loop"):
            with self.subTest(name):
                self.assertTrue(self.explore(BUGS / f"applications/{name}.yaml", 600, code=CHECK_FAILED)["found"]["confirmed"])
                self.explore(BUGS / f"applications/{name}_fixed.yaml", 100)


if __name__ == "__main__":
    unittest.main()
