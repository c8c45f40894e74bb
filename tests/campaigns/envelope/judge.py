"""Runs one case through the `conclave` binary and lists the requirements that it misses."""

import dataclasses
import json
import pathlib
import signal
import tempfile

from draft import Case, Json, microseconds
from program import Program

CPU_SECONDS = 60  # far above the slowest correct run; it stops a retransmission storm
IDLE_MICROSECONDS = 90_000_000  # more than the quiet period of `stop_early` after faults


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


def simulate(program: Program, folder: pathlib.Path, scenario: Json, *options: str) -> tuple[str, Json]:
    """Returns why the run gave no result, or else an empty text and its report. The run folder is `results`."""
    (folder / "scenario.yaml").write_text(json.dumps(scenario), encoding="utf-8")
    finished = program.run(["scenario.yaml", "--no-trace", "--cause-runs=0", "--threads", "1", "--out", "results", *options],
                           launcher=["prlimit", f"--cpu={CPU_SECONDS}"], cwd=folder)
    if finished.returncode == -signal.SIGKILL:
        return f"killed; the limit is {CPU_SECONDS} CPU seconds", {}
    if finished.returncode not in (0, 1):
        return f"exit code {finished.returncode}: {(finished.stderr or finished.stdout).strip()[:400]}", {}
    return "", json.loads(finished.stdout)


def unaffected_by_shortcuts(report: Json) -> Json:
    """The texts of verdicts are left out, because they can name digests of signed messages."""
    checks = [(check["name"], check["verdict"], check["judged"]) for check in report["checks"]]
    return {"checks": checks, **{key: report.get(key) for key in ("work", "work_timing", "over_time")}}


def shortcut_differences(program: Program, folder: pathlib.Path, case: Case) -> list[str]:
    """Runs the case with and without the defaults that only save time and space, and with enough time to end early."""
    usual = {**case.scenario, "stop_at": f"{microseconds(case.scenario['stop_at']) + IDLE_MICROSECONDS}us"}
    thorough = {**usual, "crypto": {**usual["crypto"], "signatures": "ed25519"}, "stop_early": False, "results": {"lists": "long"}}
    results = []
    for name, scenario in ("without", thorough), ("with", usual):
        problem, report = simulate(program, folder, scenario)
        if problem:
            return [f"{name} shortcuts: {problem}"]
        results.append(unaffected_by_shortcuts(report))
    first, second = results
    return [f"the shortcuts change `{key}`: {second[key]} instead of {first[key]}" for key in first if second[key] != first[key]]


def run(program: Program, case: Case, tests_shortcuts: bool = False) -> Result:
    with tempfile.TemporaryDirectory() as folder:
        write_files(pathlib.Path(folder), case)
        problem, report = simulate(program, pathlib.Path(folder), case.scenario)
        if problem:
            return Result(case, [problem], report)
        differences = shortcut_differences(program, pathlib.Path(folder), case) if tests_shortcuts else []
    return Result(case, problems_in(case, report) + differences, report)
