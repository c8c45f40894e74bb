# The contract of a bidder whose host dies ends without a farewell. The next of the ranking holds the task then, and nobody else.
title: a winner's host fails during a task
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: first_price, tasks: [{ name: haul, operations: 3Gf }] }
    workload: { requests: 1 }
  - { group: bidder, count: 4, stack: [bidder] }
outages: [{ host: host-2, at: 2s }]
stop_at: 80s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.awards: 2 }
