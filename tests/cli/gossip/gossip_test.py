"""Dissemination layers on the engine: what they carry, their outcome, Byzantine peers and the coverage checker."""

import csv
import json
import unittest

from gossip_support import LAYERS, REGULAR_6, RING, peers, scenario
from support import CHECK_FAILED, OK, USAGE, CliTest, work_counts

MS = 1_000_000
ONE = {"messages": 1}
COVERAGE = [{"coverage": {"within": "10s"}}]


class GossipTest(CliTest):
    def simulate(self, content, code=OK):
        return self.run_json(self.write("a.yaml", json.dumps(content, indent=1)), "--no-trace", code=code)

    def gossip(self, content, code=OK):
        return self.simulate(content, code)["outcome"]["gossip"]

    def detail(self, content, code):
        return self.simulate(content, code=code)["checks"][0]["detail"]


def carrying(layer, protocol, count, outside=(), **more):
    return {"group": "peer", "count": count, "stack": [*outside, layer, protocol], **more}


class Carrying(GossipTest):
    def test_the_inner_protocol_gets_each_broadcast_once_from_its_origin(self):
        for layer in LAYERS:
            with self.subTest(layer):
                group = carrying(layer, "traffic", 12, overlay=REGULAR_6, traffic={"pattern": "all"},
                                 workload={"requests": 2, "start": "2s"})
                result = self.simulate(scenario(group, faults=[{"link": "duplicate", "probability": "30%"}], stop_at="15s",
                                                checks=["delivery_integrity", "no_duplication", *COVERAGE]))
                self.assertEqual(12 * 2 * 11, result["outcome"]["delivery"]["delivered"])
                self.assertEqual(24, result["outcome"]["gossip"]["complete"])

    def test_unicasts_and_broadcasts_to_other_groups_go_directly(self):
        other = {"group": "other", "count": 3, "stack": ["traffic"]}
        for traffic, delivered in (({"pattern": "random"}, 8), ({"pattern": "all", "to": "other"}, 24)):
            group = carrying("flood", "traffic", 8, overlay=RING, traffic=traffic, workload={"requests": 1})
            result = self.simulate(scenario(group, other))
            self.assertEqual((delivered, delivered, 0), (result["outcome"]["delivery"]["delivered"],
                                                         result["metrics"]["messages_sent"],
                                                         result["outcome"]["gossip"]["messages"]))

    def test_members_outside_the_audience_relay_without_delivering(self):
        group = carrying("flood", "traffic", 3, overlay=RING, traffic={"pattern": "all"}, workload={"requests": 1})
        relays = {**carrying("flood", "traffic", 9, overlay={"join": "peer"}), "group": "relay"}
        outcome = self.simulate(scenario(group, relays, checks=["delivery_integrity"]))["outcome"]
        self.assertEqual((6, 6, 33), (outcome["delivery"]["delivered"], outcome["gossip"]["receivers"]["live"],
                                      outcome["gossip"]["receipts"]))

    def test_an_origin_that_lost_its_state_does_not_reuse_ids(self):
        restart = {"behaviour": "crash_recover", "agents": "peer[0]", "at": "500ms", "lasts": "1s", "state": "lost"}
        result = self.simulate(scenario(peers(10, "flood", gossip_peer={"messages": 3, "publishers": 1}), faults=[restart]))
        self.assertEqual(18, result["outcome"]["gossip"]["receipts"])
        self.assertEqual(work_counts(offered=3, completed=2, failed=1), result["work"]["gossip_messages"])

    def test_a_relay_cannot_alter_a_signed_message(self):
        def run(sign, code):
            group = carrying("flood", "traffic", 12, flood={"sign": sign}, overlay=REGULAR_6, traffic={"pattern": "all"},
                             workload={"requests": 20})
            return self.simulate(scenario(group, faults=[{"behaviour": "corrupt_bytes", "agents": "peer[3]"}],
                                          checks=["delivery_integrity", *COVERAGE]), code=code)
        self.assertGreater(run(True, OK)["outcome"]["gossip"]["rejected"], 0)
        self.assertEqual("fail", run(False, CHECK_FAILED)["checks"][0]["verdict"])

    def test_a_late_copy_is_not_delivered_again_after_its_id_has_expired(self):
        group = peers(6, "flood", {"seen_ttl": "100ms"}, gossip_peer={"messages": 20, "publishers": 1})
        slow = {"behaviour": "delay", "agents": "peer[5]", "by": "10s"}
        self.assertEqual(20 * 5, self.gossip(scenario(group, faults=[slow]))["receipts"])

    def test_kinds_and_when_select_the_message_inside_the_envelope(self):
        client = {"group": "client", "count": 1, "stack": ["consensus_client"], "consensus_client": {"replicas": "peer"},
                  "workload": {"requests": 1}}
        for selection in ({"kinds": ["commit"]}, {"when": {"phase": "commit"}}):
            found = self.gossip(scenario(carrying("flood", "pbft", 4), client, stop_at="100ms",
                                         faults=[{"link": "loss", **selection}]), CHECK_FAILED)
            self.assertEqual({("pre_prepare", 3), ("prepare", 3), ("commit", 0)},
                             {(one["kind"], one["reached"]) for one in found["by_message"]})

    def test_a_reliable_layer_outside_repairs_each_hop(self):
        for outside, code in (((), CHECK_FAILED), (("exactly_once", "fifo"), OK)):
            group = carrying("flood", "gossip_peer", 30, outside, overlay=RING, gossip_peer=ONE)
            self.simulate(scenario(group, faults=[{"link": "loss", "probability": "20%"}], checks=COVERAGE), code=code)

    def test_runs_end_by_themselves_and_executors_agree(self):
        for layer in LAYERS[:-1]:
            with self.subTest(layer):
                content = scenario(peers(60, layer, gossip_peer={"messages": 2}), stop_at="1000h", checks=COVERAGE)
                exact, windowed = (self.simulate({**content, "executor": name}) for name in ("exact", "windowed"))
                self.assertLess(exact["sim_time_s"], 20)
                self.assertEqual((exact["fingerprint"], exact["outcome"]), (windowed["fingerprint"], windowed["outcome"]))

    def test_a_message_published_after_polling_has_ended_still_spreads(self):
        group = peers(50, "pull", {"until": "1s"}, gossip_peer={"messages": 1, "start": "5s"})
        self.assertEqual(1, self.gossip(scenario(group))["complete"])

    def test_peers_that_keep_losing_their_state_do_not_keep_a_message_alive(self):
        churn = {"behaviour": "churn", "agents": "peer[1..99]", "up": "3s", "down": "100ms", "state": "lost"}
        content = scenario(peers(100, "push", {"seen_ttl": "5s"}, gossip_peer=ONE), faults=[churn])
        early, late = (self.gossip({**content, "stop_at": stop_at})["payload_copies"] for stop_at in ("15s", "20s"))
        self.assertEqual(early, late)

    def test_a_full_buffer_is_reported(self):
        result = self.simulate(scenario(peers(10, "push", {"buffer": 2}, gossip_peer={"messages": 5, "publishers": 1,
                                                                                      "every": "0s"})), CHECK_FAILED)
        self.assertEqual((3, 2), (result["outcome"]["gossip"]["evicted"], result["outcome"]["gossip"]["complete"]))
        self.assertIn("(`buffer`)", " ".join(result["causes"]))


