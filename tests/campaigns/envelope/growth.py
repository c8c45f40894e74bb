"""Requires that a system behaves the same way when it grows. Each case compares runs of two sizes at default options.

    growth.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--seeds SEED...] [--keep FOLDER] [--verbose]

  idle    Idle agents change little. Under a fixed, light load, with loss and with one crash, 10 to 30 times as many agents give a
          median of at most 1.5 times the former plus 0.5 s, and a worst latency of at most 3 times the former plus 4 s. Both
          limits grow by 3 times what one link needs for a broadcast, and for gossip with the logarithm of the group.
  bound   Under loss and with 10% of the agents crashed, each derived liveness bound is at most 20 times the worst latency, or 3
          times the bound of the small group. If a family records no bound, the length of a dead system's run takes its place.
  scale   More workers do more work. With 2 to 30 times the workers, bidders, peers or shards, and a load in proportion, the 90th
          percentile is at most 1.25 times the former plus 1 s. The worst latency is as in `idle`.
  dead    A dead system must fail with at most 5 times the messages of the run with one crash. A Byzantine protocol may add 20
          rounds among all replicas for its view changes, and an auctioneer 20 calls for each task.

The seeds take the 60 pairs of a law and a system in turn, and sample the sizes, the platform, the payload and the faults.
Exit code 1 if a law is broken.
"""

import argparse
import dataclasses
import json
import math
import pathlib
import random
import re
import resource
import sys
import tempfile
from typing import Any, Callable, NamedTuple

import yaml

from program import Program, parse_with_program

Json = dict[str, Any]
CPU_LIMIT_S = 120
LINK_BPS = 1e9
SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600}
BYZANTINE = ("pbft", "hotstuff", "tendermint", "simplex", "mysticeti")
REGIONS = {"regions": {"names": ["a", "b", "c"],
                       "round_trips": [["2ms", "60ms", "90ms"], ["60ms", "2ms", "140ms"], ["90ms", "140ms", "2ms"]]}}


class Disagreement(Exception):
    pass


def require(condition: bool, reason: str) -> None:
    if not condition:
        raise Disagreement(reason)


# Systems. The group `node` is the one that grows.

@dataclasses.dataclass
class Case:
    seed: int
    name: str
    small: int
    large: int
    payload: int
    platform: Json
    choices: random.Random


def poisson(rate: float, seconds: float, **more: Any) -> Json:
    return {"arrivals": "poisson", "rate": f"{rate:g}/s", "duration": f"{seconds}s", **more}


def consensus(case: Case, count: int, suffix: str = "") -> Json:
    replicas = {"group": f"node{suffix}", "count": count, "stack": [case.name], "handling": "5us"}
    clients = {"group": f"client{suffix}", "count": 2, "stack": ["consensus_client"],
               "consensus_client": {"replicas": f"node{suffix}"},
               "workload": {"requests": 6, "every": "900ms", "payload": f"{case.payload}B"}}
    return {"crypto": {"sign": "25us", "verify": "60us"}, "agents": [replicas, clients]}


def peers(case: Case, count: int, layers: list[str], pattern: str, rate: float) -> Json:
    group = {"group": "node", "count": count, "stack": ["exactly_once", *layers, "traffic"], "handling": "5us",
             "traffic": {"pattern": pattern}, "workload": poisson(rate, 6, payload=f"{case.payload}B")}
    return {"agents": [group]}


def unicasts(case: Case, count: int, rate: float = 100) -> Json:
    return peers(case, count, [case.name], "random", rate)


def total_order(case: Case, count: int) -> Json:
    return peers(case, count, ["fifo", case.name], "all", 3)


def gossip(case: Case, count: int) -> Json:
    overlay = {"overlay": {"random_regular": {"degree": 12}}} if case.name == "gossipsub" else {}
    return {"agents": [{"group": "node", "count": count, "stack": [case.name, "gossip_peer"], **overlay,
                        "gossip_peer": {"messages": 6, "payload": f"{case.payload}B", "start": "2s"}}]}


def market(case: Case, count: int, rate: float = 1, seconds: int = 10, work: str = "1Gf", **stated: Any) -> Json:
    options = {"bidders": "node", "mechanism": case.name, "tasks": [{"operations": work, "input": f"{case.payload}B"}], **stated}
    return {"agents": [{"group": "node", "count": count, "stack": ["bidder"], "handling": "5us"},
                       {"group": "seller", "stack": ["auctioneer"], "handling": "5us", "auctioneer": options,
                        "workload": {"requests": round(rate * seconds), "rate": f"{rate:g}/s"}}]}


