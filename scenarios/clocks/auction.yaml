# The wall clocks are up to 500 ms off, which is longer than an auction. Bidders allow for the declared bounds, so all tasks are done.
title: auctions with ordinary clock errors
seed: 7
platform: { star: { hosts: 5, latency: 500us, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { tasks: [{ name: render, operations: 50Mf }] }
    workload: { requests: 10, every: 500ms }
    clock: { drift: 500ppm, offset: 500ms }
  - { group: bidder, count: 4, stack: [bidder], clock: { drift: 500ppm, offset: 500ms } }
stop_at: 30s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_trust]
