"""Verdicts and diagnoses for groups whose members change: scripted events of a Python protocol, and stuck changes."""

import json
import unittest

from consensus_support import ConsensusTest, scenario
from support import CHECK_FAILED, OK, work_counts

SCRIPTED = """\
import asyncio

import conclave


@conclave.protocol("scripted", family="consensus",
                   traits=conclave.Traits(quorum="majority", changes_members=True, change_delay={delay}))
class Scripted(conclave.Agent):
    async def main(self):
        for step, (agent, kind, fields) in enumerate({script!r}, 1):
            if agent == self.id:
                await asyncio.sleep(step / 1000 - self.now)
                self.emit(conclave.built_in(kind)(**fields))
"""
PLAN = {"members": "replica[0..2]", "changes": [{"at": "1ms", "add": "replica[3..4]", "remove": "replica[0..1]"},
                                                {"at": "1ms", "remove": "replica[4]"}]}


def uses(stage, slot, agent=0):
    return [(agent, "stage_configured", {"stage": stage, "sequence": slot})]


def decides(slot, stage=None, agent=0):
    change = [(agent, "change_decided", {"stage": stage, "sequence": slot})] if stage else []
    return [(agent, "decided", {"sequence": slot}), *change]


def certifies(slot, *voters):
    votes = [(voter, "voted", {"sequence": slot}) for voter in voters]
    return [*votes, (0, "certified", {"sequence": slot, "group_first": 0, "voters": [sum(1 << voter for voter in voters)]})]


FIRST_CHANGE = uses(1, 1) + decides(1, 1) + uses(2, 2) + decides(2, 2)


class ScriptedEvents(ConsensusTest):
    def judge(self, check, script, violation=None, delay=0, **keys):
        self.write("scripted.py", SCRIPTED.format(script=script, delay=delay))
        content = {"seed": 1, "platform": {"star": {"hosts": 5}}, "python": ["scripted.py"], "stop_at": "1s", "checks": [check],
                   "agents": [{"group": "replica", "count": 5, "stack": ["scripted"], **PLAN, **keys}]}
        result = self.simulate(content, CHECK_FAILED if violation else OK)
        self.assertIn(violation or "", next(each["detail"] for each in result["checks"] if each["name"] == check))
        return result

    def test_only_a_change_with_overlapping_quorums_may_skip_the_joint_stage(self):
        self.judge("configuration", FIRST_CHANGE + uses(4, 4) + decides(3) + decides(4, 4))
        self.judge("configuration", uses(2, 1) + decides(1, 2), "used configuration 1 before joint configuration 0 and 1")

    def test_stages_are_decided_once_and_in_order(self):
        self.judge("configuration", decides(1, 4), "no earlier slot holds configuration 1", delay=2)
        self.judge("configuration", decides(1, 2) + decides(2, 2), "already decided in slot 1", delay=2)
        self.judge("configuration", uses(5, 1), "the plan ends with stage 4")

    def test_only_a_wrong_clock_excuses_an_early_change(self):
        later = [{**PLAN["changes"][0], "at": "500ms"}]
        self.judge("configuration", FIRST_CHANGE, "not due until 0.5", changes=later)
        self.judge("configuration", FIRST_CHANGE, changes=later, clock={"drift": "1%"})

    def test_missing_events_are_named(self):
        self.judge("configuration", uses(1, 1) + decides(1, 1)[1:], "no replica has emitted `Decided`")

        # A vote without any certificate is no evidence, so this run fails as untested.
        result = json.dumps(self.judge("certificates", certifies(1, 0)[:1] + FIRST_CHANGE + decides(3, 4), "0 certificates"))
        self.assertIn("could not judge the quorums of 1 member change", result)
        self.assertIn("awaits a replica that uses configuration 2", result)

    def test_the_stage_matches_the_log(self):
        self.judge("configuration", uses(1, 1) + decides(1), "at slot 1, where configuration 0 applies")
        self.judge("configuration", FIRST_CHANGE + [(3, "checkpointed", {"sequence": 2})], "replica[3] used configuration 0")

    def test_a_delayed_change_applies_neither_early_nor_late(self):
        self.judge("configuration", decides(1, 2) + decides(2) + uses(2, 1) + decides(3), delay=2)
        self.judge("configuration", decides(1, 2) + uses(2, 1) + decides(2), "at slot 2, where configuration 0", delay=2)
        self.judge("configuration", decides(1, 2) + decides(2) + decides(3), "at slot 3, where configuration 1", delay=2)

    def test_a_certificate_is_a_quorum_of_each_configuration_of_its_stage(self):
        self.judge("certificates", certifies(1, 0, 1) + uses(1, 2) + certifies(2, 0, 2, 3))
        self.judge("certificates", certifies(1, 0, 3, 4), "1 of 3 votes of configuration 0")
        self.judge("certificates", uses(1, 1) + certifies(1, 0, 1, 2), "1 of 3 votes of configuration 1")
        self.judge("certificates", decides(1, 2) + certifies(2, 0, 1) + certifies(3, 0, 1), "slot 3", delay=2)


class Diagnoses(ConsensusTest):
    def stuck(self, protocol, *faults):
        content = scenario(protocol, 6, {"requests": 3, "every": "100ms"}, faults=faults, stop_at="6s",
                           checks=[{"progress": {"within": "1s"}}])
        content["agents"][0].update(members="replica[0..3]", changes=[{"at": "2s", "add": "replica[4]", "remove": "replica[0]"},
                                                                      {"at": "4s", "add": "replica[5]"}])
        return self.simulate(content, CHECK_FAILED)

    def test_a_change_awaits_its_newcomer_and_not_the_replica_that_it_replaces(self):
        result = self.stuck("raft", {"behaviour": "crash", "agents": "replica[0]", "at": "1s"},
                            {"link": "partition", "between": ["replica[4]", "replica[0..3]"]})
        self.assertRegex(result["checks"][0]["detail"], r"change 1 of `replica`.* awaits replica\[4\] \(at slot 0 of \d+\)$")
        self.assertEqual(work_counts(offered=2, open=2), result["work"]["member_changes"])
        self.assertNotRegex(json.dumps(result), "has executed only|no leader of")

    def test_faults_count_in_each_configuration_while_it_is_in_force(self):
        for protocol in ("raft", "tendermint"):
            with self.subTest(protocol):
                result = self.stuck(protocol, {"behaviour": "crash", "agents": "replica[0..2]", "at": "3500ms"})
                self.assertEqual(["replica[1]", "replica[2]"], result["consensus"]["changes"][1]["awaits"][:2])
                self.assertIn("2 of 4 `replica` in configuration 1 were down at 3.5 s", json.dumps(result))
                self.assertNotIn("configuration 0", json.dumps(result))


if __name__ == "__main__":
    unittest.main()
