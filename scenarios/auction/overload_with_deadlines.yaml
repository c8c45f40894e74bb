# Tasks arrive three times as fast as the bidders can do them, and one bidder has crashed. The auctioneer is short of time, so it
# measures how long answers take and shortens its bid window. A task fails once even a rushed call would be too late.
title: an overloaded market with deadlines and a silent bidder
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { tasks: [{ operations: 500Mf, due: 2s }] }
    workload: { requests: 40, every: 55ms }
  - { group: bidder, count: 4, stack: [bidder] }
faults:
  - { behaviour: crash, agents: "bidder[0]", at: 500ms }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 21, outcome.auction.failed: 19 }
  warnings: [incomplete_work]
