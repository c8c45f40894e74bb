"""Durable delivery layers under load, loss and restarts from disk: every accepted message is delivered, in its order."""

from typing import Any, Iterator

from disks import DISKS
from draft import Case, Draft, Json, duration, expect
from faults import FaultModel, add_faults

ORDER_CHECKS = {"": [], "fifo": ["fifo_order"], "per_key": ["key_order"], "dag": ["dependency_order"]}
RESTARTS: tuple[Json, ...] = (
    {"behaviour": "process_kill"},
    {"behaviour": "power_failure"},
    {"behaviour": "power_failure", "keeps": 0},
    {"behaviour": "disk_stall"},
)


def add_restarts(draft: Draft, n: int, busy_for: float) -> None:
    """Each fault hits one peer or all of them while messages are offered. Faults may overlap."""
    for _ in range(draft.random.choice([0, 1, 2, 3, 6])):
        start, length = draft.random.uniform(0, busy_for), draft.random.choice([0.001, 0.05, 0.3, 4])
        agents = draft.random.choice(["peer", f"peer[{draft.random.randrange(n)}]", "peer[0]"])
        draft.faults.append({**draft.random.choice(RESTARTS), "agents": agents, "at": duration(start), "lasts": duration(length)})
        draft.healed = max(draft.healed, start + length)
        draft.longest_fault = max(draft.longest_fault, length)


def generate(draft: Draft) -> Case:
    reliable = draft.random.choice(["exactly_once", "exactly_once", "at_least_once"])
    order = draft.random.choice(list(ORDER_CHECKS))
    pattern = draft.random.choice(["random", "turn", "all"])
    n = draft.random.choice([2, 3, 5])
    burst = draft.random.choice([1, 1, 10])
    copies = n - 1 if pattern == "all" else 1
    requests = 200 // (burst * copies)
    payload = draft.payload([100, 20_000], copies * burst)
    every = max(0.002, draft.interval(burst * copies * (payload + 300), 5 * burst * copies))
    options: Json = {reliable: {"durable": True, "confirm": draft.random.random() < 0.5}}
    # With so few attempts, some messages become dead letters.
    gives_up = draft.random.random() < 0.3
    if gives_up:
        options[reliable]["attempts"] = 2
        draft.faults.append({"link": "loss", "probability": "20%", "until": duration(requests * every)})
        if order:
            options[order] = {"after_dead_letter": draft.random.choice(["skip", "hold", "give_up"])}
    draft.add_group("peer", n, [reliable, *[order] * bool(order), "traffic"], **options, disk=draft.random.choice(DISKS),
                    traffic={"pattern": pattern, "burst": burst, "conversations": 3, "keys": 4, "requires": "30%"},
                    workload={"requests": requests, "every": duration(every), "payload": f"{payload}B", "arrivals": "poisson"})
    add_faults(draft, FaultModel("peer", n, 0), requests * every)
    add_restarts(draft, n, requests * every)
    # The faults can last as long as the workload, so a new sender tests the recovered receivers.
    draft.add_group("late", 1, draft.groups[0]["stack"], **{reliable: {"durable": True, "confirm": options[reliable]["confirm"]}},
                    disk=DISKS[0], traffic={"to": "peer"},
                    workload={"requests": 2 * n, "every": duration(every), "start": duration(draft.healed + requests * every)})
    within = 2 * min(draft.healed, 4 * draft.longest_fault) + 10 * draft.network.delay + 30

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["delivery"]
        yield from expect(result["durable"]["lost"], 0, "messages lost by restarts")
        if not gives_up:
            yield from expect(result["delivered"], result["durable"]["accepted"], "accepted messages delivered")
        if not draft.faults and not draft.outages and result["retransmissions"] > 0.02 * result["sent"]:
            yield f"{result['retransmissions']} retransmissions for {result['sent']} messages without any fault"

    checks: list[Any] = ["delivery_integrity", *ORDER_CHECKS[order], {"conservation": {"within": duration(within)}}]
    checks += ["no_duplication"] * (reliable == "exactly_once" or order != "") + ["sender_belief"] * options[reliable]["confirm"]
    stop_at = (2 * requests + 2 * n) * every + draft.healed + within + 1
    work = n * requests * burst * copies * (payload + 300)
    # A message that waits behind a dead letter is probed every 10 s.
    probes = stop_at * (work / 10 * gives_up + n * n * (payload + 300))
    title = f"durable {reliable} {order}, {n} peers, {pattern}, {burst} x {payload} B"
    return draft.finish(title, stop_at, checks, oracle, 3 * work + probes)