def hierarchy(case: Case, count: int, rate: float = 2, tasks: int = 4, work: str = "1Gf", **options: Any) -> Json:
    job = {"tasks": tasks, "work": work, "bytes": f"{case.payload}B"}
    return {"agents": [{"group": "node", "count": count, "stack": ["hierarchy_member"], "handling": "5us",
                        "hierarchy_member": {"structure": case.name, **options}},
                       {"group": "owner", "stack": ["job_owner"], "job_owner": {"members": "node", "job": job},
                        "workload": {"requests": round(8 * rate), "rate": f"{rate:g}/s", "start": "2s"}}]}


class System(NamedTuple):
    family: str
    build: Callable[..., Json]
    large: tuple[int, int]  # This is the range of the large size, which keeps a case at about one CPU second.
    least: int
    payloads: tuple[int, ...]
    broadcasts: bool  # One agent sends the payload to all others.


SYSTEMS = {
    "pbft": System("consensus", consensus, (100, 125), 4, (512,), True),
    "hotstuff": System("consensus", consensus, (150, 400), 7, (512, 10_000), True),
    "tendermint": System("consensus", consensus, (80, 160), 4, (512, 10_000), True),
    "simplex": System("consensus", consensus, (70, 120), 4, (512, 10_000), True),
    "mysticeti": System("consensus", consensus, (40, 55), 4, (512, 10_000), True),
    "raft": System("consensus", consensus, (300, 900), 5, (512, 10_000), True),
    "fifo": System("delivery", unicasts, (1000, 3000), 30, (1000, 30_000, 250_000), False),
    "causal": System("delivery", unicasts, (1000, 2000), 30, (1000, 30_000, 250_000), False),
    "sequencer": System("delivery", total_order, (200, 800), 10, (1000, 10_000), True),
    "atomic_broadcast": System("delivery", total_order, (100, 250), 7, (1000, 10_000), True),
    "push_pull": System("delivery", gossip, (600, 2000), 30, (1000, 100_000), False),
    "gossipsub": System("delivery", gossip, (400, 800), 30, (1000, 100_000), False),
    "contract_net": System("auction", market, (600, 2000), 20, (1000, 1_000_000), False),
    "second_price": System("auction", market, (600, 2000), 20, (1000, 1_000_000), False),
    "tree": System("hierarchy", hierarchy, (400, 1200), 30, (1000, 100_000), False),
    "flat": System("hierarchy", hierarchy, (400, 1000), 30, (1000, 100_000), False),
    "teams": System("hierarchy", hierarchy, (400, 1000), 30, (1000, 100_000), False),
}


# Runs.

class Result(NamedTuple):
    latency_s: dict[str, float]
    messages: int
    length_s: float
    bounds_s: dict[str, float]


def stated_bounds(resolved: Json) -> dict[str, float]:
    bounds = {}
    for entry in resolved.get("promised_checks", []) + resolved.get("checks", []):
        for check, options in entry.items() if isinstance(entry, dict) else ():
            for key in ("within", "orphaned"):
                if match := re.fullmatch(r"([\d.]+)(ns|us|ms|s|min|h)", str((options or {}).get(key))):
                    bounds[f"{check}.{key}"] = float(match[1]) * SECONDS[match[2]]
    return bounds


class Runner:
    def __init__(self, program: Program, case: Case, folder: pathlib.Path) -> None:
        self.program, self.case, self.folder = program, case, folder

    def run(self, label: str, system: Json, faults: list[Json], verdict: str = "pass") -> Result:
        file = self.folder / f"{self.case.seed}_{label}.yaml"
        file.write_text(json.dumps({"seed": self.case.seed, "platform": self.case.platform, **system, "faults": faults}, indent=1))
        with tempfile.TemporaryDirectory() as out:
            run = self.program.run([file, "--out", out, "--cause-runs", "0", "--threads", "1", "--no-trace", "--no-waits"],
                                   preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (CPU_LIMIT_S, CPU_LIMIT_S)))
            require(run.returncode in (0, 1), f"the {label} run has no result within {CPU_LIMIT_S} CPU seconds: {run.stderr[:200]}")
            resolved = yaml.load(pathlib.Path(out, "scenario.yaml").read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))

        results = json.loads(run.stdout)
        failed = [f"{check['name']}: {check['detail']}" for check in results["checks"] if check["verdict"] == "fail"]
        require(results["verdict"] == verdict, f"the {label} run must {verdict}, and does not. {' '.join(failed)[:200]}")
        latency = (results.get("performance") or {}).get("latency_ns") or {}
        require(verdict == "fail" or latency.get("max") is not None, f"the {label} run has completed nothing")
        return Result({key: (latency.get(key) or 0) / 1e9 for key in ("p50", "p90", "max")},
                      results["metrics"]["messages_sent"], results["sim_time_s"], stated_bounds(resolved))


# Faults.

