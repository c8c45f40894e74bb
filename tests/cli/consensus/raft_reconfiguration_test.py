"""Plans of members: the loader, Raft's joint consensus, its clients, the search and Python."""

import json
import unittest

from consensus_support import ConsensusTest, scenario
from support import CHECK_FAILED, OK, PROJECT, USAGE

CHECKS = ["agreement", "validity", "total_order", "certificates", "configuration", "belief", {"progress": {"within": "4s"}}]
REPLACE_TWO = {"at": "1s", "add": "replica[3..4]", "remove": "replica[0..1]"}


def planned(changes, members="replica[0..2]", protocol="raft", group=None, workload=None, **more):
    defaults = {"options": {"first_leader": 0} if protocol == "raft" else {}, "stop_at": "10s", "checks": CHECKS}
    content = scenario(protocol, 5, workload or {"requests": 20, "every": "230ms"}, **{**defaults, **more})
    content["agents"][0].update(members=members, changes=changes, **(group or {}))
    return content


class Loader(ConsensusTest):
    def test_impossible_plans_are_rejected(self):
        def change(**keys):
            return [{"at": "1s", **keys}]

        def staked(**keys):
            return planned(change(**keys), protocol="tendermint", group={"stake": [1, 2, 3, 4, 0]})

        for content, message in (
            (planned([REPLACE_TWO], protocol="pbft"), "`pbft` cannot use `changes`"),
            (planned(change()), "this change has no effect"),
            (planned(change(remove="replica[0..2]")), "without members"),
            (planned(change(add="replica[2]")), "replica[2] is already a member"),
            (planned(change(remove="replica[3]")), "replica[3] is not a member"),
            (planned(change(add="replica[3]", remove="replica[3]")), "both added and removed"),
            (planned(change(add="replica[5]")), "there is no replica[5]"),
            (planned(change(remove="replica[leader]")), "a plan is fixed before the run"),
            (planned(change(add="client[0]")), "is not in the group `replica`"),
            (planned([REPLACE_TWO, {"at": "500ms", "add": "replica[0]"}]), "a change at 500ms follows one at 1s"),
            (planned(change(stake={"replica[0]": 2})), "`raft` has no weighted votes"),
            (planned([], options={"f": 1}), "`f` cannot be combined"),
            (planned([], options={"first_leader": 3}), "replica[3] is not in `members`"),
            (planned([], client={"f": 0}), "`f` is fixed"),
            (planned([], protocol="tendermint", options={"leaders": [0]}), "`leaders` cannot be combined"),
            (staked(add="replica[4]"), "would join with a stake of 0"),
            (staked(stake={"replica[3]": 2}), "is not a member after this change"),
            (staked(stake={"replica[0]": 1.5}), "expected an integer"),
            (staked(stake={"replica[0]": 10**30}), "too large"),
        ):
            with self.subTest(message):
                result = self.expect(USAGE, self.conclave("validate", self.write("s.yaml", json.dumps(content))))
                self.assertIn(message, result.stderr)

    def test_a_change_after_the_end_of_the_run_is_refused(self):
        file = self.write("late.yaml", json.dumps(planned([{**REPLACE_TWO, "at": "10s"}])))
        self.assertIn("changes[0]` is due at 10s", self.expect(USAGE, self.conclave("run", file)).stderr)

    def test_amounts_have_the_scale_of_the_group_and_the_resolved_scenario_repeats_the_run(self):
        result = self.complete(planned([{"at": "1s", "stake": {"replica[0..1]": 2.5}}], protocol="tendermint",
                                       group={"stake": [1.5, 2, 3, 4, 5]}))
        self.assertRegex((self.out / "scenario.yaml").read_text(), r"replica\[0\.\.1\]\"?: 25\b")
        self.assertEqual(result["fingerprint"], self.run_json(self.out / "scenario.yaml", "--no-trace")["fingerprint"])


