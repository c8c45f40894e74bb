"""The timers and buffers of delivery layers follow the offered messages, and not the size of the group."""

import unittest

import yaml

from support import CHECK_FAILED, CliTest

SPARSE = """\
platform: { regions: { names: [a, b], round_trips: [[2ms, 200ms], [200ms, 2ms]] } }
agents:
  - { group: peer, count: %d, stack: [exactly_once, fifo, traffic], traffic: { pattern: random },
      workload: { arrivals: poisson, rate: 100/s, duration: 3s, payload: 256kB } }
faults: [{ link: loss, probability: 2%% }]
"""
FAN_IN = """\
platform: { star: { latency: 10ms } }
agents:
  - { group: sender, count: 500, stack: [exactly_once, traffic], traffic: { to: sink }, workload: { %s, payload: 1MB } }
  - { group: sink, stack: [exactly_once, traffic] }
"""
BYSTANDERS = """\
platform: { star: { latency: 10ms, bandwidth: 10Mbps } }
agents:
  - { group: replica, count: 4, stack: [at_least_once, pbft] }
  - { group: client, stack: [at_least_once, consensus_client], workload: { requests: 1, payload: 100kB } }
  - { group: bystander, count: %d, stack: [traffic] }
"""
BURST = """\
agents:
  - { group: a, stack: [exactly_once, fifo, traffic], traffic: { to: b, burst: 70000 }, workload: { requests: 1 } }
  - { group: b, stack: [exactly_once, fifo, traffic] }
"""
OVERTAKEN = """\
agents:
  - { group: a, stack: [at_most_once, traffic], traffic: { to: b }, workload: { requests: 3000, rate: 50000/s } }
  - { group: b, stack: [at_most_once, traffic] }
faults: [{ link: reorder, probability: 20%, spread: 50ms }]
"""
ANSWERED = """\
agents:
  - { group: a, stack: [at_most_once, traffic], traffic: { to: b, pattern: all }, workload: { requests: 100, every: 100us } }
  - { group: b, count: 40, stack: [at_most_once, traffic], traffic: { to: hub, answers: 100% } }
  - { group: hub, stack: [at_most_once, traffic], traffic: { to: sink, answers: 100% } }
  - { group: sink, stack: [at_most_once, traffic] }
faults: [{ link: reorder, probability: 20%, spread: 300ms }]
"""
LOSSY_STREAM = """\
agents:
  - { group: a, stack: [fifo, traffic], traffic: { to: b }, workload: { requests: 30000, rate: 50000/s } }
  - { group: b, stack: [fifo, traffic] }
faults: [{ link: loss, probability: 10% }]
"""
BROADCASTS = """\
platform: { star: { latency: 50ms } }
agents: [{ group: replica, count: 4, stack: [bracha], workload: { requests: 1100, every: 100us } }]
"""
PUBLICATIONS = """\
platform: { star: { latency: 50ms } }
agents:
  - { group: peer, count: 5, stack: [%s, gossip_peer], gossip_peer: { messages: %d, publishers: 1, every: 10us, payload: 100B } }
"""
FLOOD = """\
platform: { star: { bandwidth: 10Mbps } }
agents:
  - { group: peer, count: 1000, stack: [flood, gossip_peer], overlay: { random_regular: { degree: 6 } },
      gossip_peer: { messages: 1, payload: 1MB } }
"""
SHARED_LINK = """\
platform: { star: { bandwidth: 10Mbps } }
agents:
  - { group: sender, count: %(senders)d, stack: [%(stack)s], traffic: { to: sink, burst: %(sinks)d },
      workload: { requests: 1, payload: 100kB } }
  - { group: sink, count: %(sinks)d, stack: [%(stack)s] }
"""


class LoadTest(CliTest):
    def simulate(self, scenario):
        return self.run_json(self.write("s.yaml", scenario), "--no-trace", "--out", "out")

    def recorded(self, component):
        """The options of a component of the first group, after the latest run."""
        return yaml.safe_load((self.folder / "out/scenario.yaml").read_text())["agents"][0][component]


