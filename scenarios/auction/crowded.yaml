# Five tasks come faster than three couriers can take them on, each with room for one. What is left undone counts: the optimum is
# that of all tasks and of what they would have cost everybody, whether there was room to bid or not.
title: more tasks than the bidders have capacity for
seed: 11
platform: { star: { hosts: 4, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: first_price, tasks: [{ name: parcel, operations: 3Gf, reserve: 70 }] }
    workload: { requests: 5, every: 300ms }
  - { group: bidder, count: 3, stack: [bidder], bidder: { cost_least: 20, cost_most: 40 } }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 3, outcome.auction.missed: 2, outcome.auction.gap: 0.3..0.5 }
  warnings: [incomplete_work]
