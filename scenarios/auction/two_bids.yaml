# Bidder 2 follows each bid by a cheaper one. One of them counts, the first, and both together prove the contradiction to
# anybody.
title: a bidder that sends conflicting bids
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ name: job, operations: 100Mf, reserve: 60 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: two_bids, agents: "bidder[2]", factor: 0.5 }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments,
         { accountability: { least: 1 } }]
