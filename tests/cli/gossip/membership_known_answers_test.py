"""SWIM reproduces the known answers of membership_known_answers.py."""

import itertools
import unittest

from membership_known_answers import probe_gaps, rows
from sizes import count, in_both_sizes


class KnownAnswersTest(unittest.TestCase):
    @in_both_sizes
    def test_every_row_is_within_its_tolerance(self):
        for row in itertools.islice(rows(), count(2, None)):
            with self.subTest(row.quantity):
                self.assertTrue(row.holds(), row)

    def test_each_pass_has_a_new_order(self):
        # With 5 targets, two independent orders give every gap from 1 to 9.
        self.assertEqual(set(range(1, 10)), set(probe_gaps(6, 300)) - {0})


if __name__ == "__main__":
    unittest.main()
