# Bidders 4, 5 and 6 are one cheat that uses each name for five seconds, promises perfect quality and delivers half of it.
# None of its results is paid; a newcomer is believed less than who is proven, so it wins less and less.
title: a bidder that resets its reputation with new identities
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
  - { behaviour: whitewash, agents: "bidder[4..6]" }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
