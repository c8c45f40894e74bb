"""Auctions with an auctioneer: every task is done, and without faults every bid counts."""

import math
from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults, period
from long_tasks import Hosts, draw_work, is_chosen

BYZANTINE: tuple[Json, ...] = (
    *GENERIC_BEHAVIOURS,
    *({"behaviour": name} for name in ("no_show", "overclaim", "slow_roll", "withdraw_bids", "two_bids", "false_name")),
)
IN_MONEY: Json = {"scoring": "quasi_linear"}
# The options that each mechanism needs.
MECHANISMS: dict[str, Json] = {
    "contract_net": {},
    "confirmed_contract_net": {},
    "first_price": {},
    "second_price": {},
    "first_score": IN_MONEY,
    "second_score": IN_MONEY,
    "vcg": {"lot": 3},
    "bertsekas": {"lot": 3},
}
AUCTIONS = 4


def interrupt_auctioneer(draft: Draft, every: float) -> None:
    """A restart with its state, a host outage or a pause, during one of the first auctions."""
    start = draft.random.randrange(AUCTIONS - 1) * every + draft.random.uniform(0.01, 0.3 + 10 * draft.network.delay)
    length = draft.random.choice([0.3, 4, 60 if every > 100 else 8])
    draft.healed = max(draft.healed, start + length + draft.resumption(length))
    draft.features.add("auctioneer down")
    begin, end = duration(start), duration(start + length)
    kind = draft.random.choice(["restart", "outage", "pause"])
    if kind == "outage":
        draft.outages.append({"host": draft.host("auctioneer", 0), "at": begin, "until": end})
    elif kind == "pause":
        draft.faults.append({"behaviour": "pause", "agents": "auctioneer", "from": begin, "until": end})
    else:
        draft.faults.append({"behaviour": "crash_recover", "agents": "auctioneer", "at": begin, "until": end, "state": "kept"})


def long_tasks(draft: Draft) -> Case:
    """More work than the bidders can do at once waits for them, until it is `due` or for `busy_wait`."""
    mechanism = draft.random.choice(list(MECHANISMS))
    lot = MECHANISMS[mechanism].get("lot", 1)
    waiting = draft.random.choice(["due", "due", "busy_wait", "spare bidders"])
    n = 10 if waiting == "spare bidders" else draft.random.choice([4, 6])
    requests = (6 if waiting == "spare bidders" else 12) // lot
    hosts = Hosts.draw(draft, n)
    work = draw_work(draft, requests * lot, draft.random.choice([8, 30]) / hosts.sharing)
    every = draft.random.choice([0.01, 5])
    earliest = [draft.random.choice([0, 0, 20]) if waiting == "due" else 0 for _ in work]
    tasks: list[Json] = [{"operations": f"{round(each * 1000)}Mf"} for each in work]
    options: Json = {"mechanism": mechanism, "tasks": tasks, **MECHANISMS[mechanism]}
    draft.add_group("bidder", n, ["bidder"])
    draft.add_group("auctioneer", 1, ["auctioneer"], workload={"requests": requests, "every": duration(every)},
                    auctioneer=options)
    hosts.place(draft)
    draft.features |= {mechanism, waiting}
    add_faults(draft, FaultModel("bidder", n, 1, BYZANTINE, lost_state=True, interruptions=hosts.sharing == 1),
               hosts.least_time(work))
    rounds = 30 if mechanism == "bertsekas" else 1
    last_call = (requests - 1) * every + max(earliest)
    limit = last_call + hosts.greedy_time(work) + len(work) * (1.5 + rounds * 6 * draft.network.delay)
    # A fault can waste the promised time of the longest task on the slowest bidder, and a bidder can fail repeatedly.
    allowed = limit + (draft.healed + 4 * limit + 300) * bool(draft.faults or draft.outages)
    if waiting == "busy_wait":
        options["busy_wait"] = duration(allowed)
    elif waiting == "due":  # the last bidder must be able to promise its time, with its slack
        for task, delay in zip(tasks, earliest):
            task |= {"due": duration(allowed * draft.random.choice([2, 3])), "earliest": duration(delay)}

    def oracle(outcome: Json) -> Iterator[str]:
        result, waste = outcome["auction"], outcome["auction"]["waste"]
        yield from expect(result["done"], len(work), "tasks done")
        yield from expect(result["contract_ends"]["fulfilled"], len(work), "contracts paid")
        if waste["accusations"] and "byzantine" not in draft.features:
            yield "an honest bidder is accused"
        makespan = waste["makespan_ns"] / 1e9
        if makespan < max(waste["makespan_lower_bound_ns"] / 1e9, hosts.least_time(work) * ("byzantine" not in draft.features)):
            yield f"a makespan of {makespan:.1f} s is below a lower bound"
        if draft.faults or draft.outages:
            return
        yield from expect(waste["repeated_executions"] + waste["unpaid_executions"], 0, "wasted executions")
        if makespan > limit:
            yield f"a makespan of {makespan:.1f} s, limit {limit:.1f} s"

    # A task that waits is called for about once a second.
    traffic = len(work) * (limit * (waiting != "spare bidders") + draft.healed + 20 + 4 * rounds) * n * 1000
    case = draft.finish(f"{mechanism}, long tasks with {waiting}, {n} bidders", 3 * allowed,
                        ["auction_holders", "auction_progress", "auction_payments", "auction_bids"], oracle, traffic)
    return hosts.with_platform(draft, case)


