"""A handler that a stop ends has not finished, so `record` decides what becomes of its message."""

import json
import unittest

from python_support import PythonTest
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK

AGENTS = """
    import time

    @conclave.message
    class Order:
        seconds: int

    class Mine(Base):
        def on_start(self):
            for name in ("busy", "awaiting", "blocking"):
                for seconds in ORDERS:
                    self.send(self.group(name)[0], Order(seconds))

        def on_message(self, sender, order):
            if order.seconds:
                self.note(int(self.now))

    @conclave.protocol("busy")
    class Busy(Base):
        def on_message(self, sender, order):
            self.spend(order.seconds)
            self.send(sender, order)

    @conclave.protocol("awaiting")
    class Awaiting(Base):
        async def on_message(self, sender, order):
            await asyncio.sleep(order.seconds)
            self.send(sender, order)

    @conclave.protocol("blocking", blocking=True)
    class Blocking(Base):
        def on_message(self, sender, order):
            time.sleep(order.seconds)
            self.send(sender, order)
    """
WORKERS = ("busy", "awaiting", "blocking")


def stops(at, behaviour="process_kill"):
    return [{"behaviour": behaviour, "agents": name, "at": at, "lasts": "100ms"} for name in WORKERS]


class StoppedHandlers(PythonTest):
    def outcome(self, record, failures, layers=(), orders=(5,), agents=AGENTS, **more):
        """The seconds at which the replies arrive, and the numbers of lost and of repeated messages."""
        groups = [{"group": name, "count": 1, "stack": ["exactly_once", *layers, "witness", name], "disk": {"sync": "1ms"},
                   "exactly_once": {"durable": True, "record": record}} for name in ("mine", *WORKERS)]
        self.define(agents.replace("ORDERS", str(orders)), scenario=json.dumps({
            "seed": 1, "python": ["mine.py"], "platform": {"star": {"hosts": 4}}, "agents": groups,
            "stop_at": "60s", "checks": ["no_duplication", "conservation"], **more}))
        report = self.simulate("--trace", code=CHECK_FAILED if failures else OK)
        self.assertEqual(failures, [check["name"] for check in report["checks"] if check["verdict"] == "fail"])
        durable = report["outcome"]["delivery"]["durable"]
        return [int(each["record"]["text"]) for each in self.emitted("noted")], durable["lost"], durable["repeated"]

    def assert_done_again(self, outcome, repeated=0):
        self.assertEqual((3, 0, repeated), (len(outcome[0]), *outcome[1:]))
        self.assertGreaterEqual(min(outcome[0]), 6)

    @in_both_sizes
    def test_the_three_values_of_record_differ(self):
        for layers, faults in sample((([], stops("1s")), (["fifo"], stops("1s", "power_failure"))), 2):
            self.assert_done_again(self.outcome("with_step", [], layers, faults=faults))
            self.assert_done_again(self.outcome("after_step", ["no_duplication"], layers, faults=faults), repeated=3)
            self.assertEqual(([], 3, 0), self.outcome("before_step", ["conservation"], layers, faults=faults))

    def test_a_handler_that_has_returned_is_done(self):
        for record in ("after_step", "before_step"):
            self.assertEqual(([5, 5, 5], 0, 0), self.outcome(record, [], faults=stops("7s")))

    def test_a_waiting_handler_survives_compactions_and_two_stops(self):
        self.assert_done_again(self.outcome("with_step", [], orders=(5, *[0] * 70), faults=stops("1s") + stops("2s")))

    def test_an_outage_loses_the_writes_of_its_step(self):
        outages = [{"host": f"host-{number}", "at": "1s", "until": "1100ms"} for number in (1, 2, 3)]
        self.assert_done_again(self.outcome("with_step", [], outages=outages))
        self.assertGreater(min(each["t"] for each in self.emitted("disk_written") if each["agent"] == 1), 10**9)

    def test_a_message_that_waits_for_receive_is_not_done(self):
        reading = AGENTS.replace("async def on_message(self, sender, order):", "async def main(self):").replace(
            "await asyncio.sleep(order.seconds)", "await asyncio.sleep(5); sender, order = await self.receive()")
        self.assert_done_again(self.outcome("with_step", [], agents=reading, faults=stops("1s") + stops("20s")))


if __name__ == "__main__":
    unittest.main()
