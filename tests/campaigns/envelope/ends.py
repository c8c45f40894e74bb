"""Requires that a derived end and a generous `stop_at` agree in verdict and completed work, for every kind of workload.

    ends.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--jobs N] [--keep FOLDER]

Consecutive seeds take the kinds of workload in turn.

Each seed also draws a system and a fault. A run with a derived end must have the same verdict and complete as much work as one
with a `stop_at` that is 4 times as late, plus 5 minutes.
"""

import argparse
import concurrent.futures
import json
import pathlib
import random
import sys
import tempfile

from program import parse_with_program

ARRIVALS = "time\n100ms\n200ms\n200ms\n1500ms\n3s\n3100ms\n"
OPEN_LOOPS = {
    "one request": {"requests": 1},
    "all at once": {"requests": 12, "every": "1us"},
    "periodic": {"rate": "3/s", "duration": "4s"},
    "random phase": {"requests": 4, "every": "1s", "phase": "random"},
    "poisson": {"arrivals": "poisson", "rate": "3/s", "duration": "4s"},
    "bursts": {"burst": 4, "every": "2s", "duration": "4s"},
    "on and off": {"rate": "3/s", "duration": "4s", "profile": [{"for": "1s", "factor": 2}, {"for": "1500ms", "factor": 0}]},
    "replay": {"replay": {"file": "arrivals.csv"}},
}
CLOSED_LOOPS = {
    "loop with requests": {"requests": 60},
    "loop with a duration": {"duration": "6s"},
    "loop with both limits": {"requests": 60, "duration": "30s"},
    "paced loop": {"requests": 40, "every": "50ms"},
}
WORKLOADS = [*CLOSED_LOOPS.items(), *OPEN_LOOPS.items()]
CONSENSUS = ("pbft", "hotstuff", "tendermint", "simplex", "mysticeti", "raft")


def replicas(draw):
    protocol = draw.choice(CONSENSUS)
    return {"count": 3 if protocol == "raft" else 4, "stack": [protocol]}, {"stack": ["consensus_client"]}


def market(draw):
    auctioneer = {"mechanism": draw.choice(["contract_net", "second_price"]), "tasks": [{"operations": "500Mf"}]}
    return {"count": 4, "stack": ["bidder"]}, {"stack": ["auctioneer"], "auctioneer": auctioneer}


def hierarchy(_):
    owner = {"stack": ["job_owner"], "job_owner": {"job": {"tasks": 4, "work": "500Mf"}}}
    return {"count": 5, "stack": ["hierarchy_member"]}, owner


def messaging(draw):
    stack = [*draw.choice([["at_least_once"], ["exactly_once", "fifo"]]), "traffic"]
    consumers = {"count": 2, "stack": stack, "handling": draw.choice(["0ms", "400ms"])}
    return consumers, {"stack": stack, "traffic": {"to": "server"}}


def peers(draw):
    """The servers have the workload themselves."""
    return {"count": 4, **draw.choice([{"stack": ["bracha"]}, {"stack": ["push_pull", "gossip_peer"]},
                                       {"stack": ["cbba"], "cbba": {"tasks": 0, "operations": "200Mf"}}])}, None


def draw_faults(draw, is_loop):
    """A loop always gets a fault, because it can hide its requests only after a slow one."""
    at_ms = draw.randrange(300, 1500)
    crash = {"behaviour": "crash", "agents": "server[0]", "at": f"{at_ms}ms"}
    restart = {**crash, "behaviour": "crash_recover", "lasts": "2s", "state": "kept"}
    halt = {"behaviour": "crash", "agents": "server", "at": f"{at_ms + 3500}ms"}
    faults = [[crash], [{**restart, "agents": "server[0..1]"}], [{**restart, "agents": "server[0..1]"}, halt],
              [{"link": "loss", "probability": "10%"}]]
    return draw.choice(faults if is_loop else [[], [restart], *faults])


def draw_scenario(seed):
    draw = random.Random(seed)
    kind, workload = WORKLOADS[seed % len(WORKLOADS)]
    is_loop = kind in CLOSED_LOOPS
    server, user = (replicas if is_loop else draw.choice([replicas, market, hierarchy, messaging, peers]))(draw)
    if is_loop:
        user["consensus_client"] = {"closed_loop": True, "outstanding": draw.choice([1, 4])}
    (user or server)["workload"] = workload
    groups = [{"group": name, **group} for name, group in (("server", server), ("user", user)) if group]
    return {"title": f"{server['stack'][-1]}, {kind}", "seed": seed, "platform": {"star": {"latency": "20ms"}},
            "agents": groups, "faults": draw_faults(draw, is_loop)}


def simulate(program, file, scenario):
    file.write_text(json.dumps(scenario))
    done = program.run([file, "--no-trace", "--threads=1", "--cause-runs=0", "--out", file.with_suffix("")])
    if done.returncode not in (0, 1):
        raise RuntimeError(done.stderr.strip().partition("\n")[0])
    return json.loads(done.stdout)


def result_of(report):
    return report["verdict"], {kind: count["completed"] for kind, count in report["work"].items()}


def problem_of(program, root, seed, scenario):
    derived = simulate(program, root / f"{seed}_derived.yaml", scenario)
    generous_ns = 4 * derived["stopped_at_ns"] + 300 * 10**9
    stated = simulate(program, root / f"{seed}_stated.yaml", {**scenario, "stop_at": f"{generous_ns}ns"})
    if result_of(derived) != result_of(stated):
        return f"the derived end gives {result_of(derived)}, and `stop_at` gives {result_of(stated)}"
    return None


def holds(program, root, seed):
    scenario = draw_scenario(seed)
    try:
        problem = problem_of(program, root, seed, scenario)
    except RuntimeError as error:
        problem = str(error)
    if problem:
        print(f"seed {seed} ({scenario['title']}): {problem}", flush=True)
    return not problem


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=600)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", help="write the generated files to this folder")
    options = parse_with_program(parser)
    seeds = range(options.first, options.first + options.count)
    with tempfile.TemporaryDirectory() as temporary, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        root = pathlib.Path(options.keep or temporary)
        root.mkdir(parents=True, exist_ok=True)
        (root / "arrivals.csv").write_text(ARRIVALS)
        held = sum(pool.map(lambda seed: holds(options.program, root, seed), seeds))
    print(f"both ends agree on {held} of {options.count} seeds")
    return int(held < options.count)


if __name__ == "__main__":
    sys.exit(main())
