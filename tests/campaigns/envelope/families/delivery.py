"""Delivery layers around `traffic`: every message between honest agents arrives, in time, with few retransmissions."""

import dataclasses
from typing import Any, Iterator, Sequence

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults, period

BYZANTINE: tuple[Json, ...] = (
    *GENERIC_BEHAVIOURS,
    *({"behaviour": name} for name in ("false_ack", "early_ack", "withhold_acks", "sequence_jump", "epoch_rollback",
                                       "starve_window", "slot_equivocation", "replay_late")),
)


@dataclasses.dataclass(frozen=True)
class Stack:
    """A stack of layers with the guarantees and the fault model that `conclave explain contracts` gives it."""

    layers: Sequence[str]
    checks: Sequence[str]
    reliable: bool = True
    crashes: bool = True
    byzantine: bool = True
    total_order: bool = False


STACKS = (
    Stack(["at_most_once"], ["no_duplication"], reliable=False),
    Stack(["fifo"], ["no_duplication", "fifo_order"], reliable=False),
    Stack(["at_least_once"], []),
    Stack(["exactly_once"], ["no_duplication"]),
    Stack(["exactly_once", "fifo"], ["no_duplication", "fifo_order"]),
    Stack(["exactly_once", "per_key"], ["no_duplication", "key_order"]),
    Stack(["exactly_once", "dag"], ["no_duplication", "dependency_order"]),
    Stack(["exactly_once", "conversations"], ["no_duplication", "fifo_order"]),
    Stack(["exactly_once", "causal"], ["no_duplication", "causal_order"], crashes=False, byzantine=False),
    Stack(["exactly_once", "sequencer"], ["no_duplication", "common_order"], crashes=False, byzantine=False, total_order=True),
    Stack(["exactly_once", "fifo", "atomic_broadcast"], ["no_duplication", "common_order"], byzantine=False, total_order=True),
)

# Limits that an outage of a minute exceeds.
SMALL_LIMITS: dict[str, Json] = {
    "at_least_once": {"attempts": 4, "buffer": 8}, "exactly_once": {"attempts": 4, "buffer": 8},
    "dag": {"history": 2}, "atomic_broadcast": {"history": 8},
}


def long_outage(draft: Draft, stack: Stack) -> Case:
    """One agent is away for longer than the layers retry and remember. Afterwards all new messages arrive in time."""
    small = draft.random.random() < 0.75
    length = 60 if small else 1200
    n, requests, start = draft.random.choice([3, 5]) if small else 3, 60, length / 6
    limits = {layer: dict(SMALL_LIMITS[layer]) for layer in stack.layers if small and layer in SMALL_LIMITS}
    if "atomic_broadcast" in limits:
        limits["exactly_once"]["buffer"] = 64  # it also holds the replica's messages
    if "causal" in stack.layers:
        limits["causal"] = {"algorithm": draft.random.choice(["matrix", "acknowledged"])}
    pattern = "all" if stack.total_order else draft.random.choice(["random", "all"])
    away = length + draft.resumption(length)
    draft.add_group("peer", n, [*stack.layers, "traffic"], **limits,
                    traffic={"pattern": pattern, "conversations": 3, "keys": 4, "requires": "30%"},
                    workload={"requests": requests, "every": duration(away / 30), "payload": "100B"})
    rank = draft.random.randrange(n)
    kind = draft.random.choice(["partition", "outage", "kept"] + ["lost"] * ("sequencer" not in stack.layers or rank > 0))
    begins, ends = duration(start), duration(start + length)
    if kind == "partition":
        sides = [f"peer[{rank}]", [f"peer[{other}]" for other in range(n) if other != rank]]
        draft.faults.append({"link": "partition", "between": sides, "from": begins, "until": ends})
    elif kind == "outage":
        draft.outages.append({"host": draft.host("peer", rank), "at": begins, "until": ends})
    else:
        draft.faults.append({"behaviour": "crash_recover", "agents": f"peer[{rank}]", "at": begins, "until": ends, "state": kind})
    draft.features.add("outage beyond limits")
    within = 10 * draft.network.delay + 3
    checks = ["delivery_integrity", *stack.checks, {"conservation": {"within": duration(within), "complete": True}}]
    stop_at = 2 * away + within + 1
    title = f"{' '.join(stack.layers)}, {n} peers, {pattern}, one away for {length} s"
    bytes_limit = 3 * n * n * requests * 1000 + stop_at * n * (60 * 300 if "atomic_broadcast" in stack.layers else 1000)
    case = draft.finish(title, stop_at, checks, lambda outcome: (), bytes_limit)
    case.scenario["heal_at"] = duration(start + away + 20)  # after the longest retransmission timeout and a rejoin
    return case


