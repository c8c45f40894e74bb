#!/usr/bin/python3
"""Requires that arrival times obey the links of random platforms. The expected values do not come from SimGrid.

Laws:
  capacity   In no interval does a link carry more than its rate allows, to within 2%.
  earliest   No copy arrives before the latency of its route plus its size at the slowest link.
  order      One sender's messages reach a receiver in order. Flows and transfers are exempt, as the manual says.
  fair       Each flow ends when a max-min calculation with equal shares says so, to within 0.1%.
  latest     A copy waits only while a link of its route is busy, to within 5%. Under TCP it may also wait for its window.
  loss       A copy is lost only to a fault that meets it, and none passes an outage.
  executors  The windowed executor gives the results of the exact one, on one thread and on three.

A seed selects a model, a platform and a disturbance, and samples links, limits and traffic. All laws that apply judge its run.
The exit code is 1 if a law is broken.
"""

import argparse
import collections
import json
import math
import pathlib
import subprocess
import sys
import tempfile
from typing import Optional

from link_cases import TRANSFER_ABOVE_BYTES, Case, Json, Variant, all_variants, sample_case
from link_laws import LAWS, Copy, Run
from program import Program, differences, parse_with_program

VARIANTS = all_variants()
TIME_LIMIT_S = 300


def write_case(folder: pathlib.Path, case: Case) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in {**case.files, "case.yaml": json.dumps(case.scenario, indent=1)}.items():
        (folder / name).write_text(text)


def run_json(program: Program, folder: pathlib.Path, *options: str) -> Json:
    done = program.run(["case.yaml", "--cause-runs", "0", *options], cwd=folder, timeout=TIME_LIMIT_S)
    if done.returncode not in (0, 1):
        raise RuntimeError(" ".join(done.stderr.split())[:300])
    return json.loads(done.stdout)


def read_run(case: Case, variant: Variant, result: Json, trace: pathlib.Path) -> Run:
    events = collections.defaultdict(list)
    for event in map(json.loads, trace.read_text().splitlines()[1:]):
        events[event.get("event")].append(event)
    sent = {(event["agent"], event["message"]): event for event in events["sent"]}

    def copy_of(key: tuple[int, int], receiver: int, delivered_s: float) -> Copy:
        size = sent[key]["bytes"]
        is_flow = variant.model in ("flow", "lv08") or variant.model == "transfers" and size > TRANSFER_ABOVE_BYTES
        return Copy(key[0], receiver, key[1], 8 * size, sent[key]["t"] / 1e9, delivered_s, case.routes[key[0], receiver], is_flow)

    def ends(kind: str) -> list[tuple[Copy, str]]:
        return [(copy_of((event["from"], event["message"]), event["agent"], event["t"] / 1e9), event.get("reason", ""))
                for event in events[kind] if case.routes.get((event["from"], event["agent"]))]

    ended = events["delivered"] + events["dropped"]
    if variant.model != "transfers" and len(ended) != result["metrics"]["messages_sent"]:
        raise RuntimeError(f"{result['metrics']['messages_sent']} copies were sent, and {len(ended)} delivered or dropped")

    missing = sent.keys() - {(event["from"], event["message"]) for event in ended}
    unfinished = [copy_of(key, sent[key]["to"], math.inf) for key in sorted(missing) if sent[key]["to"] not in ("many", key[0])]
    warnings = {each["kind"] for each in result["advisories"] if each["level"] == "warning"}
    return Run(case, variant, [copy for copy, _ in ends("delivered")], unfinished, ends("dropped"), warnings)


def executors_law(program: Program, folder: pathlib.Path, exact: Json) -> Optional[str]:
    def compared(result: Json) -> Json:
        return {key: result[key] for key in ("fingerprint", "metrics", "advisories")}

    for threads in ("1", "3"):
        windowed = run_json(program, folder, "--no-trace", "--out", "other", "--set", "executor=windowed", "--threads", threads)
        for difference in differences(compared(windowed), compared(exact)):
            return f"on {threads} threads, {difference}"
    return None


def judge(program: Program, case: Case, variant: Variant) -> dict[str, Optional[str]]:
    """Returns what is wrong for each law that applies."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        write_case(folder, case)
        try:
            result = run_json(program, folder, "--trace", "--out", "out", "--threads", "1")
            run = read_run(case, variant, result, folder / "out/trace.jsonl")
            verdicts = {title: law.check(run) for title, law in LAWS.items() if law.applies(variant)}
            if variant.model in ("message", "tcp"):
                verdicts["executors"] = executors_law(program, folder, result)
        except (RuntimeError, subprocess.TimeoutExpired) as error:
            return {"result": str(error)}
    return verdicts


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=len(VARIANTS), help="the number of seeds")
    parser.add_argument("--model", action="append", help="run only the seeds of this model")
    parser.add_argument("--keep", type=pathlib.Path, help="write the scenarios that break a law into this folder")
    options = parse_with_program(parser)

    judged: collections.Counter[str] = collections.Counter()
    broken: collections.Counter[str] = collections.Counter()
    for seed in range(options.first, options.first + options.count):
        variant = VARIANTS[(seed - 1) % len(VARIANTS)]
        if options.model and variant.model not in options.model:
            continue

        case = sample_case(seed, variant)
        for law, wrong in judge(options.program, case, variant).items():
            judged[law] += 1
            if not wrong:
                continue
            broken[law] += 1
            print(f"{law}, seed {seed} ({', '.join(variant)}): {wrong}", flush=True)
            if options.keep:
                write_case(options.keep / str(seed), case)

    print("agree:", ", ".join(f"{law} {judged[law] - broken[law]}/{judged[law]}" for law in sorted(judged)))
    return int(bool(broken) or not judged)


if __name__ == "__main__":
    sys.exit(main())
