"""`--strict` accepts the warnings that a scenario states, and its advice accepts nothing else."""

import json
import re
import unittest
from xml.etree import ElementTree

from support import CHECK_FAILED, OK, SMALL, CliTest

SOUND = SMALL.split("checks:")[0].replace("client, count: 1", "client, count: 2") + "checks: [agreement]\n"
LATE = SOUND.replace("[agreement]", "[agreement, { progress: { within: 1ms } }]")
STALL, IDLE = "{ behaviour: crash, agents: replica, at: 150ms }", "{ link: loss, kinds: [new_view] }"
FORK = '{ behaviour: two_faced, agents: "replica[0..1]" }'


def faults(*entries):
    return f"faults: [{', '.join(entries)}]\n"


def swarm(entry):
    return f"swarm: {{ of: replica, faults: 1, draw: [{entry}] }}\n"


class Strict(CliTest):
    def said(self, code, text, command="test --strict"):
        self.write("s.yaml", text)
        return self.expect(code, self.conclave(*command.split(), "s.yaml")).stdout

    def advice(self, text, command="test --strict"):
        return re.search(r"the scenario: (expect: .*\n)", self.said(CHECK_FAILED, text, command))[1]

    def test_the_advised_line_accepts_its_warning_and_no_other(self):
        line = "expect: {warnings: [idle_link_fault]}\n"
        for command in ("run --strict", "run --strict --seeds 2", "test --strict"):
            with self.subTest(command):
                self.assertEqual(line, self.advice(SOUND + faults(IDLE), command))
                self.said(OK, SOUND + faults(IDLE) + line, command)
                self.assertIn("still open", self.said(CHECK_FAILED, SOUND + faults(IDLE, STALL) + line, command))
        for code, stated in ((CHECK_FAILED, ""), (OK, line)):
            self.said(code, SOUND + faults(IDLE) + stated, "explore --strict --schedules 60")

    def test_the_advice_keeps_what_the_scenario_expects(self):
        own = 'expect: {verdict: pass, values: {metrics.messages_sent: "> 5"}'
        for command in ("run --strict", "test --strict"):
            self.assertEqual(own + ", warnings: [idle_link_fault]}\n", self.advice(SOUND + faults(IDLE) + own + " }", command))

    def test_an_advised_failure_hides_no_other_violation(self):
        line = self.advice(LATE + "expect: {}")
        for command in ("test", "test --strict"):
            self.said(OK, LATE + line, command)
            self.assertIn("agreement: slot", self.said(CHECK_FAILED, LATE + faults(FORK) + line, command))

    def test_an_expected_failure_with_warnings_passes_and_gets_a_better_line(self):
        for text, more in ((SOUND + faults(IDLE), ""), (LATE + faults(IDLE, FORK), ", checks: { agreement: fail }")):
            said = self.said(OK, text + f"expect: {{ verdict: fail, because: x{more} }}")
            self.assertNotIn("warning", self.said(OK, text + re.search(r"the scenario: (expect: .*)", said)[1]))

    def test_only_a_failing_run_meets_an_expected_failure(self):
        for text, more in ((SOUND, ""), (SOUND + faults(IDLE), ", warnings: [idle_link_fault]")):
            said = self.said(CHECK_FAILED, text + f"expect: {{ verdict: fail, because: x{more} }}")
            self.assertIn("expected fail, found pass", said)

    def test_a_failure_without_a_name_accepts_no_violation(self):
        text = LATE + "expect: { verdict: fail, because: a warning }"
        self.assertEqual("expect: {because: a warning, checks: {progress: fail}}\n", self.advice(text))
        self.assertIn("warning: `progress` fails, and `expect.checks` does not name it", self.said(OK, text, "test"))

    def test_a_warning_of_some_seeds_is_optional(self):
        text, command = SOUND + faults("{ link: duplicate, probability: 0.4% }"), "test --strict --seeds 6"
        line = self.advice(text + "expect: {}", command)
        self.assertIn("optional idle_link_fault", line)
        self.said(OK, text + line, command)

    def test_an_earlier_record_of_a_strict_failure_holds(self):
        self.said(OK, SOUND + faults(IDLE) + "expect: { warnings: [idle_link_fault] }", "test --update")
        entry = (self.folder / "expected.txt").read_text().splitlines()[-1]
        self.write("expected.txt", "# s.yaml fails: strict\n" + entry.replace(" pass ", " fail "))
        for stated in ("", "expect: { verdict: fail, because: x }", "expect: { warnings: [idle_link_fault] }"):
            self.said(OK, SOUND + faults(IDLE) + stated)

    def test_a_swarm_reports_lost_work(self):
        text = SOUND + "promised_checks: false\n" + swarm(STALL)  # otherwise `progress` fails the run
        self.assertRegex(self.said(OK, text, "swarm --seeds 2 --junit j.xml"),
                         r"(?s)warning in 2 runs.*only 4 of 6 requests.*2 passed, 0 failed; 2 with warnings")
        self.assertIn("only 4 of 6 requests", ElementTree.parse(self.folder / "j.xml").findtext(".//system-err"))
        line = self.advice(text, "swarm --seeds 2 --strict")
        for command in ("swarm --seeds 2 --strict", "test --strict"):
            self.said(OK, text + line, command)

    def test_only_a_sampled_fault_may_be_idle(self):
        command = "swarm --seeds 1 --strict --json"
        outage = "outages: [{ host: host-3, at: 50ms, until: 60ms }]\n"
        self.assertEqual(1, json.loads(self.said(OK, SOUND + outage + swarm(IDLE), command))["idle_sampled_faults"])
        self.said(CHECK_FAILED, SOUND + faults(IDLE) + swarm("{ link: jitter, mean: 1ms }"), command)


if __name__ == "__main__":
    unittest.main()
