"""A closed loop without a stated pace keeps its sessions busy."""

import re
import unittest

from support import CliTest

LOOP = """\
edition: 4
agents:
  - { group: replica, count: 3, stack: [raft] }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { outstanding: 4, closed_loop: true }
    workload: { start: 1s, %s }
"""


class ClosedLoop(CliTest):
    def loop(self, workload, *settings):
        overrides = [word for setting in settings for word in ("--set", setting)]
        return self.run_json(self.write("s.yaml", LOOP % workload), "--no-trace", "--out", "out", *overrides)

    def test_the_sessions_are_the_throughput_times_the_latency(self):
        for workload, *settings in (("requests: 400",), ("duration: 400ms",), ("duration: 400ms, requests: 1000000",),
                                    ("duration: 1h, requests: 400",), ("payload: 1kB", "stop_at=1400ms"),
                                    ("duration: 400ms, payload: 10kB, sizes: exponential", "agents.replica.stack=[pbft]",
                                     "agents.replica.count=4")):
            with self.subTest(workload):
                result = self.loop(workload, *settings, "strict=true")
                figures = result["performance"]
                self.assertAlmostEqual(8, figures["completed_per_s"] * figures["latency_ns"]["mean"] / 1e9, delta=0.16)
                self.assertLessEqual(result["metrics"]["requests"], result["work"]["requests"]["completed"] + 8)
                self.assertEqual([], [note for note in result["notes"] if not note.startswith("assumed")])

    def test_both_ends_both_executors_and_the_recorded_scenario_agree(self):
        fingerprint = self.loop("duration: 100ms", "stop_at=2s", "executor=exact")["fingerprint"]
        self.assertEqual(fingerprint, self.run_json("out/scenario.yaml")["fingerprint"])
        self.assertEqual(fingerprint, self.loop("requests: 100", "stop_at=2s", "executor=windowed")["fingerprint"])

    def test_the_loop_resumes_after_its_client_was_down(self):
        for state in ("kept", "lost"):
            for at in ("900ms", "1010ms"):
                with self.subTest(state=state, at=at):
                    fault = f"faults=[{{behaviour: crash_recover, agents: client, at: {at}, until: 1100ms, state: {state}}}]"
                    self.assertGreater(self.loop("duration: 600ms", fault)["work"]["requests"]["completed"], 700)

    def test_a_stall_until_the_end_of_the_duration_lowers_the_throughput(self):
        result = self.loop("duration: 200ms", 'faults=[{behaviour: crash, agents: "replica[leader]", at: 1100ms}]')
        self.assertAlmostEqual(8 / 0.004 / 2, result["performance"]["completed_per_s"], delta=8 / 0.2)

    def test_a_duration_that_is_cut_short_is_reported(self):
        missing = re.search(r"not offered: about (\d+)", str(self.loop("duration: 200ms", "stop_at=1100ms")["notes"]))
        self.assertAlmostEqual(8 * 100 / 4, int(missing[1]), delta=8)  # within one request per session

    def test_a_stated_pace_and_an_earlier_edition_keep_their_rate(self):
        for workload, *settings in (("requests: 5, every: 100ms",), ("requests: 5, rate: 20/s",), ("requests: 5", "edition=3")):
            with self.subTest(workload):
                result = self.loop(workload, *settings)
                self.assertAlmostEqual(20, result["performance"]["completed_per_s"])
                self.assertIn("does not measure the peak throughput", str(result["notes"]))


if __name__ == "__main__":
    unittest.main()
