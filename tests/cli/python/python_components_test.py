"""Messages, options, agents, behaviours, checkers and the families' components, written in Python."""

import json
import unittest

from python_support import SCENARIO, TEMPLATES, PythonTest
from sizes import only_in_full
from support import CHECK_FAILED, OK, PBFT_4, PROJECT, USAGE

EVERYTHING = """
    @conclave.message
    class Inner:
        number: int = 5

    @conclave.message(signed=True)
    class Everything:
        flag: bool
        real: float
        raw: bytes
        wait: conclave.Duration
        maybe: int | None
        pairs: list[tuple[str, float]]
        members: frozenset[int]
        weights: dict[int, float]
        loose: dict
        inner: Inner

    SENT = Everything(True, 0.1, b"\\xff", 1.5, None, [("é", 2.0)], {3, 1}, {2: 0.5, 1: float("inf")},
                      {"b": [1, None, {"c": Inner(-7)}], "a": 1.5}, Inner())

    class Mine(Base):
        def on_start(self):
            if self.id == 0:
                self.set_timer(0, 0)

        def on_timer(self, number):
            self.send(1, SENT)
            if number < REPEATS:
                self.set_timer(number + 1, 0.001)

        def on_message(self, sender, message):
            self.note(message[:-1])

        def on_invalid(self, sender, message):
            self.note("invalid")
"""
RECEIVED = ("(True, 0.1, b'\\xff', 1.5, None, (('é', 2.0),), frozenset({1, 3}), mappingproxy({1: inf, 2: 0.5}), "
            "mappingproxy({'a': 1.5, 'b': (1, None, mappingproxy({'c': Inner(number=-7)}))}), Inner(number=5))")


class Messages(PythonTest):
    def test_every_type_of_field_arrives_immutable_and_is_traced(self):
        self.define(EVERYTHING.replace("REPEATS", "0"))
        self.assertEqual([RECEIVED], self.notes())
        lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines())
        body, = (line["body"] for line in lines if "body" in line)
        self.assertEqual(("mine_everything", [[1, "inf"], [2, 0.5]], 1.5), (body["name"], body["weights"], body["loose"]["a"]))
        self.expect(OK, self.conclave("report", "run", "-o", "report.html"))
        self.expect(OK, self.conclave("trace", "export", "run", "--format", "shiviz", "-o", "shiviz.log"))

    def test_corrupted_bytes_are_dropped_or_fail_verification(self):
        self.define(EVERYTHING.replace("REPEATS", "400"), 'faults: [{ behaviour: corrupt_bytes, agents: "peer[0]", bits: 2 }]')
        notes = self.notes()
        self.assertGreater(notes.count("invalid"), 100)
        self.assertLessEqual(set(notes), {"invalid", RECEIVED})

    def test_wrong_values_name_the_field(self):
        for call, problem in (("self.send(1, Noted(3))", "field `text` of `noted`: expected a str, found int"),
                              ("self.send(7, Noted(''))", "there is no agent 7"),
                              ("self.send(1, {})", "expected an instance of a class with @conclave.message"),
                              ("self.emit(conclave.consensus.Decided(sequnce=1))", "did you mean `sequence`?"),
                              ("self.emit(conclave.consensus.Decided(view=-1))", "field `view`: expected an int from 0 to"),
                              ("self.compute('a', 5)", "`uses_host=True`"),
                              ("self.group('pear')", "did you mean `peer`?")):
            with self.subTest(call):
                self.define(f"class Mine(Base):\n    def on_start(self): {call}")
                self.assertIn(problem, self.failure())

    def test_bad_declarations_are_errors_of_the_scenario(self):
        for code, problem in (("@conclave.message(name='python_ask')\nclass A: pass", "there already is a kind of message"),
                              ("@conclave.protocol('mine')\nclass A(Base): pass", "named `mine`, declared in mine.py:"),
                              ("@conclave.message\nclass A:\n    x: complex", "field `x` of A"),
                              ("@conclave.protocol('a')\nclass A: pass", "must be a subclass of Agent"),
                              ("@conclave.protocol('a')\nclass A(Base):\n    n: int = conclave.option(0, least=1)", "out of range"),
                              ("def f(:", "SyntaxError"),
                              ("import missing_module", "No module named 'missing_module'")):
            with self.subTest(code):
                self.define(f"class Mine(Base): pass\n{code}")
                said = self.rejection()
                self.assertIn(problem, said)
                self.assertIn("mine.yaml:2:9: error:", said)

    def test_scenarios_in_one_process_do_not_see_each_other(self):
        self.define("class Mine(Base):\n    def on_start(self): self.note(1)", "expect: { verdict: pass }")
        self.write("other/mine.py", (self.folder / "mine.py").read_text().replace("self.note(1)", "1 / 0"))
        self.write("other/mine.yaml", SCENARIO + "expect: { verdict: fail, because: it divides by zero }")
        self.expect(OK, self.conclave("test", "mine.yaml", "other/mine.yaml", "--jobs", 1))
        self.write("without.yaml", SCENARIO.replace("python: [mine.py]\n", ""))
        said = self.expect(USAGE, self.conclave("validate", "mine.yaml", "other/mine.yaml", "mine.yaml", "without.yaml"))
        self.assertEqual(3, said.stdout.count("ok"))
        self.assertIn("unknown protocol `mine`", said.stderr)


