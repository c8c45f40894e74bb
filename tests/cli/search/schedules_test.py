"""scenarios/schedules, and two of their kind in scenarios/consensus: what happens hangs on the protocol's own steps, so longer
timeouts change no decision.
"""

import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, CliTest

FOLDER = PROJECT / "scenarios/schedules"
ELSEWHERE = PROJECT / "scenarios/consensus"
RAFT = ["raft.election_timeout=300ms", "raft.election_spread=300ms", "raft.heartbeat=100ms"]
# All timeouts of each schedule, twice as long as it has them.
DOUBLED = {
    "hotstuff_gaps.yaml": ["hotstuff.timeout=200ms"],
    "hotstuff_hidden_locks.yaml": ["hotstuff.timeout=200ms", "hotstuff.timeout_max=2s"],
    "hotstuff_low_lock.yaml": ["hotstuff.timeout=200ms"],
    "hotstuff_lost_proposal.yaml": ["hotstuff.timeout=200ms"],
    "hotstuff_restarts.yaml": ["hotstuff.timeout=200ms"],
    "pbft_left_behind.yaml": ["pbft.view_timeout=4s", "pbft.resend=400ms"],
    "pbft_shifted_slot.yaml": ["pbft.view_timeout=1s", "pbft.resend=1s"],
    "raft_deaf_replica.yaml": RAFT,
    "raft_partial_connectivity.yaml": RAFT,
    "raft_partial_connectivity_pre_vote.yaml": RAFT,
    "tendermint_hidden_locks.yaml": ["tendermint.timeout=2s", "tendermint.timeout_step=1s", "tendermint.gossip=20s"],
    "tendermint_unlock.yaml": ["tendermint.timeout=2s", "tendermint.timeout_step=1s", "tendermint.gossip=20s"],
}
# Here nothing lasts, whatever the timeouts are: what little is decided is chance.
STALLS = {"raft_partial_connectivity.yaml"}


class Schedules(CliTest):
    def test_all_are_here(self):
        files = [*FOLDER.glob("*.yaml"), *ELSEWHERE.glob("raft_partial_connectivity*.yaml")]
        self.assertEqual({file.name for file in files}, DOUBLED.keys())

    @in_both_sizes
    def test_doubled_timeouts_change_no_decision(self):
        for name, changes in sample(DOUBLED.items(), 3):
            with self.subTest(name):
                code = CHECK_FAILED if name in STALLS else OK
                changed = [word for change in changes for word in ("--set", "agents.replica." + change)]
                file = FOLDER / name if (FOLDER / name).exists() else ELSEWHERE / name
                before = self.run_json(file, "--no-trace", code=code)
                after = self.run_json(file, "--no-trace", *changed, code=code)
                self.assertEqual([], before["warnings"] + after["warnings"], "every fault strikes")
                self.assertEqual(verdicts(before), verdicts(after))
                if name in STALLS:
                    continue
                self.assertNotEqual(before["fingerprint"], after["fingerprint"])
                self.assertEqual(before["decisions_fingerprint"], after["decisions_fingerprint"])


def verdicts(run):
    return {check["name"]: check["verdict"] for check in run["checks"]}


if __name__ == "__main__":
    unittest.main()
