"""Auctions and hierarchies recover from lost messages and partitions."""

import json
import subprocess
import sys
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, TIME_LIMIT_S, CliTest


def hierarchy(members, job, faults, workload="requests: 1", options="", seed=1, stop_at="30s"):
    return f"""
seed: {seed}
platform: {{ star: {{ hosts: {members + 1} }} }}
crypto: {{ signatures: modelled }}
agents:
  - {{ group: member, count: {members}, stack: [hierarchy_member], hierarchy_member: {{ {options} }} }}
  - {{ group: owner, count: 1, stack: [job_owner], job_owner: {{ job: {{ {job} }} }}, workload: {{ {workload} }} }}
faults: [{faults}]
stop_at: {stop_at}
checks: [tree, {{ completion: {{ failed_most: 0 }} }}, capacity, role_holder]
"""


def auction(bidders, options, faults, workload="requests: 1"):
    return f"""
seed: 1
platform: {{ star: {{ hosts: {bidders + 1} }} }}
crypto: {{ signatures: modelled }}
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: {{ {options}, tasks: [{{ operations: 200Mf }}] }}
    workload: {{ {workload} }}
  - {{ group: bidder, count: {bidders}, stack: [bidder] }}
faults: [{faults}]
stop_at: 300s
checks: [auction_holders, {{ auction_progress: {{ done: 100% }} }}, auction_bids, auction_payments]
"""


