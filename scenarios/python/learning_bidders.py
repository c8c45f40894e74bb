"""Bidders that learn how much to shade their bids, by fictitious play against the published bids of their rivals.

A bidder with cost c asks for c + s (M - c), where M is the highest possible cost and s is its shading. With n bidders and uniform
costs, the equilibrium is s = 0 under second price and s = 1 / n under first price (Vickrey 1961). The bidders know neither result.
"""

import statistics

import conclave
from conclave import auction


@auction.strategy("learner")
class Learner(auction.Strategy):
    """uses the shading that would have earned most in all earlier auctions

    It needs `first_price` or `second_price` with `publish: bids`.
    """
    steps: int = conclave.option(40, "number of equal steps between no shading and full shading", least=1)
    initial: float = conclave.option(0.8, "the shading with which it starts", least=0, most=1)

    def __init__(self) -> None:
        self.earned = {step / self.steps: 0.0 for step in range(self.steps + 1)}
        self.shading = self.initial

    def price(self, request: auction.BidRequest) -> float:
        return shaded(request, self.shading)

    def learn(self, result: auction.BidResult) -> None:
        request = result.request
        to_beat = min(result.rival_prices, default=request.task.reserve)
        for shading in self.earned:
            price = shaded(request, shading)
            if price < to_beat:
                self.earned[shading] += (to_beat if self.mechanism == "second_price" else price) - request.cost
        # Among equally good values, it stays closest to its current one.
        self.shading = max(self.earned, key=lambda shading: (self.earned[shading], -abs(shading - self.shading)))


def shaded(request: auction.BidRequest, shading: float) -> float:
    return request.cost + shading * (request.cost_most - request.cost)


@conclave.outcome("shading")
class Shading(conclave.Outcome):
    """the mean shading in the first auction, and in the last quarter of all bids"""
    COST_MOST = 100  # as in the scenario

    def __init__(self) -> None:
        self.bids: list[tuple[int, float]] = []

    @conclave.on(conclave.built_in("bid_placed"))
    def bid_placed(self, bidder: int, bid: conclave.Record) -> None:
        price, cost = bid.price / 1e6, bid.cost / 1e6  # built-in events hold amounts in millionths
        self.bids.append((bid.auction, (price - cost) / (self.COST_MOST - cost)))

    def results(self) -> dict[str, float]:
        first = [shading for number, shading in self.bids if number == self.bids[0][0]]
        last = [shading for _, shading in self.bids[len(self.bids) * 3 // 4:]]
        return {"first": round(statistics.fmean(first), 3), "last": round(statistics.fmean(last), 3)} if self.bids else {}
