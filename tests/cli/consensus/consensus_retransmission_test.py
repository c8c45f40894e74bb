"""Retransmission in the consensus protocols completes the work with bounded traffic; `retransmit: eager` still storms."""

import unittest

from consensus_protocols import BYZANTINE, ONE_PROPOSER, PROTOCOLS
from consensus_support import ConsensusTest, scenario

MB = 10**6
EAGER = {"retransmit": "eager"}


class Raft(ConsensusTest):
    @staticmethod
    def dead_follower(options):
        """The follower of rank 0 crashes while the leader's link is 16% busy."""
        return scenario("raft", 3, {"requests": 3000, "every": "20ms", "payload": "200kB", "start": "1s"},
                        options={"first_leader": 1, **options}, stop_at="70s",
                        faults=[{"behaviour": "crash", "agents": "replica[0]", "at": "2s"}])

    def test_a_dead_follower_costs_no_more_than_a_live_one(self):
        self.assertLess(self.complete(self.dead_follower({}))["bytes"], 3 * 3000 * 0.201 * MB)

    def test_a_silent_follower_gets_empty_probes_even_if_the_link_could_carry_its_entries(self):
        content = scenario("raft", 3, {"requests": 60, "every": "10ms", "payload": "100B", "start": "1s"}, seed=1,
                           faults=[{"behaviour": "crash", "agents": "replica[2]", "at": "0s"}], stop_early=False)
        self.assertLess(self.complete(content)["bytes"], 1 * MB)  # 60 entries with each of 1,200 heartbeats are 14 MB

    def test_eager_retransmission_to_a_dead_follower_floods_the_link(self):
        """The leader repeats a follower's entries once `entries_in_flight` of them are unanswered.

        The link serves the followers in turn, so the live one still gets its entries."""
        limits = {"batch_bytes": "1GB", "entries_in_flight": 256}
        paced, eager = (self.complete(self.dead_follower(options)) for options in (limits, limits | EAGER))
        self.assertEqual([], paced["notes"])
        self.assertGreater(eager["bytes"], 100 * paced["bytes"])
        self.assertRegex(" ".join(eager["notes"]), r"the uplink of replica\[1\] held \d\d\.\d+ s of data")

    def test_a_follower_catches_up_without_deposing_the_leader(self):
        content = scenario("raft", 3, {"requests": 600, "every": "50ms", "payload": "1MB", "start": "1s"}, stop_at="40s",
                           options={"first_leader": 1, "pre_vote": True, "state": "1GB"},
                           outages=[{"host": "host-0", "at": "2s", "until": "20s"}])
        result = self.complete(content)
        self.assertEqual(1, result["consensus"]["highest_view"])
        self.assertEqual({1}, {each["confidence"] for each in result["consensus"]["rounds"]})


class HotStuff(ConsensusTest):
    SLOW = {"latency": "150ms", "bandwidth": "2Mbps"}

    def test_requests_complete_under_message_loss_after_a_leader_crash(self):
        faults = [{"behaviour": "crash", "agents": "replica[leader]", "at": "31s"}, {"link": "loss", "probability": "10%"}]
        for n, options in ((4, {}), (7, {}), (4, {"proposals": "digests"})):
            for seed in (1, 2, 3):
                with self.subTest(n=n, options=options, seed=seed):
                    self.complete(scenario("hotstuff", n, {"requests": 100, "every": "3s", "payload": "100B"}, options=options,
                                           star=self.SLOW, faults=faults, seed=seed, stop_at="1000s"))

    def test_a_lost_proposal_or_vote_costs_no_view_change(self):
        """Three of four replicas run, so every message is needed. The outage moves across the views of one request."""
        for start in range(1400, 3000, 300):
            with self.subTest(start=start):
                faults = [{"behaviour": "crash", "agents": "replica[3]", "at": "0s"},
                          {"link": "loss", "probability": "100%", "from": f"{start - 150}ms", "until": f"{start + 100}ms"}]
                result = self.complete(scenario("hotstuff", 4, {"requests": 1, "start": "1s"}, star=self.SLOW, faults=faults))
                self.assertIn("hotstuff_status", result["sent"])
                self.assertLessEqual(result["consensus"]["highest_view"], 5)  # a view change would commit in view 8


