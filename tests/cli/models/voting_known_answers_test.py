"""Voting reproduces the known answers of voting_known_answers.py."""

import itertools
import unittest

from sizes import count, in_both_sizes
from voting_known_answers import at_least, rows


class KnownAnswersTest(unittest.TestCase):
    def test_the_formula_gives_the_derived_values(self):
        self.assertEqual([0.8960, 0.9421, 0.9804, 0.8247, 0.8332, 0.8401],
                         [round(at_least(n // 2 + 1, n, 0.8, correlation), 4) for correlation in (0, 0.4) for n in (3, 5, 9)])
        self.assertEqual([0.465, 0.229], [round(at_least(4, 4, 0.692, correlation), 3) for correlation in (0.456, 0)])

    @in_both_sizes
    def test_every_row_is_within_its_tolerance(self):
        for row in itertools.islice(rows(), count(2, None)):
            with self.subTest(row.quantity):
                self.assertTrue(row.holds(), row)


if __name__ == "__main__":
    unittest.main()
