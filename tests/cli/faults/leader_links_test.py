"""A link fault selects `[leader]` by its start time as a crash does, and a run says who that was."""

import json
import re
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

GROUPS = """\
agents:
  - { group: node, count: 4, stack: [PROTOCOL] }
  - { group: client, stack: [consensus_client], workload: { rate: 5/s, duration: 3s } }
"""
LIMIT = '{ link: bandwidth, limit: 1Mbps, agents: "node[leader]", from: 1s }'


class LeaderLinks(CliTest):
    def scenario(self, *faults, protocol="raft", more=""):
        return self.write("s.yaml", GROUPS.replace("PROTOCOL", protocol) + f"faults: [{', '.join(faults)}]\n" + more)

    def leaders(self, *faults, **options):
        """Returns the fingerprint, and the leader of each fault that has one."""
        result = self.run_json(self.scenario(*faults, **options))
        return result["fingerprint"], [name for each in result["metrics"].get("faults", []) for name in each.get("leaders", [])]

    def test_it_is_the_agent_that_a_crash_selects_and_the_run_is_that_with_its_number(self):
        for protocol in ("raft", "hotstuff"):
            _, crashed = self.leaders('{ behaviour: crash, agents: "node[leader]", at: 1s }', protocol=protocol)
            for fault, more in ((LIMIT, ""), (LIMIT, "network: { transport: tcp }"), (LIMIT, "network: { model: flow }"),
                                ('{ link: loss, probability: 20%, senders: "node[leader]", from: 1s, until: 2s }', ""),
                                ('{ link: slow, by: 20ms, between: ["node[leader]", client], at: 1s }', "")):
                with self.subTest(protocol=protocol, fault=fault, more=more):
                    fingerprint, (leader,) = self.leaders(fault, protocol=protocol, more=more)
                    if not more:
                        self.assertEqual(crashed, [leader])
                    numbered = fault.replace("node[leader]", leader)
                    self.assertEqual((fingerprint, []), self.leaders(numbered, protocol=protocol, more=more))

    def test_a_later_fault_finds_the_successor_under_both_executors(self):
        faults = ('{ link: loss, agents: "node[leader]", from: 1s, until: 2500ms }', LIMIT.replace("1s", "2s"))
        exact = self.leaders(*faults, more="executor: exact")
        self.assertEqual(2, len(set(exact[1])))
        self.assertEqual(exact, self.leaders(*faults, more="executor: windowed"))

    def test_each_of_many_faults_finds_the_leader_that_the_earlier_ones_leave(self):
        for protocol, rule in (("raft", "partition"), ("hotstuff", "partition"), ("hotstuff", "bandwidth, limit: 20kbps")):
            with self.subTest(protocol=protocol, rule=rule):
                faults = [f'{{ link: {rule}, agents: "node[leader]", from: {at}ms, until: {at + 450}ms }}'
                          for at in range(700, 2500, 550)]
                numbered = []
                for fault in faults:
                    _, (leader,) = self.leaders(*numbered, fault, protocol=protocol)
                    numbered.append(fault.replace("node[leader]", leader))
                self.assertEqual(self.leaders(*numbered, protocol=protocol)[0], self.leaders(*faults, protocol=protocol)[0])

    def test_the_summary_names_the_leader_and_the_amount(self):
        for fault, row in ((LIMIT, "bandwidth at node[leader] ({}) from 1 s, limit 1Mbps"),
                           ('{ behaviour: crash, agents: "node[leader]", at: 1s }', "crash: node[leader] ({}) at 1 s"),
                           ('{ behaviour: slow, by: 2ms, agents: "node[leader]", from: 1s }',
                            "slow: node[leader] ({}) from 1 s, by 2ms")):
            with self.subTest(fault):
                summary = self.expect(OK, self.conclave("run", self.scenario(fault), "--out", "out")).stdout
                leader, = json.loads((self.folder / "out/metrics.json").read_text())["faults"][0]["leaders"]
                self.assertRegex(summary, r"\n +faults +" + re.escape(row.format(leader)))

    def test_without_a_leader_the_fault_does_not_apply_and_the_run_fails(self):
        for fault in (LIMIT, '{ link: loss, agents: "node[leader]", from: 1s }'):
            result = self.run_json(self.scenario(fault.replace("1s", "1ms")), code=CHECK_FAILED)
            self.assertIn("there was no leader at 1 ms", json.dumps(result["advisories"]))
            self.assertEqual(self.run_json(self.scenario())["performance"]["latency_ns"], result["performance"]["latency_ns"])

    def test_a_partition_under_tcp_stalls_the_connections_as_with_the_number(self):
        tcp = "network: { transport: tcp }\nchecks: [{ progress: { within: 5s } }]"
        for links in ('agents: "node[leader]"', 'between: ["node[leader]", "node[rest]"]', 'senders: "node[leader]"'):
            with self.subTest(links):
                fault = f"{{ link: partition, {links}, from: 1s, until: 1900ms }}"
                chosen, numbered = (self.run_json(self.scenario(each, protocol="pbft", more=tcp))
                                    for each in (fault, fault.replace("[leader]", "[0]")))
                self.assertGreater(chosen["metrics"]["tcp"]["timeouts"], 0)
                self.assertEqual((numbered["fingerprint"], numbered["checks"]), (chosen["fingerprint"], chosen["checks"]))

    def test_the_summary_says_which_messages_a_partition_drops(self):
        fault = '{ link: partition, senders: "node[leader]", receivers: "node[1]", kinds: [commit], from: 1s }'
        summary = self.expect(OK, self.conclave("run", self.scenario(fault, protocol="pbft"))).stdout
        self.assertIn("partition: commit from node[leader] (node[0]) to node[1] from 1 s", " ".join(summary.split()))

    def test_a_fault_of_a_crashed_leader_warns_unless_it_has_other_links(self):
        crash = '{ behaviour: crash, agents: "node[0]", at: 1s }'
        for agents, warns in ('"node[leader]"', True), ('["node[leader]", client]', False):
            loss = f"{{ link: loss, probability: 10%, agents: {agents}, from: 2s }}"
            result = self.run_json(self.scenario(crash, loss, protocol="pbft"), code=CHECK_FAILED if warns else OK)
            self.assertEqual(warns, "the latest leader at 2 s was node[0], which had crashed" in json.dumps(result["advisories"]))

    def test_a_wait_is_not_blamed_on_the_loss_of_messages_to_a_crashed_leader(self):
        faults = '{ behaviour: crash, agents: "node[0]", at: 1s }', '{ link: loss, agents: "node[0]", from: 1500ms }'
        timers = self.run_json(self.scenario(*faults, protocol="pbft"))["work_timing"]["requests"]["waits"]["timers"]
        self.assertEqual({"node[0] was down"}, {fault["text"] for timer in timers for fault in timer["faults"]})

    def test_errors_lead_to_a_start_time(self):
        for protocol in ("raft", "pbft"):
            for side in ("agents", "senders"):
                file = self.scenario(f'{{ link: loss, {side}: "node[leader]" }}', protocol=protocol)
                self.assertIn("such as `from: 2s`", self.expect(USAGE, self.conclave("validate", file)).stderr)
                self.expect(OK, self.conclave("validate", file, "--set", "faults[0].from=2s"))
        errors = self.expect(USAGE, self.conclave("validate", self.scenario(LIMIT.replace("1s", "0s")))).stderr
        self.assertIn("before the run begins", errors)

    def test_an_unknown_rule_is_the_only_error(self):
        errors = self.expect(USAGE, self.conclave("validate", self.scenario('{ link: delay, agents: "node[leader]" }'))).stderr
        self.assertEqual(["unknown link rule `delay`"], re.findall("error: (.*)", errors))

    def test_a_search_applies_the_fault(self):
        file = self.scenario('{ link: loss, agents: "node[leader]", from: 1s, until: 2s }')
        self.expect(OK, self.conclave("explore", file, "--schedules", "3"))


if __name__ == "__main__":
    unittest.main()
