"""A user's messages, events and components keep their names, and the built-in ones keep working beside them."""

import json
import unittest

from allocation_support import notes
from support import OK, CliTest

NODE = """
@conclave.message(name="consensus_refusal")
class Refusal:
    number: int

@conclave.event(name="refusal_accepted")
class Accepted:
    number: int

@conclave.protocol("NAME")
class Node(conclave.Agent):
    first: int = conclave.option(0)
    def on_start(self):
        self.broadcast(Refusal(self.first))
    @conclave.on(Refusal)
    def hear(self, sender, message):
        self.emit(Accepted(message.number))

@conclave.outcome("heard")
class Heard(conclave.Outcome):
    own = built_in = 0
    @conclave.on(Accepted)
    def count_own(self, agent, event):
        self.own += event.number
    @conclave.on(conclave.consensus.RefusalAccepted)
    def count_built_in(self, agent, event):
        self.built_in += isinstance(event, conclave.consensus.RefusalAccepted) and bool(event.reason)
    def results(self):
        return {"own": self.own, "built_in": self.built_in}
"""
NODES = "  - { group: node, count: 2, stack: [NAME], NAME: { first: 5 } }\n"
BOARD = """\
  - { group: board, count: 4, stack: [pbft], pbft: { context: { facts: { size: 1 } } } }
  - group: planner
    stack: [consensus_client]
    consensus_client: { proposals: [{ name: a, facts: { size: 1 } }, { name: b, facts: { size: 2 } }] }
    workload: { requests: 2 }
"""
BASES = {"protocol": "Agent", "layer": "Layer", "behaviour": "Behaviour", "checker": "Checker"}


class OwnNames(CliTest):
    def scenario(self, code, agents, name="mine"):
        self.write("mine.py", "import conclave, conclave.consensus\n" + code.replace("NAME", name))
        return self.write("s.yaml", "python: [mine.py]\nstop_at: 5s\nagents:\n" + agents.replace("NAME", name))

    def namesakes(self, *kinds):
        """Code that takes the name of every built-in component of these kinds."""
        components = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        return "".join(f"@conclave.{each['kind']}('{each['name']}')\nclass Own(conclave.{BASES[each['kind']]}):\n"
                       "    def on_start(self): raise RuntimeError('the namesake runs')\n"
                       for each in components if each["kind"] in kinds and each["name"] != "python_application")

    def test_both_records_of_a_name_reach_their_own_handlers_and_faults(self):
        file = self.scenario(NODE, NODES + BOARD)
        self.assertEqual({"own": 10, "built_in": 1}, self.run_json(file, "--strict")["outcome"]["heard"])

        for kind, heard in ("consensus_refusal", [0, 1]), ("built_in_consensus_refusal", [10, 0]):
            lossy = self.conclave("run", file, "--json", "--cause-runs=0",
                                  f"--set=faults=[{{link: loss, probability: 100%, kinds: [{kind}]}}]")
            self.assertEqual(heard, list(json.loads(lossy.stdout)["outcome"]["heard"].values()))
            self.assertEqual(kind == "consensus_refusal", bool(notes(json.loads(lossy.stdout), "shadowed_component")))

    def test_a_protocol_inherits_nothing_from_its_namesake(self):
        plain = self.run_json(self.scenario(NODE, NODES))
        for name in "raft", "pbft", "bidder", "consensus_client", "host_speed":
            with self.subTest(name):
                report = self.run_json(self.scenario(NODE, NODES, name))
                self.assertEqual([plain[key] for key in ("outcome", "checks")], [report[key] for key in ("outcome", "checks")])
                self.assertEqual(name != "host_speed", bool(notes(report, "shadowed_component")))

    def test_built_in_components_run_alike_under_their_second_names(self):
        unlisted = ("--set", "checks=[]")  # or the namesakes of the checkers would run too
        plain = self.run_json(self.scenario("", BOARD), *unlisted)
        agents = BOARD.replace("pbft", "built_in_pbft").replace("consensus_client", "built_in_consensus_client")
        report = self.run_json(self.scenario(self.namesakes(*BASES), agents), *unlisted)
        self.assertEqual(plain["fingerprint"], report["fingerprint"])
        self.assertEqual([check["name"] for check in plain["checks"]],
                         [check["name"].removeprefix("built_in_") for check in report["checks"]])

    def test_a_search_injects_the_built_in_faults(self):
        def search(code):
            found = self.expect(OK, self.conclave("explore", self.scenario(code, BOARD), "--schedules=60", "--jobs=1", "--json"))
            return json.loads(found.stdout)["reached"]
        self.assertEqual(search(""), search(self.namesakes("behaviour")))

    def test_a_context_named_facts(self):
        file = self.scenario("@conclave.consensus.context('facts')\nclass Own(conclave.consensus.DataContext):\n"
                             "    size: int = conclave.option(0)\n    def refusal(self, proposal): return 'never'\n", BOARD)
        self.assertEqual(2, self.run_json(file)["work"]["requests"]["refused"])
        built_in = self.run_json(file, "--set=agents.board.pbft.context={built_in_facts: {size: 1}}")
        self.assertEqual(1, built_in["work"]["requests"]["refused"])

    def test_a_context_named_any_applies_only_where_it_is_stated(self):
        file = self.scenario("@conclave.consensus.context('any')\nclass Own(conclave.consensus.DataContext):\n"
                             "    def refusal(self, proposal): return 'never'\n", BOARD.replace("{ facts: { size: 1 } }", "any"))
        for setting, refused in ("count=4", 2), ("stack=[hotstuff]", 2), ("pbft={}", 0), ("pbft.context=built_in_any", 0):
            with self.subTest(setting):
                report = self.run_json(file, "--strict", f"--set=agents.board.{setting}")
                self.assertEqual(refused, report["work"]["requests"].get("refused", 0))
                self.assertEqual(refused > 0, "external_validity" in [check["name"] for check in report["checks"]])

    def test_an_outcome_has_its_own_keys(self):
        expected = "expect: { values: { outcome.consensus.own: 10, outcome.built_in_consensus.proposals_refused: 1 } }"
        self.expect(OK, self.conclave("test", self.scenario(NODE.replace('"heard"', '"consensus"'), NODES + BOARD + expected)))


if __name__ == "__main__":
    unittest.main()