class Options(PythonTest):
    def setUp(self):
        super().setUp()
        self.define('''
            class Mine(Base):
                """does little"""
                rounds: int = conclave.option(3, "number of rounds", least=1)
                every: conclave.Duration = conclave.option(0.25)
                share: float = conclave.option(0.5, most=1)
                mode: typing.Literal["fast", "slow"] = conclave.option("fast")
                names: list[str] = conclave.option(["a"])
                limit: int | None = conclave.option(None)

                def check_options(self):
                    if self.rounds > len(self.peers):
                        raise ValueError("more rounds than peers")

                def on_start(self):
                    self.note(self.rounds, self.every, self.share, self.mode, self.names, self.limit)
            ''')

    def test_defaults_and_values(self):
        self.assertEqual(["3 0.25 0.5 fast ('a',) None"], self.notes(agent=0))
        given = "agents.peer.mine={rounds: 2, every: 2ms, share: 10%, mode: slow, names: [x, y], limit: -4}"
        self.assertEqual(["2 0.002 0.1 slow ('x', 'y') -4"], self.notes("--set", given, agent=0))
        again = self.run_json("run/scenario.yaml", "--out", "again")
        self.assertEqual(json.loads((self.folder / "run/verdict.json").read_text())["fingerprint"], again["fingerprint"])

    def test_invalid_values_are_rejected(self):
        for given, problem in (("round: 2", "did you mean `rounds`?"), ("rounds: 0", "expected 1 or more"),
                               ("rounds: 4", "more rounds than peers"), ("every: 5", "unit"), ("share: x", "expected a number"),
                               ("mode: slw", "did you mean `slow`?"), ("names: a", "expected a list")):
            with self.subTest(given):
                self.write("mine.yaml", SCENARIO.replace("[mine] }", f"[mine], mine: {{ {given} }} }}"))
                self.assertIn(problem, self.rejection())

    def test_explain_and_list_know_them(self):
        said = self.expect(OK, self.conclave("explain", "mine", "--python", "mine.py")).stdout
        for text in ("does little", "integer, default 3, 1 or more", "number of rounds", "duration, default 250ms", "fast | slow"):
            self.assertIn(text, said)
        self.assertIn("does little", self.expect(OK, self.conclave("list", "protocol", "--python", "mine.py")).stdout)


