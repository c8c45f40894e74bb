"""The record of speed measurements that the manual quotes.

Its keys are the titles of the rows of conclave_bench. A row has the release that was measured, the number of runs, and the
medians of its cases. A case holds only the QUANTITIES that the manual needs. A row with a `command` has no counterpart in
the benchmark: it is the CPU time of `conclave` with those arguments.
"""

import json
import pathlib
import re
import resource
import statistics
import subprocess
import tempfile
from collections.abc import Callable
from typing import Any

from pages import PROJECT

RECORD = PROJECT / "tests/bench/record.json"
COMMAND_RUNS = 3

Rows = dict[str, dict[str, Any]]

# Each is computed from a case of build/bench.json.
QUANTITIES: dict[str, Callable[[dict[str, Any]], float]] = {
    "seconds": lambda case: case["median_s"],
    "mib": lambda case: case["peak_mib"],
    "amount": lambda case: case["amount"],
    "per_second": lambda case: case["amount"] / case["median_s"],
    "microseconds_each": lambda case: case["median_s"] / case["amount"] * 1e6,
}


class RecordError(Exception):
    """A measurement cannot be recorded."""


def current_release() -> str:
    return re.findall(r"^project\(conclave VERSION (\S+)", (PROJECT / "CMakeLists.txt").read_text(encoding="utf-8"), re.M)[0]


def significant(value: float, digits: int) -> float:
    rounded = float(f"{value:.{digits}g}")
    return int(rounded) if rounded.is_integer() else rounded


def take_benchmark(rows: Rows, measured: list[dict[str, Any]]) -> list[str]:
    """Replaces the rows that were measured, and returns their titles.

    A row is replaced as a whole, because ratios hold only between cases that ran in turn.
    """
    known = [new for new in measured if new["work"] in rows]
    for new in known:
        row, cases = rows[new["work"]], {case["name"]: case for case in new["cases"]}
        if missing := [name for name in row["cases"] if name not in cases]:
            raise RecordError(f"`{new['work']}` has no case `{missing[0]}`, only {list(cases)}; ns-3's cases need libns3-dev")
        row.update(release=current_release(), runs=len(new["cases"][0]["all_s"]),
                   cases={name: {quantity: significant(QUANTITIES[quantity](cases[name]), 4) for quantity in case}
                          for name, case in row["cases"].items()})
    return [new["work"] for new in known]


def cpu_seconds(command: list[str]) -> float:
    """Of the process and its children. It runs in an empty folder with links to the scenarios."""
    with tempfile.TemporaryDirectory(prefix="conclave-speed-") as folder:
        for linked in ("scenarios", "tests"):
            pathlib.Path(folder, linked).symlink_to(PROJECT / linked)
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        result = subprocess.run(command, cwd=folder, capture_output=True, encoding="utf-8", check=False)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if result.returncode != 0:
        raise RecordError(f"`{' '.join(command)}` exited with {result.returncode}:\n{result.stdout}{result.stderr}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def time_commands(rows: Rows, program: pathlib.Path) -> list[str]:
    """Measures the rows that have a command, and returns their titles."""
    timed = {title: row for title, row in rows.items() if "command" in row}
    for row in timed.values():
        seconds = statistics.median(cpu_seconds([str(program), *row["command"].split()]) for _ in range(COMMAND_RUNS))
        row.update(release=current_release(), runs=COMMAND_RUNS)
        row["cases"]["conclave"]["seconds"] = significant(seconds, 4)
    return list(timed)


def save(rows: Rows) -> None:
    """Writes one line for each row."""
    lines = ",\n".join(f"  {json.dumps(title)}: {json.dumps(row)}" for title, row in rows.items())
    RECORD.write_text(f"{{\n{lines}\n}}\n", encoding="utf-8")
