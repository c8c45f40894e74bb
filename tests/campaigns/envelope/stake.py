"""Stake for a group of replicas, drawn from a stream of its own so that it changes no other choice of a scenario."""

import random

from draft import Draft, Json


def add_stake(draft: Draft, group: Json) -> None:
    """Gives the group stake in a third of the scenarios. Its faulty members hold as much as the protocol tolerates."""
    draws = random.Random(f"{draft.name} stake")
    if draws.random() >= 1 / 3:
        return
    forgetful = {fault["agents"] for fault in draft.faults if fault.get("state") == "lost"}
    faulty = [rank for rank in range(group["count"]) if rank in draft.faulty or f"{group['group']}[{rank}]" in forgetful]
    honest = [rank for rank in range(group["count"]) if rank not in faulty]
    tail = draws.choice([0.5, 1, 3])  # with the first, one member is often a quorum alone
    weights = [min(int(1000 * draws.paretovariate(tail)), 10**9) for _ in range(group["count"])]
    if draws.random() < 0.3:
        weights[draws.choice(honest)] = 0
    tolerated = (sum(weights[rank] for rank in honest) - 1) // 2
    drawn = sum(weights[rank] for rank in faulty)
    for rank in faulty:
        weights[rank] = weights[rank] * tolerated // drawn
    group["stake"] = weights
    draft.features.add("stake")
