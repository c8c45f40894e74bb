#!/usr/bin/python3
"""Prints the keys of a sweep's exports for docs/reference/sweep-rules.md, from the output of some tiny sweeps."""

import json
import pathlib
import subprocess
import tempfile
from typing import Any

SCENARIO = {"platform": {"star": {"latency": "1ms"}},
            "agents": [{"group": "peer", "count": 2, "stack": ["traffic"], "workload": {"requests": 2}}]}
COMMON = {"scenario": "scenario.yaml", "repetitions": 2, "metrics": {"delay": "performance.latency_ns.mean"}}
GRID = [{"grid": {"platform.star.latency": ["1ms", "2ms"]}}]
SWEEPS = {"repeated": {"parameters": GRID, "until": {"metric": "delay", "rel_ci": 0.5, "max": 3},
                       "references": {"delay": {"NAME": "2 * latency"}}},
          "limited": {"parameters": GRID, "limit": {"highest": "latency", "target": {"delay": "< 1s"}}},
          "sampled": {"parameters": [{"sobol": {"points": 4, "over": {"platform.star.latency": "1ms..9ms"}}}]}}


def objects(folder: pathlib.Path) -> dict[str, list[dict[str, Any]]]:
    """Samples of each kind of object, by the place where a user finds it."""
    def sweep(*arguments: str) -> str:
        return subprocess.run(["conclave", "sweep", *arguments], cwd=folder, stdout=subprocess.PIPE, encoding="utf-8",
                              check=True).stdout

    def exported(*options: str) -> list[dict[str, Any]]:
        return [json.loads(line) for line in sweep("export", "repeated.yaml", "--format", "jsonl", *options).splitlines()]

    (folder / "scenario.yaml").write_text(json.dumps(SCENARIO), encoding="utf-8")
    status = {}
    for name, keys in SWEEPS.items():
        (folder / f"{name}.yaml").write_text(json.dumps(COMMON | keys), encoding="utf-8")
        sweep("run", f"{name}.yaml")
        status[name] = json.loads(sweep("status", f"{name}.yaml", "--json"))
    ranking = json.loads(sweep("sensitivity", "scenario.yaml", "--path", "latency", "--json"))

    return {"a run of `export --format jsonl`": exported(),
            "a point of `export --settings --format jsonl`": exported("--settings"),
            "the object of `status --json`": list(status.values()),
            "its `estimates`, and `export --summary`": status["repeated"]["estimates"],
            "its `precision`": status["repeated"]["precision"],
            "its `limits`": status["limited"]["limits"],
            "its `correlations`": status["sampled"]["correlations"],
            "the object of `sensitivity --json`": [ranking],
            "its `settings`": ranking["settings"],
            "their `changes`": [change for setting in ranking["settings"] for change in setting["changes"]]}


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        samples = objects(pathlib.Path(folder))

    print("| object | keys |\n|---|---|")
    for place, its_samples in samples.items():
        keys = dict.fromkeys(key for sample in its_samples for key in sample)
        print(f"| {place} | {', '.join(f'`{key}`' for key in keys)} |")


if __name__ == "__main__":
    main()