def loss(case: Case) -> Json:
    return {"link": "loss", "probability": f"{case.choices.choice([1, 2])}%"}


def crash(agents: str, **more: Any) -> Json:
    return {"behaviour": "crash", "agents": agents, "at": "3s", **more}


def one_crash(case: Case) -> Json:
    if case.name in ("pbft", "raft", "atomic_broadcast") or SYSTEMS[case.name].family == "hierarchy":
        return crash("node[leader]")
    return crash("node[1]")  # The first agent can be a sequencer, which has no successor.


def death(case: Case, count: int) -> Json:
    if case.name == "sequencer":
        return crash("node[0]")
    if SYSTEMS[case.name].family == "auction":
        return crash("node")
    if SYSTEMS[case.name].family == "hierarchy":
        return crash("node[0..2]")  # These are the electors.
    alive = count * 6 // 10 if case.name in BYZANTINE else count * 4 // 10
    return crash(f"node[{alive}..{count - 1}]")


# Laws. Each returns what it has measured.

def compare(small: Result, large: Result, key: str, factor: float, slack_s: float, prefix: str = "") -> str:
    before, after = small.latency_s[key], large.latency_s[key]
    text = f"{prefix}{key} {before:.3g} s, then {after:.3g} s"
    require(after <= factor * before + slack_s, f"{text}, but at most {factor * before + slack_s:.3g} s is allowed")
    return text


def lost_result(case: Case, runner: Runner, label: str, count: int) -> Result:
    """The winner of the only task crashes just before its result would have arrived."""
    system = market(case, count, seconds=1)
    bidders, seller = system["agents"]
    bidders["bidder"] = {"cost_least": 30}
    system["agents"].append({"group": "winner", "stack": ["bidder"],
                             "bidder": {"cost_least": 1, "cost_most": 1, "quality_least": 0.95, "quality_most": 0.95}})
    seller["auctioneer"].update(bidders=["node", "winner"], tasks=[{"operations": "1Gf", "result": "10MB"}])

    end_s = runner.run(f"{label}_calm", system, []).latency_s["max"]
    return runner.run(f"{label}_crash", system, [crash("winner", at=f"{round(1000 * end_s) - 40}ms")])


def idle_law(case: Case, runner: Runner) -> str:
    system, texts = SYSTEMS[case.name], []
    copies_s = 3 * case.large * 8 * (500 + system.broadcasts * case.payload) / LINK_BPS
    hops = math.log(case.large) / math.log(case.small) if system.build is gossip else 1

    for name, fault in ("loss", loss(case)), ("crash", one_crash(case)):
        if system.family == "auction" and name == "crash":  # Hardly any other crash would touch a task.
            small, large = (lost_result(case, runner, label, count) for label, count in sizes(case))
        else:
            small, large = (runner.run(f"{label}_{name}", system.build(case, count), [fault]) for label, count in sizes(case))
        texts += [compare(small, large, "p50", 1.5 * hops, 0.5 + copies_s, f"{name}: "),
                  compare(small, large, "max", 3 * hops, 4 + copies_s, f"{name}: ")]
    return "; ".join(texts)


