"""Adapts pytest and unittest, so that they can run as applications."""

import os
import re
import sys
from typing import Any, Iterator

from .._interpreter._imports import finder
from ._initial_files import FILES_MAX
from ._listings import Role, entries_of

RUNNERS = ("pytest", "unittest")
PYTEST_OPTIONS = "--capture=sys"  # its default would redirect the descriptors of all agents, and of the simulator
NO_TESTS_EXIT_CODE = 5
_TEST_FILE = re.compile(r"(test.*|.*_test|conftest)\.py")


def default_test_files(source: str) -> Iterator[str]:
    """The test files with the usual names, among the first FILES_MAX entries. The import of any other one causes a note."""
    paths = [source]
    for path in paths:
        if _TEST_FILE.fullmatch(os.path.basename(path)) and os.path.isfile(path):
            yield path
        elif len(paths) < FILES_MAX and os.path.isdir(path) and not os.path.islink(path):
            paths += [os.path.join(path, name) for name, role in entries_of(path).items() if role == Role.INPUT]


def patch_unittest(module: Any) -> None:
    """Before Python 3.12, finding no test was a success. And the default loader remembers the folder of its first search."""
    start = module.TestProgram.__init__

    def start_and_count(program: Any, *arguments: Any, **options: Any) -> None:
        if finder.in_application:
            module.defaultTestLoader._top_level_dir = None
        try:
            start(program, *arguments, **options)
        except SystemExit as request:
            result = getattr(program, "result", None)
            if finder.in_application and not request.code and result and not (result.testsRun or result.skipped):
                print("NO TESTS RAN", file=sys.stderr)
                sys.exit(NO_TESTS_EXIT_CODE)
            raise

    module.TestProgram.__init__ = start_and_count