class Agents(PythonTest):
    def test_a_crash_stops_the_layers_around_a_protocol_of_no_family(self):
        self.define("""
            class Mine(Base):
                def on_start(self):
                    if self.id == 0:
                        self.set_timer("send", 2)

                def on_timer(self, name):
                    self.send(1, Noted("late"))
                    self.send(2, Noted("late"))
        """, 'faults: [{ behaviour: crash, agents: "peer[1]", at: 1s }]', SCENARIO.replace("[mine]", "[exactly_once, mine]"))
        self.simulate()
        lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        self.assertEqual({0, 2}, {line["agent"] for line in lines if line["event"] == "sent"})

    def test_timers_and_requests(self):
        self.define("""
            class Mine(Base):
                def on_request(self, number, payload_bytes):
                    self.set_timer("replaced", 5)
                    self.set_timer("replaced", 1)
                    self.set_timer(("cancelled", 1), 2)
                    self.cancel_timer(("cancelled", 1))
                    self.set_timer(payload_bytes, 3)

                def on_timer(self, key):
                    self.note(key, self.now)
            """)
        self.assertEqual(["replaced 1.0", "9 3.0"], self.notes("--set", "agents.peer.workload={requests: 1, payload: 9B}", agent=0))

    def test_asyncio_runs_on_simulated_time(self):
        self.define("""
            class Mine(Base):
                @conclave.on(Noted)
                async def echo(self, sender, message):
                    await asyncio.sleep(self.id)
                    return Noted(message.text + str(self.id))

                async def main(self):
                    if self.id == 0:
                        answers = await asyncio.gather(self.ask(2, Noted("a")), self.ask(1, Noted("b")))
                        self.note(*(answer.text for answer in answers), round(self.now, 3))
                        for late in (self.ask(2, Noted(""), timeout=1), asyncio.wait_for(self.ask(2, Noted("")), 1)):
                            try:
                                await late
                            except asyncio.TimeoutError:
                                self.note("timeout", round(self.now, 3))
            """)
        self.assertEqual(["a2 b1 2.004", "timeout 3.004", "timeout 4.004"], self.notes())

    def test_coroutines_survive_a_crash_only_with_the_state(self):
        self.define("""
            class Mine(Base):
                async def main(self):
                    try:
                        await asyncio.sleep(3)
                    finally:
                        self.note(self.now)
            """, 'faults: [{ behaviour: crash_recover, agents: "peer[0]", at: 1s, until: 2s }]')
        self.assertEqual(["3.0"], self.notes(agent=0))
        self.assertEqual(["3.0", "3.0", "5.0"], self.notes("--set", "faults[0].state=lost"))

    def test_a_behaviour_and_a_checker_work_on_a_compiled_protocol(self):
        self.define("""
            @conclave.behaviour("wrong_slot", family="consensus")
            class WrongSlot(conclave.Behaviour):
                by: int = conclave.option(1)

                def on_send(self, receivers, message):
                    self.forward(self.sign(conclave.replace(message, sequence=message.sequence + self.by)))

            @conclave.checker("few_slots", family="consensus")
            class FewSlots(conclave.Checker):
                most: int = conclave.option()

                @conclave.on(conclave.consensus.Decided)
                def decided(self, agent, event):
                    self.require(event.sequence <= self.most, f"slot {event.sequence}", kind="too_many",
                                 values={"slot": event.sequence, "share": 0.5, "by": self.name_of(agent)[:7]})
            """, scenario=f"""
include: {PBFT_4}
python: [mine.py]
faults: [{{ behaviour: wrong_slot, agents: "replica[3]", kinds: [prepare], until: 250ms, by: 1000 }}]
checks: [agreement, {{ few_slots: {{ most: 50 }} }}]
expect: {{ verdict: pass, values: {{}} }}
""")
        self.assertEqual(150, self.simulate()["checks"][1]["judged"])  # the Byzantine replica's events are left out
        self.assertEqual(3, len(self.emitted("fault_injected")))
        detail = self.failure("--set", "checks[1].few_slots.most=2", check="few_slots")
        self.assertRegex(detail, r"replica\[\d\] at 0\.2\d* s: slot 3")
        check = self.run_json("mine.yaml", "--set", "checks[1].few_slots.most=2", "--cause-runs=0", code=1)["checks"][1]
        self.assertEqual(("too_many", {"slot": 3, "share": 0.5, "by": "replica"}), (check["kind"], check["values"]))


AUCTION = """\
seed: 3
python: [mine.py]
platform: { star: { hosts: 7 } }
agents:
  - { group: buyer, count: 1, stack: [auctioneer], auctioneer: { mechanism: second_price }, workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 3, stack: [bidder] }
stop_at: 20s
checks: [auction_payments, auction_dominance, auction_trust, { auction_progress: { done: 100% } }]
"""


