# Lots of two tasks may be called 1 s after their request. They stay together in the queue, and the auctioneer sets the timers of
# their calls again after a restart.
title: lots wait for their earliest time and for bidders
seed: 7
platform: { star: { hosts: 3, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: vcg, lot: 2, tasks: [{ operations: 1Gf, earliest: 1s, due: 20s }] }
    workload: { requests: 4, every: 200ms }
  - { group: bidder, count: 2, stack: [bidder] }
faults:
  - { behaviour: crash_recover, agents: auctioneer, at: 700ms, until: 1100ms, state: kept }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 8, outcome.auction.waste.repeated_calls: 6 }
