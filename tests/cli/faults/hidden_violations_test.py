"""A shipped scenario that violates safety still does if one of the agents concerned gets a harmless behaviour."""

import json
import unittest

import shipped
from sizes import count, in_both_sizes, sample
from support import PROJECT, USAGE, CliTest

LIVENESS = """catch_up completion conservation coverage deadlock delivery_recovery failure_detection job_stop main_returns
    membership_accuracy model_progress operations prediction progress tree auction_progress""".split()


def safety_violations(report):
    return [check for check in report["checks"] if check["state"] == "violated" and check["name"] not in LIVENESS]


class HiddenViolations(CliTest):
    def run_with(self, scenario, fault):
        """Returns None if the agent has a behaviour that cannot be combined with this one."""
        result = self.conclave("run", scenario, "--json", "--no-trace", "--cause-runs=0", "--set", f"faults[+]={{{fault}}}")
        return None if result.returncode == USAGE else json.loads(result.stdout)

    @in_both_sizes
    def test_a_negligible_delay_or_a_later_attack_hides_no_violation(self):
        compared = 0
        for scenario in sample((each for each in shipped.SCENARIOS if shipped.EXPECTED[each].verdict == "fail"), 4):
            report = shipped.report(scenario)
            for check in safety_violations(report)[:1]:
                subject = check["subject"]
                later = max((event["t"] for event in subject["events"]), default=round(report["sim_time_s"] * 1e9)) + 1_000_000
                for agent in subject["agents"][:2]:
                    for behaviour in ("delay, by: 1ns", f"replay, from: {later}ns"):
                        with self.subTest(scenario=str(scenario.relative_to(PROJECT)), agent=agent, behaviour=behaviour):
                            if changed := self.run_with(scenario, f"agents: '{agent}', behaviour: {behaviour}"):
                                self.assertIn(check["name"], [each["name"] for each in safety_violations(changed)])
                                compared += 1
        self.assertGreater(compared, count(10, 60))


if __name__ == "__main__":
    unittest.main()
