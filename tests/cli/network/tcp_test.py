"""`network.transport: tcp` against answers that follow from TCP's rules."""

import json
import math
import random
import unittest

from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PBFT_4, PROJECT, USAGE, CliTest

SEGMENT, HEADERS = 1448, 52


def star(hosts, round_trip_ms, mbit):
    return {"star": {"hosts": hosts, "latency": f"{round_trip_ms * 250}us", "bandwidth": f"{mbit}Mbps"}}


def regions(core_mbit, hosts=8):
    """Two regions that are 60 ms apart, with access links of 100 Mbit/s."""
    return {"regions": {"names": ["a", "b"], "round_trips": [["4ms", "60ms"], ["60ms", "4ms"]], "hosts": hosts,
                        "bandwidth": "100Mbps", "core_bandwidth": f"{core_mbit}Mbps"}}


def source(size, requests=1, every="1s", start="0s", name="source", to="sink", count=1, **traffic):
    return {"group": name, "count": count, "stack": ["traffic"], "traffic": {"to": to, **traffic},
            "workload": {"requests": requests, "every": every, "start": start, "payload": f"{size}B"}}


def sink(name="sink", count=1):
    return {"group": name, "count": count, "stack": ["traffic"]}


def in_region(name, group):
    return {**group, "hosts": [name]}


def pairs(**workload):
    """Eight sources in the region `a` each send 1.5 MB to a sink of their own in `b`."""
    return [in_region("a", source(1_500_000, count=8, pattern="pair", **workload)), in_region("b", sink(count=8))]


def wire_ms(payload, mbit):
    return (payload + math.ceil(payload / SEGMENT) * HEADERS) * 8 / mbit / 1e3


class TcpTest(CliTest):
    def scenario(self, platform, agents, network=None, **keys):
        self.write("s.yaml", json.dumps({"seed": 1, "platform": platform, "agents": agents, "stop_at": "2000s",
                                         "network": {"transport": "tcp", **(network or {})}, **keys}))

    def run_scenario(self, platform, agents, network=None, code=OK, **keys):
        self.scenario(platform, agents, network, **keys)
        return self.run_json("s.yaml", "--no-trace", code=code)

    def metrics(self, *arguments, **keys):
        return self.run_scenario(*arguments, **keys)["metrics"]

    def assert_latency(self, metrics, statistic, expected_ms, within=0.01):
        self.assertAlmostEqual(expected_ms, metrics["latency_ns"][statistic] / 1e6, delta=within * expected_ms)


class Window(TcpTest):
    def test_slow_start_doubles_the_window_each_round_trip(self):
        for window in 4, 10:
            for rounds in 1, 2, 5:
                carried = window * (2**rounds - 1) * SEGMENT
                for payload, needed in (carried - 100, rounds), (carried + 100, rounds + 1):
                    with self.subTest(window=window, payload=payload):
                        metrics = self.metrics(star(2, 200, 10_000), [source(payload), sink()], {"initial_window": window})
                        self.assert_latency(metrics, "max", 100 + 200 * (needed - 1))
                        self.assertAlmostEqual(200 * (needed - 1), metrics["tcp"]["waited_ns"]["for_window"] / 1e6, delta=1)

    def test_an_idle_connection_restarts_unless_told_not_to(self):
        agents = [source(1_000_000, requests=3, every="10s"), sink()]
        self.assert_latency(self.metrics(star(2, 200, 1000), agents), "min", 1300)  # 691 segments need 7 windows
        warm = self.metrics(star(2, 200, 1000), agents, {"idle_restart": False})
        self.assert_latency(warm, "min", 100 + wire_ms(1_000_000, 1000))

    def test_small_messages_share_the_initial_window(self):
        metrics = self.metrics(star(2, 200, 10_000), [source(1000, burst=60), sink()])
        self.assert_latency(metrics, "min", 100)
        self.assert_latency(metrics, "max", 500)  # 60 kB are more than 10 + 20 segments

    def test_a_full_window_keeps_the_slowest_link_busy(self):
        for links in {"upload": "10Mbps"}, {"download": "10Mbps"}:
            platform = star(2, 4, 100)
            platform["star"].update(links)
            self.assert_latency(self.metrics(platform, [source(5_000_000), sink()]), "max", 2 + wire_ms(5_000_000, 10), 0.001)

    def test_a_small_message_takes_equally_long_with_and_without_connection_state(self):
        never = [{"link": "loss", "probability": "100%", "from": "1000s"}]
        for payload in 100, 5000:
            agents = [source(payload), sink()]
            stateless = self.metrics(star(2, 1, 10), agents)
            self.assert_latency(self.metrics(star(2, 1, 10), agents, faults=never, expect={"warnings": ["idle_link_fault"]}), "max",
                                stateless["latency_ns"]["max"] / 1e6, 1e-5)
            sent = stateless["bytes_sent"]
            self.assert_latency(stateless, "max", 0.5 + (sent + min(sent, SEGMENT + HEADERS)) * 8 / 10e3, 1e-5)


