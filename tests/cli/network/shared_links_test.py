"""No link carries more than it can, whoever shares it. 1 MB takes 1 s at 8 Mbit/s."""

import collections
import json
import random
import statistics
import unittest

import sizes
from support import CHECK_FAILED, OK, USAGE, CliTest

SLOW_STAR = {"star": {"bandwidth": "8Mbps"}}
TCP = {"transport": "tcp"}
Copy = collections.namedtuple("Copy", "sender receiver number bits sent_s ended_s is_delivered")


def traffic(name, payload=None, to="b", start="0s", options=None, **keys):
    workload = {"workload": {"requests": 1, "payload": payload, "start": start}} if payload else {}
    return {"group": name, "stack": ["traffic"], "traffic": {"to": to, **(options or {})}, **workload, **keys}


def two_regions(hosts, bandwidth, core_bandwidth):
    return {"regions": {"names": ["x", "y"], "hosts": hosts, "round_trips": [["2ms", "10ms"], ["10ms", "2ms"]],
                        "bandwidth": bandwidth, "core_bandwidth": core_bandwidth}}


class SharedLinks(CliTest):
    def simulate(self, scenario, *arguments):
        """Returns the result, and the copies in the order in which they were delivered or dropped."""
        path = self.write("s.yaml", json.dumps({"stop_at": "600s", **scenario}))
        done = self.conclave("run", path, "--json", "--trace", "--cause-runs", 0, "--out", "out", *arguments)
        self.assertIn(done.returncode, (OK, CHECK_FAILED), done.stderr)

        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        sent = {(event["agent"], event["message"]): event for event in events if event["event"] == "sent"}
        ends = [(sent[event["from"], event["message"]], event) for event in events if event["event"] in ("delivered", "dropped")]
        return json.loads(done.stdout), [Copy(first["agent"], last["agent"], first["message"], 8 * first["bytes"], first["t"] / 1e9,
                                              last["t"] / 1e9, last["event"] == "delivered") for first, last in ends]

    def arrivals(self, scenario):
        """The times of the deliveries, by sender and message."""
        return [copy.ended_s for copy in sorted(self.simulate(scenario)[1]) if copy.is_delivered]

    def assert_times(self, expected_s, actual_s, delta=0.07):
        self.assertEqual(len(expected_s), len(actual_s), actual_s)
        for expected, actual in zip(expected_s, actual_s):
            self.assertAlmostEqual(expected, actual, delta=delta, msg=actual_s)


