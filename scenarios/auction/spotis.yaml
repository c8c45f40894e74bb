# A contract net whose scores are distances from a declared ideal: whoever asks for much less than 30 is as suspect as who asks
# for much more.
title: an auction with SPOTIS scoring
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, scoring: spotis, criteria: [{ of: cost, unit: EUR, better: lower, most: 100, ideal: 30, weight: 0.5 }, { of: quality, unit: share, most: 1, weight: 0.5 }], tasks: [{ name: job, reserve: 100 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments, auction_deletion, auction_permutation]
