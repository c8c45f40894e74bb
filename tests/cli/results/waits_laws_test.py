"""The row `waits` states nothing false about the slowest unit of random scenarios.

Each statement is tested by arithmetic, or by a second run with one change. No law knows how Conclave finds a path.
"""

import copy
import dataclasses
import json
import random
import unittest
from typing import Any, Optional

import sizes
from support import CHECK_FAILED, OK, CliTest

Json = dict[str, Any]
MS = 10**6


@dataclasses.dataclass
class System:
    kind: str
    agents: list[Json]
    faults: dict[str, Json]  # The faults that can harm its work.
    bystander: str  # No unit needs this agent.
    work_ms: int = 0  # The computation on the chain of each unit.


def stop(behaviour: str, agent: str, at_ms: int, **more: str) -> Json:
    return {"behaviour": behaviour, "agents": agent, "at": f"{at_ms}ms", **more}


def workload(draw: random.Random, service_ms: int) -> Json:
    return {"requests": draw.randint(1, 6), "every": f"{draw.choice([service_ms // 4, 3 * service_ms])}ms", "start": "1s"}


def replication(draw: random.Random) -> System:
    protocol = draw.choice(["pbft", "hotstuff", "tendermint"])
    return System("requests", [
        {"group": "node", "count": 7, "stack": [protocol]},
        {"group": "user", "stack": ["consensus_client"], "workload": workload(draw, 40)}],
        {"crash": stop("crash", "node[0]", 990), "byzantine": {"behaviour": "equivocate", "agents": "node[0]"}}, "idle[0]")


def delivery(draw: random.Random) -> System:
    layers = draw.choice([["exactly_once", "traffic"], ["exactly_once", "fifo", "traffic"]])
    return System("messages", [
        {"group": "user", "stack": layers, "traffic": {"to": "node"}, "workload": workload(draw, 20)},
        {"group": "node", "stack": layers}],
        {"crash": stop("crash_recover", "node[0]", 990, lasts="700ms"),
         "byzantine": {"behaviour": "replay", "agents": "idle[1]"}}, "idle[0]")