class Linux(TcpTest):
    """Mixed traffic, against measurements of Linux with Cubic (docs/validation/tcp.md)."""

    def latencies_ms(self, platform, agents, network=None):
        """Of each sender's messages, in their order."""
        self.scenario(platform, agents, network)
        self.run_json("s.yaml", "--out", "run")
        latencies = {}
        for event in map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()):
            if event.get("event") == "delivered":
                latencies.setdefault(event["from"], []).append(event["latency_ns"] / 1e6)
        return list(latencies.values())

    def test_heartbeats_within_the_timeout_keep_a_connection_warm(self):
        for period_ms, later_ms in (100, 140), (500, 658):
            rows = [(time, 100) for time in range(0, 12_000, period_ms)] + [(time, 1_000_000) for time in (1, 4001, 8001)]
            rows.sort()
            self.write("sends.csv", "time_ms,bytes\n" + "".join(f"{time},{size}\n" for time, size in rows))
            [latencies] = self.latencies_ms(star(2, 100, 100), [source(0) | {"workload": {"replay": "sends.csv"}}, sink()])
            blocks = [latency for latency, (_, size) in zip(latencies, rows) if size > 100]
            for expected, latency in zip([658, later_ms, later_ms], blocks, strict=True):
                self.assertAlmostEqual(expected, latency, delta=0.1 * expected)

    def test_the_window_counts_the_segments_of_small_messages(self):
        [latencies] = self.latencies_ms(star(2, 100, 100), [source(60, burst=30), sink()])
        self.assertEqual([50] * 10 + [150] * 20, [round(latency) for latency in latencies])

    def test_the_buffers_limit_one_connection_on_a_long_path(self):
        agents = [source(100_000_000), sink()]
        self.assert_latency(self.metrics(star(2, 200, 1000), agents), "max", 7700, 0.1)
        self.assert_latency(self.metrics(star(2, 200, 1000), agents, {"send_buffer": "64MiB"}), "max", 2900, 0.05)
        narrow = self.metrics(star(2, 200, 1000), agents, {"receive_buffer": "1MB"})
        self.assert_latency(narrow, "max", (6 + 99) * 200, 0.03)  # slow start, and then 1 MB in each round trip
        self.assertGreater(narrow["tcp"]["waited_ns"]["for_buffers"], 19e9)

    def test_a_vote_beside_a_download(self):
        platform = {"star": {"hosts": 3, "latency": "2500us", "upload": "1Gbps", "download": "20Mbps"}}
        agents = [source(50_000_000, name="archive"), source(160, requests=200, every="100ms", name="voter"), sink()]
        votes = max(self.latencies_ms(platform, agents, {"hystart": True}), key=len)
        self.assertAlmostEqual(600, sum(votes) / len(votes), delta=200)
        self.assertAlmostEqual(1400, max(votes), delta=140)
        deeper = max(self.latencies_ms(platform, agents), key=len)
        self.assertGreater(sum(deeper) / len(deeper), 1000)
        self.assertAlmostEqual(wire_ms((4 << 20) * 5 / 6, 20), max(deeper), delta=50)  # a full send buffer

    def test_a_busy_receiver_keeps_the_backlog_at_the_sender(self):
        for payload, requests in (50_000, 100), (1000, 5000):  # the second stream is thin
            with self.subTest(payload=payload):
                agents = [source(payload, requests, "1ms"), sink() | {"handling": "10ms"}]
                metrics = self.metrics(star(2, 1, 1000), agents)
                self.assertEqual(requests, metrics["messages_delivered"])
                self.assert_latency(metrics, "max", 9 * requests, 0.02)
                self.assertGreater(metrics["tcp"]["waited_ns"]["for_buffers"], 0.7 * metrics["latency_ns"]["mean"])


