"""Compares the events per unit of work with the complexity that each protocol's design states.

The cost per event cannot show a protocol that sends more messages than it needs. So the two sizes of a case also give the
exponent x in `events per unit = c * n^x`, which must not exceed the stated one by more than TOLERANCE.
"""

import math
from typing import NamedTuple

from measure import CaseError, Cost

# Halfway to the next complexity class. Logarithmic factors and retransmissions stay below it.
TOLERANCE = 0.5


class Complexity(NamedTuple):
    unit: str  # a kind of work in the results
    exponent: int


def stated(unit: str, exponent: int, family: str, *names: str) -> dict[str, Complexity]:
    return {f"{family}/{name}": Complexity(unit, exponent) for name in names}


STATED = {
    # Every replica sends each vote to all others, or only to the leader.
    **stated("requests", 2, "consensus", "pbft", "simplex", "tendermint", "mysticeti"),
    **stated("requests", 1, "consensus", "hotstuff", "raft"),
    # A unit is the copy of a message for one receiver.
    **stated("messages", 0, "delivery", "at_most_once", "at_least_once", "fifo", "fifo_alone", "per_key", "dag", "causal",
             "causal_matrix", "causal_broadcast", "conversations", "sequencer", "atomic_broadcast", "atomic_broadcast_sparse"),
    # Every bidder gets the call and answers it.
    **stated("auctioned_tasks", 1, "auction", "second_price", "contract_net"),
    **stated("auctioned_tasks", 1, "pipeline", "pipeline"),
    **stated("job_tasks", 0, "hierarchy", "tree", "data"),
    # Every peer gets each message from a bounded number of neighbours.
    **stated("gossip_messages", 1, "gossip", "flood", "forward_once", "push", "pull", "push_pull", "rumour", "gossipsub"),
}


def exponent(unit: str, sizes: tuple[int, int], small: Cost, large: Cost) -> float:
    def per_unit(cost: Cost) -> float:
        if not cost.events or not cost.work.get(unit):
            raise CaseError(f"a run has no events or no `{unit}`; its kinds of work are {', '.join(cost.work)}")
        return cost.events / cost.work[unit]
    return math.log(per_unit(large) / per_unit(small)) / math.log(sizes[1] / sizes[0])


def excesses(name: str, sizes: tuple[int, int], small: Cost, large: Cost) -> list[str]:
    """Empty if the case states no complexity, or if its larger run was stopped."""
    if name not in STATED or large.events is None:
        return []
    unit, design = STATED[name]
    measured = exponent(unit, sizes, small, large)
    if measured <= design + TOLERANCE:
        return []
    return [f"the events per unit of `{unit}` grow as n^{measured:.1f}, and the design needs n^{design}"]