class Laws(SharedLinks):
    """Two regions with random traffic, on which agents may share hosts. Every third case has loss, and every third an outage."""

    def sample(self, seed):
        draw = random.Random(seed)
        hosts, agents = draw.choice([2, 3, 6]), draw.choice([6, 10])
        self.access_bps, self.core_bps = draw.choice([20e6, 100e6]), draw.choice([10e6, 50e6, 1e9])
        self.hosts = [f"{'xy'[agent % 2]}-{agent // 2 % hosts}" for agent in range(agents)]
        self.is_round = draw.random() < 0.4
        workload = {"requests": 1, "payload": "200kB"} if self.is_round else {
            "requests": 8, "every": "5ms", "arrivals": "poisson", "payload": draw.choice(["1kB", "30kB"]),
            "sizes": {"distribution": "lognormal", "shape": 2, "cap": "300kB"}}

        self.outage = draw.choice([{"link": "x~y"}, {"link": "x-0.link"}, {"host": "y-0"}]) if seed % 3 == 2 else None
        return {"seed": seed, "platform": two_regions(hosts, f"{self.access_bps:.0f}bps", f"{self.core_bps:.0f}bps"),
                "agents": [{"group": "peer", "count": agents, "hosts": self.hosts, "stack": ["traffic"],
                            "traffic": {"pattern": "all" if self.is_round else "random"}, "workload": workload}],
                "faults": [{"link": "loss", "probability": "20%"}] if seed % 3 == 1 else [],
                "outages": [{**self.outage, "at": "10ms", "until": "30ms"}] if self.outage else []}

    def route(self, copy):
        """The rate of each link that the copy crosses."""
        source, target = self.hosts[copy.sender], self.hosts[copy.receiver]
        core = {("x~y", source[0]): self.core_bps} if source[0] != target[0] else {}
        return {(f"{source}.link", "up"): self.access_bps, **core, (f"{target}.link", "down"): self.access_bps}

    def latency_s(self, copy):
        return 0.005 if len(self.route(copy)) == 3 else 0.001

    def check_capacity(self, delivered):
        for link, bps in {link: bps for copy in delivered for link, bps in self.route(copy).items()}.items():
            users = [copy for copy in delivered if link in self.route(copy)]
            for start_s in {copy.sent_s for copy in users}:
                bits = 0
                for copy in (copy for copy in users if copy.sent_s >= start_s):
                    bits += copy.bits
                    self.assertLessEqual(bits, bps * (copy.ended_s - start_s - 0.001 + 1e-6), link)

    def check_time(self, copy, copies):
        """A copy takes at least its idle time, and waits only for those that share a link with it meanwhile."""
        route, took_s = self.route(copy), copy.ended_s - copy.sent_s - self.latency_s(copy)
        self.assertGreaterEqual(took_s + 1e-6, copy.bits / min(route.values()), copy)

        others = [other for other in copies if other.sent_s < copy.ended_s and other.ended_s > copy.sent_s]
        most_s = sum(max((other.bits / route[link] for link in self.route(other) if link in route), default=0) for other in others)
        self.assertLessEqual(took_s, 1.1 * most_s + sum(16_000 * 8 / bps for bps in route.values()), copy)

    def check_round(self, copies):
        busy_s = collections.Counter()
        for copy in copies:
            busy_s.update({link: copy.bits / bps for link, bps in self.route(copy).items()})
        self.assertLessEqual(copies[-1].ended_s, 1.25 * max(busy_s.values()) + 0.005)

    def check_outage(self, copy):
        hosts = self.hosts[copy.sender], self.hosts[copy.receiver]
        is_affected = self.outage.get("host") in hosts or self.outage.get("link") in [name for name, _ in self.route(copy)]
        if copy.is_delivered:
            self.assertFalse(is_affected and 0.01 <= copy.sent_s and copy.ended_s < 0.03, copy)
        else:
            self.assertTrue(is_affected and copy.sent_s < 0.03 and copy.ended_s >= 0.01, copy)

    @sizes.in_both_sizes
    def test_random_traffic_obeys_its_links_under_both_executors(self):
        for seed in range(sizes.count(12, 150)):
            with self.subTest(seed=seed):
                scenario = self.sample(seed)
                result, copies = self.simulate(scenario)
                self.assertEqual(result["metrics"]["messages_sent"], len(copies))
                copies = [copy for copy in copies if self.hosts[copy.sender] != self.hosts[copy.receiver]]
                delivered = [copy for copy in copies if copy.is_delivered]
                if seed % 3 == 0:
                    self.assertEqual(copies, delivered)

                self.check_capacity(delivered)
                for copy in delivered:
                    self.check_time(copy, copies)
                self.assertEqual(sorted(delivered), sorted(delivered, key=lambda copy: (copy.sender, copy.receiver)))
                if self.is_round and not self.outage:
                    self.check_round(copies)
                for copy in copies if self.outage else []:
                    self.check_outage(copy)

                windowed = self.simulate({**scenario, "executor": "windowed"}, "--threads", 1 + seed % 2)[0]
                self.assertEqual((result["fingerprint"], result["metrics"]), (windowed["fingerprint"], windowed["metrics"]))


