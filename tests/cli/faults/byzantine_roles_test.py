"""Each Byzantine behaviour of the catalogue has an effect in each of its roles, and the result that byzantine_roles.py declares."""

import json
import unittest

from byzantine_roles import BENIGN, BEYOND, DETECTED, ROLES, TOLERATED
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

NO_EFFECT = "no effect"
# The events with which an honest agent reports an offence, and their fields that name the offender.
REPORTS = {"accused": "accused", "member_accused": "accused", "sequence_violation": "from", "coded_rejected": "origin",
           "message_refused": "from"}
# A network that repeats or delays messages causes these kinds of `sequence_violation` too.
INNOCENT = ("duplicate", "regression", "stale_epoch")
# It examines the Byzantine agent itself, so its violation exposes that agent.
EXPOSING_CHECK = "auction_trust"


class Roles(CliTest):
    def setUp(self):
        super().setUp()
        listed = json.loads(self.expect(OK, self.conclave("list", "--json")).stdout)
        self.families = {each["name"]: each["family"] for each in listed if each["kind"] == "behaviour"}
        self.generic = [name for name, family in self.families.items() if family == "any" and name not in BENIGN]
        self.honest_messages = {}

    def simulate(self, content, agent):
        """Returns the failed checks, the departures and arrivals of the agent's messages, and whether it was reported."""
        result = self.conclave("run", self.write("a.yaml", json.dumps(content)), "--json", "--trace", "--cause-runs=0", "--out=run")
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        header, *lines = (self.folder / "run/trace.jsonl").read_text().splitlines()
        name, rank = agent.rstrip("]").split("[")
        (number,) = (each["first"] + int(rank) for each in json.loads(header)["agents"] if each["group"] == name)
        events = [json.loads(line) for line in lines if '"emitted"' in line or f'":{number},' in line]
        sent = [(each["t"], each["agent"], each.get("body")) for each in events
                if (each["event"], each.get("from", each["agent"])) in (("sent", number), ("delivered", number))]
        records = [each["record"] for each in events if each["event"] == "emitted" and each["agent"] != number]
        records = [each for each in records if each.get("kind") not in INNOCENT]
        reported = any(each.get("id", each)[REPORTS[each["name"]]] == number for each in records if each["name"] in REPORTS)
        return [each for each in json.loads(result.stdout)["checks"] if each["verdict"] == "fail"], sent, reported

    def result_of(self, role, behaviour):
        """Returns the result, and the failed checks."""
        content = role.scenario(behaviour)
        key = json.dumps([content, role.agent])
        if key not in self.honest_messages:
            failed, self.honest_messages[key], reported = self.simulate(content, role.agent)
            self.assertEqual(([], False), (failed, reported))
        failed, sent, reported = self.simulate({**content, "faults": [*content["faults"], role.fault(behaviour)]}, role.agent)
        honest = self.honest_messages[key]
        if len(failed) == 1 and f"`behaviour: {behaviour}` of {role.agent} never triggered" in failed[0]["detail"]:
            return NO_EFFECT, failed
        if sent[:len(honest)] == honest and not failed and not reported:  # a fault alone makes the run last longer
            return NO_EFFECT, failed
        if any(check["name"] != EXPOSING_CHECK or not check["judged"] for check in failed):
            return BEYOND, failed
        return DETECTED if failed or reported else TOLERATED, failed

    def declared(self, role):
        return dict.fromkeys(self.generic, TOLERATED) | role.declared() | dict.fromkeys(role.inapplicable.split(), NO_EFFECT)

    def test_no_behaviour_is_left_out(self):
        covered = {name for role in ROLES for name, result in self.declared(role).items() if result != NO_EFFECT}
        self.assertEqual(set(self.families) - set(BENIGN), covered)

    @in_both_sizes
    def test_each_pair_has_its_declared_result(self):
        for role, behaviour, declared in sample([(role, *each) for role in ROLES for each in self.declared(role).items()], 13):
            with self.subTest(role=role.name, behaviour=behaviour):
                result, failed = self.result_of(role, behaviour)
                self.assertEqual(declared, result, [f"{check['name']}: {check['detail']}" for check in failed])


if __name__ == "__main__":
    unittest.main()
