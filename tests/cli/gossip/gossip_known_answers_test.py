"""The dissemination layers reproduce the known answers of gossip_known_answers.py, on a smaller sample."""

import unittest

from gossip_known_answers import KnownAnswers
from support import PROGRAM


class KnownAnswersTest(unittest.TestCase):
    def test_every_row_is_within_its_tolerance(self):
        for row in KnownAnswers(PROGRAM, 40).all():
            with self.subTest(row.quantity):
                self.assertTrue(row.holds, str(row))


if __name__ == "__main__":
    unittest.main()