def bound_law(case: Case, runner: Runner) -> str:
    system, lossy = SYSTEMS[case.name], loss(case)

    def measure(label: str, count: int) -> tuple[Result, dict[str, float]]:
        first = 3 if system.family == "hierarchy" else 1  # This spares the electors and the sequencer.
        crashes = crash(f"node[{first}..{count - 1}]", count=max(1, count // 10))
        result = runner.run(label, system.build(case, count), [lossy, crashes])
        if result.bounds_s:
            return result, result.bounds_s
        dead = runner.run(f"{label}_dead", system.build(case, count), [death(case, count)], "fail")
        return result, {"the dead run": dead.length_s}

    (_, usual), (large, bounds) = (measure(label, count) for label, count in sizes(case))
    worst_s = large.latency_s["max"]
    for name, bound_s in bounds.items():
        usual_s = usual.get(name, 0)
        require(bound_s <= max(20 * worst_s, 3 * usual_s),
                f"{name} is {bound_s:g} s, but the worst latency is {worst_s:.3g} s and the small group has {usual_s:g} s")
    return f"{usual}, then {bounds} for a worst latency of {worst_s:.3g} s"


def merged(parts: list[Json]) -> Json:
    return {**parts[0], "agents": [group for part in parts for group in part["agents"]]}


def scaled_system(case: Case, count: int, has_long_jobs: bool) -> Json:
    """The load is in proportion to `count`."""
    family = SYSTEMS[case.name].family
    if family == "consensus":  # More replicas do no more work, but more shards do.
        return merged([consensus(case, 4, str(shard)) for shard in range(count)])
    if family == "delivery":
        return unicasts(case, count, rate=count / 2)
    if family == "auction":  # Tasks of 10 s use 30% of the bidders. A call to all would reserve them all.
        return market(case, count, 0.03 * count, 20, "10Gf", invite=10)
    if has_long_jobs:  # Jobs of one task use half of the cores.
        return hierarchy(case, count, rate=4 * count, tasks=1, work="30Gf", heartbeat="5s")
    return hierarchy(case, count, rate=0.05 * count, work="2Gf")  # Jobs of four tasks of 2 s use 40% of the members.


def scale_law(case: Case, runner: Runner) -> str:
    family, faults = SYSTEMS[case.name].family, []
    has_long_jobs = family == "hierarchy" and case.choices.random() >= 0.5
    if family == "consensus":
        case.small, case.large, faults = 2, case.choices.randint(20, 60), [crash("node0[1]"), loss(case)]
    elif family == "delivery":
        faults = [loss(case)]
    elif family == "auction":
        case.small, case.large = 40, 40 * case.choices.randint(6, 9)
    elif has_long_jobs:
        case.platform, case.payload = {"star": {"latency": "1ms", "cores": 64}}, 1000
        case.large = case.choices.randint(38, 44)
        case.small = case.large // 2
    else:
        case.large = case.choices.randint(300, 500)
        case.small = case.large // case.choices.randint(4, 10)

    small, large = (runner.run(label, scaled_system(case, count, has_long_jobs), faults) for label, count in sizes(case))
    return ", ".join([compare(small, large, "p90", 1.25, 1), compare(small, large, "max", 3, 4)])


def dead_law(case: Case, runner: Runner) -> str:
    system = SYSTEMS[case.name].build(case, case.large)
    sound = runner.run("sound", system, [one_crash(case)])
    dead = runner.run("dead", system, [death(case, case.large)], "fail")
    tasks = system["agents"][-1]["workload"]["requests"] if SYSTEMS[case.name].family == "auction" else 0
    allowed = 5 * sound.messages + 20 * case.large * (case.large if case.name in BYZANTINE else tasks)
    text = f"{dead.messages:,} messages in {dead.length_s:.0f} s, against {sound.messages:,} of the sound run"
    require(dead.messages <= allowed, f"{text}; at most {allowed:,} are allowed")
    return text


def sizes(case: Case) -> list[tuple[str, int]]:
    return [("small", case.small), ("large", case.large)]


LAWS = {"idle": idle_law, "bound": bound_law, "scale": scale_law, "dead": dead_law}
# Broadcasts do not scale with the group, and unicasts and gossip have no part whose loss stops all others.
WITHOUT = {"scale": ("sequencer", "atomic_broadcast", "push_pull", "gossipsub"),
           "dead": ("fifo", "causal", "push_pull", "gossipsub")}
PAIRS = [(law, name) for name in SYSTEMS for law in LAWS if name not in WITHOUT.get(law, ())]


def sample_case(seed: int, name: str) -> Case:
    choices, system = random.Random(seed), SYSTEMS[name]
    large = choices.randint(*system.large)
    small = max(system.least, large // choices.randint(10, 30))
    platform = choices.choice([REGIONS, REGIONS, {"star": {"latency": "5ms"}}])
    return Case(seed, name, small, large, choices.choice(system.payloads), platform, choices)


def holds(options: argparse.Namespace, folder: pathlib.Path, seed: int) -> bool:
    law, name = PAIRS[(seed - 1) % len(PAIRS)]
    case = sample_case(seed, name)
    try:
        text, agrees = LAWS[law](case, Runner(options.program, case, folder)), True
    except Disagreement as reason:
        text, agrees = str(reason), False

    if options.verbose or not agrees:
        sizes_text = case.large if law == "dead" else f"{case.small} and {case.large}"
        print(f"seed {seed}, {name} with {sizes_text} agents, law `{law}` {'holds' if agrees else 'is broken'}: {text}", flush=True)
    return agrees


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=len(PAIRS))
    parser.add_argument("--seeds", type=int, nargs="+", help="run these seeds instead of a range")
    parser.add_argument("--keep", help="write the generated files to this folder")
    parser.add_argument("--verbose", action="store_true", help="also print the measurements of the laws that hold")
    options = parse_with_program(parser)

    seeds = options.seeds or range(options.first, options.first + options.count)
    with tempfile.TemporaryDirectory() as temporary:
        folder = pathlib.Path(options.keep or temporary)
        folder.mkdir(parents=True, exist_ok=True)
        held = sum(holds(options, folder, seed) for seed in seeds)

    print(f"the laws hold on {held} of {len(seeds)} seeds")
    return int(held < len(seeds))


if __name__ == "__main__":
    sys.exit(main())
