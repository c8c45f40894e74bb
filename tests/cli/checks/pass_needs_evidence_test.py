"""A run passes only on evidence, and a sound system that works at its capacity has given some."""

import re
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

PBFT = """
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 2s } }
stop_at: 5s
"""
DEAD = PBFT + 'faults: [{ behaviour: crash, agents: "replica[1..2]", at: 500ms }]\n'
SLOW_NETWORK = """
platform: { star: { latency: 300ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 5s } }
faults: [{ behaviour: crash, agents: "replica[0..1]", at: 4s }]
stop_at: 7s
"""
OVERLOAD = """
platform: { star: { bandwidth: 50Mbps } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 4, stack: [consensus_client], workload: { rate: 60/s, payload: 100kB } }
stop_at: 10s
"""
ACCOUNT = """
import conclave

@conclave.event
class Overdrawn:
    amount: int

@conclave.protocol("account")
class Account(conclave.Agent):
    def __init__(self):
        self.balance = 10

    def on_request(self, number, size):
        self.balance -= 1
        if self.balance < 0:
            self.emit(Overdrawn(self.balance))

@conclave.checker("never_overdrawn")
class NeverOverdrawn(conclave.Checker):
    @conclave.on(Overdrawn)
    def overdrawn(self, agent, event):
        self.require(False, "overdrawn")
"""
WITHDRAWALS = "python: [own.py]\nagents: [{ group: node, stack: [account], workload: { requests: 10 } }]\nstop_at: 5s\n"


def failures(report):
    return {check["name"]: check["state"] for check in report["checks"] if check["verdict"] == "fail"}


class EvidenceTest(CliTest):
    def simulate(self, scenario, *arguments, code=OK):
        return self.run_json(self.write("s.yaml", scenario), *arguments, code=code)

    def printed(self, command, scenario, code=CHECK_FAILED):
        return self.expect(code, self.conclave(command, self.write("s.yaml", scenario))).stdout


class ExpectedVerdicts(EvidenceTest):
    def test_pass_fails_a_dead_system_and_gives_the_line_that_accepts_it(self):
        for command in ("run", "test"):
            line = re.search("expect: {.*}", self.printed(command, DEAD + "expect: { checks: { progress: pass } }"))[0]
            self.assertIn("progress: untested", line)
            self.printed(command, DEAD + line, OK)

    def test_pass_asks_more_than_a_promise(self):
        one_message = "agents: [{ group: peer, count: 2, stack: [exactly_once, fifo, traffic], workload: { requests: 1 } }]\n"
        self.simulate(one_message)
        report = self.simulate(one_message + "expect: { checks: { fifo_order: pass } }", code=CHECK_FAILED)
        self.assertEqual({"fifo_order": "vacuous"}, failures(report))

    def test_untested_accepts_evidence_but_no_violation(self):
        accepted = PBFT + "expect: { checks: { progress: untested } }\n"
        self.printed("test", accepted, OK)
        report = self.simulate(accepted + "checks: [{ progress: { within: 1us } }]", code=CHECK_FAILED)
        self.assertEqual({"progress": "violated"}, failures(report))

    def test_an_unknown_kind_of_warning_is_refused(self):
        for entry in ("incomplete_wrok", "optional incomplete_wrok"):
            result = self.conclave("validate", self.write("s.yaml", PBFT + f"expect: {{ warnings: [{entry}] }}"))
            self.assertIn("did you mean `incomplete_work`?", self.expect(USAGE, result).stderr)

    def test_a_stored_scenario_may_name_a_former_kind(self):
        report = self.simulate(PBFT + "expect: { warnings: [untested_check, optional overloaded_link] }", "--strict")
        self.assertIn("write `NAME: untested`", " ".join(report["notes"]))


