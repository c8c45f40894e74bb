"""Delivery layers on the real engine: derived timers, and retransmission that does not flood links or receivers."""

import itertools
import json
import unittest

from support import CHECK_FAILED, OK, CliTest


def pipe(latency, bandwidth, workload, *, layer="exactly_once", options=None, producers=1, burst=1, consumer=None, **more):
    """Producers that send to one consumer. A message crosses two links of this latency."""
    stack = {"stack": [layer, "traffic"], layer: options or {}}
    return {
        "seed": 1,
        "platform": {"star": {"hosts": producers + 1, "latency": latency, "bandwidth": bandwidth}},
        "agents": [
            {"group": "producer", "count": producers, **stack, "traffic": {"to": "consumer", "burst": burst},
             "workload": dict(zip(("requests", "every", "payload"), workload))},
            {"group": "consumer", "count": 1, **stack, "traffic": {"to": "producer"}, **(consumer or {})},
        ],
        "stop_at": "300s",
        "checks": ["delivery_integrity"],
        **more,
    }


class DeliveryTest(CliTest):
    def simulate(self, scenario, code=OK):
        """Returns the delivery outcome, with `worst` in seconds, and the warnings and bytes of the run."""
        self.write("scenario.yaml", json.dumps(scenario))
        self.report = self.run_json("scenario.yaml", "--no-trace", "--threads", "1", code=code)
        outcome = self.report["outcome"]["delivery"]
        worst_ns = outcome["latency_ns"]["worst"]
        return {**outcome, "worst": worst_ns and worst_ns / 1e9, "bytes": self.report["metrics"]["bytes_sent"],
                "warnings": "\n".join(self.report["warnings"])}

    def assert_clean(self, result, delivered, worst):
        self.assertEqual((result["delivered"], result["retransmissions"], result["warnings"]), (delivered, 0, ""))
        self.assertLess(result["worst"], worst)