def add_causal_variants(draft: Draft, n: int, busy_for: float) -> None:
    """`causal` cannot outlive a sender that stays down, but any number of agents may restart without state."""
    if draft.random.random() < 0.5:
        draft.groups[0]["causal"] = {"algorithm": "acknowledged"}  # the default of larger groups
    unaffected = [rank for rank in range(n) if not any(fault.get("agents") == f"peer[{rank}]" for fault in draft.faults)]
    for rank in draft.random.sample(unaffected, min(len(unaffected), draft.random.choice([0, 0, 1, 3]))):
        draft.faulty.add(rank)
        draft.features.add("lost state")
        start, end = period(draft, busy_for)
        draft.faults.append({"behaviour": "crash_recover", "agents": f"peer[{rank}]", "at": start, "until": end, "state": "lost"})


def generate(draft: Draft) -> Case:
    stack = draft.random.choice(STACKS)
    if stack.reliable and draft.seed % 8 == 0:
        return long_outage(draft, stack)
    agreed = "atomic_broadcast" in stack.layers
    pattern = "all" if stack.total_order else draft.random.choice(["random", "turn", "all"])
    n = draft.random.choice([5, 7] if stack.total_order else [3, 7] if pattern == "all" else [2, 5, 20])
    burst = draft.random.choice([1, 1, 10])
    requests = (60 if pattern == "all" else 200) // burst
    copies = n - 1 if pattern == "all" else 1
    relayed = n if "sequencer" in stack.layers else 1  # the sequencer sends the messages of all on its own link
    payload = draft.payload([100, 20_000, 1_000_000], copies * relayed)
    message = payload + 300 + (20 * n * n if "causal" in stack.layers else 0)
    every = max(0.002, draft.interval(burst * copies * relayed * message, 3 * burst * copies * relayed))
    draft.add_group("peer", n, [*stack.layers, "traffic"],
                    traffic={"pattern": pattern, "burst": burst, "conversations": 3, "keys": 4, "requires": "30%"},
                    workload={"requests": requests, "every": duration(every), "payload": f"{payload}B"})
    model = FaultModel("peer", n, (n - 1) // (2 if agreed else 3) if stack.crashes else 0, BYZANTINE if stack.byzantine else (),
                       loss=stack.reliable, interruptions=stack.reliable, lost_state=stack.reliable)
    add_faults(draft, model, requests * every)
    if "causal" in stack.layers:
        add_causal_variants(draft, n, requests * every)
    # A fault's backlog drains in less than its length at this load. The rest is for the longest retransmission timeout.
    latency_limit = 2 * min(draft.healed, 4 * draft.longest_fault) + 4 * draft.load * every + (
        30 if draft.faults or draft.outages else 10 * draft.network.delay + 3)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["delivery"]
        if not draft.faults and not draft.outages and result["retransmissions"] > 0.02 * result["sent"] * relayed:
            yield f"{result['retransmissions']} retransmissions for {result['sent']} messages without any fault"
        if draft.faulty:
            return  # the totals include messages of faulty agents; `conservation` checks those of the honest ones
        yield from expect(result["delivered"], result["sent"], "messages delivered")
        if result["latency_ns"]["worst"] > latency_limit * 1e9:
            yield f"worst latency {result['latency_ns']['worst'] / 1e9:.1f} s, limit {latency_limit:.1f} s"

    checks: list[Any] = ["delivery_integrity", *stack.checks]
    if draft.faulty:
        checks.append({"conservation": {"within": duration(latency_limit), "complete": True}})
    stop_at = max(requests * every, draft.healed) + latency_limit + 1
    work = n * requests * burst * copies * (message + (1000 if agreed else 0))  # with log entries and progress reports
    heartbeats = stop_at * 60 * n * 300 if agreed else 0
    # Peers that do not acknowledge are probed with a message every few seconds.
    probes = stop_at * n * max(1, len(draft.faulty)) * message if draft.faulty or draft.healed else 0
    title = f"{' '.join(stack.layers)}, {n} peers, {pattern}, {burst} x {payload} B"
    return draft.finish(title, stop_at, checks, oracle, 3 * work + heartbeats + probes)
