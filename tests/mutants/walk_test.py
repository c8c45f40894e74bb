"""Walks find mutants that need several exact faults, each from the scenario of its card without the faults.

CONCLAVE=build/tests/mutants/conclave_unmutated PYTHONPATH=tests/cli python3 tests/mutants/walk_test.py
"""

import json
import pathlib
import re
import subprocess
import unittest

from support import CHECK_FAILED, PROGRAM, PROJECT, CliTest


class Walks(CliTest):
    def explore(self, name, method):
        card = dict(re.findall(r"^set\((\w+) (.*)\)", (PROJECT / f"tests/mutants/consensus/{name}.cmake").read_text(), re.M))
        settings = ("faults=[]", "outages=[]", "heal_at=0s", "promised_checks=false", f"checks=[{card['checker']}]")
        changes = [f"--set={each}" for each in settings]
        command = [str(pathlib.Path(PROGRAM).with_name(f"conclave_mutant_{name}")), "explore", str(PROJECT / card["scenario"]),
                   *changes, "--json", "--jobs=1", f"--method={method}", "--schedules=20000"]
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True)

    def test_each_counterexample_has_what_its_bug_needs(self):
        for name, method, needed in (("hotstuff_lock_lost_with_host", "walk", "crash_recover"),
                                     ("tendermint_votes_before_sync", "all", "disk_stall"),
                                     ("tendermint_decided_by_f_plus_one", "walk", "misses"),
                                     ("client_counts_heads", "walk", "field: result"),
                                     ("snapshot_digest_unchecked", "all", "snapshot"),
                                     ("hotstuff_counts_heads", "walk", "two_faced"),
                                     ("raft_snapshot_ahead_of_state", "walk", "sustained")):
            with self.subTest(name):
                found = json.loads(self.expect(CHECK_FAILED, self.explore(name, method)).stdout)["found"]
                self.assertTrue(found["confirmed"])
                self.assertIn(needed, " ".join([*found["faults"], found["workload"]]))
                unmutated = self.conclave("run", found["scenario"], "--json", "--no-trace", "--cause-runs=0")
                check, = json.loads(unmutated.stdout)["checks"]
                self.assertTrue(check["verdict"] != "fail" or "nothing was judged" in check["detail"], check)


if __name__ == "__main__":
    unittest.main()