class RetransmissionTest(DeliveryTest):
    def test_the_timer_starts_when_a_large_message_has_left(self):
        # 8 Mbit at 10 Mbit/s plus 20 ms are 0.82 s, however the timer is chosen.
        for options in ({}, {"timeout": "200ms"}, {"timer": "adaptive"}):
            with self.subTest(options):
                self.assert_clean(self.simulate(pipe("10ms", "10Mbps", (100, "2s", "1MB"), options=options)), 100, 0.821)

    def test_a_retry_storm_is_available_on_request(self):
        options = {"timeout": "200ms", "congestion_control": False}
        result = self.simulate(pipe("10ms", "10Mbps", (100, "2s", "1MB"), options=options,
                                    expect={"warnings": ["incomplete_work"]}))
        self.assertGreater(result["retransmissions"], 1000)
        self.assertLess(result["delivered"], 100)

    def test_the_backlog_of_an_outage_drains_at_link_speed(self):
        outages = [{"host": "host-1", "at": "10s", "until": "13s"}]
        result = self.simulate(pipe("500us", "100Mbps", (1000, "20ms", "100kB"), outages=outages))
        self.assertEqual(result["delivered"], 1000)
        self.assertLess(result["worst"], 3.3)  # the outage and one timeout
        self.assertLess(result["retransmissions"], 170)  # 150 messages were lost

    def test_a_dead_receiver_gets_each_message_once_and_then_probes(self):
        # One probe per `cap` of 10 s, less jitter. Only small messages accompany it, 32 at most.
        for payload, most in (("100kB", 50), ("100B", 50 + 32)):
            with self.subTest(payload):
                scenario = pipe("500us", "100Mbps", (500, "20ms", payload), outages=[{"host": "host-1", "at": "1s"}])
                self.assertLess(self.simulate(scenario, CHECK_FAILED)["retransmissions"], most)

    def test_a_thousand_senders_wait_for_their_collector(self):
        scenario = pipe("5ms", "1Gbps", (20, "1s", "200B"), producers=1000, consumer={"handling": "500us"})
        self.assert_clean(self.simulate(scenario), 20_000, 0.52)  # 1000 * 0.5 ms + 10 ms

    def test_a_backlog_uses_the_whole_link(self):
        for options in ({}, {"timer": "adaptive"}):
            with self.subTest(options):
                scenario = pipe("500us", "100Mbps", (1, "1s", "100kB"), burst=3000, options=options)
                self.assert_clean(self.simulate(scenario), 3000, 24.1)  # 300 MB at 100 Mbit/s

    def test_the_window_fills_a_long_fast_link(self):
        scenario = pipe("50ms", "1Gbps", (1, "1s", "1MB"), burst=500)
        self.assert_clean(self.simulate(scenario), 500, 4.11)  # 500 MB at 1 Gbit/s plus 100 ms

    def test_window_bytes_limits_the_bytes_per_round_trip(self):
        result = self.simulate(pipe("50ms", "1Gbps", (1, "1s", "10kB"), burst=100, options={"window_bytes": "100kB"}))
        self.assertAlmostEqual(result["worst"], 1.9, delta=0.1)  # the tenth flight leaves after nine round trips

    def test_nothing_is_retransmitted_on_a_lossless_wide_area_network(self):
        for latency, one_way in (("40ms", 0.08), ("150ms", 0.3), ("10s", 20)):
            with self.subTest(latency):
                self.assert_clean(self.simulate(pipe(latency, "1Gbps", (1000, "10ms", "100B"))), 1000, one_way + 0.001)

    def test_the_timer_learns_a_delay_that_the_deployment_does_not_show(self):
        result = self.simulate(pipe("500us", "1Gbps", (100, "2s", "100B"), faults=[{"link": "slow", "by": "400ms"}]))
        self.assertIn(result["retransmissions"], (1, 2, 3))  # only the first message

    def test_a_slow_receiver_that_keeps_acknowledging_gets_no_retransmission(self):
        scenario = pipe("500us", "1Gbps", (1, "1s", "100B"), burst=1000, consumer={"handling": "10ms"}, options={"confirm": True})
        self.assert_clean(self.simulate(scenario), 1000, 10.1)

    def test_credit_applies_from_the_first_message(self):
        # Without congestion control, only the receiver's credit prevents retransmissions here.
        for options in ({}, {"congestion_control": False}):
            with self.subTest(options):
                consumer = {"handling": "10ms", "exactly_once": {"credit": 1}}
                result = self.simulate(pipe("500us", "1Gbps", (1, "1s", "100B"), burst=1000, consumer=consumer, options=options))
                self.assert_clean(result, 1000, 12.1)
                self.assertGreater(result["worst"], 11.9)  # each message waits for the round trip of the one before

    def test_the_default_cap_does_not_shorten_a_given_timeout(self):
        faults = [{"link": "slow", "by": "20s", "kinds": ["delivery_ack"]}]
        scenario = pipe("500us", "1Gbps", (1, "1s", "100B"), layer="at_least_once", options={"timeout": "30s", "jitter": "none"},
                        faults=faults)
        self.assert_clean(self.simulate(scenario), 1, 0.002)


def fan_in(producers, load, seconds, *, pause=0, handling_ms=10):
    """Poisson producers that use this share of their consumer's processor. The consumer may pause at 10 s."""
    mean = producers * handling_ms / 1000 / load
    stack = {"stack": ["exactly_once", "traffic"]}
    traffic = {"to": "consumer", "poisson": f"{round(mean * 1e6)}us", "messages": round(seconds / mean), "payload": "200B"}
    pauses = [{"behaviour": "pause", "agents": "consumer", "from": "10s", "until": f"{10 + pause}s"}]
    return {
        "seed": 1,
        "platform": {"star": {"hosts": producers + 1, "latency": "1ms"}},
        "agents": [{"group": "producer", "count": producers, **stack, "traffic": traffic},
                   {"group": "consumer", "count": 1, **stack, "handling": f"{handling_ms}ms"}],
        "faults": pauses if pause else [],
        "stop_at": f"{3 * seconds}s",
        "checks": ["no_duplication"],
    }


