"""Runs one case through the `conclave` binary and lists the requirements that it misses."""

import dataclasses
import json
import pathlib
import signal
import subprocess
import tempfile

from draft import Case, Json

CPU_SECONDS = 60  # far above the slowest correct run; it stops a retransmission storm
SAME_IN_ALL_EDITIONS = ("verdict", "checks", "decisions_fingerprint", "work", "work_timing", "over_time")


@dataclasses.dataclass(frozen=True)
class Result:
    case: Case
    problems: list[str]
    report: Json  # the output of `conclave run --json`; empty if the run did not finish


def problems_in(case: Case, report: Json) -> list[str]:
    problems = [f"{check['name']}: {check['detail']}" for check in report["checks"] if check["verdict"] != "pass"]
    try:
        problems += case.oracle(report["outcome"])
        problems += case.report_oracle(report)
    except KeyError as missing:
        problems.append(f"the outcome has no {missing}")
    if report["metrics"]["bytes_sent"] > case.bytes_limit:
        problems.append(f"traffic: {report['metrics']['bytes_sent'] / 1e6:.2f} MB sent, limit {case.bytes_limit / 1e6:.2f} MB")
    return problems


def write_files(folder: pathlib.Path, case: Case) -> None:
    for name, text in case.files.items():
        (folder / name).write_text(text, encoding="utf-8")


def simulate(program: pathlib.Path, folder: pathlib.Path, scenario: Json, *options: str) -> tuple[str, Json]:
    """Returns why the run gave no result, or else an empty text and its report. The run folder is `results`."""
    (folder / "scenario.yaml").write_text(json.dumps(scenario), encoding="utf-8")
    command = ["prlimit", f"--cpu={CPU_SECONDS}", str(program), "run", "scenario.yaml", "--json", "--no-trace",
               "--cause-runs=0", "--threads", "1", "--out", "results", *options]
    finished = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if finished.returncode == -signal.SIGKILL:
        return f"killed; the limit is {CPU_SECONDS} CPU seconds", {}
    if finished.returncode not in (0, 1):
        return f"exit code {finished.returncode}: {(finished.stderr or finished.stdout).strip()[:400]}", {}
    return "", json.loads(finished.stdout)


def edition_differences(program: pathlib.Path, folder: pathlib.Path, case: Case, report: Json) -> list[str]:
    """What edition 2 changes of the results that must not depend on the edition."""
    problem, second = simulate(program, folder, {**case.scenario, "edition": 2})
    if problem:
        return [f"in edition 2: {problem}"]
    return [f"edition 2 changes `{key}`: {second.get(key)} instead of {report.get(key)}"
            for key in SAME_IN_ALL_EDITIONS if second.get(key) != report.get(key)]


def run(program: pathlib.Path, case: Case, both_editions: bool = False) -> Result:
    with tempfile.TemporaryDirectory() as folder:
        write_files(pathlib.Path(folder), case)
        problem, report = simulate(program, pathlib.Path(folder), case.scenario)
        if problem:
            return Result(case, [problem], report)
        differences = edition_differences(program, pathlib.Path(folder), case, report) if both_editions else []
    return Result(case, problems_in(case, report) + differences, report)
