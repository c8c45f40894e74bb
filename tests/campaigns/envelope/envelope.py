#!/usr/bin/env python3
"""Run random scenarios with default timers and check that each completes its work with bounded traffic.

Every scenario is feasible by construction: faults stay within the protocol's fault model, partitions and outages end,
and no link, processor or disk is more than 30% loaded, or 80% in the family `load`.
Scenario FAMILY:SEED is the same on every machine.
The exit code is 1 if a scenario fails.

Every check must hold, and all work must complete with bounded latency and traffic. These cases have bounds of their own:

  high load     The family `load` uses 50% or 80% of a link, a processor or a disk, with Poisson, bursty and on-off arrivals.
                Queueing theory bounds its latency, also after a pause of the busiest agent.
  real jobs     The family `jobs` gives hierarchies uneven hosts, heavy-tailed durations, wrong estimates, skills, deadlines,
                streams with priorities, and tasks that create others. Each task must be done and paid once, also across a change
                of root, and no member may be accused or left out. A job may take 3 times a lower bound that the generator
                computes for the members that work, plus 40 network delays. If estimates are wrong, the critical path counts at
                the slowest qualified host. Only speculation, deadlines with wrong estimates, and a crash below the root may
                repeat a task, and jitter may repeat up to 3 moved tasks. A redesign may leave out the members whose skills the
                remaining work does not need.
  long tasks    Auctions, the pipeline and CBBA also get long and heavy-tailed tasks on uneven hosts. Each is done and paid once.
                The pipeline may pay again only for a reported repeated execution, after a member was interrupted, or suspected on
                a lossy network. Without faults, the makespan stays within Graham's bound for list scheduling plus the time for
                bidding, and within twice that bound in the pipeline.
  false deaths  A long partition or a forged death must cause some in SWIM, and each has a fixed allowance. The others have a
                statistical bound, which a Poisson count at their assumed rate exceeds with a probability of at most 1e-6.
  partitions    In gossip, `flood` must cover the origin's side. The other layers must reach 70% of it, less 3 receipts, and
                `coverage` checks their messages from the end of the faults.
"""

import argparse
import collections
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import sys

import families
import judge
import totals
from program import IDLE_FAULTS, parse_with_program


def scenario_name(text: str) -> tuple[str, int]:
    family, _, seed = text.partition(":")
    if family not in families.FAMILIES or not seed.isdecimal():
        raise argparse.ArgumentTypeError(f"found `{text}`, expected FAMILY:SEED with one of {', '.join(families.FAMILIES)}")
    return family, int(seed)


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"found `{text}`, expected a positive integer")
    return int(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=positive, default=350, help="scenarios in total, from the families in turn")
    parser.add_argument("--first", type=positive, default=1, metavar="SEED", help="first seed of each family")
    parser.add_argument("--family", action="append", choices=families.FAMILIES, help="run only this family; may be repeated")
    parser.add_argument("--only", action="append", type=scenario_name, metavar="FAMILY:SEED",
                        help="reproduce this scenario; may be repeated")
    parser.add_argument("--keep", type=pathlib.Path, metavar="DIR",
                        help="save the failing scenarios, or all those of --only, as DIR/FAMILY_SEED.yaml")
    parser.add_argument("--totals", type=pathlib.Path, metavar="FILE",
                        help="fail if a family's traffic or latency differs by 25%% from this record of the same scenarios")
    parser.add_argument("--record", type=pathlib.Path, metavar="FILE", help="write the record for --totals")
    parser.add_argument("--shortcuts", type=positive, default=25, metavar="N",
                        help="for every Nth seed, require equal results with Ed25519 and without an early end (default: 25)")
    parser.add_argument("--jobs", type=positive, default=os.cpu_count(), help="simulations that run at the same time")
    arguments = parse_with_program(parser)
    # These scenarios have time for all their work, so a check that open work leaves undecided is a failure.
    arguments.program = dataclasses.replace(arguments.program, accepted=IDLE_FAULTS)
    return arguments


def keep(folder: pathlib.Path, result: judge.Result) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / f"{result.case.name.replace(':', '_')}.yaml"
    path.write_text(json.dumps(result.case.scenario, indent=1) + "\n", encoding="utf-8")
    judge.write_files(folder, result.case)


def main() -> int:
    arguments = parse_arguments()
    chosen = arguments.family or list(families.FAMILIES)
    names = arguments.only or [(chosen[i % len(chosen)], arguments.first + i // len(chosen)) for i in range(arguments.count)]
    passed: collections.Counter[str] = collections.Counter()
    failed = 0
    measured = totals.Totals()
    pool = concurrent.futures.ThreadPoolExecutor(arguments.jobs)

    def run(name: tuple[str, int]) -> judge.Result:
        return judge.run(arguments.program, families.generate(*name), tests_shortcuts=name[1] % arguments.shortcuts == 0)

    try:
        for (family, _), result in zip(names, pool.map(run, names)):
            if arguments.totals or arguments.record:
                measured.add(family, result)
            if arguments.keep and (result.problems or arguments.only):
                keep(arguments.keep, result)
            if not result.problems:
                passed[family] += 1
            else:
                failed += 1
                print(f"FAIL {result.case.name}  {result.case.scenario['title']}", *result.problems, sep="\n    ", flush=True)
    finally:
        pool.shutdown(cancel_futures=True)
    if arguments.record:
        measured.record(arguments.record)
    changes = list(totals.differences(json.loads(arguments.totals.read_bytes()), measured.figures())) if arguments.totals else []
    if changes:
        print("FAIL totals; if the change is intended, `make golden` records them", *changes, sep="\n    ")
    counts = collections.Counter(family for family, _ in names)
    print(", ".join(f"{family} {passed[family]}/{count}" for family, count in counts.items()))
    print(f"{len(names)} scenarios: {passed.total()} passed, {failed} failed")
    return 1 if failed or changes else 0


if __name__ == "__main__":
    sys.exit(main())
