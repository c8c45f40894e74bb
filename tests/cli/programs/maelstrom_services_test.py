"""`seq-kv` may order a request that changes nothing in an old state."""

import unittest

from support import CHECK_FAILED, OK, CliTest

# A counter that ends every operation with a cas. For a read, the cas writes the value that was read.
COUNTER = """#!/usr/bin/python3 -S
import json, sys
pending = {}
def send(dest, **body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
def ask(state, **body):
    pending[number] = state
    send(sys.argv[1], key="sum", msg_id=number, **body)
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
        continue
    request, value = pending.pop(body["in_reply_to"]) if "in_reply_to" in body else (message, -1)
    asked = request["body"]
    if value is None:
        value = body.get("value", 0)
        ask((request, value), type="cas", to=value + asked.get("delta", 0), create_if_not_exists=True, **{"from": value})
    elif body["type"] == "cas_ok":
        result = {"value": value} if asked["type"] == "read" else {}
        send(request["src"], type=asked["type"] + "_ok", in_reply_to=asked["msg_id"], **result)
    else:
        ask((request, None), type="read")
"""


class SequentialStore(CliTest):
    def test_a_cas_that_changes_nothing_proves_no_freshness(self):
        node = self.write("node", COUNTER)
        node.chmod(0o755)
        command = ("maelstrom", "test", "-w", "g-counter", "--bin", node, "--node-count", 3, "--time-limit", 1, "--rate", 20,
                   "--no-trace")
        self.expect(OK, self.conclave(*command, "--", "lin-kv"))
        self.assertRegex(self.expect(CHECK_FAILED, self.conclave(*command, "--test-count", 20, "--", "seq-kv")).stdout, "✘ counter")


if __name__ == "__main__":
    unittest.main()
