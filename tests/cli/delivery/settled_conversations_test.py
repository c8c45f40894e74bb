"""Settled conversations are freed, and keep their guarantees when they begin again."""

import json
import unittest

from sizes import only_in_full
from support import CHECK_FAILED, CliTest

# Each request writes twice to one of 300 accounts, so a conversation is used again after it has been freed.
LEDGER = '''\
import conclave


@conclave.message(name="entry")
class Entry:
    account: int
    position: int


@conclave.protocol("ledger", traits=conclave.Traits(promises=[]))
class Ledger(conclave.Agent):
    """writes to many accounts"""

    def on_request(self, number, payload_bytes):
        for position in 2 * number, 2 * number + 1:
            self.send(1, Entry(number % 300, position))

    def on_message(self, sender, message):
        pass
'''
REQUESTS = 650
NOISE = [{"link": "loss", "probability": "5%"}, {"link": "duplicate", "probability": "10%"},
         {"link": "reorder", "probability": "10%", "spread": "100ms"}]
LOST_RELEASES = {"link": "loss", "kinds": ["sequenced_release"]}


def restart(agent, state):
    """It follows the first release."""
    return {"behaviour": "crash_recover", "agents": agent, "at": "2900ms", "until": "2950ms", "state": state}


class SettledConversations(CliTest):
    def simulate(self, layers, faults, **options):
        self.write("ledger.py", LEDGER)
        group = {"stack": [*layers, "witness", "ledger"], **options}
        scenario = {"python": ["ledger.py"], "messages": [{"conversation": "account"}], "faults": faults, "stop_at": "60s",
                    "agents": [{"group": "a", "workload": {"requests": REQUESTS, "every": "10ms"}, **group},
                               {"group": "b", **group}]}
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--trace", "--out", "run")

    def count_in_trace(self, text):
        return (self.folder / "run/trace.jsonl").read_text().count(text)

    def assert_each_arrives_once(self, result):
        delivery = result["outcome"]["delivery"]
        self.assertEqual((2 * REQUESTS, 0), (delivery["delivered"], delivery["duplicates"]))
        self.assertGreater(self.count_in_trace("sequenced_release"), 0)

    def test_order_holds_under_loss_duplication_and_reordering(self):
        for order in "fifo", "per_key", "conversations":
            with self.subTest(order):
                self.assert_each_arrives_once(self.simulate(["exactly_once", order], NOISE))

    def test_a_conversation_begins_again_without_its_release(self):
        self.assert_each_arrives_once(self.simulate(["exactly_once", "fifo"], [*NOISE, LOST_RELEASES]))

    def test_a_late_copy_of_a_freed_conversation_is_not_delivered(self):
        """`at_least_once` passes each retransmission on, and the first attempts arrive 3 s late."""
        late = {"link": "slow", "by": "3s", "probability": "10%", "kinds": ["entry"]}
        self.assert_each_arrives_once(self.simulate(["at_least_once", "fifo"], [late]))

    def test_restarts_from_disk_lose_and_repeat_nothing(self):
        for agent in "a", "b":
            with self.subTest(agent):
                result = self.simulate(["exactly_once", "fifo"], [*NOISE, restart(agent, "disk")],
                                       exactly_once={"durable": True}, disk={"sync": "1ms"})
                delivery = result["outcome"]["delivery"]
                self.assertEqual((0, 0), (delivery["unsettled"], delivery["duplicates"]))
                self.assertGreater(self.count_in_trace("sequenced_release"), 0)

    def test_a_receiver_without_state_continues_each_conversation(self):
        result = self.simulate(["exactly_once", "fifo"], [*NOISE, restart("b", "lost")])
        self.assertEqual(0, result["outcome"]["delivery"]["unsettled"])
        self.assertGreater(self.count_in_trace("sequenced_release"), 0)

    @only_in_full
    def test_a_stack_that_frees_nothing_has_no_limit_either(self):
        """At most 1,048,576 conversations may wait at a gap."""
        for layers in ["fifo"], ["exactly_once", "per_key", "fifo"]:
            with self.subTest(layers):
                stack = [*layers, "traffic"]
                workload = {"requests": 1_050_000, "every": "100us"}
                agents = [{"group": "a", "stack": stack, "traffic": {"to": "b"}, "workload": workload},
                          {"group": "b", "stack": stack}]
                file = self.write("s.yaml", json.dumps({"messages": [{"conversation": "number"}], "agents": agents}))
                self.assertEqual(1_050_000, self.run_json(file, "--no-trace", timeout=600)["outcome"]["delivery"]["delivered"])

    def test_the_checker_remembers_an_open_conversation_among_many_settled_ones(self):
        scenario = self.write("s.yaml", """\
agents:
  - { group: a, stack: [traffic], traffic: { to: b, conversations: 2000 }, workload: { requests: 4100, every: 1ms } }
  - { group: b, stack: [traffic] }
faults: [{ link: slow, by: 4s, when: { nth: 2 } }]
checks: [fifo_order]
""")
        self.run_json(scenario, code=CHECK_FAILED)


if __name__ == "__main__":
    unittest.main()
