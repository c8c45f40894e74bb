"""A failed run is repeated without its faults, and its summary fits a terminal."""

import json
import os
import pty
import re
import subprocess
import unittest

from support import CHECK_FAILED, OK, PROGRAM, SMALL, TIME_LIMIT_S, CliTest, clean_environment

BASE = SMALL.replace("stop_at: 10s", "stop_at: 2s")


def crash(replica, at="50ms"):
    return {"behaviour": "crash", "agents": f"replica[{replica}]", "at": at}


JITTER = {"link": "jitter", "mean": "100us"}

# It stalls at once. Without the crashes it has about 80 million events.
STALLED = """\
platform: { star: { latency: 1ms } }
agents:
  - { group: replica, count: 100, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 4000, every: 10ms } }
faults: [{ behaviour: crash, agents: replica, at: 1ms }]
stop_at: 45s
checks: [{ progress: { within: 1s } }]
"""

MANY_VOTES = """\
agents:
  - { group: replica, count: 900, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 3, every: 1s } }
faults: [{ behaviour: crash, agents: "replica[0..699]", at: 1500ms }]
stop_at: 4s
checks: [{ progress: { within: 1s } }]
"""

# Its answers depend on how often it has been started.
COUNTING_NODE = """#!/usr/bin/python3 -S
import json, sys
with open(sys.argv[1], "a") as starts:
    start = starts.tell() + starts.write("x")
for line in sys.stdin:
    message = json.loads(line)
    number = message["body"]["msg_id"]
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": number, "id": [start, number]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""


class Causes(CliTest):
    def scenario(self, faults, base=BASE, **sections):
        lines = [f"{key}: {json.dumps(value)}\n" for key, value in {"faults": faults, **sections}.items()]
        return self.write("a.yaml", base + "".join(lines))

    def cause_test(self, scenario, *options):
        return self.run_json(scenario, "--no-trace", *options, code=CHECK_FAILED)["cause_test"]

    def roles(self, test):
        [check] = test["checks"]
        return [check[role] for role in ("necessary", "redundant", "untested", "sufficient")]

    def console(self, *arguments, **options):
        return self.expect(CHECK_FAILED, self.conclave("run", *arguments, "--no-trace", **options)).stdout

    def test_names_the_necessary_faults_and_outages(self):
        scenario = self.scenario([JITTER, crash(2)], outages=[{"host": "host-3", "at": "60ms"}])
        test = self.cause_test(scenario, "--out", "out")
        self.assertEqual(("tested", [[1, 2], [0], [], [1, 2]]), (test["status"], self.roles(test)))
        self.assertEqual(test, json.loads((self.folder / "out/verdict.json").read_text())["cause_test"])
        console = self.console("-", input=scenario.read_text())
        self.assertIn("necessary: crash of replica[2] at 50 ms (faults[1]); outage of host host-3 at 60 ms (outages[0])\n", console)
        self.assertIn("redundant: jitter (faults[0])\n", console)

    def test_faults_that_can_replace_each_other_are_redundant(self):
        necessary, redundant, _, sufficient = self.roles(self.cause_test(self.scenario([crash(1), crash(2), crash(3)])))
        self.assertEqual(([], [0, 1, 2], 2), (necessary, redundant, len(sufficient)))

    def test_a_crash_is_not_blamed_for_a_check_that_fails_without_it(self):
        scenario = self.scenario([crash(3)], BASE.replace("within: 1s", "within: 1ms"))
        result = self.run_json(scenario, code=CHECK_FAILED)
        self.assertEqual("fails_without_faults", result["cause_test"]["checks"][0]["result"])
        self.assertIn("was down after a crash", " ".join(result["causes"]))
        console = self.console(scenario)
        self.assertIn("tested: `progress` fails without any fault too", console)
        self.assertNotRegex(console, r"(?<!unread after a )crash")  # The line `network` counts such messages.
        self.assertIn("fails without any fault; the scenario has none", self.console(scenario, "--set", "faults=[]"))

    def test_finds_two_among_more_faults_than_runs(self):
        idle = [{**JITTER, "from": f"{i}ms", "until": f"{i + 1}ms"} for i in range(30)]
        test = self.cause_test(self.scenario([*idle[:20], crash(2), crash(3), *idle[20:]]))
        self.assertEqual([20, 21], self.roles(test)[0])
        self.assertLessEqual(test["runs"], 20)

    def test_a_budget_is_kept_and_changes_no_result(self):
        scenario = self.scenario([JITTER, crash(2), crash(3)])
        results = [self.run_json(scenario, "--no-trace", "--cause-runs", runs, code=CHECK_FAILED) for runs in (0, 3, 20)]
        tests = [result.pop("cause_test") for result in results]
        self.assertEqual([("not_tested", None), ("incomplete", 3), ("tested", 5)],
                         [(test["status"], test.get("runs")) for test in tests])
        self.assertEqual([[], [], [0, 1, 2], [0, 1, 2]], self.roles(tests[1]))
        self.assertRegex(self.console(scenario, "--cause-runs", 3), "not tested: .*the budget of runs is spent")
        for result in results:
            del result["wall_time_s"]
            self.assertEqual(results[0], result)

    if "CONCLAVE_SANITIZED" not in os.environ:  # with a sanitizer, the limit on wall time can come first
        def test_a_repeated_run_is_charged_its_own_events(self):
            test = self.cause_test(self.write("a.yaml", STALLED))
            self.assertEqual(("incomplete", 2, "the budget of 5000000 events is spent"),
                             (test["status"], test["runs"], test["reason"]))
            self.assertEqual(["not tested: which faults the failure needs, because the budget of 5000000 events is spent "
                              "(`--cause-runs`)"], test["summary"])

        def test_the_votes_of_a_large_group_weigh_little(self):
            scenario = self.write("a.yaml", MANY_VOTES)
            result = self.run_json(scenario, code=CHECK_FAILED)
            self.assertGreater(result["metrics"]["messages_delivered"], 2_500_000)
            self.assertEqual("tested", result["cause_test"]["status"])
            self.assertEqual([0], self.roles(result["cause_test"])[0])

    def at_terminal(self, *arguments, kind="xterm"):
        """What the command writes to standard error."""
        terminal, other_end = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, other_end)
        subprocess.run([PROGRAM, "run", *arguments], cwd=self.folder, env=clean_environment({"TERM": kind, "NO_COLOR": "1"}),
                       stderr=other_end, stdout=subprocess.DEVNULL, timeout=TIME_LIMIT_S)
        os.write(other_end, b"END")
        shown = b""
        while not shown.endswith(b"END"):
            shown += os.read(terminal, 4096)
        return shown.decode()

    def test_a_terminal_shows_the_failed_checks_while_their_causes_are_tested(self):
        scenario = self.scenario([crash(2), crash(3)])
        lines = r"  ✘ progress  .+\r\n  testing which faults the failure needs; Ctrl-C skips this\r\n"
        self.assertRegex(self.at_terminal(scenario), lines + r"\x1b\[\?7h\r\x1b\[2A\x1b\[JEND")
        self.assertRegex(self.at_terminal(scenario, kind="dumb"), lines + "END")
        self.assertNotIn("testing", self.at_terminal(scenario, "--cause-runs=0"))
        self.assertEqual("", self.conclave("run", scenario).stderr)
        self.assertNotIn("testing", self.at_terminal(self.scenario([crash(3)])))

    def test_removing_a_link_fault_keeps_the_random_numbers_of_the_others(self):
        never, loss = {**JITTER, "from": "1900ms"}, {"link": "loss", "probability": "10%"}
        accepted = "expect: { warnings: [optional idle_link_fault, optional fault_after_work] }\n"
        base, differing = BASE.replace("within: 1s", "within: 10ms") + accepted, 0
        for seed in range(1, 9):
            result = json.loads(self.conclave("run", self.scenario([never, loss], base), "--seed", seed, "--json").stdout)
            if result["verdict"] == "fail":
                self.assertEqual([[1], [0], [], [1]], self.roles(result["cause_test"]), seed)
                differing += self.conclave("run", self.scenario([loss], base), "--seed", seed, "--cause-runs", 0).returncode == OK
        self.assertGreater(differing, 0)  # or else no seed shows the difference

    def test_a_run_that_cannot_be_reproduced_is_not_tested(self):
        self.write("node", COUNTING_NODE).chmod(0o755)
        self.write("starts", "")
        base = ("seed: 1\nplatform: { star: { hosts: 2 } }\nstop_at: 9s\nchecks: [{ operations: { available: 100% } }]\n"
                f"agents: [{{ group: n, count: 1, program: [./node, {self.folder}/starts], speaks: maelstrom }},\n"
                "  { group: c, count: 1, stack: [maelstrom_client],\n"
                "    maelstrom_client: { workload: unique-ids, time_limit: 3s } }]\n")
        test = self.cause_test(self.scenario([{"link": "partition", "between": ["n", "c"], "from": "2s"}], base))
        self.assertEqual("not_tested", test["status"])
        self.assertIn("another fingerprint", test["reason"])

    def test_a_passing_run_has_no_test(self):
        self.assertNotIn("cause_test", self.run_json(self.scenario([crash(3)])))


class Width(CliTest):
    def test_every_line_fits_and_nothing_is_lost(self):
        faults = [crash(2), crash(3), {"behaviour": "pause", "agents": "replica[0..1]", "from": "10ms", "until": "20ms"}]
        text = BASE.replace("four replicas agree", "long " * 30).replace("requests: 3", "requests: 15")
        name = "a folder with spaces/and a scenario with a rather long name that has spaces.yaml"
        self.write(name, f"{text}faults: {json.dumps(faults)}\n")
        arguments = ("run", name, "--strict", "--out", "out")
        result = self.expect(CHECK_FAILED, self.conclave(*arguments))
        *lines, command = result.printed.splitlines()
        self.assertEqual([], [line for line in lines if len(line) > 120 or line.count("`") % 2])
        self.assertIn(name, result.printed.splitlines()[2])
        self.assertTrue(command.endswith(f"run '{name}' --seed 7 --set strict=true"), command)
        report = json.loads(self.conclave(*arguments, "--json").stdout)
        wrapped = [text for text in (*report["warnings"], *report["cause_test"]["summary"]) if text not in result.printed]
        self.assertTrue(wrapped)
        self.assertEqual(1, result.stdout.count(report["warnings"][0]))
        for text in wrapped:
            self.assertIn(text, result.stdout)
        self.assertRegex(result.printed, re.compile(r"^  ! warning: .*\n {13}\S", re.MULTILINE))


if __name__ == "__main__":
    unittest.main()
