"""A higher load measures a consensus protocol and not its defaults, and the figures of an overload are true."""

import json
import unittest

from consensus_protocols import PROTOCOLS
from sizes import in_both_sizes, sample
from support import CliTest

CRASH = {"behaviour": "crash", "agents": "replica[leader]", "at": "3s"}


def cluster(protocol, rate, seconds, *, count=4, clients=4, replica=None, client=None, payload="100B", **sections):
    workload = {"rate": f"{rate}/s", "arrivals": "poisson", "start": "1s", "duration": f"{seconds}s", "payload": payload}
    return {"agents": [{"group": "replica", "count": count, "stack": [protocol], **(replica or {})},
                       {"group": "client", "count": clients, "stack": ["consensus_client"], "consensus_client": client or {},
                        "workload": workload}], **sections}


def latency(report, statistic="p50"):
    return report["performance"]["latency_ns"][statistic] / 1e9


def notes(report, kind):
    return [each for each in report["advisories"] if each["kind"] == kind]


class CapacityTest(CliTest):
    def simulate(self, scenario):
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--no-trace", "--threads", "1", "--out", "out")


class Limits(CapacityTest):
    @in_both_sizes
    def test_idle_links_carry_more_than_the_plain_batches(self):
        distant = {"platform": {"star": {"latency": "250ms"}}, "clients": 1}
        for protocol in sample(PROTOCOLS, 3):
            with self.subTest(protocol):
                # Only one validator of Mysticeti gets the requests, and Raft needs no random election.
                given = {"client": {"ask": "leader"}} if protocol == "mysticeti" else {"replica": {protocol: {"first_leader": 0}}}
                light, heavy = (self.simulate(cluster(protocol, rate, 3, **distant, **given)) for rate in (50, 2000))
                self.assertLess(latency(heavy, "p90"), 1.25 * latency(light, "p90"))

    def test_a_stated_batch_stays_and_the_note_does_not_guess(self):
        report = self.simulate(cluster("tendermint", 500, 1, replica={"tendermint": {"batch": 1}}))
        self.assertAlmostEqual(1 / 0.003, report["performance"]["completed_per_s"], delta=10)
        self.assertEqual("unknown", report["work_timing"]["requests"]["bottleneck"])
        self.assertIn("conclave sweep sensitivity", notes(report, "saturated")[0]["text"])

    def test_raft_batches_if_it_cannot_handle_a_reply_for_each_entry(self):
        report = self.simulate(cluster("raft", 3000, 0.5, count=7, replica={"handling": "100us"}))
        self.assertLess(latency(report), 0.01)
        self.assertEqual(report["fingerprint"], self.run_json("out/scenario.yaml", "--out", "again")["fingerprint"])

    def test_a_failover_follows_the_election_timeout(self):
        for timeout in (150, 600):
            options = {"raft": {"election_timeout": f"{timeout}ms"}}
            worst = 1000 * latency(self.simulate(cluster("raft", 100, 4, count=5, replica=options, faults=[CRASH])), "max")
            self.assertTrue(timeout - 50 < worst < 1.5 * timeout + 150, worst)
        stated = self.simulate(cluster("raft", 100, 4, count=5, client={"retry": "1s"}, faults=[CRASH]))
        self.assertGreater(latency(stated, "max"), 1)


class Retries(CapacityTest):
    def test_many_clients_recover_from_a_crash_unless_they_are_eager(self):
        def completed(**keys):
            scenario = cluster("pbft", 75, 20, clients=250, replica={"handling": "4ms"}, faults=[CRASH], stop_at="40s",
                               promised_checks=False, **keys)
            return self.simulate(scenario)["performance"]["completed_share"]

        self.assertEqual(1, completed())
        self.assertLess(completed(client={"retransmit": "eager"}), 0.8)

    def test_no_retry_timer_is_blamed_for_a_slow_leader(self):
        slow = {"behaviour": "delay", "agents": "replica[0]", "by": "900ms"}
        for protocol in set(PROTOCOLS) - {"raft"}:
            with self.subTest(protocol):
                report = self.simulate(cluster(protocol, 50, 12, clients=1, faults=[slow]))
                self.assertEqual([], notes(report, "costly_timer") + notes(report, "long_timer"))


class Overload(CapacityTest):
    def test_votes_that_queue_behind_requests_are_saturation(self):
        for end in ({}, {"stop_at": "6s", "promised_checks": False}):
            with self.subTest(end):
                report = self.simulate(cluster("hotstuff", 500, 5, clients=10, crypto={"verify": "4ms"}, **end))
                self.assertRegex(report["work_timing"]["requests"]["bottleneck"], r"replica\[[0-3]\]'s message handling")
                if not end:
                    self.assertIn("throughput depends on the end", notes(report, "saturated")[0]["text"])

    def test_an_overloaded_leader_is_not_deposed(self):
        for protocol in ("pbft", "raft"):
            with self.subTest(protocol):
                report = self.simulate(cluster(protocol, 100, 60, clients=1, replica={"handling": "20ms"}))
                self.assertEqual((True, 1), (report["performance"]["saturated"], report["performance"]["completed_share"]))

    def test_a_busy_processor_alone_is_no_saturation(self):
        report = self.simulate(cluster("pbft", 300, 5, replica={"handling": "1ms", "pbft": {"pipeline": 8}}))
        self.assertGreater(max(host["handling"] for host in report["metrics"]["hosts"]), 0.95)
        self.assertIs(False, report["performance"]["saturated"])

    def test_rotating_leaders_are_limited_by_their_uplinks(self):
        report = self.simulate(cluster("simplex", 100, 10, payload="8kB", platform={"star": {"bandwidth": "10Mbps"}}))
        note, = notes(report, "saturated")
        self.assertIn("uplink of each leader", note["values"]["bottleneck"])
        self.assertNotIn("throughput depends", note["text"])

    def test_a_dead_receiver_does_not_dilute_utilisations(self):
        peers = {"group": "peer", "count": 4, "stack": ["exactly_once", "traffic"],
                 "workload": {"rate": "200/s", "duration": "10s", "payload": "10kB"}}
        report = self.simulate({"platform": {"star": {"bandwidth": "10Mbps"}}, "agents": [peers],
                                "faults": [{"behaviour": "crash", "agents": "peer[1]", "at": "9500ms"}]})
        self.assertAlmostEqual(50 * 10_000 * 8 / 10e6, max(host["sending"] for host in report["metrics"]["hosts"]), delta=0.03)


if __name__ == "__main__":
    unittest.main()