class Sharing(TcpTest):
    def test_senders_share_the_link_between_regions(self):
        for queue in "fifo", "fair":
            result = self.run_scenario(regions(50), pairs(), {"queue": queue})
            # The link idles only in the first round trip, whose 80 segments take 19 ms of its 60.
            self.assert_latency(result["metrics"], "max", 30 + 8 * wire_ms(1_500_000, 50) + (60 - 19) + (60 - 38), 0.02)
            self.assertEqual([], result["warnings"])
            self.assertEqual("a~b_UP", result["metrics"]["links"][0]["link"])

    @in_both_sizes
    def test_regions_can_be_closer_to_each_other_than_their_own_hosts(self):
        cases = ["30ms", "2ms", "2ms"], ["2ms", "30ms", "2ms"], ["2ms", "90ms", "30ms"], ["2ms", "2ms", "90ms"]
        for within in sample(cases, 4, 2):
            for hosts in 1, 2:
                times = [[within[0], "200ms", "200ms"], ["200ms", within[1], "10ms"], ["200ms", "10ms", within[2]]]
                if within[0] == "30ms":
                    times[0][1] = times[1][0] = "10ms"
                platform = {"regions": {"names": ["a", "b", "c"], "round_trips": times, "hosts": hosts, "bandwidth": "10Gbps"}}
                agents = [in_region("a", sink("far", hosts)), in_region("b", source(30_000, count=hosts, pattern="pair")),
                          in_region("c", sink(count=hosts))]
                with self.subTest(within=within, hosts=hosts):
                    result = self.run_scenario(platform, agents, executor="exact")
                    self.assert_latency(result["metrics"], "max", 10 + 5)  # 21 segments need two windows
                    other = self.run_json("s.yaml", "--no-trace", "--set", "executor=automatic", "--threads", 2)
                    self.assertEqual(result["fingerprint"], other["fingerprint"])
                    flows = self.run_json("s.yaml", "--no-trace", "--set", "network={model: flow, transport: none}")
                    self.assert_latency(flows["metrics"], "max", 5, 0.02)

    def test_a_fair_queue_lets_a_vote_overtake_a_block(self):
        self.write("vote.py", VOTE)
        for queue, expected_ms in ("fifo", wire_ms(1_000_000, 10) + 5), ("fair", 5):
            result = self.run_scenario(star(3, 10, 10), [{"group": "node", "count": 3, "stack": ["block_and_vote"]}],
                                       {"queue": queue, "initial_window": 1000}, python=["vote.py"])
            self.assert_latency(result["metrics"], "min" if queue == "fair" else "max", expected_ms, 0.03)
            self.assertEqual(queue == "fair", result["metrics"]["latency_ns"]["min"] < 100e6)

    def test_connections_on_a_fair_link_finish_together(self):
        agents = [source(1_000_000, pattern="all"), sink(count=4)]
        each = wire_ms(1_000_000, 10)
        self.assert_latency(self.metrics(star(5, 4, 10), agents, {"initial_window": 1000}), "min", each)
        fair = self.metrics(star(5, 4, 10), agents, {"initial_window": 1000, "queue": "fair"})
        self.assert_latency(fair, "min", 4 * each, 4 * 16 * SEGMENT / 4e6)  # within one round of turns


class PlatformFiles(TcpTest):
    def platform(self, links, routes, hosts):
        """`links` are (name, Mbit/s, latency in ms, sharing policy), and `routes` are (source, destination, links)."""
        lines = ["<?xml version='1.0'?>", "<!DOCTYPE platform SYSTEM 'https://simgrid.org/simgrid.dtd'>",
                 "<platform version='4.1'><zone id='z' routing='Full'>"]
        lines += [f"<host id='{host}' speed='1Gf'/>" for host in hosts]
        lines += [f"<link id='{name}' bandwidth='{mbit}Mbps' latency='{ms}ms' sharing_policy='{policy}'/>"
                  for name, mbit, ms, policy in links]
        lines += [f"<route src='{a}' dst='{b}'>{''.join(f'<link_ctn id={name!r}/>' for name in way)}</route>"
                  for a, b, way in routes]
        self.write("p.xml", "\n".join(lines + ["</zone></platform>"]))
        return {"file": "p.xml"}

    def dumbbell(self, policy, complete):
        """a and b reach c and d over a trunk of 10 Mbit/s. Without all routes, each is looked up when it is used."""
        links = [(host * 2, 100, 0.25, "SHARED") for host in "abcd"] + [("trunk", 10, 0.5, policy)]
        routes = [(a, b, [a * 2, "trunk", b * 2]) for a in "ab" for b in "cd"]
        routes += [(a, b, [a * 2, b * 2]) for a, b in ("ab", "cd") if complete]
        return self.platform(links, routes, "abcd")

    def test_senders_share_a_trunk_but_not_a_fat_pipe(self):
        agents = [source(2_000_000, count=2, pattern="pair"), sink(count=2)]
        for complete in True, False:
            for policy, sharing in ("SHARED", 2), ("FATPIPE", 1):
                with self.subTest(complete=complete, policy=policy):
                    metrics = self.metrics(self.dumbbell(policy, complete), agents)
                    self.assert_latency(metrics, "max", 1 + sharing * wire_ms(2_000_000, 10), 0.002)

    def test_both_directions_share_a_half_duplex_link(self):
        platform = self.platform([("slow", 10, 0.5, "SHARED"), ("fast", 1000, 0.5, "SHARED")], [("a", "b", ["slow", "fast"])], "ab")
        agents = [source(2_000_000, name="a", to="b"), source(2_000_000, name="b", to="a")]
        for queue in "fifo", "fair":
            self.assert_latency(self.metrics(platform, agents, {"queue": queue}), "max", 2 * wire_ms(2_000_000, 10))

    def test_a_link_outage_stalls_a_connection(self):
        metrics = self.metrics(self.dumbbell("SHARED", True), [source(100, count=2, pattern="pair"), sink(count=2)],
                               outages=[{"link": "trunk", "at": "0s", "until": "500ms"}])
        self.assertEqual(0, metrics["messages_dropped"])
        self.assert_latency(metrics, "max", 202 + 202 + 404 + 1)  # the probe and two timeouts


