"""The short summary names a role that nobody can hold, and an order that was never tested."""

import unittest

from support import OK, CliTest

TEAM = """\
agents:
  - group: member
    count: 4
    stack: [hierarchy_member]
    hierarchy_member:
      roles: [{ skill: build }, { skill: audit, criticality: 5, least: 70, needs: 90 }]
      profiles: [{ first: 0, count: 4, abilities: [90, 90, 55] }]
  - group: owner
    stack: [job_owner]
    job_owner: { job: { graph: [{ skill: build }, { skill: audit }] } }
    workload: { requests: 1 }
"""
PEERS = """\
agents:
  - group: peer
    count: 4
    stack: [exactly_once, conversations, traffic]
    conversations: { orders: [none, none, none, dependencies] }
    traffic: { conversations: 4, requires: 50% }
    workload: { requests: 30 }
"""


class UnmetSettings(CliTest):
    def summary(self, scenario: str) -> str:
        return self.expect(OK, self.conclave("run", self.write("s.yaml", scenario), "--strict")).stdout

    def test_a_vacant_role_is_named(self) -> None:
        self.assertIn("nobody can hold the role `audit` (criticality 5, `fallback: generalist`)", self.summary(TEAM))
        self.assertNotIn("nobody can hold", self.summary(TEAM.replace("55", "95")))

    def test_an_untested_order_is_named_with_the_setting_that_tests_it(self) -> None:
        for scenario, advice in ((PEERS, "{ pattern: all }"), (PEERS.replace("50%", "0%"), "{ requires: 50%, pattern: all }")):
            summary = self.summary(scenario)
            self.assertIn("- untested: dependency_order", summary)
            self.assertIn(advice, summary)
        self.assertIn("sets how many are used", self.summary(PEERS.replace("dependencies", "none, " * 8 + "partial")))
        for order in ("dependencies", "partial", "dag"):
            summary = self.summary(PEERS.replace("50%", "50%, pattern: all").replace("dependencies", order))
            self.assertRegex(self.conclave("run", "s.yaml", "--no-trace", "--verbose").stdout, "✔ dependency_order")
            self.assertNotRegex(summary, "untested|pattern")


if __name__ == "__main__":
    unittest.main()
