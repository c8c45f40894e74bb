"""Clients end a retry storm that a fault has caused, and keep their retries if there is none."""

import unittest

from consensus_support import ConsensusTest

NARROW_LEADER = {"link": "bandwidth", "agents": "replica[0]", "limit": "10Mbps"}


def closed_loop(protocol, *faults, sessions=30, clients=1, payload="1kB", duration="10s", **client):
    replicas = {"count": 3, "raft": {"first_leader": 0}} if protocol == "raft" else {"count": 4}
    return {"platform": {"star": {"latency": "2ms"}},
            "agents": [{"group": "replica", "stack": [protocol], **replicas},
                       {"group": "client", "count": clients, "stack": ["consensus_client"],
                        "consensus_client": {"closed_loop": True, "outstanding": sessions, **client},
                        "workload": {"duration": duration, "payload": payload}}],
            "faults": list(faults)}


def throughput(result):
    return result["performance"]["completed_per_s"]


def has_note(result):
    return any("were retries of requests" in note for note in result["notes"])


class Storms(ConsensusTest):
    def test_raft_keeps_the_throughput_that_a_narrow_link_allows(self):
        for sessions, clients in (30, 1), (60, 1), (1, 30):
            with self.subTest(sessions=sessions, clients=clients):
                result = self.simulate(closed_loop("raft", NARROW_LEADER, sessions=sessions, clients=clients))
                self.assertGreater(throughput(result), 400)
                self.assertFalse(has_note(result))

    def test_raft_keeps_the_throughput_that_slow_replicas_allow(self):
        result = self.simulate(closed_loop("raft", {"behaviour": "slow", "agents": "replica", "by": "1ms"}, duration="5s"))
        self.assertGreater(throughput(result), 250)

    def test_a_storm_does_not_prevent_the_first_election(self):
        content = {"agents": [{"group": "replica", "count": 3, "stack": ["raft"]},
                              {"group": "client", "stack": ["consensus_client"], "workload": {"duration": "15s"},
                               "consensus_client": {"closed_loop": True, "outstanding": 10}}],
                   "faults": [{"behaviour": "slow", "agents": "replica", "by": "10ms"}]}
        self.assertGreater(throughput(self.simulate(content)), 20)

    def test_large_requests_are_not_retried_in_every_round(self):
        for protocol in "pbft", "tendermint":
            with self.subTest(protocol):
                content = closed_loop(protocol, NARROW_LEADER | {"agents": "replica"}, sessions=100, payload="4kB", duration="20s")
                self.assertGreater(throughput(self.simulate(content)), 60)

    def test_a_note_names_the_retries_of_clients_that_do_not_back_off(self):
        result = self.simulate(closed_loop("raft", NARROW_LEADER, duration="2s", retransmit="eager") | {"stop_at": "2s"})
        self.assertTrue(has_note(result))

    def test_the_note_also_names_a_storm_in_a_part_of_the_run(self):
        late = NARROW_LEADER | {"from": "1s"}
        result = self.simulate(closed_loop("raft", late, duration="5s", retransmit="eager") | {"stop_at": "5s"})
        self.assertRegex(" ".join(result["notes"]), r"were retries of requests.* 8\d% utilised and saturated at times")


class NoStorm(ConsensusTest):
    def assert_retries_unchanged(self, *faults, **more):
        """Small retries of a client that paces them are as frequent as those of one that does not."""
        paced, eager = (self.simulate(closed_loop("raft", *faults, payload="10B", duration="2s", retry="50ms", retransmit=mode,
                                                  **more))
                        for mode in ("paced", "eager"))
        self.assertGreater(paced["sent"]["request"], paced["consensus"]["requests_issued"], "no request was retried")
        self.assertEqual(eager["sent"]["request"], paced["sent"]["request"])
        self.assertFalse(has_note(paced))

    def test_a_failover_delays_no_retry(self):
        self.assert_retries_unchanged({"behaviour": "crash", "agents": "replica[0]", "at": "200ms"})

    def test_a_failover_before_the_first_result_delays_no_retry(self):
        self.assert_retries_unchanged({"behaviour": "crash", "agents": "replica[0]", "at": "1ms"})

    def test_loss_delays_no_retry(self):
        self.assert_retries_unchanged({"link": "loss", "probability": "50%", "agents": "client"})

    def test_a_constant_delay_delays_no_retry(self):
        self.assert_retries_unchanged({"link": "slow", "by": "60ms", "agents": "client"})

    def test_a_failover_after_a_storm_is_as_quick_as_without_one(self):
        crash = {"behaviour": "crash", "agents": "replica[0]", "at": "4s"}
        from_3s = {"over_time": {"every": "1s", "after": "3s"}}
        after_storm, plain = (self.simulate(closed_loop("raft", *faults, crash, duration="5s") | from_3s)
                              for faults in ([NARROW_LEADER | {"until": "2s"}], []))
        self.assertLess(after_storm["performance"]["latency_ns"]["max"], plain["performance"]["latency_ns"]["max"] + 60e6)

    def test_a_pause_that_looks_like_a_storm_does_not_delay_later_retries(self):
        # The pause holds back the answers to retries, so they arrive as late as in a storm.
        faults = ({"link": "slow", "by": "25ms", "agents": "client", "until": "1s"},
                  {"behaviour": "pause", "agents": "replica", "from": "500ms", "until": "2s"},
                  {"link": "loss", "probability": "100%", "agents": "client", "from": "2700ms", "until": "2750ms"})
        afterwards = {"over_time": {"every": "1s", "after": "2600ms"}}
        result = self.simulate(closed_loop("raft", *faults, sessions=2, duration="6s") | afterwards)
        self.assertLess(result["performance"]["latency_ns"]["max"], 300e6)


if __name__ == "__main__":
    unittest.main()
