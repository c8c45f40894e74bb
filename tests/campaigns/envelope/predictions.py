#!/usr/bin/env python3
"""Generates single jobs without faults, and requires that each prediction is right or says what it assumes.

    predictions.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--keep DIR]

Each scenario has at least one of these: regions, unequal links, direct data, or a job that adds tasks.

  done      Every check passes.
  right     The makespan is within 25% of the prediction, or the summary says what the prediction assumes.
  unmarked  At least 80% of the scenarios need no such mark. This applies from 30 scenarios on.
  close     At least 85% of the makespans are within 10% of their predictions, marked or not. This applies from 300 on.

Exit code 1 if a law is broken.
"""

import argparse
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile
from typing import Any, NamedTuple

from program import Program, parse_with_program

Json = dict[str, Any]
ERROR_MOST = 0.25
MARKED_SHARE_MOST = 0.2
SCENARIOS_FOR_SHARE = 30
CLOSE_ERROR_MOST = 0.1
CLOSE_SHARE_LEAST = 0.85
SCENARIOS_FOR_CLOSE_SHARE = 300
FEATURES = ["regions", "unequal links", "direct data", "a dynamic job"]
STRUCTURES = ["flat", "tree", "tree", "deep", "teams", "hybrid", "best"]
LINKS_FILE = "links.xml"


class Case(NamedTuple):
    scenario: Json
    files: dict[str, str]


class Result(NamedTuple):
    problem: str  # empty if the laws hold
    is_marked: bool = False
    is_right: bool = False
    is_close: bool = False


def draw_regions(draw: random.Random) -> Json:
    count = draw.randint(2, 4)
    times = {(a, b): draw.randint(20, 250) if a < b else draw.randint(1, 4) for b in range(count) for a in range(b + 1)}
    trips = [[f"{times[min(a, b), max(a, b)]}ms" for b in range(count)] for a in range(count)]
    return {"regions": {"names": list("abcd"[:count]), "round_trips": trips}}


def star_file(megabits: list[int]) -> str:
    hosts = "".join(f'<host id="h{i}" speed="1Gf"/>'
                    f'<link id="l{i}" bandwidth="{rate}Mbps" latency="500us" sharing_policy="SPLITDUPLEX"/>'
                    f'<host_link id="h{i}" up="l{i}_UP" down="l{i}_DOWN"/>\n' for i, rate in enumerate(megabits))
    return ('<?xml version="1.0"?>\n<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
            f'<platform version="4.1"><zone id="site" routing="Cluster">\n{hosts}</zone></platform>\n')


def add_unequal_links(draw: random.Random, case: Case) -> None:
    """Links are slower upwards, or differ between the hosts."""
    members = case.scenario["agents"][0]
    if "platform" in case.scenario or draw.random() < 0.4:
        members["access_link"] = {"upload": draw.choice(["20Mbps", "100Mbps"]), "download": draw.choice(["200Mbps", "1Gbps"])}
        return
    rates = draw.choice([[100], [50, 1000], [100, 300, 1000]])
    case.files[LINKS_FILE] = star_file([1000] + [draw.choice(rates) for _ in range(members["count"])])
    case.scenario["platform"] = {"file": LINKS_FILE}


def add_later_tasks(draw: random.Random, scenario: Json) -> None:
    members, job = scenario["agents"][0]["hierarchy_member"], scenario["agents"][1]["job_owner"]["job"]
    for kind in draw.sample(["review", "fails", "creates", "calls"], draw.choice([1, 1, 2])):
        if kind == "review":
            job.update(review={"work": draw.choice(["100Mf", "1Gf"]), "accept": draw.choice(["100%", "70%"])}, attempts=8)
        elif kind == "fails":
            job.update(fails=draw.choice(["10%", "30%"]), attempts=8)
        elif kind == "creates":
            job.update(tasks=job["layers"] * draw.randint(1, 3), creates=[{"type": "part", "count": draw.randint(2, 8)}],
                       types=[{"name": "part", "work": draw.choice(["100Mf", "2Gf"]), "bytes": job["bytes"],
                               "creates": [{"count": 2, "probability": draw.choice(["0%", "20%"])}]}])
        else:
            job["calls"] = {"turns": draw.randint(1, 3), "input_tokens": 1500, "output_tokens": draw.choice([200, {"mean": 200}])}
            members["caller"] = {"model": "small"}
            model = {"name": "small", "first_token": "300ms", "per_token": "5ms"}
            scenario["agents"].append({"group": "provider", "stack": ["model_provider"], "model_provider": {"models": [model]}})


