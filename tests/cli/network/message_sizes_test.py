"""A message of any size gets its share of each link, keeps its place in its pair, and has one fate under both executors."""

import collections
import heapq
import itertools
import json
import math
import random
import statistics
import unittest
from typing import Any, NamedTuple

import sizes
from support import CHECK_FAILED, OK, CliTest

Json = dict[str, Any]
Link = tuple[int, str, float]  # Its place on a route, its name, and its nanoseconds for a byte.
PACKET_BYTES = 1500
HEADER_BYTES = 88
PLATFORMS = ["star", "uneven", "hosts", "regions"]
BYSTANDER = {"group": "bystander", "hosts": ["host-0"], "stack": ["traffic"]}


class Copy(NamedTuple):
    sender: int
    receiver: int
    number: int
    size: int
    sent_ns: int
    took_ns: int


class Network:
    """Links of 100 Mbit/s, which are 1 ms long in all. Each agent is a group, so that it can have its own link and load."""

    def __init__(self, kind: str, count: int, draw: random.Random) -> None:
        self.kind, self.count = kind, count
        self.up = [draw.choice([100, 40, 10]) if kind == "uneven" else 100 for _ in range(count)]
        self.down = [draw.choice([100, 40, 10]) if kind == "uneven" else 100 for _ in range(count)]
        self.core = draw.choice([40, 200])

    def host(self, agent: int) -> str:
        if self.kind == "regions":
            return f"{'xy'[agent % 2]}-{agent // 2}"
        return f"host-{agent // 2 if self.kind == 'hosts' else agent}"

    def route(self, sender: int, receiver: int) -> list[Link]:
        route = [(0, f"own {sender}", 8000 / self.up[sender]), (4, f"own {receiver}", 8000 / self.down[receiver])]
        if self.kind == "hosts":
            route += [(1, self.host(sender), 80), (3, self.host(receiver), 80)]
        if self.kind == "regions" and sender % 2 != receiver % 2:
            route.append((2, f"core {sender % 2}", 8000 / self.core))
        return sorted(route)

    def scenario(self, loads: dict[int, tuple[Json, Json]]) -> Json:
        """`loads` has the options of `traffic` and the workload of each agent that sends."""
        platform: Json = {"star": {"hosts": self.count, "latency": "500us", "bandwidth": "100Mbps"}}
        if self.kind == "regions":
            platform = {"regions": {"names": ["x", "y"], "hosts": self.count, "round_trips": [["2ms", "2ms"], ["2ms", "2ms"]],
                                    "bandwidth": "100Mbps", "core_bandwidth": f"{self.core}Mbps"}}

        groups = [{"group": f"a{agent}", "hosts": [self.host(agent)], "stack": ["traffic"]} for agent in range(self.count)]
        for agent, group in enumerate(groups):
            if self.kind == "uneven":
                group["access_link"] = {"upload": f"{self.up[agent]}Mbps", "download": f"{self.down[agent]}Mbps"}
            if agent in loads:
                group["traffic"], group["workload"] = loads[agent]
        return {"platform": platform, "agents": groups}


