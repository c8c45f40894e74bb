"""`--twice`, `test` and `diff` compare a run with one in a newly loaded process."""

import json
import unittest

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest

# Its answers depend on where the parent process was loaded. A fork of that process has the same addresses.
ADDRESS_NODE = """#!/usr/bin/python3 -S
import json, os, sys
parent = open("/proc/self/stat").read().rsplit(") ", 1)[1].split()[1]
stack = [line for line in open(f"/proc/{parent}/maps") if "[stack]" in line][0].split("-")[0]
for line in sys.stdin:
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    if body["type"] == "generate_ok":
        body["id"] = [stack, message["body"]["msg_id"]]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
# Real addresses are too often alike for a test, so this stands for them. A fork has the same mappings.
STACK = """\
import ctypes
import conclave

ADDRESS = ctypes.c_void_p.in_dll(ctypes.CDLL(None), "__libc_stack_end").value
"""
OUTCOME = """
@conclave.outcome("shop", figures={"profit": "higher"})
class Shop(conclave.Outcome):
    def results(self):
        return {"profit": ADDRESS, "shares": [0.1, 1.0]}
"""
AGENT = """
@conclave.protocol("node")
class Node(conclave.Agent):
    def on_start(self):
        self.set_timer(1, ADDRESS % 999983 / 1e6)

    def on_timer(self, key):
        pass
"""
SAME = "a second run had the same fingerprint"


class Twice(CliTest):
    def test_file_with_overrides(self):
        self.write("small.yaml")
        result = self.conclave("run", "small.yaml", "--twice", "--seed", 9, "--set", "agents.replica.count=7")
        self.assertIn(SAME, self.expect(OK, result).stdout)
        self.assertEqual(len(list((self.folder / "results").iterdir())), 1)

    def test_standard_input(self):
        self.assertIn(SAME, self.expect(OK, self.conclave("run", "-", "--twice", input=SMALL)).stdout)

    def test_platform_error_is_a_usage_error(self):
        self.write("small.yaml", SMALL.replace("stack: [pbft]", "stack: [pbft], hosts: [nowhere]"))
        self.assertIn("nowhere", self.expect(USAGE, self.conclave("run", "small.yaml", "--twice")).stderr)

    def test_outcomes_are_compared(self):
        self.write("s.yaml", SMALL + "python: [shop.py]\n")
        self.write("shop.py", STACK + OUTCOME.replace("ADDRESS", "3"))
        self.assertEqual(3, self.run_json("s.yaml", "--twice")["outcome"]["shop"]["profit"])
        self.write("shop.py", STACK + OUTCOME)
        self.assertIn("outcomes gave other results", self.expect(CHECK_FAILED, self.conclave("run", "s.yaml", "--twice")).stderr)

    def test_dependence_on_addresses_is_found(self):
        node = self.write("node", ADDRESS_NODE)
        node.chmod(0o755)
        command = ("maelstrom", "test", "-w", "unique-ids", "--bin", node, "--node-count", 1, "--time-limit", 2)
        scenario = self.expect(OK, self.conclave(*command, "--scenario")).stdout
        for arguments in (command, ("run", "-")):
            result = self.conclave(*arguments, "--twice", "--json", "--out", "out", input=scenario)
            self.assertIn("not deterministic", self.expect(CHECK_FAILED, result).stderr)
            for report in (json.loads(result.stdout), json.loads((self.folder / "out/verdict.json").read_text())):
                self.assertEqual("fail", report["verdict"])
                self.assertEqual(["deterministic"], [check["name"] for check in report["checks"] if check["verdict"] == "fail"])
        self.expect(OK, self.conclave("report", "out"))


class OtherCommands(CliTest):
    def test_test_and_diff_find_a_dependence_on_addresses(self):
        self.write("s.yaml", "python: [node.py]\nagents: [{ group: node, stack: [node] }]\nstop_at: 2s\n")
        self.write("node.py", STACK + AGENT.replace("ADDRESS", "3"))
        self.expect(OK, self.conclave("test", "--update", "."))
        self.expect(OK, self.conclave("diff", "s.yaml", "s.yaml"))

        self.write("node.py", STACK + AGENT)
        for options in ([], ["--update"]):
            said = self.expect(CHECK_FAILED, self.conclave("test", ".", *options)).stdout
            self.assertRegex(said, r"(?s)two runs differ.*reproduce: conclave run ./s.yaml --twice")
        self.assertIn("the runs diverge", self.expect(CHECK_FAILED, self.conclave("diff", "s.yaml", "s.yaml")).stdout)

    def test_a_figure_that_depends_on_addresses_is_no_reason_to_update(self):
        self.write("s.yaml", SMALL + "python: [shop.py]\n")
        self.write("shop.py", STACK + OUTCOME.replace("ADDRESS", "3"))
        self.expect(OK, self.conclave("test", "--update", "."))
        self.write("shop.py", STACK + OUTCOME.replace("ADDRESS", "ADDRESS % 999983"))
        before = (self.folder / "expected.txt").read_text()
        for options in ([], ["--update"]):
            said = self.expect(CHECK_FAILED, self.conclave("test", ".", *options)).stdout
            self.assertRegex(said, r"two runs differ\s+in this process +profit")
        self.assertEqual(before, (self.folder / "expected.txt").read_text())


if __name__ == "__main__":
    unittest.main()
