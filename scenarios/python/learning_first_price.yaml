# With 4 bidders the equilibrium shading is 1/4. The bidders approach it from above, and reach about 0.3 in 400 auctions.
title: bidders in Python learn to shade their bids under first price
seed: 3
python: [learning_bidders.py]
platform: { star: { hosts: 5 } }
crypto: { signatures: modelled }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: { first_price: { publish: bids } }, tasks: [{ reserve: 100 }] }
    workload: { requests: 400, every: 200ms }
  - { group: bidder, count: 4, stack: [bidder], bidder: { strategy: learner, cost_least: 0, cost_most: 100 } }
stop_at: 2min
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_payments]
expect:
  verdict: pass
  values: { outcome.shading.first: 0.8, outcome.shading.last: 0.2..0.3 }
