"""`conclave explore` is quiet about the protocols as they are shipped; tests/bugs/explore_test.py sees it find something."""

import json
import unittest

from support import OK, PROJECT, CliTest

CONSENSUS = PROJECT / "scenarios/consensus"
# `fifo` without a reliable layer cannot notice the loss of the last message.
# These scenarios pass because their losses end before their workload does.
OUTSIDE_THE_FAULT_MODEL = ("fifo_alone.yaml", "nak_storm.yaml")


class Quiet(CliTest):
    def test_no_alarm_about_shipped_protocols(self):
        for name, *options in (("pbft_4",), ("hotstuff_4",), ("tendermint_4",), ("raft_5",),
                               ("bracha_7", "--reliable", "--set", "faults=[]")):
            with self.subTest(name):
                result = self.conclave("explore", CONSENSUS / f"{name}.yaml", "--schedules", 10000, "--json", *options)
                report = json.loads(self.expect(OK, result).stdout)
                self.assertEqual(10000, report["schedules"])
                self.assertTrue(report["all_single"])

    def test_no_alarm_about_any_shipped_scenario_that_passes(self):
        explored = 0
        for listing in sorted(PROJECT.glob("scenarios/*/expected.txt")):
            folder = listing.parent
            if folder.name == "thousands":
                continue
            # Executions with heartbeats or external programs take 100 times as long as the others.
            schedules = 4 if folder.name in ("hierarchy", "pipeline", "programs") else 21
            options = ["--reliable"] if folder.name == "programs" else []  # these nodes never retransmit
            for name, verdict, *_ in (line.split() for line in listing.read_text().splitlines() if ".yaml " in line):
                if verdict != "pass" or name in OUTSIDE_THE_FAULT_MODEL:
                    continue
                with self.subTest(f"{folder.name}/{name}"):
                    result = self.conclave("explore", folder / name, "--method", "varied", "--schedules", schedules, *options)
                    if "a search at most 64" not in result.stderr and "has no `checks`" not in result.stderr:
                        self.expect(OK, result)
                        explored += 1
        self.assertGreater(explored, 150)


if __name__ == "__main__":
    unittest.main()
