"""A short search finds the textbook mistakes of a generated project, and a fresh project has no warning."""

import json
import unittest

from python_support import PythonTest
from support import CHECK_FAILED, OK, SMALL, USAGE

ANY_DIGEST = ("len(slot.votes[slot.digest]) >= self.quorum", "any(len(each) >= self.quorum for each in slot.votes.values())")
SECOND_PROPOSAL = ("if slot.batch:\n            return", "if False:\n            return")
ANY_PROPOSER = ("sender != self.leader or", "sender not in self.peers or", "(proposal, self.leader)", "(proposal, sender)")
LATE_PROPOSAL = ("if len(votes) >= self.quorum:", "if len(votes) == self.quorum:")
SMALL_QUORUM = ("byzantine_quorum(len(self.peers), self.f)", "2 * most_faulty(len(self.peers)) + 1")
COUNTED_STAMPS = ("max(self.stamp + 1, round(self.now * 1e9))", "self.stamp + 1")
USURPER = """
import conclave
from unit import Proposal

@conclave.behaviour("usurps")
class Usurps(conclave.Behaviour):
    when_to: str = conclave.option("never", "the hook in which it proposes")

    def on_message(self, sender, message):
        self.deliver(sender, message)
        if isinstance(message, Proposal) and self.when_to != "never":
            self.rival = self.sign(Proposal(message.slot + 1, message.batch))
            self.broadcast(self.rival) if self.when_to == "message" else self.set_timer("propose", 0.001)

    def on_timer(self, name):
        self.broadcast(self.rival)
"""


class ProjectTest(PythonTest):
    def create(self, *edit, family="consensus"):
        """`edit` alternates between old and new texts."""
        self.project = self.folder / "unit"
        if not self.project.exists():
            self.created = self.expect(OK, self.conclave("new", "protocol", "unit", "--python", "--family", family))
            self.source = (self.project / "unit.py").read_text()
        text = self.source
        for old, new in zip(edit[::2], edit[1::2]):
            self.assertEqual(1, text.count(old), old)
            text = text.replace(old, new)
        (self.project / "unit.py").write_text(text)

    def search(self, name, *options, code=OK):
        done = self.conclave("explore", f"unit/scenarios/{name}.yaml", "--json", "--jobs=1", *options)
        return json.loads(self.expect(code, done).stdout)


class Attacks(ProjectTest):
    def test_each_attack_finds_its_mistake(self):
        cases = ((ANY_PROPOSER, "search_progress", "progress", "imitates"), (ANY_DIGEST, "search_safety", "agreement", "tells"),
                 (SECOND_PROPOSAL, "search_safety", "certificates", "sends_both"))
        for mistake, scenario, check, option in cases:
            with self.subTest(option):
                self.create(*mistake)
                found = self.search(scenario, "--method=attacks", code=CHECK_FAILED)["found"]
                self.assertEqual((check, True), (found["check"], found["confirmed"]))
                self.assertIn(option, "".join(found["faults"]))

    def test_the_template_withstands_them_without_a_warning(self):
        self.create()
        self.assertIn("conclave test\n", self.created.stdout)
        for scenario in "search_safety", "search_progress":
            report = self.search(scenario, "--method=attacks")
            self.assertEqual(([], report["schedules"] - 1), (report["warnings"], report["tried"]["byzantine"]))
            self.assertNotIn("simple_attacks", report["not_tried"])

    def test_an_ordinary_search_includes_them(self):
        self.create(*SECOND_PROPOSAL)
        self.search("search_safety", "--schedules=150", code=CHECK_FAILED)

    def test_a_resumed_search_repeats_no_attack(self):
        self.create()
        first = self.search("search_safety", "--method=attacks", "--state=state")["schedules"]
        self.assertEqual(first, self.search("search_safety", "--method=attacks", "--state=state")["schedules"])

    def test_a_state_from_before_the_attacks_tries_them(self):
        self.create()
        first = self.search("search_safety", "--method=attacks", "--state=state")["schedules"]
        state = json.loads((self.folder / "state").read_text())
        del state["next_attack"]
        self.write("state", json.dumps(state | {"conclave_search": 6}))
        inherited = len(state["entries"]) - 1  # without the empty schedule
        self.assertEqual(inherited + first, self.search("search_safety", "--method=attacks", "--state=state")["schedules"])

    def test_messages_without_roles_are_reported(self):
        self.create('role="proposal", phase="propose", ', "", 'role="vote", phase="vote", ', "",
                    "self.service.execute(self.executed, slot.batch)", "pass")
        report = self.search("search_safety", "--method=attacks", "--set=checks=[agreement]", "--set=stop_at=2s",
                             "--set=agents.replica.unit.batch=1")
        self.assertIn("declares a role", report["not_tried"]["simple_attacks"])

    def test_both_versions_of_an_altered_message_arrive(self):
        commits = {"agents": ["replica[0]"], "kinds": ["commit"]}
        for options, versions in (({}, [2]), ({"sends_both": [commits]}, [1, 2])):
            fault = {"behaviour": "second_self", "agents": "replica[3]", **options,
                     "alters": [{**commits, "field": "sequence", "says": "next"}]}
            self.run_json(self.write("s.yaml"), f"--set=faults=[{json.dumps(fault)}]", "--set=agents.client.workload.requests=1",
                          "--trace", "--out=out")
            events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()]
            own = [each for each in events if each.get("kind") == "commit" and each.get("from", each["agent"]) == 3]
            sequences = {each["message"]: each["body"]["sequence"] for each in own if each["event"] == "sent"}
            self.assertEqual(versions, [sequences[each["message"]] for each in own if each["agent"] == 0])


