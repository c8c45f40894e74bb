"""Disks and their faults, drawn from a stream of their own so that they change no other choice of a scenario."""

import random

from draft import Draft, Json, duration

DISKS: tuple[Json, ...] = (
    {"sync": "200us"},
    {"sync": "1ms", "jitter": {"mean": "1ms"}, "bandwidth": "4Gbps"},
    {"sync": "8ms", "jitter": {"mean": "2ms"}, "bandwidth": "1Gbps"},
)


def add_disks(draft: Draft, group: Json, busy_for: float) -> None:
    """Gives the group disks in a third of the scenarios. Each fault hits one member or all of them, and ends."""
    draws = random.Random(f"{draft.name} disks")
    if draws.random() >= 1 / 3:
        return
    group["disk"] = draws.choice(DISKS)
    draft.features.add("disk")
    for _ in range(draws.choice([0, 1, 1, 2, 3])):
        rank = draws.choice([0, draws.randrange(group["count"])])
        start, length = draws.uniform(0, busy_for), draws.choice([0.05, 0.3, 4])
        draft.faults.append({"behaviour": draws.choice(["process_kill", "power_failure", "power_failure", "disk_stall"]),
                             "agents": draws.choice([group["group"], f"{group['group']}[{rank}]"]),
                             "at": duration(start), "lasts": duration(length)})
        draft.healed = max(draft.healed, start + length)
        draft.longest_fault = max(draft.longest_fault, length)
