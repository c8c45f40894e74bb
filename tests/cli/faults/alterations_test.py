"""`second_self` alters fields inside nested records, and honest replicas survive what it sends."""

import json
import unittest

from support import OK, USAGE, CliTest

SCENARIO = """\
seed: 1
platform: {{ star: {{ hosts: 5, latency: 500us }} }}
agents:
  - {{ group: replica, count: 4, stack: [{protocol}] }}
  - {{ group: client, count: 1, stack: [consensus_client], consensus_client: {{ ask: all }}, workload: {{ requests: 2 }} }}
faults:
  - {{ behaviour: second_self, agents: "replica[0]", alters: [{alteration}] }}
{more}stop_at: 20s
checks: [agreement, validity, accountability, {{ progress: {{ within: 15s }} }}]
"""


class Alterations(CliTest):
    def trace(self, protocol, alteration, more=""):
        if not alteration:
            more += "expect: { warnings: [idle_behaviour] }\n"
        self.run_json(self.write("s.yaml", SCENARIO.format(protocol=protocol, alteration=alteration, more=more)), "--out", "out")
        return [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()]

    def proposals(self, alteration):
        return [event["body"] for event in self.trace("pbft", alteration)
                if event.get("event") == "sent" and event["agent"] == 0 and event["kind"] == "pre_prepare"]

    def test_a_path_alters_only_the_field_at_its_end(self):
        honest = self.proposals("")[0]
        altered = self.proposals("{ kinds: [pre_prepare], field: batch.requests.number, says: next }")[0]
        honest["batch"]["requests"][0]["number"] += 1
        self.assertEqual(honest, altered)

    def test_the_agent_signs_its_own_nested_record_again(self):
        honest = self.proposals("")[0]["proposal"]
        altered = self.proposals("{ kinds: [pre_prepare], field: proposal.digest, says: invented }")[0]["proposal"]
        self.assertEqual({"digest", "signature"}, {key for key in honest if honest[key] != altered[key]})

    def test_a_misspelt_field_is_refused(self):
        for field, is_wrong in (("proposal.digest", False), ("proposal.digets", True), ("proposl.digest", True)):
            scenario = SCENARIO.format(protocol="pbft", alteration=f"{{ field: {field}, says: invented }}", more="")
            said = self.expect(USAGE if is_wrong else OK, self.conclave("validate", self.write("s.yaml", scenario)))
            self.assertEqual(is_wrong, "did you mean" in said.stderr)

    def test_a_request_in_the_name_of_a_byzantine_validator_is_valid(self):
        alteration = "{ kinds: [mysticeti_block], field: requests.client, says: one }"  # the validator's own number
        scenario = SCENARIO.format(protocol="mysticeti", alteration=alteration, more="").replace("replica[0]", "replica[1]")
        checks = self.run_json(self.write("s.yaml", scenario), "--no-trace", "--set=checks=[validity]")["checks"]
        self.assertIn("can only be a faulty client's", checks[0]["detail"])

    def test_a_tendermint_vote_for_zeros_is_no_evidence_against_a_vote_for_nil(self):
        events = self.trace("tendermint", '{ agents: ["replica[2]"], kinds: [tendermint_vote], field: value, says: one }',
                            '  - { link: loss, kinds: [tendermint_proposal], until: 5s }\n'
                            '  - { link: loss, kinds: [tendermint_gossip], until: 2s }\n'
                            '  - { link: loss, kinds: [tendermint_vote], senders: "replica[1..3]", until: 2s }\n')
        self.assertIn("0" * 16, [event["body"]["value"] for event in events
                                 if event.get("event") == "sent" and event["kind"] == "tendermint_vote"])


if __name__ == "__main__":
    unittest.main()
