"""Each replacement that an error offers is applied as its text says, and the file must then be valid."""

import json
import re
import unittest

import yaml
from support import OK, USAGE, CliTest

HEAD = "seed: 1\nplatform: { star: { hosts: 9 } }\nstop_at: 30s\nagents:\n"
CONSENSUS = HEAD + """
- { group: replica, count: 4, stack: [pbft] }
- { group: client, count: 1, stack: [consensus_client], workload: { requests: 5 } }
faults: [{ behaviour: silent, agents: "replica[1]", from: 1s }]
"""
HIERARCHY = HEAD + """
- { group: member, count: 7, stack: [hierarchy_member] }
- { group: owner, count: 1, stack: [job_owner], workload: { requests: 1 } }
"""
AUCTION = HIERARCHY.replace("hierarchy_member", "bidder").replace("member", "bidder").replace("job_owner", "auctioneer")
TRAFFIC = HEAD + "- { group: peer, count: 2, stack: [traffic] }"
SENDER = TRAFFIC + "\n- { group: sender, stack: [traffic], workload: { requests: 1 } }"
SWEEP = "scenario: scenarios/consensus/pbft_4.yaml"

# A valid file, the place and the text of a mistake, and a part of the first replacement. `null` removes a key.
MISTAKES = [
    (CONSENSUS, "network", "loss: 5%", "{link: loss, probability: 5%}` in `faults`"),
    (HIERARCHY, "network", "jitter: 2ms", "`faults: [{link: jitter, mean: 2ms}]` at the top level"),
    (CONSENSUS, "platform.star", "packet_loss: 1%", "link: loss"),
    (CONSENSUS, "network", "latency: 5ms", "`latency: 2500us` in `platform.star`"),
    (CONSENSUS, "", "delay: 4ms", "`latency: 2ms`"),
    (CONSENSUS, "platform.star", "delay: 4ms", "`latency: 4ms`"),
    (CONSENSUS, "network", "bandwidth: 5Mbps", "5Mbps"),
    (CONSENSUS, "", "crash: { agents: 'replica[2]', at: 2s }", "at: 2s}` in `faults`"),
    (CONSENSUS, "", "assert: { verdict: pass }", "`expect: {verdict: pass}`"),
    (CONSENSUS, "agents.client.workload", "request_size: 1kB", "`payload: 1kB`"),
    (CONSENSUS, "agents.replica", "batch: 10", "`pbft: {batch: 10}`"),
    (CONSENSUS, "agents.replica.pbft", "batch_size: 10", "`batch: 10`"),
    (CONSENSUS, "agents.replica", "protocol: pbft, stack: null", "`stack: [pbft]`"),
    (CONSENSUS, "agents.replica", "stack: pbft", "`stack: [pbft]`"),
    (CONSENSUS, "agents.replica", "heal_at: 5s", "at the top level"),
    (CONSENSUS, "agents.client", "stack: [client]", "consensus_client"),
    (CONSENSUS, "agents.client", "rate: 5/s", "in `agents.client.workload`"),
    (CONSENSUS, "", "workload: { requests: 3 }", "in `agents.client`"),
    (CONSENSUS, "", "pbft: { batch: 10 }", "in `agents.replica`"),
    (CONSENSUS, "", "progress: { within: 5s }", "`checks: [{progress:"),
    (CONSENSUS, "", "duration: 9s, stop_at: null", "`stop_at: 9s`"),
    (CONSENSUS, "faults[0]", "to: 20s", "`until: 20s`"),
    (CONSENSUS, "faults[0]", "duration: 2s", "`lasts: 2s`"),
    (CONSENSUS, "faults[0]", "agents: leader", "replica[leader]"),
    (CONSENSUS, "faults[0]", "agents: replica-2", "replica[2]"),
    (CONSENSUS, "faults[0]", "type: crash, behaviour: null", "`behaviour: crash`"),
    (CONSENSUS, "faults[0]", "loss: 5%, behaviour: null", "`link: loss, probability: 5%`"),
    (HIERARCHY, "agents.owner.workload", "tasks: 50", "`job_owner: {job: {tasks: 50}}` in `agents.owner`"),
    (CONSENSUS, "faults[0]", "restart: 20s", "`until: 20s`"),
    (CONSENSUS, "faults[0]", "agents: 25% of replica", ", count: 25%`"),
    (CONSENSUS, "faults[0]", "agents: replica, fraction: 0.25", "`count: 25%`"),
    (CONSENSUS, "faults[0]", "agents: replica, share: 1", "`count: 100%`"),
    (CONSENSUS, "faults[0]", "agents: replica, percent: 25", "`count: 25%`"),
    (CONSENSUS, "agents.replica", "bandwidth: 5Mbps", "`access_link: {bandwidth: 5Mbps}`"),
    (CONSENSUS, "faults[0]", "crash: 2s, behaviour: null, from: null", "`behaviour: crash, at: 2s`"),
    (HIERARCHY, "agents.owner.job_owner.job", "flops: 100Mf", "`work: 100Mf`"),
    (HIERARCHY, "agents.member.hierarchy_member", "fanout: 3", "`span: 3`"),
    (HIERARCHY, "agents.member", "span: 3", "hierarchy_member: {span: 3}"),
    (AUCTION, "agents.owner", "stack: [second_price]", "auctioneer: {mechanism: second_price}"),
    (AUCTION, "agents.bidder.bidder", "cost: 10", "`cost_least: 10, cost_most: 10`"),
    (TRAFFIC, "agents.peer", "stack: [exactly_once]", "[exactly_once, traffic]"),
    (TRAFFIC, "agents.peer.traffic", "to: all", "`pattern: all`"),
    (SENDER, "agents.sender.workload", "to: peer", "`traffic: {to: peer}` in `agents.sender`"),
    (SWEEP, "", "seeds: 3", "`repetitions: 3`"),
]
# Any replacement of these would change their meaning.
WITHOUT_REPLACEMENT = [
    (HIERARCHY, "agents.owner.workload", "task_duration: 1s"),
    (HIERARCHY, "agents.owner.workload", "job_duration: 1s"),
    (HIERARCHY, "agents.owner.job_owner", "flops: 100Mf"),
    (AUCTION, "agents.owner.auctioneer", "flops: 100Mf"),
    (AUCTION, "agents.owner.auctioneer", "cost: 5"),
    (AUCTION, "agents.owner.auctioneer", "tasks: [{ cost: 5 }]"),
    (CONSENSUS.replace("pbft", "raft"), "agents.replica.raft", "no_pre_vote: true"),
    (CONSENSUS, "agents.client.workload", "warmup_duration: 1s"),
    (HIERARCHY, "agents.owner", "flops: 100Mf"),
    (CONSENSUS, "agents.client.workload", "end: 5s"),
    (CONSENSUS, "agents.replica", "size: 1kB"),
    (CONSENSUS, "agents.replica", "crash: 2s"),
    (CONSENSUS, "agents.replica", "loss: 5%"),
    (CONSENSUS, "", "progress: 5s"),
    (CONSENSUS, "", "partition: true"),
    (CONSENSUS, "", "latency: 5ms, platform: { cluster: { racks: 2 } }"),
]
REPLACEMENT = re.compile(r"(?:replace `(\w+)`|or) with (the entry )?`(.*?)`(?: in `(.*)`|( at the top level))?")


