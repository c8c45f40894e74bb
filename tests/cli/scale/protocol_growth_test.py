"""A large group either passes, or hears before the run that its protocol cannot grow so far."""

import json
import unittest

from sizes import count, in_both_sizes
from support import OK, CliTest

PAPER = {"certificates": "list", "new_view": "full"}
CRASH = [{"behaviour": "crash", "agents": "replica[leader]", "at": "2s"}]
# The group that a user enlarges. Each Maelstrom node is a process, so that cost is the program's.
GROUPS = {"auction": "bidder", "coded": "replica", "consensus": "replica", "delivery": "peer", "gossip": "peer",
          "hierarchy": "member", "membership": "member", "models": "user"}


def consensus(protocol, replicas, faults=(), **options):
    return {"faults": list(faults), "agents": [
        {"group": "replica", "count": replicas, "stack": [protocol], protocol: options},
        {"group": "client", "stack": ["consensus_client"], "workload": {"rate": "20/s", "duration": "10s"}}]}


def silent(ranks):
    return [{"behaviour": "silent", "agents": f"replica[{ranks}]"}]


def robots(agents, **group):
    return {"agents": [{"group": "robot", "count": agents, "stack": ["cbba"], "cbba": {"tasks": 100}, **group}]}


def peers(count, order, crashed="5%"):
    return {"faults": [{"behaviour": "crash", "agents": "peer", "count": crashed, "at": "100ms"}], "agents": [
        {"group": "peer", "count": count, "stack": ["exactly_once", order, "traffic"], "traffic": {"pattern": "random"},
         "workload": {"requests": 20, "every": "250ms"}}]}


class Growth(CliTest):
    def said(self, content, *command):
        return self.expect(OK, self.conclave(*command, self.write("a.yaml", json.dumps(content)))).stderr

    def test_validate_names_the_remedy_which_ends_the_note(self):
        for large, remedy, remedied in (
                (consensus("pbft", 120, CRASH, **PAPER), "new_view: digests", consensus("pbft", 1000, CRASH)),
                (consensus("tendermint", 1000, silent("0..99")), "99 successive rounds",
                 consensus("tendermint", 1000, silent("900..999"))),
                (consensus("mysticeti", 400), "fewer validators", consensus("mysticeti", 100)),
                (robots(1000), "`overlay`", robots(1000, overlay={"random_regular": {"degree": 8}}))):
            with self.subTest(remedy):
                self.assertIn(remedy, self.said(large, "validate"))
                self.assertNotIn("very slow", self.said(remedied, "validate"))
        self.assertNotIn("very slow", self.said(consensus("pbft", 1000, **PAPER), "validate"))

    def test_causal_order_among_many_silent_receivers_gets_the_note(self):
        # Each of 10,000 agents stores 24 bytes for each of the 20 messages to each of 500 crashed ones.
        self.assertRegex(self.said(peers(10_000, "causal"), "validate"), "2.4 GB of memory .* `fifo`")
        for cheap in peers(10_000, "fifo"), peers(10_000, "causal", crashed=5), peers(1000, "causal"):
            self.assertNotIn("very slow", self.said(cheap, "validate"))

    def test_any_likely_view_change_gets_the_note(self):
        for fault, is_likely in (({"link": "partition", "between": ["replica[0]", "replica[1..119]"], "from": "2s"}, True),
                                 ({"link": "loss", "probability": "50%"}, True),
                                 ({"behaviour": "crash", "agents": "replica[1..60]", "at": "2s"}, True),
                                 ({"behaviour": "crash", "agents": "replica[1..12]", "at": "2s"}, False),
                                 ({"link": "loss", "probability": "1%"}, False),
                                 ({"link": "jitter", "mean": "1ms"}, False)):
            with self.subTest(fault):
                self.assertEqual("very slow" in self.said(consensus("pbft", 120, [fault], **PAPER), "validate"), is_likely)

    def test_many_programs_get_the_note(self):
        self.expect(OK, self.conclave("new", "scenario", "maelstrom"))
        for nodes in 50, 1000:
            result = self.expect(OK, self.conclave("validate", "maelstrom.yaml", "--set", f"agents.n.count={nodes}"))
            self.assertEqual("fewer nodes" in result.stderr, nodes == 1000)

    def test_the_default_trace_ends_before_a_flood_of_votes_arrives(self):
        for replicas in 100, 600:
            content = consensus("pbft", replicas) | {
                "platform": {"star": {"latency": "50ms"}}, "stop_at": "250ms", "promised_checks": False}
            content["agents"][1]["workload"] = {"requests": 1}
            result = self.conclave("run", self.write("a.yaml", json.dumps(content)), "--json")
            self.assertEqual("trace_omitted" in self.expect(OK, result).stdout, replicas == 600)

    def test_run_says_it_apart_from_the_summary(self):
        content = consensus("mysticeti", 400) | {"stop_at": "1us", "promised_checks": False}
        self.assertIn("fewer validators", self.said(content, "run"))

    @in_both_sizes
    def test_each_new_scenario_passes_with_a_larger_count(self):
        for family, group in GROUPS.items():
            with self.subTest(family):
                self.expect(OK, self.conclave("new", "scenario", family))
                self.run_json(f"{family}.yaml", "--set", f"agents.{group}.count={count(120, 1000)}", "--no-trace", "--strict")


if __name__ == "__main__":
    unittest.main()
