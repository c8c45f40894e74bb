"""Task allocation without an auctioneer: all agents agree, and every task is taken exactly once."""

from typing import Iterator

from draft import Case, Draft, Json, expect
from faults import FaultModel, add_faults


def generate(draft: Draft) -> Case:
    n = draft.random.choice([4, 8, 20])
    neighbours = draft.random.choice(["all", "ring"])
    tasks = draft.random.choice([n, 2 * n])
    draft.add_group("robot", n, ["cbba"], cbba={"tasks": tasks, "capacity": 3, "neighbours": neighbours})
    # CBBA assumes a connected network of honest agents: an agent that hears nothing takes its bundle as agreed.
    add_faults(draft, FaultModel("robot", n, 0, interruptions=False), 1)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["bundles"]
        yield from expect(result["agreed"], n, "agents agreed")
        yield from expect(result["taken"] - result["taken_twice"], tasks, "tasks taken exactly once")

    degree, diameter = (n - 1, 1) if neighbours == "all" else (2, n // 2)
    rounds = tasks * diameter + 2 * diameter + 10  # the paper's bound, and the quiet rounds that follow
    table = 200 + 30 * (tasks + n)
    return draft.finish(f"cbba, {n} agents, {neighbours}, {tasks} tasks", 600, ["auction_holders", "cbba_bundles"], oracle,
                        2 * rounds * n * degree * table)