class CorrectAgents(ProjectTest):
    def test_the_leader_may_fail_unless_it_is_named(self):
        self.create()
        crashes = ("search_progress", "--method=crashes", "--schedules=40")
        self.assertGreater(self.search(*crashes)["tried"]["permanent_crashes"], 0)
        self.assertIn("replica[0]", self.search(*crashes, "--correct=replica[1]", code=CHECK_FAILED)["found"]["faults"][0])
        self.assertIn("--correct", self.search("search_progress", "--correct=replica", "--schedules=2")["not_tried"]["byzantine"])

    def test_an_unknown_agent_is_rejected(self):
        file = self.write("s.yaml", SMALL)
        self.assertIn("`replica`", self.expect(USAGE, self.conclave("explore", file, "--correct=replika[0]")).stderr)
        self.write("s.yaml", SMALL + 'explore: { correct: ["replica[7]"] }\n')
        self.assertIn("s.yaml:9:", self.expect(USAGE, self.conclave("validate", file)).stderr)


class Stalls(ProjectTest):
    def test_a_replica_that_stays_behind_is_found(self):
        self.create(*LATE_PROPOSAL)
        self.assertEqual("catch_up", self.search("search_progress", code=CHECK_FAILED)["found"]["check"])

    def test_only_a_live_replica_with_time_must_catch_up(self):
        self.create()
        run = ("unit/scenarios/five_replicas.yaml", "--no-trace", "--cause-runs=0")
        deaf = '--set=faults=[{link: loss, receivers: "replica[4]", from: 1s, until: 3s}]'

        def cases(*options, code=OK):
            checks = self.run_json(*run, *options, code=code)["checks"]
            counts = next(each["cases"] for each in checks if each["name"] == "catch_up")
            return counts["violated"], counts["excused"]

        self.assertEqual((0, 1), cases())
        self.assertEqual((1, 0), cases(deaf, code=CHECK_FAILED))
        patient = "--set=checks=[{catch_up: {within: 5s}}]"
        self.assertEqual((0, 0), cases(deaf, "--set=stop_at=1500ms", patient))
        # The group is idle at 5 s, so the rest of the bound could not help the replica.
        self.assertEqual((1, 0), cases(deaf, "--set=stop_at=5s", patient, code=CHECK_FAILED))

    def test_a_layer_that_stops_delivering_is_found(self):
        self.create(family="delivery")
        self.assertEqual([], self.search("search", "--schedules=60")["warnings"])
        self.create(*COUNTED_STAMPS)
        self.assertEqual("delivery_recovery", self.search("search", code=CHECK_FAILED)["found"]["check"])

    def test_only_messages_after_the_faults_must_arrive(self):
        self.create(family="delivery")
        run = ("unit/scenarios/search.yaml", "--no-trace", "--cause-runs=0", "--set=faults=[{link: loss, until: 45ms}]",
               "--set=agents.sender.workload={requests: 6, every: 20ms, arrivals: periodic, phase: zero}")
        self.run_json(*run, "--set=heal_at=45ms")
        self.run_json(*run, "--set=checks=[{delivery_recovery: {recovery: 40ms}}]")
        # With `faulty`, the end of the loss excuses nothing, so `recovery` counts from the start of the run.
        self.run_json(*run, "--set=checks=[{delivery_recovery: {recovery: 40ms, faulty: true}}]", code=CHECK_FAILED)
        self.run_json(*run, "--set=checks=[{delivery_recovery: {recovery: 45ms, faulty: true}}]")


class PlainRuns(ProjectTest):
    def test_five_replicas_show_a_quorum_that_suits_only_four(self):
        self.create(*SMALL_QUORUM)
        failed = self.expect(CHECK_FAILED, self.conclave("test", "unit/scenarios/five_replicas.yaml")).stdout
        self.assertIn("took 3 votes for a quorum of 4", failed)

    def test_a_behaviour_that_only_adds_messages_has_triggered(self):
        self.create()
        self.write("unit/usurper.py", USURPER)
        for hook in "never", "message", "timer":
            report = self.run_json("unit/scenarios/unit.yaml", "--no-trace", "--set=python=[../unit.py, ../usurper.py]",
                                   "--set=agents.client.workload.requests=2",
                                   f'--set=faults=[{{behaviour: usurps, agents: "replica[3]", when_to: {hook}}}]')
            self.assertEqual(hook == "never", "idle_behaviour" in [each["kind"] for each in report["advisories"]], hook)


if __name__ == "__main__":
    unittest.main()
