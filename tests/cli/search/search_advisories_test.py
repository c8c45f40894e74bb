"""A search reports what its executions would say, and never loses what it has found."""

import json
import shlex
import textwrap
import unittest

from python_support import SCENARIO, PythonTest, in_main
from sizes import count, in_both_sizes
from support import CHECK_FAILED, INTERNAL, OK, USAGE

PAIR = SCENARIO.replace("count: 3", "count: 2")
# The second agent begins a second later, so only a delay makes the two wait for each other.
DEADLOCK = """
    class Mine(Base):
        def __init__(self):
            self.lock = asyncio.Lock()

        async def main(self):
            await asyncio.sleep(self.id)
            async with self.lock:
                await self.ask(1 - self.id, Noted(""))

        @conclave.on(Noted)
        async def answer(self, sender, question):
            async with self.lock:
                return question
"""
ASKING = """
    class Mine(Base):
        async def main(self):
            MAIN

        async def patiently(self):
            while True:
                try:
                    return await self.ask(1 - self.id, Noted(""), timeout=1)
                except asyncio.TimeoutError:
                    pass

        @conclave.on(Noted)
        def answer(self, sender, question):
            return question
"""
# The first agent answers when both others have asked. The checker reaches its rule through a table.
BARRIER = """
    class Mine(Base):
        def __init__(self):
            self.questions = {}

        async def main(self):
            if self.id:
                await self.ask(0, Noted(""))
                self.note()

        @conclave.on(Noted)
        def answer(self, sender, question):
            self.questions[sender] = question
            for asker, each in self.questions.items() if len(self.questions) == 2 else ():
                self.reply(asker, each, each)

    @conclave.checker("own")
    class Own(conclave.Checker):
        def rule(self, agent):
            self.require(agent > 0, "the first agent has asked")

        RULES = [rule]

        @conclave.on(Noted)
        def noted(self, agent, event):
            self.RULES[0](self, agent)
"""
ONCE = ASKING.replace("MAIN", 'await self.ask(1 - self.id, Noted(""))')
PATIENT = ASKING.replace("MAIN", "await self.patiently()")
FRAGILE = ASKING.replace("MAIN", 'await self.ask(1 - self.id, Noted(""), timeout=1)')


class Search(PythonTest):
    def explore(self, *arguments, schedules=40, code=OK, **options):
        search = self.conclave("explore", "mine.yaml", "--schedules", schedules, "--json", *arguments, **options)
        return json.loads(self.expect(code, search).stdout)


class Advisories(Search):
    def test_warnings_are_counted_by_kind_and_can_be_reproduced(self):
        self.define(DEADLOCK, "expect: { warnings: [optional deadlocked_tasks] }", scenario=PAIR)
        self.assertEqual([], self.simulate()["warnings"])
        seen = {each["kind"]: each for each in self.explore(schedules=100)["advisories"]}
        for kind in ("deadlocked_tasks", "waiting_tasks"):
            self.assertIn(seen[kind]["executions"], range(1, 100))
            again = self.run_json(*shlex.split(seen[kind]["repeat"])[2:])
            self.assertIn(seen[kind]["text"], again["warnings"] + again["notes"])
        self.assertRegex(self.conclave("explore", "mine.yaml", "--schedules", 100).stdout,
                         r"! warning in \d+ executions: deadlock: .*\n    reproduce: conclave run mine.yaml")

    def test_a_strict_search_shrinks_a_deadlock_and_keeps_it_as_a_test(self):
        self.define(DEADLOCK, scenario=PAIR)
        found = self.explore("--strict", "--reliable", "--regression", schedules=300, code=CHECK_FAILED)["found"]
        self.assertEqual(("no_python_warnings", 1, True), (found["check"], len(found["faults"]), found["confirmed"]))
        self.assertIn("deadlock: ", self.expect(CHECK_FAILED, self.conclave("test", "found.yaml")).stdout)
        self.define(PATIENT, scenario=PAIR)
        self.expect(OK, self.conclave("test", "found.yaml"))

    @in_both_sizes
    def test_a_strict_search_accepts_sound_code(self):
        self.define(PATIENT, "checks: [main_returns]", scenario=PAIR)
        self.assertEqual([], self.explore("--strict", schedules=count(40, 200))["advisories"])

    def test_a_strict_search_accepts_what_its_faults_explain(self):
        self.define(BARRIER, "checks: [own]")
        kinds = {each["kind"] for each in self.explore("--strict")["advisories"]}
        self.assertLessEqual({"waiting_tasks", "unanswered_ask"}, kinds)

    def test_a_variable_that_changes_only_under_faults_is_reported(self):
        self.define("RETRIES = []\n" + textwrap.dedent(PATIENT).replace("pass", "RETRIES.append(1)"),
                    "expect: { warnings: [optional shared_variable] }", scenario=PAIR)
        seen, = (each for each in self.explore(schedules=100)["advisories"]
                 if each["executions"] > 0 and each["level"] == "warning")
        self.assertEqual("shared_variable", seen["kind"])
        self.assertIn(seen["text"], [each["text"] for each in self.run_json(*shlex.split(seen["repeat"])[2:])["advisories"]])

    def test_mistakes_without_any_fault(self):
        checker = """
@conclave.checker("own")
class Own(conclave.Checker):
    @conclave.on(Noted)
    def noted(self, agent, event):
        pass

    def finish(self):
        self.require(False, "broken")
"""
        talking = in_main("self.note(); self.broadcast(Noted(''))\n")
        for code, more, says in ((talking + "        self.receive()", "", "never awaited"),
                                 (talking + checker, "checks: [own]", "no other method calls it")):
            with self.subTest(says):
                self.define(code, more)
                self.assertIn(says, self.explore(code=CHECK_FAILED)["found"]["detail"])
                self.assertIn(says, self.explore("--strict", code=CHECK_FAILED)["found"]["detail"])

    def test_a_protocol_can_require_that_main_returns(self):
        self.define(ONCE, "checks: [main_returns]", scenario=PAIR)
        self.simulate()
        found = self.explore(code=CHECK_FAILED)["found"]
        self.assertEqual(("main_returns", 1), (found["check"], len(found["faults"])))

    def test_main_returns_judges_the_live_agents_of_a_group(self):
        groups = PAIR.replace("stop_at", "  - { group: server, count: 1, stack: [mine] }\nstop_at")
        for main in (in_main("await asyncio.sleep(60 * (self.id == 2))"),
                     "import time\n" + in_main("time.sleep(60 * (self.id == 2))").replace("async ", "")):
            self.define(main, "checks: [main_returns]", scenario=groups)
            self.assertEqual("main() of server[0] has not returned by 10 s", self.failure(check="main_returns"))
            self.simulate("--set", "checks=[main_returns: {group: peer}]")
            self.simulate("--set", "faults=[{behaviour: crash, agents: server, at: 1s}]")
        self.define(main, "checks: [main_returns: {group: pear}]")
        self.assertIn("did you mean `peer`", self.rejection())


