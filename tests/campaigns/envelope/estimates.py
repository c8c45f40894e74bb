"""Checks that agents forget a temporary fault: no round trip, speed, reputation or limit that they have learnt stays wrong.

    estimates.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--jobs N] [--keep FOLDER]

The seeds take the systems in turn, and give each a fault of five seconds. In half of them, the load pauses after the fault. The
laws compare ten seconds, two minutes after the fault, with the same time of a run without it:

    throughput   At least 80% as much work completes, and its median latency is at most 1.25 times as long.
    shares       Each of the equal workers computes at least half as long.

"After a fault has ended" in docs/reference/fault-rules.md lists the effects that are a protocol's own choice. They are avoided
here: auctions choose by price, no root narrows its span, and the load resumes early enough for TCP's windows to grow back.
"""

import argparse
import concurrent.futures
import csv
import dataclasses
import json
import pathlib
import random
import statistics
import sys
import tempfile

from program import parse_with_program

FAULT = {"from": "3s", "until": "8s"}
OBSERVED_FROM_S = 130
OBSERVED_UNTIL_S = 140
PAUSED_LOAD = [{"for": "10s"}, {"for": "70s", "factor": 0}, {"for": "1h"}]


@dataclasses.dataclass
class System:
    """The faults hit the group `node`, whose agents have the first hosts. The last group offers the work."""
    agents: list
    workload: dict
    kind: str
    workers: range = range(0)


def group(name, count, *stack, **keys):
    return {"group": name, "count": count, "stack": list(stack), **keys}


def consensus(protocol):
    """A burst needs full batches and windows, so its latency shows a limit that has stayed."""
    agents = [group("node", 4, protocol), group("client", 1, "consensus_client")]
    return System(agents, {"rate": "10/s", "burst": 20, "payload": "10kB"}, "requests")


def stream(*layers):
    agents = [group("node", 2, *layers, "traffic"), group("sender", 1, *layers, "traffic", traffic={"to": "node"})]
    return System(agents, {"rate": "25/s", "burst": 50, "payload": "1kB"}, "messages")


def hierarchy(structure):
    agents = [group("node", 13, "hierarchy_member", hierarchy_member={"structure": structure, "overload": "0s"}),
              group("owner", 1, "job_owner", job_owner={"job": {"tasks": 48}})]
    return System(agents, {"every": "2s"}, "jobs", workers=range(13))


def auction(mechanism):
    """The tasks keep 80% of the bidders busy, so each is needed."""
    auctioneer = {"mechanism": mechanism, "tasks": [{"name": "task", "operations": "500Mf"}]}
    agents = [group("node", 5, "bidder"), group("auctioneer", 1, "auctioneer", auctioneer=auctioneer)]
    return System(agents, {"rate": "8/s"}, "auctioned_tasks", workers=range(5))


SYSTEMS = {
    **{name: consensus(name) for name in ("pbft", "raft", "hotstuff", "tendermint", "simplex", "mysticeti")},
    "reliable": stream("exactly_once"),
    "causal": stream("exactly_once", "causal"),
    "flat": hierarchy("flat"),
    "tree": hierarchy("tree"),
    "teams": hierarchy("teams"),
    "first price": auction("first_price"),
    "second price": auction("second_price"),
}


def draw_fault(draw):
    victim = f"node[{draw.randrange(2)}]" if draw.random() < 0.5 else "node"
    return FAULT | draw.choice([
        {"link": "loss", "probability": "5%"},
        {"link": "loss", "probability": "30%", "agents": victim},
        {"link": "slow", "by": "400ms", "agents": victim},
        {"link": "bandwidth", "limit": "1Mbps", "agents": victim},
        {"link": "partition", "agents": "node[1]"},
        {"behaviour": "pause", "agents": "node[1]"},
        {"behaviour": "slow", "by": "50ms", "agents": "node[1]"},
    ])


