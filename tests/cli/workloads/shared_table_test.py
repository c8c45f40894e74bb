"""Groups and runs that use one table get what a reading of their own would give them."""

import json
import unittest

from support import OK, USAGE, CliTest

LOG = "time (s),user\n" + "".join(f"{i},{user}\n" for i, user in enumerate("aabbca" * 2))
BUYERS = """\
agents:
  - { group: bidder, count: 2, stack: [bidder] }
  - { group: first, stack: [auctioneer], auctioneer: { tasks: tasks.csv }, workload: { requests: 1 } }
  - { group: second, stack: [auctioneer], auctioneer: { tasks: tasks.csv }, workload: { requests: 1 } }
"""


def clients(*users):
    return "agents:\n  - { group: r, count: 3, stack: [raft] }\n" + "".join(
        f"  - {{ group: c{i}, stack: [consensus_client],\n"
        f"      workload: {{ replay: {{ file: log.csv, where: {{ user: {user} }} }} }} }}\n"
        for i, user in enumerate(users))


class SharedTable(CliTest):
    def test_each_group_gets_its_own_rows(self):
        self.write("log.csv", LOG)
        result = self.run_json(self.write("s.yaml", clients("a", "b", "c", "a")))
        self.assertEqual(6 + 4 + 2 + 6, result["work"]["requests"]["completed"])

    def test_each_point_of_a_sweep_gets_its_own_rows(self):
        self.write("log.csv", LOG)
        self.write("s.yaml", clients("a"))
        self.write("sweep.yaml", "scenario: s.yaml\nrepetitions: 2\n"
                                 "parameters: [{ grid: { agents.c0.workload.replay.where.user: [a, b, c] } }]\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", "1"))
        exported = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--format", "jsonl"))
        runs = [json.loads(line) for line in exported.printed.splitlines()]
        self.assertEqual([2, 2, 4, 4, 6, 6], sorted(run["metrics"]["metrics.requests"]["value"] for run in runs))

    def test_hundreds_of_groups_can_select_from_one_table(self):
        self.write("log.csv", LOG)
        result = self.run_json(self.write("s.yaml", clients(*"abc" * 70)))
        self.assertEqual(70 * 12, result["work"]["requests"]["completed"])

    def test_an_error_in_a_row_is_shown_at_each_group_that_uses_it(self):
        self.write("tasks.csv", "operations,within\n1Mf,1s\n1Mf,0s\n")
        errors = self.expect(USAGE, self.conclave("validate", self.write("s.yaml", BUYERS))).stderr
        for line in (3, 4):
            self.assertRegex(errors, rf"s.yaml:{line}:\d+: error: tasks.csv, line 3, column 2: ")


if __name__ == "__main__":
    unittest.main()
