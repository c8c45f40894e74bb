"""A bystander cannot satisfy a checker: a violation is still reported after adding agents that take no part in it."""

import json
import sys
import unittest

from python_support import PythonTest
from sizes import only_in_full
from support import CHECK_FAILED, OK, PROJECT

SCRIPTED = """\
import asyncio

import conclave

SCRIPT = {script!r}


@conclave.protocol("scripted")
class Scripted(conclave.Agent):
    async def main(self):
        for step, (agent, kind, fields) in enumerate(SCRIPT, 1):
            if agent == self.id:
                await asyncio.sleep(step / 1000 - self.now)
                self.emit(conclave.built_in(kind)(**fields))
"""
ONE, OTHER = b"1" * 32, b"2" * 32
EPOCH = {"term": 1}
UNIT = 1_000_000


def group(name, count, *stack, **keys):
    return {"group": name, "count": count, "stack": stack, **keys}


def fault(behaviour, agents, **keys):
    return {"behaviour": behaviour, "agents": agents, **keys}


def partition(*sides):
    return {"link": "partition", "between": sides}


def client(name, replicas, workload, **options):
    return group(name, 1, "consensus_client", consensus_client={"replicas": replicas, **options}, workload=workload)


def scenario(agents, checks, faults=(), **sections):
    return {"seed": 2, "platform": {"star": {"hosts": 80, "latency": "1ms"}}, "agents": agents, "checks": checks,
            "faults": faults, "stop_at": "5s", **sections}


def extended(document, agents=(), faults=()):
    return {**document, "agents": [*document["agents"], *agents], "faults": [*document["faults"], *faults]}


def event(agent, kind, /, **fields):
    return agent, kind, fields


def received(agent, number, author=0, **fields):
    return event(agent, "message_received", message={"author": author, "number": number}, **fields)


def opened(auction, mechanism):
    terms = {"mechanism": mechanism, "scoring": "min_max", "must_buy": True, "criteria": [{"most": 100 * UNIT, "weight": UNIT}]}
    return event(0, "auction_opened", auction=auction, terms=terms, tasks=[{"number": auction, "reserve": 100 * UNIT}], deadline=1)


def bid(auction, bidder, price):
    return [event(bidder, "bid_placed", auctioneer=0, auction=auction, task=auction, price=price * UNIT, cost=price * UNIT),
            event(0, "bid_scored", auction=auction, task=auction, bidder=bidder, price=price * UNIT, measured=[price * UNIT])]


def second_cluster(requests=3):
    return [group("second", 4, "pbft"), client("second_client", "second", {"requests": requests, "every": "100ms"})]


def gossip():
    return group("peer", 3, "flood", "gossip_peer", workload={"requests": 50, "every": "100ms"})


def faults_of(agent, others):
    return {"idle": [],
            "partitioned": [partition(agent, others)],
            "crashed": [fault("crash", agent, at="0s")],
            "restarted": [fault("crash_recover", agent, at="1ms", lasts="10ms", state="lost")],
            "paused": [fault("pause", agent, **{"from": "0s", "until": "4s"})],
            "slow": [fault("slow", agent, by="50ms")],
            "silent": [fault("silent", agent)]}


