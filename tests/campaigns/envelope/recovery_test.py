"""Systems that are prone to collapse recover at default options, and a collapse that the user's options cause stays visible."""

import os
import pathlib
import unittest
from typing import Optional

from program import Program
from recovery import RecoveryTrial


def complaint(trial: RecoveryTrial) -> Optional[str]:
    return trial.check(Program(pathlib.Path(os.environ["CONCLAVE"])))["returns"]


class Collapses(unittest.TestCase):
    def test_hopeless_tasks_do_not_keep_the_bidders_reserved(self) -> None:
        trial = RecoveryTrial("auction", 4, 30, 30)
        self.assertRegex(trial.title, "^contract_net, deadlines.* burst")
        self.assertIsNone(complaint(trial))

    def test_hotstuff_catches_up_although_each_answer_outlasts_its_timer(self) -> None:
        trial = RecoveryTrial("consensus", 58)
        self.assertRegex(trial.title, "^hotstuff.* wan, tcp, loss.* outage")
        self.assertIsNone(complaint(trial))

    def test_a_hierarchy_whose_members_never_resume_breaks_the_law(self) -> None:
        trial = RecoveryTrial("hierarchy", 11, 10, 10)
        self.assertRegex(trial.title, "^hybrid, deadlines, size.* hang")
        self.assertIsNone(complaint(trial))
        del trial.faults[0]["until"]
        self.assertIn("of the work completes instead of 100%", complaint(trial) or "")

    def test_retries_without_backoff_turn_a_burst_into_a_collapse(self) -> None:
        trial = RecoveryTrial("delivery", 4, 5, 5)
        layer = trial.served.agents[-1]["exactly_once"] = {}
        self.assertIsNone(complaint(trial))
        layer.update(timeout="1s", factor=1, congestion_control=False)
        self.assertIn("of the work completes instead of 100%", complaint(trial) or "")


if __name__ == "__main__":
    unittest.main()
