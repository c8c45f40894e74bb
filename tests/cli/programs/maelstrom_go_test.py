"""A program in Go, whose runtime brings threads and timers of its own, repeats itself too."""

import shutil
import subprocess
import sys
import unittest

from maelstrom_test import OK, PROJECT, MaelstromTest

SKIPPED = 77  # tests/cli/CMakeLists.txt


class Go(MaelstromTest):
    def test_timers_under_faults(self):
        node = self.folder / "retry"
        subprocess.run(["go", "build", "-o", node, PROJECT / "tests/programs/retry.go"], check=True)
        runs = [self.run_test("broadcast", "--nemesis", "partition,loss", "--nemesis-interval", 0.5, node=node)
                for _ in range(3)]
        self.assertEqual(len({report["fingerprint"] for _, report in runs}), 1)
        self.assertEqual(runs[0][0].returncode, OK, runs[0][0].stdout)
        self.assertGreater(runs[0][1]["metrics"]["messages_dropped"], 10)
        wrapper = self.write("wrapper", f"#!/bin/sh\nexec {node}\n")
        wrapper.chmod(0o755)
        self.expect(OK, self.run_test("broadcast", "--availability", "total", "--twice", node=wrapper)[0])


if __name__ == "__main__":
    if not shutil.which("go"):
        print("skipped: there is no Go here")
        sys.exit(SKIPPED)
    unittest.main(defaultTest="Go")
