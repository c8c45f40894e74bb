"""Seeds of the shipped swarms that are too rare for a short swarm, and that a correct run must pass."""

import unittest

from support import CliTest


class RareSeeds(CliTest):
    def passed(self, scenario, seed):
        return self.run_json(f"scenarios/swarm/{scenario}.yaml", "--swarm", f"--seed={seed}", "--no-trace", "--cause-runs=0")

    def test_a_validator_that_needs_an_equivocators_block_catches_up(self):
        for seed in 1570, 2759, 4087:
            with self.subTest(seed=seed):
                self.assertEqual(30, self.passed("mysticeti", seed)["work"]["requests"]["completed"])

    def test_a_restarted_bidder_may_take_one_step_to_leave_its_task(self):
        for seed in 6915, 9884:
            with self.subTest(seed=seed):
                holders, = (check for check in self.passed("auction", seed)["checks"] if check["name"] == "auction_holders")
                self.assertGreater(holders["cases"]["held"], 0)


if __name__ == "__main__":
    unittest.main()
