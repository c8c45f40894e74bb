"""The record of speed measurements that the manual quotes.

Its keys are the titles of the rows of conclave_bench. A row has the release that was measured, the number of runs, and the
medians of its cases. Besides time, memory and work, a case has two values for comparing records:

- `calibrated` is its time divided by that of a fixed loop, which runs before and after the row. This removes most of the
  machine's drift, but not differences between caches.
- `events` counts the arrivals, losses, timers, requests and computations of its simulation. Baselines, sweeps and the search have
  none.

A row's `instructions` is the count with which its guard compares later runs.
"""

import json
import math
import re
from typing import Any

from pages import PROJECT

RECORD = PROJECT / "tests/performance/bench/record.json"

Rows = dict[str, dict[str, Any]]


class RecordError(Exception):
    """A measurement cannot be recorded."""


def current_release() -> str:
    return re.findall(r"^project\(conclave VERSION (\S+)", (PROJECT / "CMakeLists.txt").read_text(encoding="utf-8"), re.M)[0]


def significant(value: float, digits: int) -> float:
    rounded = float(f"{value:.{digits}g}")
    return int(rounded) if rounded.is_integer() else rounded


def recorded_case(case: dict[str, Any], calibration_s: float) -> dict[str, float]:
    figures = {"seconds": significant(case["median_s"], 4), "calibrated": significant(case["median_s"] / calibration_s, 3),
               "mib": significant(case["peak_mib"], 4), "amount": int(case["amount"])}
    return figures | ({"events": int(case["events"])} if case["events"] else {})


def take_benchmark(rows: Rows, measured: list[dict[str, Any]]) -> None:
    """Adds or replaces the rows that were measured.

    A row is replaced as a whole, because ratios hold only between cases that ran in turn.
    """
    for new in measured:
        cases = {case["name"]: recorded_case(case, new["calibration_s"]) for case in new["cases"]}
        if missing := [name for name in rows.get(new["work"], {}).get("cases", ()) if name not in cases]:
            raise RecordError(f"`{new['work']}` has no case `{missing[0]}`, only {list(cases)}; ns-3's cases need libns3-dev")
        guarded = rows.get(new["work"], {}).get("instructions", math.inf)
        rows[new["work"]] = {"release": current_release(), "runs": len(new["cases"][0]["all_s"]), "cases": cases}
        if "instructions" in new:
            rows[new["work"]]["instructions"] = int(min(new["instructions"], guarded))


def save(rows: Rows) -> None:
    """Writes one line for each row."""
    lines = ",\n".join(f"  {json.dumps(title)}: {json.dumps(row)}" for title, row in rows.items())
    RECORD.write_text(f"{{\n{lines}\n}}\n", encoding="utf-8")