# Events of the agents 0 to 3, and for each checker a part of the violation that it must report.
VIOLATIONS = [
    ([event(0, "decided", sequence=1, digest=ONE), event(1, "decided", sequence=1, digest=OTHER)], {"agreement": "slot 1"}),
    ([event(3, "request_issued", request=1, digest=ONE),
      event(0, "executed", sequence=3, client=3, request=1, digest=ONE, request_digest=OTHER, result=ONE),
      event(3, "request_completed", request=1, result=ONE), event(1, "decided", sequence=3, digest=OTHER)],
     {"validity": "no client had asked", "integrity": "without having decided", "total_order": "left out",
      "durability": "for that slot"}),
    ([event(3, "request_issued", request=2), event(3, "request_completed", request=2, result=OTHER)],
     {"belief": "no honest replica has executed"}),
    ([event(0, "certified", phase=phase, view=1, group_first=0, voters=[1]) for phase in ("finalize", "nullify")],
     {"certificates": "took 1 vote ", "nullification": "of the finalized view"}),
    ([event(0, "accused", accused=1)], {"accountability": "which is honest"}),
    ([event(0, "message_admitted", message=ONE, **{"from": 1})], {"commitment": "no honest replica has on record"}),
    ([event(0, "broadcast_delivered", origin=2, number=1, digest=ONE),
      event(1, "broadcast_delivered", origin=2, number=1, digest=OTHER)], {"reliable_broadcast": "consistency"}),
    ([event(0, "coded_delivered", id={"origin": 2}, root=ONE, payload=ONE), event(1, "coded_rejected", id={"origin": 2}, root=ONE)],
     {"coded_consistency": "no valid payload"}),
    ([event(0, "message_submitted", number=1, to={"first": 1, "count": 3}),
      event(0, "message_submitted", number=2, to={"first": 1, "count": 3}, requires=[{"author": 0, "number": 1}]),
      received(1, 1), received(1, 2), received(2, 2), received(2, 1), received(2, 1, content=7),
      event(0, "message_settled", number=1, to=3, state="delivered")],
     {"fifo_order": "after message 2", "key_order": "after message 2", "causal_order": "depends on it",
      "dependency_order": "which it requires", "common_order": "the other way round", "no_duplication": "again",
      "delivery_integrity": "another content", "sender_belief": "had not been received"}),
    ([event(0, "buffer_level", buffer="held", level=2, bound=1)], {"bounded_buffers": "held 2 messages"}),
    ([event(0, "role_assigned", epoch=EPOCH, role="build", holder=1)] * 2, {"capacity": "twice"}),
    ([event(0, "assignment_certified", epoch=EPOCH, cost=5)], {"assignment_certificate": "said to be 5"}),
    ([event(agent, "member_joined", epoch=EPOCH, position=1, manager=0) for agent in (1, 2)], {"role_holder": "same epoch"}),
    ([event(3, "job_submitted", job=1), event(3, "job_accepted", epoch=EPOCH, job=1), event(0, "job_started", epoch=EPOCH, job=1)],
     {"job_finality": "again"}),
    ([event(0, "reorganised", epoch=EPOCH, about=1, forced=False, gain=1, price=2)], {"reorganisations": "at the price of"}),
    ([event(0, "work_stopped", incident=1, report=order, order=order) for order in (1, 2)], {"supervision": "started later"}),
    ([opened(1, "second_price"), *bid(1, 1, 10), *bid(1, 2, 20), event(0, "bid_taken", auction=1, bidder=1),
      event(0, "task_awarded", auction=1, task=1, attempt=1, bidder=2, payment=20 * UNIT),
      event(0, "bidder_paid", auction=1, task=1, bidder=2, amount=UNIT)],
     {"auction_awards": "the best bid", "auction_bids": "has not taken", "auction_permutation": "it goes to",
      "auction_payments": "has not fulfilled", "auction_trust": "has won it"}),
    ([opened(2, "bertsekas"), *bid(2, 1, 10), *bid(2, 2, 20),
      event(0, "prices_agreed", auction=2, prices=[30 * UNIT], holders=[2]),
      event(0, "task_awarded", auction=2, task=2, attempt=1, bidder=2, payment=30 * UNIT)],
     {"auction_optimum": "can be saved", "auction_epsilon": "could gain"}),
    ([event(agent, "task_held", auctioneer=0, task=1) for agent in (1, 2)], {"auction_holders": "still holds"}),
    ([event(0, "bundles_begun", worth={"scores": [UNIT]}, capacity=1, diameter=1), event(0, "bundle_agreed")],
     {"cbba_bundles": "nobody has task 1"}),
    ([event(0, "call_sent", id={"number": 1}, provider=1)], {"model_accounting": "outside a conversation"}),
    ([event(0, "result_accepted", task=1, answer=5, reviewed=True)],
     {"result_support": "no review has accepted", "result_accuracy": "accepted but wrong"}),
]
SCRIPT = [each for events, _ in VIOLATIONS for each in events]
EXPECTED = {check: text for _, checks in VIOLATIONS for check, text in checks.items()}


