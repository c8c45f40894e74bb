"""Scenarios for the tests of GossipSub, and a reader for their traces."""

import collections
import json

from support import OK, CliTest

MS, S = 10**6, 10**9
DIALS_10 = {"k_out": {"k": 10}}


def peers(count, overlay=None, options=None, publishing=None, stop_at="10s", **more):
    """A scenario in which `peer[0]` publishes. Two hosts are 20 ms apart."""
    group = {"group": "peer", "count": count, "stack": ["gossipsub", "gossip_peer"], "gossipsub": options or {},
             "gossip_peer": {"messages": 1, "publishers": 1, "payload": "100B", **(publishing or {})}}
    if overlay:
        group["overlay"] = overlay
    return {"seed": 1, "platform": {"star": {"hosts": count, "latency": "10ms", "bandwidth": "100Mbps"}},
            "agents": [group], "stop_at": stop_at, **more}


class Trace:
    def __init__(self, path):
        self.lines = path.read_text().splitlines()

    def events(self, kind, name):
        """The events of one kind, such as `sent`, whose message or record has this name."""
        wanted = f'"event":"{kind}"', f'"name":"{name}"' if kind == "emitted" else f'"kind":"{name}"'
        return [json.loads(line) for line in self.lines if wanted[1] in line and wanted[0] in line]

    def deliveries(self, name):
        """Time of departure, time of arrival, sender and receiver of each delivered message with this name."""
        return [(event["t"] - event["latency_ns"], event["t"], event["from"], event["agent"])
                for event in self.events("delivered", name)]

    def meshes(self, at=float("inf")):
        """The mesh that each agent had reported last at this time."""
        return {event["agent"]: set(event["record"]["peers"])
                for event in self.events("emitted", "gossipsub_mesh") if event["t"] <= at}

    def receipts(self):
        """By the time of publication: the time at which each agent received that message."""
        found = collections.defaultdict(dict)
        for event in self.events("emitted", "gossip_received"):
            found[event["record"]["id"]["sequence"]][event["agent"]] = event["t"]
        return found


def reachable(meshes, start):
    found, frontier = {start}, {start}
    while frontier:
        frontier = set().union(*(meshes[agent] for agent in frontier)) - found
        found |= frontier
    return found


class GossipSubTest(CliTest):
    def run_scenario(self, scenario, *arguments, code=OK):
        return self.run_json(self.write("scenario.yaml", json.dumps(scenario)), "--out", "run", *arguments, code=code)

    def result(self, scenario, *arguments, code=OK):
        return self.run_scenario(scenario, "--no-trace", *arguments, code=code)

    def traced(self, scenario, code=OK):
        return self.run_scenario(scenario, "--trace", code=code), Trace(self.folder / "run/trace.jsonl")

    def edge_list(self, edges):
        """An overlay in which the first agent of each pair dials the second."""
        self.write("edges.csv", "from,to\n" + "".join(f"peer[{a}],peer[{b}]\n" for a, b in edges))
        return {"file": "edges.csv"}

    def assert_healthy(self, meshes, live):
        """The meshes of the live agents are symmetric, of the default size and connected, and contain no other agent."""
        for agent in live:
            self.assertLessEqual(meshes[agent], set(live), agent)
            self.assertTrue(4 <= len(meshes[agent]) <= 12, (agent, meshes[agent]))
            self.assertEqual([], [peer for peer in meshes[agent] if agent not in meshes[peer]], agent)
        self.assertEqual(set(live), reachable(meshes, live[0]))
