"""Builds and runs scenarios with model providers and clients. Their network adds about a microsecond to a call."""

import csv
import json
import pathlib
import subprocess
import tempfile

from support import PROGRAM, TIME_LIMIT_S

PRICES = {"input": 3, "cached_input": 0.3, "output": 15}
CALL_COST = 0.006  # of the default call at PRICES
NO_SERVICE = ["model_progress"]  # fails in a run that completes no request


def model(name="large", **options):
    return {"name": name, "first_token": "1s", "prices": PRICES, **options}


def provider(*models, name="provider", count=1, layers=(), **options):
    return {"group": name, "count": count, "stack": [*layers, "model_provider"],
            "model_provider": {"models": list(models) or [model()], **options}}


def client(requests=1, every="1ns", count=1, caller=None, calls=None, name="user", layers=(), workload=None, **options):
    return {"group": name, "count": count, "stack": [*layers, "model_client"],
            "workload": {"requests": requests, "every": every, **(workload or {})},
            "model_client": {"caller": caller or {}, "calls": {"input_tokens": 1000, "output_tokens": 200, **(calls or {})},
                             **options}}


def scenario(*groups, faults=(), stop_at="100h", latency="100ns", seed=1, **sections):
    star = {"hosts": sum(group["count"] for group in groups), "latency": latency, "bandwidth": "10Tbps"}
    written = json.dumps(groups)  # without a limit or a budget, its check would be vacuous
    checks = ["model_limits"] * ('"limits": {"' in written) + ["model_budgets"] * any(
        key in written for key in ('"budget"', '"spending_limit"'))
    return {"seed": seed, "platform": {"star": star}, "agents": list(groups), "faults": list(faults), "stop_at": stop_at,
            "checks": [*checks, "model_accounting"], **sections}


def simulate(document, *arguments, records=()):
    """The report of a run. Its `events` are the emitted records with these names, each with its time `t` in seconds."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "scenario.yaml").write_text(json.dumps(document), encoding="utf-8")
        command = [PROGRAM, "run", "scenario.yaml", "--json", "--cause-runs=0", "--out", "run", *arguments]
        finished = subprocess.run(command + ["--no-trace"] * (not records), cwd=folder, capture_output=True, text=True,
                                  timeout=TIME_LIMIT_S)
        assert finished.returncode in (0, 1), finished.stderr
        report = json.loads(finished.stdout)
        if records:
            with open(pathlib.Path(folder, "run/trace.jsonl"), encoding="utf-8") as trace:
                emitted = [json.loads(line) for line in trace if '"event":"emitted"' in line]
            report["events"] = [{**event["record"], "t": event["t"] / 1e9, "agent": event["agent"]} for event in emitted
                                if event["record"]["name"] in records]
    return report


def seeds(document, metrics, count):
    """The values of the metrics in the runs of a sweep with that many seeds."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "scenario.yaml").write_text(json.dumps(document), encoding="utf-8")
        sweep = {"scenario": "scenario.yaml", "repetitions": count, "metrics": metrics}
        pathlib.Path(folder, "sweep.yaml").write_text(json.dumps(sweep), encoding="utf-8")
        for command in (["run", "--jobs", "1"], ["export"]):
            finished = subprocess.run([PROGRAM, "sweep", *command, "sweep.yaml"], cwd=folder, capture_output=True, text=True,
                                      timeout=TIME_LIMIT_S)
            assert finished.returncode == 0, finished.stderr
    runs = {}
    for row in csv.DictReader(finished.stdout.splitlines()):
        runs.setdefault(row["seed"], {})[row["metric"]] = float(row["value"])
    return list(runs.values())


def failed_checks(report):
    return {check["name"]: check["detail"] for check in report["checks"] if check["verdict"] == "fail"}


def outcome(document, failing=()):
    """The outcome `models` of a run in which only these checks fail."""
    report = simulate(document)
    assert list(failed_checks(report)) == list(failing), failed_checks(report)
    return report["outcome"]["models"]


def times(document, record):
    """In seconds, rounded to 0.1 ms."""
    return [round(event["t"], 4) for event in simulate(document, records=[record])["events"]]
