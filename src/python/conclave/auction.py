"""For auctions: bidding strategies, mechanisms, scoring rules and criteria. Amounts are floats, rounded to millionths."""

import typing
from typing import Any, Callable, Iterable, Literal, Sequence

from . import _registry
from ._component import Component, Entry, require_method
from ._registry import ClassT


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
    number: int
    name: str
    operations: int
    reserve: float  # the highest price that the buyer pays
    quality_least: float
    within: float


class BidRequest(typing.Protocol):
    auctioneer: int
    auction: int
    task: Task
    cost: float  # the bidder's true cost for the task
    cost_least: float  # the range from which costs are sampled
    cost_most: float
    quality: float
    rivals: int
    duration: float


class BidResult(typing.Protocol):
    """A loser learns `winner` and `payment` only if the mechanism publishes them, and `rival_prices` with `publish: bids`."""
    request: BidRequest
    price: float
    won: bool
    winner: int | None
    payment: float | None
    rival_prices: tuple[float, ...]  # ascending


class Bid(typing.Protocol):
    position: int
    bidder: int | None  # None stands for not buying, when the buyer has `must_buy: false`
    task: int  # an index into the tasks
    price: float
    score: float
    tie: int  # a random number for breaking ties


class Column(typing.Protocol):
    """One of the auction's criteria."""
    of: str
    higher_is_better: bool
    least: float
    most: float
    ideal: float
    weight: float
    worth: float


class MeasuredBid(typing.Protocol):
    task: Task
    bidder: int
    quality: float | None
    performance: float | None
    duration: float
    contracts: int  # earlier contracts of this bidder with this auctioneer
    reliability: float


class Strategy(Component):
    """Each bidder has its own instance, which may keep state."""
    id: int
    peers: range
    mechanism: str  # the name of the current auction's mechanism

    def price(self, request: BidRequest) -> float | None:
        """The price to ask, or None to skip the task."""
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

    def _awards(self, tasks: Sequence[Task], bids: Sequence[Bid]) -> list[tuple[int, float]]:
        awards = list(self.settle(tasks, bids))
        for award in awards:
            if not (isinstance(award, tuple) and len(award) == 2 and award[0] in bids):
                raise TypeError(f"settle() must return pairs of one of the bids and its payment, not {award!r}")
        if len({bid.task for bid, _ in awards}) < len(awards):
            raise ValueError("settle() has awarded a task twice")
        return [(bid.position, payment) for bid, payment in sorted(awards, key=lambda award: award[0].task)]

    @classmethod
    def _entry(cls) -> Entry:
        return _FunctionEntry(cls, "settle", cls._awards)


class ScoringRule(Component):
    """It must be a pure function, because checkers evaluate it again with other bids."""

    def score(self, criteria: Sequence[Column], measures: Sequence[Sequence[float]]) -> Iterable[float | Sequence[float]]:
        """`measures` has a row per bid and a column per criterion. Returns each bid's score, or its part per criterion.

        Higher scores are better.
        """
        raise NotImplementedError

    def _parts(self, criteria: Sequence[Column], measures: Sequence[Sequence[float]]) -> list[list[Any]]:
        scores: list[Any] = list(self.score(criteria, measures))
        rows = [list(each) if hasattr(each, "__len__") else [each] + [0] * (len(criteria) - 1) for each in scores]
        if len(rows) != len(measures) or any(len(row) != len(criteria) for row in rows):
            raise ValueError(f"score() must return {len(measures)} scores, or as many rows of {len(criteria)} parts")
        return rows

    @classmethod
    def _entry(cls) -> Entry:
        return _FunctionEntry(cls, "score", cls._parts)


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
        return instance.price(request)

    def learn(self, instance: Strategy, mechanism_name: str, result: BidResult) -> None:
        instance.mechanism = mechanism_name
        instance.learn(result)
