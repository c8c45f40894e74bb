# A lot has three tasks, and each of the two bidders can win only one of them. The third task waits for a winner to finish.
title: a lot has more tasks than there are bidders
seed: 7
platform: { star: { hosts: 3, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: vcg, lot: 3, tasks: [{ operations: 1Gf, due: 20s }] }
    workload: { requests: 1 }
  - { group: bidder, count: 2, stack: [bidder] }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 3, outcome.auction.waste.repeated_calls: 2 }
