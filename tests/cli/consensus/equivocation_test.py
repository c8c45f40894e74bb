"""`equivocate` against theory: of 3f + 1 replicas, f cannot violate agreement, and f + 1 with a leader among them do."""

import itertools
import json
import unittest

from consensus_protocols import BYZANTINE, ROTATING_PROPOSER
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, PROJECT, CliTest

OWN = (PROJECT / "docs/templates/python/consensus/unison.py").read_text()


def scenario(protocol, liars, replicas=4, every="1s", requests=10, layers=(), **fault):
    return {"faults": [{"behaviour": "equivocate", "agents": f"replica[0..{liars - 1}]", **fault}], "agents": [
        {"group": "replica", "count": replicas, "stack": [*layers, protocol]},
        {"group": "client", "stack": [*layers, "consensus_client"], "workload": {"requests": requests, "every": every}}]}


class Equivocation(CliTest):
    def simulate(self, content, code=OK):
        return self.run_json(self.write("a.yaml", json.dumps(content)), "--no-trace", "--cause-runs=0", "--out=run", code=code)

    def assert_forks(self, content):
        (agreement,) = (check for check in self.simulate(content, CHECK_FAILED)["checks"] if check["name"] == "agreement")
        self.assertRegex(agreement["detail"], "decided .*, but .* decided")

    def assert_passes(self, content, with_rivals=True):
        kinds = [each["kind"] for each in self.simulate(content)["advisories"]]
        self.assertEqual(with_rivals, "no_equivocation" not in kinds)

    @in_both_sizes
    def test_the_resilience_bound_is_tight(self):
        # In Mysticeti, only some turns of a lying leader lead to a fork, so each workload lasts for at least a second.
        workloads = count([("1s", 10)], [("10s", 10), ("1s", 10), ("20ms", 50)])
        for protocol, f, (every, requests) in itertools.product(BYZANTINE, count([1], [1, 2]), workloads):
            with self.subTest(protocol, f=f, every=every):
                self.assert_passes(scenario(protocol, f, 3 * f + 1, every, requests))
                self.assert_forks(scenario(protocol, f + 1, 3 * f + 1, every, requests))

    def test_a_protocol_of_the_user(self):
        own = {"python": ["unison.py"]}
        self.write("unison.py", OWN)
        self.assert_passes(scenario("unison", 1) | own)
        self.assert_forks(scenario("unison", 2) | own)
        counts_any_vote = OWN.replace("votes[vote.digest]", 'votes[b""]').replace("votes[slot.digest]", 'votes[b""]')
        self.write("unison.py", counts_any_vote)
        self.assert_forks(scenario("unison", 1) | own)

    def test_layers_disks_periods_and_selections_keep_the_attack(self):
        with_disks, in_two_periods = scenario("simplex", 2), scenario("simplex", 2, **{"from": "3s"})
        with_disks["agents"][0]["disk"] = {"sync": "1ms"}
        in_two_periods["faults"] += scenario("simplex", 2, **{"from": "1100ms", "until": "1200ms"})["faults"]
        for content in (with_disks, in_two_periods, scenario("pbft", 2, layers=["exactly_once"]),
                        scenario("tendermint", 2, when={"role": "proposal"})):
            with self.subTest(content):
                self.assert_forks(content)

    def test_the_leader_at_a_time(self):
        self.assert_passes(scenario("pbft", 1, agents="replica[leader]", **{"from": "2s"}))

    def test_a_leader_without_a_valid_rival_gets_a_note(self):
        for protocol in ROTATING_PROPOSER:
            with self.subTest(protocol):
                self.assert_passes(scenario(protocol, 1, rival_values=False), with_rivals=False)
        self.assert_passes(scenario("pbft", 1, fields=["digest"]), with_rivals=False)
        self.assert_passes(scenario("pbft", 1, kinds=["commit"]), with_rivals=False)

    def test_a_rival_that_comes_after_the_certificate_gets_a_note(self):
        content = scenario("simplex", 2, behaviour="two_faced")
        content["agents"][1] |= {"count": 2, "workload": {"rate": "60/s", "duration": "4s"}}
        self.assert_passes(content, with_rivals=False)

    def test_rival_quorums_without_a_fork_get_a_note(self):
        content = scenario("simplex", 2, every="100ms") | {"seed": 3}
        content["agents"][1]["count"] = 2
        self.assert_passes(content, with_rivals=False)

    def test_the_resolved_scenario_repeats_the_attack(self):
        first = self.simulate(scenario("tendermint", 1))
        self.assertEqual(first["fingerprint"], self.run_json("run/scenario.yaml", "--no-trace")["fingerprint"])


class VotesForTwoHeights(CliTest):
    def test_hotstuff_claims_no_proof_from_votes_with_one_digest(self):
        result = self.run_json(self.write("s.yaml", """\
agents:
  - { group: replica, count: 4, stack: [hotstuff] }
  - { group: client, stack: [consensus_client], workload: { requests: 5 } }
faults:
  - behaviour: second_self
    agents: "replica[3]"
    alters:
      - { kinds: [hotstuff_vote], field: block, says: invented }
      - { kinds: [hotstuff_vote], when: { view: 4 }, field: view, says: next }
  - { link: slow, by: 20ms, senders: "replica[2]", kinds: [hotstuff_vote] }
checks: [{ accountability: { least: 1 } }]
"""))
        self.assertEqual("pass", result["verdict"])


if __name__ == "__main__":
    unittest.main()
