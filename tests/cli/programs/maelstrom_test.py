"""Programs as agents: Maelstrom's command line, each workload, and programs that are bad."""

import json
import os
import pathlib
import stat
import subprocess
import unittest

from support import CHECK_FAILED, OK, PROGRAM, PROJECT, USAGE, CliTest

NODE = PROJECT / "tests/programs/node.py"
RETRY = pathlib.Path(PROGRAM).parent / "tests/programs/conclave_retry"


def processes(word):
    """Ids of processes whose command line or environment names `word`."""
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            for file in ("cmdline", "environ"):
                with open(f"/proc/{pid}/{file}", "rb") as text:
                    if word.encode() in text.read():
                        found.append(pid)
        except OSError:
            pass
    return found


class MaelstromTest(CliTest):
    def run_test(self, workload, *options, arguments=(), node=NODE):
        """Runs a short test, and gives the result and the parsed report."""
        rate = () if "--rate" in options else ("--rate", "20")
        result = self.conclave("maelstrom", "test", "-w", workload, "--bin", node, "--time-limit", "3", *rate,
                               "--no-trace", "--json", *options, "--", workload, *arguments,
                               environment={"TMPDIR": str(self.folder)})
        return result, json.loads(result.stdout) if result.stdout else None

    def verdicts(self, report):
        return {check["name"]: (check["verdict"], check["detail"]) for check in report["checks"]}


class Workloads(MaelstromTest):
    """A program that is right passes, and one that is wrong fails the check of its workload."""

    def expect_pass(self, workload, *options):
        good, report = self.run_test(workload, *options)
        self.assertEqual(good.returncode, OK, good.stdout + good.stderr)
        self.assertGreater(report["outcome"]["maelstrom"]["ok"], 20)

    def judge(self, workload, checker, fault, *options):
        self.expect_pass(workload, *options)
        bad, report = self.run_test(workload, *options, arguments=[fault])
        self.assertEqual(bad.returncode, CHECK_FAILED, bad.stdout + bad.stderr)
        self.assertEqual(self.verdicts(report)[checker][0], "fail", report["checks"])

    def test_echo(self):
        self.judge("echo", "echoes", "shouts", "--node-count", "1")

    def test_unique_ids(self):
        self.judge("unique-ids", "unique_ids", "same-ids", "--node-count", "3", "--availability", "total")

    def test_broadcast(self):
        self.judge("broadcast", "set_full", "keeps-to-itself")

    def test_sets(self):
        self.judge("g-set", "set_full", "keeps-to-itself")

    def test_counters(self):
        self.judge("g-counter", "counter", "keeps-to-itself", "--node-count", "3")
        self.judge("pn-counter", "counter", "keeps-to-itself", "--node-count", "3")

    def test_linearizable_store(self):
        self.judge("lin-kv", "linearizable", "lww-kv", "--rate", "100", "--concurrency", "4n")

    def test_transactions(self):
        self.judge("txn-list-append", "transactions", "overwrites", "--rate", "100")
        self.judge("txn-rw-register", "transactions", "overwrites", "--rate", "100", "--latency", "10")

    def test_logs(self):
        self.judge("kafka", "logs", "forgets", "--node-count", "2", "--concurrency", "2n", "--rate", "100")


class Repeated(MaelstromTest):
    def test_same_seed_same_run(self):
        runs = [self.run_test("broadcast", "--seed", seed)[1]["fingerprint"] for seed in (3, 3, 4)]
        self.assertEqual(runs[0], runs[1])
        self.assertNotEqual(runs[0], runs[2])

    def test_whether_a_run_can_be_repeated(self):
        self.expect(OK, self.run_test("echo", "--twice")[0])
        log = self.folder / "log"
        log.touch()
        counting = self.write("counting.py", f"""#!/usr/bin/env python3
import json, sys
runs = open({str(log)!r}).read().count("run")
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        print("run", file=open({str(log)!r}, "a"))
    answer = {{"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "runs": runs}}
    if "echo" in body:
        answer["echo"] = body["echo"]
    print(json.dumps({{"src": message["dest"], "dest": message["src"], "body": answer}}), flush=True)
""")
        counting.chmod(0o755)
        result, _ = self.run_test("echo", "--twice", node=counting)
        self.assertIn("the run is not deterministic", self.expect(CHECK_FAILED, result).stderr)

    def test_timers_under_faults(self):
        """What is lost is sent again after half a second, each time at the same instant."""
        runs = [self.run_test("broadcast", "--nemesis", "partition,loss,delay,pause", "--nemesis-interval", 0.5, node=RETRY)
                for _ in range(3)]
        self.assertEqual(len({report["fingerprint"] for _, report in runs}), 1)
        self.assertEqual(runs[0][0].returncode, OK, runs[0][0].stdout)
        self.assertGreater(runs[0][1]["metrics"]["messages_dropped"], 10)

    def test_the_command_that_repeats_a_run_repeats_it(self):
        echo = ["maelstrom", "test", "-w", "echo", "--bin", NODE, "--time-limit", 2]
        result = self.conclave(*echo, "--", "echo", "it's")
        self.assertEqual(result.returncode, OK, result.stdout + result.stderr)
        again = subprocess.run(result.stdout.split("reproduce: ")[1].replace("conclave", PROGRAM, 1),
                               shell=True, cwd=self.folder, capture_output=True, text=True, check=True).stdout
        fingerprint = [line for line in result.stdout.splitlines() if "fingerprint" in line]
        self.assertIn(fingerprint[0], again)

    def test_the_scenario_gives_the_same_run(self):
        echo = ["maelstrom", "test", "-w", "echo", "--bin", NODE, "--time-limit", 2]
        self.write("echo.yaml", self.conclave(*echo, "--scenario", "--", "echo").stdout)
        one = json.loads(self.conclave("run", "echo.yaml", "--json").stdout)
        result = self.conclave(*echo, "--json", "--", "echo")
        self.assertEqual(one["fingerprint"], json.loads(result.stdout)["fingerprint"])


