# Each input occupies the auctioneer's link for 160 ms, and a task arrives every 100 ms. A task waits while its input would make
# another one late, although bidders are idle.
title: tasks wait for the link that carries their inputs
seed: 7
platform: { star: { hosts: 9, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { tasks: [{ operations: 500Mf, input: 20MB, due: 1s }] }
    workload: { requests: 16, every: 100ms }
  - { group: bidder, count: 8, stack: [bidder] }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 12, outcome.auction.failed: 4 }
  warnings: [incomplete_work]
