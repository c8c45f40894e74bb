"""Measures the CPU time and the peak memory of one `conclave run`."""

import ctypes
import dataclasses
import json
import os
import pathlib
import resource
import signal
import subprocess
import tempfile

EVENTS = ("messages_sent", "messages_delivered", "timers_fired", "requests", "computations")
PR_SET_THP_DISABLE = 41


class CaseError(Exception):
    """A case cannot be measured."""


@dataclasses.dataclass
class Cost:
    seconds: float
    mebibytes: float
    events: int | None  # None if the run reached the CPU limit
    notes: list[str]
    work: dict[str, int] = dataclasses.field(default_factory=dict)  # offered units by kind


def prepare_child(seconds: int, huge_pages: bool) -> None:
    if not huge_pages:
        ctypes.CDLL(None).prctl(PR_SET_THP_DISABLE, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 5))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def measure(program: str, scenario: dict, cpu_limit: int, huge_pages: bool = True) -> Cost:
    """Runs a scenario in a process of its own. Huge pages make the peak memory vary by 2 MiB."""
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as errors:
        path = os.path.join(folder, "scenario.yaml")
        with open(path, "w", encoding="utf-8") as file:
            json.dump(scenario, file)
        command = [program, "run", path, "--no-trace", "--threads", "1", "--any-memory", "--cause-runs=0",
                   "--out", folder + "/run"]
        child = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=errors,
                                 preexec_fn=lambda: prepare_child(cpu_limit, huge_pages))
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        seconds, mebibytes = usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024
        if child.returncode == -signal.SIGXCPU:
            return Cost(seconds, mebibytes, None, [])
        errors.seek(0)
        if child.returncode not in (0, 1):
            raise CaseError(f"exit code {child.returncode}: {errors.read().strip()[:600]}")
        # Not the outcome: it would enlarge this process, and a child's peak memory begins at its parent's.
        result, metrics = (json.loads(pathlib.Path(folder, "run", name).read_bytes())
                           for name in ("verdict.json", "metrics.json"))
    events = sum(metrics[key] for key in EVENTS)
    failed = [f"{check['name']} fails: {check['detail']}" for check in result["checks"] if check["verdict"] == "fail"]
    return Cost(seconds, mebibytes, events, failed + result["warnings"],
                {kind: counts["offered"] for kind, counts in result["work"].items()})
