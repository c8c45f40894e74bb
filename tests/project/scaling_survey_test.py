"""`make scaling` separates a component's growth from a change in the machine's speed."""

import argparse
import itertools
import pathlib
import sys
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "performance/scaling"))
import scaling  # noqa: E402

SMALL = {"events": 1000, "seconds": 0.06}


def excesses(large):
    """On a machine that becomes twice as fast after the survey has measured the start of a process."""
    slowness = itertools.chain([2] * 5, itertools.repeat(1))

    def measure(_program, scenario, _limit):
        return scaling.Cost((0.05 + scenario.get("seconds", 0)) * next(slowness), 20, scenario.get("events", 0), [])

    with mock.patch.object(scaling, "measure", measure):
        return scaling.Survey(argparse.Namespace(program="", cpu_limit=10)).growth(SMALL, large, expected=False).excesses()


class ChangingSpeed(unittest.TestCase):
    def test_linear_growth_is_not_listed(self):
        self.assertEqual(excesses({"events": 10000, "seconds": 0.6}), [])

    def test_faster_growth_is_listed_with_its_true_factor(self):
        self.assertEqual(excesses({"events": 10000, "seconds": 1.8}), ["3.0 times the CPU time per event (0.06 s to 1.80 s)"])


if __name__ == "__main__":
    unittest.main()
