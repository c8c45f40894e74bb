"""Causes, notes and hints state only what the run has measured."""

import json
import re
import unittest

from consensus_protocols import PROTOCOLS, with_option
from support import CHECK_FAILED, OK, USAGE, CliTest

CLUSTER = """\
agents:
  - { group: replica, count: 4, stack: [%s] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 10s } }
faults: [%s]
"""
PROMPT = "checks: [{ progress: { within: 500ms } }]\n"
HIERARCHY = """\
agents:
  - { group: member, stack: [hierarchy_member], %s }
  - { group: owner, stack: [job_owner], job_owner: { job: { %s } }, workload: { requests: 1 } }
"""
BURST = """\
agents:
  - { group: buyer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 10Gf }] }, workload: { requests: 10, burst: 10 } }
  - { group: bidder, count: 3, stack: [bidder] }
"""
BACKBONE = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <cluster id="c" prefix="h" suffix="" radical="0-15" speed="1Gf" bw="125MBps" lat="50us" bb_bw="1MBps" bb_lat="500us"/>
</platform>
"""
PEERS = """\
platform: %s
agents: [{ group: peer, count: 16, stack: [traffic], workload: { rate: 160/s, duration: 2s, payload: 20kB } }]
"""
CHECKER = """import conclave

@conclave.checker("mine")
class Mine(conclave.Checker):
    def conclude(self):
        assert False, "too few"