VOTE = """\
import conclave

@conclave.message
class Bulk:
    body: conclave.Payload

@conclave.message(datagram=True)
class Probe:
    number: int

@conclave.protocol("block_and_vote")
class BlockAndVote(conclave.Agent):
    '''sends a large message to one peer and then a small one to another'''
    def on_start(self):
        if self.id == 0:
            self.send(1, Bulk(1_000_000))
            self.send(2, Bulk(10))

@conclave.protocol("block_and_probe")
class BlockAndProbe(conclave.Agent):
    '''sends a large message and then a datagram to the same peer'''
    def on_start(self):
        if self.id == 0:
            self.send(1, Bulk(1_000_000))
            self.send(1, Probe(1))
"""


def partition(begins, ends, **ends_of_link):
    return {"link": "partition", "from": begins, "until": ends, **(ends_of_link or {"between": ["source", "sink"]})}


class Faults(TcpTest):
    def test_a_partition_stalls_a_connection_until_a_retransmission_gets_through(self):
        # With a round trip of 100 ms the timeout is 300 ms. After the probe at 0.3 s it doubles: 0.6, 1.2, 2.4, 4.8, 9.6 s.
        for heals, retransmitted_ms, timeouts in ("0.2s", 300, 0), ("1s", 1200, 2), ("5s", 9600, 5):
            metrics = self.metrics(star(2, 100, 1000), [source(100), sink()], faults=[partition("0s", heals)])
            self.assert_latency(metrics, "max", retransmitted_ms + 50, 0.001)
            self.assertEqual((0, timeouts), (metrics["messages_dropped"], metrics["tcp"]["timeouts"]))

    def test_max_rto_limits_the_backoff(self):
        metrics = self.metrics(star(2, 100, 1000), [source(100), sink()], {"max_rto": "1s"}, faults=[partition("0s", "5s")])
        self.assert_latency(metrics, "max", 1200 + 4 * 1000 + 50, 0.001)

    def test_lost_acknowledgements_stall_a_transfer(self):
        back = partition("0s", "5s", senders="sink", receivers="source")
        metrics = self.metrics(star(2, 100, 1000), [source(20_000), sink()], faults=[back])
        self.assertEqual(0, metrics["tcp"]["lost_segments"])
        self.assertGreater(metrics["latency_ns"]["max"], 5e9)

    def test_a_long_partition_breaks_the_connection_and_the_next_message_opens_another(self):
        metrics = self.metrics(star(2, 100, 1000), [source(100, requests=5, every="4s"), sink()], {"user_timeout": "10s"},
                               faults=[partition("0s", "11s")])
        self.assertEqual((3, 2), (metrics["messages_dropped_by_reason"]["partition"], metrics["messages_delivered"]))
        self.assertEqual(1, metrics["tcp"]["broken_connections"])
        self.assert_latency(metrics, "max", 50)

    def test_an_outage_resets_the_connection(self):
        for host in "host-0", "host-1":
            metrics = self.metrics(star(2, 200, 1000), [source(1_000_000, requests=2, every="2s"), sink()],
                                   {"idle_restart": False}, outages=[{"host": host, "at": "1s", "until": "1.5s"}])
            self.assertEqual((1, 1), (metrics["messages_dropped_by_reason"]["host_off"], metrics["messages_delivered"]))
            self.assertEqual(1, metrics["tcp"]["reset_connections"])
            self.assert_latency(metrics, "max", 1300)  # from the initial window again

    def test_a_restart_of_either_process_resets_the_connection(self):
        for agent in "source", "sink":
            restart = {"behaviour": "crash_recover", "agents": agent, "at": "0.9s", "until": "1s"}
            metrics = self.metrics(star(2, 200, 1000), [source(1_000_000, requests=2, every="2s"), sink()],
                                   {"idle_restart": False}, faults=[restart])
            self.assertEqual((1, 1), (metrics["messages_dropped_by_reason"]["host_off"], metrics["messages_delivered"]))
            self.assertEqual(1, metrics["tcp"]["reset_connections"])
            self.assert_latency(metrics, "max", 1300)  # from the initial window again

    def test_a_restarted_process_gets_nothing_that_was_stalled_for_its_predecessor(self):
        restart = {"behaviour": "crash_recover", "agents": "sink", "at": "1s", "until": "2s"}
        metrics = self.metrics(star(2, 100, 1000), [source(100, requests=2, every="3s"), sink()],
                               faults=[partition("0s", "4s"), restart])
        self.assertEqual((1, 1), (metrics["messages_dropped"], metrics["messages_delivered"]))

    def test_the_wait_behind_a_timeout_is_for_the_repair(self):
        # The second message is written at 1 s. The first is repeated at 9.6 s, and its acknowledgement takes 100 ms.
        result = self.run_scenario(star(2, 100, 1000), [source(100, requests=2), sink()], faults=[partition("0s", "5s")])
        waited = result["metrics"]["tcp"]["waited_ns"]
        self.assertEqual(0, waited["for_window"])
        self.assertAlmostEqual((9600 + 8700) / 2, waited["for_repair"] / 1e6, delta=1)

    def test_loss_is_per_segment_and_throughput_follows_the_square_root_law(self):
        metrics = self.metrics(star(2, 40, 1000), [source(20_000_000), sink()], faults=[{"link": "loss", "probability": "1%"}])
        self.assertEqual(1, metrics["messages_delivered"])
        self.assertAlmostEqual(0.01, metrics["tcp"]["lost_segments"] / metrics["tcp"]["segments"], delta=0.003)
        window = math.sqrt(1.5 / 0.01)  # Mathis et al., 1997; Cubic is Reno-friendly at this size
        self.assert_latency(metrics, "max", 20_000_000 / SEGMENT / window * 40, 0.25)

    def test_a_datagram_bypasses_the_connection_and_can_be_lost(self):
        self.write("vote.py", VOTE)
        agents = [{"group": "node", "count": 2, "stack": ["block_and_probe"]}]
        metrics = self.metrics(star(2, 200, 1000), agents, python=["vote.py"])
        self.assert_latency(metrics, "min", 100)
        lossy = self.metrics(star(2, 200, 1000), agents, python=["vote.py"], faults=[{"link": "loss", "until": "1ms"}])
        self.assertEqual((1, 1), (lossy["messages_dropped"], lossy["messages_delivered"]))

    def test_a_partition_that_drops_one_message_for_ever_gets_a_note(self):
        def notes(*settings):
            schedule = PROJECT / "scenarios/schedules/hotstuff_lost_proposal.yaml"
            options = [word for setting in settings for word in ("--set", setting)]
            return " ".join(json.loads(self.conclave("run", schedule, "--no-trace", "--json", *options).stdout)["notes"])

        self.assertIn("also drops each retransmission", notes("network.transport=tcp"))
        self.assertNotIn("retransmission", notes())
        self.assertNotIn("retransmission", notes("network.transport=tcp", "heal_at=1s"))

    def test_a_stall_is_named_as_the_cause_of_open_work(self):
        result = self.run_scenario(star(2, 100, 1000), [source(100), sink()], faults=[partition("0s", "5s")], stop_at="8s",
                                   code=CHECK_FAILED)
        self.assertRegex(" ".join(result["causes"]), r"1 message was still in the send buffer of a TCP connection.*timeout")


