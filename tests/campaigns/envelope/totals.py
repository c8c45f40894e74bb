"""Each family's traffic and latency over a fixed set of scenarios, compared with recorded values.

The limit of a single scenario has to allow for its worst faults, so it misses a growth of all scenarios. These totals do not.

Each is compared as a sum and as a geometric mean. A factor of 1.25 in either direction fails, and `make golden` records an
intended change.
"""

import collections
import json
import pathlib
import statistics
from typing import Iterator

from judge import Result

GROWTH_MAX = 1.25
Figures = dict[str, dict[str, float]]


class Totals:
    def __init__(self) -> None:
        self.bytes: dict[str, list[float]] = collections.defaultdict(list)
        self.latencies: dict[str, list[float]] = collections.defaultdict(list)

    def add(self, family: str, result: Result) -> None:
        if not result.report:
            return
        self.bytes[family].append(max(1, result.report["metrics"]["bytes_sent"]))
        latencies = [work["latency_ns"] for work in result.report["work_timing"].values() if work["latency_ns"]]
        self.latencies[family].append(max(1, sum(latency["mean"] or 0 for latency in latencies)))

    def figures(self) -> Figures:
        """The largest scenarios dominate a sum, whereas a geometric mean weighs all alike."""
        return {family: {"bytes, sum": sum(sent), "bytes, geometric mean": round(statistics.geometric_mean(sent)),
                         "latency_ns, sum": sum(self.latencies[family]),
                         "latency_ns, geometric mean": round(statistics.geometric_mean(self.latencies[family]))}
                for family, sent in self.bytes.items()}

    def record(self, file: pathlib.Path) -> None:
        file.write_text(json.dumps(self.figures(), indent=1) + "\n", encoding="utf-8")


def differences(recorded: Figures, measured: Figures) -> Iterator[str]:
    """A figure that has fallen is reported too, because its recorded value would hide a later growth."""
    for family in sorted({*recorded, *measured}):
        if family not in recorded or family not in measured:
            yield f"{family}: {'measured' if family in measured else 'recorded'} only"
            continue
        for name, value in measured[family].items():
            ratio = value / recorded[family][name]
            if not 1 / GROWTH_MAX < ratio < GROWTH_MAX:
                yield f"{family}: {name} is {value:.4g}, which is {ratio:.2f} times the recorded value"
