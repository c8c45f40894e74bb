"""A run that shows a mistake, or tests nothing, is refused or fails without any option. Sound runs pass on every seed."""

import json
import re
import unittest

from python_support import PythonTest
from support import CHECK_FAILED, OK, USAGE, CliTest

PBFT = """
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
"""
JOBS = """
agents:
  - { group: member, count: 3, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4, work: 2Gf } }, workload: { requests: 10, every: 100ms } }
"""
MARKET = """
agents:
  - { group: bidder, count: 4, stack: [bidder] }
  - { group: buyer, stack: [auctioneer], workload: { rate: 0.5/s, duration: 60s, arrivals: poisson } }
"""
PEERS = "agents: [{ group: peer, count: 4, stack: [exactly_once, fifo, traffic], workload: { rate: 20/s, duration: 1s } }]\n"
LOSS = "{ link: loss, probability: 10% }"
PEERS_ALONE = "agents: [{ group: peer, count: 2, stack: [traffic], workload: { requests: 3 } }]\n"
NEVER_SENT = PBFT + "faults: [{ link: loss, probability: 100%, kinds: [view_change] }]\n"


def failures(report):
    return {check["name"]: check["state"] for check in report["checks"] if check["verdict"] == "fail"}


def warnings(report):
    return {each["kind"]: each for each in report["advisories"] if each["level"] == "warning"}


def line_to_copy(report):
    note, = (each["text"] for each in report["advisories"] if each["kind"] == "unstated_warnings")
    return re.search("expect: .*", note)[0]


class RunTest(CliTest):
    def simulate(self, scenario, *arguments, code=OK):
        return self.run_json(self.write("run.yaml", scenario), *arguments, code=code)


class Refusals(RunTest):
    def test_input_that_selects_nothing(self):
        skills = JOBS.replace("[hierarchy_member]", "[hierarchy_member], hierarchy_member: { roles: [{ skill: review }] }")
        for scenario, message in (
                (PBFT + "faults: [{ behaviour: crash, agents: replica, count: 10%, at: 1s }]", "10% of 4 agents is less than one"),
                (PBFT + "checks: [fifo_order]", "no agent runs a protocol of the delivery family"),
                (PBFT + "  - { group: reader, stack: [consensus_client] }", "`reader` issues no requests"),
                (PBFT.replace("every", "start: 9s, every") + "stop_at: 5s", "begins at 9s, when the run is over at 5s"),
                (PBFT + 'faults: [{ behaviour: equivocate, agents: "replica[0]", fields: [digets] }]', "did you mean `digest`"),
                (skills.replace("tasks: 4, work: 2Gf", "graph: [{ work: 1Gf, skill: reveiw }]"), "did you mean `review`"),
                (JOBS.replace("tasks: 4, work: 2Gf", "graph: [{ name: 1, work: 1Gf }, { name: 2, work: 1Gf }, "
                                                     "{ name: 3, work: 1Gf, after: [1] }]"), "in quotes")):
            with self.subTest(message):
                self.assertIn(message, self.expect(USAGE, self.conclave("run", self.write("run.yaml", scenario))).stderr)