class Families(PythonTest):
    def awards(self, *settings, **options):
        self.simulate(*(word for setting in settings for word in ("--set", setting)), **options)
        return [(line["record"]["bidder"], line["record"]["payment"]) for line in self.emitted("task_awarded")]

    def test_auction_components_equal_the_compiled_ones(self):
        self.define("""
            from conclave import auction

            @auction.strategy("at_cost")
            class AtCost(auction.Strategy):
                def price(self, request):
                    return request.cost

            @auction.mechanism("vickrey", truthful=True)
            class Vickrey(auction.Mechanism):
                own_price: bool = conclave.option(False)

                def settle(self, tasks, bids):
                    ranked = sorted(bids, key=lambda bid: (bid.price, bid.tie))
                    prices = [bid.price for bid in ranked] + [tasks[0].reserve]
                    return [(ranked[0], prices[0 if self.own_price else 1])] if bids else []

            @auction.criterion("seniority")
            class Seniority(auction.Criterion):
                def measure(self, bid):
                    return bid.bidder

            @auction.scoring("last_column", quasi_linear=True)
            class LastColumn(auction.ScoringRule):
                def score(self, criteria, measures):
                    assert criteria[-1].of == "seniority" and criteria[-1].higher_is_better
                    return [row[-1] for row in measures]
            """, scenario=AUCTION)
        compiled = self.awards()
        self.assertEqual(10, len(compiled))
        in_python = self.awards("agents.bidder.bidder.strategy=at_cost", "agents.buyer.auctioneer.mechanism=vickrey")
        self.assertEqual(compiled, in_python)
        self.failure("--set", "agents.buyer.auctioneer.mechanism={vickrey: {own_price: true}}", check="auction_dominance")
        by_seniority = ("agents.buyer.auctioneer={mechanism: first_score, scoring: last_column, criteria: ["
                        "{of: cost, unit: EUR, most: 100, weight: 0.5}, {of: seniority, unit: rank, better: higher, most: 10, "
                        "weight: 0.5}]}")
        self.assertEqual({3}, {bidder for bidder, _ in self.awards(by_seniority, "checks=[auction_payments]")})

    def test_bidders_in_both_languages_share_an_auction(self):
        own = "{ group: own, count: 1, stack: [bidder], bidder: { strategy: free } }"
        self.define("""
            @conclave.auction.strategy("free")
            class Free(conclave.auction.Strategy):
                def price(self, request):
                    return 0 if request.auction % 2 else None
            """, scenario=AUCTION.replace("stop_at", f"  - {own}\nstop_at"))
        winners = self.awards("checks=[auction_payments]", "agents.buyer.auctioneer.bidders=[bidder, own]")
        self.assertEqual([True, False] * 5, [bidder == 4 for bidder, _ in winners])

    def test_a_scheduler_chooses_online(self):
        scenario = (PROJECT / "scenarios/python/min_min.yaml").read_text().replace("min_min.py", "mine.py")
        code = """
            @conclave.hierarchy.scheduler("min_min")
            class Shortest(conclave.hierarchy.Scheduler):
                def choose(self, task, candidates):
                    return min(candidates, key=lambda candidate: candidate.tasks)
            """
        self.define(code, scenario=scenario)
        compiled = self.simulate("--set", "agents.member.hierarchy_member.scheduler=least_loaded")
        self.assertEqual(compiled["outcome"]["hierarchy"]["jobs"], self.simulate()["outcome"]["hierarchy"]["jobs"])
        self.define(code.replace("return min", "min"), scenario=scenario)
        self.assertIn("choose() must return one of the candidates", self.failure())


class Exploring(PythonTest):
    @only_in_full
    def test_a_planted_quorum_bug_is_found_despite_state_in_the_module(self):
        source = (TEMPLATES / "consensus/unison.py").read_text()
        self.write("scenarios/unison.yaml", (TEMPLATES / "consensus/scenarios/unison.yaml").read_text())
        search = ["explore", "scenarios/unison.yaml", "--json", "--jobs", 1, "--requests", 1, "--set", "agents.client.count=2",
                  "--set", "checks=[agreement]", "--set", "promised_checks=false"]
        self.write("unison.py", source)
        self.expect(OK, self.conclave(*search, "--schedules", 300))
        # If `started` survived an execution, the bug would vanish after the first two.
        quorum = "self.quorum = byzantine_quorum(len(self.peers), self.f)"
        planted = f"{quorum} - (len(started) < 8)\n        started.append(self.id)"
        self.write("unison.py", source.replace(quorum, planted) + "\nstarted = []\n")
        search += ["--set", "expect.warnings=[shared_variable]"]
        found = json.loads(self.expect(CHECK_FAILED, self.conclave(*search, "--schedules", 20000)).stdout)["found"]
        self.assertEqual("agreement", found["check"])
        self.expect(CHECK_FAILED, self.conclave("run", "found.yaml"))


if __name__ == "__main__":
    unittest.main()