class Rejected(GossipTest):
    def test_stacks_that_cannot_work(self):
        def stack(*names):
            return [{"group": "peer", "count": 4, "stack": list(names)}]
        joined = {"name": "more", "overlay": {"join": "peer"}}
        for groups, message in (
                (stack("gossip_peer"), "has no dissemination layer"),
                (stack("flood", "push", "gossip_peer"), "both disseminate"),
                (stack("flood", "exactly_once", "traffic"), "put `exactly_once` before `flood`"),
                (stack("exactly_once", "causal", "flood", "traffic"), "`causal` cannot order"),
                ([peers(3000, "flood")], "expected at most 2000 agents"),
                ([peers(4, "flood", gossip_peer={"publishers": 5})], "expected at most 4"),
                ([peers(4, "flood", overlay=RING), peers(4, "push", **joined)], "in the same overlay has [flood]"),
                ([peers(4, "flood", overlay=RING), peers(4, "flood", {"sign": False}, **joined)], "with `sign: false`"),
                ([peers(4, "flood", overlay=RING), peers(4, "flood", name="between"), peers(4, "flood", **joined)],
                 "next to each other")):
            with self.subTest(message):
                file = self.write("a.yaml", json.dumps(scenario(*groups), indent=1))
                errors = self.expect(USAGE, self.conclave("run", file)).stderr
                self.assertIn(message, errors)
                self.assertRegex(errors, r"a\.yaml:\d+:\d+: error")