class OverloadTest(DeliveryTest):
    def test_a_busy_receiver_causes_no_storm(self):
        result = self.simulate(fan_in(100, 0.8, 100))
        self.assertEqual(8000, result["delivered"])
        self.assertLess(result["retransmissions"], 0.05 * 8000)
        self.assertLess(result["worst"], 2)

    def test_a_pause_costs_each_sender_a_few_probes(self):
        # A sender's waits double from 200 ms, and the probes themselves lengthen the queue.
        for producers, pause, probes, worst in ((30, 1, 5, 2), (100, 5, 8, 9)):
            with self.subTest(producers=producers):
                result = self.simulate(fan_in(producers, 0.5, 60, pause=pause))
                self.assertEqual(3000, result["delivered"])
                self.assertLess(result["retransmissions"], probes * producers)
                self.assertLess(result["worst"], worst)

    def test_latency_returns_to_normal_after_a_queue_longer_than_the_cap(self):
        # Each sender has a message every 16 s, so acknowledgements are rarer than the cap of 10 s.
        result = self.simulate(fan_in(400, 0.5, 480, pause=30, handling_ms=20))
        self.assertEqual(12_000, result["delivered"])
        self.assertLess(result["latency_ns"]["median"], 0.1e9)


TRANSPORTS = ("none", "tcp")


def restart(at, until):
    return {"behaviour": "crash_recover", "agents": "consumer", "at": at, "until": until}


class ScheduleTest(DeliveryTest):
    def test_a_given_schedule_holds_over_every_transport(self):
        partition = {"link": "partition", "between": ["producer", "consumer"], "from": "0s", "until": "1h"}
        schedules = (({"timeout": "2s", "factor": 1, "attempts": 10}, 20),
                     ({"timeout": "1s", "cap": "4s", "attempts": 5}, 1 + 2 + 4 + 4 + 4))
        for (options, given_up_at), transport, payload in itertools.product(schedules, TRANSPORTS, ("1kB", "100kB")):
            with self.subTest(options, transport=transport, payload=payload):
                result = self.simulate(pipe("10ms", "1Gbps", (1, "1s", payload), layer="at_least_once", faults=[partition],
                                            options={**options, "jitter": "none"}, network={"transport": transport},
                                            checks=[{"conservation": {"within": "30s"}}]), CHECK_FAILED)
                self.assertEqual((1, 0), (result["given_up"], self.report["checks"][0]["cases"]["violated"]))
                self.assertAlmostEqual(given_up_at, self.report["sim_time_s"], delta=0.01)

    def test_a_connection_in_slow_start_gets_no_second_copy(self):
        result = self.simulate(pipe("25ms", "1Gbps", (1, "1s", "1MB"), options={"timeout": "200ms"}, network={"transport": "tcp"}))
        self.assertEqual((1, 0), (result["delivered"], result["retransmissions"]))

    def test_senders_recover_soon_after_their_receiver_restarts(self):
        outage = {"host": "host-10", "at": "5s", "until": "9s"}
        for fault in {"faults": [restart("5s", "9s")]}, {"outages": [outage]}:
            with self.subTest(fault):
                scenario = pipe("25ms", "100Mbps", (), producers=10, checks=["conservation"], stop_at="60s", **fault)
                scenario["agents"][0]["workload"] = {"arrivals": "poisson", "every": "20ms", "duration": "15s", "payload": "1kB"}
                result = self.simulate(scenario)
                self.assertEqual(result["sent"], result["delivered"])
                self.assertLess(result["worst"], 4 + 0.5)

    def test_downtime_does_not_lengthen_later_timeouts(self):
        # The last message leaves at 12 s and is lost. No later one reveals that, so it waits for one timeout.
        partition = {"link": "partition", "between": ["producer", "consumer"], "from": "3s", "until": "7s"}
        for transport, fault in ("none", restart("4025ms", "7900ms")), ("tcp", partition):
            with self.subTest(transport):
                self.simulate(pipe("10ms", "1Gbps", (4, "4s", "1kB"), faults=[fault, restart("12s", "12100ms")],
                                   network={"transport": transport}))
                self.assertEqual(4, self.report["outcome"]["delivery"]["delivered"])
                self.assertLess(self.report["sim_time_s"], 13)

    def test_a_provably_lost_message_does_not_wait_for_a_measured_timeout(self):
        # The message of 100 ms is lost, and one of a round trip later is acknowledged within 6 ms.
        loss = {"link": "loss", "probability": "100%", "senders": "producer", "from": "100ms", "until": "100500us"}
        for options, least, most in ({}, 0.005, 0.01), ({"timeout": "100ms", "jitter": "none"}, 0.1, 0.102):
            with self.subTest(options):
                result = self.simulate(pipe("500us", "1Gbps", (300, "1ms", "100B"), options=options, faults=[loss]))
                self.assertEqual((300, 1), (result["delivered"], result["retransmissions"]))
                self.assertTrue(least < result["worst"] < most, result["worst"])

    def test_a_flow_that_small_ones_overtake_is_not_lost(self):
        scenario = pipe("500us", "100Mbps", (), producers=4, network={"model": "flow"})
        scenario["agents"][0]["workload"] = {"arrivals": "poisson", "every": "5ms", "duration": "1s", "payload": "10kB",
                                             "sizes": {"distribution": "exponential"}}
        self.assertEqual(0, self.simulate(scenario)["retransmissions"])


