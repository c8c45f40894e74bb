# A contract is a lease, so one holder per task needs clocks within their declared bounds. Each seed of `conclave swarm` samples such
# clocks, and the faults that keep the guarantee: a bidder's clock that runs fast or is set forward. Without `--swarm` nothing fails.
title: a contract net with failing clocks
seed: 7
platform: { star: { hosts: 7, latency: 500us, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { tasks: [{ name: render, operations: 200Mf, spread: 50% }] }
    workload: { requests: 20, every: 100ms }
    clock: { drift: 500ppm, offset: 500ms }
  - { group: bidder, count: 6, stack: [bidder], handling: 10us, clock: { drift: 500ppm, offset: 500ms } }
swarm:
  of: bidder
  victims: 1..3
  faults: 2..6
  draw:
    - { behaviour: clock_drift, rate: 1..4, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_step, at: 0s..2s, by: 0s..10s }
    - { behaviour: pause, from: 0s..2s, until: 2s..5s }
    - { behaviour: crash_recover, at: 0s..2s, lasts: 1ms..2s, state: lost }
    - { link: loss, probability: 1%..15%, until: 6s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..500ms, until: 6s }
stop_at: 120s
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments, auction_trust]
