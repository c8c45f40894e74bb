"""The dissemination layers reproduce the known answers of gossip_known_answers.py, on a smaller sample."""

import itertools
import unittest

from gossip_known_answers import KnownAnswers
from sizes import count, in_both_sizes
from support import PROGRAM


class KnownAnswersTest(unittest.TestCase):
    @in_both_sizes
    def test_every_row_is_within_its_tolerance(self):
        for row in itertools.islice(KnownAnswers(PROGRAM, 40).all(), count(2, None)):
            with self.subTest(row.quantity):
                self.assertTrue(row.holds, str(row))


if __name__ == "__main__":
    unittest.main()
