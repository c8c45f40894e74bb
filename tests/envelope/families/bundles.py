"""Task allocation without an auctioneer: all agents agree, and every task is taken exactly once."""

from typing import Iterator

from draft import Case, Draft, Json, expect
from faults import FaultModel, add_faults, add_interruption


def generate(draft: Draft) -> Case:
    n = draft.random.choice([4, 8, 20])
    neighbours = draft.random.choice(["all", "ring"])
    tasks = draft.random.choice([n, 2 * n])
    layers: list[str] = draft.random.choice([[], [], ["exactly_once"]])
    options: Json = {"tasks": tasks, "capacity": 3, "neighbours": neighbours}
    draft.add_group("robot", n, [*layers, "cbba"], cbba=options)
    # CBBA assumes honest agents. In a ring, agents that have agreed relay nothing, so at most one agent may be absent.
    busy_for = 0.05 + 20 * draft.network.delay
    model = FaultModel("robot", n, 0, interruptions=neighbours == "all")
    add_faults(draft, model, busy_for)
    if neighbours == "ring" and draft.random.random() < 0.4:
        add_interruption(draft, model, draft.random.choice(["outage", "restart", "pause"]), draft.random.randrange(n), busy_for)
    # Without a quorum, an agent that is cut off takes its bundle as agreed.
    if any(fault.get("link") == "partition" for fault in draft.faults):
        options["quorum"] = True

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["bundles"]
        yield from expect(result["agreed"], n, "agents agreed")
        yield from expect(result["taken"] - result["taken_twice"], tasks, "tasks taken exactly once")

    degree, diameter = (n - 1, 1) if neighbours == "all" else (2, n // 2)
    rounds = tasks * diameter + 2 * diameter + 10  # the paper's bound, and the quiet rounds that follow
    if draft.longest_fault > 0:
        # Agents wait 100 rounds for an absent one, and again after their own return. Without a quorum they send a table
        # every 64 rounds of at least 10 ms.
        rounds += 200 + int(draft.longest_fault / 0.64) * ("quorum" in options)
    table = 200 + 30 * (tasks + n)
    return draft.finish(f"{' '.join([*layers, 'cbba'])}, {n} agents, {neighbours}, {tasks} tasks", 600,
                        ["auction_holders", "cbba_bundles"], oracle, 2 * rounds * n * degree * table)
