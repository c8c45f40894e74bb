# Of bidders 0, 1 and 2 only the one with the lowest cost bids. The four others keep the price down.
title: a bidding ring of three among seven bidders
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ name: job, operations: 100Mf, reserve: 60 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder], bidder: { capacity: 4 } }
faults:
  - { behaviour: ring, agents: "bidder[0..2]" }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
