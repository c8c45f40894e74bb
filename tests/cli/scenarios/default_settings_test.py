"""A short scenario gets safe checks and honest figures, and the keys of earlier releases load or give their upgrade step."""

import json
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

PBFT = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
"""

PIPELINE = """\
agents:
  - { group: owner, stack: [exactly_once, job_owner], job_owner: { job: { tasks: 2 } }, workload: { requests: 1 } }
  - group: member
    count: 4
    stack: [exactly_once, committed, auctioned, hierarchy_member]
    auctioned: { auctioneer: { bidders: contractor } }
    committed: { messages: [award], consensus_client: { replicas: board } }
  - group: contractor
    count: 3
    stack: [exactly_once, committed, bidder]
    committed: { messages: [award], consensus_client: { replicas: board } }
  - { group: board, count: 4, stack: [exactly_once, pbft] }
checks: [progress]
"""

# The path of each removed key, the value that is ignored, the other value, and a part of its upgrade step.
REMOVED = [
    ("merge_checks", "true", "false", "`promised_checks: false`"),
    ("inconclusive_checks", "fail", "warn", "NAME: untested"),
    ("derived_waits", "actual", "worst_case", "`within`"),
    ("random_streams", "by_name", "by_number", "other random numbers"),
    ("checks[0].progress.marked_work", "true", "false", "`within`"),
    ("agents.board.pbft.derive_limits", "true", "false", "`batch_bytes`"),
    ("agents.member.committed.consensus_client.follow_failover", "true", "false", "`retry`"),
    ("agents.member.auctioned.auctioneer.adaptive_window", "true", "false", "`close_early: false`"),
    ("agents.owner.exactly_once.exact_schedule", "true", "false", "`jitter`"),
    ("agents.member.hierarchy_member.demote_managers", "true", "false", "always demotes"),
]


def kinds_of_notes(result):
    return [each["kind"] for each in result["advisories"]]


class Defaults(CliTest):
    def failed_checks(self, scenario):
        result = self.run_json(self.write("case.yaml", scenario), code=CHECK_FAILED)
        return [check["name"] for check in result["checks"] if check["verdict"] == "fail"]

    def traced(self, scenario, extra_agents):
        """The events of a run that begins with this many extra agents."""
        out = scenario.parent / f"out_{extra_agents}"
        self.conclave("run", scenario, f"--set=agents.extra.count={extra_agents}", "--out", out)
        return [json.loads(line) for line in (out / "trace.jsonl").read_text().splitlines()]

    def test_a_fork_fails_beside_a_listed_check(self):
        fork = PBFT + 'faults: [{ behaviour: two_faced, agents: "replica[0..1]" }]\nchecks: [validity]\n'
        self.assertIn("agreement", self.failed_checks(fork))

    def test_a_system_without_a_quorum_fails(self):
        dead = PBFT + 'faults: [{ behaviour: silent, agents: "replica[2..3]" }]\nstop_at: 60s\n'
        self.assertIn("progress", self.failed_checks(dead))

    def test_an_idle_raft_serves_the_offered_rate(self):
        result = self.run_json(self.write("raft.yaml", """\
platform: { star: { latency: 25ms } }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { requests: 200, every: 10ms, start: 3s } }
"""))
        # One round trip of 100 ms leads to the leader and one to its followers. The first requests must find the leader.
        self.assertLess(result["performance"]["latency_ns"]["mean"], 220e6)

    def test_an_application_cannot_delete_a_real_file(self):
        victim = self.write("victim.txt", "keep")
        self.write("app/remover.py", f"import os\nos.remove({str(victim)!r})\n")
        scenario = self.write("app/remove.yaml", """\
agents: [{ group: app, stack: [python_application], python_application: { run: remover.py } }]
stop_at: 1s
""")
        self.expect(OK, self.conclave("run", scenario))
        self.assertEqual("keep", victim.read_text())

    def test_the_size_of_one_group_keeps_the_random_numbers_of_another(self):
        scenario = self.write("jobs.yaml", """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 50/s, duration: 20s, arrivals: poisson } }
  - { group: bidder, count: 3, stack: [bidder] }
  - { group: auctioneer, stack: [auctioneer], workload: { requests: 5 } }
measure: requests
""")
        small, large = (self.run_json(scenario, "--set", f"agents.replica.count={count}") for count in (4, 7))
        self.assertEqual(small["outcome"]["auction"]["welfare"], large["outcome"]["auction"]["welfare"])

    def test_the_size_of_one_group_keeps_the_lots_of_another(self):
        scenario = self.write("ties.yaml", """\
agents:
  - { group: extra, count: 2, stack: [traffic], workload: { requests: 1 } }
  - { group: auctioneer, stack: [auctioneer], auctioneer: { mechanism: first_price }, workload: { requests: 8, every: 1s } }
  - { group: bidder, count: 4, stack: [bidder], bidder: { cost_least: 10, cost_most: 10 } }
