"""Conclave gives one result on every version of Python, also on one that is newer than all tested ones. It needs no libraries."""

import json
import shlex
import sys
import unittest

import python_debugging_test
from python_event_order_test import scenario
from python_support import PythonTest
from support import OK

NOTE = "was tested up to Python"
# Of seed 1 of python_event_order_test.py without its blocking agents, which need greenlet.
RECORDED = "ebeea122aa4d4445992ae9d429d4204a"


def newer_interpreter(test):
    """The second line that the interpreter prints for Conclave is its version."""
    newer = test.write("python3.99", f'#!/bin/sh\n{shlex.quote(sys.executable)} "$@" | sed 2s/.*/3.99/\n')
    newer.chmod(0o755)
    return newer


class Versions(PythonTest):
    def setUp(self):
        super().setUp()
        document = scenario(1, portable=True)
        document["agents"] = [group for group in document["agents"] if group["group"] == "awaiting"]
        document["faults"] = [fault for fault in document["faults"] if "link" in fault]
        document["expect"] = {"warnings": ["deadlocked_tasks"]}  # the random programs leave questions unanswered
        self.write("random.yaml", json.dumps(document))

    def result(self, interpreter):
        done = self.expect(OK, self.conclave("run", "random.yaml", "--json", environment={"CONCLAVE_PYTHON": str(interpreter)}))
        return json.loads(done.stdout)["fingerprint"], done.stderr

    def test_a_tested_version_gets_no_note(self):
        fingerprint, said = self.result(sys.executable)
        self.assertEqual(RECORDED, fingerprint)
        self.assertNotIn(NOTE, said)

    def test_a_newer_version_gets_a_note_and_the_same_result(self):
        fingerprint, said = self.result(newer_interpreter(self))
        self.assertEqual(RECORDED, fingerprint)
        self.assertRegex(said, f"{NOTE} .* is version 3.99")
        self.assertEqual(1, said.count(NOTE))

    def test_a_file_with_many_imports_loads(self):
        """Python 3.15 encodes the argument of an import differently, and above 255 every version needs a second byte."""
        names = "".join(f"name_{number} = 0\n" for number in range(300))
        self.define(f"import math, random\n{names}import json\nclass Mine(Base):\n    def on_start(self):\n        import heapq\n")
        self.expect(OK, self.conclave("run", "mine.yaml"))


class InvariantsOnNewerVersion(python_debugging_test.Invariants):
    """Conclave does not know the layout of its dicts and sets there."""

    def conclave(self, *arguments):
        done = super().conclave(*arguments, environment={"CONCLAVE_PYTHON": str(newer_interpreter(self))})
        self.assertIn(NOTE, done.stderr)
        return done

    def test_a_growing_dict_or_set_is_not_copied_at_each_change(self):
        """That takes the shortcuts, so the copies show that they are off."""
        with self.assertRaisesRegex(AssertionError, r"\d+ copies in 400 calls"):
            super().test_a_growing_dict_or_set_is_not_copied_at_each_change()


if __name__ == "__main__":
    unittest.main()
