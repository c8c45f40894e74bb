"""A search of a known bug reports its budget, and finds a kill between two writes and code without framing."""

import unittest

from directed_methods_test import BUGS, VOTE, SearchTest
from sizes import count, in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK


class Budget(SearchTest):
    @in_both_sizes
    def test_the_reported_budget_finds_the_violation_and_one_less_does_not(self):
        """One bug comes late in an early job, and the other early in a late one."""
        bugs = (("planted/commit.yaml", True, "--set=agents.node.commit.bug=inquiry_presumes_abort"),
                ("services/vote.yaml", False, "--set=agents.node.vote.bug=majority", "--byzantine=1"))
        for file, needs_more, *options in sample(bugs, 2):
            with self.subTest(file):
                report = self.explore(BUGS / file, 600, *options, code=CHECK_FAILED)
                budget = report["found"]["budget"]
                self.assertEqual(needs_more, budget > report["schedules"])
                again = self.conclave("explore", BUGS / file, "--jobs=1", f"--schedules={budget}", *options)
                self.assertEqual(needs_more, f"allow --schedules {budget}:" in self.expect(CHECK_FAILED, again).stdout)
                self.explore(BUGS / file, budget - 1, *options)


class Applications(SearchTest):
    @only_in_full
    def test_a_kill_falls_between_two_commits_and_names_their_lines(self):
        found = self.explore(BUGS / "public/applied_index.yaml", 14, code=CHECK_FAILED)["found"]
        self.assertEqual((1, True), (len(found["faults"]), found["confirmed"]))
        self.assertIn("after_write", found["faults"][0])
        self.assertRegex(found["causes"][0], r"after `commit` .*applied_index.py:17 and before `commit` .*applied_index.py:19")
        self.assertGreater(self.explore(BUGS / "public/applied_index_fixed.yaml", 14)["tried"]["kills_at_writes"], 0)

    def test_a_server_that_retries_after_socket_errors_ends_when_it_is_killed_at_a_write(self):
        kill = "--set=faults=[{behaviour: process_kill, agents: server, after_write: 6, lasts: 3ms}]"
        result = self.conclave("run", BUGS / "public/term_and_vote_fixed.yaml", kill, "--no-trace")
        self.assertIn("was stopped after term_and_vote.py:20", self.expect(OK, result).stdout)

    @in_both_sizes
    def test_streams_are_cut_also_on_reliable_links(self):
        method = count(["--method=segments"], [])
        found = self.explore(BUGS / "public/packet_header.yaml", 10, "--reliable", *method, code=CHECK_FAILED)["found"]
        self.assertEqual(("segmentation", True), (found["generator"], found["confirmed"]))
        report = self.explore(BUGS / "public/packet_header.yaml", count(1, 10), "--reliable", "--without=short_reads")
        self.assertEqual("--without", report["not_tried"]["short_reads"])

    @in_both_sizes
    def test_every_kind_of_fault_is_tried_or_named_with_a_reason(self):
        for file, reason in ((VOTE, "no application"), (BUGS / "public/applied_index.yaml", "--without")):
            report = self.explore(file, count(2, 14), "--without=process_kills")
            self.assertIn(reason, report["not_tried"]["kills_at_writes"])
            for kind, schedules in report["tried"].items():
                self.assertEqual(schedules == 0, kind in report["not_tried"], kind)


if __name__ == "__main__":
    unittest.main()