class JointConsensus(ConsensusTest):
    def trace(self, content):
        self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", self.folder / "traced")
        self.events = [json.loads(line) for line in (self.folder / "traced/trace.jsonl").read_text().splitlines()[1:]]

    def records(self, name, agent):
        """The events or messages of one kind from an agent, with their times."""
        own = [{"t": event["t"], **event.get("record", event.get("body", {}))} for event in self.events
               if event.get("agent") == agent]
        return [record for record in own if record.get("name") == name]

    def test_a_removal_takes_two_slots_and_four_message_delays(self):
        self.trace(planned([{"at": "1013ms", "remove": "replica[3..4]"}], "replica", star={"latency": "5ms"}))
        joint, final = self.records("change_decided", 0)
        self.assertEqual((1, 2, joint["sequence"] + 1), (joint["stage"], final["stage"], final["sequence"]))
        self.assertAlmostEqual(1013 + 4 * 10, final["t"] / 1e6, delta=0.1)
        self.assertEqual([], self.records("request_vote", 3))
        self.assertLess(self.records("append_entries_reply", 3)[-1]["t"], 1.1e9)

    def test_only_a_newcomer_that_votes_at_once_stalls_commits(self):
        with_catch_up, without = (
            self.run_json(PROJECT / f"scenarios/raft/{name}.yaml", "--no-trace")["outcome"]["consensus"]["request_latency_ns"]
            for name in ("replace_dead_replica", "replace_without_catch_up"))
        self.assertLess(with_catch_up["max"], 0.06e9)
        self.assertTrue(4e9 <= without["max"] < 4.5e9, without)  # 50 MB at 100 Mbit/s

    def test_newcomers_hear_nothing_before_their_change_and_a_removed_leader_steps_down(self):
        self.trace(planned([REPLACE_TWO], options={"first_leader": 0, "reads": "lease", "check_quorum": True},
                           client={"read_only": "50%"}))
        self.assertGreater(self.records("view_entered", 3)[0]["t"], 1e9)
        self.assertIn(self.records("view_entered", 3)[-1]["leader"], (2, 3, 4))

    def test_a_replica_that_missed_its_removal_disturbs_nobody(self):
        away = {"link": "partition", "agents": "replica[2]", "from": "500ms", "until": "2s"}
        self.trace(planned([{"at": "1s", "remove": "replica[2]"}], faults=[away]))
        self.assertEqual(1, self.records("view_entered", 0)[-1]["view"])
        self.assertLess(self.records("request_vote", 2)[-1]["t"], 2.4e9)

    def test_stages_survive_a_power_failure_in_the_log_and_in_a_snapshot(self):
        faults = [{"behaviour": "crash", "agents": "replica[0..1]", "at": "2s"},
                  {"behaviour": "power_failure", "agents": "replica[2..4]", "at": "4s", "lasts": "100ms"}]
        for history in (1, 1000):
            with self.subTest(history=history):
                self.complete(planned([REPLACE_TWO], group={"disk": {"sync": "1ms"}}, options={"history": history},
                                      faults=faults, checks=[*CHECKS, "durability"]))

    def test_a_removed_replica_can_return_and_remain_alone(self):
        self.trace(planned([REPLACE_TWO, {"at": "2s", "add": "replica[0]", "remove": "replica[2..4]"}]))
        self.assertEqual([1, 2, 3, 4], [each["stage"] for each in self.records("change_decided", 0)])

    def test_a_client_needs_no_retry_to_find_a_member(self):
        for ask in ("leader", "spread"):
            with self.subTest(ask):
                result = self.complete(planned([REPLACE_TWO], workload={"requests": 5, "start": "3s"}, client={"ask": ask}))
                self.assertLess(result["consensus"]["request_latency_ns"]["max"], 0.1e9)


class Search(ConsensusTest):
    def explore(self, content):
        file = self.write("s.yaml", json.dumps(content))
        return json.loads(self.expect(OK, self.conclave("explore", file, "--schedules", 60, "--jobs", 1, "--json")).stdout)

    def test_faults_outlast_the_last_change(self):
        result = self.explore(planned([{**REPLACE_TWO, "at": "5s"}]))
        self.assertGreater(result["fault_model"]["heal_at_s"], 6)
        self.assertEqual([], result["warnings"])
        self.assertIn("no fault was tried during the change", self.explore(planned([REPLACE_TWO], heal_at="1s"))["warnings"][0])

    def test_only_safety_is_checked_if_the_old_members_crash(self):
        result = self.explore(planned([REPLACE_TWO], faults=[{"behaviour": "crash", "agents": "replica[0..1]", "at": "1100ms"}]))
        self.assertIn("all of `progress`", result["relaxed"])
        self.assertIn("only safety was checked", " ".join(result["warnings"]))


class Python(ConsensusTest):
    def test_the_built_in_checkers_judge_a_python_protocol(self):
        example = PROJECT / "scenarios/python/handover.py"
        file = self.write("handover.yaml", example.with_suffix(".yaml").read_text())
        for right, wrong, checker in (("is_quorum(self.voters, self.stage)", "is_quorum(self.voters, 0)", "certificates"),
                                      ("NextStage(self.stage + 1)", "NextStage(self.stage + 2)", "configuration"),
                                      ("< self.plan.last_stage", "< 1", "progress")):
            with self.subTest(checker):
                self.write("handover.py", example.read_text().replace(right, wrong))
                checks = self.run_json(file, "--no-trace", code=CHECK_FAILED)["checks"]
                self.assertEqual([checker], [check["name"] for check in checks if check["verdict"] == "fail"])


if __name__ == "__main__":
    unittest.main()
