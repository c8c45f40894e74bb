"""At default options, the consensus protocols keep deciding near the limits of what they tolerate."""

import itertools
import json
import re
import statistics
import unittest

from consensus_support import ConsensusTest
from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED

LOSS = {"link": "loss", "probability": "2%"}


def group(protocol, n, workload, *, clients=1, replica=None, client=None, **sections):
    return {"agents": [{"group": "replica", "count": n, "stack": [protocol], **(replica or {})},
                       {"group": "client", "count": clients, "stack": ["consensus_client"], "consensus_client": client or {},
                        "workload": workload}], **sections}


def parse_bytes(text):
    number, prefix = re.fullmatch(r"([\d.]+)(k|M|)B", text).groups()
    return float(number) * {"": 1, "k": 1e3, "M": 1e6}[prefix]


def slowest(result):
    return result["performance"]["latency_ns"]["max"] / 1e9


class PbftLaggard(ConsensusTest):
    def test_a_replica_that_has_executed_a_slot_fetches_the_prepares_that_a_laggard_needs(self):
        """Replica[3] misses slot 1 in view 0, and needs the COMMIT of replica[2], which loses the first PREPAREs of view 1."""
        faults = [{"link": "loss", "receivers": "replica[3]", "when": {"phase": "commit", "view": 0}},
                  {"behaviour": "crash", "agents": "replica[0]", "at": "100ms"},
                  {"link": "loss", "kinds": ["prepare"], "receivers": "replica[2]", "from": "100ms", "until": "3300ms"}]
        for replica in ({}, {"disk": {"sync": "1ms"}}, {"pbft": {"commits": "macs"}}):
            with self.subTest(replica):
                content = group("pbft", 4, {"requests": 40, "every": "200ms"}, replica=replica, faults=faults)
                self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", "out")
                events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines())
                records = [event["record"] for event in events if event.get("agent") == 2 and "record" in event]
                steps = [(each["name"], each.get("phase")) for each in records if each.get("view") == each.get("sequence") == 1]
                self.assertEqual([("voted", "prepare"), ("certified", "prepare"), ("voted", "commit")], steps[:3])

    @in_both_sizes
    def test_f_crashes_and_loss(self):
        faults = [{"behaviour": "crash", "agents": agents, "at": "2s"} for agents in ("replica[0]", "replica[10..12]")]
        for seed in range(count(2, 10)):
            with self.subTest(seed=seed):
                self.complete(group("pbft", 13, {"rate": "2/s", "requests": 20}, seed=seed,
                                    faults=[*faults, {**LOSS, "probability": "10%"}]))

    @in_both_sizes
    def test_f_crashes_and_heavy_loss(self):
        faults = [{"behaviour": "crash", "agents": agents, "at": "2s"} for agents in ("replica[0]", "replica[4]")]
        for seed in range(3, count(10, 53)):
            with self.subTest(seed=seed):
                self.complete(group("pbft", 7, {"rate": "2/s", "requests": 20}, seed=seed,
                                    faults=[*faults, {**LOSS, "probability": "20%"}]))