class Cases(SharedLinks):
    def test_the_agents_of_a_host_share_its_link(self):
        groups = [traffic("a", "1MB", count=4, hosts=["host-0"], options={"pattern": "pair"}), traffic("b", count=4)]
        groups[1]["hosts"] = [f"host-{number}" for number in range(1, 5)]
        for network, took_s in ({}, 4), (TCP, 4 * 1500 / 1448):
            self.assertAlmostEqual(took_s, max(self.arrivals({"platform": SLOW_STAR, "network": network, "agents": groups})),
                                   delta=0.02)

    def test_votes_in_batches_wait_for_the_core_link(self):
        peers = traffic("b", "100B", count=80, options={"pattern": "all"})
        scenario = {"platform": two_regions(40, "1Gbps", "8Mbps"), "agents": [peers]}
        result, copies = self.simulate(scenario)
        self.assertAlmostEqual(40 * 40 * copies[0].bits / 8e6 + 0.005, copies[-1].ended_s, delta=0.001)
        self.assertGreater(result["metrics"]["links"][0]["waited_ns"], 40 * 40 * 0.4e9 * copies[-1].ended_s)
        self.assertEqual(result["fingerprint"], self.simulate({**scenario, "executor": "exact"})[0]["fingerprint"])

    def test_a_burst_of_packets_leaves_half_the_link_to_an_earlier_message(self):
        """The message of 20 kB waits for as many bytes as its own."""
        groups = [traffic("large", "20kB", hosts=["host-0"]), traffic("small", "1kB", hosts=["host-0"], options={"burst": 1000})]
        arrivals = self.arrivals({"platform": SLOW_STAR, "agents": [*groups, traffic("b", hosts=["host-1"])]})
        self.assertAlmostEqual(2 * 0.020, arrivals[0], delta=0.005)

    def test_a_transfer_obeys_tcp(self):
        owner = {"group": "owner", "stack": ["job_owner"], "workload": {"requests": 1},
                 "job_owner": {"job": {"tasks": 2, "layers": 2, "work": "100Mf", "bytes": "1MB"}}}
        scenario = {"platform": {"star": {"latency": "50ms", "bandwidth": "100Mbps"}}, "stop_at": "60s",
                    "agents": [{"group": "member", "count": 3, "stack": ["hierarchy_member"]}, owner]}
        for network, took_s in ({}, 0.18), (TCP, 1.31):
            transfer = next(copy for copy in self.simulate({**scenario, "network": network})[1] if copy.bits > 8e6)
            self.assertAlmostEqual(took_s, transfer.ended_s - transfer.sent_s, delta=0.02)

    def test_a_crashed_agent_stops_sending(self):
        groups = [traffic("a", "1MB", options={"burst": 20}), traffic("b")]
        for executor, network, queued, arrive in (("exact", {}, {}, 1), ("windowed", {}, {}, 1), ("windowed", TCP, {}, 1),
                                                  ("exact", {}, {"queued": "sent"}, 20)):
            crash = {"behaviour": "crash", "agents": "a", "at": "1500ms", **queued}
            scenario = {"platform": SLOW_STAR, "network": network, "executor": executor, "agents": groups, "faults": [crash]}
            self.assertEqual(arrive, len(self.arrivals(scenario)))

    def test_a_crash_at_a_step_loses_the_queue_except_the_step_that_it_follows(self):
        sender = traffic("a", workload={"requests": 30, "every": "100ms", "payload": "1MB"})
        after = {"kinds": ["traffic_item"], "when": {"nth": 11}}
        for moment, arrive in (({"when": {"nth": 16}}, 1), ({"after": {**after, "wait": "500ms"}}, 1),
                               ({"after": {**after, "when": {"nth": 16}}}, 2), ({"after": after, "queued": "sent"}, 11)):
            scenario = {"platform": SLOW_STAR, "agents": [sender, traffic("b")],
                        "faults": [{"behaviour": "crash", "agents": "a", **moment}]}
            self.assertEqual(arrive, len(self.arrivals(scenario)), moment)

    def test_a_stop_loses_what_waits_for_a_loopback(self):
        """10 GB take 1 s."""
        groups = [traffic("a", "1GB", options={"burst": 20}, hosts=["host-0"]), traffic("b", hosts=["host-0"])]
        crash = {"faults": [{"behaviour": "crash", "agents": "a", "at": "250ms"}]}
        outage = {"outages": [{"host": "host-0", "at": "250ms", "until": "260ms"}]}
        for stop in crash, outage:
            for executor, threads in ("exact", 1), ("windowed", 1), ("windowed", 2):
                copies = self.simulate({"executor": executor, "agents": groups, **stop}, "--threads", threads)[1]
                self.assertEqual(20, len(copies))
                self.assert_times([0.1, 0.2], [copy.ended_s for copy in copies if copy.is_delivered], delta=0.001)

    def test_sparse_connections_cannot_overfill_a_fair_link(self):
        """Ten full segments meet the first burst of a large message."""
        groups = [traffic("a", "14kB", hosts=["host-0"]), traffic("small", "1300B", start="1ms", count=10, hosts=["host-0"]),
                  traffic("b", hosts=["host-1"])]
        fast_receiver = {"star": {"upload": "8Mbps", "download": "1Gbps"}}
        bits = 0
        for copy in self.simulate({"platform": fast_receiver, "network": {**TCP, "queue": "fair"}, "agents": groups})[1]:
            bits += copy.bits
            self.assertLessEqual(bits, 8e6 * copy.ended_s + 2 * 12_000)

    def test_flow_above_names_its_upgrade_step(self):
        self.write("s.yaml", json.dumps({"network": {"flow_above": "1MB"}, "agents": [traffic("b", "1B", count=2)]}))
        self.assertIn("`flow_above` has been removed", self.expect(USAGE, self.conclave("run", "s.yaml")).stderr)