class Timers(LoadTest):
    def test_a_lost_message_is_repeated_as_soon_in_a_large_group(self):
        for peers in 30, 1500:
            with self.subTest(peers=peers):
                result = self.simulate(SPARSE % peers)
                self.assertGreater(result["outcome"]["delivery"]["retransmissions"], 0)
                self.assertLess(result["performance"]["latency_ns"]["max"], 3e9)

    def test_a_fan_in_causes_no_retransmission(self):
        for workload in "requests: 1", "requests: 1, every: 1s, phase: random":
            with self.subTest(workload):
                delivery = self.simulate(FAN_IN % workload)["outcome"]["delivery"]
                self.assertEqual((500, 0), (delivery["delivered"], delivery["retransmissions"]))

    def test_idle_agents_change_no_option(self):
        self.simulate(BYSTANDERS % 1)
        few = self.recorded("at_least_once")
        self.simulate(BYSTANDERS % 500)
        self.assertEqual(few, self.recorded("at_least_once"))


class Bounds(LoadTest):
    def test_messages_that_share_a_link_are_awaited_although_none_arrives_for_minutes(self):
        for stack in "traffic", "exactly_once, traffic":
            for senders, sinks in (2000, 1), (1, 2000):
                with self.subTest(stack=stack, senders=senders):
                    result = self.simulate(SHARED_LINK % {"stack": stack, "senders": senders, "sinks": sinks})
                    self.assertEqual(2000, result["work"]["messages"]["completed"])

    def test_simultaneous_broadcasts_are_awaited(self):
        result = self.simulate("agents: [{ group: peer, count: 40, stack: [bracha], workload: { requests: 1, payload: 1MB } }]")
        self.assertEqual(40, result["work"]["broadcasts"]["completed"])

    def test_a_large_publication_is_awaited(self):
        self.assertEqual([1], [work["completed"] for work in self.simulate(FLOOD)["work"].values()])

    def test_a_cut_of_a_shared_link_still_fails(self):
        cut = "faults: [{ link: partition, agents: sender, from: 10s }]\n"
        scenario = self.write("s.yaml", SHARED_LINK % {"stack": "traffic", "senders": 1, "sinks": 2000} + cut)
        self.assertEqual(0, self.run_json(scenario, "--no-trace", code=CHECK_FAILED)["work"]["messages"]["completed"])


class Buffers(LoadTest):
    def assert_complete(self, scenario, units):
        self.assertEqual([units], [work["completed"] for work in self.simulate(scenario)["work"].values()])

    def test_a_burst_is_delivered(self):
        self.assert_complete(BURST, 70_000)

    def test_overtaken_messages_are_delivered(self):
        self.assert_complete(OVERTAKEN, 3000)

    def test_answers_are_delivered(self):
        self.assertEqual(3 * 4000, self.simulate(ANSWERED)["outcome"]["delivery"]["delivered"])

    def test_concurrent_broadcasts_are_delivered(self):
        self.assert_complete(BROADCASTS, 4400)

    def test_concurrent_publications_are_delivered(self):
        self.assert_complete(PUBLICATIONS % ("coded", 1500), 1500)
        self.assert_complete(PUBLICATIONS % ("push_pull", 12_000), 12_000)

    def test_a_burst_of_publications_is_delivered_over_tcp(self):
        scenario = (PUBLICATIONS % ("gossipsub", 400)).replace("payload: 100B", "payload: 1kB, start: 3s")
        self.assert_complete(scenario + "network: { transport: tcp }\n", 400)

    def test_a_fast_stream_keeps_its_messages_for_repairs(self):
        self.assert_complete(LOSSY_STREAM, 30_000)

    def test_a_stated_buffer_still_drops(self):
        result = self.run_json(self.write("s.yaml", BURST), "--no-trace",
                               "--set", "agents.a.traffic.burst=100", "--set", "agents.a.exactly_once.buffer=60")
        self.assertEqual(60, result["work"]["messages"]["completed"])


if __name__ == "__main__":
    unittest.main()
