# Bidder 0 bids 400 us before the deadline and its bids take 500 us and more: they come too late and must not count.
title: a bidder that bids at the last moment
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, tasks: [{ name: job, operations: 100Mf, result: 100kB, reserve: 80, quality_least: 0.3 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: snipe, agents: "bidder[0]", before: 400us }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
