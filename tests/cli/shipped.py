"""The shipped scenarios, each run once for all tests that need its result.

ctest names a folder in CONCLAVE_BASELINE, which shipped_scenarios_test.py fills first. Without it, each test makes its own runs.
"""

import atexit
import collections
import json
import os
import pathlib
import shutil
import subprocess
import tempfile

from support import CHECK_FAILED, OK, PROGRAM, PROJECT, TIME_LIMIT_S, clean_environment

Expected = collections.namedtuple("Expected", "verdict fingerprint decisions_fingerprint")
EXPECTED = {listing.parent / line.split()[0]: Expected(*line.split()[1:4])
            for listing in sorted(PROJECT.glob("scenarios/*/expected.txt"))
            for line in listing.read_text().splitlines() if line and not line.startswith("#")}
# These seven cost more than all others together, so only the test `scenarios: large` runs them.
SCENARIOS = [file for file in sorted((PROJECT / "scenarios").rglob("*.yaml")) if file.parent.name != "thousands"]

if "CONCLAVE_BASELINE" in os.environ:
    FOLDER = pathlib.Path(os.environ["CONCLAVE_BASELINE"])
else:
    FOLDER = pathlib.Path(tempfile.mkdtemp(prefix="conclave-baseline-"))
    atexit.register(shutil.rmtree, FOLDER, ignore_errors=True)


def results(scenario):
    """The folder that holds the scenario's `report.json` and its run folder `run`."""
    folder = FOLDER / scenario.relative_to(PROJECT).with_suffix("")
    if not (folder / "report.json").exists():
        folder.mkdir(parents=True, exist_ok=True)
        finished = subprocess.run([PROGRAM, "run", scenario, "--json", "--no-trace", "--cause-runs=0", "--out", "run"],
                                  cwd=folder, capture_output=True, text=True, env=clean_environment(), timeout=TIME_LIMIT_S)
        if finished.returncode not in (OK, CHECK_FAILED):
            raise AssertionError(f"{scenario} ended with {finished.returncode}:\n{finished.stderr}")
        (folder / "report.json").write_text(finished.stdout)
    return folder


def report(scenario):
    """What `conclave run --json` printed."""
    return json.loads((results(scenario) / "report.json").read_text())


def resolved(scenario):
    return results(scenario) / "run/scenario.yaml"