class Waiting(MaelstromTest):
    """However a program waits for its input and for time to pass, its clocks and sleeps are simulated."""

    NODE = """#!/usr/bin/env python3
import json, os, select, sys, time
buffer, due = b"", []
def lines(data):
    global buffer
    *whole, buffer = (buffer + data).split(b"\\n")
    for line in map(json.loads, whole):
        body = line["body"]
        due.append((time.monotonic() + 0.25 * (body["type"] != "init"), line["dest"], line["src"],
                    {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}))
def answer():
    while due and due[0][0] <= time.monotonic():
        _, src, dest, body = due.pop(0)
        body = {k: v for k, v in body.items() if k in ("type", "in_reply_to", "echo")}
        print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
"""
    WAYS = {
        "select": "while True:\n"
                  "    if select.select([0], [], [], max(0, due[0][0] - time.monotonic()) if due else None)[0]:\n"
                  "        lines(os.read(0, 65536))\n"
                  "    answer()\n",
        "poll without end": "while True:\n"
                            "    if select.select([0], [], [], 0)[0]: lines(os.read(0, 65536))\n"
                            "    answer()\n",
        "read without waiting": "os.set_blocking(0, False)\n"
                                "while True:\n"
                                "    try: lines(os.read(0, 65536))\n"
                                "    except BlockingIOError: answer()\n",
        "epoll": "file = select.epoll()\n"
                 "file.register(0, select.EPOLLIN | select.EPOLLET)\n"
                 "os.set_blocking(0, False)\n"
                 "while True:\n"
                 "    if file.poll(max(0, due[0][0] - time.monotonic()) if due else None):\n"
                 "        try:\n"
                 "            while True: lines(os.read(0, 100))\n"
                 "        except BlockingIOError: pass\n"
                 "    answer()\n",
    }

    def test_a_client_has_four_answers_a_second(self):
        for name, loop in self.WAYS.items():
            with self.subTest(name):
                node = self.write("node", self.NODE + loop)
                node.chmod(node.stat().st_mode | stat.S_IXUSR)
                result, report = self.run_test("echo", "--node-count", 1, "--rate", 1000, node=node)
                self.assertEqual(result.returncode, OK, result.stdout + result.stderr)
                self.assertIn(report["outcome"]["maelstrom"]["ok"], (11, 12))


