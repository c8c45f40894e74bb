# Four bidders start by asking for twice their cost and learn from the published bids. Under second price they come to
# ask for their true cost, so nearly every task goes to the cheapest bidder. With `first_price` they keep a markup.
title: bidders learn that the true cost is the best bid
seed: 7
platform: { star: { hosts: 5 } }
crypto: { signatures: modelled }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: { second_price: { publish: bids } } }
    workload: { requests: 200, every: 200ms }
  - { group: bidder, count: 4, stack: [bidder], bidder: { strategy: best_response } }
stop_at: 1min
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_awards, auction_payments, auction_trust]
expect:
  values: { outcome.auction.gap: 0..0.01 }