def generate(draft: Draft) -> Case:
    if is_chosen(draft, 0.4):
        return long_tasks(draft)
    mechanism = draft.random.choice(list(MECHANISMS))
    layers: list[str] = draft.random.choice([[], [], ["exactly_once"]])
    n = draft.random.choice([10, 40] if mechanism == "bertsekas" else [10, 40, 120])
    lot = MECHANISMS[mechanism].get("lot", 1)
    data = draft.payload([0, 100_000], 10)
    # Bertsekas takes many rounds. In a burst the auctions overlap, and bidders have capacity for only one.
    apart = 600 if mechanism == "bertsekas" else 15
    burst = AUCTIONS * lot + 4 <= n and draft.random.random() < 0.3
    every = 0.01 if burst else apart
    task = {"operations": "200Mf", "input": f"{data}B", "result": f"{data}B"}
    draft.add_group("bidder", n, [*layers, "bidder"])
    draft.add_group("auctioneer", 1, [*layers, "auctioneer"], workload={"requests": AUCTIONS, "every": duration(every)},
                    auctioneer={"mechanism": mechanism, "tasks": [task], **MECHANISMS[mechanism]})
    draft.features.add(mechanism)
    busy_for = (AUCTIONS - 1) * every + 1
    add_faults(draft, FaultModel("bidder", n, max(2, n // 10), BYZANTINE, lost_state=True), busy_for)
    if burst:
        draft.features.add("burst")
    unanswered_calls = 0
    # A request to an auctioneer that is down is lost, so it goes down between two requests and is back for the next.
    if not burst and draft.random.random() < 0.3:
        interrupt_auctioneer(draft, every)
    elif draft.random.random() < 0.2:
        start, end = period(draft, busy_for)
        draft.faults.append({"link": "partition", "between": ["auctioneer", "bidder"], "from": start, "until": end})
        # Each task is called for again with exponential backoff from 1 s, and a layer delivers those calls afterwards.
        unanswered_calls = AUCTIONS * lot * math.ceil(math.log2(draft.longest_fault + 1))

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["auction"]
        yield from expect(result["done"], AUCTIONS * lot, "tasks done")
        yield from expect(result["contract_ends"]["fulfilled"], AUCTIONS * lot, "contracts paid")
        if not draft.faults and not draft.outages and lot == 1:
            yield from expect(result["auctions"][0]["bids_taken"], n, "bids counted")

    checks = ["auction_holders", "auction_progress", "auction_payments", "auction_bids"]
    checks += ["auction_trust"] * (mechanism != "bertsekas")
    rounds = 100 if mechanism == "bertsekas" else 1
    stop_at = AUCTIONS * apart + 300
    work = AUCTIONS * lot * (rounds * n * 1500 + 2 * data)
    probes = stop_at * 500 if layers else 0
    return draft.finish(f"{' '.join([*layers, mechanism])}, {n} bidders", stop_at, checks, oracle,
                        4 * work + probes + unanswered_calls * n * 1500)