class NothingLost(Search):
    def test_a_missing_folder_is_created(self):
        self.define(FRAGILE, scenario=PAIR)
        self.explore("--out", "new/found.yaml", code=CHECK_FAILED)
        self.expect(CHECK_FAILED, self.conclave("shrink", "new/found.yaml", "--out", "other/deep/small.yaml"))
        self.assertIn("TimeoutError", str(self.run_json("other/deep/small.yaml", code=CHECK_FAILED)["checks"]))
        for command in ("shrink", "explore"):
            self.assertIn("cannot create", self.expect(USAGE, self.conclave(command, "mine.yaml", "-o", "mine.py/a.yaml")).stderr)

    def test_a_crash_is_no_pass_for_shrink(self):
        self.define(in_main("import posix; posix._exit(0)"))
        self.assertIn("has no result (crashed)", self.expect(INTERNAL, self.conclave("shrink", "mine.yaml")).stderr)

    def test_shrink_counts_the_candidates_without_a_result(self):
        crashing = FRAGILE.replace("timeout=1)", "timeout=1); import posix; posix._exit(0)")
        self.define(crashing, "faults: [{ link: loss }]", scenario=PAIR)
        self.assertRegex(self.expect(CHECK_FAILED, self.conclave("shrink", "mine.yaml")).stdout, r"without a result \(\d+ crashed")

    def test_a_failure_that_does_not_repeat_is_kept_and_explained(self):
        # An installed module keeps its state between the executions of one process, so only a later one fails.
        self.define("import json\n" + in_main("""
            self.broadcast(Noted(""))
            json.starts = getattr(json, "starts", 0) + 1
            assert json.starts < 9"""), scenario=PAIR)
        report = self.explore(code=CHECK_FAILED)
        self.assertEqual((False, False), (report["found"]["repeats"], report["found"]["confirmed"]))
        self.assertRegex(str(report["warnings"]), "not deterministic. The usual causes .* installed modules")
        self.assertTrue((self.folder / "found.yaml").exists())

    def test_a_failure_that_happens_only_once_is_kept(self):
        # An installed module keeps its state, so the search's second look at the failing schedule passes.
        self.define("import json\n" + in_main("""
            self.broadcast(Noted(""))
            json.starts = getattr(json, "starts", 0) + 1
            assert json.starts != 9"""), scenario=PAIR)
        self.assertIn("not deterministic", str(self.explore(code=CHECK_FAILED)["warnings"]))


class LosingRules(Search):
    def test_a_search_over_reliable_links_leaves_out_every_rule_that_loses_messages(self):
        for fault in ("link: loss, probability: 10%", "link: burst_loss, good: 90ms, bad: 10ms",
                      'link: partition, agents: "peer[0]"'):
            self.write("mine.yaml", f"""\
seed: 7
platform: {{ star: {{ hosts: 3, latency: 500us }} }}
agents:
  - {{ group: peer, count: 3, stack: [fifo, traffic], fifo: {{ patience: 20ms }}, workload: {{ requests: 100, every: 5ms }} }}
faults: [{{ {fault}, until: 300ms }}, {{ link: slow, by: 1ms }}]
heal_at: 300ms
stop_at: 10s
checks: [{{ conservation: {{ within: 5s, complete: true }} }}]
""")
            with self.subTest(fault):
                self.assertIn("were left out", str(self.explore()["warnings"]))


if __name__ == "__main__":
    unittest.main()
