"""A crash after all work is done changes no verdict of a shipped scenario."""

import json
import random
import re
import unittest

import shipped
from sizes import count, in_both_sizes, sample
from support import PROJECT, USAGE, CliTest

AGENTS_MAX = 100
NANOSECONDS = {"ns": 1, "us": 10**3, "ms": 10**6, "s": 10**9, "min": 60 * 10**9, "h": 3600 * 10**9}


def verdicts(report):
    """Leaves out a check that is promised only in a scenario without faults."""
    return [(check["name"], check["verdict"]) for check in report["checks"] if check["name"] != "auction_epsilon"]


class LateCrash(CliTest):
    def run_with(self, scenario, crashes):
        """Leaves out crashes of agents that the scenario has silenced already. Returns the report and the others."""
        changes = [word for crash in crashes for word in ("--set", crash)]
        result = self.conclave("run", scenario, "--json", "--no-trace", "--cause-runs=0", "--out", "out", *changes,
                               "--set", "expect.warnings[+]=optional fault_after_work",
                               "--set", "expect.warnings[+]=optional idle_behaviour")  # the agent may be down already
        if result.returncode == USAGE:
            accepted = [crash for crash in crashes if crash not in result.stderr]
            self.assertLess(len(accepted), len(crashes), result.stderr)
            return self.run_with(scenario, accepted)
        return json.loads(result.stdout), crashes

    def crashes(self, scenario):
        """The first agent of each group and a random one crash just before the end."""
        resolved = shipped.resolved(scenario).read_text()
        amount, unit = re.search(r"^stop_at: ([\d.]+)(\w+)", resolved, re.M).groups()
        at = round(float(amount) * NANOSECONDS[unit]) - 1000
        choice = random.Random(scenario.name)
        return [f'faults[+]={{behaviour: crash, agents: "{group}[{rank}]", at: {at}ns}}'
                for group, count in re.findall(r"group: (\w+),?\s+count: (\d+)", resolved)
                for rank in sorted({0, choice.randrange(int(count))})]

    def test_a_hierarchy_that_loses_its_electors_at_the_end_passes(self):
        self.run_json(self.write("late.yaml", """\
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 2 } }, workload: { requests: 1 } }
faults: [{ behaviour: crash, agents: "member[0..1]", at: 4999ms }]
stop_at: 5s
"""))

    @in_both_sizes
    def test_no_verdict_changes(self):
        compared = 0
        for scenario in sample(shipped.SCENARIOS, 12, 2):
            if sum(map(int, re.findall(r"\bcount: (\d+)", scenario.read_text()))) > AGENTS_MAX:
                continue
            with self.subTest(scenario=str(scenario.relative_to(PROJECT))):
                before = shipped.report(scenario)
                if any(work["open"] for work in before["work"].values()):
                    continue
                if "\nstop_at:" not in shipped.resolved(scenario).read_text():
                    continue  # a derived end waits for the consequences of any crash
                after, crashes = self.run_with(scenario, self.crashes(scenario))
                self.assertEqual(verdicts(before), verdicts(after), (crashes, after["checks"]))
                compared += bool(crashes)
        self.assertGreater(compared, count(5, 120))


if __name__ == "__main__":
    unittest.main()