class Trial:
    """The system and the fault of one seed. Each law yields a sentence for each way in which it is broken."""

    def __init__(self, program, folder, seed):
        self.program, self.folder, self.seed = program, folder, seed
        self.name = list(SYSTEMS)[seed % len(SYSTEMS)]
        self.system = SYSTEMS[self.name]

        draw = random.Random(seed)
        self.fault = draw_fault(draw)
        self.network = {"transport": "tcp"} if draw.random() < 0.5 else {}
        self.profile = {"profile": PAUSED_LOAD} if draw.random() < 0.5 else {}

    def run(self, faults, stop_s):
        """Returns the latencies of the observed work that has completed, and the time for which each host has computed."""
        *servers, owners = self.system.agents
        file = self.folder / f"{self.seed}_{'disturbed' if faults else 'calm'}_{stop_s}.yaml"
        file.write_text(json.dumps({
            "seed": self.seed, "platform": {"star": {"latency": "10ms"}}, "network": self.network,
            "agents": [*servers, owners | {"workload": self.system.workload | self.profile}],
            "faults": faults, "stop_at": f"{stop_s}s"}))

        results = file.with_suffix("")
        done = self.program.run([file, "--no-trace", "--tables", "--threads=1", "--cause-runs=0", "--out", results])
        if done.returncode not in (0, 1):
            raise RuntimeError(f"{file.name}: {done.stderr.strip()}")

        with open(results / "work_units.csv", encoding="utf-8") as table:
            completed = [row for row in csv.DictReader(table) if row["kind"] == self.system.kind and row["state"] == "completed"]
        latencies = [int(row["latency_ns"]) / 1e9 for row in completed if int(row["offered_ns"]) >= OBSERVED_FROM_S * 1e9]
        computing = {host["host"]: host["computing_ns"] / 1e9 for host in json.loads(done.stdout)["metrics"]["hosts"]}
        return latencies, [computing.get(f"host-{rank}", 0) for rank in self.system.workers]

    def observe(self, faults):
        """Returns the observed latencies, and the time for which each worker has computed in the observed period."""
        latencies, computed = self.run(faults, OBSERVED_UNTIL_S)
        if not computed:
            return latencies, []

        _, computed_before = self.run(faults, OBSERVED_FROM_S)
        return latencies, [total - before for total, before in zip(computed, computed_before)]

    def broken_laws(self):
        latencies, shares = self.observe([self.fault])
        usual_latencies, usual_shares = self.observe([])

        if not usual_latencies:
            yield "nothing completes without the fault"
        elif len(latencies) < 0.8 * len(usual_latencies):
            yield f"law `throughput`: {len(latencies)} units complete instead of {len(usual_latencies)}"
        elif (found := statistics.median(latencies)) > 1.25 * (usual := statistics.median(usual_latencies)):
            yield f"law `throughput`: the median latency is {found:.3g} s instead of {usual:.3g} s"

        # A fault may give the roles to other members, so the workers are compared in the order of their shares.
        for found, usual in zip(sorted(shares), sorted(usual_shares)):
            if found < usual / 2:
                yield f"law `shares`: a worker computes for {found:.3g} s instead of {usual:.3g} s"


def holds(program, folder, seed):
    trial = Trial(program, folder, seed)
    try:
        problems = list(trial.broken_laws())
    except RuntimeError as error:
        problems = [str(error)]

    for problem in problems:
        print(f"seed {seed}, {trial.name} after {trial.fault}: {problem}", flush=True)
    return not problems


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=260)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", help="write the generated files to this folder")
    options = parse_with_program(parser)

    seeds = range(options.first, options.first + options.count)
    with tempfile.TemporaryDirectory() as temporary, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        folder = pathlib.Path(options.keep or temporary)
        folder.mkdir(parents=True, exist_ok=True)
        held = sum(pool.map(lambda seed: holds(options.program, folder, seed), seeds))

    print(f"the laws hold on {held} of {options.count} seeds")
    return int(held < options.count)


if __name__ == "__main__":
    sys.exit(main())
