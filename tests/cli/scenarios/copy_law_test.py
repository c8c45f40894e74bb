"""Beside a renamed, fault-free copy of its agents, a shipped scenario keeps the verdict of each check.

The law needs no expected value. It is tested in both orders, so the faults are once in the first instance and once in the second.
"""

import json
import shutil
import unittest

import yaml

import shipped
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

MESSAGES_MOST = 200_000


def renamed(value, groups):
    if isinstance(value, dict):
        return {renamed(key, groups) if "[" in key else key: inner if key == "stack" else renamed(inner, groups)
                for key, inner in value.items()}
    if isinstance(value, list):
        return [renamed(inner, groups) for inner in value]
    return f"other_{value}" if isinstance(value, str) and value.partition("[")[0] in groups else value


def can_be_copied(scenario):
    """The copy needs hosts of its own, and must be out of reach of the faults. The groups in users' code cannot be renamed."""
    star = isinstance(scenario["platform"], dict) and scenario["platform"].get("star")
    is_placed = any(group["hosts"] or "program" in group for group in scenario["agents"])
    is_named = all("agents" in fault or "between" in fault or "senders" in fault for fault in scenario["faults"])
    has_edge_list = any("file" in (group.get("overlay") or {}) for group in scenario["agents"])
    if has_edge_list:  # its file names the agents
        return False
    return star and is_named and not is_placed and not scenario["outages"] and not {"python", "overlays"} & set(scenario)


class CopyLaw(CliTest):
    def verdicts(self, folder, scenario):
        (folder / "doubled.yaml").write_text(json.dumps(scenario))
        result = self.conclave("run", folder / "doubled.yaml", "--json", "--no-trace", "--threads=1", "--cause-runs=0")
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        return json.loads(result.stdout)["checks"]

    def is_untested_by_chance(self, folder, scenario, second, check):
        """The second instance has other random numbers, so it may draw only reads, for example. It must then be untested
        alone as well, behind idle agents that keep its numbers, and with its faults if it has any."""
        if check["state"] != "vacuous" or (scenario["faults"] and second != scenario["agents"]):
            return False
        idle = {"group": "idle", "count": sum(group["count"] for group in second), "stack": ["traffic"]}
        alone = self.verdicts(folder, {**scenario, "agents": [idle, *second]})
        return any(each["name"] == check["name"] and each["state"] == "vacuous" for each in alone)

    @in_both_sizes
    def test_a_fault_free_copy_changes_no_verdict(self):
        files = [file for file in shipped.EXPECTED if not {"thousands", "published", "programs"} & set(file.parts)]
        compared = 0
        for file in sample(files, 8):
            scenario = yaml.load(shipped.resolved(file).read_text(), yaml.CSafeLoader)
            stored = shipped.resolved(file).parent
            if not can_be_copied(scenario) or json.loads((stored / "metrics.json").read_text())["messages_sent"] > MESSAGES_MOST:
                continue
            compared += 1
            folder = shutil.copytree(stored, self.folder / str(compared))
            scenario.pop("expect", None)
            scenario["platform"]["star"]["hosts"] *= 2
            own = scenario["agents"]
            copy = renamed(own, {group["group"] for group in own})
            for order, agents in (("first", own + copy), ("second", copy + own)):
                with self.subTest(scenario=f"{file.parent.name}/{file.name}", faults_in=order):
                    doubled = self.verdicts(folder, {**scenario, "agents": agents})
                    # A check that had nothing to examine can find something in the copy.
                    for alone, beside in zip(shipped.report(file)["checks"], doubled):
                        if alone.get("judged") and not self.is_untested_by_chance(folder, scenario, agents[len(own):], beside):
                            self.assertEqual(alone["state"], beside["state"], f"{alone['name']}: {beside['detail']}")
        self.assertGreater(compared, len(sample(files, 8)) // 2)


if __name__ == "__main__":
    unittest.main()
