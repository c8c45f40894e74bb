"""The final reads of sets and counters visit every node, however few clients there are."""

import json
import unittest

from support import CHECK_FAILED, OK, PROJECT, CliTest

CUT = {"link": "partition", "agents": "n[4]", "from": "500ms", "until": "2500ms"}

# It forwards nothing, and answers reads only at the first node.
MUTE_NODE = '''#!/usr/bin/python3 -SE
import json, sys
seen = []
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    seen += [body["message"]] if "message" in body else []
    reply = dict(type=body["type"] + "_ok", in_reply_to=body["msg_id"], **({"messages": seen} if body["type"] == "read" else {}))
    if body["type"] != "read" or request["dest"] == "n0":
        print(json.dumps(dict(src=request["dest"], dest=request["src"], body=reply)), flush=True)
'''


def set_full(report):
    return next(check["detail"] for check in report["checks"] if check["name"] == "set_full")


class FinalReads(CliTest):
    def simulate(self, workload, clients, *faults, code=OK, node=PROJECT / "tests/programs/node.py", strict=True):
        agents = [{"group": "n", "count": 5, "program": [str(node), workload], "speaks": "maelstrom"},
                  {"group": "c", "count": clients, "stack": ["maelstrom_client"],
                   "maelstrom_client": {"workload": workload, "rate": 20, "time_limit": "2s", "calm": "1s"}}]
        file = self.write("s.yaml", json.dumps({"agents": agents, "faults": faults}))
        return self.run_json(file, *["--strict"] * strict, "--no-trace", "--cause-runs=0", code=code)

    def test_each_node_is_read_without_a_warning(self):
        for clients, reads in (1, 5), (2, 5), (7, 7):
            with self.subTest(clients=clients):
                outcome = self.simulate("broadcast", clients)["outcome"]["maelstrom"]
                self.assertEqual({"started": reads, "ok": reads}, outcome["final_reads"])

    def test_a_node_without_a_client_must_have_every_update(self):
        for workload, name in ("broadcast", "set_full"), ("g-counter", "counter"):
            with self.subTest(workload):
                checks = self.simulate(workload, 1, CUT, code=CHECK_FAILED)["checks"]
                self.assertEqual("violated", next(check["state"] for check in checks if check["name"] == name))

    def test_a_node_that_is_up_must_answer_a_read(self):
        node = self.write("node", MUTE_NODE)
        node.chmod(0o755)
        report = self.simulate("broadcast", 1, node=node, strict=False, code=CHECK_FAILED)
        self.assertIn("n[1] is up, but no read of it succeeded", set_full(report))

    def test_a_node_that_a_fault_hides_is_not_claimed_as_read(self):
        for fault in {"behaviour": "crash", "agents": "n[4]", "at": "1s"}, {"link": "partition", "agents": "n[4]", "from": "1s"}:
            with self.subTest(fault):
                detail = set_full(self.simulate("broadcast", 1, fault, strict=False))
                self.assertIn("1 node never read", detail)
                self.assertNotIn("by all", detail)


if __name__ == "__main__":
    unittest.main()
