# Bidder 2 accepts what it is awarded and then does nothing: noticed when the contract runs out, awarded to the next.
title: a bidder that wins tasks and never starts them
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
  - { behaviour: no_show, agents: "bidder[2]", stage: start }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
