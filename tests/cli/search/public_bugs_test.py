"""Each public bug that a search seldom finds has a known schedule, so a miss is the search's and not the model's."""

import unittest

from directed_methods_test import BUGS, SearchTest
from support import CHECK_FAILED, OK

# By model: the check that fails, the overrides, and the faults.
SCHEDULES = {
    "cuts_to_watermark": ("agreement", ["agents.client.workload={requests: 2, every: 1s}"], """
        {behaviour: crash_recover, agents: "broker[0]", from: 135ms, until: 3s},
        {behaviour: crash_recover, agents: "broker[1]", from: 150ms, until: 160ms}"""),
    "ignores_common_epoch": ("agreement", ["agents.client.workload={requests: 2, every: 1us}"], """
        {link: loss, senders: ["client[0]", "broker[0]"], receivers: ["broker[0]", "broker[2]"], until: 200ms},
        {behaviour: crash_recover, agents: "broker[0]", from: 150ms, until: 3s},
        {link: loss, senders: "broker[2]", from: 415ms, until: 2s}"""),
    "joins_at_watermark": ("agreement", ["agents.client.workload={requests: 3, every: 1s}"], """
        {link: loss, senders: "broker[0..1]", receivers: "broker[2]", from: 300ms, until: 3s},
        {link: loss, senders: "broker[2]", receivers: "broker[0]", from: 300ms, until: 3s},
        {behaviour: crash_recover, agents: ["broker[0]", "broker[3]"], from: 1035ms, until: 3s},
        {behaviour: crash_recover, agents: "broker[1]", from: 1450ms, until: 3s}"""),
    # The seed decides the elections, which this schedule relies on.
    "reused_context": ("linearizable", ["agents.client.workload={requests: 3, every: 2s}", "heal_at=8s", "stop_at=10s",
                                        "agents.client.store_client.script=rrr wwr", "seed=5"], """
        {link: slow, by: 3630ms, senders: "client[0]", receivers: "node[2]", when: {nth_on_link: 1}},
        {link: slow, by: 3030ms, senders: "node[1]", receivers: "node[2]", when: {fields: {context: CONTEXT}, nth_on_link: 1},
         kinds: [reused_context_appended]},
        {link: partition, between: ["node[2]", "node[0..1]"], from: 2100ms, until: 6s},
        {link: loss, senders: "client[1]", from: 1s, until: 2100ms}"""),
}


class KnownSchedules(SearchTest):
    def failed_checks(self, name, overrides, faults, code):
        changes = [f"--set={each}" for each in (*overrides, f"faults=[{' '.join(faults.split())}]")]
        report = self.run_json(BUGS / f"public/{name}.yaml", *changes, "--no-trace", "--cause-runs=0", code=code)
        self.assertNotIn("idle_link_fault", str(report))
        return [check["name"] for check in report["checks"] if check["verdict"] == "fail"]

    def test_the_schedule_breaks_the_model_and_spares_its_corrected_twin(self):
        for name, (check, overrides, faults) in SCHEDULES.items():
            with self.subTest(name):
                # The first read has the context 3001 with the bug, and 1 without it.
                self.assertIn(check, self.failed_checks(name, overrides, faults.replace("CONTEXT", "3001"), CHECK_FAILED))
                self.assertEqual([], self.failed_checks(f"{name}_fixed", overrides, faults.replace("CONTEXT", "1"), OK))


if __name__ == "__main__":
    unittest.main()
