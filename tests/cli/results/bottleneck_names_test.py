"""A bottleneck has its agent's name, and a run says if it measures its load generator."""

import unittest

from support import CHECK_FAILED, OK, CliTest

OPEN_LOOP = """\
platform: { star: { latency: 1ms, bandwidth: 10Mbps } }
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, stack: [consensus_client], workload: { rate: 200/s, duration: 3s, payload: 2kB } }
"""
CLOSED_LOOP = """\
crypto: { sign: 500us, verify: 100us }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - group: client
    stack: [consensus_client]
    handling: 2ms
    consensus_client: { closed_loop: true, outstanding: 20 }
    workload: { start: 1s, duration: 1s }
"""
STREAM = """\
platform: { star: { bandwidth: 10Mbps } }
agents:
  - { group: producer, stack: [traffic], traffic: { to: consumer }, workload: { rate: 200/s, duration: 5s, payload: 10kB } }
  - { group: consumer, stack: [traffic] }
"""
LOSSY_TCP = """\
platform: { star: { latency: 25ms, bandwidth: 100Mbps } }
network: { transport: tcp }
agents:
  - { group: client, stack: [traffic], traffic: { to: server }, workload: { every: 100ms, requests: 500, payload: 5kB } }
  - { group: server, stack: [traffic] }
faults: [{ link: loss, probability: 10% }]
"""


class BottleneckNames(CliTest):
    def result(self, scenario, *changes):
        settings = [word for change in changes for word in ("--set", change)]
        return self.run_json(self.write("s.yaml", scenario), "--strict", "--no-trace", *settings)

    def generator_notes(self, report):
        return [each["text"] for each in report["advisories"] if each["kind"] == "load_generator"]

    def test_one_client_limits_an_open_loop(self):
        report = self.result(OPEN_LOOP)
        self.assertEqual("client[0]'s uplink", report["work_timing"]["requests"]["bottleneck"])
        self.assertRegex(self.generator_notes(report)[0], r"load generator is the limit: client\[0\]'s up.*`agents.client.count`")
        self.assertIn("bottleneck: client[0] uplink", self.expect(OK, self.conclave("run", "s.yaml", "--no-trace")).stdout)
        self.assertEqual([], self.generator_notes(self.result(OPEN_LOOP, "agents.client.count=8")))

    def test_an_expectation_may_name_the_host(self):
        def expect(code, value):
            self.write("s.yaml", f'{STREAM}expect: {{ values: {{ work_timing.messages.bottleneck: "{value}" }} }}')
            self.expect(code, self.conclave("test", "s.yaml", "--jobs=1"))

        self.assertEqual("host-0", self.result(STREAM)["work_timing"]["messages"]["bottleneck_host"])
        expect(OK, "producer[0]'s uplink")
        expect(OK, "host-0's uplink")
        expect(CHECK_FAILED, "host-1's uplink")
        expect(CHECK_FAILED, "host-0's downlink")

    def test_a_busy_client_that_keeps_up_is_no_limit(self):
        report = self.result(OPEN_LOOP, "agents.client.workload.rate=138/s")
        self.assertGreater(report["metrics"]["hosts"][0]["sending"], 0.9)
        self.assertEqual([], self.generator_notes(report))

    def test_a_saturated_replica_is_no_load_generator(self):
        report = self.result(OPEN_LOOP, "agents.replica.stack=[pbft]", "agents.client.workload.rate=300/s")
        self.assertEqual("replica[0]'s uplink", report["work_timing"]["requests"]["bottleneck"])
        self.assertEqual([], self.generator_notes(report))

    def test_one_client_limits_a_closed_loop(self):
        self.assertIn("client[0]'s message handling", self.generator_notes(self.result(CLOSED_LOOP))[0])
        self.assertEqual([], self.generator_notes(self.result(CLOSED_LOOP, "agents.replica.handling=2ms")))

    def test_agents_that_share_a_host_are_named_by_their_group(self):
        report = self.result(OPEN_LOOP, "agents.client.count=2", "agents.client.hosts=[host-4]",
                             "agents.client.workload={rate: 100/s, duration: 3s}", "agents.client.handling=10ms")
        self.assertEqual("the message handling of `client` on host-4", report["work_timing"]["requests"]["bottleneck"])

    def test_the_congestion_window_is_a_limit(self):
        self.assertEqual("TCP's congestion window", self.result(LOSSY_TCP)["work_timing"]["messages"]["bottleneck"])

    def test_another_limit_over_tcp_is_not_the_congestion_window(self):
        report = self.result(LOSSY_TCP, "faults=[]", "agents.client.stack=[exactly_once, traffic]",
                             "agents.server.stack=[exactly_once, traffic]", "agents.client.exactly_once={window: 1}",
                             "agents.client.workload.every=50ms")
        self.assertEqual("the `window` of `exactly_once`", report["work_timing"]["messages"]["bottleneck"])


if __name__ == "__main__":
    unittest.main()
