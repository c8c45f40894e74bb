"""Disks and overlays in Python protocols."""

import unittest

from python_support import SCENARIO, PythonTest
from support import CHECK_FAILED, PROJECT

ONE_DISK = SCENARIO.replace("count: 3, stack: [mine]", "count: 1, stack: [mine], disk: { sync: 10ms }")
PERSISTS = """
    @conclave.message
    class Stored:
        value: int

    @conclave.protocol("mine", persists=True)
    class Storing(Base):
        def stored(self):
            return [record.value for record in self.disk.recovered]

        def note(self, *values):
            super().note(round(self.now * 1000), *values)
"""
# Record 1 is synced, and records 2 and 3 are not.
WRITES = PERSISTS + """
        async def main(self):
            await asyncio.sleep(0.001)
            self.note("start", self.disk.restarts, self.stored())
            if self.now < 1:
                self.disk.write(Stored(1))
                await self.disk.sync()
                self.note("synced", len(self.disk))
                self.disk.write(Stored(2))
                self.disk.write(Stored(3))
"""
CALLBACKS = PERSISTS + """
        def on_start(self):
            for value in (1, 2):
                self.disk.write(Stored(value))
            self.disk.start_sync("same")
            self.disk.start_sync("same")

        def on_synced(self, key):
            self.note(key, bool(self.disk))
"""


def fault(text):
    return f"faults: [{{ agents: peer, behaviour: {text} }}]\n"


class Disks(PythonTest):
    def test_a_new_instance_reads_the_records_that_survived(self):
        for text, records in (("process_kill", [1, 2, 3]), ("power_failure, keeps: 0", [1]), ("power_failure, keeps: 1", [1, 2])):
            with self.subTest(text):
                self.define(WRITES, fault(f"{text}, at: 1s, until: 2s"), ONE_DISK)
                self.assertEqual(["1 start 0 []", "11 synced 1", f"2001 start 1 {records}"], self.notes())

    def test_a_stall_delays_a_sync(self):
        self.define(WRITES, fault("disk_stall, at: 0s, until: 500ms"), ONE_DISK)
        self.assertGreaterEqual(int(self.notes()[1].split()[0]), 500)

    def test_every_sync_calls_back_with_or_without_a_disk(self):
        self.define(CALLBACKS, "", ONE_DISK)
        self.assertEqual(["10 same True"] * 2, self.notes())
        self.define(CALLBACKS, "", ONE_DISK.replace(", disk: { sync: 10ms }", ""))
        self.assertEqual(["0 same False"] * 2, self.notes())

    def test_a_sync_ends_after_a_crash_that_keeps_the_state(self):
        crash = fault("crash_recover, at: 5ms, until: 100ms, state: kept")
        busy_without_disk = ONE_DISK.replace("disk: { sync: 10ms }", "handling: 10ms")
        for code, scenario, ends in ((CALLBACKS, ONE_DISK, 2), (WRITES, ONE_DISK, 1), (CALLBACKS, busy_without_disk, 2)):
            self.define(code, crash, scenario)
            self.assertEqual(ends, sum(int(note.split()[0]) >= 100 for note in self.notes()))

    def test_a_sync_takes_true_time(self):
        self.define(CALLBACKS, fault("clock_drift, rate: 3"), ONE_DISK)
        self.assertEqual(["30 same True"] * 2, self.notes())

    def test_a_barrier_holds_messages_and_compaction_replaces_records(self):
        self.define(PERSISTS + """
        def on_start(self):
            if self.disk.restarts:
                return self.note(self.stored())
            self.disk.write(Stored(1))
            self.disk.compact([Stored(7), Stored(8)])
            self.disk.barrier()
            self.send(self.id, Stored(2))
            self.disk.emit_held(Noted("held"))
            self.disk.send_unheld(self.id, Stored(3))

        def on_message(self, sender, message):
            self.note(message.value)
        """, fault("power_failure, at: 1s, until: 2s, keeps: 0"), ONE_DISK)
        self.assertEqual(["0 3", "held", "10 2", "2000 [7, 8]"], self.notes())

    def test_a_protocol_must_declare_that_it_persists(self):
        undeclared = CALLBACKS.replace(", persists=True", "")
        self.define(undeclared)
        self.assertIn("`persists=True`", self.failure())
        self.define(undeclared, fault("power_failure, at: 1s, until: 2s"), ONE_DISK)
        self.assertIn("`mine`", self.rejection())

    def test_a_power_failure_reveals_a_missing_sync_and_a_process_kill_does_not(self):
        scenario, unsynced = PROJECT / "scenarios/python/stored_votes.yaml", "agents.voter.voter.durability=none"
        self.run_json(scenario, "--no-trace")
        self.run_json(scenario, "--no-trace", "--set", unsynced,
                      "--set", "faults=[{ behaviour: process_kill, agents: voter, at: 500ms, lasts: 100ms }]")
        checks = self.run_json(scenario, "--no-trace", "--set", unsynced, code=CHECK_FAILED)["checks"]
        self.assertIn("candidate[0] and candidate[1] are both elected", checks[0]["detail"])

    def test_an_agent_may_have_attributes_of_the_same_names(self):
        self.define("""
            class Mine(Base):
                def on_start(self):
                    self.disk, self.neighbours = "own", []
                    self.note(self.disk)
        """, fault("crash_recover, at: 1s, until: 2s"))
        self.assertEqual(["own"] * 3, self.notes())


class Overlays(PythonTest):
    CODE = """
        class Mine(Base):
            def on_start(self):
                self.note(self.neighbours, self.neighbours_of(0))
    """

    def test_neighbours_are_those_of_the_overlay(self):
        ring = "count: 5, overlay: { small_world: { degree: 2, rewire: 0% } },"
        self.define(self.CODE, "", SCENARIO.replace("count: 3,", ring))
        self.assertEqual([f"{pair} (1, 4)" for pair in ((1, 4), (0, 2), (1, 3), (2, 4), (0, 3))], self.notes())

    def test_a_group_without_an_overlay_has_no_neighbours(self):
        self.define(self.CODE)
        self.assertIn("the group `peer` has no `overlay`", self.failure())


if __name__ == "__main__":
    unittest.main()