class BusyRaft(ConsensusTest):
    @staticmethod
    def busy(rate=750, clients=10, **sections):
        workload = {"rate": f"{rate}/s", "duration": "4s", "arrivals": "poisson"}
        return group("raft", 5, workload, clients=clients, replica={"handling": "1ms"}, **sections)

    @in_both_sizes
    def test_a_new_leader_works_off_the_backlog_of_its_election(self):
        crash = {"behaviour": "crash", "agents": "replica[leader]", "at": "2s"}
        for clients, faults in sample(itertools.product((10, 50), ([], [crash])), 3):
            with self.subTest(clients=clients, faults=faults):
                result = self.simulate(self.busy(clients=clients, faults=faults))
                self.assertLessEqual(result["consensus"]["highest_view"], 4)
                self.assertGreater(result["performance"]["completed_per_s"], 650)

    def test_a_leader_that_cannot_keep_up_with_its_heartbeats_is_replaced(self):
        slow = {"behaviour": "slow", "agents": "replica[0]", "by": "27ms", "probability": "80%"}
        replica = {"handling": "2us", "raft": {"first_leader": 0}}
        result = self.simulate(group("raft", 5, {"requests": 30, "every": "50ms"}, replica=replica, faults=[slow]))
        self.assertLess(slowest(result), 2)

    def test_a_slow_leader_is_replaced_whatever_the_processing_costs(self):
        slow = {"behaviour": "slow", "agents": "replica[0]", "by": "10ms"}
        costs = (("0ns", {}), ("1us", {}), ("1ms", {}), ("0ns", {"sign": "20us", "verify": "50us"}))
        for (handling, crypto), start in itertools.product(costs, ("0s", "1s")):
            with self.subTest(handling=handling, crypto=crypto, start=start):
                content = group("raft", 5, {"rate": "10/s", "duration": "4s"}, clients=3, crypto=crypto,
                                replica={"handling": handling, "raft": {"first_leader": 0}}, faults=[slow | {"from": start}])
                result = self.simulate(content)
                self.assertGreater(result["consensus"]["highest_view"], 1)
                self.assertLess(slowest(result), 1.5)

    @staticmethod
    def slowed(by, *faults, **sections):
        slow = {"behaviour": "slow", "agents": "replica[0]", "by": by, "from": "1s"}
        return group("raft", 3, {"rate": "100/s", "duration": "4s"}, replica={"raft": {"first_leader": 0}},
                     platform={"star": {"latency": "1ms"}}, faults=[slow, *faults], **sections)

    def test_a_slow_leader_whose_appends_satisfy_its_followers_steps_down(self):
        for by, crypto in ("20ms", {"verify": "2ms"}), ("30ms", {"sign": "1ms", "verify": "2ms"}), ("10ms", {}):
            with self.subTest(by):
                self.assertLess(slowest(self.simulate(self.slowed(by, crypto=crypto))), 3)

    def test_a_slow_leader_that_the_quorum_needs_does_not_step_down(self):
        crash = {"behaviour": "crash", "agents": "replica[2]", "at": "500ms"}
        for faults in [], [crash]:
            content = self.slowed("8ms", *faults, crypto={"verify": "2ms"})
            self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", "out")
            self.assertEqual(not faults, '"phase":"heartbeat"' in (self.folder / "out/trace.jsonl").read_text())

    def test_the_cause_names_only_the_leader_that_was_slow(self):
        # A step that outlasts the run leaves no event, and its requests have no path.
        for by, words in ("30ms", ", while replica[2] was slow"), ("1h", "replica[2] was slow from 1 s until the end"):
            with self.subTest(by):
                content = group("raft", 5, {"rate": "10/s", "duration": "2s"}, replica={"raft": {"first_leader": 2}},
                                faults=[{"behaviour": "slow", "agents": "replica[leader]", "by": by, "from": "1s"}],
                                checks=[{"progress": {"within": "20ms"}}], stop_at="5s")
                causes = self.simulate(content, CHECK_FAILED)["causes"]
                cause, = (each for each in causes if " was slow" in each)
                self.assertIn(words, cause)

    def test_followers_pass_on_all_requests_of_clients_that_choose_them(self):
        content = self.busy(400, 1, client={"ask": "spread"})
        content["agents"][1]["workload"] |= {"start": "1s", "duration": "2s"}
        content["agents"][1]["consensus_client"]["retry"] = "1s"
        self.assertLess(slowest(self.simulate(content)), 1)


class ClosedLoopOverTcp(ConsensusTest):
    @staticmethod
    def loop(protocol, sessions, **sections):
        return group(protocol, 5 if protocol == "raft" else 4, {"duration": "8s", "payload": "4kB"}, clients=5, seed=2,
                     client={"closed_loop": True, "outstanding": sessions}, platform={"file": "platforms/wan_5_regions.xml"},
                     network={"transport": "tcp"}) | sections

    def test_no_leader_is_replaced_during_slow_start(self):
        self.assertEqual(0, self.simulate(self.loop("tendermint", 40))["consensus"]["highest_view"])
        raft = self.simulate(self.loop("raft", 40))["consensus"]
        self.assertEqual(raft["rounds"][0]["view"], raft["highest_view"])  # The first election can take several terms.
        self.assertNotIn("simplex_nullify", self.simulate(self.loop("simplex", 40))["sent"])

    def test_a_timeout_that_covers_slow_start_stays(self):
        for protocol, sessions in ("tendermint", 20), ("simplex", 10), ("hotstuff", 10), ("raft", 10):
            with self.subTest(protocol):
                timeouts = []
                for network in {"transport": "tcp"}, {"transport": "tcp", "initial_window": 1000}:
                    content = self.loop(protocol, sessions, network=network)
                    content["agents"][1]["workload"] = {"requests": sessions, "payload": "1kB"}
                    self.complete(content)
                    timeouts.append(self.recorded("election_timeout" if protocol == "raft" else "timeout"))
                self.assertEqual(*timeouts)

    def test_only_slow_start_lengthens_the_timeout(self):
        def timeout(sessions, **sections):
            content = self.loop("tendermint", sessions, **sections)
            content["agents"][1]["workload"] = {"requests": sessions, "payload": "4kB"}
            self.complete(content)
            return self.recorded("timeout")

        self.assertGreater(timeout(40), 3)
        self.assertEqual(1, timeout(40, network={}))
        self.assertEqual(1, timeout(40, network={"transport": "tcp", "initial_window": 1000}))
        self.assertEqual(1, timeout(40, platform={"star": {"latency": "100us"}}))


