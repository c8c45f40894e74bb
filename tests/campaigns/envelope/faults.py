"""Random faults within a protocol's fault model. Partitions, outages, pauses and restarts always end."""

import dataclasses
from typing import Sequence

from draft import Draft, Json, duration

# Byzantine behaviours that wrap any protocol.
GENERIC_BEHAVIOURS: tuple[Json, ...] = (
    {"behaviour": "silent"},
    {"behaviour": "omit", "sends": "30%", "receives": "30%"},
    {"behaviour": "replay", "probability": "10%", "memory": 50, "to": "anyone"},
    {"behaviour": "corrupt_bytes", "probability": "30%"},
)


@dataclasses.dataclass(frozen=True)
class FaultModel:
    """The faults that a protocol is designed to tolerate in one group of agents."""

    group: str
    count: int
    tolerated: int  # agents that may be faulty for the whole run
    byzantine: Sequence[Json] = ()  # what such an agent may do besides crashing
    trusted: int = 0  # the first agents of the group, which are never Byzantine
    loss: bool = True  # messages may be lost at random
    interruptions: bool = True  # partitions, outages, pauses and restarts
    any_partition: bool = True  # if false, a partition cuts off at most `tolerated` agents
    lost_state: bool = False  # a faulty agent may restart without its state
    duplicates: bool = True


def add_faults(draft: Draft, model: FaultModel, busy_for: float) -> None:
    """Adds no fault, one, or several at once. They begin at start-up or within the `busy_for` seconds of the workload."""
    kinds = ["jitter", "reorder"] + ["duplicate"] * model.duplicates
    kinds += ["loss", "burst_loss"] * model.loss
    kinds += ["partition", "outage", "restart", "pause"] * model.interruptions
    kinds += ["faulty", "faulty"] * (model.tolerated > 0)
    chosen = set(draft.random.sample(kinds, min(len(kinds), draft.random.choice([0, 1, 1, 2, 3, 5]))))
    # Rank 0 is the first leader of most protocols, so it is the first victim half of the time.
    victims = draft.random.sample(range(model.count), model.count)
    if draft.random.random() < 0.5:
        victims.sort(key=lambda rank: rank != 0)
    if "faulty" in chosen:
        for rank in victims[:draft.random.randint(1, model.tolerated)]:
            add_faulty_agent(draft, model, rank, busy_for)
    others = [rank for rank in victims if rank not in draft.faulty]
    for kind in sorted(chosen - {"faulty"}):
        if kind == "partition":
            add_partition(draft, model, victims, busy_for)
        elif kind not in ("outage", "restart", "pause"):
            draft.faults.append(link_fault(draft, kind))
        elif others:
            add_interruption(draft, model, kind, others.pop(0), busy_for)
    if "partition" in chosen and model.any_partition and draft.random.random() < 0.3:
        add_partition(draft, model, victims[::-1], busy_for)
    if "loss" in chosen and model.interruptions and draft.random.random() < 0.3:
        start, end = period(draft, busy_for)
        draft.faults.append({"link": "loss", "probability": "30%", "agents": f"{model.group}[{victims[0]}]",
                             "from": start, "until": end})


def link_fault(draft: Draft, kind: str) -> Json:
    delay = draft.network.delay
    options: dict[str, Json] = {
        "loss": {"probability": draft.random.choice(["1%", "1%", "5%"])},
        "burst_loss": {"good": "2s", "bad": "20ms"},
        "jitter": {"mean": duration(delay / 5)},
        "reorder": {"probability": "10%", "spread": duration(delay)},
        "duplicate": {"probability": "5%"},
    }
    return {"link": kind, **options[kind]}


def period(draft: Draft, busy_for: float) -> tuple[str, str]:
    """The start and end of a temporary fault."""
    start = draft.random.choice([0.001, draft.random.uniform(0, busy_for), draft.random.uniform(0, busy_for)])
    length = draft.random.choice([0.3, 0.3, 4, 4, 60])
    if length == 60:
        draft.features.add("long fault")
    draft.healed = max(draft.healed, start + length + draft.resumption(length))
    draft.longest_fault = max(draft.longest_fault, length)
    return duration(start), duration(start + length)


def add_faulty_agent(draft: Draft, model: FaultModel, rank: int, busy_for: float) -> None:
    draft.faulty.add(rank)
    fault: Json
    if model.byzantine and rank >= model.trusted and draft.random.random() < 0.6:
        draft.features.add("byzantine")
        fault = draft.random.choice(model.byzantine)
    elif model.lost_state and draft.random.random() < 0.4:
        draft.features.add("lost state")
        start, end = period(draft, busy_for)
        fault = {"behaviour": "crash_recover", "at": start, "until": end, "state": "lost"}
    else:
        fault = {"behaviour": "crash", "at": duration(draft.random.uniform(0, busy_for))}
    draft.faults.append({**fault, "agents": f"{model.group}[{rank}]"})


def add_partition(draft: Draft, model: FaultModel, victims: Sequence[int], busy_for: float) -> None:
    size = draft.random.randint(1, max(1, model.count // 2 if model.any_partition else model.tolerated))
    sides = [[f"{model.group}[{rank}]" for rank in sorted(side)] for side in (victims[:size], victims[size:])]
    sides[1] += [group["group"] for group in draft.groups if group["group"] != model.group]
    start, end = period(draft, busy_for)
    draft.faults.append({"link": "partition", "between": sides, "from": start, "until": end})


def add_interruption(draft: Draft, model: FaultModel, kind: str, rank: int, busy_for: float) -> None:
    start, end = period(draft, busy_for)
    agent = f"{model.group}[{rank}]"
    if kind == "outage":
        draft.outages.append({"host": draft.host(model.group, rank), "at": start, "until": end})
    elif kind == "pause":
        draft.faults.append({"behaviour": "pause", "agents": agent, "from": start, "until": end})
    else:
        draft.faults.append({"behaviour": "crash_recover", "agents": agent, "at": start, "until": end, "state": "kept"})
