# Performance beyond the declared bound counts as the bound: no machine is too fast to bid.
title: hosts that are faster than the bound of the performance criterion
seed: 11
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps, speed: 8Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, tasks: [{ operations: 2Gf }] }
    workload: { requests: 6, every: 1s }
  - { group: bidder, count: 4, stack: [bidder] }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_awards, auction_payments]
expect:
  values: { outcome.auction.awards: 6 }