class BystanderTest(PythonTest):
    def scripted(self, script, checks, count=4):
        """A scenario whose agents emit these events, one per millisecond."""
        self.write("scripted.py", SCRIPTED.format(script=script))
        # The derived bound of `sender_belief` would outlast the run.
        listed = [{name: {"within": "0s"}} if name == "sender_belief" else name for name in checks]
        return scenario([group("actor", count, "scripted")], listed, python=["scripted.py"])

    def checks(self, document):
        result = self.conclave("run", self.write("s.yaml", json.dumps(document)), "--json", "--no-trace", "--cause-runs=0")
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        checks = {check["name"]: check for check in json.loads(result.stdout)["checks"]}
        if "no_exceptions" in checks:
            self.assertEqual("pass", checks["no_exceptions"]["verdict"], checks["no_exceptions"]["detail"])
        return checks

    def assert_violations(self, document, expected, bystander="none"):
        """The expected text distinguishes a violation from the failure of a vacuous check."""
        checks = self.checks(document)
        for name, text in expected.items():
            with self.subTest(check=name, bystander=bystander):
                self.assertEqual("fail", checks[name]["verdict"], checks[name]["detail"])
                self.assertIn(text, checks[name]["detail"])

    def assert_still_fails(self, document, expected, agents=(), faults=()):
        self.assert_violations(document, expected)
        self.assert_violations(extended(document, agents, faults), expected, "added")

    def assert_other_groups_hide_nothing(self, document, expected):
        """Adds one idle replica with each fault, and an idle client."""
        first = document["agents"][0]["group"]
        kinds = list(faults_of("", ""))
        faults = [each for rank, kind in enumerate(kinds) for each in faults_of(f"idle[{rank}]", first)[kind]]
        agents = [group("idle", len(kinds), "pbft"), client("idle_client", "idle", {"requests": 1, "start": "4900ms"})]
        self.assert_still_fails(document, expected, agents, faults)


