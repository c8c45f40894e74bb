"""`causal` and `atomic_broadcast` on the real engine: recovery from lost state and given-up messages, and their cost.

DELIVERY_SEEDS=N runs more random scenarios: N at the full size, and otherwise a quarter of them.
"""

import os
import random
import unittest

from delivery_support import DeliveryTest, peers, wipe
from sizes import in_both_sizes, sample

SEEDS = range(int(os.environ.get("DELIVERY_SEEDS", "12")))
CAUSAL = ["exactly_once", "causal"]
ATOMIC = ["exactly_once", "fifo", "atomic_broadcast"]
TO_ALL = {"pattern": "all"}
SAFE = ["delivery_integrity", "no_duplication", "bounded_buffers"]
SECOND = 1e9


def complete(within):
    return {"conservation": {"within": within, "complete": True}}


def isolate(rank, count, start, until):
    others = [f"peer[{other}]" for other in range(count) if other != rank]
    return {"link": "partition", "between": [f"peer[{rank}]", others], "from": start, "until": until}


def bad_links(draw):
    return [{"link": "loss", "probability": f"{draw.choice([1, 10, 25])}%"}, {"link": "duplicate", "probability": "5%"},
            {"link": "reorder", "probability": "50%", "spread": f"{draw.choice([1, 30, 100])}ms"}]


class Causal(DeliveryTest):
    def test_a_restart_costs_one_retransmission_timeout(self):
        for algorithm in ("matrix", "acknowledged", "hybrid"):
            scenario = peers(20, CAUSAL, 40, "500ms", causal={"algorithm": algorithm})
            self.simulate(scenario, faults=[wipe(2, "18200ms", "18700ms")], checks=["causal_order", complete("500ms")])

    @in_both_sizes
    def test_random_restarts_and_given_up_messages(self):
        for seed in sample(SEEDS, 4):
            with self.subTest(seed=seed):
                self.simulate(self.random_scenario(seed), seed=seed, heal_at="8s", stop_at="30s",
                              checks=[*SAFE, "causal_order", "sender_belief", {"conservation": {"within": "15s"}}])

    @staticmethod
    def random_scenario(seed):
        """Peers exchange unicasts and answer the broadcasts of a second group, which may use the other algorithm."""
        draw = random.Random(seed)
        reliable = draw.choice([{}, {"timeout": "20ms"}, {"timeout": "20ms", "attempts": 3}, {"deadline": "300ms", "buffer": 8}])

        def options():
            return {"exactly_once": {**reliable, "confirm": draw.random() < 0.5},
                    "causal": {"algorithm": draw.choice(["matrix", "acknowledged", "hybrid"]),
                               "patience": draw.choice(["5ms", "100ms", "1s"]), "dependencies": draw.choice([0, 2, 16])}}
        traffic = {"pattern": "random", "answers": "50%", "generations": 4}
        scenario = peers(6, CAUSAL, 100, "100ms", traffic=traffic, **options())
        scenario["agents"] += [
            {"group": "crier", "count": 2, "stack": [*CAUSAL, "traffic"], **options(),
             "traffic": {"to": "peer", "pattern": "all", "answers": "30%", "generations": 4}},
            {"group": "caller", "count": 2, "stack": [*CAUSAL, "traffic"], **options(), "traffic": {"to": "crier"},
             "workload": {"requests": 100, "every": "100ms"}}]
        scenario["agents"][0]["traffic"]["to"] = draw.choice(["peer", "peer", "crier"])
        scenario["faults"] = bad_links(draw) + [isolate(draw.randrange(6), 6, "2s", f"{draw.randint(2001, 5000)}ms")]
        for name in draw.sample([f"peer[{rank}]" for rank in range(6)] + ["crier[0]"], draw.randrange(5)):
            at = draw.randrange(1, 5000)
            scenario["faults"].append({**wipe(0, f"{at}ms", f"{at + draw.choice([1, 100, 2000])}ms"), "agents": name})
        scenario["expect"] = {"warnings": ["optional idle_link_fault"]}  # The drawn partition need not meet a message.
        return scenario

    def test_lists_of_receivers_keep_causal_order(self):
        """Raft multicasts to lists."""
        scenario = peers(5, [], 0, "1s")
        layers = {"exactly_once": {"timeout": "20ms"}, "causal": {"algorithm": "acknowledged", "dependencies": 2}}
        scenario["agents"] = [
            {"group": "replica", "count": 4, "stack": [*CAUSAL, "witness", "raft"], "raft": {"election_timeout": "1s"}, **layers},
            {"group": "client", "count": 1, "stack": [*CAUSAL, "witness", "consensus_client"], **layers,
             "workload": {"requests": 20, "every": "200ms"}}]
        faults = [{"link": "loss", "probability": "10%"}, {"link": "reorder", "spread": "10ms"}]
        self.simulate(scenario, faults=faults, stop_at="10s", checks=["causal_order", complete("3s"), "progress"])

    def bytes_per_message(self, count, requests, **sections):
        scenario = peers(count, CAUSAL, requests, "100ms", traffic={"pattern": "random"})
        report = self.simulate(scenario, checks=["causal_order", complete("3s")], stop_at="120s", **sections)
        return report["metrics"]["bytes_sent"] / report["outcome"]["delivery"]["sent"]

    def test_the_default_header_does_not_grow_in_large_groups(self):
        self.assertLess(self.bytes_per_message(400, 5), 1.1 * self.bytes_per_message(128, 5))

    def test_a_receiver_that_is_down_stops_nobody_else(self):
        self.bytes_per_message(40, 50, faults=[{"behaviour": "crash", "agents": "peer[3]", "at": "1050ms"}])

    def test_headers_shrink_again_after_an_outage(self):
        def extra_bytes(requests):
            outage = [{"host": "host-3", "at": "1050ms", "until": "4s"}]
            return requests * (self.bytes_per_message(40, requests, outages=outage) - self.bytes_per_message(40, requests))
        self.assertLess(extra_bytes(200), 1.2 * extra_bytes(100))


