"""`[leader]` becomes one agent when its fault begins, and a group that never has a leader fails the run."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

PRIMARY_BACKUP = '''\
import conclave
from conclave.consensus import ClientRequest, Decided, Service, ViewEntered


@conclave.message(name="order")
class Order:
    slot: int
    batch: conclave.Record


@conclave.protocol("primary_backup", family="consensus", crash_faults_only=True,
                   traits=conclave.Traits(quorum="majority", promises=["agreement"]))
class PrimaryBackup(conclave.Agent):
    """the second replica orders all requests, and nobody replaces it"""
    announces: bool = conclave.option(True, "whether it names its leader")

    def __init__(self):
        self.service, self.slot = Service(), 0

    def on_start(self):
        if self.announces:
            self.emit(ViewEntered(view=0, leader=self.peers[1]))

    @conclave.on(ClientRequest)
    def request(self, sender, request):
        self.service.admit(request)
        if self.id == self.peers[1] and self.service.waiting():
            self.slot += 1
            self.multicast(self.peers, Order(self.slot, self.service.batch(1)))

    @conclave.on(Order)
    def order(self, sender, order):
        self.emit(Decided(sequence=order.slot, digest=self.service.digest(order.batch)))
        self.service.execute(order.slot, order.batch)
'''
LATE_LEADER = '''\
import conclave
from conclave.consensus import ViewEntered


@conclave.protocol("late")
class Late(conclave.Agent):
    """names a leader after a delay"""

    def on_start(self):
        self.set_timer(0, {})

    def on_timer(self, key):
        self.emit(ViewEntered(view=0, leader=self.id))
'''
CRASH = {"behaviour": "crash", "agents": "replica[leader]", "at": "1s"}
CUT = {"link": "partition", "agents": "replica[leader]", "from": "1s"}


def cluster(protocol, *faults, count=4, **options):
    return {"agents": [{"group": "replica", "count": count, "stack": [protocol], protocol: options},
                       {"group": "client", "stack": ["consensus_client"], "workload": {"rate": "10/s", "duration": "2s"}}],
            "faults": faults}


def leaders(result):
    return result["metrics"]["faults"][0].get("leaders", [])


def verdicts(result):
    return {check["name"]: check["verdict"] for check in result["checks"]}


class LeaderIdentity(CliTest):
    def result(self, scenario, code=OK):
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--no-trace", code=code)

    def primary_backup(self, fault, announces):
        self.write("primary_backup.py", PRIMARY_BACKUP)
        scenario = {"python": ["primary_backup.py"], **cluster("primary_backup", fault, count=3, announces=announces)}
        return self.result(scenario, CHECK_FAILED)

    def test_an_attacking_leader_is_judged_like_that_agent_by_number(self):
        for protocol in ("mysticeti", "pbft"):
            with self.subTest(protocol):
                attack = {"behaviour": "equivocate", "agents": "replica[leader]", "from": "1050ms"}
                by_role = self.result(cluster(protocol, attack))
                by_number = self.result(cluster(protocol, {**attack, "agents": leaders(by_role)}))
                self.assertEqual(verdicts(by_number), verdicts(by_role))

    def test_an_event_names_the_leader(self):
        for fault in (CRASH, CUT):
            with self.subTest(fault):
                result = self.primary_backup(fault, announces=True)
                self.assertEqual((["replica[1]"], "fail"), (leaders(result), verdicts(result)["progress"]))

    def test_a_protocol_that_never_names_a_leader_fails(self):
        for fault in (CRASH, CUT):
            with self.subTest(fault):
                result = self.primary_backup(fault, announces=False)
                self.assertEqual("pass", verdicts(result)["progress"])
                self.assertIn("`primary_backup` must name its leader in the event `view_entered`", result["warnings"][0])

    def test_random_faults_do_not_excuse_a_group_without_a_leader(self):
        loss = {"link": "loss", "probability": "5%"}
        for fault in ({**CRASH, "agents": "client[leader]"}, {**CUT, "agents": "client[leader]"}):
            with self.subTest(fault):
                result = self.result(cluster("raft", fault, loss), CHECK_FAILED)
                self.assertIn("there was no leader at 1 s, or at any other time", result["warnings"][0])

    def test_chance_spares_a_fault_that_comes_before_the_first_random_arrival(self):
        for fault in ({**CRASH, "at": "5ms"}, {**CUT, "from": "5ms"}):
            with self.subTest(fault):
                scenario = cluster("pbft", fault)
                scenario["agents"][1]["workload"]["arrivals"] = "poisson"
                self.assertIn("with this seed, there was no leader", self.result(scenario)["warnings"][0])

    def test_chance_spares_a_fault_only_if_the_protocol_has_drawn_its_late_start(self):
        for fault in (CRASH, CUT):
            for delay, code in (("1.5", CHECK_FAILED), ("self.random.uniform(0, 100)", OK)):
                with self.subTest(fault=fault, delay=delay):
                    self.write("late.py", LATE_LEADER.format(delay))
                    scenario = {"python": ["late.py"], "agents": [{"group": "replica", "count": 2, "stack": ["late"]}],
                                "faults": [fault], "stop_at": "200s"}
                    self.assertIn("there was no leader at 1 s", self.result(scenario, code)["warnings"][0])

    def test_chance_after_a_fault_does_not_excuse_it(self):
        scenario = cluster("pbft", CRASH, {"link": "loss", "probability": "5%"})
        scenario["agents"][1]["workload"].update(start="2s", arrivals="poisson")
        self.assertIn("never triggered: there was no leader at 1 s", self.result(scenario, CHECK_FAILED)["warnings"][0])

    def test_the_sequencer_is_the_leader(self):
        peers = {"group": "replica", "count": 3, "stack": ["exactly_once", "sequencer", "traffic"], "sequencer": {"rank": 2},
                 "traffic": {"pattern": "all"}, "workload": {"rate": "10/s", "duration": "2s"}}
        self.assertEqual(["replica[2]"], leaders(self.result({"agents": [peers], "faults": [CRASH]}, CHECK_FAILED)))


class DeadMembers(CliTest):
    def result(self, slow_agents, code):
        scenario = cluster("pbft", {"behaviour": "crash", "agents": "replica[3]", "at": "0s"},
                           {"behaviour": "slow", "agents": slow_agents, "by": "5ms"})
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--no-trace", code=code)

    def test_a_fault_for_a_group_applies_to_its_living_members(self):
        self.assertEqual([], self.result("replica", OK)["warnings"])

    def test_a_fault_for_only_dead_agents_fails_the_run(self):
        self.assertIn("`behaviour: slow` of replica[3] never triggered", self.result("replica[3]", CHECK_FAILED)["warnings"][0])


if __name__ == "__main__":
    unittest.main()
