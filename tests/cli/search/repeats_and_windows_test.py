"""A short search finds votes that count twice, and a stall that needs a full window."""

import unittest

from directed_methods_test import BUGS, SearchTest
from sizes import FULL, count, in_both_sizes
from support import CHECK_FAILED

QBFT, GO_BACK_N = BUGS / "services/qbft.yaml", BUGS / "services/go_back_n.yaml"


class Repeats(SearchTest):
    @in_both_sizes
    def test_a_byzantine_replica_repeats_its_votes_over_reliable_links(self):
        search = count((12, "--reliable", "--method=repeats"), (600, "--reliable"))
        for bug in count(["counts_twice"], ["counts_twice", "overlapping_votes"]):
            with self.subTest(bug):
                found = self.explore(QBFT, *search, f"--set=agents.node.qbft.bug={bug}", code=CHECK_FAILED)["found"]
                self.assertEqual(("repetition", True), (found["generator"], found["confirmed"]))
                self.assertTrue(any("repeats" in fault for fault in found["faults"]), found["faults"])
        self.explore(QBFT, *search)

    def test_repeats_in_a_split_cause_a_fork(self):
        self.explore(QBFT, 24, "--reliable", "--method=repeats", "--set=agents.node.qbft.bug=counts_twice",
                     "--set=checks=[agreement]", code=CHECK_FAILED)


class SustainedWorkload(SearchTest):
    @in_both_sizes
    def test_the_first_generation_fills_a_window(self):
        schedules = count(220, 600)
        report = self.explore(GO_BACK_N, schedules, "--set=agents.node.go_back_n.bug=no_second_ack", code=CHECK_FAILED)
        self.assertEqual(("conservation", True), (report["found"]["check"], report["found"]["confirmed"]))
        if FULL:
            self.assertIn("2 to 20 of its 20 requests", self.explore(GO_BACK_N, schedules)["changed"][0])

    def test_only_the_workloads_that_have_run_are_named(self):
        self.assertIn("has 2 of its 20 requests", self.explore(GO_BACK_N, 5)["changed"][0])
        self.assertIn("has 2 to 8 of its 20 requests", self.explore(GO_BACK_N, 40)["changed"][0])


if __name__ == "__main__":
    unittest.main()