"""


class ExplanationTest(CliTest):
    def report(self, content, *edits):
        edits = [f"--set={edit}" for edit in edits]
        return json.loads(self.conclave("run", self.write("s.yaml", content), "--json", "--cause-runs=0", *edits).stdout)

    def summary(self, content, *options, code=OK):
        return self.expect(code, self.conclave("run", self.write("s.yaml", content), *options)).stdout

    def error(self, content):
        return self.expect(USAGE, self.conclave("validate", self.write("s.yaml", content))).stderr


class Causes(ExplanationTest):
    def test_a_lost_state_comes_before_the_downtime(self):
        restart = "{ behaviour: crash_recover, agents: replica, at: 2s, lasts: 200ms, state: lost }"
        self.assertIn("restarted without state", self.report(CLUSTER % ("raft", restart))["causes"][0])

    def test_one_liar_is_too_many_for_raft_and_elections_do_not_explain_it(self):
        faults = ('{ behaviour: equivocate, agents: "replica[leader]", from: 3s },'
                  '{ link: partition, agents: "replica[0..1]", from: 6s, until: 8s }')
        causes = self.report(CLUSTER % ("raft", faults), "agents.replica.count=5", "agents.client.count=2")["causes"]
        self.assertRegex(causes[0], "1 of 5 .* raft tolerates no Byzantine replica$")
        self.assertNotIn("election", str(causes))

    def test_a_quorum_that_a_cut_took_away_for_a_time_comes_first(self):
        for protocol, cut in ("pbft", "link: partition"), ("raft", "behaviour: isolate"):
            fault = '{ %s, agents: "replica[0..1]", at: 1s, until: 9s }' % cut
            self.assertEqual(f"at most 2 of 4 `replica` could reach each other at 1 s, and {protocol} needs a quorum of 3",
                             self.report(CLUSTER % (protocol, fault) + PROMPT)["causes"][0])

    def test_a_limited_link_names_the_limit_and_is_no_cause_if_the_failure_does_not_need_it(self):
        def causes(agents, *edits):
            content = CLUSTER % ("pbft", '{ link: bandwidth, agents: "%s", limit: 100kbps }' % agents) + PROMPT
            summary = self.summary(content, "--set=agents.client.workload.payload=5kB", *edits, code=CHECK_FAILED)
            return "\n".join(re.findall(r"cause: .*", summary))

        self.assertRegex(causes("client"), r"queueing at links\ncause: client\[0\]'s uplink was saturated.* \(`limit` of")
        self.assertNotIn("downlink", causes("replica[3]", "--set=platform={ star: { latency: 100ms } }"))

    def test_elections_that_never_find_a_leader_are_the_cause(self):
        self.assertRegex(self.report(CLUSTER % ("raft", "{ link: slow, by: 300ms }") + PROMPT)["causes"][0],
                         r"^`replica` held \d+ elections, of which 0 found a leader .* split votes$")

    def test_the_first_late_request_has_the_earliest_deadline(self):
        outages = "outages: [{ host: host-0, at: 1s, until: 9s }, { host: host-1, at: 1s, until: 9s }]\n"
        summary = self.summary(CLUSTER % ("pbft", "") + PROMPT + outages, "--set=agents.client.workload.duration=5s",
                               code=CHECK_FAILED)
        self.assertIn("The first: request 11 of client[0]", summary)

    def test_a_symptom_names_its_option_only_without_a_fault(self):
        self.assertIn("no bidder with free capacity (`busy_wait`", self.report(BURST)["causes"][0])
        self.assertEqual([], self.report(BURST, "agents.buyer.auctioneer.busy_wait=1min")["causes"])
        disturbed = self.report(BURST, "faults=[{link: slow, by: 1ms}]")
        self.assertRegex(disturbed["causes"][0], "no bidder with free capacity$")

    def test_enforced_deadlines_need_time(self):
        members = "count: 6, hierarchy_member: { structure: flat, speculate: false, enforce_deadlines: true }"
        hung = HIERARCHY % (members, "tasks: 5, work: 60Gf") + 'faults: [{ behaviour: claim_and_idle, agents: "member[3..5]" }]'
        self.assertIn("(`within` of `completion`)", str(self.report(hung)["causes"]))
        self.assertEqual("pass", self.report(hung, "checks=[{completion: {within: 10min}}]")["verdict"])

    def test_cores_are_named_only_if_workers_use_them(self):
        for uses_all in False, True:
            members = f"count: 3, hierarchy_member: {{ all_cores: {uses_all} }}"
            cause = self.report(HIERARCHY % (members, "tasks: 50, work: 1Gf"), "stop_at=10s")["causes"][0]
            self.assertIn("CPU", cause)
            self.assertEqual(uses_all, "`cores`" in cause)

    def test_the_size_of_rafts_batches_comes_with_its_timers(self):
        lossy = (CLUSTER % ("raft", "{ link: loss, probability: 2%, from: 1ms }"), "platform.star.latency=30ms",
                 "network.transport=tcp", "agents.client.count=4", "agents.client.workload={duration: 30s, payload: 10kB}",
                 "agents.client.consensus_client={outstanding: 25, closed_loop: true}")
        cause, = (each for each in self.report(*lossy)["causes"][:3] if "batch_bytes" in each)
        settings = ["batch_bytes: " + re.search(r"to (.*B) or less", cause)[1], *re.findall(r"`(\w+: \w+)`", cause)]
        self.assertEqual("pass", self.report(*lossy, f"agents.replica.raft={{{', '.join(settings)}}}")["verdict"])


class CostlyTimer(ExplanationTest):
    def blamed(self, protocol, fault, *edits):
        advisories = self.report(CLUSTER % (protocol, fault), *edits)["advisories"]
        return [each["text"] for each in advisories if each["kind"] in ("costly_timer", "long_timer")]

    def test_only_a_faulty_leader_beside_a_quorum_counts(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                crash = '{ behaviour: crash, agents: "replica[0]", at: 1s }'
                self.assertEqual(protocol in with_option("skip_absent_leaders") and protocol != "mysticeti",
                                 "skip_absent_leaders: true" in str(self.blamed(protocol, crash)))
                for agents in "replica[0..1]", "replica[2..3]":
                    outage = f'{{ behaviour: crash_recover, agents: "{agents}", at: 5s, lasts: 60s }}'
                    self.assertEqual([], self.blamed(protocol, outage))

    def test_a_timer_that_is_too_short_is_not_blamed(self):
        self.assertEqual([], self.blamed("pbft", "{ link: bandwidth, limit: 1Mbps }", "agents.client.count=3",
                                         "seed=944", "platform.star.latency=5ms",
                                         "agents.client.workload={rate: 2/s, duration: 12s, payload: 50kB}"))


class Facts(ExplanationTest):
    def test_each_fault_counts_what_the_trace_shows(self):
        faults = '{ behaviour: omit, agents: "replica[1]", sends: 30% }, { link: loss, probability: 1% }'
        text = self.summary(CLUSTER % ("pbft", faults), "--out=out")
        metrics = json.loads((self.folder / "out/metrics.json").read_text())
        trace = (self.folder / "out/trace.jsonl").read_text()
        omitted = sum(map(int, re.findall(r'"what":"not sent".*"count":(\d+)', trace)))
        self.assertIn(f"omit: replica[1], sends 30%, {omitted} messages", text)
        self.assertEqual([omitted, metrics["messages_dropped"]], [fault["messages"] for fault in metrics["faults"]])

    def test_a_warm_up_shows_the_period_of_the_throughput(self):
        text = self.summary(CLUSTER % ("pbft", "") + "over_time: { every: 1s, after: 200ms }")
        self.assertIn("completions from 200 ms to 10 s", text)

    def test_an_overloaded_core_link_is_part_of_the_latencies(self):
        """The backbone needs 6.4 s for the 320 messages of 20 kB, which are all sent within 2 s."""
        self.write("p.xml", BACKBONE)
        for transport in ((), ("--set=network.transport=tcp",)):
            with self.subTest(transport):
                self.assertIn("bottleneck: c_backbone core link", self.summary(PEERS % "{ file: p.xml }", *transport))
                result = self.run_json(self.write("s.yaml", PEERS % "{ file: p.xml }"), "--no-trace", *transport)
                self.assertGreater(result["performance"]["latency_ns"]["max"], 4.4e9)

    def test_a_prediction_for_shared_workers_is_marked(self):
        content = HIERARCHY % ("count: 9", "tasks: 24, layers: 3, work: 200Mf")
        self.assertIn("predicted for the job alone", self.summary(content, "--set=agents.owner.count=3"))
        self.assertNotIn("alone", self.summary(content))

    def test_an_overloaded_flat_group_says_why_it_became_a_tree(self):
        content = HIERARCHY % ("count: 21, handling: 2ms, hierarchy_member: { structure: flat, overload: 50ms }", "tasks: 500")
        self.assertIn("`overload`", self.summary(content))
        self.assertIn("`overload`", self.report(content)["outcome"]["hierarchy"]["structure"]["reason"])
        self.assertIn("flat structure", self.summary(content, "--set=agents.member.hierarchy_member.overload=0s"))

    def test_a_traceback_is_printed_once(self):
        self.write("mine.py", CHECKER)
        text = self.summary(CLUSTER % ("pbft", "") + "python: [mine.py]\nchecks: [mine]", code=CHECK_FAILED)
        self.assertEqual(1, text.count('assert False, "too few"'), text)
        self.assertNotIn("a checker in Python", text)

    def test_only_a_derived_deadline_is_called_so(self):
        self.assertRegex(self.summary(CLUSTER % ("pbft", ""), "--verbose"), "progress .* deadline is derived")
        stated = CLUSTER % ("pbft", "") + "checks: [{ progress: { within: 1s } }]"
        self.assertNotRegex(self.summary(stated, "--verbose"), "progress .* deadline is derived")


class Suggestions(ExplanationTest):
    def test_plain_words_lead_to_their_behaviours(self):
        for word, behaviour in ("Byzantine", "`equivocate`"), ("lossy", "`omit`"), ("reordering", "`delay`"):
            with self.subTest(word):
                self.assertIn(behaviour, self.error(CLUSTER % ("pbft", f"{{ behaviour: {word}, agents: replica }}")))
                self.assertIn(behaviour, self.expect(OK, self.conclave("explain", word)).stdout)

    def test_a_family_leads_to_its_scenario(self):
        for family in "hierarchy", "delivery", "consensus", "auction":
            self.assertIn(f"`conclave new scenario {family}`", self.error(CLUSTER % (family, "")))

    def test_a_platform_file_needs_its_key(self):
        self.write("p.xml", BACKBONE)
        self.assertIn("`platform: {file: p.xml}`", self.error(PEERS % "p.xml"))

    def test_an_unread_workload_names_its_readers(self):
        text = self.summary("agents: [{ group: member, count: 5, stack: [hierarchy_member], workload: { requests: 1 } }]"
                            "\nfaults: [{ link: loss, probability: 2% }]", code=CHECK_FAILED)
        self.assertIn("`stack: [job_owner]`", text)
        self.assertEqual(1, text.count(" tested: "))


if __name__ == "__main__":
    unittest.main()