class AtomicBroadcast(DeliveryTest):
    CHECKS = [*SAFE, "common_order", "fifo_order", "sender_belief"]

    def assert_all_delivered(self, report):
        self.assertEqual(report["work"]["messages"]["offered"], report["work"]["messages"]["completed"])

    def test_bundles_that_were_given_up_are_fetched(self):
        scenario = peers(3, ATOMIC, 100, "200ms", traffic=TO_ALL, exactly_once={"deadline": "2s", "confirm": True})
        for rank in range(3):
            report = self.simulate(scenario, faults=[isolate(rank, 3, "3s", "12s")], heal_at="12s", stop_at="25s",
                                   checks=[*self.CHECKS, complete("3s")])
            self.assert_all_delivered(report)
            self.assertEqual(0, report["outcome"]["delivery"]["unsettled"])

    def test_members_lose_their_state_one_after_the_other(self):
        faults = [wipe(rank, f"{2 + 5 * rank}s", f"{2500 + 5000 * rank}ms") for rank in range(3)]
        self.simulate(peers(3, ATOMIC, 100, "200ms", traffic=TO_ALL, exactly_once={"confirm": True}), faults=faults,
                      stop_at="25s", checks=[*self.CHECKS, "agreement", complete("3s")])

    def test_a_member_without_state_does_not_elect_a_stale_leader(self):
        """Only peer[0] and peer[1] have the entries from 1 s on. Then peer[1] forgets them, and peer[0] is cut off."""
        faults = [isolate(2, 3, "1s", "3s"), wipe(1, "2990ms", "3s"), isolate(0, 3, "3s", "8s")]
        scenario = peers(3, ATOMIC, 100, "100ms", traffic=TO_ALL, exactly_once={"confirm": True})
        report = self.simulate(scenario, faults=faults, heal_at="8s", stop_at="20s",
                               checks=[*self.CHECKS, "agreement", "conservation"])
        self.assertEqual(0, report["outcome"]["delivery"]["given_up"])

    def test_a_member_beyond_the_history_skips_and_its_senders_are_told(self):
        scenario = peers(3, ATOMIC, 100, "200ms", traffic=TO_ALL, exactly_once={"deadline": "1s", "confirm": True},
                         atomic_broadcast={"history": 8})
        report = self.simulate(scenario, faults=[isolate(2, 3, "3s", "12s")], heal_at="15s", stop_at="25s",
                               checks=[*self.CHECKS, complete("1s")])
        self.assert_some("no member of the group had them any more (`history`)", report["causes"])

    def test_a_member_catches_up_across_a_snapshot(self):
        scenario = peers(3, ["atomic_broadcast"], 7000, "1ms", latency="20us", traffic=TO_ALL,
                         atomic_broadcast={"heartbeat": "500us", "election_timeout": "20ms", "retry": "40ms"})
        self.assert_all_delivered(self.simulate(scenario, faults=[isolate(2, 3, "100ms", "6900ms")], stop_at="7500ms",
                                                checks=["no_duplication", "common_order"]))

    def test_slow_and_distant_links_need_a_few_round_trips(self):
        for latency, bandwidth, limit in (("5ms", "2Mbps", 0.3), ("150ms", "20Mbps", 4)):
            report = self.simulate(peers(5, ATOMIC, 20, "1s", latency, bandwidth, traffic=TO_ALL), stop_at="25s")
            self.assert_all_delivered(report)
            self.assertLess(report["outcome"]["delivery"]["latency_ns"]["worst"], limit * SECOND)

    @staticmethod
    def loaded(count, layers, latency, megabits, payload, load, seconds, **options):
        """The payloads alone use this share of each link."""
        scenario = peers(count, layers, 0, "1s", latency, f"{megabits}Mbps", traffic=TO_ALL, **options)
        every = round(8 * payload * (count - 1) / megabits / load)
        scenario["agents"][0]["workload"] = {"arrivals": "poisson", "every": f"{every}us", "duration": f"{seconds}s",
                                             "payload": f"{payload}B"}
        return {**scenario, "crypto": {"signatures": "modelled"}}

    def test_latency_is_stable_at_80_percent_of_the_links(self):
        for count, latency, megabits, payload, transport, limit in (
                (5, "500us", 10, 10_000, "none", 0.5), (5, "500us", 10, 10_000, "tcp", 0.5),
                (3, "20ms", 20, 200_000, "none", 1.2), (7, "500us", 2, 1000, "none", 4)):
            with self.subTest(count=count, transport=transport):
                scenario = self.loaded(count, ATOMIC, latency, megabits, payload, 0.8, 40)
                report = self.simulate(scenario, network={"transport": transport}, stop_at="50s", checks=["common_order"])
                self.assert_all_delivered(report)
                self.assertLess(report["outcome"]["delivery"]["latency_ns"]["median"], limit * SECOND)

    def test_latency_is_stable_with_loss_and_no_reliable_layer(self):
        for count, latency, seconds in ((5, "20ms", 60), (12, "500us", 30)):
            with self.subTest(count=count):
                scenario = self.loaded(count, ["atomic_broadcast"], latency, 10, 10_000, 0.7, seconds)
                report = self.simulate(scenario, faults=[{"link": "loss", "probability": "3%"}], stop_at="70s",
                                       checks=["common_order"])
                self.assert_all_delivered(report)
                self.assertLess(report["outcome"]["delivery"]["latency_ns"]["worst"], 8 * SECOND)

    @in_both_sizes
    def test_several_bundles_under_way_keep_their_order_through_faults(self):
        """Without outer layers, the requests for their places are lost and reordered."""
        for seed in sample(SEEDS, 4):
            draw = random.Random(seed)
            layers = draw.choice([ATOMIC, ["exactly_once", "atomic_broadcast"], ["atomic_broadcast"]])
            forgets = len(layers) > 1 and draw.random() < 0.5
            reliable = {"exactly_once": {"confirm": True, **({"deadline": "1s"} if forgets else {})}} if len(layers) > 1 else {}
            scenario = self.loaded(3, layers, "10ms", 10, 20_000, 0.4, 8, **reliable,
                                   atomic_broadcast={"history": 8 if forgets else 1000})
            start = draw.randrange(1000, 4000)
            fault = draw.choice([isolate(seed % 3, 3, f"{start}ms", f"{start + 3000}ms"),
                                 wipe(seed % 3, f"{start}ms", f"{start + 500}ms")])
            faults = [{"link": "loss", "probability": "3%", "until": "8s"}, {"link": "reorder", "spread": "30ms"}, fault]
            with self.subTest(seed=seed):
                self.simulate(scenario, seed=seed, faults=faults, heal_at="8s", stop_at="40s",
                              checks=[*SAFE, "common_order", "fifo_order", "agreement", "total_order",
                                      *["sender_belief"] * bool(reliable),
                                      {"conservation": {"within": "25s", "complete": not forgets}}])

    def test_a_member_behind_lossy_connections_fetches_no_second_copies(self):
        scenario = self.loaded(5, ATOMIC, "20ms", 20, 6200, 0.1, 60)
        report = self.simulate(scenario, network={"transport": "tcp"}, faults=[{"link": "loss", "probability": "1%"}],
                               stop_at="70s", checks=["common_order"])
        self.assert_all_delivered(report)
        self.assertLess(report["outcome"]["delivery"]["latency_ns"]["worst"], 5 * SECOND)

    @in_both_sizes
    def test_random_faults_of_a_minority(self):
        for seed in sample(SEEDS, 4):
            draw = random.Random(seed)
            count = draw.choice([3, 4, 5])
            reliable = draw.choice([{}, {"timeout": "20ms", "attempts": 2}, {"deadline": "300ms", "buffer": 32}])
            scenario = peers(count, draw.choice([ATOMIC, ATOMIC, ["exactly_once", "atomic_broadcast"]]), 60, "300ms",
                             traffic=TO_ALL, exactly_once={**reliable, "confirm": True},
                             atomic_broadcast={"history": draw.choice([8, 1000])})
            faults = [{**fault, "until": "12s"} for fault in bad_links(draw)]
            for _ in range(2):
                start = draw.randrange(6000)
                faults.append(isolate(draw.randrange(count), count, f"{start}ms", f"{start + draw.randint(1, 4000)}ms"))
            for rank in draw.sample(range(count), (count - 1) // 2):
                at = draw.randrange(1, 6000)
                faults.append(draw.choice([wipe(rank, f"{at}ms", f"{at + draw.choice([1, 100, 2000])}ms"),
                                           {"behaviour": "crash", "agents": f"peer[{rank}]", "at": f"{3000 + at}ms"}]))
            with self.subTest(seed=seed):
                self.simulate(scenario, seed=seed, faults=faults, heal_at="14s", stop_at="22s",
                              checks=[*self.CHECKS, "agreement", complete("3s")])


if __name__ == "__main__":
    unittest.main()
