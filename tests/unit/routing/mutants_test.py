"""Each mutant gets the same verdicts and figures if every observer gets all events of its kinds.

mutants_test.py PROGRAM NAME=SCENARIO...
"""

import json
import os
import subprocess
import sys
import tempfile


def results(program, mutant, scenario, **variables):
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "run", scenario, "--json", "--no-trace", "--cause-runs=0", "--out", f"{folder}/run"]
        printed = subprocess.run(command, capture_output=True, env={**os.environ, "CONCLAVE_MUTANT": mutant, **variables}).stdout
    report = json.loads(printed)
    return report["checks"], report["outcome"]


def main(program, *cards):
    assert cards
    differing = [name for name, scenario in (card.split("=") for card in cards)
                 if results(program, name, scenario) != results(program, name, scenario, CONCLAVE_NO_ROUTING="1")]
    assert not differing, f"routing changes the results of {differing}"


main(*sys.argv[1:])
