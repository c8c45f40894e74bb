"""Derived timers and bounds allow for shared cards and core links, so sound systems pass at their defaults."""

import json
import unittest

from consensus_protocols import PROTOCOLS
from support import CliTest

MODELS = ("message", "flow")
THIN_CORE = {"regions": {"names": ["a", "b"], "round_trips": [["2ms", "20ms"], ["20ms", "2ms"]], "core_bandwidth": "1Mbps"}}


def star(hosts, bandwidth):
    return {"star": {"hosts": hosts, "bandwidth": bandwidth}}


def replicated(protocol, replicas, clients=1, payload="100B", suffix=""):
    return [{"group": f"replica{suffix}", "count": replicas, "stack": [protocol]},
            {"group": f"client{suffix}", "count": clients, "stack": ["consensus_client"],
             "consensus_client": {"replicas": f"replica{suffix}"}, "workload": {"requests": 2, "payload": payload}}]


class SharedTimers(CliTest):
    def results(self, platform, agents):
        """Yields the result under each model of the network. Each must be a pass."""
        for model in MODELS:
            with self.subTest(model=model):
                content = {"platform": platform, "network": {"model": model}, "agents": agents}
                yield self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace", "--cause-runs", 0, "--out", "out")

    def assert_passes(self, platform, agents):
        for result in self.results(platform, agents):
            self.assertEqual("pass", result["verdict"])

    def test_replicas_behind_a_thin_core_link(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.assert_passes(THIN_CORE, replicated(protocol, 4, clients=8, payload="10kB"))

    def test_shards_on_the_same_hosts(self):
        shards = [group for number in range(4) for group in replicated("raft", 3, payload="20kB", suffix=str(number))]
        self.assert_passes(star(4, "1Mbps"), shards)

    def test_bidders_behind_a_thin_core_link(self):
        platform = {"regions": THIN_CORE["regions"] | {"core_bandwidth": "50kbps"}}
        self.assert_passes(platform, [
            {"group": "bidder", "count": 40, "hosts": ["b"], "stack": ["bidder"]},
            {"group": "seller", "hosts": ["a"], "stack": ["auctioneer"], "auctioneer": {"tasks": [{"operations": "100Mf"}]},
             "workload": {"requests": 2, "every": "10s"}}])

    def test_a_hierarchy_on_few_hosts(self):
        self.assert_passes(star(3, "100kbps"), [
            {"group": "member", "count": 24, "stack": ["hierarchy_member"]},
            {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 24, "work": "50Mf", "bytes": "2kB"}},
             "workload": {"requests": 1}}])

    def test_heartbeats_behind_the_transfers_of_a_hierarchy(self):
        for transport, size in ("none", "500kB"), ("tcp", "50kB"):
            with self.subTest(transport):
                content = {"platform": star(19, "1Mbps"), "network": {"transport": transport}, "agents": [
                    {"group": "member", "count": 18, "stack": ["hierarchy_member"]},
                    {"group": "owner", "stack": ["job_owner"], "workload": {"requests": 1},
                     "job_owner": {"job": {"tasks": 12, "layers": 2, "work": "50Mf", "bytes": size}}}]}
                self.assertEqual("pass", self.run_json(self.write("s.yaml", json.dumps(content)), "--cause-runs", 0)["verdict"])

    def test_reliable_senders_behind_a_thin_core_link(self):
        stack = ["exactly_once", "traffic"]
        self.assert_passes(THIN_CORE, [
            {"group": "sender", "count": 20, "hosts": ["a"], "stack": stack, "traffic": {"to": "sink", "pattern": "all"},
             "workload": {"requests": 1, "payload": "200kB"}},
            {"group": "sink", "count": 4, "hosts": ["b"], "stack": stack}])


if __name__ == "__main__":
    unittest.main()
