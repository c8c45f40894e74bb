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
    """The folder that holds the scenario's console output `summary.txt` and its run folder `run`."""
    name = scenario.relative_to(PROJECT)
    folder = FOLDER / name.with_suffix("")
    if not (folder / "summary.txt").exists():
        folder.mkdir(parents=True, exist_ok=True)
        finished = subprocess.run([PROGRAM, "run", name, "--no-trace", "--cause-runs=0", "--out", folder / "run"],
                                  cwd=PROJECT, capture_output=True, encoding="utf-8", env=clean_environment(), timeout=TIME_LIMIT_S)
        if finished.returncode not in (OK, CHECK_FAILED):
            raise AssertionError(f"{scenario} ended with {finished.returncode}:\n{finished.stderr}")
        (folder / "summary.txt").write_text(finished.stdout, encoding="utf-8")
    return folder


def summary(scenario):
    """What `conclave run` printed."""
    return (results(scenario) / "summary.txt").read_text(encoding="utf-8")


def report(scenario):
    """The run's verdict.json."""
    return json.loads((results(scenario) / "run/verdict.json").read_text(encoding="utf-8"))


def resolved(scenario):
    return results(scenario) / "run/scenario.yaml"