class RepairTest(DeliveryTest):
    def test_each_gap_is_requested_without_waiting_for_earlier_ones(self):
        faults = [{"link": "loss", "probability": "1%", "until": "3s"}]
        result = self.simulate(pipe("20ms", "1Gbps", (20_000, "200us", "100B"), layer="fifo", faults=faults))
        self.assertEqual((result["delivered"], result["skipped"]), (20_000, 0))
        self.assertLess(result["latency_ns"]["median"], 125e6)  # a repair arrives 130 ms after the lost message was sent
        metrics = self.report["metrics"]
        self.assertLess(metrics["messages_by_kind"]["sequenced_nak"], 1.1 * metrics["messages_dropped"])

    def test_a_repair_in_the_send_buffer_is_not_queued_again(self):
        faults = [{"link": "loss", "probability": "10%", "until": "100s", "kinds": ["sequenced_envelope"]}]
        scenario = pipe("1ms", "10Mbps", (100, "2s", "1MB"), layer="fifo", options={"retry": "20ms"}, faults=faults)
        result = self.simulate(scenario)
        self.assertEqual(result["delivered"], 100)
        self.assertEqual(result["violations"], {})


class DerivedTimerTest(DeliveryTest):
    def test_given_values_that_cannot_work_are_kept_with_a_warning(self):
        options = (("exactly_once", "timeout"), ("at_least_once", "cap"), ("exactly_once", "deadline"), ("fifo", "retry"))
        for layer, option in options:
            with self.subTest(option):
                result = self.simulate(pipe("40ms", "1Gbps", (5, "1s", "100B"), layer=layer, options={option: "50ms"}))
                self.assertRegex(result["warnings"], rf"producer\.{layer}\.{option}` is 50ms, but it needs at least \d+ms, because")
                if option == "timeout":
                    self.assertGreaterEqual(result["retransmissions"], 5)
                if option == "cap":  # every 50 ms, until the first round trip of 160 ms is measured
                    self.assertEqual(result["retransmissions"], 3)

    def test_the_recorded_scenario_reproduces_the_run(self):
        self.simulate(pipe("150ms", "1Gbps", (100, "10ms", "100B"), faults=[{"link": "loss", "probability": "10%"}]))
        again = self.run_json(f"{self.report['results']}/scenario.yaml", "--no-trace")
        self.assertEqual((again["fingerprint"], again["warnings"]), (self.report["fingerprint"], []))

    def test_atomic_broadcast_works_on_slow_networks(self):
        for latency, bandwidth, payload in (("400ms", "1Gbps", "100B"), ("1ms", "2Mbps", "20kB")):
            with self.subTest(latency):
                result = self.simulate({
                    "seed": 1,
                    "platform": {"star": {"hosts": 5, "latency": latency, "bandwidth": bandwidth}},
                    "agents": [{"group": "peer", "count": 5, "stack": ["exactly_once", "fifo", "atomic_broadcast", "traffic"],
                                "traffic": {"pattern": "all"}, "workload": {"requests": 10, "every": "5s", "payload": payload}}],
                    "stop_at": "100s",
                    "checks": ["common_order"],
                })
                self.assertEqual(result["delivered"], 200)
                self.assertLess(result["retransmissions"], 20)


if __name__ == "__main__":
    unittest.main()
