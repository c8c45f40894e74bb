"""For auctions: bidding strategies, mechanisms, scoring rules and criteria. Amounts are floats, rounded to millionths."""

import typing
from typing import Any, Callable, Iterable, Literal, Sequence

from ._components._component import Component, Entry, place_of, require_method
from ._declarations import _registry
from ._declarations._registry import ClassT


def strategy(name: str) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Strategy, for `bidder: { strategy: NAME }`."""
    return _registry.component("strategy", Strategy, name, "auction")


def mechanism(name: str, *, truthful: bool = False, by_score: bool = False, many_tasks: bool = False,
              publishes: Literal["none", "winner", "bids"] = "none") -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Mechanism, for `auctioneer: { mechanism: NAME }`.

    truthful: the claim that bidding one's true cost is a dominant strategy, which `auction_dominance` checks.
    by_score: it ranks bids by score, and not by price.
    many_tasks: it can settle several tasks at once.
    publishes: the results that all bidders learn.
    """
    if publishes not in ("none", "winner", "bids"):
        raise ValueError(f"publishes={publishes!r}: expected none, winner or bids")
    return _registry.component("mechanism", Mechanism, name, "auction", truthful=truthful, by_score=by_score, many_tasks=many_tasks,
                               publishes_winner=publishes == "winner", publishes_bids=publishes == "bids")


def scoring(name: str, *, independent: bool = True, quasi_linear: bool = False) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of ScoringRule, for `auctioneer: { scoring: NAME }`.

    independent: the claim that a bid's score does not depend on the other bids.
    quasi_linear: the score is the value minus the price, in money.
    """
    return _registry.component("scoring", ScoringRule, name, "auction", independent=independent, quasi_linear=quasi_linear)


def criterion(name: str) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Criterion, for `criteria: [{ of: NAME, ... }]`."""
    return _registry.component("criterion", Criterion, name, "auction")


# The arguments of the methods below are named tuples with these attributes.

class Task(typing.Protocol):
    """A task that is auctioned.

    number: the auctioneer's number for it, from 1.
    name: its name in the scenario.
    operations: the work that the winner's host computes.
    reserve: the highest price that the buyer pays.
    quality_least: the lowest quality that the buyer accepts.
    within: the longest duration that a bidder may promise, in seconds.
    """
    number: int
    name: str
    operations: int
    reserve: float
    quality_least: float
    within: float


class BidRequest(typing.Protocol):
    """One task of a call for bids, and the bidder's private knowledge about it.

    auctioneer: the agent that calls for bids.
    auction: that auctioneer's number for the auction.
    task: the task to bid for.
    cost: the bidder's true cost for the task.
    cost_least: the lower end of the range from which costs are sampled.
    cost_most: the upper end of that range.
    quality: the quality that the bidder will offer.
    rivals: the number of other members of the bidder's group.
    duration: the duration that the bidder will promise, in seconds.
    """
    auctioneer: int
    auction: int
    task: Task
    cost: float
    cost_least: float
    cost_most: float
    quality: float
    rivals: int
    duration: float


class BidResult(typing.Protocol):
    """The result of one bid.

    request: the request that the bid answered.
    price: the price that the strategy asked.
    won: True if this bid has won.
    winner: the winning agent; None for a loser, unless the mechanism publishes it.
    payment: the amount promised to the winner; None in the same case.
    rival_prices: with `publish: bids`, the prices of the other considered bids in ascending order.
    """
    request: BidRequest
    price: float
    won: bool
    winner: int | None
    payment: float | None
    rival_prices: tuple[float, ...]


class Bid(typing.Protocol):
    """A bid that a mechanism considers.

    position: its index in the bids.
    bidder: the agent; None stands for not buying, when the buyer has `must_buy: false`.
    task: an index into the tasks.
    price: the price that the bidder asks.
    score: the result of the scoring rule; higher is better.
    tie: a random number for breaking ties.
    """
    position: int
    bidder: int | None
    task: int
    price: float
    score: float
    tie: int


class Column(typing.Protocol):
    """One of the auction's criteria.

    of: the name of the measure, such as `cost`.
    higher_is_better: the direction in which the measure improves.
    least: the lower bound; a bid outside the bounds is not considered.
    most: the upper bound, which only a price can exceed.
    ideal: the best value within the bounds.
    weight: its weight; the weights of all criteria sum to 1.
    worth: the money that one unit is worth, for quasi-linear scoring.
    """
    of: str
    higher_is_better: bool
    least: float
    most: float
    ideal: float
    weight: float
    worth: float


