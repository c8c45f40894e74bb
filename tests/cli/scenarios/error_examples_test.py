"""The errors of first guesses lead to an input that works, in terms of the user's own scenario."""

import json
import re
import textwrap
import unittest

from support import OK, USAGE, CliTest

PBFT = """\
agents:
  - { group: node, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 1s } }
"""

AUCTION = """\
agents:
  - { group: buyer, count: 2, stack: [bidder] }
  - { group: seller, stack: [auctioneer], workload: { requests: 3 } }
"""
TEAM = """\
agents:
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { OPTION } }
  - { group: owner, stack: [job_owner], workload: { requests: 1 } }
"""
PEERS = "agents: [{ group: peer, count: 9, stack: [push, gossip_peer], push: { fanout: 3 } }]"

# Each mistake, with what its hint says and what its example has. A hint with a replacement has no example.
GUESSES = (
    (PBFT + "seeds: 20", ["`--seeds 20`"], None),
    (PBFT + 'faults: [{ behaviour: lie, agents: "node[0]" }]', ["two_faced"], None),
    (PBFT + "platform: { regions: [us-east-1, eu-west-1] }", [], ["regions: {", "round_trips: "]),
    (PBFT.replace("group: client", "group: client, region: us-east-1"), [], ["hosts: [", "us-east-1"]),
    (PBFT + 'faults: [{ behaviour: crash, agents: "node[follower]", at: 1s }]', ["`node[leader]`", "`count: 1`"], ["node[3]"]),
    (PBFT + 'faults: [{ behaviour: crash, agents: "node[manager]", at: 1s }]', ["`node[0..2]`", "`node[rest]`"], ["node[3]"]),
    ("agents: [{ group: peer, count: 3, stack: [reliable, causal] }]", [], ["[exactly_once, causal, traffic]"]),
    ("agents: [{ group: peer, count: 3, stack: [exactly_once, fifo] }]", ["traffic"], None),
    (PBFT + "faults: [{ disk: slow }]", [], ["behaviour: disk_slow"]),
    (PBFT + "faults: [{ clock: skew }]", [], ["behaviour: clock_step", "behaviour: clock_drift"]),
    (PBFT + "stpo_at: 5s", ["did you mean `stop_at`?"], None),
    (PBFT + "faults: [{ link: jiter, mean: 1ms }]", ["did you mean `jitter`?"], None),
    (PBFT + "faults: [{ link: delay, by: 5ms }]", ["`slow`: adds the same delay"], None),
    (PBFT + "faults: [{ behaviour: restart, agents: node, at: 1s }]", ["`crash_recover`: crashes and restarts"], None),
    (PBFT + "faults: [{ behaviour: crash, agents: 50%, at: 1s }]", ["`agents: node, count: 50%`"], None),
    (PBFT + "faults: [{ behaviour: crash, agents: node, share: 50%, at: 1s }]", ["`count: 50%`"], None),
    (PBFT + "faults: [{ behaviour: omit, agents: node, between: [node, client] }]", ["needs `link:`"], ["behaviour: omit"]),
    (PBFT.replace("pbft", "raft").replace("stack: [consensus_client], ", ""), [], ["stack: [raft]"]),
    (PBFT.replace("pbft", "paxos"), ["pbft, "], None),
    (PBFT.replace("[pbft]", "[raft], raft: { leader: 0 }"), ["`first_leader: 0`"], None),
    (PBFT.replace("[pbft]", "[raft], raft: { view_timeout: 1s }"), ["`election_timeout: 1s`"], None),
    (PBFT.replace("[pbft]", "[raft], raft: { checkpoint: 10 }"), ["not of `raft`"], None),
    (TEAM.replace("OPTION", "scheduler: fifo"), ["earliest_finish"], None),
    (TEAM.replace("OPTION", "qqqq: 3"), ["span, "], []),
    ("agents: [{ group: peer, count: 3, stack: [swim], swim: { interval: 1s }, workload: { requests: 1 } }]",
     ["`probe_interval: 1s`"], None),
    (PEERS, ["`fanout` is an option of `forward_once`"], None),
    (AUCTION.replace("requests", "auctions"), ["`requests: 3`"], None),
    (AUCTION.replace("workload:", "auctioneer: { payment: second_price }, workload:"), ["`mechanism: second_price`"], None),
    (AUCTION.replace("workload:", "auctioneer: { payment: 10 }, workload:"), ["did you mean `mechanism`?"], None),
    (PBFT + 'faults: [{ behaviour: crash, agents: "node[0]", at: 1s, restart: true }]', ["did you mean `until`?"], None),
    ("agents: [{ group: peer, count: 3, stack: [traffic, fifo, exactly_once] }]", ["[exactly_once, fifo, traffic]"], None),
    (AUCTION.replace("[bidder]", "[contract_net]"), ["`auctioneer: { mechanism: contract_net }`"], None),
    (PBFT.replace("[pbft]", "[pbft], crash: 2s"), ["an entry of `faults` with `behaviour: crash`"], None),
    (TEAM.replace("OPTION", "") + 'faults: [{ behaviour: crash, agents: "member[manager]", at: 1s }]',
     ["`conclave table RUN assignments`"], []),
    (PBFT + 'faults: [{ link: slow, by: 5ms, agents: "node[leader]" }]', ["add a time, such as `from: 2s`"], None),
    ("agents: [{ group: node, count: 3, stack: [raft] }]", ["`stop_at: 60s`"], None),
    ("agents: [{ group: peer, stack: [traffic], workload: { requests: 1, to: receiver } }]", ["`traffic: {to: receiver}`"], None),
    (AUCTION + "swarm: true", [], ["of: buyer"]),
    (AUCTION + "checks: [{ auction_holders: 5s }]", [], None),
    (AUCTION.replace("requests: 3", "requests: 3, qqqq: 1"), [], ["workload: {requests: 3}"]),
)


