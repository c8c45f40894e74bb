"""Consensus protocols over GossipSub, at default options."""

import re
import unittest

from consensus_protocols import BYZANTINE, for_each
from gossipsub_support import GossipSubTest
from sizes import in_both_sizes, sample

FIRST_LEADERS = for_each(BYZANTINE, tendermint=1, pbft=0, hotstuff=1, simplex=0, mysticeti=1)
LAN = {"latency": "100us", "bandwidth": "10Gbps"}
WAN = {"latency": "75ms", "bandwidth": "20Mbps"}
RING = {"small_world": {"degree": 2, "rewire": "0%"}}
SPARSE = {"random_regular": {"degree": 4}}


def replicas(protocol, network, overlay, count=16, payload="1kB", layers=("gossipsub",), **more):
    group = {"group": "replica", "count": count, "stack": [*layers, protocol], "handling": "2us"}
    client = {"group": "client", "count": 1, "stack": ["consensus_client"],
              "workload": {"requests": 3, "every": "1s", "payload": payload}}
    return {"seed": 1, "platform": {"star": {"hosts": count + 1, **network}},
            "crypto": {"sign": "20us", "verify": "50us"},
            "agents": [{**group, "overlay": overlay} if overlay else group, client], "stop_at": "2min",
            "checks": ["agreement", "validity", "integrity", "total_order", "certificates", "accountability"], **more}


class Consensus(GossipSubTest):
    def completes(self, scenario):
        """Returns the number of timeouts and view changes."""
        result, trace = self.traced(scenario)
        self.assertEqual(3, result["outcome"]["consensus"]["requests_completed"])
        self.assertIn("gossip_envelope", result["metrics"]["messages_by_kind"])
        if not any("link" in fault for fault in scenario.get("faults", ())):  # all copies for one replica can be lost
            self.assertEqual([], result["warnings"])
        if "pbft" in scenario["agents"][0]["stack"]:
            return sum(event["record"]["view"] > 0 for event in trace.events("emitted", "view_entered"))
        return len(trace.events("emitted", "phase_timed_out"))

    @in_both_sizes
    def test_no_timeout_fires_without_faults(self):
        cases = (LAN, SPARSE, "1kB"), (WAN, None, "1kB"), (WAN, RING, "1kB"), (WAN, SPARSE, "500kB")
        for number, protocol in enumerate(BYZANTINE):
            for network, overlay, payload in sample(cases, 4, number):
                with self.subTest(protocol=protocol, network=network, overlay=overlay, payload=payload):
                    self.assertEqual(0, self.completes(replicas(protocol, network, overlay, payload=payload)))

    @in_both_sizes
    def test_the_first_leader_has_crashed(self):
        for protocol, leader in sample(FIRST_LEADERS.items(), 3):
            for network in (LAN, WAN):
                with self.subTest(protocol=protocol, network=network):
                    crash = {"behaviour": "crash", "agents": f"replica[{leader}]", "at": "0s"}
                    self.assertGreater(self.completes(replicas(protocol, network, SPARSE, faults=[crash])), 0)

    def test_loss(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol=protocol):
                self.completes(replicas(protocol, WAN, SPARSE, faults=[{"link": "loss", "probability": "10%"}]))

    def test_the_timers_of_replicas_and_clients_allow_for_the_hops(self):
        def timers_ms(scenario):
            self.result({**scenario, "stop_at": "1ms", "checks": [], "promised_checks": False})
            text = (self.folder / "run/scenario.yaml").read_text()
            found = (re.search(rf"\b{name}: (\d+)(ms|s)\b", text) for name in ("timeout", "retry", "heartbeat"))
            return [int(match[1]) * (1000 if match[2] == "s" else 1) for match in found if match]
        # The most distant replica of the ring is 8 hops of 150 ms away, and a decision takes three broadcasts.
        timeout, retry, heartbeat = timers_ms(replicas("tendermint", WAN, RING))
        self.assertGreater(timeout, 8 * 150)
        self.assertGreater(retry, 3 * 8 * 150)
        self.assertEqual(1000, heartbeat)
        self.assertEqual([1000, 1200], timers_ms(replicas("tendermint", WAN, RING, layers=())))


if __name__ == "__main__":
    unittest.main()
