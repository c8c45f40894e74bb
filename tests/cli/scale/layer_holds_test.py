"""Derived timers include the time for which layers hold messages, and the default algorithm of `causal` has no cliff."""

import re
import unittest

import yaml
from scale_support import LOSS, ScaleTest, advisories, regions, star

BATCHING = """
import conclave


@conclave.layer("batching", traits=conclave.Traits(holds_for="window"))
class Batching(conclave.Layer):
    window: conclave.Duration = conclave.option(0.3, "longest wait for a batch")
"""


def seconds(text):
    number, unit = re.fullmatch(r"([\d.]+)(\w+)", text).groups()
    return float(number) * {"us": 1e-6, "ms": 1e-3, "s": 1, "min": 60}[unit]


def pipeline(agents):
    layers = ["exactly_once", "causal"]
    committed = {"messages": ["award"], "consensus_client": {"replicas": "board"}}
    return {"platform": regions(9),
            "agents": [{"group": "owner", "count": 1, "stack": [*layers, "job_owner"], "workload": {"requests": 2, "every": "10s"},
                        "job_owner": {"job": {"tasks": 50, "layers": 2, "work": "500Mf"}}},
                       {"group": "member", "count": 8, "stack": [*layers, "committed", "auctioned", "hierarchy_member"],
                        "auctioned": {"auctioneer": {"bidders": "contractor"}}, "committed": committed},
                       {"group": "contractor", "count": agents - 13, "stack": [*layers, "committed", "bidder"],
                        "committed": committed},
                       {"group": "board", "count": 4, "stack": [*layers, "pbft"]}],
            "faults": [LOSS], "stop_at": "100s", "stop_after_work": "1s",
            "checks": ["tree", "completion", "auction_holders", "agreement", "commitment"]}


def unicasts(peers, **causal):
    return {"platform": star(peers, "5ms"),
            "agents": [{"group": "peer", "count": peers, "stack": ["exactly_once", "causal", "traffic"], "causal": causal,
                        "traffic": {"pattern": "random", "answers": "50%"}, "workload": {"requests": 10, "every": "15ms"}}],
            "stop_at": "10s", "checks": ["causal_order", "conservation"]}


class DerivedTimers(ScaleTest):
    def timer(self, protocol, option, layers, python=(), **options):
        """The derived value in seconds, in a group of five with a one-way delay of 100 ms."""
        groups = [{"group": "node", "count": 5, "stack": [*layers, protocol], **options}]
        if protocol == "auctioneer":
            groups.append({"group": "bidder", "count": 2, "stack": [*layers, "bidder"], **options})
        self.simulate({"platform": star(7, "50ms"), "agents": groups, "stop_at": "1ms", "promised_checks": False},
                      **({"python": python, "expect": {"checks": {"no_exceptions": "untested"}}} if python else {}))
        recorded = yaml.load((self.folder / "run/scenario.yaml").read_text(), yaml.BaseLoader)["agents"][0]
        component, _, name = option.rpartition(".")
        return seconds(recorded[component or protocol][name])

    def test_every_family_allows_for_the_wait_for_a_permit(self):
        for protocol, option in (("raft", "election_timeout"), ("pbft", "view_timeout"), ("auctioneer", "bid_window"),
                                 ("hierarchy_member", "timeout")):
            with self.subTest(protocol):
                held = self.timer(protocol, option, ["exactly_once", "causal"], causal={"algorithm": "acknowledged"})
                self.assertGreater(held, self.timer(protocol, option, ["exactly_once"]) + 0.4)

    def test_a_layer_outside_does_not(self):
        held = self.timer("raft", "exactly_once.timeout", ["exactly_once", "causal"], causal={"algorithm": "acknowledged"})
        self.assertEqual(self.timer("raft", "exactly_once.timeout", ["exactly_once"]), held)

    def test_a_layer_of_the_user_declares_its_hold_with_an_option(self):
        self.write("batching.py", BATCHING)
        plain = self.timer("pbft", "view_timeout", [])
        none, default, long = (self.timer("pbft", "view_timeout", ["batching"], ["batching.py"], batching=options)
                               for options in ({"window": "0s"}, {}, {"window": "2s"}))
        self.assertEqual(plain, none)
        self.assertGreater(default, plain + 0.3)
        self.assertGreater(long, default + 1.7)

    def test_total_order_takes_longer_than_a_direct_message(self):
        windows = [self.timer("pbft", "view_timeout", ["exactly_once", *layers])
                   for layers in ([], ["sequencer"], ["atomic_broadcast"])]
        self.assertLessEqual(windows[0], windows[1])
        self.assertLess(windows[1], windows[2])


class NoCliff(ScaleTest):
    def test_one_more_agent_neither_slows_the_pipeline_nor_makes_it_suspect_members(self):
        # The ratio of one seed varies by a quarter, so the medians of four are summed.
        medians = {32: 0, 33: 0}
        for seed in range(1, 5):
            small, large = (self.simulate(pipeline(agents), "--strict", seed=seed) for agents in medians)
            self.assertEqual(100, large["work"]["auctioned_tasks"]["offered"])
            self.assertEqual(0, large["outcome"]["hierarchy"]["reorganisations"])
            for agents, result in zip(medians, (small, large)):
                medians[agents] += result["work_timing"]["auctioned_tasks"]["latency_ns"]["p50"]

        self.assertLess(medians[33], 1.2 * medians[32])
        self.assertEqual([], advisories(small, "causal_algorithm"))
        self.assertEqual(["hybrid"], [note["values"]["algorithm"] for note in advisories(large, "causal_algorithm")])

    def test_the_latency_has_no_step_where_the_default_changes(self):
        for below in (32, 127):
            with self.subTest(below):
                small, large = (self.simulate(unicasts(peers))["work_timing"]["messages"]["latency_ns"]["mean"]
                                for peers in (below, below + 1))
                self.assertLess(large, 1.2 * small)

    def test_an_algorithm_that_is_set_gets_no_note(self):
        chosen, default = self.simulate(unicasts(40, algorithm="hybrid")), self.simulate(unicasts(40))
        self.assertEqual([], advisories(chosen, "causal_algorithm"))
        self.assertEqual(default["fingerprint"], chosen["fingerprint"])


if __name__ == "__main__":
    unittest.main()
