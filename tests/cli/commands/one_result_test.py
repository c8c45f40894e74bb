"""Every command reports the same result of a run: the states and texts of its checks, its warnings and its expectations."""

import contextlib
import io
import json
import re
import shlex
import signal
import subprocess
import sys
import unittest
from typing import NamedTuple

import python_support  # noqa: F401  (it selects the interpreter)
from sizes import only_in_full
from support import (CHECK_FAILED, ENDLESS, INTERRUPTED, OK, PROGRAM, PROJECT, SMALL, TIME_LIMIT_S, USAGE, CliTest,
                     clean_environment, end, wait_until)

sys.path.insert(0, str(PROJECT / "src/python"))
import conclave  # noqa: E402

# A swarm that samples no fault runs the scenario as it is.
NO_FAULTS = "swarm: { of: %s, faults: 0..0, draw: [{ link: duplicate }] }\n"
PBFT = SMALL.replace("seed: 7", "seed: 1").split("checks:")[0] + NO_FAULTS % "replica"
DEADLOCK = """\
import asyncio
import conclave

@conclave.message
class Transfer:
    pass

@conclave.protocol("node")
class Node(conclave.Agent):
    def __init__(self):
        self.lock = asyncio.Lock()

    async def main(self):
        async with self.lock:
            await self.ask(1 - self.id, Transfer())

    @conclave.on(Transfer)
    async def transfer(self, sender, message):
        async with self.lock:
            return message
"""
SCENARIOS = {
    "passing": PBFT + "checks: [agreement]\n",
    # Its checker has two wordings.
    "violated": PBFT + "faults: [{ link: loss, senders: client, until: 4s }]\nchecks: [{ deadlock: { quiet: 500ms } }]\n",
    # `progress` fails by itself without a case, so its text has no prefix. `agreement` fails only if it is not promised.
    "untested": PBFT.replace("10s", "2s") + "promised_checks: false\n"
    + "faults: [{ link: loss, senders: client }]\nchecks: [agreement, { progress: { within: 5s } }]\n",
    "deadlocked": """\
seed: 1
python: [deadlock.py]
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: node, count: 2, stack: [node] }]
stop_at: 10s
""" + NO_FAULTS % "node",
    "off_target": PBFT + 'checks: [agreement]\nexpect: { verdict: pass, values: { performance.latency_ns.p99: "< 1ms" } }\n',
}
TIMED_OUT = ENDLESS + NO_FAULTS % "replica"


class Result(NamedTuple):
    failures: list  # the name, the state and the text of each check that does not hold
    warnings: list  # their kinds
    missed: list  # the name and the text of each expectation


def result(checks, warnings, missed):
    return Result(sorted((each["name"], each["state"], each["detail"]) for each in checks if each["state"] != "holds"),
                  sorted(each["kind"] for each in warnings if each.get("level", "warning") == "warning"),
                  sorted((each["name"], each["detail"]) for each in missed if not each.get("met")))


class Commands(CliTest):
    """Each `by_` method takes s.yaml through one command."""

    def setUp(self):
        super().setUp()
        self.write("deadlock.py", DEADLOCK)

    def printed(self, *arguments):
        return json.loads(self.conclave(*arguments, "--json").stdout)

    def by_run(self):
        run = self.printed("run", "s.yaml")
        return result(run["checks"], run["advisories"], run.get("expectations", []))

    def by_seeds(self):
        seeds = self.printed("run", "s.yaml", "--seeds", 2)
        return result(seeds["failed"][0]["checks"] if seeds["failed"] else [], seeds["warnings"], seeds["missed_expectations"])

    def by_swarm(self):
        swarm = self.printed("swarm", "s.yaml", "--seeds", 1)
        return result([check for each in swarm["findings"] for check in each["checks"]],
                      swarm["warnings"] + swarm["usual_warnings"], swarm["missed_expectations"])

    def by_test(self):
        case, = self.printed("test", "s.yaml")["scenarios"]
        return result(case["failed_checks"], case["warnings"], case["missed_expectations"])

    def stored(self, database):
        row = json.loads(self.conclave("sweep", "export", database, "--format", "jsonl").stdout)
        return result(row["failed_checks"], row.get("advisories", []), row.get("missed_expectations", []))

    def by_sweep(self):
        self.write("sweep.yaml", "scenario: s.yaml\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        return self.stored("results/sweep.sqlite")

    def by_journal(self):
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--shard", "1/1", "--journals", "parts"))
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "parts"))
        return self.stored("merged.sqlite")

    def by_python(self):
        with contextlib.redirect_stderr(io.StringIO()):
            run = conclave.run(self.folder / "s.yaml", trace=False)
        return result(map(vars, run.checks), run.advisories, map(vars, run.expectations))

    def consoles(self):
        commands = ("run s.yaml --seeds 2", "swarm s.yaml --seeds 1", "test s.yaml", "sweep status sweep.yaml")
        return {command: self.conclave(*command.split()).stdout for command in commands}


