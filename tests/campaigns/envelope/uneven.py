#!/usr/bin/env python3
"""Generates firms with uneven contractors, and hierarchies whose fast workers start late.

    uneven.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--keep DIR]

Odd seeds draw a firm, and even seeds late workers. Every check must pass, and every job must complete.

  shares  A firm has a seller for each task of a job, and contractors of different speeds. Each seller gets at least half
          of an equal share of the tasks, and no job takes longer than one task at the slowest contractor, plus its sales.
  late    The electors are slow, and begin a job before the other members start. From then on, the job ends within the
          time that these workers need for all its tasks, plus one task and the time of the reorganisations.

Exit code 1 if a law is broken.
"""

import argparse
import collections
import json
import math
import pathlib
import random
import sys
import tempfile
from typing import Any, Optional

from program import Program, parse_with_program

Json = dict[str, Any]
SPEEDS_MF = {"400Mf": 400, "1Gf": 1000, "2Gf": 2000}
SOLD_WORK_MF = 500
SALES_S = 0.2  # less than a further task at the fastest contractor
REORGANISATIONS_S = 15  # two periods of `calm`, and a few heartbeats


class BrokenLaw(Exception):
    pass


def draw_firm(draw: random.Random) -> Json:
    sellers = draw.randrange(4, 10)
    speeds = [draw.choice(list(SPEEDS_MF)) for _ in range(sellers + draw.randrange(1, 5))]
    sale = {"bidders": "contractor", "mechanism": "confirmed_contract_net"}
    return {"title": f"{sellers} sellers, {len(speeds)} contractors", "agents": [
        {"group": "member", "count": sellers + 1, "stack": ["auctioned", "hierarchy_member"],
         "hierarchy_member": {"structure": "flat"}, "auctioned": {"auctioneer": sale}},
        {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": sellers, "work": f"{SOLD_WORK_MF}Mf"}},
         "workload": {"requests": 20, "every": "4s"}},
        {"group": "contractor", "count": len(speeds), "stack": ["bidder"], "host_speed": speeds}]}


def draw_late_workers(draw: random.Random) -> Json:
    electors, workers = draw.choice([1, 3]), draw.randrange(4, 13)
    structure, task_s = draw.choice(["flat", "tree", "teams"]), draw.choice([20, 60])
    options = {"structure": structure, "electors": electors, "heartbeat": "1s"}
    job = {"tasks": draw.randrange(workers, 3 * workers), "work": f"{task_s}Gf"}
    start = {"behaviour": "crash_recover", "agents": f"member[{electors}..{electors + workers - 1}]", "at": "0s",
             "until": f"{draw.randrange(5, 40)}s"}
    return {"title": f"{structure}, {electors} electors, {workers} late workers", "faults": [start], "agents": [
        {"group": "member", "count": electors + workers, "stack": ["hierarchy_member"], "hierarchy_member": options,
         "host_speed": [draw.choice(["20Mf", "100Mf"])] * electors + ["1Gf"] * workers},
        {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 1}}]}


def run(program: Program, scenario: Json, folder: pathlib.Path) -> Json:
    file = folder / "scenario.yaml"
    file.write_text(json.dumps(scenario))
    finished = program.run([file, "--no-trace", "--tables", "--cause-runs", "0", "--out", tempfile.mkdtemp(dir=folder)])
    if finished.returncode != 0:
        raise BrokenLaw(f"exit code {finished.returncode}: {finished.stderr.strip()[:300]}")

    report: Json = json.loads(finished.stdout)
    jobs = report["work"]["jobs"]
    if jobs["completed"] != jobs["offered"]:
        raise BrokenLaw(f"{jobs['completed']} of {jobs['offered']} jobs are completed")
    return report


def longest_job_s(report: Json) -> float:
    return float(report["performance"]["latency_ns"]["max"]) / 1e9


def shares(program: Program, scenario: Json, folder: pathlib.Path) -> None:
    report = run(program, scenario, folder)
    sellers = scenario["agents"][0]["count"] - 1
    sales = collections.Counter(each["member"] for each in report["outcome"]["hierarchy"]["executions"])
    if len(sales) < sellers or 2 * sellers * min(sales.values()) < sum(sales.values()):
        raise BrokenLaw(f"shares: {sellers} sellers sold {sorted(sales.values())} tasks")

    bound_s = SOLD_WORK_MF / min(SPEEDS_MF[speed] for speed in scenario["agents"][2]["host_speed"]) + SALES_S
    if longest_job_s(report) > bound_s:
        raise BrokenLaw(f"shares: a job takes {longest_job_s(report):.2f} s, and the bound is {bound_s:.2f} s")


def late(program: Program, scenario: Json, folder: pathlib.Path) -> None:
    report = run(program, scenario, folder)
    members, owner = scenario["agents"]
    is_late = {f"member[{rank}]": speed == "1Gf" for rank, speed in enumerate(members["host_speed"])}
    workers = sum(is_late[each["agent"]] and each["role"] == "work" for each in report["outcome"]["hierarchy"]["assignments"])

    job = owner["job_owner"]["job"]
    rounds = math.ceil(job["tasks"] / workers) + 1
    bound_s = int(scenario["faults"][0]["until"].removesuffix("s")) + rounds * int(job["work"].removesuffix("Gf"))
    if longest_job_s(report) > bound_s + REORGANISATIONS_S:
        raise BrokenLaw(f"late: the job takes {longest_job_s(report):.0f} s, and the bound is {bound_s + REORGANISATIONS_S} s")


def judge(program: Program, seed: int, keep: Optional[pathlib.Path]) -> bool:
    """Returns true if the seed's scenario obeys its law."""
    draw_scenario, law = (draw_firm, shares) if seed % 2 else (draw_late_workers, late)
    scenario = {"seed": seed, **draw_scenario(random.Random(seed))}
    try:
        with tempfile.TemporaryDirectory() as folder:
            law(program, scenario, pathlib.Path(folder))
    except BrokenLaw as problem:
        print(f"seed {seed} ({scenario['title']}): {problem}", flush=True)
        if keep:
            keep.mkdir(parents=True, exist_ok=True)
            (keep / f"{seed}.yaml").write_text(json.dumps(scenario))
        return False
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=100)
    parser.add_argument("--keep", type=pathlib.Path, help="a folder for the scenarios that break a law")
    options = parse_with_program(parser)

    held = sum(judge(options.program, seed, options.keep) for seed in range(options.first, options.first + options.count))
    print(f"the laws hold for {held} of {options.count} scenarios")
    return int(held < options.count)


if __name__ == "__main__":
    sys.exit(main())
