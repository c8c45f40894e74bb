"""Replicas catch up after outages that are longer than any history, and after losing their state."""

import unittest

from consensus_protocols import BYZANTINE, ROTATING, ROTATING_PROPOSER, for_each, with_option
from consensus_support import ConsensusTest, scenario

CHECKS = ["agreement", "validity", "integrity", "total_order", "certificates", "accountability", "belief"]
SNAPSHOT = {name: "state_content" if name in BYZANTINE else "install_snapshot" for name in with_option("history")}


def absence(protocol, state="kept", options=None, faults=(), **sections):
    """replica[3] is down for most of the workload. Then replica[1] crashes, so every quorum needs replica[3]."""
    return scenario(protocol, 4, {"requests": 60, "every": "500ms"}, options={"history": 6, **(options or {})},
                    client={"outstanding": 8}, checks=CHECKS, stop_at="120s", **sections,
                    faults=[{"behaviour": "crash_recover", "agents": "replica[3]", "at": "2s", "until": "20s", "state": state},
                            {"behaviour": "crash", "agents": "replica[1]", "at": "25s"}, *faults])


class StateTransfer(ConsensusTest):
    def test_one_snapshot_brings_a_replica_back(self):
        for protocol, kind in SNAPSHOT.items():
            for state in ("kept", "lost"):
                with self.subTest(protocol=protocol, state=state):
                    self.assertEqual(1, self.complete(absence(protocol, state))["sent"][kind])

    def test_without_any_history_and_with_loss(self):
        for protocol in SNAPSHOT:
            with self.subTest(protocol):
                self.complete(absence(protocol, options={"history": 0}))
                self.complete(absence(protocol, faults=[{"link": "loss", "probability": "10%"}]))

    def test_tendermint_keeps_a_decision_that_too_few_have_for_a_snapshot(self):
        lost = {"link": "loss", "probability": "100%", "senders": ["replica[0]", "replica[3]"], "receivers": "replica[1..2]",
                "when": {"phase": "precommit"}, "until": "50ms"}
        self.complete(scenario("tendermint", 4, {"requests": 2}, options={"history": 0},
                               faults=[lost, {"behaviour": "crash", "agents": "replica[0]", "at": "50ms"}]))

    def test_a_large_state_travels_once(self):
        for protocol in SNAPSHOT:
            with self.subTest(protocol):
                result = self.complete(absence(protocol, options={"state": "200MB"}))
                self.assertTrue(200e6 < result["bytes"] < 210e6, result["bytes"])

    def test_a_large_snapshot_does_not_delay_heartbeats(self):
        content = absence("raft", options={"state": "200MB", "pre_vote": True})
        content["faults"].pop()
        result = self.complete(content)
        self.assertGreater(result["sent"]["install_snapshot"], 10)
        content["agents"][0]["raft"]["state"] = "0B"
        self.assertEqual(self.complete(content)["consensus"]["highest_view"], result["consensus"]["highest_view"])

    def test_a_long_transfer_does_not_stop_the_group_and_is_not_repeated(self):
        """The transfer takes over 8 s, in which more than `history` decisions pass. The last ones need replica[3]."""
        for protocol in ROTATING:
            for faults in ([], [{"link": "loss", "probability": "10%", "kinds": ["state_chunk", "state_chunk_fetch"]}]):
                with self.subTest(protocol=protocol, faults=faults):
                    content = absence(protocol, options={"state": "10MB"}, faults=faults,
                                      star={"latency": "5ms", "bandwidth": "10Mbps"})
                    content["agents"][1]["workload"] = {"requests": 70, "every": "1s"}
                    content["faults"][1]["at"] = "65s"
                    content["checks"] = [*CHECKS, {"progress": {"within": "5s"}}]
                    self.assertLess(self.complete(content)["bytes"], 15e6)

    def test_snapshots_cause_no_messages_until_they_are_needed(self):
        for protocol in SNAPSHOT:
            with self.subTest(protocol):
                runs = [self.complete(scenario(protocol, 4, {"requests": 30}, options={"history": history}, stop_at="5s"))
                        for history in (6, 1000)]
                self.assertEqual(runs[0]["fingerprint"], runs[1]["fingerprint"])

    def test_a_wiped_raft_follower_is_repaired_from_the_log(self):
        for rank in range(3):
            with self.subTest(rank):
                fault = {"behaviour": "crash_recover", "agents": f"replica[{rank}]", "at": "2s", "lasts": "100ms", "state": "lost"}
                result = self.complete(scenario("raft", 3, {"requests": 40}, faults=[fault], stop_at="6s"))
                self.assertEqual(1, result["consensus"]["rounds"][-1]["confidence"])
                self.assertEqual(["replica[0..2]"], result["consensus"]["rounds"][-1]["participants"])


class LargeRequests(ConsensusTest):
    WORKLOAD = {"requests": 1, "payload": "500kB"}

    def test_timeouts_do_not_carry_a_request_that_all_have(self):
        for protocol, leader in for_each(ROTATING_PROPOSER, hotstuff=0, tendermint=1, simplex=0).items():
            with self.subTest(protocol):
                result = self.complete(scenario(protocol, 7, self.WORKLOAD, client={"retry": "1min"},
                                                faults=[{"behaviour": "silent", "agents": f"replica[{leader}]"}]))
                self.assertLess(result["bytes"], (7 + 6 + 1) * 500e3)  # from the client, and in the proposal

    def test_a_request_that_one_replica_has_reaches_the_others(self):
        for protocol in ROTATING_PROPOSER:
            with self.subTest(protocol):
                lost = {"link": "loss", "probability": "100%", "senders": "client", "receivers": "replica[0..2]"}
                result = self.complete(scenario(protocol, 4, self.WORKLOAD, faults=[lost]))
                self.assertEqual(3, result["sent"]["request_fetch"])


if __name__ == "__main__":
    unittest.main()