class SameResult(Commands):
    def compare(self, name, states=(), warnings=(), missed=()):
        """Returns the result of `run`, after comparing it with the arguments and with that of each other command."""
        self.write("s.yaml", SCENARIOS[name])
        own = self.by_run()
        self.assertEqual((list(states), set(warnings), list(missed)),
                         ([each[1] for each in own.failures], set(own.warnings), [each[0] for each in own.missed]))
        for command in (self.by_seeds, self.by_swarm, self.by_test, self.by_sweep, self.by_journal, self.by_python):
            with self.subTest(command.__name__):
                self.assertEqual(own, command())
        return own

    def compare_passing(self, name, **stated):
        own = self.compare(name, **stated)
        shrunk = self.printed("shrink", "s.yaml")
        self.assertEqual((False, own), (shrunk["fails"], result([], shrunk["warnings"], shrunk["missed_expectations"])))
        search = self.printed("explore", "s.yaml", "--schedules", 1)
        self.assertEqual((None, own.missed), (search.get("found"), result([], [], search["missed_expectations"]).missed))
        texts = self.printed("run", "s.yaml")["warnings"]
        self.assertEqual(texts, search["warnings"][:len(texts)])
        for command, console in self.consoles().items():
            for text in texts + [detail for _, detail in own.missed]:
                self.assertIn(text, console, command)

    @only_in_full
    def test_passing(self):
        self.compare_passing("passing")

    def test_deadlocked(self):
        self.compare("deadlocked", states=["violated"], warnings=["deadlocked_tasks"])
        for command in ("run", "run --seeds 2", "swarm --seeds 1", "test", "explore"):
            self.assertIn("deadlock: ", self.expect(CHECK_FAILED, self.conclave(*command.split(), "s.yaml")).stdout)

    def test_off_target(self):
        self.write("s.yaml", SCENARIOS["off_target"])
        (name, missed), = self.by_run().missed
        self.assertEqual("values.performance.latency_ns.p99", name)
        for command in self.by_run, self.by_seeds, self.by_python:
            self.assertEqual(([("expect", "violated", missed)], [], [(name, missed)]), command())
        for command in self.by_swarm, self.by_test, self.by_sweep, self.by_journal:
            self.assertEqual(([], [], [(name, missed)]), command())

        self.assertIn("1 passed, 0 failed; 1 missed an", self.expect(OK, self.conclave("swarm", "s.yaml", "--seeds", 1)).stdout)
        self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "page.html"))
        self.assertIn("all passed, 1 missed an expectation", (self.folder / "page.html").read_text())
        run = conclave.run(self.folder / "s.yaml", trace=False)
        self.assertGreater(run.performance["latency_ns"]["p99"], 1e6)
        with self.assertRaisesRegex(AssertionError, "expected < 1ms"):
            run.assert_expected()

    def test_violated(self):
        (name, _, detail), = self.compare("violated", states=["violated"]).failures
        shown = re.search(r"✘ deadlock +(.*?) required: ", self.conclave("run", "s.yaml").stdout)[1]
        self.assertEqual(detail[:20], shown[:20])
        for command, console in self.consoles().items():
            self.assertIn(shown, console, command)
        for found in (self.printed("shrink", "s.yaml"), self.printed("explore", "s.yaml")["found"]):
            again, = (each for each in self.printed("run", found["scenario"])["checks"] if each["verdict"] == "fail")
            self.assertEqual((name, "violated", found["detail"]), (again["name"], again["state"], again["detail"]))

    def test_untested(self):
        own = self.compare("untested", states=["vacuous"] * 2, warnings=["incomplete_work"])
        for command, console in self.consoles().items():
            verdicts = console.split("expect: {")[0] if command.startswith("test") else console  # without the line to copy
            self.assertEqual(4 if "--seeds 2" in command else 2, verdicts.count("untested"), command)
        self.assertIn(self.printed("shrink", "s.yaml")["check"], [each[0] for each in own.failures])
        self.assertEqual([True, True], [each["vacuous"] for each in self.printed("run", "s.yaml")["cause_test"]["checks"]])
        self.assertNotIn("found", self.conclave("explore", "s.yaml", "--schedules", 1, "--json").stdout)

    def test_timed_out(self):
        self.write("s.yaml", TIMED_OUT)
        limit = ("--time-limit", "100ms")
        seeds = self.printed("run", "s.yaml", "--seeds", 2, *limit)
        swarm, test = self.printed("swarm", "s.yaml", "--seeds", 1, *limit), self.printed("test", "s.yaml", *limit)
        self.assertEqual([(0, 2, "timed out"), (0, 1, "timed out"), (0, 1, "timed out")],
                         [(each["passed"], each["without_result"], each[runs][0]["status"])
                          for each, runs in ((seeds, "failed"), (swarm, "findings"), (test, "scenarios"))])
        self.assertIn("FAIL   0 of 2 runs passed, 2 without a result (2 timed out)",
                      self.expect(CHECK_FAILED, self.conclave("run", "s.yaml", "--seeds", 2, *limit)).stdout)
        self.assertRegex(self.expect(USAGE, self.conclave("shrink", "s.yaml", *limit)).stderr, r"(?s)timed out.*--time-limit")
        sweep = conclave.sweep({"scenario": self.folder / "s.yaml", "time_limit": "100ms"}, db=self.folder / "s.sqlite")
        self.assertEqual((False, "timed out"), (sweep.passed, sweep.runs[0]["status"]))
        search = self.expect(CHECK_FAILED, self.conclave("explore", "s.yaml", "--seconds", 2, "--schedules", 1, "--strict"))
        self.assertRegex(search.stdout, "warning: the scenario as written (was checked only|takes more)")


