# All seven bidders are in the ring: in each auction there is one bid, and the second price is the reserve.
title: a bidding ring of all bidders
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
  - { behaviour: ring, agents: bidder }
stop_at: 60s
checks: [{ auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
