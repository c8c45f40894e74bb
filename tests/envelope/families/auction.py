"""Auctions with an auctioneer: every task is done, and without faults every bid counts."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults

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


def generate(draft: Draft) -> Case:
    mechanism = draft.random.choice(list(MECHANISMS))
    layers: list[str] = draft.random.choice([[], [], ["exactly_once"]])
    n = draft.random.choice([10, 40] if mechanism == "bertsekas" else [10, 40, 120])
    lot = MECHANISMS[mechanism].get("lot", 1)
    data = draft.payload([0, 100_000], 10)
    # Bidders reserve capacity while an auction is open, so auctions must not overlap. Bertsekas takes many rounds.
    every = 600 if mechanism == "bertsekas" else 15
    task = {"operations": "200Mf", "input": f"{data}B", "result": f"{data}B"}
    draft.add_group("bidder", n, [*layers, "bidder"])
    draft.add_group("auctioneer", 1, [*layers, "auctioneer"], workload={"requests": AUCTIONS, "every": duration(every)},
                    auctioneer={"mechanism": mechanism, "tasks": [task], **MECHANISMS[mechanism]})
    draft.features.add(mechanism)
    # A task is awarded four times at most, so two faulty bidders leave room for one more accident.
    add_faults(draft, FaultModel("bidder", n, 2, BYZANTINE, any_partition=False), (AUCTIONS - 1) * every + 1)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["auction"]
        yield from expect(result["done"], AUCTIONS * lot, "tasks done")
        if not draft.faults and not draft.outages and lot == 1:
            yield from expect(result["auctions"][0]["bids_taken"], n, "bids counted")

    checks = ["auction_holders", "auction_progress", "auction_payments"]
    rounds = 100 if mechanism == "bertsekas" else 1
    stop_at = AUCTIONS * every + 300
    work = AUCTIONS * lot * (rounds * n * 1500 + 2 * data)
    probes = stop_at * 500 if layers else 0
    return draft.finish(f"{' '.join([*layers, mechanism])}, {n} bidders", stop_at, checks, oracle, 4 * work + probes)