class ScriptedViolations(BystanderTest):
    def test_a_further_member_of_the_group(self):
        document = self.scripted(SCRIPT, EXPECTED, count=5)
        for kind, faults in faults_of("actor[4]", "actor[0..3]").items():
            self.assert_violations(extended(document, faults=faults), EXPECTED, kind)

    def test_idle_and_faulty_agents_of_other_groups(self):
        self.assert_other_groups_hide_nothing(self.scripted(SCRIPT, EXPECTED), EXPECTED)

    def test_other_groups_at_work(self):
        auction = [group("auctioneer", 1, "auctioneer", workload={"requests": 1}), group("bidder", 2, "bidder")]
        agents = [*second_cluster(), gossip(), group("robot", 2, "cbba"), *auction]
        self.assert_still_fails(self.scripted(SCRIPT, EXPECTED), EXPECTED, agents)

    def test_a_silent_client_of_another_cluster(self):
        self.assert_still_fails(self.scripted(SCRIPT, EXPECTED), EXPECTED, second_cluster(), [fault("silent", "second_client")])

    def test_receivers_of_other_messages_hide_no_difference_in_order(self):
        script = [received(1, 1), received(1, 2), received(2, 1), received(3, 2), received(3, 1)]
        document = self.scripted(script + [received(agent, 1, author=4) for agent in range(5, 69)], ["common_order"])
        self.assert_still_fails(document, {"common_order": "the other way round"}, [group("other", 65, "scripted")])

    def test_a_second_hierarchy_hides_no_double_assignment(self):
        given = event(0, "role_assigned", epoch=EPOCH, role="build", holder=1)
        document = self.scripted([given, event(4, "role_assigned", epoch={"term": 2}, role="build", holder=4), given], ["capacity"])
        self.assert_still_fails(document, {"capacity": "twice"}, [group("other", 1, "scripted")])

    def test_a_second_hierarchy_excuses_no_empty_role(self):
        script = [event(4, "role_unassigned", epoch=EPOCH, role="build"),
                  event(0, "role_assigned", epoch=EPOCH, role="root", holder=0),
                  event(0, "assignment_certified", epoch=EPOCH, roles=["build"], counts=[1], leasts=[1], holders=[[]])]
        self.assert_still_fails(self.scripted(script, ["capacity"]), {"capacity": "says nothing"}, [group("other", 1, "scripted")])

    def test_a_silent_bidder_hides_no_bad_assignment(self):
        script = [opened(1, "bertsekas"), *bid(1, 1, 10), *bid(1, 2, 20), bid(1, 4, 90)[0],
                  event(0, "prices_agreed", auction=1, prices=[30 * UNIT], holders=[2]),
                  event(0, "task_awarded", auction=1, task=1, attempt=1, bidder=2, payment=30 * UNIT),
                  opened(2, "bertsekas"), *bid(2, 1, 10), event(0, "task_awarded", auction=2, task=2, attempt=1, bidder=1)]
        self.assert_still_fails(self.scripted(script, ["auction_optimum"]), {"auction_optimum": "can be saved"},
                                [group("other", 1, "scripted")], [fault("silent", "other")])

    def test_a_partition_of_another_group_excuses_no_unallocated_task(self):
        script = [event(0, "bundle_stream_begun", allocates_within=2), event(0, "bundle_task_valued", task=1, score=UNIT)]
        self.assert_still_fails(self.scripted(script, ["cbba_bundles"]), {"cbba_bundles": "nobody has task"},
                                [group("other", 3, "raft")], [partition("other[0]", "other[1..2]")])


