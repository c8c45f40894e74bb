"""GossipSub: known answers, forwarding, IHAVE and IWANT, IDONTWANT, and the options."""

import collections
import json
import re
import unittest

from gossipsub_support import DIALS_10, MS, S, GossipSubTest, peers
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE

NO_MESH = {"d": 0, "d_lazy": 100, "flood_publish": False}


class KnownAnswers(GossipSubTest):
    def test_duplicates_lie_within_the_bounds_for_the_measured_degree(self):
        # A mesh link carries one copy or two, and a link that carries a first copy carries no other.
        options = {"flood_publish": False, "mcache_gossip": 0}
        result, trace = self.traced(peers(200, DIALS_10, options, {"start": "4s"}, "5s"))
        degree = sum(map(len, trace.meshes().values())) / 200
        self.assertEqual(1, result["outcome"]["gossip"]["coverage"])
        duplicates = result["outcome"]["gossip"]["duplicates"] / 200
        self.assertTrue(6 <= degree <= 9, degree)
        self.assertTrue(degree / 2 - 1 <= duplicates <= degree - 2 + 2 / 200, (degree, duplicates))

    def test_a_peer_outside_the_mesh_gets_an_ihave_with_probability_0_578(self):
        # The last advertisements are idle traffic, because all peers already have the message.
        _, trace = self.traced(peers(110, publishing={"start": "3s"}, options={"keep_alive": "1min"}, stop_at="9s",
                                     stop_early=False))
        meshes = trace.meshes()
        told = collections.Counter((sender, receiver) for _, _, sender, receiver in trace.deliveries("gossip_ihave"))
        self.assertEqual([], [pair for pair in told if pair[1] in meshes[pair[0]]])
        self.assertAlmostEqual(1 - 0.75**3, len(told) / sum(109 - len(mesh) for mesh in meshes.values()), delta=0.02)
        self.assertEqual({3}, set(collections.Counter(event["agent"] for event in trace.events("sent", "gossip_ihave")).values()))

    def test_the_copies_of_gerbil_simsub(self):
        # vyzo/gerbil-simsub reports 6,280 copies for version 1.0: 100 nodes that dial 20 each, and 10 messages.
        scenario = peers(100, {"k_out": {"k": 20}}, {"flood_publish": False, "d_out": 0, "gossip_factor": "0%"},
                         {"messages": 10, "publishers": 5, "start": "5s"}, "20s",
                         faults=[{"link": "jitter", "mean": "60ms"}])
        self.assertAlmostEqual(6280, self.result(scenario)["outcome"]["gossip"]["payload_copies"], delta=628)

    @in_both_sizes
    def test_the_mean_latencies_of_waku(self):
        for size, least_ms, mean_ms, tolerance in sample(((10, 263, 508, 0.15), (500, 368, 2255, 0.30)), 2):
            with self.subTest(size=size):
                outcome = self.run_json(PROJECT / f"scenarios/published/waku_{size}kB.yaml", "--no-trace")["outcome"]["gossip"]
                self.assertEqual(9990, outcome["receipts"])
                self.assertAlmostEqual(least_ms, outcome["latency_ns"]["least"] / MS, delta=2)
                self.assertAlmostEqual(mean_ms, outcome["latency_ns"]["mean"] / MS, delta=tolerance * mean_ms)