""")
        few, many = ([event["record"]["bidder"] - count for event in self.traced(scenario, count)
                      if event.get("record", {}).get("name") == "task_closed"] for count in (2, 5))
        self.assertEqual(8, len(few))
        self.assertEqual(few, many)

    def test_the_size_of_one_group_keeps_the_victims_in_another(self):
        extra = "  - { group: extra, count: 2, stack: [traffic], workload: { requests: 1 } }\n"
        agents = PBFT.replace("agents:\n", f"agents:\n{extra}")
        for seed, fault in ((1, "twins, split: drawn"), (3, "two_faced, drawn: true"), (3, "collude"),
                            (1, "equivocate, rival_values: false")):
            with self.subTest(fault):
                scenario = self.write("a.yaml", f'seed: {seed}\n{agents}faults: [{{ behaviour: {fault}, agents: "replica[0]" }}]')
                few, many = ([(event["t"], event["agent"] - count) for event in self.traced(scenario, count)
                              if event.get("agent", 0) > count] for count in (2, 5))
                self.assertTrue(few and few == many)


class RemovedKeys(CliTest):
    def test_every_edition_gives_the_same_run(self):
        plain = self.run_json(self.write("plain.yaml", PBFT))
        for edition in (1, 2, 3, 4):
            result = self.run_json(self.write("old.yaml", f"edition: {edition}\n{PBFT}"), "--strict", "--out", "out")
            self.assertEqual(plain["fingerprint"], result["fingerprint"])
            self.assertEqual(int(edition < 4), kinds_of_notes(result).count("ignored_edition"))
            self.assertNotIn("edition", (self.folder / "out/scenario.yaml").read_text())

    def test_an_unknown_edition_is_an_error(self):
        for edition in ("0", "5"):
            result = self.expect(USAGE, self.conclave("validate", self.write("new.yaml", f"edition: {edition}\n{PBFT}")))
            self.assertIn("new.yaml:1:10: error: unknown edition", result.stderr)

    def test_a_value_of_the_wrong_type_gets_the_usual_error(self):
        for line, error in (('edition: "4"', "remove the quotes"), ("edition: latest", "expected an integer"),
                            ("edition: [4]", "expected an integer"), ('merge_checks: "true"', "remove the quotes"),
                            ('merge_checks: "True"', "remove the quotes"), ("merge_checks: yes", "expected `true` or `false`")):
            with self.subTest(line):
                self.assertIn(error, self.expect(USAGE, self.conclave("validate", self.write("s.yaml", f"{line}\n{PBFT}"))).stderr)

    def test_the_present_value_of_a_removed_key_is_ignored(self):
        scenario = self.write("pipeline.yaml", PIPELINE)
        stated = [f"--set={path}={value}" for path, value, _, _ in REMOVED]
        stated.append("--set=agents.member.hierarchy_member.single_computation=false")

        plain, old = self.run_json(scenario), self.run_json(scenario, *stated, "--out", "out")
        self.assertEqual((plain["fingerprint"], kinds_of_notes(plain)), (old["fingerprint"], kinds_of_notes(old)))
        for path, _, _, _ in REMOVED:
            self.assertNotIn(path.split(".")[-1], (self.folder / "out/scenario.yaml").read_text())

    def test_its_other_value_gives_the_upgrade_step(self):
        scenario = self.write("pipeline.yaml", PIPELINE)
        for path, _, other, step in REMOVED:
            with self.subTest(path):
                result = self.expect(USAGE, self.conclave("validate", scenario, f"--set={path}={other}"))
                self.assertIn(f"the key `{path.split('.')[-1]}` has been removed", result.stderr)
                self.assertIn(step, result.stderr)

    def test_the_error_is_at_the_line_of_the_key(self):
        result = self.expect(USAGE, self.conclave("validate", self.write("old.yaml", PBFT + "merge_checks: false\n")))
        self.assertIn("old.yaml:4:1: error", result.stderr)

    def test_a_removed_key_is_unknown_where_it_never_stood(self):
        result = self.expect(USAGE, self.conclave("validate", self.write("typo.yaml", PBFT + "derive_limits: true\n")))
        self.assertIn("unknown key `derive_limits`", result.stderr)

    def test_a_users_option_keeps_the_name_of_a_removed_key(self):
        self.write("node.py", """\
import conclave


@conclave.protocol("node")
class Node(conclave.Agent):
    derive_limits: bool = conclave.option(True, "an option of its own")
    adapt_batches: bool = conclave.option(True, "another one")

    def on_start(self):
        print("derive_limits is", self.derive_limits)
""")
        scenario = self.write("own.yaml", """\
python: [node.py]
agents: [{ group: node, stack: [node], node: { derive_limits: false } }]
stop_at: 1s
""")
        result = self.expect(OK, self.conclave("run", scenario))
        self.assertIn("derive_limits is False", result.stdout + result.stderr)


if __name__ == "__main__":
    unittest.main()
