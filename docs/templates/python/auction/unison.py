"""Unison: a posted-price mechanism. The winner is chosen by lottery among all bidders who accept the buyer's price.

The price is the task's reserve. Higher bids are excluded. The amounts of the other bids affect neither the winner nor the payment.

It is truthful, whatever the other bidders do. A bid below the true cost wins no profitable task more often and is paid the same.
A bid above it can only exclude the bidder from a profitable task.

It is not efficient: the winner need not be the bidder with the lowest cost.
"""

from typing import Sequence

from conclave import auction


# `auction_dominance` checks the claim that it is truthful.
@auction.mechanism("unison", truthful=True)
class Unison(auction.Mechanism):
    """a lottery among all bids within the reserve price"""

    def settle(self, tasks: Sequence[auction.Task], bids: Sequence[auction.Bid]) -> list[tuple[auction.Bid, float]]:
        """A pure function of the published call and the bids, so that checkers can evaluate it again with other bids."""
        if not bids:
            return []
        winner = min(bids, key=lambda bid: (bid.tie, bid.bidder))  # the lots are drawn after bidding has closed
        return [(winner, tasks[0].reserve)]