class IdleFaults(RunTest):
    def test_a_fault_that_tests_nothing_fails_until_the_printed_line_accepts_it(self):
        for scenario, kind in (
                (NEVER_SENT, "idle_link_fault"),
                (PEERS_ALONE + "checks: [accountability]\n", "family_absent"),
                (PBFT + 'faults: [{ behaviour: crash, agents: "replica[0]", when: { phase: comit } }]\n', "unknown_name"),
                (PBFT + 'faults: [{ behaviour: crash, agents: "replica[0..2]", at: 20s }]\n', "fault_after_work"),
                (MARKET + 'faults: [{ link: partition, between: ["bidder[0]", "bidder[1]"] }]\n', "idle_link_fault")):
            with self.subTest(scenario):
                report = self.simulate(scenario, code=CHECK_FAILED)
                self.assertEqual({"no_mistakes": "vacuous"}, failures(report))
                self.assertIn(kind, warnings(report))
                self.simulate(scenario + line_to_copy(report))

    def test_all_commands_agree(self):
        self.write("tests/run.yaml", NEVER_SENT)
        self.expect(CHECK_FAILED, self.conclave("run", "tests/run.yaml", "--seeds", 2))
        self.expect(CHECK_FAILED, self.conclave("explore", "tests/run.yaml", "--schedules", 3))
        self.assertIn("warnings: [idle_link_fault]", self.expect(CHECK_FAILED, self.conclave("test", "tests")).stdout)

        self.write("sweep.yaml", "scenario: tests/run.yaml\nrepetitions: 2\nmetrics: [verdict]")
        self.conclave("sweep", "run", "sweep.yaml")
        rows = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--format=jsonl")).stdout.splitlines()
        self.assertEqual({"fail"}, {json.loads(row)["verdict"] for row in rows})

    def test_a_fault_that_chance_has_spared_passes_and_counts_its_candidates(self):
        for fault in "{ behaviour: omit, sends: 0.001%, agents: client }", "{ link: loss, probability: 0.001%, senders: client }":
            warning, = warnings(self.simulate(f"{PBFT}faults: [{fault}]")).values()
            self.assertEqual("chance", warning["values"]["spared_by"])
            self.assertGreaterEqual(warning["values"]["candidates"], 10)
            self.assertIn(f"{warning['values']['candidates']} messages", warning["text"])

    def test_a_short_fault_between_two_messages_passes_on_every_seed(self):
        for fault in "link: partition", "behaviour: pause":
            scenario = f'{MARKET}faults: [{{ {fault}, agents: "bidder[1]", at: 20s, lasts: 100ms }}]'
            self.assertIn("never triggered", str(self.simulate(scenario, "--seeds", 4)["warnings"]))

    def test_a_fault_that_needs_a_role_which_the_seed_assigns_passes_on_every_seed(self):
        raft, market = PBFT.replace("pbft", "raft"), MARKET.replace("rate: 0.5/s, duration: 60s, arrivals: poisson", "requests: 1")
        gossip = ("agents: [{ group: peer, count: 20, stack: [flood, gossip_peer], gossip_peer: { messages: 1 },\n"
                  "           overlay: { random_regular: { degree: 4 } } }]\n")
        for scenario, fault in ((gossip, 'link: partition, between: ["peer[0]", "peer[1]"]'),
                                (raft, 'link: partition, between: ["replica[0]", "replica[1]"], from: 700ms'),
                                (raft, 'behaviour: crash, agents: "replica[0]", when: { role: proposal }'),
                                (market, 'link: slow, by: 10ms, kinds: [award], receivers: "bidder[0]"')):
            with self.subTest(fault):
                seeds = self.simulate(f"{scenario}faults: [{{ {fault} }}]", "--seeds", 6)
                self.assertIn("only other agents of the group", str(seeds["warnings"]))

    def test_a_fault_whose_occasion_another_draw_decides_passes_on_every_seed(self):
        raft = PBFT.replace("pbft", "raft")
        for scenario, faults, reason in (
                (PBFT, "{ behaviour: crash, agents: replica, count: 1, when: { role: proposal } }", "only other agents"),
                (PBFT, LOSS + ", { link: slow, by: 10ms, kinds: [view_change] }", "the other faults provoked"),
                (PBFT, LOSS + ', { behaviour: crash, agents: "replica[1]", when: { view: 1 } }', "the other faults provoked"),
                (raft, '{ behaviour: crash, agents: "replica[leader]", at: 180ms }', "no leader"),
                (raft, '{ link: slow, by: 1ms, agents: "replica[leader]", at: 180ms }', "no leader")):
            with self.subTest(faults):
                self.assertIn(reason, str(self.simulate(f"{scenario}faults: [{faults}]", "--seeds", 4)["warnings"]))

    def test_the_folder_of_a_sampled_agent_repeats_its_verdict(self):
        scenario = PBFT + "faults: [{ behaviour: crash, agents: replica, count: 1, when: { role: proposal } }]"
        first = self.simulate(scenario, "--out", "first")
        self.assertIn("idle_behaviour", warnings(first))
        self.assertEqual(first["fingerprint"], self.run_json("first/scenario.yaml")["fingerprint"])

    def test_a_fault_that_no_seed_lets_act_fails_beside_random_ones(self):
        in_rounds = MARKET.replace("[auctioneer]", "[auctioneer], auctioneer: { mechanism: bertsekas }")
        crash = '{ behaviour: crash, agents: "replica[3]", at: 100ms }'
        for scenario, fault, reason in (
                (MARKET, "{ behaviour: favour, agents: bidder }", "hierarchy's member"),
                (MARKET, '{ behaviour: fake_second_price, agents: "bidder[0]" }', "calls for bids"),
                (MARKET, "{ behaviour: no_show, agents: buyer }", "sent bids"),
                (in_rounds, '{ behaviour: snipe, agents: "bidder[0]" }', "sealed bids"),
                (in_rounds, '{ behaviour: withdraw_bids, agents: "bidder[0]" }', "sealed bids"),
                (JOBS, "{ behaviour: stall, agents: owner, from: 1ms }", "hierarchy's member"),
                (PEERS, '{ behaviour: forge_signature, agents: "peer[0]" }', "names its sender"),
                (PEERS, '{ behaviour: clock_inflation, agents: "peer[0]" }', "`causal`"),
                (PEERS, '{ behaviour: no_forward, agents: "peer[0]" }', "gossip"),
                (PBFT, crash + ', { behaviour: pause, agents: "replica[3]", at: 300ms, lasts: 100ms }', "crashed for good"),
                (PBFT, "{ link: slow, by: 10ms, when: { nth: 5000 } }", "message number 5000"),
                (PBFT, "{ link: slow, by: 10ms, kinds: [hotstuff_vote] }", "no agent sent `hotstuff_vote`")):
            with self.subTest(fault):
                report = self.simulate(f"{scenario}faults: [{{ link: loss, probability: 1% }}, {fault}]", code=CHECK_FAILED)
                failing = [each["text"] for each in report["advisories"] if "spared_by" not in each["values"]]
                self.assertIn(reason, str(failing))

    def test_a_restart_after_the_work_is_examined_if_it_loses_the_state(self):
        robots = ("agents: [{ group: robot, count: 4, stack: [cbba], cbba: { tasks: 6 } }]\n"
                  'faults: [{ behaviour: crash_recover, agents: "robot[1]", at: 3s, lasts: 1s, state: lost }]')
        self.simulate(robots)
        self.assertIn("fault_after_work", warnings(self.simulate(robots.replace("lost", "kept"), code=CHECK_FAILED)))

    def test_a_reset_needs_connections(self):
        report = self.simulate(PBFT + "faults: [{ link: reset, at: 500ms }]", code=CHECK_FAILED)
        self.assertIn("only Python programs have connections", warnings(report)["idle_link_fault"]["text"])

    def test_the_folder_of_a_swarm_repeats_its_verdict(self):
        self.simulate(PBFT + "swarm: { of: replica, faults: 1, draw: [{ link: loss, kinds: [view_change] }] }",
                      "--swarm", "--out", "first")
        self.assertEqual("generator", warnings(self.run_json("first/scenario.yaml"))["idle_link_fault"]["values"]["spared_by"])

    def test_duplicates_under_tcp_name_the_transport(self):
        report = self.simulate(PBFT + "network: { transport: tcp }\nfaults: [{ link: duplicate }]", code=CHECK_FAILED)
        self.assertIn("`transport: tcp`", warnings(report)["idle_link_fault"]["text"])

    def test_the_faults_of_a_search_need_not_act(self):
        report = self.simulate(NEVER_SENT + "expect: { causes: [It loses the view change.] }")
        self.assertEqual("generator", warnings(report)["idle_link_fault"]["values"]["spared_by"])


