"""Clients and derived timers follow the offered load."""

import re
import unittest

from consensus_protocols import PROTOCOLS
from support import CHECK_FAILED, OK
from workload_support import WorkloadTest

ETCD = {"heartbeat": "100ms", "election_timeout": "1s", "election_spread": "1s"}


def cluster(protocol, workload, clients=5, latency="500us", options=None, client=None, **keys):
    return {"seed": 1, "platform": {"star": {"hosts": 5 + clients, "latency": latency}},
            "crypto": {"signatures": "modelled", "sign": "20us", "verify": "50us"},
            "agents": [{"group": "replica", "count": 5, "stack": [protocol], protocol: options or {}},
                       {"group": "client", "count": clients, "stack": ["consensus_client"], "consensus_client": client or {},
                        "workload": workload}],
            "stop_at": "20s", **keys}


def idle_sessions(protocol, outstanding, **keys):
    """25 requests per second. Their number would let the sessions fill, but their rate does not."""
    return cluster(protocol, {"requests": 12_000, "every": "200ms", "payload": "512B"}, client={"outstanding": outstanding},
                   faults=[{"behaviour": "crash", "agents": "replica[leader]", "at": "2s"}], stop_at="7100ms", **keys)


class OpenLoop(WorkloadTest):
    def recorded(self, option):
        return re.search(rf"\b{option}: (\w+)", (self.folder / "out/scenario.yaml").read_text())[1]

    def warnings_at_start(self, scenario, stop_at="11ms"):
        """The run ends before the first election, so it fails with untested checks."""
        return self.report({**scenario, "stop_at": stop_at}, "--no-trace", code=CHECK_FAILED)["warnings"]

    def test_unused_sessions_change_nothing(self):
        for protocol, option, default, more in (("raft", "election_timeout", "150ms", ["warm_up"]),
                                                ("pbft", "view_timeout", "2s", [])):
            with self.subTest(protocol):
                few, many = (self.report(idle_sessions(protocol, count), "--no-trace") for count in (100, 10_000))
                self.assertEqual(default, self.recorded(option))
                self.assertEqual(few["fingerprint"], many["fingerprint"])
                kinds = [each["kind"] for each in many["advisories"]]
                self.assertEqual(["shortened_workload", *more], kinds)  # Raft has its first election.

    def test_the_settings_of_etcd_get_no_warning(self):
        advisories = self.report(idle_sessions("raft", 10_000, options=ETCD), "--no-trace")["advisories"]
        self.assertEqual(["shortened_workload"], [each["kind"] for each in advisories if each["level"] == "warning"])
        busy = cluster("raft", {"arrivals": "poisson", "every": "320us", "duration": "1min"}, latency="75ms",
                       options=ETCD)
        # Only the load before the end counts, so the run lasts for a whole election timeout.
        self.assertEqual([], [text for text in self.warnings_at_start(busy, "1s") if "election_timeout" in text])

    def test_a_real_burst_raises_the_timers(self):
        burst = {"requests": 10_000, "every": "1us"}
        self.warnings_at_start(cluster("raft", burst, client={"outstanding": 10_000}))
        self.assertRegex(self.recorded("election_timeout"), r"^((1[5-9]|[2-9]\d|\d{3,})\d\dms|([2-9]|\d\d+)s)$")  # 1.5 s or more
        warnings = self.warnings_at_start(cluster("raft", burst, client={"outstanding": 10_000}, options=ETCD))
        self.assertTrue(any("election_timeout` is 1s, but it needs" in text for text in warnings), warnings)

    def test_an_open_loop_needs_no_number_of_sessions(self):
        workload = {"arrivals": "poisson", "every": "10ms", "start": "3s", "duration": "2s"}
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                report = self.report(cluster(protocol, workload, clients=2, latency="40ms"), "--no-trace", "--strict")
                self.assertEqual(0, report["work_timing"]["requests"]["wait_ns"]["p99"] // 1_000_000)
                self.assertNotRegex((self.folder / "out/scenario.yaml").read_text(), r"outstanding: \d")
        self.assertEqual(report["fingerprint"], self.run_json("out/scenario.yaml", "--no-trace")["fingerprint"])

    def test_an_outage_holds_back_retries_and_no_offer(self):
        """If each open request were retried each second, it would be sent about 50 times."""
        outage = {"behaviour": "crash_recover", "agents": "replica", "at": "1s", "lasts": "20s"}
        for client in ({}, {"retry": "200ms"}):
            scenario = cluster("raft", {"rate": "50/s", "duration": "22s"}, 1, client=client, faults=[outage], stop_at="40s")
            report = self.report(scenario, "--no-trace")
            self.assertEqual(1100, report["work"]["requests"]["completed"])
            self.assertLess(report["work_timing"]["requests"]["wait_ns"]["max"], 1e8)
            self.assertLess(report["metrics"]["messages_sent"], 25 * 1100)

    def test_a_periodic_rate_is_one_stream_unless_it_has_a_phase(self):
        for keys in ({}, {"burst": 3}, {"profile": [{"for": "1s", "factor": 0, "ramp_to": 3}]}):
            workload = {"rate": "7/s", "start": "1s", "duration": "3s", **keys}
            for count in (4, 50):
                self.assertEqual(self.times(workload)[0], sorted(sum(self.times(workload, count), [])))
        self.assertEqual([[0, 1e9], [0, 1e9]], self.times({"rate": "2/s", "requests": 2, "phase": "zero"}, 2))
        self.assertEqual([[0, 1e9], [0.5e9, 1.5e9]], self.times({"rate": "2/s", "requests": 2}, 2))
        self.expect(OK, self.conclave("diff", "out", "out/scenario.yaml"))

    def test_neither_rounding_nor_a_short_burst_changes_a_rate(self):
        for keys in ({}, {"profile": [{"for": "1s", "factor": 2}, {"for": "1s", "factor": 0}]}):
            for count in (1, 3):
                self.assertEqual(60, sum(map(len, self.times({"rate": "30/s", "duration": "2s", **keys}, count))))
        self.assertEqual([[0, 0], [2e8, 2e8]], self.times({"rate": "10/s", "requests": 2, "burst": 5}, 2))

    def test_a_closed_loop_keeps_one_session(self):
        self.report(cluster("pbft", {"requests": 2, "arrivals": "poisson"}, client={"closed_loop": True}), "--no-trace")
        self.assertEqual("1", self.recorded("outstanding"))

    def test_random_phases_remove_the_queue_of_clients_in_lockstep(self):
        def median(**phase):
            report = self.report(cluster("pbft", {"requests": 1, "every": "3s", **phase}, clients=300), "--no-trace")
            return report["work_timing"]["requests"]["latency_ns"]["p50"]
        self.assertLess(median(phase="random"), 6e6)
        self.assertGreater(median(), 30e6)


if __name__ == "__main__":
    unittest.main()