def draw_case(seed: int) -> Case:
    draw = random.Random(seed)
    first = FEATURES[seed % len(FEATURES)]
    features = [each for each in FEATURES if each == first or draw.random() < 0.2]
    layers = draw.choice([2, 4, 10] if "direct data" in features else [1, 1, 3, 10])
    has_data = "direct data" in features or "unequal links" in features
    job = {"tasks": layers * draw.randint(1, 60 // layers), "layers": layers, "work": draw.choice(["20Mf", "200Mf", "1Gf"]),
           "spread": draw.choice(["0%", "50%"]), "bytes": draw.choice(["100kB", "1MB", "10MB"] if has_data else ["1kB", "1MB"])}
    options = {"structure": draw.choice(STRUCTURES), "data": "direct" if "direct data" in features else "root"}
    members = {"group": "member", "count": draw.randint(5, 25), "stack": ["hierarchy_member"], "hierarchy_member": options}
    owner = {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 1}}
    title = f"{options['structure']} with {', '.join(features)}"
    case = Case({"title": title, "seed": seed, "agents": [members, owner]}, {})
    if "regions" in features:
        case.scenario["platform"] = draw_regions(draw)
    if "unequal links" in features:
        add_unequal_links(draw, case)
    if "a dynamic job" in features:
        add_later_tasks(draw, case.scenario)
    return case


def write(case: Case, folder: pathlib.Path) -> pathlib.Path:
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in {**case.files, "scenario.yaml": json.dumps(case.scenario)}.items():
        (folder / name).write_text(text)
    return folder / "scenario.yaml"


def judge(program: Program, case: Case, folder: pathlib.Path) -> Result:
    arguments = [write(case, folder), "--no-trace", "--threads", "1", "--cause-runs", "0", "--out", folder / "run"]
    finished = program.run(arguments)
    if finished.returncode not in (0, 1):
        return Result(f"done: exit code {finished.returncode}: {finished.stderr.strip()[:300]}")
    report = json.loads(finished.stdout)
    if finished.returncode != 0:
        return Result(f"done: {[check['detail'] for check in report['checks'] if check['verdict'] != 'pass']}")
    job = report["outcome"]["hierarchy"]["jobs"][0]
    predicted, measured = job["predicted"]["makespan"] / 1e9, job["measured"]["makespan_ns"] / 1e9
    is_right = abs(measured - predicted) <= ERROR_MOST * predicted
    is_marked = "assumes" in job["predicted"]
    if not is_right:
        summary = subprocess.run([program.path, "run", *arguments], capture_output=True, text=True).stdout
        is_marked = is_marked and re.search(r"tree was built \([^)]* predicted [^)]", " ".join(summary.split())) is not None
    problem = "" if is_right or is_marked else f"right: the job took {measured:.3g} s, and {predicted:.3g} s were predicted"
    return Result(problem, is_marked, is_right, abs(measured - predicted) <= CLOSE_ERROR_MOST * predicted)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=300)
    parser.add_argument("--keep", type=pathlib.Path, help="a folder for the scenarios that break a law")
    options = parse_with_program(parser)
    results = []
    for seed in range(options.first, options.first + options.count):
        case = draw_case(seed)
        with tempfile.TemporaryDirectory() as folder:
            results.append(judge(options.program, case, pathlib.Path(folder)))
        if results[-1].problem:
            print(f"seed {seed} ({case.scenario['title']}): {results[-1].problem}", flush=True)
            if options.keep:
                write(case, options.keep / str(seed))
    broken, marked = sum(bool(each.problem) for each in results), sum(each.is_marked for each in results)
    print(f"the laws hold for {len(results) - broken} of {len(results)} scenarios; "
          f"{sum(each.is_right for each in results)} predictions are right, and {marked} are marked")
    has_too_many_marks = len(results) >= SCENARIOS_FOR_SHARE and marked > MARKED_SHARE_MOST * len(results)
    if has_too_many_marks:
        print(f"unmarked: more than {MARKED_SHARE_MOST:.0%} of the predictions are marked")
    close = sum(each.is_close for each in results)
    print(f"close: {close} predictions are within {CLOSE_ERROR_MOST:.0%}")
    has_too_few_close = len(results) >= SCENARIOS_FOR_CLOSE_SHARE and close < CLOSE_SHARE_LEAST * len(results)
    return int(broken > 0 or has_too_many_marks or has_too_few_close)


if __name__ == "__main__":
    sys.exit(main())