class Tendermint(ConsensusTest):
    def test_a_burst_of_large_requests_causes_no_gossip_storm(self):
        result = self.complete(scenario("tendermint", 4, {"requests": 1, "payload": "1MB"}, clients=100, stop_at="12s"))
        self.assertLess(result["bytes"], 1.2 * 100 * (4 + 3) * MB)  # each request to 4 replicas, then in 3 proposals

    def test_gossip_backs_off_while_a_large_request_cannot_be_decided(self):
        def gossip_during_partition(options):
            cut = {"link": "partition", "between": ["replica[0..1]", "replica[2..3]"], "until": "40s"}
            return self.complete(scenario("tendermint", 4, {"requests": 1, "payload": "1MB"}, options=options, faults=[cut],
                                          star={"bandwidth": "100Mbps"}, stop_at="80s"))["sent"]["tendermint_status"]
        self.assertLess(3 * gossip_during_partition({}), gossip_during_partition(EAGER))

    def test_a_replica_that_lost_the_request_and_the_proposal_fetches_the_decision(self):
        lost = {"link": "loss", "kinds": ["request", "tendermint_proposal"], "receivers": "replica[3]"}
        result = self.complete(scenario("tendermint", 4, {"requests": 1}, faults=[lost]))
        self.assertEqual(1, result["consensus"]["rounds"][0]["confidence"])

    def test_retries_that_a_reliable_layer_held_back_are_answered_once(self):
        # When it is cut off, replica 0 has the first request but not its decision, so it keeps asking.
        cut = {"link": "partition", "between": ["replica[0]", ["replica[1..3]", "client"]], "from": "20ms", "until": "60s"}
        content = scenario("tendermint", 4, {"requests": 10, "every": "100ms", "payload": "500kB"}, faults=[cut], stop_at="120s")
        for group in content["agents"]:
            group["stack"].insert(0, "exactly_once")
        result = self.complete(content)
        self.assertEqual(1, result["consensus"]["rounds"][-1]["confidence"])
        self.assertLess(result["bytes"], 400 * MB)

    def test_recovery_from_a_partition_takes_a_few_gossip_periods_at_any_size(self):
        for n in (16, 100, 300):
            with self.subTest(n=n):
                cut = {"link": "partition", "between": [f"replica[0..{n // 2}]", f"replica[{n // 2 + 1}..{n - 1}]"],
                       "from": "50ms", "until": "2s"}
                self.complete(scenario("tendermint", n, {"requests": 2, "every": "100ms"}, faults=[cut], stop_at="5s"))


class EveryProtocol(ConsensusTest):
    def test_a_replica_catches_up_on_large_requests(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                content = scenario(protocol, 4, {"requests": 60, "every": "1s", "payload": "1MB"}, stop_at="150s",
                                   star={"bandwidth": "100Mbps"}, outages=[{"host": "host-3", "at": "2s", "until": "30s"}],
                                   options={"view_timeout": "100s"} if protocol == "pbft" else {"state": "1GB"})
                result = self.complete(content)
                self.assertLess(result["bytes"], 2 * 60 * 7 * MB)
                self.assertEqual(1, result["consensus"]["rounds"][20]["confidence"])

    def test_many_clients_with_large_requests_survive_a_leader_crash(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                content = scenario(protocol, 16, {"requests": 2, "every": "20s", "payload": "500kB"}, clients=40, stop_at="120s",
                                   faults=[{"behaviour": "crash", "agents": "replica[0]", "at": "10s"}])
                self.assertLess(self.complete(content)["bytes"], 4 * 80 * 16 * 0.5 * MB)

    def test_batch_bytes_limits_a_batch_but_not_a_single_request(self):
        for protocol in sorted(set(BYZANTINE) & set(ONE_PROPOSER)):  # elsewhere a slot holds several blocks
            for limit, largest in (("35kB", 3), ("1B", 1)):
                with self.subTest(protocol, limit=limit):
                    content = scenario(protocol, 4, {"requests": 1, "payload": "10kB"}, clients=40, options={"batch_bytes": limit})
                    rounds = self.complete(content)["consensus"]["rounds"]
                    self.assertEqual(largest, max(each["requests"] for each in rounds if each["consensus_reached"]))


class Client(ConsensusTest):
    def requests_sent(self, payload, client):
        """The replicas cannot be reached for 100 s."""
        content = scenario("pbft", 4, {"requests": 1, "payload": payload}, client={"retry": "1s", **client}, stop_at="200s",
                           star={"bandwidth": "10Mbps"}, faults=[{"link": "loss", "probability": "100%", "until": "100s"}])
        return self.complete(content)["sent"]["request"]

    def test_retries_of_a_large_request_back_off_to_a_tenth_of_the_link(self):
        self.assertLess(self.requests_sent("100kB", {}), 4 * 100 / 3.2 + 20)  # 4 copies take 0.32 s
        self.assertGreater(self.requests_sent("100kB", EAGER), 4 * 99)

    def test_retries_of_a_request_above_one_packet_slow_down_even_if_the_link_could_carry_them(self):
        self.assertLess(self.requests_sent("2kB", {}), 4 * 30)

    def test_retries_of_a_small_request_keep_their_rate(self):
        self.assertGreater(self.requests_sent("100B", {}), 4 * 99)


if __name__ == "__main__":
    unittest.main()