class Thresholds(SharedLinks):
    """Results do not jump where the engine changes its method. Each peer sends one message to all others."""

    def mean_and_last(self, platform, count, payload_bytes):
        """The times of the deliveries, in units of the time that 8 Mbit/s need for all copies."""
        peers = traffic("b", f"{payload_bytes}B", count=count, options={"pattern": "all"})
        copies = self.simulate({"platform": platform, "agents": [peers]})[1]
        unit_s = sum(copy.bits for copy in copies) / 8e6
        return statistics.mean(copy.ended_s for copy in copies) / unit_s, copies[-1].ended_s / unit_s, copies[0].bits // 8

    def assert_alike(self, below, above):
        for before, after in zip(below[:2], above[:2]):
            self.assertAlmostEqual(1, after / before, delta=0.05)

    def test_a_packet_and_a_message_with_a_body(self):
        for platform in SLOW_STAR, {"star": {"bandwidth": "8Mbps", "hosts": 4}}, two_regions(4, "1Gbps", "8Mbps"):
            below, above = (self.mean_and_last(platform, 8, size) for size in (1412, 1413))
            self.assertEqual((1500, 1501), (below[2], above[2]))
            self.assert_alike(below, above)

    def test_copies_and_batches(self):
        for platform in ({"star": {"bandwidth": "8Mbps", "hosts": 4}}, {"star": {"bandwidth": "8Mbps", "hosts": 32}},
                         two_regions(32, "1Gbps", "8Mbps")):
            self.assert_alike(*(self.mean_and_last(platform, count, 100) for count in (63, 64)))


class Priorities(SharedLinks):
    def with_priority(self, fields, *groups, **sections):
        return self.arrivals({"platform": SLOW_STAR, "agents": [*groups, traffic("b", hosts=["host-1"])],
                              "messages": [{"when": {"fields": fields}, "priority": 1}], **sections})

    def test_a_message_overtakes_earlier_ones_of_its_pair(self):
        sender = traffic("a", "1MB", options={"burst": 4}, hosts=["host-0"])
        self.assert_times([2, 3, 1, 4], self.with_priority({"number": 3}, sender))

        # TCP adds headers, and the other connection has begun with its first window.
        self.assert_times([2.07, 3.11, 1.05, 4.15], self.with_priority({"number": 3}, sender, network=TCP))

    def test_a_message_interrupts_an_earlier_one_of_its_pair(self):
        sender = traffic("a", hosts=["host-0"], workload={"requests": 2, "every": "500ms", "payload": "1MB"})
        self.assert_times([2, 1.5], self.with_priority({"number": 2}, sender))

    def test_a_packet_interrupts_a_body_and_has_its_priority_in_the_trace(self):
        self.write("log.csv", "time,bytes\n0s,4000000\n0.5s,1000\n")
        sender = traffic("a", hosts=["host-0"], workload={"replay": {"file": "log.csv", "payload": "bytes"}})
        self.assert_times([4.002, 0.502], self.with_priority({"number": 2}, sender), delta=0.001)

        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        self.assertEqual([None, 1], [event.get("priority") for event in events if event["event"] == "sent"])

    def test_priorities_hold_among_the_agents_of_a_host(self):
        groups = traffic("small", "1MB", hosts=["host-0"]), traffic("large", "2MB", hosts=["host-0"], options={"burst": 2})
        self.assert_times([4, 5, 2], self.with_priority({"number": 2}, *groups), delta=0.005)

    def test_a_rule_that_selects_nothing_is_reported(self):
        rules = [{"when": {"role": "vote"}, "priority": 1}]
        result = self.simulate({"agents": [traffic("b", "1B", count=2)], "messages": rules})[0]
        self.assertIn("unused_rule", [each["kind"] for each in result["advisories"]])


if __name__ == "__main__":
    unittest.main()
