"""Runs generated systems with and without a later fault, and requires that no agent knows of that fault in advance.

    past.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--jobs N] [--keep FOLDER]

The systems are of the four families, and some have permanently lossy or limited links. Each is repeated with a later `stop_at`
and a fault that begins at 2 s: a limit, loss, a crash, a clock's drift or a partition.

  past      Until the fault begins, both runs have the same messages and emitted records.
  settings  Both runs record the same options for their agents.
"""

import argparse
import concurrent.futures
import json
import pathlib
import random
import re
import sys
import tempfile
from typing import Any

from program import Program, parse_with_program

Document = dict[str, Any]
SYSTEMS = ("raft", "pbft", "hierarchy", "hotstuff", "tendermint", "auction", "simplex", "mysticeti", "delivery")
ONSET_S = 2
PERMANENT: list[list[Document]] = [
    [], [], [{"link": "loss", "probability": "4%", "agents": "node[2]"}],
    [{"link": "bandwidth", "limit": "5Mbps", "agents": "node[2]"}],
    [{"link": "loss", "probability": "5%"}, {"link": "reorder", "spread": "30ms"}]]
EVENTS: list[Document] = [
    {"link": "bandwidth", "limit": "2Mbps", "agents": "node"}, {"link": "loss", "probability": "2%"},
    {"behaviour": "crash", "agents": "node[1]"}, {"behaviour": "clock_drift", "agents": "node[1]", "rate": 0.9},
    {"link": "partition", "agents": "node[0]", "lasts": "500ms"}]


def draw_groups(system: str, draw: random.Random) -> tuple[Document, Document]:
    """Returns the serving group and its users. The workload is declared for much longer than the run lasts."""
    workload = {"rate": "8/s", "duration": "1min"}
    if system == "hierarchy":
        return ({"count": 9, "stack": ["hierarchy_member"], "hierarchy_member": {"span": 3}},
                {"stack": ["job_owner"], "job_owner": {"job": {"tasks": 6, "work": "50Mf"}}, "workload": workload})
    if system == "auction":
        return ({"count": 5, "stack": ["bidder"]},
                {"stack": ["auctioneer"], "auctioneer": {"tasks": [{"operations": "100Mf"}]}, "workload": workload})
    if system == "delivery":
        stack = ["exactly_once", "traffic"]
        return {"count": 3, "stack": stack}, {"stack": stack, "traffic": {"to": "node"}, "workload": workload}
    client = draw.choice([{}, {"closed_loop": True, "outstanding": 10}])
    if client:
        del workload["rate"]
    return ({"count": 4, "stack": [system]},
            {"count": 2, "stack": ["consensus_client"], "consensus_client": client,
             "workload": workload | {"payload": draw.choice(["2kB", "20kB"])}})


def draw_pair(seed: int) -> tuple[Document, Document]:
    """Any 45 successive seeds combine each system with each event."""
    draw = random.Random(seed)
    nodes, users = draw_groups(SYSTEMS[seed % len(SYSTEMS)], draw)
    permanent = draw.choice(PERMANENT)
    baseline = {"seed": seed, "platform": {"star": {"latency": f"{draw.randint(8, 30)}ms"}},
                "network": {"transport": draw.choice(["none", "tcp"])}, "faults": permanent, "stop_at": f"{ONSET_S + 1}s",
                "agents": [{"group": "node", **nodes}, {"group": "user", **users}]}
    event = EVENTS[seed % len(EVENTS)] | {"from": f"{ONSET_S}s"}
    return baseline, baseline | {"faults": [*permanent, event], "stop_at": f"{ONSET_S + 2}s"}


def observe(program: Program, file: pathlib.Path, scenario: Document) -> Document:
    """Returns what each law compares. A behaviour's own timers shift the numbers of events, so those are left out."""
    file.write_text(json.dumps(scenario))
    out = file.with_suffix("")
    done = program.run([file, "--trace", "--threads=1", "--cause-runs=0", "--out", out])
    if done.returncode not in (0, 1):
        raise RuntimeError(done.stderr.strip().partition("\n")[0])
    events = map(json.loads, (out / "trace.jsonl").read_text().splitlines()[1:])
    return {"past": [event | {"n": 0} for event in events
                     if event["t"] < ONSET_S * 10**9 and event["event"] in ("sent", "delivered", "dropped", "emitted")],
            "settings": re.findall(r"(?ms)^agents:.*?(?=^\w)", (out / "scenario.yaml").read_text())}


def holds(program: Program, root: pathlib.Path, seed: int) -> bool:
    try:
        baseline, faulty = (observe(program, root / f"{seed}_{side}.yaml", each) for side, each in enumerate(draw_pair(seed)))
    except RuntimeError as error:
        print(f"seed {seed}: {error}", flush=True)
        return False
    broken = [law for law in baseline if not baseline[law] or baseline[law] != faulty[law]]
    if broken:
        print(f"seed {seed} breaks {' and '.join(broken)}", flush=True)
    return not broken


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=450)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", help="write the generated files to this folder")
    options = parse_with_program(parser)
    with tempfile.TemporaryDirectory() as temporary, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        root = pathlib.Path(options.keep or temporary)
        root.mkdir(parents=True, exist_ok=True)
        held = sum(pool.map(lambda seed: holds(options.program, root, seed), range(options.first, options.first + options.count)))
    print(f"the laws hold on {held} of {options.count} seeds")
    return int(held < options.count)


if __name__ == "__main__":
    sys.exit(main())