class Seeds(Commands):
    JITTER = SMALL + "faults: [{ link: jitter, mean: 1ms }]\n"

    def test_the_short_table_has_the_means_of_a_sweep_and_begins_with_the_latency(self):
        self.write("s.yaml", self.JITTER)
        self.write("sweep.yaml", "scenario: s.yaml\nrepetitions: 4\nmetrics: { mean: performance.latency_ns.mean }\n")
        lines = self.expect(OK, self.conclave("run", "s.yaml", "--seeds", 4)).stdout.splitlines()
        self.assertLess(len(lines), 20)
        estimate = re.fullmatch(r"  mean latency \[ms\] +(\S+ ± \S+)", lines[2])[1]
        self.assertIn(estimate, self.conclave("sweep", "run", "sweep.yaml").stdout)
        self.assertIn("metrics.latency_ns.p99", self.conclave("run", "s.yaml", "--seeds", 4, "--verbose").stdout)

    def test_a_test_requires_its_expectations_on_several_seeds(self):
        self.write("s.yaml", self.JITTER)
        latencies = {seed: self.printed("run", "s.yaml", "--seed", seed)["performance"]["latency_ns"]["max"] for seed in range(4)}
        first = min(range(3), key=latencies.get)
        slower = [seed for seed in range(first, 4) if latencies[seed] > latencies[first]]
        self.write("s.yaml", self.JITTER.replace("seed: 7", f"seed: {first}")
                   + f"expect: {{ values: {{ performance.latency_ns.max: ..{latencies[first]}ns }} }}\n")
        self.expect(OK, self.conclave("test", "s.yaml"))
        failure = self.expect(CHECK_FAILED, self.conclave("test", "s.yaml", "--seeds", 4 - first)).stdout
        self.assertIn(f"{len(slower)} of {3 - first} further seeds fail, first with seed {slower[0]}", failure)
        command = re.search(r"reproduce: conclave (.*)", failure)[1]
        self.assertEqual([False], [each["met"] for each in self.printed(*shlex.split(command))["expectations"]])
        self.write("s.yaml", self.JITTER + "expect: { verdict: pass }\n")
        self.expect(OK, self.conclave("test", "s.yaml", "--seeds", 3))

    def test_an_interrupt_is_no_pass(self):
        self.write("s.yaml", TIMED_OUT)
        for command, says in (("run", "INTERRUPTED   0 of 500 runs passed, 500 without a result (500 interrupted)"),
                              ("swarm", "interrupted; 500 without a result")):
            process = subprocess.Popen([PROGRAM, command, "s.yaml", "--seeds", "500", "--jobs", "1"], cwd=self.folder,
                                       env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            self.addCleanup(end, process)
            wait_until(lambda: process.poll() is not None or has_pool(process.pid), "its runs to begin")
            process.send_signal(signal.SIGINT)
            self.assertIn(says, process.communicate(timeout=TIME_LIMIT_S)[0])
            self.assertEqual(INTERRUPTED, process.returncode)


def has_pool(pid):
    """Whether the process handles SIGINT, and has started a child."""
    with open(f"/proc/{pid}/status") as status, open(f"/proc/{pid}/task/{pid}/children") as children:
        return int(re.search(r"SigCgt:\s*(\w+)", status.read())[1], 16) >> (signal.SIGINT - 1) & 1 and children.read()


if __name__ == "__main__":
    unittest.main()
