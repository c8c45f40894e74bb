"""Forked runs do not share their position in a file that a module has left open."""

import unittest

from support import OK, CliTest

READER = """
import sys
from pathlib import Path

import conclave

print("importing", file=sys.stderr, flush=True)
AMOUNTS = (Path(__file__).parent / "amounts.txt").%s

@conclave.protocol("reader")
class Reader(conclave.Agent):
    def on_start(self):
        assert sum(map(int, AMOUNTS)) == 130
"""
SCENARIO = "{ python: [reader.py], agents: [{ group: node, stack: [reader] }], stop_at: 1s }"


class ForkedFiles(CliTest):
    def imports_of_passing_runs(self, access):
        self.write("amounts.txt", "60\n70\n")
        self.write("reader.py", READER % access)
        self.write("s.yaml", SCENARIO)
        return self.expect(OK, self.conclave("run", "s.yaml", "--seeds=3", "--jobs=1")).stderr.count("importing")

    def test_each_seed_reads_the_whole_file(self):
        self.imports_of_passing_runs("open()")

    def test_a_module_that_leaves_nothing_open_is_imported_once(self):
        self.assertEqual(1, self.imports_of_passing_runs("read_text().split()"))


if __name__ == "__main__":
    unittest.main()
