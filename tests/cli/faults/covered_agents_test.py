"""Checks and metrics cover lossy, reordering and not yet Byzantine agents, and state what they leave out."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest, work_counts

PBFT = """\
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 15, every: 200ms } }
"""
PEERS = "  - { group: peer, count: 10, stack: [exactly_once, fifo, traffic], workload: { rate: 100/s, duration: 5s } }\n"
PLAIN_PEERS = PEERS.replace("exactly_once, fifo, ", "")
MARKET = """\
  - { group: seller, stack: [auctioneer], auctioneer: { tasks: [{ operations: 1Gf }] }, workload: { requests: 8, every: 300ms } }
  - { group: bidder, count: 4, stack: [bidder] }
"""
HIERARCHY = """\
  - { group: member, count: 13, stack: [hierarchy_member], hierarchy_member: { span: 3 } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 30, work: 100Mf } }, workload: { requests: 4, every: 1s } }
"""
LOCK = """\
import conclave

@conclave.message
class Claim:
    number: int

@conclave.protocol("lock")
class Lock(conclave.Agent):
    holds = False

    def on_request(self, number, payload_bytes):
        self.holds = number == 1 and self.id < 2
        self.emit(Claim(number))
        self.broadcast(Claim(number))

    @conclave.on(Claim)
    def claim(self, sender, claim):
        pass

@conclave.checker("one_holder")
class OneHolder(conclave.Checker):
    @conclave.invariant(Lock, "holds")
    def compare(self, nodes):
        self.require(sum(each.holds for each in nodes.values()) <= 1, "two agents hold the lock")

@conclave.checker("others_claim")
class OthersClaim(conclave.Checker):
    @conclave.on(Claim)
    def claimed(self, agent, claim):
        self.require(agent != 0, "the first agent claims")

@conclave.checker("benign_others_claim", traits=conclave.Traits(covers="benign_only"))
class BenignOthersClaim(OthersClaim):
    pass