class UndoneWork(RunTest):
    def test_most_work_open_is_undecided(self):
        report = self.simulate(JOBS + "stop_at: 10s\n", code=CHECK_FAILED)
        self.assertEqual({"completion": "vacuous"}, failures(report))
        self.simulate(JOBS + "stop_at: 10s\n" + line_to_copy(report))
        self.simulate(JOBS + re.search(r"stop_at: \d+s", str(report["checks"]))[0])

    def test_a_search_fails_on_undecided_work_too(self):
        search = self.conclave("explore", self.write("run.yaml", JOBS + "stop_at: 10s\n"), "--schedules", 2)
        self.assertIn("still open at the end", self.expect(CHECK_FAILED, search).stdout)

    def test_a_client_that_is_never_served_is_undecided(self):
        steady = PBFT.replace("requests: 10, ", "") + "  - { group: far, stack: [consensus_client], workload: { every: 1s } }\n"
        self.simulate(steady + "stop_at: 5s")

        starved = steady + "stop_at: 5s\nfaults: [{ link: partition, between: [far, replica] }]\n"
        report = self.simulate(starved, code=CHECK_FAILED)
        self.assertEqual({"progress": "vacuous"}, failures(report))
        self.simulate(starved + line_to_copy(report))

    def test_a_job_that_expires_at_its_bound_is_late(self):
        jobs = JOBS.replace("2Gf } }", "2Gf }, deadline: 6s }") + "checks: [{ completion: { within: 6s } }]"
        self.assertEqual("violated", failures(self.simulate(jobs, code=CHECK_FAILED))["completion"])

    def test_random_arrivals_without_an_offer_are_named(self):
        report = self.simulate(MARKET.replace("0.5/s, duration: 60s", "0.01/s, duration: 1s"), code=CHECK_FAILED)
        self.assertIn("the random arrivals of this seed", str(report["checks"]))

    def test_missed_values_fail_only_the_stated_run(self):
        scenario = PBFT + 'expect: { values: { performance.latency_ns.p99: "< 1us" } }'
        for arguments in (), ("--seed", 1), ("--strict",):
            self.assertEqual({"expect": "violated"}, failures(self.simulate(scenario, *arguments, code=CHECK_FAILED)))
        self.simulate(scenario, "--seeds", 2, code=CHECK_FAILED)
        self.simulate(scenario, "--seed", 2, "--out", "second")
        self.run_json("second/scenario.yaml")
        self.simulate(scenario, "--set", "agents.replica.count=7")

        search = ("explore", "run.yaml", "--schedules", 2)
        self.assertIn("fails as it is written", self.expect(CHECK_FAILED, self.conclave(*search)).stdout)
        self.expect(OK, self.conclave(*search, "--set", "agents.replica.count=7"))

    def test_a_strict_run_fails_on_any_missed_expectation(self):
        for statement in ('values: { seed: 0 }', "verdict: fail, because: x", "warnings: [incomplete_work]"):
            scenario = PBFT + f"expect: {{ {statement} }}"
            for arguments in ("--strict",), ("--set", "strict=true"), ("--strict", "--seed", 2):
                self.assertEqual({"expect": "violated"}, failures(self.simulate(scenario, *arguments, code=CHECK_FAILED)))
            self.simulate(scenario, "--strict", "--seeds", 2, code=CHECK_FAILED)

    def test_the_printed_command_reproduces_a_missed_expectation(self):
        self.write("s.yaml", PBFT + "expect: { values: { seed: 1 } }")
        for command in ("run", "s.yaml", "--seeds", 2), ("test", "s.yaml", "--seeds", 2), ("test", "s.yaml", "--seed", 2):
            printed = self.expect(CHECK_FAILED, self.conclave(*command)).stdout.split("reproduce: conclave ")[1]
            self.expect(CHECK_FAILED, self.conclave(*printed.splitlines()[0].split()))


