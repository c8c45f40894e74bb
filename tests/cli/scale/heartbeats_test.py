"""A long run that consists mostly of heartbeats names the option that removes them."""

import unittest

from scale_support import ScaleTest, advisories, star
from sizes import only_in_full

OPTION = "agents.member.hierarchy_member.heartbeat"
LONG_TASKS = {
    "platform": star(51),
    "agents": [{"group": "member", "count": 50, "stack": ["hierarchy_member"], "hierarchy_member": {}},
               {"group": "owner", "count": 1, "stack": ["job_owner"],
                "job_owner": {"job": {"tasks": 40, "layers": 2, "work": "60Gf", "spread": "50%"}},
                "workload": {"requests": 7, "every": "2min"}}],
    "stop_at": "10h", "checks": [{"completion": {"within": "1h"}}]}


class Heartbeats(ScaleTest):
    def test_long_tasks_name_the_option(self):
        report = self.simulate(LONG_TASKS, "--strict")
        (note,) = advisories(report, "mostly_heartbeats")
        self.assertEqual([OPTION], note["values"]["options"])
        self.assertAlmostEqual(1, note["values"]["heartbeats"] / report["metrics"]["messages_by_kind"]["hierarchy_beat"],
                               delta=0.01)

    @only_in_full
    def test_only_an_idle_raft_group_names_it(self):
        for requests, every, options in ((10, "100s", [["agents.replica.raft.heartbeat"]]), (5500, "10ms", [])):
            report = self.simulate({
                "platform": star(51), "stop_at": "1h", "checks": ["progress"],
                "agents": [{"group": "replica", "count": 50, "stack": ["raft"]},
                           {"group": "client", "count": 1, "stack": ["consensus_client"],
                            "workload": {"requests": requests, "every": every}}]})
            self.assertGreater(report["metrics"]["messages_sent"], 500_000)
            self.assertEqual(options, [note["values"]["options"] for note in advisories(report, "mostly_heartbeats")])

    def test_the_advice_removes_the_note(self):
        self.assertEqual([], advisories(self.simulate(LONG_TASKS, "--strict", "--set", f"{OPTION}=3s"), "mostly_heartbeats"))


if __name__ == "__main__":
    unittest.main()
