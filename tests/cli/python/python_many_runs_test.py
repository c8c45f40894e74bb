"""Commands with many runs start Python once, and no run notices that or another run."""

import json
import os
import unittest

from python_support import PythonTest
from support import CHECK_FAILED, OK

# The precision of `decimal` belongs to the standard library, so executing the user's module again does not reset it.
LEAVES_STATE = """
    import decimal

    class Mine(Base):
        def on_start(self):
            decimal.DefaultContext.prec += 1
            self.note(decimal.DefaultContext.prec, self.random.random())
    """
QUIET = "class Mine(Base):\n    def on_start(self):\n        self.note('started')\n"
PASSES = "expect: { verdict: pass }\n"
# An external program that records its environment.
RECORDING_NODE = """#!/usr/bin/python3 -S
import json, os, sys
with open(sys.argv[1], "w") as file:
    json.dump(dict(os.environ), file)
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "id": number}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
WITH_PROGRAM = """\
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: node, count: 1, program: [./node, %s], speaks: maelstrom }
  - { group: client, count: 1, stack: [maelstrom_client], maelstrom_client: { workload: unique-ids, time_limit: 1s } }
stop_at: 2s
"""


class ManyRuns(PythonTest):
    def test_a_row_of_a_sweep_equals_the_single_run(self):
        self.define(LEAVES_STATE)
        self.assertEqual(["29", "30", "31"], [text.split()[0] for text in self.notes()])
        self.write("sweep.yaml", "scenario: mine.yaml\nrepetitions: 3\nmetrics: { time: sim_time_s }\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1, "--db", "a.sqlite"))
        exported = self.expect(OK, self.conclave("sweep", "export", "a.sqlite", "--format", "jsonl")).stdout
        rows = [json.loads(line) for line in exported.splitlines()]
        self.assertEqual(3, len(rows))
        for row in rows:
            self.assertEqual(self.simulate("--seed", row["seed"])["fingerprint"], row["fingerprint"])

    def test_a_test_starts_python_once_and_equals_the_single_run(self):
        self.define(LEAVES_STATE, PASSES)
        python = os.environ.get("CONCLAVE_PYTHON", "python3")
        self.write("python", f'#!/bin/sh\necho >> {self.folder}/starts\nexec "{python}" "$@"\n').chmod(0o755)
        tested = self.expect(OK, self.conclave("test", "mine.yaml", "--seeds", 3,
                                               environment={"CONCLAVE_PYTHON": str(self.folder / "python")}))
        self.assertEqual("\n", (self.folder / "starts").read_text())
        self.assertIn(self.simulate()["fingerprint"], tested.stdout)

    def test_only_the_scenarios_with_python_get_its_environment(self):
        self.define("import ctypes\ngetenv = ctypes.CDLL(None).getenv\ngetenv.restype = ctypes.c_char_p\n"
                    "assert getenv(b'OMP_NUM_THREADS') == b'1'\n" + QUIET, PASSES)
        self.write("node", RECORDING_NODE).chmod(0o755)
        self.write("program.yaml", WITH_PROGRAM % (self.folder / "environment") + PASSES)
        given = {"OMP_NUM_THREADS": "3", "TZ": "Asia/Tokyo", "PYTHONOPTIMIZE": "1"}
        seen = []
        for files in (["program.yaml"], ["mine.yaml", "program.yaml"]):
            self.expect(OK, self.conclave("test", *files, "--jobs", 1, environment=given))
            recorded = json.loads((self.folder / "environment").read_text())
            seen.append({name: recorded.get(name) for name in (*given, "PYTHONHASHSEED", "PYTHONUTF8", "MKL_NUM_THREADS")})
        self.assertEqual("3", seen[0]["OMP_NUM_THREADS"])
        self.assertEqual(seen[0], seen[1])

    def test_a_missing_interpreter_fails_only_the_scenarios_with_python(self):
        self.define(QUIET, PASSES)
        self.write("plain.yaml", "platform: { star: { latency: 1ms } }\nagents:\n"
                                 "  - { group: replica, count: 4, stack: [pbft] }\n"
                                 "  - { group: client, stack: [consensus_client], workload: { requests: 2 } }\n" + PASSES)
        tested = self.expect(CHECK_FAILED, self.conclave("test", "mine.yaml", "plain.yaml",
                                                         environment={"CONCLAVE_PYTHON": str(self.folder / "missing")}))
        self.assertIn("cannot start Python", tested.stdout)
        self.assertIn("1 passed, 1 failed", tested.stdout)


if __name__ == "__main__":
    unittest.main()
