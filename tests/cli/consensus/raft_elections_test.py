"""Raft's split votes and election times are those of chapter 9 of Ongaro's thesis."""

import statistics
import sys
import unittest

from support import PROGRAM, PROJECT

sys.path.insert(0, str(PROJECT / "analysis"))
import raft_elections  # noqa: E402


class Elections(unittest.TestCase):
    def test_the_formula_gives_the_values_in_the_text_of_the_thesis(self):
        self.assertAlmostEqual(0.052, raft_elections.predicted_split_share(5, 1, 10), delta=0.0005)
        self.assertAlmostEqual(0.181, raft_elections.predicted_split_share(5, 1, 20), delta=0.0005)

    def test_the_share_of_split_votes_follows_the_formula(self):
        # The tolerance is three standard errors.
        self.assertAlmostEqual(0.181, raft_elections.split_share(PROGRAM, 5, 1, 20, 1000), delta=0.037)

    def test_an_election_on_a_wan_takes_the_published_time(self):
        self.assertAlmostEqual(475, statistics.mean(raft_elections.wan_times(PROGRAM, 1, 1000)), delta=0.05 * 475)


if __name__ == "__main__":
    unittest.main()
