"""A failed assertion, or a check that cannot run as it is written, never gives a silent pass."""

import subprocess
import sys
import textwrap
import unittest

from python_support import PythonTest, in_main
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, clean_environment

FAILING = """
import os


def bad():
    assert False, "broken"


async def later(error=AssertionError):
    raise error("broken")


class Finalised:
    def __del__(self):
        bad()


"""
HANDLER = "@conclave.on(Noted)\ndef noted(self, agent, event):\n    "
SWARM = "swarm: { of: peer, victims: 1, draw: [{ behaviour: silent }] }"


class FalsePasses(PythonTest):
    def define_checker(self, body, more="checks: [mine]"):
        checker = '\n@conclave.checker("mine")\nclass Check(conclave.Checker):\n' + textwrap.indent(body, "    ")
        self.define(FAILING + in_main("self.note(1)") + checker, more)

    def kinds(self, code=OK):
        return [each["kind"] for each in self.simulate(code=code)["advisories"] if each["kind"] != "unstated_warnings"]

    def test_an_exception_that_nobody_takes_fails_the_run(self):
        for body in ("task = asyncio.create_task(later()); await asyncio.sleep(1); task.cancel()",
                     "self.kept = asyncio.gather(later(KeyError))",
                     "self.kept = asyncio.get_running_loop().run_in_executor(None, bad)",
                     "self.kept = asyncio.get_running_loop().create_future(); self.kept.set_exception(AssertionError('broken'))",
                     "Finalised()"):
            with self.subTest(body):
                self.define(FAILING + in_main(body))
                self.assertIn("broken", self.failure())

    def test_a_discarded_exception_and_an_unhandled_timer_are_reported(self):
        self.define(FAILING + in_main("""
            self.set_timer(0, 1)
            try:
                await asyncio.gather(later())
            except AssertionError:
                task = asyncio.create_task(later(KeyError))
            awaited = asyncio.create_task(later(ValueError))
            await asyncio.sleep(1)
            awaited.cancel()
            await asyncio.gather(awaited, return_exceptions=True)
            task.cancel()"""))
        self.assertEqual(["unhandled_timer", "discarded_exception"], self.kinds(CHECK_FAILED))

    def test_gather_loses_no_exception_and_invents_no_failure(self):
        second = ("tasks = [asyncio.create_task(later(error)) for error in (KeyError, {})]\n"
                  "try: await asyncio.gather(*tasks)\nexcept KeyError: pass\n")
        held = "await asyncio.gather(later({}), asyncio.sleep(99), return_exceptions=True)"
        cancelled = f"asyncio.get_running_loop().call_later(1, asyncio.current_task().cancel)\n{held}"
        for body in (second, held, cancelled):
            with self.subTest(body):
                self.define(FAILING + in_main(body.format("AssertionError")))
                self.assertIn("broken", self.failure())
                self.define(FAILING + in_main(body.format("ValueError")))
                self.assertEqual(["discarded_exception"], self.kinds())
        self.define(FAILING + in_main(second.format("lambda text: ExceptionGroup(text, [AssertionError()])")))
        self.assertIn("broken", self.failure())
        self.define(FAILING + in_main(second.format("KeyError") + second.format("AssertionError") + "tasks[1].exception()"))
        self.assertEqual([], self.kinds())

    def test_leaving_the_process_is_no_pass(self):
        self.define(FAILING + in_main("os._exit(0)"))
        self.assertIn("without a verdict", self.failure())
        self.define(in_main("import posix; posix._exit(0)"), SWARM)
        for command in ("swarm", "run"):
            self.assertIn("without a result", self.expect(CHECK_FAILED, self.conclave(command, "mine.yaml", "--seeds", 2)).stdout)

    def test_installed_modules_keep_their_assertions(self):
        self.write("site-packages/installed.py", FAILING)
        self.define("import installed\n" + in_main("installed.bad()"))
        self.simulate(code=CHECK_FAILED, environment={"PYTHONOPTIMIZE": "1", "PYTHONPATH": str(self.folder / "site-packages")})

    def test_a_condition_that_cannot_fail_is_an_error(self):
        for body, text in (("return False", "returned False"), ("pass\ndef conclude(self): return False", "returned False"),
                           ("self.require((False for _ in 'a'), 'x')", "always true"),
                           ("import numpy; return numpy.int8(1) < 0", "returned False"),
                           ("self.require(event.text.isalpha, 'x')", "always true"),
                           ("return agent < 0 and self.require(False, 'x')", "returned False"),
                           ("pass\ndef finish(self): self.require(True, 'x')", "has no @on"),
                           ("self.require('x', False)", "the condition first")):
            with self.subTest(body):
                self.define_checker(HANDLER + body)
                self.assertIn(text, self.failure(check="mine"))

    def test_a_handler_that_cannot_run_is_rejected(self):
        for body in (HANDLER + "yield", "def conclude(self): yield", "@staticmethod\n" + HANDLER + "pass",
                     HANDLER + "pass\n" + HANDLER + "pass"):
            with self.subTest(body):
                self.define_checker(body)
                self.assertIn("would never run", self.rejection())

    def test_checks_that_did_not_run_are_reported(self):
        for body, kinds, code in ((HANDLER + "self.finish()\ndef finish(self): self.require(True, 'x')", [], OK),
                                  ("def conclude(self): self.require(True, 'x')", ["ignored_check"], OK),
                                  (HANDLER + "pass\ndef conclude(self): later()", ["never_awaited"], CHECK_FAILED)):
            with self.subTest(body):
                self.define_checker(body)
                self.assertEqual(kinds, self.kinds(code))
        self.define_checker(HANDLER + "pass", more="promised_checks: false")
        self.assertEqual(["unlisted_checkers"], self.kinds())

    def test_a_swarm_shows_that_a_check_judged_nothing(self):
        self.define(in_main("pass"), "checks: [agreement]\n" + SWARM)
        said = self.expect(CHECK_FAILED, self.conclave("swarm", "mine.yaml", "--seeds", 2))
        self.assertIn("`agreement` judged nothing", said.stdout)

    def test_a_broken_checker_is_not_the_expected_failure(self):
        for body, code in (("assert False", OK), ("misspelt", CHECK_FAILED)):
            self.define_checker(HANDLER + body, "checks: [mine]\nexpect: { verdict: fail, because: x, checks: { mine: fail } }")
            self.expect(code, self.conclave("test", "mine.yaml"))

    def test_failed_results_are_false(self):
        self.define_checker(HANDLER + "self.require(False, 'x')")
        script = textwrap.dedent("""
            import conclave, mine
            run = conclave.run("mine.yaml")
            sweep = conclave.sweep({"scenario": "mine.yaml", "set": {"checks": []}, "metrics": ["checks[9].judged"]})
            results = run, *run.checks, sweep, conclave.explore("mine.yaml", schedules=1)
            print(*map(bool, results), len(run.events(mine.Noted)))""")
        done = subprocess.run([sys.executable, "-B", "-c", script], cwd=self.folder, capture_output=True, text=True,
                              env=clean_environment({"CONCLAVE": PROGRAM, "PYTHONPATH": str(PROJECT / "src/python")}))
        self.assertEqual("False False True False False 3\n", done.stdout, done.stderr)


if __name__ == "__main__":
    unittest.main()