def examples_in(errors):
    return [textwrap.dedent(text) for text in re.findall(r"for example:\n((?: {10}.*\n)+)", errors)]


class ErrorExamples(CliTest):
    def errors(self, *arguments):
        return self.expect(USAGE, self.conclave("validate", *arguments)).stderr

    def files_of(self, texts, name):
        return [self.write(f"{name}{number}.yaml", text) for number, text in enumerate(texts)]

    def test_first_guesses_get_their_remedy_or_an_example(self):
        for guess, in_hint, in_example in GUESSES:
            with self.subTest(guess):
                errors = self.errors(self.write("guess.yaml", guess))
                for text in in_hint:
                    self.assertIn(text, errors.partition("for example:")[0])
                if in_example is None:
                    self.assertEqual([], examples_in(errors))
                for text in in_example or []:
                    self.assertIn(text, examples_in(errors)[0])

    def test_the_example_of_a_fault_loads_in_the_users_own_scenario(self):
        for fault in ("behaviour: crash", "behaviour: omit", "behaviour: delay", "behaviour: pause", "link: loss", "link: slow"):
            with self.subTest(fault):
                guess = self.write("guess.yaml", AUCTION + f"faults: [{{ {fault}, agents: buyer, qqqq: 1 }}]")
                example, = examples_in(self.errors(guess))
                self.assertIn(fault + ",", example)
                self.assertNotIn("prepare", example)
                self.expect(OK, self.conclave("validate", self.write("example.yaml", AUCTION + "faults:\n" + example)))

    def test_no_example_has_a_protocol_or_a_group_of_another_family(self):
        guesses = [AUCTION + "qqqq: { count: 4 }", AUCTION.replace("stack: [bidder]", "qqqq: 1"),
                   AUCTION.replace("[bidder]", "[qqqq, bidder]"), AUCTION.replace("count: 2", "count: 2, disk: { qqqq: 1 }"),
                   AUCTION + "platform: { qqqq: 1 }", AUCTION + "faults: [{ link: partition, qqqq: 1 }]"]
        for file in self.files_of(guesses, "guess"):
            example, *_ = examples_in(self.errors(file))
            self.assertNotRegex(example, "pbft|raft|replica|consensus|traffic")

    def test_an_error_in_a_fault_shows_that_fault(self):
        components = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        faults = [f"{each['kind']}: {each['name']}" for each in components
                  if each["kind"] in ("behaviour", "link") and each["family"] in ("any", "auction", "hierarchy", "delivery")]
        entries = [f"faults: [{{ {fault}, agents: node, qqqq: 1 }}]" for fault in faults]
        shown = set(examples_in(self.errors(*self.files_of([PBFT + entry for entry in entries], "guess"))))
        self.assertEqual([], [fault for fault in faults if not any(fault + "," in example for example in shown)])

    def test_an_error_in_a_sweep_shows_a_section_of_a_sweep(self):
        self.write("s.yaml", PBFT)
        errors = self.conclave("sweep", "plan", self.write("w.yaml", "scenario: s.yaml\nuntil: { qqqq: 3 }\n")).stderr
        self.assertIn("until: {metric: p99", examples_in(errors)[0])

    def test_an_example_is_shown_once_and_not_for_a_wrong_value(self):
        self.assertEqual(1, len(examples_in(self.errors(self.write("s.yaml", PBFT + "crypto: { qqqq: 1, zzzz: 2 }\n")))))
        for mistake in ("stop_at: soon", "network: { transport: pigeon }"):
            self.assertEqual([], examples_in(self.errors(self.write("s.yaml", PBFT + mistake))))

    def test_a_stack_names_only_what_exists(self):
        errors = self.errors(self.write("s.yaml", "agents: [{ group: member, stack: [hierarchy], qqqq: 1 }]"))
        self.assertNotIn("hierarchy", re.search("expected one of: .*", errors)[0])

        self.write("ring.py", "import conclave\n\nclass Ring(conclave.Agent):\n    pass\n")
        ring = self.write("s.yaml", "python: [ring.py]\nagents: [{ group: node, stack: [ring] }]\nstop_at: 1s")
        decorator, = re.findall("register no protocol; write `(.*)` above", self.errors(ring))
        self.write("ring.py", f"import conclave\n\n{decorator}\nclass Ring(conclave.Agent):\n    pass\n")
        self.expect(OK, self.conclave("validate", ring))

    def test_a_list_of_regions_is_one_error(self):
        self.assertEqual(1, self.errors(self.write("s.yaml", PBFT + "platform: { regions: [a, b] }")).count("error:"))

    def test_suggestions_match_whole_words(self):
        for word, suggested in (("lie", []), ("hang", []), ("disk", ["disk_slow, disk_stall"])):
            errors = self.errors(self.write("s.yaml", PBFT + f"faults: [{{ behaviour: {word}, agents: node }}]"))
            self.assertEqual(suggested, re.findall("such as: ([^;]*)", errors))

    def test_overlapping_faults_of_the_command_line_name_the_entry(self):
        faults = "faults=[{ link: loss }, { behaviour: silent, agents: node }, { behaviour: silent, agents: node }]"
        self.assertIn("`faults[1]` says so", self.errors(self.write("s.yaml", PBFT), "--set", faults))

    def test_explain_has_the_options_of_a_name_with_other_meanings(self):
        text = self.expect(OK, self.conclave("explain", "capacity")).stdout
        self.assertRegex(text, "option of the protocol `bidder`|bidder.capacity")
        self.assertIn("key of `bidder.members`", text)

    def test_a_test_says_how_many_seeds_it_ran(self):
        file = self.write("s.yaml", PBFT + "expect: { verdict: pass }")
        self.assertIn("ran with 3 seeds", self.expect(OK, self.conclave("test", file, "--seeds", "3")).stdout)


if __name__ == "__main__":
    unittest.main()
