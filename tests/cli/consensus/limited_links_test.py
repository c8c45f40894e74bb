"""Derived options allow for a permanent fault that limits the links of every quorum, and for no other one."""

import re
import unittest

from consensus_protocols import PROTOCOLS
from consensus_support import ConsensusTest

NARROW = {"link": "bandwidth", "agents": "replica", "limit": "4Mbps"}
# A leader sends three copies of each request of 4 kB.
CAPACITY_PER_S = 4e6 / (3 * 8 * 4000)


def scenario(protocol, *faults, sessions=60, clients=1, latency="2ms", options=None, **workload):
    client = {} if "rate" in workload else {"closed_loop": True, "outstanding": sessions}
    return {"platform": {"star": {"latency": latency}},
            "agents": [{"group": "replica", "count": 4, "stack": [protocol], protocol: options or {}},
                       {"group": "client", "count": clients, "stack": ["consensus_client"], "consensus_client": client,
                        "workload": {"duration": "15s", "payload": "4kB", **workload}}],
            "faults": list(faults)}


class Throughput(ConsensusTest):
    def test_a_closed_loop_gets_most_of_the_capacity(self):
        for protocol in PROTOCOLS:
            for sessions, clients, share in (60, 1, 2 / 3), (2, 40, 1 / 2):
                with self.subTest(protocol, clients=clients):
                    result = self.simulate(scenario(protocol, NARROW, sessions=sessions, clients=clients))
                    self.assertGreater(result["performance"]["completed_per_s"], share * CAPACITY_PER_S)

    def test_the_backlog_of_a_partition_drains(self):
        split = {"link": "partition", "agents": ["replica[0]", "replica[1]"], "from": "5s", "until": "20s"}
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                result = self.simulate(scenario(protocol, NARROW, split, rate="15/s", duration="60s"))
                self.assertLess(result["performance"]["latency_ns"]["max"], 26e9)

    def test_a_second_failover_does_not_multiply_the_backlog_of_raft(self):
        # A request waits at most for the partition of 15 s, a failover, and a backlog of 5.4 s.
        split = {"link": "partition", "agents": ["replica[0]", "replica[1]"], "from": "5s", "until": "20s"}
        restart = {"behaviour": "crash_recover", "agents": "replica[leader]", "at": "21s", "until": "21500ms"}
        for seed in 3, 4:
            with self.subTest(seed):
                result = self.simulate(scenario("raft", NARROW, split, restart, rate="15/s", duration="30s") | {"seed": seed})
                self.assertLess(result["performance"]["latency_ns"]["max"], 22e9)

    def test_an_open_loop_below_the_capacity_does_not_congest_raft_with_retries(self):
        # The leader receives one copy and sends three, each in 20 ms, and a request makes four trips of 4 ms.
        for clients in 2, 20:
            with self.subTest(clients=clients):
                result = self.simulate(scenario("raft", NARROW, clients=clients, rate="10/s", payload="10kB", start="1s"))
                self.assertLess(result["performance"]["latency_ns"]["mean"], 1.25 * 96e6)

    def test_many_clients_outwait_the_queue_of_random_arrivals(self):
        # A request takes 56 ms without a queue. At 75% load, an M/D/1 queue with a service time of 30 ms adds 45 ms.
        content = scenario("raft", NARROW, clients=100, rate="25/s", payload="5kB", arrivals="poisson", duration="60s")
        self.assertLess(self.simulate(content)["performance"]["latency_ns"]["mean"], 2 * 101e6)

    def test_many_clients_recover_from_an_outage(self):
        cut = {"link": "partition", "agents": "client", "from": "15s", "until": "20s"}
        for rate, *loss in ("20/s",), ("3/s", {"link": "loss", "probability": "5%"}):
            for seed in 1, 2, 3:
                with self.subTest(rate, seed=seed):
                    content = scenario("raft", NARROW, cut, *loss, clients=100, rate=rate, payload="5kB", duration="60s")
                    latency = self.simulate(content | {"seed": seed})["performance"]["latency_ns"]
                    # At 60% load, the backlog of 5 s drains in 7.5 s. At a light load, it drains at once.
                    self.assertLess(latency["max"], 2 * (5e9 if loss else 12.5e9))

    def test_raft_continues_under_a_limit_that_begins_late(self):
        result = self.simulate(scenario("raft", NARROW | {"from": "12s"}, latency="20ms", duration="30s"))
        self.assertEqual(result["consensus"]["requests_issued"], result["consensus"]["requests_completed"])

    def test_raft_drains_a_backlog_over_lossy_tcp(self):
        loss = {"link": "loss", "probability": "1%"}
        content = scenario("raft", loss, latency="50ms", rate="20/s", duration="10s", payload="10kB")
        for seed in range(1, 7):
            with self.subTest(seed):
                result = self.simulate(content | {"network": {"transport": "tcp"}, "seed": seed})
                self.assertEqual(200, result["consensus"]["requests_completed"])


class Derivation(ConsensusTest):
    def derived(self, content):
        """The groups of the run's scenario.yaml, with their derived options."""
        self.simulate(content)
        return re.search(r"^agents:\n(?:[ -].*\n)+", (self.out / "scenario.yaml").read_text(), re.MULTILINE)[0]

    def counts(self, protocol, *faults):
        limited, free = (scenario(protocol, *each, latency="20ms", rate="20/s", duration="1s") for each in (faults, ()))
        return self.derived(limited) != self.derived(free)

    def test_a_permanent_limit_gives_the_options_of_a_slower_platform(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                content = scenario(protocol, requests=5, every="20s", payload="200kB", duration="100s")
                self.assertEqual(self.derived(content | {"platform": {"star": {"latency": "2ms", "bandwidth": "1Mbps"}}}),
                                 self.derived(content | {"faults": [{"link": "bandwidth", "limit": "1Mbps"}]}))

    def test_a_limit_counts_if_no_quorum_avoids_it(self):
        one = NARROW | {"agents": "replica[3]"}
        self.assertFalse(self.counts("pbft", one))
        self.assertTrue(self.counts("pbft", one, NARROW | {"agents": "replica[2]"}))
        self.assertFalse(self.counts("pbft", one, {"behaviour": "crash", "agents": "replica[2]", "at": "0s"}))

    def test_a_limit_that_begins_or_ends_does_not_count(self):
        for period in {}, {"from": "1ms"}, {"until": "20s"}:
            with self.subTest(period):
                self.assertEqual(not period, self.counts("raft", NARROW | period))


class StatedRetry(ConsensusTest):
    def raft(self, *faults, payload="10kB", **client):
        content = scenario("raft", *faults, rate="10/s", payload=payload, start="1s")
        content["agents"][1]["consensus_client"] = client
        return self.simulate(content)

    def test_a_stated_value_stays(self):
        cut = {"link": "partition", "agents": "client", "from": "2s", "until": "2050ms"}
        short, long = (self.raft(NARROW | {"from": "15s"}, cut, retry=each, extend_retry=True) for each in ("150ms", "200ms"))
        self.assertEqual(50e6, long["performance"]["latency_ns"]["max"] - short["performance"]["latency_ns"]["max"])


if __name__ == "__main__":
    unittest.main()
