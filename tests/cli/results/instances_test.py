"""Several instances of one family are judged, reported and searched apart."""

import csv
import json
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

SHARDS = """\
seed: 1
platform: { star: { hosts: 9 } }
agents:
  - { group: east, count: 3, stack: [raft] }
  - { group: west, count: 4, stack: [pbft], handling: 10ms }
  - { group: a, count: 1, stack: [consensus_client], consensus_client: { replicas: east }, workload: { requests: 9, start: 1s } }
  - { group: b, count: 1, stack: [consensus_client], consensus_client: { replicas: west }, workload: { requests: 3, start: 1s } }
stop_at: 20s
checks: [agreement, total_order, progress]
"""
TEAMS = """\
seed: 1
platform: { star: { hosts: 19 } }
agents:
  - { group: red, count: 5, stack: [hierarchy_member] }
  - { group: blue, count: 12, stack: [hierarchy_member] }
  - { group: red_owner, count: 1, stack: [job_owner], job_owner: { members: red }, workload: { requests: 1 } }
  - { group: blue_owner, count: 1, stack: [job_owner], job_owner: { members: blue }, workload: { requests: 1 } }
stop_at: 20s
checks: [tree, role_holder, completion]
"""
USERS = """\
import conclave
from conclave.consensus import Decided

class Groups(conclave.Checker):
    def __init__(self):
        self.seen = set()

    @conclave.on(Decided)
    def decided(self, replica, event):
        self.seen.add(self.name_of(replica).partition("[")[0])

    def conclude(self):
        self.require(False, "saw " + " and ".join(sorted(self.seen)))

@conclave.checker("whole", family="consensus")
class Whole(Groups):
    pass

@conclave.checker("apart", family="consensus", traits=conclave.Traits(per_instance=True))
class Apart(Groups):
    pass

@conclave.protocol("unknown")
class Unknown(conclave.Agent):
    def on_request(self, number, payload_bytes):
        pass

@conclave.protocol("known", traits=conclave.Traits(joins="nothing"))
class Known(Unknown):
    pass
"""


def group(name, count, protocol, requests=0, **options):
    workload = {"workload": {"requests": requests, "every": "100ms", "start": "1s"}} if requests else {}
    return {"group": name, "count": count, "stack": [protocol], **({protocol: options} if options else {}), **workload}


def with_group(scenario, line):
    return scenario.replace("stop_at", f"  - {line}\nstop_at")


class InstancesTest(CliTest):
    def results(self, scenario, *settings, code=OK):
        changes = [part for setting in settings for part in ("--set", setting)]
        return self.run_json(self.write("s.yaml", scenario), "--cause-runs=0", *changes, code=code)

    def scenario(self, agents, checks):
        platform = {"star": {"hosts": sum(each["count"] for each in agents)}}
        return json.dumps(dict(seed=1, platform=platform, agents=agents, stop_at="20s", checks=checks))

    def states(self, results, check):
        return {name: each["checks"][check]["state"] for name, each in results["instances"].items() if check in each["checks"]}