def auction(draw: random.Random) -> System:
    work_ms = draw.choice([200, 900])
    seller = {"tasks": [{"operations": f"{work_ms}Mf"}], "busy_wait": "1h", "bid_window": "100ms"}
    return System("auctioned_tasks", [
        {"group": "user", "stack": ["auctioneer"], "auctioneer": seller, "workload": workload(draw, work_ms)},
        {"group": "node", "count": 3, "stack": ["bidder"], "bidder": {"members": [{"cost": 10}, {"cost": 20}, {"cost": 30}]}}],
        {"crash": stop("crash", "node[0]", 1100 + work_ms // 2), "byzantine": {"behaviour": "silent", "agents": "node[0]"}},
        "idle[0]", work_ms)


def hierarchy(draw: random.Random) -> System:
    work_ms, depth, width = draw.choice([100, 400]), draw.randint(1, 3), draw.randint(1, 4)
    graph = [{"work": f"{work_ms}Mf", "after": list(range(max(layer - 1, 0) * width, layer * width))}
             for layer in range(depth) for _ in range(width)]
    return System("jobs", [
        {"group": "node", "count": 4, "stack": ["hierarchy_member"]},
        {"group": "user", "stack": ["job_owner"], "job_owner": {"job": {"graph": graph}}, "workload": workload(draw, work_ms)}],
        {"crash": stop("crash", f"node[{draw.randrange(4)}]", 1000 + work_ms // 2),
         "byzantine": {"behaviour": "silent", "agents": "node[2]"}}, "idle[0]", depth * work_ms)


SYSTEMS = replication, delivery, auction, hierarchy
TROUBLES = "none", "loss", "byzantine", "crash", "partition"
COMMON_FAULTS = {"loss": {"link": "loss", "probability": "15%", "from": "900ms"},
                 "partition": {"link": "partition", "between": ["user", "node"], "from": "990ms", "lasts": "2500ms"}}
# These agents are busy with each other, so their timers and losses are near those of every unit.
IDLE = {"group": "idle", "count": 2, "stack": ["swim"]}


def named_faults(waits: Json) -> dict[int, int]:
    """The time of the slowest unit beside each position of `faults`."""
    times: dict[int, int] = {}
    beside = [fault for entry in waits["timers"] + waits["waiting"] for fault in entry["faults"]]
    for fault in beside + waits["circumstances"]:
        times[fault["position"]] = times.get(fault["position"], 0) + fault["slowest_ns"]
    return times


class Laws(CliTest):
    def timing(self, scenario: Json, kind: str) -> Json:
        done = self.conclave("run", self.write("a.yaml", json.dumps(scenario)), "--json", "--no-trace", "--cause-runs=0")
        self.assertIn(done.returncode, (OK, CHECK_FAILED), done.stderr)
        timing: Json = json.loads(done.stdout)["work_timing"][kind]
        return timing

    def worst(self, scenario: Json, kind: str) -> int:
        latency: Optional[int] = self.timing(scenario, kind)["latency_ns"]["max"]
        return latency or 0

    def assert_timers_decide(self, scenario: Json, kind: str, timing: Json) -> None:
        """A timer with a large share changes the latency by 25% of that share, if it gets that much shorter or longer."""
        latency = timing["latency_ns"]["max"]
        for timer in timing["waits"]["timers"]:
            if not timer["option"] or timer["slowest_ns"] < latency / 5:
                continue
            changes = []
            for length in timer["slowest_ns"] * 4, timer["slowest_ns"] // 4:
                changed = copy.deepcopy(scenario)
                _, group, *keys, option = timer["option"].split(".")
                section = next(each for each in changed["agents"] if each["group"] == group)
                for key in keys:
                    section = section.setdefault(key, {})
                section[option] = f"{length}ns"
                changes.append(abs(self.worst(changed, kind) - latency))
                if changes[-1] >= timer["slowest_ns"] / 4:
                    break
            self.assertGreaterEqual(max(changes), timer["slowest_ns"] / 4, timer)

    def check(self, seed: int) -> float:
        """Returns the share of `waiting` in the latency of the slowest unit."""
        system, trouble = SYSTEMS[seed % len(SYSTEMS)](random.Random(seed)), TROUBLES[seed % len(TROUBLES)]
        harmful = [] if trouble == "none" else [{**COMMON_FAULTS, **system.faults}[trouble]]
        scenario: Json = {"seed": seed, "stop_at": "30s", "agents": [*system.agents, IDLE],
                          "faults": [stop("crash", system.bystander, 950), *harmful]}
        timing = self.timing(scenario, system.kind)
        waits, latency = timing["waits"], timing["latency_ns"]["max"]
        parts = waits["slowest_ns"]

        self.assertEqual(latency, sum(parts.values()))
        self.assertAlmostEqual(system.work_ms * MS, parts["computation"], delta=MS + system.work_ms * MS / 20)
        self.assertFalse([timer for timer in waits["timers"] if timer["name"].startswith("swim")])
        if trouble == "none":
            self.assertLess(parts["waiting"], latency / 4)
        # An auctioneer's backoff goes on after a partition, whereas the other systems only retry.
        if trouble == "partition" and system.kind != "auctioned_tasks":
            self.assertLess(parts["timer"], 2000 * MS, "no timer makes a partition last")

        named = named_faults(waits)
        self.assertNotIn(0, named, "the bystander is named")
        if named.get(1, 0) >= latency / 5:
            gain = latency - self.worst({**scenario, "faults": scenario["faults"][:1]}, system.kind)
            self.assertGreaterEqual(gain, named[1] / 10)

        # Another timer changes which messages are lost.
        if trouble != "loss":
            self.assert_timers_decide(scenario, system.kind, timing)
        share: float = parts["waiting"] / latency
        return share

    @sizes.in_both_sizes
    def test_the_row_agrees_with_arithmetic_and_with_changed_runs(self) -> None:
        shares = []
        for seed in range(sizes.count(20, 60)):
            with self.subTest(seed=seed):
                share = self.check(seed)
                # The time of a partition must be `waiting`, so it says nothing about the row's silence.
                if TROUBLES[seed % len(TROUBLES)] != "partition":
                    shares.append(share)
        self.assertLess(sum(shares) / len(shares), 0.25, "a row must not agree by saying nothing")


if __name__ == "__main__":
    unittest.main()