class Hierarchies(CliTest):
    def simulate(self, scenario):
        return self.run_json(self.write("recovery.yaml", scenario), "--no-trace")["outcome"]["hierarchy"]

    def test_a_root_that_has_seen_no_job_makes_room_for_newcomers(self):
        faults = """{ link: loss, kinds: [hierarchy_job], receivers: "member[1..2]", until: 5s },
  { link: partition, agents: "member[11..20]", until: 5s }, { behaviour: crash, agents: "member[0]", at: 3s }"""
        for structure in ("flat", "best"):
            with self.subTest(structure):
                scenario = hierarchy(21, "tasks: 10, work: 20Mf", faults, options=f"structure: {structure}")
                tree = self.run_json(self.write("recovery.yaml", scenario), "--no-trace")["checks"][0]
                self.assertIn("20 members in one tree", tree["detail"])

    def test_a_root_without_a_copy_of_the_organisation_designs_one(self):
        faults = """{ link: loss, kinds: [hierarchy_constitution], senders: "member[0]" },
  { behaviour: crash, agents: "member[0]", at: 500ms }"""
        scenario = hierarchy(7, "tasks: 40, layers: 4, work: 200Mf", faults, options="structure: deep")
        self.run_json(self.write("recovery.yaml", scenario), "--out=run")
        lines = (self.folder / "run/trace.jsonl").read_text().splitlines()
        elected, designed = ([json.loads(line)["t"] for line in lines if f'"name":"{name}"' in line]
                             for name in ("leader_elected", "structure_designed"))
        self.assertIn(elected[-1], designed)

    def test_members_join_after_a_partition_at_start_up(self):
        outcome = self.simulate(hierarchy(21, "tasks: 100, work: 1Gf",
                                          '{ link: partition, between: ["member[0..4]", "member[5..20]"], until: 200ms }'))
        self.assertEqual((21, []), (outcome["assigned"], outcome["unassigned_agents"]))
        self.assertLess(outcome["jobs"][0]["measured"]["makespan_ns"], 10e9)

    def test_a_root_that_began_alone_shares_its_tasks_with_late_members(self):
        outcome = self.simulate(hierarchy(21, "tasks: 100, work: 1Gf", "{ link: loss, kinds: [hierarchy_profile], until: 200ms }"))
        self.assertLess(outcome["jobs"][0]["measured"]["makespan_ns"], 10e9)

    def test_a_root_that_is_elected_again_keeps_its_role(self):
        scenario = hierarchy(9, "tasks: 40, work: 500Mf", "") + "outages: [{ host: host-0, at: 1401ms, until: 1701ms }]"
        self.assertEqual(9, self.simulate(scenario)["assigned"])

    def test_a_root_that_outlives_a_later_one_gets_its_members_back(self):
        faults = ('{ link: partition, between: ["member[0]", "member[1..5]"], from: 500ms, until: 2s },'
                  '{ behaviour: crash, agents: "member[1]", at: 1900ms }')
        for election in ("bully", "ring"):
            with self.subTest(election=election):
                outcome = self.simulate(hierarchy(6, "tasks: 8, work: 20Mf", faults, options=f"election: {election}, electors: 2")
                                        .replace("job_owner: {", "job_owner: { electors: 2,"))
                self.assertEqual(5, outcome["assigned"])
                self.assertLess(outcome["reorganisations"], 15)

    def simulate_exclusive(self, faults):
        scenario = hierarchy(8, "tasks: 2000, work: 5Mf", faults, options="structure: flat", stop_at="10s")
        return self.simulate(scenario.replace("role_holder", "{ role_holder: { exclusive: true } }"))

    def test_the_first_root_has_its_lease_before_its_first_heartbeat(self):
        self.simulate_exclusive('{ link: partition, between: [["member[0]", "member[3..7]"], "member[1..2]"], until: 1s }')

    def test_a_new_root_has_its_lease_although_nobody_hears_that_it_has_won(self):
        self.simulate_exclusive('{ link: partition, between: ["member[0]", "member[1..2]"], from: 500ms, until: 853ms },'
                                '{ link: partition, between: ["member[0..1]", "member[2..7]"], from: 851500us, until: 2s }')

    def test_members_are_excused_while_no_root_can_be_elected(self):
        for election, electors in (("lease", "0..2"), ("lease", "0..1"), ("lease", "1..2"), ("bully", "0..2")):
            with self.subTest(election=election, electors=electors):
                crash = f'{{ behaviour: crash, agents: "member[{electors}]", at: 8s }}'
                scenario = hierarchy(5, "tasks: 8, work: 20Mf", crash, options=f"election: {election}")
                tree = self.run_json(self.write("recovery.yaml", scenario), "--no-trace", code=CHECK_FAILED)["checks"][0]
                self.assertEqual(("tree", "vacuous"), (tree["name"], tree["state"]))

    def test_orphans_are_not_excused_while_a_root_can_be_elected(self):
        for election, electors in (("lease", "0"), ("bully", "0..1")):
            with self.subTest(election=election):
                crash = f'{{ behaviour: crash, agents: "member[{electors}]", at: 8s }}'
                scenario = hierarchy(5, "tasks: 8, work: 20Mf", crash, options=f"election: {election}, heartbeat: 0s")
                result = self.conclave("run", self.write("orphans.yaml", scenario), "--no-trace")
                self.assertIn("stands below member[0]", self.expect(CHECK_FAILED, result).stdout)

    def test_a_lost_charter_is_retransmitted(self):
        outcome = self.simulate(hierarchy(9, "tasks: 8, work: 2Gf", '{ link: loss, receivers: "member[8]", until: 100ms }',
                                          "requests: 3, every: 10s"))
        self.assertEqual(0, outcome["suspicions"])
        self.assertEqual([2.0] * 3, [round(job["measured"]["makespan_ns"] / 1e9, 1) for job in outcome["jobs"]])

    def test_a_member_that_was_removed_before_it_got_its_charter_joins_later(self):
        outcome = self.simulate(hierarchy(9, "tasks: 8, work: 2Gf", '{ link: loss, receivers: "member[8]", until: 3s }',
                                          "requests: 2, every: 10s"))
        self.assertEqual(2.0, round(outcome["jobs"][1]["measured"]["makespan_ns"] / 1e9, 1))

    def test_a_partition_accuses_no_honest_member(self):
        job = "tasks: 105, work: 50Mf, spread: 50%, uncertainty: 0%, bytes: 1kB, kinds: 2"
        for seed, end in ((148, 2759), (1, 1160), (2, 1250), (3, 1500), (4, 4000)):
            with self.subTest(seed=seed):
                partition = f'{{ link: partition, between: ["member[0..9]", "member[10..20]"], from: 801ms, until: {end}ms }}'
                outcome = self.simulate(hierarchy(21, job, partition, "requests: 2, every: 1s",
                                                  "structure: deep, roles: [{ skill: a }, { skill: b }]", seed))
                self.assertEqual([], outcome["accusations"])

    @in_both_sizes
    def test_a_charter_that_a_delivery_layer_brings_late_accuses_no_manager(self):
        for end in sample(range(1500, 4500, 250), 4):
            with self.subTest(end=end):
                partition = f'{{ link: partition, between: ["member[0..6]", "member[7..19]"], from: 250ms, until: {end}ms }}'
                scenario = hierarchy(20, "tasks: 60, work: 1Gf", partition, options="span: 8", seed=end, stop_at="20s")
                scenario = scenario.replace("stack: [", "stack: [exactly_once, ").replace("hosts: 21", "hosts: 21, latency: 50ms")
                self.assertEqual([], self.simulate(scenario)["accusations"])

    def test_a_root_that_restarts_without_state_gets_a_new_term(self):
        crash = '{ behaviour: crash_recover, agents: "member[0]", at: 1s, until: 1100ms, state: lost }'
        scenario = hierarchy(9, "tasks: 40, work: 500Mf", crash, options="span: 3")
        outcome = self.simulate(scenario.replace("[tree, ", "[").replace("capacity, ", ""))  # these two ignore a faulty root
        self.assertEqual((1, 9), (outcome["leaders_elected"], outcome["assigned"]))

    def test_the_outcome_describes_the_final_tree(self):
        for victim in (0, 8):
            with self.subTest(victim=victim):
                outcome = self.simulate(hierarchy(9, "tasks: 40, work: 500Mf",
                                                  f'{{ behaviour: crash, agents: "member[{victim}]", at: 1s }}'))
                self.assertEqual(8, outcome["assigned"])
                self.assertNotIn(f"member[{victim}]", [each["agent"] for each in outcome["assignments"]])
                self.assertEqual(0.875, outcome["assignment_efficiency"])  # 7 of 8 workers