"""


def violated(report):
    return [check["name"] for check in report["checks"] if check["state"] == "violated"]


class ScopeTest(CliTest):
    def scenario(self, agents, *faults, more=""):
        listed = ", ".join(f"{{ {fault} }}" for fault in faults)
        return self.write("case.yaml", f"agents:\n{agents}faults: [{listed}]\n{more}\n")

    def passes(self, *parts, **more):
        return self.run_json(self.scenario(*parts, **more), "--strict")

    def fails(self, *parts, **more):
        return self.run_json(self.scenario(*parts, **more), "--cause-runs=0", code=CHECK_FAILED)


class LossyAgents(ScopeTest):
    def test_reordering_agents_violate_an_order_that_no_layer_keeps(self):
        report = self.fails(PLAIN_PEERS, "behaviour: delay, agents: 'peer[0..4]', by: 1ms, spread: 2s", more="checks: [fifo_order]")
        self.assertEqual(["fifo_order"], violated(report))
        self.assertEqual(500, report["work"]["messages"]["completed"])

    def test_a_delaying_client_has_the_latency_of_a_slow_link(self):
        by_agent, by_link = (self.passes(PBFT, f"{fault}: 'client[1]', by: 100ms")["performance"]
                             for fault in ("behaviour: delay, agents", "link: slow, senders"))
        self.assertEqual(30, by_agent["completed"])
        self.assertAlmostEqual(by_link["latency_ns"]["mean"], by_agent["latency_ns"]["mean"], delta=10_000)

    def test_a_wholly_lossy_group_is_an_ordinary_scenario(self):
        report = self.passes(PEERS, "behaviour: omit, agents: peer, sends: 20%")
        self.assertEqual(work_counts(offered=500, completed=500), report["work"]["messages"])
        self.assertEqual([500], [check["cases"]["held"] for check in report["checks"] if check["name"] == "conservation"])

    def test_without_retransmissions_only_the_lossy_agents_are_excused(self):
        lossy, check = "behaviour: omit, agents: 'peer[0]', sends: 50%", "checks: [conservation]"
        report = self.run_json(self.scenario(PLAIN_PEERS, lossy, more=check))
        self.assertRegex(report["warnings"][0], r"only 4\d\d of 500 messages")
        for faults in ([lossy, "link: loss, probability: 50%, senders: 'peer[0]'"], [lossy.replace("[0]", "")]):
            self.assertEqual(["conservation"], violated(self.fails(PLAIN_PEERS, *faults, more=check)))

    def test_losses_that_have_ended_excuse_no_later_broadcast(self):
        peers = "  - { group: peer, count: 4, stack: [bracha], workload: { requests: 10, every: 200ms } }\n"
        lossy = "behaviour: omit, agents: 'peer[0]', sends: 100%, until: 10ms"
        self.run_json(self.scenario(peers, lossy))
        report = self.fails(peers, lossy, "link: loss, probability: 100%, receivers: 'peer[0]', from: 1s")
        self.assertEqual(["reliable_broadcast"], violated(report))

    def test_a_lossy_auctioneer_does_not_cheat(self):
        self.run_json(self.scenario(MARKET, "behaviour: omit, agents: seller, sends: 20%, receives: 20%"))

    def test_the_requests_of_a_silent_client_count_and_are_excused(self):
        for fault in ("silent", "omit, sends: 100%"):
            report = self.passes(PBFT, f"agents: 'client[1]', behaviour: {fault}")
            self.assertEqual(work_counts(offered=30, completed=15, open=15, excused=15), report["work"]["requests"])
            self.assertEqual(1, report["performance"]["completed_share"])

    def test_earlier_work_does_not_pass_a_system_that_falls_silent(self):
        peers = PEERS.replace("exactly_once, fifo, traffic]", "gossipsub, gossip_peer], overlay: { random_regular: { degree: 8 } }")
        for fault in ("silent", "omit, sends: 100%"):
            self.assertIn("coverage", violated(self.fails(peers, f"agents: peer, from: 2s, behaviour: {fault}")))
            halves = f"agents: 'peer[0..4]', behaviour: {fault}", f"agents: 'peer[5..9]', from: 2s, behaviour: {fault}"
            self.assertIn("coverage", violated(self.fails(peers, *halves)))

    def test_a_late_order_is_no_new_order(self):
        self.passes(HIERARCHY, "behaviour: delay, agents: 'member[0]', by: 3s, from: 69ms, until: 269ms")

    def test_a_delaying_replica_is_no_accomplice(self):
        report = self.fails(PBFT, "behaviour: two_faced, agents: 'replica[0..1]'",
                            "behaviour: delay, agents: 'replica[3]', by: 1ms")
        self.assertIn("agreement", violated(report))


class LaterAttacks(ScopeTest):
    def test_an_earlier_violation_of_safety_stands_in_runs_and_searches(self):
        for attack in ("silent", "corrupt_bytes"):
            report = self.fails(PLAIN_PEERS, "link: duplicate, probability: 50%, receivers: 'peer[0]', until: 2s",
                                f"behaviour: {attack}, agents: 'peer[0]', from: 4s", more="checks: [no_duplication]")
            self.assertEqual(["no_duplication"], violated(report))
        self.assertIn("no_duplication", self.expect(CHECK_FAILED, self.conclave("explore", "case.yaml", "--schedules=1")).stdout)

    def test_a_request_is_excused_only_if_its_client_turns_before_its_deadline(self):
        cut, check = "link: loss, probability: 100%, senders: 'client[1]'", "checks: [{ progress: { within: 1s } }]"
        self.passes(PBFT, cut, "behaviour: corrupt_bytes, agents: 'client[1]', from: 500ms", more=check)
        report = self.fails(PBFT, cut, "behaviour: corrupt_bytes, agents: 'client[1]', from: 2s", more=check)
        self.assertEqual(["progress"], violated(report))

    def test_earlier_requests_count(self):
        report = self.passes(PBFT, "behaviour: corrupt_bytes, agents: 'client[1]', from: 603ms")
        self.assertEqual(work_counts(offered=18, completed=18, not_counted=12), report["work"]["requests"])

    def test_a_holding_ends_when_its_bidder_turns(self):
        self.run_json(self.scenario(MARKET, "behaviour: below_specification, agents: 'bidder[0]', from: 603ms"))

    def test_a_market_fails_if_its_only_seller_turns_before_any_result(self):
        self.fails(MARKET, "behaviour: corrupt_bytes, agents: seller, from: 1ms")

    def test_the_trace_says_who_attacks_and_when(self):
        file = self.scenario(PBFT, "behaviour: replay, agents: 'replica[1]', from: 2s", "behaviour: delay, agents: client, by: 1ms")
        self.run_json(file, "--trace", "--out", "out")
        with open(self.folder / "out/trace.jsonl") as trace:
            self.assertEqual([[1, 2_000_000_000]], json.loads(next(trace))["byzantine_since"])


class UsersCheckers(ScopeTest):
    def test_your_checkers_cover_such_agents_unless_they_opt_out(self):
        self.write("lock.py", LOCK)
        for fault in ("omit, sends: 50%", "replay, from: 5s"):
            report = self.fails("  - { group: node, count: 3, stack: [lock], workload: { requests: 10, every: 1s } }\n",
                                f"agents: 'node[0]', behaviour: {fault}",
                                more="stop_at: 11s\npython: [lock.py]\nchecks: [one_holder, others_claim, benign_others_claim]")
            self.assertEqual(["one_holder", "others_claim"], violated(report))


class LeftOutWork(ScopeTest):
    def test_the_requests_of_a_byzantine_client_are_stated(self):
        self.assertEqual(15, self.passes(PBFT, "behaviour: forge_signature, agents: 'client[1]'")["performance"]["not_counted"])
        self.assertRegex(self.conclave("run", "case.yaml").stdout, r"15 of 15 .*\n +not counted: 15 from Byzantine agents")
        closed_loop = PBFT.replace(", every: 200ms }", " }, consensus_client: { closed_loop: true }")
        self.assertEqual(15, self.passes(closed_loop, "behaviour: replay, agents: 'client[1]'")["performance"]["not_counted"])

    def test_messages_to_a_crashed_agent_are_stated(self):
        file = self.scenario(PBFT.replace("stack: [", "stack: [exactly_once, witness, "),
                             "behaviour: crash, agents: 'replica[3]', at: 0s")
        printed = self.expect(OK, self.conclave("run", file, "--strict", "--trace", "--out", "out")).stdout
        events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines()[1:])
        self.assertIn(f"({sum(each['event'] == 'delivered' and each['agent'] == 3 for each in events)} unread after a", printed)
        unsettled = json.loads((self.folder / "out/outcome.json").read_text())["delivery"]["unsettled"]
        self.assertIn(f"not counted: {unsettled} whose sender or receiver was down", printed)

    def test_a_sweep_says_that_its_points_count_different_agents(self):
        self.write("sweep.yaml", "scenario: case.yaml\nparameters: [{ grid: { 'faults[0].count': [0, 1] } }]\n")
        for fault, is_stated in (("forge_signature", True), ("delay, by: 1ms", False)):
            self.scenario(PBFT, f"agents: client, behaviour: {fault}", more="strict: true")
            result = self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--db", f"{is_stated}.sqlite"))
            self.assertEqual(is_stated, "leave out 15 of 30" in result.stdout + result.stderr)


if __name__ == "__main__":
    unittest.main()
