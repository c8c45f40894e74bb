# The same shill as in min_max_shill.yaml, under declared bounds: no losing bid can change who wins.
title: a shill bid has no effect on a weighted sum with fixed bounds
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, scoring: weighted_sum, risk_aversion: 0, criteria: [{ of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }, { of: quality, unit: share, most: 1, weight: 0.5 }], tasks: [{ name: job, reserve: 100 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: shill, agents: "bidder[6]" }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments, auction_deletion, auction_permutation]
