"""Runs SWIM scenarios through the `conclave` binary."""

import json
import pathlib
import subprocess
import tempfile

from support import PROGRAM, TIME_LIMIT_S


def scenario(members, seconds, faults=(), checks=(), latency="500us", seed=1, **options):
    return {"seed": seed, "platform": {"star": {"hosts": members, "latency": latency}},
            "agents": [{"group": "member", "count": members, "stack": ["swim"], "swim": options}],
            "faults": list(faults), "stop_at": f"{seconds}s", "checks": list(checks)}


def crash(member, at):
    return {"behaviour": "crash", "agents": f"member[{member}]", "at": f"{at}s"}


def restart(member, at, until, state="lost"):
    return {"behaviour": "crash_recover", "agents": f"member[{member}]", "at": f"{at}s", "until": f"{until}s", "state": state}


def simulate(document, *arguments, containing=None):
    """The report of a run. With `containing`, its `events` are the lines of the trace that contain this text."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "scenario.yaml").write_text(json.dumps(document), encoding="utf-8")
        command = [PROGRAM, "run", "scenario.yaml", "--json", "--out", "run", *arguments, "--trace" if containing else "--no-trace"]
        finished = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=TIME_LIMIT_S)
        assert finished.returncode in (0, 1), finished.stderr
        report = json.loads(finished.stdout)
        report["resolved"] = pathlib.Path(folder, "run/scenario.yaml").read_text(encoding="utf-8")
        if containing:
            with open(pathlib.Path(folder, "run/trace.jsonl"), encoding="utf-8") as trace:
                report["events"] = [json.loads(line) for line in trace if containing in line]
    return report


def outcome(document):
    return simulate(document)["outcome"]["membership"]