def round_robin_ns(network: Network, copies: list[Copy]) -> list[float]:
    """The time of each copy if every link serves the pairs packet by packet in turn, and forwards from the first bit."""
    waiting = collections.defaultdict(list)
    routes = [network.route(copy.sender, copy.receiver) for copy in copies]
    for index, copy in enumerate(copies):
        packets = [(copy.size - 1) % PACKET_BYTES + 1] + [PACKET_BYTES] * ((copy.size - 1) // PACKET_BYTES)
        waiting[routes[index][0]] += [(copy.sent_ns, copy.sent_ns, index, size) for size in packets]

    ends = [0.0] * len(copies)
    for link in sorted({link for route in routes for link in route}):
        arrivals = collections.deque(sorted(waiting[link], key=lambda packet: packet[0]))
        turns, order, next_turn, served, now = [], itertools.count(), {}, 0, 0.0
        while arrivals or turns:
            if not turns and arrivals[0][0] > now + 1e-3:
                now, next_turn = arrivals[0][0], {}
            while arrivals and arrivals[0][0] <= now + 1e-3:
                packet = arrivals.popleft()
                pair = copies[packet[2]][:2]
                turn = max(served, next_turn.get(pair, 0))
                next_turn[pair] = turn + packet[3]
                heapq.heappush(turns, (turn, next(order), packet))

            served, _, (_, last_bit, index, size) = heapq.heappop(turns)
            first_bit, now = now, now + size * link[2]
            ends[index] = max(last_bit, now)
            for later in routes[index][routes[index].index(link) + 1:][:1]:
                waiting[later].append((first_bit, ends[index], index, size))
    return [end - copy.sent_ns for end, copy in zip(ends, copies)]


class MessageSizes(CliTest):
    def simulate(self, scenario: Json, *arguments: Any) -> Json:
        path = self.write("s.yaml", json.dumps({"stop_at": "600s", **scenario}))
        done = self.conclave("run", path, "--json", "--cause-runs", 0, "--out", "out", *arguments)
        self.assertIn(done.returncode, (OK, CHECK_FAILED), done.stderr)
        return json.loads(done.stdout)

    def deliveries(self, scenario: Json) -> list[Copy]:
        """The copies in the order of their delivery. Their times leave out the latency."""
        self.simulate(scenario, "--trace")
        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        sent = {(event["agent"], event["message"]): event for event in events if event["event"] == "sent"}
        ends = [(sent[event["from"], event["message"]], event) for event in events if event["event"] == "delivered"]
        return [Copy(first["agent"], last["agent"], first["message"], first["bytes"], first["t"],
                     last["t"] - first["t"] - 1_000_000) for first, last in ends]


class Shares(MessageSizes):
    def random_load(self, network: Network, draw: random.Random) -> Json:
        """Agents send to one of a few others, in bursts, at up to about the rate of their links."""
        size = round(math.exp(draw.uniform(math.log(4e3), math.log(3e5))))
        receivers = draw.sample(range(network.count), draw.choice([1, 3, network.count]))
        loads = {}
        for agent in range(network.count):
            others = [other for other in receivers if network.host(other) != network.host(agent)]
            every_ns = round(size * 80 * network.count / len(receivers) * draw.uniform(0.5, 4))
            workload = {"requests": 5, "arrivals": "poisson", "every": f"{every_ns}ns", "payload": f"{size}B",
                        "sizes": {"distribution": "lognormal", "shape": 0.7, "cap": "1MB"}}
            if others:
                loads[agent] = {"to": f"a{draw.choice(others)}"}, workload
        return network.scenario(loads)

    @sizes.in_both_sizes
    def test_times_are_those_of_round_robin_by_packets(self) -> None:
        errors = collections.defaultdict(list)
        for seed in range(sizes.count(24, 200)):
            draw = random.Random(seed)
            network = Network(PLATFORMS[seed % len(PLATFORMS)], draw.randint(6, 14), draw)
            copies = sorted(self.deliveries({"seed": seed, **self.random_load(network, draw)}))
            for copy, expected_ns in zip(copies, round_robin_ns(network, copies)):
                errors[copy.size > 24_000].append(abs(copy.took_ns / expected_ns - 1))

        self.assertGreater(min(len(errors[True]), len(errors[False])), 200)
        self.assertLessEqual(statistics.mean(errors[True]), 0.015)
        self.assertLessEqual(statistics.mean(errors[False]), 0.05)

    def times_of_sizes(self, kind: str, uploads: int, payloads: list[int]) -> tuple[list[Copy], float]:
        """Agent 2 sends one message after the other to agent 1, whose link the uploads fill throughout."""
        network = Network(kind, 4 + uploads, random.Random(1))
        byte_ns = max(link[2] for link in network.route(2, 1))
        starts_ns = itertools.accumulate((round(2 * (uploads + 1) * (size + 4000) * byte_ns) for size in payloads), initial=10**8)
        self.write("sizes.csv", "time,bytes\n" + "".join(f"{start}ns,{size}\n" for start, size in zip(starts_ns, payloads)))

        loads = {agent: ({"to": "a1", "burst": 100}, {"requests": 1, "payload": "1GB"}) for agent in range(4, 4 + uploads)}
        loads[2] = {"to": "a1"}, {"replay": {"file": "sizes.csv", "payload": "bytes"}}
        copies = self.deliveries({**network.scenario(loads), "stop_at": "100h"})
        return [copy for copy in copies if copy.sender == 2], byte_ns

    def test_no_step_in_the_size_makes_the_time_jump(self) -> None:
        steps = math.ceil(math.log(10e6 / 100, 1.01))
        payloads = sorted({round(100 * 1.01 ** step) for step in range(steps + 1)} | {PACKET_BYTES - HEADER_BYTES + 1})
        for kind, uploads in itertools.product(PLATFORMS, (0, 8)):
            with self.subTest(kind=kind, uploads=uploads):
                copies, byte_ns = self.times_of_sizes(kind, uploads, payloads)
                self.assertEqual(len(payloads), len(copies))
                if uploads == 0:
                    self.assertEqual([round(copy.size * byte_ns) for copy in copies], [copy.took_ns for copy in copies])

                pairs = uploads + 1
                for smaller, larger in zip(copies, copies[1:]):
                    share_ns = (larger.size - smaller.size) * byte_ns * pairs
                    self.assertLessEqual(abs(larger.took_ns - smaller.took_ns), share_ns + PACKET_BYTES * byte_ns * pairs, larger)

    def test_a_packet_interrupts_the_large_message_of_another_pair(self) -> None:
        loads = {0: ({"to": "a2"}, {"requests": 1, "payload": "600kB"}),
                 1: ({"to": "a2"}, {"requests": 1, "payload": "200B", "start": "300ms"})}
        limit = {"link": "bandwidth", "limit": "3Mbps", "agents": "a2"}
        small = self.deliveries({**Network("star", 3, random.Random(1)).scenario(loads), "faults": [limit]})[0]
        self.assertAlmostEqual(small.size * 8000 / 3, small.took_ns, delta=1)

    def test_duplicates_take_the_time_of_the_receiving_link_at_every_size(self) -> None:
        for size, (gap_ns, apart) in itertools.product((PACKET_BYTES, PACKET_BYTES + 1, 100_000), ((1000, False), (10**9, True))):
            with self.subTest(size=size, gap_ns=gap_ns):
                loads = {1: ({"to": "a0"}, {"requests": 1, "payload": f"{size - HEADER_BYTES}B"})}
                scenario = {**Network("star", 2, random.Random(1)).scenario(loads),
                            "faults": [{"link": "duplicate", "copies": 3, "gap": f"{gap_ns}ns"}]}
                self.assertEqual([80 * size + copy * (gap_ns if apart else 80 * size) for copy in range(4)],
                                 [copy.took_ns for copy in self.deliveries(scenario)])


class Priorities(MessageSizes):
    def beside_a_limited_agent(self, traffic: Json, workload: Json) -> list[Copy]:
        """Agent 0 has a quarter of the rate of its host, and its second message has a priority. Agent 1 has the same host."""
        self.write("sizes.csv", "time,bytes\n0s,1\n1ms,1000000\n")
        loads = {0: ({"to": "a2"}, {"replay": {"file": "sizes.csv", "payload": "bytes"}}), 1: ({"to": "a4", **traffic}, workload)}
        copies = self.deliveries({**Network("hosts", 5, random.Random(1)).scenario(loads),
                                  "messages": [{"when": {"fields": {"number": 2}}, "priority": 1}],
                                  "faults": [{"link": "bandwidth", "agents": "a0", "limit": "25Mbps"}]})
        [_, urgent] = [copy for copy in copies if copy.sender == 0]
        self.assertAlmostEqual(320 * urgent.size, urgent.took_ns, delta=2 * 80 * PACKET_BYTES)
        return [copy for copy in copies if copy.sender == 1]

    def test_a_limited_agent_leaves_the_rest_of_its_host_to_lower_priorities(self) -> None:
        [packet] = self.beside_a_limited_agent({}, {"requests": 1, "payload": "100B", "start": "10ms"})
        self.assertEqual(80 * packet.size, packet.took_ns)
        [body] = self.beside_a_limited_agent({}, {"requests": 1, "payload": "500kB", "start": "10ms"})
        self.assertAlmostEqual(80 * body.size * 4 / 3, body.took_ns, delta=80 * PACKET_BYTES)

    def test_packets_of_a_lower_priority_do_not_delay_a_limited_agent(self) -> None:
        flood = self.beside_a_limited_agent({"burst": 4000}, {"requests": 1, "payload": "1400B", "start": "10ms"})
        self.assertAlmostEqual(80 * 1000 * flood[0].size * 4 / 3, flood[999].took_ns, delta=2 * 80 * PACKET_BYTES)

    def test_a_pair_with_several_priorities_has_one_share_of_the_receiving_link(self) -> None:
        """The messages of agent 1 have the priorities 0, 1 and 2. They begin together, or each interrupts the one before."""
        rules = [{"when": {"fields": {"number": priority + 1}}, "priority": priority} for priority in (1, 2)]
        for apart_us, neighbours in itertools.product((0, 4000), ([], [{**BYSTANDER, "access_link": {"download": "10Mbps"}}])):
            with self.subTest(apart_us=apart_us, neighbours=neighbours):
                self.write("sizes.csv", "time,bytes\n" + "".join(f"{turn * apart_us}us,100000\n" for turn in range(3)))
                loads = {1: ({"to": "a0"}, {"replay": {"file": "sizes.csv", "payload": "bytes"}}),
                         2: ({"to": "a0"}, {"requests": 1, "payload": "200kB", "start": "0s"})}
                scenario = {**Network("star", 3, random.Random(1)).scenario(loads), "messages": rules}
                scenario["agents"][0]["access_link"] = {"download": "10Mbps"}
                copies = self.deliveries({**scenario, "agents": scenario["agents"] + neighbours})

                self.assertEqual([2, 1, 0], [copy.number for copy in copies if copy.sender == 1])
                [other] = [copy for copy in copies if copy.sender == 2]
                self.assertAlmostEqual(2 * 800 * other.size, other.took_ns, delta=4 * 800 * PACKET_BYTES)


class Cuts(MessageSizes):
    def uploads(self, start: str) -> Json:
        """Agents 2 and 4 begin long uploads to agent 0, and agent 6 sends 100 kB to it at `start`."""
        loads = {agent: ({"to": "a0"}, {"requests": 1, "payload": "10MB", "start": "0s"}) for agent in (2, 4)}
        loads[6] = {"to": "a0"}, {"requests": 1, "payload": "100kB", "start": start}
        return Network("star", 7, random.Random(1)).scenario(loads)

    def test_a_body_that_is_cut_leaves_the_link_of_its_receiver(self) -> None:
        partition = {"link": "partition", "between": [["a2", "a4"], "a0"], "from": "20ms", "until": "100s"}
        elsewhere = {"link": "partition", "between": ["a1", "a0"], "from": "10ms", "until": "100s"}
        outage = {"at": "20ms", "until": "21ms"}
        cases = {
            "a partition": {"faults": [partition]},
            "one that ends before the last packet": {"faults": [{**partition, "until": "21ms"}]},
            "one after another that spares the bodies": {"faults": [elsewhere, partition]},
            "one for each sender": {"faults": [{**partition, "between": ["a2", "a0"]},
                                               {**partition, "between": ["a4", "a0"], "from": "25ms"}]},
            "one for most messages": {"faults": [{**partition, "probability": "99%"}]},
            "one beside a delay": {"faults": [partition, {"link": "slow", "by": "5ms", "senders": ["a2", "a4"]}]},
            "outages at the senders": {"outages": [{"link": f"host-{host}.link", **outage} for host in (2, 4)]},
            "an outage at the receiver": {"outages": [{"link": "host-0.link", **outage}]}}

        for name, cut in cases.items():
            with self.subTest(name):
                scenario = {**self.uploads("30ms"), **cut}
                self.assertEqual([(6, 80 * (100_000 + HEADER_BYTES))],
                                 [(copy.sender, copy.took_ns) for copy in self.deliveries(scenario)])
                runs = [self.simulate({**scenario, "executor": executor}, "--no-trace", "--threads", threads)
                        for executor, threads in (("exact", 1), ("windowed", 1), ("windowed", 2))]
                self.assertEqual(1, len({run["fingerprint"] for run in runs}))

    def test_a_body_that_queues_at_a_link_loses_its_turn_in_an_outage(self) -> None:
        """Both messages of agent 2 have reached the slow link by 170 ms. The first would be through after 800 ms."""
        loads = {2: ({"to": "a0", "burst": 2}, {"requests": 1, "payload": "1MB", "start": "0s"}),
                 4: ({"to": "a0"}, {"requests": 1, "payload": "2MB", "start": "300ms"})}
        scenario = {**Network("star", 5, random.Random(1)).scenario(loads),
                    "outages": [{"link": "host-0.link", "at": "200ms", "until": "300ms"}]}
        scenario["agents"][0]["access_link"] = {"download": "10Mbps"}

        for neighbours in [], [{**BYSTANDER, "access_link": {"download": "10Mbps"}}]:
            with self.subTest(neighbours=neighbours):
                second, other = self.deliveries({**scenario, "agents": scenario["agents"] + neighbours})
                self.assertEqual((2, 1), (second.sender, second.number))
                self.assertAlmostEqual(300e6 + 2 * 800 * second.size, second.took_ns, delta=5e6)
                self.assertAlmostEqual(800 * (second.size + other.size), other.took_ns, delta=5e6)

    def test_a_body_leaves_the_link_of_its_sender_after_an_outage(self) -> None:
        """The first message would need 160 ms. The second waits behind it, and the third comes after the outage."""
        self.write("sizes.csv", "time,bytes\n0s,2000000\n0s,100000\n50ms,100\n")
        loads = {2: ({"to": "a0"}, {"replay": {"file": "sizes.csv", "payload": "bytes"}})}
        scenario = {**Network("star", 3, random.Random(1)).scenario(loads),
                    "outages": [{"link": "host-2.link", "at": "20ms", "until": "30ms"}]}

        for neighbours in [], [BYSTANDER], [{**BYSTANDER, "hosts": ["host-2"]}]:
            with self.subTest(neighbours=neighbours):
                second, third = self.deliveries({**scenario, "agents": scenario["agents"] + neighbours})
                self.assertAlmostEqual(30e6 + 80 * second.size, second.took_ns, delta=2 * 80 * PACKET_BYTES)
                self.assertEqual(80 * third.size, third.took_ns)

    def test_a_body_from_beyond_the_range_takes_no_share(self) -> None:
        for neighbours in [], [BYSTANDER]:
            scenario = {**self.uploads("30ms"), "network": {"range": {"within": 100}}}
            for agent, group in enumerate(scenario["agents"]):
                group["places"] = {"at": [[500 if agent in (2, 4) else 0, 0]]}
            copies = self.deliveries({**scenario, "agents": scenario["agents"] + neighbours})
            self.assertEqual([(6, 80 * (100_000 + HEADER_BYTES))], [(copy.sender, copy.took_ns) for copy in copies])

    def test_a_body_has_its_share_until_it_is_cut(self) -> None:
        partition = {"link": "partition", "between": [["a2", "a4"], "a0"], "from": "20ms", "until": "100s"}
        [copy] = self.deliveries({**self.uploads("8ms"), "faults": [partition]})
        self.assertAlmostEqual(80 * copy.size + 12_000_000 * 2 / 3, copy.took_ns, delta=2 * 80 * PACKET_BYTES)

    def test_a_partition_spares_the_bodies_that_have_left_their_senders(self) -> None:
        partition = {"link": "partition", "between": [["a2", "a4"], "a0"], "from": f"{80 * (10**7 + HEADER_BYTES)}ns"}
        scenario = self.uploads("900ms")
        self.assertEqual(self.deliveries(scenario), self.deliveries({**scenario, "faults": [{**partition, "until": "100s"}]}))


class Bystanders(MessageSizes):
    """An idle agent on the receiver's host makes the link of that host a shared one."""

    def with_and_without_bystander(self, scenario: Json) -> list[list[Copy]]:
        return [self.deliveries({**scenario, "agents": scenario["agents"] + more}) for more in ([], [BYSTANDER])]

    def test_link_faults_act_before_the_link_of_the_receiving_host(self) -> None:
        faults = [{"link": "loss", "probability": "50%"}, {"link": "slow", "by": "500ms", "probability": "50%"}]
        for fault, payload in itertools.product(faults, ("1kB", "100kB")):
            with self.subTest(fault=fault, payload=payload):
                loads = {agent: ({"to": "a0"}, {"requests": 1, "payload": payload}) for agent in range(1, 12)}
                scenario = {**Network("star", 12, random.Random(1)).scenario(loads), "faults": [fault]}
                alone, beside = self.with_and_without_bystander(scenario)
                self.assertLess(sum(copy.took_ns < 400_000_000 for copy in alone), 11)
                self.assertEqual(len(alone), len(beside))
                for own, shared in zip(alone, beside):
                    self.assertAlmostEqual(own.took_ns, shared.took_ns, delta=0 if payload == "1kB" else 2 * 80 * PACKET_BYTES)

    def test_a_lost_copy_of_a_batch_takes_no_time_of_the_card(self) -> None:
        source = {"group": "source", "count": 2, "stack": ["traffic"], "traffic": {"to": "sink", "pattern": "all"},
                  "workload": {"requests": 1, "payload": "100B"}}
        sink = {"group": "sink", "count": 64, "hosts": ["host-2"], "stack": ["traffic"]}
        scenario = {"platform": {"star": {"hosts": 3, "latency": "500us", "bandwidth": "100Mbps"}}, "agents": [source, sink],
                    "faults": [{"link": "loss", "probability": "100%", "senders": "source[0]"}]}
        copies = self.deliveries(scenario)
        self.assertEqual([80 * copies[0].size * (rank + 1) for rank in range(64)], [copy.took_ns for copy in copies])


class Order(MessageSizes):
    def test_a_large_message_stays_behind_a_packet_at_a_slower_receiver(self) -> None:
        self.write("sizes.csv", "time,bytes\n0s,200\n0s,1600\n")
        source = {"group": "source", "stack": ["traffic"], "traffic": {"to": "sink"},
                  "workload": {"replay": {"file": "sizes.csv", "payload": "bytes"}}}
        sink = {"group": "sink", "stack": ["traffic"], "access_link": {"download": "50Mbps"}}
        self.assertEqual([0, 1], [copy.number for copy in self.deliveries({"agents": [source, sink]})])

    @sizes.in_both_sizes
    def test_a_pair_stays_in_order_with_sizes_around_a_packet_on_uneven_links(self) -> None:
        for seed in range(sizes.count(12, 120)):
            draw = random.Random(seed)
            network = Network(["uneven", "regions", "hosts"][seed % 3], 6, draw)
            workload = {"requests": 100, "arrivals": "poisson", "every": draw.choice(["50us", "500us", "3ms"]),
                        "payload": "1400B", "sizes": {"distribution": "lognormal", "shape": 1.2, "cap": "100kB"}}
            scenario = network.scenario({agent: ({"to": f"a{agent % 2}"}, workload) for agent in range(2, 6)})
            limit = {"link": "bandwidth", "agents": f"a{draw.randrange(3)}", "limit": "5Mbps", "from": draw.choice(["0s", "3ms"])}

            with self.subTest(seed=seed):
                copies = self.deliveries({"seed": seed, **scenario, "faults": [limit] if seed % 2 else []})
                self.assertEqual(400, len(copies))
                self.assertEqual({False, True}, {copy.size > PACKET_BYTES for copy in copies})
                self.assertEqual(sorted(copies), sorted(copies, key=lambda copy: copy[:2]))


class Executors(MessageSizes):
    def disturbed_broadcasts(self, seed: int) -> Json:
        """Groups of 64 or more broadcast in batches. A crash or an outage comes while the links are busy."""
        draw = random.Random(seed)
        count = draw.choice([5, 12, 70])
        busy_us = count * 2000
        at, until = (f"{round(busy_us * share)}us" for share in sorted([draw.random(), draw.random() + 0.01]))
        platform = draw.choice([
            {"star": {"bandwidth": "100Mbps"}}, {"star": {"bandwidth": "100Mbps", "hosts": count // 2}},
            {"star": {"upload": "100Mbps", "download": "30Mbps"}},
            {"regions": {"names": ["x", "y"], "round_trips": [["2ms", "10ms"], ["10ms", "2ms"]], "bandwidth": "100Mbps",
                         "core_bandwidth": draw.choice(["50Mbps", "1Gbps"])}}])
        host = "x-1" if "regions" in platform else "host-1"

        faults = [{"link": "loss", "probability": "10%", "from": at}, {"link": "duplicate", "probability": "10%"},
                  {"link": "reorder", "probability": "20%", "spread": "5ms"},
                  {"link": "partition", "between": ["peer[0..1]", "peer[2..4]"], "from": at, "until": until},
                  {"link": "bandwidth", "agents": "peer[1..2]", "limit": "10Mbps", "from": at, "until": until},
                  {"behaviour": "crash", "agents": "peer[3]", "at": at}]
        outages = [{"host": host, "at": at, "until": until}, {"link": f"{host}.link", "at": at, "until": until}]
        workload = {"requests": 3, "arrivals": draw.choice(["poisson", "periodic"]), "every": f"{busy_us // 3}us",
                    "payload": draw.choice(["1400B", "10kB"]), "sizes": {"distribution": "lognormal", "shape": 1, "cap": "100kB"}}
        return {"seed": seed, "platform": platform, "faults": draw.sample(faults, draw.choice([0, 1, 1, 3])),
                "outages": draw.sample(outages, draw.choice([0, 0, 1])),
                "messages": [{"when": {"fields": {"number": 2}}, "priority": 1}] if draw.random() < 0.3 else [],
                "agents": [{"group": "peer", "count": count, "stack": ["traffic"], "workload": workload,
                            "traffic": {"pattern": draw.choice(["all", "all", "random"])}}]}

    @sizes.in_both_sizes
    def test_both_executors_agree_and_account_for_every_copy(self) -> None:
        for seed in range(sizes.count(16, 120)):
            with self.subTest(seed=seed):
                scenario = self.disturbed_broadcasts(seed)
                exact = self.simulate({**scenario, "executor": "exact"}, "--no-trace")
                metrics = exact["metrics"]
                self.assertEqual(metrics["messages_sent"] + metrics["messages_duplicated"],
                                 metrics["messages_delivered"] + metrics["messages_dropped"])

                for threads in 1, 2:
                    windowed = self.simulate({**scenario, "executor": "windowed"}, "--no-trace", "--threads", threads)
                    self.assertEqual((exact["fingerprint"], metrics), (windowed["fingerprint"], windowed["metrics"]))


if __name__ == "__main__":
    unittest.main()