class LossyTcp(ConsensusTest):
    @staticmethod
    def wan(protocol, duration="30s", payload="512B", **sections):
        workload = {"rate": "100/s", "duration": duration, "payload": payload, "arrivals": "poisson"}
        return group(protocol, 7, workload, clients=10, platform={"file": "platforms/wan_5_regions.xml"},
                     network={"transport": "tcp"}) | sections

    def batch_bytes(self, **sections):
        self.simulate(self.wan("tendermint", "300ms", **sections))
        return parse_bytes(re.search(r"batch_bytes: (\S+)", (self.out / "scenario.yaml").read_text())[1])

    @in_both_sizes
    def test_rotating_leaders_keep_deciding(self):
        for protocol in sample(("tendermint", "simplex", "hotstuff"), 3):
            with self.subTest(protocol):
                # A few retransmission timeouts of TCP decide a single run's throughput.
                results = [self.simulate(self.wan(protocol, seed=seed, faults=[LOSS])) for seed in range(11, 15)]
                self.assertGreater(statistics.mean(each["performance"]["completed_per_s"] for each in results), 70)

    def test_only_permanent_loss_between_replicas_limits_the_batch(self):
        plain, limited = self.batch_bytes(), self.batch_bytes(faults=[LOSS])
        self.assertLess(limited, plain / 10)
        for edit, expected in (({"senders": "replica"}, limited), ({"until": "5s"}, plain), ({"senders": "client"}, plain),
                               ({"from": "1ms"}, plain)):
            with self.subTest(edit):
                self.assertEqual(expected, self.batch_bytes(faults=[LOSS | edit]))
        self.assertEqual(self.batch_bytes(network={}), self.batch_bytes(network={}, faults=[LOSS]))

    def test_loss_counts_by_the_share_of_the_pairs(self):
        everywhere = self.batch_bytes(faults=[LOSS])
        regions = [f"host:{name}-*" for name in ("us-east-1", "eu-north-1", "ap-southeast-2", "us-west-1", "ap-northeast-1")]
        for faults in ([LOSS | {"between": regions}], [LOSS | {"senders": "replica[0..5]"}],
                       [LOSS | {"senders": f"replica[{rank}]"} for rank in range(6)]):
            with self.subTest(faults):
                self.assertTrue(everywhere < self.batch_bytes(faults=faults) < 1.2 * everywhere)

    def test_loss_that_a_quorum_avoids_does_not_limit_the_batch(self):
        few, most = (LOSS | {"agents": agents} for agents in ("replica[0..1]", "replica[0..2]"))
        plain = self.batch_bytes()
        for faults in [few], [few | {"from": "200ms"}], [few, LOSS | {"agents": "replica[0]"}]:
            with self.subTest(faults):
                self.assertEqual(plain, self.batch_bytes(faults=faults))
        self.assertLess(self.batch_bytes(faults=[most]), plain / 10)

    def test_a_planned_crash_does_not_limit_the_batch(self):
        faults = [LOSS | {"agents": "replica[0..1]"}, {"behaviour": "crash", "agents": "replica[6]", "at": "50ms"}]
        self.assertEqual(self.batch_bytes(), self.batch_bytes(faults=faults))

    def test_a_group_with_one_lossy_and_one_crashed_replica_names_the_setting_that_it_needs(self):
        content = group("tendermint", 4, {"rate": "50/s", "duration": "40s", "payload": "1kB"}, clients=3,
                        platform={"file": "platforms/wan_5_regions.xml"}, network={"transport": "tcp"},
                        faults=[LOSS | {"agents": "replica[1]"}, {"behaviour": "crash", "agents": "replica[3]", "at": "3s"}])
        self.assertIn("tendermint.batch_bytes", " ".join(self.simulate(content, code=1)["causes"]))
        content["agents"][0]["tendermint"] = {"batch_bytes": "30kB"}
        self.assertEqual(0, self.simulate(content)["work"]["requests"]["open"])


if __name__ == "__main__":
    unittest.main()
