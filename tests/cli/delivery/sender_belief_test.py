"""A message that is confirmed and then lost fails `sender_belief`, however the run ends."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

LIAR = {"behaviour": "false_ack", "agents": "peer[2]", "probability": "50%"}


class SenderBelief(CliTest):
    def result(self, code, *layers, **sections):
        peers = {"group": "peer", "count": 3, "stack": ["exactly_once", *layers, "traffic"], "exactly_once": {"confirm": True},
                 "workload": {"requests": 20, "every": "10ms"}}
        scenario = {"agents": [peers], "checks": [{"sender_belief": {"faulty": True}}], **sections}
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--cause-runs=0", code=code)

    def test_a_false_confirmation_fails(self):
        for layers, end in ((), {}), ((), {"stop_at": "2s"}), (("fifo",), {}):
            with self.subTest(layers=layers, end=end):
                self.assertEqual(["assumed_values"], [each["kind"] for each in self.result(OK, *layers, **end)["advisories"]])
                checks = self.result(CHECK_FAILED, *layers, faults=[LIAR], **end)["checks"]
                self.assertEqual(["sender_belief"], [check["name"] for check in checks if check["verdict"] == "fail"])
                self.assertEqual(0, checks[0]["cases"]["undecided"])

    def test_a_run_that_ends_while_an_order_may_hold_the_message_says_so(self):
        result = self.result(OK, "fifo", faults=[LIAR], stop_at="2s")
        self.assertIn("unjudged_cases", [each["kind"] for each in result["advisories"]])
        self.assertNotIn("all delivered", result["checks"][0]["detail"])


if __name__ == "__main__":
    unittest.main()
