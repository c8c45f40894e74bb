"""Code that never runs and checks that cannot fail are reported, and a search says what it has reached."""

import json
import textwrap
import unittest

from python_support import PythonTest, in_main
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK

PING = """
@conclave.message
class Ping:
    pass

class Mine(Base):
    def on_start(self):
        self.busy = False
        self.note("started")
        self.broadcast(Ping())
"""
HANDLER = "\n    @conclave.on(Ping)\n    def ping(self, sender, message):\n        "
CHECKER = "\n@conclave.checker('check')\nclass Check(conclave.Checker):\n"
NOTED = "    @conclave.on(Noted)\n    def noted(self, agent, event): self.require(True, 'x')\n"
WATCH = "    @conclave.invariant(Mine, 'busy')\n    def watch(self, states): "


class Mistakes(PythonTest):
    def advice(self, code, kind, *options):
        """The level and the text. Only a warning fails --strict."""
        self.define(code, "checks: [check]" if "class Check" in code else "")
        done = self.conclave("run", "mine.yaml", "--json", "--no-trace", "--strict", *options)
        result = json.loads(done.stdout)
        self.expect(CHECK_FAILED if result["warnings"] else OK, done)
        return next((f"{each['level']}: {each['text']}" for each in result["advisories"] if each["kind"] == kind), "")

    def test_a_message_without_a_handler(self):
        self.assertRegex(self.advice(PING, "unhandled_message"), "^note: Mine received `mine_ping`")
        self.assertRegex(self.advice(PING + "    def on_ping(self, sender, message): pass", "unhandled_message"),
                         r"^warning: .*Mine.on_ping\(\) has no @conclave.on")
        self.assertRegex(self.advice(PING + "    def add(self, a, b): return a + b", "unhandled_message"), "^note")
        self.assertEqual("", self.advice(PING + "    async def main(self): await self.receive()", "unhandled_message"))

    def test_a_checker_that_waits_for_a_message(self):
        checker = CHECKER + NOTED + HANDLER + "pass"
        self.assertRegex(self.advice(PING + checker, "ignored_check"), r"^warning: .*Check.ping\(\) was never called")
        self.assertRegex(self.advice(PING + HANDLER + "self.busy and self.emit(message)" + checker, "ignored_check"), "^note")
        self.assertEqual("", self.advice(PING + HANDLER + "self.emit(message)" + checker, "ignored_check"))

    def test_checks_that_nothing_calls(self):
        self.define(PING + CHECKER + WATCH + "pass\n    def finish(self): assert False")
        self.assertRegex(self.failure(), r"Check.finish\(\) has an `assert`")
        misplaced = PING + "    @conclave.invariant(Base, 'busy')\n    def watch(self, states): assert False"
        self.assertRegex(self.advice(misplaced, "ignored_check"), "^warning: .*must be a method of a checker")

    def test_a_container_of_the_class(self):
        code = PING + "    items = set()\n" + HANDLER
        self.assertRegex(self.advice(code + "self.items.add(self.id)", "shared_variable"), "^warning: .*`mine.Mine.items`")
        self.assertRegex(self.advice(code + "Mine.items.add(self.id)", "shared_variable"), "^warning: agents have changed")
        self.assertRegex(self.advice(code + "self.id or self.items.add(0)", "shared_variable"), "^warning: .*`mine.Mine.items`")

    def test_an_assertion_among_the_results_of_gather(self):
        code = in_main("async def part(): raise ERROR\nawait asyncio.gather(part(), return_exceptions=True)")
        self.assertRegex(self.advice(code.replace("ERROR", "AssertionError"), "swallowed_assertion"), r"^warning: mine.py:\d+")
        self.assertEqual("", self.advice(code.replace("ERROR", "ValueError"), "swallowed_assertion"))

    def test_a_value_that_exists_only_during_spend(self):
        checker = CHECKER + WATCH + "self.require(True, 'x')"
        for body, level in (("self.busy = True; self.spend(1); self.busy = False", "warning"),
                            ("self.spend(1); self.busy = True", "")):
            self.assertEqual(level, self.advice(PING + HANDLER + body + checker, "unseen_state").partition(":")[0])

    def test_tasks_with_one_deadline_take_turns(self):
        code = in_main("""
            async def deposit():
                await asyncio.sleep(0.1)
                balance = self.balance
                await asyncio.sleep(0)
                self.balance = balance + 1
            self.balance = 0
            await asyncio.gather(deposit(), deposit())
            assert self.balance == 2, "an update is lost"
            """)
        self.define(code)
        self.assertIn("an update is lost", self.failure())


class Reached(PythonTest):
    @in_both_sizes
    def test_a_run_and_a_search_report_their_zeros(self):
        self.define(textwrap.dedent("""
            retries, never = conclave.Counter("retry"), conclave.Counter("never")

            @conclave.message
            class Ping:
                pass

            class Mine(Base):
                async def main(self):
                    try:
                        await self.ask((self.id + 1) % 3, Ping(), timeout=1)
                    except asyncio.TimeoutError:
                        retries.add()
                        never.add(self.id > 3)

                @conclave.on(Ping)
                def ping(self, sender, message):
                    return message

                def on_request(self, number, payload_bytes):
                    pass
            """))
        self.assertEqual(["this run never reached Mine.on_request(), the counter `retry`, the counter `never`"],
                         self.simulate("--strict")["notes"])
        search = ("explore", "mine.yaml", "--jobs=1", "--strict", "--state=state")
        console = self.expect(OK, self.conclave(*search, "--schedules=30")).stdout
        self.assertRegex(console, r"reached, by executions: never in 0, retry in [1-9]")
        self.assertIn("note: no execution reached Mine.on_request(), the counter `never`\n", console)
        self.assertNotIn("this run never", console)
        report = json.loads(self.expect(OK, self.conclave(*search, f"--schedules={count(100, 400)}", "--json")).stdout)
        self.assertGreater(report["reached"]["Mine.ping()"]["count"], 2 * report["reached"]["Mine.ping()"]["executions"])
        self.assertGreater(report["reached"]["Mine.ping()"]["executions"], count(50, 200))


if __name__ == "__main__":
    unittest.main()