def at_path(value, path):
    for step in re.findall(r"\w+", path):
        if isinstance(value, dict):
            value = value.setdefault(step, {})
        else:
            value = value[int(step)] if step.isdigit() else next(each for each in value if each["group"] == step)
    return value


def with_mistake(valid, place, mistake):
    document = yaml.safe_load(valid)
    for key, value in yaml.safe_load("{" + mistake + "}").items():
        at_path(document, place)[key] = value
        if value is None:
            del at_path(document, place)[key]
    return document


class Corrections(CliTest):
    def validate(self, document, code):
        text = re.sub(r'"([\w%/-]+)"', r"\1", json.dumps(document))
        return self.expect(code, self.conclave("validate", self.write("s.yaml", text))).stderr

    def test_each_replacement_removes_its_error(self):
        for valid, place, mistake, wanted in MISTAKES:
            with self.subTest(mistake):
                errors = self.validate(with_mistake(valid, place, mistake), USAGE)
                hints = list(REPLACEMENT.finditer(errors))
                self.assertTrue(hints, errors)
                self.assertIn(wanted, hints[0][0])
                for _, is_entry, content, target, is_top in (hint.groups() for hint in hints):
                    document = with_mistake(valid, place, mistake)
                    del at_path(document, place)[hints[0][1]]
                    home = at_path(document, "" if is_top else target or place)
                    if is_entry:
                        home.append(yaml.safe_load(content))
                    else:
                        home.update(yaml.safe_load("{" + content + "}"))
                    self.validate(document, OK)

    def test_no_replacement_changes_the_meaning(self):
        for valid, place, mistake in WITHOUT_REPLACEMENT:
            with self.subTest(mistake):
                self.assertNotRegex(self.validate(with_mistake(valid, place, mistake), USAGE), "replace `|did you mean")

    def test_a_latency_between_agents_is_that_of_the_run(self):
        errors = self.validate(with_mistake(SENDER, "network", "latency: 10ms"), USAGE)
        self.assertIn("two hosts are two links apart, so each link gets half of 10ms", errors)
        advised = with_mistake(SENDER, "platform.star", REPLACEMENT.search(errors)[3])
        at_path(advised, "agents.sender.traffic")["to"] = "peer"
        self.validate(advised, OK)
        self.assertAlmostEqual(10, self.run_json("s.yaml")["performance"]["latency_ns"]["mean"] / 1e6, delta=0.1)

    def test_a_proposed_key_is_described(self):
        for place, mistake, key in (("", "stpo_at: 5s", "stop_at"), ("agents.client", "rate: 5/s", "rate"),
                                    ("agents.replica", "cpu: 2Gf", "host_speed"), ("faults[0]", "stop: late", "until")):
            self.assertRegex(self.validate(with_mistake(CONSENSUS, place, mistake), USAGE), f"\n +`{key}`: \\w")

    def test_a_fraction_is_not_taken_for_one_of_its_two_meanings(self):
        def errors(mistake):
            return self.validate(with_mistake(CONSENSUS, "faults[0]", f"agents: replica, {mistake}"), USAGE)

        self.assertRegex(errors("link: loss, behaviour: null, fraction: 0.5"), r"(?s)`count: 50%`.*`probability: 50%`")
        self.assertIn("did you mean `count: 20%`?", errors("fraction: 0.2"))  # It is less than one replica.

    def test_one_mistake_is_one_error(self):
        errors = self.validate(with_mistake(HIERARCHY, "agents.owner.workload", "count: 1, requests: null"), USAGE)
        self.assertEqual(1, errors.count("error:"), errors)

    def test_several_groups_of_bidders_are_offered_as_a_list(self):
        document = yaml.safe_load(AUCTION.replace("group: bidder", "group: a") + "- { group: b, stack: [bidder] }")
        self.assertIn("`bidders: [a, b]`", self.validate(document, USAGE))
        at_path(document, "agents.owner.auctioneer")["bidders"] = ["a", "b"]
        self.validate(document, OK)

    def test_a_layer_around_a_misspelt_protocol(self):
        document = with_mistake(CONSENSUS, "agents.replica", "stack: [vote_tally, pbtf]")
        self.assertIn("did you mean `pbft`?", self.validate(document, USAGE))

    def test_no_place_is_offered_that_does_not_fit(self):
        for mistake in ("span: 3", "tasks: 5", "racks: 2", "run_time: x", "batch: many"):
            with self.subTest(mistake):
                self.assertNotRegex(self.validate(with_mistake(CONSENSUS, "network", mistake), USAGE), "replace|belongs")


if __name__ == "__main__":
    unittest.main()
