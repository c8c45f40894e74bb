# Each seed of `conclave swarm` lets up to two of six bidders misbehave in some of these ways, and the links lose, double and reorder.
# Every task ends done or reported failed, and nobody is cheated. As it stands, nothing fails.
title: a contract net with random faults of two bidders and the links
seed: 7
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      tasks: [{ name: render, operations: 200Mf, spread: 50%, input: 1MB, result: 500kB, reserve: 80, quality_least: 0.2 }]
    workload: { requests: 20, every: 100ms }         # so close that one bidder cannot do it all
  - { group: bidder, count: 6, stack: [bidder], handling: 10us }
# One bidder always sends two different bids, so that `accountability` has accusations to check.
faults: [{ behaviour: two_bids, agents: "bidder[5]" }]
swarm:
  of: bidder
  victims: 1..2
  faults: 1..6
  draw:
    - { behaviour: silent, from: 0s..2s, until: 2s..5s }
    - { behaviour: crash, at: 0s..5s }
    - { behaviour: crash_recover, at: 0s..2s, until: 2s..5s, state: kept }
    - { behaviour: crash_recover, at: 0s..2s, until: 2s..5s, state: lost }
    - { behaviour: slow, by: 1ms..50ms, probability: 1%..100% }
    - { behaviour: omit, sends: 1%..60%, receives: 1%..60% }
    - { behaviour: delay, by: 1ms..100ms, spread: 1ms..100ms }
    - { behaviour: replay, probability: 1%..60%, memory: 1..200, to: anyone }
    - { behaviour: corrupt_bytes, probability: 1%..100%, bits: 1..100 }
    - { behaviour: forge_signature, probability: 1%..100% }
    - { behaviour: overclaim }
    - { behaviour: no_show }
    - { behaviour: slow_roll }
    - { behaviour: withdraw_bids }
    - { behaviour: below_specification }
    - { behaviour: two_bids }
    - { behaviour: snipe }
    - { behaviour: false_name }
    - { link: loss, probability: 1%..15%, until: 6s }
    - { link: duplicate, probability: 1%..50%, until: 6s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 6s }
# A lost result is awaited for `data_within`, which can grow to 1 min. That can happen to a task's award and to each of its 3 `reawards`,
# and again after another call.
stop_at: 10min
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments, auction_trust, accountability]
