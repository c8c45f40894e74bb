"""From a scenario without faults, `explore` must find a mutant's bug, and the unmutated program must pass the counterexample.

explore_test.py MUTANT UNMUTATED SCENARIO CHECKER
"""

import json
import subprocess
import sys
import tempfile

SCHEDULES = 3000
TIME_LIMIT_S = 300
LISTED_CHECKS_ONLY = "--set=promised_checks=false"


def call(*command):
    result = subprocess.run(command, capture_output=True, text=True, timeout=TIME_LIMIT_S)
    print(" ".join(command), result.stdout[:2000], result.stderr, sep="\n")
    return result


def failed_checks(program, scenario):
    """Of the listed checks only: a promised one may expose the mutant without any fault."""
    with tempfile.TemporaryDirectory() as folder:
        result = call(program, "run", scenario, LISTED_CHECKS_ONLY, "--json", "--no-trace", "--out", folder + "/run")
    return [check["name"] for check in json.loads(result.stdout)["checks"] if check["verdict"] == "fail"]


def main(mutant, unmutated, scenario, checker):
    assert failed_checks(mutant, scenario) == [], "the mutant fails without any search"
    with tempfile.TemporaryDirectory() as folder:
        found = folder + "/found.yaml"
        search = call(mutant, "explore", scenario, LISTED_CHECKS_ONLY, f"--set=checks=[{checker}]", f"--schedules={SCHEDULES}",
                      "-o", found)
        assert search.returncode == 1, f"the search should find a violation of {checker}"
        assert failed_checks(mutant, found) == [checker], "the counterexample does not reproduce"
        assert failed_checks(unmutated, found) == [], "the unmutated program fails the counterexample too"


main(*sys.argv[1:])