class MistakesInPython(PythonTest):
    BALANCE = """
        class Mine(Base):
            def on_start(self):
                self.broadcast(Ping(1))
                self.note("poor" if self.id == 0 else "rich")

            def on_message(self, sender, message):
                pass

        @conclave.message
        class Ping:
            number: int

        @conclave.checker("solvent")
        class Solvent(conclave.Checker):
            @conclave.on(Noted)
            def noted(self, agent, event):
                self.require(event.text == "rich", "overdrawn")
        """

    def test_each_fails_until_the_printed_line_accepts_it(self):
        for kind, code in (
                ("never_awaited", "class Mine(Base):\n async def main(self): asyncio.sleep(1)"),
                ("no_handler", "class Mine(Base):\n def onstart(self): pass"),
                ("unhandled_timer", "class Mine(Base):\n def on_start(self): self.set_timer(1, 1)"),
                ("shared_variable", "SEEN = set()\nclass Mine(Base):\n def on_start(self): SEEN.add(self.id)"),
                ("main_not_started", "class Mine(Base):\n async def on_start(self): await asyncio.Event().wait()\n"
                                     " async def main(self): pass"),
                ("refused_operation", "import subprocess\nclass Mine(Base):\n def on_start(self):\n"
                                      "  try: subprocess.run(['true'])\n  except Exception: pass"),
                ("unknown_host", "class Mine(Base):\n async def main(self):\n"
                                 "  try: await asyncio.open_connection('peers-0', 80)\n  except OSError: pass")):
            with self.subTest(kind):
                self.define(code)
                report = self.simulate(code=CHECK_FAILED)
                self.assertEqual({"no_mistakes": "violated"}, failures(report))
                self.assertIn(kind, warnings(report))
                self.define(code, line_to_copy(report))
                self.simulate()

    def test_work_that_cannot_be_measured_leaves_the_run_untested(self):
        def unit(kind, request=""):
            return (f"self.emit(conclave.WorkUnitStarted(kind={kind}, number=1{request})); "
                    f"self.emit(conclave.WorkUnitEnded(kind={kind}, number=1))")

        for kind, statement, more in (("too_many_work_kinds", "for each in range(101): " + unit("f'kind_{each}'"), ""),
                                      ("unknown_request", unit("'orders'", ", request=7"), ""),
                                      ("unmeasured_work", unit("'orders'"), "measure: ordres")):
            with self.subTest(kind):
                self.define(f"class Mine(Base):\n def on_start(self):\n  {statement}", more)
                report = self.simulate(code=CHECK_FAILED)
                self.assertEqual({"no_mistakes": "vacuous"}, failures(report))
                self.assertIn(kind, warnings(report))

    def test_an_exception_that_gather_returns_on_request_is_no_mistake(self):
        self.define("class Mine(Base):\n async def look_up(self): return {}[0]\n"
                    " async def main(self): self.note(*map(repr, await asyncio.gather(self.look_up(), return_exceptions=True)))")
        self.assertEqual(["KeyError(0)"] * 3, self.notes())

    def test_a_search_finds_a_mistake_that_only_a_fault_reaches(self):
        self.define("""
            @conclave.message
            class Ping:
                number: int

            class Mine(Base):
                def on_start(self):
                    self.broadcast(Ping(1))

                def on_message(self, sender, message):
                    if self.now > 0.1:
                        asyncio.sleep(1)
            """)
        said = self.expect(CHECK_FAILED, self.conclave("explore", "mine.yaml", "--schedules", 100, "--json", "--out", "found.yaml"))
        self.assertEqual("no_mistakes", json.loads(said.stdout)["found"]["check"])
        self.assertEqual({"no_mistakes": "violated"}, failures(self.run_json("found.yaml", code=CHECK_FAILED)))

    def test_a_checker_runs_unlisted_and_covers_a_delayed_agent(self):
        self.define(self.BALANCE, 'faults: [{ behaviour: delay, agents: "peer[0]", by: 1ms }]')
        self.assertIn("overdrawn", self.failure(check="solvent"))
        self.simulate("--set", "promised_checks=false")

    def test_a_checker_that_the_list_leaves_out_is_named(self):
        second = self.BALANCE[self.BALANCE.index("        @conclave.checker"):].replace("olvent", "ane")
        self.define(self.BALANCE + "\n" + second.replace('event.text == "rich"', "True"), "checks: [sane]")
        note, = (each for each in self.simulate()["advisories"] if each["kind"] == "unlisted_checkers")
        self.assertEqual(["solvent"], note["values"]["checks"])

    def test_a_deadlock_on_locks_fails_beside_a_running_timer(self):
        code = """
            class Mine(Base):
                async def main(self):
                    first, second = asyncio.Lock(), asyncio.Lock()
                    self.spawn(self.take(first, second))
                    self.spawn(self.take(second, first))
                    while True:
                        await asyncio.sleep(0.1)

                async def take(self, one, other):
                    async with one:
                        await asyncio.sleep(0.01)
                        async with other:
                            pass
            """
        self.define(code)
        self.assertIn("Lock.acquire", warnings(self.simulate(code=CHECK_FAILED))["deadlocked_tasks"]["text"])
        for sound in ("self.take(first, second))", "asyncio.wait([self.spawn(self.take(second, asyncio.Lock()))]))"):
            self.define(code.replace("self.take(second, first))", sound))
            self.simulate()

    def test_an_own_behaviour_need_not_report_its_actions(self):
        code = self.BALANCE.replace('"poor"', '"rich"') + """
        @conclave.behaviour("own")
        class Own(conclave.Behaviour):
            def on_start(self):
                self.set_timer(0, 0.5)

            def on_timer(self, key):
                ACTION
        """
        self.define(code.replace("ACTION", 'self.emit(Noted("rich"))'), 'faults: [{ behaviour: own, agents: "peer[0]" }]')
        self.assertEqual({}, warnings(self.simulate()))

        self.define(code.replace("ACTION", "pass"), 'faults: [{ behaviour: own, agents: "peer[0]", from: 100ms }]')
        self.assertEqual("own_code", warnings(self.simulate())["idle_behaviour"]["values"]["spared_by"])

    def test_no_longer_run_is_advised_if_an_agent_has_ended_it(self):
        self.define("class Mine(Base):\n async def main(self):\n  await asyncio.sleep(5)\n  self.end_run()",
                    scenario=PBFT + "  - { group: peer, stack: [mine] }\npython: [mine.py]\nstop_at: 6s\n"
                                    'faults: [{ behaviour: crash, agents: "replica[0..1]", at: 250ms }]\n')
        progress, = (check for check in self.simulate(code=CHECK_FAILED)["checks"] if check["name"] == "progress")
        self.assertIn("before the deadline", progress["detail"])

    def test_a_condition_that_cannot_fail_is_an_error(self):
        stated = 'self.require(event.text == "rich", "overdrawn")'
        for wrong, message in (('self.require(event.text.isupper, "overdrawn")', "always true"),
                               ('self.require(True, ""); return event.text == "rich"', "returned False"),
                               (f'self.require(True, "")\n            def forgotten(self, agent, event): {stated}', "has no @on")):
            with self.subTest(message):
                self.define(self.BALANCE.replace(stated, wrong))
                self.assertIn(message, self.failure())


if __name__ == "__main__":
    unittest.main()
