"""Options that follow real deployments: the first leader, a Raft leader that syncs first, and CometBFT's timers."""

import json
import unittest

from consensus_protocols import BYZANTINE, ONE_PROPOSER, PROTOCOLS, for_each
from consensus_support import ConsensusTest, scenario
from support import USAGE

FEW = {"requests": 6, "every": "200ms", "start": "100ms"}


class TracedTest(ConsensusTest):
    def emitted(self, content, name):
        self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", self.folder / "traced")
        lines = (self.folder / "traced/trace.jsonl").read_text().splitlines()
        return [json.loads(line) for line in lines if '"emitted"' in line and f'"record":{{"name":"{name}"' in line]


class FirstLeader(TracedTest):
    def test_the_chosen_replica_proposes_first(self):
        for protocol in ONE_PROPOSER:
            for rank in (0, 2, 3):
                with self.subTest(protocol=protocol, rank=rank):
                    content = scenario(protocol, 4, FEW, options={"first_leader": rank}, stop_at="2s")
                    self.assertEqual(rank, self.emitted(content, "proposed")[0]["agent"])

    def test_clients_reach_it_without_forwarding(self):
        for protocol in ("pbft", "raft"):
            with self.subTest(protocol):
                result = self.complete(scenario(protocol, 4, FEW, options={"first_leader": 2}, stop_at="2s"))
                self.assertEqual(6, result["sent"]["request"])

    def test_a_fault_finds_it_and_the_next_in_turn_takes_over(self):
        moments = for_each(set(ONE_PROPOSER) & set(BYZANTINE), pbft={"view": 0}, hotstuff={"view": 1},
                           tendermint={"view": 0, "slot": 1}, simplex={"view": 1})
        for protocol, moment in moments.items():
            with self.subTest(protocol):
                content = scenario(protocol, 4, FEW, options={"first_leader": 3}, stop_at="20s",
                                   faults=[{"behaviour": "crash", "agents": "replica[leader]", "when": moment}])
                self.complete(content)
                self.assertEqual([3, 0], list(dict.fromkeys(event["agent"] for event in self.emitted(content, "proposed")))[:2])

    def test_evidence_is_judged_by_the_chosen_order(self):
        content = scenario("pbft", 4, FEW, options={"first_leader": 2}, stop_at="20s", clients=2,
                           faults=[{"behaviour": "two_faced", "agents": "replica[2]"}])
        content["checks"].append("forensics")
        self.complete(content)
        self.assertLessEqual({event["record"]["accused"] for event in self.emitted(content, "accused")}, {2})

    def test_raft_elects_it_in_one_round_trip_in_every_mode(self):
        for options in ({}, {"pre_vote": True, "check_quorum": True, "tick": "100ms"}, {"reads": "lease"}):
            with self.subTest(options):
                first = self.emitted(scenario("raft", 5, FEW, options={"first_leader": 4, **options}, stop_at="2s"), "proposed")[0]
                self.assertEqual((4, 2), (first["agent"], first["t"] // 10**6))

    def test_a_rank_outside_the_group_is_an_error(self):
        for protocol in PROTOCOLS:
            content = scenario(protocol, 4, FEW, options={"first_leader": 4})
            error = self.expect(USAGE, self.conclave("validate", self.write("bad.yaml", json.dumps(content)))).stderr
            self.assertRegex(error, r"bad.yaml:1:\d+: error: there is no replica of rank 4")


class LeaderSync(TracedTest):
    def with_disk(self, mode, **more):
        content = scenario("raft", 3, {"requests": 20, "every": "200ms", "start": "1s"}, star={"latency": "5ms"}, stop_at="8s",
                           options={"leader_sync": mode, "first_leader": 0}, **more)
        content["agents"][0]["disk"] = {"sync": "7ms"}
        return content

    def test_a_commit_takes_two_syncs(self):
        latency = self.complete(self.with_disk("before_send"))["consensus"]["request_latency_ns"]["p50"]
        self.assertAlmostEqual(2 * 20 + 2 * 7, latency / 1e6, delta=0.1)  # the round trips of the client and of the leader

    def test_a_stalled_disk_costs_the_leadership(self):
        stall = [{"behaviour": "disk_stall", "agents": "replica[0]", "at": "2s", "lasts": "5s"}]
        for mode, leaders in (("parallel", 1), ("before_send", 2)):
            with self.subTest(mode):
                content = self.with_disk(mode, faults=stall)
                self.complete(content)
                self.assertEqual(leaders, len({event["agent"] for event in self.emitted(content, "proposed")}))


class CometTimers(TracedTest):
    def blocks(self, options, **more):
        """Each request follows the previous one, so it gets a block of its own."""
        return scenario("tendermint", 4, {"requests": 6, "every": "1us"}, options=options,
                        client={"outstanding": 1, "retry": "1min"}, **more)

    def test_a_dead_proposer_costs_the_timeouts_of_the_proposal_and_the_precommits(self):
        content = self.blocks({"timeout_propose": "3s", "timeout_prevote": "7s", "timeout_precommit": "1200ms"},
                              faults=[{"behaviour": "crash", "agents": "replica[3]", "at": "0s"}])
        self.assertAlmostEqual(4.2, self.complete(content)["consensus"]["request_latency_ns"]["max"] / 1e9, delta=0.02)

    def test_split_prevotes_cost_their_own_timeout(self):
        # Only half of the replicas get the first proposal in time.
        late = {"link": "slow", "by": "20s", "kinds": ["tendermint_proposal"], "receivers": "replica[2..3]", "until": "1s"}
        content = self.blocks({"timeout_propose": "2s", "timeout_prevote": "700ms", "gossip": "30s"}, faults=[late])
        first = next(event for event in self.emitted(content, "phase_timed_out") if event["record"]["phase"] == "prevote")
        self.assertAlmostEqual(2.7, first["t"] / 1e9, delta=0.01)

    def test_blocks_are_one_pause_apart_and_nobody_gossips_meanwhile(self):
        content = self.blocks({"timeout_commit": "1500ms"})
        times = [event["t"] / 1e9 for event in self.emitted(content, "proposed")]
        self.assertEqual([1.5] * 5, [round(later - earlier, 2) for earlier, later in zip(times, times[1:])])
        self.assertNotIn("tendermint_status", self.complete(content)["sent"])

    def test_a_restart_during_the_pause_does_not_stall(self):
        for state in ("kept", "disk"):
            with self.subTest(state):
                restart = {"behaviour": "crash_recover", "agents": "replica", "at": "500ms", "until": "600ms", "state": state}
                content = self.blocks({"timeout_commit": "1s"}, faults=[restart])
                content["agents"][0]["disk"] = {"sync": "1ms"}
                del content["agents"][1]["consensus_client"]["retry"]
                self.complete(content)

    def test_default_clients_wait_for_the_pause(self):
        content = scenario("tendermint", 4, {"requests": 6, "every": "1us"}, options={"timeout_commit": "5s"})
        content["checks"].append("deadlock")
        self.assertEqual(6 * 4, self.complete(content)["sent"]["request"])


if __name__ == "__main__":
    unittest.main()