class Verdicts(InstancesTest):
    def test_two_correct_hierarchies_pass_with_a_tree_each(self):
        results = self.results(TEAMS)
        members = {name: each["outcome"]["hierarchy"]["structure"]["members"] for name, each in results["instances"].items()}
        self.assertEqual({"red": 5, "blue": 12}, members)
        totals = results["outcome"]["hierarchy"]
        self.assertEqual(([], 0, 2), (totals["unassigned_agents"], totals["waste"]["unplaced_members"], len(totals["jobs"])))

    def test_a_hierarchy_that_never_forms_fails_beside_a_healthy_one(self):
        no_electors = 'faults=[{behaviour: crash, agents: "blue[0..2]", at: 0s}]'
        results = self.results(TEAMS, "checks=[tree]", no_electors, code=CHECK_FAILED)
        self.assertEqual({"red": "holds", "blue": "vacuous"}, self.states(results, "tree"))
        self.assertIn("`blue`: no organisation", results["checks"][0]["detail"])

    def test_a_violation_names_its_instance_and_outweighs_an_untested_one(self):
        faults = "faults=[{behaviour: crash, agents: west, at: 0s}]"
        results = self.results(SHARDS, faults, "agents.a.workload.requests=0", "stop_at=1min", code=CHECK_FAILED)
        self.assertEqual({"east": "vacuous", "west": "violated"}, self.states(results, "progress"))
        self.assertEqual(("violated", ["west"]), (results["checks"][2]["state"], results["checks"][2]["values"]["instances"]))

    def test_a_shard_that_decides_nothing_is_untested(self):
        results = self.results(SHARDS, "checks=[agreement]", "faults=[{behaviour: crash, agents: west, at: 0s}]", code=CHECK_FAILED)
        self.assertEqual(("vacuous", ["west"]), (results["checks"][0]["state"], results["checks"][0]["values"]["instances"]))

    def test_teams_of_robots_have_their_own_tasks(self):
        teams = [group(name, 8, "cbba", tasks=16, capacity=3, operations="50Mf") for name in ("north", "south")]
        results = self.results(self.scenario(teams, ["auction_holders", "cbba_bundles"]))
        self.assertEqual([16, 16], [each["outcome"]["bundles"]["tasks"] for each in results["instances"].values()])
        self.assertEqual((32, 0), (results["outcome"]["bundles"]["tasks"], results["outcome"]["bundles"]["taken_twice"]))

    def test_auctioneers_with_the_same_bidders_are_one_instance(self):
        market = [group("first", 1, "auctioneer", 2), group("second", 1, "auctioneer", 2), group("bidder", 3, "bidder")]
        checks = ["auction_holders", "auction_bids", "auction_payments"]
        self.assertNotIn("instances", self.results(self.scenario([*market, group("spare", 2, "bidder")], checks)))
        other = [group("far", 1, "auctioneer", 3, bidders="local"), group("local", 3, "bidder")]
        instances = self.results(self.scenario(market + other, checks))["instances"]
        self.assertEqual({"first": ["first", "second", "bidder"], "far": ["far", "local"]},
                         {name: each["groups"]["auction"] for name, each in instances.items()})
        self.assertEqual([4, 3], [each["work"]["auctioned_tasks"]["offered"] for each in instances.values()])

    def test_a_check_skips_an_instance_whose_protocol_cannot_give_it_a_case(self):
        agents = [group("replica", 4, "pbft"), group("client", 1, "consensus_client", 2), group("peer", 4, "bracha", 1)]
        results = self.results(self.scenario(agents, ["agreement", "reliable_broadcast"]))
        self.assertEqual({"replica": "holds"}, self.states(results, "agreement"))
        self.assertEqual({"peer": "holds"}, self.states(results, "reliable_broadcast"))

    def test_a_users_check_spans_the_run_unless_it_says_otherwise(self):
        self.write("users.py", USERS)
        whole, apart = self.results(SHARDS, "python=[users.py]", "checks=[whole, apart]", code=CHECK_FAILED)["checks"][:2]
        self.assertEqual("saw east and west", whole["detail"])
        self.assertEqual("`east`: saw east; likewise `west`", apart["detail"])

    def test_a_protocol_that_may_use_any_group_makes_them_one_instance(self):
        self.write("users.py", USERS)
        for protocol, apart in (("unknown", False), ("known", True)):
            scenario = with_group(SHARDS, f"{{ group: own, count: 1, stack: [{protocol}], workload: {{ requests: 1 }} }}")
            results = self.results(scenario, "python=[users.py]", "platform.star.hosts=10", "checks=[]")
            self.assertEqual(apart, "instances" in results)
            self.assertEqual(not apart, any(each["kind"] == "one_instance" for each in results["advisories"]))


