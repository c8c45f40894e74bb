"""Entries of `after` that could be a position or a name."""

import unittest

from support import USAGE, CliTest

TEAM = """\
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], workload: { requests: 1 }, job_owner: { job: JOB } }
"""
NUMBERED = "{ graph: [{ name: 1, work: 9Mf }, { name: 2, work: 1Mf }, { name: 3, after: AFTER }] }"


class NumberedTasks(CliTest):
    def job(self, job: str) -> dict:
        return self.run_json(self.write("s.yaml", TEAM.replace("JOB", job)), "--out", "out")

    def test_a_position_that_names_another_task_is_refused(self) -> None:
        for job in (NUMBERED, NUMBERED.replace("name: 1", "name: '1'").replace("name: 3", "name: '3'")):
            file = self.write("s.yaml", TEAM.replace("JOB", job.replace("AFTER", "[1]")))
            self.assertIn("the task named `1` is at position 0", self.expect(USAGE, self.conclave("run", file)).stderr)

    def test_quoted_names_and_generated_positions_are_not_ambiguous(self) -> None:
        self.assertEqual([], self.job(NUMBERED.replace("AFTER", "['2']"))["warnings"])
        self.run_json("out/scenario.yaml", "--strict")
        self.write("job.dot", "digraph { 1 -> 2 -> 3 }")
        self.assertEqual([], self.job("{ file: job.dot, work: 1Mf }")["warnings"])
        self.run_json("out/scenario.yaml", "--strict")

    def test_a_single_predecessor_needs_no_list(self) -> None:
        runs = [self.job(NUMBERED.replace("AFTER", after)) for after in ("[0]", "0", "'1'")]
        self.assertEqual(1, len({run["fingerprint"] for run in runs}))


if __name__ == "__main__":
    unittest.main()