class Outcome(GossipTest):
    def test_figures_of_a_ring(self):
        """Two waves go round a ring of 21 peers, at 20 ms per hop, and cross once."""
        result = self.simulate(scenario(peers(21, "flood", overlay=RING, gossip_peer=ONE), latency="10ms"))
        found = result["outcome"]["gossip"]
        self.assertEqual([100, 180, 200, 200], [found[f"time_to_{mark}_ns"]["median"] // MS for mark in (50, 90, 99, 100)])
        self.assertEqual({"mean": 5.5, "most": 10, "receipts": [2] * 10}, found["hops"])
        self.assertEqual((22, 2, 0.1), (found["payload_copies"], found["duplicates"], found["redundancy"]))
        for step in found["coverage_over_time"][:-1]:
            self.assertAlmostEqual(step["after_ns"] // (20 * MS) / 10, step["coverage"], delta=0.1001)
        self.assertEqual(1, found["coverage_over_time"][-1]["coverage"])

    def test_payload_and_control_add_up_to_the_traffic_of_the_run(self):
        for layer in LAYERS:
            with self.subTest(layer):
                result = self.simulate(scenario(peers(40, layer, overlay=REGULAR_6, gossip_peer={"messages": 3})))
                found, metrics = result["outcome"]["gossip"], result["metrics"]
                self.assertEqual(metrics["bytes_sent"], found["payload_bytes"] + found["control_bytes"])
                self.assertEqual(metrics["messages_sent"], found["payload_copies"] + found["control_messages"])
                self.assertEqual(found["payload_copies"], found["receipts"] + found["duplicates"])

    def test_work_is_open_while_a_message_spreads_and_failed_when_it_has_stalled(self):
        content = scenario(peers(200, "forward_once", {"fanout": 1}, gossip_peer=ONE))
        for stop_at, state in (("3ms", "open"), ("60s", "failed")):
            result = self.simulate({**content, "stop_at": stop_at})
            self.assertEqual(1, result["work"]["gossip_messages"][state])
            self.assertIsNone(result["outcome"]["gossip"]["time_to_100_ns"]["median"])

    def test_over_time_counts_receipts(self):
        result = self.simulate(scenario(peers(20, "flood", gossip_peer={"messages": 2}), over_time={"every": "1s"}))
        self.assertEqual(38, result["over_time"]["gossip_receipts"]["done"])

    def test_a_sweep_reads_the_outcome(self):
        self.write("a.yaml", json.dumps(scenario(peers(300, "forward_once", {"fanout": 2}, gossip_peer={"messages": 3}))))
        self.write("sweep.yaml", json.dumps({
            "scenario": "a.yaml", "parameters": [{"grid": {"agents.peer.forward_once.fanout": [2, 16]}}], "repetitions": 1,
            "metrics": {"coverage": "outcome.gossip.coverage", "t50": "outcome.gossip.time_to_50_ns.median"}}))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        rows = csv.DictReader(self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout.splitlines())
        found = {(row["metric"], int(row["agents.peer.forward_once.fanout"])): float(row["value"]) for row in rows}
        self.assertLess(found["coverage", 2], 0.9)
        self.assertEqual(1, found["coverage", 16])
        self.assertLess(found["t50", 16], found["t50", 2])


class Byzantine(GossipTest):
    def test_no_payload_passes_a_byzantine_peer(self):
        """They split a ring, so only the origin's side is reached. Only `advertise_only` attracts requests."""
        for layer in LAYERS:
            requests = {}
            for behaviour in ("no_forward", "advertise_only"):
                with self.subTest(layer=layer, behaviour=behaviour):
                    # Without a mesh, GossipSub spreads by IHAVE and IWANT alone.
                    group = peers(10, layer, {"d": 0} if layer == "gossipsub" else {}, overlay=RING, gossip_peer=ONE)
                    result = self.simulate(scenario(group, faults=[{"behaviour": behaviour, "agents": ["peer[2]", "peer[7]"]}],
                                                    checks=COVERAGE), code=CHECK_FAILED)
                    self.assertIn("reached 3 of 7", result["checks"][0]["detail"])
                    self.assertIn("peer[3] is reachable only through Byzantine peers: peer[2], peer[7]",
                                  result["checks"][0]["detail"])
                    wanted = result["outcome"]["gossip"]["control_by_kind"].get("gossip_iwant", {"messages": 0})
                    requests[behaviour] = wanted["messages"]
            if layer in ("pull", "push_pull", "gossipsub"):
                self.assertGreater(requests["advertise_only"], requests["no_forward"], layer)

    def test_gossipsub_covers_the_truthful_peers_despite_them(self):
        for behaviour in ("no_forward", "advertise_only"):
            group = peers(100, "gossipsub", overlay={"random_regular": {"degree": 20}},
                          gossip_peer={"messages": 3, "publishers": 1, "start": "3s"})
            result = self.simulate(scenario(group, faults=[{"behaviour": behaviour, "agents": "peer[60..99]"}],
                                            checks=COVERAGE, stop_at="20s"))
            self.assertEqual((3 * 59, []), (result["outcome"]["gossip"]["receivers"]["reached"], result["warnings"]))

    def test_they_still_publish(self):
        for layer in ("flood", "pull"):
            faults = [{"behaviour": "no_forward", "agents": "peer[0]"}]
            content = scenario(peers(10, layer, gossip_peer=ONE), faults=faults, promised_checks=False)  # no honest origin
            self.assertEqual(9, self.gossip(content)["receipts"])


class DerivedTimers(GossipTest):
    def raft(self, stop_at, code):
        client = {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": {"requests": 1}}
        replicas = carrying("push_pull", "raft", 16, group="replica", overlay={"k_out": {"k": 3}})
        return self.simulate(scenario(replicas, client, latency="50ms", stop_at=stop_at, checks=["agreement"]), code)

    def test_a_timer_beyond_the_run_is_named(self):
        self.assertIn("`agents.replica.raft.election_timeout` is", str(self.raft("10s", CHECK_FAILED)["warnings"]))

    def test_raft_over_rounds_elects_a_leader_within_100_rounds(self):
        """A round takes 810 ms."""
        self.assertNotIn("derived timers", str(self.raft("81s", OK)["warnings"]))


class Checker(GossipTest):
    def ring(self, *faults, check=None, layer="flood", **more):
        return scenario(peers(11, layer, overlay=RING, gossip_peer=ONE), faults=list(faults), latency="10ms",
                        checks=[{"coverage": check or {}}], **more)

    def test_the_bound_and_the_share(self):
        """Each hop takes 20 ms and reaches 2 of the 10 receivers."""
        self.simulate(self.ring(check={"within": "90ms", "share": "80%"}))
        detail = self.detail(self.ring(check={"within": "90ms", "share": "81%"}), CHECK_FAILED)
        self.assertIn("reached 8 of 10 live honest peers within 90 ms, and needed 9. It missed peer[5], peer[6].", detail)
        self.assertIn("peer[5] received it only after 100 ms, at hop 5", detail)

    def test_crashed_peers_and_those_behind_them_are_excused(self):
        detail = self.detail(self.ring({"behaviour": "crash", "agents": ["peer[3]", "peer[7]"], "at": "1ms"}), OK)
        self.assertIn("2 receipts excused because the peer was down; 3 receipts excused because faults cut", detail)

    def test_a_crash_after_the_bound_excuses_nobody(self):
        loss = {"link": "loss", "receivers": "peer[5]"}
        crash = {"behaviour": "crash", "agents": "peer[5]", "at": "11s"}
        detail = self.detail(self.ring(loss, crash, check={"within": "10s"}), CHECK_FAILED)
        self.assertIn("peer[5] never received it, although peer[4], peer[6] had it", detail)
        self.assertIn("loss dropped 2 messages to it", detail)

    def test_a_partition_excuses_only_the_peers_behind_it(self):
        partition = {"link": "partition", "between": ["peer[2]", "peer[3]"]}
        beyond = {"link": "partition", "between": ["peer[5]", "peer[6]"]}
        self.assertIn("3 receipts excused because faults cut", self.detail(self.ring(partition, beyond), OK))
        detail = self.detail(self.ring(partition, {"link": "loss", "receivers": "peer[1]"},
                                       {"behaviour": "no_forward", "agents": "peer[2]"}), CHECK_FAILED)
        self.assertIn("It missed peer[1].", detail)

    def test_a_cut_that_leaves_a_path_excuses_nobody(self):
        cut = {"link": "partition", "between": ["peer[1]", "peer[2]"]}
        self.assertIn("reached 3 of 10", self.detail(self.ring(cut, check={"within": "50ms"}), CHECK_FAILED))

    def test_without_an_overlay_a_partition_excuses_only_its_other_side(self):
        cut = {"link": "partition", "between": ["peer[0..28]", "peer[29]"]}
        content = scenario(peers(30, "push_pull", gossip_peer=ONE), faults=[cut], checks=[{"coverage": {"within": "250ms"}}])
        self.assertIn(" of 28 live", self.detail(content, CHECK_FAILED))
        self.assertEqual("1 message made 28 of 29 receipts within 10 s; 1 receipt excused because faults cut the peer off",
                         self.detail(content | {"checks": COVERAGE}, OK))

    def test_a_cut_link_to_a_byzantine_peer_does_not_hide_an_eclipse(self):
        eclipse = {"behaviour": "no_forward", "agents": ["peer[4]", "peer[6]"]}
        for layer, period in (("pull", {"until": "2s"}), ("gossipsub", {"from": "2s", "until": "9s"})):
            cut = {"link": "partition", "between": ["peer[5]", "peer[6]"], **period}
            self.assertIn("only through Byzantine peers", self.detail(self.ring(eclipse, cut, layer=layer), CHECK_FAILED))

    def test_a_fault_after_the_message_stopped_spreading_excuses_nobody(self):
        loss = {"link": "loss", "receivers": "peer[5]"}
        for fault in ({"behaviour": "crash", "agents": "peer[5]", "at": "8s"},
                      {"link": "partition", "between": ["peer[5]", ["peer[4]", "peer[6]"]], "from": "8s"}):
            self.assertIn("It missed peer[5].", self.detail(self.ring(loss, fault), CHECK_FAILED))

    def test_a_cut_that_ended_before_the_message_came_excuses_nobody(self):
        cut = {"link": "partition", "between": ["peer[5]", ["peer[4]", "peer[6]"]], "until": "30ms"}
        self.assertIn("It missed peer[5].", self.detail(self.ring(cut, {"link": "loss", "receivers": "peer[5]"}), CHECK_FAILED))

    def test_a_partition_of_some_messages_cuts_the_links_on_which_it_dropped_a_copy(self):
        cut = {"link": "partition", "between": ["peer[0..5]", "peer[6..10]"], "kinds": ["gossip_item"]}
        self.assertIn("made 5 of 10 receipts", self.detail(self.ring(cut), OK))

    def test_a_link_outage_is_a_cut(self):
        content = self.ring(layer="pull", outages=[{"link": "host-5.link", "at": "0s"}])
        self.assertIn("made 9 of 10 receipts", self.detail(content, OK))

    def test_a_bound_beyond_the_run(self):
        """The second message is lost for good, but a short run cannot show that."""
        content = scenario(peers(11, "flood", overlay=RING, gossip_peer={"messages": 2}), stop_at="15s",
                           faults=[{"link": "loss", "from": "500ms"}], checks=[{"coverage": {"within": "20s"}}])
        self.assertIn("had stopped spreading at 1.00", self.detail(content, CHECK_FAILED))
        short = self.simulate(content | {"stop_at": "2s"}, CHECK_FAILED)
        self.assertIn("bound of 20 s ends after the run", str(short["warnings"]))
        self.assertEqual("vacuous", short["checks"][0]["state"])
        self.assertIn("`stop_at: 22s` would decide the check", short["checks"][0]["detail"])
        content["faults"] = [{"link": "slow", "by": "16s", "from": "500ms", "until": "1001ms"}]
        self.assertIn("1 message was published too late", self.detail(content, OK))

    def test_the_explorer_checks_messages_before_its_own_heal_at(self):
        for layer in ("flood", "push_pull"):
            name = self.write("a.yaml", json.dumps(scenario(peers(6, layer, overlay=RING, gossip_peer=ONE), checks=COVERAGE)))
            self.expect(OK, self.conclave("explore", name, "--schedules", 50, "--jobs", 1))
        name = self.write("a.yaml", json.dumps(scenario(peers(6, "forward_once", {"fanout": 1}, gossip_peer=ONE), checks=COVERAGE)))
        self.expect(CHECK_FAILED, self.conclave("explore", name, "--schedules", 50, "--jobs", 1))

    def test_catching_up_after_a_partition(self):
        partition = {"link": "partition", "between": ["peer[0..5]", "peer[6..10]"], "until": "1s"}
        for layer, code in (("pull", OK), ("flood", CHECK_FAILED)):
            self.simulate(self.ring(partition, check={"catch_up": True}, layer=layer, heal_at="1s"), code=code)
        self.assertIn("published before `heal_at`", self.detail(self.ring(partition, heal_at="1s"), CHECK_FAILED))

    def test_a_disconnected_overlay_fails(self):
        self.write("edges.csv", "from,to\npeer[0],peer[1]\npeer[2],peer[3]\n")
        content = scenario(peers(4, "flood", overlay={"file": "edges.csv"}, gossip_peer=ONE), checks=COVERAGE)
        self.assertIn("peer[2] has no path to the origin", self.detail(content, CHECK_FAILED))

    def test_a_run_that_shows_nothing_does_not_pass(self):
        self.assertIn("too late to judge", self.detail(self.ring(stop_at="30ms"), CHECK_FAILED))
        crash = {"behaviour": "crash_recover", "agents": "peer[0]", "at": "1ms", "until": "20s"}
        self.assertIn("lost with its origin", self.detail(self.ring(crash, check={"within": "10s"}, layer="push"), CHECK_FAILED))


if __name__ == "__main__":
    unittest.main()
