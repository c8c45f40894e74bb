"""A run says so if the system gives its programs random addresses, as the default profile of Docker does."""

import json
import subprocess
import sys
import unittest

from support import OK, PROJECT, CliTest

SCENARIO = f"""\
agents:
  - {{ group: n, program: [{sys.executable}, ECHO], speaks: maelstrom }}
  - {{ group: c, stack: [maelstrom_client], maelstrom_client: {{ workload: echo, rate: 5, time_limit: 1s }} }}
"""
ECHO = """\
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]} | {key: body[key] for key in body.keys() & {"echo"}}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""
REFUSAL = "#include <errno.h>\nint personality(unsigned long persona) { errno = EPERM; return -1; }\n"


class RandomAddresses(CliTest):
    def report(self, **environment):
        done = self.conclave("run", "run.yaml", "--json", "--no-trace", environment=environment)
        report = json.loads(self.expect(OK, done).stdout)
        return report["fingerprint"], {each["kind"]: each["text"] for each in report["advisories"]}

    def test_the_note_names_the_option_that_the_shipped_workflows_have(self):
        self.write("run.yaml", SCENARIO.replace("ECHO", str(self.write("echo.py", ECHO))))
        self.write("refusal.c", REFUSAL)
        subprocess.run(["cc", "-shared", "-fPIC", "-o", "refusal.so", "refusal.c"], cwd=self.folder, check=True)
        fingerprint, usual = self.report()
        self.assertNotIn("random_addresses", usual)

        same, advice = self.report(LD_PRELOAD=str(self.folder / "refusal.so"))
        self.assertEqual(fingerprint, same)
        for workflow in (PROJECT / "docs/ci/github.yml", *(PROJECT / "docs/templates").rglob("test.yml")):
            self.assertIn(f"options: {advice['random_addresses'].split('`')[1]}", workflow.read_text())


if __name__ == "__main__":
    unittest.main()
