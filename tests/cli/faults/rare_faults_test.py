"""The time between two failures does not lengthen a run, and a fault counts only from its first effect."""

import unittest

from support import CHECK_FAILED, USAGE, CliTest

RAFT = """\
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, start: 1s, duration: 5s } }
"""
FADING = """
import conclave

@conclave.behaviour("fading", traits=conclave.Traits(%s))
class Fading(conclave.Behaviour):
    clear: conclave.Duration = conclave.option("20s", "time between two fades")
    fade: conclave.Duration = conclave.option("100ms", "length of a fade")
"""
FAILING_TIMER = """
    def on_start(self):
        self.set_timer(1, 0.1)

    def on_timer(self, key):
        assert False, "the timer has fired"
"""


class RareFaults(CliTest):
    def result(self, fault, *arguments, more="", **options):
        return self.run_json(self.write("s.yaml", f"{RAFT}faults: [{{ {fault} }}]\n{more}"), "--no-trace", *arguments, **options)

    def texts(self, report, kind):
        return [each["text"] for each in report["advisories"] if each["kind"] == kind]

    def length_s(self, report):
        return report["stopped_at_ns"] / 1e9

    def test_rare_churn_ends_soon_and_says_that_nobody_left(self):
        report = self.result("behaviour: churn, agents: replica, up: 1h, down: 1s", "--strict", code=CHECK_FAILED)
        self.assertLess(self.length_s(report), 10)
        self.assertRegex(self.texts(report, "idle_behaviour")[0], "no agent left.*lower `up`")

    def test_a_long_failure_that_never_happens_does_not_prolong_the_run(self):
        for fault in "behaviour: churn, agents: replica, up: 1h, down: 20s", "link: burst_loss, good: 1h, bad: 20s":
            self.assertLess(self.length_s(self.result(fault)), 10)

    def test_open_work_still_waits_for_a_long_absence(self):
        report = self.result("behaviour: churn, agents: replica, up: { mean: 5s, distribution: fixed },"
                             " down: { mean: 20s, distribution: fixed }")
        self.assertGreater(self.length_s(report), 25)
        self.assertEqual(50, report["work"]["requests"]["completed"])

    def test_rare_bursts_end_soon_and_say_that_nothing_was_lost(self):
        for executor in ("exact", "windowed"):
            report = self.result("link: burst_loss, good: 1h, bad: 10ms", more=f"executor: {executor}")
            self.assertLess(self.length_s(report), 10)
            self.assertRegex(self.texts(report, "idle_link_fault")[0], "affected no message.*lower `good`")
            self.result("link: burst_loss, good: 1s, bad: 100ms", "--strict", more=f"executor: {executor}")

    def test_a_first_departure_after_the_work_gets_a_note(self):
        churn = 'behaviour: churn, agents: "replica[2]", up: { mean: %s, distribution: fixed }, down: 1s'
        note, = self.texts(self.result(churn % "6500ms", "--strict"), "fault_after_work")
        self.assertIn("first acted at 6.5 s, after all work had ended", note)
        self.assertEqual([], self.texts(self.result(churn % "3s", "--strict"), "fault_after_work"))

    def test_a_first_burst_after_the_work_gets_a_note(self):
        report = self.result("link: burst_loss, good: 2min, bad: 1s", more="stop_at: 5min")
        self.assertEqual(1, len(self.texts(report, "fault_after_work")))

    def test_a_users_fault_declares_its_intervals(self):
        fading = {"fault": 'behaviour: fading, agents: "replica[2]"', "more": "python: [fading.py]"}
        self.write("fading.py", FADING % "")
        self.assertGreater(self.length_s(self.result(**fading)), 45)
        self.write("fading.py", FADING % 'intervals=["clear"]')
        self.assertLess(self.length_s(self.result(**fading)), 10)
        self.write("fading.py", FADING % 'intervals=["claer"]')
        self.assertIn("did you mean `clear`", self.expect(USAGE, self.conclave("run", "s.yaml")).stderr)

    def test_a_users_fault_declares_what_switches_it_off(self):
        self.write("fading.py", FADING % 'intervals=["clear"], off_if="fade is 0s"')
        for option, warnings in (("fade: 0ms", 0), ("probability: 0%", 0), ("fade: 1ms", 1)):
            report = self.result(f'behaviour: fading, agents: "replica[2]", {option}', more="python: [fading.py]")
            self.assertEqual(warnings, len(self.texts(report, "idle_behaviour")), option)

    def test_a_probability_of_zero_keeps_the_timers_of_a_users_fault(self):
        fault = {"fault": 'behaviour: fading, agents: "replica[2]", probability: 0%', "more": "python: [fading.py]"}
        self.write("fading.py", FADING % 'intervals=["clear"]' + FAILING_TIMER)
        self.assertIn("the timer has fired", str(self.result(**fault, code=CHECK_FAILED)["checks"]))
        self.write("fading.py", FADING % 'off_if="probability is 0%"' + FAILING_TIMER)
        self.result(**fault)


if __name__ == "__main__":
    unittest.main()
