"""The two sizes of a test. `make test` runs a generator or a search with a small count, and `make test-slow` with the full one.

A file that imports this module is run a second time with CONCLAVE_TEST_SIZE=full. That run has only its marked tests.
"""

import os
import unittest

FULL = os.environ.get("CONCLAVE_TEST_SIZE") == "full"
if FULL:
    unittest.TestLoader.testMethodPrefix = "full_test"


def count(small, full):
    return full if FULL else small


def sample(items, step, first=0):
    """All items at the full size, and otherwise one in every `step`."""
    return list(items)[count(slice(first % step, None, step), slice(None))]


class only_in_full:
    """Marks a test that cannot be made small. Its feature needs another test that `make test` runs."""

    def __init__(self, test):
        self.test = test

    def __set_name__(self, owner, name):
        delattr(owner, name)
        setattr(owner, f"full_{name}", self.test)


class in_both_sizes(only_in_full):
    """Marks a test that uses count() or sample()."""

    def __set_name__(self, owner, name):
        super().__set_name__(owner, name)
        setattr(owner, name, self.test)