class GeneratedCases(CliTest):
    """Cases of the scenario generator that once failed."""

    def generated(self, name):
        generator = [sys.executable, "-B", PROJECT / "tests/campaigns/envelope/envelope.py", PROGRAM, "--only", name]
        self.assertEqual(0, subprocess.run(generator, capture_output=True, timeout=TIME_LIMIT_S).returncode)

    def test_a_task_that_two_peers_lent_reaches_both(self):
        self.generated("hierarchy:427")

    def test_awards_outlast_a_leader_change_on_the_board(self):
        self.generated("pipeline:225")


class Auctions(CliTest):
    def simulate(self, scenario, code=OK):
        return self.run_json(self.write("recovery.yaml", scenario), "--no-trace", code=code)["outcome"]["auction"]

    @in_both_sizes
    def test_a_task_is_offered_again_whichever_message_is_lost(self):
        for number, mechanism in enumerate(("contract_net", "vcg", "bertsekas")):
            kinds = "call_for_bids", "bid", "award", "award_answer", "contract_start", "contract_result"
            for kind in sample(kinds, 3, number):
                with self.subTest(mechanism=mechanism, kind=kind):
                    loss = f"{{ link: loss, kinds: [{kind}], until: 900ms }}"
                    outcome = self.simulate(auction(1, f"mechanism: {mechanism}", loss))
                    self.assertEqual((1, 1), (outcome["tasks"], outcome["done"]))
                    self.assertEqual("put off", outcome["auctions"][0]["tasks"][0]["status"])

    def test_all_awards_of_a_lot_are_lost(self):
        loss = "{ link: loss, kinds: [award], until: 900ms }"
        outcome = self.simulate(auction(8, "mechanism: bertsekas, lot: 5, epsilon: 2", loss))
        self.assertEqual((5, 5, 10), (outcome["tasks"], outcome["done"], outcome["awards"]))
        self.assertGreaterEqual(outcome["shortfall"], 0)

    def test_a_winner_that_never_works_is_left_out_of_the_next_rounds(self):
        scenario = auction(2, "mechanism: bertsekas", '{ behaviour: no_show, agents: "bidder[0]" }')
        costs = "bidder: { members: [{ cost: 1 }, { cost: 50 }] }"
        outcome = self.simulate(scenario.replace("stack: [bidder]", f"stack: [bidder], {costs}"))
        self.assertEqual((1, 2), (outcome["done"], outcome["awards"]))

    def test_a_bidder_whose_rejection_was_lost_bids_in_the_next_auction(self):
        loss = "{ link: loss, kinds: [bid_rejected] }"
        outcome = self.simulate(auction(4, "mechanism: bertsekas", loss, "requests: 2, every: 3s"))
        self.assertEqual(4, outcome["auctions"][1]["bids_taken"])

    def test_retries_end_after_reawards(self):
        for reawards in (0, 2):
            with self.subTest(reawards=reawards):
                outcome = self.simulate(auction(1, f"reawards: {reawards}", "{ link: loss, kinds: [award] }"), code=CHECK_FAILED)
                self.assertEqual((1, reawards + 1), (outcome["failed"], outcome["awards"]))

    def test_unused_columns_of_costs_get_a_warning(self):
        scenario = auction(1, "mechanism: vcg", "").replace("stack: [bidder]", "stack: [bidder], bidder: { costs: [[1, 20]] }")
        report = self.run_json(self.write("costs.yaml", scenario), "--no-trace")
        self.assertIn("has 2 columns for 1 task,", "\n".join(report["warnings"]))


class Pipeline(CliTest):
    def simulate(self, job, contractors, capacity, faults=""):
        return self.run_json(self.write("pipeline.yaml", f"""
seed: 1
platform: {{ star: {{ hosts: {contractors + 8} }} }}
crypto: {{ signatures: modelled }}
agents:
  - {{ group: owner, count: 1, stack: [job_owner], job_owner: {{ job: {{ {job} }} }}, workload: {{ requests: 1 }} }}
  - {{ group: member, count: 7, stack: [auctioned, hierarchy_member], auctioned: {{ auctioneer: {{ bidders: contractor }} }} }}
  - {{ group: contractor, count: {contractors}, stack: [bidder], bidder: {{ capacity: {capacity} }} }}
faults: [{faults}]
stop_at: 60s
checks: [{{ completion: {{ failed_most: 0 }} }}, auction_holders, auction_progress, auction_payments]
"""), "--no-trace")["outcome"]

    def test_a_long_task_is_sold_whole(self):
        self.assertEqual(6, self.simulate("tasks: 6, work: 5Gf", 8, 8)["auction"]["awards"])

    def test_backoff_outlasts_an_interruption_of_all_awards(self):
        outcome = self.simulate("tasks: 12, work: 100Mf", 8, 8, "{ link: loss, kinds: [award], until: 6s }")
        self.assertEqual(12, outcome["hierarchy"]["jobs"][0]["completed"])

    def test_sellers_that_compete_for_reserved_bidders_take_turns(self):
        self.assertEqual(24, self.simulate("tasks: 24, layers: 3, work: 100Mf", 40, 1)["hierarchy"]["jobs"][0]["completed"])


if __name__ == "__main__":
    unittest.main()
