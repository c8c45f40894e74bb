"""Restarts that lose the memory, explanations that end at the violation, and regression tests that survive an edit."""

import json
import shutil
import unittest

from sizes import in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

BOOKING = """\
import asyncio
import conclave

@conclave.message
class Book:
    order: int

@conclave.protocol("service")
class Service(conclave.Agent):
    booked = 0

    @conclave.on(Book)
    def book(self, sender, message):
        self.booked += 1
        return message

@conclave.protocol("customer")
class Customer(conclave.Agent):
    async def main(self):
        for order in range(3):
            while True:
                try:
                    await self.ask(0, Book(order), timeout=1)
                    break
                except asyncio.TimeoutError:
                    pass

@conclave.checker("once", traits=conclave.Traits(checks="safety"))
class Once(conclave.Checker):
    @conclave.invariant(Service, "booked")
    def count(self, states):
        self.require(states[0].booked <= 3, "an order is booked twice")
"""
SCENARIO = """\
seed: 1
python: [booking.py]
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: service, count: 1, stack: [service] }, { group: customer, count: 1, stack: [customer] }]
faults: [FAULT]
stop_at: 20s
checks: [once]
"""
DELAY = "{ link: slow, by: 1s, senders: service, kinds: [booking_book], when: { fields: { order: 2 }, nth_on_link: 1 } }"


class LostState(CliTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(PROJECT / "tests/campaigns/bugs/services", self.folder, dirs_exist_ok=True)

    def explore(self, name, bug, schedules, *options, code=OK):
        result = self.conclave("explore", f"{name}.yaml", "--json", "--jobs=1", "--schedules", schedules,
                               f"--set=agents.node.{name}.bug={bug}", *options)
        return json.loads(self.expect(code, result).stdout)

    def test_a_trait_or_an_option_asks_for_it(self):
        for name, bug, *options in (("outbox", "dual_write"), ("status_feed", "sequence_reset", "--lost-state=node")):
            found = self.explore(name, bug, 600, *options, code=CHECK_FAILED)["found"]
            self.assertIn("state: lost", "".join(found["faults"]))
            self.assertIn("it loses its memory, and restarts after", "".join(found["causes"]))

    @only_in_full
    def test_the_repaired_protocols_pass(self):
        self.assertGreater(self.explore("outbox", "none", 300)["tried"]["lost_state"], 10)
        tried = self.explore("status_feed", "none", 300, "--lost-state=node")["tried"]
        self.assertEqual((0, True), (tried["restarts"], tried["lost_state"] > 10))

    def test_it_is_named_first_if_nobody_asks(self):
        (kind, reason), *_ = self.explore("status_feed", "sequence_reset", 10)["not_tried"].items()
        self.assertEqual(("lost_state", True), (kind, "--lost-state GROUP" in reason))
        self.assertEqual("--without", self.explore("outbox", "dual_write", 10, "--without=lost_state")["not_tried"]["lost_state"])
        for options, problem in ((["--lost-state=nodes"], "`node`"), (["--lost-state=node", "--without=lost_state"], "exclude")):
            self.assertIn(problem, self.expect(USAGE, self.conclave("explore", "outbox.yaml", *options)).stderr)


class Kept(CliTest):
    def keep(self, fault):
        self.write("booking.py", BOOKING)
        self.write("booking.yaml", SCENARIO.replace("FAULT", fault))
        result = self.conclave("shrink", "booking.yaml", "--regression", "--json", "--jobs=1", "--out=kept/test.yaml")
        return json.loads(self.expect(CHECK_FAILED, result).stdout)["explanation"][-1]

    def test_an_explanation_ends_at_the_violation(self):
        *_, change, end = self.keep(DELAY)
        self.assertRegex(change, r"service\[0\] changes `booked` from 3 to 4.$")
        self.assertRegex(end, r"^The check fails at 1.0\d+ s, when service\[0\] handles `booking_book order=2` from customer")

    def test_an_explanation_says_what_a_restart_keeps(self):
        story = self.keep("{ behaviour: crash_recover, agents: customer, at: 1ms, lasts: 100ms }")
        self.assertIn("it keeps its memory and any waiting coroutines", story[0])

    @in_both_sizes
    def test_a_test_fails_until_the_bug_is_repaired(self):
        self.keep(DELAY)
        for old, new in sample([("timeout=1", "timeout=2"), ("range(3)", "range(10, 13)")], 2):
            self.write("booking.py", BOOKING.replace(old, new))
            self.expect(OK, self.conclave("run", "kept/test.yaml", "--no-trace"))
            printed = self.expect(CHECK_FAILED, self.conclave("test", "kept")).stdout
            self.assertRegex(printed, r"variation \d+ of 24 fails\s+once: .* booked twice\s+reproduce: .* --set 'faults=")
        self.write("booking.py", BOOKING.replace("self.booked += 1", "self.booked = max(self.booked, message.order + 1)"))
        self.assertNotIn("warning", self.expect(OK, self.conclave("test", "kept")).stdout)
        self.write("booking.py", BOOKING.replace("range(3)", "range(2)").replace("self.booked += 1", "pass"))
        self.assertRegex(self.expect(OK, self.conclave("test", "kept")).stdout, "warning: .*slow")


if __name__ == "__main__":
    unittest.main()
