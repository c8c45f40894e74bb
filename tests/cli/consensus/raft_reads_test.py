"""Raft's reads and etcd's timers on the real engine: known latencies, published bugs and their repairs, invalid options."""

import json
import re
import statistics
import sys
import unittest

from consensus_protocols import BYZANTINE
from consensus_support import ConsensusTest, scenario
from sizes import only_in_full
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, USAGE

sys.path.insert(0, str(PROJECT / "analysis"))
import raft_failover  # noqa: E402

SHIPPED = PROJECT / "scenarios/raft"
ROUND_TRIP_MS = 20  # between any two hosts of the star


def mixed(options, protocol="raft", n=5, client=None, **sections):
    return scenario(protocol, n, {"requests": 30, "every": "200ms", "start": "3s"}, options=options, star={"latency": "5ms"},
                    client={"read_only": "50%", **(client or {})}, **{"stop_at": "10s", **sections})


def median_ms(result, key):
    return result["consensus"][key]["p50"] / 1e6


class Reads(ConsensusTest):
    def test_round_trips_among_the_replicas(self):
        for reads, round_trips in (("log", 1), ("read_index", 1), ("lease", 0)):
            with self.subTest(reads):
                result = self.complete(mixed({"reads": reads}))
                self.assertAlmostEqual((1 + round_trips) * ROUND_TRIP_MS, median_ms(result, "read_latency_ns"), delta=0.1)
                self.assertAlmostEqual(2 * ROUND_TRIP_MS, median_ms(result, "write_latency_ns"), delta=0.1)
                completed = result["consensus"]["reads_completed"]
                self.assertTrue(5 < completed < 25)
                self.assertEqual(1 + 30 - (0 if reads == "log" else completed), result["consensus"]["rounds_total"])

    def test_reads_do_not_wait_for_the_disk(self):
        content = mixed({"reads": "read_index"}, client={"outstanding": 8})
        content["agents"][0]["disk"] = {"sync": "300ms"}
        content["agents"][1]["workload"]["start"] = "8s"
        result = self.complete({**content, "stop_at": "16s"})
        self.assertAlmostEqual(2 * ROUND_TRIP_MS, median_ms(result, "read_latency_ns"), delta=0.1)
        self.assertGreater(median_ms(result, "write_latency_ns"), 300)

    def test_a_lease_shorter_than_a_round_trip_falls_back_to_read_index(self):
        result = self.complete(mixed({"reads": "lease", "lease": "10ms", "election_timeout": "200ms"}))
        self.assertAlmostEqual(2 * ROUND_TRIP_MS, median_ms(result, "read_latency_ns"), delta=0.1)

    def test_concurrent_reads_share_leader_checks(self):
        content = mixed({"reads": "read_index"}, client={"read_only": "100%", "outstanding": 200}, stop_at="4s",
                        checks=["belief"])
        content["agents"][1]["workload"].update(requests=400, every="1us")
        self.assertLess(self.complete(content)["sent"]["leader_check"], 4 * 400 / 5)

    def test_one_replica(self):
        for reads in ("read_index", "lease"):
            self.assertGreater(self.complete(mixed({"reads": reads}, n=1))["consensus"]["reads_completed"], 0)

    def test_other_protocols_order_reads(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                result = self.complete(mixed({}, protocol, 4, {"reads": "ordered"}))
                self.assertGreater(result["consensus"]["reads_completed"], 0)
                self.assertNotIn("query", result["sent"])


class StaleReads(ConsensusTest):
    def shipped(self, name, *settings, code):
        return self.run_json(SHIPPED / name, "--no-trace", "--out", self.folder / "out", *(f"--set={each}" for each in settings),
                             code=code)

    def assert_stale(self, result, option):
        self.assertEqual(["belief"], [check["name"] for check in result["checks"] if check["verdict"] == "fail"])
        self.assertIn("a stale read", json.dumps(result["checks"]))
        self.assertIn(f"`agents.replica.raft.{option}`", " ".join(result["warnings"]))

    def test_a_slow_clock(self):
        self.assert_stale(self.shipped("lease_slow_clock.yaml", code=CHECK_FAILED), "max_drift")
        for repair in ("agents.replica.raft.max_drift=50%", "agents.replica.raft.reads=read_index", "faults[1].rate=0.9"):
            with self.subTest(repair):
                self.assertEqual([], self.shipped("lease_slow_clock.yaml", repair, code=OK)["warnings"])

    def drift_warnings(self, *faults, max_drift="10%"):
        entries = ", ".join(f"{{ behaviour: clock_drift, {fault} }}" for fault in faults)
        result = self.shipped("lease_slow_clock.yaml", f"faults=[{entries}]", f"agents.replica.raft.max_drift={max_drift}",
                              code=OK)
        return " ".join(warning for warning in result["warnings"] if "max_drift" in warning)

    def test_the_warning_compares_two_clocks_at_one_time(self):
        first, second = 'agents: "replica[0]", ', 'agents: "replica[1]", '
        self.assertEqual("", self.drift_warnings("agents: replica, rate: 0.5"))
        self.assertEqual("", self.drift_warnings(first + "rate: 0.92, until: 1s", second + "rate: 1.08, from: 1s"))
        self.assertIn("be 20% slower", self.drift_warnings("agents: replica, rate: 0.5", first + "rate: 0.8"))
        self.assertIn("be 15.36% slower", self.drift_warnings(first + "rate: 0.92", first + "rate: 0.92, from: 1s"))
        self.assertIn("be 50% slower", self.drift_warnings('agents: "replica[leader]", rate: 0.5, from: 3s'))

    def test_max_drift_in_parts_per_million(self):
        self.assertEqual("", self.drift_warnings('agents: "replica[0]", rate: 0.9995', max_drift="500ppm"))
        self.assertIn("is 500ppm", self.drift_warnings('agents: "replica[0]", rate: 0.9994', max_drift="500ppm"))

    def test_a_lease_longer_than_the_election_timeout(self):
        result = self.shipped("lease_slow_clock.yaml", "faults[1].rate=1.01", "agents.replica.raft.lease=2s", code=CHECK_FAILED)
        self.assert_stale(result, "lease")

    def test_a_vote_during_a_lease(self):
        self.assert_stale(self.shipped("lease_without_sticky_leader.yaml", code=CHECK_FAILED), "sticky_leader")
        repaired = self.shipped("lease_without_sticky_leader.yaml", "agents.replica.raft.sticky_leader=true", code=OK)
        self.assertEqual([], repaired["warnings"])

    def test_the_explanation_shows_the_write_and_the_read(self):
        self.conclave("report", SHIPPED / "lease_slow_clock.yaml", "-o", self.folder / "why.svg")
        story = re.sub("<[^>]*>", " ", (self.folder / "why.svg").read_text())
        read, write = re.search(r"that request (\d+) gave .* after request (\d+) of writer", story).groups()
        self.assertRegex(story, rf"(?s)writer\[0\].*completes request {write}\b.*reader\[0\].*issues request {read}\b.*"
                                rf"replica\[0\].*answers read {read} of reader\[0\].*lease")


class Ticks(ConsensusTest):
    @only_in_full
    def test_failover_is_that_of_etcd(self):
        runs = raft_failover.failovers(PROGRAM, 200)
        self.assertAlmostEqual(1130, statistics.median(run.milliseconds for run in runs), delta=0.05 * 1130)
        self.assertAlmostEqual(0.1, sum(run.terms > 1 for run in runs) / len(runs), delta=0.05)

    def test_a_tick_gives_the_defaults_of_etcd(self):
        self.complete(mixed({"tick": "100ms"}))
        self.assertEqual([0.1, 1, 1], [self.recorded(option) for option in ("heartbeat", "election_timeout", "election_spread")])


class InvalidOptions(ConsensusTest):
    def test_each_is_rejected_with_its_reason(self):
        for content, reason in (
                (mixed({"lease": "1s"}), "`lease` has no effect without leases"),
                (mixed({"reads": "lease", "lease": "1s"}), "relative to the election timeout"),
                (mixed({"tick": "100ms", "election_timeout": "150ms"}), "between two ticks"),
                (mixed({"reads": "leases"}), "did you mean `lease`"),
                (mixed({}, client={"reads": "unordered"}), "the group `replica` answers no unordered reads"),
                (mixed({}, "hotstuff", client={"reads": "unordered"}), "`hotstuff` answers no unordered reads"),
                (mixed({"fsync": "never"}), "has no disk")):
            with self.subTest(reason):
                file = self.write("s.yaml", json.dumps(content))
                self.assertIn(reason, self.expect(USAGE, self.conclave("validate", file)).stderr)

    def test_drift_beyond_the_bound_gives_a_warning_at_load_time(self):
        for drift, warned in (("5%", False), ("6%", True)):  # two clocks differ by 9.5% and by 11.3%
            content = mixed({"reads": "lease"})
            content["agents"][0]["clock"] = {"drift": drift}
            stderr = self.expect(OK, self.conclave("validate", self.write("s.yaml", json.dumps(content)))).stderr
            self.assertEqual(warned, "reads can be stale" in stderr)


if __name__ == "__main__":
    unittest.main()