class EndedSender(TcpTest):
    """A sender with a link of 10 Mbit/s writes 100 messages of 1 MB within 100 ms."""

    def delivered(self, stop, network=None, sinks=1, code=OK):
        """The numbers of the delivered messages, on which both executors must agree."""
        self.scenario(star(1 + sinks, 4, 10), [source(1_000_000, 100, "1ms", pattern="all"), sink(count=sinks)], network,
                      faults=[{"agents": "source", **stop}], stop_at="200s")
        exact = self.run_json("s.yaml", "--set", "executor=exact", "--trace", "--out", "run", code=code)
        windowed = self.run_json("s.yaml", "--set", "executor=windowed", "--threads", 2, "--no-trace", code=code)
        self.assertEqual(exact["fingerprint"], windowed["fingerprint"])
        metrics = exact["metrics"]
        self.assertEqual(metrics["messages_sent"], metrics["messages_delivered"] + metrics["messages_dropped"])
        self.events = list(map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:]))
        return sorted(event["message"] for event in self.events if event["event"] == "delivered")

    def test_only_the_send_buffer_outlives_a_killed_process(self):
        # By then 1.2 MB are acknowledged, and the buffer holds another 4.2 MB.
        kill = {"behaviour": "process_kill", "at": "1s", "lasts": "500s"}
        self.assertEqual([0, 1, 2, 3, 4], self.delivered(kill))
        drops = [(event["reason"], event["faults"]) for event in self.events if event["event"] == "dropped"]
        self.assertEqual([("host_off", [0])] * 95, drops)
        self.assertEqual(list(range(11)), self.delivered(kill, {"send_buffer": "10MB"}))
        self.assertEqual([0, 0, 1, 1, 2, 2, 3, 3], self.delivered(kill, {"queue": "fair"}, sinks=2))

    def test_a_restart_loses_the_bursts_that_wait_for_the_link(self):
        # Only the first message has left by the time of the restart.
        kill = {"behaviour": "process_kill", "at": "1s", "lasts": "10ms"}
        for network in {}, {"queue": "fair"}:
            with self.subTest(network=network):
                self.assertEqual([0], self.delivered(kill, network))

    def test_a_crash_after_a_step_sends_only_the_messages_of_that_step(self):
        crash = {"behaviour": "crash", "after": {"kinds": ["traffic_item"], "when": {"nth": 50}}}
        for network in {}, {"queue": "fair"}, {"transport": "none"}:
            with self.subTest(network=network):
                self.assertEqual([49], self.delivered(crash, network))
                self.assertEqual([], self.delivered({**crash, "queued": "lost"}, network, code=CHECK_FAILED))
        self.assertEqual([0, 1, 2, 3, 49], self.delivered({**crash, "queued": "sent"}))
        self.assertEqual([0, 1, 2, 3, 49], self.delivered({**crash, "behaviour": "process_kill", "lasts": "500s"}))

    def test_a_crash_after_a_step_leaves_an_idle_connection_its_window(self):
        crash = {"behaviour": "crash", "agents": "source", "after": {"kinds": ["traffic_item"], "when": {"nth": 3}}}
        plain, crashed = (self.metrics(star(2, 200, 1000), [source(1_000_000, requests=3, every="10s"), sink()],
                                       {"idle_restart": False}, faults=faults) for faults in ([], [crash]))
        self.assertEqual(plain["latency_ns"], crashed["latency_ns"])


