#!/usr/bin/env python3
"""Run the scenarios of envelope.py without their timers, checks and `stop_at`.

Each must end by itself, pass its promised checks, and complete the work that its generator requires.
It must fail if its servers halt at the start, or halt midway and leave work undone.
"""

import argparse
import concurrent.futures
import dataclasses
import itertools
import os
import pathlib
import sys
import tempfile
from typing import Any, Iterator

import families
import judge
from draft import Case, Json
from envelope import keep, positive, scenario_name
from program import Program, parse_with_program

TIMERS = {"timeout"}  # the generators leave all others to the derivation


def without_timers(value: Any) -> Any:
    if isinstance(value, list):
        return [without_timers(item) for item in value]
    if isinstance(value, dict):
        return {key: without_timers(item) for key, item in value.items() if key not in TIMERS}
    return value


def with_defaults(case: Case) -> Case:
    kept = {key: value for key, value in case.scenario.items() if key not in ("checks", "stop_at", "expect")}
    return dataclasses.replace(case, scenario={**kept, "agents": without_timers(kept["agents"])})


def with_halted_servers(scenario: Json, at_ns: int) -> Json:
    """Servers are the groups without a workload. Peers serve one another, so all of them halt."""
    groups = scenario["agents"]
    are_peers = len({group["stack"][-1] for group in groups}) == 1
    servers = [group["group"] for group in groups if are_peers or "workload" not in group]
    return {**scenario, "outages": [], "faults": [{"behaviour": "crash", "agents": servers, "at": f"{at_ns}ns"}]}


def end_of_work_ns(report: Json) -> int:
    return max((timing["until_ns"] for timing in (report.get("work_timing") or {}).values()), default=0)


def has_unserved_work(report: Json, halted_ns: int) -> bool:
    """Without its other faults, a run can have ended its work before the halt, and some of it with a failure."""
    is_active = end_of_work_ns(report) > halted_ns
    return any(count["open"] or (is_active and count["completed"] < count["offered"]) for count in report["work"].values())


def problems_of(program: Program, folder: pathlib.Path, case: Case) -> Iterator[str]:
    problem, report = judge.simulate(program, folder, case.scenario)
    if problem:
        yield problem
        return
    yield from (f"{check['name']}: {check['detail']}" for check in report["checks"] if check["verdict"] != "pass")
    yield from case.oracle(report["outcome"])
    if "stopped_at_ns" not in report:
        yield "the run has no derived end"
    for at_ns in sorted({0, end_of_work_ns(report) // 2}):
        problem, halted = judge.simulate(program, folder, with_halted_servers(case.scenario, max(at_ns, 1)))
        if problem:
            yield f"with servers halted at {at_ns} ns: {problem}"
        elif halted["verdict"] == "pass" and (at_ns == 0 or has_unserved_work(halted, at_ns)):
            yield f"it passes with servers halted at {at_ns} ns"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=positive, default=500, help="scenarios in total, from the families in turn")
    parser.add_argument("--first", type=positive, default=1, metavar="SEED", help="first seed of each family")
    parser.add_argument("--only", nargs="+", type=scenario_name, metavar="FAMILY:SEED", help="reproduce these scenarios")
    parser.add_argument("--keep", type=pathlib.Path, metavar="DIR", help="save the failing scenarios as DIR/FAMILY_SEED.yaml")
    parser.add_argument("--jobs", type=positive, default=os.cpu_count(), help="simulations that run at the same time")
    return parse_with_program(parser)


def main() -> int:
    arguments = parse_arguments()
    in_turn = ((family, seed) for seed in itertools.count(arguments.first) for family in families.FAMILIES)
    names = arguments.only or list(itertools.islice(in_turn, arguments.count))

    def passes(name: tuple[str, int]) -> bool:
        case = with_defaults(families.generate(*name))
        with tempfile.TemporaryDirectory() as folder:
            judge.write_files(pathlib.Path(folder), case)
            problems = list(problems_of(arguments.program, pathlib.Path(folder), case))
        if problems:
            print("\n    ".join([f"FAIL {case.name}  {case.scenario['title']}", *problems]), flush=True)
        if problems and arguments.keep:
            keep(arguments.keep, judge.Result(case, problems, {}))
        return not problems

    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        passed = sum(pool.map(passes, names))
    print(f"{len(names)} scenarios: {passed} passed, {len(names) - passed} failed")
    return 0 if passed == len(names) else 1


if __name__ == "__main__":
    sys.exit(main())