class IdleRuns(EvidenceTest):
    def test_one_line_says_what_would_offer_work(self):
        self.write("own.py", ACCOUNT)
        for scenario, remedy in (
                ("agents: [{ group: node, count: 4, stack: [tendermint] }]\n"
                 'faults: [{ behaviour: crash, agents: "node[0..2]", at: 1s }]', "`stack: [consensus_client]`"),
                ("agents: [{ group: node, count: 4, stack: [raft] }]\n"
                 'faults: [{ behaviour: crash, agents: "node[0..2]", at: 0s }]', "`stack: [consensus_client]`"),
                ("agents: [{ group: member, count: 5, stack: [hierarchy_member] }]", "`stack: [job_owner]`"),
                ("agents: [{ group: peer, count: 5, stack: [flood, gossip_peer], overlay: { k_out: { k: 2 } } }]",
                 "give `peer` a `workload`"),
                ("python: [own.py]\nagents: [{ group: node, stack: [account] }]", "give `node` a `workload`")):
            with self.subTest(remedy):
                line, = re.findall(r"^  [?✘] .*", self.printed("run", scenario + "\nstop_at: 5s"), re.MULTILINE)
                self.assertIn(remedy, line)

    def test_messages_timers_and_programs_need_no_workload(self):
        self.simulate("agents: [{ group: node, count: 3, stack: [raft] }]\nstop_at: 2s")
        self.simulate("agents: [{ group: node, count: 5, stack: [swim] }]\nstop_at: 5s")

        # The crash has a timer too, which must not hide that of the protocol.
        ticking = "\n    ".join(("def on_start(self): self.set_timer('tick', 1)", "def on_timer(self, key): pass",
                                 "def on_request(self, number, size): pass"))
        for body in (ticking, "async def main(self): assert self.now == 0"):
            self.write("own.py", f"import conclave\n@conclave.protocol('own')\nclass Own(conclave.Agent):\n    {body}\n")
            self.simulate("python: [own.py]\nagents: [{ group: node, count: 2, stack: [own] }]\nstop_at: 5s\n"
                          'faults: [{ behaviour: crash, agents: "node[0]", at: 2s }]')


class ForbiddenEvents(EvidenceTest):
    def test_its_checker_passes_until_the_event_occurs(self):
        self.write("own.py", ACCOUNT)
        self.simulate(WITHDRAWALS, "--strict")
        self.simulate(WITHDRAWALS + "checks: [never_overdrawn]\nexpect: { checks: { never_overdrawn: pass } }", "--strict")
        report = self.simulate(WITHDRAWALS.replace("requests: 10", "requests: 11"), code=CHECK_FAILED)
        self.assertEqual({"never_overdrawn": "violated"}, failures(report))

    def test_a_checker_that_can_hold_for_an_event_needs_one(self):
        for condition in ("self.require(event.amount > -5,", "if agent: return\n        self.require(False,"):
            self.write("own.py", ACCOUNT.replace("self.require(False,", condition))
            self.assertIn("never_overdrawn: untested", self.printed("run", WITHDRAWALS))


class OpenWork(EvidenceTest):
    def test_a_system_must_serve_again_after_a_fault(self):
        self.assertIn("nothing that was offered after the fault at 4 s has completed", self.printed("run", SLOW_NETWORK))

    def test_work_in_flight_after_a_late_fault_is_sound(self):
        late = SLOW_NETWORK.replace(", duration: 5s", "").replace('[0..1]", at: 4s', '[3]", at: 29s').replace("7s", "30s")
        self.assertGreater(self.simulate(late)["work"]["requests"]["open"], 0)

    def test_a_benchmark_at_its_capacity_passes(self):
        for faults in ("", 'faults: [{ behaviour: crash, agents: "replica[3]", at: 8s }]'):
            report = self.simulate(OVERLOAD + faults)
            self.assertTrue(report["work_timing"]["requests"]["saturated"])
            self.assertGreater(report["work"]["requests"]["open"], report["work"]["requests"]["completed"])

    def test_other_overloads_do_not(self):
        for name, scenario, state in (
                ("ends early", OVERLOAD.replace("60/s", "120/s, duration: 5s"), "vacuous"),
                ("is cut off", OVERLOAD.replace("60/s", "60/s, duration: 20s"), "vacuous"),
                ("loses its quorum", OVERLOAD + 'faults: [{ behaviour: crash, agents: "replica[2..3]", at: 9200ms }]', "vacuous"),
                ("stalls twice", OVERLOAD + 'faults: [{ behaviour: pause, agents: replica, from: 5s, until: 7s },\n'
                                            '  { behaviour: crash, agents: "replica[0..2]", at: 9s }]', "vacuous"),
                ("starves a client", OVERLOAD + 'faults: [{ link: loss, probability: 100%, senders: "client[0]" }]', "vacuous"),
                ("is attacked", OVERLOAD + 'faults: [{ behaviour: delay, agents: "replica[0]", by: 300ms },\n'
                                           '  { behaviour: replay, agents: "replica[0]" }]', "vacuous"),
                ("misses its bound", OVERLOAD + "checks: [{ progress: { within: 3s } }]", "violated")):
            with self.subTest(name):
                self.assertEqual({"progress": state}, failures(self.simulate(scenario, code=CHECK_FAILED)))


if __name__ == "__main__":
    unittest.main()