def random_scenario(seed):
    """Streams of mixed sizes among few agents, on any kind of platform, with any faults."""
    generator = random.Random(seed)
    asymmetric = star(8, 20, 50)
    asymmetric["star"].update(download="5Mbps", spread="1ms")
    platform = generator.choice([star(8, 10, 20), star(8, 10, 20), star(3, 2, 100), asymmetric, regions(5, hosts=4),
                                 {"cluster": {"racks": 2, "hosts": 4, "uplink_bandwidth": "100Mbps"}}])
    agents = [source(generator.choice([10, 1300, 5000, 60_000]), requests=12, every=generator.choice(["1ms", "40ms"]),
                     name=name, to=other, count=4, pattern=generator.choice(["all", "all", "random"]), answers="50%",
                     generations=3, payload=f"{generator.choice([0, 3000])}B") for name, other in ("ab", "ba")]
    agents[0]["handling"] = generator.choice(["0s", "300us"])
    faults = [{"link": "loss", "probability": "5%"}, {"link": "jitter", "mean": "5ms"}, {"link": "duplicate"},
              {"link": "bandwidth", "limit": "2Mbps", "agents": "b[1]", "from": "10ms", "until": "200ms"},
              {"link": "partition", "senders": "a", "receivers": "b[0]", "from": "20ms", "until": "900ms"}]
    scenario = {"seed": seed, "platform": platform, "agents": agents, "stop_at": "600s",
                "network": {"transport": "tcp", "queue": generator.choice(["fifo", "fifo", "fair"]),
                            "idle_restart": generator.random() < 0.5,
                            **[{}, {"send_buffer": "10kB"}, {"receive_buffer": "5kB"}][seed % 3]},
                "faults": generator.sample(faults, generator.choice([0, 0, 1, 3]))}
    if "star" in platform and generator.random() < 0.25:
        scenario["outages"] = [{"host": "host-1", "at": "30ms", "until": generator.choice(["31ms", "300ms"])}]
    if generator.random() < 0.3:
        scenario["faults"].append({"behaviour": "crash_recover", "agents": "b[0..1]", "at": "35ms", "until": "60ms"})

    # TCP discards duplicates, and a short workload can be over before a sampled fault begins.
    scenario["expect"] = {"warnings": ["optional idle_link_fault", "optional fault_after_work"]}
    return scenario


class RandomTraffic(CliTest):
    @in_both_sizes
    def test_streams_arrive_once_and_in_order_on_both_executors(self):
        for seed in range(1, count(5, 31)):
            with self.subTest(seed=seed):
                scenario = random_scenario(seed)
                self.write("s.yaml", json.dumps(scenario))
                exact = self.run_json("s.yaml", "--set", "executor=exact", "--trace", "--out", "exact")
                for threads in 1, 3:
                    windowed = self.run_json("s.yaml", "--set", "executor=windowed", "--threads", threads, "--no-trace")
                    self.assertEqual(exact["fingerprint"], windowed["fingerprint"])
                    self.assertEqual(exact["metrics"], windowed["metrics"])
                metrics = exact["metrics"]
                self.assertEqual(metrics["messages_sent"], metrics["messages_delivered"] + metrics["messages_dropped"])
                self.assertEqual(metrics["messages_dropped"], metrics["messages_dropped_by_reason"]["host_off"])
                self.assertEqual(metrics["messages_delivered"], self.count_in_order("exact"))

    def count_in_order(self, folder):
        last, count = {}, 0
        for event in map(json.loads, (self.folder / folder / "trace.jsonl").read_text().splitlines()):
            if event.get("event") == "delivered":
                pair = event["from"], event["agent"]
                self.assertGreater(event["message"], last.get(pair, -1))
                last[pair], count = event["message"], count + 1
        return count


