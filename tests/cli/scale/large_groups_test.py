"""Protocols, checkers, `shrink` and the console at sizes where each agent can no longer be treated alone."""

import json
import unittest

import yaml
from scale_support import LOSS, REORDER, ScaleTest, advisories, regions, star
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT


def atomic(members, **sections):
    return {"platform": star(members, "10ms"),
            "agents": [{"group": "peer", "count": members, "stack": ["exactly_once", "atomic_broadcast", "traffic"],
                        "exactly_once": {"confirm": True}, "traffic": {"pattern": "all"},
                        "workload": {"arrivals": "poisson", "rate": "10/s", "duration": "5s"}}],
            "stop_at": "8s", "checks": ["common_order", "no_duplication", "sender_belief"], **sections}


def no_quorum(replicas):
    return {"platform": regions(replicas // 4 + 1),
            "agents": [{"group": "replica", "count": replicas, "stack": ["hotstuff"]},
                       {"group": "client", "count": 4, "stack": ["consensus_client"],
                        "workload": {"arrivals": "poisson", "rate": "10/s", "duration": "10s", "payload": "256B"}}],
            "faults": [LOSS, REORDER, {"behaviour": "crash", "agents": "replica", "count": "35%", "at": "3s"}],
            "stop_at": "60s", "checks": ["agreement", {"progress": {"within": "30s"}}]}


class AtomicBroadcast(ScaleTest):
    def test_the_messages_for_each_delivery_do_not_grow_with_the_group(self):
        small, large = (self.simulate(atomic(members)) for members in (20, 80))
        each = [report["metrics"]["messages_sent"] / report["work"]["messages"]["completed"] for report in (small, large)]
        self.assertLess(each[1], 1.3 * each[0])

    def test_a_member_without_state_continues_where_it_was(self):
        """Its witnesses answer last, or are down."""
        wipe = {"behaviour": "crash_recover", "agents": "peer[7]", "at": "3s", "until": "3100ms", "state": "lost"}
        slow = {"link": "slow", "senders": ["peer[5..6]", "peer[8..9]"], "receivers": "peer[7]", "by": "100ms"}
        down = {"behaviour": "crash", "agents": ["peer[5..6]", "peer[8..9]"], "at": "2900ms"}
        for other in (slow, down):
            with self.subTest(other):
                report = self.simulate(atomic(30, faults=[wipe, other], stop_at="20s"))
                self.assertGreater(report["work"]["messages"]["completed"], 0.8 * report["work"]["messages"]["offered"])


class Shrink(ScaleTest):
    def shrink(self, scenario):
        result = self.expect(CHECK_FAILED, self.conclave("shrink", self.save(scenario), "--jobs", 1, "--json"))
        return json.loads(result.stdout), yaml.load((self.folder / "small.yaml").read_text(), yaml.BaseLoader)

    def victims(self, faults):
        return {name for fault in faults for name in ([fault["agents"]] if isinstance(fault["agents"], str) else fault["agents"])}

    def test_only_the_sampled_victims_are_left(self):
        self.simulate(no_quorum(20), code=CHECK_FAILED)
        sampled = yaml.load((self.folder / "run/scenario.yaml").read_text(), yaml.BaseLoader)["faults"][2:]
        _, small = self.shrink(no_quorum(20))
        self.assertEqual({"crash"}, {fault.get("behaviour") for fault in small["faults"]})
        self.assertEqual(self.victims(sampled), self.victims(small["faults"]))
        self.assertNotEqual("60s", small["stop_at"])

    def test_a_lost_quorum_takes_fewer_runs_than_it_has_victims(self):
        scenario = no_quorum(100)
        scenario["agents"][0]["stack"] = ["raft"]
        scenario["faults"][2]["count"] = 60
        result, small = self.shrink(scenario)
        self.assertEqual(50, len(self.victims(small["faults"])))
        self.assertLess(result["runs"], 50)
        self.assertTrue(result["bisected"])

    def test_one_needed_victim_is_found_among_many(self):
        scenario = no_quorum(100) | {"faults": [{"behaviour": "crash", "agents": "replica[0..29]", "at": "3s"}],
                                     "checks": [{"progress": {"within": "1500ms"}}], "platform": star(104), "stop_at": "8s"}
        scenario["agents"][0] |= {"stack": ["raft"], "raft": {"first_leader": 13, "election_timeout": "2s"}}
        result, small = self.shrink(scenario)
        self.assertEqual({"replica[13]"}, self.victims(small["faults"]))
        self.assertNotIn("bisected", result)


class Reading(ScaleTest):
    def test_a_stall_that_outlasts_the_run_gets_its_note(self):
        scenario = {"platform": star(41, "20ms", bandwidth="2Mbps"),
                    "agents": [{"group": "replica", "count": 40, "stack": ["pbft"],
                                "pbft": {"certificates": "list", "new_view": "full"}},
                               {"group": "client", "count": 1, "stack": ["consensus_client"],
                                "workload": {"arrivals": "poisson", "rate": "5/s", "duration": "6s"}}],
                    "faults": [{"behaviour": "crash", "agents": "replica[0]", "at": "3s"}],
                    "checks": [{"progress": {"within": "10s"}}]}
        (note,) = advisories(self.simulate(scenario, stop_at="30s", code=CHECK_FAILED), "stall_on_full_link")
        self.assertIn("new_view", note["values"]["message"])
        self.assertLessEqual(note["values"]["busy_ns"], note["values"]["stall_ns"])

    def test_many_victims_are_counted(self):
        scenario = no_quorum(20)
        scenario["faults"].append({"behaviour": "omit", "agents": "replica", "count": 9, "sends": "50%", "from": "50s",
                                   "kinds": ["query"]})
        printed = self.expect(CHECK_FAILED, self.conclave("run", self.save(scenario), "--no-trace")).stdout
        self.assertRegex(printed, r"necessary: crash of replica\[\d+\] and 6 others")
        self.assertRegex(printed, r"`behaviour: omit` of replica\[\d+\] and 8 others never triggered")


class CausalOrder(ScaleTest):
    def test_it_checks_three_thousand_agents(self):
        report = self.simulate({"platform": star(3000), "stop_at": "1s", "checks": ["causal_order"],
                                "agents": [{"group": "peer", "count": 3000, "stack": ["exactly_once", "causal", "traffic"],
                                            "traffic": {"pattern": "random"}, "workload": {"requests": 3}}]})
        self.assertEqual(9000, report["checks"][0]["judged"])


class Thousand(ScaleTest):
    @in_both_sizes
    def test_each_family_completes_its_work_at_default_options(self):
        for name in sample(("contract_net", "raft", "hotstuff", "fifo", "hierarchy", "pipeline"), 6):
            with self.subTest(name):
                file = PROJECT / f"tests/performance/bench/scenarios/thousand/{name}.yaml"
                report = self.run_json(file, "--no-trace", "--strict", "--cause-runs", "0", "--out", "run", code=OK)
                self.assertIn("stopped_at_ns", report)
                for kind, work in report["work"].items():
                    self.assertEqual(work["offered"], work["completed"], kind)


if __name__ == "__main__":
    unittest.main()