class MeasuredBid(typing.Protocol):
    """A bid that a criterion measures.

    task: the task that it is for.
    bidder: the agent.
    quality: the promised quality.
    performance: the promised performance, in Mf.
    duration: the promised duration, in seconds.
    contracts: the number of earlier contracts of this bidder with this auctioneer.
    reliability: the auctioneer's estimate of the bidder's reliability.
    """
    task: Task
    bidder: int
    quality: float | None
    performance: float | None
    duration: float
    contracts: int
    reliability: float


class Strategy(Component):
    """Each bidder has its own instance, which may keep state."""
    id: int
    peers: range
    mechanism: str  # the name of the current auction's mechanism

    def price(self, request: BidRequest) -> float | None:
        """The price to ask, which must not be negative, or None to skip the task."""
        raise NotImplementedError

    def learn(self, result: BidResult) -> None:
        """Called with the result of a bid, unless the message with it is lost."""

    @classmethod
    def _entry(cls) -> Entry:
        return _StrategyEntry(cls)


class Mechanism(Component):
    """It must be a pure function, because checkers evaluate it again with other bids."""

    def settle(self, tasks: Sequence[Task], bids: Sequence[Bid]) -> Iterable[tuple[Bid, float]]:
        """The winning bids, each with its payment. A task and a bidder can win once each."""
        raise NotImplementedError

    def _conclave_awards(self, tasks: Sequence[Task], bids: Sequence[Bid]) -> list[tuple[int, float]]:
        awards = list(self.settle(tasks, bids))
        for award in awards:
            if not (isinstance(award, tuple) and len(award) == 2 and award[0] in bids):
                raise TypeError(f"settle() must return pairs of one of the bids and its payment, not {award!r}")
        if len({bid.task for bid, _ in awards}) < len(awards):
            raise ValueError("settle() has awarded a task twice")

        return [(bid.position, payment) for bid, payment in sorted(awards, key=lambda award: award[0].task)]

    @classmethod
    def _entry(cls) -> Entry:
        return _FunctionEntry(cls, "settle", cls._conclave_awards)


class ScoringRule(Component):
    """It must be a pure function, because checkers evaluate it again with other bids."""

    def score(self, criteria: Sequence[Column], measures: Sequence[Sequence[float]]) -> Iterable[float | Sequence[float]]:
        """`measures` has a row per bid and a column per criterion. Returns each bid's score, or its part per criterion.

        Higher scores are better.
        """
        raise NotImplementedError

    def _conclave_parts(self, criteria: Sequence[Column], measures: Sequence[Sequence[float]]) -> list[list[Any]]:
        scores: list[Any] = list(self.score(criteria, measures))
        rows = [list(each) if hasattr(each, "__len__") else [each] + [0] * (len(criteria) - 1) for each in scores]
        if len(rows) != len(measures) or any(len(row) != len(criteria) for row in rows):
            raise ValueError(f"score() must return {len(measures)} scores, or as many rows of {len(criteria)} parts")
        return rows

    @classmethod
    def _entry(cls) -> Entry:
        return _FunctionEntry(cls, "score", cls._conclave_parts)


class Criterion(Component):
    def measure(self, bid: MeasuredBid) -> float | None:
        """The bid's value for this criterion. For None, the criterion's option `missing` applies."""
        raise NotImplementedError

    @classmethod
    def _entry(cls) -> Entry:
        return _FunctionEntry(cls, "measure", cls.measure)


class _FunctionEntry(Entry):
    def __init__(self, cls: type[Component], required: str, call: Callable[..., Any]) -> None:
        super().__init__(cls)
        require_method(cls, required)
        self.call = call


class _StrategyEntry(Entry):
    def __init__(self, cls: type[Strategy]) -> None:
        super().__init__(cls)
        require_method(cls, "price")

    def price(self, instance: Strategy, mechanism_name: str, request: BidRequest) -> float | None:
        instance.mechanism = mechanism_name
        price = instance.price(request)
        if price is not None and hasattr(price, "__float__") and price < 0:
            raise ValueError(f"{place_of(type(instance).price)} returned {price}: expected a price of 0 or more, or None to "
                             "skip the task")
        return price

    def learn(self, instance: Strategy, mechanism_name: str, result: BidResult) -> None:
        instance.mechanism = mechanism_name
        instance.learn(result)