def voting_scenario(seed):
    """Groups that broadcast short and long messages over core links that they can fill."""
    generator = random.Random(seed)
    core, access = generator.choice(["5Mbps", "80Mbps", "300Mbps"]), generator.choice(["10Mbps", "100Mbps"])
    hosts = generator.choice([7, 8])  # With 7, some agents share a host.
    times = [["4ms", "20ms", "8ms"], ["20ms", "4ms", "60ms"], ["8ms", "60ms", "2ms"]]
    platform = generator.choice([
        {"regions": {"names": ["a", "b", "c"], "round_trips": times, "hosts": hosts, "bandwidth": access, "core_bandwidth": core}},
        {"cluster": {"racks": 3, "hosts": hosts, "bandwidth": access, "uplink_bandwidth": core}}])
    peers = source(0, name="peer", to="peer", count=12, pattern="all")
    peers["workload"] = {"requests": 20, "every": generator.choice(["200us", "5ms", "70ms"]),
                         "payload": generator.choice(["500B", "1kB", "3kB"]), "sizes": "uniform"}
    agents = [peers, {"group": "replica", "count": 10, "stack": ["pbft"], "handling": generator.choice(["0s", "50us"])},
              {"group": "client", "stack": ["consensus_client"],
               "workload": {"requests": 8, "every": "30ms", "payload": generator.choice(["100B", "3kB", "30kB"])}}]
    if hosts == 8 and generator.random() < 0.5:
        peers["access_link"] = {"upload": "20Mbps", "download": "200Mbps", "latency": "3ms"}
    restart = {"behaviour": "crash_recover", "agents": "replica[4]", "at": "35ms", "until": "60ms"}
    return {"seed": seed, "platform": platform, "agents": agents, "stop_at": generator.choice(["100ms", "60s"]),
            "network": {"transport": "tcp", "initial_window": generator.choice([10, 40])}, "checks": ["agreement"],
            "faults": [restart] if generator.random() < 0.3 else []}


class Batches(CliTest):
    def result(self, executor, threads=1):
        """A run that is cut off fails, because its work is open."""
        run = self.conclave("run", "s.yaml", "--json", "--no-trace", "--set", f"executor={executor}", "--threads", threads)
        self.assertIn(run.returncode, (OK, CHECK_FAILED), run.stderr)
        return json.loads(run.stdout)

    @in_both_sizes
    def test_broadcasts_cross_core_links_in_batches_as_they_do_copy_by_copy(self):
        for seed in range(1, count(9, 101)):
            with self.subTest(seed=seed):
                self.write("s.yaml", json.dumps(voting_scenario(seed)))
                exact = self.result("exact")
                for threads in 1, 3:
                    windowed = self.result("windowed", threads)
                    self.assertEqual(exact["fingerprint"], windowed["fingerprint"])
                    self.assertEqual(exact["metrics"], windowed["metrics"])