class Forwarding(GossipSubTest):
    def test_a_message_of_time_zero_reaches_every_peer(self):
        overlays = [(2, None), (3, None), (30, None), (300, {"random_regular": {"degree": 6}}), (200, DIALS_10),
                    (200, {"scale_free": {"links": 4}}), (40, self.edge_list((i, (i + 1) % 40) for i in range(40)))]
        for count, overlay in overlays:
            for flood in (True, False):
                with self.subTest(count=count, overlay=overlay, flood=flood):
                    result = self.result(peers(count, overlay, {"flood_publish": flood}, stop_at="4s"))
                    self.assertEqual(count - 1, result["outcome"]["gossip"]["receipts"])

    def test_a_single_peer_sends_nothing(self):
        self.assertEqual(0, self.result(peers(1, promised_checks=False))["metrics"]["messages_sent"])

    def test_only_flood_publishing_reaches_all_neighbours_in_one_hop(self):
        for payload in ("100B", "10kB"):
            for flood in (True, False):
                _, trace = self.traced(peers(30, None, {"flood_publish": flood}, {"start": "3s", "payload": payload}, "3500ms"))
                served = sorted(receiver for _, _, sender, receiver in trace.deliveries("gossip_envelope") if sender == 0)
                self.assertEqual(list(range(1, 30)) if flood else sorted(trace.meshes()[0]), served)

    def test_flood_bandwidth_limits_the_copies_to_one_heartbeat(self):
        # A copy takes 50 ms at 1.6 Mbit/s, and a little more with its id and signature.
        for bandwidth, copies in ("1600kbps", 19), ("1Gbps", 29), ("1kbps", 0):
            _, trace = self.traced(peers(30, None, {"flood_bandwidth": bandwidth}, {"start": "3s", "payload": "10kB"}, "3200ms"))
            served = {receiver for _, _, sender, receiver in trace.deliveries("gossip_envelope") if sender == 0}
            self.assertLessEqual(trace.meshes()[0], served)
            self.assertEqual(max(copies, len(trace.meshes()[0])), len(served))

    def test_validation_delays_each_hop_and_the_publish_delay_counts_once(self):
        line = self.edge_list((i, i + 1) for i in range(3))
        options = {"validation_delay": "12ms", "publish_delay": "150ms"}
        _, trace = self.traced(peers(4, line, options, {"start": "3s", "messages": 2, "every": "1ms"}, "4s"))
        self.assertEqual(2, len(trace.receipts()))
        for published, times in trace.receipts().items():
            self.assertEqual([182, 214, 246], [(times[agent] - published) // MS for agent in (1, 2, 3)])

    def test_a_peer_that_sent_a_duplicate_during_validation_gets_no_copy(self):
        # peer[3] hears from peer[1] and peer[2] at nearly the same time.
        diamond = self.edge_list([(0, 1), (0, 2), (1, 3), (2, 3)])
        for delay, copies in (("0s", 5), ("5ms", 4)):
            result = self.result(peers(4, diamond, {"validation_delay": delay}, {"start": "3s"}, "4s"))
            self.assertEqual(copies, result["outcome"]["gossip"]["payload_copies"])

    def test_a_restart_during_validation_loses_nothing(self):
        scenario = peers(3, self.edge_list([(0, 1), (1, 2)]), {"validation_delay": "500ms"}, {"start": "3s"}, "6s",
                         faults=[{"behaviour": "crash_recover", "agents": "peer[1]", "at": "3100ms", "until": "4s"}])
        self.assertEqual(2, self.result(scenario)["outcome"]["gossip"]["receipts"])

    def test_a_reliable_layer_outside_repairs_each_hop(self):
        scenario = peers(20, self.edge_list((i, i + 1) for i in range(19)), publishing={"messages": 5, "payload": "20kB"},
                         stop_at="40s", faults=[{"link": "loss", "probability": "20%"}])
        self.assertLess(self.result(scenario, code=CHECK_FAILED)["outcome"]["gossip"]["complete"], 5)
        scenario["agents"][0]["stack"].insert(0, "exactly_once")
        self.assertEqual(5, self.result(scenario)["outcome"]["gossip"]["complete"])

    def test_executors_and_threads_agree(self):
        faults = [{"link": "loss", "probability": "10%"},
                  {"behaviour": "churn", "agents": "peer[1..99]", "up": "10s", "down": "5s", "state": "lost"}]
        scenario = peers(100, DIALS_10, {"validation_delay": "3ms"}, {"messages": 5, "payload": "50kB"}, "15s", faults=faults)
        runs = [("--set", "executor=exact"), ("--set", "executor=windowed"), ("--set", "executor=windowed", "--threads", "2")]
        self.assertEqual(1, len({self.result(scenario, *arguments)["fingerprint"] for arguments in runs}))


class LazyGossip(GossipSubTest):
    def test_without_a_mesh_each_peer_requests_one_copy(self):
        result = self.result(peers(60, DIALS_10, NO_MESH))
        self.assertEqual(59, result["outcome"]["gossip"]["receipts"])
        self.assertEqual(59, result["outcome"]["gossip"]["payload_copies"])
        self.assertEqual(59, result["metrics"]["messages_by_kind"]["gossip_iwant"])

    def two_levels(self, options, byzantine):
        """peer[8] can get the message only from peer[1..7], which get it from the publisher."""
        overlay = self.edge_list([(0, i) for i in range(1, 8)] + [(i, 8) for i in range(1, 8)])
        return peers(9, overlay, {**NO_MESH, "flood_publish": True, **options}, stop_at="20s",
                     faults=[{"behaviour": "advertise_only", "agents": byzantine}])

    def test_other_advertisers_are_asked_if_one_does_not_serve(self):
        retried = 0
        for honest in range(1, 8):
            _, trace = self.traced(self.two_levels({}, [f"peer[{i}]" for i in range(1, 8) if i != honest]))
            self.assertLess(trace.receipts()[0][8], 3200 * MS)
            asked = [receiver for _, _, sender, receiver in trace.deliveries("gossip_iwant") if sender == 8]
            self.assertIn(len(asked), (1, 3, 7))
            self.assertEqual(len(asked), len(set(asked)))
            retried += len(asked) > 1
        self.assertEqual(6, retried)

    def test_requests_end_if_no_advertiser_serves(self):
        _, trace = self.traced(self.two_levels({}, "peer[1..7]"), CHECK_FAILED)
        asked = collections.Counter(receiver for _, _, _, receiver in trace.deliveries("gossip_iwant"))
        self.assertEqual({advertiser: 3 for advertiser in range(1, 8)}, asked)

    def test_a_message_is_served_only_while_it_is_cached(self):
        for heartbeats, receipts, code in ((5, 0, CHECK_FAILED), (8, 1, OK)):
            scenario = peers(2, None, {**NO_MESH, "mcache_len": heartbeats},
                             faults=[{"link": "loss", "probability": "100%", "kinds": ["gossip_iwant"], "until": "5s"}])
            scenario["agents"][0]["gossipsub"]["iwant_timeout"] = "5s"
            self.assertEqual(receipts, self.result(scenario, code=code)["outcome"]["gossip"]["receipts"])

    def test_a_peer_gets_three_answers_at_most(self):
        # The advertisements of later heartbeats start new requests.
        options = {**NO_MESH, "iwant_timeout": "100ms"}
        scenario = peers(2, None, options, faults=[{"link": "loss", "probability": "100%", "kinds": ["gossip_envelope"]}])
        kinds = self.result(scenario, code=CHECK_FAILED)["metrics"]["messages_by_kind"]
        self.assertEqual((9, 3), (kinds["gossip_iwant"], kinds["gossip_envelope"]))


class IDontWant(GossipSubTest):
    def large(self, payload="200kB", **options):
        return peers(100, DIALS_10, options, {"start": "3s", "payload": payload}, "5s")

    def test_no_copy_leaves_after_its_receiver_has_declined_it(self):
        _, trace = self.traced(self.large(withdraw_copies=True))
        declined = {(receiver, sender): arrived for _, arrived, sender, receiver in trace.deliveries("gossipsub_idontwant")}
        copies = {(sender, receiver): left for left, _, sender, receiver in trace.deliveries("gossip_envelope")}
        self.assertEqual([], [link for link, left in copies.items() if left > declined.get(link, left)])
        received, meshes = trace.receipts()[3 * S], trace.meshes()
        withdrawn = [link for link, time in declined.items()
                     if link not in copies and link[1] in meshes[link[0]] and time > received.get(link[0], time)]
        self.assertGreater(len(withdrawn), 100)

    def test_it_saves_copies(self):
        on, off = (self.result(self.large(withdraw_copies=True, idontwant=enabled))["outcome"]["gossip"]
                   for enabled in (True, False))
        self.assertEqual((1, 1), (on["coverage"], off["coverage"]))
        self.assertLess(on["payload_copies"], 0.8 * off["payload_copies"])

    def test_by_default_it_spares_only_the_peers_that_declined_before_the_forwarding(self):
        _, trace = self.traced(self.large(validation_delay="30ms", mcache_gossip=0))
        declined = {(receiver, sender): arrived for _, arrived, sender, receiver in trace.deliveries("gossipsub_idontwant")}
        copies = {(sender, receiver) for _, _, sender, receiver in trace.deliveries("gossip_envelope")}
        forwarded, meshes = trace.receipts()[3 * S], trace.meshes()
        links = [link for link in declined if link[0] != 0 and link[1] in meshes[link[0]]]
        early = {link for link in links if declined[link] < forwarded[link[0]]}
        self.assertGreater(min(len(early), len(links) - len(early)), 50)
        self.assertEqual(early, set(links) - copies)

    def test_the_threshold_applies_to_the_data_alone(self):
        for payload, sent in (("500B", False), ("1000B", False), ("1024B", True)):
            self.assertEqual(sent, "gossipsub_idontwant" in self.result(self.large(payload))["metrics"]["messages_by_kind"])

    def test_queued_copies_keep_the_link_busy(self):
        # 20 copies of 125 kB take 10 ms each.
        star = self.edge_list((0, i) for i in range(1, 21))
        _, trace = self.traced(peers(21, star, publishing={"start": "3s", "payload": "125kB"}, stop_at="4s"))
        self.assertEqual(220, (max(trace.receipts()[3 * S].values()) - 3 * S) // MS)

    def test_a_full_queue_loses_nothing(self):
        scenario = peers(4, None, publishing={"messages": 1500, "every": "1us", "payload": "2kB"}, stop_at="3s")
        self.assertEqual(3 * 1500, self.result(scenario, "--set", "agents.peer.gossipsub.mcache_gossip=0")
                         ["outcome"]["gossip"]["receipts"])


class Queues(GossipSubTest):
    def burst(self, messages, payload, **options):
        return peers(2, None, {"mcache_gossip": 0, **options}, {"messages": messages, "every": "1ns", "payload": payload}, "4s")

    def assert_receipts(self, scenario, receipts, limit):
        """The run ends before the deadline of the dropped messages, so `coverage` cannot judge them."""
        result, trace = self.traced({**scenario, "promised_checks": False})
        outcome = result["outcome"]["gossip"]
        self.assertEqual((receipts, {limit: 1}), (outcome["receipts"], outcome["limits_reached"]))
        self.assertEqual([limit] * (scenario["agents"][0]["gossip_peer"]["messages"] - receipts),
                         [event["record"]["limit"] for event in trace.events("emitted", "gossipsub_dropped")])

    def test_a_burst_fills_the_stream_buffer_and_then_the_outbound_queue(self):
        # Three copies of 100 kB begin within the first 256 KiB.
        self.assert_receipts(self.burst(20, "100kB", outbound_queue=5), 3 + 5, "outbound_queue")

    def test_a_queue_that_drains_drops_nothing(self):
        scenario = peers(2, None, {"outbound_queue": 1}, {"messages": 100, "every": "9ms", "payload": "100kB"}, "4s")
        outcome = self.result(scenario)["outcome"]["gossip"]  # a copy takes 8 ms
        self.assertEqual((100, {}), (outcome["receipts"], outcome["limits_reached"]))

    def test_a_copy_that_would_wait_too_long_is_dropped(self):
        self.assert_receipts(self.burst(20, "100kB", outbound_timeout="50ms"), 7, "outbound_timeout")  # 0, 8, ... 48 ms

    def test_under_tcp_a_slow_peer_gets_recent_messages_instead_of_a_growing_backlog(self):
        # The link of peer[1] carries half of the messages. At 80 ms each, the buffer and 32 more copies take 3.7 s.
        libp2p = {"mcache_gossip": 0, "outbound_queue": 32}
        scenario = peers(2, None, libp2p, {"messages": 1000, "every": "40ms", "payload": "20kB"}, "90s",
                         network={"transport": "tcp"}, faults=[{"link": "bandwidth", "agents": "peer[1]", "limit": "2Mbps"}])
        bounded = self.result(scenario, code=CHECK_FAILED)["outcome"]["gossip"]
        unbounded = self.result(scenario, "--set", "agents.peer.gossipsub.outbound_queue=1000")["outcome"]["gossip"]
        self.assertIn("outbound_queue", bounded["limits_reached"])
        self.assertAlmostEqual(550, bounded["receipts"], delta=80)
        self.assertLess(bounded["latency_ns"]["worst"], 10 * S)
        self.assertEqual(1000, unbounded["receipts"])
        self.assertGreater(unbounded["latency_ns"]["worst"], 35 * S)

    def test_under_tcp_a_busy_subscriber_fills_the_queue_of_its_publisher(self):
        # With IHAVE, a dropped copy can enter the queue again seconds later, and its latency then includes that time.
        agents = [{"group": "publisher", "count": 1, "stack": ["gossipsub", "gossip_peer"], "overlay": {"k_out": {"k": 1}},
                   "gossipsub": {"mcache_gossip": 0, "outbound_queue": 32},
                   "workload": {"every": "20ms", "duration": "10s", "start": "3s", "payload": "200kB"}},
                  {"group": "subscriber", "count": 1, "stack": ["gossipsub", "gossip_peer"], "overlay": {"join": "publisher"},
                   "handling": "100ms"}]
        outcome = self.result({"seed": 1, "platform": {"star": {"hosts": 2, "latency": "1ms"}}, "network": {"transport": "tcp"},
                               "agents": agents, "stop_at": "60s"}, code=CHECK_FAILED)["outcome"]["gossip"]
        self.assertIn("outbound_queue", outcome["limits_reached"])
        self.assertLess(outcome["latency_ns"]["worst"], 6 * S)  # 32 copies, the buffers and control messages, at 100 ms each

    def test_under_tcp_one_slow_link_does_not_fill_the_queues_for_fast_peers(self):
        member = {"stack": ["gossipsub", "gossip_peer"], "overlay": {"join": "publisher"}, "gossipsub": {"outbound_queue": 32}}
        agents = [member | {"group": "publisher", "count": 1, "overlay": {"random_regular": {"degree": 4}},
                            "workload": {"requests": 200, "every": "10ms", "start": "2s", "payload": "50kB"}},
                  member | {"group": "fast", "count": 4},
                  member | {"group": "slow", "count": 1, "access_link": {"download": "5Mbps"}}]
        outcome = self.result({"seed": 1, "platform": {"star": {"hosts": 6, "latency": "5ms", "bandwidth": "1Gbps"}},
                               "network": {"transport": "tcp"}, "agents": agents, "stop_at": "10s",
                               "expect": {"warnings": ["incomplete_work", "unjudged_cases"]}})["outcome"]["gossip"]
        self.assertGreaterEqual(outcome["receipts"], 4 * 200)

    def test_a_full_validation_queue_drops_copies(self):
        self.assert_receipts(self.burst(20, "100B", validation_delay="100ms", validation_queue=8), 8, "validation_queue")

    def test_a_dropped_message_is_fetched_later(self):
        scenario = self.burst(20, "100B", validation_delay="100ms", validation_queue=8, mcache_gossip=3, d=0)
        self.assertEqual(20, self.result(scenario)["outcome"]["gossip"]["receipts"])


class Limits(GossipSubTest):
    def reached(self, scenario, code=OK):
        return self.result(scenario, code=code)["outcome"]["gossip"]["limits_reached"]

    def test_an_ordinary_run_reaches_none(self):
        self.assertEqual({}, self.reached(peers(30, DIALS_10)))

    def test_a_burst_of_large_messages_fills_the_send_queue(self):
        burst = {"messages": 1100, "every": "1us", "payload": "20kB"}
        self.assertEqual({"send_queue": 1}, self.reached(peers(2, publishing=burst, stop_at="4s")))

    def test_a_burst_of_small_messages_exceeds_an_ihave(self):
        self.assertIn("ihave_ids", self.reached(peers(2, publishing={"messages": 5001, "every": "1us"}, stop_at="2s")))

    def test_a_peer_that_gets_no_copies_has_too_many_advertisers(self):
        loss = {"link": "loss", "receivers": "peer[5]", "kinds": ["gossip_envelope"]}
        scenario = peers(150, options={"gossip_factor": "100%"}, faults=[loss], stop_at="3s")
        self.assertIn("advertisers", self.reached(scenario, CHECK_FAILED))


class Options(GossipSubTest):
    def resolved(self, scenario, *names):
        self.result({**scenario, "stop_at": "1ms", "promised_checks": False})
        text = (self.folder / "run/scenario.yaml").read_text()
        return [re.search(rf"\b{name}: (\w+)", text)[1] for name in names]

    def test_the_defaults_are_the_published_ones(self):
        published = {"d": "6", "d_low": "4", "d_high": "12", "d_out": "2", "d_lazy": "6", "heartbeat": "1s", "mcache_len": "5",
                     "mcache_gossip": "3", "prune_backoff": "1min", "seen_ttl": "2min"}
        self.assertEqual(list(published.values()), self.resolved(peers(4), *published))

    def test_degrees_that_are_not_set_follow_the_others(self):
        for given, degrees in (({"d": 3}, "2 3 12 1"), ({"d": 20}, "4 20 30 2"), ({"d_low": 8}, "8 8 12 2"),
                               ({"d_high": 2}, "2 2 2 1"), ({"d_out": 5}, "6 10 15 5"), ({"d": 0}, "0 0 12 0")):
            self.assertEqual(degrees.split(), self.resolved(peers(4, None, given), "d_low", "d", "d_high", "d_out"))

    def test_contradictions_are_errors_with_a_position(self):
        for given, text in (({"d": 4, "d_low": 5}, "`d_low` is 5"), ({"d": 9, "d_high": 8}, "`d` is 9"),
                            ({"d": 6, "d_out": 4}, "expected at most 3"), ({"d_low": 2, "d_out": 2}, "expected at most 1"),
                            ({"mcache_len": 2, "mcache_gossip": 3}, "`mcache_gossip` is 3")):
            error = self.expect(USAGE, self.conclave("run", self.write("bad.yaml", json.dumps(peers(4, None, given))))).stderr
            self.assertRegex(error, r"bad.yaml:1:\d+: error")
            self.assertIn(text, error)

    def test_slow_links_lengthen_the_timers_and_lose_no_peer(self):
        scenario = peers(20, {"k_out": {"k": 4}}, publishing={"messages": 2, "payload": "1MB"}, stop_at="10min")
        scenario["platform"]["star"]["bandwidth"] = "1Mbps"
        result, trace = self.traced(scenario)
        self.assertEqual(2 * 19, result["outcome"]["gossip"]["receipts"])
        self.assertEqual([], trace.events("emitted", "gossipsub_peer_lost"))

    def test_a_timeout_below_the_round_trip_gives_a_warning(self):
        self.assertIn("gossipsub.iwant_timeout", str(self.result(peers(4, None, {"iwant_timeout": "5ms"}))["warnings"]))


if __name__ == "__main__":
    unittest.main()
