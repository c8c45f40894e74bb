"""Tendermint with `members` and `changes`: the height from which a change applies, proposers, recovery and evidence."""

import json
import unittest

from consensus_stake_test import StakeTest, crash, proposers
from consensus_support import scenario
from support import CHECK_FAILED

CHECKS = ["agreement", "validity", "total_order", "integrity", "certificates", "configuration", "belief", "durability", "progress"]
# The known answers come from CometBFT's code, with addresses in the order of the ranks.
GROWING = {"stake": [10, 20, 30, 40, 50], "members": "replica[0..3]", "changes": [{"at": "150ms", "add": "replica[4]"}]}
GROWING_PROPOSERS = [3, 2, 1, 3, 0, 2, 3, 1, 4, 2, 3, 4, 3, 4, 1, 2]


def changing(n, plan, requests=14, **sections):
    content = scenario("tendermint", n, {"requests": requests, "every": "100ms"}, **{"checks": CHECKS, **sections})
    content["agents"][0].update(plan)
    return content


def detail(result, check):
    return next(each["detail"] for each in result["checks"] if each["name"] == check)


class KnownAnswers(StakeTest):
    def test_a_newcomer_starts_at_the_back(self):
        result = self.complete(changing(5, GROWING))
        self.assertEqual(GROWING_PROPOSERS, proposers(result))
        change, = result["consensus"]["changes"]
        self.assertEqual((3, 101, ["replica[4]"]), (change["slot"], change["quorum"], change["added"]))
        self.assertAlmostEqual(5e6, change["latency_ns"], delta=1e5)  # 3 + 2 delays: ranks 2 and 3 are a quorum

    def test_the_quorum_is_67_up_to_height_4_and_101_from_height_5(self):
        for down in (["replica[4]"], ["replica[2]", "replica[4]"]):  # they leave 100 and 70
            result = self.stall(changing(5, GROWING, faults=[crash(down)], checks=[], stop_at="2s", options={"timeout": "10ms"}))
            self.assertEqual(4, result["consensus"]["rounds_decided"])

    def test_priorities_carry_over_a_removal(self):
        plan = {"stake": [10] * 4, "changes": [{"at": "50ms", "remove": "replica[1]"}]}
        self.assertEqual([0, 1, 2, 3, 3, 0, 2, 3, 0, 2], proposers(self.complete(changing(4, plan, 8))))

    def test_priorities_are_scaled_when_the_total_shrinks(self):
        plan = {"stake": [1000, 900, 800, 700],
                "changes": [{"at": "50ms", "stake": {f"replica[{rank}]": 1 for rank in range(4)}}]}
        self.assertEqual({0, 1, 2, 3}, set(proposers(self.complete(changing(4, plan)))[-4:]))


class Changes(StakeTest):
    def test_replicas_without_weight_follow_and_do_not_vote(self):
        result = self.complete(changing(8, {"members": "replica[0..3]"}, 5))
        self.assertEqual(5 * 2 * 4 * 7, result["sent"]["tendermint_vote"])
        self.assertEqual(["replica[0..7]"], result["consensus"]["rounds"][-1]["participants"])

    def test_changes_need_no_requests_and_happen_one_at_a_time(self):
        plan = {"members": "replica[0..3]", "changes": [{"at": "40s", "add": f"replica[{rank}]"} for rank in (4, 5)]}
        result = self.complete(changing(6, plan, 1))
        self.assertEqual([2, 4], [change["slot"] for change in result["consensus"]["changes"]])
        self.assertEqual(5, result["consensus"]["rounds_decided"])

    def test_a_snapshot_restores_weights_and_priorities(self):
        wiped = {"behaviour": "crash_recover", "agents": "replica[1]", "at": "720ms", "lasts": "10ms", "state": "lost"}
        result = self.complete(changing(5, GROWING, options={"history": 2, "gossip": "20ms"}, faults=[wiped]))
        self.assertIn("state_content", result["sent"])
        self.assertEqual(GROWING_PROPOSERS, proposers(result))

    def test_a_power_failure_of_all_replicas_during_and_after_the_change(self):
        for history in (2, 1000):
            for at in ("152ms", "155ms", "158ms", "450ms"):
                with self.subTest(history=history, at=at):
                    failure = {"behaviour": "power_failure", "agents": "replica", "at": at, "lasts": "10ms"}
                    plan = {**GROWING, "disk": {"sync": "100us"}}
                    self.complete(changing(5, plan, options={"history": history}, faults=[failure]))

    def test_a_fault_finds_the_latest_proposer(self):
        faults = [{"behaviour": "pause", "agents": "replica[2]", "at": "90ms", "lasts": "50ms"}, crash("replica[leader]", "650ms")]
        result = self.stall(changing(5, GROWING, faults=faults, options={"timeout": "10ms"}, checks=[], stop_at="3s"))
        self.assertIn("50 of 150 (33.3%) in configuration 1 were down", json.dumps(result))

    def test_first_leader_is_rejected(self):
        content = changing(5, {"members": "replica[0..3]"}, options={"first_leader": 0})
        self.assertIn("remove `first_leader`", self.rejected(content))


class Evidence(StakeTest):
    def test_evidence_against_a_removed_validator_stays_valid(self):
        plan = {"members": "replica[0..3]", "changes": [{"at": "1s", "add": "replica[4]", "remove": "replica[0]"}]}
        self.complete(changing(5, plan, clients=2, faults=[{"behaviour": "equivocate", "agents": "replica[0]"}],
                               checks=[*CHECKS, {"accountability": {"least": 1}}]))

    def test_a_fork_is_weighed_by_its_own_height(self):
        plan = {"stake": [1, 1, 1, 1], "changes": [{"at": "1s", "remove": "replica[0..1]", "stake": {"replica[2]": 9}}]}
        result = self.simulate(changing(4, plan, clients=2, faults=[{"behaviour": "two_faced", "agents": "replica[0..1]"}],
                                        checks=["agreement", "forensics"], stop_at="5s"), CHECK_FAILED)
        self.assertIn("proven guilty: replica[0], replica[1], with a stake of 2 of 4", detail(result, "forensics"))
        self.assertIn("in configuration 0 are Byzantine, and tendermint tolerates 1", " ".join(result["warnings"]))


if __name__ == "__main__":
    unittest.main()