class Protocols(TcpTest):
    def test_batched_votes_give_the_fingerprint_of_the_exact_executor(self):
        for payload in 100, 30_000:
            agents = [{"group": "replica", "count": 40, "stack": ["pbft"], "handling": "5us"},
                      {"group": "client", "count": 1, "stack": ["consensus_client"],
                       "workload": {"requests": 6, "every": "3ms", "payload": f"{payload}B"}}]
            self.scenario(star(41, 4, 100), agents, stop_at="20s", checks=["agreement", {"progress": {"within": "5s"}}])
            exact, windowed = (self.run_json("s.yaml", "--no-trace", "--set", f"executor={name}") for name in ("exact", "windowed"))
            self.assertEqual(exact["fingerprint"], windowed["fingerprint"])

    def test_a_fault_that_never_acts_changes_nothing(self):
        for protocol, n in ("raft", 4), ("pbft", 4), ("pbft", 25), ("tendermint", 4), ("hotstuff", 4):
            with self.subTest(protocol=protocol, count=n):
                agents = [{"group": "replica", "count": n, "stack": [protocol], "handling": "5us"},
                          {"group": "client", "count": 1, "stack": ["consensus_client"],
                           "workload": {"requests": 3, "burst": 20, "every": "100ms", "start": "2s", "payload": "32B"}}]
                idle = {"faults": [{"link": "loss", "from": "5999999999ns"}], "expect": {"warnings": ["idle_link_fault"]}}
                plain, faulty = (self.run_scenario(star(n + 1, 100, 100), agents, stop_at="6s", **keys) for keys in ({}, idle))
                self.assertEqual(plain["fingerprint"], faulty["fingerprint"])
                self.assertEqual(plain["metrics"], {**faulty["metrics"], "faults": []})

    def test_derived_timers_outlast_slow_start(self):
        agents = [source(1_000_000, requests=3, every="20s"), sink()]
        for group in agents:
            group["stack"] = ["exactly_once", "traffic"]
        result = self.run_scenario(star(2, 200, 1000), agents, checks=["conservation"])
        self.assertLess(result["metrics"]["bytes_sent"], 3.2e6)

    def test_the_first_message_of_waku_s_study_is_a_cold_start(self):
        settings = ["network={transport: tcp, idle_restart: false}", "agents.peer.gossipsub.flood_bandwidth=100Mbps",
                    "agents.peer.gossip_peer.messages=1", "stop_at=17s"]
        result = self.run_json(PROJECT / "scenarios/published/waku_500kB.yaml", "--no-trace",
                               *(word for setting in settings for word in ("--set", setting)))
        self.assert_latency(result["outcome"]["gossip"], "mean", 6629, 0.15)

    def test_swarm_and_explore_run_over_tcp(self):
        tcp = ("--set", "network.transport=tcp", "--jobs", 1)
        self.expect(OK, self.conclave("swarm", PROJECT / "scenarios/swarm/exactly_once.yaml", "--seeds", 10, *tcp))
        self.expect(OK, self.conclave("explore", PBFT_4, "--schedules", 200, *tcp))
        self.expect(CHECK_FAILED, self.conclave("explore", PBFT_4, "--schedules", 20_000, "--byzantine", 2, *tcp))
        self.assertIn("tcp", self.run_json("found.yaml", "--no-trace", code=CHECK_FAILED)["metrics"])


class Excuses(TcpTest):
    def test_coverage_excuses_a_partition_that_can_stall_a_message_beyond_its_bound(self):
        agents = [{"group": "peer", "count": 6, "stack": ["flood", "gossip_peer"], "gossip_peer": {"messages": 1, "start": "2s"}}]
        for begins, ends, within, code in (("1s", "30s", "10s", OK), ("2s", "7s", "6s", OK),
                                           ("2s", "2.001s", "30ms", CHECK_FAILED), ("2.009s", "30s", "10ms", CHECK_FAILED)):
            with self.subTest(begins=begins, ends=ends):
                cut = partition(begins, ends, between=["peer[0..2]", "peer[3..5]"])
                result = self.run_scenario(star(6, 40, 100), agents, faults=[cut], checks=[{"coverage": {"within": within}}],
                                           code=code)
                self.assertEqual(code == OK, "3 receipts excused" in result["checks"][0]["detail"])

    def test_cbba_s_bound_on_rounds_does_not_apply_across_a_partition(self):
        agents = [{"group": "robot", "count": 4, "stack": ["cbba"], "cbba": {"tasks": 4, "capacity": 3, "quorum": True}}]
        cut = partition("0s", "4s", between=["robot[0..1]", "robot[2..3]"])
        result = self.run_scenario(star(4, 1, 100), agents, faults=[cut], checks=["cbba_bundles"], stop_at="60s")
        self.assertIn("cut off", result["checks"][0]["detail"])

    def test_a_member_that_is_cut_off_need_not_be_in_the_tree(self):
        agents = [{"group": "member", "count": 5, "stack": ["hierarchy_member"]},
                  {"group": "owner", "count": 1, "stack": ["job_owner"], "workload": {"requests": 2, "every": "50s"}}]
        self.run_scenario(star(6, 1, 100), agents, faults=[{"link": "partition", "agents": "member[2]"}], checks=["tree"],
                          stop_at="100s")


class Advice(TcpTest):
    def test_flows_have_no_transport(self):
        self.scenario(star(2, 1, 100), [source(1), sink()], {"model": "flow"})
        self.assertIn("flows have no transport", self.expect(USAGE, self.conclave("run", "s.yaml")).stderr)

    def test_large_messages_on_long_paths_get_a_note_without_tcp(self):
        def notes(payload, round_trip_ms, transport="none"):
            result = self.run_scenario(star(2, round_trip_ms, 100), [source(payload), sink()], {"transport": transport})
            return [note for note in result["notes"] if "slow start" in note]

        self.assertRegex(notes(1_000_000, 200)[0], r"1 MB takes 180 ms .* 1\.3\d* s")
        self.assertEqual([], notes(1_000_000, 1) + notes(10_000, 200) + notes(1_000_000, 200, "tcp"))


if __name__ == "__main__":
    unittest.main()
