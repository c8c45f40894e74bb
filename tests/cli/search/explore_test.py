"""`conclave explore` is quiet about the shipped protocols; tests/campaigns/bugs/explore_test.py sees it find something."""

import json
import unittest

import yaml

from consensus_protocols import BYZANTINE, PROTOCOLS
from sizes import FULL, count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, CliTest

CONSENSUS = PROJECT / "scenarios/consensus"

# Examples whose run passes, and whose bug a search is meant to find.
PLANTED = {"transactions_hasty.yaml"}


def changes_for_any_fault(file):
    """Changes the few scenarios in which a search would rightly find a violation."""
    if file.name == "study_review.yaml":  # without heartbeats, its members retransmit nothing
        return ["--set=agents.member.hierarchy_member.heartbeat=10s"]

    # These show that a replica catches up under load, which it cannot do in an idle group.
    if file.name not in ("pbft_catch_up.yaml", "simplex_state_transfer.yaml"):
        return []
    checks = yaml.safe_load(file.read_text())["checks"]
    checks.remove("catch_up")
    return [f"--set=checks={json.dumps(checks)}"]


class Quiet(CliTest):
    @in_both_sizes
    def test_no_alarm_about_shipped_protocols(self):
        schedules = count(200, 2500)
        smallest = [(f"{name}_{4 if name in BYZANTINE else 5}",) for name in PROTOCOLS]
        for name, *options in (*smallest, ("bracha_7", "--reliable", "--set", "faults=[]")):
            with self.subTest(name):
                result = self.conclave("explore", CONSENSUS / f"{name}.yaml", "--schedules", schedules, "--json", *options)
                report = json.loads(self.expect(OK, result).stdout)
                self.assertEqual(schedules, report["schedules"])
                if FULL:
                    self.assertNotIn("too few schedules", report["not_tried"].values())

    def test_fifo_alone_needs_reliable_links_only_for_conservation(self):
        def explore(*options, code=OK):
            result = self.conclave("explore", PROJECT / "scenarios/delivery/fifo_alone.yaml", "--schedules", 100, "--json",
                                   *options)
            return json.loads(self.expect(code, result).stdout)
        report = explore()
        self.assertEqual("reliable", report["fault_model"]["links"])
        self.assertIn("--lossy", "".join(report["warnings"]))
        self.assertEqual("conservation", explore("--lossy", code=CHECK_FAILED)["found"]["check"])
        for change in ("checks=[no_duplication, fifo_order]", "agents.peer.stack=[exactly_once, fifo, traffic]"):
            self.assertEqual("lossy", explore("--set", change)["fault_model"]["links"])

    @in_both_sizes
    def test_no_alarm_about_any_shipped_scenario_that_passes(self):
        explored = 0
        for listing in sorted(PROJECT.glob("scenarios/*/expected.txt")):
            folder = listing.parent
            if folder.name == "thousands":
                continue
            # Executions with heartbeats or external programs take 100 times as long as the others.
            schedules = count(2, 4) if folder.name in ("hierarchy", "pipeline", "programs") else count(4, 13)
            options = ["--reliable"] if folder.name == "programs" else []  # these nodes never retransmit
            records = [line.split() for line in listing.read_text().splitlines() if ".yaml " in line]
            for name in sample((name for name, verdict, *_ in records if verdict == "pass" and name not in PLANTED), 40):
                with self.subTest(f"{folder.name}/{name}"):
                    result = self.conclave("explore", folder / name, "--method", "timed", "--schedules", schedules, *options,
                                           *changes_for_any_fault(folder / name))
                    if "a search at most 64" not in result.stderr and "has no `checks`" not in result.stderr:
                        self.expect(OK, result)
                        explored += 1
        self.assertGreater(explored, count(10, 150))


if __name__ == "__main__":
    unittest.main()
