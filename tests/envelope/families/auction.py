"""Auctions with an auctioneer: every task is done, and without faults every bid counts."""

import math
from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults, period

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


def generate(draft: Draft) -> Case:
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
