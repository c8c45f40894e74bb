# The fast bidder is busy when the second task arrives, and the other one promises 18.85 s for a task that is due in 16 s. It
# computes for only 12.5 s, so the auctioneer calls again without the slack, and both tasks are done.
title: a rushed call gives a task to a bidder that has no slack
seed: 7
platform: { star: { hosts: 3, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { tasks: [{ operations: 10Gf, due: 16s }] }
    workload: { requests: 2, every: 1s }
  - { group: bidder, count: 2, stack: [bidder], bidder: { members: [{ speed: 1Gf, cost: 10 }, { speed: 800Mf, cost: 40 }] } }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 2, outcome.auction.waste.repeated_calls: 1 }