class Liars(MaelstromTest):
    """Behaviours see and change the JSON of a program that knows nothing of it."""

    def run_liar(self, workload, behaviour, *options):
        checker = {"broadcast": "set_full", "pn-counter": "counter"}[workload]
        self.write("liar.yaml", f"""
platform: {{ star: {{ hosts: 4 }} }}
agents:
  - {{ group: n, count: 3, program: [{NODE}, {workload}], speaks: maelstrom }}
  - {{ group: c, count: 3, stack: [maelstrom_client], maelstrom_client: {{ workload: {workload}, rate: 10, time_limit: 5s }} }}
faults: [{{ agents: "n[0]", {behaviour} }}]
stop_at: 20s
checks: [programs, {checker}]
""")
        report = json.loads(self.conclave("run", "liar.yaml", "--json", "--no-trace", *options).stdout)
        self.assertEqual([warning for warning in report["warnings"] if "operations completed" not in warning], [])
        return self.verdicts(report)

    def test_tells_half_of_them_something_else(self):
        self.assertEqual(self.run_liar("broadcast", "behaviour: equivocate, fields: [element]")["set_full"][0], "fail")

    def test_leaves_a_field_out(self):
        verdict, story = self.run_liar("pn-counter", 'behaviour: leave_out, fields: [sum], to: ["n[1]"]')["programs"]
        self.assertEqual(verdict, "fail")
        self.assertIn("KeyError: 'sum'", story)

    def test_withholds_and_shows_later(self):
        held = "behaviour: withhold, when: { phase: tell }"
        self.assertEqual(self.run_liar("broadcast", held)["set_full"][0], "fail")
        # With this seed, a read follows the last broadcast of n[0], so nothing is held until the final reads.
        verdict, story = self.run_liar("broadcast", held + ", shown: { phase: read_ok }", "--seed", 2)["set_full"]
        self.assertEqual(verdict, "pass", story)
        self.assertNotIn("0 ns worst", story)


class BadPrograms(MaelstromTest):
    """Each gets a verdict that says what it did; nothing hangs, and nobody is left."""

    def judge(self, fault, words, options=()):
        result, report = self.run_test("echo", "--node-count", 1, *options, arguments=[fault])
        self.assertEqual(result.returncode, CHECK_FAILED, result.stdout + result.stderr)
        story = "\n".join(detail for _, detail in self.verdicts(report).values())
        for word in words:
            self.assertIn(word, story)
        self.assertEqual(processes(f"CONCLAVE_NODE={self.folder}"), [])

    def test_no_json(self):
        self.judge("no-json", ["no JSON", "hello, this is no JSON"])

    def test_half_a_line(self):
        self.judge("half-a-line", ["no JSON", '{"src": "n0", "dest"'])

    def test_exit(self):
        self.judge("exits", ["exit code 3", "I have had enough"])

    def test_message_to_nobody(self):
        self.judge("to-nobody", ["`n99`, which is nobody"])

    def test_flood(self):
        self.judge("floods", ["wrote more than"])

    def test_silence(self):
        self.judge("silent", ["none of", "no answer in time"])

    def test_children_are_not_left_behind(self):
        result, _ = self.run_test("echo", "--node-count", 1, arguments=["leaves-children"])
        self.assertEqual(result.returncode, OK, result.stdout + result.stderr)
        self.assertEqual(processes(f"CONCLAVE_NODE={self.folder}"), [])

    def test_program_that_crashes_at_once(self):
        node = self.write("node", "#!/bin/sh\necho it hurts >&2\nkill -SEGV $$\n")
        node.chmod(node.stat().st_mode | stat.S_IXUSR)
        result, report = self.run_test("echo", "--node-count", 1, node=node)
        self.assertEqual(result.returncode, CHECK_FAILED)
        self.assertIn("it hurts", self.verdicts(report)["programs"][1])


class Usage(MaelstromTest):
    def test_what_is_wrong_is_named(self):
        self.write("not_executable", "#!/bin/sh\n")
        for options, words in (
                (["-w", "ecko", "--bin", NODE], "did you mean `echo`"),
                (["-w", "echo", "--bin", "nowhere"], "there is no such file"),
                (["-w", "echo", "--bin", "not_executable"], "chmod +x"),
                (["-w", "echo", "--bin", NODE, "--rate", "fast"], "`fast`"),
                (["-w", "echo", "--bin", NODE, "--nemesis", "partitoin"], "did you mean `partition`"),
                (["-w", "echo", "--bin", NODE, "--concurrency", "0"], "--concurrency"),
        ):
            with self.subTest(options=options[2:]):
                result = self.conclave("maelstrom", "test", *options)
                self.assertEqual(result.returncode, USAGE, result.stdout + result.stderr)
                self.assertIn(words, result.stderr)

    def test_scenario_names_the_programs_place(self):
        scenario = ("seed: 1\nplatform: { star: { hosts: 1 } }\nagents:\n"
                    "  - { group: n, count: 1, program: [./nowhere], speaks: maelstrom }\nstop_at: 1s\n")
        self.write("bad.yaml", scenario)
        result = self.conclave("validate", "bad.yaml")
        self.assertEqual(result.returncode, USAGE)
        self.assertIn("bad.yaml:4:", result.stderr + result.stdout)
        self.assertIn("nowhere` cannot be run", result.stderr + result.stdout)
        self.write("bad.yaml", scenario.replace("speaks: maelstrom", "speaks: french"))
        self.assertIn("no program can speak", self.conclave("validate", "bad.yaml").stderr)


if __name__ == "__main__":
    unittest.main()
