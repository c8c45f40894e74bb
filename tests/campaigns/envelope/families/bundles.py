"""Task allocation without an auctioneer: all agents agree, and every task is taken and done exactly once."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import FaultModel, add_faults, add_interruption
from long_tasks import Hosts, draw_work, is_chosen

# Graphs that stay connected without any one agent, with a bound on their degree.
OVERLAYS: dict[str, tuple[Json, int]] = {
    "random_regular": ({"random_regular": {"degree": 4}}, 4),
    "small_world": ({"small_world": {"degree": 4, "rewire": "0%"}}, 4),
    "scale_free": ({"scale_free": {"links": 2}}, 4),
}
CAPACITY = 2


def continuous(draft: Draft) -> Case:
    """Tasks arrive or lose their holders. Each is done, unless its request went to an agent that was down."""
    n = draft.random.choice([6, 10])
    hosts = Hosts.draw(draft, n, may_share=False)
    requests = draft.random.choice([0, 2, 4])
    work = draw_work(draft, draft.random.choice([n, 3 * n]), draft.random.choice([0.1, 2]))
    graph = draft.random.choice(["all", "ring", *OVERLAYS])
    options: Json = {"tasks": [{"operations": f"{round(each * 1000)}Mf"} for each in work], "capacity": CAPACITY}
    shared: Json = {"overlay": OVERLAYS[graph][0]} if graph in OVERLAYS else {}
    options |= {"neighbours": "ring"} if graph == "ring" else {}
    every = draft.random.choice([0.02, 3])
    if requests:
        shared["workload"] = {"requests": requests, "every": duration(every)}
    else:
        options["reallocate"] = True
    layers: list[str] = draft.random.choice([[], [], [], ["exactly_once"]])
    draft.add_group("robot", n, [*layers, "cbba"], cbba=options, **shared)
    draft.features |= {"bundle stream" if requests else "reallocation", *["bundle overlay"] * (graph in OVERLAYS)}
    tasks = [work[number % len(work)] for number in range(len(work) + requests * n)]
    add_faults(draft, FaultModel("robot", n, 1, lost_state=True), requests * every + hosts.least_time(tasks))
    absent = len(draft.outages) + sum(fault.get("behaviour", "").startswith("crash") for fault in draft.faults)
    # Absent agents can also divide a sparse graph.
    if draft.longest_fault > 0 and (graph != "all" or any(fault.get("link") == "partition" for fault in draft.faults)):
        options["quorum"] = True
    degree, diameter = (n - 1, 1) if graph == "all" else (2 if graph == "ring" else OVERLAYS[graph][1], n // 2)
    table = 300 + 50 * len(tasks) + 16 * n
    hop = max(0.01, 2 * draft.network.transmission(table * n), 2 * n * draft.handling) + 2 * draft.network.delay
    # An agent may queue the longest tasks, and each round of claims takes a few quiet periods.
    waves = 2 + len(tasks) / (n * CAPACITY)
    limit = requests * every + hosts.greedy_time(tasks) + max(work) / min(hosts.speeds) + waves * 8 * (2 * diameter + 2) * hop
    stop_at = draft.healed + 3 * limit + 300 * diameter * hop

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["bundles"]
        yield from expect(result["tasks"], len(tasks), "tasks offered")
        yield from expect(result["taken_twice"], 0, "tasks taken twice")
        if result["done"] < len(tasks) - absent * requests or result["done"] < result["taken"]:
            yield f"{result['done']} of {len(tasks)} tasks done"
        if not draft.longest_fault and not absent:
            yield from expect(result["reallocated"] + result["repeated_executions"], 0, "needless reallocations")
        makespan = max(piece.get("to_ns", 0) for agent in result["bundles"] for piece in agent["work"]) / 1e9
        if not draft.faults and not draft.outages and not hosts.least_time(tasks) <= makespan <= limit:
            yield f"a makespan of {makespan:.1f} s, expected {hosts.least_time(tasks):.1f} s to {limit:.1f} s"

    # Each task changes the boards four times, and rounds are a quarter of a hop at least. Heartbeats are 10 rounds apart.
    rounds = len(tasks) * 4 * (2 * diameter + 2) * 4 + (draft.healed + 2 * limit) * min(10, 1 / hop)
    case = draft.finish(f"{' '.join([*layers, 'continuous cbba'])}, {n} agents, {graph}, {len(tasks)} tasks", stop_at,
                        ["auction_holders", "cbba_bundles"], oracle, rounds * n * degree * table)
    return hosts.with_platform(draft, case)


def generate(draft: Draft) -> Case:
    if is_chosen(draft, 0.4):
        return continuous(draft)
    n = draft.random.choice([4, 8, 20])
    neighbours = draft.random.choice(["all", "ring", "ring", *[draft.random.choice(list(OVERLAYS))] * 2 * (n > 4)])
    tasks = draft.random.choice([n, 2 * n])
    layers: list[str] = draft.random.choice([[], [], ["exactly_once"]])
    options: Json = {"tasks": tasks, "capacity": 3}
    if neighbours in OVERLAYS:
        draft.add_group("robot", n, [*layers, "cbba"], cbba=options, overlay=OVERLAYS[neighbours][0])
    else:
        options["neighbours"] = neighbours
        draft.add_group("robot", n, [*layers, "cbba"], cbba=options)
    # CBBA assumes honest agents. In a sparse graph, agents that have agreed relay nothing, so only one may be absent.
    busy_for = 0.05 + 20 * draft.network.delay
    model = FaultModel("robot", n, 0, interruptions=neighbours == "all")
    add_faults(draft, model, busy_for)
    if neighbours != "all" and draft.random.random() < 0.4:
        add_interruption(draft, model, draft.random.choice(["outage", "restart", "pause"]), draft.random.randrange(n), busy_for)
    # Without a quorum, an agent that is cut off takes its bundle as agreed.
    if any(fault.get("link") == "partition" for fault in draft.faults):
        options["quorum"] = True

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["bundles"]
        yield from expect(result["agreed"], n, "agents agreed")
        yield from expect(result["taken"] - result["taken_twice"], tasks, "tasks taken exactly once")

    degree, diameter = (n - 1, 1) if neighbours == "all" else (2, n // 2) if neighbours == "ring" else (4, n // 4 + 1)
    rounds = tasks * diameter + 2 * diameter + 10  # the paper's bound, and the quiet rounds that follow
    if draft.longest_fault > 0:
        # Agents wait 100 rounds for an absent one, and again after their own return. Without a quorum they send a table
        # every 64 rounds of at least 10 ms.
        rounds += 200 + int(draft.longest_fault / 0.64) * ("quorum" in options)
    table = 200 + 30 * (tasks + n)
    return draft.finish(f"{' '.join([*layers, 'cbba'])}, {n} agents, {neighbours}, {tasks} tasks", 600,
                        ["auction_holders", "cbba_bundles"], oracle, 2 * rounds * n * degree * table)
