"""Measures the CPU time and the peak memory of one `conclave run`."""

import dataclasses
import functools
import json
import os
import pathlib
import resource
import signal
import subprocess
import sys
import tempfile

EVENTS = ("messages_sent", "messages_delivered", "timers_fired", "requests", "computations")


class CaseError(Exception):
    """A case cannot be measured."""


@dataclasses.dataclass
class Cost:
    seconds: float
    mebibytes: float
    events: int | None  # None if the run reached the CPU limit
    notes: list[str]
    work: dict[str, int] = dataclasses.field(default_factory=dict)  # offered units by kind


@functools.cache
def heap_counter() -> tempfile.TemporaryDirectory:
    """A folder with heap_peak.so, which lasts as long as this process."""
    folder = tempfile.TemporaryDirectory()
    source = pathlib.Path(__file__).with_name("heap_peak.c")
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", source, "-o", f"{folder.name}/heap_peak.so"], check=True)
    return folder


def prepare_child(seconds: int) -> None:
    resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 5))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def measure(program: str, scenario: dict, cpu_limit: int, allocated: bool = False, flags: tuple[str, ...] = ()) -> Cost:
    """Runs a scenario in a process of its own. With `allocated`, it counts allocated instead of resident bytes."""
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as errors:
        path = os.path.join(folder, "scenario.yaml")
        with open(path, "w", encoding="utf-8") as file:
            json.dump(scenario, file)
        command = [program, "run", path, "--no-trace", "--threads", "1", "--any-memory", "--cause-runs=0",
                   "--out", folder + "/run", *flags]
        peak = pathlib.Path(folder, "peak")
        peak.write_bytes(bytes(8))
        counter = {"LD_PRELOAD": f"{heap_counter().name}/heap_peak.so", "HEAP_PEAK_FILE": str(peak)} if allocated else {}
        child = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=errors, env={**os.environ, **counter},
                                 preexec_fn=lambda: prepare_child(cpu_limit))
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        seconds, mebibytes = usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024
        if allocated:
            mebibytes = int.from_bytes(peak.read_bytes(), sys.byteorder) / 2**20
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