class Figures(InstancesTest):
    def test_each_shard_has_the_figures_that_it_has_alone(self):
        results = self.results(SHARDS)
        self.assertEqual(12, results["work"]["requests"]["completed"])
        for name, other in (("east", "west"), ("west", "east")):
            alone = self.results("".join(line for line in SHARDS.splitlines(keepends=True) if other not in line))
            self.assertNotIn("instances", alone)
            own = results["instances"][name]
            for timing in alone["work_timing"].values():
                del timing["waits"]  # only the totals have them
            self.assertEqual((alone["work"], alone["work_timing"]), (own["work"], own["work_timing"]))
            self.assertEqual(alone["outcome"]["consensus"]["round_latency_ns"], own["outcome"]["consensus"]["round_latency_ns"])

    def test_the_console_has_a_line_for_each_of_a_few_and_a_range_for_many(self):
        printed = self.expect(OK, self.conclave("run", self.write("s.yaml", SHARDS))).stdout
        self.assertRegex(printed, r"east +9 of 9 requests, median [\d.]+ ms.*\n +west +3 of 3 requests")
        agents = [{**group(f"s{rank}", 4, "pbft"), "handling": f"{rank}ms"} for rank in range(7)]
        agents += [group(f"c{rank}", 1, "consensus_client", 2, replicas=f"s{rank}") for rank in range(7)]
        printed = self.expect(OK, self.conclave("run", self.write("s.yaml", self.scenario(agents, ["agreement"])))).stdout
        self.assertRegex(printed, r"median latency from [\d.]+ ms \(`s0`\) to [\d.]+ ms \(`s6`\)")

    def test_expect_reads_the_paths_and_rejects_wrong_ones(self):
        def expecting(command, values):
            return self.conclave(command, self.write("s.yaml", SHARDS + f"expect: {json.dumps({'values': values})}\n"))

        def met(values):
            return [each["met"] for each in self.results(SHARDS + f"expect: {json.dumps({'values': values})}\n")["expectations"]]

        self.assertEqual([True] * 3, met({"instances.west.work.requests.completed": 3,
                                          "max(instances[].work.requests.completed)": 9,
                                          "instances.east.checks.agreement.state": "holds"}))
        for path, hint in (("instances.wset.work.requests.completed", "`west`"), ("instances.east.work.requests.done", "completed"),
                           ("instances.east.outcome.consensos.highest_view", "`consensus`")):
            self.assertIn(hint, self.expect(USAGE, expecting("validate", {path: 1})).stderr)

    def test_a_sweep_records_the_figure_of_one_instance(self):
        self.write("s.yaml", SHARDS)
        self.write("sweep.yaml", "scenario: s.yaml\nparameters: [{ grid: { agents.b.workload.requests: [2, 5] } }]\n"
                                 "metrics: { west: instances.west.work.requests.completed }\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        table = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout
        self.assertEqual(["2", "5"], [row["value"] for row in csv.DictReader(table.splitlines()) if row["metric"] == "west"])


class Search(InstancesTest):
    def test_correct_shards_have_no_conflicts_and_each_has_its_own_bound(self):
        scenario = SHARDS.replace("count: 3, stack: [raft]", "count: 7, stack: [pbft]").replace("hosts: 9", "hosts: 13")
        found = json.loads(self.expect(OK, self.conclave("explore", self.write("s.yaml", scenario), "--schedules=40", "--json",
                                                         "--without=byzantine")).stdout)
        self.assertEqual(0, found["situations"]["honest agents saw a quorum for each of two values"])
        found = json.loads(self.expect(OK, self.conclave("explore", "s.yaml", "--schedules=1", "--json")).stdout)
        bounds = {name: each["byzantine"] for name, each in found["fault_model"]["instances"].items()}
        self.assertEqual({"east": 2, "west": 1}, bounds)

    def test_byzantine_agents_are_tried_in_every_instance(self):
        self.write("victim.py", """\
import conclave

@conclave.checker("west_is_honest")
class WestIsHonest(conclave.Checker):
    def conclude(self):
        self.require(all(map(self.is_truthful, self.group("west"))), "a Byzantine agent")
""")
        scenario = SHARDS.replace("count: 3, stack: [raft]", "count: 4, stack: [pbft]").replace("hosts: 9", "hosts: 10")
        self.write("s.yaml", scenario.replace("agreement, total_order, progress", "west_is_honest") + "python: [victim.py]\n")
        self.expect(CHECK_FAILED, self.conclave("explore", "s.yaml", "--schedules=100"))
        self.expect(OK, self.conclave("explore", "s.yaml", "--schedules=30", "--group=east"))


if __name__ == "__main__":
    unittest.main()