class BuiltInProtocols(BystanderTest):
    def test_a_fork(self):
        expected = {"agreement": "decided", "total_order": "had executed"}
        agents = [group("replica", 7, "pbft"), group("client", 2, "consensus_client", workload={"requests": 10, "every": "100ms"})]
        self.assert_other_groups_hide_nothing(scenario(agents, list(expected), [fault("two_faced", "replica[0..2]")]), expected)

    def test_auction_rules_without_guarantees(self):
        criteria = [{"of": "cost", "unit": "EUR", "better": "lower", "most": 100, "weight": 0.5},
                    {"of": "quality", "unit": "share", "most": 1, "weight": 0.5}]
        options = {"mechanism": "contract_net", "scoring": "min_max", "risk_aversion": 0, "criteria": criteria,
                   "tasks": [{"name": "job", "reserve": 100}]}
        agents = [group("auctioneer", 1, "auctioneer", auctioneer=options, workload={"requests": 20, "every": "1s"}),
                  group("bidder", 7, "bidder")]
        expected = {"auction_deletion": "had it not bid", "auction_dominance": "by asking for"}
        checks = [{name: {"all": True}} for name in expected]
        document = scenario(agents, checks, [fault("shill", "bidder[6]")], seed=7, stop_at="30s")
        self.assert_other_groups_hide_nothing(document, expected)

    def test_a_forgotten_spending_limit(self):
        options = {"models": [{"name": "large", "first_token": "10ms", "per_token": "1ms", "prices": {"input": 10, "output": 0}}],
                   "spending_limit": 0.025}
        agents = [group("provider", 1, "model_provider", model_provider=options),
                  group("user", 1, "model_client", model_client={"calls": {"input_tokens": 1000, "output_tokens": 10}},
                        workload={"requests": 4, "every": "1s"})]
        document = scenario(agents, ["model_budgets"], [fault("crash_recover", "provider", at="1500ms", lasts="1ms", state="lost")])
        self.assert_other_groups_hide_nothing(document, {"model_budgets": "exceeded"})

    def test_a_replica_that_never_had_a_write_hides_no_loss(self):
        agents = [group("replica", 3, "raft", raft={"first_leader": 0, "fsync": "never"}, disk={"sync": "1ms"}),
                  client("client", "replica", {"requests": 1, "start": "500ms"})]
        for bystander, failing in (("none", "replica"), ("partitioned", "replica[0..1]")):
            faults = [partition("replica[2]", "replica[0..1]"), fault("power_failure", failing, at="1s", lasts="1s", keeps=0)]
            document = scenario(agents, ["durability"], faults, stop_at="1500ms")
            self.assert_violations(document, {"durability": "acknowledged at"}, bystander)

    def test_a_second_cluster_hides_no_stale_read(self):
        options = {"reads": "lease", "election_timeout": "1s", "election_spread": "300ms", "heartbeat": "100ms"}
        agents = [group("replica", 3, "raft", raft=options),
                  client("writer", "replica", {"requests": 1, "start": "3s"}, retry="50ms"),
                  client("reader", "replica", {"requests": 60, "every": "50ms", "start": "2s"}, read_only="100%")]
        window = {"from": "2950ms", "until": "6s"}
        faults = [{**partition(["replica[0]", "reader"], ["replica[1..2]", "writer"]), **window},
                  fault("clock_drift", "replica[0]", rate=0.5, **window)]
        second = [group("second", 3, "raft"), client("second_client", "second", {"requests": 1, "start": "8s"})]
        self.assert_still_fails(scenario(agents, ["belief"], faults, stop_at="10s"), {"belief": "a stale read"}, second)

    def test_activity_of_other_groups_hides_no_deadlock(self):
        document = scenario([group("replica", 4, "pbft"), client("client", "replica", {"requests": 1})],
                            [{"deadlock": {"quiet": "1s"}}], [fault("crash", "replica", at="0s")])
        auction = [group("auctioneer", 1, "auctioneer", workload={"requests": 25, "every": "200ms"}), group("bidder", 2, "bidder")]
        for bystander, agents in (("none", []), ("auction", auction), ("cluster", second_cluster(50))):
            self.assert_violations(extended(document, agents), {"deadlock": "request is open"}, bystander)


class ExternalPrograms(BystanderTest):
    @only_in_full
    def test_faulty_nodes(self):
        split = [partition("n[0]", "n[1]")]
        for workload, bugs, faults, expected in (("echo", ["shouts"], [], {"echoes": "was answered by"}),
                                                 ("echo", ["no-json"], [], {"programs": "JSON"}),
                                                 ("unique-ids", ["same-ids"], [], {"unique_ids": "given twice"}),
                                                 ("g-set", [], split, {"set_full": "elements lost"}),
                                                 ("g-counter", [], split, {"counter": "was expected"}),
                                                 ("lin-kv", [], [], {"linearizable": "fits no order"}),
                                                 ("txn-list-append", ["overwrites"], [], {"transactions": "incompatible orders"}),
                                                 ("kafka", ["forgets"], [], {"logs": "inconsistent offsets"})):
            program = [sys.executable, "-S", str(PROJECT / "tests/programs/node.py"), workload, *bugs]
            options = {"workload": workload, "rate": 400, "time_limit": "1s"}
            agents = [{"group": "n", "count": 2, "program": program, "speaks": "maelstrom"},
                      group("c", 8, "maelstrom_client", maelstrom_client=options),
                      group("lin-kv", 1, "maelstrom_kv", maelstrom_kv={"consistency": "last_write_wins"})]
            with self.subTest(workload):
                self.assert_other_groups_hide_nothing(scenario(agents, list(expected), faults, stop_at="20s"), expected)


if __name__ == "__main__":
    unittest.main()
