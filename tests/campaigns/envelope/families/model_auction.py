"""Auctions among bidders with language models: every task gets one right answer, and the cheapest model does the work."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults

CHECKS = ["auction_holders", "auction_progress", "auction_awards", "auction_payments", "model_accounting"]
AUCTION_BYTES = 1500  # for each bidder: a call for bids, a bid and a rejection
TURN_BYTES = 600
RETRIES = 6


def generate(draft: Draft) -> Case:
    count, requests, turns = draft.random.choice([2, 6]), draft.random.choice([3, 12]), draft.random.choice([1, 4])
    layers = draft.random.choice([[], ["exactly_once"]])
    call_seconds = draft.random.choice([0.3, 5])
    every = max(draft.random.choice([0.2, 10]), draft.interval(2 * count * AUCTION_BYTES, 8 * count, 2 * count))
    first_token = {"mean": duration(call_seconds), "distribution": draft.random.choice(["uniform", "exponential"])}
    models = [{"name": name, "first_token": first_token, "prices": {"input": price, "output": 4 * price},
               "errors": draft.random.choice(["0%", "5%"])} for name, price in (("small", 1), ("large", 10))]
    calls = {"turns": turns, "input_tokens": {"mean": 2000}, "output_tokens": {"mean": 200}}
    draft.add_group("provider", 1, [*layers, "model_provider"], model_provider={"models": models})
    draft.add_group("buyer", 1, [*layers, "auctioneer"], workload={"requests": requests, "every": duration(every)},
                    auctioneer={"bidders": ["cheap", "dear"], "tasks": [{"calls": calls}],
                                "mechanism": draft.random.choice(["first_price", "second_price"])})
    for group, model in (("cheap", "small"), ("dear", "large")):
        draft.add_group(group, count, [*layers, "bidder"],
                        bidder={"capacity": requests, "caller": {"model": model, "retries": RETRIES}})
    busy_for = requests * every + turns * call_seconds
    add_faults(draft, FaultModel("cheap", count, 1, GENERIC_BEHAVIOURS[:3], lost_state=True), busy_for)
    undisturbed = not draft.faults and not draft.outages

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(outcome["models"]["answers"]["correct"], requests, "results correct")
        if undisturbed:
            yield from expect(outcome["auction"]["awards"], requests, "awards")
            yield from expect(outcome["models"]["providers"]["provider"]["models"]["small"]["calls"]["replied"],
                              requests * turns, "calls answered by the cheap model")

    contract = turns * (20 * call_seconds + 8 * RETRIES + 10 * draft.network.delay)
    attempts = 1 if undisturbed else 20
    traffic = requests * attempts * (2 * count * AUCTION_BYTES + turns * TURN_BYTES * 2)
    return draft.finish(f"{2 * count} bidders with models over [{' '.join(layers)}]",
                        draft.healed + busy_for + 2 * attempts * contract, CHECKS, oracle,
                        traffic * (1 if not layers else 2 if undisturbed else 10))
