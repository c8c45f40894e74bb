"""A closed loop without a stated pace keeps its sessions busy."""

import re
import unittest

from support import CHECK_FAILED, CliTest

LOOP = """\
agents:
  - { group: replica, count: 3, stack: [raft] }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { outstanding: 4, closed_loop: true }
    workload: { start: 1s, %s }
"""


class ClosedLoop(CliTest):
    def loop(self, workload, *settings, **expected):
        overrides = [word for setting in settings for word in ("--set", setting)]
        return self.run_json(self.write("s.yaml", LOOP % workload), "--no-trace", "--out", "out", *overrides, **expected)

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

    def test_an_outage_before_the_last_completion_lowers_the_throughput(self):
        outage = "faults=[{behaviour: crash_recover, agents: replica, at: 1021ms, lasts: 3s, state: kept}]"
        for workload in "requests: 24", "requests: 24, duration: 1h", "requests: 99":
            with self.subTest(workload):
                result = self.loop(workload, outage)
                figures, last = result["performance"], result["work_timing"]["requests"]["active_until_ns"] / 1e9
                self.assertGreater(last, 4)
                self.assertAlmostEqual(figures["completed"] / (last - 1), figures["completed_per_s"], delta=0.05)

    def test_a_halt_counts_until_the_end_of_the_duration_or_of_the_run(self):
        halt = "faults=[{behaviour: crash, agents: replica, at: 1100ms}]"
        for workload, seconds in ("requests: 999, duration: 2s", 2), ("requests: 999", 29):
            with self.subTest(workload):
                figures = self.loop(workload, halt, "stop_at=30s", code=CHECK_FAILED)["performance"]
                self.assertAlmostEqual(figures["completed"] / seconds, figures["completed_per_s"], delta=0.05)

    def test_a_halt_counts_until_the_clients_crash(self):
        halt = ("faults=[{link: partition, between: [replica, client], at: 1100ms, until: 10s},"
                " {behaviour: crash, agents: client, at: 9s}]")
        figures = self.loop("requests: 999", halt)["performance"]
        self.assertAlmostEqual(figures["completed"] / 8, figures["completed_per_s"], delta=0.05)

    def test_only_stop_at_leaves_the_requests_of_a_running_loop_out(self):
        self.assertEqual(0, self.loop("duration: 1h", "stop_at=1100ms")["work"]["requests"]["open"])
        faults = ("faults=[{behaviour: crash_recover, agents: replica, at: 1010ms, lasts: 20s, state: kept},"
                  " {behaviour: crash, agents: replica, at: 22s}]")
        self.assertEqual(8, self.loop("duration: 22s", faults, code=CHECK_FAILED)["work"]["requests"]["open"])

    def test_no_end_rule_takes_a_second_stall_for_the_end_of_the_work(self):
        rotation = ("agents.replica.stack=[hotstuff]", "agents.replica.count=4", "platform={star: {latency: 20ms}}",
                    "faults=[{behaviour: crash, agents: 'replica[0]', at: 2s}]")
        self.assertEqual(80, self.loop("requests: 40", *rotation)["work"]["requests"]["completed"])
        whole, shortened = (self.loop("requests: 40", *rotation, "stop_at=13s", *end) for end in ([], ["stop_after_work=1s"]))
        self.assertEqual(whole["work"], shortened["work"])

    def test_a_duration_that_is_cut_short_is_reported(self):
        missing = re.search(r"not offered: about (\d+)", str(self.loop("duration: 200ms", "stop_at=1100ms")["notes"]))
        self.assertAlmostEqual(8 * 100 / 4, int(missing[1]), delta=8)  # within one request per session

    def test_a_stated_pace_keeps_its_rate(self):
        for workload in "requests: 5, every: 100ms", "requests: 5, rate: 20/s":
            with self.subTest(workload):
                result = self.loop(workload)
                self.assertAlmostEqual(20, result["performance"]["completed_per_s"])
                self.assertIn("does not measure the peak throughput", str(result["notes"]))


if __name__ == "__main__":
    unittest.main()
