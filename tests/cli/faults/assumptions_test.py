"""A fault within a protocol's assumptions violates no check, and a failure names the assumption that was broken."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

LOAD = {"rate": "6/s", "duration": "5s"}
CRASH = {"behaviour": "crash", "agents": "peer[0]", "at": "2s"}
CUT = {"link": "partition", "agents": "peer[0]", "at": "2s"}
SPLIT = {"link": "partition", "between": ["peer[0..1]", "peer[2..3]"], "at": "2s"}
LOSS = {"link": "loss", "probability": "15%"}
TOTAL_LOSS = {**CUT, "link": "loss", "probability": "100%"}


def peers(stack, count=4, **keys):
    return [{"group": "peer", "count": count, "stack": stack.split(), "workload": LOAD, **keys}]


def served(protocol, client="consensus_client", clients=1, load=LOAD):
    return [{"group": "peer", "count": 4, "stack": [protocol]},
            {"group": "user", "count": clients, "stack": [client], "workload": load}]


def kinds(result):
    return [advisory["kind"] for advisory in result["advisories"]]


class ShortScenario(CliTest):
    def simulate(self, agents, *faults, code=OK, **keys):
        file = self.write("s.yaml", json.dumps({"agents": agents, "faults": faults, **keys}))
        return self.run_json(file, "--no-trace", "--out", "out", "--cause-runs", 0, code=code)

    def causes(self, *arguments, **keys):
        return "\n".join(self.simulate(*arguments, code=CHECK_FAILED, **keys)["causes"])


class SkippedEvents(ShortScenario):
    def test_replicas_that_omit_are_as_safe_as_lossy_links(self):
        for protocol in "pbft", "hotstuff", "raft":
            result = self.simulate(served(protocol), {"behaviour": "omit", "agents": "peer", "sends": "2%"})
            self.assertNotIn("byzantine_group", kinds(result))

    def test_the_root_is_not_blamed_for_the_job_of_a_late_owner(self):
        result = self.simulate(served("hierarchy_member", "job_owner", 3, {"requests": 1}),
                               {"behaviour": "delay", "agents": "user[1]", "by": "5ms"})
        self.assertNotIn("byzantine_group", kinds(result))

    def test_a_byzantine_group_is_named(self):
        agents = peers("exactly_once traffic")
        self.assertEqual(1, self.causes(agents, {"behaviour": "replay", "agents": "peer"}).count("Byzantine"))
        self.simulate(agents, {"behaviour": "delay", "agents": "peer", "by": "4ms"}, strict=True)

    def test_causal_order_trusts_its_members(self):
        agents = peers("exactly_once causal traffic", 8, traffic={"pattern": "random"}, workload={**LOAD, "rate": "100/s"})
        self.assertIn("`causal` assumes honest members", self.causes(agents, {"behaviour": "corrupt_bytes", "agents": "peer[0]"}))

    def test_uncounted_work_is_not_said_to_wait(self):
        result = self.simulate(served("pbft"), {"behaviour": "replay", "agents": "user"}, code=CHECK_FAILED)
        self.assertIn("no requests were counted", str(result["checks"]))
        self.assertNotIn("waiting work", str(result["checks"]))


class CutOffPeer(ShortScenario):
    def test_a_client_is_named(self):
        self.assertIn("user[1] was still cut off from every agent of `peer`",
                      self.causes(served("pbft", clients=2), {**CUT, "agents": "user[1]"}))

    def test_is_excused_like_a_crashed_one(self):
        for keys in {}, {"stop_at": "1h"}, {"checks": ["conservation"]}, {"network": {"transport": "tcp"}}:
            for fault in CRASH, CUT, TOTAL_LOSS:
                with self.subTest(keys=keys, fault=fault):
                    result = self.simulate(peers("exactly_once traffic"), fault, **keys)
                    self.assertNotRegex(" ".join(result["causes"]), "`timeout`|`attempts`")
        self.assertEqual(result["checks"], self.run_json("out/scenario.yaml", "--out", "again")["checks"])

    def test_a_stated_requirement_still_applies(self):
        for options in {"within": "5s"}, {"complete": True}:
            self.simulate(peers("exactly_once traffic"), CUT, checks=[{"conservation": options}], code=CHECK_FAILED)

    def test_a_partition_that_stops_all_service_fails(self):
        for keys in {}, {"stop_at": "1h"}:
            for fault in CUT, TOTAL_LOSS:
                self.simulate(peers("exactly_once traffic", 2), fault, code=CHECK_FAILED, **keys)


class BrokenAssumptions(ShortScenario):
    def test_reliable_links(self):
        self.assertRegex(self.causes(peers("bracha"), LOSS), "`bracha` assumes reliable links.*`exactly_once`")
        self.simulate(peers("exactly_once bracha"), LOSS)
        self.assertNotIn("exactly_once", self.causes(peers("bracha"), SPLIT))

    def test_groups_with_the_same_cause_name_it_once(self):
        agents = peers("fifo traffic", 1, traffic={"to": "sink"}) + [{"group": "sink", "stack": ["fifo", "traffic"]}]
        self.assertEqual(1, self.causes(agents, TOTAL_LOSS, checks=["delivery_recovery"]).count("`fifo` assumes reliable links"))

    def test_only_the_instance_that_failed_is_named(self):
        def other(stack):
            return peers(stack, group="other")
        self.assertNotIn("`causal`", self.causes(served("pbft") + other("causal traffic"), SPLIT))
        self.assertEqual(1, self.causes(peers("bracha") + other("bracha"), SPLIT).count("`bracha` assumes"))
        self.assertIn("`bracha` assumes", self.causes(served("pbft") + other("bracha"), {**LOSS, "agents": "other"}))

    def test_a_shard_that_has_done_its_work_is_not_named(self):
        agents = []
        for shard, load in ("done", {"requests": 3}), ("busy", LOAD):
            agents += [{"group": shard, "count": 3, "stack": ["raft"]},
                       *peers("consensus_client", 1, group=f"{shard}_user", consensus_client={"replicas": shard}, workload=load)]
        causes = self.causes(agents, {**CRASH, "agents": "done[0..1]"}, {**CRASH, "agents": "busy[0..1]"})
        self.assertIn("2 of 3 `busy` were down", causes)
        self.assertNotIn("`done` were down", causes)

    def test_an_assumption_that_held_is_not_named(self):
        self.assertNotIn("assumes", self.causes(peers("exactly_once bracha"), LOSS, {**CRASH, "agents": "peer[0..1]"}))

    def test_a_live_sequencer(self):
        for fault in CRASH, CUT, {"behaviour": "silent", "at": "2s"}:
            fault = {**fault, "agents": "peer[2]"}
            causes = self.causes(peers("exactly_once sequencer traffic", sequencer={"rank": 2}), fault)
            self.assertRegex(causes, r"`sequencer` assumes .*peer\[2\].*`atomic_broadcast`")
            self.assertNotIn("congestion_control", causes)
        self.simulate(peers("exactly_once atomic_broadcast traffic"), CRASH)

    def test_a_connected_quorum(self):
        for protocol in "pbft", "raft", "tendermint":
            causes = self.causes(served(protocol), SPLIT)
            self.assertIn(f"{protocol} needs a quorum of 3", causes)
            self.assertNotIn("timeout", causes)
        self.assertIn("a connected majority", self.causes(peers("exactly_once atomic_broadcast traffic"), SPLIT))

    def test_a_connected_group(self):
        options, split = {"tasks": [{"operations": "1Gf"}]}, {**SPLIT, "lasts": "8s"}
        self.assertIn("`quorum: true`", self.causes(peers("cbba", cbba=options), split))
        self.simulate(peers("cbba", cbba={**options, "quorum": True}), split)

    def test_the_effect_of_a_fault_is_no_warm_up(self):
        agents = served("pbft", load={"rate": "4/s", "duration": "10s"})
        self.assertNotIn("warm_up", kinds(self.simulate(agents, {"behaviour": "silent", "agents": "peer[0]"})))


if __name__ == "__main__":
    unittest.main()
